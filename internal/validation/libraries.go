package validation

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	hotslot "hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/scenarios"
)

// librarySet is the name of the experiment.
const librarySet = "client_libraries"

// A disturbance is a part of a scenario in which something happens to a shard that clients write to.
type disturbance struct {
	scenario string
	from, to time.Duration
	asked    time.Duration // until when requests for the slot map were counted; 0: to
	runs     int           // whose medians are compared
	set      []string      // further settings
}

// disturbances are those in which client libraries were watched.
var disturbances = map[string]disturbance{
	"killed":     {"libraries-killed", 10 * time.Second, 82 * time.Second, 70 * time.Second, 9, nil},
	"frozen":     {"libraries-frozen", 10 * time.Second, 62 * time.Second, 50 * time.Second, 9, nil},
	"failover":   {"libraries-planned", 0, 9 * time.Second, 0, 9, nil},
	"half-moved": {"libraries-planned", 9 * time.Second, 20 * time.Second, 0, 9, nil},
	"resharded": {"libraries-planned", 20 * time.Second, 40 * time.Second, 0, 1, []string{"event.reshard.at=20s",
		"event.reshard.do=reshard", "event.reshard.node=primary 2", "event.reshard.from=primary 1",
		"event.reshard.count=5000"}},
}

// compareLibraries does to clients of each library what was done to real ones.
func compareLibraries(ctx context.Context, data Data, _ int, r *Report) error {
	t, err := data.table(librarySet + ".csv")
	if err != nil {
		return err
	}
	for row := range t.rows {
		event, library := t.text(row, "event"), t.text(row, "library")
		d, ok := disturbances[event]
		if !ok {
			return fmt.Errorf("%s: unknown event %q", t.file, event)
		}
		runs, err := onAllCores(d.runs, func(i int) (experience, error) { return d.run(ctx, library, uint64(i+1)) })
		if err != nil {
			return fmt.Errorf("%s, %s: %w", library, event, err)
		}
		for i, f := range figures {
			if x := t.number(row, f.column); x != none {
				simulated := median(each(runs, func(e experience) float64 { return e[i] }))
				c := Check{Set: library, What: event + ": " + f.name, Measured: x, Simulated: simulated,
					Tolerance: 0.5, Factor: true, Slack: 1}
				if i == outage {
					c.Tolerance, c.Factor = 0.15, false
				}
				r.Checks = append(r.Checks, c)
			}
		}
	}
	return t.err
}

// An experience is what a client had of a disturbance.
type experience [len(figures)]float64

// The figures of an experience.
const (
	outage   = iota // seconds of operations that failed or took long
	failed          // operations
	lost            // writes
	requests        // for the slot map
)

// figures has the column of each in the file, and what a table calls it.
var figures = [...]struct{ column, name string }{
	outage: {"outage_s", "outage, s"}, failed: {"failed", "failed operations"}, lost: {"lost", "lost writes"},
	requests: {"requests", "slot map requests"},
}

// run returns what a client has in a run.
func (d disturbance) run(ctx context.Context, library string, seed uint64) (e experience, err error) {
	if e, err = d.until(ctx, d.to, library, seed); err == nil && d.asked > 0 {
		var early experience
		early, err = d.until(ctx, d.asked, library, seed)
		e[requests] = early[requests]
	}
	return e, err
}

// until returns what a client has had of a run up to an instant.
func (d disturbance) until(ctx context.Context, end time.Duration, library string, seed uint64) (e experience,
	err error) {

	length := end - d.from
	text, err := scenarios.FS.ReadFile("measured/" + d.scenario + ".toml")
	if err != nil {
		return e, err
	}
	text, _, _ = bytes.Cut(text, []byte("[thresholds]")) // which are for the whole run
	s, err := scenario.Parse(d.scenario, text, scenario.Options{Duration: &length,
		Set: append([]string{"client.library=" + library, "warmup=" + d.from.String()}, d.set...)})
	if err != nil {
		return e, err
	}
	run, err := hotslot.Start(s, "", seed)
	if err != nil {
		return e, err
	}
	got, err := run.Result(ctx)
	if err != nil {
		return e, err
	}
	shard := &got.Workloads[slices.IndexFunc(got.Workloads, func(w result.Workload) bool { return w.Name == "shard" })]
	for kind, n := range shard.Errors.Kinds {
		if kind != result.Unanswered {
			e[failed] += n
		}
	}
	e[outage] = (e[failed] + float64(run.Slower("shard", long))) / shard.Offered
	e[lost] = got.Cost.LostWrites
	for i := range got.Nodes {
		for _, call := range got.Nodes[i].Calls {
			if call.Command == "CLUSTER SLOTS" {
				e[requests] += call.Rate * length.Seconds()
			}
		}
	}
	return e, nil
}

// long is what no operation takes without a disturbance.
const long = 150 * time.Millisecond
