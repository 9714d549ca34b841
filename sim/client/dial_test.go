package client

import "testing"

// A connection attempt gets the same ID, and thus the same random draws, regardless of
// the activity of other pools.
func TestAttemptIDsAreIndependent(t *testing.T) {
	var quiet, busy dialer
	busy.nextAttemptID(0, 1)
	busy.nextAttemptID(1, 0)
	first := quiet.nextAttemptID(1, 1)
	if got := busy.nextAttemptID(1, 1); got != first {
		t.Errorf("after attempts in other pools, the first ID is %d, want %d", got, first)
	}
	if quiet.nextAttemptID(1, 1) == first {
		t.Error("the second attempt has the same ID as the first")
	}
}
