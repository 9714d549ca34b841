package node

import (
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim/wire"
)

// A cycle reads so much of the primary's stream, and what has come after it waits as well.
func TestStreamIsReadOncePerTurn(t *testing.T) {
	const sent = 100_000
	p := newPlayer(cast{Replication: schema.Default[Replication](), replicas: 1, until: time.Second,
		version: "redis-7.0"})
	n, most := p.nodes[1], uint64(p.Rules.StreamRead)
	part := wire.Message{Kind: wire.Replicate, Conn: 1, Value: sent, Offset: sent, Work: time.Millisecond}
	next := wire.Message{Kind: wire.Replicate, Conn: 1, Value: 10, Offset: sent + 10}
	for _, m := range []*wire.Message{&part, &next} {
		n.readMessage(0, &entry{m: m})
	}
	if unread := n.unread.all(); n.Offset() != most || len(unread) != 2 || uint64(unread[0].m.Value) != sent-most {
		t.Errorf("%d of %d bytes are read, and %d messages are not; want %d and 2", n.Offset(), sent, len(unread), most)
	}
}
