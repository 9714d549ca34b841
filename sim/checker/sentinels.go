package checker

import (
	"fmt"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// checkSentinels checks, long after the last fault, that one server is the primary, the others follow it, and all
// Sentinels know it.
func (c *Checker) checkSentinels() string {
	if len(c.Sentinels) == 0 || !c.Net.Healthy() || c.Sched.Now().Sub(c.lastFault()) < c.sentinelSettling() {
		return ""
	}
	for _, s := range c.Sentinels {
		if !s.Awake() {
			return ""
		}
	}
	for _, n := range c.Nodes {
		if !n.Awake() {
			return ""
		}
	}
	primary := c.SentinelPrimary()
	for i, s := range c.Sentinels {
		if p := s.State().Primary(); p != primary {
			return fmt.Sprintf("sentinel %d takes %s for the primary, others %s", i, c.NodeName(int(p)),
				c.NodeName(int(primary)))
		}
	}
	for id, n := range c.Nodes {
		if of := n.PrimaryOf(); of != primary {
			return fmt.Sprintf("%s follows %s, though %s is the primary", c.NodeName(id), c.NodeName(int(of)),
				c.NodeName(int(primary)))
		}
	}
	return ""
}

// sentinelSettling returns how long it may take until all is well again after the last fault: to
// find the primary down, to fail twice, to promote, and to correct who follows whom.
func (c *Checker) sentinelSettling() time.Duration {
	return 2*c.Settings.Sentinel.DownAfter + 7*c.Settings.Sentinel.FailoverTimeout + 90*time.Second
}

// lastFault returns when something was done to a process or to the network last.
func (c *Checker) lastFault() (last sim.Time) {
	for _, e := range c.Timeline.Events {
		if e.Kind <= wire.EventFork {
			last = max(last, e.At)
		}
	}
	return last
}
