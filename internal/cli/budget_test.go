package cli

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

func TestMaxTimeCoversLoading(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { w.Close(); r.Close() })
	endless := fmt.Sprint("/dev/fd/", r.Fd())
	if _, err := os.Stat(endless); err != nil {
		t.Skip(err)
	}
	for _, command := range []string{"run", "check", "advise", "capacity", "review", "compare hot-counter"} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			got := call(append(strings.Fields(command), endless, "--max-time", "10ms")...)
			if got.status != int(exitInterrupted) {
				t.Errorf("got %+v, want status %d", got, exitInterrupted)
			}
			contains(t, "the error", got.err, "--max-time")
		})
	}
}

// The cases of an unknown input run after the scenario itself, and can change its answer.
func TestStopBeforeCasesDoesNotPass(t *testing.T) {
	t.Parallel()
	file := write(t, t.TempDir(), "a.toml", healthy, `[[basis.inputs]]
name = "keys"
basis = "unknown"
cases = [{ name = "few" }, { name = "many", set = ["workload.w.count=1000"] }]
`)
	ctx, cancel := context.WithCancel(t.Context())
	m := newMain()
	m.Simulate = func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		defer cancel()
		return experiment.Run(ctx, s, o)
	}
	if got := m.call(ctx, "run", file); got.status != int(exitInterrupted) {
		t.Errorf("got %+v, want status %d", got, exitInterrupted)
	}
}
