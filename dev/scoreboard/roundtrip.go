package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/live/importer/fit"
	"hotslot/internal/quote"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

// CheckImport is a [Check] of the importer. It dumps all that the case's nodes can report, imports
// that, and runs the imported scenario. The verdict must have the diagnosis of the original, either as
// its cause or as a symptom that it did not reproduce.
func CheckImport(ctx context.Context, c *Case) (Grade, error) {
	_, r, err := c.roundTrip(ctx, func() bool { return true })
	if err != nil {
		return Grade{}, err
	}
	return c.gradeImport(r), nil
}

// CheckPartialImport is like [CheckImport], but leaves out each source with a probability of 50%. It
// fails only if the verdict is wrong and has no caveat other than estimates.
func CheckPartialImport(ctx context.Context, c *Case) (Grade, error) {
	draws := rng{Stream: sim.NewStream(c.Seed, "sources")}
	_, r, err := c.roundTrip(ctx, func() bool { return draws.oneIn(2) })
	if err != nil {
		return Grade{}, err
	}
	g := c.gradeImport(r)
	if !isConfident(&r.Scenario.Evidence) ||
		problemOf(&r.Strategies[0]).Rule == "" && slices.Contains(briefKinds, c.Kind) {
		g.Miss = ""
	}
	return g, nil
}

// hiddenKinds are the faults whose cause an import is not expected to find. It is in the clients or
// the network, and servers show at most its effects. An import must not blame anything else for them.
var hiddenKinds = strings.Fields(
	`sequential-batches small-pool client-cpu short-timeout instant-retries retry-storm crashing-clients
	stale-map cross-slot
	proxy database stampede client-bandwidth bandwidth-credits cross-zone packet-loss
	stale-reads lagging-wait handover-pause sentinel-handover`)

// briefKinds are the peaks that only MONITOR shows. A verdict without a problem says that it does not cover them.
var briefKinds = strings.Fields("hot-key-spike rising-load on-off burst")

// isConfident reports whether a verdict has no failed fit, no symptom and no guess that could change it.
func isConfident(e *result.Evidence) bool {
	return len(e.Misfits())+len(e.Differences)+len(e.Symptoms)+len(e.Invented()) == 0 &&
		!slices.ContainsFunc(e.Inputs, func(in result.Input) bool {
			return in.Basis == result.Unknown && (!in.IsAnswered() || in.Matters())
		})
}

// gradeImport compares the diagnosis in r, the result of an import, with that of the case.
func (c *Case) gradeImport(r *result.Result) (g Grade) {
	want := problemOf(&c.Result.Strategies[0])
	got := problemOf(&r.Strategies[0])
	e := &r.Scenario.Evidence
	accepted := []string{string(want.Rule)}
	for _, f := range c.Faults {
		accepted = append(accepted, f.Rules...)
	}
	isObserved := slices.ContainsFunc(e.Symptoms, func(s result.Symptom) bool {
		return slices.Contains(accepted, string(s.Rule))
	})
	switch {
	case isObserved || slices.Contains(accepted, string(got.Rule)):
	case got.Rule == "" && slices.Contains(hiddenKinds, c.Kind):
		g.Skipped = true // The verdict says that it covers only the servers at their average load.
	case got.Rule == "":
		g.Miss = "finds no problem"
	default:
		g.Miss = "leads with " + string(got.Rule)
	}
	if g.Miss != "" && isConfident(e) {
		g.Miss = "confidently " + g.Miss
	}
	g.Answer = fmt.Sprintf("original: %s\n    imported: %s", want.Message, got.Message)
	for _, l := range reports.Caveats(e) {
		g.Answer += "\n    " + l.Label + " " + l.Text
	}
	return g
}

// problemOf returns the diagnostic that leads the verdict on s, or the zero value if s has no problem.
func problemOf(s *result.Strategy) result.Diagnostic {
	if cause := s.Cause(); cause != nil && cause.Severity >= result.Warning {
		return *cause
	}
	return result.Diagnostic{}
}

// roundTrip simulates the case, imports the dumps for which keep returns true, and returns the results
// of the case and of the imported scenario, with their dumps. Like a user, it sets the SLO.
func (c *Case) roundTrip(ctx context.Context, keep func() bool) (before, after *result.Result, err error) {
	original, err := scenario.Parse("case.toml", []byte(c.Text), scenario.Options{})
	if err != nil {
		return nil, nil, err
	}
	e, before, err := collect(ctx, original, keep)
	if err != nil {
		return nil, nil, err
	}
	l := lab.New(lab.Options{Options: experiment.Options{Jobs: 1}})
	draft := importer.NewDraft(e, importer.Options{})
	if _, err := fit.Calibrate(ctx, l, draft); err != nil {
		return nil, nil, err
	}
	slo := []string{"errors.rate < 0.1%"}
	for _, l := range original.SLO {
		if !l.IsDefault && l.Quantity.IsOverall() && l.Quantity.IsLatency() {
			slo = append(slo, l.Expr)
		}
	}
	s, err := scenario.Parse("imported.toml", []byte(draft.String()),
		scenario.Options{Strategies: []string{"baseline"}, Set: []string{"seeds=1", "slo=" + quote.TOML(slo)}})
	if err != nil {
		return nil, nil, err
	}
	settings := &s.Strategies[0].Settings
	monitor := cluster.Dump{
		At: sim.Time(settings.Warmup), Node: fault.Selector{Kind: fault.AtAll}, Command: "monitor",
		For: settings.Duration,
	}
	after, err = experiment.Run(ctx, s, experiment.Options{Jobs: 1, Dumps: []cluster.Dump{monitor}})
	if err != nil {
		return nil, nil, err
	}
	return before, after, l.RunCases(ctx, s, after)
}

// collect runs s and reads what its nodes report, one file for each node. It always reads the last
// INFO, and each other source only if keep returns true.
func collect(ctx context.Context, s *scenario.Scenario, keep func() bool) (*evidence.Evidence, *result.Result, error) {
	settings := &s.Strategies[0].Settings
	start, end := sim.Time(settings.Warmup), sim.Time(settings.Warmup+settings.Duration-time.Millisecond)
	var dumps []cluster.Dump
	add := func(at sim.Time, commands ...string) {
		for _, command := range commands {
			if command == "info all" && at == end || keep() {
				dumps = append(dumps, cluster.Dump{
					At:      at,
					Node:    fault.Selector{Kind: fault.AtAll},
					Command: command,
					For:     end.Sub(start),
				})
			}
		}
	}
	add(start, "info all", "monitor")
	add(end, "info all", "cluster nodes", "config get *", "slowlog get 128", "bigkeys",
		"cluster slot-stats orderby cpu-usec limit 100")
	r, err := experiment.Run(ctx, s, experiment.Options{Jobs: 1, Dumps: dumps})
	if err != nil {
		return nil, nil, err
	}
	e := evidence.New()
	for _, n := range r.Strategies[0].Nodes {
		var file strings.Builder
		for _, d := range r.Dumps {
			if d.Node == n.ID {
				file.WriteString("$ redis-cli " + d.Command + "\n" + d.Text + "\n")
			}
		}
		if limit := settings.Node.CPULimit; limit > 0 { // from the container, not from the server
			fmt.Fprintf(&file, "$ cat cpu.max\n%.0f 100000\n", limit*100_000)
		}
		if limit := settings.Network.NodeBandwidth; limit > 0 && keep() { // likewise
			fmt.Fprintf(&file, "$ ethtool eth0\n\tSpeed: %.0fMb/s\n", float64(limit)*8/1e6)
		}
		if err := e.ReadFrom(n.ID+"/dump.txt", strings.NewReader(file.String())); err != nil {
			return nil, nil, err
		}
	}
	return e, r, e.Resolve()
}
