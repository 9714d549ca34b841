package experiment

import (
	"context"
	"errors"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// A strategy that exceeds the simulator's limits does not affect the others' results.
func TestOverrunOfOneStrategy(t *testing.T) {
	tier.Slow(t)
	e := &experiment{
		scenario: parse(t, light),
		overruns: overruns{byStrategy: map[int]*RunError{}},
	}
	if err := e.prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	const split = 2 // index of the strategy
	for _, seed := range []uint64{3, 2, 3} {
		if !e.overruns.record(split, &RunError{Strategy: "split", Seed: seed, Err: cluster.ErrTooLarge}) {
			t.Error("the overrun was not recorded")
		}
	}
	if e.overruns.record(0, &RunError{Strategy: "baseline", Seed: 1, Err: &Panic{}}) || e.overruns.has(0) {
		t.Error("a panic was recorded as an overrun")
	}
	if err := e.runAll(context.Background(), 0); err != nil {
		t.Fatal(err)
	}
	if e.samples[split][0] != nil {
		t.Error("a strategy was run after its overrun")
	}
	err := e.dropOverruns()
	if !errors.Is(err, cluster.ErrTooLarge) || !strings.HasPrefix(err.Error(), "strategy split, seed 2: ") {
		t.Errorf("got error %v", err)
	}
	got, want := e.result(false), run(t, parse(t, light), Options{})
	if len(got.Seeds) != 3 || len(got.Strategies) != 3 || got.Strategies[2].Name != "any" ||
		got.Strategies[2].Fingerprint != want.Strategies[3].Fingerprint {
		t.Errorf("the others: %+v", got.Strategies)
	}
	for i, th := range got.Assertions {
		verdict := want.Assertions[i].Verdict
		if th.Strategy == "split" {
			verdict = result.Inconclusive
		}
		if th.Verdict != verdict {
			t.Errorf("%s: %s: %s, want %s", th.Strategy, th.Expr, th.Verdict, verdict)
		}
	}
}

// The reported overrun does not depend on the order in which runs fail.
func TestFirstOverrun(t *testing.T) {
	o := overruns{byStrategy: map[int]*RunError{}}
	if err := o.first(); err != nil {
		t.Errorf("got %v, want nil", err)
	}
	for i := range 20 {
		o.record(20-i, &RunError{Seed: uint64(20 - i), Err: cluster.ErrTooLarge})
	}
	if err := o.first(); err != o.byStrategy[1] {
		t.Errorf("got %v", err)
	}
}
