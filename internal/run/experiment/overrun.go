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
	mu         sync.Mutex
	byStrategy map[int]*RunError // error from each strategy's lowest failing seed, by strategy index
}

// has reports whether a strategy has exceeded the limits.
func (o *overruns) has(strategy int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.byStrategy[strategy] != nil
}

// record reports whether err means that the strategy exceeded the limits, and if so
// saves it.
func (o *overruns) record(strategy int, err error) bool {
	var run *RunError
	if !errors.Is(err, cluster.ErrTooLarge) || !errors.As(err, &run) {
		return false
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if first := o.byStrategy[strategy]; first == nil || run.Seed < first.Seed {
		o.byStrategy[strategy] = run
	}
	return true
}

// first returns the error of the first strategy that exceeded the limits, or nil.
func (o *overruns) first() error {
	for _, strategy := range slices.Sorted(maps.Keys(o.byStrategy)) {
		return o.byStrategy[strategy]
	}
	return nil
}

// dropOverruns removes the strategies that exceeded the limits and returns their
// errors.
func (e *experiment) dropOverruns() error {
	s := *e.scenario
	s.Strategies = nil
	var specs []*runSpec
	var samples [][]*sample
	var all []error
	for i := range e.specs {
		if err := e.overruns.byStrategy[i]; err != nil {
			all = append(all, err)
			continue
		}
		s.Strategies = append(s.Strategies, e.scenario.Strategies[i])
		specs, samples = append(specs, e.specs[i]), append(samples, e.samples[i])
	}
	e.scenario, e.specs, e.samples, e.overruns.byStrategy = &s, specs, samples, map[int]*RunError{}
	return errors.Join(all...)
}
