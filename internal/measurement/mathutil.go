package measurement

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

// mean, largest and smallest return 0 for an empty list.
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

// perSecond returns the rate of n things between two instants.
func perSecond(n uint64, from, to sim.Time) float64 {
	return ratio(float64(n), max(0, to.Sub(from)).Seconds())
}

// quarter returns when a quarter of the measured time begins, counted from 0.
func quarter(from sim.Time, length, i time.Duration) sim.Time { return from.Add(length * i / 4) }

// micros returns a duration in microseconds.
func micros(d time.Duration) float64 { return float64(d) / 1e3 }

// seconds returns an instant in seconds from the beginning of the run.
func seconds(at sim.Time) float64 { return at.Sub(0).Seconds() }
