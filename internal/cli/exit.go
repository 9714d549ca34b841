package cli

import (
	"context"
	"errors"
	"slices"

	"hotslot/internal/experiment"
	"hotslot/internal/outdir"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/checker"
)

// An exit is the status that the command ends with. As an error it means that the user has been told all there is, or
// that nothing is wrong (exitPassed).
type exit int

const (
	exitPassed       exit = 0   // all thresholds passed
	exitInternal     exit = 1   // a fault of the simulator, a run too large, a file that cannot be read or written
	exitUsage        exit = 2   // bad usage, or an invalid scenario
	exitFailed       exit = 3   // a threshold failed
	exitViolation    exit = 4   // an invariant of the simulator did not hold
	exitInconclusive exit = 6   // no threshold failed, and some are inconclusive
	exitInterrupted  exit = 130 // by SIGINT, as shells have it
)

// Error implements error.
func (e exit) Error() string { return e.String() }

// String returns the exit as the summary of several files names it.
func (e exit) String() string {
	switch e {
	case exitPassed:
		return "passed"
	case exitUsage:
		return "invalid"
	case exitFailed:
		return "failed"
	case exitViolation:
		return "invariant violated"
	case exitInconclusive:
		return "inconclusive"
	case exitInterrupted:
		return "interrupted"
	}
	return "error"
}

// worse returns the more serious one of two exits.
func worse(a, b exit) exit {
	order := []exit{exitViolation, exitInternal, exitUsage, exitInterrupted, exitFailed, exitInconclusive, exitPassed}
	return order[min(slices.Index(order, a), slices.Index(order, b))]
}

// exitOf returns how an error ends the command.
func exitOf(err error) exit {
	var invalid scenario.Errors
	var violation *checker.Violation
	switch {
	case errors.As(err, &violation):
		return exitViolation
	case errors.As(err, &invalid), errors.As(err, new(misuse)), errors.As(err, new(*outdir.ConflictError)),
		errors.Is(err, experiment.ErrNoOperations):
		return exitUsage
	case errors.Is(err, context.Canceled):
		return exitInterrupted
	}
	return exitInternal
}

// exitOfResult returns how a result ends the command.
func exitOfResult(r *result.Result) exit {
	n := verdicts(r)
	switch {
	case r.Partial:
		return exitInterrupted
	case n[result.Fail] > 0:
		return exitFailed
	case n[result.Inconclusive] > 0:
		return exitInconclusive
	}
	return exitPassed
}

// verdicts counts the thresholds of a result by verdict.
func verdicts(r *result.Result) map[result.Verdict]int {
	n := map[result.Verdict]int{}
	for _, t := range r.Thresholds {
		n[t.Verdict]++
	}
	return n
}
