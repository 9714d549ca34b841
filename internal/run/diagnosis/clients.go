package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/cache"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// Rules about the clients and what stands between them and the nodes.
var (
	_ = define(Rule{
		Name:      rule.PoolExhausted,
		Title:     "an exhausted connection pool",
		Area:      result.Clients,
		Fallback:  true,
		Failures:  []checker.Cause{checker.PoolExhausted},
		Metrics:   []metric.ID{metric.ClientPoolWaits},
		Indicator: metric.ClientPoolWaits,
		Doc:       "operations find no free connection in the pool, although the nodes keep up",
		Principle: "A pooled connection carries one request at a time, so a pool serves at most one request per " +
			"connection and round trip.",
	},
		detectPoolExhausted)

	_ = define(Rule{
		Name:     rule.MaxClients,
		Title:    "maxclients",
		Area:     result.Clients,
		Failures: []checker.Cause{checker.MaxClients},
		Explains: []result.Rule{
			rule.PoolExhausted,
			rule.ShortTimeout,
			rule.ConnectionStorm,
			rule.TLSHandshakes,
		},
		Doc: "a node rejects connections because it has reached maxclients",
	}, detectMaxClients)

	_ = define(Rule{
		Name:     rule.ClientCrash,
		Title:    "a client that crashes",
		Area:     result.Clients,
		Failures: []checker.Cause{checker.ClientCrash},
		Doc:      "a client process stops while it has operations under way",
	}, func(p *pass) {
		if f := p.failures(); f.any() {
			f.report(nil, "client processes crash in the middle of %s", count("failed", f.Failed, "operation"))
		}
	})

	_ = define(Rule{
		Name:      rule.ClientCPU,
		Title:     "client CPU",
		Area:      result.Clients,
		Metrics:   []metric.ID{metric.ClientUtilization},
		Indicator: metric.ClientUtilization,
		Doc:       "the client processes are saturated, or operations wait for a busy one",
	}, detectClientCPU)

	_ = define(Rule{
		Name:      rule.Proxy,
		Title:     "the proxy",
		Area:      result.Clients,
		Metrics:   []metric.ID{metric.ProxyUtilizationMax, metric.ProxyUtilizationMean},
		Indicator: metric.ProxyUtilizationMax,
		Doc:       "the proxy's workers are saturated",
	}, detectProxy)

	_ = define(Rule{
		Name:      rule.Database,
		Title:     "the database",
		Area:      result.Clients,
		Metrics:   metric.About(metric.AboutOrigin),
		Indicator: metric.OriginUtilization,
		Doc:       "cache misses saturate the database behind the cache, as in a cache stampede",
	}, detectDatabase)

	_ = define(Rule{
		Name:     rule.Redirects,
		Title:    "redirects",
		Area:     result.Clients,
		Metrics:  []metric.ID{metric.MovedCount},
		Explains: []result.Rule{rule.Load, rule.Imbalance, rule.TopologyQueries},
		Doc:      "clients keep sending commands to the wrong node, and follow MOVED each time",
		Principle: "A node answers a command for another node's slot with MOVED. A client that does not remember the " +
			"answer needs two round trips.",
	},
		detectRedirects)

	_ = define(Rule{
		Name:     rule.CrossSlot,
		Title:    "keys in different slots",
		Area:     result.Clients,
		Failures: []checker.Cause{checker.CrossSlot},
		Metrics:  []metric.ID{metric.CrossSlotCount},
		Doc:      "the keys of one command are in different slots",
	}, detectCrossSlot)

	_ = define(Rule{
		Name:      rule.StaleReads,
		Title:     "stale reads",
		Area:      result.Clients,
		Metrics:   metric.About(metric.AboutStaleness),
		Indicator: metric.StaleRate,
		Doc:       "replicas or local caches return outdated values",
	}, detectStaleReads)
)

// clientWait returns the share of the delay that is spent in the client, for a rule that has evidence
// that operations wait for its resource. The pool's queue counts too, as a saturated resource fills it.
func (p *pass) clientWait(isSaturated bool) float64 {
	if isSaturated {
		return p.delay.parts.Client + p.delay.blind
	}
	return p.delay.parts.Client
}

func detectPoolExhausted(p *pass) {
	c, waits := &p.cl.Config.Client, p.s.Client.PoolWaits
	if waits == 0 && p.failures().Failed == 0 || !p.delay.matters() && !p.wanted() {
		return
	}
	f := p.report(result.Info, nil, "the connection pool is exhausted")
	outcome := either(c.Pool.Blocking, "wait for a connection", "fail because no connection is free")
	share := waits
	if !c.Pool.Blocking {
		share = fraction(float64(p.FailedWith(wire.PoolExhausted)), p.started())
		outcome = either(share > 0, outcome, "are retried because no connection is free")
	}
	if share >= 0.01 {
		f.add(true, ": %s of the operations %s", percent(result.Utilization, share), outcome)
	} else {
		f.add(true, ", so operations %s", outcome)
	}
	for i, w := range p.Workloads() {
		if n := p.pipelineLength(i); c.Connections > 0 && n > float64(c.Connections) && !c.Pipelined &&
			w.Spec.Workers == 0 && p.Counters(w.Spec.Name).PoolWaits > p.Counters("").PoolWaits/2 {
			f.add(true, "; workload %s starts %s at once", w.Spec.Name, count("burst", n, "operation"))
			f.Subjects = refs(p.workloadRef(i))
		}
	}
	f.setting(c.Connections > 0, "client.connections", "each process has a pool of %s per node (client.connections)",
		count("connections", c.Connections, "connection")).
		setting(!c.Pool.Blocking, "client.pool.blocking",
			"a command fails at once instead of waiting for a free connection (client.pool.blocking)").
		setting(c.Pool.Blocking && p.FailedWith(wire.PoolExhausted) > 0, "client.pool.wait_timeout",
			"a command fails after it has waited %s for a connection (client.pool.wait_timeout)", c.Pool.WaitTimeout).
		waitsForever(p)
	// A slow node or link holds on to the connections, and then has claimed the delay.
	b, _ := p.Slowest(p.delay.workload, 0.99)
	inPool := b.Client >= b.Network+b.Queue || p.failures().Failed > 0
	if inPool && max(p.delay.explained, p.delay.located) < dominant {
		f.delay = min(p.delay.blind, 1-p.delay.explained)
		if p.delay.timesOut { // It does not matter to those that fail in the pool where the others spend their time.
			all := p.tally(checker.ServerSlow, checker.PoolExhausted)
			inPools := fraction(float64(p.failures().Failed), float64(all.Failed))
			f.relief = float64(inPools * (1 - p.delay.explained))
		}
	}
	f.Weight = waits
	f.reach = func(q result.Quantity) float64 {
		if q.IsLatency() && !c.Pool.Blocking && p.s.Client.Retries == 0 {
			return 0 // The operations that meet it fail, and so have no latency.
		}
		return float64(p.Counters(q.Selector["workload"]).PoolWaits + p.failures().Failed)
	}
	// A slow node also fills the pools, so drop the finding unless waiting for a connection adds noticeable delay.
	if f.delay < slight && !p.wanted() {
		p.found = p.found[:len(p.found)-1]
	}
}

func (f *finding) waitsForever(p *pass) *finding {
	c := &p.cl.Config.Client
	return f.setting(c.Timeout == 0 && c.Deadline == 0 && p.FailedWith(wire.Unanswered) > 0, "client.timeout",
		"with client.timeout 0, commands wait forever for a node that does not answer")
}

func detectMaxClients(p *pass) {
	i, rejected, similar := p.highest(p.RejectedConnections)
	if rejected == 0 {
		return
	}
	c, limit := &p.cl.Config.Client, p.cl.Net.Clients.Limit()
	f := p.failures().report(refs(p.nodeRef(i)), "%s rejects %s: max number of clients reached (maxclients is %s)%s",
		p.name(i), count("rejected", rejected, "connection"), limit, others(similar)).
		setting(c.Connections > 0, "client.connections",
			"%s processes with %s each can open %s connections to a node, and maxclients is %s",
			c.Processes, count("connections", c.Connections, "connection"), c.Processes*c.Connections, limit).
		setting(c.Connections == 0, "client.connections",
			"the connection pools have no limit (client.connections), and maxclients is %s", limit).
		also(true, "node.maxclients")
	f.Severity = max(f.Severity, result.Degraded)
	if p.configuredConnections() > limit {
		return
	}
	// The other connections were opened for operations that found all earlier ones still waiting for a reply.
	for node := range p.s.Nodes {
		if p.RejectedConnections(node) > 0 {
			f.pilesUpAt = append(f.pilesUpAt, p.nodeRef(node))
		}
	}
}

// configuredConnections returns the number of connections to a node that the settings ask for: a full pool for each
// process, or one for each worker and consumer if that is more. A pool without a limit counts as one connection.
func (p *pass) configuredConnections() int {
	c, loops := &p.cl.Config.Client, 0
	for _, w := range p.Workloads() {
		loops += w.Spec.Workers + w.Spec.Consumers
	}
	return max(loops, c.Processes*max(1, c.Connections))
}

// reportBusy reports a resource outside the nodes if it is saturated, violates an SLO, or has a share
// of the delay.
func (p *pass) reportBusy(utilization, delay float64, format string, args ...any) *finding {
	severity := result.Info
	if utilization >= saturated {
		severity = p.nearLimit()
	} else if utilization == 0 || (delay < slight || !p.delay.matters()) && !p.wanted() {
		return new(finding)
	}
	f := p.report(severity, nil, format, args...)
	f.Weight, f.delay = utilization, delay
	if utilization >= saturated {
		f.bottleneck = 1
	}
	return f
}

func detectClientCPU(p *pass) {
	c, use := &p.cl.Config.Client, p.s.Client.Utilization
	format, wait := "the client processes are at %s CPU", p.clientWait(use >= saturated)
	if use < loaded {
		format = "the slowest operations wait for a busy client process, " +
			"although the clients are at only %s CPU on average"
		// Only long pieces of work form a queue at a low utilization.
		if c.CPUPerSlotMap < p.delay.long() && c.CPUPerValue == 0 &&
			!slices.ContainsFunc(p.fanOut, func(n float64) bool { return n >= highFanOut }) {
			wait = 0
		}
	}
	f := p.reportBusy(use, wait, format, percent(result.Utilization, use))
	processes, owner := p.BusiestProcesses()
	if owner >= 0 && use >= loaded { // Otherwise the wait can be in any process.
		f.reach = p.ofWorkload(p.workloadRef(owner).Name)
		for i := range p.Workloads() {
			if i != owner && p.ClientUtilization(i) >= loaded {
				f.reach = f.reach.plus(p.ofWorkload(p.workloadRef(i).Name))
			}
		}
	}
	path, who := patch.Path("client.processes"), "the application"
	if owner >= 0 {
		ref := p.workloadRef(owner)
		path, who = patch.Workload(ref.Name).Join("processes"), "workload "+ref.Name
		f.Subjects = refs(ref)
	}
	if i, ok := p.mainSender(owner); ok && p.Workloads()[i].Spec.BatchSize() > 1 {
		f.add(true, "; most of their commands are for workload %s, which uses %s per operation",
			p.workloadRef(i).Name, count("keys", p.Workloads()[i].Spec.BatchSize(), "key"))
		f.Subjects = union(f.Subjects, refs(p.workloadRef(i)))
	}
	f.setting(c.CPUPerSlotMap >= time.Millisecond && c.RefreshInterval > 0, "client.refresh_interval",
		"each process reloads the slot map every %s (client.refresh_interval), and takes %s to parse it",
		c.RefreshInterval, c.CPUPerSlotMap).
		setting(use >= loaded, path, "%s has %s (%s), with %s each",
			who, count("processes", processes.Count, "process"), path, count("cores", c.Cores, "core")).
		also(use >= loaded, "client.cores")
}

// mainSender returns the workload that sends most of the commands of some client processes, if there is one. The owner
// is the workload that has those processes to itself, or -1.
func (p *pass) mainSender(owner int) (workload int, ok bool) {
	if owner >= 0 {
		return owner, true
	}
	commands, all := make([]float64, len(p.fanOut)), 0.0
	for i, w := range p.Workloads() {
		commands[i] = float64(float64(p.Counters(w.Spec.Name).Started) * max(1, p.fanOut[i]))
		all += commands[i]
	}
	workload = slices.IndexFunc(commands, func(n float64) bool { return n > dominant*all })
	return workload, workload >= 0
}

func detectProxy(p *pass) {
	most, mean := p.s.Proxy.UtilizationMax, p.s.Proxy.UtilizationMean
	wait := p.delay.parts.Proxy
	if most >= saturated {
		wait += p.delay.blind
	} else if most < loaded {
		wait = 0
	}
	p.reportBusy(most, wait, "the busiest proxy worker is at %s CPU", percent(result.Utilization, most)).
		add(mean < (1-notable)*most, ", while the average is %s",
			percent("mean", mean)).
		setting(true, "proxy.pods", "the proxy has %s (proxy.pods)", count("pods", p.cl.Config.Proxy.Pods, "pod"))
}

func detectDatabase(p *pass) {
	series := p.OriginUtilization()
	if len(series) == 0 {
		return
	}
	s := p.saturationOf(series)
	wait, whole := p.clientWait(s.caught(&p.delay) > 0), s.utilization
	if s.period != (result.Period{}) {
		whole = min(whole, s.share)
	}
	origin := &p.cl.Config.Origin
	query, polls := origin.QueryTime.Mean(), origin.LockTTL > 0 && origin.PollInterval >= p.delay.long()
	var f *finding
	switch {
	case s.longest > 0 || s.utilization >= loaded || len(p.missedOn(metric.OriginUtilization)) > 0:
		f = p.reportBusy(whole, wait, "cache misses wait for the backing database, which is %s%s",
			s.state(), p.whyMisses()).
			add(s.longest > 0 && s.share < dominant, " (a cache stampede)").
			setting(origin.LockTTL == 0, "origin.lock_ttl",
				"there is no lock (origin.lock_ttl), so concurrent misses on a key all query the database")
	case polls && origin.PollInterval > query:
		f = p.reportBusy(whole, wait, "after a cache miss, the operations that do not get the lock wait %s "+
			"before they look for the value again", origin.PollInterval).
			setting(true, "origin.poll_interval", "they poll every %s (origin.poll_interval), and a query takes %s",
				origin.PollInterval, query)
	default:
		if query < p.delay.long()/2 { // Such quick queries cannot be what operations wait for in the client.
			wait = 0
		}
		f = p.reportBusy(whole, wait, "%s of the operations miss the cache and wait %s for a database query%s",
			percent(result.Share, fraction(p.s.Cost.OriginRate, p.s.Throughput.Mean)), query, p.whyMisses())
	}
	f.Period = s.period
	if p.countMisses(result.Quantity{}).share(wire.KeyEvicted) >= significant {
		f.symptomOf = rule.Eviction
	}
}

func detectRedirects(p *pass) {
	s, c := p.s, &p.cl.Config.Client
	commands := float64(p.started() * max(1, s.Cost.CommandsPerOp)) // includes the redirected attempts
	share := fraction(s.Redirects.Moved, max(p.started(), commands-s.Redirects.Moved))
	// Clients that learn from MOVED stop getting it, unless it sends them back after an ASK.
	late := s.Series.Moved[len(s.Series.Moved)*3/4:]
	persistent := share >= notable && slices.Min(late) > 0 && s.Redirects.Moved > s.Redirects.Ask
	wait := 0.0
	// The time on redirects includes that on retries, and after a fault it only passes on the delay of the outage.
	if s.Redirects.Moved > s.Client.Retries && (s.Accounting.Fault == nil || p.delay.plainRedirects) &&
		share >= maxErrorRate {
		wait = p.delay.parts.Redirect
	}
	if !persistent && !(p.delay.matters() && wait >= notable) && !p.wanted() {
		return
	}
	reloadsOnMoved := c.RefreshOn != nil && c.RefreshOn[wire.Moved].Nth > 0
	onlyPeriodic := c.OnMoved == client.MovedIgnore && c.RefreshInterval > 0 && !reloadsOnMoved
	f := p.report(result.Info, nil, "clients have a stale slot map, so %s of their commands are redirected with MOVED",
		percent(result.Share, share)).
		setting(onlyPeriodic, "client.refresh_interval",
			"MOVED does not correct the slot map before its next periodic reload (client.refresh_interval)").
		setting(reloadsOnMoved && c.RefreshMinInterval > 0, "client.refresh_min_interval",
			"MOVED reloads the slot map at most once every %s (client.refresh_min_interval)", c.RefreshMinInterval).
		setting(c.OnMoved == client.MovedIgnore && !onlyPeriodic && !reloadsOnMoved, "client.on_moved",
			`with client.on_moved "%s", clients never update their slot map`, c.OnMoved).
		setting(c.OnMoved == client.MovedPatch, "client.on_moved",
			`with client.on_moved "%s", each MOVED corrects only one slot in one process`, c.OnMoved)
	p.noteRedirectDelay(f, wire.Moved)
	f.Weight, f.delay = share, wait
	f.reach = p.counted(func(m *clientstats.Measured) uint64 { return m.Replies[wire.Moved] })
	if persistent {
		f.Severity = result.Warning
		if slices.ContainsFunc(p.missedOn(metric.CPU), p.isMetWithoutRejections) {
			f.explains = []result.Rule{rule.HotKey, rule.HotSlot, rule.HotNode}
		}
	}
}

// isMetWithoutRejections reports whether every node would meet c, a limit on [metric.CPU], if it received only the
// commands that it executes.
func (p *pass) isMetWithoutRejections(c result.Condition) bool {
	for i, cpu := range p.CPUByNode(c.Quantity) {
		executing := total(p.Work(i), anyWork, workTime) / p.measured().Seconds()
		if c.IsExceededBy(cpu * min(1, fraction(executing, p.s.Nodes[i].Utilization))) {
			return false
		}
	}
	return true
}

// noteRedirectDelay names the settings that make clients wait before they follow a redirect, if they do.
func (p *pass) noteRedirectDelay(f *finding, redirect wire.Status) {
	f.setting(p.cl.Config.Client.RetryDelays.Has(redirect), "client.retry_delays",
		"clients wait before they follow %s (client.retry_delays)", redirect)
	p.noteUnknownNodes(f)
}

// noteUnknownNodes names the setting that makes clients wait before they use a new primary, if they do.
func (p *pass) noteUnknownNodes(f *finding) {
	f.setting(p.cl.Config.Client.KnownNodesOnly, "client.known_nodes_only",
		"commands that are redirected to a new primary wait for a slot map reload (client.known_nodes_only)")
}

func detectCrossSlot(p *pass) {
	var workloads []result.Ref
	for i, w := range p.s.Workloads {
		if w.Errors.Kinds[wire.CrossSlot.String()] > 0 {
			workloads = append(workloads, p.workloadRef(i))
		}
	}
	if f := p.failures(); f.Failed > 0 {
		f.report(workloads, "multi-key commands in %s use keys in different slots, "+
			"which a cluster rejects with CROSSSLOT", list(workloads, "workload")).
			setting(p.cl.Config.Client.Split == client.SplitNone, "client.split",
				"the clients do not split such commands by slot (client.split)")
	}
}

// detectStaleReads reports the workloads that a missed SLO names, or else the one with the most stale reads.
func detectStaleReads(p *pass) {
	first := len(p.found)
	var stalest result.Workload
	for _, w := range p.s.Workloads {
		isNamed := slices.ContainsFunc(p.missedOn(p.rule.Metrics...), func(c result.Condition) bool {
			return c.Quantity.Selector["workload"] == w.Name
		})
		if isNamed && w.StaleRate > 0 {
			p.reportStaleReads(&w, refs(result.Ref{Kind: result.WorkloadRef, Name: w.Name}))
		}
		if w.StaleRate > stalest.StaleRate {
			stalest = w
		}
	}
	if len(p.found) == first && (stalest.StaleRate > maxErrorRate || stalest.StaleRate > 0 && p.wanted()) {
		p.reportStaleReads(&stalest, nil)
	}
}

// reportStaleReads reports the stale reads of w. It names the settings of the subjects, or else those of any workload.
func (p *pass) reportStaleReads(w *result.Workload, subjects []result.Ref) {
	f := p.report(result.Minor, subjects, "%s of reads%s return stale data, %s old on average",
		percent(result.Share, w.StaleRate), either(len(p.s.Workloads) > 1, " in "+w.Name, ""),
		duration("age", w.StaleAge))
	policy, readFrom := p.findReadFrom(p.workloadsOf(f), client.ReadFrom.UsesReplicas)
	expiring := p.findCache(p.workloadsOf(f), func(c *cache.Config) bool { return !c.Tracks() })
	f.setting(readFrom != "", readFrom,
		`with %s "%s", reads go to replicas, which lag behind their primaries`, readFrom, policy).
		setting(expiring != "", expiring.Join("invalidate"),
			"each process keeps cached values until they expire, even if they are overwritten "+
				"(%s.invalidate)", expiring)
}

var backlogMetrics = slices.DeleteFunc(metric.About(metric.AboutQueues), func(id metric.ID) bool {
	return id == metric.QueueOffered || id == metric.QueueDropped || id == metric.ConsumersErrors
})

// Rules about work that waits to be done.
var (
	_ = define(Rule{
		Name:     rule.QueueBacklog,
		Title:    "a queue backlog",
		Area:     result.Clients,
		Metrics:  backlogMetrics,
		Explains: []result.Rule{rule.OutOfMemory},
		Doc:      "consumers take fewer jobs than are added, or are so busy that jobs wait longer than an SLO allows",
	}, detectQueueBacklog)

	_ = define(Rule{
		Name:     rule.SlowJob,
		Fallback: true,
		Title:    "a slow batch job",
		Area:     result.Clients,
		Metrics:  metric.About(metric.AboutJobs),
		Doc:      "a batch job takes longer than its interval, or than an SLO allows",
	}, detectSlowJobs)

	_ = define(Rule{
		Name:    rule.DroppedJobs,
		Title:   "dropped jobs",
		Area:    result.Clients,
		Metrics: []metric.ID{metric.QueueDropped},
		Doc:     "jobs or stream entries are trimmed or deleted before a consumer reads them",
	}, func(p *pass) {
		for _, c := range p.Consumers() {
			if c.Dropped > 0 {
				p.report(result.DataLoss, consumerRefs(c),
					"trimming or deletion removes %s that no consumer has read: %s",
					count("dropped", c.Dropped, "job"), pace(c))
			}
		}
	})

	_ = define(Rule{Name: rule.ClientBacklog, Title: "a write backlog in the clients", Area: result.Clients,
		Metrics: []metric.ID{metric.Overloaded, metric.BufferAgeMax, metric.BufferPending},
		Doc:     "the clients' write buffers keep growing until the end of the run"}, func(p *pass) {
		if n := p.GrowingWriteQueue(); n > 0 {
			oldest := p.cl.BufferAge()
			p.report(result.Failing, nil,
				"writes pile up in the clients' buffers: the run ends with %s, and they wait for up to %s",
				count("writes", n, "unsent write"), longest(oldest)).Weight = fraction(float64(n), p.started())
		}
	})
)

func consumerRefs(c collect.Consumers) []result.Ref {
	return refs(result.Ref{Kind: result.WorkloadRef, Name: c.Workload})
}

// pace compares the rates at which jobs are taken and added. It says how busy the consumers are only if
// that can explain a difference.
func pace(c collect.Consumers) phrase {
	p := say("the consumers of %s take %s of %s per second",
		c.Workload, count("taken", c.Taken, ""), count("added", c.Added, "job"))
	if c.Busy >= loaded {
		p = say("%s, and are %s busy", p, percent("busy", c.Busy))
	}
	return p
}

func detectQueueBacklog(p *pass) {
	for _, c := range p.Consumers() {
		var f *finding
		switch {
		case c.Growing > 0:
			f = p.report(result.Failing, consumerRefs(c), "%s, so the run ends with %s",
				pace(c), count("jobs", c.Growing, "waiting job"))
			f.accountsFor(p, 1, metric.Overloaded, metric.ListLengthMax).Weight = fraction(c.Growing, p.started())
		case c.Busy >= loaded && p.wanted():
			f = p.report(result.Minor, consumerRefs(c), "the consumers of %s are %s busy, so jobs wait for a free one",
				c.Workload, percent("busy", c.Busy))
			f.Weight = c.Busy
		default:
			continue
		}
		f.independent = c.Busy >= 1-notable // the consumers spend their time on jobs, not on waiting for a node
	}
}

func detectSlowJobs(p *pass) {
	for i, w := range p.Workloads() {
		job := p.s.Workload(w.Spec.Name).Job
		if job == nil {
			continue
		}
		overruns := slices.Contains(p.OverrunningJobs(), i)
		missesLimit := slices.ContainsFunc(p.missed, func(c result.Condition) bool {
			applies := cmp.Or(c.Quantity.Selector["workload"], w.Spec.Name) == w.Spec.Name
			return c.Quantity.Topic == metric.AboutJobs && applies && job.Duration >= float64(c.Low)
		})
		// If the job's commands fail or hang, the cause is whatever makes them do so.
		timely := p.SlowerThan(w.Spec.Name, 0) - p.SlowerThan(w.Spec.Name, clientstats.HangTime)
		if !overruns && !missesLimit || timely == 0 {
			continue
		}
		f := p.report(
			result.Minor,
			refs(p.workloadRef(i)),
			"the job %s takes %s%s",
			w.Spec.Name,
			either(
				job.Unfinished > 0,
				"more than ",
				either(job.IsProjected, "about ", ""),
			),
			duration("duration", job.Duration),
		).
			add(w.Spec.Workers > 0, " with %s and %s per round trip", count("workers", w.Spec.Workers, "worker"),
				count("keys", w.Spec.Pipeline*w.Spec.BatchSize(), "key")).
			add(!w.Spec.Pace().IsZero(), " (paced to last %s)", w.Spec.Pace().Mean()).
			add(overruns, ", and falls behind because it starts every %s", w.Spec.Every.Mean())
		f.Weight = fraction(timely, float64(p.Counters(w.Spec.Name).Started))
		if overruns {
			f.accountsFor(p, 1, metric.Overloaded).Severity = result.Failing
		}
	}
}
