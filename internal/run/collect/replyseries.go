package collect

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
)

// A replySeries holds the successful replies to one load, per bucket, smoothed over long
// event loop cycles.
//
// A node sends its replies at the end of a cycle, and an overloaded node's cycle can take
// 100 ms. Throughput would alternate between gaps and bursts, so each long cycle's replies
// are spread evenly over the cycle.
type replySeries struct {
	ends    []clientstats.Ends
	replies []float64
}

// minBurst is the number of replies in a bucket that makes a burst. With fewer, a gap may
// just be a pause between operations.
const minBurst = 100

func newReplySeries(r *clientstats.Recorder, buckets int) replySeries {
	f := replySeries{make([]clientstats.Ends, buckets), make([]float64, buckets)}
	for i := range buckets {
		from := sim.Time(i) * sim.Time(r.Bucket)
		first, end := r.Between(from, from.Add(r.Bucket))
		for _, part := range r.Ends[first:end] {
			f.ends[i].Add(part)
		}
		f.replies[i] = float64(f.ends[i].Succeeded)
	}
	cycles := f.longCycles(r.Bucket)
	if !slices.ContainsFunc(cycles, func(c cycle) bool { return c.last > c.first+1 }) {
		return f // no cycle skips a bucket
	}
	for _, c := range cycles {
		f.spread(c, r.Bucket)
	}
	f.extrapolate(cycles[len(cycles)-1], min(r.To, sim.Time(buckets)*sim.Time(r.Bucket)), r.Bucket)
	return f
}

// A cycle is the interval between two bursts of delayed replies.
type cycle struct {
	first, last int // buckets that contain the two bursts
	from, to    sim.Time
	rate        float64 // replies per nanosecond
}

// stayedOverloaded reports whether a node stayed overloaded between two bursts: the later
// replies waited for most of the interval, and the earlier ones for at least half as long.
// A single stall does not qualify, so it remains a gap in the series.
func stayedOverloaded(before, after clientstats.Ends) bool {
	length := after.Last.Sub(before.Last)
	return after.Slowest >= length*9/10 && before.Slowest >= length/2
}

// longCycles returns the cycles that end in a burst of delayed replies.
func (f *replySeries) longCycles(bucket time.Duration) (all []cycle) {
	first, answers := -1, 0.0
	for i := range f.ends {
		w := f.ends[i]
		answers += f.replies[i]
		if w.Succeeded < minBurst || w.Slowest < bucket/2 {
			continue
		}
		if first < 0 || !stayedOverloaded(f.ends[first], w) {
			first, answers = i-1, f.replies[i] // the node starts falling behind here
		}
		if first >= 0 && f.ends[first].Succeeded >= minBurst {
			from := f.ends[first].Last
			all = append(all, cycle{first, i, from, w.Last, answers / float64(w.Last.Sub(from))})
		}
		first, answers = i, 0
	}
	return all
}

// spread distributes the replies of c evenly over its buckets.
func (f *replySeries) spread(c cycle, bucket time.Duration) {
	for b := c.first; b <= c.last; b++ {
		if b > c.first {
			f.replies[b] = 0
		}
		begin := sim.Time(b) * sim.Time(bucket)
		f.replies[b] += float64(c.rate * float64(min(c.to, begin.Add(bucket)).Sub(max(c.from, begin))))
	}
}

// extrapolate extends the last complete cycle to the end of the run if the run ends in the
// middle of a cycle, whose replies would arrive too late to be counted.
func (f *replySeries) extrapolate(last cycle, end sim.Time, bucket time.Duration) {
	if end.Sub(last.to) < last.to.Sub(last.from)*3/2 {
		f.spread(cycle{last.last, len(f.replies) - 1, last.to, end, last.rate}, bucket)
	}
}
