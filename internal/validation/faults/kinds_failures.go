package faults

import (
	"fmt"
	"slices"

	"hotslot/result"
	"hotslot/sim/slots"
)

// failureKinds are faults that an event causes.
var failureKinds = []kind{
	{name: "kill", prepare: failover, obvious: true, plant: func(s *site) Fault {
		s.addEvent(table{"do": pick(s, "kill", "crash-host"), "node": s.node()})
		return Fault{Culprits: blame(node(s.node())), harms: failsOver}
	}},
	{name: "kill-no-replica", prepare: all(failover, func(s *site) { s.replicas = 0 }), obvious: true, plant: func(s *site) Fault {
		s.addEvent(table{"do": pick(s, "kill", "crash-host"), "node": s.node()})
		return Fault{Culprits: blame(node(s.node())), harms: staysDown}
	}},
	{name: "empty-restart", prepare: all(failover, func(s *site) { s.nodeTimeout, s.seconds = pick(s, 5.0, 15), 5 }), obvious: true,
		plant: func(s *site) Fault {
			s.addEvent(table{"do": "kill", "node": s.node(), "for": duration(s.between(0.05, 0.4))})
			s.require("lost_writes", "", 1)
			return Fault{Culprits: blame(node(s.node())), harms: func(run *result.Strategy) bool {
				return run.Cost.LostWrites > 10 && run.Control.Promotions.Mean == 0
			}}
		}},
	{name: "freeze", prepare: failover, obvious: true, plant: func(s *site) Fault {
		s.addEvent(table{"do": "freeze", "node": s.node()})
		return Fault{Culprits: blame(node(s.node())), harms: failsOver}
	}},
	{name: "partition", prepare: failover, obvious: true, plant: func(s *site) Fault {
		name := s.addEvent(table{"do": "partition", "node": s.node(), "for": duration(2*s.nodeTimeout + 1.5)})
		s.require("lost_writes", "", 1)
		return Fault{Culprits: blame(node(s.node()), event(name)), harms: failsOver}
	}},
	{name: "zone-loss", obvious: true, prepare: all(failover, func(s *site) {
		s.zones, s.primaries, s.noEvents = 3, pick(s, 3, 6), true
		s.seconds += 2 * s.nodeTimeout
	}), plant: func(s *site) Fault {
		zone := fmt.Sprint("zone ", pick(s, 1, 2)) // the clients are in zone 0
		s.addEvent(table{"do": "crash-host", "node": zone})
		return Fault{Culprits: blame(Subject{"zone", zone}), harms: failsOver}
	}},
	{name: "no-quorum", prepare: all(failover, func(s *site) { s.primaries, s.noEvents = pick(s, 3, 4, 5), true }), obvious: true,
		plant: func(s *site) Fault {
			var lost []string
			for i := range (s.primaries + 1) / 2 {
				lost = append(lost, primary((s.victim+i)%s.primaries))
			}
			s.addEvent(table{"do": "kill", "node": lost})
			return Fault{harms: staysDown}
		}},
	{name: "stale-map", obvious: true, prepare: all(failover, func(s *site) {
		s.library, s.seconds = "lettuce@6.8", 3*s.seconds
		s.set("client.deadline", "500ms")
	}), plant: func(s *site) Fault {
		s.addEvent(table{"do": "kill", "node": s.node()})
		return Fault{harms: func(run *result.Strategy) bool {
			return run.Control != nil && run.Control.Uncovered == 0 && run.Control.Promotions.Mean > 0 && failsAtEnd(run)
		}}
	}},
	{name: "slow-command", prepare: func(s *site) { s.noEvents = true }, pairs: true, plant: func(s *site) Fault {
		name := s.addEvent(table{"do": pick(s, "slow-command", "stall"), "node": s.node(),
			"block_time": duration(max(s.blockTime(), s.between(0.2, 0.4)*s.seconds))})
		return Fault{Culprits: blame(node(s.node()), event(name)), harms: s.delays(s.node())}
	}},
	{name: "false-failover", prepare: failover, obvious: true, plant: func(s *site) Fault {
		name := s.addEvent(table{"do": "slow-command", "node": s.node(), "block_time": duration(2*s.nodeTimeout + 1.2)})
		return Fault{Culprits: blame(node(s.node()), event(name)), harms: failsOver}
	}},
	{name: "packet-loss", prepare: fastNodes, plant: func(s *site) Fault {
		t := pick(s, table{"loss": round(s.between(0.1, 0.3))}, table{"latency": duration(s.blockTime())})
		t["do"], t["node"], t["from"] = "degrade-link", s.node(), "clients"
		return Fault{Culprits: blame(node(s.node()), event(s.addEvent(t))), harms: s.missesP99()}
	}},
	{name: "big-key-migration", prepare: all(fastNodes, func(s *site) { s.seconds, s.smallData = 3, true }), plant: func(s *site) Fault {
		name := s.keyOn(s.victim)
		s.addWorkload(table{"keys": []string{name}, "mix": table{"hget": 1}, "elements": whole(s.between(5e5, 1e6) * s.severity), "value_size": "20B",
			"rate": "5/s"})
		move := s.addEvent(table{"do": "move-slots", "key": name, "node": primary(s.bystander())})
		return Fault{Culprits: blame(key(name), event(move), Subject{"slot", fmt.Sprint(slots.Of(name))}), harms: s.missesP99()}
	}},
	{name: "multi-key-migration", prepare: all(fastNodes, plainClient, func(s *site) { s.seconds = 3 }), obvious: true, plant: func(s *site) Fault {
		tag := s.nameOn(s.victim, "-")
		s.addWorkload(table{"kind": "batch", "command": pick(s, "eval", "mget"), "keys": "{" + tag + "}:%d", "size": pick(s, 2, 3),
			"count": whole(s.between(1, 2) * s.severity / s.latency), "rate": perSecond(s.between(0.15, 0.3) * s.rate)})
		move := s.addEvent(table{"do": "move-slots", "key": "{" + tag + "}", "node": primary(s.bystander())})
		return Fault{Culprits: blame(event(move), Subject{"tag", tag}, Subject{"slot", fmt.Sprint(slots.Of(tag))}), harms: failsWith("TRYAGAIN"),
			cure: settings{{"event." + move + ".batch_size", 10_000}}}
	}},
}

// failover prepares a run that is long enough for a failover, with a client that finds the new primary.
func failover(s *site) {
	fastNodes(s)
	s.replicas, s.primaries = max(1, s.replicas), min(s.primaries, 6)
	s.nodeTimeout = pick(s, 0.5, 1, 1.5, 2)
	s.seconds, s.rate = 2*s.nodeTimeout+5, s.between(300, 800)
	s.library = pick(s, "", "", "jedis", "redis-py@8.1", "ioredis", "rueidis")
	s.set("client.timeout", duration(s.between(0.2, 0.5)))
}

// failsOver reports whether a replica was promoted and the clients had recovered by the end of the run.
func failsOver(run *result.Strategy) bool {
	return run.Control != nil && run.Control.Promotions.Mean > 0 && run.Control.Uncovered == 0 && !failsAtEnd(run)
}

// staysDown reports whether no replica was promoted and slots are unavailable at the end of the run.
func staysDown(run *result.Strategy) bool {
	return run.Control != nil && run.Control.Promotions.Mean == 0 && run.Control.Uncovered > 0
}

// failsAtEnd reports whether operations fail in the last tenth of the run.
func failsAtEnd(run *result.Strategy) bool {
	failures := run.Series.Errors
	return slices.Max(failures[len(failures)*9/10:]) > 0
}
