package node

import (
	"testing"
	"time"

	"hotslot/sim"
)

// The first two sizes were measured on Redis 7.0.15 with CLIENT INFO.
func TestQueryBuffer(t *testing.T) {
	var b queryBuffer
	var now sim.Time
	for _, read := range []struct {
		name          string
		after         time.Duration
		partial, want int64
	}{
		{"first read", 0, 0, 16384},
		{"second read", time.Millisecond, 0, 20474},
		{"after an incomplete request", time.Second, 100, 20374},
		{"after a long incomplete request", time.Second, 10000, 57338 - 10000},
		{"after the connection was idle", 3 * time.Second, 0, 16384},
	} {
		now = now.Add(read.after)
		if got := b.beginRead(now, read.partial); got != read.want {
			t.Errorf("%s: got %d bytes, want %d", read.name, got, read.want)
		}
		b.filled(now)
	}
}
