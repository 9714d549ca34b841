package serverstats

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Usage holds the counters of one node. They cover the measurement window
// unless noted otherwise.
type Usage struct {
	meter     *Meter
	buckets   sim.Buckets
	ioBusy    busyTracker // of the first I/O thread, which stands for all of them
	importing bool        // the current iteration has imported data
	sampler   sampler
	busy      busyTracker

	peakIn, peakOut peakTracker

	Counters
	Windows sim.Tallies[Counters] // Counters itself, and the same for each of Meter.Windows

	Series          []time.Duration // Busy per bucket, from the start of the run
	ReplicaCommands uint64          // commands with keys that the node executed as a replica

	// The remaining fields cover the whole run, including the warm-up.

	CopyOnWriteMax  int64  // peak copy-on-write memory in bytes
	OutputBufferMax int64  // peak total size of the client output buffers in bytes
	BuffersMax      int64  // peak size in bytes of all buffers that count toward maxmemory; 0 if it is not set
	Rejected        uint64 // connections rejected because of maxclients (rejected_connections)

	// LongestImport is the longest event loop iteration that imported keys in a slot migration.
	LongestImport time.Duration

	Total Totals

	ledger ledger // Busy by category; see [Usage.Accounts]
}

// Counters holds what one node has done in one window.
type Counters struct {
	Commands      uint64        // commands executed
	Refusals      uint64        // commands answered with an error or a redirect instead
	BytesIn       int64         // requests and replication data read
	QueryReads    int64         // read system calls on connections from clients
	BytesOut      int64         // bytes written, excluding the cluster bus
	Busy          time.Duration // time the main thread was not waiting in the poll
	IOThreadBusy  time.Duration // total busy time of the I/O threads
	ResidenceTime time.Duration // total time from the arrival of a request to the departure of its reply

	Calls   [wire.NumCommands]CallUsage // executed commands, by type
	Lookups [wire.MaxWorkloads]uint64   // keys that were read, by the workload number in the operation's ID
	Misses  uint64                      // lookups of missing keys (keyspace_misses)

	MissesByCause [wire.NumMissCauses]uint64

	Expirations     CallUsage // one call per expired key
	Evictions       CallUsage // one call per evicted key
	EvictedElements uint64    // elements of evicted lists
	OutOfMemory     uint64    // commands rejected with an OOM error
	Disconnected    uint64    // clients closed for exceeding client-output-buffer-limit

	Bus Bus
}

// A CallUsage sums the executions of one command on one node.
type CallUsage struct {
	Count      uint64
	TotalKeys  uint64        // total number of key arguments
	ReplyBytes int64         // reply bytes, except those written by Redis 8 or Valkey 8 I/O threads
	Work       time.Duration // total execution time
	Longest    time.Duration // execution time of the slowest call
	Key        wire.Key      // key of the slowest call, if it had exactly one
	Keys       uint16        // number of keys in the slowest call
}

// Bus holds the cluster bus counters of one node.
type Bus struct {
	Sent     uint64 // packets sent
	BytesOut int64  // total size of the packets sent
	Connects uint64 // connection attempts to other nodes
	QueueMax int64  // peak bytes left in one link's send queue after an iteration
}

// NewUsage returns zeroed counters for one node.
func (m *Meter) NewUsage() *Usage {
	const idle = 64 // a node that is busy for 1/idle of the time already fills its sample
	u := &Usage{meter: m, buckets: sim.NewBuckets(m.bounds), Series: make([]time.Duration, len(m.bounds)-1),
		sampler: sampler{threshold: max(1, m.To.Sub(m.From)/maxSamples/idle)},
		busy:    busyTracker{shortest: longWork}, ioBusy: busyTracker{shortest: longWork}}
	u.Windows = sim.NewTallies(&u.Counters, sim.Window{From: m.From, To: m.To}, m.Windows)
	return u
}

// AddBusy records that the main thread is busy during [from, to).
func (u *Usage) AddBusy(from, to sim.Time) {
	if u.importing {
		u.importing = false
		u.LongestImport = max(u.LongestImport, to.Sub(from))
	}
	for _, w := range u.Windows {
		w.Counters.Busy += w.Overlap(from, to)
	}
	u.Total.Busy += to.Sub(from)
	u.spread(u.Series, from, to, 1)
	u.busy.add(from, to, u.Commands)
}

// CancelBusy undoes AddBusy for [from, to). Busy time is recorded in advance, so
// it must be canceled if the process is killed or paused.
func (u *Usage) CancelBusy(from, to sim.Time) {
	for _, w := range u.Windows {
		w.Counters.Busy -= w.Overlap(from, to)
	}
	u.Total.Busy -= to.Sub(from)
	u.spread(u.Series, from, to, -1)
	u.busy.cancel(from)
}

// spread adds [from, to), multiplied by sign, to the buckets that it overlaps.
func (u *Usage) spread(series []time.Duration, from, to sim.Time, sign time.Duration) {
	to = min(to, u.meter.To) // The last bucket may extend past the end of the run.
	for i := u.buckets.Index(from); from < to && i < len(series); i++ {
		end := min(to, u.meter.bounds[i+1])
		series[i] += sign * end.Sub(from)
		from = end
	}
}

// AddIOThreadBusy records that the I/O thread with the given index is busy during [from, to).
func (u *Usage) AddIOThreadBusy(thread int, from, to sim.Time) {
	u.Total.IOBusy += to.Sub(from)
	for _, w := range u.Windows {
		w.Counters.IOThreadBusy += w.Overlap(from, to)
	}
	if thread == 0 {
		u.ioBusy.add(from, to, u.Commands)
	}
}

// RecordCommand counts command m, which finished executing at time at.
func (u *Usage) RecordCommand(at sim.Time, m *wire.Message) {
	if u.meter.Measuring(at) {
		u.sampleCommand(at, m)
		if m.Command.HasKeys() {
			u.meter.slots.add(m.Slot, min(m.ExecTime, at.Sub(u.meter.From)))
		}
	} else if at < u.meter.From && m.Command.HasKeys() {
		u.meter.early.add(m.Slot, m.ExecTime)
	}
	isLookup := m.Command.LooksUp()
	for _, w := range u.Windows {
		if w.Contains(at) {
			w.Counters.Commands++
			if isLookup {
				w.Counters.Lookups[m.ID.Workload()] += uint64(m.Keys)
			}
			call := &w.Counters.Calls[m.Command]
			call.add(m.ExecTime, m.Key, m.Keys)
			call.Work -= max(0, m.ExecTime-at.Sub(w.From)) // The command may have started before the window.
		}
	}
}

// ExtendCommand adds extra execution time to a command that is already counted.
// m.ExecTime must include the extra time.
func (u *Usage) ExtendCommand(at sim.Time, m *wire.Message, extra time.Duration) {
	for _, w := range u.Windows {
		if w.Contains(at) {
			call := &w.Counters.Calls[m.Command]
			call.Work += min(extra, at.Sub(w.From))
			call.updateLongest(m.ExecTime, m.Key, m.Keys)
		}
	}
}

// RecordFanOut adds the main-thread time [from, to), spent on sending a published
// message to subscribers, to the execution time of its command and slot.
func (u *Usage) RecordFanOut(from, to sim.Time, command wire.Command, slot slots.Slot) {
	for _, w := range u.Windows {
		w.Counters.Calls[command].Work += w.Overlap(from, to)
	}
	if command.HasKeys() {
		u.meter.slots.usage[slot].Work += u.meter.overlap(from, to)
	}
}

// RecordKeys counts one command against each of its keys.
func (u *Usage) RecordKeys(at sim.Time, keys []wire.KeyRef, primary bool) {
	if !u.meter.Measuring(at) {
		return
	}
	counts := &u.meter.KeyCommands
	if !primary {
		u.ReplicaCommands++
		if u.meter.ReplicaReads == nil {
			u.meter.ReplicaReads = new(NewCounts(len(counts.low)))
		}
		counts = u.meter.ReplicaReads
	}
	for _, k := range keys {
		counts.Add(k.Key)
	}
}

// RecordRejection counts a command that was rejected with the given status.
func (u *Usage) RecordRejection(at sim.Time, status wire.Status) {
	for c := range u.Windows.At(at) {
		c.Refusals++
		if status == wire.OutOfMemory {
			c.OutOfMemory++
		}
	}
}

// RecordMiss counts a lookup of a missing key by the given operation.
func (u *Usage) RecordMiss(at sim.Time, op wire.OpID, why wire.MissCause) {
	u.Total.Misses++
	for c := range u.Windows.At(at) {
		c.Misses++
		c.MissesByCause[why]++
	}
	u.RecordNothingFound(at, op)
}

// RecordNothingFound is the part of [Usage.RecordMiss] that also applies to a pop from a missing key, which Redis does
// not count as a miss.
func (u *Usage) RecordNothingFound(at sim.Time, op wire.OpID) {
	if u.meter.Measuring(at) {
		if s := &u.sampler; s.current && s.samples[len(s.samples)-1].OneKey {
			s.samples[len(s.samples)-1].Missed = true
		}
		u.meter.MissesByWorkload[op.Workload()]++
	}
}

// RecordExpiration counts the deletion of an expired key.
func (u *Usage) RecordExpiration(at sim.Time, key wire.Key, work time.Duration) {
	u.Total.Expired++
	for c := range u.Windows.At(at) {
		c.Expirations.add(work, key, 1)
	}
}

// RecordEviction counts an evicted key and, for a list, its elements.
func (u *Usage) RecordEviction(at sim.Time, key wire.Key, elements uint32, work time.Duration) {
	u.Total.Evicted++
	if u.meter.Measuring(at) {
		if u.meter.Evicted == nil {
			u.meter.Evicted = make([]bool, len(u.meter.KeyCommands.low))
		}
		u.meter.Evicted[key] = true
	}
	for c := range u.Windows.At(at) {
		c.EvictedElements += uint64(elements)
		c.Evictions.add(work, key, 1)
	}
}

// RecordRestore records that a RESTORE took the given time to import a key.
func (u *Usage) RecordRestore(work time.Duration) {
	// A slow RESTORE is reported after AddBusy has already recorded its time.
	u.LongestImport = max(u.LongestImport, work)
	u.MarkImport()
}

// MarkImport notes that the current event loop iteration imports migrated data.
func (u *Usage) MarkImport() { u.importing = true }

// RecordDisconnect counts a client closed for exceeding its output buffer limit.
func (u *Usage) RecordDisconnect(at sim.Time) {
	u.Total.Disconnected++
	for c := range u.Windows.At(at) {
		c.Disconnected++
	}
}

// RecordQueryRead counts one read system call on a client's connection.
func (u *Usage) RecordQueryRead(at sim.Time) {
	for c := range u.Windows.At(at) {
		c.QueryReads++
	}
}

// peakInterval is the time over which [Usage.PeakTraffic] is averaged.
const peakInterval = 100 * time.Millisecond

// A peakTracker finds the most bytes that are transferred in one peakInterval.
type peakTracker struct {
	end         sim.Time // of the current interval
	bytes, most int64
}

func (p *peakTracker) add(at sim.Time, bytes int64) {
	if at >= p.end {
		p.end, p.bytes = at.Add(peakInterval), 0
	}
	p.bytes += bytes
	p.most = max(p.most, p.bytes)
}

// PeakTraffic returns the highest rate at which the node has read or written for 100 ms, in bytes per second.
func (u *Usage) PeakTraffic() float64 {
	return float64(max(u.peakIn.most, u.peakOut.most)) / peakInterval.Seconds()
}

// RecordRead counts bytes read from a connection.
func (u *Usage) RecordRead(at sim.Time, bytes int64) {
	u.Total.BytesIn += bytes
	u.peakIn.add(at, bytes)
	for c := range u.Windows.At(at) {
		c.BytesIn += bytes
	}
}

// RecordWrite counts bytes written to a connection. If they complete a reply,
// stay is the time since its request arrived; otherwise stay is 0.
func (u *Usage) RecordWrite(at sim.Time, bytes int64, stay time.Duration) {
	u.Total.BytesOut += bytes
	u.peakOut.add(at, bytes)
	for c := range u.Windows.At(at) {
		c.BytesOut += bytes
		c.ResidenceTime += stay
	}
}

// RecordReplyBytes attributes reply bytes to a command. RecordWrite counts the same bytes
// in the node's total.
func (u *Usage) RecordReplyBytes(at sim.Time, command wire.Command, bytes int64) {
	for c := range u.Windows.At(at) {
		c.Calls[command].ReplyBytes += bytes
	}
}

// RecordPackets counts sent cluster bus packets with the given total size.
func (u *Usage) RecordPackets(at sim.Time, packets int, bytes int64) {
	for c := range u.Windows.At(at) {
		c.Bus.Sent += uint64(packets)
		c.Bus.BytesOut += bytes
	}
}

// RecordLinkQueue records the size of the longest cluster bus send queue.
func (u *Usage) RecordLinkQueue(at sim.Time, bytes int64) {
	for c := range u.Windows.At(at) {
		c.Bus.QueueMax = max(c.Bus.QueueMax, bytes)
	}
}

// RecordConnect counts an attempt to open a cluster bus link.
func (u *Usage) RecordConnect(at sim.Time) {
	for c := range u.Windows.At(at) {
		c.Bus.Connects++
	}
}

func (c *CallUsage) add(work time.Duration, key wire.Key, keys uint16) {
	c.Count++
	c.TotalKeys += uint64(keys)
	c.Work += work
	c.updateLongest(work, key, keys)
}

func (c *CallUsage) updateLongest(work time.Duration, key wire.Key, keys uint16) {
	if work > c.Longest {
		c.Longest, c.Key, c.Keys = work, key, keys
	}
}
