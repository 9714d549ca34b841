package migration

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"hotslot/sim/slots"
)

// checkPlan verifies that every move takes a slot from its owner to a different node in the
// layout and that no slot moves twice. It returns the resulting layout.
func checkPlan(t *rapid.T, l *Layout, p *Plan, err error) *Layout {
	if err != nil {
		t.Fatal(err)
	}
	end, err := l.Apply(p)
	if err != nil {
		t.Fatal(err)
	}
	moved := make([]bool, slots.Count)
	for _, m := range p.Moves {
		if m.Source == m.Target || !l.has(m.Target) || m.Last < m.First {
			t.Fatalf("invalid move %+v", m)
		}
		for slot := range slots.In(m.Range) {
			if moved[slot] {
				t.Fatalf("slot %d moves twice", slot)
			}
			moved[slot] = true
		}
	}
	return end
}

// drawWeights generates a weight for each node, at least one of them nonzero.
func drawWeights(t *rapid.T, nodes int) []Decimal {
	weight := rapid.SampledFrom([]Decimal{0, One, One, 3 * One / 2, 4 * One, One / 3})
	w := rapid.SliceOfN(weight, nodes, nodes).Draw(t, "weights")
	w[rapid.IntRange(0, nodes-1).Draw(t, "node with nonzero weight")] = 2 * One
	return w
}

// The fair rules give each node its share, rounded up or down, in the fewest possible
// moves.
func TestFairAlgorithmIsExactAndMinimal(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := drawLayout(t)
		r := RebalanceOptions{
			Algorithm: mustAlgorithm(t, "fair"),
			UseEmpty:  true,
			Weights:   drawWeights(t, len(l.Nodes)),
		}
		p, err := Rebalance(l, r)
		end := checkPlan(t, l, p, err)
		total := Decimal(0)
		for _, w := range r.Weights {
			total += w
		}
		for i, n := range end.Counts() {
			if down := int(slots.Count * r.Weights[i] / total); n < down || n > down+1 ||
				n == down+1 && slots.Count*r.Weights[i]%total == 0 {
				t.Fatalf("node %d with weight %d has %d slots, want its share of %d", i, r.Weights[i], n, down)
			}
		}
		if want := minMoves(l.Counts(), r.Weights, total); p.Len() != want {
			t.Fatalf("plan moves %d slots, want %d", p.Len(), want)
		}
		if (p.Len() == 0) != (p.Outcome == Balanced) {
			t.Fatalf("plan moves %d slots but has outcome %v", p.Len(), p.Outcome)
		}
	})
}

// minMoves returns the minimum number of moves over all ways of rounding the shares.
func minMoves(counts []int, weights []Decimal, total Decimal) int {
	best := slots.Count + 1
	for up := range 1 << len(counts) {
		sum, moves := 0, 0
		for i, n := range counts {
			quota := int(slots.Count * weights[i] / total)
			if up>>i&1 == 1 {
				quota++
			}
			sum += quota
			moves += max(0, n-quota)
			if up>>i&1 == 1 && slots.Count*weights[i]%total == 0 {
				sum = -1 << 20 // an exact share cannot be rounded up
			}
		}
		if sum == slots.Count {
			best = min(best, moves)
		}
	}
	return best
}

// With the rules of the real tools, a node never overshoots its share by more than the
// rounding error, and redis-cli always brings a donor down to its share.
func TestToolAlgorithmsApproachShares(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := drawLayout(t)
		name := rapid.SampledFrom([]string{"redis-cli", "redis-trib-4", "redis-trib-3"}).Draw(t, "rules")
		r := RebalanceOptions{Algorithm: mustAlgorithm(t, name), UseEmpty: rapid.Bool().Draw(t, "empty"),
			Weights: drawWeights(t, len(l.Nodes)), Threshold: Decimal(rapid.IntRange(0, 5).Draw(t, "threshold")) * One}
		before, total := l.Counts(), Decimal(0)
		for i, w := range r.Weights {
			if before[i] > 0 || r.UseEmpty {
				total += w
			}
		}
		p, err := Rebalance(l, r)
		if total == 0 {
			if err == nil {
				t.Fatal("all weights are 0: got a plan, want an error")
			}
			return
		}
		end := checkPlan(t, l, p, err)
		if p.Outcome != Done {
			if len(p.Moves) > 0 {
				t.Fatalf("plan has %d moves but outcome %v", len(p.Moves), p.Outcome)
			}
			return
		}
		for i, n := range end.Counts() {
			quota := int(slots.Count * r.Weights[i] / total)
			switch {
			case before[i] == 0 && !r.UseEmpty:
				if n != 0 {
					t.Fatalf("empty node %d received %d slots, want 0", i, n)
				}
			case n < before[i] && n < quota-1, n > before[i] && n > quota+len(l.Nodes)+1:
				t.Fatalf("node %d went from %d to %d slots, want about %d", i, before[i], n, quota)
			case name == "redis-cli" && before[i] > quota+1 && n > quota+1:
				t.Fatalf("node %d had %d slots and kept %d, want about %d", i, before[i], n, quota)
			}
		}
	})
}

// The redis-cli and fair rules leave drained nodes empty, apart from the exception noted
// below.
func TestDrainLeavesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := drawLayout(t)
		if len(l.Nodes) < 2 {
			return
		}
		nodes := rapid.SliceOfNDistinct(rapid.SampledFrom(l.Nodes), 1, len(l.Nodes)-1, rapid.ID).Draw(t, "nodes")
		rules := rapid.SampledFrom([]string{"redis-cli", "fair"}).Draw(t, "rules")
		p, err := Drain(l, nodes, RebalanceOptions{
			Algorithm: mustAlgorithm(t, rules),
			Threshold: DefaultThreshold,
			UseEmpty:  true,
		})
		most := 0
		empty := func(node slots.Owner) bool { return !slices.Contains(l.Owners[:], node) }
		if rules == "redis-cli" && slices.ContainsFunc(nodes, empty) {
			most = len(l.Nodes) - 1 // redis-cli can give leftover slots to an empty node even at weight 0
		}
		if left := checkPlan(t, l, p, err).slotCount(nodes); left > most {
			t.Fatalf("drained nodes %d still own %d slots", nodes, left)
		}
		target := l.Nodes[slices.IndexFunc(l.Nodes, func(n slots.Owner) bool { return !slices.Contains(nodes, n) })]
		p, err = DrainTo(l, nodes, target)
		if end := checkPlan(t, l, p, err); end.slotCount(nodes) > 0 || p.Len() != l.slotCount(nodes) {
			t.Fatalf("plan moves %d slots from nodes %d to node %d, want all of their slots", p.Len(), nodes, target)
		}
	})
}

// Reshard moves the requested number of slots, or up to one fewer per node because of
// rounding. It never moves more slots than the sources own.
func TestReshardCount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := drawLayout(t)
		if len(l.Nodes) < 2 {
			return
		}
		target := rapid.SampledFrom(l.Nodes).Draw(t, "target")
		var sources []slots.Owner
		for _, n := range l.Nodes {
			if n != target && rapid.Bool().Draw(t, "source") {
				sources = append(sources, n)
			}
		}
		count := rapid.IntRange(1, slots.Count).Draw(t, "count")
		p, err := Reshard(l, sources, target, count)
		checkPlan(t, l, p, err)
		available := 0
		for i, n := range l.Counts() {
			if node := l.Nodes[i]; node != target && (sources == nil || slices.Contains(sources, node)) {
				available += n
			}
		}
		for _, m := range p.Moves {
			if m.Target != target || sources != nil && !slices.Contains(sources, m.Source) {
				t.Fatalf("unexpected move %+v", m)
			}
		}
		if most := min(count, available); p.Len() > most || p.Len() < most-len(l.Nodes) {
			t.Fatalf("plan moves %d slots; %d were requested and %d are available", p.Len(), count, available)
		}
	})
}

// Every planner rejects invalid input with an error.
func TestPlannersRejectInvalidInput(t *testing.T) {
	orphan := allOnFirst(2)
	orphan.Owners[77] = slots.None
	unknownOwner := allOnFirst(2)
	unknownOwner.Owners[77] = 5
	good := allOnFirst(3)
	duplicate := &Layout{new(slots.Table), []slots.Owner{0, 0}}
	defaults := RebalanceOptions{Algorithm: redisCLIAlgorithm, Threshold: DefaultThreshold}
	with := func(weights ...Decimal) RebalanceOptions {
		return RebalanceOptions{Algorithm: redisCLIAlgorithm, Weights: weights, UseEmpty: true}
	}
	load := new(SlotUsage)
	negative := new(SlotUsage)
	negative[3] = -1
	huge := new(SlotUsage)
	huge[3], huge[4] = 1<<62, 1<<62
	for name, plan := range map[string]func() (*Plan, error){
		"no nodes": func() (*Plan, error) {
			return Rebalance(&Layout{Owners: new(slots.Table)}, defaults)
		},
		"uncovered slot":        func() (*Plan, error) { return Rebalance(orphan, defaults) },
		"unknown owner":         func() (*Plan, error) { return Rebalance(unknownOwner, defaults) },
		"duplicate node":        func() (*Plan, error) { return Rebalance(duplicate, defaults) },
		"all weights zero":      func() (*Plan, error) { return Rebalance(good, with(0, 0, 0)) },
		"negative weight":       func() (*Plan, error) { return Rebalance(good, with(1, 1, -1)) },
		"too few weights":       func() (*Plan, error) { return Rebalance(good, with(1, 1)) },
		"unknown target":        func() (*Plan, error) { return Reshard(good, nil, 7, 10) },
		"unknown source":        func() (*Plan, error) { return Reshard(good, []slots.Owner{7}, 0, 10) },
		"source is target":      func() (*Plan, error) { return Reshard(good, []slots.Owner{0}, 0, 10) },
		"duplicate source":      func() (*Plan, error) { return Reshard(good, []slots.Owner{0, 0}, 1, 10) },
		"no slots":              func() (*Plan, error) { return Reshard(good, nil, 0, 0) },
		"too many slots":        func() (*Plan, error) { return Reshard(good, nil, 0, slots.Count+1) },
		"drain unknown node":    func() (*Plan, error) { return Drain(good, []slots.Owner{7}, defaults) },
		"drain to unknown node": func() (*Plan, error) { return DrainTo(good, []slots.Owner{0}, 7) },
		"drain all nodes":       func() (*Plan, error) { return Drain(allOnFirst(1), []slots.Owner{0}, defaults) },
		"negative usage":        func() (*Plan, error) { return Balance(good, negative, 0) },
		"usage overflow":        func() (*Plan, error) { return Hottest(good, huge, 1) },
		"no moves":              func() (*Plan, error) { return Hottest(good, load, 0) },
		"negative tolerance":    func() (*Plan, error) { return Balance(good, load, -1) },
		"no such slot":          func() (*Plan, error) { return Isolate(good, load, slots.Count) },
		"single primary":        func() (*Plan, error) { return Isolate(allOnFirst(1), load, 0) },
	} {
		if p, err := plan(); err == nil {
			t.Errorf("%s: got a plan with %d moves, want an error", name, len(p.Moves))
		}
	}
}
