package checker

import (
	"fmt"
	"math"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Violation is an invariant that did not hold: a fault of the simulator.
type Violation struct {
	Seed uint64
	At   sim.Time
	What string
}

// Error says what was violated, when and with which seed.
func (v *Violation) Error() string {
	return fmt.Sprintf("invariant violated at %v with seed %d: %s", v.At, v.Seed, v.What)
}

// Check holds the run against what must be true after Finish. It returns a *Violation. A run is undisturbed if
// nothing was done to the cluster but to move slots, and all tools that did so have come to their end.
func (c *Checker) Check(undisturbed bool) error {
	for _, check := range []func() string{c.checkOperations, c.checkBreakdown, c.checkLittle, c.checkWork,
		c.checkControl, c.checkSentinels, c.checkHistory, func() string { return c.checkKeys(undisturbed) },
		c.checkReplicas,
		c.checkMemory} {
		if what := check(); what != "" {
			return &Violation{c.Seed, c.Sched.Now(), what}
		}
	}
	return nil
}

// checkOperations checks that every operation that has begun has ended or is under way.
func (c *Checker) checkOperations() string {
	begun, over := uint64(0), uint64(0)
	recorders := append(c.Client.LocalCache.Background(), c.Recorders...)
	messages, underWay := c.left.messages+c.Net.Bus.Queued(), c.Client.Open()
	if c.Proxy != nil { // what the applications ask for is asked for once more by the proxy
		recorders = append(recorders, c.Proxy.Recorders...)
		underWay += c.Caller.Open()
	}
	for _, r := range recorders {
		if r != nil {
			begun += r.Begun
			over += r.Begun - r.InFlight() + r.Late
		}
	}
	switch {
	case begun != over+uint64(underWay):
		return fmt.Sprintf("%d operations began, %d ended, %d are under way", begun, over, underWay)
	case c.Client.Stuck()+c.Caller.Stuck() > 0:
		return fmt.Sprintf("%d operations are under way and nothing will end them", c.Client.Stuck()+c.Caller.Stuck())
	case messages != c.Sched.InUse():
		return fmt.Sprintf("%d messages are in use, %d of them are somewhere", c.Sched.InUse(), messages)
	}
	return ""
}

// checkMemory checks that the used memory of each node is that of its keys and buffers.
func (c *Checker) checkMemory() string {
	for i, n := range c.Nodes {
		if keys, outputs := n.MemoryErrors(); keys != 0 || outputs != 0 {
			return fmt.Sprintf("%s is wrong by %d bytes about its keys, and by %d about its output buffers",
				c.NodeName(i), keys, outputs)
		}
	}
	return ""
}

// checkBreakdown checks that no part of any operation's time is negative.
func (c *Checker) checkBreakdown() string {
	for _, r := range c.Recorders {
		if r.Latency.Min() < 0 {
			return fmt.Sprintf("load %s: an operation spent a negative time somewhere", r.Name)
		}
	}
	return ""
}

// checkLittle checks Little's law: the integral of the operations in flight equals the sum of their latencies,
// except for those in flight at either end.
func (c *Checker) checkLittle() string {
	span := c.Span.To.Sub(c.Span.From).Seconds()
	for _, r := range c.Recorders {
		if r.Measured.Failed != [wire.Verdicts]uint64{} {
			continue // of those that fail, no latency is kept
		}
		present, latencies := float64(r.Present()*span), r.Latency.Sum().Total().Seconds()
		most := float64(float64(r.InFlightFirst())*r.Latency.Max().Seconds()) + float64(float64(r.InFlight())*span)
		if math.Abs(present-latencies) > most+float64(1e-6*latencies)+1e-9 {
			return fmt.Sprintf("load %s: %g s under way, latencies add up to %g s", r.Name, present, latencies)
		}
	}
	return ""
}

// checkHistory checks that the account of writes is exact.
func (c *Checker) checkHistory() string {
	if l := c.History; l.Blurred+l.Unresolved > 0 {
		return fmt.Sprintf("of %d writes it is not known who had them, of %d whether they were acknowledged",
			l.Blurred, l.Unresolved)
	}
	for key, lost := range c.History.Lost {
		if writes := c.History.Writes[key]; lost > writes {
			return fmt.Sprintf("of %d writes to key %d %d are lost", writes, key, lost)
		}
	}
	return ""
}

// checkKeys checks that migration alone loses no key. In an undisturbed run every key must be with the owner of
// its slot.
func (c *Checker) checkKeys(undisturbed bool) string {
	p := c.Places()
	if lost := p.Losses[keyspace.NotLost] + p.Losses[keyspace.GivenAway]; lost > 0 {
		return fmt.Sprintf("%d keys are nowhere, of which no node has lost a copy", lost)
	}
	if p.Doubled+p.Stranded+p.Missing+c.OpenSlots() > 0 && undisturbed && !c.tools.rivals {
		return fmt.Sprintf("nothing but slots has moved, and %d keys are in two places, %d in the wrong one, "+
			"%d in none, and %d slots are open", p.Doubled, p.Stranded, p.Missing, c.OpenSlots())
	}
	return ""
}

// checkReplicas checks that a replica with the offset of its primary has the same keys.
func (c *Checker) checkReplicas() string {
	for i, n := range c.Nodes {
		if n.PrimaryOf() == slots.None {
			continue
		}
		if slot := node.DivergentSlot(n, c.Nodes[n.PrimaryOf()]); slot < slots.Count {
			return fmt.Sprintf("%s is in step with its primary, and has other keys of slot %d", c.NodeName(i), slot)
		}
	}
	return ""
}

// checkWork checks that no thread worked longer than the measured time.
func (c *Checker) checkWork() string {
	for i, n := range c.Nodes {
		if l := n.Usage(); l.Busy > c.Span.To.Sub(c.Span.From) {
			return fmt.Sprintf("%s was busy for %v of %v", c.NodeName(i), l.Busy, c.Span.To.Sub(c.Span.From))
		}
	}
	return ""
}
