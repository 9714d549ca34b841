package cli

import (
	"strings"
	"testing"
)

func TestConflictingInvocations(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, ".", "a.toml", overloaded)
	write(t, ".", "b.toml", overloaded)
	if got := wantStatus(t, exitPassed, "run a.toml --static --out out"); strings.Contains(got.out, "Add --out") {
		t.Errorf("the report suggests --out, which was given:\n%s", got.out)
	}
	for range 2 { // a part may be run again
		wantStatus(t, exitPassed, "run a.toml --shard 1/2 --out parts")
		wantStatus(t, exitPassed, "capacity a.toml --shard 2/2 --out parts")
	}
	for line, want := range map[string]string{
		"capacity a.toml --out out":                   "which this command would delete",
		"advise a.toml --out out":                     "which this command would delete",
		"compare a.toml b.toml --out out":             "which this command would delete",
		"run b.toml --shard 1/2 --out parts":          "another scenario or with other flags",
		"run a.toml --load 2 --shard 1/2 --out parts": "another scenario or with other flags",
		"capacity a.toml --shard 1/2 --out parts":     "another scenario or with other flags",
	} {
		contains(t, line, wantStatus(t, exitUsage, line).err, want)
	}

	write(t, ".", "half.json",
		wantStatus(t, exitPassed, "run a.toml --load 0.5 --format json --set strategy.baseline.expect=any").out)
	contains(t, "compare", call("compare", "out", "half.json").out, "the offered load changed")

	saved := fileContent(t, "half.json")
	write(t, ".", "bad.json", strings.Replace(saved, `"assertions": []`,
		`"assertions": [{"strategy": "other", "expr": "p99 < 1ms", "quantity": {"metric": "p99"}, "op": "<", `+
			`"verdict": "pass", "n": 1}]`, 1))
	contains(t, "report", wantStatus(t, exitUsage, "report bad.json").err, `unknown strategy "other"`)
}

func TestCommandsFitInMemory(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, ".", "a.toml", strings.Replace(overloaded, "primaries = 1", "primaries = 1000", 1))
	withFakeClock(t, func(t *testing.T) {
		for _, line := range []string{"capacity a.toml", "advise a.toml", "compare a.toml a.toml"} {
			contains(t, line, call(strings.Fields(line+" --max-memory 1MB")...).err, "one run needs about")
		}
	})
}
