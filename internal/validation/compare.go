package validation

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"

	"gonum.org/v1/gonum/mathext"
)

// Level is the probability below which two samples are said to be of different distributions.
const Level = 0.01

// A Comparison is one quantity of one experiment, as it was measured and as it was simulated.
type Comparison struct {
	Set  string // the experiment: its file's name, without the beginning
	What string // the quantity
	Unit string // "ms", or "" for a count

	Measured, Simulated []float64
	D, P                float64 // see KolmogorovSmirnov
}

// compare compares two samples. A simulated sample that is empty where something was measured is as far off as can be.
func compare(set, what, unit string, measured, simulated []float64) Comparison {
	c := Comparison{Set: set, What: what, Unit: unit, Measured: measured, Simulated: simulated}
	c.D, c.P = KolmogorovSmirnov(measured, simulated)
	if len(measured) > 0 && len(simulated) == 0 {
		c.D, c.P = 1, 0
	}
	return c
}

// Rejected reports whether the two samples are of different distributions.
func (c *Comparison) Rejected() bool { return c.P < Level }

// A Check is a number that was measured once, and what the simulator has for it.
type Check struct {
	Set, What           string
	Measured, Simulated float64
	Tolerance           float64 // that is granted, as a share of what was measured, …
	Slack               float64 // … or in its unit, if that is more
	Factor              bool    // half as much more is as far off as a third less
}

// Rejected reports whether the numbers are further apart than they may be.
func (c *Check) Rejected() bool {
	more := c.Tolerance * c.Measured
	less := more
	if c.Factor {
		less /= 1 + c.Tolerance
	}
	off := c.Simulated - c.Measured
	return off > max(more, c.Slack) || -off > max(less, c.Slack)
}

// A Report is all that was compared.
type Report struct {
	Comparisons []Comparison
	Checks      []Check
}

// Rejected returns how many comparisons and checks have failed.
func (r *Report) Rejected() (n int) {
	for i := range r.Comparisons {
		if r.Comparisons[i].Rejected() {
			n++
		}
	}
	for i := range r.Checks {
		if r.Checks[i].Rejected() {
			n++
		}
	}
	return n
}

// Options are how much is simulated. More trials make the simulated distributions smoother, and the test stricter.
type Options struct {
	Data   Data // what was measured
	Trials int  // of each experiment, at least
	// Only, where it is not empty, is the set that is compared.
	Only string
	// Progress, if not nil, is called before each experiment with the number
	// that have finished.
	Progress func(done, total int)
}

// An experiment is something that was done to real servers and is done again.
type experiment struct {
	name string
	run  func(ctx context.Context, data Data, trials int, r *Report) error
}

// experiments returns all that were measured.
func (d Data) experiments() (all []experiment) {
	for _, design := range d.Designs() {
		all = append(all, experiment{design.Name(), design.compare})
	}
	others := []experiment{{partitionSet, comparePartitions}, {migrationSet, compareMigrations},
		{rateSet, compareRates}, {mitigationSet, compareMitigations}, {librarySet, compareLibraries}}
	for _, w := range sentinelDesigns {
		others = append(others, experiment{w.name, w.compare})
	}
	for _, e := range others {
		if d.has(e.name) {
			all = append(all, e)
		}
	}
	return all
}

// Sets returns the names of the experiments.
func (d Data) Sets() []string {
	var names []string
	for _, e := range d.experiments() {
		names = append(names, e.name)
	}
	return names
}

// Run simulates what was measured, and compares. Results depend on the options alone.
func Run(ctx context.Context, o Options) (*Report, error) {
	r := new(Report)
	all := slices.DeleteFunc(o.Data.experiments(), func(e experiment) bool { return o.Only != "" && o.Only != e.name })
	for i, e := range all {
		if o.Progress != nil {
			o.Progress(i, len(all))
		}
		if err := e.run(ctx, o.Data, o.Trials, r); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// ByChance returns how many comparisons may be rejected though the simulator is right: in one
// of a hundred such reports it is more.
func (r *Report) ByChance() (n int) {
	all := len(r.Comparisons)
	for n < all && mathext.RegIncBeta(float64(n+1), float64(all-n), Level) > Level { // binomial tail
		n++
	}
	return n
}

// Sound reports whether chance explains all that is rejected: no check, not more comparisons
// than ByChance, and none that is too unlikely even as the worst of so many (Bonferroni).
func (r *Report) Sound() bool {
	rejected := 0
	for i := range r.Comparisons {
		c := &r.Comparisons[i]
		if c.P*float64(len(r.Comparisons)) < Level {
			return false
		}
		if c.Rejected() {
			rejected++
		}
	}
	return rejected == r.Rejected() && rejected <= r.ByChance()
}

// onAllCores returns what f returns for 0 to n-1, in that order, and the first error.
func onAllCores[T any](n int, f func(i int) (T, error)) ([]T, error) {
	results, errs := make([]T, n), make([]error, n)
	var wg sync.WaitGroup
	workers := min(n, runtime.GOMAXPROCS(0))
	for w := range workers {
		wg.Go(func() {
			for i := w; i < n; i += workers {
				results[i], errs[i] = f(i)
			}
		})
	}
	wg.Wait()
	return results, cmp.Or(errs...)
}
