package gossip

import "hotslot/sim"

// Packets is a pool of reference-counted packets shared by all nodes in a run.
type Packets struct{ slab sim.Slab[*Packet] }

// New returns an empty packet with a reference count of one.
func (s *Packets) New() *Packet {
	number := s.slab.New()
	if s.slab.All[number] == nil {
		s.slab.All[number] = new(Packet)
	}
	p := s.At(number)
	entries, forgotten := p.Entries[:0], p.Forgotten[:0]
	*p = Packet{} // a non-zero literal would be built in a temporary and then copied
	p.Number, p.refs, p.Entries, p.Forgotten = number, 1, entries, forgotten
	return p
}

// At returns the packet with the given number.
func (s *Packets) At(number uint32) *Packet { return s.slab.All[number] }

// Share increments p's reference count.
func (s *Packets) Share(p *Packet) { p.refs++ }

// Release decrements p's reference count and returns p to the pool when the count reaches
// zero.
func (s *Packets) Release(p *Packet) {
	p.refs--
	if p.refs == 0 {
		s.slab.Free(p.Number)
	}
}

// InUse returns the number of packets that have not been returned to the pool.
func (s *Packets) InUse() int { return s.slab.Len() }

// Undelivered returns the number of subscribers that are waiting for the pub/sub messages
// in the packets that are in use.
func (s *Packets) Undelivered() (n int64) {
	for _, p := range s.slab.All {
		if p != nil && p.refs > 0 {
			n += int64(max(0, p.Publication.Undelivered))
		}
	}
	return n
}
