package lab

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/fault"
)

// beforeFailure is the time that a run measures before its failure.
const beforeFailure = time.Second

// Zones returns the selectors of the zones of c that have nodes, or nil unless c has several zones.
func Zones(c *scenario.Cluster) (all []string) {
	if c.Zones <= 1 {
		return nil
	}
	for _, zone := range slices.Compact(slices.Sorted(slices.Values(c.NodeZones()))) {
		all = append(all, zoneName(zone))
	}
	return all
}

func zoneName(zone int) string { return fmt.Sprint("zone ", zone) }

// Losing returns t as a run in which the given nodes, such as "zone 1", fail for good, at the highest rate of its load.
// Processes are killed, whereas machines and zones go silent. It has the SLO of a scenario with that event, and its
// duration is that of the window in which the SLO must hold again. Use [Trial.AtLightLoad] or [Trial.JudgedAfter]
// to give it time to recover. Losing returns an error if the scenario has no such nodes.
func (t Trial) Losing(nodes string) (Trial, error) {
	selector, err := scenario.ParseSelector(nodes)
	if err != nil {
		return t, err
	}
	if selector.Kind == fault.AtZone || selector.Kind == fault.AtMachine {
		return t.failing(nodes, fault.DoCrashHost)
	}
	return t.failing(nodes, fault.DoKill)
}

// failing is [Trial.Losing] with a choice of how the nodes fail.
func (t Trial) failing(nodes string, action fault.Do) (Trial, error) {
	const shortestWindow, usualWindow = 2 * time.Second, 3 * time.Second
	name := "failure" // It must not merge with an event of the scenario.
	for t.states(patch.Event(name)) {
		name = "another-" + name
	}
	event := func(at time.Duration) patch.Patch {
		return patch.Set(patch.Event(name), patch.Set("at", at).Set("do", action).Set("node", nodes))
	}
	// The defaults of the SLO depend on the events, so ask the loader. Time 0 is valid for any duration.
	failing, err := NewTrial(t.base, t.With(event(0)).variant)
	if err != nil {
		return t, err
	}
	// Without events of its own, the scenario's windows are about normal operation, which the failure interrupts.
	isTimed := func(l threshold.Threshold) bool { return !t.HasEvents() && (hasWindow(l) || RefersToEvent(l)) }
	t = t.WithoutLimits(isTimed).AtPeak().withPlainDuration()
	t = t.as(result.FailureRun)
	t.lost = nodes
	t.Limits = failing.WithoutLimits(isTimed).WithoutLimits(isAtPeak).Limits
	t.forecast.Warmup = t.Settings().Warmup
	if !t.isTimed() {
		t.forecast.Duration = max(
			shortestWindow,
			min(t.forecast.Duration, max(usualWindow, t.neededTime().Round(time.Second))),
		)
	}
	return t.With(event(t.forecast.Warmup + beforeFailure)), nil
}

// AtWorstTimes returns t, a result of [Trial.Losing], with the failure at the worst moment of normal operation,
// when all periodic jobs have just begun. With a single shard, a second trial has the primary where a failover would
// have moved it: into the lost zone, or out of it. Either can be the worse one, because clients may notice a failover,
// and miss the loss of a replica.
func (t Trial) AtWorstTimes() []Trial {
	s := t.Settings()
	for _, w := range s.Workloads {
		if every := w.Every.Mean(); every > 0 {
			t = t.With(patch.Set(patch.Workload(w.Name).Join("from"), (t.forecast.Warmup+beforeFailure)%every))
		}
	}
	zones := s.Cluster.NodeZones()
	isLost := func(zone int) bool { return zoneName(zone) == t.lost }
	node := slices.IndexFunc(zones, func(zone int) bool { return isLost(zone) != isLost(zones[0]) })
	if s.Cluster.Primaries > 1 || node < 0 {
		return []Trial{t}
	}
	// A failover would have swapped the two.
	replica := fmt.Sprint("replica 0.", node-1)
	swap := patch.Set(patch.Key("primary 0"), zoneName(zones[node])).Set(patch.Key(replica), zoneName(zones[0]))
	return []Trial{t, t.With(swap.Under("cluster.placement"))}
}

// DetectionTime returns the longest time that the cluster of t takes to suspect a silent node.
func (t *Trial) DetectionTime() time.Duration {
	timeout, _ := new(t.Settings().Longest()).FailureTimeout()
	return timeout
}

// RecoveryLimit returns the limit of t on recovery_time, up to an hour.
func (t *Trial) RecoveryLimit() time.Duration {
	seconds := time.Hour.Seconds()
	for _, l := range t.Limits {
		if l.Caps(metric.RecoveryTime) {
			seconds = min(seconds, float64(l.Low)/1e6)
		}
	}
	return fromSeconds(seconds)
}

// AtLightLoad returns t, a result of [Trial.Losing], with just enough load for every client process to notice the
// failure. This is the crash probe: it shows cheaply how the failover and the clients behave.
func (t Trial) AtLightLoad() Trial {
	const perProcess, jobs = 20, 20 // per second
	const perShard = 10             // operations in each round of a periodic job
	s, written := &t.forecast, t.Settings()
	rate := float64(max(lightRate, max(perProcess, s.Cluster.Primaries)*s.AllProcesses()))
	load := min(t.factor, RoundLoad(t.factor*rate/t.workRate()))
	for _, w := range written.Workloads { // A queue without jobs would not show that it is disrupted.
		path := patch.Workload(w.Name).Join("rate")
		if w.Consumers > 0 && w.Rate*load < jobs && t.states(path) && !written.HasTenants(w.Name) {
			raised := min(jobs, w.Rate*t.factor) / load / written.LoadFactor()
			t = t.With(patch.Set(path, patch.Rate(decimals(raised, 6))))
		}
		// Nor would a periodic job with too few operations to reach every shard.
		size := min(float64(perShard*s.Cluster.Primaries*w.BatchSize()), float64(w.Size)*t.factor)
		if !w.Every.IsZero() && float64(w.Size)*load < size && !written.HasTenants(w.Name) && w.PartOf == "" {
			job, raised := patch.Workload(w.Name), math.Ceil(size/load/written.LoadFactor())
			t = t.With(patch.Set(job.Join("size"), int64(raised)))
			if w.RateLimit > 0 { // A round takes as long as before.
				limit := math.Ceil(1e6*raised*w.RateLimit/float64(w.Size)) / 1e6
				t = t.With(patch.Set(job.Join("rate_limit"), patch.Rate(limit)))
			}
		}
	}
	return t.as(result.LightFailureRun).Scaled(load / t.factor).untilRecovered()
}

// lightRate is the lowest rate, in operations per second, to which the load of a failure is reduced.
const lightRate = 1000

// InScaleModel returns t, a result of [Trial.Losing], with less load on slower nodes; see [Trial.ScaledDown]. Unlike
// [Trial.AtLightLoad], it shows an overload that follows the failure, but it has fewer client processes and so may miss
// the slowest. It reports false if the settings rule that model out.
func (t Trial) InScaleModel() (Trial, bool) {
	// On slower nodes, the requests for votes would wait so long that elections split more often than they do.
	const slowestNode = 5000                // small GETs per second
	costs, _ := t.forecast.Node.CostModel() // checked when the scenario was loaded
	factor := min(largestScaleDown, t.workRate()/lightRate, costs.GetsPerSecond()/slowestNode)
	t = t.as(result.ShortRun).WithFewerKeys()
	t.variant.ScaleDown = max(1, math.Floor(factor))
	return t.untilRecovered(), t.forecast.CanScaleDownFailure()
}

// untilRecovered returns t with the time that its recovery may take, and only the limits that are about that.
func (t Trial) untilRecovered() Trial {
	const afterLimit = 5 * time.Second
	s := &t.forecast
	s.Duration = beforeFailure + t.RecoveryLimit() + afterLimit
	if t.isTimed() { // The scenario's own events must still fit.
		s.Duration = max(s.Duration, t.Settings().Duration)
	}
	return t.WithoutLimits(func(l threshold.Threshold) bool {
		return !coversOutage(l) && l.Quantity.Metric != metric.Overloaded
	})
}

// JudgedAfter returns t, a result of [Trial.Losing], with its limits moved to a window that starts the given time
// after the failure.
func (t Trial) JudgedAfter(wait time.Duration) Trial {
	s := &t.forecast
	from := s.Warmup + beforeFailure + wait
	window := result.Window{From: from, To: from + s.Duration}
	s.Duration = window.To - s.Warmup
	t.Limits = slices.Clone(t.Limits)
	for i := range t.Limits {
		l := &t.Limits[i]
		info := l.Quantity.Metric.Info()
		// The defaults on metrics without a time series describe the end of the run.
		needsWindow := info.Span == metric.Series || !l.IsDefault && !l.Caps(metric.Overloaded, metric.MemoryNeeded)
		if needsWindow && info.AcceptsWindow() && !l.Quantity.HasWindow() && !coversOutage(*l) {
			*l = l.During(window)
		}
	}
	return t
}

// coversOutage reports whether l applies during a failure, and not only after the recovery.
func coversOutage(l threshold.Threshold) bool {
	return TimesFailure(l.Quantity) || CountsLosses(l.Quantity)
}

// describeFailure returns the course of a run in which the given nodes fail.
func describeFailure(nodes string, run *result.Strategy) *result.Failure {
	story := cmp.Or(run.Accounting.Fault, &result.Fault{Recovered: true})
	f := &result.Failure{
		Nodes:          nodes,
		At:             story.Trigger.AtS,
		Recovered:      story.Recovered,
		Recovery:       story.RecoveryS,
		Tail:           story.Tail,
		Outage:         run.Control.LongestOutage() / 1e6,
		FailedRequests: run.Errors.Count(),
		LongestWait:    run.Latency.Max / 1e6,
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
