package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// describeCause explains the strategy's leading cause in one sentence. It returns "" if there
// is none or it is unknown.
func describeCause(s *result.Strategy) string {
	if all := s.Diagnosis.Causes; len(all) > 0 && all[0].Kind != result.CauseUnknown {
		return sentence(s, causeClause(s, &all[0])+hostEvidence(s, &all[0]))
	}
	return ""
}

// sentence turns a clause about s into a sentence.
func sentence(s *result.Strategy, clause string) string {
	return inProductTerms(s, text.Capitalize(clause)) + "."
}

// causeLabels gives a short name for each cause.
var causeLabels = map[result.CauseKind]string{
	result.CauseLoad: "too much load", result.CauseImbalance: "uneven load", result.CauseHotKey: "a hot key",
	result.CauseHotSlot: "a hot slot", result.CauseSlowCommand: "a slow command", result.CauseBigValues: "big values",
	result.CauseBurst: "a burst", result.CauseFanOut: "pub/sub fan-out", result.CauseMonitor: "MONITOR",
	result.CauseSplitBatches: "split batches", result.CauseStaleReads: "stale reads", result.CauseLostMessages: "lost messages",
	result.CauseCrossSlot: "keys in different slots", result.CauseConnectionStorm: "a connection storm",
	result.CauseTLSHandshakes: "TLS handshakes", result.CauseTopologyQueries: "topology queries",
	result.CauseRetryStorm: "a retry storm", result.CauseStaleSlotMap: "a stale slot map",
	result.CausePoolExhausted: "an exhausted connection pool", result.CauseMaxClients: "maxclients",
	result.CauseClientCPU: "client CPU", result.CauseClientBacklog: "a write backlog in the clients",
	result.CauseSlowReader: "full output buffers", result.CauseSlowSubscriber: "slow subscribers",
	result.CauseQueueBacklog: "a queue backlog", result.CauseShortTimeout: "a timeout that is too short",
	result.CauseExpiration: "expiration", result.CauseEviction: "eviction", result.CauseRehashing: "rehashing",
	result.CauseReplication: "replication", result.CauseResyncLoop: "a resync loop", result.CauseClusterBus: "the cluster bus",
	result.CauseMigration: "slot migration", result.CauseFork: "forking", result.CauseFsync: "the disk",
	result.CauseLoading: "a node loading its data", result.CauseStall: "a stall", result.CauseCPUThrottling: "CPU throttling",
	result.CauseCoreContention: "too few cores", result.CauseBandwidth: "bandwidth",
	result.CauseBandwidthCredits: "exhausted bandwidth credits", result.CauseSlowNetwork: "a slow network",
	result.CauseCrossZone:   "traffic between zones",
	result.CauseOutOfMemory: "maxmemory", result.CauseProxy: "the proxy", result.CauseDatabase: "the database",
	result.CauseNodeDown: "a node that is down", result.CausePartition: "a network partition",
	result.CauseNoQuorum: "a missing quorum", result.CauseNoReplica: "a missing replica",
	result.CauseFailoverBlocked: "a blocked failover", result.CauseFalseFailover: "a false failover",
	result.CauseWritePause: "a failover pause", result.CauseSlotUnassigned: "unassigned slots",
	result.CauseTooFewReplicas: "too few replicas", result.CauseReplicationLag: "replication lag",
	result.CauseSplitBrain: "a split brain", result.CauseNotPersisted: "writes that were not persisted",
	result.CauseEmptyRestart: "an empty restart", result.CauseServerSlow: "a slow node", result.CauseUnknown: "an unknown cause",
}

// workLabels describes each kind of main thread work.
var workLabels = map[result.Work]string{
	result.WorkCommands: "commands", result.WorkSockets: "socket I/O", result.WorkConnections: "setting up new connections",
	result.WorkHandshakes: "TLS handshakes for new connections", result.WorkTopology: "topology queries",
	result.WorkFanOut: "delivering published messages", result.WorkMonitor: "feeding MONITOR clients",
	result.WorkCron: "rehashing and periodic tasks", result.WorkExpiration: "deleting expired keys",
	result.WorkEviction: "evicting keys", result.WorkReplication: "replication", result.WorkClusterBus: "cluster bus traffic",
	result.WorkMigration: "migrating slots", result.WorkFsync: "writing and syncing the append-only file",
	result.WorkFork: "forking for a snapshot", result.WorkLoading: "loading its data", result.WorkStall: "a stall",
	result.WorkThrottled: "throttling by the CPU limit", result.WorkCoreWait: "waiting for a core", result.WorkFlush: "FLUSHALL",
}

// describeWork names a kind of work, given the command or event that goes with it.
func describeWork(s *result.Strategy, work result.Work, name string) string {
	switch {
	case name == "":
		return workLabels[work]
	case work == result.WorkTopology:
		return name + " queries from the clients"
	case work == result.WorkFlush:
		return "FLUSHALL (event " + name + ")"
	case work == result.WorkStall:
		i := slices.IndexFunc(s.Accounting.Events, func(e result.EventRecord) bool { return e.Event == name })
		what := "a stall"
		if i >= 0 {
			what = cmp.Or(map[string]string{"slow-command": "a slow command", "fork": "a fork"}[s.Accounting.Events[i].Trigger.Action], what)
		}
		return what + " (event " + name + ")"
	}
	return name
}

// causeClause explains c, with its evidence.
func causeClause(s *result.Strategy, c *result.Cause) string {
	switch {
	case c.Blocking && c.Kind == result.CauseBurst:
		return blockingClause(s, c)
	case c.Blocking:
		return blockingClause(s, c) + ", which delays all other commands"
	case c.Work == result.WorkThrottled:
		return fmt.Sprintf("%s uses up its CPU limit%s and is throttled for %s of the time", c.Node, during(c), text.Percent(c.CPUShare*c.Utilization))
	case c.Work == result.WorkCoreWait:
		return fmt.Sprintf("%s competes with other threads for too few cores%s and waits for %s of the time", c.Node, during(c),
			text.Percent(c.CPUShare*c.Utilization))
	case isMainThread(c):
		return cpuClause(s, c) + reasonForCPU(s, c)
	}
	return cmp.Or(resourceClause(s, c), availabilityClause(s, c), c.Text, "the cause is "+causeLabels[c.Kind])
}

// isMainThread reports whether c explains why a main thread is busy.
func isMainThread(c *result.Cause) bool {
	switch c.Kind {
	case result.CauseLoad, result.CauseImbalance, result.CauseHotKey, result.CauseHotSlot, result.CauseBurst:
		return !c.Blocking
	case result.CauseBandwidth, result.CauseBandwidthCredits, result.CauseDatabase:
		return false
	}
	return c.Work != "" && !c.Blocking
}

// cpuClause says which nodes are busy, and when.
func cpuClause(s *result.Strategy, c *result.Cause) string {
	msg := fmt.Sprintf("%s is at %s CPU%s", c.Node, text.Percent(c.Utilization), during(c))
	if c.Work == result.WorkStall || c.Work == result.WorkFsync {
		msg = fmt.Sprintf("%s is %s busy%s", c.Node, text.Percent(c.Utilization), during(c))
	}
	switch {
	case c.OtherNodes > 0 && slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.ID == c.Node && n.Role == "replica" }):
		return msg + ", along with " + text.Plural(float64(c.OtherNodes), "other replica")
	case c.OtherNodes > 1 && c.OtherNodes == s.Accounting.Profile.Peers-1:
		return msg + ", along with all other primaries"
	case c.OtherNodes > 0:
		return msg + ", along with " + text.Plural(float64(c.OtherNodes), "other primary")
	}
	return msg
}

// during says when the resource of c is saturated. It returns "" for the whole run.
func during(c *result.Cause) string {
	from, to := formatSeconds(c.Period.FromS), formatSeconds(c.Period.ToS)
	switch {
	case c.Episodes == 0:
		return ""
	case c.Episodes > 1:
		return fmt.Sprintf(" in %d episodes between %s and %s", c.Episodes, from, to)
	case c.Period.Ongoing:
		return " from " + from + " until the end of the run"
	}
	return " from " + from + " to " + to
}

func formatSeconds(s float64) string { return text.Micros.Short(s * 1e6) }

// reasonForCPU continues cpuClause with what the node is busy with.
func reasonForCPU(s *result.Strategy, c *result.Cause) string {
	if c.Kind == result.CauseBurst {
		return ", during " + describeBurst(c)
	}
	return ": " + cpuReason(s, c)
}

func describeBurst(c *result.Cause) string {
	if c.Workload == "" {
		return "a burst of commands"
	}
	return "a burst from workload " + c.Workload
}

// cpuReason says what a busy node spends its time on.
func cpuReason(s *result.Strategy, c *result.Cause) string {
	commands, cpu := text.Percent(c.CommandShare), text.Percent(c.CPUShare)
	if c.Text != "" && (c.Kind == result.CauseLoad || c.Kind == result.CauseImbalance) {
		return "the load is multiplied by operations whose keys are in different slots, as " + c.Text
	}
	switch c.Kind {
	case result.CauseHotKey:
		if c.Slot < 0 {
			return fmt.Sprintf("%s of its commands are for one key, %s", commands, c.Key)
		}
		return fmt.Sprintf("%s of its commands are for one key, %s (slot %d)", commands, c.Key, c.Slot) + unlessProportional(c)
	case result.CauseHotSlot:
		keys := text.Plural(float64(c.Keys), "key")
		if c.HashTag != "" {
			keys += " with the hash tag {" + c.HashTag + "}"
		}
		return fmt.Sprintf("%s of its commands are for slot %d (%s)", commands, c.Slot, keys) + unlessProportional(c)
	case result.CauseBurst:
		return "the load comes from " + describeBurst(c)
	case result.CauseLoad:
		const large = 4000 // bytes
		if bytes := float64(s.Cost.BytesPerOp); bytes >= large {
			return "the load is spread evenly, but each operation transfers " + text.Bytes.Short(bytes) + mostlyOn(s)
		}
		return "the load is ordinary traffic, with no hot key or slow command" + mostlyOn(s)
	case result.CauseImbalance:
		return "it gets more of the load than other nodes, but no key or slot dominates" + mostlyOn(s)
	case result.CauseSlowCommand:
		return fmt.Sprintf("%s takes %s of that, with up to %s per call%s", c.Command, cpu, text.Micros.Number(c.LongestUs), onKey(s, c))
	case result.CauseBigValues:
		return fmt.Sprintf("%s takes %s of that, with big values of %s per call%s", c.Command, cpu, text.Bytes.Short(c.Bytes), onKey(s, c))
	case result.CauseFanOut:
		if c.Work == result.WorkClusterBus {
			return cpu + " of that is spent on the cluster bus, which copies every PUBLISH to every node"
		}
	case result.CauseConnectionStorm:
		return cpu + " of that is spent on handshakes for new connections (a connection storm)"
	}
	work := describeWork(s, c.Work, c.Command) + onKey(s, c)
	const long = 50_000 // µs
	switch {
	case c.LongestUs >= long && c.Episodes > 0 && c.CPUShare < minNotableShare:
		return fmt.Sprintf("%s blocks it for up to %s, and it then works off the backlog", work, text.Micros.Number(c.LongestUs))
	case c.LongestUs >= long && c.Work != result.WorkStall:
		return fmt.Sprintf("%s of that is spent on %s, which blocks it for up to %s at a time", cpu, work, text.Micros.Number(c.LongestUs))
	}
	return cpu + " of that is spent on " + work
}

// unlessProportional points out if the commands for a key or slot are unusually expensive.
func unlessProportional(c *result.Cause) string {
	if c.CPUShare < 2*c.CommandShare {
		return ""
	}
	return ", but they take " + text.Percent(c.CPUShare) + " of its time"
}

// mostlyOn names the work that takes most of the profiled node's time, if any does.
func mostlyOn(s *result.Strategy) string {
	if all := s.Diagnosis.CPU; len(all) > 0 && all[0].Share > minNotableShare && all[0].Work == result.WorkSockets {
		return fmt.Sprintf(" (%s of the time goes to socket I/O)", text.Percent(all[0].Share))
	}
	return ""
}

// onKey names the key that c involves, if any, and points out if it is big.
func onKey(s *result.Strategy, c *result.Cause) string {
	switch {
	case c.Key == "":
		return ""
	case c.Work == result.WorkFanOut:
		return " on the hot channel " + c.Key
	case c.Bytes >= 1e6, slices.ContainsFunc(s.Findings, func(f result.Finding) bool { return f.Rule == "big-key" && f.Subject == "key "+c.Key }):
		return " on the big key " + c.Key
	}
	return " on " + c.Key
}

// blockingClause says which work blocks which nodes, and for how long.
func blockingClause(s *result.Strategy, c *result.Cause) string {
	if c.Kind == result.CauseBurst {
		return fmt.Sprintf("requests queue on %s during %s, although the node is at only %s CPU on average", c.Node,
			strings.Replace(describeBurst(c), "a burst", "brief bursts", 1), text.Percent(c.Utilization))
	}
	nodes, primaries := c.Node, s.Accounting.Profile.Peers
	switch {
	case c.OtherNodes > 0 && c.OtherNodes == primaries-1:
		nodes = "each primary"
	case c.OtherNodes > 0:
		nodes = text.Plural(float64(c.OtherNodes+1), "node")
	}
	work := describeWork(s, c.Work, c.Command)
	switch {
	case c.Kind == result.CauseBigValues && c.Bytes > 0:
		work += " of big values (" + text.Bytes.Short(c.Bytes) + ")"
	case c.Kind == result.CauseBigValues:
		work = "sending big values"
	case c.Work == result.WorkCommands && c.Command == "":
		work = "a command"
	case c.Work == result.WorkCron:
		work = "periodic work such as rehashing"
	case c.Work == result.WorkFsync:
		work = "waiting for the disk (fsync)"
	case c.Work == result.WorkTopology:
		work = "answering " + work
	case c.Work == result.WorkHandshakes:
		work = "performing " + work
	}
	return fmt.Sprintf("%s blocks %s for up to %s%s", work, nodes, text.Micros.Number(c.LongestUs), onKey(s, c))
}

// resourceClause explains a cause that lies in a resource other than a main thread. It returns
// "" for any other cause.
func resourceClause(s *result.Strategy, c *result.Cause) string {
	use := text.Percent(c.Utilization)
	switch c.Kind {
	case result.CauseBandwidth, result.CauseBandwidthCredits:
		return bandwidthClause(s, c)
	case result.CauseCoreContention:
		return fmt.Sprintf("the cores of the machine that runs %s are %s utilized, so its threads wait for a core", c.Node, use)
	case result.CauseCPUThrottling:
		return fmt.Sprintf("%s uses %s of its CPU limit and is throttled", c.Node, use)
	case result.CauseRetryStorm:
		return fmt.Sprintf("a retry storm keeps %s overloaded%s: %s of the commands are retries", cmp.Or(c.Node, "the cluster"), during(c),
			text.Percent(c.CommandShare))
	case result.CauseSlowReader:
		return "clients read their replies too slowly: " + cmp.Or(c.Text, c.Node+" closes their connections")
	case result.CauseStaleReads:
		return fmt.Sprintf("%s of reads return stale data from a replica or local cache, %s old on average",
			text.Percent(s.Cost.StaleRate), text.Micros.Short(s.Cost.StaleAge))
	case result.CauseClientCPU:
		if c.Utilization < 0.9 {
			return "the slowest operations wait for a busy client process, although the clients are at only " + use + " CPU on average"
		}
		return "the clients are at " + use + " CPU"
	case result.CauseCrossZone:
		return "nothing is saturated, but " + text.Percent(c.CommandShare) + " of the clients' traffic crosses availability zones, which adds latency"
	case result.CauseProxy:
		if s.Proxy.UtilizationMean < 0.8*s.Proxy.UtilizationMax {
			return fmt.Sprintf("the busiest proxy worker is at %s CPU, while the average is %s: connections are spread unevenly",
				use, text.Percent(s.Proxy.UtilizationMean))
		}
		return "the proxy workers are at " + use + " CPU"
	case result.CauseDatabase:
		return databaseClause(c)
	case result.CausePoolExhausted:
		if s.Client.PoolWaits < 0.01 && s.IsClosedLoop() && s.Errors.Kinds["POOL"] == 0 {
			return "the connection pool is exhausted, so the application's workers block for up to " + formatLatency(s.Latency.Max)
		} else if s.Client.PoolWaits < 0.01 && s.Errors.Rate > 0 {
			return "the connection pool is exhausted, so operations time out waiting for a connection"
		}
		return "the connection pool is exhausted: " + text.Percent(s.Client.PoolWaits) + " of operations wait for a connection"
	case result.CauseOutOfMemory:
		return cmp.Or(c.Text, c.Node+" reached maxmemory and rejects writes") + alsoAffects(c)
	case result.CauseSlowNetwork:
		return "added latency or packet loss on the links of " + cmp.Or(c.Node, "the nodes") + " slows operations down"
	case result.CauseShortTimeout:
		if s.Latency.P90 == 0 {
			return "nothing is saturated, but no reply arrives within the timeout"
		}
		return fmt.Sprintf("nothing is saturated, but the timeout is too short for the usual latency (P90 %s)", formatLatency(s.Latency.P90))
	case result.CauseCrossSlot:
		if i := slices.IndexFunc(s.Workloads, func(w result.Workload) bool { return w.Errors.Kinds["CROSSSLOT"] > 0 }); i >= 0 {
			return "multi-key commands in " + s.Workloads[i].Name + " use keys in different slots, which a cluster rejects"
		}
		return "multi-key commands use keys in different slots, which a cluster rejects"
	case result.CauseMigration:
		return migrationClause(s)
	case result.CauseUnknown:
		return unknownClause(s)
	}
	return ""
}

// databaseClause says when and why cache misses saturate the database.
func databaseClause(c *result.Cause) string {
	msg := "cache misses saturate the backing database" + during(c)
	if c.Utilization < 0.9 {
		msg = "cache misses wait for the backing database"
	}
	msg += map[result.Work]string{result.WorkExpiration: ", as cached keys expire", result.WorkEviction: ", as cached keys are evicted"}[c.Work]
	if c.Episodes > 0 || c.Work == result.WorkExpiration && c.Utilization >= 0.9 {
		msg += " (a cache stampede)"
	}
	return msg
}

func alsoAffects(c *result.Cause) string {
	if c.OtherNodes == 0 {
		return ""
	}
	return " (the same goes for " + text.Plural(float64(c.OtherNodes), "other node") + ")"
}

// bandwidthClause says which network interface is saturated, and by what.
func bandwidthClause(s *result.Strategy, c *result.Cause) string {
	msg := fmt.Sprintf("the network interface of %s is %s utilized%s%s", c.Node, text.Percent(c.Utilization), during(c), alsoAffects(c))
	if c.Kind == result.CauseBandwidthCredits && s.Diagnosis.Has(result.Unsustainable) {
		return creditClause(s, c)
	} else if c.Kind == result.CauseBandwidthCredits {
		msg = fmt.Sprintf("%s runs out of burst credits and saturates its baseline bandwidth%s%s", c.Node, during(c), alsoAffects(c))
	}
	if c.Utilization < 0.9 {
		msg = fmt.Sprintf("replies wait for the network interface of %s, which is %s utilized on average", c.Node, text.Percent(c.Utilization))
	}
	switch {
	case c.Work == result.WorkClusterBus && s.PubSub != nil:
		return msg + "; most of the traffic is on the cluster bus, which copies every PUBLISH to every node"
	case c.Command == "":
		return msg + "; most of the traffic comes from " + workLabels[c.Work]
	case c.Bytes == 0:
		return msg + "; most of the traffic comes from " + c.Command + onKey(s, c)
	}
	return fmt.Sprintf("%s; most of the traffic comes from %s, with %s per call%s", msg, c.Command, text.Bytes.Short(c.Bytes), onKey(s, c))
}

// migrationClause says how a slot migration hurts, other than by using CPU.
func migrationClause(s *result.Strategy) string {
	switch {
	case s.Errors.Kinds["TRYAGAIN"] > 0:
		return "while a slot migrates, multi-key commands fail if only some of their keys have moved"
	case s.Errors.Kinds["ASK"] > 0:
		return "commands for a migrating slot get ASK redirects that the client does not or can no longer follow"
	case s.Cost.LostWrites > 0:
		return "keys are lost during a slot migration"
	}
	return "operations slow down while slots migrate"
}

// unknownClause admits that the cause is unknown, and says where the time goes.
func unknownClause(s *result.Strategy) string {
	const msg = "no single cause stands out, and no resource is saturated"
	b := s.Breakdown.Slowest
	parts := []float64{b.Client, b.Network, b.Queue, b.Execution, b.Redirect, b.Proxy}
	places := []string{"waiting in the client", "in the network", "waiting for a main thread", "executing",
		"on redirects and retries", "in the proxy"}
	total := 0.0
	for _, p := range parts {
		total += p
	}
	if total == 0 {
		return msg
	}
	i := slices.Index(parts, slices.Max(parts))
	return fmt.Sprintf("%s; the slowest operations spend %s of their time %s", msg, text.Percent(parts[i]/total), places[i])
}

// availabilityClause explains a cause that makes slots unavailable or loses data. It returns ""
// for any other cause, and for one whose finding says it all.
func availabilityClause(s *result.Strategy, c *result.Cause) string {
	down := failedSubject(s, c)
	switch c.Kind {
	case result.CauseNodeDown:
		if c.Text != "" {
			return c.Text
		}
		f := s.Diagnosis.Fault
		if f != nil && f.Failovers == 0 && strings.HasPrefix(c.Node, "replica") {
			return down + " down, and clients keep sending reads there"
		}
		if f != nil && f.Recovered && f.Failovers == 0 {
			return down + " down for a while, and back before any replica takes over"
		}
		if f != nil && f.Failovers == 0 {
			return down + " down, and no replica has taken over when the run ends" + whyBlocked(s, "")
		}
		return down + " down, and operations fail or wait until the failure is detected and a replica takes over"
	case result.CauseNoReplica:
		return down + " down, and there is no running replica to take over"
	case result.CauseNoQuorum:
		return down + " down, and too few " + voters(s) + " are left for the quorum that a failover needs"
	case result.CauseFailoverBlocked:
		return down + " down, and its replica does not take over" + whyBlocked(s, ", because nothing promotes it automatically")
	case result.CausePartition:
		return "a network partition cuts off " + partitionSubject(s, c)
	case result.CauseStaleSlotMap:
		if c.Node == "" {
			return "clients have a stale slot map, so their commands are redirected with MOVED"
		} else if s.Slotless {
			return "clients keep sending to " + c.Node + ", which is no longer the primary: they have not learned of the change"
		}
		return "clients have a stale slot map and keep sending to " + c.Node + ", although another node serves the slots"
	case result.CauseLoading:
		return c.Node + " rejects commands while it loads its data" + alsoAffects(c)
	case result.CauseFalseFailover:
		return cmp.Or(c.Text, c.Node+" is declared dead because it answers too slowly, although it is still running")
	case result.CauseWritePause:
		return cmp.Or(c.Node, "a primary") + " pauses its clients for a manual failover"
	case result.CauseResyncLoop:
		return "replication is stuck in a loop: " + c.Text
	case result.CauseSlotUnassigned:
		return "some slots have no owner"
	case result.CauseTooFewReplicas:
		return cmp.Or(c.Text, c.Node+" has fewer replicas in sync than its writes require")
	case result.CauseReplicationLag:
		return "replication is asynchronous, so the promoted replica lacks the last writes that the old primary acknowledged"
	case result.CauseSplitBrain:
		return "the old primary keeps accepting writes while it is cut off, and they are discarded after the failover (a split brain)"
	case result.CauseNotPersisted:
		return "a node stops before its last writes have reached a disk or a replica"
	}
	return ""
}

// failedSubject returns what is down, followed by "is" or "are". A zone or machine is named as
// such rather than by its nodes.
func failedSubject(s *result.Strategy, c *result.Cause) string {
	if f := s.Diagnosis.Fault; f != nil && f.Others == 0 && isGroup(f.Trigger.Subject) {
		return f.Trigger.Subject + " is"
	}
	if f := s.Diagnosis.Fault; f != nil && f.Trigger.Action == "rolling-restart" && c.OtherNodes > 0 {
		return "one node after another is"
	}
	if strings.Contains(c.Node, " and ") {
		return c.Node + " are"
	}
	if c.OtherNodes > 0 {
		return c.Node + " and " + text.Plural(float64(c.OtherNodes), "other node") + " are"
	}
	return c.Node + " is"
}

// isGroup reports whether the subject of a trigger is one zone or machine.
func isGroup(subject string) bool {
	return (strings.HasPrefix(subject, "zone ") || strings.HasPrefix(subject, "machine ")) && !strings.Contains(subject, " and ")
}

func partitionSubject(s *result.Strategy, c *result.Cause) string {
	for _, e := range s.Accounting.Events {
		if e.Trigger.Action == "partition" && e.Trigger.Subject != "" {
			return e.Trigger.Subject
		}
	}
	return c.Node
}

// voters returns who authorizes a failover.
func voters(s *result.Strategy) string {
	if s.Slotless {
		return "Sentinels"
	}
	return "primaries"
}

// whyBlocked returns the timeline's explanation for a failover that does not happen, as a
// suffix for a clause. It returns fallback if there is none.
func whyBlocked(s *result.Strategy, fallback string) string {
	for _, step := range s.Timeline {
		if step.Kind == "no-election" || step.Kind == "election-expired" || step.Kind == "failover-abort" {
			return ` (the log says "` + strings.TrimSuffix(step.Text, ".") + `")`
		}
	}
	return fallback
}

// remainingBottleneck describes the leading cause of s in relation to that of its reference:
// either it is unchanged, or a new one has taken its place.
func remainingBottleneck(s, ref *result.Strategy) string {
	if slices.ContainsFunc(s.Migrations, func(m result.Migration) bool { return m.SeedsCompleted < m.Seeds }) {
		return "the slot migration did not finish"
	}
	if len(s.Diagnosis.Causes) == 0 || s.Diagnosis.Causes[0].Kind == result.CauseUnknown {
		return "latency keeps growing, although no resource is more than 90% utilized"
	}
	c, was := &s.Diagnosis.Causes[0], &result.Cause{Slot: -1}
	if len(ref.Diagnosis.Causes) > 0 {
		was = &ref.Diagnosis.Causes[0]
	}
	still := " is still on one primary"
	if len(s.Migrations) > 0 && c.Node != was.Node {
		still += ", now " + c.Node
	}
	switch hot := c.Kind == result.CauseHotKey || c.Kind == result.CauseHotSlot; {
	case was.Kind == result.CauseBurst && c.Workload != "" && c.Workload == was.Workload:
		return fmt.Sprintf("the burst from %s still saturates a node", c.Workload)
	case c.Kind == result.CauseHotKey && c.Key == was.Key:
		return c.Key + still
	case hot && c.Slot >= 0 && c.Slot == was.Slot:
		return fmt.Sprint("slot ", c.Slot, still)
	case c.Kind == result.CauseHotSlot:
		return fmt.Sprintf("the next bottleneck is slot %d, on %s", c.Slot, c.Node)
	case hot:
		return fmt.Sprintf("the next bottleneck is %s, on %s", c.Key, c.Node)
	case c.Kind == result.CauseBurst && c.Workload != "":
		return fmt.Sprintf("a burst from %s saturates %s", c.Workload, c.Node)
	case c.Blocking:
		return blockingClause(s, c)
	case c.Kind == result.CauseLoad && c.OtherNodes > 0 && strings.HasPrefix(c.Node, "replica"):
		return "all replicas are at " + text.Percent(c.Utilization) + " CPU"
	case c.Kind == result.CauseLoad && c.OtherNodes > 0:
		return "all primaries are at " + text.Percent(c.Utilization) + " CPU"
	case isMainThread(c) && c.Work != "":
		return fmt.Sprintf("%s spends %s of its time on %s", c.Node, text.Percent(c.CPUShare), describeWork(s, c.Work, c.Command))
	case isMainThread(c):
		return fmt.Sprintf("%s is at %s CPU", c.Node, text.Percent(c.Utilization))
	}
	return causeClause(s, c)
}
