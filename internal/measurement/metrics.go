package measurement

import (
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/meter"
	"hotslot/sim/metrics"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Metric is one row: all that is known of a quantity that thresholds can name.
type Metric struct {
	Name      string
	Unit      Unit
	Selectors []string // what it can be restricted to
	Needs     string   // the selector that it requires, if any
	Meaning   string   // one line

	of func(*query) float64 // computes it for the measured part of a run
	in func(*query) float64 // computes it for a window; nil if that takes a run of which nothing else is measured

	// over is what it is a share of, or a mean over. Without any the value is unknown, and not 0.
	over func(*query) float64

	// cut reports whether the run ends during what is measured, so that the value is only a lower bound.
	cut func(*query) bool

	whole bool // it is about the whole run, or the time since an event, and has no window
	total bool // it counts from the beginning of the run on, whatever part is measured

	timeline bool // it counts timeline events
}

// Window reports whether the metric can be restricted to a part of the run.
func (m *Metric) Window() bool { return !m.whole }

// Total reports whether the metric counts from the beginning of the run on. In a window it is what has been added.
func (m *Metric) Total() bool { return m.total }

// Relative reports whether the value is a share of something, or a mean over it: without any it is unknown.
func (m *Metric) Relative() bool { return m.over != nil }

// Latency reports whether the metric is a latency of operations.
func (m *Metric) Latency() bool { return m.Unit == Micros && m.in != nil }

// What several metrics can be restricted to.
var (
	ofWorkload = []string{"workload"}
	ofNode     = []string{"node"}
	ofEvent    = []string{"event"}
	ofTimeline = []string{"kind", "node", "reason", "event"}
)

// table lists all metrics, in the order of simulate list metrics.
var table = []Metric{
	{Name: "throughput", Unit: PerSecond, Selectors: ofWorkload, Meaning: "successful operations per second",
		of: func(q *query) float64 { return float64(q.ops.latency.Count()) / measuredSeconds(q.cl) },
		in: func(q *query) float64 { w := q.ops.window(q.from, q.to); return perSecond(w.Count(), q.from, q.to) }},
	{Name: "offered_load", Unit: PerSecond, Selectors: ofWorkload,
		Meaning: "operations per second that open workloads send (offered load)",
		of:      func(q *query) float64 { return q.clients.offeredLoad(q.ops) },
		in:      func(q *query) float64 { return perSecond(q.ops.due(q.from, q.to), q.from, q.to) }},
	latency("mean", "mean latency", 1, meanLatency, (*metrics.Window).Mean),
	quantile("p50", 0.5, "50th percentile of latency (median)"),
	quantile("p90", 0.9, "90th percentile of latency"),
	quantile("p95", 0.95, "95th percentile of latency"),
	quantile("p99", 0.99, "99th percentile of latency"),
	quantile("p99.9", 0.999, "99.9th percentile of latency"),
	quantile("p99.99", 0.9999, "99.99th percentile of latency"),
	latency("max", "longest latency", 1, func(h *metrics.Histogram) float64 { return micros(h.Max()) },
		(*metrics.Window).Max),

	{Name: "errors.rate", Unit: Share, Selectors: []string{"kind", "workload"},
		Meaning: "share of operations that failed or never completed",
		of: func(q *query) float64 {
			return float64(q.ops.failed(q.Selector["kind"])) / float64(q.ops.failed("")+q.ops.latency.Count())
		},
		in: func(q *query) float64 {
			w := q.ops.window(q.from, q.to)
			return float64(q.ops.failedIn(q.from, q.to, q.Selector["kind"])) /
				float64(q.ops.failedIn(q.from, q.to, "")+w.Count())
		}},
	{Name: "errors.count", Selectors: []string{"kind", "workload"},
		Meaning: "failed operations, by kind such as CLUSTERDOWN",
		of:      func(q *query) float64 { return float64(q.ops.failed(q.Selector["kind"])) },
		in:      func(q *query) float64 { return float64(q.ops.failedIn(q.from, q.to, q.Selector["kind"])) }},
	{Name: "unanswered", Selectors: ofWorkload, Meaning: "operations that never completed",
		of: func(q *query) float64 { return float64(q.ops.Failed[wire.Unanswered]) }},
	{Name: "crossslot.count", Meaning: "operations refused with CROSSSLOT",
		of: func(q *query) float64 { return float64(q.ops.Failed[wire.CrossSlot]) }},
	{Name: "moved.count", Selectors: ofWorkload, Meaning: "MOVED replies",
		of: func(q *query) float64 { return float64(q.ops.Replies[wire.Moved]) },
		in: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).Moved) }},
	{Name: "ask.count", Selectors: ofWorkload, Meaning: "ASK replies",
		of: func(q *query) float64 { return float64(q.ops.Replies[wire.Ask]) },
		in: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).Ask) }},
	{Name: "tryagain.count", Selectors: ofWorkload, Meaning: "TRYAGAIN replies",
		of: func(q *query) float64 { return float64(q.ops.Replies[wire.TryAgain]) },
		in: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).TryAgain) }},

	{Name: "node.utilization", Unit: Share, Selectors: ofNode, Needs: "node", Meaning: "share of time in which a node's main thread works, or waits for the disk",
		of: func(q *query) float64 { return q.nodes.utilization(q.one) }},
	{Name: "node.utilization.max", Unit: Share, Meaning: "main-thread CPU of the busiest primary",
		of: func(q *query) float64 { return largest(q.owners.eachPrimary(q.nodes.utilization)) }},
	{Name: "node.utilization.mean", Unit: Share, Meaning: "main-thread CPU, mean of all primaries",
		of: func(q *query) float64 { return mean(q.owners.eachPrimary(q.nodes.utilization)) }},
	{Name: "node.utilization.min", Unit: Share, Meaning: "main-thread CPU of the least busy primary",
		of: func(q *query) float64 { return smallest(q.owners.eachPrimary(q.nodes.utilization)) }},
	{Name: "io_threads.utilization", Unit: Share, Meaning: "I/O-thread CPU of the busiest node",
		of: func(q *query) float64 { return largest(q.nodes.each(q.nodes.ioThreadUtilization)) }},
	{Name: "replica.utilization.max", Unit: Share, Meaning: "main-thread CPU of the busiest replica",
		of: func(q *query) float64 { return largest(q.owners.eachReplica(q.nodes.utilization)) }},
	{Name: "replica.utilization.mean", Unit: Share, Meaning: "main-thread CPU, mean of all replicas",
		of: func(q *query) float64 { return mean(q.owners.eachReplica(q.nodes.utilization)) }},
	{Name: "node.commands", Unit: PerSecond, Selectors: ofNode, Needs: "node",
		Meaning: "commands per second of a node",
		of:      func(q *query) float64 { return q.nodes.commands(q.one) / measuredSeconds(q.cl) }},
	{Name: "node.share.max", over: allCommands, Unit: Share,
		Meaning: "share of all commands that the busiest node executes",
		of: func(q *query) float64 {
			return ratio(largest(q.nodes.each(q.nodes.commands)), sum(q.nodes.each(q.nodes.commands)))
		}},
	{Name: "node.max_over_mean", over: func(q *query) float64 { return sum(q.owners.eachPrimary(q.nodes.commands)) },
		Meaning: "commands of the busiest primary, divided by the mean of all primaries",
		of: func(q *query) float64 {
			return ratio(largest(q.owners.eachPrimary(q.nodes.commands)), mean(q.owners.eachPrimary(q.nodes.commands)))
		}},
	{Name: "nodes.used", Meaning: "primaries that executed at least one command",
		of: func(q *query) float64 {
			return sum(q.owners.eachPrimary(func(i int) float64 { return indicator(q.nodes.commands(i) > 0) }))
		}},
	{Name: "nic.utilization.max", Unit: Share, Meaning: "bandwidth used on the busiest network card",
		of: func(q *query) float64 { return largest(q.nodes.each(q.nodes.nicUtilization)) }},
	{Name: "bytes.out", Unit: BytesPerSecond, Meaning: "bytes per second that all nodes send",
		of: func(q *query) float64 { return sum(q.nodes.each(q.nodes.bytesOut)) / measuredSeconds(q.cl) }},

	{Name: "bytes.cross_zone", whole: true, Unit: BytesPerSecond,
		Meaning: "bytes per second that leave a zone, warm-up included",
		of:      func(q *query) float64 { return float64(q.cl.Net.Hosts.CrossZoneBytes) / q.cl.Span.To.Sub(0).Seconds() }},

	{Name: "slots.used", Meaning: "slots that received at least one command",
		of: func(q *query) float64 { return float64(q.hot.usedSlots()) }},
	{Name: "slot.share.max", over: allCommands, Unit: Share, Meaning: "share of all commands for the hottest slot",
		of: func(q *query) float64 {
			return q.hot.maxSlotShare(func(l *meter.SlotUsage) float64 { return float64(l.Commands) })
		}},
	{Name: "slot.cpu_share.max", over: allCommands, Unit: Share,
		Meaning: "share of all execution time for the most expensive slot",
		of: func(q *query) float64 {
			return q.hot.maxSlotShare(func(l *meter.SlotUsage) float64 { return float64(l.Work) })
		}},
	{Name: "slot.keys.max", Meaning: "keys in the fullest slot at the end of the run",
		of: func(q *query) float64 { return float64(slices.Max(q.keys.inSlot)) }},
	{Name: "slot.keys.median", Meaning: "keys in the median slot, without empty slots",
		of: func(q *query) float64 { return float64(q.keys.medianPerSlot()) }},
	{Name: "key.share.max", over: allCommands, Unit: Share,
		Meaning: "share of a node's commands for its hottest key while it has the key's slot, the largest of all nodes",
		of:      func(q *query) float64 { return q.hot.maxKeyShare() }},

	{Name: "stale.rate", over: allLookups, Unit: Share,
		Meaning: "share of the keys read that were returned with stale data",
		of:      func(q *query) float64 { return q.clients.staleReads() / allLookups(q) }},
	{Name: "stale.count", Meaning: "keys that were returned with stale data", of: func(q *query) float64 { return q.clients.staleReads() }},
	{Name: "stale.age", over: func(q *query) float64 { return q.clients.staleReads() }, Unit: Micros, Meaning: "mean age of the stale data",
		of: func(q *query) float64 { return q.clients.meanStaleAge() }},
	{Name: "lost_writes", total: true, Meaning: "acknowledged writes that were lost",
		of: func(q *query) float64 { return float64(q.cl.History.LostWrites) }},
	{Name: "lost_keys", total: true, Meaning: "keys with lost writes",
		of: func(q *query) float64 { return float64(q.cl.History.LostKeys) }},
	{Name: "counter.lost", total: true, Selectors: ofWorkload,
		Meaning: "acknowledged increments missing from the counter",
		of:      func(q *query) float64 { return q.clients.lostIncrements(q.Selector["workload"]) }},

	{Name: "commands.count", Meaning: "commands that nodes executed",
		of: func(q *query) float64 { return sum(q.nodes.each(q.nodes.commands)) }},
	{Name: "commands_per_op", over: successes, Selectors: ofWorkload, Meaning: "commands per operation",
		of: func(q *query) float64 { return q.ops.each(q.ops.Commands[wire.ReadOp] + q.ops.Commands[wire.WriteOp]) }},
	{Name: "commands_per_read", over: ended(wire.ReadOp), Selectors: ofWorkload, Meaning: "commands per read",
		of: func(q *query) float64 { return q.ops.perOp(wire.ReadOp) }},
	{Name: "commands_per_write", over: ended(wire.WriteOp), Selectors: ofWorkload, Meaning: "commands per write",
		of: func(q *query) float64 { return q.ops.perOp(wire.WriteOp) }},
	{Name: "round_trips_per_op", over: successes, Meaning: "sequential round trips per operation",
		of: func(q *query) float64 { return q.ops.each(q.ops.RoundTrips) }},
	{Name: "bytes_per_op", over: successes, Unit: Bytes,
		Meaning: "request and reply bytes per operation; unknown if many fail",
		of:      func(q *query) float64 { return q.run.bytesPerOp() }},
	{Name: "stored_keys",
		Meaning: "stored keys at the end of the run, including copies and counter keys, without replicas",
		of:      func(q *query) float64 { return float64(q.keys.stored) }},
	{Name: "machines", whole: true, Meaning: "machines that nodes run on",
		of: func(q *query) float64 { return float64(q.nodes.machines()) }},

	{Name: "topology.requests", Unit: PerSecond, Selectors: ofNode,
		Meaning: "topology requests per second, such as CLUSTER SLOTS, to all nodes",
		of:      func(q *query) float64 { return sum(q.selected(q.nodes.topologyRequests)) }},
	{Name: "topology.requests.max", Unit: PerSecond,
		Meaning: "topology requests per second to the node that gets the most",
		of:      func(q *query) float64 { return largest(q.nodes.each(q.nodes.topologyRequests)) }},
	{Name: "topology.nodes", Meaning: "nodes that received topology requests",
		of: func(q *query) float64 {
			return sum(q.nodes.each(func(i int) float64 { return indicator(q.nodes.topologyRequests(i) > 0) }))
		}},
	{Name: "topology.utilization.max", Unit: Share,
		Meaning: "CPU spent on topology requests, on the node that spends the most",
		of:      func(q *query) float64 { return largest(q.nodes.each(q.nodes.topologyCPU)) }},
	{Name: "topology.utilization.mean", Unit: Share, Meaning: "CPU spent on topology requests, mean of all nodes",
		of: func(q *query) float64 { return mean(q.nodes.each(q.nodes.topologyCPU)) }},

	{Name: "client.utilization", Unit: Share, Meaning: "CPU of the client processes", of: func(q *query) float64 { return q.clients.utilization() }},
	{Name: "proxy.connections", Meaning: "most connections from the proxy to one node",
		of: func(q *query) float64 { return largest(q.nodes.each(q.nodes.proxyConnections)) }},
	{Name: "proxy.utilization.max", Unit: Share, Meaning: "busiest proxy worker, share of time in use",
		of: func(q *query) float64 { return largest(q.clients.proxyUtilization()) }},
	{Name: "proxy.utilization.mean", Unit: Share, Meaning: "all proxy workers, mean share of time in use",
		of: func(q *query) float64 { return mean(q.clients.proxyUtilization()) }},
	{Name: "client.pool_waits", over: func(q *query) float64 { return float64(q.clients.all.Borrows) }, Unit: Share,
		Meaning: "share of commands that waited for a free connection",
		of:      func(q *query) float64 { return q.clients.poolWaitRatio() }},
	{Name: "client.connects", Unit: PerSecond, Meaning: "connection attempts per second",
		of: func(q *query) float64 { return q.clients.connectRate(q.cl.Span.From, q.cl.Span.To) },
		in: func(q *query) float64 { return q.clients.connectRate(q.from, q.to) }},
	{Name: "client.connections", over: pooled, whole: true, Meaning: "most connections in the client pools", of: pooled},
	{Name: "latency.client", over: successes, Unit: Micros,
		Meaning: "mean time per operation in the client: waiting for a connection, CPU",
		of:      func(q *query) float64 { return q.ops.spent(q.ops.latency.Sum().Client) }},
	{Name: "latency.network", over: successes, Unit: Micros, Meaning: "mean time per operation on the network",
		of: func(q *query) float64 { return q.ops.spent(q.ops.latency.Sum().Network) }},
	{Name: "latency.queue", over: successes, Unit: Micros,
		Meaning: "mean time per operation waiting for the node's main thread",
		of:      func(q *query) float64 { return q.ops.spent(q.ops.latency.Sum().ServerWait) }},
	{Name: "latency.execution", over: successes, Unit: Micros, Meaning: "mean time per operation executing commands",
		of: func(q *query) float64 { return q.ops.spent(q.ops.latency.Sum().Execution) }},
	{Name: "latency.redirect", over: successes, Unit: Micros,
		Meaning: "mean time per operation lost to redirections and retries",
		of:      func(q *query) float64 { return q.ops.spent(q.ops.latency.Sum().Redirect) }},
	{Name: "latency.proxy", over: successes, Unit: Micros, Meaning: "mean time per operation in the proxy",
		of: func(q *query) float64 { return q.ops.spent(q.ops.latency.Sum().Proxy) }},
	{Name: "overloaded",
		Meaning: "1 if latency or a write queue keeps growing until the run ends, clients give up waiting, or nothing is served any more; else 0",
		of:      func(q *query) float64 { return indicator(q.run.overloaded()) }},
	{Name: "retries", Meaning: "commands that clients retried",
		of: func(q *query) float64 { return float64(q.clients.all.Retries) }},
	{Name: "wait_timeouts", Meaning: "writes that too few replicas acknowledged in time (WAIT)",
		of: func(q *query) float64 { return float64(q.clients.all.Unreplicated) }},
	{Name: "findings", whole: true, Selectors: []string{"rule", "subject"}, Meaning: "findings, by rule and subject",
		of: func(q *query) float64 { return float64(countFindings(q.run, q.Selector)) }},

	{Name: "failover.pfail", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "from the fault until the first node flags PFAIL",
		of:      untilFirst(wire.EventPFAIL, wire.EventSDown)},
	{Name: "failover.quorum", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "from the fault until a majority of primaries flags PFAIL", of: reached((*failover).quorum)},
	{Name: "failover.fail", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "from the fault until the first node flags FAIL",
		of:      untilFirst(wire.EventFAIL, wire.EventODown)},
	{Name: "failover.scheduled", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "from the fault until a replica schedules an election",
		of:      untilFirst(wire.EventElectionScheduled, wire.EventTryFailover)},
	{Name: "failover.election", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "from the fault until a replica starts an election",
		of:      untilFirst(wire.EventElectionStarted, wire.EventTryFailover)},
	{Name: "failover.promoted", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "from the fault until a replica wins the election",
		of:      untilFirst(wire.EventElectionWon, wire.EventElectedLeader)},
	{Name: "failover.converged", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "from the fault until every node knows the new owner", of: reached((*failover).known)},
	{Name: "failover.recovered", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "from the fault until all slots are served and every node reports ok; 0 if never down",
		of:      reached((*failover).over)},

	{Name: "outage.slot_seconds", cut: uncovered, total: true, Meaning: "unavailable time, summed over all slots",
		of: func(q *query) float64 { return q.cl.Outage.SlotTime.Seconds() }},
	{Name: "outage.slots", whole: true, Meaning: "slots that were unavailable at some time",
		of: func(q *query) float64 { return float64(q.cl.Outage.Slots) }},
	{Name: "outage.longest", cut: uncovered, whole: true, Unit: Micros, Meaning: "longest time that one slot was unavailable",
		of: func(q *query) float64 { return micros(q.cl.Outage.Longest) }},
	{Name: "recovery_time", whole: true, Unit: Micros,
		Meaning: `longest time with an unavailable slot; "never" if the run ends with one`, of: func(q *query) float64 { return q.timeline.longestOutage() }},

	counted("elections", "elections started", wire.EventElectionStarted, wire.EventTryFailover),
	counted("elections.won", "elections won", wire.EventElectionWon, wire.EventElectedLeader),
	counted("promotions", "replicas promoted to primary, by election or manually",
		wire.EventBecamePrimary, wire.EventBecamePrimary),
	counted("votes.denied", "refused votes", wire.EventVoteRefused, wire.EventVoteRefused, "reason"),
	{Name: "timeline.count", timeline: true, Selectors: ofTimeline, Meaning: "timeline events of a kind, such as pfail",
		of: func(q *query) float64 { return float64(q.lines().count) },
		in: func(q *query) float64 { return float64(q.lines().count) }},
	{Name: "timeline.first", whole: true, Unit: Micros, Selectors: ofTimeline, Needs: "kind",
		Meaning: "from an event, or the first one, until the first timeline event of a kind",
		of:      func(q *query) float64 { return q.after(q.lines().first) }},
	{Name: "timeline.last", whole: true, Unit: Micros, Selectors: ofTimeline, Needs: "kind",
		Meaning: "from an event, or the first one, until the last timeline event of a kind",
		of:      func(q *query) float64 { return q.after(q.lines().last) }},
	{Name: "timeline.gap.max", whole: true, Unit: Micros, Selectors: ofTimeline, Needs: "kind",
		Meaning: "longest time between two timeline events of a kind on one node",
		of: func(q *query) float64 {
			if gap := q.lines().gap; gap > 0 {
				return micros(gap)
			}
			return never
		}},
	{Name: "primaries.down", Meaning: "slot owners that are down at the end of the run",
		of: func(q *query) float64 { return float64(q.owners.deadOwners()) }},
	{Name: "nodes.cluster_down", Meaning: "nodes that report cluster_state:fail at the end of the run",
		of: func(q *query) float64 { return float64(q.nodes.clusterDownCount()) }},

	counted("full_resyncs", "full resynchronizations", wire.EventFullResync, wire.EventFullResync),
	counted("partial_resyncs", "partial resynchronizations", wire.EventPartialResync, wire.EventPartialResync),
	{Name: "replication.lag.max", Unit: Bytes, Meaning: "largest replication lag in bytes, from 256 samples",
		of: func(q *query) float64 { return float64(q.cl.LagMax) }},

	{Name: "bus.bytes", Unit: BytesPerSecond, Selectors: ofNode,
		Meaning: "cluster bus bytes per second that a node sends",
		of:      func(q *query) float64 { return mean(q.selected(q.nodes.busBytes)) / measuredSeconds(q.cl) }},
	{Name: "bus.bytes.mean", Unit: BytesPerSecond, Meaning: "cluster bus bytes per second, mean of all nodes",
		of: func(q *query) float64 { return mean(q.nodes.each(q.nodes.busBytes)) / measuredSeconds(q.cl) }},
	{Name: "bus.messages", Unit: PerSecond, Selectors: ofNode,
		Meaning: "cluster bus messages per second that a node sends",
		of:      func(q *query) float64 { return mean(q.selected(q.nodes.busMessages)) / measuredSeconds(q.cl) }},
	{Name: "bus.message_bytes", over: func(q *query) float64 { return sum(q.nodes.each(q.nodes.busMessages)) },
		Unit: Bytes, Meaning: "mean size of a cluster bus message",
		of: func(q *query) float64 {
			return ratio(sum(q.nodes.each(q.nodes.busBytes)), sum(q.nodes.each(q.nodes.busMessages)))
		}},
	{Name: "bus.queue.max", Unit: Bytes, Selectors: ofNode, Meaning: "largest send buffer of a cluster bus link",
		of: func(q *query) float64 {
			return largest(q.selected(func(i int) float64 { return float64(q.nodes.usage(i).Bus.QueueMax) }))
		}},
	{Name: "bus.connects", Unit: PerSecond, Selectors: ofNode,
		Meaning: "cluster bus connection attempts per second, all nodes",
		of: func(q *query) float64 {
			return sum(q.selected(func(i int) float64 { return float64(q.nodes.usage(i).Bus.Connects) })) / measuredSeconds(q.cl)
		}},
	{Name: "bus.utilization.max", Unit: Share,
		Meaning: "CPU spent on the cluster bus, on the node that spends the most",
		of: func(q *query) float64 {
			return largest(q.onBus())
		}},
	{Name: "bus.utilization.mean", Unit: Share, Meaning: "CPU spent on the cluster bus, mean of all nodes",
		of: func(q *query) float64 {
			return mean(q.onBus())
		}},

	{Name: "migration.duration", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: `duration of a slot migration; "never" if it does not finish`,
		of: func(q *query) float64 {
			if all := q.migrationsBy(took); len(all) > 0 {
				return largest(all)
			}
			return never
		}},
	{Name: "migration.slots", total: true, Selectors: ofEvent, Meaning: "migrated slots",
		of: migrated(sum, func(g *operator.Migration) float64 { return float64(g.Moved) })},
	{Name: "migration.keys", total: true, Selectors: ofEvent, Meaning: "migrated keys",
		of: migrated(sum, func(g *operator.Migration) float64 { return float64(g.Keys) })},
	{Name: "migration.bytes", total: true, Unit: Bytes, Selectors: ofEvent, Meaning: "bytes of migrated values",
		of: migrated(sum, func(g *operator.Migration) float64 { return float64(g.Bytes) })},
	{Name: "migration.round_trips", total: true, Selectors: []string{"event", "command"},
		Meaning: "round trips of the migration tool and of MIGRATE",
		of: func(q *query) float64 {
			return sum(q.migrationsBy(func(g *operator.Migration) float64 { return roundTrips(g, q.Selector["command"]) }))
		}},
	{Name: "migration.failed", total: true, Selectors: ofEvent,
		Meaning: "slot migrations that failed or never started",
		of:      migrated(sum, failed)},
	{Name: "migration.block.source", whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "longest time that a migration blocked the source",
		of:      migrated(largest, blockSource)},
	{Name: "migration.block.target", whole: true, Unit: Micros,
		Meaning: "longest time that a migration blocked the target",
		of:      func(q *query) float64 { return q.nodes.longestRestore() }},
	{Name: "migration.pause", cut: migrating, whole: true, Unit: Micros, Selectors: ofEvent,
		Meaning: "longest write pause of an atomic slot migration",
		of:      migrated(largest, func(g *operator.Migration) float64 { return micros(g.Pause) })},
	{Name: "migration.buffer.max", whole: true, Unit: Bytes, Selectors: ofEvent,
		Meaning: "most bytes of writes buffered during an atomic slot migration",
		of:      migrated(largest, func(g *operator.Migration) float64 { return float64(g.Peak) })},
	{Name: "migration.retries", total: true, Selectors: ofEvent, Meaning: "migrations that the target retried",
		of: migrated(sum, func(g *operator.Migration) float64 { return float64(g.Retries) })},
	{Name: "migrate.mean", over: migrated(sum, migrates), whole: true, Unit: Micros, Selectors: ofEvent, Meaning: "mean duration of a MIGRATE",
		of: migrated(largest, func(g *operator.Migration) float64 {
			return ratio(micros(g.Work[wire.MIGRATE]), migrates(g))
		})},
	{Name: "restore.mean", over: restores, whole: true, Unit: Micros, Meaning: "mean duration of a RESTORE",
		of: func(q *query) float64 {
			return ratio(q.nodes.total(func(l *meter.Usage) float64 { return float64(l.Restored.Work) })/1e3, restores(q))
		}},
	{Name: "slots.open", Meaning: "open slots (migrating or importing) at the end of the run",
		of: func(q *query) float64 { return float64(q.cl.OpenSlots()) }},
	{Name: "node.slots", Selectors: ofNode, Needs: "node", Meaning: "slots that a node owns at the end of the run",
		of: func(q *query) float64 { return q.owners.slotsOwned(q.one) }},
	{Name: "node.slots.max", Meaning: "most slots of a primary at the end of the run",
		of: func(q *query) float64 { return largest(q.owners.eachFinalPrimary(q.owners.slotsOwned)) }},
	{Name: "node.slots.min", Meaning: "fewest slots of a primary at the end of the run",
		of: func(q *query) float64 { return smallest(q.owners.eachFinalPrimary(q.owners.slotsOwned)) }},
	{Name: "slots.uncovered", Meaning: "slots that no node serves at the end of the run",
		of: func(q *query) float64 { return float64(q.cl.Outage.Uncovered) }},
	{Name: "keys.duplicated", Meaning: "keys of migrated slots that two primaries hold at the end of the run",
		of: func(q *query) float64 { return float64(q.keys.locations().Doubled) }},
	{Name: "keys.stranded", Meaning: "keys of migrated slots that only a wrong primary holds at the end of the run",
		of: func(q *query) float64 { return float64(q.keys.locations().Stranded) }},
	{Name: "keys.missing", Selectors: []string{"reason"},
		Meaning: "keys lost: not deleted, evicted or expired, and on no running node at the end",
		of:      func(q *query) float64 { return q.keys.missing(q.Selector["reason"]) }},
	{Name: "keys.without_expiry", total: true, Meaning: "keys left without the TTL that they should have",
		of: func(q *query) float64 { return float64(q.cl.Client.Unexpired()) }},
	{Name: "lfu.counter.max", Meaning: "largest LFU access counter at the end of the run",
		of: func(q *query) float64 {
			return largest(q.nodes.eachRunning(func(i int) float64 {
				n := q.cl.Nodes[i]
				return float64(n.DB().Hottest(q.cl.Span.To, n.View(), slots.Owner(i)))
			}))
		}},
	{Name: "misses", Meaning: "reads of keys that do not exist (keyspace_misses)",
		of: used(func(l *meter.Usage) float64 { return float64(l.Misses) })},

	{Name: "cache.hit_rate", over: ended(wire.ReadOp), Unit: Share, Selectors: ofWorkload,
		Meaning: "hit rate of the local caches",
		of:      func(q *query) float64 { return ratio(float64(q.ops.Hits), float64(q.ops.Ops[wire.ReadOp])) }},
	{Name: "cache.hits", Selectors: ofWorkload, Meaning: "reads served by the local caches",
		of: func(q *query) float64 { return float64(q.ops.Hits) }},
	{Name: "cache.keys", Meaning: "entries in all local caches at the end of the run",
		of: func(q *query) float64 { return float64(q.cl.Client.LocalCache.Cached()) }},
	{Name: "cache.bytes", Unit: Bytes, Meaning: "size of all local caches at the end of the run",
		of: func(q *query) float64 { return q.clients.cachedBytes() }},
	{Name: "coalesced.count", Selectors: ofWorkload,
		Meaning: "reads served by another read in progress (request coalescing)",
		of:      func(q *query) float64 { return float64(q.ops.Coalesced) }},
	{Name: "buffer.age.max", cut: queueGrows, whole: true, Unit: Micros,
		Meaning: "longest time that a client buffered an acknowledged write",
		of:      func(q *query) float64 { oldest, _ := q.cl.Client.LocalCache.Waited(); return micros(oldest) }},
	{Name: "buffer.lost", total: true, Meaning: "acknowledged writes lost when a client crashed",
		of: func(q *query) float64 { _, lost := q.cl.Client.LocalCache.Waited(); return float64(lost) }},
	{Name: "tracking.keys", Meaning: "keys in the tracking tables of all nodes at the end of the run",
		of: func(q *query) float64 {
			return sum(q.nodes.eachRunning(func(i int) float64 { keys, _ := q.cl.Nodes[i].Tracker().Size(); return float64(keys) }))
		}},
	{Name: "tracking.items", Meaning: "key and client pairs in the tracking tables (tracking_total_items)",
		of: func(q *query) float64 {
			return sum(q.nodes.eachRunning(func(i int) float64 { _, items := q.cl.Nodes[i].Tracker().Size(); return float64(items) }))
		}},
	{Name: "invalidations", whole: true, Unit: PerSecond,
		Meaning: "invalidation messages per second, warm-up included",
		of:      func(q *query) float64 { return q.nodes.invalidations() }},
	{Name: "origin.rate", Unit: PerSecond, Meaning: "reads per second of the database behind the cache",
		of: func(q *query) float64 { return float64(q.clients.origin().Measured.Begun) / measuredSeconds(q.cl) },
		in: func(q *query) float64 { return q.clients.originRate(q.from, q.to) }},
	{Name: "origin.peak", Unit: PerSecond, Meaning: "the same, in the busiest bucket of the series",
		of: func(q *query) float64 { return busiest(q.clients.origin(), 0, q.clients.origin().Bucket) }},
	{Name: "origin.utilization", Unit: Share, Meaning: "share of time that the database servers were busy",
		of: func(q *query) float64 { return sum(q.clients.originBusySeconds()) / measuredSeconds(q.cl) }},
	{Name: "origin.mean", over: originReads, Unit: Micros, Meaning: "mean latency of the database, queueing included",
		of: func(q *query) float64 { return meanLatency(q.clients.origin().Latency) }},
	{Name: "origin.p99", over: originReads, Unit: Micros, Meaning: "99th percentile of database latency",
		of: func(q *query) float64 { return micros(q.clients.origin().Latency.Quantile(0.99)) }},
	{Name: "origin.max", over: originReads, Unit: Micros, Meaning: "longest database latency",
		of: func(q *query) float64 { return micros(q.clients.origin().Latency.Max()) }},
	{Name: "stale.age.max", Unit: Micros, Meaning: "oldest stale data read from a local cache",
		of: func(q *query) float64 { return micros(q.clients.all.StaleMax) }},

	{Name: "memory.max", over: func(q *query) float64 { return sum(q.nodes.eachRunning(q.nodes.isPrimary)) }, Unit: Bytes,
		Meaning: "key memory of the fullest primary at the end of the run; needs maxmemory",
		of: func(q *query) float64 {
			return largest(q.nodes.eachRunning(func(i int) float64 { return q.nodes.isPrimary(i) * q.nodes.memory(i) }))
		}},
	{Name: "memory.needed", Unit: Share, whole: true,
		Meaning: "share of maxmemory that the fullest primary needs for the keys that exist at the start; above 100% they do not fit",
		of:      func(q *query) float64 { return ratio(float64(q.cl.Needed), float64(q.cl.Config.Node.Maxmemory)) }},
	{Name: "evicted_keys", Meaning: "evicted keys",
		of: used(func(l *meter.Usage) float64 { return float64(l.Evictions.Count) })},
	{Name: "list.length.max", whole: true, Meaning: "most elements in one list",
		of: func(q *query) float64 { _, longest := q.cl.Nodes[0].DB().Lists(); return float64(longest) }},
	{Name: "list.evicted", Meaning: "list elements lost by eviction, not counted in lost_writes",
		of: used(func(l *meter.Usage) float64 { return float64(l.EvictedElements) })},
	{Name: "memory.cow.max", whole: true, Unit: Bytes,
		Meaning: "most memory that one primary needed beside its own, because a forked process kept the old pages (copy-on-write)",
		of: func(q *query) float64 {
			return largest(q.nodes.each(func(i int) float64 { return float64(q.nodes.usage(i).CopiedMax) }))
		}},
	{Name: "output_buffers.max", whole: true, Unit: Bytes,
		Meaning: "largest total of client output buffers on one node",
		of: func(q *query) float64 {
			return largest(q.nodes.each(func(i int) float64 { return float64(q.nodes.usage(i).UnsentMax) }))
		}},
	{Name: "output_buffers.disconnected", Meaning: "clients disconnected by client-output-buffer-limit",
		of: used(func(l *meter.Usage) float64 { return float64(l.Disconnected) })},
	{Name: "sampler.share", whole: true, Unit: Share,
		Meaning: "share of operations that the client samplers report for the hottest key",
		of:      func(q *query) float64 { return q.clients.samplerAccuracy().share }},
	{Name: "sampler.error", whole: true, Unit: Share,
		Meaning: "largest error among the ten hottest keys that the samplers report",
		of:      func(q *query) float64 { return q.clients.samplerAccuracy().off }},
	{Name: "sampler.recall", whole: true, Unit: Share, Meaning: "how many of the ten hottest keys the samplers found",
		of: func(q *query) float64 { return q.clients.samplerAccuracy().found }},
}

// migrated returns the computation of a quantity of all selected migrations together.
func migrated(merge func([]float64) float64, of func(*operator.Migration) float64) func(*query) float64 {
	return func(q *query) float64 { return merge(q.migrationsBy(of)) }
}

// used returns the computation of the sum of what all nodes have measured of themselves.
func used(of func(*meter.Usage) float64) func(*query) float64 {
	return func(q *query) float64 { return q.nodes.total(of) }
}

// counted returns the row of a metric that counts the timeline events of a kind.
func counted(name, meaning string, ofNodes, ofSentinels wire.EventKind, selectors ...string) Metric {
	of := count(ofNodes, ofSentinels)
	return Metric{Name: name, timeline: true, Selectors: selectors, Meaning: meaning, of: of, in: of}
}

// quantile returns the row of a percentile of latency.
func quantile(name string, p float64, meaning string) Metric {
	return latency(name, meaning, p, func(h *metrics.Histogram) float64 { return micros(h.Quantile(p)) },
		func(w *metrics.Window) time.Duration { return w.Quantile(p) })
}

// latency returns the row of a latency that depends on the fastest share p of the operations. Unanswered ones count
// with the time that they have waited. If most fail, those that succeed say nothing of it: the others never do.
func latency(name, meaning string, p float64, of func(*metrics.Histogram) float64,
	in func(*metrics.Window) time.Duration) Metric {

	known := func(failed, all uint64, latency func() float64) float64 {
		switch {
		case all == 0:
			return math.NaN()
		case failed > all/2:
			return never
		}
		return latency()
	}
	return Metric{Name: name, Unit: Micros, Selectors: ofWorkload, Meaning: meaning,
		cut: func(q *query) bool {
			answered, waiting := q.ops.latency.Count(), q.ops.Failed[wire.Unanswered]
			if q.Window != (Window{}) {
				w := q.ops.window(q.from, q.to)
				answered, waiting = w.Count(), q.ops.failedIn(q.from, q.to, wire.Unanswered.String())
			}
			return waiting > 0 && metrics.Rank(p, answered+waiting) > answered
		},
		of: func(q *query) float64 {
			failed := q.ops.failed("") - q.ops.Failed[wire.Unanswered]
			all := q.ops.withUnanswered
			return known(failed, failed+all.Count(), func() float64 { return of(all) })
		},
		in: func(q *query) float64 {
			w := q.ops.window(q.from, q.to)
			q.ops.unanswered(q.from, q.to, w.Record)
			failed := q.ops.failedIn(q.from, q.to, "") - q.ops.failedIn(q.from, q.to, wire.Unanswered.String())
			return known(failed, failed+w.Count(), func() float64 { return micros(in(&w)) })
		}}
}

func meanLatency(h *metrics.Histogram) float64 {
	return ratio(micros(h.Sum().Total()), float64(h.Count()))
}

// These functions report whether the end of a run cuts something short.
func uncovered(q *query) bool { return q.cl.Outage.Uncovered > 0 }

func queueGrows(q *query) bool { return q.clients.growingWriteQueue() > 0 }

func migrating(q *query) bool {
	return sum(q.migrationsBy(func(g *operator.Migration) float64 { return indicator(g.Ended == sim.Never) })) > 0
}

// What shares and means are over.
func allCommands(q *query) float64 { return sum(q.nodes.each(q.nodes.commands)) }

func allLookups(q *query) float64 {
	return sum(q.nodes.each(q.nodes.lookups)) + float64(q.clients.all.Hits+q.clients.all.Coalesced)
}

func pooled(q *query) float64 { _, open := q.cl.Caller.Connects(); return float64(open) }

func originReads(q *query) float64 { return float64(q.clients.origin().Latency.Count()) }

func migrates(g *operator.Migration) float64 { return float64(g.Commands[wire.MIGRATE]) }

func restores(q *query) float64 {
	return q.nodes.total(func(l *meter.Usage) float64 { return float64(l.Restored.Keys) })
}

func successes(q *query) float64 { return float64(q.ops.latency.Count()) }

func ended(kind wire.OpKind) func(*query) float64 {
	return func(q *query) float64 { return float64(q.ops.Ops[kind]) }
}

// Metrics returns all metrics in the order in which they are listed.
func Metrics() []Metric { return slices.Clone(table) }

// Names returns the names of all metrics.
func Names() []string {
	var names []string
	for _, m := range table {
		names = append(names, m.Name)
	}
	return names
}

// FindMetric returns the metric of a name.
func FindMetric(name string) (m Metric, ok bool) {
	i := slices.IndexFunc(table, func(m Metric) bool { return m.Name == name })
	if i < 0 {
		return Metric{}, false
	}
	return table[i], true
}

// OfSlots reports whether a metric is about slots or their migration, which only a cluster has.
func OfSlots(name string) bool {
	return slices.ContainsFunc([]string{"slot.", "slots.", "node.slots", "outage.slot", "migration.", "migrate."},
		func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// A Unit is what a metric is measured in, and the suffix of its values.
type Unit string

// The units.
const (
	Plain          Unit = ""    // a number or a ratio
	Micros         Unit = "us"  // microseconds
	PerSecond      Unit = "/s"  //
	Share          Unit = "%"   // 0 to 1, written and printed as 0 % to 100 %
	Bytes          Unit = "B"   //
	BytesPerSecond Unit = "B/s" //
)
