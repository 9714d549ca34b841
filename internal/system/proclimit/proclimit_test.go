package proclimit

import (
	"context"
	"errors"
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

func TestJobs(t *testing.T) {
	for _, tt := range []struct {
		memory, perRun int64
		want           int // 0 means an error
	}{{0, 100, 8}, {100, 0, 8}, {1000, 100, 8}, {350, 100, 3}, {99, 100, 0}} {
		got, err := Budget{Memory: tt.memory}.Jobs(8, tt.perRun)
		if got != tt.want || (err != nil) != (tt.want == 0) {
			t.Errorf("%+v: got %d, %v", tt, got, err)
		}
	}
}
