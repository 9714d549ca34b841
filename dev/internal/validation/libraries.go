package validation

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	hotslot "hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/testdata/scenarios/measured"
)

// librarySet names the client library experiment.
const librarySet = "client_libraries"

// A disruption is a time window of a scenario in which a shard fails or is reconfigured
// while clients write to it.
type disruption struct {
	scenario      string
	from, to      time.Duration
	requestsUntil time.Duration // when to stop counting slot map requests; 0 means the end of the disruption
	runs          int           // number of seeds to simulate; their median is compared with the measurement
	overrides     []string      // setting overrides
}

// disruptions lists the disruptions for which real client libraries were measured.
var disruptions = map[string]disruption{
	"killed":     {"libraries-killed", 10 * time.Second, 82 * time.Second, 70 * time.Second, 9, nil},
	"frozen":     {"libraries-frozen", 10 * time.Second, 62 * time.Second, 50 * time.Second, 9, nil},
	"failover":   {"libraries-planned", 0, 9 * time.Second, 0, 9, nil},
	"half-moved": {"libraries-planned", 9 * time.Second, 20 * time.Second, 0, 9, nil},
	"resharded": {"libraries-planned", 20 * time.Second, 40 * time.Second, 0, 1, []string{"event.reshard.at=20s",
		"event.reshard.do=reshard", "event.reshard.node=primary 2", "event.reshard.from=primary 1",
		"event.reshard.count=5000"}},
}

// compareLibraries compares how simulated and real client libraries handle each disruption.
func compareLibraries(ctx context.Context, data Data, _ int, r *Report) error {
	t, err := data.table(librarySet + ".csv")
	if err != nil {
		return err
	}
	for row := range t.rows {
		event, library := t.text(row, "event"), t.text(row, "library")
		d, ok := disruptions[event]
		if !ok {
			return fmt.Errorf("%s: unknown event %q", t.file, event)
		}
		simulated, err := d.simulate(ctx, library)
		if err != nil {
			return fmt.Errorf("%s, %s: %w", library, event, err)
		}
		for i, f := range impactMetrics[:moved] {
			if x := t.number(row, f.column); x != none {
				r.Checks = append(r.Checks, impactCheck(library, event, i, x, simulated[i]))
			}
		}
	}
	return t.err
}

// impactCheck compares one element of an impact, with the tolerance that applies to all libraries.
func impactCheck(set, event string, metric int, measured, simulated float64) Check {
	c := Check{Set: set, Quantity: event + ": " + impactMetrics[metric].name, Measured: measured, Simulated: simulated,
		Tolerance: 0.5, Multiplicative: true, AbsTolerance: 1}
	switch metric {
	case outage:
		c.Tolerance, c.Multiplicative = 0.15, false
	case slowest:
		c.AbsTolerance = 0
	}
	return c
}

// An impact holds the effects of a disruption on a client.
type impact [len(impactMetrics)]float64

// Indexes into an impact.
const (
	outage   = iota // failed or slow operations, expressed in seconds of traffic
	failed          // failed operations
	lost            // lost writes
	requests        // slot map requests
	slowest         // seconds that the slowest operation took to succeed or fail
	moved           // MOVED replies, counted for as long as slot map requests; measured only for the Java libraries
)

// impactMetrics gives the CSV column and display name of each element of an impact.
var impactMetrics = [...]struct{ column, name string }{
	outage: {"outage_s", "outage, s"}, failed: {"failed", "failed operations"}, lost: {"lost", "lost writes"},
	requests: {"requests", "slot map requests"}, slowest: {"slowest_s", "slowest operation, s"},
	moved: {"moved", "MOVED replies"},
}

// simulate returns the median impact of the disruption over its seeds.
func (d disruption) simulate(ctx context.Context, library string) (medians impact, err error) {
	runs, err := parallelMap(d.runs, func(i int) (impact, error) { return d.run(ctx, library, uint64(i+1)) })
	for i := range medians {
		medians[i] = median(collect(runs, func(e impact) float64 { return e[i] }))
	}
	return medians, err
}

// run simulates the disruption with one seed and returns its impact.
func (d disruption) run(ctx context.Context, library string, seed uint64) (e impact, err error) {
	if e, err = d.runUntil(ctx, d.to, library, seed); err == nil && d.requestsUntil > 0 {
		var early impact
		early, err = d.runUntil(ctx, d.requestsUntil, library, seed)
		e[requests], e[moved] = early[requests], early[moved]
	}
	return e, err
}

// runUntil returns the impact measured between d.from and end.
func (d disruption) runUntil(ctx context.Context, end time.Duration, library string, seed uint64) (e impact,
	err error) {

	length := end - d.from
	text, err := measured.FS.ReadFile(d.scenario + ".toml")
	if err != nil {
		return e, err
	}
	text, _, _ = bytes.Cut(text, []byte("[assertions]")) // thresholds apply only to the full run
	s, err := scenario.Parse(d.scenario, text, scenario.Options{Duration: &length,
		Set: append([]string{"client.library=" + library, "warmup=" + d.from.String()}, d.overrides...)})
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
	e[outage] = (e[failed] + float64(run.CountSlowerThan("shard", SlowLatency))) / shard.Offered
	e[lost], e[slowest] = got.Cost.LostWrites, run.SlowestOperation().Seconds()
	e[moved] = got.Redirects.Moved
	for i := range got.Nodes {
		for _, call := range got.Nodes[i].Calls {
			if call.Command == "CLUSTER SLOTS" || call.Command == "CLUSTER NODES" {
				e[requests] += call.Rate * length.Seconds()
			}
		}
	}
	return e, nil
}

// SlowLatency is the latency above which an operation counts as slow. No operation takes
// this long without a disruption.
const SlowLatency = 150 * time.Millisecond
