package swarm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/reports"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/workloads"
)

// This file judges the advice on scenarios in which nobody has planted a fault. The judge edits the text of
// a scenario, runs it with seeds of its own, and reads only raw metrics. It uses neither the verdicts
// nor the order to decide whether there is a problem.

// What the judge counts in a [Tally].
const (
	withProblem   = "advice: scenarios with a problem"
	blameHolds    = "advice: removing what is blamed relieves the problem"
	blameFails    = "advice: removing what is blamed does not relieve the problem"
	blamesNoPart  = "advice: nothing is blamed that the judge can remove"
	cannotTell    = "advice: the blame is said to be unconfirmed"
	blamesSeveral = "advice: blames more than one part"
	blamesLoad    = "advice: blames the load, alone or with other parts"
	rowsRepeat    = "advice: rows that run repeats"
	claimsHold    = "advice: claims in headlines and titles that follow from the JSON"
)

// A harm is a raw measure of a problem.
type harm struct {
	name         string
	value, limit float64 // a value above the limit is a problem
}

// harms measures s, the most serious harm first.
func harms(s *result.Strategy) []harm {
	unserved, outage, failedMigrations := 0.0, 0.0, 0.0
	if s.Offered > 0 {
		unserved = 1 - s.Errors.Rate - s.Throughput.Mean/s.Offered
	}
	if s.Control != nil && s.Control.Longest.Mean > 0 {
		outage = s.Control.Longest.Mean
	}
	for _, m := range s.Migrations {
		if m.FailureReason != "" {
			failedMigrations++
		}
	}
	return []harm{
		{"lost writes", s.Cost.LostWrites, 0},
		{"unserved load", unserved, 0.05},
		{"error rate", s.Errors.Rate, 0.001},
		{"lost messages", s.MessageLossRate(), 0.001},
		{"failed migrations", failedMigrations, 0},
		{"outage", outage, 1e6},
		{"P99", s.Latency.P99.Mean, max(10_000, 20*s.Latency.P50)},
	}
}

// worstHarm returns the index of the most serious of the [harms] that s has, or -1.
func worstHarm(s *result.Strategy) int {
	return slices.IndexFunc(harms(s), func(h harm) bool { return h.value > h.limit })
}

// A judge checks the advice on one scenario.
type judge struct {
	ctx    context.Context
	dir    string
	draft  draft
	keys   *workloads.Cache
	tally  Tally
	misses []string
}

// judgeAdvice checks that removing what the advice on d blames halves its problem, and that run repeats
// each of its rows. The random thresholds are left out, because most of them cannot be met.
func (o *Options) judgeAdvice(ctx context.Context, seed uint64, d draft) (Tally, *Failure) {
	d = d.without(func(s *setting) bool { return s.table == thresholdsTable || strings.HasPrefix(s.table, "strategy") })
	if o.Fixes && seed%2 == 0 {
		d = d.set(setting{"", "slo", `["p99 < 10ms", "errors.rate < 2%"]`})
	}
	d, _, ok := d.repair(o.dir)
	j := &judge{ctx: ctx, dir: o.dir, draft: d, keys: workloads.NewCache(), tally: Tally{"scenarios": 1}}
	if !ok {
		return j.tally, nil
	}
	if err := j.check(o.Fixes); err != nil && !errors.Is(err, cluster.ErrTooLarge) {
		j.misses = append(j.misses, err.Error())
	}
	if j.misses == nil {
		return j.tally, nil
	}
	return j.tally, &Failure{Seed: seed, Message: strings.Join(j.misses, "; "), Scenario: d.String()}
}

func (j *judge) read(d draft, o scenario.Options) (*scenario.Scenario, error) {
	return scenario.Parse(filepath.Join(j.dir, "swarm.toml"), []byte(d.String()), o)
}

func (j *judge) simulate(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
	return experiment.Run(ctx, s, experiment.Options{Jobs: 1, Keys: j.keys})
}

// rerun simulates d with two seeds that the advice has not seen.
func (j *judge) rerun(d draft, o scenario.Options) (*result.Strategy, error) {
	o.Set = []string{"seed=7777", "seeds=2"}
	s, err := j.read(d, o)
	if err != nil {
		return nil, err
	}
	r, err := j.simulate(j.ctx, s)
	if err != nil {
		return nil, err
	}
	return &r.Strategies[0], nil
}

// check judges the blame and, if withFixes is set, the options.
func (j *judge) check(withFixes bool) error {
	today, err := j.rerun(j.draft, scenario.Options{})
	if err != nil || worstHarm(today) < 0 && !withFixes {
		return err
	}
	s, err := j.read(j.draft, scenario.Options{})
	if err != nil {
		return err
	}
	simulate := func(ctx context.Context, s *scenario.Scenario, _ experiment.Options) (*result.Result, error) {
		if !withFixes && s.Strategies[0].Name != today.Name {
			return nil, context.Canceled // The advice so far has the culprit.
		}
		return j.simulate(ctx, s)
	}
	a, err := advice.Find(j.ctx, lab.New(lab.Options{Options: experiment.Options{Jobs: 1}, Simulate: simulate}), s, nil)
	if a == nil || err != nil && !a.Partial && !errors.Is(err, advice.ErrNoProblem) {
		return err
	}
	if a.Invalid != nil {
		j.misses = append(j.misses, "invalid mitigation "+a.Invalid[0])
	}
	return errors.Join(reports.Advice(a, false).WriteText(io.Discard, 0, false),
		j.checkBlame(a, today), j.checkRows(a))
}

// checkBlame removes the culprit or, if there is none, the workloads and events that the leading cause
// names. If no workload would be left, it reduces the load to a tenth instead.
func (j *judge) checkBlame(a *result.Advice, today *result.Strategy) error {
	seen := &a.Result.Strategies[0]
	worst := worstHarm(seen)
	if worst < 0 || harms(today)[worst].value <= harms(today)[worst].limit {
		return nil // The problem depends on the seed, so there is nothing to relieve.
	}
	j.tally[withProblem]++
	blamed := slices.Concat(seen.Cause().Refs(result.EventRef), seen.Cause().Refs(result.WorkloadRef))
	culprit := slices.IndexFunc(a.Suspects, func(s result.Suspect) bool {
		// A report speaks of the trigger only if the SLO is missed.
		isClaimed := s.Role == result.IsCause || seen.SLO.Verdict == result.Fail
		return isClaimed && s.Share >= 0.8 && len(s.Without) > 0
	})
	if culprit >= 0 {
		blamed = a.Suspects[culprit].Without
		// An experiment's claim is about the symptom that it names. Another harm may have another cause.
		isNamed := func(h harm) bool { return a.Symptom != nil && a.Symptom.Name == h.name && h.value > h.limit }
		if i := slices.IndexFunc(harms(today), isNamed); i >= 0 {
			worst = i
		}
	}
	switch {
	case culprit < 0 && len(a.Suspects) > 0 && len(blamed) > 0:
		j.tally[cannotTell]++
		return nil
	case len(blamed) == 0:
		j.tally[blamesNoPart]++
		return nil
	case len(blamed) > 1:
		j.tally[blamesSeveral]++
	}
	d, left := j.draft, len(today.Workloads)
	var o scenario.Options
	for _, part := range blamed {
		switch table := string(part.Kind) + "." + part.Name; {
		case part.Kind == result.EventRef:
			d = d.set(setting{table, "at", `"never"`})
		case part.Kind == result.LoadRef, left == 1:
			j.tally[blamesLoad]++
			o.Load = 0.1
		default:
			d = d.without(func(s *setting) bool { return s.table == table })
			left--
		}
	}
	d, _, _ = d.repair(j.dir)
	without, err := j.rerun(d, o)
	if err != nil {
		return err
	}
	before, after := harms(today)[worst], harms(without)[worst]
	if after.value <= max(after.limit, before.value/2) {
		j.tally[blameHolds]++
		return nil
	}
	j.tally[blameFails]++
	j.misses = append(j.misses, fmt.Sprintf("without %v (by experiment: %t), %s: %.3g instead of %.3g",
		blamed, culprit >= 0, before.name, after.value, before.value))
	return nil
}
