package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"hotslot/internal/live/evidence"
	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Severities of the importer's diagnostics. A problem that the scenario does not reproduce is
// written to its [Basis] table, so that no verdict can overlook it.
const (
	fact          = result.Info
	notReproduced = result.Warning
)

// observations collects readings from the real cluster. Each states what a source shows, and not why.
type observations struct {
	all      []result.Diagnostic
	keyName  func(key string) string // how messages refer to a key
	isPublic bool                    // whether the messages are for the scenario, which must not have real names
}

// severityOf returns the severity of an observation, given whether the scenario reproduces it.
func severityOf(isReproduced bool) result.Severity {
	if isReproduced {
		return fact
	}
	return notReproduced
}

func (o *observations) add(rule result.Rule, severity result.Severity, format string, args ...any) {
	o.all = append(o.all, result.Diagnostic{Rule: rule, Severity: severity, Message: fmt.Sprintf(format, args...)})
}

// observe returns what the sources show about the real cluster, with acute problems first.
func (d *Draft) observe(isPublic bool) []result.Diagnostic {
	o := observations{keyName: d.realName, isPublic: isPublic}
	if isPublic {
		o.keyName = d.names.standIn
	}
	for _, observe := range []func(*observations){
		d.outages, d.failures, d.throttling, d.blockingCommands, d.slowLogEntries, d.bigKeys, d.buffers, d.gauges,
		d.rates, d.serverWork, d.extraWork, d.backlogs, d.hotKeys, d.peaks, d.hotSpot,
	} {
		observe(&o)
	}
	return o.all
}

// outages adds to o the signs of an outage: a lost majority, a blocked failover, unassigned slots
// or a restart without data. It does not report individual nodes that are down.
func (d *Draft) outages(o *observations) {
	owners := slices.DeleteFunc(d.Primaries(), func(n *evidence.Node) bool { return n.SlotCount() == 0 })
	down := slices.DeleteFunc(slices.Clone(owners), func(n *evidence.Node) bool { return !n.Failed && !n.Suspected })
	rejects := func(l *evidence.Load) bool { return l.RateOf("errorstat_CLUSTERDOWN") > 0 }
	switch {
	case len(down) > 0 && 2*len(down) >= len(owners):
		o.add(rule.NoQuorum, notReproduced,
			"%d of %d primaries are unreachable, which leaves no majority for a failover", len(down), len(owners))
	case len(down) > 0 && slices.Contains(d.Config["cluster-replica-no-failover"], "yes"):
		o.add(rule.FailoverBlocked, notReproduced, "%s is down, and cluster-replica-no-failover is set",
			d.Label(down[0]))
	case len(down) == 0 && d.HasTopology() && d.TopologyErr == nil && d.UnownedSlots() > 0 && d.AnyLoad(rejects):
		o.add(rule.SlotUnassigned, notReproduced, "no node claims %s", text.Plural(d.UnownedSlots(), "slot"))
	}
	for _, n := range d.MeasuredNodes() {
		if n.LostData {
			o.add(rule.EmptyRestart, notReproduced, "%s restarted as a primary with far fewer keys", d.Label(n))
		}
	}
}

// failures describes failed nodes and disks, unserved slots and unfinished migrations.
func (d *Draft) failures(o *observations) {
	var problems []string
	for _, n := range d.FailedNodes {
		problem := evidence.RoleName(n.Replica) + " " + d.Label(n) + " has failed"
		if !n.Failed {
			problem = strings.Replace(problem, "has failed", "is suspected to have failed", 1)
		} else if len(n.Slots) > 0 {
			problem += ", so slots " +
				evidence.AbbreviateList(strings.Fields(strings.Trim(fmt.Sprint(n.Slots), "[]"))) +
				" are not served"
		}
		if n.Failed && len(n.Slots) > 0 &&
			!slices.ContainsFunc(d.Nodes, func(r *evidence.Node) bool { return r.PrimaryID == n.ID }) {
			o.add(rule.NoReplica, notReproduced, "%s, and it has no replica", problem)
		} else {
			problems = append(problems, problem)
		}
	}
	for _, n := range d.Nodes {
		if n.Server != nil && n.Fields["master_link_status"] == "down" {
			problems = append(problems, "replica "+d.Label(n)+" has lost the link to its primary")
		} else if n.ChangedRole() {
			problems = append(problems, d.Label(n)+" changed its role between samples, as in a failover")
		}
	}
	if d.ReportsClusterDown() {
		problems = append(problems, "CLUSTER INFO reports cluster_state:fail")
	} else if slices.ContainsFunc(d.Readings("cluster_slots_fail"), func(count float64) bool { return count > 0 }) {
		problems = append(problems, "CLUSTER INFO reports slots whose primary has failed")
	}
	if d.Layout.Down {
		problems = append(problems, "Sentinel considers the primary down")
	}
	if problems != nil {
		o.add(rule.NodeDown, notReproduced, "%s", evidence.AbbreviateList(problems))
	}
	for _, s := range []struct{ field, failure string }{
		{"rdb_last_bgsave_status", "the last snapshot of %s failed, so it rejects writes if it has save rules and " +
			"stop-writes-on-bgsave-error is on"},
		{"aof_last_write_status", "the last AOF write of %s failed, so it rejects writes"},
	} {
		i := slices.IndexFunc(d.Nodes, func(n *evidence.Node) bool {
			return n.Server != nil && n.Fields[s.field] == "err"
		})
		if i >= 0 {
			o.add(rule.NotPersisted, notReproduced, s.failure, d.Label(d.Nodes[i]))
		}
	}
	for _, open := range d.OpenSlots {
		o.add(rule.Migration, notReproduced, "slot %d has an unfinished migration", open.Slot)
	}
}

// throttling describes the CPU limit, and signs that nodes had to wait for a core.
func (d *Draft) throttling(o *observations) {
	c := &d.Cgroup
	severity := notReproduced
	limit := "the limit is unknown, so the scenario has none. Add the contents of cpu.max or cpu.cfs_quota_us"
	if c.Limit() > 0 {
		severity, limit = fact, "the limit is "+text.Digits(c.Limit(), 3)+" cores"
	} else if c.QuotaUsec < 0 {
		severity, limit = fact, "there is no limit now"
	}
	switch share, pause := c.Throttling(); {
	case share > 0:
		o.add(rule.CPUThrottling, severity,
			"a node was throttled in %s of the periods in which it ran, for %s on average; %s",
			text.Percent(share), FormatDuration(pause), limit)
	case len(c.Stats) > 0:
		o.add(rule.CPUThrottling, fact, "never throttled; %s", limit)
	case c.QuotaUsec != 0:
		o.add(rule.CPUThrottling, fact, "%s. To see whether it is reached, add the contents of cpu.stat", limit)
	}
	if n, ratio := d.WorstLoad(func(l *evidence.Load) float64 { return l.WallTimeRatio }); ratio > MaxWallTimeRatio {
		o.add(rule.CoreContention, notReproduced,
			"commands on %s took %s times as long as its thread ran",
			d.Label(n), text.Ratio(ratio))
	}
}

// serverCommandRules holds the rules for commands that are not the application's own work.
var serverCommandRules = map[string]result.Rule{
	"cluster":                 rule.TopologyQueries, // all subcommands, before Redis 7.0
	"cluster|slots":           rule.TopologyQueries,
	"cluster|shards":          rule.TopologyQueries,
	"cluster|nodes":           rule.TopologyQueries,
	"cluster|replicas":        rule.TopologyQueries,
	"cluster|slaves":          rule.TopologyQueries,
	"cluster|setslot":         rule.Migration,
	"cluster|getkeysinslot":   rule.Migration,
	"cluster|countkeysinslot": rule.Migration,
	"cluster|migration":       rule.Migration,
	"cluster|migrateslots":    rule.Migration,
	"cluster|syncslots":       rule.Migration,
	"migrate":                 rule.Migration,
	"restore-asking":          rule.Migration,
	"flushall":                rule.Flush,
	"flushdb":                 rule.Flush,
	"debug":                   rule.Stall,
}

// blockingCommands describes the commands that stall a node for long, whether or not the
// scenario includes them.
func (d *Draft) blockingCommands(o *observations) {
	const (
		maxListed    = 3
		minBusyUsec  = 1000    // per second
		minStallUsec = 100_000 // a stall this long matters however rare it is
	)
	worstOf := map[string]evidence.LedgerEntry{}
	nodes := map[string]*evidence.Node{}
	listed := 0
	for _, n := range d.MeasuredNodes() {
		for _, entry := range n.Load.Entries() {
			if entry.Mean() >= evidence.BlockingUsec && entry.Usec > worstOf[entry.Name].Usec &&
				(entry.IsClientLoad() || entry.Treatment == evidence.InRequest) {
				worstOf[entry.Name], nodes[entry.Name] = entry, n
			}
		}
	}
	for _, entry := range slices.SortedFunc(maps.Values(worstOf), func(a, b evidence.LedgerEntry) int {
		return cmp.Or(cmp.Compare(b.Usec, a.Usec), cmp.Compare(a.Name, b.Name))
	}) {
		n, worst := nodes[entry.Name], entry.Calls
		minUsec := float64(minBusyUsec)
		often := fmt.Sprintf(", %s, which is %s of the time",
			formatFrequency(worst.Calls), text.Percent(min(1, worst.Usec/1e6)))
		if n.Load.Period == evidence.Untimed { // without rates, go by the share of the execution time
			minUsec, often = n.Load.Usec()/100,
				" ("+text.Plural(int64(math.Round(worst.Calls*n.Load.Seconds)), "call")+")"
		}
		if worst.Usec < minUsec && worst.Mean() < minStallUsec || listed == maxListed {
			continue
		}
		severity := severityOf(entry.Treatment == evidence.Simulated && worst.Calls >= evidence.MinSlowRate)
		what := evidence.FormatCommand(entry.Name)
		i := slices.IndexFunc(d.Workloads, func(w Workload) bool {
			return slices.Contains(w.FullReads, entry.Name) && w.realKey != ""
		})
		if i >= 0 {
			what += " " + o.keyName(d.Workloads[i].realKey)
		}
		o.add(cmp.Or(serverCommandRules[entry.Name], rule.SlowCommand), severity, "%s blocks %s for %s per call%s",
			what, d.Label(n), FormatDuration(worst.Mean()), often)
		listed++
	}
}

// slowLogEntries describes the commands in SLOWLOG that are far slower than their mean time, which is all
// that the scenario has.
func (d *Draft) slowLogEntries(o *observations) {
	const minUsec = 10_000 // the default of slowlog-log-slower-than
	longest := map[string]float64{}
	for name, calls := range d.SlowLog {
		if calls.LongestUsec >= max(minUsec, 2*d.meanUsec(name)) {
			longest[name] = calls.LongestUsec
		}
	}
	var parts []string
	for _, name := range evidence.SortedByValue(longest) {
		calls, what := d.SlowLog[name], evidence.FormatCommand(name)
		if calls.Key != "" {
			what += " " + o.keyName(calls.Key)
		}
		parts = append(parts, fmt.Sprintf("%s took up to %s (%s in SLOWLOG)",
			what, FormatDuration(calls.LongestUsec), text.Plural(calls.Count, "entry")))
	}
	if parts != nil {
		o.add(rule.SlowCommand, notReproduced, "%s", evidence.AbbreviateList(parts))
	}
}

// bigKeys describes the largest keys, starting with the largest.
func (d *Draft) bigKeys(o *observations) {
	const elementBytes = 64 // only to rank a collection whose memory is unknown
	sizes := map[string]float64{}
	for key, k := range d.BigKeys {
		if d.isBig(key) {
			sizes[key] = cmp.Or(k.Bytes, k.Elements*elementBytes)
		}
	}
	for _, key := range evidence.SortedByValue(sizes) {
		k := d.BigKeys[key]
		var parts []string
		if k.Elements > 0 {
			parts = append(parts, text.Plural(int64(k.Elements), "element"))
		}
		if k.Bytes > 0 || parts == nil {
			parts = append(parts, text.Bytes.Short(k.Bytes))
		}
		hasItsSize := func(w Workload) bool {
			return w.realKey == key && (w.Elements > 0 || max(w.ValueSize, w.StoredSize) >= bigValueBytes)
		}
		severity := severityOf(slices.ContainsFunc(d.Workloads, hasItsSize))
		o.add(rule.BigKey, severity, "%s is a %s of %s", o.keyName(key), k.Type, text.List(parts))
	}
	for _, w := range d.Workloads {
		if w.realKey != "" && w.ValueSize >= bigValueBytes {
			o.add(rule.BigKey, fact, "%s transfers about %s per call, %s",
				o.keyName(w.realKey), text.Bytes.Short(w.ValueSize), formatFrequency(w.Rate()))
		}
	}
}

// longForkUsec is the duration from which a fork is reported and imported.
const longForkUsec = 10_000

// gauges describes the INFO fields whose value shows a problem. Each diagnostic names only the
// worst node.
func (d *Draft) gauges(o *observations) {
	count := func(noun string) func(float64) string { return func(n float64) string { return text.Plural(n, noun) } }
	_, replicas := d.worstNode("connected_slaves")
	for _, g := range []struct {
		rule    result.Rule
		field   string
		least   float64
		format  func(float64) string
		message string // formats the node and the value
	}{
		{rule.ClientBacklog, "client_recent_max_input_buffer", evidence.LargeBuffer, text.Bytes.Short,
			"a client of %s had a query buffer of %s"},
		{rule.SlowReader, "client_recent_max_output_buffer", evidence.LargeBuffer, text.Bytes.Short,
			"a client of %s had an output buffer of %s"},
		{rule.SlowReader, "client_output_buffer_limit_disconnections", 1, count("client"),
			"%s has disconnected %s since startup for exceeding the output buffer limit"},
		{rule.ClientBacklog, "client_query_buffer_limit_disconnections", 1, count("client"),
			"%s has disconnected %s since startup for exceeding the query buffer limit"},
		{rule.SlowReader, "evicted_clients", 1, count("client"),
			"%s has disconnected %s since startup to stay below maxmemory-clients"},
		{rule.ClusterBus, "total_cluster_links_buffer_limit_exceeded", 1, count("link"),
			"%s has closed %s of the cluster bus since startup for exceeding cluster-link-sendbuf-limit"},
		{rule.Fsync, "aof_delayed_fsync", 1, count("time"),
			"an AOF fsync on %s has taken more than 2 seconds, which can block the node, %s since startup"},
		{rule.Fork, "latest_fork_usec", longForkUsec, FormatDuration, "the last fork blocked %s for %s"},
		{rule.ResyncLoop, evidence.SyncingReplicas, 1, count("replica"), "%s has %s in the middle of a full sync"},
		{rule.ResyncLoop, "sync_full", 10*max(1, replicas) + 1, text.Integer[float64], // allows for restarts
			"%s has served %s full syncs since startup. Check repl-backlog-size and client-output-buffer-limit"},
		{rule.ReplicationLag, evidence.ReplicaLag, 3, text.Span,
			"a replica of %s has not acknowledged its stream for %s"},
		{rule.ReplicationLag, evidence.ReplicaBacklog, significantBytes, text.Bytes.Short,
			"a replica of %s is %s behind"},
		{rule.MaxClients, "rejected_connections", 1, count("connection"), "%s has rejected %s since startup"},
	} {
		n, value := d.worstNode(g.field)
		isReplica := g.field == "client_recent_max_output_buffer" && // which has a finding of its own
			n.Latest().Buffered(evidence.ReplicaBuffers) >= max(evidence.LargeBuffer, value/2)
		if value >= g.least && !isReplica {
			o.add(g.rule, notReproduced, g.message, d.Label(n), g.format(value))
		}
	}
	buffers := func(rule result.Rule, field, name string) {
		if sizes := d.LargeBuffers[field]; sizes != nil {
			o.add(rule, notReproduced, "CLIENT LIST shows %s with %s buffer of %s or more",
				text.Plural(len(sizes), "client"), name, text.Bytes.Short(slices.Min(sizes)))
		}
	}
	buffers(rule.ClientBacklog, "qbuf", "a query")
	buffers(rule.SlowReader, "omem", "an output")
}

// errorRules maps the error replies that INFO counts to the rules that describe them.
var errorRules = []struct {
	code string
	rule result.Rule
}{
	{"OOM", rule.OutOfMemory},
	{"CLUSTERDOWN", rule.NodeDown},
	{"NOREPLICAS", rule.TooFewReplicas},
	{"LOADING", rule.Loading},
	{"BUSY", rule.SlowCommand},
	{"CROSSSLOT", rule.CrossSlot},
	{"MOVED", rule.Redirects},
	{"TRYAGAIN", rule.Migration},
	{"WRONGTYPE", "errors"}, // The simulator has no rule for mistakes of the application.
	{"NOSCRIPT", "errors"},
	{"ERR", "errors"},
}

// rates describes the counters that grow too fast compared with a node's commands.
func (d *Draft) rates(o *observations) {
	report := func(rule result.Rule, minShare float64, noun, message string, rate func(*evidence.Load) float64) {
		n, worst := d.WorstLoad(func(l *evidence.Load) float64 {
			if l.Share(evidence.Calls{Calls: rate(l)}, evidence.Calls{Calls: l.Rate()}) < minShare {
				return 0
			}
			return rate(l)
		})
		if n == nil || worst*n.Load.Seconds < evidence.MinCalls {
			return
		}
		often := text.Digits(worst, 3) + " " + noun + "s per second"
		if n.Load.Period < evidence.SinceStartup { // only the ratio of the counters is known
			often = "one " + noun + " for every " +
				text.Digits(max(n.Load.Processed, n.Load.Rate())/worst, 2) + " commands"
		}
		o.add(rule, notReproduced, message, d.Label(n), often)
	}
	counter := func(field string) func(*evidence.Load) float64 {
		return func(l *evidence.Load) float64 { return l.RateOf(field) }
	}
	for _, r := range errorRules {
		report(r.rule, 0.01, r.code+" error", "%s returns %s", counter("errorstat_"+r.code))
	}
	if d.HasTLSPort && d.LacksPlainPort {
		report(rule.TLSHandshakes, 0.01, "TLS connection", "%s accepts %s", counter("total_connections_received"))
	} else {
		report(rule.ConnectionStorm, evidence.MaterialShare, "connection", "%s accepts %s",
			counter("total_connections_received"))
	}
	report(rule.Expiration, 0.5, "key", "%s expires %s", counter("expired_keys"))
	report(rule.Eviction, evidence.MaterialShare, "key", "%s evicts %s", counter("evicted_keys"))
}

// serverWork describes topology queries and slot migrations that take much of a node's time.
func (d *Draft) serverWork(o *observations) {
	for _, rule := range []result.Rule{rule.TopologyQueries, rule.Migration} {
		work := func(l *evidence.Load) (sum evidence.Calls, rates map[string]float64) {
			rates = map[string]float64{}
			for _, entry := range l.Others {
				if serverCommandRules[entry.Name] == rule {
					sum = sum.Plus(entry.Calls)
					rates[evidence.FormatCommand(entry.Name)] += entry.Calls.Calls
				}
			}
			return sum, rates
		}
		n, usec := d.WorstLoad(func(l *evidence.Load) float64 { sum, _ := work(l); return sum.Usec })
		if n == nil {
			continue
		}
		l := n.Load
		c, rates := work(l)
		share := l.Share(evidence.Calls{Usec: usec}, evidence.Calls{Usec: cmp.Or(l.CPU*1e6, l.Usec())})
		if share > evidence.MaterialShare && c.Calls >= evidence.MinRate && c.Calls*l.Seconds >= evidence.MinCalls {
			message := fmt.Sprintf("%s has answered %s %s commands at %s each", d.Label(n),
				text.Integer(math.Round(c.Calls*l.Seconds)), text.List(evidence.SortedByValue(rates)),
				FormatDuration(c.Mean()))
			if rates["CLUSTER"] > 0 {
				message += ". Before Redis 7.0, that count includes the commands that move slots"
			}
			o.add(rule, notReproduced, "%s", message)
		}
	}
}

// extraWork adds to o the work that busy nodes do for clients other than the caller of a command.
// The scenario does not reproduce that work.
func (d *Draft) extraWork(o *observations) {
	const busy, minWritesPerRead = 0.3, 3
	for i, fit := range d.Fit {
		l := d.Nodes[i].Load
		switch {
		case fit.CPU < busy:
		case l.WasMonitored():
			o.add(rule.Monitor, notReproduced,
				"a client ran MONITOR on %s between the samples, which inflates its CPU time of %s",
				fit.Address, text.Percent(fit.CPU))
			return
		case publishRate(l) > 0 && l.SocketWrites > minWritesPerRead*l.Requests:
			o.add(rule.FanOut, notReproduced,
				"%s writes to a socket %s times for each published message",
				fit.Address, text.Digits(l.SocketWrites/publishRate(l), 2))
			return
		}
	}
}

// publishRate returns the messages that clients publish per second.
func publishRate(l *evidence.Load) float64 {
	return l.Calls["publish"].Calls + l.Calls["spublish"].Calls
}

// backlogs describes the recorded queues that get more jobs than their consumers ask for.
func (d *Draft) backlogs(o *observations) {
	const behind = 0.8
	const sigmas = 3 // standard deviations from which a difference is more than chance
	for _, w := range d.Workloads {
		added, taken, blocks := 0.0, 0.0, false
		for _, name := range evidence.SortedByValue(w.Calls) {
			c, _ := wire.ParseCommand(name)
			blocks = blocks || c.Blocks()
			if c.Blocks() || c.Shrinks() || name == "xack" && w.requested["xreadgroup"] == 0 {
				taken += w.Calls[name] * max(1, w.requested[name])
			} else if c.Adds() {
				added += w.Calls[name]
			}
		}
		// The number of jobs in a recording is a Poisson count, whose variance equals its mean.
		if w.source == sourceMonitor && blocks && taken < behind*added &&
			square(added-taken)*d.Recordings[0].Span() > sigmas*sigmas*added {
			o.add(rule.QueueBacklog, notReproduced, "workload %s adds %s jobs per second, and asks for only %s",
				w.Name, text.Digits(added, 3), text.Digits(taken, 3))
		}
	}
}

// hotKeys lists the keys that a tool reports as busy, unless their share of the load is known.
func (d *Draft) hotKeys(o *observations) {
	names, tools := map[result.Severity][]string{}, map[result.Severity]string{}
	for _, k := range d.HotKeys {
		isReported := slices.ContainsFunc(d.hotSlots(), func(s busySlot) bool { return s.isOneKey && s.key == k.Name })
		if isReported && len(d.Recordings) > 0 {
			continue
		}
		severity := severityOf(d.hasLoadOf(k))
		isBusy := k.Share >= hotShare || k.Rate >= evidence.MinCalls
		if k.Counter >= minHotCounter || isBusy && severity == notReproduced {
			names[severity], tools[severity] = append(names[severity], o.keyName(k.Name)), k.Tool
		}
	}
	for _, severity := range slices.Sorted(maps.Keys(names)) {
		o.add(rule.HotKey, severity, "%s shows high counts for %s: %s",
			tools[severity], text.Plural(len(names[severity]), "key"), evidence.AbbreviateList(names[severity]))
	}
}

// hasLoadOf reports whether the scenario gives k the load that it has on the real cluster.
func (d *Draft) hasLoadOf(k evidence.HotKey) bool {
	owner := d.Owners()[slots.Of(k.Name)]
	if d.IsLoadGuessed() || owner == slots.None {
		return false
	}
	n := d.Primaries()[owner]
	// An LFU counter shows no rate, so its key gets only load that the other primaries lack.
	isListed := slices.ContainsFunc(d.Workloads, func(w Workload) bool {
		return slices.Contains(w.Keys, d.names.standIns[k.Name])
	})
	if d.IsRecorded(n) {
		return isListed || d.HasSufficientRecording()
	}
	return isListed || k.Counter == 0 && n.Load != nil
}

// peaks describes the highest peak in a recording that keeps its node busy, unless the scenario has bursts.
func (d *Draft) peaks(o *observations) {
	const minRatio, busy = 1.3, 0.5
	var worst *evidence.Recording
	most := busy
	for _, t := range d.Recordings {
		if t.Node != nil && t.PeakRatio() >= minRatio && t.PeakRatio()*t.Node.CPU() > most {
			worst, most = t, t.PeakRatio()*t.Node.CPU()
		}
	}
	if worst != nil && !slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.Burst > 0 }) {
		o.add(rule.Burst, notReproduced,
			"%s briefly executes at least %s times its average number of commands, which alone takes %s of its CPU",
			d.Label(worst.Node), text.Digits(worst.PeakRatio(), 2), text.Percent(worst.Node.CPU()))
	}
}

// worstNode returns the node with the largest value of an INFO field, and that value. The
// value is 0 if no source shows the field.
func (d *Draft) worstNode(field string) (*evidence.Node, float64) {
	return d.worstSample(func(s *evidence.Sample) float64 { return s.Numbers[field] })
}

// worstSample returns the node whose latest sample has the largest value, and that value.
func (d *Draft) worstSample(of func(*evidence.Sample) float64) (*evidence.Node, float64) {
	value := func(n *evidence.Node) float64 { return of(n.Latest()) }
	n := slices.MaxFunc(d.Nodes, func(a, b *evidence.Node) int { return cmp.Compare(value(a), value(b)) })
	return n, value(n)
}

// formatFrequency formats a rate per second, or its inverse if it is below one.
func formatFrequency(rate float64) string {
	if rate < 1 {
		return "once every " + text.Span(1/rate)
	}
	return text.Digits(rate, 3) + " times per second"
}
