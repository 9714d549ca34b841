package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

// describeTradeOffs lists the trade-offs, followed by the conditions. It returns "" if there are none.
func describeTradeOffs(tradeOffs []result.TradeOff, conditions []string) string {
	all := slices.Clone(conditions)
	if len(tradeOffs) > 0 {
		all = slices.Insert(all, 0, ListTradeOffs(tradeOffs))
	}
	return strings.Join(all, "; ")
}

// tradeOffMetrics has the metric of each trade-off that a column of the strategy table can show as well.
var tradeOffMetrics = map[result.TradeOffKind]metric.ID{
	result.WritesLost:         metric.LostWrites,
	result.DatabaseReads:      metric.OriginRate,
	result.DroppedJobs:        metric.QueueDropped,
	result.EvictedKeys:        metric.EvictedKeys,
	result.LostMessages:       metric.PubSubLossRate,
	result.RepeatedIncrements: metric.CounterRepeated,
}

// tradeOffCell describes the trade-offs of s, except for those that the other columns or its problem already state.
func tradeOffCell(s, base *result.Strategy, others []column, conditions []string) string {
	// Its recovery time shows that s is a failure test, and such a test has its own duration.
	addsFault := s.Accounting.Fault != nil && base.Accounting.Fault == nil
	isStated := func(t result.TradeOff) bool {
		switch t.Kind {
		case result.LessData:
			return t.IsCondition()
		case result.EventChanged, result.WindowChanged:
			return addsFault
		case result.CrossSlotErrors: // The column of errors names their most frequent kind.
			return slices.Index(errorKinds(s.Errors), "CROSSSLOT") == 0
		case result.FailingWork: // The problem of a server explains a wait, and does not say which workload fails.
			p, workload := s.Problem(), result.Ref{Kind: result.WorkloadRef, Name: t.Subject}
			return s.SLO.Verdict == result.Fail && p != nil && p.Area == result.Clients &&
				slices.Contains(p.Subjects, workload)
		}
		id, ok := tradeOffMetrics[t.Kind]
		return ok && slices.ContainsFunc(others, func(c column) bool { return c.metric == id })
	}
	tradeOffs := slices.DeleteFunc(slices.Concat(s.OtherQuestion, s.TradeOffs), isStated)
	const maxRepeated = 70 // characters
	if full := describeTradeOffs(nil, conditionsOf(s)); len(tradeOffs) == 0 && len(full) <= maxRepeated {
		return full // A reference alone would only say that there is a catch.
	}
	return describeTradeOffs(tradeOffs, conditions)
}

// ListTradeOffs returns the trade-offs as phrases separated by commas.
func ListTradeOffs(all []result.TradeOff) string {
	var items []string
	for _, c := range all {
		items = append(items, formatTradeOff(c))
	}
	return strings.Join(items, ", ")
}

// hardwareNames says what the settings in [result.Hardware] are amounts of.
var hardwareNames = map[string]string{
	"client.cores":             "cores per client",
	"cluster.cores":            "cores per machine",
	"network.client_bandwidth": "bandwidth per client",
	"network.node_bandwidth":   "bandwidth per node",
	"node.costs.speed":         "CPU speed",
	"node.cpu_limit":           "CPU per node",
	"node.fsync_latency":       "disk speed",
	"node.maxmemory":           "memory per node",
	"node.memory_limit":        "container memory",
	"origin.concurrency":       "database capacity",
	"proxy.bandwidth":          "bandwidth per proxy",
	"proxy.cores":              "cores per proxy",
}

func formatTradeOff(c result.TradeOff) string {
	n, number := c.Value, text.Count.Short(c.Value)
	switch c.Kind {
	case result.Machines:
		if n < 0 {
			return text.Plural(-n, "fewer machine")
		}
		return "+" + text.Plural(n, "machine")
	case result.Nodes:
		return "memory and CPU for " + text.Plural(n, "more node")
	case result.Proxies:
		if n == 1 {
			return "1 proxy"
		}
		return number + " proxies"
	case result.IOThreads:
		return "+" + text.Plural(n, "I/O thread") + " per node"
	case result.ClientProcesses:
		return "+" + text.Plural(n, "client process")
	case result.CommandsPerOperation:
		return text.Plural(n, "command") + " per operation"
	case result.CommandsPerRead:
		return text.Plural(n, "command") + " per read"
	case result.CommandsPerWrite:
		return text.Plural(n, "command") + " per write"
	case result.StoredKeys:
		return number + " times as many keys"
	case result.Memory:
		return number + "x memory per node"
	case result.LocalCache:
		return text.Bytes.Short(n) + " local cache"
	case result.Invalidations:
		return text.PerSecond.Short(n) + " invalidations"
	case result.DatabaseReads:
		return text.PerSecond.Short(n) + " database reads"
	case result.EvictedKeys:
		return text.PerSecond.Short(n) + " evictions"
	case result.StaleReads:
		reads := "stale reads"
		if c.Subject != "" {
			reads += " in " + c.Subject
		}
		return fmt.Sprintf("%s %s (%s old)", text.Percent(n), reads, text.Micros.Short(c.AgeUs))
	case result.BufferedWrites:
		return "a client crash loses up to " + text.Micros.Short(n) + " of writes"
	case result.LostDurability:
		return "weaker durability"
	case result.CrossSlotErrors:
		return text.Plural(n, "CROSSSLOT error")
	case result.WritesLost:
		return text.Plural(text.Whole(n), "lost write")
	case result.RepeatedIncrements:
		return text.Plural(text.Whole(n), "repeated increment")
	case result.SplitKeys:
		return "no atomicity across the parts of a key"
	case result.DroppedTag:
		return "drops the hash tag {" + text.AsWritten(c.Subject) + "}"
	case result.RenamedKeys:
		return "renamed keys"
	case result.OtherVersion:
		return "another server version"
	case result.FewerReplicas:
		return text.Plural(n, "fewer replica") + " per primary"
	case result.LessHardware:
		return text.Percent(1-n) + " of the " + cmp.Or(hardwareNames[c.Subject], c.Subject)
	case result.MoreHardware:
		name := cmp.Or(hardwareNames[c.Subject], c.Subject)
		if n == 0 {
			return "unlimited " + name
		}
		return number + "x " + name
	}
	return formatLimitation(c)
}

// formatLimitation formats a trade-off that limits what the strategy's measurements show.
func formatLimitation(c result.TradeOff) string {
	share := text.Percent(c.Value)
	switch c.Kind {
	case result.LessWork, result.LessData:
		if c.IsCondition() {
			return "only if callers of " + c.Subject + " need just " + text.Plural(c.Needs, c.Unit)
		}
		if c.Value > 0.99 {
			share = "over 99%"
		}
		if c.Kind == result.LessData {
			return share + " less data per request in " + c.Subject
		}
		return "does " + share + " less work in " + c.Subject
	case result.MoreMisses:
		return share + " more of the requests in " + c.Subject + " miss their key"
	case result.WorkloadOff:
		return "turns off the workload " + c.Subject
	case result.RateLimited:
		if c.AtPeak {
			return share + " of " + c.Subject + " refused" + AtPeak
		}
		return share + " of " + c.Subject + " refused"
	case result.RefusedWork:
		return "refuses " + share + " of " + c.Subject + " in the client"
	case result.FailingWork:
		return share + " errors in " + c.Subject
	case result.DroppedJobs:
		return "drops " + text.Plural(c.Value, "job") + " of " + c.Subject
	case result.LostMessages:
		return share + " of messages lost"
	case result.OtherLoad:
		if c.Subject == "" {
			return text.Factor(c.Value) + " the offered load"
		} else if c.Value == 1 {
			return "changes the traffic pattern of " + c.Subject
		}
		return text.Factor(c.Value) + " the rate of " + c.Subject
	case result.OtherPurpose:
		return "changes the purpose of " + c.Subject
	case result.OtherAssumption:
		return "changes an assumption of the model (" + c.Subject + ")"
	case result.EventOff:
		return "turns off the event " + c.Subject
	case result.EventChanged:
		return "changes the event " + c.Subject
	}
	return "changes the duration or warm-up"
}
