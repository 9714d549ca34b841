// Package proclimit bounds the wall-clock time and memory of the simulator's own
// process, and tunes the Go runtime for large simulations. Nothing here affects
// simulated results.
package proclimit

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"hotslot/internal/text"
)

// pollInterval is how often memory use is compared with the budget.
const pollInterval = 50 * time.Millisecond

// A Budget is the time and memory that a command may use. Zero means no limit.
type Budget struct {
	Time   time.Duration // wall-clock time
	Memory int64         // bytes
}

// An ExceededError reports that a command used up its budget.
//
// It matches [context.Canceled], so that a simulation treats it like an
// interrupt and still reports the runs that finished.
type ExceededError struct {
	Budget      Budget
	OutOfMemory bool // the memory limit was exceeded, rather than the time limit
}

// Error names the limit and the flag that sets it.
func (e *ExceededError) Error() string {
	if e.OutOfMemory {
		return fmt.Sprintf("stopped after exceeding %s of memory (--max-memory). "+
			"Lower the rates, the duration or --jobs, or raise the limit", text.Bytes.Short(float64(e.Budget.Memory)))
	}
	return fmt.Sprintf("stopped after %v (--max-time)", e.Budget.Time)
}

// Is reports whether target is [context.Canceled].
func (e *ExceededError) Is(target error) bool { return target == context.Canceled }

// Enforce returns a context that is canceled when the budget is used up, with an
// [*ExceededError] as its cause. It also sets the runtime's soft memory limit.
// The caller must call stop, which restores that limit.
func (b Budget) Enforce(parent context.Context) (ctx context.Context, stop func()) {
	stopTimer := func() {}
	if b.Time > 0 {
		parent, stopTimer = context.WithTimeoutCause(parent, b.Time, &ExceededError{Budget: b})
	}
	ctx, cancel := context.WithCancelCause(parent)
	previous := debug.SetMemoryLimit(-1)
	var watcher sync.WaitGroup
	if b.Memory > 0 {
		b.setSoftLimit()
		watcher.Go(func() { b.watchMemory(ctx, cancel) })
	}
	return ctx, func() {
		cancel(nil)
		watcher.Wait()
		stopTimer()
		debug.SetMemoryLimit(previous)
	}
}

// watchMemory cancels ctx when the process exceeds b.Memory. It returns when ctx is done.
func (b Budget) watchMemory(ctx context.Context, cancel context.CancelCauseFunc) {
	for tick := time.Tick(pollInterval); ; {
		if inUse, _ := memoryUse(); inUse > b.Memory {
			cancel(&ExceededError{Budget: b, OutOfMemory: true})
		}
		select {
		case <-ctx.Done():
			return
		case <-tick:
			b.setSoftLimit()
		}
	}
}

// setSoftLimit makes the runtime collect harder near b.Memory, so that garbage does not end a command. The soft
// limit stays above what the process needs, because the collector would otherwise run without a pause.
func (b Budget) setSoftLimit() {
	_, needed := memoryUse()
	debug.SetMemoryLimit(max(b.Memory-b.Memory/10, needed+needed/20))
}

// Jobs returns how many runs fit in the budget at once, from 1 up to wanted. Each is certain to need the bytes in
// least, and may need those in most. Jobs returns an error if not even the former fit.
func (b Budget) Jobs(wanted int, least, most int64) (int, error) {
	if b.Memory == 0 || most == 0 {
		return wanted, nil
	}
	if least > b.Memory {
		return 0, fmt.Errorf("one run needs about %s of memory, but the limit is %s (--max-memory)",
			text.Bytes.Short(float64(least)), text.Bytes.Short(float64(b.Memory)))
	}
	return int(min(int64(wanted), max(1, b.Memory/most))), nil
}
