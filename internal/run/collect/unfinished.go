package collect

import (
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
)

// This file finds what the scenario describes and the run does not reach.

// settling is the share of the measured interval that must follow a step or an event for its effect to show.
const settling = 0.05

// spare is the factor by which an estimate of the time that a run needs errs on the long side.
const spare = 1.25

// unfinished returns the workloads and events for which the run ends too early.
func (r *Run) unfinished() (all []result.Unfinished) {
	add := func(kind result.RefKind, name string, until float64) {
		if until > 0 {
			all = append(all, result.Unfinished{Subject: result.Ref{Kind: kind, Name: name}, UntilS: until})
		}
	}
	for i, w := range r.clients.workloads {
		add(result.WorkloadRef, w.Spec.Name, r.timeForWorkload(i))
	}
	for i, e := range r.cl.Config.Events {
		if !e.IsRepeat {
			add(result.EventRef, e.Name, r.timeForEvent(i))
		}
	}
	return all
}

// The following functions return the time that a run needs, in seconds since its start, or 0 if r is long enough.

func (r *Run) timeToObserve(change sim.Time) float64 {
	if r.cl.Span.To.Sub(change).Seconds() >= settling*MeasuredSeconds(r.cl) {
		return 0
	}
	return (1 + 2*settling) * seconds(change)
}

// timeToComplete is for a task that began at the given time, and of which the given share is done. It is never 0.
func (r *Run) timeToComplete(began sim.Time, done float64) float64 {
	const unknown = 10 * time.Second // for a task that has made no progress yet
	elapsed := max(0, r.cl.Span.To.Sub(began)).Seconds()
	if done == 0 {
		return spare * (seconds(began.Add(unknown)) + elapsed)
	}
	return spare * (seconds(began) + elapsed/done)
}

func (r *Run) timeForWorkload(i int) (until float64) {
	spec := r.clients.workloads[i].Spec
	rate := spec.Rate
	for _, step := range spec.Steps {
		if at := sim.Time(step.At); step.Rate > rate || at >= r.cl.Span.To { // Less load needs no time to show.
			until = max(until, r.timeToObserve(at))
		}
		rate = step.Rate
	}
	if ramp := spec.Ramp; ramp != nil {
		if end := sim.Time(ramp.From).Add(ramp.Over.Mean()); end > r.cl.Span.To {
			until = max(until, seconds(end))
		}
	}
	if bursts := r.clients.groups[i].job; bursts != nil && bursts.Finished == 0 {
		until = max(until, r.timeToComplete(bursts.Progress()))
	}
	return until
}

func (r *Run) timeForEvent(i int) float64 {
	e, due := &r.cl.Config.Events[i], r.cl.Faults.DueTimes[i]
	if due == sim.Never { // That its trigger never occurs is an outcome of the run, and may be what a strategy is for.
		return 0
	}
	if done, total := r.cl.Faults.RolloutProgress(i); done < total {
		return r.timeToComplete(due, float64(done)/float64(total))
	}
	switch g := r.timeline.migrationOf(e.Name); {
	case e.MovesSlots() && g == nil:
		return r.timeToComplete(due, 0)
	case g != nil && g.Ended == sim.Never:
		return r.timeToComplete(g.Started, ratio(float64(g.Moved), float64(g.Slots)))
	case e.For == 0 && e.Do.Has(fault.Partitions): // Unlike a crash, it may have no effect until the cluster notices.
		return r.timeToObserve(due.Add(FailureTimeout(r.cl)))
	}
	return r.timeToObserve(due.Add(e.For))
}
