package sim

import (
	"fmt"
	"math/bits"
)

// A Ref is the handle of a message. A message is written once and travels: from the client to a node, which writes its
// answer on the same message and sends it back.
type Ref uint32

// messages is a slab of messages. They stay where they are, so a pointer to one is good until the message is freed.
type messages[M any] struct {
	chunks [][]M // not pointers to arrays: Go checks those for nil by a load, which misses the cache
	free   []Ref
	sorted int      // so many of the free ones have not been used since sortFree
	marks  []uint64 // scratch: a bit for each message
}

// chunk is how many messages are allocated at a time.
const chunk = 1 << 10

// ErrTooManyMessages is what a run panics with when more messages are under way at once than it can number. The demand
// is then far above what the cluster can serve, for a long time.
var ErrTooManyMessages = fmt.Errorf("more than %d messages are under way at once", refMask)

// new returns a message; what it holds is left over from its last use.
func (l *messages[M]) new() Ref {
	if len(l.free) == 0 {
		l.grow()
	}
	ref := l.free[len(l.free)-1]
	l.free = l.free[:len(l.free)-1]
	return ref
}

// grow adds a chunk of free messages.
func (l *messages[M]) grow() {
	first := len(l.chunks) * chunk
	if first > refMask {
		panic(ErrTooManyMessages)
	}
	l.chunks = append(l.chunks, make([]M, chunk))
	l.marks = append(l.marks, make([]uint64, chunk/64)...)
	for ref := first + chunk - 1; ref >= first; ref-- {
		l.free = append(l.free, Ref(ref))
	}
}

func (l *messages[M]) at(ref Ref) *M {
	return &l.chunks[ref/chunk][ref%chunk]
}

// sortFree arranges that the messages that were freed last are used again in the order of their addresses. The queue of
// a saturated node is in no cache, and the processor fetches ahead only what lies in order.
//
//go:noinline
func (l *messages[M]) sortFree() {
	refs, marks := l.free[l.sorted:], l.marks
	for _, ref := range refs {
		marks[ref/64] |= 1 << (ref % 64)
	}
	for i, left := 0, len(refs); left > 0; i++ {
		for word := marks[i]; word != 0; word &= word - 1 {
			left--
			refs[left] = Ref(64*i + bits.TrailingZeros64(word))
		}
		marks[i] = 0
	}
	l.sorted = len(l.free)
}
