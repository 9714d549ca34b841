package reports

import (
	"math"
	"testing"

	"hotslot/result"
)

// An interrupted search does not say that a strategy carries nothing, and an interrupted run not that its seeds decide.
func TestInterruptedCapacity(t *testing.T) {
	unknown := result.Number(math.NaN())
	for _, test := range []struct {
		high result.Number
		want string
	}{{unknown, "unknown"}, {0.5, "below 0.50x"}} {
		c := &result.Capacity{Partial: true, Strategies: []result.Carried{{Name: "a", Factor: [2]result.Number{0, test.high}}}}
		if got, _ := carries(c, &c.Strategies[0]); got != test.want {
			t.Errorf("%q, want %q", got, test.want)
		}
	}
	c := &result.Capacity{Partial: true, Vary: "cluster.primaries", To: 64, Strategies: []result.Carried{{Name: "a"}}}
	if got := smallest(c); got != "The search for a did not finish." {
		t.Errorf("with a setting that varies: %s", got)
	}
	if s := seeds(&result.Result{Partial: true, Seeds: []uint64{1}, Auto: new(result.Auto)}); s.lines != nil {
		t.Errorf("one seed of an interrupted run: %v", s.lines)
	}
}

func TestLimitListNamesStrategies(t *testing.T) {
	c := &result.Capacity{Keep: []string{"overloaded == 0", "p99 < 2ms"}}
	c.Strategies = []result.Carried{{Name: "a", Keep: c.Keep[:1]}, {Name: "b", Keep: c.Keep}}
	if got, want := limitList(c), "overloaded == 0, p99 < 2ms (only b)"; got != want {
		t.Errorf("limitList = %q, want %q", got, want)
	}
}
