package advice

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/resource"
	"hotslot/internal/rule"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

var failoverMitigations = []mitigation{{
	name:     "rolling-handover",
	relieves: resources{resource.RecoveryTime, resource.Durability},
	when:     "a rolling restart stops primaries while they serve traffic",
	change:   "fail over each primary to its replica before restarting it",
	apply: func(p *problem) edit {
		e := p.eachEvent(func(e *fault.Event) edit {
			return set("handover", true).onlyIf(e.Do == fault.DoRollingRestart && !e.Handover)
		})
		return e.onlyIf(p.canFailOver())
	},
}, {
	name:     "handover",
	relieves: resources{resource.RecoveryTime, resource.Durability},
	when:     "a primary with a replica is restarted at a fixed time, or stopped by an event that is planned",
	change:   "before stopping the primary, fail over to a replica that stays up, and wait for that to finish",
	tradeOff: "it does not help when a node crashes",
	apply:    (*problem).handOver,
}, {
	name:     "fail-back",
	relieves: resources{resource.Redundancy},
	when:     "earlier failovers have put half of the primaries in the zone or on the machine that fails",
	change:   "once a failed primary is back and in sync, restore its role with CLUSTER FAILOVER",
	tradeOff: "it has to be done after every failover, and pauses writes briefly",
	apply:    (*problem).failBack,
}, {
	name:     "stable-addresses",
	relieves: resources{resource.Routing, resource.Redundancy},
	when:     "nodes return from a restart with new addresses",
	change:   "give each node an address that survives a restart, and announce it with cluster-announce-ip",
	tradeOff: "it does not help if a node stays away",
	caveat:   "each pod needs a Service of its own or a fixed IP address",
	apply: func(p *problem) edit {
		return set("cluster.restart_address", "same").onlyIf(p.Cluster.RenewsAddresses())
	},
}, {
	name:     "cluster-meet",
	relieves: resources{resource.Redundancy},
	when:     "all nodes have restarted with new addresses",
	change:   "once the nodes are back, send one of them CLUSTER MEET for each of the others",
	tradeOff: "it has to be done after every such restart, and clients still have to find the new addresses",
	apply:    (*problem).meetAgain,
}, {
	name:     "spread-placement",
	relieves: resources{resource.Redundancy},
	when:     "a zone or machine fails that holds half of the primaries, or a primary and all its replicas",
	change:   "spread the primaries evenly over at least three zones or machines, each replica apart from its primary",
	apply:    (*problem).spreadPlacement,
}, {
	name:         "three-primaries",
	relieves:     resources{resource.Redundancy},
	when:         "a cluster has fewer than three primaries, so one failure leaves no majority",
	change:       "run three primaries, each with a replica",
	addsCapacity: true,
	apply: func(p *problem) edit {
		return p.withPrimaries(3).andIf(p.Cluster.Replicas.Max() == 0, "cluster.replicas", 1).
			onlyIf(p.isCluster() && p.Cluster.Primaries < 3)
	},
}, {
	name:     "sentinel-majority",
	relieves: resources{resource.Redundancy},
	when:     "there are fewer than three Sentinels, or the quorum is more than a majority",
	change:   "run at least three Sentinels, with a majority as the quorum",
	apply: func(p *problem) edit {
		n := p.Cluster.NumSentinels()
		return set("cluster.sentinels", 3).onlyIf(n < 3).andIf(p.Cluster.Quorum > max(3, n)/2+1, "cluster.quorum", 0).
			onlyIf(n > 0)
	},
}, {
	name:         "more-replicas",
	relieves:     resources{resource.Redundancy},
	when:         "a shard runs out of replicas, and the fault would not hit a new one as well",
	change:       "add a replica to each primary",
	addsCapacity: true,
	apply: func(p *problem) edit {
		c := &p.Cluster
		n := c.Replicas.Max() + 1
		if len(c.Replicas) > 1 && slices.Min(c.Replicas) == 0 {
			n = max(1, n-1) // It is enough to bring the shards without replicas up to the others.
		}
		// A new replica could survive merely because the event does not name it.
		escapes := p.anyEvent(func(e *fault.Event) bool { return e.Do == fault.DoPartition || targetsWholeShard(e) })
		e := set("cluster.replicas", n).describe("give each primary %s", text.Plural(float64(n), "replica"))
		if c.Kind == scenario.KindStandalone {
			e = e.and("cluster.kind", "sentinel").describe("add a replica, and Sentinels to promote it")
			if p.Provider() != "" {
				e = e.describe("add a replica, and turn on automatic failover").
					tradeOffIf(true, "the failover is simulated with Sentinels, so its duration is an estimate")
			}
		}
		return e.onlyIf(n <= 3 && !escapes && c.Kind != scenario.KindClientSharded)
	},
}, {
	name:     "persistence",
	relieves: resources{resource.Durability},
	when:     "a primary restarts without its data, or without its latest writes",
	change:   "keep an append-only file on a persistent disk",
	tradeOff: "the node has to load the file before it serves commands again",
	apply: func(p *problem) edit {
		// A host crash loses the page cache, and with it all that has not been synced.
		crashes := p.anyEvent(func(e *fault.Event) bool { return e.Do == fault.DoCrashHost })
		return set("node.appendonly", true).onlyIf(!p.Node.AppendOnly).
			alsoIf(crashes && p.Node.AppendFsync != "always", "node.appendfsync", "always",
				"sync it on every write (appendfsync always)")
	},
}, {
	name:     "delayed-restart",
	relieves: resources{resource.Durability},
	when:     "a primary restarts empty before its replica has been promoted",
	change:   "restart a primary only after its replica has been promoted",
	tradeOff: "its keys are unavailable until the failover",
	apply: func(p *problem) edit {
		timeout, _ := p.FailureTimeout()
		wait := maxFailoverTime(timeout)
		return p.eachEvent(func(e *fault.Event) edit {
			if e.Do == fault.DoRollingRestart {
				return set("downtime", wait).onlyIf(!e.Handover && !e.KeepData && e.Duration < wait)
			}
			return set("for", wait).plus(set("do", "kill").and("planned", true).onlyIf(e.Do == fault.DoRestart)).
				onlyIf(restartsEmpty(e) && e.For < wait)
		}).onlyIf(timeout > 0 && p.Cluster.Replicas.Max() > 0)
	},
}, {
	name:     "min-replicas",
	relieves: resources{resource.Durability},
	when:     "acknowledged writes are lost, and primaries accept writes without a replica",
	change:   "reject writes unless a replica is in sync (min-replicas-to-write 1, min-replicas-max-lag 1)",
	caveat:   "writes fail while no replica is in sync",
	apply: func(p *problem) edit {
		return set("node.min_replicas_to_write", 1).and("node.min_replicas_max_lag", "1s").
			alsoIf(p.strength > 0 && p.Cluster.Replicas.Max() == 1, "cluster.replicas", 2,
				"give each primary a second replica").
			onlyIf(p.outcome.Cost.LostWrites > 0 && p.Node.MinReplicasToWrite == 0 && p.Cluster.Replicas.Max() > 0)
	},
}, {
	name:     "wait-for-replica",
	relieves: resources{resource.Durability},
	when:     "acknowledged writes are lost, and clients do not wait for replicas",
	change:   "follow each write with WAIT 1",
	tradeOff: "every write takes one more round trip",
	caveat:   "writes are unconfirmed without a replica",
	apply: func(p *problem) edit {
		e := p.eachWorkload(func(w *scenario.Workload) edit {
			return set("wait_replicas", 1).
				onlyIf(w.WaitReplicas == 0 && !w.BuffersWrites() &&
					(w.Kind == workloads.KindCounter || sends(w, wire.Command.Writes)))
		})
		return e.onlyIf(p.outcome.Cost.LostWrites > 0 && p.Cluster.Replicas.Max() > 0)
	},
}, {
	name:      "takeover",
	relieves:  resources{resource.Redundancy},
	when:      "dead primaries have running replicas that cannot win an election",
	change:    "promote the replicas by hand with CLUSTER FAILOVER TAKEOVER",
	caveat:    "loses writes if the primary is only cut off",
	risksData: true,
	apply: func(p *problem) edit {
		replicas, last := p.orphanedReplicas()
		at := last + maxFailoverTime(p.Cluster.NodeTimeout)
		return set("do", "takeover").and("at", at).and("node", replicas).under(patch.Event("manual-takeover")).
			onlyIf(p.isCluster() && replicas != nil && at < p.Warmup+p.Duration)
	},
}, {
	name:      "retries",
	relieves:  resources{resource.RecoveryTime, resource.NodeStalls, resource.Resharding},
	isGeneric: true,
	when:      "operations fail with errors that can be retried, and clients give up before a failover ends",
	change:    "retry failed commands with backoff for about 40 s",
	tradeOff:  "the outage is no shorter",
	caveat:    "requests wait out the outage",
	apply: func(p *problem) edit {
		if p.has(rule.FailedFlush) { // The application sees none of these errors.
			return p.retryThroughOutage(client.RetryableErrorNames()...)
		}
		return p.retryThroughOutage().onlyIf(slices.ContainsFunc(client.RetryableErrorNames(), p.failsWith))
	},
}}

// missesFailoverSLO reports whether a missed SLO limits how long a failover may take.
func (p *problem) missesFailoverSLO() bool { return p.missesObjective(result.Quantity.IsOutage) }

// canHaveReplicas reports whether the kind of deployment supports replicas.
func (p *problem) canHaveReplicas() bool {
	return p.Cluster.Kind != scenario.KindStandalone && p.Cluster.Kind != scenario.KindClientSharded
}

// canFailOver reports whether there are replicas, and a way to promote them on request.
func (p *problem) canFailOver() bool {
	return p.Cluster.Replicas.Max() > 0 && (p.Cluster.HasSlots() || p.Cluster.NumSentinels() > 0)
}

// maxFailoverTime returns an upper estimate of the duration of a failover that wins its
// first election.
func maxFailoverTime(timeout time.Duration) time.Duration { return 2*timeout + 2*time.Second }

// restartsEmpty reports whether e restarts a node without its data.
func restartsEmpty(e *fault.Event) bool { return e.Restarts() && !e.KeepData }

// targetsWholeShard reports whether e targets both a primary and one of its replicas, in
// which case an extra replica would presumably fail with them.
func targetsWholeShard(e *fault.Event) bool {
	return slices.ContainsFunc(e.Nodes, func(at fault.Selector) bool {
		return at.Kind == fault.AtReplica && slices.Contains(e.Nodes, fault.Selector{Kind: fault.AtPrimary, I: at.I})
	})
}

// stoppedNodes returns the names of the nodes that were killed or crashed, with the time of
// each.
func (p *problem) stoppedNodes() (names []string, times []float64) {
	for _, step := range p.outcome.Timeline {
		if step.Kind == "kill" || step.Kind == "host-crash" {
			for _, name := range append(strings.Split(step.Node, ", "), step.AllNodes...) {
				names, times = append(names, name), append(times, step.Seconds)
			}
		}
	}
	return names, times
}

// orphanedReplicas returns a running replica of each primary that stopped, and the time at
// which the last of those primaries stopped, rounded up to a second.
func (p *problem) orphanedReplicas() (replicas []string, last time.Duration) {
	names, times := p.stoppedNodes()
	for shard := range p.Cluster.Primaries {
		i := slices.Index(names, fmt.Sprintf("primary %d", shard))
		if replica := p.survivor(shard, names); i >= 0 && replica != "" {
			replicas, last = append(replicas, replica), max(last, time.Duration(math.Ceil(times[i]))*time.Second)
		}
	}
	return replicas, last
}

// survivor returns the first replica of a shard that is not among the stopped nodes, or "" if there is none.
func (p *problem) survivor(shard int, stopped []string) string {
	for i := range p.Cluster.Replicas.Of(shard) {
		if name := fmt.Sprintf("replica %d.%d", shard, i); !slices.Contains(stopped, name) {
			return name
		}
	}
	return ""
}

// handOver returns events that fail over each primary shortly before it is restarted.
func (p *problem) handOver() (all edit) {
	lead := 2 * time.Second
	if !p.isCluster() {
		lead = 4 * time.Second // Sentinel takes longer to reconfigure the nodes
	}
	names, times := p.stoppedNodes()
	for _, e := range p.Events {
		at := time.Duration(e.When.At)
		isPlanned := e.Planned || e.Do.Has(fault.ShutsDown)
		// The handover must come first, so the time has to be known. A rolling restart has its own mitigation.
		hasFixedTime := !e.When.Never() && e.When.After == "" && e.When.Alert == nil
		if !isPlanned || !hasFixedTime || e.Do == fault.DoRollingRestart {
			continue
		}
		var replicas []string
		for shard := range p.Cluster.Primaries {
			i := slices.Index(names, fmt.Sprintf("primary %d", shard))
			stopped := slices.Contains(e.Nodes, fault.Selector{Kind: fault.AtPrimary, I: shard}) ||
				i >= 0 && math.Abs(times[i]-at.Seconds()) < 0.001 && !slices.ContainsFunc(e.Nodes, followsPrimary)
			if stopped && p.Cluster.Replicas.Of(shard) > 0 && !targetsWholeShard(&e) {
				replicas = append(replicas, cmp.Or(p.survivor(shard, names), fmt.Sprintf("replica %d.0", shard)))
			}
		}
		if replicas != nil && p.Cluster.NumSentinels() > 0 {
			replicas = []string{"sentinel 0"} // SENTINEL FAILOVER goes to a Sentinel, which chooses the replica.
		}
		start := max(at/2, at-lead)
		if at > p.Warmup { // The pause of the handover must be measured.
			start = max(start, p.Warmup)
		}
		all = all.plus(set("do", "failover").and("at", start).and("node", replicas).
			under(patch.Event("handover-before-"+e.Name)).
			tradeOffIf(start < p.Warmup, "its pause falls in the warm-up, and is not measured").
			onlyIf(replicas != nil))
	}
	return all.onlyIf(p.canFailOver())
}

// failBack returns an event that restores the primaries whose replicas have taken over. It is halfway
// between the last promotion or return of a node and the fault that costs the quorum.
func (p *problem) failBack() edit {
	lostAt := p.cause.Values[diagnosis.LostAt] / 1e6
	settled := p.cause.Values["at"] / 1e6
	returns := []string{wire.EventRestart.String(), wire.EventResume.String(), wire.EventHeal.String()}
	for _, step := range p.outcome.Timeline {
		if step.Until < lostAt && slices.Contains(returns, step.Kind) {
			settled = max(settled, step.Until)
		}
	}
	var former []string
	for _, ref := range p.cause.Refs(result.NodeRef) {
		if s, err := scenario.ParseSelector(ref.Name); err == nil && s.Kind == fault.AtReplica {
			former = append(former, fmt.Sprintf("primary %d", s.I))
		}
	}
	at := time.Duration((settled + lostAt) / 2 * float64(time.Second)).Round(100 * time.Millisecond)
	return set("do", "failover").and("at", at).and("node", former).under(patch.Event("fail-back")).
		onlyIf(lostAt > 0 && former != nil)
}

// meetAgain returns an event that introduces the nodes to each other a second after the last has restarted. It also
// gives the clients a name, since they have no valid address either.
func (p *problem) meetAgain() edit {
	var back float64
	for _, step := range p.outcome.Timeline {
		if step.Kind == wire.EventRestart.String() {
			back = max(back, step.Until)
		}
	}
	at := time.Duration(back*float64(time.Second)).Round(time.Second) + time.Second
	hasMeet := slices.ContainsFunc(p.Events, func(e fault.Event) bool { return e.Do == fault.DoMeet })
	return set("do", "meet").and("at", at).and("node", "primary 0").under(patch.Event("cluster-meet")).
		alsoIf(p.Client.SeedNodes != client.SeedsByName && p.Proxy.Pods == 0, "client.seed_nodes", "name",
			"connect to the cluster by a DNS name that lists the running nodes").
		onlyIf(back > 0 && !hasMeet && p.Cluster.RenewsAddresses())
}

// followsPrimary reports whether s selects whichever node is the primary at the time, so
// that a failover would not save it.
func followsPrimary(s fault.Selector) bool {
	return s.Kind == fault.AtPrimaryOfSlot || s.Kind == fault.AtBusiest
}

// spreadPlacement returns the settings with which no zone or machine holds half of the
// primaries, or all nodes of a shard. The default placement is round-robin, so it only
// takes enough zones or machines.
func (p *problem) spreadPlacement() edit {
	c := &p.Cluster
	e, primaries := set("cluster.placement", "").onlyIf(len(c.Placement) > 0), c.Primaries
	var domains string
	switch {
	case p.targets(fault.AtZone):
		zones := max(3, c.Zones)
		if p.isCluster() && (primaries < 3 || primaries == 4 && zones == 3) { // one zone would hold half of them
			primaries = max(3, primaries+1)
		}
		e = e.andIf(zones > c.Zones, "cluster.zones", zones).
			alsoIf(c.Machines > 0 && c.Machines < zones, "cluster.machines", zones, "run a machine in each zone")
		e, domains = e.tradeOffIf(true, "traffic between zones adds latency and cost"), fmt.Sprintf("%d zones", zones)
	case p.targets(fault.AtMachine) && c.Machines > 0:
		machines := max(3, c.Machines)
		if primaries == 4 { // One of three machines would hold half of them.
			machines = max(4, machines)
		}
		e, domains = e.andIf(machines > c.Machines, "cluster.machines", machines), fmt.Sprintf("%d machines", machines)
	case p.targets(fault.AtMachine):
		domains = "separate machines"
	default:
		return edit{}
	}
	if primaries > c.Primaries {
		e = e.plus(p.withPrimaries(primaries))
	}
	return e.onlyIf(c.Replicas.Max() > 0).
		describe("spread %d primaries evenly over %s, each replica apart from its primary",
			primaries, domains)
}
