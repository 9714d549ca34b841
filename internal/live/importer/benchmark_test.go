package importer

import (
	"testing"

	"hotslot/internal/testutil/dumps"
)

// Without INFO, a benchmark gives the CPU speed, unless it does not show the limit of a node.
func TestBenchmark(t *testing.T) {
	for totals, want := range map[string]string{
		`"Ops/sec": 25000`:                          "speed = 0.13",
		`"Ops/sec": 25000, "Average Latency": 0.04`: "the benchmark client was the bottleneck",
		`"Ops/sec": 25000, "MOVED/sec": 0`:          "an unknown number of primaries",
		`"Ops/sec": 2500000`:                        "more than one thread can serve",
	} {
		dumps.WantContains(t, validScenario(t, `{"ALL STATS": {"Totals": {`+totals+`}}}`), want)
	}
}
