package collect

import (
	"slices"
	"time"

	"hotslot/sim"
)

func sum(x []float64) (sum float64) {
	for _, v := range x {
		sum += v
	}
	return sum
}

// mean, largest and smallest return 0 for an empty slice.
func mean(x []float64) float64 { return ratio(sum(x), float64(len(x))) }

func largest(x []float64) float64 {
	if len(x) == 0 {
		return 0
	}
	return slices.Max(x)
}

func smallest(x []float64) float64 {
	if len(x) == 0 {
		return 0
	}
	return slices.Min(x)
}

// ratio returns a/b, or 0 if b is 0.
func ratio(a, b float64) float64 {
	if b == 0 {
		return 0
	}
	return a / b
}

func indicator(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// perSecond returns the rate of n events in [from, to), or 0 if the interval is empty.
func perSecond(n uint64, from, to sim.Time) float64 {
	return ratio(float64(n), max(0, to.Sub(from)).Seconds())
}

// quarter returns the start of the ith quarter, counting from 0, of the interval with the
// given start and length.
func quarter(from sim.Time, length, i time.Duration) sim.Time { return from.Add(length * i / 4) }

// micros converts d to microseconds.
func micros(d time.Duration) float64 { return float64(d) / 1e3 }

// seconds returns the time since the start of the run, in seconds.
func seconds(at sim.Time) float64 { return at.Sub(0).Seconds() }
