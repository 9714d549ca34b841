package swarm

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/sim"
	"hotslot/sim/slots"
)

// This file generates reshardings and jobs that are small enough to run whole with all keys. The nodes are slow, and
// busy ones run scripts, so that few operations make a high load.

// A longDraft is a scenario with a resharding or a job, both of which are named "work". It has no SLO or duration yet.
type longDraft struct {
	draft
	primaries, keys int
	isJob           bool
	seconds         float64  // a rough estimate of how long the work takes
	traits          []string // for the description
	goals           []goal
}

// A goal is an objective whose limit is a multiple of a value in a pilot run.
type goal struct {
	metric           metric.ID
	selector, window string
	margin           float64
	isFromStart      bool // the value is that of the first seconds of the work, so a later harm misses the limit
}

const (
	workStart   = 1    // in seconds, which is when the warm-up ends
	bytesPerKey = 1100 // memory of a key with a value of 1 KB
)

// newLongDraft returns the scenario for a seed. Every third one has a job.
func newLongDraft(seed uint64) *longDraft {
	d := &rng{Stream: sim.NewStream(seed, "long work")}
	l := &longDraft{primaries: pick(d, 3, 4, 6), keys: pick(d, 100_000, 200_000, 300_000), isJob: seed%3 == 0}
	l.add("", "seed", seed)
	l.add("cluster", "primaries", l.primaries, "replicas", pick(d, 0, 1),
		"version", pick(d, "redis-7.2", "redis-7.2", "valkey-9.1"))
	l.add("node", "costs.speed", 0.1)
	l.add(
		"client",
		"library",
		pick(d, "lettuce", "jedis", "go-redis", "redis-py", "ioredis"),
		"processes",
		pick(d, 2, 4),
	)
	l.add("workload.api", "kind", "keys", "keys", "item:%d", "count", l.keys, "value_size", pick(d, "200B", "1KB"),
		"rate", pick(d, "500/s", "1k/s"), "popularity", pick(d, "uniform", "zipf(0.99)"),
		"mix", mix("get", "set", pick(d, 5, 30)))
	roundTrip := 0.0002
	if d.oneIn(5) {
		l.describe("zones")
		l.add("cluster", "zones", 3)
		roundTrip = 0.0008
	}
	window, duration := "", metric.JobDuration
	if l.isJob {
		l.addJob(d, roundTrip)
	} else {
		l.addResharding(d, roundTrip)
		window, duration = pick(d, "", " during work", " during work"), metric.MigrationDuration
	}
	selector := pick(d, "", "{workload: api}")
	l.limit(d, metric.P99, selector, window)
	if d.oneIn(2) {
		l.limit(d, pick(d, metric.P999, metric.MaxLatency), selector, window)
	}
	if d.oneIn(2) {
		l.limit(d, metric.ErrorsRate, selector, window)
	}
	if d.oneIn(3) {
		l.goals = append(l.goals, goal{metric: duration, margin: pick(d, 0.6, 1.5, 2, 3)})
	}
	l.add("", "description", strings.Join(l.traits, ", "))
	return l
}

// add sets alternating keys and values in a table.
func (l *longDraft) add(table string, pairs ...any) { l.draft = l.set(inTable(table, pairs...)...) }

func (l *longDraft) describe(trait string) { l.traits = append(l.traits, trait) }

// limit adds a goal with a random margin.
func (l *longDraft) limit(d *rng, id metric.ID, selector, window string) {
	g := goal{id, selector, window, pick(d, 1.5, 2, 3), !d.oneIn(6)}
	if d.oneIn(20) {
		g.margin = 0.6
	}
	l.goals = append(l.goals, g)
}

// A reshardPlan is what the generator knows about the slots that move.
type reshardPlan struct {
	slots          int     // in total
	source, target int     // a primary that gives away its lowest slots, and one that gets slots; -1 for a new one
	fromSource     int     // slots that leave source
	growth         float64 // of the data and the load of target, as a factor
}

// firstSlot returns the lowest slot of a primary, give or take one.
func (l *longDraft) firstSlot(primary int) int { return primary * slots.Count / l.primaries }

// addPlan adds the event that moves slots.
func (l *longDraft) addPlan(d *rng) reshardPlan {
	action := pick(d, "scale-out", "scale-out", "drain", "drain", "rebalance", "move-slots")
	l.describe(action)
	l.add("event.work", "at", fmt.Sprint(workStart, "s"), "do", action)
	if action == "drain" {
		l.primaries = max(4, l.primaries)
		l.add("cluster", "primaries", l.primaries)
	}
	n := l.primaries
	each, source := slots.Count/n, 1+d.below(n-1)
	switch action {
	case "scale-out":
		l.add("event.work", "node", "added 0")
		if slices.Contains(l.draft, setting{"cluster", "replicas", "1"}) {
			l.add("event.work", "replicas", "added 1")
		}
		return reshardPlan{slots.Count / (n + 1), source, -1, each / (n + 1), 1}
	case "drain":
		l.add("event.work", "node", fmt.Sprint("primary ", source))
		if d.oneIn(3) {
			l.add("event.work", "to", "primary 0")
			return reshardPlan{each, source, 0, each, 2}
		}
		return reshardPlan{each, source, 0, each, float64(n) / float64(n-1)}
	case "rebalance":
		l.add("event.work", "weights", literal(`{ "primary 0" = 2 }`))
		return reshardPlan{each * (n - 1) / (n + 1), source, 0, each / (n + 1), float64(2*n) / float64(n+1)}
	default:
		count, first := pick(d, 1000, 2000), l.firstSlot(source)+1
		l.add("event.work", "node", "primary 0", "slots", fmt.Sprintf("%d-%d", first, first+count-1))
		return reshardPlan{count, source, 0, count, 1 + float64(count)/float64(each)}
	}
}

// addResharding adds a migration key by key, and up to two things that make a part of it differ from the rest.
func (l *longDraft) addResharding(d *rng, roundTrip float64) {
	p := l.addPlan(d)
	batch, parallel := pick(d, 5, 10, 10, 100), pick(d, 1, 1, 1, 2, 4)
	l.add("event.work", "batch_size", batch, "parallel", parallel)
	keysPerSlot, rounds := float64(l.keys)/slots.Count, float64(p.slots/parallel)
	batches := max(1, keysPerSlot/float64(batch)+0.5)
	l.seconds = rounds * ((float64(l.primaries+4)+3*batches)*(roundTrip+0.0002) + 0.0001*keysPerSlot)
	if wanted := pick(d, 20.0, 25); l.seconds < wanted {
		l.add("event.work", "pause", fmt.Sprintf("%.0fms", math.Ceil(1000*(wanted-l.seconds)/rounds/batches)))
		l.seconds = wanted
	}
	switch d.below(4) {
	case 0:
		l.add("client", "refresh_interval", "5s")
	case 1:
		l.describe("no topology refresh")
		l.add("client", "library", "lettuce@6.8")
	}
	for range pick(d, 0, 1, 1, 1, 1, 2) {
		l.addHazard(d, p)
	}
}

// addHazard adds something that may show only late in the plan.
func (l *longDraft) addHazard(d *rng, p reshardPlan) {
	lateSlot := l.firstSlot(p.source) + p.fromSource*(60+d.below(35))/100
	hazards := []string{"big key", "big key", "hot key", "hot tag", "busy source", "busy nodes", "nearly full"}
	if p.target >= 0 {
		hazards = append(hazards, "busy nodes", "nearly full")
	}
	hazard := pick(d, hazards...)
	if slices.Contains(l.traits, hazard) {
		return
	}
	l.describe(hazard)
	switch hazard {
	case "big key":
		l.add("workload.index", "kind", "keys", "keys", "index", "slots", []int{lateSlot}, "type", "hash",
			"elements", pick(d, 2000, 30_000, 100_000, 200_000), "rate", "5/s", "mix", literal("{ hget = 1 }"))
	case "hot key":
		l.addScript("limiter", pick(d, 0.3, 0.6), "keys", "quota", "slots", []int{lateSlot})
		if p.target >= 0 && d.oneIn(2) {
			l.addScript("ranking", 0.6, "keys", "ranking", "slots", []int{l.firstSlot(p.target)})
		}
	case "hot tag":
		l.add("workload.tenant", "kind", "batch", "keys", "{acme}:%d", "slots", []int{lateSlot},
			"count", pick(d, 500, 5000), "command", "mget", "size", pick(d, 2, 5), "rate", "300/s")
	case "busy source":
		l.addScript("stock", pick(d, 0.4, 0.6), "keys", "stock", "slots", []int{l.firstSlot(p.source+1) - 2})
	case "busy nodes":
		each := min(0.75, pick(d, 0.6, 1, 1.1)/p.growth)
		l.addScript("checkout", each*float64(l.primaries), "keys", "cart:%d", "count", 5000)
		// Every step waits in the queue of an overloaded node. Small pools and parallel moves keep the run short.
		const parallel = 16
		l.seconds = 20
		l.add("client", "library", "jedis", "processes", 2)
		l.add("event.work", "batch_size", 100, "parallel", parallel, "pause", fmt.Sprint(15_000*parallel/p.slots, "ms"))
	case "nearly full":
		l.limitMemory(d, p.growth)
	}
}

// addScript adds a workload that keeps the given number of cores busy.
func (l *longDraft) addScript(name string, cores float64, keys ...any) {
	l.add("workload."+name, "kind", "keys", "mix", literal("{ eval = 1 }"), "script", literal(`["get"]`),
		"script_time", "100us", "rate", fmt.Sprintf("%.0f/s", 900*cores))
	l.add("workload."+name, keys...)
}

// limitMemory sets a maxmemory that a primary may reach when its data grows by the given factor.
func (l *longDraft) limitMemory(d *rng, growth float64) {
	factor := max(1.1, pick(d, 1+0.5*(growth-1), 1+0.8*(growth-1), 1.15*growth))
	policy := pick(d, "noeviction", "allkeys-lru")
	l.describe(policy)
	l.add("workload.api", "value_size", "1KB")
	l.add("node", "maxmemory_policy", policy,
		"maxmemory", fmt.Sprintf("%.0fMB", 1+factor*float64(l.keys/l.primaries)*bytesPerKey/1e6))
	if policy != "noeviction" {
		l.limit(d, pick(d, metric.HitRate, metric.EvictedKeys), "", "")
	}
}

// addJob adds a job whose workers are paced by a rate limit, or by their round trips and their think time.
func (l *longDraft) addJob(d *rng, roundTrip float64) {
	l.keys, l.seconds = pick(d, 50_000, 100_000), pick(d, 20.0, 30, 40)
	workers, pipeline := pick(d, 1, 2, 8), pick(d, 1, 10, 100)
	l.add("workload.api", "count", l.keys)
	l.add("workload.work", "kind", "burst", "keys", "item:%d", "count", l.keys, "size", l.keys,
		"from", fmt.Sprint(workStart, "s"), "every", "24h", "workers", workers, "pipeline", pipeline, "command", "set")
	kind := pick(
		d,
		"reads",
		"overwrites",
		"deletes",
		"creates",
		"fills memory",
		"fills memory",
		"goes by tag",
		"overruns",
	)
	l.describe("job that " + kind)
	rate := float64(l.keys) / l.seconds
	think := float64(workers*pipeline)/rate - roundTrip
	if d.oneIn(2) && kind != "overruns" { // A rate limit must fit the interval.
		l.describe("rate limit")
		l.add("workload.work", "rate_limit", fmt.Sprintf("%.0f/s", rate))
	} else if think > 0.0005 {
		l.add("workload.work", "think_time", fmt.Sprintf("%.1fms", 1000*think))
	}
	switch kind {
	case "reads":
		l.add("workload.work", "command", "get")
	case "deletes":
		l.add("workload.work", "command", pick(d, "del", "unlink"))
		l.limit(d, metric.HitRate, "", "")
	case "creates":
		l.add("workload.work", "keys", "report:%d", "prefill", 0, "command", "setex", "ttl", "12h")
	case "fills memory":
		l.add("workload.work", "keys", "report:%d", "prefill", 0, "value_size", "1KB")
		l.limitMemory(d, 2)
	case "goes by tag": // One of the tenants also has a hot key.
		l.add("workload.work", "keys", "{tenant%t}:%d", "tags", 4, "burst_tag", pick(d, "all", "next"))
		l.addScript("limiter", pick(d, 0.5, 0.8), "keys", fmt.Sprintf("{tenant%d}:quota", pick(d, 0, 3)))
	case "overruns":
		l.add("workload.work", "every", fmt.Sprintf("%.0fs", 0.6*l.seconds))
	}
}
