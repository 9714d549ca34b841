package experiment

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/workloads"
)

// Common values of [Query.Kill].
const (
	BusiestPrimary = "busiest primary"
	FirstZone      = "zone 0" // no zone has more primaries, unless cluster.placement moves them
)

const (
	// maxElectionTime bounds the duration of an election that succeeds on the first attempt,
	// including the delay before it.
	maxElectionTime = 2 * time.Second
	// stallTime is the latency above which a request counts as held up by the failure.
	stallTime = time.Second
	// poolFillTime is how long clients get to open their connections and to work off the
	// backlog that this causes.
	poolFillTime = 250 * time.Millisecond
)

// CheckFailure reports what happens at q.Load when the nodes in q.Kill fail for good.
// Processes are killed, whereas machines and zones go silent.
//
// The cluster survives if it serves every slot and meets its limits again after the
// failover, and no closed-loop worker is left waiting for a reply. It first gets two node
// timeouts and an election to do so. If that is not enough, it gets four more node timeouts,
// which is how long a replica waits to repeat an election.
//
// A failover takes tens of seconds, which is too long to simulate at a production rate, so
// CheckFailure combines two runs. The first has the real rate until the failure, skips
// ahead with a trickle of requests, and has the real rate again afterward. It gives lost
// writes, latency and CPU. The second is in slow motion: it divides both the rate and the
// CPU speed by the same factor, which preserves utilization and therefore backlogs and retry
// storms. It gives the recovery time and failed requests.
//
// Both shortcuts need a steady open-loop load that goes straight to the nodes. Other
// scenarios are simulated in full, as they are with [Exact].
func (s *Searcher) CheckFailure(ctx context.Context, q Query) (*result.Failure, error) {
	if q.Kill == "" {
		return nil, errors.New("no nodes to kill")
	}
	if err := s.checkKill(q); err != nil {
		return nil, err
	}
	t, err := s.newTrial(q)
	if err != nil {
		return nil, err
	}
	f := newFailover(s, q, t)
	o, err := f.measureAfter(ctx)
	if err == nil {
		o, err = f.measureDuring(ctx, o)
	}
	if err != nil {
		return nil, err
	}
	return o.failure, nil
}

// runFailure is like CheckFailure for one step of a search. It skips the slow-motion run
// unless the step is about to confirm an answer.
func (s *Searcher) runFailure(ctx context.Context, q Query, t trial) (*outcome, error) {
	f := newFailover(s, q, t)
	o, err := f.measureAfter(ctx)
	if err != nil || !o.passed() || q.Fidelity == Estimated && f.shortcuts {
		return o, err
	}
	return f.measureDuring(ctx, o)
}

const failureEvent = "injected-failure"

// failureAction returns the action that makes the selected nodes fail.
func failureAction(nodes string) fault.Do {
	if strings.HasPrefix(nodes, "zone ") || strings.HasPrefix(nodes, "machine ") {
		return fault.DoCrashHost
	}
	return fault.DoKill
}

// checkKill returns an error if q.Kill selects nodes that the cluster does not have.
func (s *Searcher) checkKill(q Query, extra ...string) error {
	if q.Kill == "" {
		return nil
	}
	event := quote.TOMLf(`event.`+failureEvent+`={ at = "0s", do = %q, node = %q }`, string(failureAction(q.Kill)), q.Kill)
	_, err := s.newTrial(q, append(extra, event)...)
	return err
}

// A failover holds the state of one failure check.
type failover struct {
	*Searcher
	query     Query
	healthy   trial           // the trial without the failure, but with the limits that apply after it
	maxErrors float64         // share of operations that may fail once the cluster has recovered
	at        time.Duration   // time of the failure
	waits     []time.Duration // times that the cluster gets to recover, tried in turn
	shortcuts bool            // skipping ahead and slow motion are valid and allowed
}

// unansweredLimit applies to a closed loop after a failure, because a worker whose request
// hangs never sends another.
var unansweredLimit = upperBound("unanswered", "==", 0, "0")

func newFailover(s *Searcher, q Query, t trial) *failover {
	t.limits, t.observed = withDefaults(limitsOf(t.scenario, &t.strategy), errorLimit), nil
	if t.hasWorkers() {
		t.limits = withDefaults(t.limits, unansweredLimit)
	}
	maxErrors := float64(errorLimit.Low)
	for _, l := range t.limits {
		if l.Caps(errorLimit.Quantity.Metric) {
			maxErrors = max(maxErrors, float64(l.Low))
		}
	}
	longest := t.strategy.Settings.Longest()
	timeout := longest.Cluster.NodeTimeout
	first := 2*timeout + maxElectionTime
	return &failover{Searcher: s, query: q, healthy: t, maxErrors: maxErrors, at: longest.Warmup + time.Second,
		waits: []time.Duration{first, first + 4*timeout + maxElectionTime},
		shortcuts: q.Fidelity != Exact && !t.isTimed() && !t.buffersTraffic() && t.rate() > 0 &&
			!slices.ContainsFunc(longest.Workloads, func(w scenario.Workload) bool { return w.Rate == 0 })}
}

// inject returns t with the failure added, and with measurement starting once the cluster
// has had the given time to recover.
func (f *failover) inject(t trial, wait time.Duration) trial {
	nodes, _ := scenario.ParseSelector(f.query.Kill) // validated by checkKill
	s := &t.strategy.Settings
	s.Client.Pool = f.healthy.strategy.Settings.Client.Pool // reconnecting is part of a failover, even in a short run
	s.Events = append(slices.Clone(s.Events), fault.Event{Name: failureEvent, When: fault.When{At: sim.Time(f.at)},
		Do: failureAction(f.query.Kill), Nodes: []fault.Selector{nodes}})
	// In an open loop, requests to a silent host hang without holding up the later ones.
	s.Warmup, s.AbandonWarmup = f.at+wait, !t.hasWorkers()
	return t
}

// skipAhead is like inject, but lowers the rate except just before the failure and during
// the measurement. The remaining trickle lets clients discover the new primaries.
func (f *failover) skipAhead(t trial, wait time.Duration) trial {
	short := f.healthy.at(Estimated).strategy.Settings
	warmup := t.strategy.Settings.Warmup
	lead := min(f.at, max(short.Duration/2, 5*short.Node.ReplicationLag.Mean())) // fills the replication stream
	trickle := min(1, short.Duration.Seconds()/wait.Seconds())
	t = f.inject(t, wait)
	s := &t.strategy.Settings
	s.Workloads = slices.Clone(s.Workloads)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		w.Steps = []workloads.Step{{At: f.at - lead, Rate: w.Rate}, {At: f.at, Rate: w.Rate * trickle}, {At: s.Warmup, Rate: w.Rate}}
		w.Rate *= trickle
	}
	if s.Client.Pool.ConnectTimeout > 0 { // The trickle has left the pools nearly empty.
		warmup = max(warmup, min(poolFillTime, f.healthy.strategy.Settings.Warmup))
	}
	s.Warmup += warmup
	return t
}

// measureAfter measures the cluster at its real rate and speed after the failover.
func (f *failover) measureAfter(ctx context.Context) (o *outcome, err error) {
	build := f.inject
	if f.shortcuts {
		build = f.skipAhead
	}
	for len(f.waits) > 0 {
		if o, err = f.run(ctx, build(f.healthy.at(f.query.Fidelity), f.waits[0])); err != nil {
			return nil, err
		}
		// A trickle leaves no backlog, so only requests that fail can improve with time.
		if o.passed() || o.strategy == nil || len(f.waits) == 1 || f.shortcuts && o.strategy.Errors.Rate == 0 {
			break
		}
		f.waits = f.waits[1:]
	}
	after := *o
	after.failure = &result.Failure{Nodes: f.query.Kill, Survives: o.passed(), Limit: result.CapacityLimit{Slot: -1}}
	if s := o.strategy; s != nil {
		after.failure.After, after.failure.CPU, after.failure.P99 = s, busiestNode(s).Utilization, result.Number(s.Latency.P99.Mean)
		after.failure.LostWrites = s.Cost.LostWrites
		after.failure.Outage = longestOutage(s) / 1e6
	}
	if !o.passed() {
		after.failure.Limit = after.limit()
	}
	return &after, nil
}

// measureDuring completes the outcome of measureAfter with the course of the failover. The
// outcome no longer passes if the cluster does not recover, as when it never works off its
// backlog.
func (f *failover) measureDuring(ctx context.Context, after *outcome) (_ *outcome, err error) {
	if after.strategy == nil {
		return after, nil
	}
	report, during := after.failure, after.strategy
	if !f.shortcuts {
		f.summarize(report, during, 1)
	} else if during, err = f.summarizeSlowMotion(ctx, after); err != nil {
		return nil, err
	}
	report.Recovers = report.Recovers && !after.strategy.Diagnosis.Has(result.Overloaded)
	if after.passed() && !report.Recovers {
		after.verdict, after.failedLimit = result.Fail, overloadLimit.Condition
		report.Survives, report.Limit = false, after.limit()
		if during != nil && len(during.Uncovered) > 0 { // Elections may succeed in one run and not in the other.
			report.Limit = result.CapacityLimit{SLO: errorLimit.Condition, Slot: -1, Strategy: during}
		}
	}
	if !report.Recovers {
		report.Recovery = 0
	}
	return after, nil
}

// summarizeSlowMotion fills in the course of the failover in after.failure from a slow-motion
// run, and returns that run. It returns nil if the run exceeds the simulator's limits.
func (f *failover) summarizeSlowMotion(ctx context.Context, after *outcome) (run *result.Strategy, err error) {
	n := f.slowdown(after.strategy)
	for _, wait := range f.waits {
		o, err := f.run(ctx, f.inject(f.slowMotion(n), wait))
		if err != nil {
			return nil, err
		}
		if run = o.strategy; run != nil {
			f.summarize(after.failure, run, n)
		}
		if after.failure.Recovers || !after.passed() {
			break
		}
	}
	return run, nil
}

// slowdown returns the factor for a slow-motion run, given a run at the real speed. It is
// large enough to make the run short, unless slower commands would cause timeouts.
func (f *failover) slowdown(actual *result.Strategy) float64 {
	s := &f.healthy.strategy.Settings
	operations := max(3*shortOperations, 2*shortOperationsPerPrimary*s.Cluster.Primaries)
	n := f.healthy.rate() * (f.at + f.waits[0]).Seconds() / float64(operations)
	shortestTimeout := min(stallTime, s.Cluster.NodeTimeout/2)
	for _, timeout := range []time.Duration{s.Client.Timeout, s.Client.Deadline, s.Client.Pool.WaitTimeout, s.Proxy.Timeout} {
		shortestTimeout = min(shortestTimeout, cmp.Or(timeout, shortestTimeout))
	}
	const maxQueue = 100 // commands that may be ahead of a request without causing a timeout
	if node := busiestNode(actual); node.Commands > 0 {
		n = min(n, shortestTimeout.Seconds()/(maxQueue*node.Utilization/node.Commands))
		// The CFS period does not slow down. With only a few commands in each period, their
		// random variation would throttle a node that is well below its limit.
		const minCommandsPerPeriod = 200
		if s.Node.CPULimit > 0 {
			n = min(n, node.Commands*s.Node.CPUPeriod.Seconds()/minCommandsPerPeriod)
		}
	}
	for _, node := range actual.Nodes {
		for _, call := range node.Calls {
			if !call.Internal && call.Longest > 0 {
				n = min(n, float64(shortestTimeout.Microseconds())/(4*call.Longest))
			}
		}
	}
	return max(1, math.Floor(n))
}

// slowMotion returns the healthy trial with 1/n of its load on nodes that are n times slower.
func (f *failover) slowMotion(n float64) trial {
	t := f.healthy.at(Estimated).scaled(1 / n)
	t.limits = nil // latency is distorted
	s := &t.strategy.Settings
	s.Node.SlowDown(n)
	s.Duration = 3 * stallTime
	return t
}

// summarize fills in the course of the failover from a run with 1/n of the real load.
func (f *failover) summarize(report *result.Failure, s *result.Strategy, n float64) {
	series, at := &s.Series, f.at.Seconds()
	report.At, report.Bucket, report.SlowMotion, report.Outage = at, series.Bucket, n, longestOutage(s)/1e6
	report.FailedRequests, report.Throughput, report.Errors = 0, nil, nil
	recovered := at + report.Outage
	for i, errors := range series.Errors {
		report.Throughput, report.Errors = append(report.Throughput, series.Throughput[i]*n), append(report.Errors, errors*n)
		end := float64(float64(i+1) * series.Bucket)
		if end <= at {
			continue
		}
		report.FailedRequests += float64(errors * n * series.Bucket)
		if errors > f.maxErrors*(errors+series.Throughput[i]) || series.P99[i] > float64(stallTime.Microseconds()) {
			recovered = max(recovered, end)
		}
	}
	report.Observed = float64(float64(len(series.Errors))*series.Bucket) - at
	workersHang := f.healthy.hasWorkers() && s.Errors.Kinds[result.Unanswered] > 0
	report.Recovers = len(s.Uncovered) == 0 && s.Errors.Rate < f.maxErrors && !s.Diagnosis.Has(result.Overloaded) &&
		!workersHang && s.Latency.P99.Mean < float64(stallTime.Microseconds())
	report.Recovery = recovered - at
}
