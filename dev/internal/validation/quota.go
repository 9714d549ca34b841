package validation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	hotslot "hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// quotaSet and stallSet name the experiments in which Redis 7.0.15 ran under a cgroup CPU
// quota: with open-loop load, and saturated by two requests in flight.
const (
	quotaSet = "cpu_quota"
	stallSet = "cpu_stalls"
)

// Relative tolerances for the experiments with a CPU quota.
const (
	quotaThroughputTolerance = 0.1
	quotaLatencyTolerance    = 0.3
)

// quotaSeeds is the number of simulated runs per case. As with the measurements, their
// median is compared.
const quotaSeeds = 7

// quotaBase is the part of the scenario that all cases share. The two CPU times are fitted
// to the CPU per operation of the runs without a quota, and the wake-up cost is that of
// the default profile. The latency stands for the time that the load generator and the
// server need to wake up. It is fitted to the P50 and P90 of GET without a quota.
const quotaBase = `
cluster.kind = "standalone"
cluster.version = "redis-7.0"
network.latency = "lognormal(9us, 45us)"
node.costs = { profile = "redis-7.0.15", connection = "9us", wake_up = 4 }
client.processes = 1
client.connections = 50
`

// quotaScriptTime is the CPU time of the script, fitted in the same way.
const quotaScriptTime = "475us"

// quotaMisses lists the cases whose P99 is outside the tolerance, with the likely reasons.
var quotaMisses = map[string]string{
	"get 6000/s 20/100": "nothing is throttled, and the machine's jitter has a longer tail than " +
		"its P50 and P90 suggest",
	"get 14500/s 20/100 pipelined": "the simulated core has a constant speed, " +
		"whereas the real P99 comes from the slowest periods",
	"get 3000/s 100/100 bgsave": "the real child lost time to other processes, which kept it just within the quota",
}

// A quotaCase is one configuration of the experiment. Times are in milliseconds.
type quotaCase struct {
	script               bool    // the command is a script that spins for about 0.5 ms, rather than GET
	rate                 float64 // requests per second; 0 means two requests in flight
	quota, period, burst float64 // quota is 0 if there is no limit
	pipelined            bool
	spike                float64 // additional requests every 530 ms
	bgsave               bool
}

func (t *table) quotaCase(row int) quotaCase {
	return quotaCase{script: t.text(row, "command") == "lua", rate: t.number(row, "rate"),
		quota: t.number(row, "quota_ms"), period: t.number(row, "period_ms"), burst: t.number(row, "cfs_burst_ms"),
		pipelined: t.number(row, "pipelined") > 0, spike: t.number(row, "burst"), bgsave: t.number(row, "bgsave") > 0}
}

// name returns a short label, such as "lua 380/s 20/100 burst".
func (c quotaCase) name() string {
	name := fmt.Sprintf("get %.0f/s", c.rate)
	if c.script {
		name = fmt.Sprintf("lua %.0f/s", c.rate)
	}
	if c.spike > 0 {
		name += fmt.Sprintf("+%.0f", c.spike)
	}
	if c.quota > 0 {
		name += fmt.Sprintf(" %.0f/%.0f", c.quota, c.period)
	}
	switch {
	case c.burst > 0:
		name += " burst"
	case c.pipelined:
		name += " pipelined"
	case c.bgsave:
		name += " bgsave"
	}
	return name
}

// scenario returns the scenario for c, except for BGSAVE and the measurement window.
func (c quotaCase) scenario() string {
	text := quotaBase +
		fmt.Sprintf("node.cpu_limit = %g\nnode.cpu_period = '%gms'\nnode.cpu_burst = '%gms'\nclient.pipelined = %t\n",
			c.quota/c.period, c.period, c.burst, c.pipelined)
	command, keys := "get", "keys = 'k:%d', count = 100, value_size = '100B'"
	if c.script {
		command, keys = "evalsha_ro", keys+", script_time = '"+quotaScriptTime+"'"
	}
	load := fmt.Sprintf("rate = '%g/s'", c.rate)
	if c.rate == 0 {
		load = "workers = 2"
	}
	text += fmt.Sprintf("workload.steady = { kind = 'keys', %s, mix = { %s = 1 }, %s }\n", keys, command, load)
	if c.spike > 0 {
		text += fmt.Sprintf("workload.spike = { kind = 'burst', %s, command = %q, size = %.0f, "+
			"every = '530ms', from = '400ms' }\n",
			keys, command, c.spike)
	}
	return text
}

// runQuota simulates a scenario and measures from start to end, in seconds.
func runQuota(ctx context.Context, text string, seed int, start, end float64) (*result.Result, error) {
	text += fmt.Sprintf("seed = %d\nwarmup = '%fs'\nduration = '%fs'\n", seed+1, start, end-start)
	s, err := scenario.Parse(quotaSet, []byte(text), scenario.Options{})
	if err != nil {
		return nil, err
	}
	return hotslot.Run(ctx, s, hotslot.Options{Events: true})
}

// runBgsave is like runQuota, but measures for as long as a BGSAVE lasts. The child needs
// childCPU milliseconds of CPU time, and the fork takes fork milliseconds.
func runBgsave(ctx context.Context, text string, seed int, childCPU, fork float64) (*result.Result, error) {
	text += fmt.Sprintf(`node.save = "1 1"
node.snapshot_rate = "1MB/s"
cluster.extra_data = "%.0fKB"
node.fork_stall = "%fms"
workload.write = { kind = "burst", keys = ["w"], command = "set", size = 1, from = "1s", every = "1h" }
`, childCPU, fork)
	const longest = 12 // seconds
	r, err := runQuota(ctx, text, seed, 0, longest)
	if err != nil {
		return nil, err
	}
	at := map[string]float64{}
	for _, e := range r.Events {
		at[e.Kind] = float64(e.Micros) / 1e6
	}
	if at["bgsave-done"] == 0 {
		return nil, errors.New("the simulated BGSAVE did not finish")
	}
	return runQuota(ctx, text, seed, at["bgsave"], at["bgsave-done"])
}

// compareQuota compares the throughput and P99 of each case, and the duration of BGSAVE.
func compareQuota(ctx context.Context, data Data, _ int, r *Report) error {
	t, err := data.table(quotaSet + ".csv")
	if err != nil {
		return err
	}
	var cases []quotaCase
	rows := map[quotaCase][]int{}
	for row := range t.rows {
		c := t.quotaCase(row)
		if rows[c] == nil {
			cases = append(cases, c)
		}
		rows[c] = append(rows[c], row)
	}
	for _, c := range cases {
		measured := func(column string) []float64 {
			return collect(rows[c], func(row int) float64 { return t.number(row, column) })
		}
		childCPU := median(measured("child_cpu_ms"))
		fork := median(measured("fork_ms"))
		seconds := median(measured("seconds"))
		if t.err != nil {
			break
		}
		runs, err := parallelMap(quotaSeeds, func(seed int) (*result.Result, error) {
			if c.bgsave {
				return runBgsave(ctx, c.scenario(), seed, childCPU, fork)
			}
			const lead = 0.4 // seconds under the quota before the measurement began
			return runQuota(ctx, c.scenario(), seed, lead, lead+seconds)
		})
		if err != nil {
			return fmt.Errorf("%s: %w", c.name(), err)
		}
		check := func(quantity, column string, tolerance float64, simulated func(*result.Result,
			*result.Strategy) float64) Check {
			return Check{
				Set:       c.name(),
				Quantity:  quantity,
				Tolerance: tolerance,
				Measured:  median(measured(column)),
				Simulated: median(collect(runs, func(r *result.Result) float64 {
					return simulated(r, &r.Strategies[0])
				})),
			}
		}
		if c.quota == 0 { // Without a quota, the P99 reflects noise on the machine.
			r.Checks = append(r.Checks, check("CPU per operation, µs (fitted)", "cpu_us_per_op", cpuTolerance,
				func(_ *result.Result, s *result.Strategy) float64 {
					return 1e6 * s.Nodes[0].Utilization / s.Throughput.Mean
				}))
			if !c.script && c.spike == 0 && !c.bgsave {
				r.Checks = append(r.Checks,
					check("P50, ms (fitted)", "p50_ms", quotaLatencyTolerance,
						func(_ *result.Result, s *result.Strategy) float64 { return s.Latency.P50 / 1e3 }),
					check("P90, ms (fitted)", "p90_ms", quotaLatencyTolerance,
						func(_ *result.Result, s *result.Strategy) float64 { return s.Latency.P90 / 1e3 }))
			}
			continue
		}
		p99 := check("P99, ms", "p99_ms", quotaLatencyTolerance, func(_ *result.Result, s *result.Strategy) float64 {
			return s.Latency.P99.Mean / 1e3
		})
		p99.KnownCause = quotaMisses[c.name()]
		p99.Low, p99.High = slices.Min(measured("p99_ms")), slices.Max(measured("p99_ms"))
		r.Checks = append(r.Checks, check("throughput, ops/s", "done_per_s", quotaThroughputTolerance,
			func(_ *result.Result, s *result.Strategy) float64 { return s.Throughput.Mean }), p99)
		if c.bgsave {
			r.Checks = append(r.Checks, check("duration of BGSAVE, s", "seconds", quotaLatencyTolerance,
				func(r *result.Result, _ *result.Strategy) float64 { return r.Duration }))
		}
	}
	return t.err
}

// compareStalls compares how long a saturated server runs and stalls in each period.
func compareStalls(ctx context.Context, data Data, _ int, r *Report) error {
	t, err := data.table(stallSet + ".csv")
	if err != nil {
		return err
	}
	for row := range t.rows {
		c := quotaCase{script: true, quota: t.number(row, "quota_ms"), period: t.number(row, "period_ms")}
		if t.err != nil {
			break
		}
		const seconds = 5
		run, err := runQuota(ctx, c.scenario(), 0, 0, seconds)
		if err != nil {
			return err
		}
		n, name := &run.Strategies[0].Nodes[0], "saturated"+strings.TrimPrefix(c.name(), "lua 0/s")
		check := func(quantity, column string, simulated float64) Check {
			return Check{Set: name, Quantity: quantity, Measured: t.number(row, column), Simulated: simulated,
				Tolerance: quotaThroughputTolerance}
		}
		r.Checks = append(r.Checks, check("CPU, %", "cpu_pct", 100*n.Quota*c.quota/c.period),
			check("stalls", "stalls", n.ThrottledPeriods*1000*seconds/c.period),
			check("length of a stall, ms", "stall_p50_ms", n.ThrottledTime/n.ThrottledPeriods*c.period))
	}
	return t.err
}
