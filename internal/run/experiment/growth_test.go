package experiment

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/result"
)

// A phase is a part of a recording: n times the commands, which are separated by semicolons. In them, # stands for
// the number of the repetition, and V for a value of 1,000 bytes.
type phase struct {
	n        int
	commands string
}

// replayOf returns a scenario whose workload app replays the phases, at 10,000 commands per second.
func replayOf(t *testing.T, phases []phase, settings string) *scenario.Scenario {
	t.Helper()
	var lines []string
	for _, p := range phases {
		for i := range p.n {
			expand := strings.NewReplacer("#", fmt.Sprintf("%04d", i), "V", strings.Repeat("x", 1000), " ", `" "`)
			for command := range strings.SplitSeq(p.commands, "; ") {
				at := float64(len(lines)) / 10_000
				lines = append(lines, fmt.Sprintf("%.6f [0 127.0.0.1:50000] \"%s\"\n", at, expand.Replace(command)))
			}
		}
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "traffic.txt"), []byte(strings.Join(lines, "")), 0o666); err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Parse(filepath.Join(dir, "a.toml"), []byte(`
duration = "1s"
warmup   = "0s"
workload.app.kind = "recorded"
workload.app.file = "traffic.txt"
`+settings), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// The expected values follow from the documentation of the commands.
func TestReplayedData(t *testing.T) {
	const small, large = `node.maxmemory = "500KB"`, `node.maxmemory = "1GB"`
	const fillsUp = "errors.rate{kind: OOM} in [45%, 75%]"   // 1 MB into 500 KB
	const megabytePerRead = "bytes_per_op in [500KB, 530KB]" // Half of the operations are reads.
	for name, tt := range map[string]struct {
		phases         []phase
		settings, want string
	}{
		"list":       {[]phase{{1000, "rpush k V"}}, small, fillsUp},
		"stream":     {[]phase{{1000, "xadd k * f V"}}, small, fillsUp},
		"set":        {[]phase{{1000, "sadd k #V"}}, small, fillsUp},
		"hash":       {[]phase{{1000, "hset k # V"}}, small, fillsUp},
		"sorted set": {[]phase{{1000, "zadd k nx ch 1 #V"}}, small, fillsUp},
		"append":     {[]phase{{1000, "append k V"}}, small, fillsUp},
		"setrange":   {[]phase{{1, "setrange k 999000 V; get k"}}, "", megabytePerRead},
		"setbit":     {[]phase{{1, "setbit k 7999999 1; get k"}}, "", megabytePerRead},
		"getrange":   {[]phase{{1, "setbit k 7999999 1; getrange k 0 9"}}, "", "bytes_per_op < 100B"},
		"pfadd":      {[]phase{{2000, "pfadd k #"}}, large, "memory.max in [12KB, 30KB]"},

		"repeated members": {[]phase{{50, "sadd k # a"}, {50, "sadd k #"}}, "", "list.length.max == 51"},
		"increments":       {[]phase{{50, "zincrby k 1 #"}, {50, "zincrby k 1 #"}}, "", "list.length.max == 50"},
		"absent members":   {[]phase{{50, "hset k a# 1; hdel k b#"}}, "", "list.length.max == 50"},
		"removed members":  {[]phase{{50, "sadd k a# b#; srem k a#"}}, "", "list.length.max == 51"},
		"popped members":   {[]phase{{9, "sadd k #; spop k"}, {9, "sadd k #"}}, "", "list.length.max == 9"},
		"top ten":          {[]phase{{50, "zadd k 1 #; zremrangebyrank k 0 -11"}}, "", "list.length.max == 11"},
		"loop":             {[]phase{{50, "sadd k #"}}, "workload.app.loop = true", "list.length.max == 50"},
		"all new":          {[]phase{{50, "sadd k a"}}, "workload.app.grows = true", "list.length.max == 50"},
		"stated length":    {[]phase{{50, "rpush k a"}}, "workload.app.elements = 7", "list.length.max == 57"},

		"whole hash": {[]phase{{1000, "hset k # V"}, {1000, "hgetall k"}}, "", megabytePerRead},
		"renamed": {[]phase{{1000, "sadd {k}1 #V"}, {1, "rename {k}1 {k}"}, {1000, "smembers {k}"}}, "",
			megabytePerRead},
		"built before from": {[]phase{{1000, "hset k # V"}, {10, "hgetall k; hlen k"}},
			`workload.app.from = "100ms"`, megabytePerRead},
		"read first": {[]phase{{10, "lrange k 0 999; lpush k V"}}, "", megabytePerRead},

		"absent field": {[]phase{{50, "hdel k f; hgetall k"}}, "workload.app.elements = 20", "bytes_per_op > 1200B"},
		"empty range": {[]phase{{50, "zremrangebyscore k 0 5; zrange k 0 -1"}}, "workload.app.elements = 20",
			"bytes_per_op > 1000B"},
		"longer field": {[]phase{{1, "hset k f 1; hset k f V"}, {98, "hget k f"}}, "", "bytes_per_op > 1000B"},
		"stored size": {[]phase{{50, "rpush k a"}}, "workload.app.stored_size = 9\nworkload.app.grows = true",
			"list.length.max == 59"}, // It starts with nine elements of one byte.
		"looped writes are lost": {[]phase{{10, "sadd {3} #"}}, `workload.app.loop = true
			cluster = { replicas = 1, node_timeout = "1s" }
			event.cut = { at = "100ms", do = "disconnect-replica", node = "replica 0.0", for = "10s" }
			event.kill = { at = "200ms", do = "restart", node = "primary 0" }`, "lost_writes > 900"},
		"link of a proxy": {[]phase{{100, "hset k # V"}, {1000, "hgetall k"}},
			`proxy = { pods = 1, bandwidth = "1Gbit/s" }`, "p50 > 100ms"},
		"buffer and proxy": {[]phase{{100, "hincrby k # 1"}}, "proxy.pods = 1\nworkload.app.flush_interval = \"1ms\"",
			"errors.count == 0"},

		"backlog": {[]phase{{10, "rpush k V V; lpop k"}}, large + "\nworkload.app.loop = true",
			"memory.time_to_full in [150s, 220s]"},
		"endless list": {[]phase{{10, "get a; rpush k V"}}, large + "\nworkload.app.loop = true",
			"memory.time_to_full in [150s, 220s]"},
		"expiring hashes": {[]phase{{1, "rpush log a"}, {5000, "hset k# f V; expire k# 60"}}, large,
			"memory.needed < 1%"},

		"atomic commands": {[]phase{{1, "rename a b; eval x 2 a b; sinter a b; sort a store b; xread streams a b 0 0"}},
			`client.library = "jedis"`, "crossslot.count == 5"},
		"split commands": {[]phase{{1, "mget a b; del a b; rename {a}1 {a}2"}}, "", "errors.count == 0"},
		"no slots":       {[]phase{{1, "rename a b"}}, `cluster.kind = "standalone"`, "errors.count == 0"},
		"long script":    {[]phase{{10, "eval VV 1 k"}}, "", "bytes_per_op in [2000B, 2100B]"},
	} {
		t.Run(name, func(t *testing.T) {
			settings := fmt.Sprintf("%s\nassertions.\"*\" = [%q]\n", tt.settings, tt.want)
			for _, got := range run(t, replayOf(t, tt.phases, settings), Options{}).Assertions {
				if got.Verdict != result.Pass {
					t.Errorf("%s: %v %s", got.Expr, got.Value, got.Reason)
				}
			}
		})
	}
}
