package diagnosis

import (
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// outageRule completes a rule about slots that are not served.
func outageRule(r Rule, cause checker.Cause) Rule {
	r.Area, r.Failures = result.Topology, []checker.Cause{cause}
	r.Explains = append(
		r.Explains,
		rule.ReplicationLag,
		rule.NotPersisted,
		rule.PoolExhausted,
		rule.ShortTimeout,
		rule.LostMessages,
		rule.QueueBacklog,
		rule.ClientBacklog,
		rule.FailedFlush,
	)
	return r
}

const failoverPrinciple = "Each key is served by one primary. If that primary fails, its keys are unavailable " +
	"until the other nodes agree that it is down and a replica is promoted."

// Rules about outages. The checker has already told their causes apart, by the true state of the cluster
// at the moment of each failure.
var (
	_ = define(outageRule(Rule{Name: rule.NodeDown, Title: "a node that is down",
		Principle: failoverPrinciple,
		Explains:  []result.Rule{rule.Loading},
		Indicator: metric.OutageLongest,
		Doc:       "a node is dead or frozen, and no replica has taken over yet"}, checker.NodeDown), detectNodeDown)

	_ = define(outageRule(Rule{Name: rule.NoReplica, Title: "a missing replica", Principle: failoverPrinciple,
		Explains:  []result.Rule{rule.Loading},
		Indicator: metric.OutageLongest,
		Doc:       "a primary is down and has no running replica"}, checker.NoReplica), detectNoReplica)

	_ = define(outageRule(Rule{
		Name:      rule.NoQuorum,
		Title:     "a missing quorum",
		Principle: failoverPrinciple,
		Indicator: metric.OutageLongest,
		Doc:       "too few primaries or Sentinels are left to authorize a failover",
	}, checker.NoQuorum), detectNoQuorum)

	_ = define(
		outageRule(Rule{Name: rule.FailoverBlocked, Title: "a blocked failover", Principle: failoverPrinciple,
			Explains:  []result.Rule{rule.NodeDown},
			Indicator: metric.OutageLongest,
			Doc:       "a replica is running but does not take over, as when its data is too old"},
			checker.FailoverBlocked),
		detectFailoverBlocked)

	_ = define(outageRule(Rule{
		Name:      rule.Partition,
		Title:     "a network partition",
		Explains:  []result.Rule{rule.SplitBrain, rule.TooFewReplicas},
		Indicator: metric.OutageLongest,
		Doc:       "a node is running, but the network cuts it off",
	}, checker.Partitioned), detectPartition)

	_ = define(Rule{Name: rule.StaleSlotMap, Title: "a stale slot map", Area: result.Topology,
		Failures: []checker.Cause{checker.StaleSlotMap}, Explains: []result.Rule{rule.PoolExhausted},
		Doc: "operations fail because clients send them to the wrong node, although another serves the slot"},
		detectStaleSlotMap)

	_ = define(outageRule(Rule{Name: rule.SlotUnassigned, Title: "unassigned slots",
		Indicator: metric.OutageLongest,
		Doc:       "no node claims some of the slots"}, checker.SlotUnassigned), func(p *pass) {
		if f := p.failures(); f.any() {
			f.report(nil, "some slots have no owner").fullCoverage(p)
		}
	})

	_ = define(Rule{
		Name:     rule.Loading,
		Title:    "a node loading its data",
		Area:     result.Topology,
		Failures: []checker.Cause{checker.Loading},
		Doc:      "a node cannot serve clients while it loads a snapshot",
	}, detectLoading)

	_ = define(outageRule(Rule{Name: rule.WritePause, Title: "a failover pause",
		Doc: "a primary pauses its clients for a manual failover"}, checker.WritePause), detectWritePause)

	_ = define(Rule{Name: rule.TooFewReplicas, Title: "too few replicas", Area: result.Topology,
		Failures: []checker.Cause{checker.TooFewReplicas}, Metrics: []metric.ID{metric.WaitTimeouts},
		Explains: []result.Rule{rule.PoolExhausted, rule.ShortTimeout},
		Doc:      "a primary has fewer replicas than min-replicas-to-write or WAIT requires"}, detectTooFewReplicas)

	_ = define(Rule{
		Name:  rule.FalseFailover,
		Title: "a false failover",
		Area:  result.Topology,
		Failures: []checker.Cause{
			checker.FalseFailover,
		},
		Explains: []result.Rule{rule.ReplicationLag, rule.Loading, rule.PoolExhausted},
		Doc:      "a running primary answers so slowly that it is declared dead",
	}, detectFalseFailover)

	_ = define(Rule{
		Name:      rule.BlockedReplica,
		Title:     "a blocked replica",
		Area:      result.Topology,
		Indicator: metric.LongestStall,
		Doc:       "a running replica is blocked for so long that it is marked as failed",
	}, detectBlockedReplica)

	_ = define(Rule{
		Name:     rule.InstantRetries,
		Title:    "retries without a backoff",
		Area:     result.Clients,
		Explains: []result.Rule{rule.NodeDown},
		Doc: "clients use up their retries within milliseconds, although a failover would have let a " +
			"later attempt succeed",
		Principle: "A failover takes seconds, so retries help only if they are spread over that time.",
		Fallback:  true,
	}, detectInstantRetries)
)

// errorMetrics are the metrics that failed operations make worse.
var errorMetrics = append(metric.About(metric.AboutErrors), metric.Unanswered)

// outageMetrics are the metrics of an outage and the failover that ends it.
var outageMetrics = append(metric.About(metric.AboutOutage, metric.AboutFailover),
	metric.SlotsUncovered, metric.PrimariesDown, metric.NodesClusterDown)

// causesFailovers credits f with the promotions that match.
func (f *finding) causesFailovers(p *pass, match func(promotion) bool) *finding {
	others := slices.DeleteFunc(slices.Clone(p.promotions), match)
	share := fraction(float64(len(p.promotions)-len(others)), float64(len(p.promotions)))
	return f.accountsFor(p, share, metric.Promotions, metric.Elections, metric.ElectionsWon)
}

// A tally sums the failed operations and outages that have some causes.
type tally struct {
	*pass
	checker.Tally
	causes []checker.Cause
	nodes  []result.Ref // the nodes with at least a tenth as many failures as the first
	holds  bool         // the causes also make operations wait or retry, and not only fail at once
}

// failures returns the tally of the causes that the running rule reports.
func (p *pass) failures() tally { return p.tally(p.rule.Failures...) }

func (p *pass) tally(causes ...checker.Cause) tally {
	t := tally{pass: p, causes: causes, holds: slices.ContainsFunc(causes, func(c checker.Cause) bool {
		return c.IsFault() || c == checker.WritePause || c == checker.TooFewReplicas || c == checker.MaxClients
	})}
	all := p.cl.Failures()
	amounts := make([]float64, len(all))
	for i := range all {
		for _, c := range causes {
			if f := all[i][c]; p.isDisrupted && (f.Failed == 0 || p.Window.Overlaps(f.FirstStart, f.LastStart)) {
				t.Add(f)
				amounts[i] += float64(f.Failed) + float64(f.Unavailable)
			}
		}
	}
	for i, amount := range amounts {
		if amount > 0 && amount >= slight*slices.Max(amounts) {
			t.nodes = append(t.nodes, p.nodeRef(i))
		}
	}
	slices.SortStableFunc(t.nodes, func(a, b result.Ref) int { return int(amounts[b.ID] - amounts[a.ID]) })
	return t
}

// any reports whether any operation failed, or any slot was unavailable.
func (t tally) any() bool { return t.Failed > 0 || t.Unavailable > 0 }

// failedIn returns the number of the failed operations of t that q covers. It heeds the workload and the kind of error
// that q selects, and the window.
func (t tally) failedIn(q result.Quantity) float64 {
	workload, status := q.Selector["workload"], q.Selector["kind"]
	if q.Metric == metric.Unanswered {
		status = wire.Unanswered.String()
	}
	isInWorkload := func(number int) bool {
		isNamed := func(w client.Workload) bool { return w.Number == number && w.Name == workload }
		return workload == "" || number < 0 || slices.ContainsFunc(t.cl.Config.Workloads, isNamed)
	}
	isInWindow := func(interval int) bool {
		if interval < 0 || t.Window == nil {
			return true
		}
		last := t.cl.Span.EndOf(min(interval, t.cl.Span.Intervals()-1)) - 1
		return t.Window.Overlaps(last, last)
	}
	return float64(t.cl.CountFailed(func(k checker.FailureKind) bool {
		return slices.Contains(t.causes, k.Cause) && (status == "" || k.Status.String() == status) &&
			isInWorkload(k.Workload) && isInWindow(k.Interval)
	}))
}

// harm returns the share of all operations that t affects, and how severe that is.
func (p *pass) harm(t tally) (float64, result.Severity) {
	outage := p.OutageSeconds(t.Tally)
	failed := fraction(float64(t.Operations()+t.Buffered), p.started())
	share := max(failed, fraction(outage, p.measured().Seconds())/float64(p.cl.Shape.Primaries))
	fails := p.s.Errors.Rate > maxErrorRate ||
		slices.ContainsFunc(p.s.Workloads, func(w result.Workload) bool { return w.Errors.Rate >= dominant })
	// Several causes can share the errors or an outage, so a part of either is enough if the whole is a problem.
	isPartOfErrors := fails && failed >= slight*p.s.Errors.Rate && failed > 0
	isPartOfOutage := outage >= minOutage/2 && p.cl.Outage.Longest.Seconds() >= minOutage
	switch {
	case failed > maxErrorRate, isPartOfErrors, isPartOfOutage:
		return share, result.Failing
	case t.any():
		return share, result.Minor
	}
	return 0, result.Info
}

// report adds a finding whose severity and weight are those of the tally.
func (t tally) report(subjects []result.Ref, format string, args ...any) *finding {
	weight, severity := t.harm(t)
	f := t.pass.report(severity, subjects, format, args...)
	f.Weight, f.Period = weight, t.FailurePeriod(t.Tally)
	for _, c := range t.missed {
		if share := t.shareOf(c); share > 0 {
			f.credit(c, share)
		}
	}
	if t.holds && t.any() {
		f.interrupts = t.exposure(nil, collect.Interval{From: t.FirstStart, To: t.LastStart + 1})
	}
	if t.Flushes > 0 {
		f.losesBuffered(t.pass, float64(t.Buffered))
	}
	return f
}

// failureCounts returns the failures of each rule, for the report's details.
func (p *pass) failureCounts() (all []result.FailureCount) {
	for _, r := range All() {
		if t := p.tally(r.Failures...); t.Operations() > 0 || t.Unavailable > 0 {
			all = append(all, result.FailureCount{
				Rule:       r.Name,
				Title:      r.Title,
				Operations: float64(t.Operations()),
				Retried:    float64(t.Retried),
				OutageS:    p.OutageSeconds(t.Tally),
				Node:       t.nodes[0].Name,
				Period:     p.FailurePeriod(t.Tally),
			})
		}
	}
	return all
}

// An outage is the tally of a rule together with the scenario events behind it.
type outage struct {
	tally
	events  []int        // indexes of the events, in order of time
	targets []result.Ref // what they hit, such as a zone, or else the tally's nodes
	delay   float64      // share of the delay
}

// outage returns the failures that have a cause, and the events with any of the traits that hit their
// nodes. If no operation failed, it is an event that coincides with the slow operations. It returns
// false if there is neither.
func (p *pass) outage(cause checker.Cause, traits fault.Traits) (outage, bool) {
	o := outage{tally: p.tally(cause)}
	for i, at := range p.cl.Timeline.StartTimes {
		e := &p.cl.Config.Events[i]
		if at == sim.Never || !e.Do.Has(traits) || !p.isDisrupted {
			continue
		}
		hit := slices.ContainsFunc(o.nodes, func(n result.Ref) bool {
			return slices.Contains(p.cl.Timeline.Targets[i], n.ID)
		})
		// A node that was back long before the first failure has been stopped again by another event.
		wait := p.cl.Config.Client.Timeout + collect.FailureTimeout(p.cl)
		if traits == fault.StopsNodes && p.endOf(i).Add(wait) < o.First {
			hit = false
		}
		serves := slices.ContainsFunc(p.cl.Timeline.Targets[i], func(id int) bool {
			return id < len(p.s.Nodes) && p.s.Nodes[id].Commands > 0
		})
		slows := serves && p.delay.matters() && p.endOf(i).Sub(at) >= p.delay.long() && p.coincides(at, p.endOf(i))
		// A partition also makes operations fail on nodes that are not its targets, as when it cuts off the clients.
		if hit || e.Do.Has(fault.Partitions) && o.any() || slows && p.cl.Failures() == nil {
			o.events = append(o.events, i)
			if slows {
				o.delay = max(0, 1-p.everyThread()) // A node that is down has no busy periods to claim the wait.
			}
		}
	}
	// If none of them acts in the window, the failures have outlasted them.
	isOver := func(i int) bool { return !p.Window.Overlaps(p.cl.Timeline.StartTimes[i], p.endOf(i)) }
	if acting := slices.DeleteFunc(slices.Clone(o.events), isOver); len(acting) > 0 {
		o.events = acting
	}
	slices.SortStableFunc(o.events, func(a, b int) int {
		return int(p.cl.Timeline.StartTimes[a] - p.cl.Timeline.StartTimes[b])
	})
	return o.withEvents(o.events), o.any() || o.delay > 0
}

// withEvents returns o with the given scenario events and their targets.
func (o outage) withEvents(events []int) outage {
	o.events, o.targets = events, nil
	for _, i := range events {
		o.targets = union(o.targets, o.Targets(i))
	}
	if o.targets == nil {
		o.targets = o.nodes
	}
	return o
}

// report adds a finding about the outage.
func (o outage) report(format string, args ...any) *finding {
	subjects := union(o.targets, o.nodes)
	for _, i := range o.events {
		subjects = union(subjects, refs(eventRef(o.cl.Config.Events[i].Name)))
	}
	f := o.tally.report(subjects, format, args...)
	var intervals []collect.Interval
	for _, i := range o.events {
		intervals = append(intervals, o.intervalOf(i))
	}
	f.delay, f.reach = o.delay, o.exposure(nil, intervals...)
	if f.interrupts != nil && intervals != nil {
		f.interrupts = f.interrupts.plus(f.reach)
	}
	if slices.ContainsFunc(subjects, o.isDown) {
		f.losesKeys(o.pass, keyspace.Down)
	}
	return f
}

// down says which nodes are out of service, and how.
func (o outage) down() phrase {
	var frozen, dead []result.Ref
	var clauses []string
	for _, i := range o.events {
		switch o.cl.Config.Events[i].Do {
		case fault.DoFreeze:
			frozen = union(frozen, o.Targets(i))
		case fault.DoRollingRestart:
			clauses = []string{"in the rolling restart, one node after another is down"}
		default:
			dead = union(dead, o.Targets(i))
		}
	}
	if len(frozen)+len(dead)+len(clauses) == 0 {
		dead = o.targets
	}
	if len(frozen) > 0 {
		clauses = append(clauses, o.s.Describe(frozen)+either(len(frozen) == 1, " is frozen", " are frozen"))
	}
	if len(dead) > 0 {
		clauses = append(clauses, o.s.Describe(dead)+either(len(dead) == 1, " is down", " are down"))
	}
	if len(clauses) > 1 {
		return say("in separate faults, %s", text.List(clauses))
	}
	return say("%s", clauses[0])
}

func (f *finding) fullCoverage(p *pass) *finding {
	return f.setting(p.cl.Config.Control.RequireFullCoverage && p.FailedWith(wire.ClusterDown) > 0 && !p.s.Slotless,
		"cluster.require_full_coverage",
		"with cluster-require-full-coverage yes, the healthy shards also reject commands while any slot is not served")
}

// failureTimeout returns how long a node must be unreachable to be considered down, with the setting
// and its name in the server's configuration.
func (p *pass) failureTimeout() (d time.Duration, path patch.Path, name string) {
	d = collect.FailureTimeout(p.cl)
	if len(p.cl.Sentinels) > 0 {
		return d, "cluster.down_after", "down-after-milliseconds"
	}
	return d, "cluster.node_timeout", "cluster-node-timeout"
}

func (p *pass) happened(kind wire.EventKind, reasons ...wire.Reason) bool {
	return slices.ContainsFunc(p.cl.Timeline.Events, func(e wire.Event) bool {
		return e.Kind == kind && (reasons == nil || slices.Contains(reasons, e.Reason))
	})
}

// isDown reports whether r is a node that is dead or frozen at the end of the run.
func (p *pass) isDown(r result.Ref) bool {
	return r.Kind == result.NodeRef && r.ID < len(p.cl.Nodes) && !p.cl.Nodes[r.ID].Awake()
}

// followsHandover reports whether scenario event i stopped only nodes that were not primaries at the time, including
// one that had handed over. Unless clients read from replicas, only a stale slot map can route operations there.
func (p *pass) followsHandover(i int) bool {
	_, readFrom := p.findReadFrom(p.cl.Config.Workloads, client.ReadFrom.UsesReplicas)
	handedOver := false
	for _, e := range p.cl.Timeline.Events {
		stops := e.Kind == wire.EventKill || e.Kind == wire.EventHostCrash || e.Kind == wire.EventPause
		if !stops || p.eventBehind(e) != i {
			continue
		}
		if p.isPrimaryAt(int(e.Node), e.At) {
			return false
		}
		handedOver = handedOver || slices.ContainsFunc(p.promotions, func(o promotion) bool {
			return o.About == e.Node && o.At <= e.At && !o.wasDown
		})
	}
	return handedOver && readFrom == ""
}

// eventBehind returns the scenario event that caused a node to stop, which is the latest to act on it, or -1.
func (p *pass) eventBehind(stop wire.Event) int {
	latest, times := -1, p.cl.Timeline.StartTimes
	for i, at := range times {
		e := &p.cl.Config.Events[i]
		acts := at <= stop.At && e.Do.Has(fault.StopsNodes) && (e.For == 0 || stop.At <= p.endOf(i))
		if acts && slices.Contains(p.cl.Timeline.Targets[i], int(stop.Node)) && (latest < 0 || at >= times[latest]) {
			latest = i
		}
	}
	return latest
}

func detectNodeDown(p *pass) {
	o, ok := p.outage(checker.NodeDown, fault.StopsNodes)
	events := slices.DeleteFunc(slices.Clone(o.events), p.followsHandover)
	if !ok || len(events) == 0 && !o.any() {
		return
	}
	if len(events) > 0 {
		o = o.withEvents(events)
	}
	policy, readFrom := p.findReadFrom(p.cl.Config.Workloads, client.ReadFrom.UsesReplicas)
	var failovers []float64 // for each, the microseconds for which the primary had been down
	for _, e := range p.promotions {
		if e.wasDown {
			failovers = append(failovers, micros(e.At.Sub(e.last.At)))
		}
	}
	replaced := len(failovers) > 0
	// If operations fail although every slot stays served, the node that is down is a replica that gets reads. If they
	// only wait, its role has to tell.
	mayBePrimary := func(r result.Ref) bool { return r.Kind != result.NodeRef || p.isPrimaryAt(r.ID, p.cl.Span.To) }
	areReplicas := len(o.targets) > 0 && !slices.ContainsFunc(o.targets, mayBePrimary)
	onReplica := (len(o.nodes) > 0 || areReplicas) && o.Unavailable == 0 && readFrom != "" && !replaced
	var course phrase
	switch isBack := !slices.ContainsFunc(union(o.nodes, o.targets), p.isDown); {
	case onReplica && !o.any():
		course = say("reads there are delayed")
	case onReplica:
		course = say("clients keep sending reads there")
	case len(failovers) == 1:
		course = say("a replica takes over after %s", duration("failover", failovers[0]))
	case replaced:
		course = say("replicas take over after up to %s", duration("failover", slices.Max(failovers)))
	case isBack:
		course = say("%s back without a failover", either(len(o.targets) == 1, "comes", "each comes"))
	case p.happened(wire.EventFAIL) || p.s.Slotless:
		course = say("no replica has taken over when the run ends")
	default:
		course = say("a majority of primaries has not reported the failure when the run ends")
	}
	timeout, path, name := p.failureTimeout()
	f := o.report("%s, and %s", o.down(), course).
		add(replaced && p.cl.Outage.Uncovered > 0, "; some slots are not served when the run ends")
	for _, i := range o.events {
		if e := &p.cl.Config.Events[i]; e.Do == fault.DoRollingRestart && !e.Handover {
			f.setting(true, patch.Event(e.Name).Join("handover"),
				"the rolling restart stops each primary in turn without first failing over to its "+
					"replica (handover is false)")
		}
	}
	f.setting(onReplica, readFrom,
		`with %s "%s", a replica gets reads until the clients reload the slot map`, readFrom, policy).
		setting(!onReplica && (replaced || p.cl.Outage.Uncovered > 0 || o.Unavailable > 0 && !p.s.Slotless), path,
			"the failure timeout (%s) is %s, and no failover starts before it has passed", name, timeout).
		fullCoverage(p).waitsForever(p).causesFailovers(p, func(e promotion) bool { return e.wasDown })
}

// domains calls f for each kind of failure domain over which the nodes are spread.
func (p *pass) domains(f func(kind string, of func(node int) int)) {
	placement := p.cl.Config.Placement
	hosts := fault.Map{System: p.cl.System, Placement: placement}
	if placement.Machines > 0 {
		f("machine", hosts.Machine)
	}
	if placement.Zones > 1 {
		f("zone", hosts.Zone)
	}
}

func detectNoReplica(p *pass) {
	o, _ := p.outage(checker.NoReplica, fault.StopsNodes)
	if !o.any() {
		return
	}
	f := o.report("%s, and there is no running replica to take over", o.down())
	primary, _ := p.cl.Shape.ShardOf(o.nodes[0].ID)
	p.domains(func(kind string, of func(int) int) {
		replicas, together := 0, 0
		for id := range p.cl.Shape.InitialNodes() {
			if shard, replica := p.cl.Shape.ShardOf(id); shard == primary && replica >= 0 {
				replicas++
				if of(id) == of(primary) {
					together++
				}
			}
		}
		if replicas > 0 && together == replicas {
			f.setting(true, "cluster.placement", "%s shares %s %s with all of its replicas",
				p.name(primary), kind, of(primary))
		}
	})
	f.fullCoverage(p).setting(p.cl.Shape.InitialNodes() == p.cl.Shape.Primaries, "cluster.replicas",
		"the primaries have no replicas (cluster.replicas)")
}

func detectNoQuorum(p *pass) {
	o, _ := p.outage(checker.NoQuorum, fault.StopsNodes)
	if !o.any() {
		return
	}
	sentinels := len(p.cl.Sentinels)
	primaries := p.cl.Shape.Primaries
	up := 0
	for i, n := range p.cl.Nodes {
		if n.Awake() && p.SlotsOwned(i) > 0 {
			up++
		}
	}
	f := o.report("%s, and too few %s are left to authorize a failover",
		o.down(), either(sentinels > 0, "Sentinels", "primaries")).
		add(sentinels == 0 && 2*up <= primaries, ": only %s of %s", up, primaries).
		setting(sentinels > 0, "cluster.quorum", "a failover needs the quorum of %s and a majority of the %s Sentinels",
			p.cl.Config.Sentinel.EffectiveQuorum(), sentinels)
	if sentinels == 0 {
		o.describeMajority(f)
	}
}

// LostAt is the key in [result.Diagnostic.Values] for the time, in microseconds, at which a machine or zone
// was lost that held half of the primaries only because of earlier failovers. The replicas that those
// promoted are among the subjects.
const LostAt = "lost_at"

// describeMajority adds to f the machine or zone that held at least half of the primaries when it was lost,
// and the failover that put them there, if there was one.
func (o outage) describeMajority(f *finding) {
	primaries, lostAt := o.cl.Shape.Primaries, sim.Time(0)
	for _, i := range o.events {
		lostAt = o.cl.Timeline.StartTimes[i]
	}
	described := false
	o.domains(func(kind string, of func(int) int) {
		at := of(o.nodes[0].ID)
		placed, held := 0, 0
		for id := range o.cl.Shape.InitialNodes() {
			if of(id) == at && id < primaries {
				placed++
			}
			if of(id) == at && o.isPrimaryAt(id, lostAt) {
				held++
			}
		}
		if 2*held < primaries {
			return
		}
		f.setting(2*placed >= primaries, "cluster.placement",
			"%s %s holds %s of the %s primaries, and a failover needs a majority of them", kind, at, held, primaries)
		moves := slices.DeleteFunc(slices.Clone(o.promotions), func(e promotion) bool {
			id := int(e.Node)
			return e.At > lostAt || id < primaries || of(id) != at || !o.isPrimaryAt(id, lostAt)
		})
		if 2*placed >= primaries || len(moves) == 0 || described {
			return
		}
		described = true
		last := moves[len(moves)-1]
		f.add(true, "; %s %s holds %s primaries at %s, after an earlier failover in which %s replaces %s at %s",
			kind, at, held, instant(LostAt, lostAt), o.name(int(last.Node)), o.name(int(last.About)),
			instant("at", last.At))
		for _, e := range moves {
			f.Subjects = union(f.Subjects, refs(o.nodeRef(int(e.Node))))
		}
	})
}

func detectFailoverBlocked(p *pass) {
	o, _ := p.outage(checker.FailoverBlocked, fault.StopsNodes)
	if !o.any() {
		return
	}
	c, tooOld := &p.cl.Config.Control, p.happened(wire.EventNoElection, wire.DataTooOld)
	why := "it wins no election"
	switch {
	case tooOld:
		why = "its data is too old"
	case c.ReplicaNoFailover:
		why = "cluster-replica-no-failover is set"
	case p.s.Slotless && len(p.cl.Sentinels) == 0:
		why = "nothing promotes it automatically"
	case !p.s.Slotless && !p.happened(wire.EventFAIL):
		why = "the primary is not marked as FAIL"
	case len(p.cl.Sentinels) > 0:
		why = "the Sentinels abort the failover"
	}
	o.report("%s, and the replica does not take over in time, because %s", o.down(), why).
		setting(tooOld, "cluster.replica_validity_factor",
			"with cluster-replica-validity-factor %s and cluster-node-timeout %s, the replica has been disconnected "+
				"for too long to take over",
			c.ReplicaValidityFactor, c.NodeTimeout).
		setting(c.ReplicaNoFailover, "cluster.replica_no_failover",
			"with cluster-replica-no-failover yes, replicas never take over on their own").
		fullCoverage(p)
}

func detectPartition(p *pass) {
	if o, ok := p.outage(checker.Partitioned, fault.Partitions); ok {
		timeout, path, name := p.failureTimeout()
		mayFailOver := p.promotions != nil || o.Unavailable > 0 && !p.s.Slotless
		o.report("a network partition cuts off %s", p.s.Describe(o.targets)).waitsForever(p).
			setting(mayFailOver, path,
				"the failure timeout (%s) is %s, and no failover starts before it has passed", name, timeout).
			fullCoverage(p).
			causesFailovers(p, func(e promotion) bool { return e.partitioned && !e.wasDown && !e.manual })
	}
}

func detectStaleSlotMap(p *pass) {
	o, _ := p.outage(checker.StaleSlotMap, fault.CausesOutage)
	if !o.any() {
		o = o.withEvents(slices.DeleteFunc(o.events, func(i int) bool { return !p.followsHandover(i) }))
		if len(o.events) == 0 || o.delay == 0 {
			return
		}
	}
	// A client that looks for the new owner also tries nodes that have nothing to do with the change.
	former := slices.DeleteFunc(slices.Clone(o.nodes), func(n result.Ref) bool {
		return p.isPrimaryAt(n.ID, sim.Never) && p.cl.Nodes[n.ID].Up() && (p.s.Slotless || p.SlotsOwned(n.ID) > 0)
	})
	c := &p.cl.Config.Client
	what := say("clients have a stale slot map, and give up before they find the node that serves the slot")
	o.nodes = former
	if !o.any() {
		what = say("clients have a stale slot map, and wait for a former primary that is down although it has " +
			"handed over to a replica")
	} else if p.s.Slotless && len(former) > 0 {
		what = say("clients keep sending to %s, which is no longer the primary: they have not learned of the change",
			p.s.Describe(former))
	} else if len(former) > 0 {
		owner := say("another node serves the slots")
		if all := p.promotions; len(all) == 1 && all[0].wasDown && int(all[0].About) == former[0].ID {
			owner = say("a replica takes over after %s", duration("failover", micros(all[0].At.Sub(all[0].last.At))))
		}
		what = say("clients have a stale slot map and keep sending to %s, although %s", p.s.Describe(former), owner)
	}
	periodic := p.s.Slotless || c.RefreshInterval > 0
	f := o.report("%s", what)
	story := p.s.Accounting.Fault
	persists := f.Period.Ongoing && (story == nil || !story.Recovered)
	if f.Severity == result.Failing && persists && p.cl.Outage.Uncovered == 0 {
		// The failover is over and this outage is not, so the length of the run must not decide their order.
		failover, _ := p.harm(p.tally(checker.NodeDown, checker.Partitioned))
		f.Weight = min(1, f.Weight+failover)
		f.add(true, "; operations still fail or hang when the run ends").accountsFor(p, 1, metric.RecoveryTime)
	}
	mustReconnect := len(p.cl.Sentinels) > 0 && !c.SubscribeToSentinels
	awaitsKernel := mustReconnect && !c.ReconnectsAfterTimeout() && p.happened(wire.EventHostCrash)
	f.setting(!periodic && c.RefreshOn != nil && c.RefreshOn[wire.Timeout].Nth == 0, "client.refresh_on",
		"clients reload the slot map neither after timeouts (client.refresh_on) nor periodically "+
			"(client.refresh_interval)").
		setting(!periodic && c.RefreshOn == nil && !c.RefreshOnError, "client.refresh_on_error",
			"clients reload the slot map neither after errors (client.refresh_on_error) nor periodically "+
				"(client.refresh_interval)").
		setting(!p.s.Slotless && c.RefreshInterval == 0, "client.refresh_interval",
			"clients never reload the slot map periodically (client.refresh_interval)").
		setting(!p.s.Slotless && c.RefreshInterval > 0, "client.refresh_interval",
			"clients reload the slot map every %s (client.refresh_interval)", c.RefreshInterval).
		setting(mustReconnect && !c.UsesEndpoint, "client.subscribe_to_sentinels",
			"clients do not subscribe to the Sentinels' notifications (client.subscribe_to_sentinels)").
		setting(awaitsKernel && c.TCPUserTimeout == 0, "client.tcp_user_timeout",
			"without a TCP user timeout (client.tcp_user_timeout), a connection to a silent host stays open for "+
				"15 minutes").
		setting(awaitsKernel && c.TCPUserTimeout > 0, "client.tcp_user_timeout",
			"a connection to a silent host stays open for %s (client.tcp_user_timeout)", c.TCPUserTimeout).
		waitsForever(p)
}

func detectLoading(p *pass) {
	if f := p.failures(); f.any() {
		down := p.tally(checker.NodeDown, checker.NoReplica)
		policy, readFrom := p.findReadFrom(p.cl.Config.Workloads, client.ReadFrom.UsesReplicas)
		onReplica := readFrom != "" && !p.isPrimaryAt(f.nodes[0].ID, f.Last)
		f.report(f.nodes, "%s rejects commands while it loads its data%s",
			p.name(f.nodes[0].ID), others(len(f.nodes)-1)).
			setting(onReplica, readFrom,
				`with %s "%s", a replica gets reads while it resynchronizes`, readFrom, policy).
			also(onReplica && !p.cl.Config.Client.CheckReplicas, "client.check_replicas").
			dataSize(p).independent = f.Failed > down.Failed // The restart is then the lesser part of the outage.
	} else {
		onWork(serverstats.Loading, func(t *thread, f *finding) { f.dataSize(p) })(p)
	}
}

func detectWritePause(p *pass) {
	e, paused := p.cl.Timeline.First(wire.EventWritesPaused, 0)
	if !paused {
		return
	}
	f := p.failures()
	d := &p.delay
	end, waits := p.endOfPause(e), 0.0
	if d.matters() && end.Sub(e.At) >= d.long() { // The old primary redirects the commands that have waited.
		waits = max(0, d.parts.Queue+d.parts.Redirect+d.blind-p.everyThread())
	}
	if f.any() || waits >= notable {
		found := f.report(refs(p.nodeRef(int(e.Node))), "%s pauses its clients for %s during a manual failover at %s",
			p.name(int(e.Node)), duration("pause", micros(end.Sub(e.At))), instant("from", e.At))
		found.delay, found.reach = waits, p.pauseReach()
		limit := p.cl.Config.Control.ManualFailoverTimeout
		found.setting(limit > 0 && end.Sub(e.At) >= limit && !p.s.Slotless, "cluster.manual_failover_timeout",
			"a failover that does not complete ends only after %s (cluster.manual_failover_timeout)", limit)
	}
}

// endOfPause returns the time at which the write pause that begins with e ends.
func (p *pass) endOfPause(e wire.Event) sim.Time {
	end := min(sim.Time(e.A), p.cl.Span.To)
	for _, resumed := range p.cl.Timeline.Events { // Older versions let the pause expire instead.
		ends := resumed.Kind == wire.EventWritesResumed || resumed.Kind == wire.EventKill
		if ends && resumed.Node == e.Node && resumed.At >= e.At {
			end = min(end, resumed.At)
		}
	}
	return end
}

// pauseReach returns the reach of all write pauses of the run.
func (p *pass) pauseReach() reach {
	all := reach(func(result.Quantity) float64 { return 0 })
	for _, e := range p.cl.Timeline.Events {
		if e.Kind == wire.EventWritesPaused {
			all = all.plus(p.exposure([]int{int(e.Node)}, collect.Interval{From: e.At, To: p.endOfPause(e)}))
		}
	}
	return all
}

func detectTooFewReplicas(p *pass) {
	required := 0
	for _, w := range p.cl.Config.Workloads {
		required = max(required, int(w.Acks))
	}
	f, n := p.failures(), &p.cl.Config.Node
	for i, node := range p.cl.Nodes {
		running := 0
		for j, other := range p.cl.Nodes {
			if j != i && required > 0 && other.Up() && other.PrimaryOf() == slots.Owner(i) {
				running++
			}
		}
		if running < required && node.Serving() && p.s.Nodes[i].Commands > 0 && p.SlotsOwned(i) > 0 {
			x := f.report(refs(p.nodeRef(i)), "writes wait for %s (WAIT), but %s has %s at the end of the run",
				count("required", required, "replica"), p.name(i), running)
			x.setting(
				p.cl.Config.Client.WaitTimeout == 0,
				"client.wait_timeout",
				"WAIT has no timeout (client.wait_timeout)",
			)
			x.Severity, x.delay = max(x.Severity, result.Degraded), p.delay.parts.Queue
			return
		}
	}
	if f.any() {
		f.report(f.nodes, "%s has fewer replicas in sync than its writes require", p.name(f.nodes[0].ID)).
			setting(n.MinReplicasToWrite > 0, "node.min_replicas_to_write",
				"with min-replicas-to-write %s and min-replicas-max-lag %s, a primary rejects writes when its "+
					"replicas are down or behind",
				n.MinReplicasToWrite, n.MinReplicasMaxLag).
			also(n.MinReplicasToWrite > 0, "node.min_replicas_max_lag")
	}
}

// A promotion is a replica replacing its primary.
type promotion struct {
	wire.Event
	last                wire.Event // what last stopped or blocked the old primary; zero if nothing did
	wasDown             bool
	manual, partitioned bool
	unannounced         bool // SENTINEL FAILOVER asked for it, which does not tell the old primary
}

// findPromotions returns the failovers of the run.
func (p *pass) findPromotions() (all []promotion) {
	state := make([]promotion, p.cl.Shape.Hosts())
	partitions := 0
	for _, e := range p.cl.Timeline.Events {
		switch e.Kind {
		case wire.EventPartition:
			partitions++
		case wire.EventHeal: // It also ends a degraded link.
			if p.cl.Config.Events[e.A].Do == fault.DoPartition {
				partitions--
			}
		case wire.EventKill, wire.EventHostCrash, wire.EventPause:
			state[e.Node].last, state[e.Node].wasDown = e, true
		case wire.EventRestart, wire.EventResume:
			state[e.Node].last, state[e.Node].wasDown = e, false
		case wire.EventBlock, wire.EventFork:
			state[e.Node].last = e
		case wire.EventManualFailover, wire.EventManualFailoverEnd:
			state[e.Node].manual = e.Kind == wire.EventManualFailover
		case wire.EventTryFailover:
			state[e.About].unannounced = e.A != 0
		case wire.EventBecamePrimary:
			if e.About != slots.None && e.About != e.Node {
				old := &state[e.About]
				manual := state[e.Node].manual || old.unannounced
				all = append(all, promotion{e, old.last, old.wasDown, manual, partitions > 0, old.unannounced})
			}
			state[e.Node].manual = false
		}
	}
	return all
}

func detectFalseFailover(p *pass) {
	const election = 2 * time.Second     // the longest delay from FAIL until a promotion at the first attempt
	const shortTimeout = 5 * time.Second // the value in the Redis Cluster tutorial, a third of the default
	timeout, path, name := p.failureTimeout()
	failures := p.failures()
	all := slices.DeleteFunc(slices.Clone(p.promotions), func(e promotion) bool {
		// If its return is the last that happened to the primary, the failover is put down to its absence.
		cameBack := e.last.Kind == wire.EventRestart || e.last.Kind == wire.EventResume
		return e.manual || e.wasDown || e.partitioned || cameBack
	})
	var f *finding
	switch {
	case len(all) > 0:
		e := all[0]
		old, blocked := int(e.About), time.Duration(e.last.A)
		f = failures.report(refs(p.nodeRef(old)), "%s replaces %s at %s, although it is still running",
			p.name(int(e.Node)), p.name(old), instant("at", e.At))
		wasBlocked := e.last.Kind == wire.EventBlock || e.last.Kind == wire.EventFork
		isRecent := e.last.At.Add(blocked+timeout+election) > e.At // The last block may be long past.
		if wasBlocked && blocked >= timeout/2 && isRecent {
			f.add(true, ": it is blocked for %s", duration("blocked", micros(blocked)))
			event := p.eventOn(old, fault.ActionsWith(fault.Blocks)...)
			if event != nil {
				f.add(true, " by event %s (%s)",
					event.Name, event.Do).Subjects = append(f.Subjects, eventRef(event.Name))
			}
			f.add(event == nil && (e.last.Kind == wire.EventFork || e.last.B == wire.BlockedByFork), " by a fork")
		}
		f.Severity = max(f.Severity, result.Degraded)
		if p.s.Cost.LostWrites > 0 { // they are lost needlessly
			f.Severity = result.DataLoss
		}
	case failures.any():
		f = failures.report(failures.nodes, "%s is declared dead because it answers too slowly, "+
			"although it is still running", p.name(failures.nodes[0].ID))
	default:
		return
	}
	// With a short timeout, a pause that clients could have waited out does its harm through the failover.
	f.independent = timeout < shortTimeout &&
		failures.Failed >= p.tally(checker.ServerSlow, checker.PoolExhausted).Failed
	// Delays count toward it only if a primary was actually replaced.
	if f.independent && len(all) > 0 && f.Severity == result.Failing && p.delay.severity == result.Failing {
		f.Weight = min(1, f.Weight+p.delay.scale)
	}
	f.causesFailovers(p, func(e promotion) bool { return slices.Contains(all, e) })
	f.add(f.independent, ", and the failure timeout (%s) is %s", name, timeout).
		setting(true, path, "the failure timeout (%s) is %s, so a primary that is unresponsive for longer "+
			"than that can be replaced", name, timeout)
}

// detectBlockedReplica reports the first replica that is marked as FAIL while its main thread is blocked.
func detectBlockedReplica(p *pass) {
	timeout, path, name := p.failureTimeout()
	blocks := map[slots.Owner]wire.Event{} // the latest long block of each node
	var first wire.Event
	var replicas []result.Ref
	for _, e := range p.cl.Timeline.Events {
		if (e.Kind == wire.EventBlock || e.Kind == wire.EventFork) && time.Duration(e.A) >= timeout/2 {
			blocks[e.Node] = e
		}
		block, ok := blocks[e.About]
		if e.Kind != wire.EventFAIL || !ok || e.At > block.At.Add(time.Duration(block.A)+timeout) ||
			p.isPrimaryAt(int(e.About), block.At) {
			continue
		}
		if replicas == nil {
			first = block
		}
		replicas = union(replicas, refs(p.nodeRef(int(e.About))))
	}
	if replicas == nil {
		return
	}
	cause := collect.BlockedBy(p.cl, first.B, wire.Key(first.C))
	if first.Kind == wire.EventFork {
		cause = collect.WorkName(serverstats.Forks)
	}
	f := p.report(result.Minor, replicas,
		"%s blocks %s for %s, so it is marked as failed and cannot replace its primary%s",
		cause, p.name(int(first.Node)), duration("blocked", micros(time.Duration(first.A))), others(len(replicas)-1)).
		setting(first.B == wire.BlockedByResync, "node.replica_lazy_flush",
			"a replica frees its old data on the main thread (replica-lazy-flush is no)").
		setting(first.B == wire.BlockedByFlush, "node.lazyfree_lazy_user_flush",
			"the flush is synchronous: it uses neither ASYNC nor lazyfree-lazy-user-flush").
		setting(true, path, "the failure timeout (%s) is %s", name, timeout)
	f.Weight = fraction(time.Duration(first.A).Seconds(), p.measured().Seconds()) / float64(p.cl.Shape.Primaries)
}

func detectInstantRetries(p *pass) {
	const instant = 5 * time.Millisecond // per retry, less than the smallest backoff that libraries have by default
	c := &p.cl.Config.Client
	o, _ := p.outage(checker.NodeDown, fault.StopsNodes)
	// Slower retries are no help if some slots never come back.
	if o.Retried == 0 || 2*o.Retried < o.Operations() || p.cl.Outage.Uncovered > 0 || c.RetryBackoff >= instant {
		return
	}
	if spent := o.RetryTime / time.Duration(o.Retried); spent < instant*time.Duration(max(1, c.Retries)) {
		o.report("%s, and clients use up their retries within %s",
			o.down(), duration("retry_time", micros(spent))).
			add(p.cl.Outage.Longest > 0, ", while a slot is unavailable for %s",
				duration("outage", micros(p.cl.Outage.Longest))).
			setting(true, "client.retry_backoff",
				"clients retry %s (client.retries), with a backoff of %s (client.retry_backoff)",
				count("retries", c.Retries, "time"), c.RetryBackoff).
			also(true, "client.retries")
	}
}
