package sim

import "fmt"

// A Ref is the handle of a message. A message is written once and travels: from the client to a node, which writes its
// answer on the same message and sends it back.
type Ref uint32

// messages is a slab of messages. They stay where they are, so a pointer to one is good until the message is freed.
type messages[M any] struct {
	chunks [][]M // not pointers to arrays: Go checks those for nil by a load, which misses the cache
	free   []Ref
}

// chunk is how many messages are allocated at a time.
const chunk = 1 << 10

// MessagesMax is how many messages may be under way at once.
const MessagesMax = refMask + 1

// ErrTooManyMessages is what a run panics with when more messages are under way at once than it can number. The demand
// is then far above what the cluster can serve, for a long time.
var ErrTooManyMessages = fmt.Errorf("more than %d messages are under way at once", MessagesMax)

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
	for ref := first + chunk - 1; ref >= first; ref-- {
		l.free = append(l.free, Ref(ref))
	}
}

func (l *messages[M]) at(ref Ref) *M {
	return &l.chunks[ref/chunk][ref%chunk]
}
