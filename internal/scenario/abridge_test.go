package scenario

import (
	"testing"
	"time"

	"hotslot/workloads"
)

// In floating point, 1 - 0.07 is less than 0.93. A share above 1 would fail the whole search.
func TestLeaveOutRareKeepsSharesValid(t *testing.T) {
	var w Workload
	w.Rate = 100
	w.Mix = []workloads.Share{{Command: "get", Share: 0.93}, {Command: "set", Share: 0.07}}
	w.leaveOutRare(time.Second)
	if w.Mix[0].Share != 1 || w.Mix[1].Share != 0 {
		t.Errorf("got the mix %v, want only GET", w.Mix)
	}
}
