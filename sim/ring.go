package sim

// A Ring is a first-in, first-out queue whose members keep the number that they came in with, counted from 0. It grows
// by doubling and never shrinks. The zero value is empty and ready to use.
type Ring[T any] struct {
	buf        []T    // length is a power of two
	head, tail uint64 // numbers of the oldest member and of the next to come
}

// Len returns how many members there are.
func (r *Ring[T]) Len() int { return int(r.tail - r.head) }

// Head returns the number of the oldest member, and Tail that of the next to come.
func (r *Ring[T]) Head() uint64 { return r.head }

// Tail returns the number that the next member gets.
func (r *Ring[T]) Tail() uint64 { return r.tail }

// At returns the member of a number from Head to Tail-1.
func (r *Ring[T]) At(n uint64) *T { return &r.buf[n&uint64(len(r.buf)-1)] }

// First returns the oldest member. The ring must not be empty.
func (r *Ring[T]) First() *T { return r.At(r.head) }

// Front returns the oldest members, as far as they lie in one piece of memory.
func (r *Ring[T]) Front() []T {
	first := r.buf[r.head&uint64(len(r.buf)-1):]
	return first[:min(len(first), r.Len())]
}

// Push adds a member.
func (r *Ring[T]) Push(x T) {
	if r.full() {
		r.grow()
	}
	*r.Next() = x
}

// Grow makes room for n members more.
func (r *Ring[T]) Grow(n int) {
	for r.Len()+n > len(r.buf) {
		r.grow()
	}
}

// Next adds a member for which Grow has made room, to be filled in: it still holds what was there before.
func (r *Ring[T]) Next() *T {
	r.tail++
	return &r.buf[(r.tail-1)&uint64(len(r.buf)-1)]
}

// Drop removes the oldest member. The ring must not be empty.
func (r *Ring[T]) Drop() { r.head++ }

// Skip removes the n oldest members, from 0 to Len.
func (r *Ring[T]) Skip(n int) { r.head += uint64(n) }

func (r *Ring[T]) full() bool { return r.tail-r.head == uint64(len(r.buf)) }

func (r *Ring[T]) grow() {
	bigger := make([]T, max(16, 2*len(r.buf)))
	for n := r.head; n != r.tail; n++ {
		bigger[n&uint64(len(bigger)-1)] = *r.At(n)
	}
	r.buf = bigger
}
