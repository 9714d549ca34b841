package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// commandStats holds the data for INFO commandstats, SLOWLOG and CLUSTER SLOT-STATS. Unlike the
// counters in meter.Usage, it covers the warm-up and includes replicated commands.
type commandStats struct {
	calls, rejected [wire.NumCommands]uint64
	work            [wire.NumCommands]time.Duration
	slowlog         []slowlogEntry // oldest first
	nextSlowlogID   int
	slots           [slots.Count]slotStats
}

type slowlogEntry struct {
	id int
	at sim.Time
	m  wire.Message
}

type slotStats struct {
	work              time.Duration
	bytesIn, bytesOut int64 // bytesOut includes replication
}

const (
	slowlogMaxLen    = 128                   // slowlog-max-len
	slowlogThreshold = 10 * time.Millisecond // slowlog-log-slower-than
	slowlogGetCount  = 10                    // default count of SLOWLOG GET
	slotStatsLimit   = 10                    // LIMIT of CLUSTER SLOT-STATS ORDERBY
)

// EnableCommandStats starts collecting the statistics that [Node.Info] reports. A replica counts
// the commands of its primary only if that collects statistics too.
func (n *Node) EnableCommandStats() { n.stats, n.db.listsCommands = new(commandStats), true }

// recordCall counts an executed command on a node with the given number of replicas.
func (s *commandStats) recordCall(at sim.Time, m *wire.Message, replicas int) {
	s.calls[m.Command]++
	s.work[m.Command] += m.ExecTime
	s.logIfSlow(at, m)
	if !m.Command.HasKeys() {
		return
	}
	slot := &s.slots[m.Slot]
	slot.work += m.ExecTime
	slot.bytesIn += m.RequestBytes()
	slot.bytesOut += m.ReplyBytes()
	if m.Command.Writes() {
		slot.bytesOut += m.RequestBytes() * int64(replicas)
	}
}

// recordReplicated counts a command that a replica has applied. It does nothing if s is nil. The
// command keeps its name, whereas Redis rewrites some, such as BRPOP to RPOP.
func (s *commandStats) recordReplicated(e replication.Effect) {
	if s != nil {
		s.calls[e.Command]++
		s.work[e.Command] += e.Work
	}
}

// recordRejection counts a rejected command. It does nothing if s is nil.
func (s *commandStats) recordRejection(m *wire.Message) {
	if s != nil {
		s.rejected[m.Command]++
	}
}

// extendCall adds extra time to m, the most recently recorded command. m.ExecTime must already
// include the extra time. extendCall does nothing if s is nil.
func (s *commandStats) extendCall(at sim.Time, m *wire.Message, extra time.Duration) {
	if s == nil {
		return
	}
	s.work[m.Command] += extra
	s.slots[m.Slot].work += extra
	if m.ExecTime-extra >= slowlogThreshold { // Replace the entry that recordCall added.
		s.slowlog = s.slowlog[:len(s.slowlog)-1]
		s.nextSlowlogID--
	}
	s.logIfSlow(at, m)
}

func (s *commandStats) logIfSlow(at sim.Time, m *wire.Message) {
	if m.ExecTime < slowlogThreshold {
		return
	}
	if s.slowlog = append(s.slowlog, slowlogEntry{s.nextSlowlogID, at, *m}); len(s.slowlog) > slowlogMaxLen {
		s.slowlog = s.slowlog[1:]
	}
	s.nextSlowlogID++
}

// formatCommandStats returns the output of INFO commandstats.
func (s *commandStats) formatCommandStats(nameOf func(wire.Command) string) string {
	var b strings.Builder
	b.WriteString("# Commandstats\r\n")
	for c, calls := range s.calls {
		command := wire.Command(c)
		if rejected := s.rejected[c]; calls+rejected > 0 {
			name := strings.ToLower(strings.ReplaceAll(nameOf(command), " ", "|"))
			usec := float64(s.work[c]) / 1e3
			fmt.Fprintf(&b, "cmdstat_%s:calls=%d,usec=%.0f,usec_per_call=%.2f,rejected_calls=%d,failed_calls=0\r\n",
				name, calls, usec, usec/max(1, float64(calls)), rejected)
		}
	}
	return b.String()
}

// formatSlowlog returns the output of SLOWLOG GET as redis-cli prints it.
func (s *commandStats) formatSlowlog(nameOf func(wire.Command) string, keyName func(wire.Key) string) string {
	if len(s.slowlog) == 0 {
		return "(empty array)\n"
	}
	var b strings.Builder
	for i := range min(len(s.slowlog), slowlogGetCount) {
		c := s.slowlog[len(s.slowlog)-1-i]
		fmt.Fprintf(&b, "%d) 1) (integer) %d\n   2) (integer) %d\n   3) (integer) %d\n", i+1, c.id,
			int64(c.at/sim.Time(time.Second)), c.m.ExecTime.Microseconds())
		fmt.Fprintf(&b, "   4) 1) %q\n      2) %q\n", strings.ToLower(nameOf(c.m.Command)), keyName(c.m.Key))
		fmt.Fprintf(&b, "   5) \"10.255.%d.%d:%d\"\n   6) \"\"\n", c.m.Process/250, c.m.Process%250+1,
			32_768+c.m.Conn%28_000)
	}
	return b.String()
}

// formatSlotStats returns the output of CLUSTER SLOT-STATS as redis-cli prints it, either
// for all owned slots or for those that used the most CPU. It may reorder the owned slice.
func (s *commandStats) formatSlotStats(owned []slots.Slot, keyCounts []int, byCPU bool) string {
	if byCPU {
		slices.SortStableFunc(owned, func(a, b slots.Slot) int {
			return cmp.Compare(s.slots[b].work/time.Microsecond, s.slots[a].work/time.Microsecond)
		})
		owned = owned[:min(len(owned), slotStatsLimit)]
	}
	var b strings.Builder
	width := len(fmt.Sprint(len(owned)))
	for i, slot := range owned {
		c := &s.slots[slot]
		fmt.Fprintf(&b, "%*d) 1) (integer) %d\n", width, i+1, slot)
		indent := strings.Repeat(" ", width+2)
		for j, field := range []struct {
			name  string
			value int64
		}{{"key-count", int64(keyCounts[slot])}, {"cpu-usec", c.work.Microseconds()}, {"network-bytes-in", c.bytesIn},
			{"network-bytes-out", c.bytesOut}} {
			if j == 0 {
				fmt.Fprintf(&b, "%s2) 1) %q\n", indent, field.name)
			} else {
				fmt.Fprintf(&b, "%s   %d) %q\n", indent, 2*j+1, field.name)
			}
			fmt.Fprintf(&b, "%s   %d) (integer) %d\n", indent, 2*j+2, field.value)
		}
	}
	return b.String()
}
