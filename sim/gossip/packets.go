package gossip

import "hotslot/sim"

// Packets are the packets of a run. Released ones are used again.
type Packets struct{ slab sim.Slab[*Packet] }

// New returns an empty packet for one receiver.
func (s *Packets) New() *Packet {
	number := s.slab.New()
	if s.slab.All[number] == nil {
		s.slab.All[number] = new(Packet)
	}
	p := s.At(number)
	entries, forgotten := p.Entries[:0], p.Forgotten[:0]
	*p = Packet{} // a literal with values would be put together elsewhere and copied
	p.Number, p.refs, p.Entries, p.Forgotten = number, 1, entries, forgotten
	return p
}

// At returns the packet of a number.
func (s *Packets) At(number uint32) *Packet { return s.slab.All[number] }

// Share adds a receiver to a packet.
func (s *Packets) Share(p *Packet) { p.refs++ }

// Release removes a receiver from a packet.
func (s *Packets) Release(p *Packet) {
	if p.refs--; p.refs == 0 {
		s.slab.Free(p.Number)
	}
}

// InUse returns how many packets have receivers left.
func (s *Packets) InUse() int { return s.slab.Len() }
