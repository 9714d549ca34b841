package experiment

import (
	"context"
	"errors"

	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/workloads"
)

// A Session runs a series of related scenarios. They share key tables, which can take longer to build
// than a short run does. A Session is safe for concurrent use.
type Session struct {
	Keys    *workloads.Cache // the shared key tables
	running semaphore
}

// NewSession returns a Session that simulates at most maxRuns runs at a time, however many
// goroutines use it. If maxRuns is 0, only the [Options] of each call limit its runs.
func NewSession(maxRuns int) *Session {
	s := &Session{Keys: workloads.NewCache()}
	if maxRuns > 0 {
		s.running = make(semaphore, maxRuns)
	}
	return s
}

// Run is like the function [Run].
func (session *Session) Run(ctx context.Context, s *scenario.Scenario, opts Options) (*result.Result, error) {
	e := &experiment{scenario: s, options: opts, session: session, overruns: overruns{byStrategy: map[int]*RunError{}}}
	if err := e.prepare(ctx); err != nil {
		return nil, err
	}
	overrun, err := e.runSeeds(ctx)
	if err != nil && !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded) {
		return nil, err
	}
	if len(e.specs) == 0 {
		return nil, overrun
	}
	return e.result(err != nil), errors.Join(err, overrun)
}

// A semaphore limits concurrency to its capacity. A nil semaphore has no limit.
type semaphore chan struct{}

// acquire waits for a free slot and returns the function that releases it.
func (s semaphore) acquire() (release func()) {
	if s == nil {
		return func() {}
	}
	s <- struct{}{}
	return func() { <-s }
}
