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
	rows := strings.Split(table(all), "\n")
	published.Check(t, "README.md", rows...)

	heldOut := strings.Split(strings.Trim(rows[2], "| "), " | ")
	worstFactor := heldOut[2]
	closeLoads, loads, _ := strings.Cut(heldOut[3], " of ")
	published.Check(t, "../../docs/design/trust.md",
		"at up to 70% load (held out) | factor of "+worstFactor+" |",
		"Within 15%, with a calibration (held out) | **"+closeLoads+"** | "+loads+" |")
}
