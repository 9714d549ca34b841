package main

import (
	"hotslot/result"
	"hotslot/sim/slots"
)

// loadKinds are faults in the amount of ordinary traffic or in how it is spread.
var loadKinds = []kind{
	{name: "overload", rules: "load", obvious: true,
		prepare: fewSlowNodes,
		plant: func(s *site) Fault {
			s.addTraffic(s.excess() * float64(s.primaries))
			n := s.primaries
			return Fault{
				cure: settings{{"cluster.primaries", whole(4 * s.severity * float64(n))}},
				harms: func(run *result.Strategy) bool {
					return countNodes(run, func(n *result.Node) bool {
						return n.Role == "primary" &&
							isSaturated(n)
					}) == n && fallsBehind(run)
				},
			}
		}},
	{name: "rising-load", rules: "load burst", single: true,
		prepare: all(fewSlowNodes, func(s *site) { s.seconds = 2 }),
		plant: func(s *site) Fault {
			peak := s.excess() * float64(s.primaries)
			s.addWorkload(table{
				"keys":  s.name() + ":%d",
				"count": 20_000,
				"mix":   table{"get": 0.75, "set": 0.25},
				"rate":  perSecond(peak / 10),
				"ramp":  table{"to": perSecond(peak), "from": "0s", "over": duration(s.between(1, 2))},
			})
			return Fault{harms: s.missesP99()}
		}},
	{name: "on-off", rules: "burst", single: true,
		prepare: all(fewSlowNodes, func(s *site) { s.seconds = 2 }),
		plant: func(s *site) Fault {
			w := s.addWorkload(table{
				"keys":   s.name() + ":%d",
				"count":  20_000,
				"mix":    table{"set": 1},
				"rate":   perSecond(1.5 * s.excess() * float64(s.primaries)),
				"on_off": table{"on": duration(s.between(0.05, 0.1)), "off": "600ms"},
			})
			return Fault{Culprits: blame(workload(w)), harms: s.missesP99()}
		}},
	{name: "uneven-slots", rules: "uneven-slots", obvious: true,
		prepare: slowNodes,
		plant: func(s *site) Fault {
			share := min(0.8, s.between(2.2, 3.5)/float64(s.primaries))
			weights := make([]float64, s.primaries)
			for i := range weights {
				weights[i] = (1 - share) / float64(s.primaries-1)
			}
			weights[s.victim] = share
			s.divideSlots(weights)
			s.addTraffic(s.between(1.2, 1.4) * s.severity * s.peak() / share)
			return Fault{
				Culprits: blame(node(s.node())),
				harms:    s.overloads(s.node()),
				cure:     settings{{"cluster.slots", ""}},
			}
		}},
	{name: "empty-primaries", rules: "uneven-slots", obvious: true,
		prepare: all(fewSlowNodes, func(s *site) { s.primaries = pick(s, 4, 5, 6) }),
		plant: func(s *site) Fault {
			owners, weights := s.primaries/2, make([]float64, s.primaries)
			for i := range owners {
				weights[(s.victim+i)%s.primaries] = 1 / float64(owners)
			}
			s.divideSlots(weights)
			s.addTraffic(s.between(1.15, 1.35) * s.severity * s.peak() * float64(owners))
			return Fault{harms: s.overloads(s.node()), cure: settings{{"cluster.slots", ""}}}
		}},
	{name: "burst", rules: "burst", single: true,
		prepare: fewSlowNodes,
		plant: func(s *site) Fault {
			every := s.seconds / pick(s, 2.0, 3)
			size := min(s.blockTime(), 0.25*every*s.severity) * s.peak() * float64(s.primaries)
			w := s.addWorkload(table{
				"kind":    "burst",
				"keys":    s.name() + ":%d",
				"count":   whole(2 * size),
				"command": pick(s, "set", "get"),
				"size":    whole(size),
				"every":   duration(every),
				"from":    duration(s.warmup + every/4),
			})
			return Fault{
				Culprits: blame(workload(w)),
				harms:    s.missesP99(),
				cure:     settings{{"workload." + w + ".over", duration(every)}},
			}
		}},
	{name: "scan", rules: "slow-command", obvious: true, single: true,
		prepare: all(fewSlowNodes, noThreads),
		plant: func(s *site) Fault {
			const perKey = 150e-9 // CPU seconds
			w := s.addWorkload(table{
				"keys":   s.name() + ":%d",
				"count":  30_000,
				"mix":    table{"scan": 1},
				"counts": table{"scan": 1000},
				"rate":   perSecond(s.between(1.5, 2) * s.severity * float64(s.primaries) * s.speed / (1000 * perKey)),
			})
			return Fault{Culprits: blame(Subject{"command", "SCAN"}, workload(w)), harms: s.overloads(s.node())}
		}},
	{name: "broadcast", rules: "fan-out cluster-bus", obvious: true,
		prepare: all(noThreads, plainClient, func(s *site) {
			s.primaries, s.replicas, s.profile, s.speed, s.seconds = pick(s, 6, 8), 1, "network",
				s.between(0.003, 0.005), 1
		}),
		plant: func(s *site) Fault {
			s.addWorkload(table{"keys": s.name() + ":%d", "count": 1000, "mix": table{"publish": 1}, "subscribers": 1,
				"rate": perSecond(1.2 * s.excess())})
			return Fault{harms: s.overloads(s.node())}
		}},
	{name: "keys-command", rules: "slow-command", single: true,
		prepare: func(s *site) { s.speed = s.between(0.03, 0.08) },
		plant: func(s *site) Fault {
			const perKey = 60e-9 // CPU seconds
			block := s.blockTime()
			w := s.addWorkload(table{
				"keys":       s.name() + ":%d",
				"count":      whole(block * s.speed / perKey * float64(s.primaries)),
				"mix":        table{"keys": 1},
				"value_size": "10B",
				"rate":       perSecond(max(3, 0.15*float64(s.primaries)/block)),
				"arrivals":   "constant",
			})
			return Fault{Culprits: blame(Subject{"command", "KEYS"}, workload(w)), harms: s.missesP99()}
		}},
}

// fewSlowNodes keeps a run cheap in which every node is overloaded.
func fewSlowNodes(s *site) {
	s.primaries, s.seconds = pick(s, 3, 3, 4, 5), 1
	s.speed *= s.between(3000, 5000) / s.peak()
}

// addTraffic adds small commands on many keys at the given rate.
func (s *site) addTraffic(rate float64) {
	s.addWorkload(table{
		"keys":  s.name() + ":%d",
		"count": whole(s.between(10_000, 40_000)),
		"mix":   table{"get": 0.75, "set": 0.25},
		"rate":  perSecond(rate),
	})
}

// divideSlots gives each primary a range of slots. The weights must add up to 1.
func (s *site) divideSlots(weights []float64) {
	var owners slots.Table
	sum := 0.0
	for i, w := range weights {
		for slot := int(sum * slots.Count); w > 0 && slot < slots.Count; slot++ {
			owners[slot] = slots.Owner(i)
		}
		sum += w
	}
	s.set("cluster.slots", s.slotRanges(&owners))
}
