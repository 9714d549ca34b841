package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Cause says when an error triggers a slot map refresh. The zero value never does.
type Cause struct {
	Nth   int              // refresh on every Nth occurrence of the error
	Tries bool             // count the attempts of one command instead of all errors in the process
	After sim.Distribution // delay between the error and the refresh
}

// Causes holds a [Cause] for each error, indexed by [wire.Verdict]. If
// Config.RefreshOn is nil, it is derived from OnMoved, RefreshOnAsk and RefreshOnError.
type Causes []Cause

// CauseNames returns the names of the errors that can trigger a refresh.
func CauseNames() []string {
	return append([]string{wire.Moved.String(), wire.Ask.String()}, RetryKinds()...)
}

// With returns a copy of c with the given entry for the named error.
func (c Causes) With(name string, cause Cause) Causes { return withError(c, name, cause) }

// withError returns a copy of a table indexed by wire.Verdict, with x as the
// entry for every error that has the given name.
func withError[S ~[]T, T any](table S, name string, x T) S {
	changed := make(S, wire.Verdicts)
	copy(changed, table)
	for v := range changed {
		if wire.Verdict(v).String() == name {
			changed[v] = x
		}
	}
	return changed
}

// enabled reports whether err can trigger a refresh.
func (c Causes) enabled(err wire.Verdict) bool { return c[err].Nth > 0 }

// always returns a copy of c in which every occurrence of the given errors triggers a refresh.
func (c Causes) always(errs ...wire.Verdict) Causes {
	for _, err := range errs {
		c = c.With(err.String(), Cause{Nth: 1})
	}
	return c
}

// refreshTriggers returns the triggers in effect. A Sentinel client also asks for
// the primary's address whenever it has to reconnect.
func (c *Config) refreshTriggers(hasSentinels bool) Causes {
	triggers := slices.Clone(c.RefreshOn)
	if triggers == nil {
		triggers = make(Causes, wire.Verdicts)
		if c.OnMoved == MovedRefresh {
			triggers = triggers.always(wire.Moved)
		}
		if c.RefreshOnAsk {
			triggers = triggers.always(wire.Ask)
		}
		if c.RefreshOnError {
			triggers = triggers.always(wire.Connection, wire.Timeout, wire.ClusterDown)
		}
	}
	if hasSentinels {
		triggers = triggers.always(wire.Connection, wire.Timeout, wire.ClusterDown, wire.ReadOnly)
	}
	return triggers
}
