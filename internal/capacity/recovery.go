package capacity

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/collect"
	"hotslot/internal/threshold"
	"hotslot/result"
)

// This file confirms a failure with a plain run, and describes the recovery from that run alone.

const (
	beforeFailure = time.Second     // measured before the failure
	judgedTime    = 3 * time.Second // the shortest window in which the limits must hold again
)

// plainFailure returns t as a plain run in which the given nodes fail. Its limits apply to a window at the
// end of the run, which starts the given time after the failure.
func (t trial) plainFailure(nodes string, wait time.Duration) plainTrial {
	t = t.afterFailure().atPeak()
	window := min(max(time.Second, t.lengthened().strategy.Settings.Duration), max(judgedTime, t.neededTime()), wait)
	s := &t.strategy.Settings
	from := s.Warmup + beforeFailure + wait
	to := from + window
	if t.isTimed() {
		to = max(to, s.Warmup+s.Duration)
	}
	s.Duration = to - s.Warmup

	healthy := t.limits
	t.limits = slices.Clone(healthy)
	for i, l := range healthy {
		// A window on bandwidth takes a second run. It matters only if replicas serve reads, because otherwise
		// no node has more traffic afterward than its primary had before.
		if l.Expr != baselineLimit.Expr || s.ReadsFromReplicas() {
			t.limits[i] = within(l, from, to, errorAllowance(healthy))
		}
	}
	p := t.plain(nodes+" lost", failureOverride(nodes, s.Warmup+beforeFailure))
	p.limits, p.window = healthy, result.Window{From: from, To: to}
	return p
}

// within returns the threshold that applies limit to a window. A limit on the whole run stays as it is.
func within(limit threshold.Threshold, from, to time.Duration, errorRate float64) threshold.Threshold {
	const keepsUp = 0.98
	metric, _ := collect.FindMetric(limit.Quantity.Metric)
	window := fmt.Sprintf("from %gs to %gs", from.Seconds(), to.Seconds())
	switch {
	case limit.Expr == overloadLimit.Expr: // That metric would take a second run.
		limit.Quantity = collect.QuantityOf("throughput")
		limit.Expr = fmt.Sprintf("throughput %s > %.4g * self.offered_load %[1]s in every seed",
			window, max(0.01, keepsUp-errorRate))
	case isConsumerLimit(limit): // Consumers may be busy with a backlog, but must not fall further behind.
		queue := "{workload: " + limit.Quantity.Selector["workload"] + "} " + window
		limit.Expr = "queue.throughput" + queue + " >= 0.9 * self.queue.offered" + queue + " in every seed"
	case metric.AcceptsWindow() && !hasWindow(limit) && limit.Expr != unansweredLimit.Expr:
		condition := limit.Expr[strings.LastIndex(limit.Expr, string(limit.Op)):]
		limit.Expr = fmt.Sprint(limit.Quantity, " ", window, " ", condition)
		limit.Quantity.Window = result.Window{From: from, To: to}
	}
	return limit
}

// errorAllowance returns the share of the operations that may fail under the given limits.
func errorAllowance(limits []threshold.Threshold) float64 {
	rate := float64(errorLimit.Low)
	for _, l := range limits {
		if l.Caps(errorsMetric) {
			rate = max(rate, float64(l.Low))
		}
	}
	return rate
}

// runPlainFailure runs p, which plainFailure has built, and adds the course of the failure to its outcome.
func (s *Searcher) runPlainFailure(ctx context.Context, q Query, p plainTrial) (*outcome, error) {
	shared, err := s.runPlain(ctx, p, q.Allowance)
	if err != nil {
		return nil, err
	}
	o, run := new(*shared), shared.strategy
	f := &result.Failure{Nodes: q.Kill, Confirmed: run != nil, Limit: result.CapacityLimit{Slot: -1}, After: run}
	o.failure = f
	if run == nil {
		return o, nil
	}
	f.At = (p.strategy.Settings.Warmup + beforeFailure).Seconds()
	f.Observed = p.window.From.Seconds() - f.At
	f.Outage, f.LostWrites = run.Control.LongestOutage()/1e6, run.Cost.LostWrites
	f.Bucket = run.Series.Bucket
	f.Throughput = run.Series.Throughput
	f.Errors = run.Series.Errors
	f.FailedRequests = run.Errors.Count()
	f.CPU = cpuSince(run, p.window.From.Seconds())
	f.LacksCapacity = f.CPU > busy
	for _, step := range run.Timeline {
		if q.Kill == BusiestPrimary && step.Kind == string(failureAction(q.Kill)) && step.Seconds == f.At {
			f.Nodes = step.Node
		}
	}

	story := cmp.Or(run.Accounting.Fault, &result.Fault{Recovered: true})
	f.Recovers = story.Recovered
	for i, l := range o.limits {
		own := p.limits[i].Condition
		if o.measured == &o.limits[i] && !isConsumerLimit(p.limits[i]) {
			o.failedLimit = own
		}
		if own.Caps("p99") {
			f.P99 = l.Value
		}
		isOutage := own.Caps(errorsMetric) || own.Expr == unansweredLimit.Expr
		if l.Verdict != result.Pass && (isOutage || own.Expr == overloadLimit.Expr || isConsumerLimit(p.limits[i])) {
			f.Recovers = false
		}
	}
	if f.Recovers {
		f.Recovery = story.RecoveryS
	}
	for _, w := range run.Workloads {
		if w.Errors.Rate > 0 && w.Errors.Rate == slices.MaxFunc(run.Workloads, byErrorRate).Errors.Rate {
			f.WorstWorkload = w.Name
		}
		if b := backlogOf(&w, f.At, p.window.To.Seconds()); b != nil {
			f.Backlogs = append(f.Backlogs, *b)
		}
	}
	return o, nil
}

func byErrorRate(a, b result.Workload) int { return cmp.Compare(a.Errors.Rate, b.Errors.Rate) }

// cpuSince returns the highest main thread utilization of any node from the given second to the end of the run.
func cpuSince(run *result.Strategy, from float64) (most float64) {
	for _, n := range run.Nodes {
		buckets := n.CPU[min(int(from/run.Series.Bucket)+1, len(n.CPU)-1):]
		sum := 0.0
		for _, use := range buckets {
			sum += use
		}
		most = max(most, sum/float64(len(buckets)))
	}
	return most
}

// backlogOf describes the jobs of w that pile up after a failure at the given second, in a run of the given
// length. It returns nil if they are less than a second's worth.
func backlogOf(w *result.Workload, at, length float64) *result.Backlog {
	if w.Queue == nil || len(w.Queue.Depths) == 0 || w.Queue.DepthMax < max(1, w.Queue.Offered) {
		return nil
	}
	const cleared = 0.02 // of the peak
	depths := w.Queue.Depths
	period := length / float64(len(depths))
	peak := slices.Index(depths, slices.Max(depths))
	b := &result.Backlog{Workload: w.Name, Jobs: w.Queue.DepthMax}
	if i := slices.IndexFunc(depths[peak:], func(d float64) bool { return d <= cleared*depths[peak] }); i >= 0 {
		b.Seconds = float64(float64(peak+i+1)*period) - at
		return b
	}
	b.JobsLeft = depths[len(depths)-1]
	if perSecond := (depths[peak] - b.JobsLeft) / (float64(len(depths)-1-peak) * period); perSecond > 0 {
		b.Seconds = length - at + b.JobsLeft/perSecond
	}
	return b
}
