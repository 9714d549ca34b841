package sim

import (
	"testing"
	"time"
)

func TestTime(t *testing.T) {
	at := Time(0).Add(time.Millisecond).Add(250 * time.Microsecond)
	if at.String() != "1.25ms" || at.Sub(Time(time.Millisecond)) != 250*time.Microsecond {
		t.Errorf("%v, %v after 1 ms", at, at.Sub(Time(time.Millisecond)))
	}
}
