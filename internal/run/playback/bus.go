package playback

import (
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/gossip"
	"hotslot/sim/wire"
)

// A busRecorder keeps the cluster bus packets that matter for a failover. It omits pub/sub
// traffic, and keeps a heartbeat only if it is the first to report a PFAIL or FAIL flag
// from its sender to its receiver.
type busRecorder struct {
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

func newBusRecorder(cl *cluster.Cluster) busRecorder {
	w := busRecorder{cl: cl, seen: map[suspicion]bool{}}
	if len(cl.Sentinels) == 0 {
		w.env = cl.Nodes[0].Shared().Gossip
	}
	return w
}

// packetTypes holds the CLUSTERMSG_TYPE_ names from cluster.h, without the prefix.
var packetTypes = [gossip.NumTypes]string{
	"PING", "PONG", "MEET", "FAIL", "PUBLISH", "PUBLISHSHARD", "FAILOVER_AUTH_REQUEST",
	"FAILOVER_AUTH_ACK", "UPDATE", "MFSTART", "FAILOVER_AUTH_NACK",
}

// sent records an outgoing packet if it is of interest.
func (w *busRecorder) sent(depart, arrive sim.Time, to sim.ActorID, m *wire.Message) {
	if w.env == nil {
		return
	}
	p := w.env.At(m.Handle)
	if w.kept[p.Type] >= maxPackets {
		return
	}
	switch p.Type {
	case gossip.Publish, gossip.PublishShard:
		return
	case gossip.Ping, gossip.Pong, gossip.Meet:
		if len(w.cl.Nodes) > maxHeartbeatNodes {
			return
		}
		for _, e := range p.Entries {
			e.Pong, e.Flags = 0, e.Flags&(gossip.PFAIL|gossip.FAIL)
			s := suspicion{m.From, to, e}
			if e.Flags != 0 && !w.seen[s] {
				w.seen[s] = true
				w.add(depart, arrive, to, m, p.Type, collect.NodeName(w.cl, e.Node), e.Flags)
			}
		}
	default:
		w.add(depart, arrive, to, m, p.Type, collect.NodeName(w.cl, p.About), 0)
	}
}

func (w *busRecorder) add(depart, arrive sim.Time, to sim.ActorID, m *wire.Message, kind gossip.Type, about string,
	flag gossip.NodeFlags) {

	p := result.Packet{Sent: timeMicros(depart), Arrived: timeMicros(arrive), From: w.cl.NodeName(int(m.From)),
		To: w.cl.NodeName(int(to)), Type: packetTypes[kind], Subject: about}
	switch {
	case flag&gossip.FAIL != 0:
		p.Flag = "FAIL"
	case flag&gossip.PFAIL != 0:
		p.Flag = "PFAIL"
	}
	w.kept[kind]++
	w.packets = append(w.packets, p)
}
