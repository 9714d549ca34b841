package integration

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/cluster"
)

// replayScenario returns a scenario that replays a copy of the flash sale's traffic, and the
// path of that copy.
func replayScenario(t *testing.T) (*scenario.Scenario, string) {
	t.Helper()
	data, err := os.ReadFile("../../../scenarios/flash-sale.csv")
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	path := filepath.Join(folder, "sale.csv")
	if err := os.WriteFile(path, data, 0o666); err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Parse(filepath.Join(folder, "a.toml"), []byte(`
seeds    = 2
duration = "100ms"
warmup   = "10ms"
[workload.sale]
kind = "recorded"
file = "sale.csv"
loop = true
[strategy.baseline]
[strategy.cached.client.cache]
entries = 100
[strategy.six.cluster]
primaries = 6
`), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s, path
}

// Concurrent runs read the traffic file independently, and every strategy gets the same
// offered load.
func TestReplayIsTheSameForAllRuns(t *testing.T) {
	s, _ := replayScenario(t)
	one := run(t, s, Options{Jobs: 1})
	for i, all := range run(t, s, Options{Jobs: 8}).Strategies {
		if all.Fingerprint != one.Strategies[i].Fingerprint {
			t.Errorf("%s: the fingerprint differs between 8 jobs and 1", all.Name)
		}
		if all.Offered != one.Strategies[0].Offered {
			t.Errorf("%s is offered %v/s, baseline %v/s", all.Name, all.Offered, one.Strategies[0].Offered)
		}
	}
}

func TestReplayAtTripleSpeed(t *testing.T) {
	tier.Slow(t)
	text, err := os.ReadFile("testdata/replay-at-triple-speed.toml")
	if err != nil {
		t.Fatal(err)
	}
	// A scenario reads only its own directory, so load this one as if it were next to the recording.
	s, err := scenario.Parse("../../../scenarios/replay-at-triple-speed.toml", text, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	wantAssertionsPass(t, s)
}

// If the traffic file changes after the scenario was loaded, the experiment fails with
// a clear error.
func TestReplayFileChanges(t *testing.T) {
	s, path := replayScenario(t)
	if err := os.WriteFile(path, []byte("time,command,key\n1,get,a\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	_, err := experiment.Run(context.Background(), s, Options{})
	if !errors.Is(err, cluster.ErrWorkload) || !strings.Contains(err.Error(), "sale.csv: the file has changed") {
		t.Errorf("got %v", err)
	}
}
