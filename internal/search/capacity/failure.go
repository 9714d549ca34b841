package capacity

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/quote"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/fault"
)

// beforeFailure is the time that a run measures before its failure.
const beforeFailure = time.Second

// Failures returns the nodes whose loss is worth testing in c: the busiest primary and, if there are several
// zones, each of them.
func Failures(c *scenario.Cluster) []string {
	all := []string{result.BusiestPrimary}
	for zone := 0; c.Zones > 1 && zone < min(c.Zones, c.Primaries+c.Replicas.Max()); zone++ { // The others are empty.
		all = append(all, fmt.Sprint("zone ", zone))
	}
	return all
}

// LightFailures returns a plain run at a light load for each of the [Failures] of the named strategy, whose own
// events are turned off. The runs last a few seconds longer than the limit on recovery_time.
func LightFailures(s *scenario.Scenario, strategy string) (runs []result.PlainRun, err error) {
	healthy, err := newTrial(s, Query{Strategy: strategy})
	if err != nil {
		return nil, err
	}
	for _, nodes := range Failures(&healthy.settings.Cluster) {
		t, err := newFailure(s, Query{Strategy: strategy, Set: EventsOff(&healthy.settings)}, nodes)
		if err != nil {
			return nil, err
		}
		runs = append(runs, new(t.atLightLoad()).plainRun())
	}
	return runs, nil
}

// LoseAtLightLoad simulates the loss of each of the given sets of nodes at a light load, which shows cheaply how
// the failover and the clients behave. It returns the worst outcome first.
func (s *Searcher) LoseAtLightLoad(ctx context.Context, q Query, each ...string) (result.Checks, error) {
	var trials []trial
	for _, nodes := range each {
		t, err := newFailure(s.scenario, q, nodes)
		if err != nil {
			return nil, err
		}
		trials = append(trials, t.atLightLoad())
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
// The cluster must recover within the limit on recovery_time, and must meet its SLO again by then. If it does not
// even recover at a light load, Lose returns that run. Otherwise that run says how soon to look at the SLO, and
// the whole limit is simulated only if it is not met by then. Lose returns [ErrTooLarge] if a run exceeds the
// given operations or the budget.
func (s *Searcher) Lose(ctx context.Context, q Query, nodes string, operations float64) (*result.Check, error) {
	const slack = 4 * time.Second // for another outcome of the timers, and for the backlog
	checks, err := s.LoseAtLightLoad(ctx, q, nodes)
	if err != nil {
		return nil, err
	} else if !checks.Passed() {
		return checks[0], nil
	}
	t, err := newFailure(s.scenario, q, nodes)
	if err != nil {
		return nil, err
	}
	timeout, _ := new(t.settings.Longest()).FailureTimeout()
	expected := max(fromSeconds(checks[0].Failure.Recovery), timeout*3/2).Round(time.Second) + slack
	for _, wait := range []time.Duration{min(expected, t.recoveryLimit()), t.recoveryLimit()} {
		run := t.judgedAfter(wait)
		if run.operations() > operations {
			return nil, ErrTooLarge
		}
		if checks, err = s.runAll(ctx, run); err != nil {
			return nil, err
		}
		if checks.Passed() {
			break
		}
	}
	return checks[0], nil
}

// newFailure returns q as a trial in which the given nodes fail. It has the SLO of a scenario with that event, and
// its duration is that of the window in which the SLO must hold again.
func newFailure(s *scenario.Scenario, q Query, nodes string) (trial, error) {
	const shortestWindow, usualWindow = 2 * time.Second, 3 * time.Second
	t, err := newTrial(s, q)
	if err != nil {
		return t, err
	}
	selector, err := scenario.ParseSelector(nodes)
	if err != nil {
		return t, err
	}
	action := fault.DoKill
	if selector.Kind == fault.AtZone || selector.Kind == fault.AtMachine {
		action = fault.DoCrashHost
	}
	name := "failure" // It must not merge with an event of the scenario.
	for t.states("event." + name) {
		name = "another-" + name
	}
	event := func(at time.Duration) string {
		return "event." + name + quote.TOMLf(`={ at = %q, do = %q, node = %q }`, at, string(action), nodes)
	}
	q.Set = append(slices.Clone(q.Set), event(0))
	failing, err := newTrial(s, q)
	if err != nil {
		return t, err
	}
	isTimed := func(l threshold.Threshold) bool { return !t.hasEvents() && (hasWindow(l) || refersToEvent(l)) }
	t = t.without(isTimed).atPeak().withPlainDuration()
	t.kind, t.lost = result.FailureRun, nodes
	t.limits = failing.without(isTimed).without(isAtPeak).limits
	t.settings.Warmup = t.written().Settings.Warmup
	if !t.isTimed() {
		t.settings.Duration = max(
			shortestWindow,
			min(t.settings.Duration, max(usualWindow, t.neededTime().Round(time.Second))),
		)
	}
	return t.with(event(t.settings.Warmup + beforeFailure)), nil
}

// recoveryLimit returns the limit of t on recovery_time, up to an hour.
func (t *trial) recoveryLimit() time.Duration {
	seconds := time.Hour.Seconds()
	for _, l := range t.limits {
		if l.Caps(metric.RecoveryTime) {
			seconds = min(seconds, float64(l.Low)/1e6)
		}
	}
	return fromSeconds(seconds)
}

// atLightLoad returns t, a new failure, with just enough load for every client process to notice it.
func (t trial) atLightLoad() trial {
	const fewest, perProcess, jobs = 1000, 20, 20 // per second
	const afterLimit = 5 * time.Second
	s, written := &t.settings, &t.written().Settings
	rate := float64(max(fewest, max(perProcess, s.Cluster.Primaries)*s.Client.Processes))
	load := min(t.load, roundFactor(t.load*rate/t.workRate()))
	for _, w := range written.Workloads { // A queue without jobs would not show that it is disrupted.
		if w.Consumers > 0 && w.Rate*load < jobs && t.states("workload."+w.Name+".rate") {
			raised := min(jobs, w.Rate*t.load) / load / written.LoadFactor()
			t = t.with(fmt.Sprintf("%s=%.6f/s", quote.TOMLKey("workload", w.Name, "rate"), raised))
		}
	}
	t.kind = result.LightFailureRun
	s.Duration = beforeFailure + t.recoveryLimit() + afterLimit
	if t.isTimed() {
		s.Duration = max(s.Duration, written.Duration)
	}
	return t.scaled(load / t.load).without(func(l threshold.Threshold) bool {
		return !coversOutage(l) && l.Quantity.Metric != metric.Overloaded
	})
}

// judgedAfter returns t, a new failure, with its limits moved to a window that starts the given time after it.
func (t trial) judgedAfter(wait time.Duration) trial {
	s := &t.settings
	from := s.Warmup + beforeFailure + wait
	window := result.Window{From: from, To: from + s.Duration}
	s.Duration = window.To - s.Warmup
	t.limits = slices.Clone(t.limits)
	for i := range t.limits {
		l := &t.limits[i]
		info := l.Quantity.Metric.Info()
		// A window on any other metric takes a second run. The defaults among those describe the end of the run.
		needsWindow := info.Span == metric.Series || !l.IsDefault && !l.Caps(metric.Overloaded, metric.MemoryNeeded)
		if needsWindow && info.AcceptsWindow() && !l.Quantity.HasWindow() && !coversOutage(*l) {
			*l = l.During(window)
		}
	}
	return t
}

// coversOutage reports whether l applies during a failure, and not only after the recovery.
func coversOutage(l threshold.Threshold) bool {
	return isAboutFailure(l) || l.Quantity.Topic == metric.AboutDataLoss || l.Quantity.Metric == metric.BufferLost
}

// describeFailure returns the course of a run in which the given nodes fail.
func describeFailure(nodes string, run *result.Strategy) *result.Failure {
	story := cmp.Or(run.Accounting.Fault, &result.Fault{Recovered: true})
	f := &result.Failure{
		Nodes:          nodes,
		At:             story.Trigger.AtS,
		Recovered:      story.Recovered,
		Recovery:       story.RecoveryS,
		Outage:         run.Control.LongestOutage() / 1e6,
		FailedRequests: run.Errors.Count(),
		LostWrites:     run.Cost.LostWrites,
	}
	lastSecond := max(1, int(1/run.Series.Bucket))
	for _, n := range run.Nodes {
		buckets := n.CPU[max(0, len(n.CPU)-lastSecond):]
		sum := 0.0
		for _, use := range buckets {
			sum += use
		}
		f.CPU = max(f.CPU, sum/float64(max(1, len(buckets))))
	}
	for _, w := range run.Workloads {
		if q := w.Queue; q != nil && len(q.Depths) > 0 {
			f.Backlog += q.DepthMax
			f.FinalBacklog += q.Depths[len(q.Depths)-1]
		}
	}
	return f
}
