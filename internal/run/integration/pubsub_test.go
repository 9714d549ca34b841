package integration

import (
	"encoding/csv"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A pubsubRow is a line of a file in testdata/pubsub, by column name.
type pubsubRow map[string]string

func (r pubsubRow) number(column string) float64 {
	x, _ := strconv.ParseFloat(r[column], 64)
	return x
}

func readPubSubRows(t *testing.T, name string) (rows []pubsubRow) {
	t.Helper()
	data, err := os.ReadFile("testdata/pubsub/" + name)
	if err != nil {
		t.Fatal(err)
	}
	records, err := csv.NewReader(strings.NewReader(string(data))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, record := range records[1:] {
		row := pubsubRow{}
		for i, column := range records[0] {
			row[column] = record[i]
		}
		rows = append(rows, row)
	}
	return rows
}

// runPubSub runs a scenario, checks its thresholds and returns its first strategy.
func runPubSub(t *testing.T, format string, args ...any) *result.Strategy {
	t.Helper()
	r := run(t, parse(t, "title = \"x\"\nwarmup = \"0s\"\n"+fmt.Sprintf(format, args...)), Options{})
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("threshold does not hold: %+v", th)
		}
	}
	for _, s := range r.Strategies {
		for _, n := range s.Nodes {
			if len(n.Calls) > 0 && n.Calls[0].CPU > 1.01*n.Utilization {
				t.Errorf("%s: %s is at %.2f CPU, but %+v", s.Name, n.ID, n.Utilization, n.Calls[0])
			}
		}
	}
	return &r.Strategies[0]
}

// commandCPU returns the main-thread time in µs of the command in a row of costs.csv. The
// system calls of the loopback profile are multiplied by the given factor.
func commandCPU(t *testing.T, row pubsubRow, syscalls float64) float64 {
	t.Helper()
	workload := "mix = { get = 1 }"
	switch {
	case strings.Contains(row["case"], "subscribers"):
		workload = "mix = { publish = 1 }\nsubscribers = " + row["n"]
	case strings.Contains(row["case"], "patterns"):
		workload = "mix = { publish = 1 }\nsubscribed_patterns = " + row["n"]
	}
	s := runPubSub(t, `duration = "%.0fus"
cluster = { kind = "standalone", primaries = 1, gossip = false }
node.costs = { profile = "redis-7.0.15", event_loop = "%.0fns", connection = "%.0fns" }
[workload.w]
kind = "keys"
keys = ["ch"]
workers = 1
pipeline = %s
value_size = "%sB"
%s`, 40*(200+row.number("min_us")*row.number("pipeline")), 2400*syscalls, 3550*syscalls, row["pipeline"],
		row["bytes"], workload)
	return 1e6 * s.Nodes[0].Utilization / s.Nodes[0].Commands
}

// The cost of fan-out is within 25% of the measurements, once the profile's system calls
// are scaled to the measuring machine by its unpipelined GET. Without that scaling, the
// ratios hold between the cases that consist mostly of system calls.
func TestFanOutCost(t *testing.T) {
	tier.Slow(t)
	rows := slices.DeleteFunc(readPubSubRows(t, "costs.csv"), func(r pubsubRow) bool {
		return r["server"] != "redis-7.0.15"
	})
	find := func(name, n, bytes, pipeline string) pubsubRow {
		return rows[slices.IndexFunc(rows, func(r pubsubRow) bool {
			return r["case"] == name && r.number("n") == (pubsubRow{"n": n}).number("n") && r["bytes"] == bytes &&
				r["pipeline"] == pipeline
		})]
	}
	get := find("GET", "0", "64", "1")
	plain, command := commandCPU(t, get, 1), commandCPU(t, get, 0)
	syscalls := (get.number("min_us") - command) / (plain - command)
	for _, row := range rows {
		if row.number("n") == 0 {
			continue
		}
		check := func(what string, got, want float64) {
			t.Logf("%s, n=%s, %s B, pipeline %s: %s %.1f, measured %.1f",
				row["case"], row["n"], row["bytes"], row["pipeline"], what, got, want)
			if math.Abs(got/want-1) > 0.25 {
				t.Errorf("that differs by %+.0f%%", 100*(got/want-1))
			}
		}
		check("µs", commandCPU(t, row, syscalls), row.number("min_us"))
		if row["pipeline"] == "1" && row["bytes"] == "64" {
			none := find(row["case"], "0", row["bytes"], "1")
			check("ratio to no subscribers", commandCPU(t, row, 1)/commandCPU(t, none, 1),
				row.number("min_us")/none.number("min_us"))
		}
	}
}

// A subscriber that never reads is disconnected within 5% of the measured number of
// messages. The soft limit depends on where the second begins, so means are compared.
func TestSlowSubscriberIsDisconnected(t *testing.T) {
	measured := map[string][]float64{}
	for _, row := range readPubSubRows(t, "slow_subscriber.csv") {
		rate, duration := row["rate"], "6s"
		if rate == "0" {
			rate, duration = map[string]string{"64": "400k", "4096": "10k"}[row["bytes"]], "1100ms"
		}
		scenario := fmt.Sprintf(`duration = %q
cluster = { kind = "standalone", primaries = 1 }
client = { processes = 1, connections = 1, pipelined = true }
[node]
costs = "redis-7.0.15"
client_output_buffer_limit_pubsub_soft = "%sMiB"
client_output_buffer_limit_pubsub_soft_time = "%ss"
[workload.w]
kind = "keys"
keys = ["ch"]
mix = { publish = 1 }
arrivals = "constant"
rate = "%s/s"
value_size = "%sB"
subscribers = %s
slow_subscribers = %[6]s
[assertions]
"*" = ["pubsub.disconnected == %[6]s", "pubsub.delivered == 0/s", "errors.count == 0"]
`, duration, row["soft_mib"], row["soft_s"], rate, row["bytes"], row["subscribers"])
		measured[scenario] = append(measured[scenario], row.number("published"))
	}
	for i, scenario := range slices.Sorted(maps.Keys(measured)) {
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			counts, seeds := measured[scenario], 1
			if strings.Contains(scenario, `"2s"`) {
				seeds = 20
			}
			if seeds > 1 || counts[0] > 100_000 {
				tier.Slow(t)
			}
			var got, want float64
			for seed := range seeds {
				s := runPubSub(t, "seed = %d\n%s", seed+1, scenario)
				if d := s.Diagnostic(result.Info, rule.SlowSubscriber); d != nil {
					got += d.Values["messages"] / float64(seeds)
				}
			}
			for _, n := range counts {
				want += n / float64(len(counts))
			}
			t.Logf("disconnected after %.0f messages, measured %.0f", got, want)
			if math.Abs(got/want-1) > 0.05 {
				t.Errorf("that differs by more than 5%% in\n%s", scenario)
			}
		})
	}
}

// Fan-out multiplies the bandwidth and CPU of a publisher's load.
func TestEveryServerHearsEveryRoom(t *testing.T) {
	tier.Slow(t)
	runPubSub(t, `duration = "150ms"
client.processes = 100
node.costs = "redis-7.0.15"
[workload.chat]
kind = "keys"
keys = "room:%%d"
count = 1000
rate = "10k/s"
value_size = "1KB"
mix = { publish = 1 }
subscribers = 100
[strategy.all]
[strategy.own-rooms]
workload.chat.subscribers = 10
[strategy.slow-network]
network.node_bandwidth = "1Gbit/s"
[strategy.valkey-threads]
cluster.version = "valkey-8.0"
node.io_threads = 4
[strategy.redis-8-threads]
cluster.version = "redis-8"
node.io_threads = 4
[strategy.redis-7-threads]
node.io_threads = 4
[assertions]
"*" = ["pubsub.lost == 0"]
all = ["bytes.out > 800MB/s", "node.utilization.max > 2 * own-rooms", "pubsub.delivered in [900k/s, 1.1M/s]"]
own-rooms = ["bytes.out in [90MB/s, 200MB/s]"]
slow-network = ["nic.utilization.max > 95%%", "pubsub.p99 > 50ms", "pubsub.backlog > 10000"]
valkey-threads = ["node.utilization.max < 0.6 * all"]
redis-8-threads = ["node.utilization.max > 0.9 * all"]
redis-7-threads = ["node.utilization.max < 0.8 * all"]
`)
}

// Subscribers lose the messages that are published while they are not subscribed, and no
// others. Each case publishes 1,000 messages per second to 6 subscribers.
func TestLostMessages(t *testing.T) {
	tier.Slow(t)
	const (
		owner = `at = "1s", node = "primary of key room"`
		other = `at = "1s", node = "replica 0.0"` // has one of the classic subscribers
	)
	for _, c := range []struct{ name, command, settings, lost string }{
		{"no fault", "spublish", "", "== 0"},
		{"node restarts", "publish", `event.e = { do = "restart", ` + other + ` }`, "in [90, 110]"},
		{"host crashes", "publish", `event.e = { do = "crash-host", ` + other + ` }`, "in [1090, 1210]"},
		{"node pauses briefly", "publish", `event.e = { do = "freeze", for = "300ms", ` + other + ` }`, "== 0"},
		{"slot moves", "spublish", `event.e = { do = "move-slots", at = "1s", key = "room", node = "primary 0" }`,
			"in [540, 660]"},
		{"slot of a classic channel moves", "publish",
			`event.e = { do = "move-slots", at = "1s", key = "room", node = "primary 0" }`, "== 0"},
		{"manual failover", "spublish", `event.e = { do = "failover", at = "1s", node = "replica of key room" }`,
			"in [500, 660]"},
		{"owner dies", "spublish", `event.e = { do = "kill", ` + owner + ` }`, "< 660"},
		{"clients are cut off briefly", "spublish",
			`event.e = { do = "partition", for = "300ms", at = "1s", node = "client 1" }`, "== 0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := runPubSub(t, `duration = "6s"
cluster = { primaries = 3, replicas = 1, node_timeout = "1s" }
%s
[workload.w]
kind = "keys"
keys = ["room"]
mix = { %s = 1 }
rate = "1k/s"
arrivals = "constant"
subscribers = 6
subscriber_timeout = "1s"
[assertions]
"*" = ["pubsub.lost %s", "pubsub.delivered from 5s to 6s in [5900/s, 6100/s]", "pubsub.lost from 5s to 6s == 0"]
`, c.settings, c.command, c.lost)
			found := s.Diagnostic(result.Info, rule.LostMessages) != nil
			if found != (s.PubSub.Lost > 0) {
				t.Errorf("%v messages lost, but findings are %v", s.PubSub.Lost, s.Diagnostics)
			}
		})
	}
}

// Subscribers follow a Sentinel failover.
func TestSubscribersFollowSentinels(t *testing.T) {
	runPubSub(t, `duration = "8s"
cluster = { kind = "sentinel", primaries = 1, replicas = 1, down_after = "1s" }
event.e = { do = "kill", at = "1s", node = "primary 0" }
workload.w = { kind = "keys", keys = ["room"], mix = { publish = 1 }, rate = "1k/s", arrivals = "constant",
	subscribers = 6 }
assertions."*" = ["pubsub.delivered from 7s to 8s in [5900/s, 6100/s]"]
`)
}

// A subscriber that reads too slowly is disconnected again and again, and the others are
// not affected.
func TestSlowSubscriberResubscribes(t *testing.T) {
	s := runPubSub(t, `duration = "10s"
node.client_output_buffer_limit_pubsub = "4MiB"
[workload.w]
kind = "keys"
keys = ["room"]
mix = { spublish = 1 }
rate = "1k/s"
value_size = "10KB"
subscribers = 4
slow_subscribers = 1
slow_subscriber_rate = "4MB/s"
[assertions]
"*" = ["pubsub.disconnected in [3, 5]", "pubsub.loss_rate in [10%%, 20%%]", "pubsub.p50 < 1ms", "pubsub.max > 500ms"]
`)
	if loss := s.SLO.Find(result.Quantity{Metric: metric.PubSubLossRate}); loss.Verdict != result.Fail {
		t.Errorf("got %+v, want the lost messages to miss the SLO", loss)
	}
}

// Messages keep their channels while they wait in the queue of a congested bus link.
func TestCongestedBusLosesNoMessages(t *testing.T) {
	runPubSub(t, `duration = "1s"
client.processes = 30
workload.w = { kind = "burst", keys = "room:%%d", count = 30, command = "publish", size = 5000, from = "10ms",
	every = "10s", subscribers = 1 }
assertions."*" = ["bus.queue.max > 100KB", "pubsub.lost == 0", "pubsub.delivered == 5000/s"]
`)
}

// Forwarding PUBLISH over the cluster bus costs both sides within 25% of the measurements.
// Unpipelined commands consist mostly of system calls, which were twice as slow on the
// measuring machine as in the profile; see TestFanOutCost.
func TestClusterBusPublishCost(t *testing.T) {
	for _, row := range readPubSubRows(t, "bus.csv") {
		syscalls := 1
		if row["pipeline"] == "1" {
			syscalls = 2
		}
		s := runPubSub(t, `duration = "50ms"
cluster = { version = "redis-7.0", primaries = %s }
node.costs = { profile = "redis-7.0.15", event_loop = "%dns", connection = "%dns" }
workload.w = { kind = "keys", keys = ["b"], workers = 1, pipeline = %s, value_size = "%sB", mix = { publish = 1 } }`,
			row["n"], 2400*syscalls, 3550*syscalls, row["pipeline"], row["bytes"])
		check := func(node int, column string) {
			got, want := 1e6*s.Nodes[node].Utilization/s.Nodes[0].Commands, row.number(column)
			t.Logf("%s B, pipeline %s: primary %d spends %.1f µs, measured %.1f",
				row["bytes"], row["pipeline"], node, got, want)
			if math.Abs(got/want-1) > 0.25 {
				t.Errorf("that differs by %+.0f%%", 100*(got/want-1))
			}
		}
		check(0, "min_us")
		if row["pipeline"] != "1" {
			// The measured receivers had a lower priority, so they never read one message at a time.
			check(1, "other_node_median_us")
		}
	}
}

// Subscribers that move to another node pay for one TLS handshake each, however many
// channels they have, and none if they are already connected to that node.
func TestResubscribingCostsHandshakes(t *testing.T) {
	runPubSub(t, `duration = "2s"
cluster = { primaries = 3, replicas = 1 }
node = { tls = true, costs = { tls_handshake = "10ms" } }
workload.w = { kind = "keys", keys = "room:%%d", count = 100, mix = { spublish = 1 }, rate = "1k/s", subscribers = 20 }
[strategy.failover]
event.e = { do = "failover", at = "1s", node = "replica 0.0" }
[strategy.migration]
event.e = { do = "move-slots", at = "1s", key = "room:0", node = "primary 0" }
[assertions]
failover = ["pubsub.max in [150ms, 260ms]"]
migration = ["pubsub.max < 20ms"]
`)
}
