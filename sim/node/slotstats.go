package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/sim/wire"
)

// slotStats are what a node counts of the commands for one slot.
type slotStats struct {
	work    time.Duration
	in, out int64 // bytes
}

// countSlot counts a command that was executed, for its slot. What replicas get of it counts, too.
func (s *stats) countSlot(m *wire.Message, replicas int) {
	slot := &s.slots[m.Slot]
	slot.work += m.Work
	slot.in += m.RequestBytes()
	slot.out += m.ReplyBytes()
	if m.Command.Writes() {
		slot.out += m.RequestBytes() * int64(replicas)
	}
}

// orderedMost is how many slots are asked for where the costliest are.
const orderedMost = 10

// slotInfo is CLUSTER SLOT-STATS as redis-cli prints it, of the node's own slots and how many keys they have:
// SLOTSRANGE 0 16383, or ORDERBY CPU-USEC LIMIT 10.
func (s *stats) slotInfo(own []int, keys []int, ordered bool) string {
	if ordered {
		slices.SortStableFunc(own, func(a, b int) int {
			return cmp.Compare(s.slots[b].work/time.Microsecond, s.slots[a].work/time.Microsecond)
		})
		own = own[:min(len(own), orderedMost)]
	}
	var b strings.Builder
	width := len(fmt.Sprint(len(own)))
	for i, slot := range own {
		c := &s.slots[slot]
		fmt.Fprintf(&b, "%*d) 1) (integer) %d\n", width, i+1, slot)
		margin := strings.Repeat(" ", width+2)
		for j, field := range []struct {
			name  string
			value int64
		}{{"key-count", int64(keys[slot])}, {"cpu-usec", c.work.Microseconds()}, {"network-bytes-in", c.in},
			{"network-bytes-out", c.out}} {
			if j == 0 {
				fmt.Fprintf(&b, "%s2) 1) %q\n", margin, field.name)
			} else {
				fmt.Fprintf(&b, "%s   %d) %q\n", margin, 2*j+1, field.name)
			}
			fmt.Fprintf(&b, "%s   %d) (integer) %d\n", margin, 2*j+2, field.value)
		}
	}
	return b.String()
}
