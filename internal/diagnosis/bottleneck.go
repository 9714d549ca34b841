package diagnosis

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"hotslot/result"
)

// Thresholds for identifying a bottleneck. At 90% utilization, an M/M/1 queue's response
// time is ten times its service time.
const (
	saturated        = 0.9
	dominant         = 0.5     // share of the total above which a single cause is considered dominant
	significant      = 1.0 / 3 // removing this share of the work gives a saturated CPU enough headroom
	disproportionate = 2       // ratio of CPU share to command share that marks commands as expensive
	minPoolWaitShare = 0.1     // share of operations that wait for a pooled connection
	minBlockingRatio = 0.25    // minimum ratio of a blocking command's duration to the mean queueing time
)

// IgnoreFault replaces the bottleneck of s with the resource that limited it during the
// measurement window, if there was one. Use it when a fault is expected and should not
// be reported as the cause.
func IgnoreFault(s *result.Strategy) {
	if b := bottleneck(s); b.Kind != "" {
		s.Diagnosis.Bottleneck = b
	}
}

// bottleneck returns the most utilized resource if it is saturated. Otherwise it looks
// for what operations wait on: the connection pool, the database, a burst or blocking
// work. The Kind is empty if it finds nothing.
func bottleneck(s *result.Strategy) result.Bottleneck {
	b, node := busiestResource(s)
	clientWaits := s.Breakdown.All.Client > 0 && s.Breakdown.All.Client == largestComponent(s.Breakdown.All)
	switch {
	case b.Utilization >= saturated && node != nil:
		return attributeCPU(s, node, span{first: s.Series.FirstMeasured, last: len(node.CPU) - 1}, b)
	case b.Utilization >= saturated:
		return b
	case s.Client.PoolWaits >= minPoolWaitShare && clientWaits:
		return result.Bottleneck{Kind: result.ByConnections, Slot: -1, Utilization: s.Client.PoolWaits}
	case s.Client.OriginPeak >= saturated && (clientWaits || s.Throughput.Mean == 0):
		return result.Bottleneck{Kind: result.ByDatabase, Slot: -1, Utilization: s.Client.OriginPeak}
	}
	if node, burst := longestBurst(s); node != nil {
		width := s.Series.Bucket
		return attributeCPU(s, node, burst, result.Bottleneck{Node: node.ID, Slot: -1, Utilization: burst.mean(node.CPU),
			FromS: float64(burst.first) * width, ToS: float64(burst.last+1) * width, Varies: timingVaries(s, node, burst)})
	}
	return blockingWork(s)
}

// busiestResource returns the most utilized resource. If that is a node's main thread,
// it also returns the node.
func busiestResource(s *result.Strategy) (b result.Bottleneck, node *result.Node) {
	b.Slot = -1
	for i := range s.Nodes {
		if n := &s.Nodes[i]; node == nil || n.Utilization-unnoticedCPU(s, n) > b.Utilization {
			b.Kind, b.Node, b.Utilization, node = result.ByNode, n.ID, n.Utilization-unnoticedCPU(s, n), n
		}
	}
	consider := func(kind result.BottleneckKind, id string, use float64) {
		if use > b.Utilization {
			b.Kind, b.Node, b.Utilization, node = kind, id, use, nil
		}
	}
	threadSaturated := b.Utilization >= saturated // if so, more cores would not help
	for _, n := range s.Nodes {
		consider(result.ByNetwork, n.ID, n.NIC)
		if !threadSaturated && n.Cores >= saturated {
			consider(result.ByCores, n.ID, n.Cores)
		}
	}
	consider(result.ByProxy, "", s.Proxy.UtilizationMax)
	consider(result.ByClient, "", s.Client.Utilization)
	return b, node
}

// attributeCPU refines b with the reason that n is saturated during the given span.
// Background work and slow commands take precedence over frequent commands.
//
// Commands are only counted over the whole run, so a burst is attributed to a key, slot
// or command only if the totals prove that it dominated the burst too. The reported
// shares are still for the whole run, to match the tables.
func attributeCPU(s *result.Strategy, n *result.Node, when span, b result.Bottleneck) result.Bottleneck {
	others, all := otherPrimaries(s, n, when)
	b.Kind, b.OtherNodes = result.ByNode, others
	inSpan := minShareIn(s, n, when)
	if attributeToBackground(s, n, when, &b) {
		return b
	}
	if len(n.Calls) > 0 {
		c := &n.Calls[0]
		commands, time := commandShare(c, n), fraction(c.CPU, n.Utilization)
		if inSpan(time) >= significant && time >= disproportionate*commands {
			b.Kind, b.Command, b.CommandShare, b.CPUShare = result.ByCommand, c.Command, commands, c.CPU
			b.Key, b.LongestUs = c.LongestKey, c.Longest
			return b
		}
	}
	if b.ToS > 0 {
		b.Workload = burstWorkload(s, when)
	}
	slot, commands, time := hottestSlot(s, n)
	key := ""
	if slot != nil {
		b.Slot, b.Keys = slot.Slot, slot.Keys
		if n.Role == "primary" || slot.Keys == 1 || slot.KeyShare > 0 { // only primaries count commands per key
			key = slot.Key
		}
		if inSpan(time) >= significant && time >= disproportionate*commands {
			b.Kind, b.Key, b.CommandShare, b.CPUShare = result.BySlot, key, commands, time*n.Utilization
			return b
		}
	}
	// A key or slot is not the cause if its commands are much cheaper than the others.
	executing := 0.0
	for _, c := range n.Calls {
		executing += c.CPU
	}
	isCheap := func(slot *result.Slot, share float64) bool {
		return executing > 0 && share >= disproportionate*fraction(slot.CPU, executing)
	}
	keySlot := slices.IndexFunc(s.Slots.Hottest, func(slot result.Slot) bool { return slot.Key == n.HottestKey })
	switch {
	case inSpan(n.KeyShare) >= dominant && (keySlot < 0 || !isCheap(&s.Slots.Hottest[keySlot], n.KeyShare)):
		b.Kind, b.Key, b.CommandShare = result.ByKey, n.HottestKey, n.KeyShare
		if slot == nil || slot.Key != b.Key {
			b.Slot, b.Keys = -1, 0
		}
		return b
	case inSpan(commands) >= dominant && !isCheap(slot, commands):
		b.Kind, b.Key, b.CommandShare = result.BySlot, key, commands
		if slot.Keys == 1 {
			b.Kind = result.ByKey
		}
		return b
	}
	b.Slot, b.Keys = -1, 0
	if b.Workload != "" {
		b.Kind = result.ByBurst
		return b
	}
	if b.ToS > 0 {
		if long := blockingWork(s); long.Node == n.ID {
			long.FromS, long.ToS, long.Utilization = b.FromS, b.ToS, b.Utilization
			return long
		}
	}
	if others > 0 && others == all {
		b.Kind = result.ByAllNodes
	}
	return b
}

// representativeShare is the share of a node's busy time that a span must contain to be
// treated as representative of the whole run.
const representativeShare = 2.0 / 3

// minShareIn returns a function that converts a share of n's work over the whole run to
// a lower bound on its share within the span, assuming that all other work fell inside
// the span. If the span contains most of n's work, shares are unchanged.
func minShareIn(s *result.Strategy, n *result.Node, when span) func(share float64) float64 {
	run := span{s.Series.FirstMeasured, len(n.CPU) - 1}
	times := run.sum(n.CPU) / when.sum(n.CPU)
	if when == run || representativeShare*times <= 1 {
		return func(share float64) float64 { return share }
	}
	return func(share float64) float64 { return max(0, 1-float64((1-share)*times)) }
}

// burstWorkload returns the workload that caused a burst, or "" if it is unclear. It
// looks for a spike in throughput, and picks the workload with the highest median
// latency among those large enough to explain the spike.
func burstWorkload(s *result.Strategy, burst span) string {
	const minWait = 0.1 // minimum median latency, relative to the burst's length
	series := s.Series.Throughput
	if s.Series.FirstMeasured >= len(series) {
		return ""
	}
	measured := slices.Sorted(slices.Values(series[s.Series.FirstMeasured:]))
	usual := measured[len(measured)/2]
	wide := span{burst.first, burst.last + 1} // the last replies are sent after the saturation ends
	completed := wide.sum(series)
	excess := completed - float64(usual*float64(wide.last+1-wide.first))
	length := float64(burst.last+1-burst.first) * s.Series.Bucket * 1e6
	name, longest := "", minWait*length
	for _, w := range s.Workloads {
		if w.Latency.P50 >= longest && excess >= significant*completed && w.Throughput*float64(len(measured)) >= dominant*excess {
			name, longest = w.Name, w.Latency.P50
		}
	}
	return name
}

// attributeToBackground reports whether work other than commands takes most of n's busy
// time in the span. If so, it records that work in b.
func attributeToBackground(s *result.Strategy, n *result.Node, when span, b *result.Bottleneck) bool {
	for _, h := range n.Background {
		if share := fraction(when.mean(h.CPU), when.mean(n.CPU)); share >= dominant && h.Kind != result.ByBackground {
			b.Kind, b.CPUShare, b.LongestUs, b.OtherNodes = h.Kind, share, h.Longest, countBlockedPeers(s, n, &h)
			return true
		}
	}
	by, share := backgroundWork(n, when)
	if share >= dominant {
		b.Kind, b.Command, b.CPUShare = result.ByBackground, by, share
	}
	return share >= dominant
}

// backgroundWork returns the names of n's background activities in the span, and their
// combined share of its busy time.
func backgroundWork(n *result.Node, when span) (by string, share float64) {
	var names []string
	for _, h := range n.Background {
		if took := when.mean(h.CPU); took > 0 {
			share += took
			names = append(names, h.Name)
		}
	}
	return strings.Join(names, " and "), fraction(share, when.mean(n.CPU))
}

// minReadShare is the share of a shard's commands that a node must handle to count as
// serving its slots.
const minReadShare = 0.05

// hottestSlot returns the slot that uses the most CPU on n's shard, with its shares of
// n's commands and busy time. Slots are measured per shard, so n is assigned a
// proportional part.
func hottestSlot(s *result.Strategy, n *result.Node) (hottest *result.Slot, commands, time float64) {
	var all, shard float64
	for _, other := range s.Nodes {
		all += other.Commands
		if shardOf(other.ID) == shardOf(n.ID) {
			shard += other.Commands
		}
	}
	for i := range s.Slots.Hottest {
		if slot := &s.Slots.Hottest[i]; shardOf(slot.Node) == shardOf(n.ID) &&
			(hottest == nil || slot.CPUShare > hottest.CPUShare) {
			hottest = slot
		}
	}
	if hottest == nil || n.Commands < minReadShare*shard {
		return nil, 0, 0
	}
	return hottest, fraction(hottest.Share*all, shard), fraction(hottest.CPU*fraction(n.Commands, shard), n.Utilization)
}

// shardOf returns the name of the original primary of a node's shard, such as "primary
// 3" for "replica 3.0".
func shardOf(node string) string {
	primary, _, _ := strings.Cut(strings.Replace(node, "replica", "primary", 1), ".")
	return primary
}

// otherPrimaries returns the number of saturated primaries and the total number of
// primaries, not counting except.
func otherPrimaries(s *result.Strategy, except *result.Node, when span) (busy, all int) {
	for _, n := range s.Nodes {
		if n.Role != "primary" || n.ID == except.ID {
			continue
		}
		if all++; max(when.mean(n.CPU), n.Utilization) >= saturated {
			busy++
		}
	}
	return busy, all
}

// countBlockedPeers returns the number of other primaries that are blocked by the same
// kind of work as n, for at least half as long as w.
func countBlockedPeers(s *result.Strategy, n *result.Node, w *result.BackgroundWork) (others int) {
	for i := range s.Nodes {
		if o := &s.Nodes[i]; o.ID != n.ID && o.Role == "primary" && slices.ContainsFunc(o.Background,
			func(h result.BackgroundWork) bool { return h.Kind == w.Kind && h.Longest >= w.Longest/2 }) {
			others++
		}
	}
	return others
}

// blockingWork finds the slow command, fork or disk wait that delays operations on a
// node that is not saturated. It picks the one with the largest product of CPU share and
// duration, which is proportional to the delay that it causes.
func blockingWork(s *result.Strategy) result.Bottleneck {
	b := result.Bottleneck{Slot: -1}
	wait := s.Breakdown.Slowest.Queue
	if wait < significant*totalLatency(s.Breakdown.Slowest) { // the slowest operations may be the slow commands themselves
		wait = s.Breakdown.All.Queue
		if wait < significant*totalLatency(s.Breakdown.All) {
			return b
		}
	}
	worst := 0.0
	measured := func(n *result.Node) span { return span{s.Series.FirstMeasured, len(n.CPU) - 1} }
	for i := range s.Nodes {
		n := &s.Nodes[i]
		for _, h := range n.Background {
			time := measured(n).mean(h.CPU) - unnoticedCPU(s, n)
			if wait > 0 && h.Longest >= minBlockingRatio*wait && time*h.Longest > worst {
				worst = time * h.Longest
				b = result.Bottleneck{Kind: h.Kind, Node: n.ID, Utilization: n.Utilization, Slot: -1, CPUShare: time,
					LongestUs: h.Longest, OtherNodes: countBlockedPeers(s, n, &h)}
				if h.Kind == result.ByBackground {
					b.Kind, b.Command, b.OtherNodes = result.ByBlocking, h.Name, 0
				}
			}
		}
		for _, c := range n.Calls {
			time := fraction(c.CPU, n.Utilization)
			if wait > 0 && time >= disproportionate*commandShare(&c, n) && c.Longest >= minBlockingRatio*wait &&
				c.CPU*c.Longest > worst {
				worst = c.CPU * c.Longest
				b = result.Bottleneck{Kind: result.ByBlocking, Node: n.ID, Utilization: n.Utilization, Slot: -1,
					Key:     c.LongestKey,
					Command: c.Command, CommandShare: commandShare(&c, n), CPUShare: c.CPU, LongestUs: c.Longest}
			}
		}
	}
	return b
}

// A span is an inclusive range of buckets in a time series.
type span struct{ first, last int }

// sum returns the sum of series over the span.
func (s span) sum(series []float64) (sum float64) {
	for i := s.first; i <= s.last && i < len(series); i++ {
		sum += series[i]
	}
	return sum
}

// mean returns the mean of series over the span.
func (s span) mean(series []float64) float64 {
	return s.sum(series) / float64(max(1, s.last+1-s.first))
}

// A burst is reported if it covers longBurst of the run, or if the slowest operations
// mainly wait for the CPU and that wait is at least minBurstWait of the burst's length.
const (
	longBurst    = 0.25
	minBurstWait = 0.05
)

// longestBurst returns the longest period after the warm-up in which a node's CPU is
// saturated. The node is nil if there is no burst worth reporting.
func longestBurst(s *result.Strategy) (node *result.Node, longest span) {
	length := 0
	for i := range s.Nodes {
		n := &s.Nodes[i]
		begin := 0
		for b, use := range n.CPU {
			if b < len(n.NonblockingCPU) {
				use -= n.NonblockingCPU[b]
			}
			if b < s.Series.FirstMeasured || use < saturated {
				begin = b + 1
			} else if b-begin >= length && !isNoise(s, n, span{begin, b}) {
				length = b - begin + 1
				node, longest = n, span{begin, b}
			}
		}
	}
	wait := s.Breakdown.Slowest.Queue
	waits := wait == largestComponent(s.Breakdown.Slowest) && wait >= minBurstWait*float64(length)*s.Series.Bucket*1e6
	if length == 0 || !waits && float64(length) < longBurst*float64(len(node.CPU)) {
		return nil, span{}
	}
	return node, longest
}

// isNoise reports whether a brief saturation can be explained by random variation in the
// arrival of fast commands. For Poisson arrivals, the standard deviation of the count is
// the square root of its mean.
func isNoise(s *result.Strategy, n *result.Node, burst span) bool {
	length := float64(burst.last+1-burst.first) * s.Series.Bucket
	_, background := backgroundWork(n, burst)
	usual := float64(n.Commands * length)
	needed := usual * saturated / max(n.Utilization, 1e-6)
	return background < dominant && needed <= usual+float64(4*math.Sqrt(usual))+2 &&
		!slices.ContainsFunc(n.Calls, func(c result.Call) bool { return c.Longest >= minBlockingRatio*length*1e6 })
}

// timingVaries reports whether a burst happens at different times in different seeds. In
// that case the mean across seeds rises and falls gradually, and only the overlap
// appears saturated.
func timingVaries(s *result.Strategy, n *result.Node, burst span) bool {
	edge := func(b int) bool { return b >= s.Series.FirstMeasured && b < len(n.CPU) && n.CPU[b] > dominant }
	return s.Seeds > 1 && edge(burst.first-1) && edge(burst.last+1)
}

// unnoticedCPU returns the part of n's utilization that comes from work that delayed no
// client.
func unnoticedCPU(s *result.Strategy, n *result.Node) float64 {
	return span{s.Series.FirstMeasured, len(n.NonblockingCPU) - 1}.mean(n.NonblockingCPU)
}

// commandShare returns c's share of the client commands on n.
func commandShare(c *result.Call, n *result.Node) float64 {
	if c.Internal {
		return 0
	}
	return fraction(c.Rate, n.Commands)
}

// components returns the components of a latency breakdown.
func components(b result.Breakdown) []float64 {
	return []float64{b.Client, b.Network, b.Queue, b.Execution, b.Redirect, b.Proxy}
}

func largestComponent(b result.Breakdown) float64 {
	return slices.MaxFunc(components(b), cmp.Compare[float64])
}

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
