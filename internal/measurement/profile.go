package measurement

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/meter"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// workOf gives the kind of work for each category that is not a command.
var workOf = map[meter.Category]result.Work{
	meter.EventLoop: result.WorkSockets, meter.Reads: result.WorkSockets, meter.Writes: result.WorkSockets,
	meter.Accepts: result.WorkConnections, meter.Handshakes: result.WorkHandshakes, meter.Commands: result.WorkCommands,
	meter.FanOut: result.WorkFanOut, meter.Monitors: result.WorkMonitor, meter.Cron: result.WorkCron,
	meter.Expiration: result.WorkExpiration, meter.Eviction: result.WorkEviction, meter.Replication: result.WorkReplication,
	meter.ClusterBus: result.WorkClusterBus, meter.Migration: result.WorkMigration, meter.AppendOnlyFile: result.WorkFsync,
	meter.Forks: result.WorkFork, meter.Loading: result.WorkLoading, meter.InjectedStalls: result.WorkStall,
	meter.Throttled: result.WorkThrottled, meter.CoreWait: result.WorkCoreWait, meter.Flushes: result.WorkFlush,
}

// classify returns the kind of work in category c, and the name of its command if the kind
// is broken down by command.
func (r *Run) classify(c meter.Category) (w result.Work, name string) {
	costs := &r.cl.Config.Costs
	command, ok := c.Command()
	switch {
	case (c == meter.Accepts || ok && command == wire.HELLO) && costs.Encrypted:
		return result.WorkHandshakes, ""
	case !ok:
		return workOf[c], ""
	case command == wire.HELLO:
		return result.WorkConnections, ""
	case command.IsTopologyQuery():
		return result.WorkTopology, costs.CommandName(command)
	case command.IsAdmin():
		return result.WorkMigration, ""
	case command.Publishes():
		return result.WorkFanOut, ""
	}
	return result.WorkCommands, costs.CommandName(command)
}

// profile describes the node that delayed clients the most. The nodes argument is the result
// of [Run.nodeResults].
func (r *Run) profile(nodes []result.Node) result.Profile {
	windows := make([]window, len(nodes))
	for i := range nodes {
		n := &nodes[i]
		cpu := slices.Clone(n.CPU)
		for b, harmless := range n.NonblockingCPU {
			cpu[b] = max(0, cpu[b]-harmless)
		}
		windows[i] = newWindow(r.cl, cpu, r.cl.Span.Bucket, func(e episode, usual float64) bool { return r.isNoise(i, e, usual) })
	}
	i := r.mostStressed(windows)
	w := &windows[i]
	p := result.Profile{Node: nodes[i].ID, Saturation: w.Saturation, Work: r.workUsage(i, w, &nodes[i]),
		GetUs: ratio(1e6, r.cl.Config.Costs.GetsPerSecond()), Slot: -1, KeySlot: -1}
	for j := range nodes {
		cpu := w.mean(nodes[j].CPU, true)
		if j == i || nodes[j].Role == nodes[i].Role && (nodes[j].Commands > 0 || nodes[j].Role == "replica") && cpu > 0 {
			p.Peers++
			if j != i && cpu >= saturated {
				p.OtherNodes++
			}
		}
	}
	r.summarizeSamples(i, w, &p)
	if w.Temporary() {
		p.Workload = r.surgingWorkload(w)
	}
	return p
}

// isNoise reports whether random variation in the arrival of fast commands can explain an
// episode on node i, given its usual utilization. For Poisson arrivals, the standard deviation
// of the count is the square root of its mean.
func (r *Run) isNoise(i int, e episode, usual float64) bool {
	length := time.Duration(e.end-e.first) * r.cl.Span.Bucket
	count := float64(r.nodes.commands(i) / measuredSeconds(r.cl) * length.Seconds())
	needed := count * saturated / max(usual, 1e-6)
	return usual >= hovering || needed <= count+float64(4*math.Sqrt(count))+2 &&
		!slices.ContainsFunc(r.nodes.usage(i).Accounts()[:], func(a *meter.Account) bool { return a != nil && a.Longest >= length/4 })
}

// mostStressed returns the node that matters most for a diagnosis, given each node's window.
// Among the nodes that were saturated for longest, or among all if none was, it is the one at
// which the most operations timed out, and otherwise the one at which requests waited longest.
func (r *Run) mostStressed(windows []window) int {
	longest := slices.MaxFunc(windows, func(a, b window) int { return a.saturated - b.saturated }).saturated
	best, bestRank := 0, []float64(nil)
	for i := range windows {
		usage, timeouts := r.nodes.usage(i), uint64(0)
		if all := r.cl.Failures(); all != nil {
			timeouts = all[i][checker.ServerSlow].Failed + all[i][checker.PoolExhausted].Failed + all[i][checker.FalseFailover].Failed
		}
		rank := []float64{indicator(2*windows[i].saturated >= longest), float64(timeouts), usage.ResidenceTime.Seconds(), usage.Busy.Seconds()}
		if windows[i].saturated > 0 && !windows[i].Temporary() { // agree with the reports' tables on the busiest node
			rank[1], rank[2] = math.Inf(1), windows[i].Utilization
		}
		if slices.Compare(rank, bestRank) > 0 {
			best, bestRank = i, rank
		}
	}
	return best
}

// workUsage breaks down the busy time of node i within w.
func (r *Run) workUsage(i int, w *window, n *result.Node) (all []result.WorkUsage) {
	row := func(work result.Work, name string) *result.WorkUsage {
		k := slices.IndexFunc(all, func(u result.WorkUsage) bool { return u.Work == work && u.Name == name })
		if k < 0 {
			k, all = len(all), append(all, result.WorkUsage{Work: work, Name: name})
		}
		return &all[k]
	}
	row(result.WorkSockets, "")
	for c, a := range r.nodes.usage(i).Accounts() {
		if a == nil {
			continue
		}
		u, cpu := row(r.classify(meter.Category(c))), bucketShares(r.cl, a.Series)
		inside, outside := w.mean(cpu, true), w.mean(cpu, false)
		if command, ok := meter.Category(c).Command(); ok {
			// Socket categories come first, so the command can take over its part of them.
			extra, sockets := r.describeCommand(i, command, u), &all[0]
			movedIn, movedOut := min(sockets.CPU, float64(extra*inside)), min(sockets.UsualCPU, float64(extra*outside))
			sockets.CPU, sockets.UsualCPU = sockets.CPU-movedIn, sockets.UsualCPU-movedOut
			inside, outside = inside+movedIn, outside+movedOut
		}
		u.CPU, u.UsualCPU = u.CPU+inside, u.UsualCPU+outside
		u.DelayUs += float64(a.Blocking / 2 / measuredSeconds(r.cl) * 1e6)
		if longest := micros(a.Longest); longest > u.LongestUs {
			u.LongestUs, u.OtherNodes = longest, r.blockedPeers(i, meter.Category(c), a.Longest/2)
		}
		if u.Work == result.WorkStall || u.Work == result.WorkFlush {
			u.Name = r.largestEvent(i, u.Work)
		}
	}
	all = slices.DeleteFunc(all, func(u result.WorkUsage) bool { return u.CPU < 1e-4*n.Utilization && u.DelayUs == 0 })
	slices.SortStableFunc(all, func(a, b result.WorkUsage) int { return cmp.Compare(b.CPU, a.CPU) })
	return all
}

// describeCommand fills in the per-call fields of u from the calls of command on node i. It
// returns the socket time that belongs to the command, relative to its execution time. That is
// the time to write the bytes of its replies and, for a command that only serves the client
// library, the rest of the round trip too.
func (r *Run) describeCommand(i int, command wire.Command, u *result.WorkUsage) (extra float64) {
	costs, usage := &r.cl.Config.Costs, r.nodes.usage(i)
	calls := &usage.Calls[command]
	if calls.Count == 0 {
		return 0
	}
	sockets := time.Duration(calls.ReplyBytes * costs.WriteByte / 1000)
	if !command.IsApplication() {
		sockets += time.Duration(calls.Count) * (costs.Read + costs.Write)
	}
	if u.Name != "" {
		count := float64(calls.Count)
		u.CallUs, u.CommandShare = micros(calls.Work+sockets)/count, count/r.nodes.commands(i)
		u.CallBytes, u.Constant = r.callBytes(i, command), command.Complexity() == wire.Constant
	}
	if command.Publishes() {
		u.Key = r.hotChannel(i, command)
	} else if command.HasKeys() && calls.Longest > 0 && micros(calls.Longest) >= u.LongestUs {
		u.Key = r.hot.slowestKey(i, calls)
		const slowlog = 10 * time.Millisecond // the default of slowlog-log-slower-than
		if u.Key == "" && calls.Keys == 1 && calls.Longest >= slowlog && command.Complexity() != wire.Scripted {
			u.Key = r.cl.Config.Keys.Name(calls.Key) // one of several keys that are all big
		}
	}
	if key, bytes := r.bigKey(i, command); key != "" && u.Name != "" && (u.Key == "" || u.Key == key) {
		u.Key, u.KeyBytes = key, bytes
	}
	return ratio(float64(sockets), float64(calls.Work))
}

// hotChannel returns the channel that gets most of the messages that command publishes on
// node i, or "" if there is none.
func (r *Run) hotChannel(i int, command wire.Command) string {
	calls := &r.nodes.usage(i).Calls[command]
	messages := calls.Count
	for j := range r.cl.Nodes {
		if j != i && command == wire.PUBLISH { // any node accepts it, and a channel's count covers all nodes
			messages += r.nodes.usage(j).Calls[command].Count
		}
	}
	if 2*r.hot.keyCommands(calls.Key) <= messages {
		return ""
	}
	return r.cl.Config.Keys.Name(calls.Key)
}

// largestShare estimates the share of a command's bytes on node i that belong to the key with the
// largest value.
func (r *Run) largestShare(i int) float64 {
	usage := r.nodes.usage(i)
	l := &usage.Largest
	return ratio(float64(l.Bytes)*float64(r.hot.keyCommands(l.Key)), r.callBytes(i, l.Command)*float64(usage.Calls[l.Command].Count))
}

// bigKey returns the key whose value is far larger than is usual for command on node i, or
// accounts for most of the command's bytes, and its size. The key is "" if there is none.
func (r *Run) bigKey(i int, command wire.Command) (key string, bytes float64) {
	const outlier, least = 4, 100_000
	usage := r.nodes.usage(i)
	l, mean := &usage.Largest, r.callBytes(i, command)
	if l.Command != command || !l.OneKey {
		return "", 0
	}
	standsOut := float64(l.Bytes) >= max(least, outlier*mean)
	dominates := float64(l.Bytes) >= 2*mean && r.largestShare(i) >= 0.5
	if !standsOut && !dominates {
		return "", 0
	}
	return r.cl.Config.Keys.Name(l.Key), float64(l.Bytes)
}

// callBytes returns the mean size of command's replies on node i. For a write, it returns the
// node's incoming bytes per write if that is larger.
func (r *Run) callBytes(i int, command wire.Command) float64 {
	usage := r.nodes.usage(i)
	bytes := ratio(float64(usage.Calls[command].ReplyBytes), float64(usage.Calls[command].Count))
	if command.Writes() {
		const typicalRead = 64 // bytes per request
		incoming := float64(usage.BytesIn) - float64(typicalRead*r.nodes.keyedCommands(i, false))
		bytes = max(bytes, ratio(incoming, float64(r.nodes.keyedCommands(i, true))))
	}
	return bytes
}

// blockedPeers returns the number of primaries, other than node, that work of category c
// blocked for at least d.
func (r *Run) blockedPeers(node int, c meter.Category, d time.Duration) (n int) {
	for i := range r.cl.Nodes {
		if a := r.nodes.usage(i).Accounts()[c]; i != node && a != nil && a.Longest >= d && role(r.cl, i) == "primary" {
			n++
		}
	}
	return n
}

// largestEvent returns the name of the scenario event behind the longest stall on node, or behind
// its largest synchronous flush. The work must be result.WorkStall or result.WorkFlush.
func (r *Run) largestEvent(node int, work result.Work) (name string) {
	largest := int64(0)
	for _, e := range r.cl.Timeline.Events {
		matches := e.Kind == wire.EventBlock && e.B == wire.BlockedByScenario || e.Kind == wire.EventFork
		if work == result.WorkFlush {
			matches = e.Kind == wire.EventFlush && e.B == 0
		}
		if matches && int(e.Node) == node && e.A > largest {
			name, largest = r.timeline.scenarioEvent(e), e.A
		}
	}
	return name
}

// summarizeSamples fills in the fields of p that come from node i's sampled commands.
func (r *Run) summarizeSamples(i int, w *window, p *result.Profile) {
	const minSamples = 8
	perKey, perSlot := map[wire.Key]int{}, map[slots.Slot]int{}
	var samples []meter.Sample
	for _, s := range r.nodes.usage(i).Samples {
		if !w.contains(s.At) {
			continue
		}
		samples = append(samples, s)
		perSlot[s.Slot]++
		if s.OneKey {
			perKey[s.Key]++
		}
		p.Resent += indicator(s.Resent)
	}
	total := float64(len(samples))
	if p.Resent = ratio(p.Resent, total); total < minSamples {
		p.Resent = 0
		return
	}
	keys := &r.cl.Config.Keys
	if key, n := mostFrequent(perKey); n > 0 {
		p.Key, p.KeyShare = keys.Name(key), float64(n)/total
		if role(r.cl, i) == "primary" {
			p.KeyCalls = min(1, ratio(float64(r.hot.keyCommands(key)), r.nodes.commands(i)))
		}
		if k := slices.IndexFunc(samples, func(s meter.Sample) bool { return s.OneKey && s.Key == key }); !isSlotless(r.cl) {
			p.KeySlot = int(samples[k].Slot)
		}
	}
	if slot, n := mostFrequent(perSlot); !isSlotless(r.cl) {
		p.Slot, p.SlotKeys, p.SlotShare = int(slot), r.keys.inSlot[slot], float64(n)/total
		if shard, _ := r.nodes.shardCommands(i); role(r.cl, i) == "primary" {
			p.SlotCalls = min(1, ratio(float64(r.cl.Meter.Slots()[slot].Commands), shard))
		}
		k := slices.IndexFunc(samples, func(s meter.Sample) bool { return s.Slot == slot })
		p.HashTag, _ = slots.Tag(keys.Name(samples[k].Key))
	}
}

// surgingWorkload returns the workload whose rate of commands rises the most in w, or "" if none
// rises noticeably. A surge can begin in the bucket before an episode.
func (r *Run) surgingWorkload(w *window) (name string) {
	const noticeable = 1.2
	wide, most := *w, 0.0
	wide.selected = slices.Clone(w.selected)
	for b := w.first + 1; b < len(w.selected); b++ {
		wide.selected[b-1] = w.selected[b-1] || w.selected[b]
	}
	starts := make([]float64, len(w.selected))
	for i := range r.clients.groups {
		g := &r.clients.groups[i]
		for b := range starts {
			from := sim.Time(b) * sim.Time(w.width)
			starts[b] = float64(g.started(from, from.Add(w.width)))
		}
		inside, usual := wide.mean(starts, true), wide.mean(starts, false)
		growth := (inside - usual) * max(1, g.commandsPerOp(wire.ReadOp), g.commandsPerOp(wire.WriteOp))
		if inside > float64(noticeable*usual) && growth > most {
			name, most = r.clients.workloads[i].Spec.Name, growth
		}
	}
	return name
}

// mostFrequent returns the key with the highest count. Ties go to the smallest key.
func mostFrequent[K cmp.Ordered](counts map[K]int) (best K, n int) {
	for _, k := range slices.Sorted(maps.Keys(counts)) {
		if counts[k] > n {
			best, n = k, counts[k]
		}
	}
	return best, n
}
