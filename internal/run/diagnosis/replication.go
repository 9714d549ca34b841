package diagnosis

import (
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Rules about lost writes and replicas that fall out of sync.
var (
	_ = define(Rule{
		Name:     rule.EmptyRestart,
		Title:    "an empty restart",
		Area:     result.Topology,
		Explains: []result.Rule{rule.NotPersisted, rule.ReplicationLag},
		Doc:      "a primary restarts without its data before a replica can replace it",
	}, detectEmptyRestart)

	_ = define(Rule{
		Name:    rule.ReplicaBacklog,
		Title:   "a replica that falls behind",
		Area:    result.Topology,
		Metrics: []metric.ID{metric.Overloaded, metric.ReplicationLagMax},
		Doc:     "a replica's lag keeps growing until the end of the run, or until its primary disconnects it",
	}, detectReplicaBacklog)

	_ = define(Rule{
		Name:  rule.ReplicationLag,
		Title: "replication lag",
		Area:  result.Topology,
		Doc:   "a promoted replica lacks writes that had been acknowledged",
	}, func(p *pass) {
		if all := p.promotions; p.cl.History.LostWrites > 0 && len(all) > 0 && !slices.ContainsFunc(all, isSplitBrain) {
			p.reportLoss(refs(p.nodeRef(int(all[0].About))),
				"replication is asynchronous, so %s lacks the last writes of %s when it takes over",
				p.name(int(all[0].Node)), p.name(int(all[0].About))).losesWrites(p, keyspace.Replaced, keyspace.Down)
		}
	})

	_ = define(Rule{Name: rule.SplitBrain, Title: "a split brain", Area: result.Topology,
		Doc: "a primary that is cut off keeps accepting writes, which are discarded after the failover"},
		func(p *pass) {
			all := p.promotions
			if i := slices.IndexFunc(all, isSplitBrain); i >= 0 && p.cl.History.LostWrites > 0 {
				old := int(all[i].About)
				p.reportLoss(refs(p.nodeRef(old)),
					"%s keeps accepting writes %s, and they are discarded after the failover (a split brain)",
					p.name(old), either(all[i].unannounced, "until the Sentinels reconfigure it",
						"while a partition cuts it off")).losesWrites(p, keyspace.Replaced).
					setting(p.cl.Config.Node.MinReplicasToWrite == 0, "node.min_replicas_to_write",
						"with min-replicas-to-write 0, a primary accepts writes even if no replica receives them")
			}
		})

	_ = define(Rule{
		Name:  rule.NotPersisted,
		Title: "writes that were not persisted",
		Area:  result.Topology,
		Doc:   "a node or client stops before acknowledged writes have reached a disk, a replica or the cluster",
	}, func(p *pass) {
		if lost := p.cl.Buffered.InCrashes; lost > 0 {
			p.reportLoss(nil, "a client process stops while it still holds buffered writes").
				losesBuffered(p, float64(lost)).Weight = fraction(float64(lost), p.started())
		}
		if story := p.s.Accounting.Fault; p.cl.History.LostWrites > 0 && story != nil && p.promotions == nil {
			p.reportLoss(story.Trigger.Subjects,
				"acknowledged writes to %s are lost in the fault, without a failover",
				p.s.Describe(story.Trigger.Subjects)).
				losesWrites(p, keyspace.Replaced, keyspace.Erased, keyspace.Down).fsyncPolicy(p).
				setting(!p.cl.Config.Node.AppendOnly, "node.appendonly", "there is no append-only file (appendonly no)")
		}
	})

	_ = define(Rule{
		Name:  rule.FailedFlush,
		Title: "failed flushes",
		Area:  result.Clients,
		Doc:   "buffered writes are lost because their flush fails or is never answered",
	}, detectFailedFlush)

	_ = define(Rule{
		Name:     rule.ReplicaWait,
		Title:    "waiting for replicas",
		Area:     result.Topology,
		Fallback: true,
		Doc:      "writes are followed by WAIT, and the replicas take long to acknowledge them",
	}, detectReplicaWait)

	_ = define(Rule{
		Name:  rule.ResyncLoop,
		Title: "a resync loop",
		Area:  result.Topology,
		Explains: []result.Rule{rule.Fork, rule.Loading, rule.Replication, rule.TooFewReplicas, rule.StaleReads,
			rule.ReplicaBacklog, rule.FullResync},
		Indicator: metric.FullResyncs,
		Doc:       "a replica needs three or more full resyncs",
	}, detectResyncLoop)
)

func detectReplicaBacklog(p *pass) {
	all, n := p.LaggingReplicas(), &p.cl.Config.Node
	if all == nil || p.FallsBehind() { // The lag is then a symptom of that overload.
		return
	}
	isDropped := p.IsDropped(all[0])
	p.report(result.Failing, refs(p.nodeRef(all[0])),
		"%s cannot keep up with the writes of its primary", p.name(all[0])).
		add(!isDropped, ", so its lag keeps growing").
		add(isDropped, ", which disconnects it").
		setting(isDropped, "node.client_output_buffer_limit_replica",
			"the client-output-buffer-limit for replicas is %s", bufferLimit(n.ReplicaBufferHard, n.ReplicaBufferSoft))
}

// isSplitBrain reports whether the old primary kept running without knowing that e had replaced it.
func isSplitBrain(e promotion) bool {
	return !e.wasDown && (e.unannounced || e.partitioned && !e.manual)
}

// reportLoss reports the run's lost writes. Each counts as a failed operation.
func (p *pass) reportLoss(subjects []result.Ref, format string, args ...any) *finding {
	f := p.report(result.Failing, subjects, format, args...)
	f.Weight = fraction(p.s.Cost.LostWrites, p.started())
	return f
}

// losesWrites credits f with the writes that nodes have lost, and with the missing keys that have the given causes.
func (f *finding) losesWrites(p *pass, causes ...keyspace.LossCause) *finding {
	share := fraction(float64(p.cl.History.LostWrites), p.s.Cost.LostWrites)
	return f.accountsFor(p, share, metric.About(metric.AboutDataLoss)...).losesKeys(p, causes...)
}

// losesKeys credits f with the missing keys that have the given causes.
func (f *finding) losesKeys(p *pass, causes ...keyspace.LossCause) *finding {
	for _, c := range p.missedOn(metric.KeysMissing) {
		f.credit(c, fraction(p.KeysLostBy(causes...), float64(p.MissingKeys())))
	}
	return f
}

// losesBuffered credits f with a number of writes that were lost in the clients' buffers.
func (f *finding) losesBuffered(p *pass, writes float64) *finding {
	return f.accountsFor(p, fraction(writes, p.s.Cost.LostWrites), metric.About(metric.AboutDataLoss)...).
		accountsFor(p, fraction(writes, float64(p.cl.Buffered.Lost())), metric.BufferLost)
}

// detectFailedFlush reports the buffered writes that running processes did not deliver.
func detectFailedFlush(p *pass) {
	b, c := p.cl.Buffered, &p.cl.Config.Client
	if failed := b.Lost() - b.InCrashes; failed > 0 {
		status := wire.Status(slices.Index(b.Failed[:], slices.Max(b.Failed[:])))
		p.reportLoss(nil, "flushes fail with errors such as %s, and the clients drop %s",
			status.String(), count("writes", failed, "buffered write")).
			setting(c.Retries == 0, "client.retries", "with client.retries 0, a failed flush is not sent again").
			waitsForever(p).losesBuffered(p, float64(failed)).
			Weight = fraction(float64(failed), p.started())
	}
}

// detectEmptyRestart reports the first primary that restarts without its data while it still owns its
// slots. Its replicas then resynchronize and lose their copies too.
func detectEmptyRestart(p *pass) {
	primary := make([]bool, p.cl.Shape.Hosts())
	for i := range p.cl.Shape.Primaries {
		primary[i] = true
	}
	for _, e := range p.cl.Timeline.Events {
		keptData, isFirstStart := e.A != 0, e.B != 0 // for a restart
		switch i := int(e.Node); {
		case e.Kind == wire.EventBecamePrimary && e.About != slots.None:
			primary[e.About], primary[i] = false, true
		case e.Kind == wire.EventRestart && !keptData && !isFirstStart && primary[i] &&
			(p.MissingKeys() > 0 || p.cl.History.LostWrites > 0 || p.wipedWithoutFlush() > 0):
			replicated := slices.ContainsFunc(p.cl.Nodes, func(n *node.Node) bool {
				return n != p.cl.Nodes[i] && n.PrimaryOf() == e.Node
			})
			_, resyncs := p.cl.Timeline.First(wire.EventFullResync, e.At)
			f := p.report(result.DataLoss, refs(p.nodeRef(i)), "%s restarts empty at %s",
				p.name(i), instant("at", e.At)).
				add(replicated, ", before a replica takes over").
				add(replicated && resyncs, ", and a full resync follows").
				add(p.MissingKeys() > 0, "; the run ends with %s", count("keys", p.MissingKeys(), "missing key")).
				setting(p.s.Cost.Durability == 0, "node.appendonly",
					"persistence is off (no save rule, appendonly no), so a node restarts without its data")
			event := p.eventOn(i, fault.ActionsWith(fault.Terminates)...)
			if event != nil {
				f.Subjects = append(f.Subjects, eventRef(event.Name))
			}
			f.accountsFor(p, p.wipedWithoutFlush(), metric.KeysWiped)
			f.losesWrites(p, keyspace.Replaced, keyspace.Erased).Weight = 1 / float64(p.cl.Shape.Primaries)
			return
		}
	}
}

// wipedWithoutFlush returns the share of the wiped keys that FLUSHALL has not deleted.
func (p *pass) wipedWithoutFlush() float64 {
	keys, flushed := p.WipedKeys()
	return fraction(keys-flushed, keys)
}

func detectReplicaWait(p *pass) {
	d, lag := &p.delay, p.cl.Config.Node.ReplicationLag.Mean()
	var writers []result.Ref
	for i, w := range p.Workloads() {
		if slices.ContainsFunc(p.cl.Config.Workloads,
			func(c client.Workload) bool { return c.Name == w.Spec.Name && c.Acks > 0 }) {
			writers = append(writers, p.workloadRef(i))
		}
	}
	if writers != nil && d.matters() && lag >= d.long() && d.explained < dominant {
		p.report(result.Info, writers, "the writes of %s wait for replicas (WAIT) that lag by %s",
			list(writers, "workload"), lag).
			setting(true, patch.Workload(writers[0].Name).Join("wait_replicas"),
				"each write of %s waits for an acknowledgment (wait_replicas)", writers[0].Name).
			delay = min(d.parts.Queue, 1-d.explained)
	}
}

func detectResyncLoop(p *pass) {
	const minResyncs = 3
	resyncs := make([]float64, p.cl.Shape.Hosts())
	for _, e := range p.cl.Timeline.Events {
		if e.Kind == wire.EventFullResync {
			resyncs[e.Node]++
		}
	}
	i, most, similar := p.highest(func(i int) float64 { return resyncs[i] })
	if most < minResyncs {
		return
	}
	f := p.report(result.Minor, p.highestNodes(func(i int) float64 { return resyncs[i] }), "%s needs %s%s",
		p.name(i), count("resyncs", most, "full resync"), others(similar))
	exceedsLimit := f.describeBreaks(p, p.nodeRef(i))
	if exceedsLimit { // Otherwise, repeated faults can require as many.
		f.Severity = result.Degraded
	}
	f.backlogSize(p, p.s.Accounting.Fault == nil)
}
