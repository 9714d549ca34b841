package cluster

import (
	"slices"
	"strings"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A transaction holds the state of a connection since MULTI. Nodes do not model
// transactions, so the shell emulates them. It sends each queued command to see whether
// the node would reject it, and sends EXEC as a script over all queued keys.
type transaction struct {
	to      string // node name, or empty outside a transaction
	keys    []string
	aborted bool
	asking  bool // ASKING preceded MULTI and applies until EXEC
}

// transact handles MULTI and EXEC.
func (s *shell) transact(c *golden.Case, to string) string {
	t := s.multi
	if c.Cmd == "multi" {
		s.multi = transaction{to: to, asking: s.asking == to}
		s.asking = ""
		return "OK"
	}
	s.multi = transaction{}
	if t.aborted {
		return "-EXECABORT Transaction discarded because of previous errors."
	}
	if t.asking {
		s.asking = to
	}
	return s.send(sim.ActorID(s.nodeIndex(c, to)), wire.EVAL, t.keys, s.readonly[to])
}

// queue handles a command inside a transaction.
func (s *shell) queue(to string, command wire.Command, keys []string) string {
	t := &s.multi
	if t.asking {
		s.asking = to
	}
	reply := s.send(sim.ActorID(slices.Index(shellNodes, to)), command, keys, s.readonly[to])
	if strings.HasPrefix(reply, "-") {
		t.aborted = true
		return reply
	}
	t.keys = append(t.keys, keys...)
	return "QUEUED"
}
