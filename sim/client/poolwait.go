package client

import (
	"sort"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A poolWait describes the wait of a command for a pooled connection.
type poolWait struct {
	total time.Duration

	// queued is the part that was spent behind other waiting commands. It leaves out the wait for the first connection
	// to come back: if a node is slow to answer, a command with a connection of its own would wait as long.
	queued time.Duration
	// behind is the workload whose command held up the queue halfway through that part. Like a profiler's sample,
	// it is right on average.
	behind int
}

// A handover is the moment when a pool gives a returned connection to a waiting command.
type handover struct {
	at   sim.Time
	from uint8 // workload that returned the connection
}

// A handoverLog holds the handovers of one pool since its oldest waiter arrived. It affects only the diagnosis.
type handoverLog struct{ sim.Ring[handover] }

// add logs that a command which has waited since the given time now gets a connection from a workload, and describes
// its wait. Commands must be served in order of arrival.
func (l *handoverLog) add(since, now sim.Time, from uint8) poolWait {
	l.Push(handover{now, from})
	for l.First().at < since {
		l.Drop()
	}
	queued := now.Sub(l.First().at)
	halfway := now.Add(-queued / 2)
	i := sort.Search(l.Len(), func(i int) bool { return l.At(l.Head()+uint64(i)).at >= halfway })
	return poolWait{total: now.Sub(since), queued: queued, behind: int(l.At(l.Head() + uint64(i)).from)}
}

// recordWait implements poolUser.
func (c *Client) recordWait(now sim.Time, m *wire.Message, w poolWait) {
	gen := c.generators[m.ID.Workload()]
	if gen == nil {
		return
	}
	for n := range gen.recorder.Tallies.At(now) {
		n.PoolWaitTime += w.total
		n.QueuedBehind[w.behind] += w.queued
	}
}
