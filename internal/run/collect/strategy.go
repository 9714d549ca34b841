package collect

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// Strategy summarizes the run as a strategy result with a single seed. It fills in neither
// the diagnostics nor the timeline; see [Run.Timeline].
func (r *Run) Strategy() *result.Strategy {
	c := &r.cl.Config
	s := &result.Strategy{
		Name: r.strategy, Seeds: 1,
		Latency: summarizeLatency(r.clients.all.latency),
		Errors:  result.Errors{Kinds: errorKinds(&r.clients.all)},
		Nodes:   r.nodeResults(),
		CPU:     r.BusiestCPU(),
		Slots:   result.Slots{Hottest: r.hottestSlots()},
		Client: result.Client{
			Processes:  c.Client.Processes,
			OriginPeak: r.clients.originPeak(),
			Retries:    float64(r.clients.all.Retries),
			Queued:     float64(r.clients.growingWriteQueue()) + r.queues.growingJobs(r.cl),
		},
		Proxy:           result.Proxy{Pods: c.Proxy.Pods, Workers: c.Proxy.Workers},
		Cost:            r.cost(),
		Series:          r.clients.series(&r.clients.all, r.cl.Span.Buckets()),
		OverloadedSeeds: int(indicator(r.overloaded())),
		PubSub:          r.subscribers(),
		Migrations:      r.migrations(),
		Uncovered:       uncoveredSlots(r.cl),
		MisplacedKeys:   r.keys.misplaced(),
		Idle:            len(r.clients.groups) == 0,
		Slotless:        IsSlotless(r.cl),
	}
	s.Latency.Rising = r.backlogGrows(&r.clients.all)
	if c.Topology.Distribution.IsGrid() {
		s.Members = c.Placement.Machines
	}
	s.Accounting = result.Accounting{Events: r.eventRecords(), Fault: r.faultStory()}
	r.completeSeries(s)
	if c.Network.NodeBandwidth == 0 {
		s.UnlimitedTraffic = slices.Max(r.nodes.each(func(i int) float64 { return r.nodes.usage(i).PeakTraffic() }))
	}
	s.CPUAfterMigration, s.P99AfterMigration = r.afterMigrations()
	s.Breakdown.Slowest = breakdown(r.clients.all.latency.Slowest(0.99))
	if len(r.cl.Timeline.Events) > 0 {
		s.Control = r.meter("").control()
	}
	r.meter("").fillStrategy(s)
	for i := range r.clients.groups {
		g := &r.clients.groups[i]
		spec := r.clients.workloads[i].Spec
		w := result.Workload{
			Name:    spec.Name,
			TTL:     spec.TTL.Mean().Seconds(),
			Latency: summarizeLatency(g.latency),
			Errors:  result.Errors{Kinds: errorKinds(g)},
			Job:     r.job(i),
		}
		w.WorkByCommand, w.WorkUnit = spec.WorkByCommand(r.keysPerPrimary())
		w.Latency.Rising = r.backlogGrows(g)
		r.meter(w.Name).fillWorkload(&w)
		if len(r.queues.of(w.Name)) > 0 {
			w.Queue = r.meter(w.Name).queue()
		}
		s.Workloads = append(s.Workloads, w)
	}
	return s
}

// completeSeries adds the state of the cluster to the series of s, which must have its faults and migrations.
func (r *Run) completeSeries(s *result.Strategy) {
	s.Series.Saturation = r.saturationSeries()
	s.Series.NIC, s.Client.NIC = r.busiestLinks()
	if f := s.Accounting.Fault; f != nil {
		for _, o := range f.Outages {
			s.Series.Outages = append(s.Series.Outages, o.Period)
		}
	}
	if len(s.Migrations) > 0 {
		s.Series.Migrations = map[string]result.Period{}
	}
	for _, m := range s.Migrations {
		g := r.timeline.migrationOf(m.Event)
		period := result.Period{FromS: m.Start.Mean, ToS: seconds(r.cl.Span.To),
			Ongoing: m.SeedsCompleted == 0 || g.Ended == sim.Never}
		if !period.Ongoing {
			period.ToS = m.Start.Mean + micros(g.Ended.Sub(g.Started))/1e6
		}
		s.Series.Migrations[m.Event] = period
	}
}

// AddPeak gives s the measurements of the run in a window between two fixed times.
func (r *Run) AddPeak(s *result.Strategy, w result.Window) {
	measure := func(id metric.ID) result.Mean {
		return result.One(r.Value(result.Quantity{Metric: id, Window: w}))
	}
	peak := &result.Peak{
		Period:     result.Period{FromS: w.From.Seconds(), ToS: w.To.Seconds()},
		Throughput: measure(metric.Throughput),
		P99:        measure(metric.P99),
	}
	for i, workload := range r.clients.workloads {
		if r.clients.groups[i].job == nil {
			selector := map[string]string{"workload": workload.Spec.Name}
			own := result.Workload{
				Offered:     r.Value(result.Quantity{Metric: metric.OfferedLoad, Selector: selector, Window: w}),
				RateLimited: r.Value(result.Quantity{Metric: metric.RateLimited, Selector: selector, Window: w}),
			}
			peak.Offered += own.Offered
			peak.Refusals += own.Refusals()
			if own.RateLimited > 0 {
				s.Workload(workload.Spec.Name).RateLimitedAtPeak = own.RateLimited
			}
		}
	}
	_, peak.CPU = r.cpu().busiest(sim.Window{From: sim.Time(w.From), To: sim.Time(w.To)}, cpuReading.value)
	s.Peak = peak
}

// AddWorkloadSeries gives a time series to each workload of s that is a job, or that one of the conditions names.
// s must be the result of [Run.Strategy].
func (r *Run) AddWorkloadSeries(s *result.Strategy, conditions []result.Condition) {
	for i := range s.Workloads {
		w := &s.Workloads[i]
		namesIt := func(c result.Condition) bool { return c.Quantity.Selector["workload"] == w.Name }
		if w.Job != nil || slices.ContainsFunc(conditions, namesIt) {
			w.Series = new(r.clients.series(&r.clients.groups[i], r.cl.Span.Buckets()))
		}
	}
}

// Dumps returns the nodes' replies to the introspection commands that were requested.
func (r *Run) Dumps() (all []result.Dump) {
	for _, d := range r.cl.DumpReplies {
		all = append(all, result.Dump{Strategy: r.strategy, Seconds: seconds(d.At), Node: d.Name, Command: d.Command,
			Text: d.Text})
	}
	return all
}

// Fingerprint returns a hash of the run's observable behavior: its timeline, latencies,
// latency breakdowns and node counters. It does not depend on the scheduler's internals.
func (r *Run) Fingerprint() uint64 {
	h := fnv.New64a()
	for _, rec := range r.cl.Recorders {
		m := &rec.Measured
		counters := fmt.Sprint(m.Started, m.Completed, m.Failed, m.Replies, m.Ops, m.Commands, m.RoundTrips,
			m.Borrows, m.PoolWaits, m.RefreshWaits, m.RefreshWaitTime, m.Retries, m.RetriedWrites, m.WaitTimeouts,
			m.FurtherKeys, m.Hits, m.Coalesced, m.Refused, m.Stale, m.StaleSeconds, m.StaleMax)
		fmt.Fprintln(h, rec.Started, rec.Succeeded, rec.Failed, "{"+counters+"}")
		rec.Latency.Hash(h)
	}
	for _, n := range r.cl.Nodes {
		u := n.Usage()
		fmt.Fprintln(h, n.Offset(), n.PrimaryOf(), u.Busy, u.Commands, u.ReplicaCommands, u.BytesIn, u.BytesOut,
			u.ResidenceTime,
			u.Bus)
		for command, calls := range u.Calls {
			if calls != (serverstats.CallUsage{}) {
				fmt.Fprintln(h, command, calls)
			}
		}
	}
	if hub := r.cl.PubSub; hub != nil {
		fmt.Fprintln(h, hub.Stats)
	}
	var line []byte // fmt is too slow for the millions of events in a large failure
	for _, e := range r.cl.Timeline.Events {
		line = line[:0]
		for _, n := range [...]int64{int64(e.At), int64(e.Kind), int64(e.Node), int64(e.About), e.A, e.B} {
			line = binary.AppendVarint(line, n)
		}
		h.Write(line)
	}
	return h.Sum64()
}

// Events returns the number of scheduler events that were simulated.
func (r *Run) Events() uint64 { return r.cl.Sched.Events() }

// Operations returns the number of operations that started, including during the warm-up.
func (r *Run) Operations() (n uint64) {
	for _, rec := range r.clients.all.recorders {
		n += rec.Started
	}
	return n
}

// curvePoints is the number of points on a latency curve. They are evenly spaced in
// -log10(1-q), from the minimum to P99.99.
const curvePoints = 61

func summarizeLatency(h *clientstats.Histogram) result.Latency {
	at := func(p float64) float64 { return micros(h.Quantile(p)) }
	usage := result.Latency{
		Mean: meanLatency(h),
		P50:  at(0.5), P90: at(0.9), P95: at(0.95), P99: result.One(at(0.99)),
		P999: at(0.999), P9999: at(0.9999), Max: micros(h.Max()),
	}
	for i := range curvePoints {
		q := 1 - sim.Exp(-float64(float64(4*i)/(curvePoints-1)*math.Ln10))
		usage.Curve = append(usage.Curve, result.CurvePoint{Quantile: q, Micros: at(q)})
	}
	return usage
}

func breakdown(b clientstats.Breakdown, n uint64) result.Breakdown {
	part := func(d time.Duration) float64 { return ratio(micros(d), float64(n)) }
	return result.Breakdown{Client: part(b.Client), Network: part(b.Network), Queue: part(b.ServerWait),
		Execution: part(b.Execution), Redirect: part(b.Redirect), Proxy: part(b.Proxy)}
}

func errorKinds(g *group) map[string]float64 {
	kinds := map[string]float64{}
	for v, n := range g.Failed {
		if n > 0 {
			kinds[wire.Status(v).String()] += float64(n)
		}
	}
	return kinds
}

func (r *Run) nodeResults() []result.Node {
	var nodes []result.Node
	for i := range r.cl.Nodes {
		usage := r.nodes.usage(i)
		n := result.Node{
			ID: r.cl.NodeName(i), Role: role(r.cl, i), Utilization: r.nodes.utilization(i),
			Down:        r.nodes.downShare(i),
			Commands:    r.nodes.commands(i) / MeasuredSeconds(r.cl),
			SocketReads: float64(usage.QueryReads) / MeasuredSeconds(r.cl),
			QueueMean:   usage.ResidenceTime.Seconds() / MeasuredSeconds(r.cl),
			BytesIn:     float64(usage.BytesIn) / MeasuredSeconds(r.cl),
			BytesOut:    r.nodes.bytesOut(i) / MeasuredSeconds(r.cl), NIC: r.nodes.nicUtilization(i),
			Cores: r.nodes.coreUtilization(i), CoreWait: r.nodes.coreWait(i), Quota: r.nodes.quotaUtilization(i),
			ThrottledTime: r.nodes.throttledTime(i), ThrottledPeriods: r.nodes.throttledPeriods(i),
			OtherThreads: r.nodes.otherThreads(i), CreditRunsOutS: r.nodes.creditRunsOutAt(i),
			Memory: r.nodes.memory(i), MemoryFullS: r.memoryFullAt(i), BuffersGrow: r.BufferGrowth(i) > 0,
			Calls: r.calls(i), CPU: bucketShares(r.cl, usage.Series),
		}
		for _, a := range usage.Accounts() {
			if a != nil {
				n.LongestUs = max(n.LongestUs, micros(a.Longest))
			}
		}
		for _, period := range usage.BusyPeriods() {
			n.LongestBusyUs = max(n.LongestBusyUs, micros(period.Length()))
		}
		if primary, replica := r.cl.Shape.ShardOf(i); primary >= 0 && replica >= 0 {
			n.ReplicaOf = r.cl.NodeName(primary)
		}
		if r.cl.Shape.Distribution.IsGrid() {
			n.Label = r.gridLabel(i)
		}
		if r.cl.Config.Network.NodeBurst.Bandwidth > 0 {
			n.BaselineLoad = r.nodes.baselineLoad(i)
		}
		if r.hot.keyShare(i) > 0 {
			n.HottestKey, n.KeyShare = r.cl.Config.Keys.Name(r.hot.onNode[i].key), r.hot.keyShare(i)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

// gridLabel returns the name of node i in a data grid. Each partition thread of a member is modeled
// as a primary, and primaries are assigned to members round-robin.
func (r *Run) gridLabel(i int) string {
	primary, replica := r.cl.Shape.ShardOf(i)
	members := r.cl.Config.Placement.Machines
	label := fmt.Sprintf("thread %d of member %d", primary/members, primary%members)
	if replica >= 0 {
		return fmt.Sprintf("backup %d of %s", replica, label)
	}
	return label
}

func (r *Run) hottestSlots() []result.Slot {
	var hot []result.Slot
	if IsSlotless(r.cl) {
		return hot
	}
	total := r.hot.slotTotals()
	for slot, usage := range r.cl.Meter.Slots() {
		if usage.Commands == 0 {
			continue
		}
		s := result.Slot{
			Slot:     slot,
			Share:    ratio(float64(usage.Commands), float64(total.Commands)),
			CPUShare: ratio(float64(usage.Work), float64(total.Work)),
			CPU:      usage.Work.Seconds() / MeasuredSeconds(r.cl),
		}
		if len(hot) < maxHotSlots || compareSlots(s, hot[maxHotSlots-1]) < 0 {
			hot = Hottest(append(hot, s))
		}
	}
	for i := range hot {
		s := &hot[i]
		s.Node, s.Keys = r.owners.ownerName(s.Slot), r.keys.inSlot[s.Slot]
		if r.cl.Keys.SlotKeys[s.Slot] == 0 { // Its commands have migrated keys that are only counted.
			continue
		}
		// Commands per key are counted only on primaries, but a key that is alone in its
		// slot can be identified without them.
		if key := r.hot.inSlot[s.Slot]; r.hot.keyCommands(key) > 0 || s.Keys == 1 && r.keys.exists(key) {
			s.Key = r.cl.Config.Keys.Name(key)
			// PUBLISH counts for its channel but not for a slot, so the ratio can exceed 1.
			s.KeyShare = min(1, ratio(float64(r.hot.keyCommands(key)), float64(r.cl.Meter.Slots()[s.Slot].Commands)))
		}
	}
	return hot
}

// maxHotSlots is the number of hot slots listed in a result.
const maxHotSlots = 8

// compareSlots orders slots by descending share of commands or of execution time, whichever is
// larger.
func compareSlots(x, y result.Slot) int {
	return cmp.Or(cmp.Compare(max(y.Share, y.CPUShare), max(x.Share, x.CPUShare)), cmp.Compare(y.Share, x.Share),
		cmp.Compare(x.Slot, y.Slot))
}

// Hottest sorts all in place, hottest first, and returns at most the first eight slots.
func Hottest(all []result.Slot) []result.Slot {
	slices.SortFunc(all, compareSlots)
	return all[:min(maxHotSlots, len(all))]
}

func (r *Run) cost() result.Cost {
	return result.Cost{
		Primaries:    r.cl.Shape.Primaries,
		Replicas:     r.cl.Shape.Replicas,
		Machines:     r.nodes.machines(),
		SharingNodes: r.nodes.kept() - r.nodes.machines(),
		Proxies:      r.cl.Config.Proxy.Pods,
		IOThreads:    r.cl.Config.Node.IOThreads - 1,
		Durability:   r.cl.Config.Node.Durability(),
		LostWrites:   float64(r.cl.LostWrites()),
		OriginRate:   r.clients.originRate(r.cl.Span.From, r.cl.Span.To),
		Evicted: r.nodes.total(func(c *serverstats.Counters) float64 {
			return float64(c.Evictions.Count)
		}) / MeasuredSeconds(r.cl),
	}
}

// monthlyCost returns the total monthly cost, or 0 if the price of the nodes is unknown.
func monthlyCost(q *query) float64 {
	measured := result.Cost{Machines: q.nodes.machines()}
	measured.ZoneBytes, measured.ClientZoneBytes = q.clients.crossZoneRates()
	total, _ := q.run.price(&measured).Total()
	return total
}

// Series returns the time series of the operations that have ended, for the buckets that ended by now: the client-side
// series, and each node's main-thread utilization from 0 to 1.
func (r *Run) Series(now sim.Time) (result.Series, [][]float64) {
	buckets := min(int(time.Duration(now)/r.cl.Span.Bucket), r.cl.Span.Buckets())
	cpu := make([][]float64, len(r.cl.Nodes))
	for i := range cpu {
		cpu[i] = bucketShares(r.cl, r.nodes.usage(i).Series)[:buckets]
	}
	return r.clients.series(&r.clients.all, buckets), cpu
}
