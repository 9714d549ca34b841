package migration

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Transfer tracks a MIGRATE command on the source (migrateCommand): the keys sent with
// RESTORE and the target's replies. The main thread is blocked for the whole transfer.
type Transfer struct {
	Keys  []wire.Key // keys sent to the target
	Conn  uint32
	Since sim.Time // when the source started waiting

	cmd            *AdminCommand
	restored       []bool // whether the target accepted each key in Keys
	pendingReplies int    // replies still outstanding
}

// Begin starts waiting for one reply per key on behalf of a MIGRATE command.
func (t *Transfer) Begin(now sim.Time, cmd *AdminCommand) {
	t.cmd, t.Since, t.pendingReplies = cmd, now, len(t.Keys)
	t.restored = slices.Grow(t.restored[:0], t.pendingReplies)[:t.pendingReplies]
	clear(t.restored)
}

// Waiting reports whether a MIGRATE is in progress.
func (t *Transfer) Waiting() bool { return t.cmd != nil }

// Timeout returns how long MIGRATE waits for each reply. The default is one second.
func (t *Transfer) Timeout() time.Duration {
	if t.cmd.Timeout > 0 {
		return t.cmd.Timeout
	}
	return time.Second
}

// HandleReply records a reply to RESTORE and reports whether it was the last one outstanding.
// Only the first error is kept.
func (t *Transfer) HandleReply(m *wire.Message) (last bool) {
	switch a := &t.cmd.Reply; {
	case m.Status == wire.OK:
		t.restored[m.Handle-1] = true
	case a.Status == wire.OK && m.Status == wire.ConnectionError:
		a.Status = wire.IOError
	case a.Status == wire.OK:
		a.Status, a.Remote = m.Status, true
	}
	t.pendingReplies--
	return t.pendingReplies == 0
}

// End finishes the transfer and returns the MIGRATE command, whose reply lists the keys
// that the target accepted. Missing replies are reported as an I/O error unless an earlier
// error occurred.
func (t *Transfer) End() *AdminCommand {
	cmd := t.cmd
	if t.pendingReplies > 0 && cmd.Reply.Status == wire.OK {
		cmd.Reply.Status = wire.IOError
	}
	for i, key := range t.Keys {
		if t.restored[i] {
			cmd.Reply.Keys = append(cmd.Reply.Keys, key)
		}
	}
	t.cmd = nil
	return cmd
}

// ConnCache is the cache of connections that MIGRATE keeps open for reuse
// (migrateGetSocket).
type ConnCache []connection

type connection struct {
	peer     slots.Owner
	conn     uint32
	lastUsed sim.Time
}

// Get returns the cached connection to peer if it was used within the last 10 seconds
// (MIGRATE_SOCKET_CACHE_TTL).
func (c ConnCache) Get(now sim.Time, peer slots.Owner) (conn uint32, ok bool) {
	for _, k := range c {
		if k.peer == peer && now.Sub(k.lastUsed) < 10*time.Second {
			return k.conn, true
		}
	}
	return 0, false
}

// Put caches conn as the connection to peer and resets its idle time.
func (c *ConnCache) Put(now sim.Time, peer slots.Owner, conn uint32) {
	c.Close(peer)
	*c = append(*c, connection{peer, conn, now})
}

// Close removes the connection to peer from the cache.
func (c *ConnCache) Close(peer slots.Owner) {
	*c = slices.DeleteFunc(*c, func(k connection) bool { return k.peer == peer })
}
