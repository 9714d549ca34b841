//go:build amd64 || arm64

package sim

import "unsafe"

// prefetch prefetches every 64-byte cache line that overlaps the size bytes at p.
//
//go:noescape
func prefetch(p unsafe.Pointer, size uintptr)
