package sim

import "fmt"

// A Ref is a handle to a message in a Scheduler. Actors pass handles to each other, so
// messages are never copied.
type Ref uint32

// A messagePool allocates messages in chunks. Messages never move, so pointers to them
// stay valid.
type messagePool[M any] struct {
	chunks [][]M // slices, because the nil check on an array pointer would cost a cache miss
	free   []Ref
}

// chunkSize is the number of messages allocated at a time.
const chunkSize = 1 << 10

// MaxMessages is the maximum number of messages in use at one time.
const MaxMessages = refMask + 1

// ErrTooManyMessages is the value that [Scheduler.New] panics with when it runs out of
// handles. This happens when the offered load far exceeds the capacity of the cluster for
// a long time.
var ErrTooManyMessages = fmt.Errorf("more than %d messages are in flight at once", MaxMessages)

// new returns the handle of an unused message, which is not zeroed.
func (p *messagePool[M]) new() Ref {
	if len(p.free) == 0 {
		p.grow()
	}
	ref := p.free[len(p.free)-1]
	p.free = p.free[:len(p.free)-1]
	if n := len(p.free); n > 0 {
		Prefetch(p.at(p.free[n-1]))
	}
	return ref
}

// grow adds a chunk of free messages.
func (p *messagePool[M]) grow() {
	first := len(p.chunks) * chunkSize
	if first > refMask {
		panic(ErrTooManyMessages)
	}
	p.chunks = append(p.chunks, make([]M, chunkSize))
	for ref := first + chunkSize - 1; ref >= first; ref-- {
		p.free = append(p.free, Ref(ref))
	}
}

func (p *messagePool[M]) at(ref Ref) *M {
	return &p.chunks[ref/chunkSize][ref%chunkSize]
}
