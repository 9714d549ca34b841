package gossip

import (
	"encoding/csv"
	"math"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/wire"
)

// phases holds the durations of each failover phase in milliseconds: from the crash to the
// first PFAIL, from PFAIL to FAIL, and from FAIL to the start of the election.
type phases struct{ toPFAIL, toFAIL, toElection []float64 }

// simulateFailovers kills a primary at a random time in each trial and returns the phase
// durations.
func simulateFailovers(t *testing.T, primaries, replicas int, timeout time.Duration, trials int) (p phases) {
	phase := sim.NewStream(1, "test/phase")
	for seed := range uint64(trials) {
		w := newWorld(t, "redis-7.0", seed, primaries, replicas, 0, config(timeout))
		killed := 20*time.Second + time.Duration(sim.Below(phase.At(seed), int(5*time.Second)))
		w.run(killed)
		w.kill(0)
		w.run(killed + 3*timeout + 6*time.Second)
		suspected, ok1 := w.first(wire.EventPFAIL, -1)
		failed, ok2 := w.first(wire.EventFAIL, -1)
		started, ok3 := w.first(wire.EventElectionStarted, -1)
		if !ok1 || !ok2 || !ok3 {
			t.Fatalf("%dx%d at %v, seed %d: no failover", primaries, replicas, timeout, seed)
		}
		p.toPFAIL = append(p.toPFAIL, diffMillis(suspected.At, sim.Time(killed)))
		p.toFAIL = append(p.toFAIL, diffMillis(failed.At, suspected.At))
		p.toElection = append(p.toElection, diffMillis(started.At, failed.At))
	}
	return p
}

func diffMillis(a, b sim.Time) float64 { return float64(a-b) / float64(time.Millisecond) }

// readMeasured reads phase durations measured on a real cluster.
func readMeasured(t *testing.T, name string) (p phases) {
	file, err := os.Open("testdata/redis-7.0.15/" + name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	column := func(row []string, name string) float64 {
		v, _ := strconv.ParseFloat(row[slices.Index(rows[0], name)], 64)
		return v
	}
	for _, row := range rows[1:] {
		pfail, fail := column(row, "t_first_pfail_ms"), column(row, "t_fail_ms")
		p.toPFAIL = append(p.toPFAIL, pfail)
		p.toFAIL = append(p.toFAIL, fail-pfail)
		p.toElection = append(p.toElection, column(row, "t_election_start_ms")-fail)
	}
	return p
}

// ksDistance returns the two-sample Kolmogorov-Smirnov statistic.
func ksDistance(a, b []float64) (d float64) {
	below := func(list []float64, x float64) float64 {
		n := 0
		for _, v := range list {
			if v <= x {
				n++
			}
		}
		return float64(n) / float64(len(list))
	}
	for _, x := range append(slices.Clone(a), b...) {
		d = max(d, below(a, x)-below(b, x), below(b, x)-below(a, x))
	}
	return d
}

func median(list []float64) float64 { return slices.Sorted(slices.Values(list))[len(list)/2] }

// TestFailoversMatchMeasurements compares the distribution of each failover phase with a real
// cluster's, using a Kolmogorov-Smirnov test at a significance level of 0.001.
func TestFailoversMatchMeasurements(t *testing.T) {
	tier.Slow(t)
	const trials = 200
	for _, tt := range []struct {
		name                string
		primaries, replicas int
		timeout             time.Duration
	}{{"failover_3x1_1000.csv", 3, 1, time.Second}, {"failover_3x1_2000.csv", 3, 1, 2 * time.Second},
		{"failover_3x1_5000.csv", 3, 1, 5 * time.Second}, {"failover_3x2_2000.csv", 3, 2, 2 * time.Second},
		{"failover_5x1_2000_stop.csv", 5, 1, 2 * time.Second}} {
		want := readMeasured(t, tt.name)
		got := simulateFailovers(t, tt.primaries, tt.replicas, tt.timeout, trials)
		for _, p := range []struct {
			name      string
			got, want []float64
		}{{"crash to PFAIL", got.toPFAIL, want.toPFAIL}, {"PFAIL to FAIL", got.toFAIL, want.toFAIL},
			{"FAIL to election", got.toElection, want.toElection}} {
			n := float64(len(p.want))
			limit := 1.95 * math.Sqrt((trials+n)/(trials*n))
			d := ksDistance(p.got, p.want)
			report := t.Logf
			if d > limit {
				report = t.Errorf
			}
			report("%s, %s: median %.0f ms, measured %.0f; distance %.3f, limit %.3f", tt.name, p.name,
				median(p.got), median(p.want), d, limit)
		}
	}
}
