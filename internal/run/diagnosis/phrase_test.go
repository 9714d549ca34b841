package diagnosis

import "testing"

func TestSlotsAreNotRounded(t *testing.T) {
	if got := say("%s", slotCount(4096)).String(); got != "4,096 slots" {
		t.Errorf("got %q", got)
	}
}
