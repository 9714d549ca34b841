package integration

import (
	"math"
	"slices"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Each rule fires when its condition is true and names the right subject. It does not
// fire in similar but harmless situations.
func TestFindings(t *testing.T) {
	tier.Slow(t)
	const coldPools = "cold_start = true\nconnections = 2\npool.connect_timeout = \"1s\""
	const (
		even  = "keys = \"product:%d\"\ncount = 20000\n"
		short = "duration = \"500ms\"\nwarmup = \"0s\"\n[cluster]\n"
		quiet = short + "gossip = false\nprimaries = 6\n[workload.w]\nkind = \"keys\"\n"
		busy  = "duration = \"50ms\"\nwarmup = \"0s\"\n[cluster]\ngossip = false\nprimaries = 6\n" +
			"[workload.w]\nkind = \"keys\"\n" // for workers that saturate a node
		batch  = short + "gossip = false\n[workload.w]\nkind = \"batch\"\nrate = \"500/s\"\n"
		memory = short + "primaries = 1\n[workload.w]\nkind = \"keys\"\nmix = { set = 1 }\nrate = \"10k/s\"\n" + even
	)
	const dies = `duration = "8s"
warmup = "0s"
client.read_from = "replica"
cluster = { primaries = 6, replicas = 1, node_timeout = "1s" }
event.kill = { at = "2s", do = "kill", node = "primary 0" }
[workload.w]
kind = "keys"
`
	for _, x := range []struct {
		rule, subject string // an empty subject means that the rule must not fire
		scenario      string
	}{
		{"hot-node", "primary 1", quiet + even + "rate = \"20k/s\"\npopularity = \"hot-key(0.6)\""},
		{"hot-node", "", quiet + even + "rate = \"20k/s\"\npopularity = \"zipf(0.9)\""},
		// A promoted replica is not reported as hot under evenly spread reads, but it is if
		// most writes go to one key.
		{"hot-node", "", dies + even + "rate = \"2k/s\"\nmix = { get = 1 }"},
		{"hot-node", "primary 1", dies + even + "rate = \"2k/s\"\npopularity = \"hot-key(0.9)\"\n" +
			"mix = { set = 1 }\n[workload.v]\nkind = \"keys\"\nrate = \"4k/s\"\nmix = { get = 1 }\n" + even},
		{"too-few-replicas", "replica 0.0", dies + even + "rate = \"200/s\"\nmix = { set = 1 }\nwait_replicas = 1"},
		{"too-few-replicas", "", dies + even + "rate = \"200/s\"\nmix = { set = 1 }"},
		{"cpu-imbalance", "primary 3", busy + "keys = [\"item:8\"]\nworkers = 100"},
		{"cpu-imbalance", "", busy + even + "workers = 2000"}, // all nodes are busy
		{"hot-slot", "slot 8914", busy + "keys = [\"item:8\"]\nworkers = 100"},
		{"hot-key", "item:8", quiet + "keys = [\"item:8\"]\nrate = \"5k/s\""},
		{"hot-key", "", quiet + "keys = \"{item}:%d\"\ncount = 10\nrate = \"20k/s\""}, // a hot slot, but no hot key
		{"oversized-slot", "slot 4129", quiet + even +
			"rate = \"1k/s\"\n[workload.v]\nkind = \"keys\"\nrate = \"1k/s\"\ncount = 5000\nkeys = \"{product:0}:%d\""},
		{"oversized-slot", "", quiet + even + "rate = \"1k/s\"\npopularity = \"hot-key(0.9)\""},
		{"big-key", "report", quiet + "keys = [\"report\"]\nrate = \"20/s\"\nvalue_size = \"2MB\""},
		{"big-key", "tags", quiet +
			"keys = [\"tags\"]\nrate = \"20/s\"\nvalue_size = \"8B\"\nelements = 20000\nmix = { hgetall = 1 }"},
		{"big-key", "", quiet + "keys = [\"report\"]\nrate = \"20k/s\"\nvalue_size = \"2KB\""}, // hot, but not big
		{"split-batches", "w", batch + even + "size = 50"},
		{"split-batches", "", batch + "keys = \"{product}:%d\"\ncount = 1000\nsize = 50"}, // one slot, one command
		{"missing-keys", "none", quiet + even + "rate = \"20k/s\"\nmix = { get = 0.9, setex = 0.1 }\nttl = \"100ms\""},
		{"missing-keys", "", quiet + even + "rate = \"20k/s\""},
		{"connection-storm", "every client", quiet + even +
			"rate = \"20k/s\"\n[client]\nprocesses = 1000\n" + coldPools},
		{"maxclients", "primary 3",
			quiet + even + "rate = \"20k/s\"\n[node]\nmaxclients = 20\n[client]\nprocesses = 100\nconnections = 2"},
		{"maxclients", "", quiet + even +
			"rate = \"20k/s\"\n[node]\nmaxclients = 200\n[client]\nprocesses = 100\nconnections = 2"},
		{"connection-storm", "", quiet + even +
			"rate = \"20k/s\"\n[client]\nprocesses = 10\n" + coldPools},
		{"eviction", "primary 0", memory + "[node]\nmaxmemory = \"1MB\"\nmaxmemory_policy = \"allkeys-lru\""},
		{"eviction", "", memory + "[node]\nmaxmemory = \"100MB\"\nmaxmemory_policy = \"allkeys-lru\""},
		{"out-of-memory", "primary 0", memory + "[node]\nmaxmemory = \"1MB\""},
		{"out-of-memory", "", memory},
		{"client-sampler", "product:0", quiet + even +
			"rate = \"20k/s\"\npopularity = \"zipf(0.99)\"\n[client.sampler]\ncounters = 50\nsample_ratio = 0.1"},
	} {
		var subjects, all []string
		for _, f := range run(t, parse(t, "title = \"x\"\n"+x.scenario), Options{}).Strategies[0].Diagnostics {
			subject := "none"
			i := slices.IndexFunc(f.Subjects, func(r result.Ref) bool { return r.Name == x.subject })
			if len(f.Subjects) > 0 {
				subject = f.Subjects[max(0, i)].Name
			}
			all = append(all, string(f.Rule)+" "+subject)
			if string(f.Rule) == x.rule {
				subjects = append(subjects, subject)
			}
		}
		var want []string
		if x.subject != "" {
			want = []string{x.subject}
		}
		if !slices.Equal(subjects, want) {
			t.Errorf("%s fired for %q, want %q, in\n%s\nall findings: %q", x.rule, subjects, want, x.scenario, all)
		}
	}
}

// A slot's share of commands is computed over its primary and replicas together.
func TestHotSlotOfReplicas(t *testing.T) {
	r := run(t, parse(t, `
title = "x"
duration = "500ms"
warmup = "0s"
client.read_from = "any"
cluster = { primaries = 6, replicas = 1 }
[workload.hot]
kind = "keys"
keys = ["item:8"]
rate = "10k/s"
mix = { get = 1 }
[workload.others]
kind = "keys"
keys = "product:%d"
count = 20000
rate = "6k/s"
mix = { get = 1 }
`), Options{})
	// The shard also has a sixth of the other keys, so the share is 10k/(10k+1k).
	d := r.Strategies[0].Diagnostic(result.Info, rule.HotSlot)
	if d.Name(result.SlotRef) != "slot 8914" || d.Name(result.NodeRef) != "primary 3" ||
		math.Abs(d.Values["command_share"]-10.0/11) > 0.005 {

		t.Errorf("got %+v, want slot 8914 with 91%% of the commands in the shard of primary 3", d)
	}
}
