package sim

// A Slab stores values under small integer handles. It reuses freed handles, so it stops
// allocating once it has reached its peak size. The zero value is an empty slab.
//
// Handles start at 0. To use 0 for "none", add a dummy value first and never free it.
type Slab[T any] struct {
	All  []T // indexed by handle; includes freed values
	free []uint32
}

// New returns an unused handle. If the handle was used before, it still holds the old
// value, which lets the caller reuse any memory that the value owns.
func (s *Slab[T]) New() uint32 {
	if last := len(s.free) - 1; last >= 0 {
		handle := s.free[last]
		s.free = s.free[:last]
		return handle
	}
	var zero T
	s.All = append(s.All, zero)
	return uint32(len(s.All) - 1)
}

// Add stores a value and returns its handle.
func (s *Slab[T]) Add(value T) uint32 {
	handle := s.New()
	s.All[handle] = value
	return handle
}

// Free releases a handle for reuse.
func (s *Slab[T]) Free(handle uint32) { s.free = append(s.free, handle) }

// Len returns the number of handles in use.
func (s *Slab[T]) Len() int { return len(s.All) - len(s.free) }
