package client

import (
	"cmp"
	"slices"
	"testing"
	"unsafe"

	"pgregory.net/rapid"

	"hotslot/sim"
)

// A pool hands out connections by idle time and then by ID, regardless of the order in
// which they were returned.
func TestIdleConnOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var p pool
		var want []idleConn
		for i, at := range rapid.SliceOfN(rapid.IntRange(-10, 20), 20, 100).Draw(t, "idle times, negative for a pop") {
			if at >= 0 {
				c := idleConn{from: sim.Time(at), id: uint32(i * 37 % 101)}
				p.push(c)
				want = append(want, c)
				slices.SortFunc(want, func(a, b idleConn) int {
					return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.id, b.id))
				})
			} else if len(want) > 0 {
				if got := p.pop(); got != want[0] {
					t.Fatalf("pop() = %v, want %v", got, want[0])
				}
				want = want[1:]
			}
			if int(p.idle) != len(want) {
				t.Fatalf("%d idle connections, want %d", p.idle, len(want))
			}
		}
	})
}

func TestPoolsAreCompact(t *testing.T) {
	if size := unsafe.Sizeof(pool{}); size > 64 {
		t.Errorf("a pool takes %d bytes, more than a cache line", size)
	}
	ps := connPools{cfg: &Config{Processes: 10}, byNode: make([][]pool, 3)}
	ps.get(4, 1)
	ps.closeIdle(0, 4, 2)
	if ps.byNode[0] != nil || ps.byNode[2] != nil {
		t.Error("pools were allocated for a node that was never used")
	}
}
