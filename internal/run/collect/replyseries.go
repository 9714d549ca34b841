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
// 100 ms. The buckets in between would contain only the replies of other nodes and look
// healthy. Each long cycle's replies are therefore spread evenly over the cycle.
type replySeries struct {
	windows       []*clientstats.Window
	replies       []float64
	latencyBucket []int // for each bucket, the bucket whose latencies it reports
}

// minBurst is the number of replies in a bucket that makes a burst. With fewer, a gap may
// just be a pause between operations.
const minBurst = 100

func newReplySeries(r *clientstats.Recorder, buckets int) replySeries {
	f := replySeries{make([]*clientstats.Window, buckets), make([]float64, buckets), make([]int, buckets)}
	for i := range buckets {
		from := sim.Time(i) * sim.Time(r.Bucket)
		first, end := r.Between(from, from.Add(r.Bucket))
		if end == first+1 { // common case: the bucket was not split
			f.windows[i] = &r.Series[first]
		} else {
			f.windows[i] = new(clientstats.Window)
			for part := first; part < end; part++ {
				f.windows[i].Add(&r.Series[part])
			}
		}
		f.replies[i], f.latencyBucket[i] = float64(f.windows[i].Count()), i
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
	first, last   int // buckets that contain the two bursts
	from, to      sim.Time
	rate          float64 // replies per nanosecond
	latencyBucket int     // bucket whose latencies represent the cycle
}

// stayedOverloaded reports whether a node stayed overloaded between two bursts: the later
// replies waited for most of the interval, and the earlier ones for at least half as long.
// A single stall does not qualify, so it remains a gap in the series.
func stayedOverloaded(before, after *clientstats.Window) bool {
	length := after.Last().Sub(before.Last())
	return after.Quantile(0.99) >= length*9/10 && before.Quantile(0.99) >= length/2
}

// longCycles returns the cycles that end in a burst of delayed replies.
func (f *replySeries) longCycles(bucket time.Duration) (all []cycle) {
	first, answers := -1, 0.0
	for i := range f.windows {
		w := f.windows[i]
		answers += f.replies[i]
		if w.Count() < minBurst || w.Quantile(0.99) < bucket/2 {
			continue
		}
		if first < 0 || !stayedOverloaded(f.windows[first], w) {
			first, answers = i-1, f.replies[i] // the node starts falling behind here
		}
		if first >= 0 && f.windows[first].Count() >= minBurst {
			from := f.windows[first].Last()
			all = append(all, cycle{first, i, from, w.Last(), answers / float64(w.Last().Sub(from)), i})
		}
		first, answers = i, 0
	}
	return all
}

// spread distributes the replies of c evenly over its buckets.
func (f *replySeries) spread(c cycle, bucket time.Duration) {
	for b := c.first; b <= c.last; b++ {
		if b > c.first {
			f.replies[b], f.latencyBucket[b] = 0, c.latencyBucket
		}
		begin := sim.Time(b) * sim.Time(bucket)
		f.replies[b] += float64(c.rate * float64(min(c.to, begin.Add(bucket)).Sub(max(c.from, begin))))
	}
}

// extrapolate extends the last complete cycle to the end of the run if the run ends in the
// middle of a cycle, whose replies would arrive too late to be counted.
func (f *replySeries) extrapolate(last cycle, end sim.Time, bucket time.Duration) {
	if end.Sub(last.to) < last.to.Sub(last.from)*3/2 {
		f.spread(cycle{last.last, len(f.replies) - 1, last.to, end, last.rate, last.latencyBucket}, bucket)
	}
}
