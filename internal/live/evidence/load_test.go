package evidence

import (
	"math"
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

// The subcommands of an application command count toward their parent command.
func TestSubcommandsAreMerged(t *testing.T) {
	to := newSample()
	to.Commands["xgroup|create"], to.Commands["xgroup|destroy"] = Calls{30, 300}, Calls{10, 500}
	if c := loadFromDelta(newSample(), to, 10).Calls["xgroup"]; c != (Calls{4, 80}) {
		t.Errorf("got %+v, want 4 calls/s totaling 80 µs", c)
	}
}

// Wherever two INFO replies are cut off, the rate and the CPU usage are right or unknown.
func TestTruncatedInfo(t *testing.T) {
	text := dumps.BusyCache.Samples(6379)
	stride := tier.Pick(t, 17, 3)
	for i := 0; i < len(text); i += stride {
		for _, part := range []string{text[:i], text[i:]} {
			e := New()
			if e.ReadFrom("a", strings.NewReader(part)) != nil || e.Resolve() != nil {
				continue
			}
			l := e.Nodes[0].Load
			if len(e.Nodes) != 1 ||
				l != nil && l.Period != Untimed &&
					(math.Abs(l.Rate()-5000) > 1 || l.CPU > 0 && math.Abs(l.CPU-0.2) > 0.001) {
				t.Fatalf("got %d nodes and %+v from\n%s", len(e.Nodes), l, part)
			}
		}
	}
}
