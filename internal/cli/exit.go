package cli

import (
	"context"
	"errors"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/internal/system/outdir"
	"hotslot/result"
	"hotslot/sim/checker"
)

// An exitStatus is a process exit code. Returned as an error, it means that the outcome has
// already been reported to the user, so nothing more is printed.
type exitStatus int

const (
	exitPassed       exitStatus = 0   // every strategy meets the SLO, or misses it as the scenario expects
	exitInternal     exitStatus = 1   // a simulator bug, a run that is too large, or an I/O error
	exitUsage        exitStatus = 2   // a usage error or an invalid scenario
	exitFailed       exitStatus = 3   // a verdict on the SLO is not as expected, or an assertion failed
	exitViolation    exitStatus = 4   // a simulator invariant was violated
	exitInconclusive exitStatus = 6   // nothing failed, but a verdict is inconclusive
	exitInterrupted  exitStatus = 130 // the shell convention for SIGINT
)

func (e exitStatus) Error() string { return e.String() }

// String returns the label for e in the summary of several scenarios.
func (e exitStatus) String() string {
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

// worseStatus returns the more severe of two exit statuses.
func worseStatus(a, b exitStatus) exitStatus {
	order := []exitStatus{
		exitViolation, exitInternal, exitUsage, exitInterrupted, exitFailed, exitInconclusive, exitPassed,
	}
	return order[min(slices.Index(order, a), slices.Index(order, b))]
}

// statusForError returns the exit status for err.
func statusForError(err error) exitStatus {
	var invalid scenario.Errors
	var violation *checker.Violation
	switch {
	case errors.As(err, &violation):
		return exitViolation
	case errors.As(err, &invalid), errors.As(err, new(inputError)), errors.As(err, new(*outdir.ConflictError)),
		errors.Is(err, capacity.ErrNoOperations):
		return exitUsage
	case errors.Is(err, context.Canceled):
		return exitInterrupted
	}
	return exitInternal
}

// statusForResult returns the exit status for r.
func statusForResult(r *result.Result) exitStatus {
	switch {
	case r.Partial:
		return exitInterrupted
	case r.Outcome() == result.Fail:
		return exitFailed
	case r.Outcome() == result.Inconclusive:
		return exitInconclusive
	}
	return exitPassed
}

// statusForChange returns the exit status for the outcome of a comparison.
func statusForChange(s result.Status) exitStatus {
	switch s {
	case result.StatusFailed:
		return exitFailed
	case result.StatusInconclusive:
		return exitInconclusive
	}
	return exitPassed
}
