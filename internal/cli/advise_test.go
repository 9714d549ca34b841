package cli

import "testing"

func TestAdviseOneStrategyOfTheFile(t *testing.T) {
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	for name, want := range map[string]string{
		"shraded":          `unknown strategy "shraded". Did you mean "sharded"?`,
		"baseline,sharded": "Name one",
	} {
		got := call("advise", file, "--strategy", name)
		contains(t, name, got.err, want)
		if got.status != int(exitUsage) || got.out != "" {
			t.Errorf("%s: exit status %d, printed %q", name, got.status, got.out)
		}
	}
	got := call("advise", file, "--strategy", "sharded", "--set", "cluster.primaries=4")
	contains(t, "without a problem", got.err, "simulate capacity "+file+" --strategy sharded --set cluster.primaries=4\n")
}

func TestAdviseSaysWhatItCannotTry(t *testing.T) {
	late := write(t, t.TempDir(), "late.toml", `
duration   = "1s"
warmup     = "0s"
event.kill = { at = "500ms", do = "kill", node = "primary 0" }`)
	contains(t, "an outage at the end", call("advise", late, "--slo", "outage.longest < 10s").err, "Set a longer duration")

	counted := write(t, t.TempDir(), "counted.toml", `
duration       = "1s"
node.costs     = { command = "1ms" }
workload.read  = { kind = "keys", keys = "views", rate = "1500/s" }
workload.write = { kind = "counter", key = "views", rate = "10/s" }`)
	contains(t, "a counter that is read", call("advise", counted).out, "a counter writes the key")
}
