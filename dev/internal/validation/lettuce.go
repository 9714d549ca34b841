package validation

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// lettuceSet names the experiment with Lettuce in a Spring Boot application. Its file has one row per trial.
// lettuce_predicted.csv has the predictions from before any measurement, and lettuce_held_out.csv those of the
// corrected profiles from before the timeout setup was measured.
const lettuceSet = "lettuce"

// adaptiveRefresh turns on all of Lettuce's refresh triggers, which is the default since 7.0.
const adaptiveRefresh = `client.refresh_on={ MOVED = "0s", ASK = "0s", CONNECTION = "400ms" }`

// lettuceSetups holds the scenario settings for each configuration of the application.
var lettuceSetups = map[string][]string{
	"defaults": nil,
	"refresh":  {adaptiveRefresh, "client.refresh_interval=30s"},
	"timeout":  {adaptiveRefresh, "client.refresh_interval=15s", "client.deadline=2s"},
	"replica": {"client.read_from=replica",
		"workload.shard.mix={ get = 1 }", "workload.other-shards.mix={ get = 1 }"},
}

// lettuceDisruptions lists the disruptions for which Lettuce was measured. Its refreshes are limited by time,
// so the resharding is paced to take equally long on any machine.
var lettuceDisruptions = map[string]disruption{
	"killed":         disruptions["killed"],
	"frozen":         disruptions["frozen"],
	"replica-killed": disruptions["killed"].with("event.kill.node=replica 0.0"),
	"replica-frozen": disruptions["frozen"].with("event.freeze.node=replica 0.0"),
	"resharded": {"libraries-planned", 10 * time.Second, 43 * time.Second, 0, 3, []string{"event.failover.at=never",
		"event.half-moved.at=random(10s, 11s)", "event.half-moved.parallel=1", "event.half-moved.pause=1300ms"}},
}

// with returns a copy of d with further setting overrides.
func (d disruption) with(overrides ...string) disruption {
	d.overrides = slices.Concat(d.overrides, overrides)
	return d
}

// A lettuceCase identifies the trials whose median is compared with the simulator.
type lettuceCase struct{ library, setup, event string }

// lettuceMedians returns the cases in a file of trials, in order, and the median impact of each.
func lettuceMedians(data Data, file string) ([]lettuceCase, map[lettuceCase]impact, error) {
	t, err := data.table(file)
	if err != nil {
		return nil, nil, err
	}
	var cases []lettuceCase
	rows := map[lettuceCase][]int{}
	for row := range t.rows {
		c := lettuceCase{t.text(row, "library"), t.text(row, "setup"), t.text(row, "event")}
		if rows[c] == nil {
			cases = append(cases, c)
		}
		rows[c] = append(rows[c], row)
	}
	medians := map[lettuceCase]impact{}
	for _, c := range cases {
		var e impact
		for i, metric := range impactMetrics {
			e[i] = median(collect(rows[c], func(row int) float64 { return t.number(row, metric.column) }))
		}
		medians[c] = e
	}
	return cases, medians, t.err
}

// compareLettuce compares how the simulated and the real Lettuce handle each disruption.
func compareLettuce(ctx context.Context, data Data, _ int, r *Report) error {
	cases, measured, err := lettuceMedians(data, lettuceSet+".csv")
	if err != nil {
		return err
	}
	for _, c := range cases {
		d, knownEvent := lettuceDisruptions[c.event]
		settings, knownSetup := lettuceSetups[c.setup]
		if !knownEvent || !knownSetup {
			return fmt.Errorf("%s.csv: unknown setup %q or event %q", lettuceSet, c.setup, c.event)
		}
		simulated, err := d.with(settings...).simulate(ctx, c.library)
		if err != nil {
			return fmt.Errorf("%s, %s, %s: %w", c.library, c.setup, c.event, err)
		}
		r.Checks = append(r.Checks, c.checks(measured[c], simulated)...)
	}
	return nil
}

// checks compares two impacts. The slowest operation counts only if either took more than a second,
// because it otherwise reflects the pauses of the JVM and the machine.
func (c lettuceCase) checks(measured, simulated impact) (all []Check) {
	for i := range measured {
		if i != slowest || max(measured[i], simulated[i]) > 1 {
			all = append(all, impactCheck(c.library+" "+c.setup, c.event, i, measured[i], simulated[i]))
		}
	}
	return all
}
