package capacity

import (
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario"
	"hotslot/sim/cache"
	"hotslot/sim/fault"
)

// This file fits the runs of an estimate into a budget. The length of a run is computed from the
// settings before it starts, so it depends neither on the speed of the machine nor on the order of the runs.

// These limit the work that goes into estimating one trial. Work is counted in commands, with one for each
// key of an operation.
const (
	overviewWork = 12e3   // for a brief run of the whole cluster
	closeUpWork  = 16e3   // for each shard in a run of some of them, up to budgetedShards
	slowWork     = 35e3   // likewise, if the scenario has slow effects
	sampledKeys  = 30_000 // keys to simulate for each workload
)

// budgetedShards is the number of shards in a run above which they have to share their budgets.
const budgetedShards = 3

// minOperations is the fewest operations that a run measures. With fewer, a limit would pass
// or fail at random.
const minOperations = 1000

// at returns t with the keys that a fidelity allows, and long enough to be judged.
func (t trial) at(f Fidelity) trial {
	s := &t.strategy.Settings
	if f == Estimated {
		s.Workloads = slices.Clone(s.Workloads)
		s.SampleAbove(t.maxKeys())
		t.seeds = 1
	}
	rate := 0.0
	for _, w := range s.Workloads {
		rate += w.Rate
	}
	if n := float64(rate * s.Duration.Seconds()); n > 0 && n < minOperations && !t.isTimed() && !t.varies() {
		factor := max(1, min(minOperations/n, max(t.load, 1/t.load)))
		s.Duration, s.Warmup = scale(s.Duration, factor), scale(s.Warmup, factor)
	}
	return t
}

func scale(d time.Duration, factor float64) time.Duration { return time.Duration(float64(d) * factor) }

// maxKeys returns the number of keys above which a run simulates only a sample. Every run
// has to store and verify its keys, which can take longer than its operations do.
func (t *trial) maxKeys() int {
	s := &t.strategy.Settings
	// With other distributions, the size of the sample decides which keys are hot.
	hotKeysAreFirst := !t.anyWorkload(func(w *scenario.Workload) bool {
		return w.WritePopularity != nil ||
			!slices.Contains([]string{"", "uniform", "zipf", "hot-key", "hot-set"}, w.Popularity.Kind)
	})
	switch {
	case s.Origin.Enabled() || !hotKeysAreFirst:
		return 1_000_000
	case s.Cluster.Primaries > 40 || t.hasCache():
		// enough for the keys to spread evenly, and to be read only once in a short run
		return 4 * sampledKeys
	}
	return sampledKeys
}

// fits reports whether t is small enough for an estimate to run it as written, or cannot be shortened.
func (t *trial) fits() bool {
	return t.isTimed() || t.work() <= overviewWork+budgetedShards*closeUpWork
}

// isTimed reports whether t has events or limits at absolute times, which a shorter run would miss.
func (t *trial) isTimed() bool {
	return slices.ContainsFunc(t.strategy.Settings.Events, func(e fault.Event) bool { return !e.When.Never() }) ||
		slices.ContainsFunc(t.limits, hasWindow)
}

// varies reports whether the load changes over time.
func (t *trial) varies() bool {
	return t.anyWorkload(func(w *scenario.Workload) bool {
		return w.HasSchedule() || w.OnOff != nil || !w.Every.IsZero() || w.Recording != nil
	})
}

// hasCache reports whether reads can be served without the nodes.
func (t *trial) hasCache() bool {
	s := &t.strategy.Settings
	return s.AnyCache((*cache.Config).Enabled) || s.Proxy.Cache.Enabled() || s.Origin.Enabled()
}

func (t *trial) anyWorkload(f func(*scenario.Workload) bool) bool {
	return slices.ContainsFunc(t.strategy.Settings.Workloads, func(w scenario.Workload) bool { return f(&w) })
}

// ConsumerLoad returns the work that the consumers of w are offered at its highest rate, as a multiple of
// what they can do. It is 0 unless w has consumers that share its jobs.
func ConsumerLoad(s *scenario.Settings, w *scenario.Workload) float64 {
	if !w.Kind.Info().HasConsumers || w.Consumers == 0 || w.FansOut() {
		return 0
	}
	return s.PeakRate(w) * w.ProcessingTime.Mean().Seconds() / float64(w.Consumers)
}

// consumerLoad returns the [ConsumerLoad] of the named workload, or the highest of any if the name is empty.
func (t *trial) consumerLoad(workload string) (most float64) {
	s := &t.strategy.Settings
	for i := range s.Workloads {
		if w := &s.Workloads[i]; workload == "" || w.Name == workload {
			most = max(most, ConsumerLoad(s, w))
		}
	}
	return most
}

// workRate returns the work that w causes per simulated second.
func workRate(s *scenario.Settings, w *scenario.Workload) float64 {
	const perJob, perMessage = 3, 0.3
	each := float64(w.BatchSize())
	for _, pages := range w.Pages {
		each = max(each, float64(pages))
	}
	if w.ConsumerProtocol() != nil {
		each *= perJob
	}
	each += float64(perMessage * float64(w.Subscribers+w.Copies-1))
	if w.Broadcasts() {
		each += float64(perMessage * float64(s.Cluster.MaxNodes()))
	}
	return float64(s.PeakRate(w)*each) + float64(w.ReadRate*float64(w.Shards))
}

// workRate returns the work per simulated second if the given share of the traffic is simulated.
func (t *trial) workRate(share float64) (sum float64) {
	const leastShare = 0.02 // below this, generating the operations that are left out takes most of the time
	s := &t.strategy.Settings
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.IsNeverSampled() {
			sum += workRate(s, w)
		} else {
			sum += float64(workRate(s, w) * max(share, leastShare))
		}
	}
	return sum
}

// work returns the work of running t as written, with one seed.
func (t *trial) work() (sum float64) {
	s := &t.strategy.Settings
	end := s.Warmup + s.Duration
	for i := range s.Workloads {
		w := &s.Workloads[i]
		atPeak := end // how long the highest rate would take to send as much
		for j, step := range w.Steps {
			before := w.Rate
			if j > 0 {
				before = w.Steps[j-1].Rate
			} else {
				atPeak = scale(end, w.Rate/s.PeakRate(w))
			}
			atPeak += scale(max(0, end-step.At), (step.Rate-before)/s.PeakRate(w))
		}
		sum += float64(workRate(s, w) * atPeak.Seconds())
	}
	return sum
}

// A slowEffect is something that a run shows only if it measures for long enough.
type slowEffect struct {
	duration    time.Duration
	isScheduled bool // it happens at a fixed time, not at random or all along
}

// slowEffects returns the slow effects of t. A rare command, which may be a slow one, needs the given
// number of calls.
func (t *trial) slowEffects(calls float64) (all []slowEffect) {
	const (
		periods = 10          // of a CPU limit, or of the time that a job takes
		timers  = time.Second // covers an fsync, and the TTL of a typical local cache
	)
	add := func(d time.Duration, isScheduled bool) { all = append(all, slowEffect{d, isScheduled}) }
	s := &t.strategy.Settings
	if n := &s.Node; n.CPULimit > 0 && n.CPULimit < float64(n.IOThreads) {
		add(periods*n.CPUPeriod, false)
	}
	if t.hasCache() || s.Node.AppendOnly && s.Node.AppendFsync == "everysec" {
		add(timers, false)
	}
	for i := range s.Workloads {
		w := &s.Workloads[i]
		for _, step := range w.Steps {
			add(step.At+timers-s.Warmup, true)
		}
		if w.Ramp != nil {
			add(w.Ramp.From+w.Ramp.Over.Mean()+timers-s.Warmup, true)
		}
		if c := w.OnOff; c != nil {
			add(2*(c.On.Mean()+c.Off.Mean()), false)
		}
		add(2*max(w.Every.Mean(), w.FlushInterval), true)
		add(periods*max(2*w.ProcessingTime.Mean(), w.ThinkTime.Mean()), false)
		rates := []float64{w.Rate, w.ReadRate}
		for _, command := range w.Mix {
			rates = append(rates, w.Rate*command.Share)
		}
		for _, rate := range rates {
			if rate > 0 {
				add(scale(time.Second, min(calls/rate, time.Hour.Seconds())), false)
			}
		}
	}
	return all
}

// neededTime returns the time that a run must measure in order to show all slow effects of t at least roughly.
func (t *trial) neededTime() (d time.Duration) {
	const calls = 30
	for _, effect := range t.slowEffects(calls) {
		d = max(d, effect.duration)
	}
	return d
}

// horizon returns the part of the scenario's duration that an estimate should measure.
func (t *trial) horizon() time.Duration {
	needsAll := t.anyWorkload(func(w *scenario.Workload) bool {
		return w.HasSchedule() || w.OnOff != nil || w.Recording != nil || w.QueueRate > 0
	})
	if needsAll {
		return t.strategy.Settings.Duration
	}
	return min(t.neededTime(), t.strategy.Settings.Duration)
}

// roundTrip returns the mean time that a request and its reply take on the slowest path.
func (t *trial) roundTrip() (d time.Duration) {
	n := &t.strategy.Settings.Network
	for _, latency := range append(slices.Concat(n.ZoneLatency...), n.Latency) {
		d = max(d, 2*latency.Mean())
	}
	return d
}

// affordable returns how long a run can measure with the given work, if it simulates the given
// share of the traffic. To cover several round trips, a run may exceed that work a few times. It
// covers three round trips whatever that costs.
func (t *trial) affordable(work, share float64) time.Duration {
	const withWarmup, overdraft = 1.1, 3
	full, roundTrip := t.strategy.Settings.Duration, max(t.roundTrip(), 500*time.Microsecond)
	d := scale(time.Second, min(work/withWarmup/t.workRate(share), full.Seconds()))
	return min(full, max(d, min(overdraft*d, 8*roundTrip), 3*roundTrip))
}

// shortened returns t with the measured time d, and a warm-up in proportion. If that is less than
// the scenario's duration, a rate that changes over time is held at its peak. The run has no
// snapshots, because it could not show their real frequency; see [Searcher.measureSnapshot].
func (t trial) shortened(d time.Duration) trial {
	s := &t.strategy.Settings
	s.Sampling.IsShortened, s.Node.Save, s.Node.RewritePercentage = true, "", 0
	if d >= s.Duration {
		return t
	}
	*s = s.AtPeak()
	for i := range s.Workloads {
		s.Workloads[i].OnOff = nil
	}
	// Filling the connection pools takes as long in a short run as in a long one, so it
	// would outlast the warm-up. Measure the state in which they are already open.
	s.Client.Pool.ConnectTimeout, s.Client.Pool.KeepOpen = 0, false
	s.Duration, s.Warmup = d, min(s.Warmup, max(d/10, 2*t.roundTrip()))
	return t
}

// delayed returns t with the given time added before its warm-up. During that time, the load is
// thinned to about the given work per second, while all timers run as usual. The share is that
// of the traffic that t simulates. Steps and ramps would be over by then, so they are held at their peak.
func (t trial) delayed(d time.Duration, workRate, share float64) trial {
	s := &t.strategy.Settings
	*s = s.AtPeak()
	thinning := int(math.Ceil(max(1, t.workRate(share)/workRate)))
	s.Sampling.ThinUntil, s.Sampling.Thinning = d, thinning
	s.Warmup += d
	for i := range s.Workloads {
		if w := &s.Workloads[i]; !w.Every.IsZero() && thinning > 1 {
			// A burst is not thinned by spreading the bursts out.
			w.From = new(s.Warmup - d + d/time.Duration(thinning))
		}
	}
	return t
}
