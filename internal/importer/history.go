package importer

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// A loadHistory is the cluster's load over a period of 30 minutes or more, taken
// from a monitoring system.
type loadHistory struct {
	From         time.Time
	Step         time.Duration
	Rates        []float64     // mean total ops/s on primaries in each step; the step containing the peak holds the peak rate instead
	Peak         time.Time     // start of the busiest interval
	PeakDuration time.Duration // length of the busiest interval
}

// minHistorySeconds is the shortest history that is worth modeling as a changing
// load.
const minHistorySeconds = 30 * 60

// history returns the server's samples that came from a monitoring system, in time
// order.
func (s *Server) history() (all []*Sample) {
	if s == nil {
		return nil
	}
	for _, x := range s.Samples {
		if x.FromMonitoring && len(x.Commands) > 0 {
			all = append(all, x)
		}
	}
	slices.SortFunc(all, func(a, b *Sample) int { return cmp.Compare(a.At, b.At) })
	return all
}

// clientCalls returns the cumulative number of application commands at the time of
// the sample.
func (s *Sample) clientCalls() (sum float64) {
	for name, c := range s.Commands {
		if isApplicationCommand(name) {
			sum += c.Calls // the counts are integers, so map order cannot affect the sum
		}
	}
	return sum
}

// history returns the monitored load in at most 24 steps, or nil if the monitoring
// data covers too short a period.
func (e *Evidence) history() *loadHistory {
	const maxSteps = 24
	from, to, scrapes := math.Inf(1), 0.0, 0
	for _, n := range e.Primaries() {
		if h := n.Server.history(); len(h) > 1 {
			from, to, scrapes = min(from, h[0].At), max(to, h[len(h)-1].At), max(scrapes, len(h))
		}
	}
	if to-from < minHistorySeconds {
		return nil
	}
	const shortest = 60 // minimum length of the peak interval, in seconds
	rates, fine := e.rates(from, to, min(maxSteps, scrapes-1)), e.rates(from, to, min(scrapes-1, int((to-from)/shortest)))
	whole, peak := time.Duration((to-from)*float64(time.Second)), slices.Index(fine, slices.Max(fine))
	d := &loadHistory{From: time.Unix(int64(from), 0).UTC(), Rates: rates, Step: whole / time.Duration(len(rates)), PeakDuration: whole / time.Duration(len(fine))}
	d.Peak = d.From.Add(time.Duration(peak) * d.PeakDuration)
	d.Rates[peak*len(rates)/len(fine)] = fine[peak] // the step's mean would hide a short burst
	return d
}

// rates divides the time between from and to into equal steps, and returns the total
// ops/s on primaries in each.
func (e *Evidence) rates(from, to float64, steps int) []float64 {
	rates, length := make([]float64, steps), (to-from)/float64(steps)
	for _, n := range e.Primaries() {
		calls, seconds := make([]float64, steps), make([]float64, steps)
		h := n.Server.history()
		for i := 1; i < len(h); i++ {
			rate := (h[i].clientCalls() - h[i-1].clientCalls()) / (h[i].At - h[i-1].At)
			if rate < 0 { // the counters were reset, so the rate is unknown
				continue
			}
			for step := int((h[i-1].At - from) / length); step <= min(steps-1, int((h[i].At-from)/length)); step++ {
				start := from + float64(step)*length
				if overlap := min(h[i].At, start+length) - max(h[i-1].At, start); overlap > 0 {
					calls[step] += rate * overlap
					seconds[step] += overlap
				}
			}
		}
		for step := range calls {
			rates[step] += calls[step] / max(seconds[step], 1)
		}
	}
	return rates
}

// samplesAroundPeak returns the samples of h from the last one before the peak interval to
// the first one after it. If d is nil, it returns all of h.
func (d *loadHistory) samplesAroundPeak(h []*Sample) []*Sample {
	if d == nil {
		return h
	}
	const slack = 1 // tolerance for rounding, in seconds
	from := float64(d.Peak.Unix())
	first, last := 0, len(h)
	for i, x := range h {
		if x.At <= from+slack {
			first = i
		}
	}
	for i := len(h) - 1; i > first && h[i].At >= from+d.PeakDuration.Seconds()-slack; i-- {
		last = i + 1
	}
	return h[first:last]
}
