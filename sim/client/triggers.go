package client

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A RefreshTrigger says when an error triggers a slot map refresh. The zero value never does.
type RefreshTrigger struct {
	Nth        int              // refresh on every Nth occurrence of the error
	PerCommand bool             // count the attempts of one command instead of all errors in the process
	Delay      sim.Distribution // delay between the error and the refresh
}

// RefreshTriggers holds a [RefreshTrigger] for each error, indexed by [wire.Status]. If
// Config.RefreshOn is nil, it is derived from OnMoved, RefreshOnAsk and RefreshOnError.
type RefreshTriggers []RefreshTrigger

// TriggerNames returns the names of the errors that can trigger a refresh or have a retry delay.
func TriggerNames() []string {
	return append([]string{wire.Moved.String(), wire.Ask.String()}, RetryableErrorNames()...)
}

// With returns a copy of c with the given entry for the named error.
func (c RefreshTriggers) With(name string, cause RefreshTrigger) RefreshTriggers {
	return withError(c, name, cause)
}

// withError returns a copy of a table indexed by wire.Status, with x as the
// entry for every error that has the given name.
func withError[S ~[]T, T any](table S, name string, x T) S {
	changed := make(S, wire.NumStatuses)
	copy(changed, table)
	for v := range changed {
		if wire.Status(v).String() == name {
			changed[v] = x
		}
	}
	return changed
}

// enabled reports whether err can trigger a refresh.
func (c RefreshTriggers) enabled(err wire.Status) bool { return c[err].Nth > 0 }

// always returns a copy of c in which every occurrence of the given errors triggers a refresh.
func (c RefreshTriggers) always(errs ...wire.Status) RefreshTriggers {
	for _, err := range errs {
		c = c.With(err.String(), RefreshTrigger{Nth: 1})
	}
	return c
}

// refreshTriggers returns the triggers in effect.
func (c *Config) refreshTriggers(hasSentinels bool) RefreshTriggers {
	triggers := slices.Clone(c.RefreshOn)
	if triggers == nil {
		triggers = make(RefreshTriggers, wire.NumStatuses)
		if c.OnMoved == MovedRefresh {
			triggers = triggers.always(wire.Moved)
		}
		if c.RefreshOnAsk {
			triggers = triggers.always(wire.Ask)
		}
		if c.RefreshOnError {
			triggers = triggers.always(wire.ConnectionError, wire.Timeout, wire.ClusterDown)
		}
	}
	if hasSentinels {
		return c.sentinelTriggers(triggers)
	}
	return triggers
}

// MapAge returns for how long a process keeps sending commands to the former owner of a slot. That is 0 if MOVED
// corrects its slot map, and the longest duration if nothing does.
func (c *Config) MapAge() time.Duration {
	if c.OnMoved != MovedIgnore || c.refreshTriggers(false).enabled(wire.Moved) {
		return 0
	}
	return cmp.Or(c.RefreshInterval, math.MaxInt64)
}
