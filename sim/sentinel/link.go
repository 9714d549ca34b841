package sentinel

import (
	"hotslot/sim"
	"hotslot/sim/slots"
)

// A link is the connection to an instance (instanceLink). Messages sent while it is connecting
// are delivered once it is established.
type link struct {
	generation      uint8
	open            bool     // connected or connecting
	openedAt        sim.Time // start of the current connection (cc_conn_time)
	lastDial        sim.Time // last connection attempt (last_reconn_time)
	pendingCommands int      // number of commands awaiting a reply

	lastValidReply   sim.Time // last valid reply to PING (last_avail_time)
	lastPong         sim.Time // last reply of any kind to PING (last_pong_time)
	lastPing         sim.Time // last PING sent (last_ping_time)
	pingPendingSince sim.Time // oldest PING without a valid reply, or sim.Never (act_ping_time)
}

// maxPending is the number of unanswered commands at which a Sentinel stops sending periodic
// commands on a link (SENTINEL_MAX_PENDING_COMMANDS).
const maxPending = 100

// reconnect reopens the link to node if it is closed, at most once per pingPeriod
// (sentinelReconnectInstance).
func (s *State) reconnect(node slots.Owner) {
	p := &s.peers[node]
	if p.open || s.since(p.lastDial) < pingPeriod {
		return
	}
	p.lastDial = s.now
	p.generation++
	p.open, p.openedAt, p.pendingCommands = true, s.now, 0
	s.out.Links = append(s.out.Links, Link{To: node, Generation: p.generation, Open: true})
	s.ping(node)
}

// ping sends a PING to node (sentinelSendPing). The down-after timer runs from the oldest
// unanswered PING.
func (s *State) ping(node slots.Owner) {
	p := &s.peers[node]
	s.send(node, Message{Kind: Ping})
	p.lastPing = s.now
	if p.pingPendingSince == sim.Never {
		p.pingPendingSince = s.now
	}
}

// closeLink closes the link to node (instanceLinkCloseConnection).
func (s *State) closeLink(node slots.Owner) {
	if p := &s.peers[node]; p.open {
		p.open = false
		s.out.Links = append(s.out.Links, Link{To: node, Generation: p.generation})
	}
}

// Closed is called when the link to node is closed or fails to connect
// (instanceLinkConnectionError). It ignores the call if generation is not the current one.
func (s *State) Closed(node slots.Owner, generation uint8) {
	if p := &s.peers[node]; p.generation == generation {
		p.open = false
	}
}

// send sends a command to node.
func (s *State) send(node slots.Owner, m Message) {
	p := &s.peers[node]
	p.pendingCommands++
	s.out.Send = append(s.out.Send, Outgoing{To: node, Link: p.generation, Message: s.env.New(m)})
}

// reply sends m back on the link that a command arrived on.
func (s *State) reply(to slots.Owner, link uint8, m Message) {
	s.out.Send = append(s.out.Send, Outgoing{To: to, Link: link, Back: true, Message: s.env.New(m)})
}

// Receive processes a message from another node. For a command, link is the generation of the
// sender's link; for a reply, it is the generation of this Sentinel's link.
func (s *State) Receive(now sim.Time, from slots.Owner, link uint8, m *Message, out *Out) {
	s.enter(now, out)
	p := &s.peers[from]
	switch m.Kind {
	case Ping:
		s.reply(from, link, Message{Kind: Pong})
		return
	case IsDownRequest:
		s.reply(from, link, s.answerAsk(m))
		return
	case Hello:
		s.readHello(from, m)
		s.reply(from, link, Message{Kind: HelloReply})
		return
	case HelloDelivery:
		s.readHello(m.From, m)
		return
	}
	if link != p.generation || !p.open {
		return
	}
	p.pendingCommands--
	switch m.Kind {
	case Pong:
		p.lastValidReply, p.lastPong, p.pingPendingSince = s.now, s.now, sim.Never
	case Busy:
		p.lastPong = s.now // the instance replied but does not count as available
	case InfoReply:
		s.refreshInfo(from, &m.Info)
	case HelloReply:
		p.lastHello = s.now
	case IsDownReply:
		s.readVote(from, m)
	}
}
