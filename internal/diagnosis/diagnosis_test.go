package diagnosis

import (
	"testing"

	"hotslot/result"
)

// No problem is reported for a strategy that has no operations in the measurement window.
func TestNoOperationsIsNoProblem(t *testing.T) {
	s := result.Strategy{Seeds: 1}
	if p := diagnose(&s, nil).Problems; len(p) > 0 {
		t.Errorf("no operations: got problems %q, want none", p)
	}
	s.Errors.Rate = 1
	if p := diagnose(&s, nil).Problems; len(p) == 0 || p[0] != result.NothingSucceeds {
		t.Errorf("all operations fail: got problems %q, want NothingSucceeds first", p)
	}
}
