package sim

// A Bitset is a set of small integers that grows as needed. The zero value is an empty
// set.
type Bitset[T ~uint32] []uint64

// Has reports whether n is in the set.
func (b Bitset[T]) Has(n T) bool { return int(n/64) < len(b) && b[n/64]>>(n%64)&1 != 0 }

// Put adds or removes n, so that its membership in the set matches the boolean
// argument. It reports whether the set changed.
func (b *Bitset[T]) Put(n T, in bool) bool {
	if b.Has(n) == in {
		return false
	}
	if missing := int(n/64) + 1 - len(*b); missing > 0 {
		*b = append(*b, make([]uint64, missing)...)
	}
	(*b)[n/64] ^= 1 << (n % 64)
	return true
}
