package operator

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/slots"
	"hotslot/sim/system"
)

// The monitor refreshes at most once per [LookEvery], and each sample covers the preceding
// sampleWindow.
const (
	LookEvery = 100 * time.Millisecond
	lookBack  = time.Second
)

// A Sample holds the cluster metrics for the last second, or for the last time series
// bucket if buckets are longer than that.
type Sample struct {
	Throughput float64       // successful operations per second
	ErrorRate  float64       // fraction of finished operations that failed
	P99        time.Duration // P99 latency of successful operations
	// UtilizationMax and UtilizationMean are the highest and the average main-thread
	// utilization among the primaries, from 0 to 1.
	UtilizationMax, UtilizationMean float64
	// SlotShareMax is the fraction of commands that went to the hottest slot. It is updated
	// at most once per second.
	SlotShareMax float64
}

// A Monitor provides the metrics that an operator would see on a dashboard.
type Monitor struct {
	*system.System
	seen  Sample
	tick  sim.Time // time of the latest sample, in units of LookEvery
	sum   metrics.Window
	shown slotCounts // per-slot command counts at the last slot sample
	since sim.Time   // time of the last slot sample, in units of sampleWindow
}

type slotCounts [slots.Count]uint64

// Look returns the current sample, refreshing it if it is out of date. The next refresh
// overwrites the result.
func (w *Monitor) Look(now sim.Time) *Sample {
	if tick := now / sim.Time(LookEvery); tick != w.tick {
		w.tick = tick
		w.sample(now)
	}
	return &w.seen
}

// sample recomputes the metrics from the time series buckets completed in the last second.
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

// sampleNodes computes the main-thread utilization of the running primaries.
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

// sampleSlots updates SlotShareMax, at most once per second.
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
