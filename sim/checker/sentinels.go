package checker

import (
	"fmt"
	"time"

	"hotslot/sim"
)

// CheckSentinels checks that all Sentinels agree on the primary and that all other servers
// replicate from it. It applies only if every process is awake and the last fault was long
// ago. It returns the violation, or "" if there is none. Unlike [Checker.Check], it may be
// called in the middle of a run.
func (c *Checker) CheckSentinels() string {
	if len(c.Sentinels) == 0 {
		return ""
	}
	c.Coverage[SentinelAgreement] = false
	if !c.Net.Healthy() || c.Sched.Now().Sub(c.lastFault()) < c.sentinelSettleTime() {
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
	c.Coverage[SentinelAgreement] = true
	primary := c.SentinelPrimary()
	for i, s := range c.Sentinels {
		if p := s.State().Primary(); p != primary {
			return fmt.Sprintf("sentinel %d considers %s the primary, but the latest configuration has %s", i,
				c.NodeName(int(p)),
				c.NodeName(int(primary)))
		}
	}
	for id, n := range c.Nodes {
		if p := n.PrimaryOf(); p != primary {
			return fmt.Sprintf("%s replicates from %s, but the primary is %s", c.NodeName(id), c.NodeName(int(p)),
				c.NodeName(int(primary)))
		}
	}
	return ""
}

// sentinelSettleTime returns how long Sentinels may need to converge after the last fault.
// It allows time to detect the failure, retry the failover twice, promote a replica and
// reconfigure the others.
func (c *Checker) sentinelSettleTime() time.Duration {
	return 2*c.Settings.Sentinel.DownAfter + 7*c.Settings.Sentinel.FailoverTimeout + 90*time.Second
}

// lastFault returns the time of the last process or network fault, including overload.
func (c *Checker) lastFault() sim.Time {
	last := c.lastOverload()
	for _, e := range c.Timeline.Events {
		if e.Kind.IsInjected() {
			last = max(last, e.At)
		}
	}
	return last
}
