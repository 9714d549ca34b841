package capacity

import (
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario"
	"hotslot/sim/fault"
)

// This file fits a run into a budget. The length of a run is computed from the settings before
// it starts, so it depends neither on the speed of the machine nor on the order of the runs.

// A budget limits the work that goes into judging one trial. Work is counted in commands, with
// one for each key of an operation.
type budget struct {
	overview float64 // for a brief run of the whole cluster
	closeUp  float64 // for each shard in a run of some of them, up to budgetedShards
	most     float64 // likewise, if the scenario has slow effects
	horizon  float64 // the share of [trial.horizon] that such a run aims for
	even     float64 // the busiest shard may stand for all if its work is at most this multiple of the mean
	keys     int     // keys to simulate for each workload
}

var budgets = [...]budget{
	Estimated: {overview: 12e3, closeUp: 16e3, most: 35e3, horizon: 0.4, even: 1.08, keys: 30_000},
	Confirmed: {overview: 80e3, closeUp: 55e3, most: 130e3, horizon: 1, even: 1, keys: 120_000},
}

// budgetedShards is the number of shards in a run above which they have to share their budgets.
const budgetedShards = 3

// minOperations is the fewest operations that a run measures. With fewer, a limit would pass
// or fail at random.
const minOperations = 1000

// at returns t with the keys that a fidelity allows, and long enough to be judged.
func (t trial) at(f Fidelity) trial {
	s := &t.strategy.Settings
	if f != Exact {
		s.Workloads = slices.Clone(s.Workloads)
		s.SampleAbove(t.maxKeys(f))
	}
	if f == Estimated || f == Confirmed && !t.isTimed() && t.work()*float64(t.seeds) > budgetedShards*budgets[f].most {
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
func (t *trial) maxKeys(f Fidelity) int {
	s := &t.strategy.Settings
	// With other distributions, the size of the sample decides which keys are hot.
	hotKeysAreFirst := !t.anyWorkload(func(w *scenario.Workload) bool {
		return w.WritePopularity != nil ||
			!slices.Contains([]string{"", "uniform", "zipf", "hot-key", "hot-set"}, w.Popularity.Kind)
	})
	switch {
	case s.Origin.Enabled() || !hotKeysAreFirst || t.hasCache() && f == Confirmed:
		return 1_000_000
	case s.Cluster.Primaries > 40 || t.hasCache():
		// enough for the keys to spread evenly, and to be read only once in a short run
		return 4 * budgets[f].keys
	}
	return budgets[f].keys
}

// fits reports whether t is run as written at the given fidelity.
func (t *trial) fits(f Fidelity) bool {
	return f == Exact || t.isTimed() || t.work() <= budgets[f].overview+float64(budgetedShards*budgets[f].closeUp)
}

// isTimed reports whether t has events or limits at absolute times, which a shorter run would miss.
func (t *trial) isTimed() bool {
	return slices.ContainsFunc(t.strategy.Settings.Events, func(e fault.Event) bool { return !e.When.Never() }) ||
		slices.ContainsFunc(t.limits, hasWindow)
}

// varies reports whether the load changes over time.
func (t *trial) varies() bool {
	return t.anyWorkload(func(w *scenario.Workload) bool {
		return w.Steps != nil || w.Ramp != nil || w.OnOff != nil || !w.Every.IsZero() || w.Recording != nil
	})
}

// hasCache reports whether reads can be served without the nodes.
func (t *trial) hasCache() bool {
	s := &t.strategy.Settings
	return s.Client.Cache.Enabled() || s.Proxy.Cache.Enabled() || s.Origin.Enabled()
}

func (t *trial) anyWorkload(f func(*scenario.Workload) bool) bool {
	return slices.ContainsFunc(t.strategy.Settings.Workloads, func(w scenario.Workload) bool { return f(&w) })
}

// consumerLoad returns the work that the busiest group of consumers is offered, as a multiple of what it
// can do. A short run would not show a backlog that grows slowly.
func (t *trial) consumerLoad() (most float64) {
	for _, w := range t.strategy.Settings.Workloads {
		if w.Kind.Info().HasConsumers && w.Consumers > 0 && !w.FansOut() {
			most = max(most, w.Rate*w.ProcessingTime.Mean().Seconds()/float64(w.Consumers))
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
func (t *trial) work() float64 {
	s := &t.strategy.Settings
	return float64(t.workRate(1) * (s.Warmup + s.Duration).Seconds())
}

// horizon returns the time that a run must measure in order to show the slowest effects of
// the scenario. It is at most the scenario's duration.
func (t *trial) horizon() (d time.Duration) {
	const (
		periods = 10          // of a CPU limit, or of the time that a job takes
		calls   = 30          // of the rarest command, which may be the slow one
		timers  = time.Second // covers an fsync, and the TTL of a typical local cache
	)
	s := &t.strategy.Settings
	if n := &s.Node; n.CPULimit > 0 && n.CPULimit < float64(n.IOThreads) {
		d = periods * n.CPUPeriod
	}
	if t.hasCache() || s.Node.AppendOnly && s.Node.AppendFsync == "everysec" {
		d = max(d, timers)
	}
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if w.Steps != nil || w.Ramp != nil || w.OnOff != nil || w.Recording != nil || w.QueueRate > 0 {
			return s.Duration
		}
		d = max(d, 2*w.Every.Mean(), 2*w.FlushInterval, 2*periods*w.ProcessingTime.Mean(), periods*w.ThinkTime.Mean())
		rates := []float64{w.Rate, w.ReadRate}
		for _, command := range w.Mix {
			rates = append(rates, w.Rate*command.Share)
		}
		for _, rate := range rates {
			if rate > 0 {
				d = max(d, scale(time.Second, min(calls/rate, s.Duration.Seconds())))
			}
		}
	}
	return min(d, s.Duration)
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
	s.Workloads = slices.Clone(s.Workloads)
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.Rate > 0 || w.Steps != nil || w.Ramp != nil {
			w.Rate = s.PeakRate(w)
			w.Steps = nil
			w.Ramp = nil
			w.OnOff = nil
		}
	}
	// Filling the connection pools takes as long in a short run as in a long one, so it
	// would outlast the warm-up. Measure the state in which they are already open.
	s.Client.Pool.ConnectTimeout, s.Client.Pool.KeepOpen = 0, false
	s.Duration, s.Warmup = d, min(s.Warmup, max(d/10, 2*t.roundTrip()))
	return t
}

// delayed returns t with the given time added before its warm-up. During that time, the load is
// thinned to about the given work per second, while all timers run as usual. The share is that
// of the traffic that t simulates.
func (t trial) delayed(d time.Duration, workRate, share float64) trial {
	s := &t.strategy.Settings
	thinning := int(math.Ceil(max(1, t.workRate(share)/workRate)))
	s.Sampling.ThinUntil, s.Sampling.Thinning = d, thinning
	s.Warmup += d
	s.Workloads = slices.Clone(s.Workloads)
	for i := range s.Workloads {
		if w := &s.Workloads[i]; !w.Every.IsZero() && thinning > 1 {
			// A burst is not thinned by spreading the bursts out.
			w.From = new(s.Warmup - d + d/time.Duration(thinning))
		}
	}
	return t
}
