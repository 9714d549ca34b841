package proclimit

import (
	"context"
	"errors"
	"runtime"
	"runtime/debug"
	"testing"
	"time"
)

func TestEnforce(t *testing.T) {
	before := debug.SetMemoryLimit(-1)
	for _, b := range []Budget{{Time: time.Millisecond}, {Time: time.Hour, Memory: 1000}} {
		ctx, stop := b.Enforce(t.Context())
		<-ctx.Done()
		stop()
		err, ok := errors.AsType[*ExceededError](context.Cause(ctx))
		if !ok || err.OutOfMemory != (b.Memory > 0) || !errors.Is(err, context.Canceled) {
			t.Errorf("%+v: cause is %v", b, context.Cause(ctx))
		}
		if after := debug.SetMemoryLimit(-1); after != before {
			t.Errorf("%+v: memory limit is %d after stop, want %d", b, after, before)
		}
	}
}

// With a soft limit below the live heap, the collector would run without a pause.
func TestSoftLimitLeavesRoom(t *testing.T) {
	live := make([]byte, 200<<20)
	debug.FreeOSMemory()
	inUse, _ := memoryUse()
	_, stop := Budget{Memory: inUse + inUse/25}.Enforce(t.Context())
	defer stop()
	if soft := debug.SetMemoryLimit(-1); soft <= inUse {
		t.Errorf("the soft limit is %d bytes, with %d in use", soft, inUse)
	}
	runtime.KeepAlive(live)
}

func TestJobs(t *testing.T) {
	for _, tt := range []struct {
		memory, least, most int64
		want                int // 0 means an error
	}{
		{0, 100, 100, 8}, {100, 0, 0, 8}, {1000, 100, 100, 8}, {350, 100, 100, 3}, {99, 100, 100, 0},
		{1000, 100, 400, 2}, {1000, 100, 5000, 1},
	} {
		got, err := Budget{Memory: tt.memory}.Jobs(8, tt.least, tt.most)
		if got != tt.want || (err != nil) != (tt.want == 0) {
			t.Errorf("%+v: got %d, %v", tt, got, err)
		}
	}
}
