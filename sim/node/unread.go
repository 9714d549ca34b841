package node

import (
	"slices"

	"hotslot/sim/wire"
)

// unread is what the primary has sent that its replica has not read yet: a cycle reads from that
// connection once, as from any other (readQueryFromClient), and not at all while a data set is
// loaded. So a replica that serves many clients falls behind.
type unread struct {
	entries []entry // in order, after those that have been read
	read    int
}

// all returns what has not been read.
func (u *unread) all() []entry { return u.entries[u.read:] }

// any reports whether there is something.
func (u *unread) any() bool { return u.read < len(u.entries) }

// push adds what has come last.
func (u *unread) push(e entry) {
	if u.read > len(u.entries)/2 {
		u.entries, u.read = slices.Delete(u.entries, 0, u.read), 0
	}
	u.entries = append(u.entries, e)
}

// putBack makes a message the first one again.
func (u *unread) putBack(e entry) {
	if u.read == 0 {
		u.entries = slices.Insert(u.entries, 0, e)
		return
	}
	u.read--
	u.entries[u.read] = e
}

// readPrimary reads what came from the primary before this cycle: as much as one read takes.
func (mb *member) readPrimary() {
	for room := mb.Rules.StreamRead; room > 0 && mb.unread.any(); mb.unread.read++ {
		e := mb.unread.all()[0]
		mb.ready = append(mb.ready, e)
		if e.m.Kind == wire.Replicate && mb.repl.Hears(e.m.From, e.m.Conn) {
			room -= e.m.Value
		}
	}
}

// leaveUnread leaves a message from the primary unread.
func (nw *networking) leaveUnread(e *entry) {
	nw.unread.push(*e)
	e.m = nil
}
