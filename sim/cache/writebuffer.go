package cache

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Buffer is how writes wait in the process that makes them. They are acknowledged at
// once, and what waits is lost if the process dies.
type Buffer struct {
	// Every is the interval at which a process sends the sum of its increments of a key (INCR, DECR). It sends a
	// sum sooner after Count increments, unless that is 0.
	Every time.Duration
	Count int
	// Rate is how many queued writes all processes together send in a second; 0: writes are not queued.
	Rate float64
}

// On reports whether writes wait.
func (b *Buffer) On() bool { return b.Every > 0 || b.Rate > 0 }

// A WriteBuffer holds increments that wait in a process, added up by key.
type WriteBuffer struct {
	places table
	all    []Sum
}

// A Sum is the increments of one key that wait.
type Sum struct {
	Key    wire.Key
	Slot   slots.Slot
	Amount uint32   // how many they are
	Since  sim.Time // when the first of them was made
}

// Add adds an increment, and returns the sum: it is good until the next change.
func (s *WriteBuffer) Add(now sim.Time, key wire.Key, slot slots.Slot) *Sum {
	i := s.places.get(key)
	if i == 0 {
		s.all = append(s.all, Sum{Key: key, Slot: slot, Since: now})
		i = uint32(len(s.all))
		s.places.set(key, i)
	}
	x := &s.all[i-1]
	x.Amount++
	return x
}

// Remove takes the sum of a key that has one.
func (s *WriteBuffer) Remove(key wire.Key) Sum {
	i := s.places.get(key)
	sum, last := s.all[i-1], s.all[len(s.all)-1]
	s.all[i-1] = last
	s.places.set(last.Key, i)
	s.all = s.all[:len(s.all)-1]
	s.places.remove(key)
	return sum
}

// Last returns one of the sums, nil if there is none.
func (s *WriteBuffer) Last() *Sum {
	if len(s.all) == 0 {
		return nil
	}
	return &s.all[len(s.all)-1]
}
