package serverstats

import (
	"time"

	"hotslot/sim"
)

// Totals holds the counters that INFO reports. They start with the server process, and are
// independent of the measurement window.
type Totals struct {
	Busy        time.Duration // time the main thread was not waiting in the poll
	OffCPU      time.Duration // the part of Busy in which the thread was blocked, throttled or waiting for a core
	OffCPUUntil sim.Time      // end of the latest such period
	IOBusy      time.Duration // total busy time of the I/O threads
	Reads       uint64        // read system calls on client and replication connections
	Writes      uint64        // write system calls, likewise
	Accepts     uint64        // client connections accepted

	BytesIn, BytesOut         int64 // all traffic except the cluster bus
	ReplBytesIn, ReplBytesOut int64 // the replication stream

	Misses, Expired, Evicted uint64 // keys
	FullSyncs, Forks         uint64
	Disconnected             uint64 // clients that exceeded their output buffer limit
	LatestFork               time.Duration
}

// AddOffCPU records that the main thread is busy without using the CPU during [from, to).
func (t *Totals) AddOffCPU(from, to sim.Time) {
	t.OffCPU += to.Sub(from)
	t.OffCPUUntil = max(t.OffCPUUntil, to)
}
