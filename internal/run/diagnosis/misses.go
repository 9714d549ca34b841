package diagnosis

import (
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/resource"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

var missMetrics = []metric.ID{metric.Misses, metric.HitRate}

// Rules about reads that do not find their key. The nodes record the cause of each one.
var (
	_ = define(Rule{Name: rule.MissingKeys, Title: "missing keys", Area: result.Clients,
		Indicator: metric.HitRate,
		Doc: "at least 20% of reads are for keys that do not exist, or more than an SLO allows; " +
			"or FLUSHALL deletes keys that must be kept"},
		detectMissingKeys)

	_ = define(Rule{Name: rule.ReplicaMisses, Title: "misses on replicas", Area: result.Clients,
		Indicator: metric.HitRate,
		Doc:       "replicas answer nil for keys that exist on their primary, or that have moved to another shard"},
		detectReplicaMisses)
)

// A missCount holds the misses of the cluster by their cause.
type missCount [wire.NumMissCauses]float64

// countMisses returns the misses in the window of q.
func (p *pass) countMisses(q result.Quantity) (n missCount) {
	for _, node := range p.Misses(q) {
		for why, misses := range node {
			n[why] += float64(misses)
		}
	}
	return n
}

// share returns the share of the misses that have a cause.
func (n missCount) share(why wire.MissCause) float64 {
	total := 0.0
	for _, misses := range n {
		total += misses
	}
	return fraction(n[why], total)
}

// mainCause returns the cause of the most misses.
func (n missCount) mainCause() wire.MissCause {
	return wire.MissCause(slices.Index(n[:], slices.Max(n[:])))
}

// causesMisses credits f with the misses that have a cause, and ranks it by their share.
func (f *finding) causesMisses(p *pass, why wire.MissCause) {
	for _, c := range p.missedOn(missMetrics...) {
		share := p.countMisses(c.Quantity).share(why)
		f.credit(c, share)
		if share >= notable {
			f.Weight = share
		}
	}
}

// reportMisses reports the misses that have a cause, if they are a notable part of more misses than an SLO allows, or
// the largest part of many. The format has one verb, for their share. It returns nil if it reports nothing.
func (p *pass) reportMisses(why wire.MissCause, format string) *finding {
	var q result.Quantity
	missed := p.missedOn(missMetrics...)
	if missed != nil {
		q = missed[0].Quantity
	}
	n := p.countMisses(q)
	areMany := p.MissRatio() >= notable && !q.HasWindow()
	if !(missed != nil && n.share(why) >= notable || areMany && why == n.mainCause()) {
		return nil
	}
	f := p.report(result.Suspicious, nil, "").
		add(areMany, "%s of reads are misses; ", percent(result.Share, p.MissRatio())).
		add(true, format, percent("of_misses", n.share(why)))
	f.causesMisses(p, why)
	return f
}

func detectMissingKeys(p *pass) {
	p.reportFlushedKeys()
	absent, expired := "have not been written yet", "have expired"
	if slices.ContainsFunc(p.Workloads(), func(w collect.Workload) bool { return !w.Spec.TTL.IsZero() }) {
		absent = "have expired before the run began, or were never written"
	}
	if p.startsCold() {
		expired = "have expired or are not cached yet"
	}
	for _, kind := range []struct {
		why       wire.MissCause
		keys      string
		strains   resource.Kind
		symptomOf result.Rule
	}{
		{wire.KeyNeverWritten, absent, resource.Origin, ""},
		{wire.KeyDeleted, "clients have deleted or emptied", resource.Origin, ""},
		{wire.KeyExpired, expired, resource.Origin, ""},
		{wire.KeyEvicted, "were evicted or did not fit in memory", resource.Memory, rule.Eviction},
		{wire.KeyFlushed, "FLUSHALL has deleted", resource.Origin, ""},
		{wire.KeyLost, "the cluster has lost", resource.Durability, rule.EmptyRestart},
	} {
		f := p.reportMisses(kind.why, "%s of the misses are for keys that "+kind.keys)
		if f == nil {
			continue
		}
		f.Strains, f.symptomOf = []resource.Kind{kind.strains}, kind.symptomOf
		if kind.why == wire.KeyFlushed {
			f.Subjects = p.flushEvents()
		}
	}
}

// reportFlushedKeys reports the keys that FLUSHALL deletes although their purpose needs them.
func (p *pass) reportFlushedKeys() {
	events := p.flushEvents()
	if events == nil {
		return
	}
	if keys, flushed := p.WipedKeys(); flushed > 0 {
		f := p.report(result.DataLoss, events, "FLUSHALL deletes %s that must be kept", count("keys", flushed, "key"))
		f.Strains = []resource.Kind{resource.Durability}
		f.accountsFor(p, flushed/keys, metric.KeysWiped)
	}
}

// flushEvents returns the events that send FLUSHALL.
func (p *pass) flushEvents() (events []result.Ref) {
	for _, e := range p.cl.Config.Events {
		if e.Do == fault.DoFlushAll && !e.IsRepeat && !e.When.Never() {
			events = append(events, eventRef(e.Name))
		}
	}
	return events
}

func detectReplicaMisses(p *pass) {
	policy, readFrom := p.findReadFrom(p.cl.Config.Workloads, client.ReadFrom.UsesReplicas)
	locate := func(f *finding, why wire.MissCause) *finding {
		misses := p.Misses(result.Quantity{})
		f.Subjects = p.highestNodes(func(i int) float64 { return float64(misses[i][why]) })
		return f.setting(readFrom != "", readFrom, `with %s "%s", reads go to replicas`, readFrom, policy)
	}
	if f := p.reportMisses(wire.KeyMoved,
		"replicas answer nil for keys that have moved to another shard, which causes %s of the misses"); f != nil {
		locate(f, wire.KeyMoved).setting(!p.cl.Behavior.OpenSlotsReplicate, "cluster.version",
			"before Valkey 8, a replica does not know that its slot is migrating, so it does not reply with ASK")
		f.Strains = union(f.Strains, []resource.Kind{resource.Resharding})
		for _, m := range p.cl.Operator.Migrations() {
			f.Subjects = union(f.Subjects, refs(eventRef(m.Event)))
		}
	}
	if f := p.reportMisses(wire.KeyNotReplicated,
		"replicas answer nil for keys that they have not received yet, which causes %s of the misses"); f != nil {
		locate(f, wire.KeyNotReplicated).
			setting(p.s.FullResyncs > 0 && !p.cl.Config.Client.CheckReplicas, "client.check_replicas",
				"clients do not skip replicas that are out of sync (client.check_replicas)")
		f.Strains = union(f.Strains, []resource.Kind{resource.Replication})
	}
}

// startsCold reports whether the cache starts empty. Its keys then count as expired until they are loaded.
func (p *pass) startsCold() bool { return p.cl.Config.Origin.Warm != nil && !*p.cl.Config.Origin.Warm }

// whyMisses returns a clause about what has removed most of the cached keys that are missed, if anything has.
func (p *pass) whyMisses() string {
	n := p.countMisses(result.Quantity{})
	switch why := n.mainCause(); {
	case n.share(why) <= dominant:
	case why == wire.KeyFlushed:
		return ", after FLUSHALL has emptied the cache"
	case why == wire.KeyEvicted:
		return ", while cached keys are evicted"
	case why == wire.KeyExpired && !p.startsCold():
		return ", while cached keys expire"
	}
	return ""
}
