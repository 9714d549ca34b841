package cluster

import (
	"encoding/csv"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/workloads"
)

// These pages publish the results. The first has all of them, and the others summarize it.
const (
	resultsPage = "../cost/README.md"
	trustPage   = "../../docs/design/trust.md"
)

// A benchmarkRow is one redis-benchmark measurement of redis-server 7.0.15.
type benchmarkRow struct {
	command                  string
	clients, pipeline, value int
	minCPU, maxCPU           float64 // server CPU per command in µs, min and max of two passes
}

func readBenchmarkRows(t *testing.T) []benchmarkRow {
	t.Helper()
	f, err := os.Open("../cost/testdata/redis-7.0.15/bench_single.csv")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	column := map[string]int{}
	for i, name := range rows[0] {
		column[name] = i
	}
	var all []benchmarkRow
	for _, row := range rows[1:] {
		number := func(name string) float64 {
			x, err := strconv.ParseFloat(row[column[name]], 64)
			if err != nil {
				t.Fatal(err)
			}
			return x
		}
		all = append(all, benchmarkRow{
			command: row[column["cmd"]], clients: int(number("clients")), pipeline: int(number("pipeline")),
			value:  int(number("value_bytes")),
			minCPU: number("server_cpu_us_per_cmd_min"), maxCPU: number("server_cpu_us_per_cmd_max"),
		})
	}
	return all
}

// cpuPerCommand simulates m's workload and returns the server CPU per command in µs.
func (m benchmarkRow) cpuPerCommand(t *testing.T) float64 {
	t.Helper()
	spec := workloads.Spec{
		Kind: "keys", KeyPattern: "key:%016d", Count: 1000, Mix: []workloads.Share{{Command: m.command, Share: 1}},
		Workers: m.clients, Pipeline: m.pipeline, ValueSize: int64(m.value),
	}
	if m.command == "MGET" || m.command == "MSET" {
		spec.Kind, spec.Mix, spec.Command, spec.Size, spec.KeyPattern = "batch", nil, m.command, 10, "{k}:%d"
	}
	c := workloadConfig(t, 1, spec)
	c.Costs, _, _ = cost.Profile("redis-7.0.15")
	c.Network.Latency = sim.Constant(20 * time.Microsecond)
	// The measured period cuts through a round of requests at each end, so it must span many.
	round := time.Duration(float64(m.clients*m.pipeline) * m.maxCPU * float64(time.Microsecond))
	c.Warmup = max(10*time.Millisecond, 2*round)
	c.Duration = max(60*time.Millisecond, 25*round)
	cl := New(c)
	run(t, cl)
	l := cl.Nodes[0].Usage()
	return float64(l.Busy) / float64(l.Commands) / 1e3
}

// relativeError returns the signed distance of x from [lo, hi], relative to the nearer
// bound.
func relativeError(x, lo, hi float64) float64 {
	switch {
	case x < lo:
		return x/lo - 1
	case x > hi:
		return x/hi - 1
	}
	return 0
}

// closeEnough is the largest relative error that the documentation counts as agreement.
const closeEnough = 0.15

// An errorSummary describes the relative errors of several measurements.
type errorSummary struct {
	cases, close    int
	lowest, highest float64
}

func (s *errorSummary) add(relative float64) {
	if s.cases == 0 {
		s.lowest, s.highest = relative, relative
	}
	s.cases++
	if -closeEnough <= relative && relative <= closeEnough {
		s.close++
	}
	s.lowest = min(s.lowest, relative)
	s.highest = max(s.highest, relative)
}

// worst returns the size of the largest error.
func (s *errorSummary) worst() float64 { return max(-s.lowest, s.highest) }

// A cpuGroup is a set of benchmark rows whose errors are published together.
type cpuGroup struct {
	name            string
	cases           int
	lowest, highest float64 // bounds on the error of each row
}

// The bounds of the groups that were not fitted are their known errors. Narrow them when the
// model improves.
var (
	fittedRows = cpuGroup{"Fitted: values up to 1 KB, with 50 connections or with one that does not pipeline",
		48, -closeEnough, closeEnough}
	fewConnections = cpuGroup{"Held out: the same values, with 10 connections or with one that pipelines", 48,
		-0.15, 0.30}
	manyConnections = cpuGroup{"Held out: the same values, with 200 connections", 32, -0.40, 0.15}
	largeValues     = cpuGroup{"Used to design the model, but not fitted: values of 10 KB", 40, -0.50, 0.75}
)

func (m benchmarkRow) group() cpuGroup {
	switch {
	case m.value > 1000:
		return largeValues
	case m.clients == 200:
		return manyConnections
	case m.clients == 50, m.clients == 1 && m.pipeline == 1:
		return fittedRows
	}
	return fewConnections
}

// TestServerCPU compares the redis-7.0.15 cost profile with measured CPU usage, and checks
// that the documentation reports the errors of fitted and other rows as they are.
func TestServerCPU(t *testing.T) {
	tier.Slow(t)
	summaries := map[cpuGroup]*errorSummary{fittedRows: {}, fewConnections: {}, manyConnections: {}, largeValues: {}}
	var heldOut errorSummary
	for _, m := range readBenchmarkRows(t) {
		simulated := m.cpuPerCommand(t)
		relative := relativeError(simulated, m.minCPU, m.maxCPU)
		row := fmt.Sprintf("%5s of %5d bytes, %3d clients, pipeline %2d: %7.3f µs, measured %7.3f to %7.3f, %+.0f%%",
			m.command, m.value, m.clients, m.pipeline, simulated, m.minCPU, m.maxCPU, 100*relative)
		t.Log(row)
		group := m.group()
		if relative < group.lowest || relative > group.highest {
			t.Errorf("%s; want %+.0f%% to %+.0f%%", row, 100*group.lowest, 100*group.highest)
		}
		summaries[group].add(relative)
		if group == fewConnections || group == manyConnections {
			heldOut.add(relative)
		}
	}
	for group, s := range summaries {
		if s.cases != group.cases {
			t.Errorf("%s: compared %d rows, want %d", group.name, s.cases, group.cases)
		}
		published.Check(t, resultsPage, fmt.Sprintf("| %s | %d | %d | %+.0f%% to %+.0f%% |",
			group.name, s.cases, s.close, 100*s.lowest, 100*s.highest))
	}
	published.Check(t, trustPage,
		fmt.Sprintf("with the loopback profile (held out) | %.0f%% |", 100*heldOut.worst()),
		fmt.Sprintf("| Values of 10 KB | %.0f%% |", 100*summaries[largeValues].worst()))
}

// TestMultiKeyCPU compares the CPU time of an MGET or MSET of ten large values with that of a
// pipeline of ten GETs or SETs. No parameter was fitted to these measurements.
//
// Each row of multikey.csv summarizes seven pairs of redis-benchmark runs on 1,000 keys, timed
// by the run time in the server's /proc/PID/schedstat. The machine was busy, so only the ratio
// within a pair is meaningful.
func TestMultiKeyCPU(t *testing.T) {
	tier.Slow(t)
	var summary errorSummary
	for _, row := range readMeasurements(t, "multikey.csv") {
		multi := benchmarkRow{
			command: row[0], value: int(floatColumn(t, row, 1)), clients: int(floatColumn(t, row, 2)), pipeline: 1,
		}
		single := multi
		single.command = strings.TrimPrefix(multi.command, "M")
		single.pipeline = 10
		simulated := multi.cpuPerCommand(t) / (10 * single.cpuPerCommand(t))
		measured := floatColumn(t, row, 3)
		relative := simulated/measured - 1
		t.Logf("%s of %d bytes, %d clients: %.2f, measured %.2f, %+.0f%%",
			multi.command, multi.value, multi.clients, simulated, measured, 100*relative)
		summary.add(relative)
	}
	if summary.lowest < -0.20 || summary.highest > 0.35 {
		t.Errorf("errors are %+.0f%% to %+.0f%%, want -20%% to +35%%", 100*summary.lowest, 100*summary.highest)
	}
	published.Check(t, resultsPage, fmt.Sprintf("In %d of %d cases, the simulated ratio is within 15%% of the "+
		"measured median, and the errors range from %+.0f%% to %+.0f%%.",
		summary.close, summary.cases, 100*summary.lowest, 100*summary.highest))
}
