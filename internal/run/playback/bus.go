package playback

import (
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/gossip"
	"hotslot/sim/wire"
)

// A packetLog keeps the cluster bus packets that matter for a failover. It omits pub/sub
// traffic, and keeps a heartbeat only if it is the first to report a PFAIL or FAIL flag
// from its sender to its receiver.
type packetLog struct {
	cl      *cluster.Cluster
	env     *gossip.Env // nil without a cluster bus
	packets []result.Packet
	seen    map[suspicion]bool
	kept    [gossip.NumTypes]int
}

// A suspicion is a failure report that one node sends to another about a third
// node.
type suspicion struct {
	from, to sim.ActorID
	about    gossip.Entry
}

const (
	maxPackets        = 300 // per packet type
	maxHeartbeatNodes = 32  // largest cluster whose heartbeats are inspected
)

func newPacketLog(cl *cluster.Cluster) packetLog {
	l := packetLog{cl: cl, seen: map[suspicion]bool{}}
	if len(cl.Sentinels) == 0 {
		l.env = cl.Nodes[0].Shared().Gossip
	}
	return l
}

// packetTypes holds the CLUSTERMSG_TYPE_ names from cluster.h, without the prefix.
var packetTypes = [gossip.NumTypes]string{
	"PING", "PONG", "MEET", "FAIL", "PUBLISH", "PUBLISHSHARD", "FAILOVER_AUTH_REQUEST",
	"FAILOVER_AUTH_ACK", "UPDATE", "MFSTART", "FAILOVER_AUTH_NACK",
}

// sent records an outgoing packet if it is of interest.
func (l *packetLog) sent(depart, arrive sim.Time, to sim.ActorID, m *wire.Message) {
	if l.env == nil {
		return
	}
	p := l.env.At(m.Handle)
	if l.kept[p.Type] >= maxPackets {
		return
	}
	switch p.Type {
	case gossip.Publish, gossip.PublishShard:
		return
	case gossip.Ping, gossip.Pong, gossip.Meet:
		if len(l.cl.Nodes) > maxHeartbeatNodes {
			return
		}
		for _, e := range p.Entries {
			e.Pong, e.Flags = 0, e.Flags&(gossip.PFAIL|gossip.FAIL)
			s := suspicion{m.From, to, e}
			if e.Flags != 0 && !l.seen[s] {
				l.seen[s] = true
				l.add(depart, arrive, to, m, p.Type, collect.NodeName(l.cl, e.Node), e.Flags)
			}
		}
	default:
		l.add(depart, arrive, to, m, p.Type, collect.NodeName(l.cl, p.About), 0)
	}
}

func (l *packetLog) add(depart, arrive sim.Time, to sim.ActorID, m *wire.Message, kind gossip.Type, about string,
	flag gossip.NodeFlags) {

	p := result.Packet{Sent: timeMicros(depart), Arrived: timeMicros(arrive), From: l.cl.NodeName(int(m.From)),
		To: l.cl.NodeName(int(to)), Type: packetTypes[kind], Subject: about}
	switch {
	case flag&gossip.FAIL != 0:
		p.Flag = "FAIL"
	case flag&gossip.PFAIL != 0:
		p.Flag = "PFAIL"
	}
	l.kept[kind]++
	l.packets = append(l.packets, p)
}
