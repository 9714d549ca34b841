package sim

// A Bitset is a set of small numbers. The zero value is empty, and it grows as needed.
type Bitset[T ~uint32] []uint64

// Has reports whether a number is in the set.
func (b Bitset[T]) Has(n T) bool { return int(n/64) < len(b) && b[n/64]>>(n%64)&1 != 0 }

// Put adds or removes a number, and reports whether that changed the set.
func (b *Bitset[T]) Put(n T, in bool) bool {
	if b.Has(n) == in {
		return false
	}
	if more := int(n/64) + 1 - len(*b); more > 0 {
		*b = append(*b, make([]uint64, more)...)
	}
	(*b)[n/64] ^= 1 << (n % 64)
	return true
}
