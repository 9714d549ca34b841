package evidence

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"
)

// A History is the cluster's load over a period of two minutes or more, taken
// from a monitoring system.
type History struct {
	From time.Time     // start of the first step
	Step time.Duration // length of each step
	// mean total ops/s on primaries in each step; the step containing the peak holds the peak rate instead
	Rates        []float64
	Peak         time.Time     // start of the busiest interval
	PeakDuration time.Duration // length of the busiest interval
}

// minHistorySeconds is the shortest history that is worth modeling as a changing
// load.
const minHistorySeconds = 2 * 60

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

// ClientTotal returns the cumulative calls of application commands at the time of the sample.
func (s *Sample) ClientTotal() Calls {
	commands := maps.Clone(s.Commands)
	maps.DeleteFunc(commands, func(name string, _ Calls) bool { return !IsApplicationCommand(name) })
	return sumCalls(commands)
}

// History returns the monitored load in at most 24 steps, or nil if the monitoring
// data covers too short a period.
func (e *Evidence) History() *History {
	const maxSteps = 24
	from := math.Inf(1)
	to := 0.0
	scrapes := 0
	for _, n := range e.Primaries() {
		if h := n.Server.history(); len(h) > 1 {
			from = min(from, h[0].At)
			to = max(to, h[len(h)-1].At)
			scrapes = max(scrapes, len(h))
		}
	}
	if to-from < minHistorySeconds {
		return nil
	}
	const shortest = 60 // minimum length of the peak interval in seconds, unless the steps are shorter
	rates, fine := e.rates(from, to, min(maxSteps, scrapes-1)), e.rates(from, to, scrapes-1)
	window := min(len(fine), int(math.Ceil(min(shortest, (to-from)/maxSteps)*float64(len(fine))/(to-from))))
	peak, highest, total := 0, 0.0, 0.0
	for i, rate := range fine {
		total += rate
		if i >= window {
			total -= fine[i-window]
		}
		if i >= window-1 && total > highest+1e-6 {
			peak, highest = i-window+1, total
		}
	}
	whole := time.Duration((to - from) * float64(time.Second))
	scrape := whole / time.Duration(len(fine))
	d := &History{
		From:         time.Unix(int64(from), 0).UTC(),
		Rates:        rates,
		Step:         whole / time.Duration(len(rates)),
		PeakDuration: time.Duration(window) * scrape,
	}
	d.Peak = d.From.Add(time.Duration(peak) * scrape)
	d.Rates[peak*len(rates)/len(fine)] = highest / float64(window) // the step's mean would hide a short burst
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
			rate := (h[i].ClientTotal().Calls - h[i-1].ClientTotal().Calls) / (h[i].At - h[i-1].At)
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
func (d *History) samplesAroundPeak(h []*Sample) []*Sample {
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
