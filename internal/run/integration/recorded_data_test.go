package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/scenario"
)

// A recordedCase repeats some commands 300 times in 3 s. In them, # is the round and $ is a value of 1 kB.
type recordedCase struct {
	commands string // separated by semicolons
	settings string // of the workload, likewise
	want     string // an assertion
}

func (c recordedCase) scenario(t *testing.T) *scenario.Scenario {
	t.Helper()
	var lines strings.Builder
	for i := range 300 {
		fill := strings.NewReplacer("#", fmt.Sprint(i), "$", strings.Repeat("x", 1000), " ", `" "`)
		for command := range strings.SplitSeq(c.commands, "; ") {
			fmt.Fprintf(&lines, "%.2f [0 10.0.0.1:5000] \"%s\"\n", float64(i)/100, fill.Replace(command))
		}
	}
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "monitor.txt"), []byte(lines.String()), 0o666); err != nil {
		t.Fatal(err)
	}
	text := `seeds = 1; duration = "2s"; node.maxmemory = "1GB"; `
	if c.want != "" {
		text += fmt.Sprintf(`assertions."*" = [%q]; `, c.want)
	}
	text += `[workload.w]; kind = "recorded"; file = "monitor.txt"; ` + c.settings
	text = strings.ReplaceAll(text, "; ", "\n")
	s, err := scenario.Parse(filepath.Join(folder, "a.toml"), []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func checkRecorded(t *testing.T, cases []recordedCase) {
	t.Parallel()
	for _, c := range cases {
		t.Run(c.commands+" "+c.settings, func(t *testing.T) { wantAssertionsPass(t, c.scenario(t)) })
	}
}

func TestReplayHeedsItsOwnSplit(t *testing.T) {
	checkRecorded(t, []recordedCase{
		{"SINTER a b", `split = "per-slot"`, "errors.rate == 0"},
		{"SINTER a b", `split = "none"`, "errors.rate > 99%"},
		{"SINTER a b", `[client]; split = "per-slot"`, "errors.rate > 99%"},
	})
}

func TestReplayStartsWithTheStatedSize(t *testing.T) {
	checkRecorded(t, []recordedCase{
		{"RPUSH l $", `stored_size = "10kB"`, "memory.time_to_full < 4h"}, // 1 GB at 100 kB/s
		{"APPEND s $", `stored_size = "10kB"`, "memory.time_to_full < 4h"},
		{"RPUSH l $", `stored_size = "10kB"; type = "list"`, "memory.time_to_full < 4h"},
		// Every other command returns 500 kB.
		{"RPUSH l x; LRANGE l 0 -1", `stored_size = "500kB"; type = "list"`, "bytes_per_op > 240kB"},
		{"ZADD z 0 $; ZREVRANGE z 0 499", `value_size = "1kB"`, "bytes_per_op > 240kB"},
		{"ZADD z 0 $; ZREVRANGE z 0 499", `elements = 500`, "bytes_per_op > 240kB"},
		{"HINCRBY h n 1; HGETALL h", `value_size = "500kB"`, "bytes_per_op > 240kB"},
		{"HGETALL h; HINCRBY h n 1", `value_size = "500kB"`, "bytes_per_op > 240kB"},
		{"LLEN l; LRANGE l 0 -1", `stored_size = "500kB"`, "bytes_per_op > 240kB"},
		{"SISMEMBER s# a; SCARD s#; SADD s# b", "", "hit_rate > 99%"},
	})
}

func TestReadsEarlierData(t *testing.T) {
	for commands, want := range map[string]bool{
		"LPUSH l# x; LRANGE l# 0 499":           true,
		"LRANGE l# 0 499; LPUSH l# x":           true,
		"SADD s# b; SISMEMBER s# a":             true,
		"SISMEMBER s# a; SADD s# b":             true,
		"ZADD z# 1 9; ZRANGE z# 0 9":            true,
		"LRANGE l# 0 -1":                        true,
		"HSET h# f x; HGETALL h#":               true,
		"DEL h#; HSET h# f x; HGETALL h#":       false,
		"HSET h# f x g y; HMGET h# f g; TTL h#": false,
		"SET s# x; APPEND s# y; GET s#":         false,
		"GET s#; SET s# x":                      false,
	} {
		w := recordedCase{commands: commands}.scenario(t).Strategies[0].Settings.Workloads[0]
		if got := w.Recording.ReadsEarlierData; got != want {
			t.Errorf("%s: got %v, want %v", commands, got, want)
		}
	}
}

// Each of these fills 1 GB at 100 kB/s.
func TestStatedGrowthIsProjected(t *testing.T) {
	checkRecorded(t, []recordedCase{
		{"RPUSH l $; EXPIRE l 604800", `type = "list"`, "memory.time_to_full < 4h"},
		{"XADD s MAXLEN ~ 5000000 * f $", `type = "stream"`, "memory.time_to_full < 4h"},
		{"RPUSH l $; EXPIRE l 604800", "grows = true", "memory.time_to_full < 4h"},
		{"ZADD z 0 $#", "grows = true", "memory.time_to_full < 4h"},
		{"SET k# $", `[workload.new]; kind = "keys"; keys = "n:%d"; rate = "100/s"; mix = { set = 1 }; ` +
			`value_size = "3kB"; popularity = "sequential"; prefill = 0; count = 9_000_000`,
			"memory.time_to_full < 4h"},
	})
}

func TestUnprojectedGrowthIsInDoubt(t *testing.T) {
	t.Parallel()
	for c, want := range map[[2]string]bool{
		{"SET k# x EX 86400"}:          true,
		{"SET k# x", "grows = true"}:   true,
		{"ZADD z 0 #"}:                 true,
		{"RPUSH l x; EXPIRE l 604800"}: true,
		{"RPUSH l x", "speed = 2"}:     true,
		{"RPUSH l x"}:                  false,
		{"SET k# x", "grows = false"}:  false,
		{"SET k# x PX 500"}:            false,
		{"SET k# x; DEL k#"}:           false,
		{"GET k#; SET k x"}:            false,
		{"ZADD z # m"}:                 false,
		{"LPUSH l x; LTRIM l 0 99"}:    false,
	} {
		r := run(t, recordedCase{commands: c[0], settings: c[1]}.scenario(t), Options{})
		if got := r.Strategies[0].SLO.Doubts.Has("recorded-growth"); got != want {
			t.Errorf("%q: got %v, want %v", c, got, want)
		}
	}
}
