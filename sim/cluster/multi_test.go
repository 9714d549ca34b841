package cluster

import (
	"slices"
	"strings"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A transaction is what a connection has queued since MULTI. Nodes know of none: a command that is queued is judged as
// one that is executed, so it is sent, and EXEC is judged by all keys together, as a script is.
type transaction struct {
	to      string // the node; empty where there is none
	keys    []string
	aborted bool
	asking  bool // ASKING came before MULTI, and holds until EXEC
}

// transact carries out MULTI and EXEC.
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
	return s.send(sim.ActorID(s.number(c, to)), wire.EVAL, t.keys, s.readonly[to])
}

// queue sends a command that a transaction queues.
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
