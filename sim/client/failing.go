package client

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file implements Config.FailingTimeout, after ClusterClient.process and clusterNode.Failing in go-redis.

// failingNodes holds, by node and process, the time until which reads avoid a node.
type failingNodes map[sim.ActorID][]sim.Time

func (f failingNodes) has(now sim.Time, process uint16, node sim.ActorID) bool {
	until := f[node]
	return until != nil && now < until[process]
}

// suspectsNode reports whether k is a read that has a choice of nodes, and err counts against the chosen one.
func (c *Client) suspectsNode(k call, err wire.Status) bool {
	isUnreachable := err == wire.ConnectionError || err == wire.Timeout || err == wire.PoolExhausted
	return c.cfg.FailingTimeout > 0 && isUnreachable && c.shape.Distribution == slots.HashSlots &&
		c.router.mayUseReplica(new(k.operation()))
}

// noteFailedAttempt marks the node of p as failing if a retry has failed there, even the last.
func (c *Client) noteFailedAttempt(now sim.Time, k call, p *part, err wire.Status) {
	if p.retries == 0 || !c.suspectsNode(k, err) || !c.retries.mayRetry(&k.op, new(part), err) {
		return
	}
	if c.failing[p.node] == nil {
		c.failing[p.node] = make([]sim.Time, c.cfg.Processes)
	}
	c.failing[p.node][k.op.process] = now.Add(c.cfg.FailingTimeout)
}

// avoidFailing reroutes a read from a failing node to another that its policy allows, or else to the primary.
func (c *Client) avoidFailing(m *slotMap, op *operation, slot slots.Slot, p *part) {
	const draws = 20
	for i := range uint16(draws) {
		if m.table[slot] == slots.None || !c.failing.has(c.sched.Now(), op.process, p.node) {
			return
		}
		p.node, p.toReplica = c.router.target(m, op, slot, p.retries+1+i)
	}
	p.node, p.toReplica = sim.ActorID(m.table[slot]), false
}
