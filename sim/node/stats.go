package node

import (
	"fmt"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// stats are what a node counts of commands for those who ask (INFO commandstats, SLOWLOG, CLUSTER SLOT-STATS). A nil
// *stats counts nothing.
type stats struct {
	calls, rejected [wire.Commands]uint64
	work            [wire.Commands]time.Duration
	slow            []slowCommand // the last ones, oldest first
	slowest         int           // how many there were
	slots           [slots.Count]slotStats
}

// A slowCommand is an entry of SLOWLOG.
type slowCommand struct {
	number int
	at     sim.Time
	work   time.Duration
	m      wire.Message
}

// How many slow commands are kept, from when on one is slow (slowlog-max-len,
// slowlog-log-slower-than), and how many are told of.
const (
	slowMost  = 128
	slowFrom  = 10 * time.Millisecond
	slowShown = 10
)

// CountCommands starts the node's statistics.
func (n *Node) CountCommands() { n.stats = new(stats) }

// called counts a command that was executed. How long it has waited does not count.
func (s *stats) called(at sim.Time, m *wire.Message, replicas int) {
	if s == nil {
		return
	}
	if m.Command.Keyed() {
		s.countSlot(m, replicas)
	}
	s.calls[m.Command]++
	s.work[m.Command] += m.Work
	s.log(at, m)
}

// reject counts a command that was refused.
func (s *stats) reject(m *wire.Message) {
	if s != nil {
		s.rejected[m.Command]++
	}
}

// wentOn adds the time that the last command counted has taken since: MIGRATE waits for the other node.
func (s *stats) wentOn(at sim.Time, m *wire.Message, more time.Duration) {
	if s == nil {
		return
	}
	s.work[m.Command] += more
	s.slots[m.Slot].work += more
	if m.Work-more >= slowFrom {
		s.slow = s.slow[:len(s.slow)-1]
		s.slowest--
	}
	s.log(at, m)
}

// log adds a command to SLOWLOG, if it was slow.
func (s *stats) log(at sim.Time, m *wire.Message) {
	if m.Work < slowFrom {
		return
	}
	if s.slow = append(s.slow, slowCommand{s.slowest, at, m.Work, *m}); len(s.slow) > slowMost {
		s.slow = s.slow[1:]
	}
	s.slowest++
}

// commandStats is INFO commandstats.
func (s *stats) commandStats() string {
	var b strings.Builder
	b.WriteString("# Commandstats\r\n")
	for c, calls := range s.calls {
		command := wire.Command(c)
		if rejected := s.rejected[c]; calls+rejected > 0 {
			name := strings.ToLower(strings.ReplaceAll(command.String(), " ", "|"))
			usec := float64(s.work[c]) / 1e3
			fmt.Fprintf(&b, "cmdstat_%s:calls=%d,usec=%.0f,usec_per_call=%.2f,rejected_calls=%d,failed_calls=0\r\n",
				name, calls, usec, usec/max(1, float64(calls)), rejected)
		}
	}
	return b.String()
}

// slowLog is SLOWLOG GET: the newest first, with its number, its second, its microseconds,
// its name and key, and the address and name of the client.
func (s *stats) slowLog(keyName func(wire.Key) string) string {
	if len(s.slow) == 0 {
		return "(empty array)\n"
	}
	var b strings.Builder
	for i := range min(len(s.slow), slowShown) {
		c := s.slow[len(s.slow)-1-i]
		fmt.Fprintf(&b, "%d) 1) (integer) %d\n   2) (integer) %d\n   3) (integer) %d\n", i+1, c.number,
			int64(c.at/sim.Time(time.Second)), c.work.Microseconds())
		fmt.Fprintf(&b, "   4) 1) %q\n      2) %q\n", strings.ToLower(c.m.Command.String()), keyName(c.m.Key))
		fmt.Fprintf(&b, "   5) \"10.255.%d.%d:%d\"\n   6) \"\"\n", c.m.Process/250, c.m.Process%250+1,
			32_768+c.m.Conn%28_000)
	}
	return b.String()
}
