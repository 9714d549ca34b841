package workloads

import "hotslot/sim"

// IsThrottled reports whether s refuses the operations beyond [Spec.RateLimit]. A burst delays them instead.
func (s *Spec) IsThrottled() bool { return s.RateLimit > 0 && !s.Kind.Info().Periodic }

// Admitted returns the operations per second that s sends in the long run, if they are due at the given rate.
func (s *Spec) Admitted(rate float64) float64 {
	if s.IsThrottled() {
		return min(rate, s.RateLimit)
	}
	return rate
}

// A tokenBucket is the rate limiter that all processes of a workload share.
type tokenBucket struct {
	rate         float64 // tokens per second
	size, tokens float64
	updated      sim.Time
}

// newLimiter returns [Load.Admit] for one run of s.
func newLimiter(s *Spec) func(sim.Time) bool {
	// With room for 100 arrivals, a Poisson process at 95% of the limit loses fewer than 1 in 100,000 operations, and a
	// surge adds at most about a millisecond of small commands. A low limit allows only one second's worth.
	const fewest, most = 2, 100
	if !s.IsThrottled() {
		return nil
	}
	clump := max(1, s.Clump)
	b := &tokenBucket{rate: s.RateLimit, size: min(max(s.RateLimit, fewest*clump), most*clump)}
	if s.InitialRate() < s.RateLimit { // Otherwise the load from before the run has emptied it.
		b.tokens = b.size
	}
	return b.take
}

// take removes a token, and reports whether there was one.
func (b *tokenBucket) take(now sim.Time) bool {
	b.tokens = min(b.size, b.tokens+float64(b.rate*now.Sub(b.updated).Seconds()))
	b.updated = now
	if b.tokens < 1 {
		return false
	}
	b.tokens--
	return true
}
