package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/system/proclimit"
	"hotslot/internal/text"
)

// addBudget defines the flags that limit time and memory.
func (f flagSet) addBudget(b *proclimit.Budget) {
	f.add("max-time", "stop after this much wall-clock `TIME`, such as 10m", parseInto(&b.Time, schema.ParseDuration))
	f.add("max-memory", "stop if memory use exceeds `SIZE`, such as 4GB (default: 80% of available memory)",
		parseInto(&b.Memory, schema.ParseSize))
}

// addOperations defines the flag that limits the plain runs of a capacity answer.
func (f flagSet) addOperations(n *float64) {
	f.add("max-operations", "simulate at most `N` operations in all runs together, such as 400M "+
		"(default 200M, which takes about ten CPU-minutes)", parseInto(n, parseOperations))
}

// parseOperations parses a count such as "400M".
func parseOperations(s string) (float64, error) {
	n, unit, ok := schema.SplitNumber(s)
	n *= map[string]float64{"": 1, "k": 1e3, "M": 1e6, "G": 1e9}[unit]
	if !ok || n < 1 || n > 1e15 {
		return 0, fmt.Errorf("%q is not a positive number of operations up to 1000000G, such as 400M", s)
	}
	return n, nil
}

// withBudget adds --max-time and --max-memory to cmd and enforces them.
func (m *Main) withBudget(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	flagSet{cmd}.addBudget(&m.budget)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		ctx, stop := m.enforceBudget(cmd.Context(), flagSet{cmd})
		defer stop()
		cmd.SetContext(ctx)
		err := run(cmd, args)
		if errors.Is(err, exitInterrupted) {
			return m.reportStop(ctx, cmd.Name())
		}
		return err
	}
	return cmd
}

// enforceBudget calls [proclimit.Budget.Enforce] for a command that has the flags of addBudget.
func (m *Main) enforceBudget(ctx context.Context, f flagSet) (_ context.Context, stop func()) {
	if !f.has("max-memory") {
		m.budget.Memory = proclimit.DefaultMemory()
	}
	return m.budget.Enforce(ctx)
}

// fitJobs reduces the value of --jobs, which is 0 by default, to the number of runs
// of s that fit in the budget at once. It returns an error if not even one fits.
func fitJobs(b proclimit.Budget, jobs int, s *scenario.Scenario) (int, error) {
	return b.Jobs(cmp.Or(jobs, runtime.GOMAXPROCS(0)), s.EstimateMemory(), s.EstimatePeakMemory())
}

// maxJobs returns a function for [lab.Options.MaxJobs] that is like fitJobs. Unless quiet is set, it also warns,
// once for each title, of an outage that needs much memory.
func (m *Main) maxJobs(title string, quiet bool, jobs int) func(*scenario.Scenario) (int, error) {
	return func(s *scenario.Scenario) (int, error) {
		n, err := fitJobs(m.budget, jobs, s)
		note := s.OutageNote(m.budget.Memory)
		if note == "" || err != nil || quiet {
			return n, err
		}
		_, isRepeat := m.outageNotes.LoadOrStore(title, note)
		if !isRepeat {
			fmt.Fprintf(m.Stderr, "%s: note: %s\n", text.Key(title), note)
		}
		return n, nil
	}
}

// maxSearchJobs is like maxJobs, but lets a trial that does not fit run alone, since the search has begun by then.
func (m *Main) maxSearchJobs(title string, quiet bool, jobs int) func(*scenario.Scenario) (int, error) {
	fit := m.maxJobs(title, quiet, jobs)
	return func(s *scenario.Scenario) (int, error) {
		n, _ := fit(s)
		return max(1, n), nil
	}
}

// reportStop returns the exit status for work that ctx cut short. If the cause was
// --max-time or --max-memory, it says so, prefixed with subject.
func (m *Main) reportStop(ctx context.Context, subject string) exitStatus {
	if exceeded, ok := errors.AsType[*proclimit.ExceededError](context.Cause(ctx)); ok {
		m.warn("%s: %v", subject, exceeded)
	}
	return statusForStop(ctx)
}

// statusForStop returns the exit status for work that ctx cut short.
func statusForStop(ctx context.Context) exitStatus {
	if isOutOfMemory(ctx) {
		return exitInternal
	}
	return exitInterrupted
}

// isOutOfMemory reports whether --max-memory has canceled ctx.
func isOutOfMemory(ctx context.Context) bool {
	exceeded, ok := errors.AsType[*proclimit.ExceededError](context.Cause(ctx))
	return ok && exceeded.OutOfMemory
}

// await returns the result of work that may not heed ctx, such as loading a scenario. If work is still running a
// grace period after ctx is done, await abandons it and returns the error of ctx. The process should then exit soon.
func await[T any](ctx context.Context, grace time.Duration, work func() (T, error)) (T, error) {
	var value T
	var err error
	done := make(chan any, 1) // receives the value of a panic, or nil
	go func() {
		defer func() { done <- recover() }()
		value, err = work()
	}()
	expired := make(chan struct{})
	defer context.AfterFunc(ctx, func() { time.AfterFunc(grace, func() { close(expired) }) })()
	select {
	case p := <-done:
		if p != nil {
			panic(p)
		}
		return value, err
	case <-expired:
		return *new(T), ctx.Err()
	}
}
