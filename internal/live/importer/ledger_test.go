package importer

import (
	"cmp"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

// Whatever a node runs, every call is in the ledger, and the workloads have exactly the
// calls that the ledger lists as simulated.
func TestLedgerBalances(t *testing.T) {
	names := strings.Fields(
		`get set keys scan type llen publish evalsha hset multi exec ping info client|list xgroup|create
		json.set ft.search brpop hgetall lrange zunionstore replconf flushall`)
	rates := []dumps.Rate{{1000, 2}, {100, 30}, {10, 200}, {1, 20_000}, {1.0 / 30, 300_000}}
	for seed := range tier.Pick[uint64](t, 15, 100) {
		random := rand.New(rand.NewPCG(seed, 0))
		a := dumps.Activity{Commands: map[string]dumps.Rate{"incr": {100, 1}}}
		want := evidence.Calls{Calls: 100, Usec: 100}
		for _, i := range random.Perm(len(names))[:random.IntN(11)] {
			c := rates[random.IntN(len(rates))]
			a.Commands[names[i]] = c
			want = want.Plus(evidence.Calls{Calls: c[0], Usec: c[0] * c[1]})
		}
		depth := max(1, 5*random.Float64())
		a.CPU, a.Reads = 0.02+want.Usec/1e6, math.Ceil(want.Calls/depth)
		e := evidence.New()
		if err := cmp.Or(e.ReadFrom("a", strings.NewReader(a.Samples(6379))), e.Resolve()); err != nil {
			t.Fatal(err)
		}
		d, got := NewDraft(e, Options{}), evidence.Calls{}
		offered := d.OfferedRates()
		for _, entry := range e.Ledger() {
			got = got.Plus(entry.Calls)
			if entry.Treatment == evidence.Simulated {
				offered[entry.Name] -= entry.Calls.Calls
			}
		}
		if math.Abs(got.Calls/want.Calls-1) > 1e-6 || math.Abs(got.Usec/want.Usec-1) > 1e-6 {
			t.Errorf("the ledger has %+v per second, want %+v", got, want)
		}
		for name, gap := range offered {
			if math.Abs(gap) > 1e-6 && !d.IsLoadGuessed() { // a placeholder load is scaled
				t.Errorf("%s: the workloads and the ledger differ by %v ops/s", name, gap)
			}
		}
		if !isValidScenario(d.String()) {
			t.Errorf("invalid scenario:\n%s", d)
		}
		if t.Failed() {
			t.Fatalf("with seed %d: %+v", seed, a)
		}
	}
}
