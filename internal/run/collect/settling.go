package collect

import (
	"math"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
)

// Unsettled returns how the start of the run affects its measured interval, or nil if it does not.
//
// It examines the run up to the first event or rise in load. A series is unsettled if MSER truncates it
// after the warm-up, and if the truncated part stands out although its offered load does not. A run that is
// overloaded has no steady state to settle into, so it never counts.
func (r *Run) Unsettled() (latest *result.Unsettled) {
	span := r.cl.Span
	if extra := r.cl.ExtraMisses; extra > 0 {
		busy := float64(mean(r.nodes.each(r.nodes.utilization)) * float64(len(r.cl.Nodes)))
		return &result.Unsettled{Effect: result.CachesTooLarge, UntilS: seconds(span.To), Early: busy,
			Late: max(0, busy-extra/r.cl.Config.Costs.GetsPerSecond())}
	}
	if r.overloaded() {
		return nil
	}
	buckets := int(time.Duration(r.undisturbedUntil()) / span.Bucket)
	firstMeasured := int(time.Duration(span.From) / span.Bucket)
	for _, s := range r.settlingSeries(buckets) {
		d := truncationPoint(s.values)
		if d <= firstMeasured || !standsOut(s.values, firstMeasured, d) || !r.hasSteadyLoad(d, buckets) {
			continue
		}
		u := &result.Unsettled{Effect: s.effect, UntilS: seconds(r.startOfBucket(d)),
			Early: mean(s.values[firstMeasured:d]), Late: mean(s.values[d:])}
		// Latency or errors that rise are the sign of an overload, which a later event may end.
		isOverload := u.Late > u.Early && (s.effect == result.LatencyShifts || s.effect == result.ErrorsShift)
		if !isOverload && (latest == nil || u.UntilS > latest.UntilS) {
			latest = u
		}
	}
	return latest
}

// undisturbedUntil returns the time of the first event or rise in load, or the end of the run.
func (r *Run) undisturbedUntil() sim.Time {
	until := r.cl.Span.To
	if at := r.cl.Config.LoadRisesAt; at != nil {
		until = min(until, *at)
	}
	if r.cl.Faults != nil {
		until = min(until, slices.Min(r.cl.Faults.StartTimes))
	}
	return until
}

func (r *Run) startOfBucket(i int) sim.Time { return sim.Time(i) * sim.Time(r.cl.Span.Bucket) }

// A settlingSeries has one value for each bucket.
type settlingSeries struct {
	effect result.StartEffect
	values []float64
}

// settlingSeries returns the series in which a start can show, for the given number of buckets.
func (r *Run) settlingSeries(buckets int) []settlingSeries {
	var latency, errors, origin []float64
	for i := range buckets {
		from, to := r.startOfBucket(i), r.startOfBucket(i+1)
		served := r.clients.all.window(from, to)
		latency = append(latency, micros(served.Mean()))
		errors = append(errors, perSecond(r.clients.all.failedIn(from, to, ""), from, to))
		origin = append(origin, r.clients.originRate(from, to))
	}
	busiest := 0
	for i := range r.cl.Nodes {
		if r.nodes.utilization(i) > r.nodes.utilization(busiest) {
			busiest = i
		}
	}
	cpu := bucketShares(r.cl, r.nodes.usage(busiest).Series)[:buckets]
	return []settlingSeries{{result.LatencyShifts, latency}, {result.ErrorsShift, errors},
		{result.OriginShifts, origin}, {result.CPUShifts, cpu}}
}

// truncationPoint returns how many of the first values to drop so that the mean of the rest has the smallest
// standard error. This is the marginal standard error rule (White, "An effective truncation heuristic for bias
// reduction in simulation output", Simulation, 1997). As in MSER-5, the values are batch means, and at most
// half of them are dropped.
func truncationPoint(values []float64) (best int) {
	least := math.Inf(1)
	var sum, squares float64
	for d, v := range slices.Backward(values) {
		sum, squares = sum+v, squares+float64(v*v)
		n := float64(len(values) - d)
		statistic := max(0, squares-float64(sum*sum)/n) / float64(n*n)
		if d <= len(values)/2 && statistic <= least {
			best, least = d, statistic
		}
	}
	return best
}

// standsOut reports whether the first d values are a transient that distorts the mean of those from
// firstMeasured on. MSER alone also truncates after a random pause, but then most earlier values are ordinary.
func standsOut(values []float64, firstMeasured, d int) bool {
	const (
		fewest   = 3    // values in a transient
		bias     = 0.05 // of the mean, below which a transient does not matter
		ordinary = 0.9  // share of the later values that a value must pass to be unusual
		most     = 0.75
	)
	measured, settled := mean(values[firstMeasured:]), mean(values[d:])
	if d < fewest || math.Abs(measured-settled) <= bias*max(measured, settled) {
		return false
	}
	later := slices.Sorted(slices.Values(values[d:]))
	rank := int(ordinary * float64(len(later)))
	isUnusual := func(v float64) bool { return v > later[rank] }
	if measured < settled {
		isUnusual = func(v float64) bool { return v < later[len(later)-1-rank] }
	}
	unusual := 0.0
	for _, v := range values[:d] {
		unusual += indicator(isUnusual(v))
	}
	return unusual >= most*float64(d)
}

// hasSteadyLoad reports whether every open-loop workload and job offers the same load before bucket d as from
// there to the bucket end, within 5% and three standard deviations of a Poisson count.
func (r *Run) hasSteadyLoad(d, end int) bool {
	for _, rec := range r.clients.all.recorders {
		early := float64(startedIn(rec, 0, r.startOfBucket(d)))
		late := float64(startedIn(rec, r.startOfBucket(d), r.startOfBucket(end)))
		expected := float64(late*float64(d)) / float64(end-d)
		tolerance := float64(0.05*expected) + float64(3*math.Sqrt(early+expected))
		if (!rec.ClosedLoop || rec.Job != nil) && math.Abs(early-expected) > tolerance {
			return false
		}
	}
	return true
}
