package wire

import "hotslot/sim"

// A Queue is a FIFO list of messages, linked through their Next fields. A message can be
// in only one queue at a time. The zero value is an empty queue.
type Queue struct {
	First, last sim.Ref
	Length      int
}

// Empty reports whether the queue has no messages.
func (q *Queue) Empty() bool { return q.Length == 0 }

// Push appends a message.
func (q *Queue) Push(s *sim.Scheduler[Message], ref sim.Ref) {
	if q.Length == 0 {
		q.First = ref
	} else {
		s.At(q.last).Next = ref
	}
	q.last = ref
	q.Length++
}

// Pop removes and returns the first message. The queue must not be empty.
func (q *Queue) Pop(s *sim.Scheduler[Message]) sim.Ref {
	ref := q.First
	q.First = s.At(ref).Next
	q.Length--
	return ref
}

// Each calls f for each message in order. It is safe for f to free or requeue the
// message.
func (q *Queue) Each(s *sim.Scheduler[Message], f func(sim.Ref)) {
	ref := q.First
	for range q.Length {
		next := s.At(ref).Next
		f(ref)
		ref = next
	}
}
