package collect

import (
	"testing"
	"time"
)

func TestRecoveryTimeIsTheLongestOutage(t *testing.T) {
	outages := []outage{{from: at(1), to: at(3)}, {from: at(10), to: at(18)}, {from: at(30), to: at(33)}}
	if took, recovered := recoveryTime(outages); took != 8*time.Second || !recovered {
		t.Errorf("outages of 2s, 8s and 3s: got %v, %t, want 8s, true", took, recovered)
	}
}
