package scenario

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// Broadcasts reports whether w loads every node, wherever its keys are.
func (w *Workload) Broadcasts() bool { return slices.Contains(w.Sent(), wire.PUBLISH) }

// PeakRate returns the highest rate of w in ops/s. For bursts and recordings, it returns the
// mean, and for a closed loop an upper bound. It includes the operations that a rate limit refuses.
func (s *Settings) PeakRate(w *Workload) float64 {
	switch {
	case w.IsClosedLoop():
		return s.fullSpeedRate(w)
	case !w.Every.IsZero():
		return w.MeanBurstRate()
	case w.Recording != nil && w.Rate == 0:
		return w.ReplayedCommands(s.Warmup+s.Duration) / (s.Warmup + s.Duration).Seconds()
	}
	rate := w.Rate
	for _, step := range w.Steps {
		rate = max(rate, step.Rate)
	}
	if w.Ramp != nil {
		rate = max(rate, w.Ramp.To)
	}
	return rate
}

// fullSpeedRate returns about the most operations per second that the workers of w can complete. They are limited by
// their round trips, and by the nodes that have their keys, for which no command is cheaper than a small GET.
func (s *Settings) fullSpeedRate(w *Workload) float64 {
	costs, _ := s.Node.CostModel() // checked when the scenario was loaded
	cycle := max(time.Microsecond, w.ThinkTime.Mean()+2*s.Network.MinLatency())
	depth, nodes := max(1, w.Pipeline), min(s.Cluster.Primaries, max(1, w.StoredKeys()))
	if s.ReadFromOf(w).UsesReplicas() {
		nodes *= 1 + s.Cluster.Replicas.Max()
	}
	return min(float64(w.Workers)*float64(depth)/cycle.Seconds(), float64(nodes)*costs.PipelinedGetsPerSecond(depth))
}

// InitialRate returns the rate in ops/s that w has had for a long time when the run begins. For a closed loop,
// it is an upper bound.
func (s *Settings) InitialRate(w *Workload) float64 {
	if w.IsClosedLoop() {
		return s.PeakRate(w)
	}
	return w.InitialRate()
}

// SustainedRate returns the rate in ops/s at which w fills memory. That is the higher of its first and last rates,
// or its highest mean over the length of its TTL.
func (s *Settings) SustainedRate(w *Workload) float64 {
	ttl := w.TTL.Mean().Seconds()
	switch {
	case w.IsClosedLoop() || w.Recording != nil:
		return s.InitialRate(w)
	case !w.Every.IsZero() && ttl > 0:
		return float64(w.OpsPerBurst()) * math.Ceil(ttl/w.Every.Mean().Seconds()) / ttl
	case !w.Every.IsZero():
		return w.MeanBurstRate()
	}
	steady := w.Spec
	steady.Rate, steady.Steps = w.rateAt(math.MaxInt64), nil
	for i := 0; i < len(w.Steps) && ttl > 0; i++ {
		from, to := w.Steps[i].At, w.Steps[i].At+w.TTL.Mean()
		operations := float64(w.meanRateUntil(to)*to.Seconds()) - float64(w.meanRateUntil(from)*from.Seconds())
		steady.Rate = max(steady.Rate, operations/ttl)
	}
	return max(w.InitialRate(), steady.InitialRate())
}

// IsUsualJob reports whether w is a periodic workload that has run recently when the run begins. Libraries keep
// idle connections for a minute or more, so the pools are ready for it.
func (w *Workload) IsUsualJob() bool {
	every := w.Every.Mean()
	return every > 0 && every <= time.Minute && (w.From == nil || *w.From <= every)
}

// LoadRisesAt returns the first time at which the workloads may do more than they did before the run, or
// [sim.Never]. That is when a rate rises, when an unusual job starts, or after the first second of a recording.
func (s *Settings) LoadRisesAt() sim.Time {
	first := sim.Never
	for i := range s.Workloads {
		w := &s.Workloads[i]
		first = min(first, w.RisesAt())
		if !w.Every.IsZero() && !w.IsUsualJob() {
			first = min(first, sim.Time(*cmp.Or(w.From, new(w.Every.Mean()))))
		}
		if w.Recording != nil && w.Rate == 0 {
			first = min(first, sim.Time(time.Second))
		}
	}
	return first
}

// AsUsual returns a copy of s with the load from before the run, and without events. Its jobs start at once.
func (s Settings) AsUsual() Settings {
	all := s.Workloads
	s.Events, s.Workloads = nil, nil
	for _, w := range all {
		if w.HasSchedule() {
			w.Rate = w.rateAt(0)
			w.Steps, w.Ramp = nil, nil
			if w.Rate == 0 {
				continue
			}
		}
		if w.IsUsualJob() {
			w.From = new(time.Duration)
		} else if !w.Every.IsZero() {
			continue
		}
		s.Workloads = append(s.Workloads, w)
	}
	return s
}

// BufferFillTime returns about how long a write buffer of w gathers writes before it sends them, or 0 if w has no
// buffers.
func (s *Settings) BufferFillTime(w *Workload) time.Duration {
	if !w.MayAccumulate() {
		return 0
	}
	seconds := w.FlushInterval.Seconds()
	if rate := s.InitialRate(w); w.FlushCount > 0 && rate > 0 && w.Recording == nil {
		members := float64(w.StoredKeys()) * float64(max(1, w.Elements))
		seconds = min(seconds, float64(float64(w.FlushCount-1)*members*float64(s.ProcessesOf(w)))/rate)
	}
	return time.Duration(seconds * float64(time.Second))
}

// FlushedBy returns the time since the start of a run by which the timer of every process has flushed a full buffer
// of w. That is one interval after the buffers have filled. It returns 0 if [Settings.BufferFillTime] does.
func (s *Settings) FlushedBy(w *Workload) time.Duration {
	fill := s.BufferFillTime(w)
	if fill == 0 {
		return 0
	}
	return fill + w.FlushInterval
}

// ExpiredBy returns the time since the start of a run by which the keys that origin.fill_time writes together have
// had their mean TTL, and the effect has shown. It returns 0 if there are no such keys, or if they are spread over a
// whole TTL, as in the long run.
func (s *Settings) ExpiredBy() time.Duration {
	const effect = time.Second
	o := &s.Origin
	if !o.Enabled() || o.StartsEmpty() || o.FillTime == 0 || o.FillTime >= o.TTL.Mean() {
		return 0
	}
	return time.Duration(sim.Time(o.FillTime).Add(o.TTL.Mean()).Add(effect))
}

// LastExpiry is like [Settings.ExpiredBy] for nearly all of the keys, in seconds.
func (s *Settings) LastExpiry() float64 {
	o := &s.Origin
	longest := float64(o.TTL.At(math.MaxUint64/100*99).Seconds() * (1 + o.Jitter))
	return s.ExpiredBy().Seconds() + max(0, longest-o.TTL.Mean().Seconds())
}

// ExpirySpread returns how many seconds the keys that origin.fill_time writes take to expire, at the peak rate that
// their TTL jitter allows. It returns 0 if that is under 10% of the TTL.
func (s *Settings) ExpirySpread() float64 {
	o := &s.Origin
	ttl, quarter := o.TTL.Mean().Seconds(), o.TTL.Median()-o.TTL.At(math.MaxUint64/4)
	spread := max(2*o.Jitter*ttl, 4*quarter.Seconds())
	if spread < ttl/10 {
		return 0
	}
	return spread
}

// QueueFillTime returns about how long the job queue of w takes to reach its usual length, up to an hour. It is the
// relaxation time of an M/M/c queue (Morse, 1955), or 0 if w has no consumers or they are less than 80% busy.
func (w *Workload) QueueFillTime() time.Duration {
	const busy, mostJobs = 0.8, 50
	job := w.ProcessingTime.Mean().Seconds()
	utilization := float64(w.InitialRate()*job) / float64(max(1, w.Consumers))
	if w.Consumers == 0 || utilization < busy {
		return 0
	}
	slack := max(1e-3, 1-math.Sqrt(utilization))
	seconds := min(job/float64(float64(w.Consumers)*slack*slack), mostJobs*job, time.Hour.Seconds())
	return time.Duration(seconds * float64(time.Second)).Round(time.Second)
}

// MaxNodes returns the number of nodes that c would start with if every shard had the most replicas that any has.
func (c *Cluster) MaxNodes() int { return c.Primaries * (1 + c.Replicas.Max()) }

// longestBurstInterval returns the longest mean interval of a periodic workload, or 0 if there is none.
func (s *Settings) longestBurstInterval() (longest time.Duration) {
	for i := range s.Workloads {
		longest = max(longest, s.Workloads[i].Every.Mean())
	}
	return longest
}

// HasSchedule reports whether the rate of w changes at fixed times.
func (w *Workload) HasSchedule() bool { return w.Steps != nil || w.Ramp != nil }

// rateAt returns the rate of w in ops/s, at a time since the start of the run.
func (w *Workload) rateAt(at time.Duration) float64 {
	rate := w.Rate
	for _, step := range w.Steps {
		if step.At <= at {
			rate = step.Rate
		}
	}
	if r := w.Ramp; r != nil && at > r.From {
		rate += float64((r.To - rate) * min(1, float64(at-r.From)/float64(r.Over.Mean())))
	}
	return rate
}

// meanRate returns the mean rate of w over the whole run in ops/s, including its steps or its ramp.
func (s *Settings) meanRate(w *Workload) float64 { return w.meanRateUntil(s.runTime()) }

func (w *Workload) meanRateUntil(end time.Duration) float64 {
	mean, rate := w.Rate, w.Rate
	if end <= 0 {
		return mean
	}
	for _, step := range w.Steps {
		mean += (step.Rate - rate) * max(0, end-step.At).Seconds() / end.Seconds()
		rate = step.Rate
	}
	if r := w.Ramp; r != nil && r.From < end && r.Over.Mean() > 0 {
		rising := min(r.Over.Mean(), end-r.From).Seconds()
		atTarget := max(0, end-r.From-r.Over.Mean()).Seconds()
		mean += (r.To - rate) * (float64(rising*rising/r.Over.Mean().Seconds()/2) + atTarget) / end.Seconds()
	}
	return mean
}

// scheduledRates returns times throughout the measured interval, in order, and the total rate at each of the workloads
// with steps or a ramp.
func (s *Settings) scheduledRates() (times []time.Duration, rates []float64) {
	const samples = 100
	end := s.Warmup + s.Duration
	for i := range time.Duration(samples) {
		times = append(times, s.Warmup+s.Duration*i/samples)
	}
	for i := range s.Workloads {
		for _, step := range s.Workloads[i].Steps { // A spike can be shorter than the time between two samples.
			if step.At > s.Warmup && step.At < end {
				times = append(times, step.At)
			}
		}
	}
	slices.Sort(times)
	rates = make([]float64, len(times))
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.HasSchedule() {
			for j, at := range times {
				rates[j] += w.rateAt(at)
			}
		}
	}
	return times, rates
}

// BusiestTime returns the first measured time at which the total rate is highest, since the start of the run.
func (s *Settings) BusiestTime() time.Duration {
	times, rates := s.scheduledRates()
	return times[slices.Index(rates, slices.Max(rates))]
}

// FinalWindow returns the last tenth of the measured interval, or the part of it that follows the last step. Its
// traffic may go on after the run. FinalWindow returns false if the whole interval is the better guide: if nothing
// changes in it, or if there is too little burst credit to hide an overload.
func (s *Settings) FinalWindow() (sim.Window, bool) {
	end := sim.Time(s.Warmup + s.Duration)
	final := sim.Window{From: end.Add(-s.Duration / 10), To: end}
	for _, w := range s.Workloads {
		for _, step := range w.Steps {
			final.From = max(final.From, sim.Time(step.At))
		}
	}
	_, hasSchedule := s.PeakWindow()
	hasEvents := slices.ContainsFunc(s.Events, func(e fault.Event) bool { return !e.When.Never() })
	hasCredit := s.Network.NodeBurst.Credit > tokenCredit(s.Network.NodeBandwidth)
	return final, hasCredit && (hasSchedule || hasEvents) && final.Length() > 0
}

// PeakWindow returns the longest period in which the total rate of the workloads with steps or a ramp is within 5%
// of its highest. It returns false if that is the whole measured interval.
func (s *Settings) PeakWindow() (result.Window, bool) {
	const nearPeak = 0.95
	times, rates := s.scheduledRates()
	times = append(times, s.Warmup+s.Duration)
	var longest result.Window
	peak, from := slices.Max(rates), s.Warmup
	for i, rate := range rates {
		if to := times[i+1]; rate < nearPeak*peak {
			from = to
		} else if to-from > longest.To-longest.From {
			longest = result.Window{From: from, To: to}
		}
	}
	return longest, longest.To-longest.From < s.Duration
}

// jobWindows returns a window for each job that pauses for long enough that the rest of the run would dilute it.
func (s *Settings) jobWindows() (all []result.Window) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; min(w.Every.Mean(), s.Duration) > result.JobStart {
			all = append(all, result.Window{Job: w.Name})
		}
	}
	return all
}

// firstMeasuredRound returns when the first round of job w after the warm-up starts, if its intervals have their mean
// length.
func (s *Settings) firstMeasuredRound(w *Workload) time.Duration {
	every := w.Every.Mean()
	first := *cmp.Or(w.From, &every)
	if first < s.Warmup && every > 0 {
		first += (s.Warmup - first + every - 1) / every * every
	}
	return first
}

// AtPeak returns a copy of s in which each workload with a schedule has its highest rate throughout.
func (s Settings) AtPeak() Settings {
	s.Workloads = slices.Clone(s.Workloads)
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.HasSchedule() {
			w.Rate = s.PeakRate(w)
			w.Steps, w.Ramp = nil, nil
		}
	}
	return s
}

// MeanShareOfPeak returns the mean rate of w over the whole run as a share of its highest rate. It is 1 unless
// w has steps.
func (s *Settings) MeanShareOfPeak(w *Workload) float64 {
	if len(w.Steps) == 0 {
		return 1
	}
	return s.meanRate(w) / s.PeakRate(w)
}
