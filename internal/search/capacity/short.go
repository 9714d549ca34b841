package capacity

import (
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// shortened returns t with one seed, a sample of the keys and less time. It simulates every node at the real rate.
func (s *Searcher) shortened(t trial) (trial, error) {
	// The busiest of several nodes looks a little busier in a short run than it is.
	const samplingError = 1.02
	if t.settings.Cluster.BalancesLoad() {
		loads, err := s.loadOfSlots(t)
		if err != nil {
			return t, err
		}
		t.settings.Cluster.PlaceByLoad(loads)
	}
	t.kind, t.seeds = result.ShortRun, 1
	t = t.withSampledKeys()
	d := t.shortDuration()
	if d >= t.settings.Duration {
		return t, nil
	}
	t = t.atPeak().without(isAtPeak).without(func(l threshold.Threshold) bool {
		return l.Op.IsGreater() && l.Quantity.Metric != metric.HitRate
	})
	for i := range t.limits {
		if l := &t.limits[i]; l.Quantity.IsUtilization && l.Low*samplingError < saturated {
			l.Low *= samplingError
		}
	}
	c := &t.settings
	c.Node.Costs.PauseRate, c.Node.Costs.SlowShare = new(0.0), new(0.0) // One pause could fill the run.
	c.Duration, c.Warmup = d, min(c.Warmup, d/5)
	c.Node.Save, c.Node.RewritePercentage = "", 0
	for i := range c.Workloads {
		leaveOutRare(&c.Workloads[i], d)
	}
	return t, nil
}

// shortDuration returns the least time in which t shows the utilization of its nodes.
func (t *trial) shortDuration() time.Duration {
	const (
		fewest, perPrimary = 20e3, 3000 // operations
		roundTrips         = 20
		consumerStartup    = 200 * time.Millisecond // They all send their first command at once.
	)
	s := &t.settings
	fallsBehind := t.anyWorkload(func(w *scenario.Workload) bool { return ConsumerLoad(s, w) > saturated })
	if t.isTimed() || fallsBehind {
		return s.Duration
	}
	d := max(t.bufferTime(), t.timeFor(max(fewest, float64(perPrimary*s.Cluster.Primaries))))
	for _, latency := range append(slices.Concat(s.Network.ZoneLatency...), s.Network.Latency) {
		d = max(d, roundTrips*2*latency.Mean())
	}
	if t.anyWorkload(func(w *scenario.Workload) bool { return w.Consumers > 0 }) {
		d = max(d, consumerStartup)
	}
	return d
}

// leaveOutRare removes the bursts and commands of w that are too rare for a run of length d. A single slow one
// could fill such a run, and make a good cluster look overloaded. The keys stay.
func leaveOutRare(w *scenario.Workload, d time.Duration) {
	const calls, never = 20, 1e-6
	w.OnOff = nil
	if 2*w.Every.Mean() > d {
		w.From = new(2 * d)
	}
	if w.Rate == 0 {
		return
	}
	isRare := func(share float64) bool { return share*w.Rate*d.Seconds() < calls }
	mix, kept := slices.Clone(w.Mix), 1.0
	for i := range mix {
		if isRare(mix[i].Share) {
			kept -= mix[i].Share
			mix[i].Share = 0
		}
	}
	if isRare(kept) {
		w.Rate = never
		return
	}
	for i := range mix {
		mix[i].Share = min(1, mix[i].Share/kept) // Rounding can leave kept just below the only remaining share.
	}
	w.Mix = mix
	w.Rate *= kept
}

// withSampledKeys returns t with a sample of its keys. A run has to store and verify them, which can take longer
// than its operations do.
func (t trial) withSampledKeys() trial {
	const fewest, perPrimary, most = 30_000, 2000, 1_000_000
	s := &t.settings
	// With other distributions, the size of the sample decides which keys are hot.
	hotKeysAreFirst := !t.anyWorkload(func(w *scenario.Workload) bool {
		return w.WritePopularity != nil ||
			!slices.Contains([]string{"", "uniform", "zipf", "hot-key", "hot-set"}, w.Popularity.Kind)
	})
	countsHits := t.hasCache() ||
		slices.ContainsFunc(t.limits, func(l threshold.Threshold) bool { return l.Quantity.Metric == metric.HitRate })
	keys := fewest
	for keys < perPrimary*s.Cluster.Primaries { // Runs with the same number share their key tables.
		keys *= 4
	}
	if countsHits || !hotKeysAreFirst {
		keys = most
	}
	s.Workloads = slices.Clone(s.Workloads)
	s.SampleAbove(keys)
	return t
}
