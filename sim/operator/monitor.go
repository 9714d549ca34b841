package operator

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/deployment"
	"hotslot/sim/slots"
)

// The monitor refreshes at most once per [SampleInterval], and each sample covers the preceding
// sampleWindow.
const (
	SampleInterval = 100 * time.Millisecond
	sampleWindow   = time.Second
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
	*deployment.System
	latest       Sample
	tick         sim.Time // time of the latest sample, in units of SampleInterval
	sum          clientstats.Window
	slotCommands slotCounts // per-slot command counts at the last slot sample
	slotTick     sim.Time   // time of the last slot sample, in units of sampleWindow
}

type slotCounts [slots.Count]uint64

// Start makes the recorders keep what m needs. Call it before the run starts.
func (m *Monitor) Start() {
	for _, r := range m.Recorders {
		r.ByEnd = make([]clientstats.Window, r.Intervals())
	}
}

// Current returns the current sample, refreshing it if it is out of date. The next refresh
// overwrites the result.
func (m *Monitor) Current(now sim.Time) *Sample {
	if tick := now / sim.Time(SampleInterval); tick != m.tick {
		m.tick = tick
		m.sample(now)
	}
	return &m.latest
}

// sample recomputes the metrics from the time series buckets completed in the last second.
func (m *Monitor) sample(now sim.Time) {
	bucket := sim.Time(m.Span.Bucket)
	last := min(int(now/bucket), m.Span.Buckets())
	first := max(0, min(last-1, int((now-sim.Time(sampleWindow)+bucket-1)/bucket)))
	length := time.Duration(bucket) * time.Duration(last-first)
	share := m.latest.SlotShareMax
	m.latest, m.sum = Sample{SlotShareMax: share}, clientstats.Window{}
	if length <= 0 {
		return
	}
	failed := uint64(0)
	from, to := m.Span.Between(sim.Time(first)*bucket, sim.Time(last)*bucket)
	for _, r := range m.Recorders {
		for i := from; i < to; i++ {
			m.sum.Add(&r.ByEnd[i])
			failed += r.Ends[i].Failed
		}
	}
	m.latest.Throughput = float64(m.sum.Count()) / length.Seconds()
	if ended := m.sum.Count() + failed; ended > 0 {
		m.latest.ErrorRate = float64(failed) / float64(ended)
	}
	m.latest.P99 = m.sum.Quantile(0.99)
	m.sampleNodes(first, last, length)
	m.sampleSlots(now)
}

// sampleNodes computes the main-thread utilization of the running primaries.
func (m *Monitor) sampleNodes(first, last int, length time.Duration) {
	primaries := 0
	for id, n := range m.Nodes {
		if !n.Up() || n.PrimaryOf() != slots.Owner(id) {
			continue
		}
		busy := time.Duration(0)
		for i := first; i < last; i++ {
			busy += n.Usage().Series[i]
		}
		share := busy.Seconds() / length.Seconds()
		m.latest.UtilizationMax = max(m.latest.UtilizationMax, share)
		m.latest.UtilizationMean += share
		primaries++
	}
	if primaries > 0 {
		m.latest.UtilizationMean /= float64(primaries)
	}
}

// sampleSlots updates SlotShareMax, at most once per second.
func (m *Monitor) sampleSlots(now sim.Time) {
	second := now / sim.Time(sampleWindow)
	if second == m.slotTick {
		return
	}
	m.slotTick = second
	sum, hottest := uint64(0), uint64(0)
	for slot := range m.slotCommands {
		n := m.Meter.Slots()[slot].Commands + m.Meter.WarmUpSlots()[slot].Commands
		sum += n - m.slotCommands[slot]
		hottest = max(hottest, n-m.slotCommands[slot])
		m.slotCommands[slot] = n
	}
	m.latest.SlotShareMax = 0
	if sum > 0 {
		m.latest.SlotShareMax = float64(hottest) / float64(sum)
	}
}
