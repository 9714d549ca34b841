package experiment

import (
	"errors"
	"maps"
	"slices"
	"sync"

	"hotslot/sim/cluster"
)

// overruns tracks the strategies that exceed the simulator's limits, so that the others
// can continue.
type overruns struct {
	mu sync.Mutex
	of map[int]*RunError // by strategy index; the error with the lowest seed
}

// known reports whether a strategy has exceeded the limits.
func (o *overruns) known(strategy int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.of[strategy] != nil
}

// took records err and returns true if it says that the strategy exceeded the limits.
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

// first returns the error of the first strategy that exceeded the limits, or nil.
func (o *overruns) first() error {
	for _, strategy := range slices.Sorted(maps.Keys(o.of)) {
		return o.of[strategy]
	}
	return nil
}

// dropOverruns removes the strategies that exceeded the limits and returns their
// errors.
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
