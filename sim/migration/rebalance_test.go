package migration

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"hotslot/sim/slots"
)

// allOnFirst returns a layout with the given number of nodes in which node 0 owns every
// slot.
func allOnFirst(nodes int) *Layout {
	l := &Layout{Owners: new(slots.Table)}
	for i := range nodes {
		l.Nodes = append(l.Nodes, slots.Owner(i))
	}
	return l
}

// mustRebalance returns the rebalancing plan for l and the resulting layout.
func mustRebalance(t rapid.TB, l *Layout, r RebalanceOptions) (*Plan, *Layout) {
	t.Helper()
	p, err := Rebalance(l, r)
	if err != nil {
		t.Fatal(err)
	}
	end, err := l.Apply(p)
	if err != nil {
		t.Fatal(err)
	}
	return p, end
}

func mustAlgorithm(t rapid.TB, name string) Algorithm {
	t.Helper()
	r, ok := LookupAlgorithm(name)
	if !ok {
		t.Fatalf("unknown rules %q", name)
	}
	return r
}

// This reproduces a redis-trib.rb bug report. Spreading one primary's slots over 201
// primaries left 184 on the first and 81 on each of the others, and then draining one of
// them looped forever. The fair rules have neither problem.
func TestRebalance201Primaries(t *testing.T) {
	one := allOnFirst(201)
	_, trib := mustRebalance(t, one,
		RebalanceOptions{Algorithm: mustAlgorithm(t, "redis-trib-3"), Threshold: DefaultThreshold, UseEmpty: true})
	if got, want := trib.Counts(), append([]int{184}, slices.Repeat([]int{81}, 200)...); !slices.Equal(got, want) {
		t.Errorf("redis-trib leaves %v, want 184 and 81", got)
	}
	noSecond := slices.Repeat([]Decimal{One}, 201)
	noSecond[1] = 0
	endless := RebalanceOptions{
		Algorithm: mustAlgorithm(t, "redis-trib-4"),
		Threshold: DefaultThreshold,
		Weights:   noSecond,
	}
	if p, _ := mustRebalance(t, trib, endless); p.Outcome != InfiniteLoop || len(p.Moves) > 0 {
		t.Errorf("redis-trib with weight 0: %v and %d moves, want endless and none", p.Outcome, len(p.Moves))
	}

	fair := RebalanceOptions{Algorithm: mustAlgorithm(t, "fair"), UseEmpty: true}
	p, even := mustRebalance(t, one, fair)
	counts := even.Counts()
	if least, most := slices.Min(counts), slices.Max(counts); least != 81 || most != 82 {
		t.Errorf("the fair rules leave %d to %d slots, want 81 and 82", least, most)
	}
	if surplus := slots.Count - counts[0]; p.Len() != surplus || counts[0] != 82 {
		t.Errorf("plan moves %d slots, want %d; first node keeps %d, want 82", p.Len(), surplus, counts[0])
	}
	for _, l := range []*Layout{trib, even} {
		fair.Weights = noSecond
		p, end := mustRebalance(t, l, fair)
		others := slices.Delete(end.Counts(), 1, 2)
		least, most := slices.Min(others), slices.Max(others)
		if got := end.Counts()[1]; got != 0 || most-least > 1 {
			t.Errorf("drained node has %d slots, want 0; the others have %d to %d, want a spread of at most 1",
				got, least, most)
		}
		surplus := 0
		for i, before := range l.Counts() {
			surplus += max(0, before-end.Counts()[i])
		}
		if p.Len() != surplus {
			t.Errorf("plan moves %d slots, want %d", p.Len(), surplus)
		}
	}
}

// This reproduces a bug report: draining one of four primaries with 4096 slots each,
// redis-trib.rb in Redis 3 left slot 12287 behind.
func TestTribLeavesASlotBehind(t *testing.T) {
	l := parseLayout(t, "N2 N3 N4", "0-1364 5461-6826 10923-12287", "12288-16383", "6827-10922", "1365-5460")
	_, end := mustRebalance(t, l, RebalanceOptions{
		Algorithm: mustAlgorithm(t, "redis-trib-3"),
		Threshold: DefaultThreshold,
		Weights:   []Decimal{0, One, One, One},
	})
	if got := slots.Ranges(end.Owners, 0); !slices.Equal(got, []slots.Range{{First: 12287, Last: 12287}}) {
		t.Errorf("drained node keeps %v, want 12287", got)
	}
	if got := end.Counts(); !slices.Equal(got, []int{1, 5461, 5461, 5461}) {
		t.Errorf("slot counts = %v, want [1 5461 5461 5461]", got)
	}
}

// redis-cli also applies --cluster-threshold to a node that has too few slots. The other
// three nodes are less than 1% above their share of 4096 slots.
func TestThresholdAppliesToNodeWithTooFewSlots(t *testing.T) {
	for _, tt := range []struct {
		name   string
		ranges []string
		want   []int
	}{
		{"2.4% short", []string{"0-3999", "4000-8127", "8128-12255", "12256-16383"}, []int{4096, 4096, 4096, 4096}},
		{"1.5% short", []string{"0-4035", "4036-8151", "8152-12267", "12268-16383"}, []int{4036, 4116, 4116, 4116}},
	} {
		l := parseLayout(t, "N2 N3 N4", tt.ranges...)
		_, end := mustRebalance(t, l, RebalanceOptions{Algorithm: redisCLIAlgorithm, Threshold: 2 * One})
		if got := end.Counts(); !slices.Equal(got, tt.want) {
			t.Errorf("%s: slot counts = %v, want %v", tt.name, got, tt.want)
		}
	}
}

// drawLayout generates a cluster of up to nine primaries in random order, with the slots
// split into up to 40 ranges. Some primaries may own no slots.
func drawLayout(t *rapid.T) *Layout {
	l := &Layout{Owners: new(slots.Table)}
	order := rapid.Permutation([]slots.Owner{0, 1, 2, 3, 4, 5, 6, 7, 8}).Draw(t, "order")
	l.Nodes = order[:rapid.IntRange(1, len(order)).Draw(t, "nodes")]
	slot := 0
	for range rapid.IntRange(0, 39).Draw(t, "runs") {
		owner := rapid.SampledFrom(l.Nodes).Draw(t, "owner")
		for end := rapid.IntRange(slot, slots.Count).Draw(t, "end"); slot < end; slot++ {
			l.Owners[slot] = owner
		}
	}
	last := rapid.SampledFrom(l.Nodes).Draw(t, "owner of the rest")
	for ; slot < slots.Count; slot++ {
		l.Owners[slot] = last
	}
	return l
}
