package diagnosis

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/result"
)

// Thresholds for shares of a resource.
const (
	// saturated is the utilization at which an M/M/1 queue's response time is ten times its
	// service time, and busy the one at which it is about three times.
	saturated, busy = 0.9, 0.7

	dominant    = 0.5     // the share outweighs all others together
	significant = 1.0 / 3 // removing this share gives a saturated resource enough headroom
	notable     = 0.2     // the share is worth mentioning
)

// Thresholds for the cost of a command, as multiples of the cost of a small GET.
const (
	expensive = 5  // the command is slow if nothing else explains the load
	verySlow  = 50 // the command is slow even if all other commands are as well
)

// bigValue is the size in bytes from which copying a value dominates the cost of a command.
const bigValue = 10_000

// causeOfWork gives the cause for each kind of work other than ordinary requests.
var causeOfWork = map[result.Work]result.CauseKind{
	result.WorkConnections: result.CauseConnectionStorm,
	result.WorkHandshakes:  result.CauseTLSHandshakes,
	result.WorkTopology:    result.CauseTopologyQueries,
	result.WorkFanOut:      result.CauseFanOut,
	result.WorkMonitor:     result.CauseMonitor,
	result.WorkCron:        result.CauseRehashing,
	result.WorkExpiration:  result.CauseExpiration,
	result.WorkEviction:    result.CauseEviction,
	result.WorkReplication: result.CauseReplication,
	result.WorkClusterBus:  result.CauseClusterBus,
	result.WorkMigration:   result.CauseMigration,
	result.WorkFsync:       result.CauseFsync,
	result.WorkFork:        result.CauseFork,
	result.WorkLoading:     result.CauseLoading,
	result.WorkFlush:       result.CauseStall,
	result.WorkStall:       result.CauseStall,
	result.WorkThrottled:   result.CauseCPUThrottling,
	result.WorkCoreWait:    result.CauseCoreContention,
}

// cpuCauses explains what keeps the profiled node busy.
//
// If the node is saturated only temporarily, each kind of work is weighed by how much it
// exceeds its usual level. The backlog that follows a stall is therefore blamed on the stall,
// although the node spends most of the time on ordinary commands.
func cpuCauses(s *result.Strategy) []result.Cause {
	p := &s.Accounting.Profile
	base := result.Cause{Node: p.Node, OtherNodes: p.OtherNodes, Slot: -1, Utilization: profileUtilization(s),
		Period: p.Saturation.Period, Episodes: p.Saturation.Episodes}
	var excess, total, usual float64
	for _, u := range p.Work {
		excess, total, usual = excess+max(0, u.CPU-u.UsualCPU), total+u.CPU, usual+u.UsualCPU
	}
	var leading, minor []result.Cause
	ordinary := base
	ordinary.Share = 1
	for i := range p.Work {
		u := &p.Work[i]
		c := base
		c.Share, c.CPUShare = fraction(max(0, u.CPU-u.UsualCPU), excess), fraction(u.CPU, total)
		_, special := causeOfWork[u.Work]
		if c.Share < notable || !special && !isSlow(p, u, c.CPUShare) {
			continue
		}
		describeWork(s, u, &c)
		// One piece of work can fill a bucket or two by chance, although it recurs all the time.
		if brief := p.Saturation.LongestS <= 2*s.Series.Bucket; brief && p.Saturation.Temporary() && u.LongestUs >= p.Saturation.LongestS*1e6/4 {
			c.Blocking, c.OtherNodes = true, u.OtherNodes
		}
		// Replication and the append-only file grow with the writes, so they are only overhead
		// unless they dominate.
		overhead := !p.Saturation.Temporary() && (u.Work == result.WorkReplication || u.Work == result.WorkFsync)
		withheld := u.Work == result.WorkThrottled || u.Work == result.WorkCoreWait // not work at all
		if c.Share >= dominant || c.Share >= significant && !overhead || withheld {
			leading = append(leading, c)
		} else {
			minor = append(minor, c)
		}
		ordinary.Share -= c.Share
	}
	sortByShare(leading)
	sortByShare(minor)
	var load []result.Cause
	if len(leading) == 0 || ordinary.Share >= significant || usual >= busy {
		ordinary.Share = max(0, ordinary.Share)
		load = loadCauses(s, ordinary)
	}
	return slices.Concat(leading, load, minor)
}

// profileUtilization returns the utilization of the profiled node. For the whole run, it is
// the mean over all seeds, as in the reports' tables.
func profileUtilization(s *result.Strategy) float64 {
	p := &s.Accounting.Profile
	n := nodeByID(s, p.Node)
	if p.Saturation.Temporary() || n == nil || len(n.NonblockingCPU) > 0 || p.Saturation.Utilization-n.Utilization > 0.05 {
		return p.Saturation.Utilization
	}
	return n.Utilization
}

// isSlow reports whether u is a command that stands out by the cost of each call, given its
// share of the node's busy time.
func isSlow(p *result.Profile, u *result.WorkUsage, cpuShare float64) bool {
	const disproportionate = 2
	return u.Work == result.WorkCommands && u.Name != "" && (u.CallUs >= verySlow*p.GetUs && p.GetUs > 0 && u.CallBytes < bigValue ||
		u.CallUs >= disproportionate*p.GetUs && cpuShare >= disproportionate*u.CommandShare && u.CommandShare < notable ||
		p.Saturation.Temporary() && u.LongestUs >= notable*p.Saturation.LongestS*1e6 && u.LongestUs >= verySlow*p.GetUs)
}

// describeWork fills in the fields of c that say that it is due to u.
func describeWork(s *result.Strategy, u *result.WorkUsage, c *result.Cause) {
	c.Kind, c.Work, c.Command = causeOfWork[u.Work], u.Work, u.Name
	c.Key, c.CommandShare, c.LongestUs = u.Key, u.CommandShare, u.LongestUs
	if bytes := max(u.CallBytes, u.KeyBytes); bytes >= bigValue {
		c.Bytes = bytes
	}
	switch {
	case u.Work == result.WorkSockets, u.Work == result.WorkCommands && u.Constant && c.Bytes > 0:
		c.Kind = result.CauseBigValues
	case u.Work == result.WorkCommands:
		c.Kind = result.CauseSlowCommand
	case u.Work == result.WorkClusterBus && broadcasts(s):
		c.Kind = result.CauseFanOut
	case u.Work == result.WorkEviction:
		if key := longestKey(s, c.Node, "eviction"); slices.ContainsFunc(s.Findings,
			func(f result.Finding) bool { return f.Rule == "big-key" && f.Subject == "key "+key }) {
			c.Key = key
		}
	}
}

// broadcasts reports whether clients send PUBLISH often enough to dominate the cluster bus,
// which copies each message to every node.
func broadcasts(s *result.Strategy) bool {
	const heartbeats = 10 // per node and second, roughly
	return callRate(s, "PUBLISH") > heartbeats
}

// callRate returns the calls per second, on all nodes, of the commands whose names have the given prefix.
func callRate(s *result.Strategy, prefix string) (rate float64) {
	for _, n := range s.Nodes {
		for _, c := range n.Calls {
			if strings.HasPrefix(c.Command, prefix) {
				rate += c.Rate
			}
		}
	}
	return rate
}

// longestKey returns the key of the slowest call of a command on a node.
func longestKey(s *result.Strategy, node, command string) string {
	if n := nodeByID(s, node); n != nil {
		if i := slices.IndexFunc(n.Calls, func(c result.Call) bool { return c.Command == command }); i >= 0 {
			return n.Calls[i].LongestKey
		}
	}
	return ""
}

// loadCauses explains why the profiled node gets so many ordinary requests: first where they
// are concentrated, and then what makes each of them costly.
func loadCauses(s *result.Strategy, c result.Cause) (all []result.Cause) {
	p := &s.Accounting.Profile
	c.Workload = p.Workload
	everywhere := p.OtherNodes == p.Peers-1
	hot := notable // enough to explain why this node is busier than the others
	if everywhere {
		hot = dominant
	}
	spot, concentrated := hotSpot(s, c, hot)
	if concentrated {
		all = append(all, spot)
	}
	if i := slices.IndexFunc(p.Work, func(u result.WorkUsage) bool { return u.Work == result.WorkCommands && u.Name != "" }); i >= 0 {
		u, costly := &p.Work[i], c
		describeWork(s, u, &costly)
		costly.CPUShare = fraction(u.CPU, p.Saturation.Utilization)
		if !isSlow(p, u, costly.CPUShare) && costly.CPUShare >= notable && (u.CallBytes >= bigValue || p.GetUs > 0 && u.CallUs >= expensive*p.GetUs) {
			all = append(all, costly)
			if concentrated && u.KeyBytes > 0 && u.Key != spot.Key { // the time goes to another key's bytes
				all = all[1:]
			}
		}
	}
	switch {
	case p.Workload != "" && !p.Saturation.Period.Ongoing && c.Share >= significant:
		c.Kind = result.CauseBurst
	case len(all) > 1, len(all) == 1 && (!concentrated || spot.CPUShare >= dominant || all[0].Work != ""):
		return all
	case everywhere:
		c.Kind = result.CauseLoad
	default:
		c.Kind = result.CauseImbalance
	}
	return append(all, c)
}

// hotSpot returns c as a hot key or hot slot, if one has at least the given share of the load.
func hotSpot(s *result.Strategy, c result.Cause, least float64) (result.Cause, bool) {
	p := &s.Accounting.Profile
	exact := 0.0
	switch {
	case p.KeyShare >= dominant, p.KeyShare >= least && p.KeyShare >= 2*significant*p.SlotShare:
		c.Kind, c.Key, c.Slot, c.CPUShare, exact = result.CauseHotKey, p.Key, p.KeySlot, p.KeyShare, p.KeyCalls
		if n := nodeByID(s, p.Node); n != nil && n.HottestKey == p.Key {
			exact = n.KeyShare // the mean over all seeds
		}
	case p.SlotShare >= least:
		c.Kind, c.Slot, c.CPUShare, exact = result.CauseHotSlot, p.Slot, p.SlotShare, p.SlotCalls
		if p.KeySlot == p.Slot {
			c.Key = p.Key
		}
	default:
		return c, false
	}
	if c.Slot == p.Slot {
		c.Keys, c.HashTag = p.SlotKeys, p.HashTag
	}
	if c.CommandShare = c.CPUShare; exact > 0 && !p.Saturation.Temporary() {
		c.CommandShare = exact
	}
	return c, true
}

// blockingCauses finds the long pieces of work that delay requests on a node with spare CPU,
// such as a slow command or a fork. It ranks them by the delay that they cause, and ignores
// those that are short compared with the waits of the slowest operations.
func blockingCauses(s *result.Strategy, timeouts bool) (all []result.Cause) {
	p := &s.Accounting.Profile
	wait, ok := serverWait(s)
	if !ok && !timeouts {
		return nil
	} else if !ok {
		wait = totalLatency(s.Breakdown.Slowest)
	}
	total := 0.0
	for i := range p.Work {
		u := &p.Work[i]
		isRequest := u.Work == result.WorkCommands || u.Work == result.WorkSockets
		if u.LongestUs < wait/4 || u.LongestUs < expensive*p.GetUs || isRequest && u.LongestUs < 2*expensive*p.GetUs {
			continue
		}
		const routine = 2000 // µs; periodic tasks and saving nodes.conf take this long on any node
		if (u.Work == result.WorkClusterBus || u.Work == result.WorkCron) && u.LongestUs < routine || !isRequest && u.LongestUs < routine/10 {
			continue
		}
		c := result.Cause{Node: p.Node, OtherNodes: u.OtherNodes, Slot: -1, Share: u.DelayUs, Blocking: true,
			CPUShare: fraction(u.CPU, p.Saturation.Utilization)}
		if n := nodeByID(s, p.Node); n != nil {
			c.Utilization = min(n.Utilization, p.Saturation.Utilization)
		}
		describeWork(s, u, &c)
		all, total = append(all, c), total+u.DelayUs
	}
	for i := range all {
		all[i].Share = fraction(all[i].Share, total)
	}
	sortByShare(all)
	return slices.DeleteFunc(all, func(c result.Cause) bool { return c.Share < notable })
}

// serverWait returns how long the slowest operations wait for a main thread, in microseconds,
// and reports whether that is a significant part of their latency. A wait for a pooled
// connection counts, since a blocked node holds on to the connections.
func serverWait(s *result.Strategy) (wait float64, ok bool) {
	for _, b := range []result.Breakdown{s.Breakdown.Slowest, s.Breakdown.All} { // the slowest may be the slow commands themselves
		if wait = b.Queue; s.Client.PoolWaits > 0 {
			wait += b.Client
		}
		if wait > 0 && wait >= significant*totalLatency(b) {
			return wait, true
		}
	}
	return 0, false
}

// cpuBreakdown returns the shares of the profiled node's busy time that are at least 1%.
func cpuBreakdown(p *result.Profile) (all []result.WorkShare) {
	total := 0.0
	for _, u := range p.Work {
		total += u.CPU
	}
	for _, u := range p.Work {
		if row := (result.WorkShare{Work: u.Work, Command: u.Name, Share: fraction(u.CPU, total)}); row.Share >= 0.01 {
			all = append(all, row)
		}
	}
	return all
}

func sortByShare(all []result.Cause) {
	slices.SortStableFunc(all, func(a, b result.Cause) int { return cmp.Compare(b.Share, a.Share) })
}

// nodeByID returns the node with the given name, or nil.
func nodeByID(s *result.Strategy, id string) *result.Node {
	if i := slices.IndexFunc(s.Nodes, func(n result.Node) bool { return n.ID == id }); i >= 0 {
		return &s.Nodes[i]
	}
	return nil
}

// components returns the components of a latency breakdown.
func components(b result.Breakdown) []float64 {
	return []float64{b.Client, b.Network, b.Queue, b.Execution, b.Redirect, b.Proxy}
}

func largestComponent(b result.Breakdown) float64 { return slices.Max(components(b)) }

func totalLatency(b result.Breakdown) (sum float64) {
	for _, p := range components(b) {
		sum += p
	}
	return sum
}

// fraction returns n/total, capped at 1. It returns 0 if total is not positive.
func fraction(n, total float64) float64 {
	if total <= 0 {
		return 0
	}
	return min(1, n/total)
}
