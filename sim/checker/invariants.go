package checker

import (
	"fmt"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/slots"
)

// A Violation is an error that reports a broken invariant. It indicates a bug in the
// simulator.
type Violation struct {
	Seed    uint64
	At      sim.Time
	Message string
}

// Error returns the description, simulation time and seed of the violation.
func (v *Violation) Error() string {
	return fmt.Sprintf("invariant violated at %v with seed %d: %s", v.At, v.Seed, v.Message)
}

// Check verifies all invariants, and returns the first failure as a [*Violation]. Call it
// after [Checker.Finish]. It notes in c.Coverage which invariants it had to skip.
func (c *Checker) Check() error {
	for _, check := range []func() string{c.checkOperations, c.checkBreakdown, c.checkLittlesLaw, c.checkBusyTime,
		c.checkControl, c.CheckSentinels, c.checkHistory, c.checkWrites, c.checkKeys, c.checkPlacement,
		c.checkReplicas, c.checkMemory} {
		if violation := check(); violation != "" {
			return &Violation{c.Seed, c.Sched.Now(), violation}
		}
	}
	return nil
}

// checkOperations checks that every started operation has either finished or can still
// finish, and that no message has leaked.
func (c *Checker) checkOperations() string {
	started, finished := uint64(0), uint64(0)
	recorders := append(c.Client.LocalCache.BackgroundRecorders(), c.Recorders...)
	messages, inFlight := c.queuedMessages+c.Net.Bus.Queued(), c.Client.Unfinished()
	stuck := c.Client.Stuck()
	if c.Proxy != nil { // the proxy reissues each request as an operation of its own
		recorders = append(recorders, c.Proxy.Recorders...)
		inFlight += c.Caller.Unfinished()
		stuck += c.Caller.Stuck()
	}
	for _, r := range recorders {
		if r != nil {
			started += r.Started
			finished += r.Started - r.InFlight()
		}
	}
	switch {
	case started != finished+uint64(inFlight):
		return fmt.Sprintf("%d operations started, but %d finished and %d are in flight", started, finished, inFlight)
	case stuck > 0:
		return fmt.Sprintf("%d operations are stuck without a pending message or timeout", stuck)
	case messages != c.Sched.InUse():
		return fmt.Sprintf("%d messages are in use, but %d are accounted for", c.Sched.InUse(), messages)
	}
	return ""
}

// checkMemory checks that each node's memory accounting matches its keys and output
// buffers.
func (c *Checker) checkMemory() string {
	keys, outputs := node.MemoryErrors(c.Nodes)
	for i := range c.Nodes {
		if keys[i] != 0 || outputs[i] != 0 {
			return fmt.Sprintf("memory accounting on %s is off by %d bytes for keys and %d bytes for output buffers",
				c.NodeName(i), keys[i], outputs[i])
		}
	}
	return ""
}

// checkBreakdown checks that no component of any operation's latency is negative.
func (c *Checker) checkBreakdown() string {
	for _, r := range c.Recorders {
		if r.Latency.MinComponent() < 0 {
			return fmt.Sprintf("load %s: an operation's latency breakdown contains a negative time", r.Name)
		}
	}
	return ""
}

// checkLittlesLaw checks Little's law: the time integral of the number of operations in flight
// equals the sum of their latencies.
func (c *Checker) checkLittlesLaw() string {
	for _, r := range c.Recorders {
		if r.Latency.Count() < r.Measured.Started {
			continue // failed operations have no recorded latency
		}
		if latencies := r.Latency.Sum().Total(); latencies != r.TimeInFlight {
			return fmt.Sprintf("load %s: operations were in flight for %v, but their latencies add up to %v",
				r.Name, r.TimeInFlight, latencies)
		}
	}
	return ""
}

// checkHistory checks that the write history is exact and self-consistent.
func (c *Checker) checkHistory() string {
	if l := c.History; l.Imprecise+l.Unresolved > 0 {
		return fmt.Sprintf("write history is inexact: %d imprecise replica offsets, %d unresolved acknowledgments",
			l.Imprecise, l.Unresolved)
	}
	for key, lost := range c.History.Lost {
		if writes := c.History.Writes[key]; lost > writes {
			return fmt.Sprintf("key %d lost %d writes, but had only %d", key, lost, writes)
		}
	}
	return ""
}

// checkKeys checks that every missing key has a known cause other than migration.
func (c *Checker) checkKeys() string {
	p := c.locateKeys(new(slots.Set))
	c.finalKeys = &p
	if lost := p.Losses[keyspace.NotLost] + p.Losses[keyspace.Migrated]; lost > 0 {
		return fmt.Sprintf("%d keys are missing although no fault destroyed them", lost)
	}
	return ""
}

// checkPlacement checks that migrations have left every key on the owner of its slot, and no slot open. It exempts
// only the slots whose own migration did not finish or was disturbed, and those passed to [Checker.SlotsEdited].
func (c *Checker) checkPlacement() string {
	if !c.MigratesSlots {
		return ""
	}
	t, exempt := &c.migrations, c.exemptSlots()
	c.Coverage[Placement] = t.moved.Without(exempt).Len() > 0
	if t.failed.Len() > 0 {
		c.Coverage[PlacementAfterFailure] = c.Coverage[Placement]
	}
	p := c.locateKeys(exempt)
	open := c.openSlots().Without(exempt).Len()
	// A failed primary can take keys with it, but does not make another node delete them.
	exempt.AddAll(&t.failed)
	healthy := c.locateKeys(exempt)
	missing := healthy.Missing - healthy.Losses[keyspace.Dropped]
	if c.Behavior.TracksUnclaimedSlots { // Otherwise a stale UPDATE can take a migrated slot back.
		missing += p.Losses[keyspace.Dropped] - p.maybeStale
	}
	if p.Duplicated+p.Stranded+missing+open > 0 {
		return fmt.Sprintf("undisturbed migrations left %d keys duplicated, %d stranded, "+
			"%d missing and %d slots open", p.Duplicated, p.Stranded, missing, open)
	}
	return ""
}

// checkReplicas checks that each replica that has caught up with its primary has the same
// number of keys in every slot.
func (c *Checker) checkReplicas() string {
	for i, n := range c.Nodes {
		if n.PrimaryOf() == slots.None {
			continue
		}
		if slot := node.DivergentSlot(n, c.Nodes[n.PrimaryOf()]); slot < slots.Count {
			return fmt.Sprintf("%s is in sync with its primary, but has different keys in slot %d", c.NodeName(i), slot)
		}
	}
	return ""
}

// checkBusyTime checks that no main thread was busy for longer than the measured interval.
func (c *Checker) checkBusyTime() string {
	for i, n := range c.Nodes {
		if l := n.Usage(); l.Busy > c.Span.To.Sub(c.Span.From) {
			return fmt.Sprintf("%s was busy for %v in a measured interval of %v", c.NodeName(i), l.Busy,
				c.Span.To.Sub(c.Span.From))
		}
	}
	return ""
}
