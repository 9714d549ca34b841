package collect

import (
	"cmp"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/clientstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file defines recovery for the metric recovery_time, the reports and the capacity search.

// An outage is a period in which a slot is not served, or operations or flushes of buffered writes fail or hang.
// Service has recovered when it ends. Operations that started in it may time out much later, which does not prolong it.
type outage struct {
	from, to sim.Time
	since    sim.Time      // operations that are in flight from this time on can be affected
	unserved bool          // it begins with a slot that is not served
	failures checker.Tally // the operations that fail in it
	ongoing  bool          // the run or the traffic ends first
	isLatent bool          // operations would have failed in it, but need not have
}

// touches reports whether interval i of a recorder holds operations that o affects. That includes those that start
// just after it, while queues drain. It judges whole buckets, so that the windows of thresholds make no difference.
func (o outage) touches(r *clientstats.Recorder, i int) bool {
	from := (r.EndOf(i) - 1) / sim.Time(r.Bucket) * sim.Time(r.Bucket)
	first, end := r.Between(from, from.Add(r.Bucket))
	var longest time.Duration
	for j := first; j < end; j++ {
		longest = max(longest, r.Series[j].Max())
	}
	return from.Add(r.Bucket+longest) >= o.since && from <= o.to.Add(clientstats.HangTime)
}

// recoveryTime returns the length of the longest outage. If the run ends during an outage, it returns the
// length of that one so far, and false.
func recoveryTime(outages []outage) (took time.Duration, recovered bool) {
	for _, o := range outages {
		if o.ongoing {
			return o.to.Sub(o.from), false
		}
		took = max(took, o.to.Sub(o.from))
	}
	return took, true
}

// outages returns the separate outages of the run, in order. Two outages are separate if there is full
// service between them, and the second follows another event or kill, or begins with an unserved slot.
// Errors that merely recur, as when idle clients still have an old slot map, prolong the first.
func (r *Run) outages() []outage { return r.outagesWithout(func(outage) bool { return false }) }

// outagesWithout is like outages, but leaves out some of the disruptions.
func (r *Run) outagesWithout(isLeftOut func(outage) bool) (all []outage) {
	faults, _ := r.faults()
	times := r.cl.Timeline.StartTimes
	firstFault := sim.Never
	if len(faults) > 0 {
		firstFault = times[faults[0]]
	}
	onsets := r.onsets(faults)
	causes := slices.Concat(times, onsets)
	recoveredAt := sim.Time(-1)
	for _, next := range slices.DeleteFunc(r.disruptions(firstFault), isLeftOut) {
		isBetween := func(at sim.Time) bool { return at > recoveredAt && at <= next.from }
		isSeparate := next.from.Sub(recoveredAt) > clientstats.HangTime &&
			(next.unserved || slices.ContainsFunc(causes, isBetween))
		if all == nil || isSeparate {
			from := next.from
			for _, at := range onsets { // A fault such as a partition takes a while to have an effect.
				if isBetween(at) && next.from.Sub(at) <= 2*max(FailureTimeout(r.cl), clientstats.HangTime) {
					from = at
				}
			}
			all = append(all, outage{from: from, since: min(from, next.since), unserved: next.unserved})
		}
		last := &all[len(all)-1]
		last.to = max(last.to, next.to)
		last.failures.Add(next.failures)
		recoveredAt = last.to
	}
	if all != nil {
		last := &all[len(all)-1]
		if last.to >= r.cl.Span.To || r.isOngoing(last.failures) {
			last.to, last.ongoing = r.cl.Span.To, true
		}
		last.ongoing = last.ongoing || r.endsWithTraffic(last.failures)
		// Without a fault, a slow command that happens to be running at the end is not an outage that never ends.
		isBrief := last.ongoing && last.to.Sub(last.from) < clientstats.HangTime
		if isBrief && len(onsets) == 0 && last.from > r.cl.Span.From {
			return all[:len(all)-1]
		}
	}
	return all
}

// endsWithTraffic reports whether the failures in t may have ended only because the workloads that had them paused.
// Unlike [Run.isOngoing], it measures the gap since the last failure in operations, not in time.
func (r *Run) endsWithTraffic(t checker.Tally) bool {
	from, to := r.bucketStart(t.FirstStart), r.bucketEnd(t.LastStart)
	var failed, during, after uint64
	for _, g := range r.clients.groups {
		if n := g.failedIn(from, to, ""); n > 0 {
			failed += n
			during += g.started(from, to)
			after += g.started(to, r.cl.Span.To)
		}
	}
	return t.Failed > 0 && after*failed < quietGaps*during
}

// excusedBy returns the outages that q leaves out. One that nothing can end is the state of the system from then on.
func (r *Run) excusedBy(q result.Quantity) []outage {
	if !q.OutsideOutages {
		return nil
	}
	all := r.outagesWithout(func(o outage) bool { return o.isLatent }) // It would excuse only unrelated errors.
	return slices.DeleteFunc(all, func(o outage) bool { return o.ongoing && r.cl.NeverRecovers })
}

// onsets returns the times of the faults and of all kills, in order. One event, such as a rolling restart, can
// stop many nodes.
func (r *Run) onsets(faults []int) (all []sim.Time) {
	for _, i := range faults {
		all = append(all, r.cl.Timeline.StartTimes[i])
	}
	for _, e := range r.cl.Timeline.Events {
		if e.Kind == wire.EventKill {
			all = append(all, e.At)
		}
	}
	slices.Sort(all)
	return all
}

// disruptions returns the overlapping periods that outages consist of, in order of their start. If there
// is a fault, they begin no earlier than firstFault, which is otherwise [sim.Never].
//
// Hangs, and failures that a fault does not cause directly, count only if there were none before the fault,
// as with a reconnection storm. Commands that block by design hang only if the run ends while they wait for a
// primary that Sentinels have replaced.
func (r *Run) disruptions(firstFault sim.Time) (all []outage) {
	for _, o := range r.cl.Outage.Each {
		all = append(all, outage{from: o.From, to: o.To, since: o.From, unserved: true})
	}
	for cause := range checker.NumCauses {
		streaks := r.cl.Streaks(cause)
		isOld := func(t checker.Tally) bool { return t.First < firstFault }
		isNew := !slices.ContainsFunc(streaks, isOld) && firstFault > r.cl.Span.From
		hasOwnCause := cause == checker.OutOfMemory || cause == checker.CrossSlot || cause == checker.Migrating
		if cause.IsFault() || isNew && !hasOwnCause {
			for _, t := range streaks {
				all = append(all, outage{from: t.First, to: t.Last, since: t.FirstStart, failures: t})
			}
		}
	}
	addHangs := func(hangs clientstats.Hangs) {
		if !slices.ContainsFunc(hangs, func(h clientstats.Hang) bool { return h.From < firstFault }) {
			for _, h := range hangs {
				all = append(all, outage{from: h.From, to: h.To, since: h.From.Add(-clientstats.HangTime)})
			}
		}
	}
	addHangs(r.cl.Buffered.Hangs)
	for _, h := range r.cl.StaleConsumers { // The command may have blocked long before the fault.
		all = append(all, outage{from: h.From, to: h.To, since: h.From})
	}
	for i, w := range r.clients.workloads {
		if slices.ContainsFunc(w.Spec.Sent(), wire.Command.Blocks) {
			continue
		}
		for _, recorder := range r.clients.groups[i].recorders {
			addHangs(recorder.Hangs)
		}
	}
	if firstFault != sim.Never {
		all = append(all, r.shortages()...)
		all = slices.DeleteFunc(all, func(o outage) bool { return o.to < firstFault })
		for i := range all {
			all[i].from = max(all[i].from, firstFault)
		}
	}
	slices.SortStableFunc(all, func(a, b outage) int { return cmp.Compare(a.from, b.from) })
	return all
}

// shortages returns the periods in which a write would have failed for a lack of replicas, whether or not one was sent.
// The run must have a fault.
func (r *Run) shortages() (all []outage) {
	for id, n := range r.cl.Nodes {
		if n.Shortages() != nil && r.needsReplicas(id) {
			for _, s := range n.Shortages() {
				if s.From < r.cl.Span.To {
					all = append(all, outage{from: s.From, to: s.To, since: s.From, isLatent: true})
				}
			}
		}
	}
	if r.lacksReplicas() {
		faults, _ := r.faults()
		lastFault := min(slices.Max(r.onsets(faults)), r.cl.Span.To)
		all = append(all, outage{from: lastFault, to: r.cl.Span.To, since: lastFault})
	}
	return all
}

// lacksReplicas reports whether the run ends with a primary that has too few replicas for the writes of a workload.
func (r *Run) lacksReplicas() bool {
	for id, n := range r.cl.Nodes {
		if n.Serving() && (n.LacksReplicas() && r.needsReplicas(id) || r.waitsInVain(id)) {
			return true
		}
	}
	return false
}

// needsReplicas reports whether node id gets writes to which min-replicas-to-write applies. Not every workload declares
// its commands, so a write that has failed counts too.
func (r *Run) needsReplicas(id int) bool {
	for i, w := range r.clients.workloads {
		_, isServed := r.slotOn(id, i)
		writes := slices.ContainsFunc(w.Spec.Sent(), r.cl.Nodes[id].NeedsReplicasFor)
		if isServed && (writes || r.hasLackedReplicas(id)) {
			return true
		}
	}
	return false
}

// waitsInVain reports whether writes to node id wait for more replicas than it has. Whether WAIT then fails depends on
// the timeouts, so this counts only once it has.
func (r *Run) waitsInVain(id int) bool {
	if !r.hasLackedReplicas(id) {
		return false
	}
	for _, load := range r.cl.Config.Workloads {
		slot, isServed := r.slotOn(id, r.workloadOf[load.Number])
		if isServed && load.Acks > 0 && r.cl.ReplicaOf(slot, int(load.Acks)-1) < 0 {
			return true
		}
	}
	return false
}

// hasLackedReplicas reports whether a write has failed because node id had too few replicas.
func (r *Run) hasLackedReplicas(id int) bool {
	failures := r.cl.Failures()
	return failures != nil && failures[id][checker.TooFewReplicas].Failed > 0
}

// slotOn returns a slot of workload i that the shard of node id owns at the end of the run. It reports false if there
// is none, or if the workload is idle.
func (r *Run) slotOn(id, i int) (slots.Slot, bool) {
	w := r.clients.workloads[i]
	for _, slot := range w.Keys().Slots {
		if r.owners.final[slot] == r.cl.Nodes[id].PrimaryOf() {
			return slot, r.clients.groups[i].Started > 0
		}
	}
	return 0, false
}

// tailOf returns the part of o, which must have ended, that follows the last time at which a slot was not served.
func (r *Run) tailOf(o outage) (tail result.Tail) {
	served := o.from
	for _, unserved := range r.cl.Outage.Each {
		if unserved.To <= o.to {
			served = max(served, unserved.To)
		}
	}
	if served == o.from {
		return tail
	}
	tail.Seconds = o.to.Sub(served).Seconds()
	for _, t := range slices.Concat(r.cl.Streaks(checker.StaleSlotMap), r.cl.Streaks(checker.OldAddress)) {
		if t.LastStart <= o.to {
			tail.StaleS = max(tail.StaleS, t.LastStart.Sub(served).Seconds())
		}
	}
	return tail
}

// describeOutages sets the fields of f that describe the outages. The faults are indexes of scenario events.
func (r *Run) describeOutages(f *result.Fault, faults []int, outages []outage) {
	took, recovered := recoveryTime(outages)
	f.RecoveryS, f.Recovered = took.Seconds(), recovered
	f.UnrecoveredSeeds, f.Permanent = int(indicator(!recovered)), r.cl.NeverRecovers
	f.LacksReplicas = !recovered && r.lacksReplicas()
	operations := 0.0
	for _, o := range outages {
		described := result.Outage{
			Period: result.Period{FromS: seconds(o.from), ToS: seconds(o.to), Ongoing: o.ongoing},
		}
		if o.ongoing {
			described.ToS = seconds(r.cl.Span.To)
		}
		if events := r.faultsAt(faults, o.from); events != nil {
			described.Trigger = r.trigger(events...)
		}
		f.Outages = append(f.Outages, described)

		if recovered && o.to.Sub(o.from) == took {
			f.Tail = r.tailOf(o)
		}
		begin, end := r.bucketStart(o.from), min(r.cl.Span.To, r.bucketEnd(o.to))
		share := ratio(float64(o.to-o.from), float64(end-begin))
		operations += float64(share * float64(r.clients.all.started(begin, end)))
	}
	all := &r.clients.all
	f.Failed = float64(all.failedIn(0, sim.Never, "") - all.without(gaps{outages: outages}).failedIn(0, sim.Never, ""))
	f.FailedShare = min(1, ratio(f.Failed, operations))
	if !recovered {
		from := r.bucketStart(r.cl.Span.To.Add(-took / 10))
		failed := r.clients.all.failedIn(from, r.cl.Span.To, "")
		succeeded := r.clients.all.window(from, r.cl.Span.To)
		f.FinalErrorRate = ratio(float64(failed), float64(failed+succeeded.Count()))
		f.FinalS = r.cl.Span.To.Sub(from).Seconds()
	}
}
