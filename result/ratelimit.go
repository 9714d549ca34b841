package result

import (
	"slices"

	"hotslot/internal/metric"
)

// Refusals returns the operations per second that the rate limit of w refuses, or 0 if it admits none.
func (w *Workload) Refusals() float64 {
	if w.RateLimited >= 1 {
		return 0
	}
	return w.Offered * w.RateLimited / (1 - w.RateLimited)
}

// Demand returns the offered load of s in ops/s, plus the operations that rate limits refuse.
func (s *Strategy) Demand() float64 {
	demand := s.Offered
	for i := range s.Workloads {
		demand += s.Workloads[i].Refusals()
	}
	return demand
}

// Throttles returns a [RateLimited] trade-off for each workload of s whose rate limit refuses a notable share.
// The share is that of the peak if the rest of the run dilutes it.
func (s *Strategy) Throttles() (all []TradeOff) {
	const noise = 0.05
	for _, w := range s.Workloads {
		t := TradeOff{Kind: RateLimited, Value: w.RateLimited, Subject: w.Name}
		if w.RateLimitedAtPeak > w.RateLimited*(1+noise) {
			t.Value, t.AtPeak = w.RateLimitedAtPeak, true
		}
		if t.RefusesMore() {
			all = append(all, t)
		}
	}
	return all
}

// RefusesMore reports whether t is a rate limit that refuses notably more than in the baseline.
func (t TradeOff) RefusesMore() bool {
	return t.Kind == RateLimited && t.Value-t.Baseline > metric.RateLimited.Info().Compare.Resolution
}

// RefusesMore reports whether one of the trade-offs of s does.
func (s *Strategy) RefusesMore() bool { return slices.ContainsFunc(s.TradeOffs, TradeOff.RefusesMore) }
