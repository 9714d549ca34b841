package sim

// A mailbox holds the messages that are on their way to one actor, in the order in which they are due. Most senders
// write in time order, so a message that is due no earlier than the last one goes to the end of a fifo, which costs
// next to nothing. One that overtakes a few others is put between them. The rest goes to a heap.
type mailbox struct {
	fifo Ring[key]
	late heap // messages that overtake too many of the fifo
}

// overtakenMax is how many messages one overtakes at most without going to the heap.
const overtakenMax = 16

// push adds the newest message.
func (b *mailbox) push(k key) {
	f := &b.fifo
	if f.full() {
		f.grow()
	}
	switch {
	case b.behindOthers(k):
		b.insert(k)
	case f.Len() > overtakenMax:
		b.late.push(k)
	default: // it is the first
		f.head-- // which may wrap around: only differences and remainders count
		*f.First() = k
	}
}

// behindOthers reports whether the newest message has a place in the fifo that is neither the first, nor far from the
// last.
func (b *mailbox) behindOthers(k key) bool {
	f := &b.fifo
	return f.tail != f.head && k.Due >= f.At(f.tail-min(f.tail-f.head, overtakenMax+1)).Due
}

// insert adds such a message to a fifo that is not full.
func (b *mailbox) insert(k key) {
	keys, place := b.fifo.buf, int(b.fifo.tail)
	b.fifo.tail++
	for mask := len(keys) - 1; ; place-- {
		other := keys[(place-1)&mask]
		if k.Due >= other.Due {
			keys[place&mask] = k
			return
		}
		keys[place&mask] = other
	}
}

// first returns the key of the message that is due first, or never.
func (b *mailbox) first() key {
	k := never
	if b.fifo.Len() > 0 {
		k = *b.fifo.First()
	}
	if len(b.late) > 0 && before(b.late[0], k) == 1 {
		k = b.late[0]
	}
	return k
}

// take removes and returns the message that is due first, if it is due at or before now.
func (b *mailbox) take(now Time) (k key, ok bool) {
	switch k = b.first(); {
	case k.Due > now || k == never:
		return key{}, false
	case k == b.late.first():
		b.late.pop()
	default:
		b.fifo.Drop()
	}
	return k, true
}

// each calls f with the key of every message, in no particular order.
func (b *mailbox) each(f func(key)) {
	for n := b.fifo.Head(); n != b.fifo.Tail(); n++ {
		f(*b.fifo.At(n))
	}
	for _, k := range b.late {
		f(k)
	}
}
