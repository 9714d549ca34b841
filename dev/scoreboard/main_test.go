package main

import (
	"strings"
	"testing"
)

func TestRun(t *testing.T) {
	for _, test := range []struct {
		args   string
		status int
		want   string
	}{
		{"-kind hash-tag -seeds 1 -check cure", 0, "all faults"},
		{"-kind hash-tag -print", 0, "# Culprit: tag "},
		{"-kind gremlins", 2, "see -help"},
		{"-seeds 0", 2, "at least 1"},
		{"-help", 0, "warm-keys"},
	} {
		var out strings.Builder
		status := run(t.Context(), strings.Fields(test.args), &out, &out)
		if status != test.status || !strings.Contains(out.String(), test.want) {
			t.Errorf("%s: got exit status %d and\n%s\nwant %d and %q", test.args, status, &out, test.status, test.want)
		}
	}
}
