package diff

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/workloads"
)

const today = `duration = "30s"
cluster.replicas = 1
node.save = "60 1"
workload.reads = { kind = "batch", keys = "k:%d", count = 99, command = "mget", size = 2, rate = "100/s" }
workload.sessions = { kind = "keys", purpose = "session-store", keys = "s", rate = "9/s" }
workload.views = { kind = "counter", key = "views", rate = "100/s" }
workload.job = { kind = "burst", purpose = "cache", keys = "j:%d", count = 99, size = 99, every = "9s", workers = 8 }
event.crash = { at = "3s", do = "kill", node = "primary 0", for = "2s" }
event.rollout = { at = "9s", do = "rolling-restart", handover = false }
event.move = { at = "2s", do = "move-slots", slots = "0-9", node = "primary 1" }
event.scan = { at = "5s", do = "slow-command", node = "primary 0", block_time = "1s" }
[strategy.baseline]
[strategy.changed]
`

// differenceOf returns what the given settings change in the scenario above.
func differenceOf(t *testing.T, settings string) Difference {
	t.Helper()
	s, err := scenario.Parse("f.toml", []byte(today+strings.ReplaceAll(settings, "; ", "\n")), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return Between(&s.Strategies[0], &s.Strategies[1])
}

func TestQuestion(t *testing.T) {
	for settings, want := range map[string]string{
		`cluster.primaries = 6; network.latency = "1ms"`:                      "",
		`workload.job.workers = 1; workload.views.shards = 4`:                 "",
		`workload.reads.size = 20; workload.reads.rate = "10/s"`:              "",
		`workload.new = { kind = "counter", key = "n", rate = "1/s" }`:        "",
		`event.rollout.handover = true; event.move.batch_size = 99`:           "",
		`event.crash.for = "20s"`:                                             "",
		`node.appendonly = true`:                                              "",
		`event.more = { at = "1s", do = "failover", node = "replica 1.0" }`:   "",
		`event.scan = { block_time = "100ms", every = "200ms", repeat = 10 }`: "",

		`node.costs = { speed = 2, commands.eval = "1ms", profile = "network" }`: "",

		`node.costs.commands.get = "1us"`: "other-assumption node.costs.commands.get 0",
		`node.resident_excess = "1GB"`:    "other-assumption node.resident_excess 0",
		`node.fork_per_gib = "1ms"`:       "other-assumption node.fork_per_gib 0",

		`workload.reads.arrivals = "constant"`:                        "other-load reads 1",
		`workload.reads.popularity = "zipf(1)"`:                       "other-load reads 1",
		`event.scan.at = "1ms"`:                                       "event-changed scan 0",
		`event.scan.node = "replica 0.0"`:                             "event-changed scan 0",
		`event.scan.block_time = "1ms"`:                               "event-changed scan 0",
		`load = 0.5`:                                                  "other-load 0.5",
		`workload.views.rate = "200/s"`:                               "other-load views 2",
		`workload.views.rate = "0/s"`:                                 "workload-off views 0",
		`workload.views.steps = [{ at = "1s", rate = "1/s" }]`:        "other-load views 1",
		`duration = "60s"`:                                            "window-changed 0",
		`event.crash.at = "never"`:                                    "event-off crash 0",
		`event.rollout.at = "never"`:                                  "event-off rollout 0",
		`event.move.at = "never"`:                                     "event-off move 0",
		`event.crash.node = "replica 0.0"`:                            "event-changed crash 0",
		`event.crash.for = "1s"`:                                      "event-changed crash 0",
		`event.crash.keep_data = true`:                                "event-changed crash 0",
		`event.more = { at = "1s", do = "kill", node = "primary 1" }`: "event-changed more 0",

		`workload.views.rate = "0/s"; workload.n = { kind = "counter", key = "n", rate = "100/s" }`: "",

		`workload.views.rate = "0/s"; workload.n = { kind = "counter", key = "n", rate = "1/s" }`: "" +
			"workload-off views 0",
	} {
		var got []string
		for _, q := range differenceOf(t, settings).Question {
			got = append(got, strings.Fields(fmt.Sprint(q.Kind, " ", q.Subject, " ", q.Value))...)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
}

func TestCaveats(t *testing.T) {
	for settings, want := range map[string]string{
		`cluster.primaries = 6`:                                         "",
		`client.library = "jedis"`:                                      "", // Its timeouts are not chosen.
		`workload.reads.read_from = "replica"`:                          "condition",
		`workload.sessions.read_from = "replica"`:                       "breaks-purpose",
		`workload.sessions.shards = 2`:                                  "breaks-purpose",
		`workload.views.shards = 2`:                                     "condition",
		`workload.views.flush_interval = "10ms"`:                        "condition data-risk",
		`cluster.machines = 1`:                                          "data-risk",
		`cluster.machines = 2`:                                          "",
		`workload.job.shards = 2`:                                       "",
		`client.cache = { entries = 9, ttl = "1s" }`:                    "breaks-purpose condition",
		`node.save = ""`:                                                "side-effect data-risk",
		`workload.reads.value_size = "10B"`:                             "condition",
		`workload.reads.count = 990; workload.reads.value_size = "10B"`: "",
		`cluster.node_timeout = "200ms"`:                                "last-resort",
		`cluster.node_timeout = "2s"`:                                   "condition",
		`cluster.node_timeout = "60s"`:                                  "side-effect",

		`client.read_from = "replica"; workload.sessions.read_from = "primary"`: "side-effect condition",
	} {
		var got []string
		for _, c := range differenceOf(t, settings).Caveats {
			got = append(got, string(c.Kind))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
}

// Each case has a baseline of its own.
func TestQuestionOfOtherBaselines(t *testing.T) {
	const (
		keys   = `workload.w = { kind = "keys", keys = "k:%d", count = 99, rate = "9/s" }; [strategy.baseline]; `
		ramp   = `workload.w.ramp = { to = "99/s", over = "9s" }; `
		tags   = `workload.w = { keys = "{%t}:%d", tags = 9`
		add    = `event.e = { do = "scale-out", node = "added 0", `
		at5s   = add + `at = "5s" }`
		at0s   = add + `at = "0s" }`
		onLoad = add + `when = "node.utilization.max > 60% for 2s" }`
	)
	for _, tt := range []struct {
		before, after string
		isSame        bool
	}{
		{onLoad, at5s, true},
		{onLoad, strings.Replace(onLoad, "60%", "40%", 1), true},
		{ramp + at5s, ramp + at0s, true},
		{at5s, at0s, false}, // That only hides the migration in the warm-up.
		{at5s, onLoad, false},
		{tags + `, tag_weights = [80, 20] }`, "", true},
		{tags + `, tag_weights = [80, 20] }`, tags + ` }`, false},
	} {
		text := strings.ReplaceAll(`duration = "30s"; `+keys+tt.before+"; [strategy.changed]; "+tt.after, "; ", "\n")
		s, err := scenario.Parse("f.toml", []byte(text), scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := Between(&s.Strategies[0], &s.Strategies[1]).Question; (got == nil) != tt.isSame {
			t.Errorf("from %s to %s: the question differs by %v", tt.before, tt.after, got)
		}
	}
}

func TestCaveatStatesTheTimeout(t *testing.T) {
	for _, setting := range []string{"cluster.node_timeout", "client.timeout"} {
		if got := differenceOf(t, setting+` = "2s"`).Caveats; len(got) != 1 || !strings.Contains(got[0].Text, "2 s") {
			t.Errorf("%s: got %v", setting, got)
		}
	}
}

// A strategy is not free if its application has to do with less.
func TestConditionsOnTheApplication(t *testing.T) {
	const shared = `workload.a = { kind = "keys", keys = "k:%d", count = 99, rate = "9/s", mix.setex = 1, ttl = "1h" }
workload.b = { kind = "keys", keys = "k:%d", count = 99, rate = "9/s" }
workload.c = { kind = "counter", purpose = "counter", key = "c", rate = "9/s", read_rate = "1/s", wait_replicas = 1 }
workload.d = { kind = "keys", keys = "d:%d", count = 99, rate = "9/s", mix.set = 1, prefill = 0 }
cluster.replicas = 1
[strategy.baseline]
[strategy.changed]
`
	for settings, want := range map[string]string{
		`workload.a.ttl = "2h"`:      "",
		`workload.a.ttl = "1s"`:      "only if the keys of a may expire after 1 s",
		`workload.b.prefill = 0.5`:   "only if b can do with 50% of its data",
		`workload.a.keys = "{k}:%d"`: "only if b can keep using the old keys of a",

		`workload.a.keys = "{k}:%d"; workload.b.keys = "{k}:%d"`: "",
		`workload.c = { shards = 4, independent_shards = true }`: "only if each read of c needs only one of the shards",
		`workload.a.wait_replicas = 1`:                           "",

		`workload.d.value_size = "10B"`: "only if the values of d can shrink to 10% of their size",

		`workload.c = { purpose = "lock", wait_replicas = 0 }`: "c is a lock, which needs " +
			string(workloads.Durability) + "; writes of c wait for 0 replicas instead of 1",
		`workload.c.wait_replicas = 0`: "writes of c wait for 0 replicas instead of 1",
		`workload.b.prefill = 0`:       "only if b can do without its existing data",
	} {
		s, err := scenario.Parse("f.toml", []byte(shared+strings.ReplaceAll(settings, "; ", "\n")), scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(Between(&s.Strategies[0], &s.Strategies[1]).Caveats.Catches(), "; "); got != want {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
}

func TestPricesStateTheirAmount(t *testing.T) {
	const shared = `workload.a = { kind = "keys", keys = "k:%d", count = 99, rate = "9/s" }
origin = { concurrency = 5, ttl = "10m" }
cluster.replicas = 1
[strategy.baseline]
[strategy.changed]
`
	for settings, want := range map[string]string{
		`node.repl_backlog_size = "128MB"`: "needs 128 MB of memory per node for the backlog",
		`origin.ttl = "20m"`:               "only if values from the database may be 20 minutes old",
		`origin.ttl = "0s"`:                "only if values from the database may never expire",
		`origin.ttl = "1m"`:                "",
		`origin.jitter = 0.2`:              "",
	} {
		s, err := scenario.Parse("f.toml", []byte(shared+settings), scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(Between(&s.Strategies[0], &s.Strategies[1]).Caveats.Catches(), "; "); got != want {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
}

func TestConditionOnStaleReads(t *testing.T) {
	const file = `slo = [%q]
workload.a = { kind = "keys", keys = "a:%%d", count = 9, rate = "9/s" }
workload.b = { kind = "keys", keys = "b:%%d", count = 9, rate = "9/s" }
[strategy.baseline]
[strategy.changed]
client.cache = { entries = 9, ttl = "2s", invalidate = %q }`
	for _, test := range []struct{ slo, invalidate, want string }{
		{"p99 < 1s", "own-writes", "only if a and b can tolerate reads about 2 s old"},
		{"p99 < 1s", "tracking", "only if a and b can tolerate stale reads"},
		{"stale.age.max < 1s", "tracking", ""},
		{"stale.age.max < 3s", "none", ""},
		{"stale.age.max{workload: a} < 3s", "none", "only if b can tolerate reads about 2 s old"},
		// A run without writes would meet this limit.
		{"stale.age.max < 1s", "none", "only if a and b can tolerate reads about 2 s old"},
	} {
		s, err := scenario.Parse("f.toml", fmt.Appendf(nil, file, test.slo, test.invalidate), scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(Between(&s.Strategies[0], &s.Strategies[1]).Caveats.Catches(), "; "); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
