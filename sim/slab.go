package sim

// A Slab holds values by number. It uses freed numbers again, so it stops allocating when it is large enough.
// The zero value is empty. If 0 is to mean "none", add a value first and never free it.
type Slab[T any] struct {
	All  []T // by number; a freed value stays until its number is used again
	free []uint32
}

// New returns an unused number. Its value is zero or the one that was freed, whose memory the caller may keep.
func (s *Slab[T]) New() uint32 {
	if last := len(s.free) - 1; last >= 0 {
		number := s.free[last]
		s.free = s.free[:last]
		return number
	}
	var zero T
	s.All = append(s.All, zero)
	return uint32(len(s.All) - 1)
}

// Add stores a value and returns its number.
func (s *Slab[T]) Add(value T) uint32 {
	number := s.New()
	s.All[number] = value
	return number
}

// Free makes a number available again.
func (s *Slab[T]) Free(number uint32) { s.free = append(s.free, number) }

// Len returns how many numbers are in use.
func (s *Slab[T]) Len() int { return len(s.All) - len(s.free) }
