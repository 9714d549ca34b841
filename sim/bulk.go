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
//
//go:noinline
func (s *Scheduler[M]) PostAll(list []Envelope[M]) {
	for i := range list {
		e := &list[i]
		b, hold := &s.actors[e.To].box, s.actors[e.To].hold
		f, k := &b.fifo, key{uint64(e.At), s.next() | bulk | uint64(e.Ref)}
		switch {
		case f.Len() == 0 || f.full() || uint64(max(e.At, hold)) < s.queue.at(e.To): // the actor may wake earlier by it
			s.post(k, e.To)
		case k.at >= b.end:
			b.append(k)
		default:
			b.overtake(k)
		}
	}
}

// PostQuiet sends messages to an actor that need not wake it before it has lost patience: see Ignore.
func (s *Scheduler[M]) PostQuiet(to ActorID, list []Envelope[M]) {
	a := &s.actors[to]
	quiet, last := &a.box.quiet, Time(0)
	waiting := quiet.Len()
	if waiting > 0 {
		last = Time(quiet.At(quiet.tail - 1).at)
	}
	for i := range list {
		e := &list[i]
		if e.At >= a.patience || e.At < last {
			s.Post(e.At, to, e.Ref)
			continue
		}
		if quiet.full() {
			quiet.grow()
		}
		last = e.At
		quiet.put(key{uint64(e.At), s.next() | uint64(e.Ref)})
	}
	if (waiting == 0 || quiet.Len() > quietMax) && quiet.Len() > waiting && to != s.awake {
		s.reschedule(to)
	}
}
