package main

import (
	"fmt"
	"slices"

	"hotslot/result"
)

// failureKinds are faults that an event causes.
var failureKinds = []kind{
	{name: "kill", rules: "node-down replication-lag", obvious: true,
		prepare: failover,
		plant: func(s *site) Fault {
			s.addEvent(table{"do": pick(s, "kill", "crash-host"), "node": s.node()})
			return Fault{Culprits: blame(node(s.node())), Rules: s.hastyRetries(), harms: failsOver}
		}},
	{name: "kill-no-replica", rules: "no-replica", obvious: true,
		prepare: all(failover, func(s *site) { s.replicas = 0 }),
		plant: func(s *site) Fault {
			s.addEvent(table{"do": pick(s, "kill", "crash-host"), "node": s.node()})
			return Fault{Culprits: blame(node(s.node())), harms: staysDown}
		}},
	{name: "empty-restart", rules: "empty-restart", obvious: true,
		prepare: slowFailover,
		plant: func(s *site) Fault {
			s.restart(s.node())
			return Fault{Culprits: blame(node(s.node())), harms: losesData}
		}},
	// Under an even load, the busiest primary is a different one with each seed.
	{name: "empty-restart-anywhere", rules: "empty-restart", obvious: true,
		prepare: slowFailover,
		plant: func(s *site) Fault {
			s.restart("busiest primary")
			return Fault{harms: losesData}
		}},
	{name: "freeze", rules: "node-down replication-lag", obvious: true,
		prepare: failover,
		plant: func(s *site) Fault {
			s.addEvent(table{"do": "freeze", "node": s.node()})
			return Fault{Culprits: blame(node(s.node())), Rules: s.hastyRetries(), harms: failsOver}
		}},
	{name: "partition", rules: "partition split-brain", obvious: true,
		prepare: failover,
		plant: func(s *site) Fault {
			name := s.addEvent(table{"do": "partition", "node": s.node(), "for": duration(2*s.nodeTimeout + 1.5)})
			s.require("lost_writes", "", 1)
			return Fault{Culprits: blame(node(s.node()), event(name)), harms: failsOver}
		}},
	{name: "zone-loss", rules: "node-down replication-lag", obvious: true,
		prepare: all(failover, func(s *site) {
			s.zones, s.primaries, s.noEvents = 3, pick(s, 3, 6), true
			s.seconds += 2 * s.nodeTimeout
		}),
		plant: func(s *site) Fault {
			zone := fmt.Sprint("zone ", pick(s, 1, 2)) // the clients are in zone 0
			s.addEvent(table{"do": "crash-host", "node": zone})
			return Fault{Culprits: blame(Subject{"zone", zone}), Rules: s.hastyRetries(), harms: failsOver}
		}},
	{name: "no-quorum", rules: "no-quorum", obvious: true,
		prepare: all(failover, func(s *site) { s.primaries, s.noEvents = pick(s, 3, 4, 5), true }),
		plant: func(s *site) Fault {
			var lost []string
			for i := range (s.primaries + 1) / 2 {
				lost = append(lost, primary((s.victim+i)%s.primaries))
			}
			s.addEvent(table{"do": "kill", "node": lost})
			return Fault{harms: staysDown}
		}},
	{name: "failover-forbidden", rules: "failover-blocked", obvious: true,
		prepare: all(failover, noEvents),
		plant: func(s *site) Fault {
			s.set("cluster.replica_no_failover", true)
			s.addEvent(table{"do": "kill", "node": s.node()})
			return Fault{Culprits: blame(node(s.node())), harms: staysDown}
		}},
	{name: "whole-shard", rules: "no-replica", obvious: true,
		prepare: all(failover, func(s *site) { s.replicas = 1 }),
		plant: func(s *site) Fault {
			s.addEvent(table{"do": "crash-host", "node": []string{s.node(), fmt.Sprintf("replica %d.0", s.victim)}})
			return Fault{Culprits: blame(node(s.node())), harms: staysDown}
		}},
	{name: "min-replicas", rules: "too-few-replicas", obvious: true,
		prepare: all(failover, noEvents, func(s *site) {
			s.replicas = 1
			s.set("node.min_replicas_to_write", 1)
		}),
		plant: func(s *site) Fault {
			replica := fmt.Sprintf("replica %d.0", s.victim)
			s.addEvent(table{"do": "kill", "node": replica})
			return Fault{Culprits: blame(node(s.node()), node(replica)), harms: failsWith("NOREPLICAS"),
				cure: settings{{"node.min_replicas_to_write", 0}}}
		}},
	{name: "sentinel-kill", rules: "node-down replication-lag", obvious: true,
		prepare: all(failover, func(s *site) {
			s.deployment, s.primaries = "sentinel", 1
			s.set("cluster.down_after", duration(s.nodeTimeout))
			s.nodeTimeout = 0
		}),
		plant: func(s *site) Fault {
			s.addEvent(table{"do": pick(s, "kill", "crash-host"), "node": s.node()})
			return Fault{Culprits: blame(node(s.node())), Rules: s.hastyRetries(), harms: failsOver}
		}},
	{name: "rolling-restart", rules: "node-down replication-lag", obvious: true,
		prepare: all(failover, noEvents, func(s *site) {
			s.primaries, s.replicas, s.nodeTimeout, s.seconds, s.rate = 3, 1, 0.5, 30, 200
			s.setAll("node", table{"appendonly": true, "repl_diskless_sync_delay": "0s"})
		}),
		plant: func(s *site) Fault {
			s.addEvent(table{"do": "rolling-restart", "handover": false, "downtime": duration(s.between(2.5, 3.5))})
			return Fault{Rules: s.hastyRetries(), harms: failsOver}
		}},
	{name: "lost-slots", rules: "slot-unassigned", obvious: true,
		prepare: all(failover, noEvents),
		plant: func(s *site) Fault {
			first := s.below(10_000)
			s.addEvent(table{
				"do":    "delslots",
				"node":  "all",
				"slots": fmt.Sprint(first, "-", first+whole(s.between(10, 3000))),
			})
			return Fault{harms: failsWith("CLUSTERDOWN")}
		}},
	{name: "handover-pause", rules: "write-pause",
		prepare: all(failover, noEvents, plainClient, func(s *site) {
			s.version = pick(s, "redis-5.0", "redis-6.0", "redis-6.2", "redis-7.2")
			s.seconds = 14
			s.threads = 1
			s.set("client.timeout", "0s")
			s.set("node.replication_lag", duration(s.between(0.5, 1.5)))
		}),
		plant: func(s *site) Fault {
			s.addEvent(table{"do": "failover", "node": fmt.Sprintf("replica %d.0", s.victim)})
			return Fault{Culprits: blame(node(s.node())), harms: s.missesP99()}
		}},
	{name: "sentinel-handover", rules: "split-brain", obvious: true,
		prepare: all(failover, noEvents, plainClient, func(s *site) {
			s.deployment = "sentinel"
			s.primaries = 1
			s.nodeTimeout = 0
			s.seconds = 20
		}),
		plant: func(s *site) Fault {
			s.set("client.subscribe_to_sentinels", false)
			s.addEvent(table{"do": "failover", "node": "sentinel 0"})
			return Fault{Culprits: blame(node(s.node())), harms: s.require("lost_writes", "", 1).isClearlyMissed}
		}},
	{name: "slow-loading", rules: "loading", obvious: true,
		prepare: all(failover, noEvents, func(s *site) {
			s.deployment = pick(s, "sentinel", "standalone")
			s.primaries = 1
			s.nodeTimeout = 0
			s.seconds = 12
			s.set("cluster.extra_data", byteSize(s.between(2e8, 4e8)))
			s.set("node.load_rate", "50MB/s")
		}),
		plant: func(s *site) Fault {
			s.addEvent(table{"do": "kill", "node": s.node(), "for": duration(s.between(0.1, 0.5)), "keep_data": true})
			return Fault{Culprits: blame(node(s.node())), harms: failsWith("LOADING")}
		}},
	{name: "crashing-clients", rules: "client-crash", obvious: true, single: true,
		prepare: all(fastNodes, plainClient, func(s *site) { s.latency = s.between(3e-3, 6e-3) }),
		plant: func(s *site) Fault {
			s.addWorkload(table{
				"kind":        "batch",
				"command":     "mset",
				"then_expire": true,
				"ttl":         "1h",
				"keys":        s.name() + ":%d",
				"count":       5000,
				"size":        3,
				"rate":        perSecond(s.rate / 2),
			})
			s.addEvent(table{"do": "crash-client", "node": "clients", "every": duration(s.between(0.1, 0.3))})
			return Fault{harms: failsWith("CONNECTION")}
		}},
	{name: "lagging-wait", rules: "replica-wait",
		prepare: all(fastNodes, plainClient, noEvents, func(s *site) { s.replicas = max(1, s.replicas) }),
		plant: func(s *site) Fault {
			w := s.addWorkload(table{
				"keys":          s.name() + ":%d",
				"count":         2000,
				"mix":           table{"set": 1},
				"wait_replicas": 1,
				"rate":          perSecond(s.rate / 10),
			})
			s.set("node.replication_lag", duration(s.between(3, 6)*s.p99()))
			return Fault{Culprits: blame(workload(w)), harms: s.missesP99()}
		}},
	{name: "monitor", rules: "monitor", single: true,
		prepare: all(plainClient, noThreads, noEvents, func(s *site) {
			s.profile, s.speed, s.primaries = "round-100k", s.between(0.02, 0.04), 3
			s.rate = s.between(0.3, 0.45) / s.getTime()
		}),
		plant: func(s *site) Fault {
			s.set("node.costs.monitor",
				duration(s.between(1.1, 1.5)*s.severity*s.speed/nodeIn(s.healthy, s.node()).Commands))
			s.addEvent(table{"do": "monitor", "node": s.node()})
			return Fault{Culprits: blame(node(s.node())), harms: s.missesP99()}
		}},
	{name: "stale-map", rules: "stale-slot-map", obvious: true,
		prepare: all(failover, func(s *site) {
			s.library, s.seconds = "lettuce@6.8", 3*s.seconds
			s.set("client.deadline", "500ms")
		}),
		plant: func(s *site) Fault {
			s.addEvent(table{"do": "kill", "node": s.node()})
			return Fault{harms: func(run *result.Strategy) bool {
				return run.Control != nil && run.Control.Uncovered == 0 && run.Control.Promotions.Mean > 0 &&
					failsAtEnd(run)
			}}
		}},
	{name: "slow-command", rules: "stall", single: true, pairs: true,
		prepare: all(noEvents, anyValues),
		plant: func(s *site) Fault {
			name := s.addEvent(table{"do": pick(s, "slow-command", "stall"), "node": s.node(),
				"block_time": duration(max(s.blockTime(), s.between(0.2, 0.4)*s.seconds))})
			return Fault{Culprits: blame(node(s.node()), event(name)), harms: s.delays(s.node())}
		}},
	{name: "false-failover", rules: "false-failover stall", obvious: true,
		prepare: failover,
		plant: func(s *site) Fault {
			name := s.addEvent(table{
				"do":         "slow-command",
				"node":       s.node(),
				"block_time": duration(2*s.nodeTimeout + 1.2),
			})
			return Fault{Culprits: blame(node(s.node()), event(name)), harms: failsOver}
		}},
	{name: "flush", rules: "flush", single: true,
		prepare: func(s *site) {
			s.version, s.speed, s.noEvents = pick(s, "redis-6.2", "redis-7.0", "redis-7.2"), s.between(0.02, 0.06), true
		},
		plant: func(s *site) Fault {
			const perKey = 0.86e-6 // CPU seconds
			keys := max(s.blockTime(), s.between(0.2, 0.4)*s.seconds) * s.speed / perKey * float64(s.primaries)
			s.addWorkload(table{"keys": s.name() + ":%d", "count": whole(keys), "mix": table{"get": 1}, "rate": "10/s"})
			name := s.addEvent(table{"do": "flushall", "node": s.node()})
			return Fault{
				Culprits: blame(node(s.node()), event(name)),
				harms:    s.missesP99(),
				cure:     settings{{"event." + name + ".async", true}},
			}
		}},
	{name: "retry-storm", rules: "retry-storm", obvious: true,
		prepare: all(plainClient, noThreads, func(s *site) {
			s.profile, s.speed, s.primaries, s.seconds, s.noEvents = "round-100k", s.between(0.01, 0.02), 3, 5, true
			s.rate = 3 * s.between(0.35, 0.45) / s.getTime()
		}),
		plant: func(s *site) Fault {
			s.setAll("client", table{"timeout": "100ms", "retries": pick(s, 4, 5, 6), "retry_on": []string{"TIMEOUT"},
				"connections": 1, "pipelined": true})
			s.addEvent(table{"do": "stall", "node": s.node(), "block_time": duration(s.between(0.4, 0.6) * s.severity)})
			return Fault{harms: failsAtEnd}
		}},
	{name: "resync-loop", rules: "resync-loop", obvious: true,
		prepare: all(failover, func(s *site) { s.seconds, s.rate, s.noEvents = 20, 200, true }),
		plant: func(s *site) Fault {
			replica, size := fmt.Sprintf("replica %d.0", s.victim), s.between(50e3, 100e3)
			s.addWorkload(table{
				"keys":       "{" + s.nameOn(s.victim, "-") + "}:%d",
				"count":      100,
				"mix":        table{"set": 1},
				"value_size": byteSize(size),
				"rate":       "100/s",
			})
			s.set("cluster.extra_data", byteSize(1e9*float64(s.primaries)))
			s.setAll("node", table{
				"snapshot_rate":                      "100MB/s",
				"repl_diskless_sync_delay":           "0s",
				"repl_backlog_size":                  "1MB",
				"client_output_buffer_limit_replica": byteSize(size * s.between(100, 200)),
			})
			s.addEvent(table{"do": "disconnect-replica", "node": replica, "for": "1s"})
			s.require("full_resyncs", "", 2)
			return Fault{Culprits: blame(node(replica), node(s.node())), harms: s.objectives[2].isClearlyMissed}
		}},
	{name: "packet-loss", rules: "slow-network",
		prepare: fastNodes,
		plant: func(s *site) Fault {
			t := pick(s, table{"loss": round(s.between(0.1, 0.3))}, table{"latency": duration(s.blockTime())})
			t["do"], t["node"], t["from"] = "degrade-link", s.node(), "clients"
			return Fault{Culprits: blame(node(s.node()), event(s.addEvent(t))), harms: s.missesP99()}
		}},
	{name: "big-key-migration", rules: "migration",
		prepare: all(fastNodes, func(s *site) { s.seconds, s.smallData, s.noEvents = 3, true, true }),
		plant: func(s *site) Fault {
			name := s.keyOn(s.victim)
			s.addWorkload(table{
				"keys":       []string{name},
				"mix":        table{"hget": 1},
				"elements":   whole(s.between(5e5, 1e6) * s.severity),
				"value_size": "20B",
				"rate":       "5/s",
			})
			s.addEvent(table{"do": "move-slots", "key": name, "node": primary(s.bystander())})
			return Fault{Culprits: blame(key(name)), harms: s.missesP99()}
		}},
	{name: "multi-key-migration", rules: "migration", obvious: true,
		prepare: all(fastNodes, plainClient, noEvents, func(s *site) { s.seconds = 3 }),
		plant: func(s *site) Fault {
			tag := s.nameOn(s.victim, "-")
			s.addWorkload(table{
				"kind":    "batch",
				"command": pick(s, "eval", "mget"),
				"keys":    "{" + tag + "}:%d",
				"size":    pick(s, 2, 3),
				"count":   whole(s.between(1, 2) * s.severity / s.latency),
				"rate":    perSecond(s.between(0.15, 0.3) * s.rate),
			})
			move := s.addEvent(table{"do": "move-slots", "key": "{" + tag + "}", "node": primary(s.bystander())})
			return Fault{Culprits: blame(event(move), Subject{"tag", tag}, slotOf(tag)), harms: failsWith("TRYAGAIN"),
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

// slowFailover prepares a run in which a node can restart before anyone notices that it is down.
func slowFailover(s *site) {
	failover(s)
	s.nodeTimeout, s.seconds = pick(s, 5.0, 15), 5
}

// restart kills a node, and starts it again soon afterward without its data.
func (s *site) restart(node string) {
	s.addEvent(table{"do": "kill", "node": node, "for": duration(s.between(0.05, 0.4))})
	s.require("lost_writes", "", 1)
}

// losesData reports whether many writes were lost although no replica was promoted.
func losesData(run *result.Strategy) bool {
	return run.Cost.LostWrites > 10 && orZero(run.Control).Promotions.Mean == 0
}

// hastyRetries returns the rule for retries that are spent at once, if the library makes such retries.
func (s *site) hastyRetries() []string {
	if s.library == "redis-py@8.1" {
		return []string{"instant-retries"}
	}
	return nil
}

// failsOver reports whether a replica was promoted and the clients had recovered by the end of the run.
func failsOver(run *result.Strategy) bool {
	recovered := !failsAtEnd(run) && run.Errors.Kinds[result.Unanswered] == 0
	return run.Control != nil && run.Control.Promotions.Mean > 0 && run.Control.Uncovered == 0 && recovered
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
