package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/result"
)

// A recordedCase repeats some commands 300 times in 3 s. In them, # is the round, @ is the second, and $ is 1 kB.
type recordedCase struct {
	commands string // separated by semicolons
	settings string // of the workload, likewise
	want     string // an assertion
}

func (c recordedCase) scenario(t *testing.T) *scenario.Scenario {
	t.Helper()
	var lines strings.Builder
	for i := range 300 {
		fill := strings.NewReplacer("#", fmt.Sprint(i), "@", fmt.Sprint(i/100),
			"$", strings.Repeat("x", 1000), " ", `" "`)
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
		{"RPUSH l $; LRANGE l 0 -1", `stored_size = "500kB"; type = "list"`, "bytes_per_op > 340kB"}, // 200 kB are new.
		{"ZADD z 0 $; ZREVRANGE z 0 499", `elements = 500`, "bytes_per_op > 240kB"},
		{"HINCRBY h n 1; HGETALL h", `stored_size = "500kB"`, "bytes_per_op > 240kB"},
		{"HGETALL h; HINCRBY h n 1", `stored_size = "500kB"`, "bytes_per_op > 240kB"},
		{"LLEN l; LRANGE l 0 -1", `stored_size = "500kB"`, "bytes_per_op > 240kB"},
		{"SISMEMBER s# a; SCARD s#; SADD s# b", "", "hit_rate > 99%"},
	})
}

func TestRecordedElementSizeWins(t *testing.T) {
	const backlog = "RPUSH q $; RPUSH q $; LPOP q" // It fills 1 GB at 100 kB/s.
	checkRecorded(t, []recordedCase{
		{backlog, `value_size = "100kB"; elements = 1000`, "memory.time_to_full < 4h"},
		{backlog, `value_size = "100kB"; stored_size = "100MB"`, "memory.time_to_full < 4h"},
		{"ZREVRANGE z 0 99; ZADD z 1 user", `value_size = "2kB"`, "bytes_per_op < 1kB"},
	})
}

func TestCountOfALaterReadIsNoLength(t *testing.T) {
	checkRecorded(t, []recordedCase{
		{"XADD s# * f $; XREADGROUP GROUP g c COUNT 1000 STREAMS s# >", `value_size = "1kB"`, "bytes_per_op < 2kB"},
		{"RPUSH l# $; LRANGE l# 0 999; DEL l#", `value_size = "1kB"`, "bytes_per_op < 2kB"},
	})
}

func TestUnusedValueSizeIsInDoubt(t *testing.T) {
	checkRecordedDoubt(t, "earlier-data", map[[2]string]bool{
		{"ZADD z 0 $; ZREVRANGE z 0 499", `value_size = "1kB"`}:         true,
		{"HINCRBY h n 1; HGETALL h", `value_size = "500kB"`}:            true,
		{"HGETALL h; HINCRBY h n 1", `value_size = "500kB"`}:            true,
		{"HSET h n 1; HGETALL h", `value_size = "10kB"; elements = 50`}: true,
		{"HSET h n 1; HGETALL h", `elements = 50`}:                      false,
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
		{"RPUSH l $; EXPIRE l 604800", "grows = true", "memory.time_to_full < 4h"},
		{"ZADD z 0 $#", "grows = true", "memory.time_to_full < 4h"},
		{"SET k# $", `[workload.new]; kind = "keys"; keys = "n:%d"; rate = "100/s"; mix = { set = 1 }; ` +
			`value_size = "3kB"; popularity = "sequential"; prefill = 0; count = 9_000_000`,
			"memory.time_to_full < 4h"},
	})
}

func TestStatedTypeKeepsARecordedCap(t *testing.T) {
	checkRecorded(t, []recordedCase{
		{"LPUSH l $; LTRIM l 0 999", `type = "list"`, "memory.needed < 1%"},
		{"XADD s MAXLEN ~ 1000 * f $", `type = "stream"`, "memory.needed < 1%"},
	})
}

// At 100 kB/s, a day adds 8.6 GB.
func TestUnprojectedGrowthIsInDoubt(t *testing.T) {
	checkRecordedDoubt(t, "recorded-growth", map[[2]string]bool{
		{"SET k# $ EX 86400"}:                                true,
		{"SET k# $", "grows = true"}:                         true,
		{"SET k@ $$$$$$$$$$", "speed = 100"}:                 true,
		{"ZADD z 0 $#"}:                                      true,
		{"RPUSH l $; EXPIRE l 60"}:                           true,
		{"RPUSH l $; EXPIRE l 604800", `type = "list"`}:      true,
		{"XADD s MAXLEN ~ 5000000 * f $", `type = "stream"`}: true,
		{"RPUSH l $", "speed = 2"}:                           true,
		{"RPUSH l x"}:                                        false,
		{"RPUSH l x; EXPIRE l 604800"}:                       false,
		{"SET k# $", "grows = false"}:                        false,
		{"SET k# $ PX 500"}:                                  false,
		{"SET k# $ EX 60"}:                                   false,
		{"SET k# $; DEL k#"}:                                 false,
		{"GET k#; SET k $"}:                                  false,
		{"ZADD z # $"}:                                       false,
		{"LPUSH l $; LTRIM l 0 99"}:                          false,
		{"LPUSH l $; LTRIM l 0 999"}:                         false,
	})
}

// checkRecordedDoubt checks which pairs of commands and settings raise a doubt.
func checkRecordedDoubt(t *testing.T, kind result.DoubtKind, cases map[[2]string]bool) {
	t.Parallel()
	for c, want := range cases {
		r := run(t, recordedCase{commands: c[0], settings: c[1]}.scenario(t), Options{})
		if got := r.Strategies[0].SLO.Doubts.Has(kind); got != want {
			t.Errorf("%q: got %v, want %v", c, got, want)
		}
	}
}
