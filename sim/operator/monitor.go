package operator

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/slots"
	"hotslot/sim/system"
)

// What an operator's monitoring does: it looks every LookEvery, at the last lookBack.
const (
	LookEvery = 100 * time.Millisecond
	lookBack  = time.Second
)

// A Sample is what monitoring shows of the last second, or of the last bucket of the run's series where that is longer.
type Sample struct {
	Throughput float64       // operations that ended well, per second
	ErrorRate  float64       // share of those that ended which failed
	P99        time.Duration // of those that ended well
	// UtilizationMax and UtilizationMean are the share of the time that the thread of
	// the busiest primary, and of a mean one, was busy.
	UtilizationMax, UtilizationMean float64
	// SlotShareMax is the share of all commands that the hottest slot got, in the last
	// second that had ended.
	SlotShareMax float64
}

// A Monitor is an operator's monitoring.
type Monitor struct {
	*system.System
	seen  Sample
	tick  sim.Time // when it was seen, in LookEvery
	sum   metrics.Window
	shown slotCounts // commands by slot, at the beginning of the second
	since sim.Time   // that second, in lookBack
}

type slotCounts [slots.Count]uint64

// Look returns what there is to be seen at an instant.
func (w *Monitor) Look(now sim.Time) *Sample {
	if tick := now / sim.Time(LookEvery); tick != w.tick {
		w.tick = tick
		w.sample(now)
	}
	return &w.seen
}

// sample looks at the buckets of the series that have ended in the last second.
func (w *Monitor) sample(now sim.Time) {
	bucket := sim.Time(w.Span.Bucket)
	last := min(int(now/bucket), w.Span.Buckets())
	first := max(0, min(last-1, int((now-sim.Time(lookBack)+bucket-1)/bucket)))
	length := time.Duration(bucket) * time.Duration(last-first)
	share := w.seen.SlotShareMax
	w.seen, w.sum = Sample{SlotShareMax: share}, metrics.Window{}
	if length <= 0 {
		return
	}
	failed := uint64(0)
	from, to := w.Span.Between(sim.Time(first)*bucket, sim.Time(last)*bucket)
	for _, r := range w.Recorders {
		for i := from; i < to; i++ {
			w.sum.Add(&r.Series[i])
			for _, n := range r.Failures[i] {
				failed += uint64(n)
			}
		}
	}
	w.seen.Throughput = float64(w.sum.Count()) / length.Seconds()
	if ended := w.sum.Count() + failed; ended > 0 {
		w.seen.ErrorRate = float64(failed) / float64(ended)
	}
	w.seen.P99 = w.sum.Quantile(0.99)
	w.sampleNodes(first, last, length)
	w.sampleSlots(now)
}

// sampleNodes looks at the threads of the primaries.
func (w *Monitor) sampleNodes(first, last int, length time.Duration) {
	primaries := 0
	for id, n := range w.Nodes {
		if !n.Up() || n.PrimaryOf() != slots.Owner(id) {
			continue
		}
		busy := time.Duration(0)
		for i := first; i < last; i++ {
			busy += n.Usage().Series[i]
		}
		share := busy.Seconds() / length.Seconds()
		w.seen.UtilizationMax = max(w.seen.UtilizationMax, share)
		w.seen.UtilizationMean += share
		primaries++
	}
	if primaries > 0 {
		w.seen.UtilizationMean /= float64(primaries)
	}
}

// sampleSlots looks at the commands of the slots once a second.
func (w *Monitor) sampleSlots(now sim.Time) {
	second := now / sim.Time(lookBack)
	if second == w.since {
		return
	}
	w.since = second
	sum, most := uint64(0), uint64(0)
	for slot := range w.shown {
		n := w.Meter.Slots[slot].Commands + w.Meter.Early[slot].Commands
		sum += n - w.shown[slot]
		most = max(most, n-w.shown[slot])
		w.shown[slot] = n
	}
	w.seen.SlotShareMax = 0
	if sum > 0 {
		w.seen.SlotShareMax = float64(most) / float64(sum)
	}
}
