package sim

import "testing"

// Prefetch is written in assembly, so a mistake would hang, crash or corrupt memory.
func TestPrefetchHasNoEffect(t *testing.T) {
	Prefetch[[128]byte](nil)
	Prefetch(new(struct{}))

	var got, want [300]byte
	for i := range want {
		got[i], want[i] = byte(i), byte(i)
	}
	for offset := range 100 {
		Prefetch((*[200]byte)(got[offset:]))
	}
	if got != want {
		t.Errorf("Prefetch changed memory to %v", got)
	}
}
