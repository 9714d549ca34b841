package sim

import "math/bits"

// A Delivery identifies a posted message and the time at which it is due. Deliveries are
// ordered by time and then by the order of posting, which makes runs deterministic.
type Delivery struct {
	Due   Time
	order uint64 // a sequence number in the high bits and the Ref in the low refBits
}

// An event is either a Delivery or the wake-up of an actor. A wake-up holds an ActorID in
// place of the Ref.
type event = Delivery

const (
	refBits = 24
	refMask = 1<<refBits - 1
)

// never sorts after every real event.
var never = event{Due: Never, order: 1<<64 - 1}

// Ref returns the handle of the message.
func (d Delivery) Ref() Ref { return Ref(d.order & refMask) }

// Before reports whether d is delivered before the other message.
func (d Delivery) Before(other Delivery) bool { return before(d, other) == 1 }

// Compare returns -1 if d is delivered before other, +1 if after, and 0 if they are
// equal.
func (d Delivery) Compare(other Delivery) int { return before(other, d) - before(d, other) }

// before returns 1 if a sorts before b, and 0 otherwise. It is branch-free because the
// result is too random for the CPU to predict.
func before(a, b event) int {
	_, borrow := bits.Sub64(a.order, b.order, 0)
	_, borrow = bits.Sub64(uint64(a.Due), uint64(b.Due), borrow)
	return int(borrow)
}

// An eventHeap is a 4-ary min-heap. The children of element i are 4i+1 to 4i+4.
type eventHeap []event

// first returns the earliest event, or never if the heap is empty.
func (q eventHeap) first() event {
	if len(q) == 0 {
		return never
	}
	return q[0]
}

func (q *eventHeap) push(e event) {
	*q = append(*q, e)
	h := *q
	i := len(h) - 1
	for i > 0 {
		parent := (i - 1) / 4
		if before(e, h[parent]) == 0 {
			break
		}
		h[i] = h[parent]
		i = parent
	}
	h[i] = e
}

// pop removes and returns the earliest event. The heap must not be empty.
func (q *eventHeap) pop() event {
	h := *q
	first, last := h[0], h[len(h)-1]
	h = h[:len(h)-1]
	*q = h
	if len(h) > 0 {
		h.siftDown(last)
	}
	return first
}

// siftDown replaces the root with e and restores the heap order.
func (q eventHeap) siftDown(e event) {
	hole := 0
	for {
		child := q.firstChild(hole)
		if child < 0 || before(q[child], e) == 0 {
			break
		}
		q[hole] = q[child]
		hole = child
	}
	q[hole] = e
}

// firstChild returns the index of the earliest child of i, or -1 if i has no children.
func (q eventHeap) firstChild(i int) int {
	child := 4*i + 1
	if child+3 < len(q) {
		four := q[child : child+4 : child+4]
		left := before(four[1], four[0])
		right := 2 + before(four[3], four[2])
		pick := -before(four[right&3], four[left&3]) // all bits set if the right child is earlier
		return child + (left ^ (left^right)&pick)
	}
	if child >= len(q) {
		return -1
	}
	first := child
	for j := child + 1; j < len(q); j++ {
		if before(q[j], q[first]) == 1 {
			first = j
		}
	}
	return first
}
