package integration

import "testing"

// Useful work depends on what the application gets, and not on how many commands that takes.
func TestUsefulWork(t *testing.T) {
	const common = `duration = "1s"
warmup = "100ms"
seeds = 1
cluster = { primaries = 3, gossip = true }
network.latency = "100us"
[workload.w]
kind = "keys"
keys = "k:%d"
`
	const steady = "rate = \"100/s\"\narrivals = \"constant\"\n"
	for name, c := range map[string]struct {
		workload       string
		work, commands float64 // per second, and per read
		minLatencyUs   float64
	}{
		"whole hash": {steady + "elements = 3000\nmix = { hgetall = 1 }", 300_000, 1, 200},
		"split hash": {steady + "elements = 300\nshards = 10\nmix = { hgetall = 1 }", 300_000, 10, 200},
		"paged hash": {steady + "elements = 3000\nmix = { hscan = 1 }\ncounts.hscan = 100\npages.hscan = 30",
			300_000, 30, 30 * 200},
		"one page": {steady + "elements = 3000\nmix = { hscan = 1 }\ncounts.hscan = 100", 10_000, 1, 200},
		"split top 100": {steady + "type = \"zset\"\nelements = 500\nshards = 16\nmix = { zrevrange = 1 }\n" +
			"counts.zrevrange = 100", 10_000, 16, 200},
		"split range of scores": {steady + "type = \"zset\"\nelements = 500\nshards = 4\nmix.zrangebyscore = 1\n" +
			"counts.zrangebyscore = 100", 40_000, 4, 200},
		"split range of all ranks": {steady + "type = \"zset\"\nelements = 500\nshards = 4\nmix.zrange = 1\n" +
			"counts.zrange = 500", 200_000, 4, 200},
		"split member": {steady + "elements = 300\nshards = 10\nmix = { hget = 1 }", 100, 1, 200},
		"misses":       {steady + "count = 4\nprefill = 0", 0, 1, 200},
		"lock waiters": {"purpose = 'lock'\nworkers = 5\nthink_time = \"10ms\"\nmix = { exists = 1 }", 0, 1, 200},
	} {
		t.Run(name, func(t *testing.T) {
			w := runCommands(t, common+c.workload).Workloads[0]
			if w.Work < 0.98*c.work || w.Work > 1.02*c.work || w.CommandsPerRead != c.commands ||
				w.Latency.P50 < c.minLatencyUs {
				t.Errorf("got %.0f units of work per second, %v commands per read and a median latency of %.0f µs, "+
					"want %.0f, %v and at least %.0f µs",
					w.Work, w.CommandsPerRead, w.Latency.P50, c.work, c.commands, c.minLatencyUs)
			}
		})
	}
}

// A client's deadline limits each page, and not the whole iteration.
func TestDeadlineAppliesToEachPage(t *testing.T) {
	runCommands(t, `duration = "1s"
network.latency = "1ms"
client.deadline = "10ms"
assertions."*" = ["errors.count == 0", "p50 > 40ms"]
workload.w = { kind = "keys", keys = "k", elements = 200, rate = "20/s", mix = { hscan = 1 }, pages = { hscan = 20 } }
`)
}

// A local cache serves reads of whole collections and of ranges, but not of single members.
func TestCachedCollections(t *testing.T) {
	for command, hitRate := range map[string]string{"hgetall": "> 95%", "zrevrange": "> 95%", "zscore": "== 0"} {
		runCommands(t, `duration = "1s"
client = { processes = 1, cache = { entries = 10, ttl = "1s" } }
assertions."*" = ["cache.hit_rate `+hitRate+`", "errors.count == 0"]
workload.w = { kind = "keys", keys = "k", type = "zset", elements = 200, rate = "200/s", mix.`+command+` = 1 }
`)
	}
}

// A lock is acquired about once per hold time, however often the others try.
func TestLock(t *testing.T) {
	for delay, attempts := range map[string]string{"1ms": "15.9k/s", "10ms": "1.9k/s"} {
		runCommands(t, `duration = "1s"
assertions."*" = ["work within 10% of 49/s", "throughput within 10% of `+attempts+`"]
workload.w = { kind = "keys", purpose = "lock", keys = "k", workers = 20, mix.setnx = 1, hold_time = "20ms",
	retry_delay = "exponential(`+delay+`)" }
`)
	}
}

// Each setting leaves the busiest node with the number of commands per second that follows from its definition.
func TestCommandsThatReachANode(t *testing.T) {
	for settings, want := range map[string]float64{
		// Each process also sends one command that is rejected.
		`mix.incr = 1, limit = "50/s", reject_locally = true`:                            50 + 2,
		`mix.incrby = 1, flush_interval = "100ms"`:                                       2 * 10,
		`mix.pfadd = 1, flush_interval = "100ms"`:                                        2 * 10,
		`mix.hincrby = 1, elements = 5, flush_interval = "100ms"`:                        2 * 10 * 5,
		`mix.zincrby = 1, type = "zset", elements = 1_000_000, flush_interval = "100ms"`: 9000, // nothing to merge
		`mix.incr = 1, shards = 7, spread = true`:                                        9000 / 7,
	} {
		s := runCommands(t, `duration = "1s"
cluster.primaries = 7
client = { processes = 2, pipelined = true, connections = 1 }
workload.w = { kind = "keys", keys = "k", rate = "9k/s", `+settings+` }
`)
		most := 0.0
		for _, n := range s.Nodes {
			most = max(most, n.Commands)
		}
		if most < 0.9*want || most > 1.1*want {
			t.Errorf("%s: got %.0f commands per second, want %.0f", settings, most, want)
		}
	}
}
