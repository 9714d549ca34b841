package validation

import (
	"context"
	"fmt"
	"slices"

	hotslot "hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/sim/cost"
	"hotslot/testdata/scenarios/measured"
)

// bullmqSet names the experiment in which BullMQ ran on three primaries. The script
// data/bullmq/measure.mjs produces its data.
const bullmqSet = "bullmq"

const (
	cpuTolerance     = 0.25 // relative
	idleCPUTolerance = 0.5  // in percentage points, for nodes without a queue
	bullmqNodes      = 3
)

// A bullmqCase is a number of queues and the jobs per second for all of them together.
type bullmqCase struct{ queues, rate float64 }

// bullmqData gives access to the measurements, which have one row per load, run and node.
type bullmqData struct{ *table }

// sum adds up a column over the rows of one load and case. A negative node selects all nodes.
func (d bullmqData) sum(column, load string, c bullmqCase, node int) (total float64) {
	for row := range d.rows {
		if d.text(row, "load") == load && d.caseOf(row) == c && (node < 0 || d.number(row, "node") == float64(node)) {
			total += d.number(row, column)
		}
	}
	return total
}

func (d bullmqData) caseOf(row int) bullmqCase {
	return bullmqCase{d.number(row, "queues"), d.number(row, "rate")}
}

// cases returns the cases in which jobs were measured, in the order of the file.
func (d bullmqData) cases() (all []bullmqCase) {
	for row := range d.rows {
		if c := d.caseOf(row); d.text(row, "load") == "jobs" && !slices.Contains(all, c) {
			all = append(all, c)
		}
	}
	return all
}

// settings returns the scenario settings for a case, calibrated to the machine as it was
// during that case. The calibration uses only the baselines, and nothing that BullMQ did: a
// lone GET gives the cost of waking up, reading and replying, and a reference script shows
// how much slower scripts run than they do back to back.
func (d bullmqData) settings(c bullmqCase) []string {
	perScript := func(load string, c bullmqCase) float64 {
		return d.sum("script_us", load, c, -1) / d.sum("scripts", load, c, -1)
	}
	speed := perScript("warm-reference", bullmqCase{queues: 1}) / perScript("reference", c)
	idle := d.sum("cpu_us", "idle", bullmqCase{}, -1) / d.sum("seconds", "idle", bullmqCase{}, -1)
	wakeup := (d.sum("cpu_us", "get", c, -1) - float64(idle*d.sum("seconds", "get", c, -1))) /
		d.sum("reads", "get", c, -1)

	profile, _, _ := cost.Profile("redis-7.0.15")
	scale := wakeup * 1000 * speed / float64(profile.Cycle+profile.Read+profile.Write)
	return []string{
		fmt.Sprintf("workload.jobs.count=%.0f", c.queues),
		fmt.Sprintf(`workload.jobs.rate="%.0f/s"`, d.sum("ops", "jobs", c, 0)/d.sum("seconds", "jobs", c, 0)),
		fmt.Sprintf("node.costs.speed=%.3f", speed),
		fmt.Sprintf(`node.costs.event_loop="%.0fns"`, scale*float64(profile.Cycle)),
		fmt.Sprintf(`node.costs.connection="%.0fns"`, scale*float64(profile.Read+profile.Write)),
	}
}

// compareBullMQ compares the CPU of each node, and the number of scripts per job, with those
// that BullMQ caused on a real cluster.
func compareBullMQ(ctx context.Context, data Data, _ int, r *Report) error {
	t, err := data.table(bullmqSet + ".csv")
	if err != nil {
		return err
	}
	text, err := measured.FS.ReadFile("bullmq.toml")
	if err != nil {
		return err
	}
	d := bullmqData{t}
	for _, c := range d.cases() {
		name, settings := fmt.Sprintf("bullmq %.0fq %.0f/s", c.queues, c.rate), d.settings(c)
		if t.err != nil {
			break
		}
		s, err := scenario.Parse(bullmqSet, text, scenario.Options{Set: settings})
		if err != nil {
			return err
		}
		result, err := hotslot.Run(ctx, s, hotslot.Options{})
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		got, scripts := &result.Strategies[0], 0.0
		for i, n := range got.Nodes[:bullmqNodes] {
			r.Checks = append(r.Checks, Check{
				Set:          name,
				Quantity:     "CPU of " + n.ID + ", %",
				Measured:     d.sum("cpu_us", "jobs", c, i) / d.sum("seconds", "jobs", c, i) / 1e4,
				Simulated:    100 * n.Utilization,
				Tolerance:    cpuTolerance,
				AbsTolerance: idleCPUTolerance,
			})
			for _, call := range n.Calls {
				if call.Command == "EVALSHA" {
					scripts += call.Rate
				}
			}
		}
		r.Checks = append(r.Checks, Check{
			Set:       name,
			Quantity:  "scripts per job",
			Tolerance: cpuTolerance,
			Measured:  d.sum("scripts", "jobs", c, -1) / d.sum("ops", "jobs", c, 0),
			Simulated: scripts / got.Throughput.Mean,
		})
	}
	return t.err
}
