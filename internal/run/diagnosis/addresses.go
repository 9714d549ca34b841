package diagnosis

import (
	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/fault"
)

// Rules about nodes that have lost their address.
var (
	_ = define(Rule{Name: rule.OldAddress, Title: "an old address", Area: result.Topology,
		Failures: []checker.Cause{checker.OldAddress},
		Explains: []result.Rule{rule.PoolExhausted, rule.ShortTimeout, rule.ClientBacklog},
		Principle: "An address that no longer exists sends neither a refusal nor MOVED, so a client waits for its " +
			"connect timeout, and learns the new address only when it reloads the slot map.",
		Doc: "clients keep connecting to the address that a node had before it stopped"}, detectOldAddress)

	_ = define(outageRule(Rule{Name: rule.LostPeers, Title: "nodes that cannot find each other",
		Explains:  []result.Rule{rule.NoReplica, rule.NoQuorum},
		Indicator: metric.OutageLongest,
		Doc:       "nodes that restarted with new addresses dial each other's old ones"}, checker.LostPeers),
		detectLostPeers)
)

const newAddressSetting = `a node that stops loses its address (cluster.restart_address is "new")`

func detectOldAddress(p *pass) {
	use := p.cl.Caller.OldAddressUse()
	if use.Commands == 0 || !p.Window.Overlaps(use.First, use.Last) {
		return
	}
	// Commands that wait for the connect timeout and then succeed are not among the failures. Those that were sent
	// while a slot was not served would have waited anyway.
	held := fraction(float64(use.Commands), p.started())
	unserved := 0.0
	for _, o := range p.cl.Outage.Each {
		unserved += max(0, min(o.To, use.Last).Sub(max(o.From, use.First)).Seconds())
	}
	span := use.Last.Sub(use.First).Seconds()
	excess := float64(held * (1 - fraction(unserved, span)))
	t := p.failures()
	if !t.any() && span-unserved < minOutage {
		return
	}
	var nodes []result.Ref
	for id := range p.cl.Nodes {
		if use.Nodes.Has(uint32(id)) {
			nodes = append(nodes, p.nodeRef(id))
		}
	}
	f := t.report(nodes, "clients keep connecting to the old %s of %s, where nothing answers",
		either(len(nodes) == 1, "address", "addresses"), p.s.Describe(nodes))
	f.Weight, f.reach = max(f.Weight, excess), p.exposure(nil, collect.Interval{From: use.First, To: use.Last})
	if excess > maxErrorRate {
		f.Severity, f.delay = result.Failing, float64((1-p.everyThread())*(1-fraction(unserved, span)))
	}
	for _, c := range p.missedOn(metric.RecoveryTime) { // It lasts for as long as operations wait.
		f.credit(c, fraction(span-unserved, min(p.Value(c.Quantity)/1e6, p.measured().Seconds())))
	}
	c, table := p.cl.Caller.Config(), patch.Path(either(p.cl.Proxy == nil, "client", "proxy"))
	interval, timeout := table.Join("refresh_interval"), table.Join("pool.connect_timeout")
	seeds := table.Join("seed_nodes")
	needsSeeds := len(nodes) >= p.cl.Shape.Primaries || c.RefreshFrom == client.RefreshFromStartNodes
	f.setting(c.RefreshInterval == 0, interval, "clients never reload the slot map periodically (%s)", interval).
		setting(c.RefreshInterval > 0, interval,
			"clients reload the slot map every %s (%s)", c.RefreshInterval, interval).
		setting(c.Pool.ConnectTimeout > 0, timeout,
			"each attempt to connect takes %s to fail (%s)", c.Pool.ConnectTimeout, timeout).
		setting(c.SeedNodes != client.SeedsByName && needsSeeds, seeds,
			"clients have no name with which to find the cluster again (%s)", seeds).
		setting(true, "cluster.restart_address", newAddressSetting)
}

func detectLostPeers(p *pass) {
	if o, _ := p.outage(checker.LostPeers, fault.StopsNodes); o.any() {
		course := "until they learn the new ones"
		if p.cl.IsScattered() {
			course = "and only CLUSTER MEET can give them the new ones"
		}
		o.report("the cluster is down because its nodes dial each other's old addresses, %s", course).
			setting(true, "cluster.restart_address", newAddressSetting)
	}
	var replicas []result.Ref
	for _, id := range p.cl.UnlinkedReplicas() {
		replicas = append(replicas, p.nodeRef(int(id)))
	}
	if replicas != nil {
		p.report(result.Warning, replicas, "%s still %s the old address of %s when the run ends, and %s no writes",
			p.s.Describe(replicas), either(len(replicas) == 1, "dials", "dial"),
			either(len(replicas) == 1, "its primary", "their primaries"), either(len(replicas) == 1, "gets", "get")).
			setting(true, "cluster.version",
				"unlike Valkey, Redis does not redirect replication when it learns an address from gossip")
	}
}
