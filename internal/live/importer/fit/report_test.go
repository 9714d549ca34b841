package fit

import (
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

func TestReportQuotesFileName(t *testing.T) {
	r := &Report{draft: draftOf(t, dumps.Member("1", "", "0-16383"))}
	dumps.WantContains(t, reportText(r, "--set=$(x).toml"), "simulate run './--set=$(x).toml'")
}

func TestTreatments(t *testing.T) {
	tier.Slow(t)
	with := func(cpu, reads float64, commands map[string]dumps.Rate) string {
		commands["get"] = dumps.Rate{2000, 2}
		return dumps.Activity{CPU: cpu, Reads: reads, Commands: commands}.Samples(6379)
	}
	for _, tt := range []struct {
		name, text string
		calibrate  bool
		want       []string
	}{
		{"connection commands", with(0.12, 0, map[string]dumps.Rate{"auth": {2000, 2}, "select": {2000, 1}}), true,
			[]string{`FIT fails: the scenario leaves out 67% of the calls .*AUTH, SELECT`, `12% [34]\.\d% \(differs\)`,
				`differences = \[ ?"the scenario leaves out`}},
		{"key scan", with(0.1, 2400, map[string]dumps.Rate{
			"dbsize": {0.1, 1}, "scan": {100, 6}, "type": {1000, 0.3}, "hlen": {1100, 0.5},
		}), false, []string{`LOAD 2\.10k`, "TYPE [^A-Z]* matches a key scan", "HLEN 100/s", "!pipelined = true"}},
		{"scan by the application", with(0.1, 0, map[string]dumps.Rate{"dbsize": {0.1, 1}, "scan": {100, 6}}), false,
			[]string{"SCAN 100/s", "!matches a key scan"}},
		{"very rare stall", with(0.15, 0, map[string]dumps.Rate{"keys": {1.0 / 30, 3e6}}), false,
			[]string{"SLOW COMMAND KEYS .* once every 30 s, .* does not reproduce", "FIT fails: .*KEYS", "too rare"}},
		{"transactions", with(0.1, 3000, map[string]dumps.Rate{
			"multi": {1000, 1},
			"exec":  {1000, 9},
			"incr":  {1000, 2},
		}),
			true,
			[]string{`LOAD 3\.00k`, "EXEC - - .* part of other requests", fits}},
		{"CLIENT CACHING", with(0.1, 2000, map[string]dumps.Rate{"client|caching": {2000, 1}}), true,
			[]string{`LOAD 2\.00k`, "CLIENT CACHING - - .* part of other requests", fits}},
		{"TIME in scripts", with(0.1, 2900, map[string]dumps.Rate{"evalsha": {900, 20}, "time": {900, 1}}), false,
			[]string{`LOAD 2\.90k`, "TIME - - .* called by scripts", fits}},
		{"pipelines beside a cheap script", with(0.05, 300, map[string]dumps.Rate{"evalsha": {10, 20}}), false,
			[]string{`LOAD 2\.01k`, "pipelined = true"}},
		{"scripts before Redis 6",
			strings.ReplaceAll(with(0.2, 0, map[string]dumps.Rate{"eval": {900, 50}}), "total_reads", "x"), false,
			[]string{"up to 69% of the calls may come from scripts"}},
		{"wall time", with(0.06, 0, map[string]dumps.Rate{"zadd": {600, 476}}), true,
			[]string{`CORE CONTENTION .* 4\.8\d times`, "HEADROOM unknown", fits}},
		{"unexplained CPU", with(0.8, 0, map[string]dumps.Rate{}), false,
			[]string{"HEADROOM unknown", "FIT fails: .* which no command explains"}},
		{"CPU time of a forked child", dumps.Activity{
			CPU:      0.00001,
			Commands: map[string]dumps.Rate{"get": {2000, 2}, "del": {10, 9000}},
		}.Sample(6379, 90_000), false,
			[]string{"forked child", "SLOW COMMAND DEL .* 9 ms", `get = "2us"`, "!CORE CONTENTION"}},
		{"impossible time", with(0.1, 0, map[string]dumps.Rate{"del": {10, 1e10}}), false,
			[]string{"time of del is impossible", `LOAD 2\.01k`, "!SLOW COMMAND"}},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, tt.calibrate), tt.want...) })
	}
}
