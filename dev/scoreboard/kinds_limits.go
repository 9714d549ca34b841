package main

import (
	"hotslot/result"
)

// limitKinds are faults in which a resource other than the main thread runs out.
var limitKinds = []kind{
	{name: "bandwidth-key", rules: "bandwidth", single: true, obvious: true,
		prepare: fastNodes,
		plant: func(s *site) Fault {
			name := s.keyOn(s.victim)
			size := s.between(50e3, 300e3)
			rate := s.between(200, 600)
			s.set("network.node_bandwidth", byteSize(size*rate/s.between(1.5, 2.5)/s.severity)+"/s")
			s.addWorkload(table{
				"keys":       []string{name},
				"mix":        table{"get": 1},
				"value_size": byteSize(size),
				"rate":       perSecond(rate),
			})
			s.addNeighbor(name, rate*s.between(2, 5))
			return Fault{Culprits: blame(key(name)), harms: fillsLink(s.node()), cure: localCache}
		}},
	{name: "bandwidth-all", rules: "bandwidth", single: true, obvious: true,
		prepare: fastNodes,
		plant: func(s *site) Fault {
			size, rate := s.between(20e3, 100e3), s.between(200, 500)
			s.set("network.node_bandwidth", byteSize(size*rate/s.between(1.5, 2.5)/s.severity)+"/s")
			s.addWorkload(table{
				"keys":       s.name() + ":%d",
				"count":      5000,
				"mix":        table{"get": 1},
				"value_size": byteSize(size),
				"rate":       perSecond(rate * float64(s.primaries)),
			})
			return Fault{
				harms: fillsLink(s.node()),
				cure:  settings{{"network.node_bandwidth", byteSize(4*size*rate) + "/s"}},
			}
		}},
	{name: "bandwidth-writes", rules: "bandwidth", obvious: true,
		prepare: all(fastNodes, func(s *site) { s.replicas = 0 }),
		plant: func(s *site) Fault {
			name := s.keyOn(s.victim)
			size := s.between(50e3, 300e3)
			rate := s.between(200, 600)
			s.set("network.node_bandwidth", byteSize(size*rate/s.between(1.5, 2.5)/s.severity)+"/s")
			s.addWorkload(table{
				"keys":       []string{name},
				"mix":        table{"set": 1},
				"value_size": byteSize(size),
				"rate":       perSecond(rate),
			})
			s.addNeighbor(name, rate*s.between(2, 5))
			return Fault{Culprits: blame(key(name)), harms: fillsLink(s.node())}
		}},
	{name: "bandwidth-credits", rules: "bandwidth-credits", obvious: true, single: true,
		prepare: fastNodes,
		plant: func(s *site) Fault {
			size, rate := s.between(20e3, 100e3), s.between(200, 500)
			s.setAll("network", table{
				"node_bandwidth":       byteSize(size*rate/3) + "/s",
				"node_burst.bandwidth": byteSize(10*size*rate) + "/s",
				"node_burst.credit":    byteSize(size * rate * s.seconds * s.between(0.2, 0.35)),
			})
			s.addWorkload(table{
				"keys":       s.name() + ":%d",
				"count":      5000,
				"mix":        table{"get": 1},
				"value_size": byteSize(size),
				"rate":       perSecond(rate * float64(s.primaries)),
			})
			return Fault{harms: s.missesP99()}
		}},
	{name: "client-bandwidth", rules: "bandwidth", obvious: true, single: true,
		prepare: fastNodes,
		plant: func(s *site) Fault {
			size, rate := s.between(20e3, 100e3), s.between(100, 200)
			s.set("network.client_bandwidth", byteSize(size*rate/s.between(1.5, 2.5)/s.severity)+"/s")
			s.addWorkload(table{
				"keys":       s.name() + ":%d",
				"count":      5000,
				"mix":        table{"get": 1},
				"value_size": byteSize(size),
				"rate":       perSecond(rate * float64(s.processes)),
			})
			return Fault{harms: fallsBehind}
		}},
	{name: "shared-cores", rules: "core-contention", obvious: true,
		prepare: all(plainClient, noThreads, noEvents, func(s *site) {
			s.profile, s.speed, s.primaries, s.seconds = "round-100k", s.between(0.02, 0.04), pick(s, 5, 6), 1
			s.rate = float64(s.primaries) * s.between(0.28, 0.4) / s.getTime()
		}),
		plant: func(s *site) Fault {
			s.setAll("cluster", table{"machines": 1, "cores": 1})
			return Fault{harms: fallsBehind, cure: settings{{"cluster.cores", 32}}}
		}},
	{name: "proxy", rules: "proxy", obvious: true,
		prepare: all(fastNodes, onlyKeys, plainClient, func(s *site) {
			s.setAll("proxy", table{"pods": 2, "workers": 1})
		}),
		plant: func(s *site) Fault {
			s.set("proxy.cpu_per_request", duration(2*s.between(1.2, 1.8)*s.severity/s.healthy.Offered))
			return Fault{cure: settings{{"proxy.pods", 16}},
				harms: func(run *result.Strategy) bool {
					return run.Proxy.UtilizationMax > saturated && fallsBehind(run)
				}}
		}},
	{name: "cpu-quota", rules: "cpu-throttling", single: true,
		prepare: all(slowNodes, noThreads),
		plant: func(s *site) Fault {
			s.set("node.cpu_limit",
				round(max(0.002, nodeIn(s.healthy, s.node()).Utilization*s.between(0.3, 0.6)/s.severity)))
			return Fault{cure: settings{{"node.cpu_limit", 2}}, harms: func(run *result.Strategy) bool {
				return countNodes(run, func(n *result.Node) bool { return n.ThrottledPeriods > 0.5 }) > 0
			}}
		}},
	{name: "out-of-memory", rules: "out-of-memory", single: true, obvious: true,
		prepare: all(fastNodes, smallData),
		plant: func(s *site) Fault {
			cure := s.fillMemory("noeviction")
			return Fault{harms: failsWith("OOM"), cure: cure}
		}},
	{name: "eviction", rules: "eviction", single: true,
		prepare: all(fastNodes, smallData),
		plant: func(s *site) Fault {
			cure := s.fillMemory(pick(s, "allkeys-lru", "allkeys-lfu", "allkeys-random"))
			s.require("evicted_keys", "", 1)
			return Fault{harms: func(run *result.Strategy) bool {
				return run.Cost.Evicted > 50 && run.Errors.Rate == 0
			}, cure: cure}
		}},
	{name: "one-node-full", rules: "out-of-memory", obvious: true,
		prepare: all(fastNodes, smallData),
		plant: func(s *site) Fault {
			tag := s.nameOn(s.victim, "-")
			rate := s.between(0.1, 0.2) * s.rate
			room := 3 * s.usedMemory()
			s.addWorkload(table{
				"keys":       "{" + tag + "}:%d",
				"count":      20_000,
				"prefill":    0,
				"mix":        table{"set": 1},
				"rate":       perSecond(rate),
				"value_size": byteSize(room / (rate * s.seconds * s.between(0.2, 0.4))),
			})
			s.setAll("node", table{"maxmemory": byteSize(s.usedMemory() + room), "maxmemory_policy": "noeviction"})
			return Fault{Culprits: blame(node(s.node()), Subject{"tag", tag}), harms: failsWith("OOM")}
		}},
	{name: "maxclients", rules: "maxclients", single: true, obvious: true,
		prepare: all(fastNodes, plainClient, func(s *site) {
			s.processes = whole(s.between(60, 200))
			s.set("client.connections", pick(s, 1, 2, 4))
		}),
		plant: func(s *site) Fault {
			s.set("node.maxclients", whole(float64(s.processes)*s.between(0.4, 0.7)/s.severity))
			return Fault{harms: func(run *result.Strategy) bool {
				return run.Errors.Rate > 0.01
			}, cure: settings{{"node.maxclients", 10_000}}}
		}},
	{name: "output-buffers", rules: "slow-reader", obvious: true,
		prepare: all(fastNodes, plainClient),
		plant: func(s *site) Fault {
			name, size := s.keyOn(s.victim), s.between(8e6, 20e6)
			s.setAll("client", table{"connections": 1, "pipelined": true})
			s.set("node.client_output_buffer_limit_normal", byteSize(size*s.between(0.2, 0.5)))
			w := s.addWorkload(table{
				"keys":       []string{name},
				"mix":        table{"get": 1},
				"value_size": byteSize(size),
				"rate":       perSecond(0.02 * s.rate),
			})
			return Fault{Culprits: blame(key(name), workload(w), node(s.node())), harms: failsWith("CONNECTION")}
		}},
	{name: "database", rules: "database", single: true, obvious: true,
		prepare: all(fastNodes, onlyKeys, func(s *site) {
			s.setAll("origin", table{
				"concurrency": 500,
				"query_time":  duration(s.between(4e-3, 10e-3)),
				"ttl":         duration(s.between(0.5, 2)),
			})
		}),
		plant: func(s *site) Fault {
			busy := s.healthy.Client.OriginPeak * 500 // concurrent queries
			s.set("origin.concurrency", whole(busy*s.between(0.2, 0.4)/s.severity))
			return Fault{cure: settings{{"origin.concurrency", 500}},
				harms: func(run *result.Strategy) bool { return run.Client.OriginPeak > saturated && fallsBehind(run) }}
		}},
	{name: "stampede", rules: "database", single: true,
		prepare: all(fastNodes, onlyKeys, func(s *site) { s.seconds = 3 }),
		plant: func(s *site) Fault {
			s.setAll("origin", table{
				"concurrency": whole(s.rate * 0.005 / 4),
				"query_time":  "5ms",
				"ttl":         "1.5s",
				"fill_time":   "100ms",
			})
			return Fault{harms: func(run *result.Strategy) bool { return run.Client.OriginPeak > saturated }}
		}},
	{name: "mass-expiry", rules: "expiration",
		prepare: func(s *site) {
			s.speed = s.between(0.3, 1)
			s.primaries = 3
			s.seconds = 3
		},
		plant: func(s *site) Fault {
			const keys = 12_000
			s.set("node.costs.expire", duration(s.between(40e-6, 80e-6)*s.severity*s.speed))
			s.addWorkload(table{
				"kind":    "burst",
				"command": "setex",
				"keys":    s.name() + ":%d",
				"count":   keys,
				"size":    keys,
				"prefill": 0,
				"ttl":     "1s",
				"from":    "100ms",
				"over":    "600ms",
				"every":   "1m",
			})
			return Fault{harms: s.missesP99()}
		}},
	{name: "tls-storm", rules: "tls-handshakes",
		prepare: all(plainClient, noThreads, func(s *site) {
			s.speed, s.processes = s.between(0.3, 0.6), whole(s.between(30, 60))
			s.primaries, s.seconds, s.noEvents = 3, 3, true
			s.set("node.tls", true)
		}),
		plant: func(s *site) Fault {
			const handshake = 1.14e-3 // CPU seconds
			storm := s.between(0.3, 0.6) * s.severity
			s.set("warmup", duration(2*storm+0.2)) // the pools also fill at the start of the run
			s.setAll("client", table{
				"connections":          whole(storm * s.speed / handshake / float64(s.processes)),
				"pool.keep_open":       true,
				"pool.connect_timeout": "2s",
			})
			s.addEvent(table{"do": "crash-client", "node": "clients", "at": duration(2*storm + 1)})
			return Fault{harms: s.missesP99()}
		}},
	{name: "fork", rules: "fork", single: true,
		prepare: all(anyValues, func(s *site) { s.seconds, s.noEvents = 3, true }),
		plant: func(s *site) Fault {
			const perGiB = 0.01 // seconds
			size := max(s.blockTime(), s.between(0.08, 0.25)) / perGiB * (1 << 30)
			s.set("cluster.extra_data", byteSize(size*float64(s.primaries)))
			s.setAll("node", table{
				"save":          "1 1",
				"snapshot_rate": byteSize(4*size) + "/s",
			})
			return Fault{harms: s.delays(s.node()), cure: settings{{"node.save", ""}}}
		}},
	{name: "slow-disk", rules: "fsync", single: true,
		prepare: all(fastNodes, func(s *site) {
			s.setAll("node", table{"appendonly": true, "appendfsync": "always", "fsync_latency": "100us"})
		}),
		plant: func(s *site) Fault {
			f := Fault{harms: s.missesP99(), cure: settings{{"node.appendfsync", "everysec"}}}
			if s.oneIn(2) {
				s.set("node.fsync_latency", duration(s.blockTime()))
			} else {
				name := s.addEvent(table{"do": "slow-disk", "node": s.node(), "block_time": duration(s.blockTime())})
				f.Culprits = blame(node(s.node()), event(name))
			}
			return f
		}},
}

// smallData leaves out the decoys that hold much data, and sets a memory limit far above the rest,
// which makes the nodes measure their memory.
func smallData(s *site) {
	s.smallData = true
	s.set("node.maxmemory", "100GB")
}

// usedMemory returns the bytes that the fullest node of the healthy cluster uses.
func (s *site) usedMemory() (bytes float64) {
	for _, n := range s.healthy.Nodes {
		bytes = max(bytes, n.Memory)
	}
	return bytes
}

// fillsLink returns a test for whether the node's network interface is saturated and its CPU is not.
func fillsLink(node string) func(*result.Strategy) bool {
	return func(run *result.Strategy) bool {
		n := nodeIn(run, node)
		return n.NIC > saturated && n.Utilization < 0.7 && fallsBehind(run)
	}
}

// fillMemory adds a workload that writes new keys until the nodes reach maxmemory, early in the
// run. It returns the cure.
func (s *site) fillMemory(policy string) settings {
	rate, primaries := s.between(0.2, 0.5)*s.rate, float64(s.primaries)
	room := s.between(3, 6) * s.usedMemory() * primaries
	size := room / (rate * s.seconds * s.between(0.2, 0.4)) * s.severity
	count := 10 * rate * s.seconds
	s.addWorkload(table{
		"keys":       s.name() + ":%d",
		"count":      whole(count),
		"prefill":    0,
		"mix":        table{"set": 1},
		"value_size": byteSize(size),
		"rate":       perSecond(rate),
	})
	s.setAll("node", table{"maxmemory": byteSize(s.usedMemory() + room/primaries), "maxmemory_policy": policy})
	return settings{{"node.maxmemory", byteSize(2 * (s.usedMemory() + count*size/primaries))}}
}
