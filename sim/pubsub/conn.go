package pubsub

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/outbuf"
	"hotslot/sim/slots"
)

const (
	// socketBytes is how much the kernel accepts for a subscriber that does not read:
	// Linux's largest send buffer of 4 MiB (tcp_wmem), less its own overhead. It was
	// measured as 3.75 to 3.84 MiB (internal/run/integration/testdata/pubsub).
	socketBytes = 38 << 20 / 10

	// writableBytes is the level to which a full socket must drain before the kernel
	// reports it as writable again (sk_stream_is_writeable).
	writableBytes = socketBytes * 2 / 3

	// A queue with more than exactEntries entries merges new ones into chunks of
	// chunkBytes. This bounds the simulator's memory when subscribers fall behind.
	exactEntries = 256
	chunkBytes   = 16 << 10
)

// A chunk is one or more consecutive messages in an output buffer.
type chunk struct {
	start    sim.Time // when the messages were published, on average
	bytes    int64    // bytes that have not been written
	messages int32
	slot     slots.Slot // slot of the first message's channel
}

// A messageQueue holds the contents of a subscriber's output buffer.
type messageQueue struct {
	chunks   sim.Ring[chunk]
	messages int64
}

// push appends a message.
func (b *messageQueue) push(start sim.Time, bytes int64, slot slots.Slot) {
	b.messages++
	if b.chunks.Len() > exactEntries {
		if last := b.chunks.At(b.chunks.Tail() - 1); last.bytes < chunkBytes {
			last.messages++
			last.bytes += bytes
			last.start += (start - last.start) / sim.Time(last.messages)
			return
		}
	}
	b.chunks.Push(chunk{start, bytes, 1, slot})
}

// take removes up to limit bytes from the first chunk and returns them. If part of the
// chunk remains, the result has no complete messages.
func (b *messageQueue) take(limit int64) chunk {
	first := b.chunks.First()
	taken := *first
	if taken.bytes > limit {
		taken.bytes, taken.messages = limit, 0
		first.bytes -= limit
	} else {
		b.chunks.Drop()
	}
	b.messages -= int64(taken.messages)
	return taken
}

// A socket holds the bytes that a server has written and its subscriber has not yet read.
type socket struct {
	slow bool
	rate int64 // bytes that a slow subscriber reads per second; 0 if it never reads

	segments   sim.Ring[segment]
	unread     int64
	lastRead   sim.Time // when the subscriber reads the last byte written so far
	writableAt sim.Time // the server does not try to write before this time
}

// A segment is a sequence of bytes that leaves the socket at the given time.
type segment struct {
	readAt sim.Time
	bytes  int64
}

// room returns how many bytes the socket can accept at the given time.
func (s *socket) room(at sim.Time) int64 {
	for s.segments.Len() > 0 && s.segments.First().readAt <= at {
		s.unread -= s.segments.First().bytes
		s.segments.Drop()
	}
	return socketBytes - s.unread
}

// add appends bytes that reach the subscriber's host at the given time, and returns when
// the subscriber has read them. The bytes must fit in the socket.
func (s *socket) add(arrival sim.Time, bytes int64) sim.Time {
	s.lastRead = max(s.lastRead, arrival)
	switch {
	case s.slow && s.rate == 0:
		s.lastRead = sim.Never
	case s.slow:
		s.lastRead = s.lastRead.Add(time.Duration(bytes) * time.Second / time.Duration(s.rate))
	}
	if n := s.segments.Len(); n > exactEntries && s.segments.At(s.segments.Tail()-1).bytes < chunkBytes {
		last := s.segments.At(s.segments.Tail() - 1)
		last.readAt, last.bytes = s.lastRead, last.bytes+bytes
	} else {
		s.segments.Push(segment{s.lastRead, bytes})
	}
	s.unread += bytes
	if s.unread >= socketBytes {
		for i, left := s.segments.Head(), s.unread; left > writableBytes; i++ {
			left -= s.segments.At(i).bytes
			s.writableAt = s.segments.At(i).readAt
		}
	}
	return s.lastRead
}

// A conn is the connection between one subscriber and one node. It implements [outbuf.Conn].
type conn struct {
	outbuf.Buffer
	hub        *Hub
	node       slots.Owner
	group      *group
	subscriber int
	queue      messageQueue
	socket     socket
	accepted   int64 // messages that the server has put in the buffer
}
