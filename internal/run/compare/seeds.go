package compare

import (
	"math"

	"hotslot/result"
)

// MinSeeds is the fewest seeds from which their variation is estimated, if more can be added.
const MinSeeds = 4

// AddSeeds calls isOpen with the given number of seeds, and doubles that number until the answer is no longer open or
// it has had the most seeds. The second call has at least [MinSeeds], if most allows. It returns the first error.
//
// The numbers depend neither on timing nor on the cores. Use [AnytimeMean] to decide whether to stop, because an
// ordinary interval that is checked again and again will exclude the true mean sooner or later.
func AddSeeds(seeds, most int, isOpen func(seeds int) (bool, error)) error {
	for {
		open, err := isOpen(seeds)
		if err != nil || !open || seeds >= most {
			return err
		}
		seeds = min(most, max(MinSeeds, 2*seeds))
	}
}

// Provisional returns m for outcomes with the given number of seeds, to which more can be added. It finds only the
// differences that more seeds are unlikely to overturn, and none with fewer than [MinSeeds].
func (m Method) Provisional(seeds int) Method {
	m.needsInterval, m.Mean = true, AnytimeMean
	if seeds < MinSeeds {
		m.Mean = unboundedMean
	}
	return m
}

func unboundedMean(x []float64) result.Mean {
	mean := AnytimeMean(x)
	mean.Low, mean.High = math.Inf(-1), math.Inf(1)
	return mean
}
