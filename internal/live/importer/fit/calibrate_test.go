package fit

import (
	"cmp"
	"context"
	"math"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

func run(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
	return experiment.Run(ctx, s, experiment.Options{})
}

// An imported is the outcome of an import.
type imported struct {
	*importer.Draft
	t        *testing.T
	report   *Report
	file     string             // that the draft writes
	scenario *scenario.Scenario // in that file
	settings *scenario.Settings // of its only strategy
	p99      float64            // in microseconds, from the last simulation; 0 without calibration
}

// importText imports text. Calibration is optional because it is slow. Without it, the fit is assumed to be perfect.
func importText(t *testing.T, text string, calibrate bool) (*imported, error) {
	t.Helper()
	e, err := evidence.ReadSources(t.Context(), []string{"-"}, strings.NewReader(text), evidence.LiveOptions{})
	if err != nil {
		return nil, err
	}
	d := importer.NewDraft(e, importer.Options{})
	im := &imported{Draft: d, t: t, report: &Report{draft: d}}
	if calibrate {
		simulate := func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
			r, err := experiment.Run(ctx, s, o)
			if err == nil {
				im.p99 = r.Strategies[0].Latency.P99.Mean
			}
			return r, err
		}
		im.report, err = Calibrate(t.Context(), lab.New(lab.Options{Simulate: simulate}), d)
	} else {
		d.Fit = compareNodes(d, new(result.Strategy))
		for i, n := range d.Fit {
			d.Fit[i].SimulatedCPU, d.Fit[i].SimulatedOps = n.CPU, n.Ops
		}
	}
	var s *scenario.Scenario
	if err == nil {
		im.file = d.String()
		s, err = scenario.Parse("imported.toml", []byte(im.file), scenario.Options{})
	}
	if err != nil {
		t.Fatalf("invalid scenario: %v\n%s", err, d)
	}
	checkCases(t, d, s)
	im.scenario, im.settings = s, &s.Strategies[0].Settings
	return im, nil
}

// text returns all that a user sees: the notes, the report and the scenario.
func (im *imported) text() string {
	return strings.Join(im.Notes, "\n") + "\n" + reportText(im.report, "") + im.file
}

// output imports text and returns all that a user sees, or else the error. With calibration, the simulated P99 comes
// last.
func output(t *testing.T, text string, calibrate bool) string {
	t.Helper()
	im, err := importText(t, text, calibrate)
	switch {
	case err != nil:
		return "error: " + err.Error()
	case calibrate:
		return im.text() + "P99 " + importer.FormatDuration(im.p99)
	}
	return im.text()
}

// checkCases checks that s, the scenario of d, is valid in every case of its unknown inputs.
func checkCases(t *testing.T, d *importer.Draft, s *scenario.Scenario) {
	t.Helper()
	unknown := result.Evidence{Inputs: []result.Input{{Cases: d.AssessKeys().Cases}}}
	err := lab.AskEachCase(s, &unknown, nil,
		func(*scenario.Scenario, patch.Patch) ([]result.Answer, error) { return nil, nil })
	if err != nil {
		t.Fatalf("%v\n%s", err, d)
	}
}

const fits = "FIT simulated CPU is within"

// utilization imports text and returns each simulated node's CPU utilization at the given
// multiple of the load.
func utilization(t *testing.T, text string, load float64) (all []float64) {
	t.Helper()
	d := draftOf(t, text)
	if _, err := Calibrate(t.Context(), lab.New(lab.Options{}), d); err != nil {
		t.Fatal(err)
	}
	for _, w := range d.Workloads {
		for name := range w.Calls {
			w.Calls[name] *= load
		}
	}
	s, err := scenario.Parse("x", []byte(d.String()), scenario.Options{Strategies: []string{"baseline"}})
	if err != nil {
		t.Fatal(err)
	}
	s.Seeds = 1
	r, err := run(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range r.Strategies[0].Nodes {
		all = append(all, n.Utilization)
	}
	return all
}

// The CPU utilization at both loads was measured on Redis 7.0.15. A constant cost per
// command would overstate the second by 67% and 42%. The execution time of the scripts was
// measured too, and those of the other commands are typical values.
func TestFourTimesTheLoad(t *testing.T) {
	tier.Slow(t)
	for _, tt := range []struct {
		dumps.Activity
		want float64
	}{
		{dumps.Activity{CPU: 0.046, Commands: map[string]dumps.Rate{"get": {840, 3}, "set": {60, 5}}}, 0.110},
		{
			dumps.Activity{
				CPU:      0.083,
				Commands: map[string]dumps.Rate{"evalsha": {600, 45}, "brpoplpush": {300, 5}, "get": {204, 3}},
			},
			0.233,
		},
	} {
		got := utilization(t, tt.Samples(6379), 4)[0]
		if t.Logf("simulated %.3f, measured %.3f", got, tt.want); math.Abs(got/tt.want-1) > 0.2 {
			t.Error("they differ by more than 20%")
		}
	}
}

// If replicas serve the reads, their CPU time determines the costs. A request costs much
// more on the nearly idle primary.
func TestReadsOnReplicas(t *testing.T) {
	tier.Slow(t)
	primary := dumps.Activity{
		CPU:      0.012,
		Commands: map[string]dumps.Rate{"set": {200, 4}},
		Extra:    "role:master\nconnected_slaves:1\n",
	}
	replica := dumps.Activity{
		CPU:      0.2,
		Commands: map[string]dumps.Rate{"get": {10_000, 2}, "set": {200, 3}},
		Extra:    "role:slave\nmaster_port:7001\n",
	}
	got := utilization(t, primary.Samples(7001)+replica.Samples(7002), 1)
	if len(got) != 2 || math.Abs(got[1]/0.2-1) > 0.1 {
		t.Errorf("got CPU utilizations %.3f, want 0.2 on the replica", got)
	}
}

// A saturated node hides how far its costs are off, unless the demand that it drops is counted.
func TestCostsOfSaturatedNodes(t *testing.T) {
	node := dumps.Activity{CPU: 0.95, Commands: map[string]dumps.Rate{"get": {10_000, 60}}}
	for _, tt := range []struct {
		name     string
		cpu, ops float64 // simulated
		want     int     // the direction in which the cost of a request changes
	}{
		{"as measured", 0.95, 10_000, 0},
		{"too cheap", 0.7, 10_000, 1},
		{"drops demand", 0.95, 7000, -1},
		{"cannot get busier", 1, 15_000, 0},
	} {
		d := draftOf(t, node.Samples(6379))
		before := d.Costs.Request
		d.Fit = []result.NodeFit{{CPU: node.CPU, Ops: 10_000, SimulatedCPU: tt.cpu, SimulatedOps: tt.ops}}
		changed := correctCosts(d)
		if changed != (tt.want != 0) || cmp.Compare(d.Costs.Request, before) != tt.want {
			t.Errorf("%s: got %t, and a request costs %v µs instead of %v", tt.name, changed, d.Costs.Request, before)
		}
	}
}

// reportText returns r as the import command prints it to a pipe.
func reportText(r *Report, file string) string { return documentText(r.Document(file)) }

// draftOf imports the texts, as [dumps.WriteFiles] takes them, and returns the draft.
func draftOf(t *testing.T, texts ...string) *importer.Draft {
	t.Helper()
	e, err := evidence.ReadSources(t.Context(), []string{dumps.WriteFiles(t, texts...)}, nil, evidence.LiveOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return importer.NewDraft(e, importer.Options{})
}
