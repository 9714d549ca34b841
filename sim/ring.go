package sim

// A Ring is a FIFO queue backed by a ring buffer. Elements are numbered from 0 in the
// order they are pushed, and keep their numbers when older ones are removed. The buffer
// doubles when full and never shrinks. The zero value is an empty queue.
type Ring[T any] struct {
	buf        []T // the length is a power of two
	head, tail uint64
}

// Len returns the number of elements.
func (r *Ring[T]) Len() int { return int(r.tail - r.head) }

// Head returns the sequence number of the oldest element.
func (r *Ring[T]) Head() uint64 { return r.head }

// Tail returns the sequence number that the next element pushed will have.
func (r *Ring[T]) Tail() uint64 { return r.tail }

// At returns the element with sequence number n, which must be in the range [Head, Tail).
func (r *Ring[T]) At(n uint64) *T { return &r.buf[n&uint64(len(r.buf)-1)] }

// First returns the oldest element. The ring must not be empty.
func (r *Ring[T]) First() *T { return r.At(r.head) }

// contiguous returns the oldest elements, up to the point where the buffer wraps around.
func (r *Ring[T]) contiguous() []T {
	first := r.buf[r.head&uint64(len(r.buf)-1):]
	return first[:min(len(first), r.Len())]
}

// Push appends x.
func (r *Ring[T]) Push(x T) {
	if r.full() {
		r.grow()
	}
	*r.Next() = x
}

// Grow ensures that there is space for n more elements.
func (r *Ring[T]) Grow(n int) {
	for r.Len()+n > len(r.buf) {
		r.grow()
	}
}

// Next appends an element without zeroing it and returns it for the caller to fill in.
// The caller must have reserved space with Grow.
func (r *Ring[T]) Next() *T {
	r.tail++
	return &r.buf[(r.tail-1)&uint64(len(r.buf)-1)]
}

// Drop removes the oldest element. The ring must not be empty.
func (r *Ring[T]) Drop() { r.head++ }

// Skip removes the n oldest elements. The ring must have at least that many.
func (r *Ring[T]) Skip(n int) { r.head += uint64(n) }

func (r *Ring[T]) full() bool { return r.tail-r.head == uint64(len(r.buf)) }

func (r *Ring[T]) grow() {
	bigger := make([]T, max(16, 2*len(r.buf)))
	for n := r.head; n != r.tail; n++ {
		bigger[n&uint64(len(bigger)-1)] = *r.At(n)
	}
	r.buf = bigger
}
