package node

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// rdbLoading is a data set that the thread loads: the process's own, after a start, or a snapshot of the primary.
type rdbLoading struct {
	active      bool
	ofPrimary   bool
	flush       bool  // what the node had is freed first
	left, total int64 // bytes
}

// loadPiece is how much is loaded between two calls of processEventsWhileBlocked
// (loading-process-events-interval-bytes).
const loadPiece = 2 << 20

// beginLoad begins to load so many bytes when this cycle is over.
func (mb *member) beginLoad(bytes int64, ofPrimary bool) {
	mb.loading = rdbLoading{active: true, ofPrimary: ofPrimary, flush: ofPrimary, left: bytes, total: bytes}
	mb.refusals.set(loading, true)
}

// rdbLoadProgressCallback serves others while a data set is loaded, and loads the next piece.
func (s *server) rdbLoadProgressCallback(now sim.Time) {
	l, at := &s.loading, now
	if l.flush {
		l.flush = false
		if !s.db.Lazy(s.Replication.ReplicaLazyFlush) {
			at = at.Add(transferTime(s.snapshotBytes(), s.Replication.FlushRate))
		}
		s.loadUntil(now, at)
		return
	}
	if l.ofPrimary {
		s.repl.KeepAlive(at)
		s.carryOutReplication(at)
	}
	at = s.processEventsWhileBlocked(at)
	if l.left == 0 {
		s.loaded(at)
		s.usage.AddBusy(now, at)
		s.usage.AddBackground(&s.usage.Loading, now, at)
		s.pollFrom(at)
		return
	}
	piece := min(l.left, loadPiece)
	l.left -= piece
	s.loadUntil(now, at.Add(transferTime(piece, s.Replication.LoadRate)))
}

// loadUntil keeps the thread busy until an instant, at which it serves others again.
func (h *host) loadUntil(from, at sim.Time) {
	h.usage.AddBusy(from, at)
	h.usage.AddBackground(&h.usage.Loading, from, at)
	h.process.busyUntil = at
	h.wakeAt(at)
}

// unaccepted reports whether a message is about a connection of the cluster bus that is left to the kernel: a process
// that loads its own data accepts none (clusterAcceptHandler). Other nodes find it connected, and silent.
func (mb *member) unaccepted(m *wire.Message) bool {
	if mb.control.state == nil || !mb.loading.active || mb.loading.ofPrimary {
		return false
	}
	return m.Kind == wire.Bus || (m.Kind == wire.Accept || m.Kind == wire.Closed) && m.Flags&wire.OnStream == 0
}

// loaded goes on with what the data set was loaded for: to follow the primary that the snapshot is from, or to be
// what the node was before its restart.
func (mb *member) loaded(at sim.Time) {
	mb.loading.active = false
	mb.refusals.set(loading, false)
	if !mb.loading.ofPrimary {
		mb.happened(at, wire.EventLoaded, mb.loading.total)
	} else {
		from := mb.repl.Adopt()
		mb.db.Expires, mb.db.ListSizes = mb.fullSync.expires, mb.fullSync.lists
		if mb.otherBytes = mb.loading.total; mb.db.Index != nil {
			mb.otherBytes = mb.fullSync.otherBytes
			mb.adoptSnapshot(at, mb.fullSync)
		}
		mb.Observer.Resynced(at, mb.id, from)
		mb.Observer.Applied(mb.id, mb.repl.Offset)
	}
	mb.repl.Loaded(at)
	mb.disk.loaded(mb.repl.Offset, mb.loading.ofPrimary)
	mb.carryOutReplication(at)
}
