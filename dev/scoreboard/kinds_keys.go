package main

import (
	"fmt"
	"strings"

	"hotslot/result"
	"hotslot/sim/slots"
)

// localCache is the cure for a key that is read too often.
var localCache = settings{
	{"client.cache.entries", 100},
	{"client.cache.ttl", "10s"},
	{"client.cache.policy", "tinylfu"},
	{"client.cache.coalesce", "wait"},
}

// keyKinds are faults in which a few keys take too much of one node's time.
var keyKinds = []kind{
	{name: "hot-key-read", rules: "hot-key", obvious: true, pairs: true, local: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			name := s.keyOn(s.victim)
			s.addWorkload(table{
				"keys":       []string{name},
				"mix":        table{"get": 1},
				"value_size": byteSize(s.between(20, 500)),
				"rate":       perSecond(s.excess()),
			})
			s.addNeighbor(name, s.lightRate())
			return Fault{Culprits: blame(key(name)), harms: s.overloads(s.node()), cure: localCache}
		}},
	{name: "hot-key-at-cpu-limit", rules: "hot-key", obvious: true,
		prepare: all(slowNodes, plainClient, noThreads, func(s *site) {
			s.profile, s.busy, s.seconds = "round-100k", false, 3
			s.rate = s.between(0.01, 0.03) * float64(s.primaries) / s.getTime()
			s.set("node.cpu_limit", round(s.between(0.3, 0.6)))
		}),
		plant: func(s *site) Fault {
			name, owner := s.keyOn(s.victim), s.node()
			s.addWorkload(table{
				"keys": []string{name},
				"mix":  table{"get": 1},
				"rate": perSecond(s.between(0.7, 0.9) * s.severity * s.peak()),
			})
			return Fault{Culprits: blame(key(name)), cure: localCache,
				harms: func(run *result.Strategy) bool { return nodeIn(run, owner).Quota > saturated }}
		}},
	{name: "hot-key-in-family", rules: "hot-key", obvious: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			prefix, share := s.name(), s.between(0.6, 0.9)
			s.addWorkload(table{
				"keys":       prefix + ":%d",
				"count":      whole(s.between(1000, 20_000)),
				"popularity": "hot-key(" + decimal(share) + ")",
				"mix":        table{"get": 1},
				"rate":       perSecond(s.excess() / share),
			})
			return Fault{
				Culprits: blame(key(prefix + ":0")),
				harms:    s.overloads(s.owner(prefix + ":0")),
				cure:     localCache,
			}
		}},
	{name: "hot-key-zipf", rules: "hot-key", obvious: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			prefix := s.name()
			s.addWorkload(table{
				"keys":       prefix + ":%d",
				"count":      10_000,
				"popularity": "zipf(" + decimal(s.between(1.8, 2.2)) + ")",
				"mix":        table{"get": 0.875, "set": 0.125},
				"rate":       perSecond(1.3 * s.excess()),
			})
			return Fault{Culprits: blame(key(prefix + ":0")), harms: s.overloads(s.owner(prefix + ":0"))}
		}},
	{name: "hot-key-on-replica", rules: "hot-key", obvious: true,
		prepare: all(slowNodes, plainClient, noEvents, func(s *site) {
			s.replicas = 1
			s.set("client.read_from", "replica")
		}),
		plant: func(s *site) Fault {
			name := s.keyOn(s.victim)
			s.addWorkload(table{"keys": []string{name}, "mix": table{"get": 1}, "rate": perSecond(s.excess())})
			s.addNeighbor(name, s.lightRate())
			return Fault{
				Culprits: blame(key(name)),
				harms:    s.overloads(fmt.Sprintf("replica %d.0", s.victim)),
				cure:     localCache,
			}
		}},
	{name: "leaderboard", rules: "hot-key slow-command", obvious: true, single: true,
		prepare: all(slowNodes, noThreads),
		plant: func(s *site) Fault {
			const perElement = 100e-9 // CPU seconds
			name, top := s.keyOn(s.victim), s.between(100, 500)
			s.addWorkload(table{
				"keys":       []string{name},
				"type":       "zset",
				"elements":   100_000,
				"value_size": "16B",
				"mix":        table{"zrevrange": 0.75, "zincrby": 0.25},
				"counts":     table{"zrevrange": whole(top)},
				"rate":       perSecond(s.between(1.5, 2) * s.severity * s.speed / (top * perElement)),
			})
			s.addNeighbor(name, s.lightRate())
			return Fault{Culprits: blame(key(name)), harms: s.overloads(s.node())}
		}},
	{name: "hot-key-write", rules: "hot-key", obvious: true, pairs: true, local: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			name := s.keyOn(s.victim)
			f := Fault{Culprits: blame(key(name)), harms: s.overloads(s.node())}
			t := pick(s, table{"kind": "counter", "key": name},
				table{"keys": []string{name}, "mix": table{"set": 0.75, "get": 0.25}},
				table{"keys": []string{name}, "mix": table{"hincrby": 1}, "elements": 50},
				table{"keys": []string{name}, "mix": table{"zincrby": 1}, "type": "zset", "elements": 1000})
			t["rate"] = perSecond(s.excess())
			if w := s.addWorkload(t); t["kind"] == "counter" {
				f.cure = settings{{"workload." + w + ".flush_interval", "100ms"}}
			}
			s.addNeighbor(name, s.lightRate())
			return f
		}},
	{name: "hot-key-script", rules: "hot-key slow-command", single: true, obvious: true, pairs: true, local: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			name, rate := s.keyOn(s.victim), s.between(0.02, 0.06)*s.peak()
			s.addWorkload(table{
				"keys":        []string{name},
				"mix":         table{"evalsha": 1},
				"script":      []string{"get", "incr"},
				"rate":        perSecond(rate),
				"script_time": duration(s.between(1.3, 2) * s.severity / rate * s.speed),
			})
			s.addNeighbor(name, min(2*rate, 3*s.lightRate()))
			return Fault{Culprits: blame(key(name)), harms: s.overloads(s.node())}
		}},
	{name: "hot-key-spike", rules: "hot-key burst",
		prepare: slowNodes,
		plant: func(s *site) Fault {
			name, start := s.keyOn(s.victim), s.warmup+0.2*s.seconds
			s.addWorkload(table{"keys": []string{name}, "mix": table{"get": 1}, "rate": "5/s", "steps": []table{
				{"at": duration(start), "rate": perSecond(1.3 * s.excess())},
				{"at": duration(start + 0.2*s.seconds), "rate": "5/s"},
			}})
			return Fault{Culprits: blame(key(name)), harms: s.missesP99(), cure: localCache}
		}},
	{name: "hot-key-and-slow-script", rules: "hot-key slow-command", obvious: true,
		prepare: all(slowNodes, noThreads),
		plant: func(s *site) Fault {
			hot := s.nameOn(s.victim, ":")
			script := s.nameOn(s.victim, ":")
			rate := s.between(0.01, 0.05) * s.peak()
			s.addWorkload(table{"keys": []string{hot}, "mix": table{"get": 1}, "rate": perSecond(s.excess() / 2)})
			s.addWorkload(table{"keys": []string{script}, "mix": table{"evalsha": 1}, "rate": perSecond(rate),
				"script_time": duration(s.between(0.6, 0.9) * s.severity / rate * s.speed)})
			return Fault{Culprits: blame(key(hot), key(script)), harms: s.overloads(s.node())}
		}},
	{name: "warm-keys", rules: "hot-key", obvious: true, pairs: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			n := min(s.primaries+1, pick(s, 2, 3, 3, 4, 5))
			total := s.excess()
			owners := *slots.Even(s.primaries)
			f := Fault{harms: s.overloads(s.node())}
			for i := range n {
				name := s.nameOn(s.victim, ":")
				s.addWorkload(table{"keys": []string{name}, "mix": table{pick(s, "get", "incr", "set"): 1},
					"rate": perSecond(total / float64(n) * s.between(0.85, 1.15))})
				f.Culprits = append(f.Culprits, Culprit{key(name)})
				owners[slots.Of(name)] = slots.Owner((s.victim + i) % s.primaries)
			}
			f.cure = settings{{"cluster.slots", s.slotRanges(&owners)}}
			return f
		}},
	{name: "hash-tag", rules: "hot-slot", obvious: true, pairs: true, local: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			tag := s.nameOn(s.victim, "-")
			w := s.addWorkload(table{
				"keys":  "{" + tag + "}:%d",
				"count": whole(s.between(200, 20_000)),
				"mix":   table{"get": 0.75, "set": 0.25},
				"rate":  perSecond(s.excess()),
			})
			return Fault{Culprits: blame(Subject{"tag", tag}, slotOf(tag)), harms: s.overloads(s.node()),
				cure: settings{{"workload." + w + ".keys", tag + ":%d"}}}
		}},
	{name: "warm-tags", rules: "hot-slot", obvious: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			f, total := Fault{harms: s.overloads(s.node())}, s.excess()
			for range 2 {
				tag := s.nameOn(s.victim, "-")
				w := s.addWorkload(table{
					"keys":  "{" + tag + "}:%d",
					"count": whole(s.between(200, 5000)),
					"mix":   table{"get": 0.75, "set": 0.25},
					"rate":  perSecond(total / 2 * s.between(0.85, 1.15)),
				})
				f.Culprits = append(f.Culprits, Culprit{{"tag", tag}, slotOf(tag)})
				f.cure.set("workload."+w+".keys", tag+":%d")
			}
			return f
		}},
	{name: "queue-tag", rules: "hot-slot", obvious: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			tag, rate := s.nameOn(s.victim, "-"), s.between(0.1, 0.2)*s.peak()
			s.addWorkload(table{
				"kind":        "batch",
				"command":     "evalsha",
				"keys":        "{" + tag + "}:job:%d",
				"count":       5000,
				"size":        pick(s, 2, 4, 8),
				"rate":        perSecond(rate),
				"script_time": duration(s.between(1.3, 2) * s.severity / rate * s.speed),
			})
			return Fault{Culprits: blame(Subject{"tag", tag}, slotOf(tag)), harms: s.overloads(s.node())}
		}},
	{name: "big-value", rules: "big-values", single: true, pairs: true, local: true,
		prepare: all(slowNodes, noThreads),
		plant: func(s *site) Fault {
			const perByte = 0.45e-9 // CPU seconds
			name, size := s.keyOn(s.victim), s.between(200e3, 2e6)
			s.addWorkload(table{"keys": []string{name}, "mix": table{"get": 1}, "value_size": byteSize(size),
				"rate": perSecond(s.between(1.1, 1.8) * s.severity * s.speed / (size * perByte))})
			s.addNeighbor(name, s.lightRate())
			owner := s.node()
			return Fault{Culprits: blame(key(name)), harms: func(run *result.Strategy) bool {
				return isSaturated(nodeIn(run, owner))
			},
				cure: localCache}
		}},
	{name: "big-collection", rules: "slow-command big-values", single: true, pairs: true, local: true,
		plant: func(s *site) Fault {
			const perElement = 150e-9 // CPU seconds
			name, block := s.keyOn(s.victim), s.blockTime()
			elements := whole(block * s.speed / perElement)
			t := pick(s, table{"type": "hash", "mix": table{"hgetall": 1}},
				table{"type": "set", "mix": table{"smembers": 1}},
				table{"type": "list", "mix": table{"lrange": 1}, "counts": table{"lrange": elements}},
				table{"type": "zset", "mix": table{"zrange": 1}, "counts": table{"zrange": elements}})
			t["keys"], t["elements"], t["value_size"] = []string{name}, elements, "16B"
			t["rate"], t["arrivals"] = perSecond(max(2, s.between(0.3, 0.7)/block)), "constant"
			s.addWorkload(t)
			s.addNeighbor(name, s.lightRate())
			return Fault{Culprits: blame(key(name)), harms: s.delays(s.node())}
		}},
	{name: "big-collections", rules: "slow-command big-values", single: true,
		plant: func(s *site) Fault {
			const perElement = 100e-9 // CPU seconds
			block, command := s.blockTime(), pick(s, "smembers", "del")
			w := s.addWorkload(table{
				"keys":       s.name() + ":%d",
				"count":      300,
				"type":       "set",
				"elements":   whole(block * s.speed / perElement),
				"value_size": "16B",
				"mix":        table{command: 1},
				"rate":       perSecond(max(3, 0.15*float64(s.primaries)/block)),
				"arrivals":   "constant",
			})
			return Fault{
				Culprits: blame(workload(w), Subject{"command", strings.ToUpper(command)}),
				harms:    s.missesP99(),
			}
		}},
	{name: "long-script", rules: "slow-command", single: true, pairs: true, local: true,
		plant: func(s *site) Fault {
			name, block := s.keyOn(s.victim), s.blockTime()
			w := s.addWorkload(table{
				"keys":        []string{name},
				"mix":         table{"eval": 1},
				"script_time": duration(block * s.speed),
				"rate":        perSecond(max(2, s.between(0.3, 0.6)/block)),
				"arrivals":    "constant",
			})
			s.addNeighbor(name, s.lightRate())
			return Fault{Culprits: blame(key(name), workload(w)), harms: s.delays(s.node())}
		}},
	{name: "hot-channel", rules: "fan-out",
		prepare: all(slowNodes, noThreads, func(s *site) { s.version = pick(s, "redis-7.2", "valkey-8.1") }),
		plant: func(s *site) Fault {
			name := s.nameOn(s.victim, ":")
			subscribers := s.between(50, 300)
			owner := s.node()
			w := s.addWorkload(table{
				"keys":        []string{name},
				"mix":         table{"spublish": 1},
				"subscribers": whole(subscribers),
				"rate":        perSecond(s.between(2, 4) * s.severity / s.getTime() / subscribers),
			})
			return Fault{Culprits: blame(key(name), workload(w)), harms: func(run *result.Strategy) bool {
				return isSaturated(nodeIn(run, owner))
			}}
		}},
}

// noThreads turns off I/O threads, which would take over the work that the fault consists of.
func noThreads(s *site) { s.threads = 1 }

// excess returns a rate of small commands that is more than one node can serve.
func (s *site) excess() float64 { return s.between(1.25, 1.8) * s.severity * s.peak() }

// blockTime returns a time in seconds for which a node cannot be blocked without missing the SLO.
func (s *site) blockTime() float64 { return s.between(4, 10) * s.severity * s.p99() }

// missesP99 returns a test for whether the P99 objective is clearly missed. It suffices for a
// fault that is never combined with another.
func (s *site) missesP99() func(*result.Strategy) bool { return s.objectives[0].isClearlyMissed }
