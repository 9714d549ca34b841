// Package stable sorts short lists outside the hot path. Equal elements keep their order.
//
// Package slices compiles its whole algorithm for each type of element in each package, and a fresh clone waits for
// that. These functions share the one of package sort, but they allocate.
package stable

import (
	"cmp"
	"sort"
)

// Sort sorts a list by a comparison, as slices.SortStableFunc does.
func Sort[T any](list []T, compare func(a, b T) int) {
	sort.SliceStable(list, func(i, j int) bool { return compare(list[i], list[j]) < 0 })
}

// SortBy sorts a list by a key, in ascending order.
func SortBy[T any, K cmp.Ordered](list []T, key func(T) K) {
	sort.SliceStable(list, func(i, j int) bool { return cmp.Less(key(list[i]), key(list[j])) })
}
