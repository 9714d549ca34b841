package importer

import (
	"slices"

	"hotslot/internal/live/evidence"
)

// A term is a parameter on which the CPU time of the nodes depends linearly.
type term struct {
	value        *float64
	effect       []float64 // CPU utilization that one unit adds to each node
	prior, sigma float64   // mean and standard deviation of the plausible values
	floor        float64
}

// solve changes the terms so that they add gaps[i] to the CPU utilization of loads[i], as far as their
// priors allow. It minimizes the weighted squared error by coordinate descent, and returns that error.
func solve(loads []*evidence.Load, gaps []float64, terms []term) (squaredError float64) {
	const sweeps = 200
	gaps = slices.Clone(gaps)
	for range sweeps {
		for _, t := range terms {
			slope, curvature := (t.prior-*t.value)/square(t.sigma), 1/square(t.sigma)
			for i, l := range loads {
				slope += t.effect[i] * gaps[i] / square(l.Noise())
				curvature += square(t.effect[i] / l.Noise())
			}
			// The error is a parabola in one term, so this step goes straight to its minimum, or else to the floor.
			step := max(t.floor-*t.value, slope/curvature)
			*t.value += step
			for i := range gaps {
				gaps[i] -= step * t.effect[i]
			}
		}
	}
	for _, t := range terms {
		squaredError += square((*t.value - t.prior) / t.sigma)
	}
	for i, l := range loads {
		squaredError += square(gaps[i] / l.Noise())
	}
	return squaredError
}

func square(x float64) float64 { return x * x }
