package pubsub

import (
	"testing"
	"time"

	"hotslot/sim"
)

// A long output buffer merges messages, but returns every byte and message exactly once.
func TestOutputBuffer(t *testing.T) {
	const messages, size = 100_000, 100
	var b messageQueue
	for i := range messages {
		b.push(sim.Time(i), size, 0)
	}
	if n := b.chunks.Len(); n > 1000 {
		t.Errorf("%d chunks, want at most 1000", n)
	}
	var gotBytes, gotMessages int64
	for b.chunks.Len() > 0 {
		part := b.take(70)
		gotBytes, gotMessages = gotBytes+part.bytes, gotMessages+int64(part.messages)
	}
	if gotBytes != messages*size || gotMessages != messages || b.messages != 0 {
		t.Errorf("took %d messages of %d bytes and left %d", gotMessages, gotBytes, b.messages)
	}
}

// A full socket becomes writable once its subscriber has read a third of it.
func TestSocket(t *testing.T) {
	for _, c := range []struct {
		rate     int64
		from, to sim.Time
	}{
		{socketBytes, sim.Time(330 * time.Millisecond), sim.Time(360 * time.Millisecond)},
		{0, sim.Never, sim.Never},
	} {
		s := socket{slow: true, rate: c.rate}
		for s.room(0) > 0 {
			s.add(0, min(s.room(0), 1000))
		}
		if s.writableAt < c.from || s.writableAt > c.to {
			t.Errorf("rate %d: writable at %v, want %v to %v", c.rate, s.writableAt, c.from, c.to)
		}
		if c.rate > 0 && s.room(s.writableAt) < socketBytes/3 {
			t.Errorf("rate %d: room for only %d bytes when writable", c.rate, s.room(s.writableAt))
		}
	}
}
