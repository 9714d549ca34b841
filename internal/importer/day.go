package importer

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// A Day is how the load of a cluster changes over hours, as monitoring has kept it.
type Day struct {
	From  time.Time
	Step  time.Duration
	Rates []float64     // commands a second at all primaries: the mean of each step, or the peak in its step
	Peak  time.Time     // when the busiest minutes begin, …
	For   time.Duration // … and how long they are
}

// dayMin is how long a history must be for its changes to matter.
const dayMin = 30 * 60

// history returns the samples of a server that are from a monitoring system, in order.
func (s *Server) history() (all []*Sample) {
	if s == nil {
		return nil
	}
	for _, x := range s.Samples {
		if x.History && len(x.Commands) > 0 {
			all = append(all, x)
		}
	}
	slices.SortFunc(all, func(a, b *Sample) int { return cmp.Compare(a.At, b.At) })
	return all
}

// asked returns how often clients had called commands until a sample.
func (s *Sample) asked() (sum float64) {
	for name, c := range s.Commands {
		if isAsked(name) {
			sum += c.Calls // whole numbers, so that their order does not matter
		}
	}
	return sum
}

// Day returns the load over the time that monitoring has kept, in at most 24 steps; nil if that is too short.
func (e *Evidence) Day() *Day {
	const most = 24
	from, to, scrapes := math.Inf(1), 0.0, 0
	for _, n := range e.Primaries() {
		if h := n.Server.history(); len(h) > 1 {
			from, to, scrapes = min(from, h[0].At), max(to, h[len(h)-1].At), max(scrapes, len(h))
		}
	}
	if to-from < dayMin {
		return nil
	}
	const shortest = 60 // seconds of a peak
	rates, fine := e.rates(from, to, min(most, scrapes-1)), e.rates(from, to, min(scrapes-1, int((to-from)/shortest)))
	whole, peak := time.Duration((to-from)*float64(time.Second)), slices.Index(fine, slices.Max(fine))
	d := &Day{From: time.Unix(int64(from), 0).UTC(), Rates: rates, Step: whole / time.Duration(len(rates)), For: whole / time.Duration(len(fine))}
	d.Peak = d.From.Add(time.Duration(peak) * d.For)
	d.Rates[peak*len(rates)/len(fine)] = fine[peak] // the mean of an hour hides a burst
	return d
}

// rates returns the commands a second at all primaries in equal steps of a time.
func (e *Evidence) rates(from, to float64, steps int) []float64 {
	rates, length := make([]float64, steps), (to-from)/float64(steps)
	for _, n := range e.Primaries() {
		calls, seconds := make([]float64, steps), make([]float64, steps)
		h := n.Server.history()
		for i := 1; i < len(h); i++ {
			rate := (h[i].asked() - h[i-1].asked()) / (h[i].At - h[i-1].At)
			if rate < 0 { // the server was restarted, so nobody knows
				continue
			}
			for step := int((h[i-1].At - from) / length); step <= min(steps-1, int((h[i].At-from)/length)); step++ {
				begins := from + float64(step)*length
				if shared := min(h[i].At, begins+length) - max(h[i-1].At, begins); shared > 0 {
					calls[step] += rate * shared
					seconds[step] += shared
				}
			}
		}
		for step := range calls {
			rates[step] += calls[step] / max(seconds[step], 1)
		}
	}
	return rates
}

// around returns the samples of a history from the last before the peak to the first after it; all if there is
// no day.
func (d *Day) around(h []*Sample) []*Sample {
	if d == nil {
		return h
	}
	const slack = 1 // second: steps are rounded
	from := float64(d.Peak.Unix())
	first, last := 0, len(h)
	for i, x := range h {
		if x.At <= from+slack {
			first = i
		}
	}
	for i := len(h) - 1; i > first && h[i].At >= from+d.For.Seconds()-slack; i-- {
		last = i + 1
	}
	return h[first:last]
}
