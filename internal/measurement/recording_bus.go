package measurement

import (
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/gossip"
	"hotslot/sim/wire"
)

// A busWatch keeps the packets of the cluster bus that tell something new: all but heartbeats, and of those the first
// from each node that suspects another.
type busWatch struct {
	cl      *cluster.Cluster
	env     *gossip.Env // nil if there is no bus
	packets []result.Packet
	said    map[suspicion]bool
	kept    [gossip.Types]int
}

// A suspicion is what a node says of another to a third.
type suspicion struct {
	from, to sim.ActorID
	about    gossip.Entry
}

const (
	packetsMost = 300 // of each type
	talkersMost = 32  // nodes of a cluster whose heartbeats are read
)

func newBusWatch(cl *cluster.Cluster) busWatch {
	w := busWatch{cl: cl, said: map[suspicion]bool{}}
	if len(cl.Sentinels) == 0 {
		w.env = cl.Nodes[0].Shared().Gossip
	}
	return w
}

// packetTypes are the names of the types in cluster.h, without the prefix.
var packetTypes = [gossip.Types]string{"PING", "PONG", "MEET", "FAIL", "PUBLISH", "PUBLISHSHARD", "FAILOVER_AUTH_REQUEST",
	"FAILOVER_AUTH_ACK", "UPDATE", "MFSTART", "FAILOVER_AUTH_NACK"}

// sent looks at a packet that leaves.
func (w *busWatch) sent(depart, arrive sim.Time, to sim.ActorID, m *wire.Message) {
	if w.env == nil {
		return
	}
	p := w.env.At(m.Call)
	if w.kept[p.Type] >= packetsMost {
		return
	}
	switch p.Type {
	case gossip.Publish, gossip.PublishShard:
		return
	case gossip.Ping, gossip.Pong, gossip.Meet:
		if len(w.cl.Nodes) > talkersMost {
			return
		}
		for _, e := range p.Entries {
			e.Pong, e.Flags = 0, e.Flags&(gossip.PFAIL|gossip.FAIL)
			s := suspicion{m.From, to, e}
			if e.Flags != 0 && !w.said[s] {
				w.said[s] = true
				w.add(depart, arrive, to, m, p.Type, nodeName(w.cl, e.Node), e.Flags)
			}
		}
	default:
		w.add(depart, arrive, to, m, p.Type, nodeName(w.cl, p.About), 0)
	}
}

func (w *busWatch) add(depart, arrive sim.Time, to sim.ActorID, m *wire.Message, kind gossip.Type, about string,
	flag gossip.NodeFlags) {

	p := result.Packet{Sent: instant(depart), Arrived: instant(arrive), From: w.cl.NodeName(int(m.From)),
		To: w.cl.NodeName(int(to)), Type: packetTypes[kind], About: about}
	switch {
	case flag&gossip.FAIL != 0:
		p.Flag = "FAIL"
	case flag&gossip.PFAIL != 0:
		p.Flag = "PFAIL"
	}
	w.kept[kind]++
	w.packets = append(w.packets, p)
}
