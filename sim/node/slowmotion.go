package node

import (
	"cmp"
	"math"
	"time"
)

// SlowDown fits the node to an n-th of the load: its core is an n-th as fast, and a cycle of its event loop serves an
// n-th of the connections. Cron and heartbeats do not become rarer with the load, so they keep their cost.
func (c *Config) SlowDown(n float64) {
	c.ReadyMax = int(math.Ceil(float64(c.readyMost()) / n))
	spec, one := &c.Costs, 1.0
	speed := *cmp.Or(spec.Speed, &one) / n
	spec.Speed = nil
	costs, _ := spec.Resolve() // an error shows when the run resolves them
	less := func(d time.Duration) *time.Duration {
		d = time.Duration(float64(d) / n)
		return &d
	}
	spec.Cron, spec.CronNode = less(costs.Cron), less(costs.CronNode)
	spec.BusMessage, spec.BusEntry = less(costs.BusMessage), less(costs.BusEntry)
	spec.Speed = &speed
}
