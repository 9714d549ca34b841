package cluster

import (
	"hotslot/sim/clientstats"
	"hotslot/sim/queue"
)

// newQueues returns the job queues of the workloads, or nil if no workload has consumers.
func (c *Config) newQueues(span clientstats.Span) *queue.Registry {
	r := new(queue.Registry)
	for i := range c.Workloads {
		if g := c.Workloads[i].Queue; g != nil {
			r.Add(g, span)
		}
	}
	if r.Backlogs == nil {
		return nil
	}
	for _, b := range r.Backlogs {
		b.SyncAll(0, c.Keys.Elements)
	}
	return r
}

// backlogs returns the backlogs of all job queues.
func (cl *Cluster) backlogs() []*queue.Backlog {
	if cl.Queues == nil {
		return nil
	}
	return cl.Queues.Backlogs
}
