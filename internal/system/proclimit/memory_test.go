package proclimit

import "testing"

// Mapped memory counts against ulimit -v even if it is not in use.
func TestUlimitHeadroom(t *testing.T) {
	const status = "VmSize:\t 1000 kB\nVmData:\t 500 kB\n"
	for limits, want := range map[string]int64{
		"": 0,
		"Max data size unlimited unlimited bytes\nMax address space unlimited unlimited bytes\n": 0,
		"Max data size unlimited unlimited bytes\nMax address space 9024000 unlimited bytes\n":   4_000_000,
		"Max data size 6512000 unlimited bytes\nMax address space 9024000 unlimited bytes\n":     3_000_000,
	} {
		if got := ulimitHeadroom(limits, status); got != want {
			t.Errorf("%q: got %d, want %d", limits, got, want)
		}
	}
}
