package capacity

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/result"
)

// LoseAtLightLoad simulates the loss of each of the given sets of nodes at a light load, which shows cheaply how
// the failover and the clients behave. It returns the worst outcome first. If q is Estimated, the runs have only a
// sample of the keys.
func (s *Searcher) LoseAtLightLoad(ctx context.Context, q Query, each ...string) (result.Checks, error) {
	var trials []lab.Trial
	for _, nodes := range each {
		t, err := s.failure(q, nodes)
		if err != nil {
			return nil, err
		}
		for _, t := range q.timesOf(t) {
			if q.Fidelity == Estimated {
				t = t.WithFewerKeys()
			}
			trials = append(trials, t.AtLightLoad())
		}
	}
	checks, err := s.runAll(ctx, trials...)
	slices.SortStableFunc(checks, func(a, b *result.Check) int {
		return cmp.Or(
			ranking.TrueFirst(!a.SLO.IsMet(), !b.SLO.IsMet()),
			cmp.Compare(disruptedQueues(b.Strategy), disruptedQueues(a.Strategy)),
			cmp.Compare(severity(b), severity(a)),
		)
	})
	return checks, err
}

// timesOf returns the trials that q asks for, given one with a failure.
func (q Query) timesOf(t lab.Trial) []lab.Trial {
	if q.AtWorstTime {
		return t.AtWorstTimes()
	}
	return []lab.Trial{t}
}

// LoseInScaleModel simulates the loss of the given nodes in [lab.Trial.InScaleModel], and returns the worst outcome. It
// returns nil if that model does not apply.
func (s *Searcher) LoseInScaleModel(ctx context.Context, q Query, nodes string) (*result.Check, error) {
	t, err := s.failure(q, nodes)
	if err != nil {
		return nil, err
	}
	var trials []lab.Trial
	for _, t := range q.timesOf(t) {
		t, applies := t.InScaleModel()
		if !applies {
			return nil, nil
		}
		trials = append(trials, t)
	}
	checks, err := s.runAll(ctx, trials...)
	if err != nil {
		return nil, err
	}
	return slices.MinFunc(checks, func(a, b *result.Check) int {
		return cmp.Or(
			ranking.TrueFirst(!a.SLO.IsMet(), !b.SLO.IsMet()), cmp.Compare(b.Failure.Recovery, a.Failure.Recovery),
		)
	}), nil
}

// FullRateFailures returns the longest run that [Searcher.Lose] would make, without simulating it. There is one for
// each time that q asks for.
func (s *Searcher) FullRateFailures(q Query, nodes string) (all []result.PlainRun, err error) {
	t, err := s.failure(q, nodes)
	if err != nil {
		return nil, err
	}
	for i, t := range q.timesOf(t) {
		run := new(t.JudgedAfter(t.RecoveryLimit())).PlainRun()
		if i > 0 {
			run.Name += " after a failover"
		}
		all = append(all, run)
	}
	return all, nil
}

// severity returns the recovery time of a failure, weighted by its extent. Of two that take about as long, the one
// that hits more nodes and more requests is the harder test at a higher load.
func severity(c *result.Check) float64 {
	f := cmp.Or(c.Strategy.Accounting.Fault, new(result.Fault))
	return f.RecoveryS * (1 + f.FailedShare + float64(f.Nodes)/float64(len(c.Strategy.Nodes)))
}

// disruptedQueues counts the job queues whose consumers have failed, or whose jobs have waited for over a second.
// At a higher load, those have a backlog to clear.
func disruptedQueues(s *result.Strategy) (n int) {
	const second = 1e6
	for _, w := range s.Workloads {
		if q := w.Queue; q != nil && (q.Errors > 0 || max(q.WaitP99, w.Latency.P99.Mean) > second) {
			n++
		}
	}
	return n
}

// Lose simulates the permanent loss of the given nodes, such as "zone 1", at the highest rate of q's load.
// Processes are killed, whereas machines and zones go silent.
//
// The cluster must recover within the limit on recovery_time, and must meet its SLO again by then. Lose first tries
// the failure at a light load, and returns that run if the cluster does not recover even then.
func (s *Searcher) Lose(ctx context.Context, q Query, nodes string) (*result.Check, error) {
	c, trials, err := s.planFailure(ctx, q, nodes)
	for _, t := range trials {
		checks, err := s.runAll(ctx, t)
		if err != nil {
			return nil, err
		}
		if c = checks[0]; c.SLO.IsMet() {
			break
		}
	}
	return c, err
}

// planFailure simulates a failure at a light load. If the cluster recovers, it also returns the runs to try at the full
// load, of which one must pass.
func (s *Searcher) planFailure(ctx context.Context, q Query, nodes string) (*result.Check, []lab.Trial, error) {
	const slack = 4 * time.Second // for another outcome of the timers, and for the backlog
	checks, err := s.LoseAtLightLoad(ctx, q, nodes)
	if err != nil {
		return nil, nil, err
	}
	light := checks[0]
	t, err := s.failure(q, nodes)
	if err != nil || !light.SLO.IsMet() {
		return light, nil, err
	}
	// A run at the peak that waits for the whole limit is expensive, so first judge the SLO soon after the time that
	// the light run needed. That run may have been lucky with its timers, so allow for a slow detection too.
	recovery := time.Duration(light.Failure.Recovery * float64(time.Second))
	expected := max(recovery, t.DetectionTime()*3/2).Round(time.Second) + slack
	return light, []lab.Trial{t.JudgedAfter(min(expected, t.RecoveryLimit())), t.JudgedAfter(t.RecoveryLimit())}, nil
}

// failure returns q as a trial in which the given nodes fail.
func (s *Searcher) failure(q Query, nodes string) (lab.Trial, error) {
	t, err := s.trial(q)
	if err != nil {
		return t, err
	}
	if t, err = t.Losing(nodes); err != nil {
		return t, err
	}
	t = t.WithoutLimits(q.ignores)
	t.Seed += q.SeedOffset
	for i := range t.Limits {
		if l := &t.Limits[i]; lab.TimesFailure(l.Quantity) && !l.Op.IsGreater() {
			l.Low *= result.Number(1 - q.RecoveryMargin)
		}
	}
	return t, nil
}
