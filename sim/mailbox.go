package sim

// A mailbox holds the messages that are on their way to one actor, in the order in which they are due. Most senders
// write in time order, so a message that is due no earlier than the last one goes to the end of a fifo, which costs
// next to nothing. One that overtakes a few others is put between them. The rest goes to a heap.
type mailbox struct {
	fifo  Ring[key]
	end   uint64    // when the message is due that was added to the fifo last
	late  heap      // messages due before the fifo's last
	quiet Ring[key] // messages that need not wake the actor, in the order in which they are due
}

// push adds the newest message.
func (b *mailbox) push(k key) {
	if b.fifo.full() {
		b.fifo.grow()
	}
	if k.at >= b.end || b.fifo.Len() == 0 {
		b.append(k)
	} else {
		b.overtake(k)
	}
}

// append adds a message to the end of a fifo that is not full.
func (b *mailbox) append(k key) {
	b.fifo.put(k)
	b.end = k.at
}

// overtakenMax is how many messages one overtakes at most without going to the heap.
const overtakenMax = 16

// overtake adds the newest message in the middle of such a fifo, or to the late ones.
func (b *mailbox) overtake(k key) {
	f := &b.fifo
	keys, place, head := f.buf, int(f.tail), int(f.head)
	if f.Len() > overtakenMax && k.at < keys[(place-overtakenMax-1)&(len(keys)-1)].at {
		b.late.push(k)
		return
	}
	for ; place > head && k.at < keys[(place-1)&(len(keys)-1)].at; place-- {
		keys[place&(len(keys)-1)] = keys[(place-1)&(len(keys)-1)]
	}
	keys[place&(len(keys)-1)] = k
	f.tail++
}

// quietMax is how many quiet messages wait for their actor to wake. They are read again before caches lose them.
const quietMax = 64

// firstOf returns the first key of a fifo, or never.
func firstOf(fifo *Ring[key]) key {
	if fifo.Len() == 0 {
		return never
	}
	return *fifo.First()
}

// first returns the key of the message that is due first, or never, quiet ones apart.
func (b *mailbox) first() key {
	k := firstOf(&b.fifo)
	if len(b.late) > 0 && before(b.late[0], k) == 1 {
		k = b.late[0]
	}
	return k
}

// take removes and returns the message that is due first, if it is due at or before now.
func (b *mailbox) take(now Time) (k key, ok bool) {
	k, fifo := b.first(), &b.fifo
	if b.quiet.Len() > 0 && before(*b.quiet.First(), k) == 1 {
		k, fifo = *b.quiet.First(), &b.quiet
	}
	switch {
	case k.at > uint64(now):
		return key{}, false
	case k == b.late.first():
		b.late.pop()
	default:
		fifo.Drop()
	}
	return k, true
}

// each calls f with the key of every message, in no particular order.
func (b *mailbox) each(f func(key)) {
	for n := b.fifo.Head(); n != b.fifo.Tail(); n++ {
		f(*b.fifo.At(n))
	}
	for n := b.quiet.Head(); n != b.quiet.Tail(); n++ {
		f(*b.quiet.At(n))
	}
	for _, k := range b.late {
		f(k)
	}
}
