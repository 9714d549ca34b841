package client

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// privateConn is the Message.Conn of a request that has a connection to itself.
// Such connections are unlimited and need no state.
const privateConn = 0

// connIDs allocates connection IDs, which are positive and unique among all processes.
type connIDs struct {
	last  uint32
	freed []uint32
}

// next returns an unused ID.
func (ids *connIDs) next() uint32 {
	n := len(ids.freed)
	if n == 0 {
		return ids.reserve(1)
	}
	id := ids.freed[n-1]
	ids.freed = ids.freed[:n-1]
	return id
}

// reserve returns the first of n consecutive IDs that have never been used.
func (ids *connIDs) reserve(n int) uint32 {
	first := ids.last + 1
	ids.last += uint32(n)
	return first
}

// free makes id available for reuse.
func (ids *connIDs) free(id uint32) { ids.freed = append(ids.freed, id) }

// sharedConns numbers the long-lived connections of Config.Pipelined. Each
// process owns a consecutive range of IDs, so there is no state per node.
type sharedConns struct {
	firstID []uint32 // by process; nil unless Config.Pipelined is set
	perPair int      // connections from one process to one node
	perNode int      // connections to one node, including those of pipelining workers
	draws   sim.Stream
}

func newSharedConns(cfg *Config, nodes int, ids *connIDs, seed uint64) sharedConns {
	s := sharedConns{perPair: max(1, cfg.Connections), draws: sim.NewStream(seed, "client/connection")}
	if cfg.Pipelined {
		s.perNode = cfg.Processes * s.perPair
		for range cfg.Processes {
			s.firstID = append(s.firstID, ids.reserve(nodes*s.perPair))
		}
	}
	return s
}

// pick returns a random connection from process to node for operation id.
func (s *sharedConns) pick(process uint16, node sim.ActorID, id wire.OpID) uint32 {
	i := int(node) * s.perPair
	if s.perPair > 1 {
		i += sim.Below(s.draws.At(uint64(id)), s.perPair)
	}
	return s.firstID[process] + uint32(i)
}

// renumber gives new IDs to a process's connections to a load balancer.
func (s *sharedConns) renumber(process uint16, ids *connIDs) {
	if s.firstID != nil {
		s.firstID[process] = ids.reserve(s.perPair)
	}
}
