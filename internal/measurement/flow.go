package measurement

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
)

// A flow is the answers to one load, by bucket. A node answers at the end of a cycle of its event loop, and a full one
// takes 100 ms for that. The buckets between have only the answers of other nodes, and would look healthy. So the
// answers of a cycle count as given evenly since the cycle before.
type flow struct {
	windows  []*metrics.Window
	answered []float64
	tells    []int // by bucket: the one whose latencies are its own
}

// together is from how many answers on a bucket is none of a few operations, between which there may be a pause.
const together = 100

func newFlow(r *metrics.Recorder, buckets int) flow {
	f := flow{make([]*metrics.Window, buckets), make([]float64, buckets), make([]int, buckets)}
	for i := range buckets {
		from := sim.Time(i) * sim.Time(r.Bucket)
		first, end := r.Between(from, from.Add(r.Bucket))
		if end == first+1 { // few buckets are cut
			f.windows[i] = &r.Series[first]
		} else {
			f.windows[i] = new(metrics.Window)
			for part := first; part < end; part++ {
				f.windows[i].Add(&r.Series[part])
			}
		}
		f.answered[i], f.tells[i] = float64(f.windows[i].Count()), i
	}
	cycles := f.longCycles(r.Bucket)
	if !slices.ContainsFunc(cycles, func(c cycle) bool { return c.last > c.first+1 }) {
		return f // each bucket has the end of one
	}
	for _, c := range cycles {
		f.spread(c, r.Bucket)
	}
	f.finish(cycles[len(cycles)-1], min(r.To, sim.Time(buckets)*sim.Time(r.Bucket)), r.Bucket)
	return f
}

// A cycle is the time between two bursts of late answers.
type cycle struct {
	first, last int // buckets of the bursts
	from, to    sim.Time
	rate        float64 // answers in a nanosecond
	shown       int     // bucket whose latencies stand for it
}

// behind reports whether a node was behind from one burst to the next: the later answers have waited all that time,
// and the earlier ones half as long. A single stall is not that, so it stays a gap in the series.
func behind(before, after *metrics.Window) bool {
	length := after.Last().Sub(before.Last())
	return after.Quantile(0.99) >= length*9/10 && before.Quantile(0.99) >= length/2
}

// longCycles returns the cycles that end with late answers.
func (f *flow) longCycles(bucket time.Duration) (all []cycle) {
	first, answers := -1, 0.0
	for i := range f.windows {
		w := f.windows[i]
		answers += f.answered[i]
		if w.Count() < together || w.Quantile(0.99) < bucket/2 {
			continue
		}
		if first < 0 || !behind(f.windows[first], w) {
			first, answers = i-1, f.answered[i] // the node begins to fall behind
		}
		if first >= 0 && f.windows[first].Count() >= together {
			from := f.windows[first].Last()
			all = append(all, cycle{first, i, from, w.Last(), answers / float64(w.Last().Sub(from)), i})
		}
		first, answers = i, 0
	}
	return all
}

// spread counts the answers of a cycle evenly over it.
func (f *flow) spread(c cycle, bucket time.Duration) {
	for b := c.first; b <= c.last; b++ {
		if b > c.first {
			f.answered[b], f.tells[b] = 0, c.shown
		}
		begin := sim.Time(b) * sim.Time(bucket)
		f.answered[b] += float64(c.rate * float64(min(c.to, begin.Add(bucket)).Sub(max(c.from, begin))))
	}
}

// finish continues the last cycle if the run ends during the next one, whose answers come too late to be counted.
func (f *flow) finish(last cycle, end sim.Time, bucket time.Duration) {
	if end.Sub(last.to) < last.to.Sub(last.from)*3/2 {
		f.spread(cycle{last.last, len(f.answered) - 1, last.to, end, last.rate, last.shown}, bucket)
	}
}
