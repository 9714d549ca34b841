package cli

import (
	"encoding/json"
	"fmt"
	"testing"
)

func TestCapacity(t *testing.T) {
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	got := call("capacity", file, "--strategy", "baseline", "--slo", "p99 < 2ms", "--quiet")
	contains(t, "capacity", got.out, "CARRIES", "LIMITS       p99 < 2ms, errors.rate < 0.1%, overloaded == 0", "baseline", "page:view:count")
	if again := call("capacity", file, "--strategy", "baseline", "--slo", "p99 < 2ms", "--quiet", "--jobs", "1"); again != got {
		t.Errorf("got %+v, and with one core %+v", got, again)
	}
	got = call("capacity", file, "--strategy", "baseline", "--quiet", "--set", "cluster.primaries=4", "--format", "json")
	var found struct {
		Shown      string
		Strategies []struct{ Factor [2]float64 }
	}
	if err := json.Unmarshal([]byte(got.out), &found); err != nil || len(found.Strategies) != 1 {
		t.Fatalf("%v in %s", err, got.out)
	}
	if want := fmt.Sprintf("simulate run %s --set cluster.primaries=4 --strategy baseline --load %g", file,
		found.Strategies[0].Factor[0]); found.Shown != want {
		t.Errorf("it is shown by %s, want %s", found.Shown, want)
	}
	got = call("capacity", file, "--format", "json", "--load", "2", "--vary", "cluster.primaries=1..3", "--strategy", "sharded")
	contains(t, "capacity --vary", got.out, `"schema": "hotslot.capacity/1"`, `"needs": 1`,
		"--set cluster.primaries=1 --strategy sharded --load 2")

	got = call("capacity", file, "--quiet", "--load", "100", "--vary", "cluster.primaries=1..3", "--strategy", "baseline")
	contains(t, "capacity --vary", got.out,
		"No number of primaries up to 3 carries 100x the load while page:view:count is one key (baseline).")

	for _, wrong := range []struct{ args, want string }{
		{"--load 3", "--vary cluster.primaries=3..64"},
		{"--vary cluster.primaries", "no range"},
		{"--vary cluster.primaries=5..2", "no range"},
		{"--vary cluster.primarys=1..2", "Did you mean cluster.primaries"},
		{"--vary cluster.primaries=1..2000", "--vary cluster.primaries=1..2000: cluster.primaries: 2000 is out of range"},
		{"--slo 'p99 < 2 * self.p50'", "no fixed limit"},
		{"--shard 1/2", "--out DIR"},
		{"--kill everybody", `unknown place "everybody"`},
		{"--slo p99", "not a comparison"},
		{"--slo never.heard<3", "unknown metric"},
		{"--slo 'p99 > 1ms'", `Write one with <, <= or == 0, such as "p99 < 5ms"`},
		{"--load 0 --vary cluster.primaries=1..2", "not a factor"},
	} {
		got := call(append([]string{"capacity", file}, shellWords(wrong.args)...)...)
		contains(t, wrong.args, got.err, wrong.want)
		if got.status != int(exitUsage) || got.out != "" {
			t.Errorf("%s: exit status %d, printed %q", wrong.args, got.status, got.out)
		}
	}
}
