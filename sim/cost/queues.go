package cost

import (
	"math/bits"
	"time"
)

// QueueCosts holds the CPU costs of blocked clients and of the scripts of queue libraries.
type QueueCosts struct {
	// Block is the cost, for each key, of blocking a client and later unblocking it.
	Block time.Duration

	// When a key becomes ready, Redis walks the clients that are blocked on it. Before
	// 7.2, it stops as soon as a list or sorted set is empty, and pays StreamCheck for each
	// client of a stream. Since 7.2, it pays Lookup for each client, and Reprocess to run
	// the command of a stream's client again.
	StreamCheck, Lookup, Reprocess time.Duration

	// ColdClient is the time lost to cache misses in serving the client that has waited
	// longest, for each doubling of the number of blocked clients.
	ColdClient time.Duration

	// ScriptMillisecond is the simulated duration of a script whose measured time is 1 ms.
	ScriptMillisecond time.Duration
}

// measuredQueueCosts is fitted to the CPU time per job with 1 to 1,000 blocked consumers,
// on Redis 7.0.15 and Valkey 9.1 (internal/run/integration/testdata/blocked.csv).
var measuredQueueCosts = QueueCosts{Block: 500, StreamCheck: 90, Lookup: 35, Reprocess: 1750,
	ColdClient: 600, ScriptMillisecond: time.Millisecond}

// Wake returns the cost of serving a blocked client while other clients remain blocked on
// the same key. reprocesses selects the behavior of Redis 7.2 and later.
func (c *QueueCosts) Wake(others int, stream, reprocesses bool) time.Duration {
	var each time.Duration
	switch {
	case stream && reprocesses:
		each = c.Lookup + c.Reprocess
	case stream:
		each = c.StreamCheck
	case reprocesses:
		each = c.Lookup
	}
	return time.Duration(others)*each + time.Duration(bits.Len(uint(others)))*c.ColdClient
}

// Script returns the cost of a script, given its measured time.
func (c *QueueCosts) Script(measured time.Duration) time.Duration {
	return measured * c.ScriptMillisecond / time.Millisecond
}
