package advice

import (
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/lab"
	"hotslot/internal/testutil/tier"
)

// slowReads has no failure detection, which spares its options the test of their recovery.
const slowReads = `duration = "1s"
seeds = 1
cluster = { primaries = 3, replicas = 1, gossip = false }
node.costs = { profile = "round-100k", speed = 0.01 }
slo = ["p99 < 100ms"]
client.processes = 2
workload.w = { kind = "keys", keys = "{a}:%d", count = 30, rate = "1200/s" }
`

// An option that needs an undeclared purpose does not overtake one that only depends on an unknown input.
func TestOrderWithUnknownInput(t *testing.T) {
	tier.Slow(t)
	const unknown = `[[basis.inputs]]
name = "key skew"
basis = "unknown"
cases = [{ name = "one tag gets the load" }, { name = "one key gets it", set = ["workload.w.count=1"] }]`
	a, err := Find(t.Context(), lab.New(lab.Options{}), reading(slowReads+unknown).load(t), nil)
	if err != nil {
		t.Fatal(err)
	}
	safe, risky := a.Result.Strategy("remove-hash-tag"), a.Result.Strategy("replica-reads")
	if !slices.Equal(safe.Caveats.Catches(), []string{"only if one tag gets the load"}) {
		t.Errorf("got the caveats %q", safe.Caveats.Catches())
	}
	isAhead := slices.Index(a.Result.Order, risky.Name) < slices.Index(a.Result.Order, safe.Name)
	if isAhead || !risky.SLO.IsMet() ||
		!slices.Contains(risky.Caveats.Catches(), "only if w can tolerate stale reads") {
		t.Errorf("want replica reads to work, but to come later:\n%s", summary(a))
	}
}

func TestGuessedProcesses(t *testing.T) {
	tier.Slow(t)
	for basis, want := range map[string]bool{"": false, `basis.guessed = ["client.processes"]`: true} {
		a, err := Find(t.Context(), lab.New(lab.Options{}), reading(slowReads+basis).load(t), nil)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(a.Result.Strategy("local-cache").Caveats.Catches(), "; ")
		if strings.Contains(got, "only 2 client processes") != want || a.Result.Lead().Caveats.Catches() != nil {
			t.Errorf("with %q, a local cache needs that %q:\n%s", basis, got, summary(a))
		}
	}
}
