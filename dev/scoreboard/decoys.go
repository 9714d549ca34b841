package main

import (
	"fmt"

	"hotslot/sim/slots"
)

// decoys add things that attract attention but do no harm. They are part of the healthy
// cluster, whose run shows that they are harmless.
var decoys = []func(*site){
	// A big collection, of which only single elements are read.
	func(s *site) {
		if !s.smallData {
			t := pick(s, table{"type": "hash", "mix": table{"hget": 1}},
				table{"type": "set", "mix": table{"sismember": 1}})
			t["elements"], t["value_size"], t["rate"] = whole(s.between(50_000, 2e6)), "20B",
				perSecond(s.between(2, 10))
			s.addDecoyKey(s.keyOn(s.victim), t)
		}
	},
	// A big string that is never read whole.
	func(s *site) {
		if !s.smallData {
			s.addDecoyKey(s.keyOn(s.victim), table{
				"value_size": byteSize(s.between(2e6, 30e6)),
				"mix":        table{"strlen": 1},
				"rate":       "3/s",
			})
		}
	},
	// A key that gets much of the traffic of a node with plenty of headroom.
	func(s *site) {
		rate := s.rate / float64(s.primaries) * s.between(0.3, 0.8)
		s.addDecoyKey(s.keyOn(s.bystander()), table{
			"value_size": "20B",
			"mix":        table{"get": 1},
			"rate":       perSecond(rate),
		})
	},
	// A short script.
	func(s *site) {
		s.addDecoyKey(s.keyOn(pick(s, s.victim, s.bystander())), table{
			"mix":    table{"evalsha": 1},
			"script": []string{"get", "incr", "expire"},
			"rate":   perSecond(max(2, s.rate/100)),
		})
	},
	// A stall that is no longer than a few commands.
	func(s *site) {
		if !s.noEvents {
			name := s.addEvent(table{
				"do":         pick(s, "stall", "fork", "slow-command"),
				"node":       primary(pick(s, s.victim, s.bystander())),
				"block_time": duration(s.between(2, 6) * s.getTime()),
			})
			s.decoys = append(s.decoys, event(name))
		}
	},
	// A job queue with enough consumers.
	func(s *site) {
		if !s.onlyKeys {
			name, rate := s.nameOn(s.bystander(), ":"), min(s.lightRate()/8, 100)
			s.addDecoyKey(name, table{
				"kind":            "queue",
				"rate":            perSecond(rate),
				"consumers":       8,
				"processing_time": duration(s.between(0.5, 2) / rate),
			})
		}
	},
	// A channel with a few subscribers that keep up.
	func(s *site) {
		if !s.onlyKeys {
			s.addDecoyKey(s.nameOn(s.victim, ":"), table{
				"mix":         table{"publish": 1},
				"subscribers": 3,
				"rate":        perSecond(max(2, s.rate/200)),
			})
		}
	},
	// Small batches within one hash tag.
	func(s *site) {
		tag := s.nameOn(s.bystander(), "-")
		w := s.addWorkload(table{
			"kind":    "batch",
			"command": "mget",
			"keys":    "{" + tag + "}:%d",
			"count":   500,
			"size":    pick(s, 3, 10),
			"rate":    perSecond(max(2, s.rate/50)),
		})
		s.decoys = append(s.decoys, workload(w), Subject{"tag", tag})
	},
	// A few workers that read a key in a loop, with long pauses.
	func(s *site) {
		s.addDecoyKey(s.keyOn(s.bystander()), table{"mix": table{"get": 1}, "workers": 4,
			"think_time": "exponential(" + duration(max(0.02, 400/s.rate)) + ")"})
	},
	// Limits that are far from being reached.
	func(s *site) {
		s.setAll("node", table{"cpu_limit": s.threads + 2, "maxmemory": "100GB", "maxmemory_policy": "allkeys-lru"})
		s.set("network.node_bandwidth", "100Gbit/s")
	},
	// A small resharding.
	func(s *site) {
		if !s.noEvents && s.primaries > 1 && s.speed > 0.3 {
			name := s.addEvent(table{"do": "reshard", "node": primary(s.bystander()), "count": 2})
			s.decoys = append(s.decoys, event(name))
		}
	},
	// The loss of a replica that nobody reads from.
	func(s *site) {
		if !s.noEvents && s.replicas > 0 && s.primaries > 1 {
			replica := fmt.Sprintf("replica %d.0", s.bystander())
			s.decoys = append(s.decoys, event(s.addEvent(table{"do": "kill", "node": replica})))
		}
	},
}

// addDecoyKey adds a harmless workload on one key.
func (s *site) addDecoyKey(name string, t table) {
	t["keys"] = []string{name}
	s.decoys = append(s.decoys, key(name), workload(s.addWorkload(t)))
}

// addNeighbor adds a tiny key that is checked at the given rate to the culprit's slot, if the
// culprit has a hash tag.
func (s *site) addNeighbor(culprit string, rate float64) {
	if tag, ok := slots.Tag(culprit); ok {
		s.addDecoyKey("{"+tag+"}:"+s.name(), table{
			"value_size": "1B",
			"mix":        table{"exists": 1},
			"rate":       perSecond(rate),
		})
	}
}

// lightRate returns a rate of small commands that takes about 4% of a node's time.
func (s *site) lightRate() float64 { return min(0.04/s.getTime(), 2000) }
