package node

import (
	"maps"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/replication"
	"hotslot/sim/resp"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// commandStats holds the data for INFO commandstats, SLOWLOG, CLUSTER SLOT-STATS and MONITOR. Unlike
// the counters in serverstats.Usage, it covers the warm-up and includes replicated commands.
type commandStats struct {
	db *database

	byName    map[string]*callStats // by lowercase name, such as "get" or "cluster|slots"
	byCommand [wire.NumCommands]*callStats
	invalid   callStats // unknown commands, which INFO does not list
	errors    [wire.NumStatuses]uint64
	processed uint64 // total_commands_processed
	lookups   uint64 // keys that read commands have looked up
	history   []processedAt

	// The values of the node's other counters at the latest CONFIG RESETSTAT.
	totalsAtReset   serverstats.Totals
	rejectedAtReset uint64

	usesPrivateConns bool // a client has sent a command without a connection number

	slowlog       []slowlogEntry // oldest first
	slowlogAbove  time.Duration  // slowlog-log-slower-than; negative disables the log
	nextSlowlogID int64
	slots         [slots.Count]slotStats
	slotStatsOn   bool // CONFIG SET has turned on cluster-slot-stats-enabled
	taps          []*Tap
}

type callStats struct {
	calls, rejected uint64
	work            time.Duration
	latency         *clientstats.Histogram
}

// A processedAt is a sample for instantaneous_ops_per_sec.
type processedAt struct {
	at        sim.Time
	processed uint64
}

type slowlogEntry struct {
	id     int64
	at     sim.Time
	took   time.Duration
	args   []any
	client string
}

type slotStats struct {
	work              time.Duration
	bytesIn, bytesOut int64 // bytesOut includes replication
}

const (
	slowlogMaxLen    = 128                   // slowlog-max-len
	slowlogThreshold = 10 * time.Millisecond // default of slowlog-log-slower-than
	historyLength    = 16                    // STATS_METRIC_SAMPLES
)

// EnableCommandStats starts collecting the statistics that [Node.Info] reports, or resets them. A
// replica counts the commands of its primary only if that collects statistics too.
func (n *Node) EnableCommandStats() {
	n.stats = &commandStats{db: &n.db, byName: map[string]*callStats{}, slowlogAbove: slowlogThreshold}
	n.stats.invalid.latency = clientstats.NewHistogram()
	n.db.listsCommands = true
}

// ResetStats implements CONFIG RESETSTAT (resetServerStats). It keeps the slow log and the CPU times.
func (n *Node) ResetStats() {
	s := n.stats
	clear(s.byName)
	clear(s.byCommand[:])
	clear(s.errors[:])
	clear(s.slots[:])
	s.processed, s.lookups, s.history = 0, 0, nil
	n.proc.usage.Total.LatestFork = 0
	s.totalsAtReset = n.proc.usage.Total
	s.rejectedAtReset = n.rejectedConnections()
}

// rejectedConnections returns the number of connections that the node has rejected because of maxclients.
func (n *Node) rejectedConnections() uint64 {
	return n.proc.usage.Rejected + n.env.Net.Clients.Refused(n.ID())
}

// StatName returns the name of a command as in INFO commandstats, such as "cluster|slots" for "CLUSTER SLOTS".
func StatName(command string) string { return strings.ToLower(strings.ReplaceAll(command, " ", "|")) }

func (s *commandStats) named(name string) *callStats {
	if s.byName[name] == nil {
		s.byName[name] = &callStats{latency: clientstats.NewHistogram()}
	}
	return s.byName[name]
}

func (s *commandStats) of(c wire.Command) *callStats {
	if s.byCommand[c] == nil {
		s.byCommand[c] = s.named(StatName(s.db.proc.env.Costs.CommandName(c)))
	}
	return s.byCommand[c]
}

// ofMessage is like of, but files an outside command under its own name instead of the one it travels as.
func (s *commandStats) ofMessage(m *wire.Message) *callStats {
	if !m.IsOutside() {
		return s.of(m.Command)
	}
	if name, _ := s.db.proc.env.Outside.Describe(m); name != "" {
		return s.named(name)
	}
	return &s.invalid
}

func (s *commandStats) count(at sim.Time, c *callStats, work time.Duration) {
	if n := len(s.history); n == 0 || at.Sub(s.history[n-1].at) >= cronPeriod {
		s.history = append(s.history[max(0, n-historyLength+1):], processedAt{at, s.processed})
	}
	s.processed++
	c.calls++
	c.work += work
	c.latency.Record(work, &clientstats.Breakdown{Execution: work})
}

// opsPerSecond returns instantaneous_ops_per_sec, the mean over the last 1.6 seconds.
func (s *commandStats) opsPerSecond(now sim.Time) uint64 {
	for _, h := range s.history {
		if age := now.Sub(h.at); age <= historyLength*cronPeriod {
			return uint64(float64(s.processed-h.processed) / max(age, cronPeriod).Seconds())
		}
	}
	return 0
}

// recordCall counts an executed command on a node with the given number of replicas. Like Redis,
// it counts the commands inside a script or transaction both on their own and as part of m.
func (s *commandStats) recordCall(at sim.Time, m *wire.Message, replicas int) {
	if p := s.db.proc; p.env.Outside != nil {
		p.env.Outside.Execute(at, p.id, m)
	}
	s.usesPrivateConns = s.usesPrivateConns || m.Conn == 0
	if m.Flags&wire.FlagAsking != 0 && !m.IsOutside() {
		s.count(at, s.named("asking"), 0)
	}
	if m.Command == wire.EXEC {
		s.count(at, s.named("multi"), 0)
	}
	s.countExecution(at, m, m.ExecTime)
	for sub, onKey := range s.db.expand(m, s.db.Calls(m)) {
		s.countExecution(at, sub, min(m.ExecTime, s.db.callCost(sub, onKey)))
	}
	s.logIfSlow(at, m)
	if len(s.taps) > 0 && !m.Command.IsAdmin() {
		s.feedTaps(at, m)
	}
	if !m.Command.HasKeys() {
		return
	}
	slot := &s.slots[m.Slot]
	slot.work += m.ExecTime
	slot.bytesIn += m.RequestBytes()
	slot.bytesOut += m.ReplyBytes()
	if m.Command.Writes() {
		slot.bytesOut += m.ReplicatedBytes() * int64(replicas)
	}
}

func (s *commandStats) countExecution(at sim.Time, m *wire.Message, work time.Duration) {
	s.count(at, s.ofMessage(m), work)
	if m.Command.LooksUp() {
		s.lookups += uint64(m.Keys)
	}
}

// recordEvent records a scenario event as a call of the named command, in the command statistics
// and, if it is slow, in the slow log and the latency monitor. It does nothing if s is nil.
func (s *commandStats) recordEvent(at sim.Time, took time.Duration, name string) {
	if s == nil {
		return
	}
	s.count(at, s.named(name), took)
	s.db.proc.sampleLatency(latencyCommand, at, took)
	if s.isSlow(took) {
		s.log(at, took, []any{strings.ToUpper(name)}, "127.0.0.1:0")
	}
}

// recordReplicated counts a command that a replica has applied. It does nothing if s is nil. The
// command keeps its name, whereas Redis rewrites some, such as BRPOP to RPOP.
func (s *commandStats) recordReplicated(at sim.Time, e replication.Effect) {
	if s != nil {
		s.count(at, s.of(e.Command), e.Work)
	}
}

// recordRejection counts a rejected command. It does nothing if s is nil.
func (s *commandStats) recordRejection(m *wire.Message) {
	if s != nil {
		s.ofMessage(m).rejected++
		s.errors[m.Status]++
	}
}

// extendCall adds extra time to m, the most recently recorded command. m.ExecTime must already
// include the extra time. extendCall does nothing if s is nil.
func (s *commandStats) extendCall(at sim.Time, m *wire.Message, extra time.Duration) {
	if s == nil {
		return
	}
	s.of(m.Command).work += extra
	s.slots[m.Slot].work += extra
	if s.isSlow(m.ExecTime-extra) && len(s.slowlog) > 0 { // Replace the entry that recordCall added.
		s.slowlog = s.slowlog[:len(s.slowlog)-1]
		s.nextSlowlogID--
	}
	s.logIfSlow(at, m)
}

func (s *commandStats) isSlow(took time.Duration) bool {
	return s.slowlogAbove >= 0 && took >= s.slowlogAbove
}

// logIfSlow passes m to the latency monitor and the slow log, each of which has its own threshold.
func (s *commandStats) logIfSlow(at sim.Time, m *wire.Message) {
	p := s.db.proc
	p.sampleLatency(latencyCommand, at, m.ExecTime)
	if s.isSlow(m.ExecTime) {
		s.log(at, m.ExecTime, slowlogArguments(p.arguments(m)), ClientAddress(m).String())
	}
}

func (s *commandStats) log(at sim.Time, took time.Duration, args []any, client string) {
	entry := slowlogEntry{s.nextSlowlogID, at, took, args, client}
	s.slowlog = append(s.slowlog, entry)
	if len(s.slowlog) > slowlogMaxLen {
		s.slowlog = s.slowlog[1:]
	}
	s.nextSlowlogID++
}

// Slowlog returns the reply to SLOWLOG GET with the given count. A negative count selects all entries.
func (n *Node) Slowlog(count int) []any {
	reply := []any{}
	for _, e := range slices.Backward(n.stats.slowlog) {
		if len(reply) == count {
			break
		}
		reply = append(reply, []any{e.id, n.env.unixMicros(e.at) / 1e6, e.took.Microseconds(), e.args, e.client, ""})
	}
	return reply
}

// ResetSlowlog implements SLOWLOG RESET.
func (n *Node) ResetSlowlog() { n.stats.slowlog = nil }

// SetSlowlogThreshold sets slowlog-log-slower-than. A negative value disables the log.
func (n *Node) SetSlowlogThreshold(d time.Duration) { n.stats.slowlogAbove = d }

// LatencyHistogram returns the reply to LATENCY HISTOGRAM: for each command, the number of calls that took
// up to 1, 2, 4 and more microseconds. It leaves out the limits that add no calls. If any lowercase names
// are given, it lists only those commands.
func (n *Node) LatencyHistogram(names ...string) resp.Map {
	reply := resp.Map{}
	for _, name := range slices.Sorted(maps.Keys(n.stats.byName)) {
		h, buckets := n.stats.byName[name].latency, resp.Map{}
		for limit, listed := time.Microsecond, uint64(0); listed < h.Count(); limit *= 2 {
			if calls := h.Count() - h.CountAbove(limit); calls > listed {
				buckets, listed = append(buckets, limit.Microseconds(), int64(calls)), calls
			}
		}
		if h.Count() > 0 && (len(names) == 0 || slices.Contains(names, name)) {
			reply = append(reply, name, resp.Map{"calls", int64(h.Count()), "histogram_usec", buckets})
		}
	}
	return reply
}

// A SlotUsage holds the metrics that CLUSTER SLOT-STATS reports for one slot.
type SlotUsage struct {
	Slot    slots.Slot
	Metrics [len(SlotMetrics)]int64
}

// SlotMetrics holds the names of the metrics of CLUSTER SLOT-STATS, in the order of the reply.
var SlotMetrics = [...]string{"key-count", "cpu-usec", "network-bytes-in", "network-bytes-out"}

// SlotStatsEnabled returns cluster-slot-stats-enabled, without which a node reports only key-count. For
// outside clients it is off at first, as on a real server. Dumps always have all metrics.
func (n *Node) SlotStatsEnabled() bool { return n.stats.slotStatsOn || n.env.Outside == nil }

// SetSlotStatsEnabled sets cluster-slot-stats-enabled. The metrics start at 0 when it is turned on.
func (n *Node) SetSlotStatsEnabled(on bool) {
	if !n.stats.slotStatsOn {
		clear(n.stats.slots[:])
	}
	n.stats.slotStatsOn = on
}

// SlotStats returns the usage of each slot of the node's shard, in slot order.
func (n *Node) SlotStats() (all []SlotUsage) {
	keyCounts := make([]int64, slots.Count)
	n.db.keys.EachOwned(n.router.view, n.router.shard, func(key wire.Key) { keyCounts[n.db.keys.SlotOf(key)]++ })
	for slot := range slots.In(slots.Ranges(n.router.view, n.router.shard)...) {
		s := &n.stats.slots[slot]
		all = append(all, SlotUsage{slot, [...]int64{keyCounts[slot], s.work.Microseconds(), s.bytesIn, s.bytesOut}})
	}
	return all
}

// SlotStatsReply returns the reply to CLUSTER SLOT-STATS that lists the given slots.
func (n *Node) SlotStatsReply(list []SlotUsage) []any {
	reply := []any{}
	for _, u := range list {
		var fields resp.Map
		for i, name := range SlotMetrics {
			if i == 0 || n.SlotStatsEnabled() {
				fields = append(fields, name, u.Metrics[i])
			}
		}
		reply = append(reply, []any{int64(u.Slot), fields})
	}
	return reply
}
