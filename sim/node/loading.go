package node

import (
	"hotslot/sim"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// A loader tracks the loading of a snapshot, either from the node's own disk after a
// restart or from its primary.
type loader struct {
	active           bool
	fromPrimary      bool
	needsFlush       bool  // the old data must be freed first
	remaining, total int64 // bytes
}

// loadChunkBytes is how much is loaded between calls to processEventsWhileBlocked
// (loading-process-events-interval-bytes).
const loadChunkBytes = 2 << 20

// ignores reports whether m must wait until loading has finished because it belongs to
// the cluster bus. A process that is loading from its own disk accepts no bus
// connections (clusterAcceptHandler), so other nodes can connect but get no answer.
func (l *loader) ignores(m *wire.Message) bool {
	if !l.active || l.fromPrimary {
		return false
	}
	return m.Kind == wire.MsgBus ||
		(m.Kind == wire.MsgAccept || m.Kind == wire.MsgClosed) && m.Flags&wire.FlagReplicaLink == 0
}

// nextChunk consumes the next chunk of the snapshot and returns its size.
func (l *loader) nextChunk() int64 {
	bytes := min(l.remaining, loadChunkBytes)
	l.remaining -= bytes
	return bytes
}

// startLoading starts to load a snapshot of the given size after the current cycle.
func (n *Node) startLoading(bytes int64, fromPrimary bool) {
	n.loader = loader{active: true, fromPrimary: fromPrimary, needsFlush: fromPrimary, remaining: bytes, total: bytes}
	n.router.set(loadingData, true)
}

// rdbLoadProgressCallback runs one step of loading. The first step of a full sync frees
// the old data. Every other step serves the ready connections and then loads a chunk.
func (n *Node) rdbLoadProgressCallback(now sim.Time) {
	p, l, at := &n.proc, &n.loader, now
	finished := false
	if l.needsFlush {
		l.needsFlush = false
		_, work := n.db.flushCost()
		at = p.free(at, serverstats.Loading, work, n.db.keys.Lazy(n.env.ReplicaLazyFlush))
		if took := at.Sub(now); took >= longBlock {
			p.emit(now, wire.EventBlock, int64(took), wire.BlockedByResync)
		}
	} else {
		if l.fromPrimary {
			n.repl.state.KeepAlive(at)
			n.applyReplication(at)
		}
		at = n.processEventsWhileBlocked(at)
		finished = l.remaining == 0
		if finished {
			n.finishLoading(at)
		} else {
			at = p.spend(at, serverstats.Loading, transferTime(l.nextChunk(), n.env.LoadRate))
		}
	}
	p.usage.AddBusy(now, at)
	if p.cpu != nil {
		p.holdCore(now, at)
		p.delayed = 0
	}
	if finished {
		n.sleep(at)
		return
	}
	p.busyUntil = at
	p.wakeAt(at)
}

// finishLoading installs the loaded data and resumes replication.
func (n *Node) finishLoading(at sim.Time) {
	l, repl := &n.loader, n.repl.state
	l.active = false
	n.router.set(loadingData, false)
	if l.fromPrimary {
		primary := repl.Adopt()
		openSlots := n.db.loadSnapshot()
		if n.env.Behavior.OpenSlotsReplicate && n.bus.state != nil && n.db.keys.Index != nil {
			n.bus.state.AdoptOpenSlots(at, openSlots)
			n.router.clusterChanged()
		}
		n.env.Observer.Resynced(at, n.ID(), primary)
		n.env.Observer.Applied(n.ID(), repl.Offset)
	} else {
		n.proc.emit(at, wire.EventLoaded, l.total, 0)
	}
	repl.Loaded(at)
	n.disk.restartAOF(repl.Offset, l.fromPrimary)
	n.applyReplication(at)
}
