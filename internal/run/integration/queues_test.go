package integration

import (
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
)

// jobQueue returns a scenario with one queue workload, followed by the given settings.
func jobQueue(duration, protocol, more string) string {
	return fmt.Sprintf(`
		duration = %q
		[workload.jobs]
		kind = "queue"
		protocol = %q
		keys = "{q%%d}"
		%s`, duration, protocol, more)
}

func TestIdleWorkersWaitInTheNode(t *testing.T) {
	for _, c := range []struct{ push, pop string }{
		{"lpush", "brpop"}, {"rpush", "blpop"}, {"lpush", "blmove"}, {"zadd", "bzpopmin"}, {"xadd", "xreadgroup"},
	} {
		checkThresholds(t, fmt.Sprintf(`
			duration = "2s"
			[cluster]
			version = "redis-7.0"
			[client]
			timeout = "100ms"
			[workload.push]
			kind = "keys"
			keys = "queue:%%d"
			rate = "1k/s"
			mix = { %s = 1 }
			[workload.pop]
			kind = "keys"
			keys = "queue:%%d"
			workers = 200
			mix = { %s = 1 }
			[assertions]
			"*" = ["node.utilization.max < 10%%", "throughput{workload: pop} within 10%% of 1k/s", "errors.count == 0",
				"max < 1ms", "overloaded == 0", "queue.depth.max == 1", "queue.wait.max < 100us"]`, c.push, c.pop))
	}
}

// TestJobWaitMatchesErlangC compares with an M/M/4 queue at 75% utilization, in which the
// mean wait is 0.509 service times and 1.53 jobs are waiting on average.
func TestJobWaitMatchesErlangC(t *testing.T) {
	for _, protocol := range tier.Pick(t, []string{"list"},
		[]string{"list", "reliable-list", "sorted-set", "stream", "bullmq"}) {
		checkThresholds(t, jobQueue("1000s", protocol, `
			rate = "30/s"
			consumers = 4
			processing_time = "exponential(100ms)"
			[node.costs]
			pause_rate = "0/s"
			[network]
			latency = "1us"
			[assertions]
			"*" = ["queue.wait.mean within 15% of 50.9ms", "queue.depth.mean within 15% of 1.53", "overloaded == 0",
				"consumers.utilization within 3% of 75%", "queue.throughput within 3% of 30/s",
					"throughput within 3% of 30/s"]`))
	}
}

// TestStreamConsumers checks that a stream keeps its entries until it is trimmed, and that
// a consumer with a count takes a backlog in batches.
func TestStreamConsumers(t *testing.T) {
	checkThresholds(t, `
		duration = "4s"
		[workload.push]
		kind = "keys"
		keys = ["events"]
		rate = "2k/s"
		mix = { xadd = 1 }
		[workload.read]
		kind = "keys"
		keys = ["events"]
		workers = 2
		think_time = "900us"
		mix = { xreadgroup = 1 }
		[strategy.single]
		[strategy.batches.workload]
		read.counts = { xreadgroup = 10 }
		push.max_length = 1000
		[assertions]
		single = ["overloaded == 1", "list.length.max within 5% of 10000"]
		batches = ["overloaded == 0", "list.length.max <= 1001", "queue.throughput within 3% of 2k/s",
			"throughput{workload: read} < 1k/s", "consumers.utilization within 3% of 90%"]`)
}

func TestTooFewConsumers(t *testing.T) {
	r := checkThresholds(t, jobQueue("5s", "list", `
		rate = "1k/s"
		consumers = 5
		processing_time = "10ms"
		[assertions]
		"*" = ["queue.throughput within 5% of 500/s", "overloaded == 1", "findings{rule: queue-backlog} == 1",
			"queue.depth.max within 10% of 3000", "queue.wait.max within 10% of 3s", "p99 < 1ms"]`))
	if got := r.Strategies[0].Cause(); got == nil || got.Rule != rule.QueueBacklog {
		t.Errorf("the cause is %+v, want a queue backlog", got)
	}
}

// TestBlockTimeout checks that idle consumers ask again after each timeout, and that the
// client's much shorter timeout does not apply while they are blocked.
func TestBlockTimeout(t *testing.T) {
	checkThresholds(t, jobQueue("20s", "list", `
		rate = "0/s"
		consumers = 100
		block_timeout = "2s"
		[client]
		timeout = "200ms"
		[assertions]
		"*" = ["commands.count in [900, 1000]", "consumers.errors == 0", "unanswered == 0",
			"queue.throughput == 0/s"]`))
}

// TestBlockedConsumersThroughFailover follows real servers: after CLUSTER FAILOVER, Redis
// 7.0.15 and 8.8.0 answered every blocked client with UNBLOCKED, and Valkey 9.1.0 with MOVED.
func TestBlockedConsumersThroughFailover(t *testing.T) {
	const planned, killed = `do = "failover"` + "\n" + `node = "replica of key {q0}"`,
		`do = "kill"` + "\n" + `node = "primary of key {q0}"`
	for _, c := range []struct{ version, event, want string }{
		{"redis-7.0", planned,
			`"errors.count{workload: pop, kind: UNBLOCKED} in [18, 20]", "queue.wait.max in [0.9s, 1.1s]"`},
		{"valkey-9.1", planned, `"errors.count == 0", "moved.count{workload: pop} >= 18", "queue.wait.max < 10ms"`},
		{"redis-7.0", killed, `"errors.count{workload: pop, kind: CONNECTION} >= 20"`},
	} {
		checkThresholds(t, fmt.Sprintf(`
			duration = "8s"
			[cluster]
			version = %q
			replicas = 1
			node_timeout = "1s"
			[client]
			refresh_interval = "500ms"
			[workload.push]
			kind = "keys"
			keys = "{q%%d}"
			rate = "200/s"
			mix = { lpush = 1 }
			[workload.pop]
			kind = "keys"
			keys = "{q%%d}"
			workers = 20
			mix = { brpop = 1 }
			[event.e]
			at = "2s"
			%s
			[assertions]
			"*" = [%s, "queue.wait.max from 7s to 9s < 1ms", "queue.throughput from 7s to 9s within 15%% of 200/s",
				"unanswered == 0"]`, c.version, c.event, c.want))
	}
}

// TestConsumersOfACrashedHost checks that only a timeout frees a consumer whose node has
// vanished without closing the connection.
func TestConsumersOfACrashedHost(t *testing.T) {
	checkThresholds(t, jobQueue("12s", "list", `
		rate = "100/s"
		[cluster]
		replicas = 1
		node_timeout = "1s"
		[client]
		timeout = "500ms"
		refresh_interval = "500ms"
		[event.crash]
		at = "2s"
		do = "crash-host"
		node = "primary of key {q0}"
		[strategy.no-timeout]
		[strategy.timeout.workload.jobs]
		block_timeout = "2s"
		[assertions]
		no-timeout = ["queue.throughput from 10s to 13s == 0/s", "findings{rule: queue-backlog} == 1"]
		timeout = ["queue.throughput from 10s to 13s within 20% of 100/s"]`))
}

// TestBlockedConsumersThroughMigration follows real servers: clients stayed blocked while
// their slot was migrating. Once it had moved, 3 clients got MOVED within 0.1 s, and 100
// clients over the course of 1.1 s.
func TestBlockedConsumersThroughMigration(t *testing.T) {
	for consumers, allRedirected := range map[int]string{3: "2.2s", 100: "3.2s"} {
		checkThresholds(t, fmt.Sprintf(`
			duration = "4s"
			[workload.pop]
			kind = "keys"
			keys = "{q%%d}"
			workers = %d
			mix = { brpop = 1 }
			[event.move]
			at = "2s"
			do = "move-slots"
			key = "{q0}"
			node = "primary 1"
			[assertions]
			"*" = ["moved.count == %[1]d", "moved.count from 2s to 2.2s <= %[2]d", "moved.count from %[3]s to 5s == 0",
				"errors.count == 0"]`, consumers, max(3, consumers/5), allRedirected))
	}
	for _, protocol := range []string{"list", "stream", "bullmq"} {
		checkThresholds(t, jobQueue("4s", protocol, `
			rate = "500/s"
			[event.move]
			at = "2s"
			do = "move-slots"
			key = "{q0}"
			node = "primary 1"
			[assertions]
			"*" = ["errors.count == 0", "consumers.errors == 0", "queue.wait.max < 110ms", "lost_writes == 0",
				"queue.throughput within 10% of 500/s", "moved.count > 0"]`))
	}
}

// TestConsumersOfSeveralQueues checks that one blocking command serves all of its keys, at
// a cost for each, and only if they are in one slot.
func TestConsumersOfSeveralQueues(t *testing.T) {
	checkThresholds(t, `
		duration = "1s"
		node.costs = "redis-7.0.15"
		[workload.push]
		kind = "keys"
		keys = "{q}:%d"
		count = 100
		rate = "1k/s"
		mix = { lpush = 1 }
		[workload.pop]
		kind = "batch"
		keys = "{q}:%d"
		count = 100
		command = "brpop"
		workers = 200
		size = 1
		[strategy.one]
		[strategy.all.workload.pop]
		size = 100
		[strategy.scattered.workload]
		push.keys = "q:%d"
		pop = { keys = "q:%d", size = 100 }
		[assertions]
		one = ["queue.throughput within 10% of 1k/s", "node.utilization.max < 2%"]
		all = ["queue.throughput within 10% of 1k/s", "node.utilization.max > 5%", "queue.depth.max == 1"]
		scattered = ["queue.throughput == 0/s", "crossslot.count > 0"]`)
}

// TestCPUPerJob compares the CPU time per job with measurements for 1 to 1,000 blocked
// consumers. System calls were slower on the measuring machine than in the cost profile, so
// the cost of a connection is set to match that machine's lone GET.
func TestCPUPerJob(t *testing.T) {
	f, err := os.Open("testdata/blocked.csv")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	const profileGet, profileConnection = 6.5, 3.55 // µs
	loneGet := map[string]float64{}
	for _, row := range rows[1:] {
		server, name, consumers := row[0], row[1], row[2]
		want, _ := strconv.ParseFloat(row[6], 64)
		if name == "GET" {
			loneGet[server] = want
			continue
		}
		words := strings.Fields(strings.ToLower(strings.ReplaceAll(name, ";", "")))
		r := run(t, parse(t, fmt.Sprintf(`
			duration = "1s"
			warmup = "100ms"
			[cluster]
			version = %q
			[node.costs]
			profile = "redis-7.0.15"
			connection = "%.2fus"
			[workload.push]
			kind = "keys"
			keys = ["queue"]
			value_size = "64B"
			rate = "400/s"
			arrivals = "constant"
			mix = { %s = 1 }
			[workload.pop]
			kind = "keys"
			keys = ["queue"]
			value_size = "64B"
			workers = %s
			mix = { %s = 1 }`, server, profileConnection+loneGet[server]-profileGet, words[0], consumers, words[2])),
			Options{})
		busiest, idlest := 0.0, 1.0
		for _, n := range r.Strategies[0].Nodes {
			busiest, idlest = max(busiest, n.Utilization), min(idlest, n.Utilization)
		}
		got := (busiest - idlest) / 400 * 1e6
		t.Logf("%s, %s, n = %s: %.1f µs, measured %.1f µs", server, name, consumers, got, want)
		if math.Abs(got-want) > 0.25*want {
			t.Errorf("%s, %s, n = %s: %.1f µs per job, want %.1f µs", server, name, consumers, got, want)
		}
	}
}

// TestRecordingOmitsBlockedCommands checks that the example commands of a run include those
// that add jobs, but not those that wait for them.
func TestRecordingOmitsBlockedCommands(t *testing.T) {
	operations := withPlayback(t, jobQueue("1s", "sorted-set", `rate = "100/s"`)).Playback.Operations
	if len(operations) == 0 {
		t.Fatal("no example commands")
	}
	for _, o := range operations {
		if o.Command != "ZADD" {
			t.Errorf("got an example of %s, want only ZADD", o.Command)
		}
	}
}

func TestInvalidConsumers(t *testing.T) {
	const workers = "[workload.w]\nkind = \"keys\"\nkeys = \"q%d\"\nworkers = 2\n"
	for text, want := range map[string]string{
		workers + "mix = { brpop = 0.5, get = 0.5 }":                      "cannot send other commands",
		workers + "mix = { xreadgroup = 0.5, xack = 0.5 }":                `kind = "queue" with protocol = "stream"`,
		workers + "mix = { brpop = 1 }\npipeline = 4":                     "cannot use a pipeline",
		workers + "mix = { brpop = 1 }\ncount = 3":                        "2 consumers cannot serve 3 queues",
		workers + "mix = { brpop = 1 }\ntype = \"hash\"":                  `need type = "list"`,
		workers + "block_timeout = \"1s\"":                                "needs workers that send a blocking command",
		jobQueue("1s", "list", ""):                                        "rate",
		jobQueue("1s", "list", "rate = \"1/s\"\n[proxy]\npods = 1"):       "cannot pass through a proxy",
		jobQueue("1s", "list", "rate = \"1/s\"\n[cluster]\ngossip=false"): "Set cluster.gossip = true",
	} {
		_, err := scenario.Parse("test.toml", []byte(text), scenario.Options{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want one with %q, for:\n%s", err, want, text)
		}
	}
}

// streamReaders returns a scenario in which 20 readers block in XREAD on two streams that
// together get 200 entries per second, followed by the given settings.
func streamReaders(duration, more string) string {
	return `
		duration = "` + duration + `"
		workload.push = { kind = "keys", keys = "{q}%d", count = 2, rate = "200/s", arrivals = "constant",
			mix = { xadd = 1 } }
		workload.tail = { kind = "keys", keys = "{q}%d", count = 2, workers = 20, mix = { xread = 1 } }
		` + more
}

// Every reader in XREAD receives every entry of its stream, and falls behind on its own.
func TestXReadFansOut(t *testing.T) {
	checkThresholds(t, streamReaders("6s", `
		workload.group = { kind = "keys", keys = "{q}%d", count = 2, workers = 4, mix = { xreadgroup = 1 } }
		[strategy]
		fast    = {}
		slow    = { workload.tail.think_time = "20ms" }
		trimmed = { workload.tail.think_time = "20ms", workload.push.max_length = 10 }
		[assertions]
		"*" = ["queue.throughput{workload: group} within 1% of 200/s", "errors.count == 0"]
		fast = ["queue.throughput{workload: tail} within 1% of 2k/s", "throughput{workload: tail} within 1% of 2k/s",
			"queue.wait.max < 1ms", "overloaded == 0"]
		slow = ["queue.throughput{workload: tail} within 3% of 1k/s", "queue.depth.max > 6000", "overloaded == 1"]
		trimmed = ["queue.throughput{workload: tail} within 3% of 1k/s", "queue.depth.max in [200, 210]",
			"queue.offered{workload: tail} within 1% of 2k/s", "queue.dropped{workload: tail} within 3% of 6000",
			"queue.dropped{workload: group} == 0", "findings{rule: dropped-jobs} == 1"]`))
}

// A reader in XREAD resumes after the last entry that it has seen, so it misses none while
// it finds the stream's new node.
func TestXReadThroughFailoverAndMigration(t *testing.T) {
	const failover = `event.e = { at = "2s", do = "failover", node = "replica 0.0" }`
	for _, c := range []struct{ settings, want string }{
		{`cluster = { version = "redis-7.0", primaries = 1, replicas = 1 }` + "\n" + failover,
			`"errors.count{workload: tail, kind: UNBLOCKED} in [10, 20]", "queue.wait.max in [0.9s, 1.1s]"`},
		{`cluster = { version = "valkey-9.1", primaries = 1, replicas = 1 }` + "\n" + failover,
			`"errors.count == 0", "moved.count{workload: tail} >= 10"`},
		{`event.e = { at = "2s", do = "move-slots", key = "{q}0", node = "primary 1" }`,
			`"errors.count == 0", "moved.count{workload: tail} >= 10", "queue.wait.max < 1.1s"`},
	} {
		checkThresholds(t, streamReaders("6s", fmt.Sprintf(`%s
			assertions."*" = [%s, "queue.throughput within 1%% of 2k/s", "queue.wait.max from 6s to 7s < 1ms"]`,
			c.settings, c.want)))
	}
}

// XREAD is a read, so a demoted primary would accept it. The readers of a Sentinel deployment
// must move to the new primary when the old one closes their connections.
func TestXReadThroughSentinelFailover(t *testing.T) {
	checkThresholds(t, streamReaders("16s", `
		cluster = { kind = "sentinel", replicas = 1 }
		client.subscribe_to_sentinels = false
		event.e = { at = "2s", do = "failover", node = "sentinel 0" }
		assertions."*" = ["consumers.errors == 20", "queue.throughput within 1% of 2k/s"]`))
}

// Busy consumers often end a run with some waiting jobs, but only those that cannot keep up are overloaded.
func TestBusyQueueIsNotOverloaded(t *testing.T) {
	s := parse(t, `
duration = "20s"
cluster.kind = "standalone"
workload.jobs = { preset = "sidekiq", rate = "8/s", consumers = 2, processing_time = "exponential(200ms)" }
strategy = { busy = {}, behind.workload.jobs.rate = "14/s" }
`)
	s.Seeds = tier.Pick(t, 10, 40)
	r := run(t, s, Options{})
	busy, behind := r.Strategy("busy").OverloadedSeeds, r.Strategy("behind").OverloadedSeeds
	if busy > s.Seeds/20 || behind < s.Seeds {
		t.Errorf("of %d runs, %d are overloaded at 80%% of the consumers' capacity and %d at 140%%",
			s.Seeds, busy, behind)
	}
}
