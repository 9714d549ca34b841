package ranking

import (
	"cmp"
	"maps"
	"slices"

	"hotslot/internal/patch"
	"hotslot/result"
)

// costTolerance is the factor by which a value must exceed the baseline's to count as a
// cost. Smaller differences are noise.
const costTolerance = 1.05

// A comparison is a strategy and the baseline.
type comparison struct{ s, ref *result.Strategy }

// tradeOffs returns the trade-offs of the strategy. Resources such as machines are measured relative to
// the baseline. Side effects such as stale reads are listed even if the baseline has them too.
func (c comparison) tradeOffs() []result.TradeOff {
	s, ref := c.s, c.ref
	all := slices.Concat(c.skippedWork(), c.throttles(), failedWork(s))
	add := func(kind result.TradeOffKind, value float64) {
		if value > 0 || value < 0 && kind == result.Machines {
			all = append(all, result.TradeOff{Kind: kind, Value: value})
		}
	}
	add(result.Machines, float64(s.Cost.Machines-ref.Cost.Machines))
	addedNodes := s.Cost.Machines + s.Cost.SharingNodes - ref.Cost.Machines - ref.Cost.SharingNodes
	add(result.Nodes, float64(min(addedNodes, s.Cost.SharingNodes-ref.Cost.SharingNodes)))
	if s.Cost.Replicas > 0 { // Giving up the last one is a caveat.
		add(result.FewerReplicas, float64(ref.Cost.Replicas-s.Cost.Replicas))
	}
	add(result.Proxies, float64(s.Cost.Proxies-ref.Cost.Proxies))
	add(result.IOThreads, float64(s.Cost.IOThreads-ref.Cost.IOThreads))
	add(result.ClientProcesses, float64(s.Client.Processes-ref.Client.Processes))
	if slices.ContainsFunc(ref.Workloads, c.renamesKeys) {
		all = append(all, result.TradeOff{Kind: result.RenamedKeys})
	}
	all = append(all, c.droppedTags()...)
	if c.changes("cluster.version") {
		all = append(all, result.TradeOff{Kind: result.OtherVersion})
	}
	extra := extraCommands(s, ref)
	if extra == nil && slices.ContainsFunc(ref.Workloads, c.splitsKeys) { // Otherwise the split would look free.
		extra = []result.TradeOff{{Kind: result.SplitKeys}}
	}
	all = append(all, extra...)
	// Only a change to a workload adds keys. Keeping those that ref rejects, evicts or has yet to load is not a cost.
	addsKeys := c.changes("workload") && ref.Cost.Evicted+ref.Errors.Kinds["OOM"]+ref.Cost.OriginRate == 0
	// Queues exist only while they hold jobs, so their number at the end of a run means little.
	hasQueues := slices.ContainsFunc(ref.Workloads, func(w result.Workload) bool { return w.Queue != nil })
	if ref.Cost.StoredKeys > 0 && addsKeys && !hasQueues {
		add(result.StoredKeys, ifHigher(s.Cost.StoredKeys/ref.Cost.StoredKeys, 1))
	}
	all = append(all, moreHardware(s.Hardware, ref.Hardware)...)
	all = append(all, lessHardware(s.Hardware, ref.Hardware)...)
	add(result.LocalCache, s.Cost.CachedBytes)
	add(result.Invalidations, s.Cost.Invalidations)
	if s.Cost.OriginRate > costTolerance*ref.Cost.OriginRate {
		add(result.DatabaseReads, s.Cost.OriginRate)
	}
	add(result.EvictedKeys, s.Cost.Evicted)
	all = append(all, staleReads(s)...)
	add(result.BufferedWrites, s.Cost.Buffered)
	add(result.LostDurability, float64(ref.Cost.Durability-s.Cost.Durability))
	add(result.CrossSlotErrors, s.Cost.CrossSlot)
	add(result.WritesLost, s.Cost.LostWrites)
	add(result.RepeatedIncrements, s.Cost.RepeatedIncrements)
	add(result.LostMessages, s.MessageLossRate())
	return all
}

// staleReads returns the stale reads of each workload that has enough to count as a price. A caveat says that they are
// possible at all. It leaves out the name of an only workload.
func staleReads(s *result.Strategy) (all []result.TradeOff) {
	const minShare = 1e-5
	for _, w := range s.Workloads {
		t := result.TradeOff{Kind: result.StaleReads, Value: w.StaleRate, AgeUs: w.StaleAge}
		if len(s.Workloads) > 1 {
			t.Subject = w.Name
		}
		if t.Value >= minShare {
			all = append(all, t)
		}
	}
	return all
}

// renamesKeys reports whether the strategy gives the keys of w other names.
func (c comparison) renamesKeys(w result.Workload) bool {
	return c.changesWorkload(w.Name, "keys", "key")
}

// droppedTags returns the hash tags that the strategy's shards or copies lack, and the baseline's keys have.
func (c comparison) droppedTags() (all []result.TradeOff) {
	for _, l := range c.s.Layouts {
		t := result.TradeOff{Kind: result.DroppedTag, Subject: l.DroppedTag}
		isOld := slices.ContainsFunc(c.ref.Layouts, func(was result.Layout) bool { return was.DroppedTag == t.Subject })
		if t.Subject != "" && !isOld && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	return all
}

// splitsKeys reports whether the strategy splits keys of w that are whole in the baseline.
func (c comparison) splitsKeys(w result.Workload) bool {
	path := string(patch.Workload(w.Name).Join("shards"))
	isSplit := func(shards any) bool { return !slices.Contains([]any{nil, "", int64(1)}, shards) }
	return isSplit(c.s.Changes[path]) && !isSplit(cmp.Or(c.ref.Changes[path], c.s.Replaced[path]))
}

// moreHardware returns the resources of which the strategy's machines have more than the baseline's.
func moreHardware(is, was result.Hardware) (all []result.TradeOff) {
	for _, path := range slices.Sorted(maps.Keys(was)) {
		amount, isLimited := is[path]
		switch factor := ifHigher(amount/was[path], 1); {
		case factor > 0 && path == "node.maxmemory":
			all = append(all, result.TradeOff{Kind: result.Memory, Value: factor})
		case factor > 0 || !isLimited:
			all = append(all, result.TradeOff{Kind: result.MoreHardware, Value: factor, Subject: path})
		}
	}
	return all
}

// lessHardware returns the limited resources of which the strategy's machines have less than the baseline's.
func lessHardware(is, was result.Hardware) (all []result.TradeOff) {
	for _, path := range slices.Sorted(maps.Keys(was)) {
		if ifHigher(was[path], is[path]) > 0 {
			all = append(all, result.TradeOff{Kind: result.LessHardware, Value: 1 - is[path]/was[path], Subject: path})
		}
	}
	return all
}

// extraCommands returns the highest number of commands per read and per write among the
// workloads in which s needs more commands than ref.
func extraCommands(s, ref *result.Strategy) (all []result.TradeOff) {
	read, write := 0.0, 0.0
	for _, w := range s.Workloads {
		for _, was := range ref.Workloads {
			if was.Name == w.Name {
				read = max(read, ifHigher(w.CommandsPerRead, was.CommandsPerRead))
				write = max(write, ifHigher(w.CommandsPerWrite, was.CommandsPerWrite))
			}
		}
	}
	if min(read, write) > costTolerance && max(read, write) < costTolerance*min(read, write) {
		return []result.TradeOff{{Kind: result.CommandsPerOperation, Value: max(read, write)}}
	}
	if read > costTolerance { // one command per read is not a cost
		all = append(all, result.TradeOff{Kind: result.CommandsPerRead, Value: read})
	}
	if write > costTolerance {
		all = append(all, result.TradeOff{Kind: result.CommandsPerWrite, Value: write})
	}
	return all
}

// ifHigher returns value if it exceeds ref by more than costTolerance, and 0 otherwise.
func ifHigher(value, ref float64) float64 {
	if ref > 0 && value > costTolerance*ref {
		return value
	}
	return 0
}
