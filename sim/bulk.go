package sim

// These functions do one step for many messages, before the next step begins. Such short loops keep their
// state in registers, and wait for the memory of many messages at once. Those that call other functions are marked
// noinline: by the build's profile the compiler inlines what a hot function calls, but only one level deep.

// An Envelope is one of several messages that are sent together.
type Envelope[M any] struct {
	At  Time // when it is due
	M   *M
	Ref Ref
	To  ActorID
}

// NewAll puts a new message, all zero, into each envelope.
func (s *Scheduler[M]) NewAll(list []Envelope[M]) {
	l := &s.messages
	for len(l.free) < len(list) {
		l.grow()
	}
	if len(l.free) > l.sorted+2*chunk {
		l.sortFree()
	}
	rest := len(l.free) - len(list)
	refs, chunks := l.free[rest:], l.chunks
	for i := range list {
		ref := refs[len(refs)-1-i]
		m := &chunks[ref/chunk][ref%chunk]
		var zero M
		*m = zero
		list[i].M, list[i].Ref = m, ref
	}
	l.free, l.sorted = l.free[:rest], min(l.sorted, rest)
}

// FreeAll gives up the messages of some envelopes.
func (s *Scheduler[M]) FreeAll(list []Envelope[M]) {
	free := s.messages.free
	for i := range list {
		free = append(free, list[i].Ref)
	}
	s.messages.free = free
}

// PostAll does what Post does for each envelope, in their order. They are delivered as Bulk.
func (s *Scheduler[M]) PostAll(list []Envelope[M]) {
	for list = s.postBehind(list); len(list) > 0; list = s.postBehind(list[1:]) {
		s.post(key{list[0].At, s.next() | bulk | uint64(list[0].Ref)}, list[0].To)
	}
}

// postBehind posts messages while they are due after others, and so wake nobody earlier. It returns the rest.
//
//go:noinline
func (s *Scheduler[M]) postBehind(list []Envelope[M]) []Envelope[M] {
	actors := s.actors
	for i := range list {
		e := &list[i]
		b, k := &actors[e.To].box, key{Due: e.At}
		if b.fifo.full() || !b.behindOthers(k) {
			return list[i:]
		}
		k.order = s.next() | bulk | uint64(e.Ref)
		b.insert(k)
	}
	return nil
}
