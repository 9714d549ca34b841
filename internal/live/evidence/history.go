package evidence

import (
	"cmp"
	"maps"
	"math"
	"slices"
)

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

// peakInterval returns the Unix times between which monitoring data shows the highest total load on
// the primaries. The interval is at least a minute or 1/24 of the data, and unbounded if there is no
// data. All series of a range query have the same timestamps.
func (e *Evidence) peakInterval() (peak [2]float64) {
	peak[1] = math.Inf(1)
	rates := map[[2]float64]float64{}
	for _, n := range e.Primaries() {
		samples := n.Server.history()
		for i, first := range samples {
			minSeconds := min(60, 1+(samples[len(samples)-1].At-samples[0].At)/24)
			j := slices.IndexFunc(samples[i:], func(s *Sample) bool { return s.At >= first.At+minSeconds })
			if j < 0 {
				break
			}
			last := samples[i+j]
			span := [2]float64{first.At, last.At}
			rates[span] += max(0, last.ClientTotal().Calls-first.ClientTotal().Calls) / (last.At - first.At)
			if rates[span] > rates[peak] {
				peak = span
			}
		}
	}
	return peak
}

// samplesAround returns the samples of h from the last one before an interval to the first one after it.
func samplesAround(h []*Sample, interval [2]float64) []*Sample {
	for len(h) > 2 && h[1].At <= interval[0] {
		h = h[1:]
	}
	for len(h) > 2 && h[len(h)-2].At >= interval[1] {
		h = h[:len(h)-1]
	}
	return h
}
