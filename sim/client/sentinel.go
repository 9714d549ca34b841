package client

import (
	"cmp"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// This file has what is particular to the clients of Sentinel. Their slot map has one primary, and a refresh asks a
// Sentinel for it. Most of them do so whenever they open a connection. With Config.NotificationDelay, a process keeps
// a connection to each node instead, and refreshes only after a notification, like MasterReplica in Lettuce.

// awaitsNotifications reports whether only a notification makes a client of Sentinel look for a new primary.
func (c *Config) awaitsNotifications() bool { return c.SubscribeToSentinels && c.NotificationDelay > 0 }

// sentinelTriggers returns the triggers of a client of Sentinel, given those of its settings. It adds the errors
// after which the client has to open a new connection.
func (c *Config) sentinelTriggers(triggers RefreshTriggers) RefreshTriggers {
	if c.awaitsNotifications() {
		return make(RefreshTriggers, wire.NumStatuses)
	}
	if !c.Pipelined && !c.Pool.KeepOnTimeout {
		triggers = triggers.always(wire.Timeout)
	}
	return triggers.always(wire.ConnectionError, wire.ClusterDown, wire.ReadOnly)
}

// ReconnectsAfterTimeout reports whether a client of Sentinel looks for the primary when a command gets no reply.
func (c *Config) ReconnectsAfterTimeout() bool {
	timesOut := c.Timeout > 0 || c.Deadline > 0 && !c.Pipelined
	return timesOut && c.refreshTriggers(true).enabled(wire.Timeout)
}

// handlePush handles a Sentinel's +switch-master, or a node closing its
// connections. A process that does not subscribe to the Sentinels notices only
// when its own primary disconnects.
func (r *refresher) handlePush(now sim.Time, m *wire.Message) {
	switch {
	case !r.cfg.SubscribeToSentinels && m.From != r.router.maps[m.Process].onlyPrimary():
	case m.Status != wire.OK:
		r.noteError(now, m.Process, wire.ConnectionError, m.From, 0)
	case r.cfg.awaitsNotifications():
		if s := &r.states[m.Process]; !s.scheduled { // Each Sentinel announces the same failover.
			s.notifiedAt = now
		}
		r.refreshAfterDelay(now, m.Process)
	default:
		r.install(now, m.Process, r.slotMapFrom(m.From))
	}
}

// refreshAfterDelay starts a refresh after Config.NotificationDelay, unless one is already scheduled.
func (r *refresher) refreshAfterDelay(now sim.Time, process uint16) {
	if s := &r.states[process]; !s.scheduled {
		s.scheduled = true
		r.setTimer(now.Add(r.cfg.NotificationDelay), wire.Message{Process: process, Part: notifiedTag})
	}
}

// handleNotified handles the timer that refreshAfterDelay sets.
func (r *refresher) handleNotified(now sim.Time, process uint16) {
	r.states[process].scheduled = false
	if r.states[process].running {
		r.refreshAfterDelay(now, process)
	} else {
		r.startIfIdle(now, process)
	}
}

// connectsToReplicas reports whether a refresh ends by connecting to the replicas that a Sentinel has listed.
func (r *refresher) connectsToReplicas() bool {
	return len(r.sentinels) > 0 && r.cfg.awaitsNotifications()
}

// isHeldUp reports whether a refresh is still waiting for a silent replica. A former primary that hangs is listed as
// one for down-after-milliseconds. The refresh succeeds only after that, or when its connection times out.
func (r *refresher) isHeldUp(now sim.Time, s *refreshState) bool {
	givesUpAt := s.notifiedAt.Add(r.cfg.NotificationDelay + cmp.Or(r.cfg.Timeout, r.cfg.Deadline))
	return r.connectsToReplicas() && s.checkingReplicas && s.round.pending > 0 && now < givesUpAt
}

// onlyPrimary returns the primary in the slot map of a client of Sentinel.
func (m *slotMap) onlyPrimary() sim.ActorID { return sim.ActorID(m.table[0]) }

// followsPrimary reports whether a process reconnects to whichever node the Sentinels name as the primary.
func (c *Client) followsPrimary() bool { return c.shape.Sentinels > 0 && !c.cfg.awaitsNotifications() }

// leavePrimary is called when a process has learned that a node is no longer the primary. Commands that wait for a
// reconnect go to the new one. The others keep waiting, unless Config.CloseStaleConnections is set.
func (c *Client) leavePrimary(now sim.Time, process uint16, former sim.ActorID) {
	isForFormer := func(p *part, node sim.ActorID) bool { return node == former && !p.toReplica }
	if c.cfg.CloseStaleConnections {
		c.pools.failWaiting(now, process, former)
	}
	for k := range c.calls.outstanding(process) {
		for i := range k.parts() {
			if p := &k.parts()[i]; p.reconnecting && isForFormer(p, p.node) && c.followsPrimary() {
				ref, m := c.newMessage(k)
				k.suspend(uint16(i), ref, m).reconnects++
				c.sched.Post(now, c.id, ref)
			}
		}
		if c.cfg.CloseStaleConnections {
			c.failPartsFor(now, k, isForFormer)
		}
	}
}
