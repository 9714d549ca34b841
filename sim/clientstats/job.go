package clientstats

import (
	"time"

	"hotslot/sim"
)

// A JobSchedule describes a workload that sends a fixed number of operations in each of a series of bursts.
type JobSchedule interface {
	// Size returns the number of operations in each burst, which is at least 1.
	Size() uint64
	// Due returns the earliest time at which operation n may start. Operations are numbered from 0, across bursts.
	Due(n uint64) sim.Time
}

// A JobRecorder measures how long bursts take, from the time at which the first operation is due until the last
// one has succeeded or failed.
type JobRecorder struct {
	Finished int           // bursts that ended in the measurement window
	Longest  time.Duration // of those bursts
	OnTime   int           // those bursts that ended before the next one was due
	// Projected, if not 0, is the time of the first burst, of which the run has had only a stretch. It is set after
	// the run.
	Projected time.Duration

	schedule JobSchedule
	span     Span
	reached  uint64          // number of the burst after the latest that has ended
	oldest   uint64          // number of the first burst that has not ended
	open     []burstProgress // that burst and later ones
}

type burstProgress struct {
	ended uint64   // operations
	last  sim.Time // latest end of an operation
}

// NewJobRecorder returns an empty recorder for the bursts of a schedule.
func NewJobRecorder(schedule JobSchedule, span Span) *JobRecorder {
	return &JobRecorder{schedule: schedule, span: span}
}

// End records that operation n ends at the given time. Operations may be recorded in any order.
func (r *JobRecorder) End(n uint64, at sim.Time) {
	if at >= r.span.To {
		return
	}
	size := r.schedule.Size()
	burst := n / size
	for uint64(len(r.open)) <= burst-r.oldest {
		r.open = append(r.open, burstProgress{})
	}
	p := &r.open[burst-r.oldest]
	p.ended++
	p.last = max(p.last, at)
	if p.ended == size && p.last >= r.span.From {
		r.Finished++
		r.Longest = max(r.Longest, p.last.Sub(r.startOf(burst)))
		if p.last <= r.startOf(burst+1) {
			r.OnTime++
		}
		r.reached = max(r.reached, burst+1)
	}
	for len(r.open) > 0 && r.open[0].ended == size {
		r.open = r.open[1:]
		r.oldest++
	}
}

// InProgress returns the age, at the end of the run, of the oldest burst that has begun but not ended. It
// returns 0 if there is none.
func (r *JobRecorder) InProgress() time.Duration { return max(0, r.span.To.Sub(r.startOf(r.oldest))) }

// Progress returns when the first burst from the given time on is due, and the share of its operations that have
// ended. The share is also 1 if a later burst has ended.
func (r *JobRecorder) Progress(from sim.Time) (due sim.Time, done float64) {
	var burst uint64
	for r.startOf(burst) < from {
		burst++
	}
	if burst < r.reached {
		done = 1
	} else if i := burst - r.oldest; i < uint64(len(r.open)) {
		done = float64(r.open[i].ended) / float64(r.schedule.Size())
	}
	return r.startOf(burst), done
}

func (r *JobRecorder) startOf(burst uint64) sim.Time {
	return r.schedule.Due(burst * r.schedule.Size())
}
