package migration

import (
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"hotslot/sim/slots"
)

// A smallCluster has so few nodes and loaded slots that every placement can be enumerated.
type smallCluster struct {
	layout *Layout
	load   *SlotUsage
	hot    []slots.Slot
	home   []int // index of the node that initially owns each hot slot
}

func drawSmallCluster(t *rapid.T) smallCluster {
	c := smallCluster{layout: allOnFirst(rapid.IntRange(2, 4).Draw(t, "nodes")), load: new(SlotUsage)}
	for i := range c.layout.Owners {
		c.layout.Owners[i] = slots.Owner(i % len(c.layout.Nodes))
	}
	most := rapid.SampledFrom([]int64{1, 5, 100}).Draw(t, "largest load")
	for i := range rapid.IntRange(1, 6).Draw(t, "slots") {
		slot, at := slots.Slot(1000*i), rapid.IntRange(0, len(c.layout.Nodes)-1).Draw(t, "node")
		c.hot, c.home = append(c.hot, slot), append(c.home, at)
		c.layout.Owners[slot], c.load[slot] = slots.Owner(at), rapid.Int64Range(1, most).Draw(t, "load")
	}
	return c
}

// eachPlacement calls try for every placement of the hot slots, passing the peak node load
// and the number of slots moved.
func (c *smallCluster) eachPlacement(try func(busiest int64, moves int)) {
	n := len(c.layout.Nodes)
	ways := 1
	for range c.hot {
		ways *= n
	}
	for way := range ways {
		loads, moves := make([]int64, n), 0
		for i, slot := range c.hot {
			at := way % n
			way /= n
			loads[at] += c.load[slot]
			if at != c.home[i] {
				moves++
			}
		}
		try(slices.Max(loads), moves)
	}
}

func sum(x []int64) (total int64) {
	for _, n := range x {
		total += n
	}
	return total
}

// The guarantees documented for Balance are checked against an exhaustive search.
func TestBalanceAgainstBruteForce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawSmallCluster(t)
		percent := rapid.SampledFrom([]Decimal{0, 5 * One, 50 * One}).Draw(t, "percent")
		p, err := Balance(c.layout, c.load, percent)
		end := checkPlan(t, c.layout, p, err)
		loads, n := end.Usage(c.load), int64(len(c.layout.Nodes))
		total, busiest, heaviest := sum(loads), slices.Max(loads), slices.Max(c.load[:])
		above := int64(math.Ceil(float64(total) * float64(100*One+percent) / float64(100*int64(One)*n)))
		limit := max(above, int64(math.Ceil(float64(heaviest)*float64(100*One+percent)/float64(100*One))))
		before := slices.Max(c.layout.Usage(c.load))
		dropped := p.Len() == 0 && p.Outcome == Bottleneck
		if dropped {
			busiest -= (before - 1) / 100 // a discarded plan could have lowered the peak by at most this much
		}

		best, moves := int64(math.MaxInt64), math.MaxInt
		c.eachPlacement(func(b int64, m int) {
			best = min(best, b)
			if b <= limit {
				moves = min(moves, m)
			}
		})
		if busiest > limit && busiest >= 2*best {
			t.Fatalf("peak load %d exceeds the limit and is at least twice the optimum %d", busiest, best)
		}
		if busiest > limit && n*busiest > total+(n-1)*heaviest {
			t.Fatalf("peak load %d exceeds both the limit %d and the greedy bound", busiest, limit)
		}
		if busiest > before {
			t.Fatalf("peak load rose to %d", busiest)
		}
		s, _ := newUsageByNode(c.layout, c.load)
		if s.balance(limit, heaviest); slices.Max(s.nodes) <= limit && p.Len() != moves && !dropped {
			t.Fatalf("plan moves %d slots, want %d", p.Len(), moves)
		}
		checkOutcome(t, c, p)
	})
}

// layoutWithLoads returns a layout in which node i owns one slot for each value in
// loads[i], starting at slot 1000*i. The last node owns all remaining slots.
func layoutWithLoads(loads ...[]int64) (*Layout, *SlotUsage) {
	l, load := allOnFirst(len(loads)), new(SlotUsage)
	for i := range l.Owners {
		l.Owners[i] = slots.Owner(len(loads) - 1)
	}
	for node, own := range loads {
		for i, n := range own {
			l.Owners[1000*node+i], load[1000*node+i] = slots.Owner(node), n
		}
	}
	return l, load
}

// These cases are small enough to work out the expected moves by hand.
func TestPlansByLoad(t *testing.T) {
	for name, tt := range map[string]struct {
		loads [][]int64
		plan  func(*Layout, *SlotUsage) (*Plan, error)
		want  []Move
	}{
		"moves the lightest sufficient slot": {[][]int64{{60, 30, 12}, {50}},
			func(l *Layout, load *SlotUsage) (*Plan, error) {
				return Balance(l, load, 0)
			}, []Move{{slots.Range{First: 1, Last: 1}, 0, 1}}},
		// Moving the slot with load 6 would leave the other node at 7.
		"keeps an oversized slot in place": {[][]int64{{6, 1, 1, 1}, {1}},
			func(l *Layout, load *SlotUsage) (*Plan, error) { return Balance(l, load, 0) },
			[]Move{
				{slots.Range{First: 1, Last: 1}, 0, 1},
				{slots.Range{First: 2, Last: 2}, 0, 1},
				{slots.Range{First: 3, Last: 3}, 0, 1},
			}},
		"does not just relocate the bottleneck": {[][]int64{{500, 4}, {3}},
			func(l *Layout, load *SlotUsage) (*Plan, error) { return Hottest(l, load, 1) }, nil},
		"skips a gain below 1%": {[][]int64{{500, 1, 1, 1}, {3}},
			func(l *Layout, load *SlotUsage) (*Plan, error) { return Balance(l, load, 0) }, nil},
		"leaves negligible slots in place": {[][]int64{{5000, 900, 4, 4, 4}, {300}},
			func(l *Layout, load *SlotUsage) (*Plan, error) {
				return Balance(l, load, 0)
			}, []Move{{slots.Range{First: 1, Last: 1}, 0, 1}}},
		// Node 1 ends up busiest, and slot 0 would qualify for a second move, to node 3.
		"moves each slot at most once": {[][]int64{{3, 3, 3, 3, 3, 3, 3}, {}, {4}, {10, 9}},
			func(l *Layout, load *SlotUsage) (*Plan, error) { return Hottest(l, load, 9) },
			[]Move{
				{slots.Range{First: 0, Last: 0}, 0, 1},
				{slots.Range{First: 3000, Last: 3000}, 3, 1},
				{slots.Range{First: 1, Last: 1}, 0, 2},
				{slots.Range{First: 2, Last: 2}, 0, 2},
			}},
	} {
		l, load := layoutWithLoads(tt.loads...)
		if p, err := tt.plan(l, load); err != nil || !slices.Equal(p.Moves, tt.want) {
			t.Errorf("%s: got moves %v, want %v (%v)", name, p.Moves, tt.want, err)
		}
	}
}

// checkOutcome verifies p.Outcome and p.Slot.
func checkOutcome(t *rapid.T, c smallCluster, p *Plan) {
	total, heaviest := sum(c.load[:]), slices.Max(c.load[:])
	n := int64(len(c.layout.Nodes))
	want := Done
	switch {
	case n*heaviest > total:
		want = Bottleneck
	case len(p.Moves) == 0:
		want = Balanced
	}
	if p.Outcome != want || want == Bottleneck && c.load[p.Slot] != heaviest {
		t.Fatalf("got outcome %v (slot %d), want %v", p.Outcome, p.Slot, want)
	}
}

// Every move takes the hottest eligible slot from the busiest node to the idlest, and
// planning stops early only if no slot is eligible.
func TestHottestMoveByMove(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawSmallCluster(t)
		most := rapid.IntRange(1, 8).Draw(t, "max moves")
		s, err := newUsageByNode(c.layout, c.load)
		if err != nil {
			t.Fatal(err)
		}
		before := slices.Max(s.nodes)
		p := s.hottest(most)
		after := slices.Max(checkPlan(t, c.layout, p, nil).Usage(c.load))
		now, moved := c.layout, map[slots.Slot]bool{}
		// bestMove returns the load of the hottest eligible slot, or 0 if there is none.
		bestMove := func() (source, target slots.Owner, largest int64) {
			loads := now.Usage(c.load)
			busiest, idlest := slices.Max(loads), slices.Min(loads)
			source, target = slots.Owner(slices.Index(loads, busiest)), slots.Owner(slices.Index(loads, idlest))
			for _, slot := range c.hot {
				less := max(busiest-c.load[slot], idlest+c.load[slot]) < busiest
				if now.Owners[slot] == source && !moved[slot] && less {
					largest = max(largest, c.load[slot])
				}
			}
			return source, target, largest
		}
		for _, m := range p.Moves {
			source, target, largest := bestMove()
			if m.Source != source || m.Target != target || m.First != m.Last || c.load[m.First] != largest {
				t.Fatalf("got move %+v, want one with load %d from %d to %d", m, largest, source, target)
			}
			moved[m.First] = true
			if now, err = now.Apply(&Plan{Moves: []Move{m}}); err != nil {
				t.Fatal(err)
			}
		}
		if _, _, largest := bestMove(); len(p.Moves) > most || len(p.Moves) < most && largest > 0 {
			t.Fatalf("stopped after %d of %d moves with an eligible slot of load %d", len(p.Moves), most, largest)
		}
		plan, err := Hottest(c.layout, c.load, most)
		checkPlan(t, c.layout, plan, err)
		want := p.Moves
		if 100*(before-after) < before {
			want = nil
		}
		if !slices.Equal(plan.Moves, want) {
			t.Fatalf("unexpected plan of %d moves when the peak load can drop from %d to %d", plan.Len(), before, after)
		}
		checkOutcome(t, c, plan)
	})
}

// The isolated slot ends up alone on its node. If other slots had to move, their load is
// spread within the greedy bound and the slot counts are even.
func TestIsolateDedicatesNode(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawSmallCluster(t)
		slot := rapid.SampledFrom(c.hot).Draw(t, "slot")
		home := c.layout.Owners[slot]
		empty := rapid.Bool().Draw(t, "an empty node")
		if empty {
			c.layout.Nodes = append(c.layout.Nodes, slots.Owner(len(c.layout.Nodes)))
		}
		p, err := Isolate(c.layout, c.load, slot)
		end := checkPlan(t, c.layout, p, err)
		if own := slotsOf(end.Owners, end.Owners[slot]); len(own) != 1 {
			t.Fatalf("the owner of slot %d has %d slots, want 1", slot, len(own))
		}
		checkIsolateOutcome(t, c, p, slot)
		if empty {
			if p.Len() != 1 {
				t.Fatalf("plan moves %d slots, want 1 to the empty node", p.Len())
			}
			return
		}
		before, loads, counts := c.layout.Usage(c.load), end.Usage(c.load), end.Counts()
		at := slices.Index(end.Nodes, home)
		heaviest := int64(0)
		for i, s := range c.hot {
			if s != slot && c.home[i] == at {
				heaviest = max(heaviest, c.load[s])
			}
		}
		rest, others := sum(loads)-c.load[slot], int64(len(loads)-1)
		was := slices.Max(slices.Delete(slices.Clone(before), at, at+1))
		busiest := slices.Max(slices.Delete(loads, at, at+1))
		if busiest > was && others*busiest > rest+(others-1)*heaviest {
			t.Fatalf("another node has load %d out of %d, which exceeds the greedy bound", busiest, rest)
		}
		counts = slices.Delete(counts, at, at+1)
		if slices.Max(counts)-slices.Min(counts) > 1 {
			t.Fatalf("slot counts on the other nodes are %v, want a spread of at most 1", counts)
		}
	})
}

// checkIsolateOutcome verifies that p reports a bottleneck if and only if the isolated
// slot is the bottleneck.
func checkIsolateOutcome(t *rapid.T, c smallCluster, p *Plan, slot slots.Slot) {
	n := int64(len(c.layout.Nodes))
	switch bottleneck := n*c.load[slot] > sum(c.load[:]); {
	case bottleneck != (p.Outcome == Bottleneck), bottleneck && p.Slot != slot:
		t.Fatalf("unexpected outcome %v for slot %d; the isolated slot has load %d", p.Outcome, p.Slot, c.load[slot])
	}
}

// A slot that already has a dedicated node does not move.
func TestIsolateAlreadyIsolatedSlot(t *testing.T) {
	l := allOnFirst(3)
	l.Owners[9] = 2
	if p, err := Isolate(l, new(SlotUsage), 9); err != nil || p.Outcome != Balanced || len(p.Moves) > 0 {
		t.Errorf("got %+v, %v; want an empty, balanced plan", p, err)
	}
}

// Usage returns the total usage of each node's slots, in the order of l.Nodes.
func (l *Layout) Usage(usage *SlotUsage) []int64 {
	index, nodes := l.nodeIndex(), make([]int64, len(l.Nodes))
	for slot, owner := range l.Owners {
		if i := index.lookup(owner); i >= 0 {
			nodes[i] += usage[slot]
		}
	}
	return nodes
}
