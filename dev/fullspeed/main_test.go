package main

import (
	"math"
	"strings"
	"testing"

	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
)

func TestBreakingLoad(t *testing.T) {
	c := curve{0.2: {{P99: 500}}, 0.4: {{P99: 1000}}, 0.6: {{P99: 25_000}}}
	if got := c.breakingLoad(); !(math.Abs(got-0.5) < 1e-9) {
		t.Errorf("got %v, want 0.5", got)
	}
}

func TestPublishedErrors(t *testing.T) {
	tier.Slow(t)
	all, err := compare("data", methods[:1]) // The other methods would triple the time.
	if err != nil {
		t.Fatal(err)
	}
	published.Check(t, "../../docs/design/trust.md", strings.Split(table(all), "\n")...)
}
