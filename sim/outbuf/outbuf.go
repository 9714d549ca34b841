// Package outbuf models the output buffers of a server's clients (networking.c).
//
// Replies, published messages, MONITOR lines and invalidations all follow the same steps. A
// command adds bytes to the connection's [Buffer], where they count toward maxmemory and
// client-output-buffer-limit. The server writes the buffer once at the end of the event loop
// cycle. If bytes remain, it writes again at the start of each cycle in which the socket is
// writable.
//
// A [Conn] knows what the bytes are and who receives them, and [Threads] decides which thread
// pays for each write.
package outbuf

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/replication"
	"hotslot/sim/serverstats"
)

// A Class holds what all connections of one kind have in common.
type Class struct {
	Category serverstats.Category // the account that pays for the writes
	Pushed   bool                 // the output does not answer a request
	Uncapped bool                 // Buffers.MaxWrite does not apply

	// Hard, Soft and SoftTime are client-output-buffer-limit. The sizes are in bytes, and 0
	// means no limit.
	Hard, Soft int64
	SoftTime   time.Duration

	// Clock converts simulated time to the clock that measures SoftTime. It may be nil.
	Clock func(sim.Time) sim.Time
}

// A Conn is the part of a connection that depends on the kind of client.
type Conn interface {
	// Prepare returns how many of the given bytes the socket accepts, and the CPU time of
	// writing them. If it accepts none, it must advance the buffer's WritableAt.
	Prepare(at sim.Time, bytes int64) (accepted int64, work time.Duration)

	// Send hands the first bytes of the buffer to the network. The buffer's size already
	// excludes them. The main thread has spent mainWork on the write.
	Send(at sim.Time, bytes int64, mainWork time.Duration)

	// Close closes the connection because its buffer has exceeded the limit.
	Close(at sim.Time)
}

// Threads runs write system calls.
type Threads interface {
	// Write has one of the threads do the given work for a connection. It returns when the
	// main thread can continue, when the bytes leave (sim.Never if the process is killed
	// first), and the CPU time that the main thread has spent.
	Write(at sim.Time, class *Class, conn uint64, work time.Duration) (next, sent sim.Time, mainWork time.Duration)
}

// A Buffer counts the output of one connection that has not been written yet.
type Buffer struct {
	// WritableAt is the earliest time of the next write. The Conn advances it when its
	// socket is full.
	WritableAt sim.Time

	conn      Conn
	class     *Class
	id        uint64
	bytes     int64
	overSince sim.Time // when the buffer reached the soft limit, or sim.Never
	listed    bool     // the buffer is in Buffers.pending or Buffers.waiting
}

// NewBuffer returns an empty buffer for conn. The ID selects the connection's I/O thread.
func NewBuffer(conn Conn, class *Class, id uint64) Buffer {
	return Buffer{conn: conn, class: class, id: id, overSince: sim.Never}
}

// Bytes returns the number of unwritten bytes.
func (b *Buffer) Bytes() int64 { return b.bytes }

// Class returns the class of the buffer's connection.
func (b *Buffer) Class() *Class { return b.class }

// Buffers holds all of a server's output buffers that are not empty. Set the exported
// fields before use.
type Buffers struct {
	Threads  Threads
	Usage    *serverstats.Usage
	MaxWrite int64 // most bytes in one write (NET_MAX_WRITES_PER_EVENT); must be positive

	// A discarded buffer stays in its list until the next flush.
	pending []*Buffer // to be written at the end of the cycle (clients_pending_write)
	waiting []*Buffer // waiting for a writable socket (those with a write handler)
	bytes   int64
}

// Bytes returns the total size of the buffers.
func (s *Buffers) Bytes() int64 { return s.bytes }

// Pending returns the buffers that FlushPending will write.
func (s *Buffers) Pending() []*Buffer { return s.pending }

// Add appends bytes to b, to be written at the end of the cycle. It closes the connection
// if that takes b over its limit.
func (s *Buffers) Add(at sim.Time, b *Buffer, bytes int64) {
	s.grow(at, b, bytes)
	if !b.listed {
		b.listed, s.pending = true, append(s.pending, b)
	}
}

// AddAndWrite is like Add, but writes at once unless b is already due to be written.
// It returns when the main thread can continue.
func (s *Buffers) AddAndWrite(at sim.Time, b *Buffer, bytes int64) sim.Time {
	s.grow(at, b, bytes)
	if b.listed {
		return at
	}
	return s.write(at, b)
}

func (s *Buffers) grow(at sim.Time, b *Buffer, bytes int64) {
	b.bytes += bytes
	s.bytes += bytes
	s.Usage.OutputBufferMax = max(s.Usage.OutputBufferMax, s.bytes)
	s.enforceLimit(at, b)
}

// Discard empties b.
func (s *Buffers) Discard(b *Buffer) {
	s.bytes -= b.bytes
	b.bytes, b.overSince = 0, sim.Never
}

// Reset forgets all buffers because the process has ended. They must not be used again.
func (s *Buffers) Reset() { s.pending, s.waiting, s.bytes = nil, nil, 0 }

// enforceLimit closes the connection of b if b exceeds its limit
// (closeClientOnOutputBufferLimitReached).
func (s *Buffers) enforceLimit(at sim.Time, b *Buffer) {
	c, clock := b.class, at
	if c.Clock != nil {
		clock = c.Clock(at)
	}
	if replication.ExceedsOutputLimit(clock, b.bytes, &b.overSince, c.Hard, c.Soft, c.SoftTime) {
		b.conn.Close(at)
		s.Discard(b)
	}
}

// EnforceLimits closes the connections that have exceeded their soft limit for too long
// (clientsCron).
func (s *Buffers) EnforceLimits(at sim.Time) {
	for _, b := range s.waiting {
		s.enforceLimit(at, b)
	}
}

// FlushPending writes once to each connection that has new output
// (handleClientsWithPendingWrites). It returns when the main thread can continue.
func (s *Buffers) FlushPending(at sim.Time) sim.Time { return s.flush(at, &s.pending) }

// FlushWritable writes once to each writable connection that has output left over from
// earlier cycles (sendReplyToClient). It returns when the main thread can continue.
func (s *Buffers) FlushWritable(at sim.Time) sim.Time { return s.flush(at, &s.waiting) }

func (s *Buffers) flush(at sim.Time, list *[]*Buffer) sim.Time {
	buffers := *list
	*list = buffers[:0]
	for _, b := range buffers {
		b.listed = false
		at = s.write(at, b)
	}
	return at
}

// write writes as much of b as one system call allows (writeToClient). If bytes remain, b
// waits for its socket to become writable.
func (s *Buffers) write(at sim.Time, b *Buffer) sim.Time {
	var bytes int64
	var work time.Duration
	if b.bytes > 0 && b.WritableAt <= at {
		bytes = b.bytes
		if !b.class.Uncapped {
			bytes = min(bytes, s.MaxWrite)
		}
		bytes, work = b.conn.Prepare(at, bytes)
	}
	if bytes > 0 {
		var sent sim.Time
		at, sent, work = s.Threads.Write(at, b.class, b.id, work)
		b.WritableAt = sent
		if sent != sim.Never { // A connection has one write in progress at a time.
			b.bytes -= bytes
			s.bytes -= bytes
			b.conn.Send(sent, bytes, work)
		}
	}
	if b.bytes > 0 {
		b.listed, s.waiting = true, append(s.waiting, b)
	}
	return at
}

// NextWritable returns the earliest time at which FlushWritable has something to write, or
// sim.Never if there is no such time. The result may be in the past.
func (s *Buffers) NextWritable() sim.Time {
	first := sim.Never
	for _, b := range s.waiting {
		if b.bytes > 0 {
			first = min(first, b.WritableAt)
		}
	}
	return first
}

// AccountingError returns the difference in bytes between the running total and a recount.
// A nonzero result is a bug in the simulator.
func (s *Buffers) AccountingError() int64 {
	diff := s.bytes
	for _, list := range [...][]*Buffer{s.pending, s.waiting} {
		for _, b := range list {
			diff -= b.bytes
		}
	}
	return diff
}
