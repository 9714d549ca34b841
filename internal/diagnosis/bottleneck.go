package diagnosis

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"hotslot/result"
)

// The rules. A resource in use for 90% of the time has a queue ten times as long as its service.
const (
	saturated  = 0.9
	dominant   = 0.5     // one thing takes most of another
	large      = 1.0 / 3 // without it, a saturated CPU has time to spare
	costly     = 2       // share of the CPU time over that of the commands
	poolWaits  = 0.1     // of the operations wait for a connection
	longEnough = 0.25    // the longest command over the mean wait for the CPU: more than one may be met
)

// WithoutFault replaces a fault as the bottleneck by what was short while the figures were taken, if anything was.
func WithoutFault(s *result.Strategy) {
	if b := bottleneck(s); b.Kind != "" {
		s.Diagnosis.Bottleneck = b
	}
}

// bottleneck finds the resource that is in use most, if that is saturated; else what operations wait for. Its Use is
// below 90% if nothing is short, and its Kind is empty if nothing is known to be slow either.
func bottleneck(s *result.Strategy) result.Bottleneck {
	b, node := busiest(s)
	clientWaits := s.Breakdown.All.Client > 0 && s.Breakdown.All.Client == largest(s.Breakdown.All)
	switch {
	case b.Use >= saturated && node != nil:
		return busyWith(s, node, span{first: s.Series.Measured, last: len(node.CPU) - 1}, b)
	case b.Use >= saturated:
		return b
	case s.Client.PoolWaits >= poolWaits && clientWaits:
		return result.Bottleneck{Kind: result.ByConnections, Slot: -1, Use: s.Client.PoolWaits}
	case s.Client.OriginPeak >= saturated && (clientWaits || s.Throughput.Mean == 0):
		return result.Bottleneck{Kind: result.ByDatabase, Slot: -1, Use: s.Client.OriginPeak}
	}
	if node, burst := burstOf(s); node != nil {
		width := s.Series.Bucket
		return busyWith(s, node, burst, result.Bottleneck{Node: node.ID, Slot: -1, Use: burst.mean(node.CPU),
			FromS: float64(burst.first) * width, ToS: float64(burst.last+1) * width, Varies: varies(s, node, burst)})
	}
	return blocking(s)
}

// busiest returns the resource that is in use most, and the node if it is the CPU of one.
func busiest(s *result.Strategy) (b result.Bottleneck, node *result.Node) {
	b.Slot = -1
	for i := range s.Nodes {
		if n := &s.Nodes[i]; node == nil || n.Utilization-unnoticed(s, n) > b.Use {
			b.Kind, b.Node, b.Use, node = result.ByNode, n.ID, n.Utilization-unnoticed(s, n), n
		}
	}
	consider := func(kind result.BottleneckKind, id string, use float64) {
		if use > b.Use {
			b.Kind, b.Node, b.Use, node = kind, id, use, nil
		}
	}
	threads := b.Use >= saturated // then more cores would not help
	for _, n := range s.Nodes {
		consider(result.ByNetwork, n.ID, n.NIC)
		if !threads && n.Cores >= saturated {
			consider(result.ByCores, n.ID, n.Cores)
		}
	}
	consider(result.ByProxy, "", s.Proxy.UtilizationMax)
	consider(result.ByClient, "", s.Client.Utilization)
	return b, node
}

// busyWith says what keeps the CPU of a node busy in a span: long commands before frequent ones. Commands are counted
// for the whole run, so in a burst a key, slot or command is named only if it must have been the cause then too. Its
// shares are those of the whole run, as in all tables.
func busyWith(s *result.Strategy, n *result.Node, when span, b result.Bottleneck) result.Bottleneck {
	others, all := otherPrimaries(s, n, when)
	b.Kind, b.Others = result.ByNode, others
	then := leastShare(s, n, when)
	if byChore(s, n, when, &b) {
		return b
	}
	if len(n.Calls) > 0 {
		c := &n.Calls[0]
		commands, time := commandShare(c, n), part(c.CPU, n.Utilization)
		if then(time) >= large && time >= costly*commands {
			b.Kind, b.Command, b.CommandShare, b.CPUShare = result.ByCommand, c.Command, commands, c.CPU
			b.Key, b.LongestUs = c.LongestKey, c.Longest
			return b
		}
	}
	if b.ToS > 0 {
		b.Workload = sender(s, when)
	}
	slot, commands, time := hottestSlot(s, n)
	key := ""
	if slot != nil {
		b.Slot, b.Keys = slot.Slot, slot.Keys
		if n.Role == "primary" || slot.Keys == 1 || slot.KeyShare > 0 { // primaries alone count the commands of a key
			key = slot.Key
		}
		if then(time) >= large && time >= costly*commands {
			b.Kind, b.Key, b.CommandShare, b.CPUShare = result.BySlot, key, commands, time*n.Utilization
			return b
		}
	}
	// Commands for a key or a slot that are far quicker than the others are not what the CPU is busy with.
	executing := 0.0
	for _, c := range n.Calls {
		executing += c.CPU
	}
	quick := func(slot *result.Slot, share float64) bool {
		return executing > 0 && share >= costly*part(slot.CPU, executing)
	}
	of := slices.IndexFunc(s.Slots.Hottest, func(slot result.Slot) bool { return slot.Key == n.HottestKey })
	switch {
	case then(n.KeyShare) >= dominant && (of < 0 || !quick(&s.Slots.Hottest[of], n.KeyShare)):
		b.Kind, b.Key, b.CommandShare = result.ByKey, n.HottestKey, n.KeyShare
		if slot == nil || slot.Key != b.Key {
			b.Slot, b.Keys = -1, 0
		}
		return b
	case then(commands) >= dominant && !quick(slot, commands):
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
		if long := blocking(s); long.Node == n.ID {
			long.FromS, long.ToS, long.Use = b.FromS, b.ToS, b.Use
			return long
		}
	}
	if others > 0 && others == all {
		b.Kind = result.ByAllNodes
	}
	return b
}

// mostOfRun is the share of a node's busy time from which on a span speaks for the whole run.
const mostOfRun = 2.0 / 3

// leastShare returns a function that turns a share of all that a node did into the least share of what it did in a
// span: everything else may have happened right then. If the node did most of its work in the span, shares stay.
func leastShare(s *result.Strategy, n *result.Node, when span) func(share float64) float64 {
	run := span{s.Series.Measured, len(n.CPU) - 1}
	times := run.sum(n.CPU) / when.sum(n.CPU)
	if when == run || mostOfRun*times <= 1 {
		return func(share float64) float64 { return share }
	}
	return func(share float64) float64 { return max(0, 1-float64((1-share)*times)) }
}

// sender returns the workload that sends a burst; "" if none is known to. In a burst far more operations end than at
// other times, and those that are sent in it wait longest.
func sender(s *result.Strategy, burst span) string {
	const worthWait = 0.1 // share of the burst
	series := s.Series.Throughput
	if s.Series.Measured >= len(series) {
		return ""
	}
	measured := slices.Sorted(slices.Values(series[s.Series.Measured:]))
	usual := measured[len(measured)/2]
	wide := span{burst.first, burst.last + 1} // the last replies leave when the CPU is no longer saturated
	ended := wide.sum(series)
	more := ended - float64(usual*float64(wide.last+1-wide.first))
	length := float64(burst.last+1-burst.first) * s.Series.Bucket * 1e6
	name, longest := "", worthWait*length
	for _, w := range s.Workloads {
		if w.Latency.P50 >= longest && more >= large*ended && w.Throughput*float64(len(measured)) >= dominant*more {
			name, longest = w.Name, w.Latency.P50
		}
	}
	return name
}

// byChore reports whether something else than commands takes most of a node's time in a span, and adds it to b.
func byChore(s *result.Strategy, n *result.Node, when span, b *result.Bottleneck) bool {
	for _, h := range n.Background {
		if share := part(when.mean(h.CPU), when.mean(n.CPU)); share >= dominant && h.Kind != result.ByBackground {
			b.Kind, b.CPUShare, b.LongestUs, b.Others = h.Kind, share, h.Longest, sharing(s, n, &h)
			return true
		}
	}
	by, share := background(n, when)
	if share >= dominant {
		b.Kind, b.Command, b.CPUShare = result.ByBackground, by, share
	}
	return share >= dominant
}

// background returns what keeps a CPU busy although no client asked for it, and its share of the time in a span.
func background(n *result.Node, when span) (by string, share float64) {
	var names []string
	for _, h := range n.Background {
		if took := when.mean(h.CPU); took > 0 {
			share += took
			names = append(names, h.Name)
		}
	}
	return strings.Join(names, " and "), part(share, when.mean(n.CPU))
}

// readsLeast is the share of a shard's commands from which on a replica serves reads.
const readsLeast = 0.05

// hottestSlot returns the slot that takes most CPU time of a node, with its shares of the node's commands and of its
// CPU time. A slot is counted on all nodes of its shard together; the node has its part of that.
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
	if hottest == nil || n.Commands < readsLeast*shard {
		return nil, 0, 0
	}
	return hottest, part(hottest.Share*all, shard), part(hottest.CPU*part(n.Commands, shard), n.Utilization)
}

// shardOf returns the name of the primary that a shard began with: "primary 3" of "replica 3.0".
func shardOf(node string) string {
	of, _, _ := strings.Cut(strings.Replace(node, "replica", "primary", 1), ".")
	return of
}

// otherPrimaries returns how many primaries there are beside a node, and how many of them are saturated as well.
func otherPrimaries(s *result.Strategy, beside *result.Node, when span) (busy, all int) {
	for _, n := range s.Nodes {
		if n.Role != "primary" || n.ID == beside.ID {
			continue
		}
		if all++; max(when.mean(n.CPU), n.Utilization) >= saturated {
			busy++
		}
	}
	return busy, all
}

// sharing returns how many other primaries are blocked by the same kind of work as a node, for half as long at least.
func sharing(s *result.Strategy, n *result.Node, w *result.Work) (others int) {
	for i := range s.Nodes {
		if o := &s.Nodes[i]; o.ID != n.ID && o.Role == "primary" && slices.ContainsFunc(o.Background,
			func(h result.Work) bool { return h.Kind == w.Kind && h.Longest >= w.Longest/2 }) {
			others++
		}
	}
	return others
}

// blocking returns what other operations wait for on a node with time to spare: a command, a fork or the disk. Of
// several it is the one that they wait for most, which grows with the square of its length.
func blocking(s *result.Strategy) result.Bottleneck {
	b := result.Bottleneck{Slot: -1}
	wait := s.Breakdown.Slowest.ServerWait
	if wait < large*total(s.Breakdown.Slowest) { // the slowest are the long commands themselves
		wait = s.Breakdown.All.ServerWait
		if wait < large*total(s.Breakdown.All) {
			return b
		}
	}
	worst := 0.0
	measured := func(n *result.Node) span { return span{s.Series.Measured, len(n.CPU) - 1} }
	for i := range s.Nodes {
		n := &s.Nodes[i]
		for _, h := range n.Background {
			time := measured(n).mean(h.CPU) - unnoticed(s, n)
			if wait > 0 && h.Longest >= longEnough*wait && time*h.Longest > worst {
				worst = time * h.Longest
				b = result.Bottleneck{Kind: h.Kind, Node: n.ID, Use: n.Utilization, Slot: -1, CPUShare: time,
					LongestUs: h.Longest, Others: sharing(s, n, &h)}
				if h.Kind == result.ByBackground {
					b.Kind, b.Command, b.Others = result.ByBlocking, h.Name, 0
				}
			}
		}
		for _, c := range n.Calls {
			time := part(c.CPU, n.Utilization)
			if wait > 0 && time >= costly*commandShare(&c, n) && c.Longest >= longEnough*wait &&
				c.CPU*c.Longest > worst {
				worst = c.CPU * c.Longest
				b = result.Bottleneck{Kind: result.ByBlocking, Node: n.ID, Use: n.Utilization, Slot: -1,
					Key:     c.LongestKey,
					Command: c.Command, CommandShare: commandShare(&c, n), CPUShare: c.CPU, LongestUs: c.Longest}
			}
		}
	}
	return b
}

// A span is buckets of a series, both ends included.
type span struct{ first, last int }

// sum returns the sum of a series in the span.
func (s span) sum(series []float64) (sum float64) {
	for i := s.first; i <= s.last && i < len(series); i++ {
		sum += series[i]
	}
	return sum
}

// mean returns the mean of a series in the span.
func (s span) mean(series []float64) float64 {
	return s.sum(series) / float64(max(1, s.last+1-s.first))
}

// What makes a burst worth mentioning: it is a large part of the run, or the slowest operations wait for the CPU most
// of all, for so much of the burst.
const (
	longBurst = 0.25
	worthWait = 0.05
)

// burstOf finds the longest time in which a CPU is saturated although it is not on average; the node is nil if none is
// worth mentioning.
func burstOf(s *result.Strategy) (node *result.Node, longest span) {
	length := 0
	for i := range s.Nodes {
		n := &s.Nodes[i]
		begin := 0
		for b, use := range n.CPU {
			if b < len(n.Unnoticed) {
				use -= n.Unnoticed[b]
			}
			if b < s.Series.Measured || use < saturated {
				begin = b + 1
			} else if b-begin >= length && !isNoise(s, n, span{begin, b}) {
				length = b - begin + 1
				node, longest = n, span{begin, b}
			}
		}
	}
	wait := s.Breakdown.Slowest.ServerWait
	waits := wait == largest(s.Breakdown.Slowest) && wait >= worthWait*float64(length)*s.Series.Bucket*1e6
	if length == 0 || !waits && float64(length) < longBurst*float64(len(node.CPU)) {
		return nil, span{}
	}
	return node, longest
}

// isNoise reports whether a CPU is saturated for a moment because a few more commands have come than usual: short ones,
// and nothing else. Their number varies by the square root of its mean.
func isNoise(s *result.Strategy, n *result.Node, burst span) bool {
	length := float64(burst.last+1-burst.first) * s.Series.Bucket
	_, background := background(n, burst)
	usual := float64(n.Commands * length)
	needed := usual * saturated / max(n.Utilization, 1e-6)
	return background < dominant && needed <= usual+float64(4*math.Sqrt(usual))+2 &&
		!slices.ContainsFunc(n.Calls, func(c result.Call) bool { return c.Longest >= longEnough*length*1e6 })
}

// varies reports whether a burst comes at another time in each run. Then the mean over runs rises and falls slowly, and
// only what all of them have in common is saturated.
func varies(s *result.Strategy, n *result.Node, burst span) bool {
	edge := func(b int) bool { return b >= s.Series.Measured && b < len(n.CPU) && n.CPU[b] > dominant }
	return s.Seeds > 1 && edge(burst.first-1) && edge(burst.last+1)
}

// unnoticed returns the part of a node's utilization that is due to work which no client noticed.
func unnoticed(s *result.Strategy, n *result.Node) float64 {
	return span{s.Series.Measured, len(n.Unnoticed) - 1}.mean(n.Unnoticed)
}

// commandShare returns the share of a node's commands that are such calls.
func commandShare(c *result.Call, n *result.Node) float64 {
	if c.Internal {
		return 0
	}
	return part(c.Rate, n.Commands)
}

// parts are the parts of a mean latency.
func parts(b result.Breakdown) []float64 {
	return []float64{b.Client, b.Network, b.ServerWait, b.Execution, b.Redirect, b.Proxy}
}

func largest(b result.Breakdown) float64 { return slices.MaxFunc(parts(b), cmp.Compare[float64]) }

func total(b result.Breakdown) (sum float64) {
	for _, p := range parts(b) {
		sum += p
	}
	return sum
}

// part returns the share that some is of all, 0 to 1.
func part(some, all float64) float64 {
	if all <= 0 {
		return 0
	}
	return min(1, some/all)
}
