package client

import "hotslot/sim"

// arrivals is the actor that begins the operations of all open loads, in the order in which they are due.
//
// It looks ahead. What a process knows when an operation is due, it knows already, unless
// something reaches the client before: so that operation can begin now, with the instant at
// which it is due written on it, and no event is spent on it.
type arrivals struct {
	client     *Client
	id         sim.ActorID
	generators []*generator
}

// add starts an open load.
func (a *arrivals) add(g *generator) {
	a.generators = append(a.generators, g)
	g.next = g.Arrivals.Next()
	first, _ := a.first()
	a.sleep(first.next)
}

// first returns the load whose next operation is due first, and when that of another one is.
func (a *arrivals) first() (first *generator, others sim.Time) {
	first, others = a.generators[0], sim.Never
	for _, g := range a.generators[1:] {
		if g.next < first.next {
			first, g = g, first
		}
		others = min(others, g.next)
	}
	return first, others
}

// Wake begins what is due, and what can be begun with it.
func (a *arrivals) Wake(now sim.Time) {
	for {
		horizon := a.client.horizon(now)
		g, others := a.first()
		for g.next <= horizon {
			for until := min(horizon, others); g.next <= until; g.next = g.Arrivals.Next() {
				n := g.begun
				g.begun++
				a.client.begin(g.next, g, n, g.processOf(n))
			}
			g, others = a.first()
		}
		if horizon > now || !a.client.sched.Ahead(g.next) {
			a.sleep(g.next)
			return
		}
		now = g.next
	}
}

// sleep sets the alarm for the next operation.
func (a *arrivals) sleep(until sim.Time) {
	if until != sim.Never {
		a.client.sched.SetAlarm(a.id, until)
	}
}

// horizon returns up to when nothing can change what processes know, nor how what they send travels: what nodes send
// from now on arrives later. It is now where operations have to do with each other before they reach a node.
func (c *Client) horizon(now sim.Time) sim.Time {
	if !c.direct() {
		return now
	}
	return max(now, min(c.net.Horizon(now), c.sched.Due(c.id)-1))
}

// direct reports whether whatever processes send leaves at once, and nothing is remembered of it
// that others would find.
func (c *Client) direct() bool {
	return c.bare && !c.pipelines && !c.keepsCalls && c.LocalCache == nil && c.Samplers == nil && c.relay == nil
}
