package scenario

import (
	"maps"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/scenario/threshold"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/versions"
)

const needsGossip = "requires the cluster bus. Set cluster.gossip = true"

// isSentinel reports whether p selects only Sentinels.
func isSentinel(p fault.Selector) bool {
	return p.Kind == fault.AtSentinel || p.Kind == fault.AtSentinels
}

// isClient reports whether p selects client processes.
func isClient(p fault.Selector) bool { return p.Kind == fault.AtClient || p.Kind == fault.AtClients }

// checkEvents rejects events that refer to something that does not exist or that would
// have no effect.
func (b *binder) checkEvents(tree *value, s *Settings) {
	all := tree.at("event")
	b.checkTriggerCycles(all, s.Events)
	names := slices.Sorted(maps.Keys(tree.find("event").table().values)) // includes events that failed to decode
	known := append(slices.Clone(names), threshold.EventKinds()...)
	for i := range s.Events {
		e := &s.Events[i]
		t := all.at(e.Name)
		if e.When.After != "" {
			b.failOnError(t.at("after"), schema.CheckChoice("event", e.When.After, known))
		}
		for _, other := range []struct{ key, name string }{{"of", e.When.AfterEvent}, {"event", e.EndsEvent}} {
			if other.name != "" {
				b.failOnError(t.at(other.key), schema.CheckChoice("event", other.name, names))
			}
		}
		if !e.When.Never() { // a disabled event may refer to nodes that do not exist
			b.checkSelectors(t, s, e)
			b.checkAction(t, s, e)
			b.checkNewAddresses(tree.at("cluster").at("restart_address"), s, e)
			b.checkRepetition(t, s, e)
			b.checkEndedEvent(t, s.Events, e)
		}
	}
}

// checkAction rejects an action that the cluster or the event's target does not
// support.
func (b *binder) checkAction(t *value, s *Settings, e *fault.Event) {
	c, do := &s.Cluster, t.at("do")
	sentinels := slices.ContainsFunc(e.Nodes, isSentinel)
	failover := e.Do == fault.DoFailover && c.Kind == KindSentinel // SENTINEL FAILOVER
	cuts := e.Do.Has(fault.AffectsLinks)
	var proxies, clients, nodes, itself bool
	for _, p := range slices.Concat(e.Nodes, e.Others) {
		switch p.Kind {
		case fault.AtProxy:
			proxies = true
		case fault.AtClient:
			clients = true
		case fault.AtClients:
		default:
			nodes = true
		}
	}
	for _, p := range e.Others {
		itself = itself || slices.Contains(e.Nodes, p)
	}

	b.failIf(e.Tool.Atomic && c.Behavior().Atomic == versions.NotAtomic, t.at("tool"),
		`%s does not support atomic slot migration. Set cluster.version = "valkey-9" or "redis-8.4"`, c.Version)
	b.failIf(!c.Gossip && !e.Do.Has(fault.WithoutGossip), do, needsGossip)
	b.failIf(!c.Gossip && e.Do.Has(fault.Crashes) && c.Replicas.Max() > 0, do,
		"this action requires the cluster bus when there are replicas. Set cluster.gossip = true, "+
			"or cluster.replicas = 0")
	b.failIf(!c.HasSlots() && !failover && e.Do.Has(fault.ClusterOnly), do,
		`%q requires Redis Cluster, but cluster.kind is %q. Disable the event with at = "never"`, string(e.Do), c.Kind)
	b.failIf(c.gridThreads > 0 && e.Do.Has(fault.Terminates|fault.Partitions), do,
		`failover is not simulated for cluster.kind = %q. Disable the event with at = "never"`, c.Kind)
	b.failIf(e.Handover && t.has("handover") && c.Replicas.Max() == 0, t.at("handover"),
		"there is no replica to hand over to. Set cluster.replicas = 1 or more, or handover = false")
	b.failIf(e.Handover && c.Kind == KindStandalone, t.at("handover"),
		`a standalone server cannot fail over. Set cluster.kind = "sentinel", or handover = false`)
	b.failIf(e.Do == fault.DoRollingRestart && t.has("every"), t.at("every"),
		"a rolling restart already visits every node. To space out the restarts, set pause instead")
	b.failIf(!c.HasSlots() && e.BusOnly, t.at("bus_only"), "cluster.kind = %q has no cluster bus. Set bus_only = false",
		c.Kind)
	b.failIf(sentinels && !e.Do.Has(fault.TargetsSentinels), do,
		`this action cannot target a Sentinel. Use another action, such as "kill"`)
	b.failIf(failover && (!sentinels || !isSentinel(e.Nodes[0])), t.at("node"),
		`SENTINEL FAILOVER must be sent to a Sentinel. Set node = "sentinel 0"`)
	b.failIf(failover && t.has("mode"), t.at("mode"), "SENTINEL FAILOVER does not take a mode. Remove this setting")
	b.failIf(proxies && !e.Do.Has(fault.TargetsClients), do,
		`this action cannot target a proxy. Use "crash-client", "partition" or "degrade-link"`)
	b.failIf(slices.ContainsFunc(e.Nodes, isClient) && !e.Do.Has(fault.TargetsClients), do,
		`this action cannot target a client. Use "crash-client", "partition" or "degrade-link"`)
	b.failIf(e.Do == fault.DoCrashClient && nodes, t.at("node"),
		`this action cannot target a node. Set node = "clients", "client 0" or "proxy 0"`)
	isEmptyZone := func(p fault.Selector) bool {
		return p.Kind == fault.AtClients && p.I >= 0 && !slices.Contains(processZones(new(s.AllClients())), p.I)
	}
	b.failIf(e.Do == fault.DoCrashClient && slices.ContainsFunc(e.Nodes, isEmptyZone), t.at("node"),
		"no client process runs in that zone. Add the zone to client.zones, or add processes")
	b.failIf(clients && cuts && s.Proxy.Pods > 0, do,
		`applications connect to the proxies, not to the nodes. Target a proxy instead, such as node = "proxy 0"`)
	b.failIf(cuts && len(e.Others) > 0 && !nodes, do,
		`clients and proxies can only be cut off from nodes. Set from = "all"`)
	b.failIf(e.MovesSlots() && itself, do, "the source and target are the same node. Choose different nodes")
}

// checkNewAddresses rejects an event that takes away a node's address in a deployment for which that is not simulated.
func (b *binder) checkNewAddresses(at *value, s *Settings, e *fault.Event) {
	const remedy = `Set restart_address = "same", or disable event %s with at = "never"`
	switch c := &s.Cluster; {
	case c.RestartAddress != "new" || !e.Do.Has(fault.Terminates):
	case !c.HasSlots():
		b.fail(at, "new addresses are not simulated for cluster.kind = %q. "+remedy, c.Kind, e.Name)
	case !c.Gossip:
		b.fail(at, needsGossip)
	case slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.Subscribers > 0 }):
		b.fail(at, "new addresses are not simulated for subscribers. "+remedy, e.Name)
	}
}

// checkRepetition validates the interval and the number of an event's occurrences.
func (b *binder) checkRepetition(t *value, s *Settings, e *fault.Event) {
	end := s.Warmup + s.Duration
	c := &e.Random
	b.failIf(c.MaxCount > 0 && !t.has("every"), t.at("repeat"),
		`requires a repeat interval. Set every = "10s", for example`)
	b.failIf(t.has("every") && c.Every.Mean() <= 0, t.at("every"), "the interval must be greater than 0")
	b.failIf(c.MaxCount == 0 && c.Every.Mean() > 0 && end/c.Every.Mean() > fault.MaxOccurrences, t.at("every"),
		"the action would repeat more than %d times. Use a longer interval, or set repeat", fault.MaxOccurrences)
}

// checkSelectors rejects selectors that refer to nonexistent targets.
func (b *binder) checkSelectors(t *value, s *Settings, e *fault.Event) {
	check := func(selectors []fault.Selector, keys ...string) {
		for _, p := range selectors {
			if missing := s.MissingTarget(p); missing != "" {
				at := t
				for _, key := range keys {
					if t.has(key) {
						at = t.get(key)
					}
				}
				b.fail(at, "%s", missing)
			}
		}
	}
	check(e.Nodes, "node")
	check(e.Others, "replicas", "to", "from")
	for _, w := range e.Weights {
		check([]fault.Selector{w.Nodes}, "weights")
	}
}

// checkTriggerCycles rejects events that wait for each other and so would never fire.
func (b *binder) checkTriggerCycles(t *value, events []fault.Event) {
	reported := map[string]bool{}
	for i := range events {
		cycle := triggerCycle(events, events[i].Name)
		if cycle == nil || reported[events[i].Name] {
			continue
		}
		for _, name := range cycle {
			reported[name] = true
		}
		b.fail(t.at(events[i].Name).at("after"),
			`events wait for each other: %s. Give one of them a fixed time, such as at = "5s"`,
			strings.Join(append(cycle, cycle[0]), " -> "))
	}
}

// triggerCycle returns the cycle of events that starts at name, each waiting for the
// next. It returns nil if name is not part of a cycle.
func triggerCycle(events []fault.Event, name string) []string {
	var chain []string
	for !slices.Contains(chain, name) {
		i := eventIndex(events, name)
		if i < 0 {
			return nil // name is a timeline kind or is unknown
		}
		chain = append(chain, name)
		// If the "after" setting names a timeline kind, the dependency is the event named by
		// the "of" setting.
		name = events[i].When.After
		if eventIndex(events, name) < 0 {
			name = events[i].When.AfterEvent
		}
	}
	if name != chain[0] {
		return nil // name leads to a cycle but is not part of it
	}
	return chain
}

// eventIndex returns the index of the named event, or -1 if there is none.
func eventIndex(events []fault.Event, name string) int {
	return slices.IndexFunc(events, func(e fault.Event) bool { return e.Name == name })
}

// checkEndedEvent rejects a heal or interrupt-migration event whose target event has
// the wrong action or has not started yet.
func (b *binder) checkEndedEvent(t *value, events []fault.Event, e *fault.Event) {
	i := eventIndex(events, e.EndsEvent)
	if i < 0 {
		return
	}
	ended := &events[i]
	lasts, what := ended.Do.Has(fault.AffectsLinks), "a partition or degrade-link event"
	if e.Do == fault.DoInterruptMigration {
		lasts, what = ended.Do.Has(fault.Migrates), "an event that migrates slots"
	}
	b.failIf(!lasts, t.at("event"),
		"event %s is a %q action, which %q cannot end. Name %s instead",
		ended.Name, string(ended.Do), string(e.Do), what)
	late := t.at("at")
	if late == t {
		late = t.at("after")
	}
	b.failIf(lasts && comesBefore(events, e, ended), late,
		"event %s has not started at that point. Use a later time, or after = %q with a delay",
		ended.Name, ended.Name)
}

// comesBefore reports whether e is guaranteed to fire no later than other.
func comesBefore(events []fault.Event, e, other *fault.Event) bool {
	first, delay := rootTrigger(events, e)
	second, wait := rootTrigger(events, other)
	if first == second {
		return delay <= wait
	}
	a, b := first.When, second.When
	return a.At != sim.Never && b.At != sim.Never && a.After == b.After && a.AfterEvent == b.AfterEvent &&
		a.Alert == b.Alert && max(a.At, a.Until)+delay <= b.At+wait
}

// rootTrigger follows the "after" settings from e back to the first event in the chain. It
// returns that event and the total delay from it to e.
func rootTrigger(events []fault.Event, e *fault.Event) (first *fault.Event, delay sim.Time) {
	for range events {
		i := eventIndex(events, e.When.After)
		if i < 0 {
			break
		}
		delay += e.When.At
		e = &events[i]
	}
	return e, delay
}
