package experiment

import (
	"errors"
	"maps"
	"slices"
	"sync"

	"hotslot/sim/cluster"
)

// Overruns are the strategies that are too large to be run. The others go on.
type overruns struct {
	mu sync.Mutex
	of map[int]*RunError // by strategy: with the first seed that told
}

// known reports whether a strategy is too large.
func (o *overruns) known(strategy int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.of[strategy] != nil
}

// took reports whether an error means that a strategy is too large, and remembers it.
func (o *overruns) took(strategy int, err error) bool {
	var run *RunError
	if !errors.Is(err, cluster.ErrOverrun) || !errors.As(err, &run) {
		return false
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if first := o.of[strategy]; first == nil || run.Seed < first.Seed {
		o.of[strategy] = run
	}
	return true
}

// first returns the error of the first strategy that is too large; nil if none is.
func (o *overruns) first() error {
	for _, strategy := range slices.Sorted(maps.Keys(o.of)) {
		return o.of[strategy]
	}
	return nil
}

// dropOverruns removes the strategies that are too large, and returns their errors.
func (e *experiment) dropOverruns() error {
	s := *e.scenario
	s.Strategies = nil
	var plans []*plan
	var samples [][]*sample
	var all []error
	for i := range e.plans {
		if err := e.overruns.of[i]; err != nil {
			all = append(all, err)
			continue
		}
		s.Strategies = append(s.Strategies, e.scenario.Strategies[i])
		plans, samples = append(plans, e.plans[i]), append(samples, e.samples[i])
	}
	e.scenario, e.plans, e.samples, e.overruns.of = &s, plans, samples, map[int]*RunError{}
	return errors.Join(all...)
}
