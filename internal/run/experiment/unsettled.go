package experiment

import (
	"context"
	"math"
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
)

// This file finds out whether a verdict depends on the start of a run.

// settled returns a quantity for the value that q has if the warm-up lasts until the run has settled.
func settled(q result.Quantity) result.Quantity {
	q.Settled = true
	return q
}

// checkStart records in out how the start of run m affects its measured interval. If it does, checkStart repeats
// the run without that effect, and stores the quantities that ask for it. If that takes a later period, a quantity
// with a window keeps its value, because the scenario has chosen that part of the run.
//
// It reports whether it has measured the write buffers once they are full.
func (p *runSpec) checkStart(ctx context.Context, seed uint64, m *collect.Run, out *sample) (
	hasFlushed bool, err error) {

	if p.outside != nil { // Commands from outside change the load, and a live session cannot be repeated.
		return false, nil
	}
	steady, startsFull := *p, false
	steady.strategy.Settings, startsFull = p.strategy.Settings.WithSettledCaches()
	if startsFull {
		steady.keySets = steady.describeKeySets()
		if err := steady.storeAsSettled(ctx, seed, out.values); err != nil {
			return false, err
		}
	}
	steady.strategy.Settings.Client.ColdStart = p.strategy.Settings.Client.ColdStart // keeps the buffers empty
	u, rerun, err := steady.checkBacklogs(ctx, seed)
	hasFlushed = rerun != nil
	if startsFull && rerun == nil {
		u = &result.Unsettled{Effect: result.CachesStartFull}
	}
	if u == nil && err == nil {
		u, rerun, err = p.checkSeries(ctx, seed, m)
	}
	for i, q := range p.quantities {
		if rerun != nil && q.Settled && !q.HasWindow() {
			out.values[i] = rerun.Value(q)
		}
	}
	out.Unsettled = u
	return hasFlushed, err
}

// storeAsSettled simulates p, and stores its values for the quantities that ask for a settled run.
func (p *runSpec) storeAsSettled(ctx context.Context, seed uint64, values []float64) error {
	m, _, err := p.measure(ctx, seed, nil, nil)
	if err != nil {
		return err
	}
	all, err := p.values(ctx, seed, m)
	for i, value := range all {
		if p.quantities[i].Settled {
			values[i] = value
		}
	}
	return err
}

// longestBuffering returns how long, in microseconds, the buffers that m has used hold a write once they are full.
// A short run does not show that.
func (p *runSpec) longestBuffering(m *collect.Run) float64 {
	s, longest := &p.strategy.Settings, time.Duration(0)
	for i := range s.Workloads {
		if m.BufferedWrites(i) > 0 {
			longest = max(longest, s.BufferFillTime(&s.Workloads[i]))
		}
	}
	return float64(longest.Microseconds())
}

// checkSeries looks for a transient in the time series of m, and measures only what follows it.
func (p *runSpec) checkSeries(ctx context.Context, seed uint64, m *collect.Run) (
	*result.Unsettled, *collect.Run, error) {

	s, u := &p.strategy.Settings, m.Unsettled()
	if u == nil || !u.EndsWithWarmup() {
		return u, nil, nil
	}
	// A few slow commands can leave a gap by chance, but the start shows with any seed.
	other, _, err := p.measure(ctx, ^seed, nil, nil) // far from the consecutive seeds of the other runs
	if err != nil {
		return nil, nil, err
	}
	if other.Unsettled() == nil {
		return nil, nil, nil
	}
	u.Intended = s.StatesStart()
	if u.Intended { // The transient is what the scenario is about, so it stays in the measurements.
		return u, nil, nil
	}
	from := sim.Time(math.Round(u.UntilS * float64(time.Second)))
	rerun, err := p.measureWindow(ctx, seed, from, sim.Time(s.Warmup+s.Duration))
	return u, rerun, err
}

// checkBacklogs notices write buffers and job queues that are still filling after the warm-up, and measures again once
// they are full. It does not if that would take much longer or move the measured interval past an event.
func (p *runSpec) checkBacklogs(ctx context.Context, seed uint64) (*result.Unsettled, *collect.Run, error) {
	const affordable = 10       // length of the second run, as a multiple of the first's
	const fewOperations = 200e3 // a second run with no more than these is cheap however long it is
	later := *p
	s := &later.strategy.Settings
	length := s.Warmup + s.Duration
	var u *result.Unsettled
	var rate float64
	var flushed time.Duration
	for i := range s.Workloads {
		w := &s.Workloads[i]
		rate += s.PeakRate(w)
		flushed = max(flushed, s.FlushedBy(w))
		if d := s.BufferFillTime(w); d > s.Warmup {
			s.Warmup, u = d, &result.Unsettled{Effect: result.BuffersFill, UntilS: d.Seconds()}
		}
		// A backlog of quick jobs comes and goes many times in a run.
		if d := w.QueueFillTime(); d > max(s.Warmup, length) && 10*w.ProcessingTime.Mean() > length {
			s.Warmup, u = d, &result.Unsettled{Effect: result.QueuesFill, UntilS: d.Seconds()}
			s.Duration = d
			u.IsEndless = w.InitialRate()*w.ProcessingTime.Mean().Seconds() >= float64(w.Consumers)
		}
	}
	if u == nil || s.Client.ColdStart { // A cold start asks for empty buffers and queues.
		return nil, nil, nil
	}
	s.Duration = max(s.Duration, flushed-s.Warmup)
	needed := s.Warmup + s.Duration
	isAffordable := needed <= affordable*length || rate*needed.Seconds() <= fewOperations
	if len(s.Events) > 0 || s.LoadRisesAt() != sim.Never || !isAffordable {
		return u, nil, nil
	}
	later.quantities = nil
	rerun, _, err := later.measure(ctx, seed, nil, nil)
	return u, rerun, err
}
