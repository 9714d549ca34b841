package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/operator"
	"hotslot/sim/pubsub"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

var connectionMetrics = []metric.ID{metric.ClientConnects, metric.ClientConnections}

// Rules about a main thread's work other than the application's commands.
var (
	_ = define(threadRule(Rule{Name: rule.Expiration, Title: "expiration",
		Doc: "deleting expired keys occupies a node"}), onWork(serverstats.Expiration, nil))

	_ = define(threadRule(Rule{Name: rule.Rehashing, Title: "rehashing",
		Doc: "resizing hash tables and other periodic tasks occupy a node"}), onWork(serverstats.Cron, nil))

	_ = define(threadRule(Rule{
		Name:  rule.Replication,
		Title: "replication",
		Doc:   "feeding replicas, or applying a primary's stream, occupies a node",
	}), onWork(serverstats.Replication, nil))

	_ = define(threadRule(Rule{Name: rule.Monitor, Title: "MONITOR",
		Doc: "copying every command to MONITOR clients occupies a node"}),
		onWork(serverstats.Monitors, nil, fault.DoMonitor))

	_ = define(threadRule(Rule{
		Name:    rule.ClusterBus,
		Title:   "the cluster bus",
		Metrics: metric.About(metric.AboutBus),
		Doc:     "gossip, and messages that PUBLISH copies to every node, occupy a node",
	}), detectClusterBus)

	_ = define(threadRule(Rule{Name: rule.FanOut, Title: "pub/sub fan-out",
		Doc: "delivering published messages to subscribers occupies a node"}),
		onWork(serverstats.FanOut, describeFanOut))

	_ = define(threadRule(Rule{
		Name:    rule.Tracking,
		Title:   "client tracking",
		Metrics: []metric.ID{metric.TrackingKeys, metric.TrackingItems, metric.Invalidations},
		Doc: "sending invalidations occupies a node, " +
			"or CLIENT TRACKING takes more memory or sends more invalidations than an SLO allows",
	}), detectTracking)

	_ = define(threadRule(Rule{
		Name:  rule.Fork,
		Title: "forking",
		Doc:   "forking for a snapshot blocks a node",
		Principle: "A server forks to write a snapshot. Forking copies the page table, " +
			"which blocks the server for about 10 ms per GiB of data.",
	}),
		onWork(serverstats.Forks, func(t *thread, f *finding) {
			if t.cl.Config.Node.ForkStall.IsZero() { // or the size of the data makes no difference
				f.dataSize(t.pass)
			}
			n, isOwn := &t.cl.Config.Node, len(f.Refs(result.EventRef)) == 0 && t.s.FullResyncs == 0
			f.setting(isOwn && n.Save != "", "node.save", `the nodes write snapshots by the rule save "%s"`, n.Save).
				setting(isOwn && n.AppendOnly && n.RewritePercentage > 0, "node.auto_aof_rewrite_percentage",
					"a node rewrites its append-only file whenever that has grown by %s% (auto-aof-rewrite-percentage)",
					n.RewritePercentage)
		}, fault.DoFork))

	_ = define(threadRule(Rule{Name: rule.Fsync, Title: "the disk",
		Doc:       "writing the append-only file and waiting for the disk blocks a node",
		Principle: singleThreaded + ", so every command is delayed while it waits for the disk."}),
		onWork(serverstats.AppendOnlyFile, func(t *thread, f *finding) { f.fsyncPolicy(t.pass) }, fault.DoSlowDisk))

	_ = define(threadRule(Rule{Name: rule.Flush, Title: "FLUSHALL",
		Doc:       "a synchronous FLUSHALL blocks a node while it frees every key",
		Principle: singleThreaded + ", and a synchronous flush frees every key before it replies."}),
		onWork(serverstats.Flushes, describeFlush, fault.DoFlushAll))

	// A failover that a stall sets off is also a matter of the failure timeout, so it is not listed
	// as a symptom.
	_ = define(Rule{Name: rule.Stall, Title: "a stall", Area: result.MainThread,
		Explains:  []result.Rule{rule.RetryStorm, rule.QueueBacklog, rule.ClientBacklog, rule.LostMessages},
		Doc:       "a scenario event, such as a stall or a slow command, blocks a node",
		Principle: singleThreaded + ", so all other commands wait while it is blocked."},
		onWork(serverstats.InjectedStalls, func(t *thread, f *finding) { f.timeout(t.pass) }, fault.DoStall,
			fault.DoSlowCommand, fault.DoFork))
)

func detectClusterBus(p *pass) {
	describe := func(f *finding) {
		f.add(p.broadcasts(), "; the bus copies every PUBLISH to every node").
			setting(!p.broadcasts(), "cluster.node_timeout",
				"each node pings every other at least twice per node timeout (cluster.node_timeout)")
	}
	onWork(serverstats.ClusterBus, func(_ *thread, f *finding) { describe(f) })(p)
	for _, f := range p.reportMeasured("the cluster bus has too much traffic", p.rule.Metrics...) {
		describe(f)
	}
}

func detectTracking(p *pass) {
	onWork(serverstats.Invalidations, describeInvalidations)(p)
	p.reportMeasured("client tracking costs too much", p.rule.Metrics...)
}

// describeInvalidations adds how many invalidations there are, and the setting that asks for them.
func describeInvalidations(t *thread, f *finding) {
	all := t.cl.Config.Workloads
	path := t.findCache(all, (*cache.Config).Tracks)
	isBroadcast := t.findCache(
		all,
		func(c *cache.Config) bool { return c.Invalidate == cache.InvalidateBroadcast },
	) != ""
	f.add(true, "; the nodes send %s per second", count("invalidations", t.s.Cost.Invalidations, "invalidation")).
		setting(path != "", path.Join("invalidate"), "each write notifies every process%s (%s.invalidate)",
			either(isBroadcast, "", " that has read its key"), path)
}

// describeFlush adds that the flush is undone if a replica replaces the node before it receives the command.
func describeFlush(t *thread, f *finding) {
	for _, e := range t.promotions {
		hasFlushed := func(node slots.Owner, by sim.Time) bool {
			return slices.ContainsFunc(t.cl.Timeline.Events, func(flush wire.Event) bool {
				return flush.Kind == wire.EventFlush && flush.Node == node && flush.At <= by
			})
		}
		if int(e.About) == t.node && !e.manual && !e.wasDown && hasFlushed(e.About, e.At) {
			f.add(true, "; %s replaces it at %s", t.name(int(e.Node)), instant("replaced", e.At)).
				add(!hasFlushed(e.Node, sim.Never), " and still has the keys")
			break
		}
	}
	f.setting(true, "node.lazyfree_lazy_user_flush",
		"the flush is synchronous: it uses neither ASYNC nor lazyfree-lazy-user-flush")
}

// onWork returns a detector that blames one category of work wherever it stands out. If an event with
// one of the given actions hit the node, it is the subject. The describe function is optional.
func onWork(c serverstats.Category, describe func(*thread, *finding), actions ...fault.Do) func(*pass) {
	match := func(w *work) bool { return w.Category == c }
	return eachThread(func(t *thread) {
		weight := t.weigh(match)
		// Work that grows with the writes is only overhead, unless it dominates.
		overhead := !t.episodic && (c == serverstats.Replication || c == serverstats.AppendOnlyFile) &&
			weight < dominant
		// Pools grow whenever a node is slow, so a few new connections are an effect, not a storm.
		effect := c == serverstats.Accepts && t.part(match) < significant
		if !t.standsOut(weight) || overhead || effect || !t.episodic && !t.isLoaded() {
			return
		}
		var subjects []result.Ref
		culprit := say("%s", collect.WorkName(c))
		if e := t.eventOn(t.node, actions...); e != nil {
			name := map[fault.Do]string{fault.DoSlowCommand: "a slow command", fault.DoFork: "a fork"}[e.Do]
			subjects, culprit = refs(eventRef(e.Name)), say("%s (event %s)", cmp.Or(name, collect.WorkName(c)), e.Name)
		}
		if key, ok := t.slowDeletion(c); ok {
			subjects = refs(t.keyRef(key), t.workloadRef(t.WorkloadOf(key)))
			culprit = say("%s, such as the big key %s,", collect.WorkName(c), subjects[0].Name)
		}
		if f := t.blame(weight, match, subjects, culprit); describe != nil {
			describe(t, f)
		}
	})
}

// slowDeletion returns the key that took longest to free in work of category c, if that alone delays operations.
func (t *thread) slowDeletion(c serverstats.Category) (key wire.Key, ok bool) {
	u := t.usage(t.node)
	d := map[serverstats.Category]serverstats.CallUsage{
		serverstats.Expiration: u.Expirations, serverstats.Eviction: u.Evictions}[c]
	return d.Key, t.episodic && d.Count > 0 && d.Longest >= t.delay.long()
}

// eventOn returns the longest scenario event with one of the given actions that hit a node or its
// primary, or nil. It must act in the window, or in a busy period that reaches into it. A repeat has the name of its
// original.
func (p *pass) eventOn(node int, actions ...fault.Do) (found *fault.Event) {
	periods := p.longPeriods(node, p.delay.long())
	for i, targets := range p.cl.Timeline.Targets {
		at := p.cl.Timeline.StartTimes[i]
		if at == sim.Never || !p.Window.Overlaps(at, p.endOf(i)) && !includes(periods, at) {
			continue
		}
		e, direct := p.cl.Config.Events[i], slices.Contains(targets, node)
		isFirstOnPrimary := found == nil && slices.Contains(targets, p.primaryOf(node))
		isLongestOnNode := direct && (found == nil || e.Duration > found.Duration)
		if slices.Contains(actions, e.Do) && (isFirstOnPrimary || isLongestOnNode) {
			e.Name, found = cmp.Or(e.Original, e.Name), &e
		}
	}
	return found
}

// broadcasts reports whether clients send PUBLISH often enough to dominate the cluster bus.
func (p *pass) broadcasts() bool {
	const heartbeats = 10 // per node and second, roughly
	calls := 0.0
	for _, n := range p.cl.Nodes {
		calls += float64(n.Usage().Calls[wire.PUBLISH].Count)
	}
	return calls > heartbeats*p.measured().Seconds()
}

// audience returns the subscribers of the channels of workload i.
func (p *pass) audience(i int) (sum pubsub.Config) {
	for _, topic := range p.cl.Config.Topics {
		if topic.Channels.Has(p.Workloads()[i].IDs.At(0)) {
			sum.Subscribers += topic.Subscribers
			sum.SlowSubscribers += topic.SlowSubscribers
		}
	}
	return sum
}

// describeFanOut names the channel that gets most of the deliveries, if there is one.
func describeFanOut(t *thread, f *finding) {
	deliveries := func(w *work) float64 {
		return float64(w.Count * float64(max(1, t.audience(w.Workload).Subscribers)))
	}
	var published []work
	for i := range t.cl.Nodes { // any node accepts PUBLISH, and passes it on
		published = append(published, matching(t.Work(i), func(w *work) bool {
			return w.IsCommand && w.Workload >= 0 && w.Command.Publishes() &&
				(i == t.primaryOf(t.node) || w.Command == wire.PUBLISH)
		})...)
	}
	top := groupBy(published, deliveries, func(w *work) (wire.Key, bool) { return w.Key, true })
	if len(top) > 0 && top[0].amount > dominant*total(published, anyWork, deliveries) {
		f.add(true, "; most messages are for the hot channel %s", t.keyRef(top[0].id).Name)
		f.Subjects = slices.Insert(f.Subjects, 0, t.keyRef(top[0].id))
	}
	patterns := 0
	for _, topic := range t.cl.Config.Topics {
		patterns += topic.Patterns
	}
	f.add(patterns >= 100, "; every PUBLISH is tested against %s", count("patterns", patterns, "PSUBSCRIBE pattern"))
}

func (f *finding) dataSize(p *pass) *finding {
	var extra int64
	for _, n := range p.cl.Nodes {
		extra = max(extra, int64(n.DB().Unsimulated().Bytes))
	}
	return f.setting(extra >= 1e9, "cluster.extra_data",
		"the fullest primary holds at least %s of data, and the time to fork or load grows with that size",
		size("bytes", float64(extra)))
}

func (f *finding) fsyncPolicy(p *pass) *finding {
	return f.setting(p.s.Cost.Durability > 1, "node.appendfsync", "the append-only file is synced with appendfsync %s",
		p.cl.Config.Node.AppendFsync)
}

func (f *finding) timeout(p *pass) *finding {
	limit, path := p.replyLimit()
	return f.setting(limit > 0 && p.tally(checker.ServerSlow).Failed > 0, path,
		"clients give up on a reply after %s (%s)", limit, path)
}

// Rules about the clients' reaction to trouble, which can outlast it.
var (
	_ = define(threadRule(Rule{
		Name:    rule.ConnectionStorm,
		Title:   "a connection storm",
		Metrics: connectionMetrics,
		Doc: "accepting connections occupies a node, or clients open them at a rate that would use " +
			"10% of one node's CPU",
	}), detectConnectionStorm)

	_ = define(threadRule(Rule{Name: rule.TLSHandshakes, Title: "TLS handshakes",
		Doc: "accepting TLS connections occupies a node"}), onWork(serverstats.Handshakes, describeConnects))

	_ = define(threadRule(Rule{
		Name:    rule.TopologyQueries,
		Title:   "topology queries",
		Metrics: metric.About(metric.AboutRefresh),
		Doc:     "answering CLUSTER SLOTS, SHARDS or NODES occupies a node, or operations wait for the answer",
	}), detectTopologyQueries)

	_ = define(Rule{
		Name:    rule.RetryStorm,
		Title:   "a retry storm",
		Area:    result.MainThread,
		Metrics: []metric.ID{metric.Retries},
		Doc:     "a node spends its time on retries of commands that timed out",
	}, eachThread(detectRetryStorm))
)

// describeStorm names the event that set off a storm: one that was in effect when it began, or a fault
// that the cluster was still dealing with.
func describeStorm(t *thread, f *finding) {
	f.timeout(t.pass)
	periods := t.longPeriods(t.node, t.measured()/10)
	if len(periods) != 1 {
		return
	}
	for i, at := range t.cl.Timeline.StartTimes {
		e := &t.cl.Config.Events[i]
		lasts := e.For + e.Duration
		if e.Do.Has(fault.CausesOutage) || e.Do == fault.DoCrashClient {
			lasts += 2 * collect.FailureTimeout(t.cl)
		}
		start := periods[0].From
		wasInEffect := at <= start.Add(t.cl.Span.Bucket) && start <= at.Add(lasts)
		if wasInEffect && lasts >= t.delay.long() {
			f.Trigger = e.Name
		}
	}
}

// describeConnects names the trigger of a storm of new connections, and the settings that determine its size.
func describeConnects(t *thread, f *finding) {
	describeStorm(t, f)
	c := &t.cl.Config.Client
	f.setting(c.Connections > 0, "client.connections",
		"each of the %s processes can open %s to a node (client.connections)",
		c.Processes, count("connections", c.Connections, "connection")).
		setting(c.Connections == 0, "client.connections", "the connection pools have no limit (client.connections)").
		setting(t.rule.Name == rule.TLSHandshakes, "node.tls_certificate",
			"each handshake signs with a certificate of type %s (node.tls_certificate)",
			t.cl.Config.Node.TLSCertificate)
}

func detectConnectionStorm(p *pass) {
	onWork(serverstats.Accepts, describeConnects)(p)
	c := &p.cl.Config.Costs
	each := c.Accept + c.Handshake + c.Read + c.Commands[wire.HELLO].Base + c.Write
	if peak := p.PeakConnectRate(); peak*each.Seconds() >= slight {
		p.suspect(refs(collect.AllClients), connectionMetrics,
			"clients open connections at up to %s, and a node can accept at most %s",
			rate("connects", peak), rate("capacity", 1/each.Seconds()))
	}
}

func detectTopologyQueries(p *pass) {
	c := &p.cl.Config.Client
	const unthrottled = "every redirection or error can start another reload of the slot map " +
		"(client.refresh_concurrently, client.refresh_min_interval)"
	isUnthrottled := c.RefreshConcurrently && c.RefreshMinInterval == 0 && !c.Stateless
	describe := func(f *finding) {
		f.setting(c.Stateless, "client.stateless",
			"clients load the slot map before every operation (client.stateless)").
			setting(c.OnMoved == client.MovedRefresh && p.s.Redirects.Moved > 0, "client.on_moved",
				"a MOVED reply makes the client reload the whole slot map (client.on_moved)").
			setting(c.RefreshFrom == "first", "client.refresh_from",
				"all clients ask the same node for the slot map (client.refresh_from)").
			setting(isUnthrottled, "client.refresh_min_interval", unthrottled).
			setting(isUnthrottled, "client.refresh_concurrently", unthrottled).
			setting(c.RefreshSources > 1, "client.refresh_sources",
				"each reload of the slot map queries up to %s nodes (client.refresh_sources)", c.RefreshSources).
			setting(c.RefreshInterval > 0, "client.refresh_interval",
				"each of the %s processes reloads the slot map every %s (client.refresh_interval)",
				c.Processes, c.RefreshInterval)
	}
	match, first := func(w *work) bool { return w.IsCommand && w.Command.IsTopologyQuery() }, len(p.found)
	eachThread(func(t *thread) {
		if weight := t.weigh(match); t.standsOut(weight) && (t.episodic || t.isLoaded()) {
			name := p.cl.Config.Costs.CommandName(groupBy(matching(t.inside, match), workTime, byCommand)[0].id)
			f := t.blame(weight, match, refs(result.Ref{Kind: result.CommandRef, Name: name}),
				say("answering %s", name))
			describe(f)
			describeStorm(t, f)
		}
	})(p)
	p.reportRefreshLock()
	for _, f := range p.reportMeasured("clients ask for the slot map too often", p.rule.Metrics...) {
		describe(f)
	}
	if !c.Stateless || p.cl.Proxy != nil {
		return
	}
	if len(p.found) == first {
		describe(p.report(result.Info, nil, "each operation waits for a slot map query before it is sent"))
	}
	p.found[first].delay += p.delay.parts.Client
}

// reportRefreshLock reports slot map reloads that block the commands of their process for long enough to matter.
func (p *pass) reportRefreshLock() {
	d, all := &p.delay, p.Counters("")
	if all.RefreshWaits == 0 || !d.matters() {
		return
	}
	each := all.RefreshWaitTime / time.Duration(all.RefreshWaits)
	if each < cmp.Or(min(d.limit, d.long()), d.long()) {
		return
	}
	f := p.report(
		result.Info,
		nil,
		"while a process reloads its slot map, it blocks its commands to all nodes: %s of them wait, for %s on average",
		percent(
			result.Share,
			fraction(float64(all.RefreshWaits), float64(all.Borrows)),
		),
		duration("wait", micros(each)),
	).
		setting(true, "client.pool.lock_during_refresh",
			"a reload holds the lock of the connection pool until it ends (client.pool.lock_during_refresh)")
	f.delay = d.parts.Client + d.blind
	f.reach = p.counted(func(m *clientstats.Measured) uint64 { return m.RefreshWaits })
}

// keptUp reports whether the node had spare time for a while before it was first saturated.
func (t *thread) keptUp() bool {
	const minBuckets, full = 3, 1 - slight/10
	series := t.s.Nodes[t.node].CPU
	first := slices.IndexFunc(series, func(use float64) bool { return use >= full })
	return t.episodic || first > minBuckets && slices.Sorted(slices.Values(series[:first]))[first/2] < saturated
}

func detectRetryStorm(t *thread) {
	c := &t.cl.Config.Client
	match := func(w *work) bool { return w.Duplicate }
	weight := t.weigh(match)
	if weight < notable {
		return
	}
	claimed := t.claimed
	f := t.blame(weight, match, nil, say("a retry storm"))
	// Retries amplify any overload. They are its cause only if the node kept up before they began, and
	// they outlast or outweigh whatever set them off.
	isTrigger := func(w *work) bool { return !w.IsRequest() && !isConnecting(w) }
	outlasts := t.period().Ongoing || weight > t.weigh(isTrigger)
	f.independent = t.keptUp() && outlasts &&
		!slices.ContainsFunc(t.inside, func(w work) bool { return t.isBursty(&w) })
	if !f.independent {
		t.claimed = claimed // A symptom must not keep the fallback rules from naming the load behind it.
	}
	limit, _ := t.replyLimit()
	f.setting(true, "client.retries",
		"clients retry up to %s (client.retries), with a timeout of %s and a backoff of %s",
		count("retries", c.Retries, "time"), limit, c.RetryBackoff).
		also(true, "client.retry_backoff")
	describeStorm(t, f)
	if f.independent && f.Trigger != "" && !t.episodic {
		f.delay = t.share // The node kept up with all of its other work before the event.
	}
}

// Rules about the host that runs a node.
var (
	_ = define(Rule{
		Name:      rule.CPUThrottling,
		Title:     "CPU throttling",
		Area:      result.HostCPU,
		Explains:  slowNodeSymptoms,
		Metrics:   metric.About(metric.AboutCPULimit, metric.AboutThrottling),
		Indicator: metric.CPULimitUtilizationMax,
		Doc:       "a node uses up its container's CPU quota",
		Principle: "A container that has used its CPU quota is stopped until the next period begins, " +
			"even if the machine has idle cores.",
	}, detectThrottling)

	_ = define(Rule{
		Name:      rule.CoreContention,
		Title:     "too few cores",
		Area:      result.HostCPU,
		Explains:  slowNodeSymptoms,
		Metrics:   metric.About(metric.AboutCores),
		Indicator: metric.CoresUtilizationMax,
		Doc:       "threads or nodes compete for too few cores",
	}, detectCoreContention)
)

// withheld returns the threads that the host keeps from running, with the weight of that. It is not work, so even a
// slight share of a thread's time counts.
func (p *pass) withheld(c serverstats.Category) (threads []*thread, weights []float64) {
	for _, t := range p.threads {
		if weight := t.weigh(func(w *work) bool { return w.Category == c }); weight >= slight {
			threads, weights = append(threads, t), append(weights, weight)
		}
	}
	return threads, weights
}

// highest returns the node with the highest value, that value, and the number of other nodes whose
// value is at least 90% of it.
func (p *pass) highest(value func(int) float64) (node int, most float64, similar int) {
	for i := range p.s.Nodes {
		if value(i) > most {
			node, most = i, value(i)
		}
	}
	for i := range p.s.Nodes {
		if i != node && most > 0 && value(i) >= saturated*most {
			similar++
		}
	}
	return node, most, similar
}

// reportHost reports a limit of the host if it delays clients or is nearly reached.
func (p *pass) reportHost(node int, c serverstats.Category, nearLimit bool, format string, args ...any) *finding {
	threads, weights := p.withheld(c)
	var share, relief float64
	for i, t := range threads {
		t.claimed += weights[i]
		share, relief = share+float64(t.share*max(weights[i], significant)), relief+t.share
	}
	severity := result.Info
	if nearLimit {
		severity = p.nearLimit()
	} else if share == 0 && !p.wanted() {
		return new(finding)
	}
	n := &p.s.Nodes[node]
	f := p.report(severity, refs(p.nodeRef(node)), format, args...).add(n.OtherThreads >= notable,
		"; fork children, I/O threads or background threads use %s of its CPU time",
		percent("other_threads", n.OtherThreads))
	f.Weight, f.delay, f.relief = max(n.Quota, n.Cores), share, relief
	for i, t := range threads {
		t.accountForUtilization(f, weights[i])
	}
	if nearLimit {
		f.bottleneck = 1
	}
	return f
}

func detectThrottling(p *pass) {
	i, _, similar := p.highest(func(i int) float64 {
		// The second term finds the node that is closest to its limit if none is throttled yet.
		return p.s.Nodes[i].ThrottledTime + float64(slight*p.s.Nodes[i].Quota)
	})
	n, limit := &p.s.Nodes[i], p.cl.Config.Node.CPULimit
	if limit == 0 {
		return
	}
	state := say("uses %s of its CPU limit of %s", percent(result.Utilization, n.Quota), count("limit", limit, "core"))
	if n.ThrottledPeriods > 0 {
		state = say("is throttled in %s of CFS periods, and %s on average",
			percent("periods", n.ThrottledPeriods), state)
	}
	// The limit is a symptom of a hot key or slot only if it stops one node and not its peers; see
	// [thread.unthrottled].
	p.reportHost(i, serverstats.Throttled, n.Quota >= saturated || n.ThrottledPeriods >= slight, "%s %s%s",
		p.name(i), state, others(similar)).
		setting(true, "node.cpu_limit", "each node may use %s (node.cpu_limit)", count("limit", limit, "core")).
		independent = !p.threads[0].unthrottled().atQuota
}

func detectCoreContention(p *pass) {
	i, _, _ := p.highest(func(i int) float64 { return float64(p.s.Nodes[i].CoreWait * p.s.Nodes[i].Commands) })
	n := &p.s.Nodes[i]
	if n.CoreWait == 0 {
		return
	}
	f := p.reportHost(i, serverstats.CoreWait, n.Cores >= saturated,
		"%s waits for a core for %s of the time, on a machine whose cores are %s utilized",
		p.name(i), percent("wait", n.CoreWait), percent(result.Utilization, n.Cores))
	// A thread that waits for a core between two cycles is not busy, so its profile misses that wait.
	if share := fraction(n.CoreWait, n.CoreWait+n.Utilization); n.Cores >= saturated && share >= notable {
		f.delay = max(f.delay, p.delay.parts.Queue+p.delay.blind)
		p.threads[0].claimed += share
	}
}

// Rules about moving slots.
var (
	_ = define(threadRule(Rule{
		Name:     rule.Migration,
		Title:    "slot migration",
		Failures: []checker.Cause{checker.Migrating},
		Metrics: []metric.ID{
			metric.MigrationBlockSource,
			metric.MigrationBlockTarget,
			metric.AskCount,
			metric.TryAgainCount,
		},
		Doc: "moving slots blocks a node, slows operations down, makes them fail or loses keys",
	}), detectMigration)

	_ = define(Rule{
		Name:      rule.SlowMigration,
		Title:     "a slow migration",
		Area:      result.Topology,
		Metrics:   []metric.ID{metric.MigrationDuration},
		Indicator: metric.MigrationDuration,
		Doc:       "moving slots takes longer than an SLO allows",
	}, detectSlowMigration)

	_ = define(Rule{
		Name:    rule.FailedMigration,
		Title:   "a failed migration",
		Area:    result.Topology,
		Metrics: []metric.ID{metric.MigrationFailed, metric.SlotsOpen},
		Doc:     "a migration is interrupted or fails before it has moved all of its slots",
	}, detectFailedMigration)
)

// detectFailedMigration says what has ended each migration that did not move all of its slots.
func detectFailedMigration(p *pass) {
	for i, m := range p.cl.Operator.Migrations() {
		reason := p.s.Migrations[i].FailureReason
		if reason == "" || m.Ended == sim.Never || !p.wanted() {
			continue
		}
		subjects := refs(eventRef(m.Event))
		for j, e := range p.cl.Config.Events {
			if e.Do == fault.DoInterruptMigration && e.EndsEvent == m.Event && p.cl.Timeline.StartTimes[j] <= m.Ended {
				subjects, reason = append(subjects, eventRef(e.Name)), "event "+e.Name+" interrupts it"
			}
		}
		p.report(result.Info, subjects, "the migration (event %s) ends at %s, after %s of %s: %s", m.Event,
			instant("at", m.Ended), text.Integer(m.Moved), slotCount(m.Slots), reason).
			accountsFor(p, 1, p.rule.Metrics...)
	}
}

// detectSlowMigration says what the longest migration spends its time on.
func detectSlowMigration(p *pass) {
	m := p.longestMigration()
	if m == nil || !p.wanted() {
		return
	}
	var trips float64
	for _, summary := range p.s.Migrations {
		if summary.Event == m.Event {
			trips = summary.RoundTrips.Mean
		}
	}
	f := p.report(result.Info, refs(eventRef(m.Event)), "event %s takes %s%s to move %s with %s", m.Event,
		either(m.Projected > 0, "about ", ""),
		duration("duration", micros(p.durationOf(m))), slotCount(m.Moved), size("bytes", float64(m.Bytes)))
	f.accountsFor(p, 1, p.rule.Metrics...)
	f.add(m.IsUnfinished(), ", and has not finished")
	for _, e := range p.cl.Config.Events {
		f.add(e.Name == m.Event && !e.Tool.Atomic, ": it makes %s, for %s and up to %s at a time",
			count("round_trips", trips, "round trip"), count("parallel", max(1, e.Pace.Parallel), "slot"),
			count("batch", e.Tool.Batch, "key"))
	}
}

// longestMigration returns the migration that takes longest, or nil if there is none.
func (p *pass) longestMigration() (longest *operator.Migration) {
	for _, m := range p.cl.Operator.Migrations() {
		if longest == nil || p.durationOf(m) > p.durationOf(longest) {
			longest = m
		}
	}
	return longest
}

// durationOf returns the duration of m, up to the end of the run.
func (p *pass) durationOf(m *operator.Migration) time.Duration {
	return m.Duration(p.cl.Span.To)
}

// reportAbandonedKeys reports the keys that a repair leaves behind when it assigns their slots to other nodes.
func (p *pass) reportAbandonedKeys() {
	var events []result.Ref
	for i, e := range p.cl.Config.Events {
		if e.Do.Has(fault.AssignsSlots) && p.cl.Timeline.StartTimes[i] != sim.Never {
			events = union(events, refs(eventRef(cmp.Or(e.Original, e.Name))))
		}
	}
	if events == nil {
		return
	}
	if keys := p.AbandonedKeys(); keys > 0 {
		p.report(result.DataLoss, events, "slots are assigned to nodes that lack their data, which abandons %s",
			count("keys", keys, "key")).accountsFor(p, p.wipedWithoutFlush(), metric.KeysWiped)
	}
}

func detectMigration(p *pass) {
	p.reportAbandonedKeys()
	m := p.longestMigration()
	if m == nil {
		return
	}
	event, first := refs(eventRef(m.Event)), len(p.found)
	match := func(w *work) bool { return w.Category == serverstats.Migration }
	eachThread(func(t *thread) {
		if weight := t.weigh(match); t.standsOut(weight) {
			var key []result.Ref
			in := groupBy(t.inside, workTime, func(w *work) (slots.Slot, bool) {
				return w.Slot, w.IsCommand && match(w)
			})
			if len(in) > 0 && in[0].amount >= dominant*total(t.inside, match, workTime) {
				key = p.bigKeyIn(in[0].id)
			}
			f := t.blame(weight, match, slices.Concat(key, event), say("migrating slots (event %s)", m.Event))
			if key != nil {
				f.add(true, ", mostly for the slot of the big key %s (slot %s)", key[0].Name, in[0].id)
			}
		}
	})(p)
	blocks := len(p.found) > first
	if f := p.failures(); f.Failed > 0 {
		how := "commands for a migrating slot are redirected with ASK until the client gives up"
		if p.FailedWith(wire.TryAgain) > p.FailedWith(wire.Ask) {
			how = "multi-key commands fail with TRYAGAIN"
		}
		asking := p.cl.Config.Client.Asking
		failed := f.report(event, "while event %s migrates slots, %s", m.Event, how).
			setting(asking != client.AskingEach && p.s.Redirects.Ask > 0, "client.asking",
				`with client.asking "%s", clients leave out ASKING, and the target sends such commands back`, asking)
		p.noteUnknownNodes(failed)
	}
	if p.cl.History.LostWrites > 0 && p.s.Accounting.Fault == nil && p.promotions == nil {
		p.reportLoss(event, "keys are lost while event %s migrates slots", m.Event).
			losesWrites(p, keyspace.Migrated, keyspace.Dropped)
	}
	// A migration can slow operations down without occupying a thread: through its redirects, and by pausing the
	// clients.
	if d := &p.delay; !blocks && d.matters() && p.coincides(m.Started, m.Ended) {
		asks := p.s.Redirects.Ask + p.s.Redirects.TryAgain
		f := p.report(result.Info, event, "operations wait or are redirected while event %s migrates slots", m.Event)
		f.delay = float64(d.parts.Redirect * fraction(asks, asks+p.s.Client.Retries))
		f.reach = p.exposure(nil, collect.Interval{From: m.Started, To: m.Started.Add(p.durationOf(m))})
		if len(p.cl.Operator.Migrations()) > 1 {
			f.reach = nil
		}
		p.noteRedirectDelay(f, wire.Ask)
		if m.Pause >= d.long() {
			f.delay += d.parts.Queue + d.blind
		}
	}
	for _, f := range p.reportMeasured("event "+m.Event+" migrates slots", p.rule.Metrics...) {
		f.Subjects = union(f.Subjects, event)
	}
}
