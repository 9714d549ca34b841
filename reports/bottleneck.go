package reports

import (
	"fmt"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// describeCause explains the strategy's bottleneck in one sentence. It returns "" if
// there is no bottleneck.
func describeCause(s *result.Strategy) string { return inProductTerms(s, describeBottleneck(s)) }

// describeBottleneck is like describeCause, but always uses Redis terms, even for a data
// grid.
func describeBottleneck(s *result.Strategy) string {
	b := &s.Diagnosis.Bottleneck
	share := text.Percent
	cpu := fmt.Sprintf("%s is at %s CPU", text.Capitalize(b.Node), share(b.Utilization))
	if b.ToS > 0 && b.Varies {
		cpu += fmt.Sprintf(" for more than %s (the timing varies by seed)", text.Micros.Short((b.ToS-b.FromS)*1e6))
	} else if b.ToS > 0 {
		cpu += fmt.Sprintf(" from %s to %s", text.Micros.Short(b.FromS*1e6), text.Micros.Short(b.ToS*1e6))
	}
	if b.OtherNodes > 0 && b.Kind != result.ByAllNodes {
		cpu += ", along with " + text.Plural(float64(b.OtherNodes), "other primary")
	}
	onKey := "" // clause that names the key of a slow command
	if b.Key != "" {
		onKey = " on " + b.Key
	}
	period := "" // for a burst, a clause saying that the shares cover the whole run
	if b.ToS > 0 {
		period = " over the whole run"
	}
	switch b.Kind {
	case "":
		return ""
	case result.ByKey:
		in := ""
		if b.Slot >= 0 {
			in = fmt.Sprintf(" (slot %d)", b.Slot)
		}
		return fmt.Sprintf("%s: %s of its commands%s are for one key, %s%s.", cpu, share(b.CommandShare), period, b.Key, in)
	case result.BySlot:
		if b.CPUShare > 0 {
			return fmt.Sprintf("%s: slot %d uses %s CPU%s with %s of the commands%s.", cpu, b.Slot, share(b.CPUShare), period,
				share(b.CommandShare), strings.Replace(onKey, " on", ", mostly on", 1))
		}
		return fmt.Sprintf("%s: %s of its commands%s are for slot %d (%s).", cpu, share(b.CommandShare), period, b.Slot,
			text.Plural(float64(b.Keys), "key"))
	case result.ByCommand:
		return fmt.Sprintf("%s: %s uses %s CPU%s and takes up to %s per call%s.", cpu, b.Command, share(b.CPUShare), period,
			text.Micros.Number(b.LongestUs), onKey)
	case result.ByBurst:
		return fmt.Sprintf("%s, during a burst from workload %s.", cpu, b.Workload)
	case result.ByBackground:
		return fmt.Sprintf("%s: %s of that is spent on %s.", cpu, share(b.CPUShare), b.Command)
	case result.ByAllNodes:
		return cpu + ", and all other primaries are saturated too: add primaries or send fewer commands."
	case result.ByNode:
		return cpu + "."
	case result.ByBlocking, result.ByFork, result.ByDisk:
		return text.Capitalize(describeBlocking(s)) + onKey + ", which delays all other commands."
	case result.ByProxy:
		if s.Proxy.UtilizationMean < 0.8*s.Proxy.UtilizationMax {
			return fmt.Sprintf("The busiest proxy worker is at %s CPU, while the average is %s: spread connections more evenly.",
				share(b.Utilization), share(s.Proxy.UtilizationMean))
		}
		return fmt.Sprintf("The proxy workers are at %s CPU: add proxy pods.", share(b.Utilization))
	case result.ByClient:
		if b.Text == "" {
			return fmt.Sprintf("The clients are at %s CPU: add client processes.", share(b.Utilization))
		}
	}
	if b.OtherNodes > 0 {
		return fmt.Sprintf("%s. This also affects %s.", text.Capitalize(describeResource(b)),
			text.Plural(float64(b.OtherNodes), "other node"))
	}
	return text.Capitalize(describeResource(b)) + "."
}

// describeBlocking says which activity blocks which nodes, and for how long.
func describeBlocking(s *result.Strategy) string {
	b, primaries := &s.Diagnosis.Bottleneck, 0
	for _, n := range s.Nodes {
		if n.Role == "primary" {
			primaries++
		}
	}
	nodes, activity := b.Node, b.Command
	switch {
	case b.OtherNodes > 0 && b.OtherNodes == primaries-1:
		nodes = "each primary"
	case b.OtherNodes > 0:
		nodes = fmt.Sprintf("%d of %d primaries", b.OtherNodes+1, primaries)
	}
	switch b.Kind {
	case result.ByFork:
		activity = "forking for a snapshot"
	case result.ByDisk:
		activity = "waiting for the disk"
	}
	return fmt.Sprintf("%s blocks %s for up to %s", activity, nodes, text.Micros.Number(b.LongestUs))
}

// faultLabels maps each kind of fault event to a description of its effect.
var faultLabels = map[string]string{"kill": "killed", "host-crash": "host crashed", "pause": "paused",
	"partition":     "partitioned",
	"link-degraded": "link degraded", "replication-cut": "replication link cut", "block": "blocked", "fork": "blocked by a fork"}

// describeFault describes an injected fault, such as "a fault was injected at 20.00 s
// (primary 0: killed)".
func describeFault(b *result.Bottleneck) string {
	msg := fmt.Sprintf("a fault was injected at %.2f s", b.FromS)
	if b.Varies {
		msg += " in the first run"
	}
	if b.Node != "" {
		return msg + " (" + b.Node + ": " + faultLabels[b.Command] + ")"
	}
	return msg + " (" + faultLabels[b.Command] + ")"
}

// describeResource names the saturated resource. It handles the bottlenecks that need no
// further explanation.
func describeResource(b *result.Bottleneck) string {
	use := text.Percent(b.Utilization)
	switch b.Kind {
	case result.ByCores:
		return fmt.Sprintf("the cores that %s shares with other nodes on its host are %s utilized", b.Node, use)
	case result.ByNetwork:
		return fmt.Sprintf("the network interface of %s is %s utilized", b.Node, use)
	case result.ByClient:
		if b.Text == "" {
			return fmt.Sprintf("the clients are at %s CPU", use)
		}
	case result.ByConnections:
		return use + " of operations wait for a pooled connection"
	case result.ByProxy:
		return "the busiest proxy worker is at " + use + " CPU"
	case result.ByDatabase:
		return fmt.Sprintf("the backing database peaks at %s utilization", use)
	case result.ByAllNodes:
		return "all primaries are at " + use + " CPU"
	case result.ByNode:
		return fmt.Sprintf("%s is at %s CPU", b.Node, use)
	case result.ByFault:
		if b.Text == "" {
			return describeFault(b)
		}
	}
	return b.Text
}

// remainingBottleneck describes the bottleneck of s in relation to that of its
// reference: either it is unchanged, or a new one has taken its place.
func remainingBottleneck(s, ref *result.Strategy) string {
	b, was := &s.Diagnosis.Bottleneck, &ref.Diagnosis.Bottleneck
	for _, m := range s.Migrations {
		if m.SeedsCompleted < m.Seeds {
			return "the slot migration did not finish"
		}
	}
	still := " is still on one primary"
	if len(s.Migrations) > 0 && b.Node != was.Node {
		still += ", now " + b.Node
	}
	if was.Kind == result.ByBurst && b.Workload == was.Workload {
		return fmt.Sprintf("the burst from %s still saturates a node", b.Workload)
	}
	slot := fmt.Sprintf("slot %d", b.Slot)
	switch b.Kind {
	case "":
		return "latency keeps growing, although no resource is more than 90% utilized"
	case result.ByKey, result.BySlot:
		switch {
		case b.Key != "" && b.Key == was.Key:
			return b.Key + still
		case b.Slot >= 0 && b.Slot == was.Slot:
			return slot + still
		case b.Kind == result.BySlot:
			return fmt.Sprintf("the next bottleneck is %s, on %s", slot, b.Node)
		}
		return fmt.Sprintf("the next bottleneck is %s, on %s", b.Key, b.Node)
	case result.ByBurst:
		return fmt.Sprintf("a burst from %s saturates %s", b.Workload, b.Node)
	case result.ByCommand, result.ByBackground:
		return fmt.Sprintf("%s uses %s of the CPU on %s", b.Command, text.Percent(b.CPUShare), b.Node)
	case result.ByBlocking, result.ByFork, result.ByDisk:
		return describeBlocking(s)
	}
	return describeResource(b)
}

// tradeOffs lists the strategy's trade-offs. It returns "" if there are none.
func tradeOffs(s *result.Strategy) string {
	var items []string
	for _, c := range s.Diagnosis.TradeOffs {
		items = append(items, formatTradeOff(c))
	}
	return strings.Join(items, ", ")
}

func formatTradeOff(c result.TradeOff) string {
	n, number := c.Value, text.Count.Short(c.Value)
	switch c.Kind {
	case result.Machines:
		if n < 0 {
			return text.Plural(-n, "fewer machine")
		}
		return "+" + text.Plural(n, "machine")
	case result.Proxies:
		if n == 1 {
			return "1 proxy"
		}
		return number + " proxies"
	case result.IOThreads:
		return "+" + text.Plural(n, "I/O thread") + " per node"
	case result.ClientProcesses:
		return "+" + number + " client processes"
	case result.CommandsPerOperation:
		return text.Plural(n, "command") + " per operation"
	case result.CommandsPerRead:
		return text.Plural(n, "command") + " per read"
	case result.CommandsPerWrite:
		return text.Plural(n, "command") + " per write"
	case result.StoredKeys:
		return number + "x keys"
	case result.Memory:
		return number + "x memory"
	case result.LocalCache:
		return text.Bytes.Short(n) + " local cache"
	case result.Invalidations:
		return text.PerSecond.Short(n) + " invalidations"
	case result.DatabaseReads:
		return text.PerSecond.Short(n) + " database reads"
	case result.EvictedKeys:
		return text.PerSecond.Short(n) + " evictions"
	case result.StaleReads:
		return fmt.Sprintf("%s stale reads (%s old)", text.Percent(n), text.Micros.Short(c.AgeUs))
	case result.BufferedWrites:
		return "writes buffered for " + text.Micros.Short(n)
	case result.LostDurability:
		return "weaker durability"
	case result.LostAtomicity:
		return "weaker atomicity"
	case result.EngineeringWork:
		return "engineering work"
	case result.CrossSlotErrors:
		return text.Plural(n, "CROSSSLOT error")
	}
	return text.Plural(n, "lost write")
}
