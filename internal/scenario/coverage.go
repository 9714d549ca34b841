package scenario

import (
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file says what the runs of a scenario cover, for the rules in package doubt.

// DisturbsWarmup reports whether e can do its harm before the measurements begin, and does not repeat it.
func (s *Settings) DisturbsWarmup(e *fault.Event) bool {
	first, delay := rootTrigger(s.Events, e)
	if first.When.Never() || first.When.After != "" || first.When.Alert != nil || !e.Random.Every.IsZero() {
		return false
	}
	start := time.Duration(first.When.At.Add(time.Duration(delay)))
	isTransient := e.Do.Has(fault.Migrates|fault.Blocks|fault.Promotes|fault.CausesOutage) || e.For > 0
	return isTransient && start < s.Warmup
}

// LaterExpiry returns when the keys of job w start to expire, if that is after the run but before the next round renews
// them. Otherwise it returns 0.
func (s *Settings) LaterExpiry(w *Workload) time.Duration {
	ttl := w.TTL.Mean()
	if !w.Kind.Info().Periodic || ttl == 0 || ttl >= w.Every.Mean() || s.firstMeasuredRound(w)+ttl < s.runTime() {
		return 0
	}
	return s.firstMeasuredRound(w) + ttl
}

// MissesTogether reports whether the keys of the job w have readers, and expire at about the same time.
func (s *Settings) MissesTogether(w *Workload) bool {
	ttl := w.TTL.Mean()
	reads := func(other Workload) bool { return other.ReadShare() > 0 && w.Overlaps(&other.Spec) }
	return w.TTL.At(0) > ttl/10*9 && w.Pace().Mean() < ttl/2 && slices.ContainsFunc(s.Workloads, reads)
}

// RampsAtEnd reports whether the rate of w rises noticeably in the last few query times of the run, which is too late
// for the origin to fill up.
func (s *Settings) RampsAtEnd(w *Workload) bool {
	const queries, noticeable = 3, 1.05
	end := s.Warmup + s.Duration
	return w.Ramp != nil && w.rateAt(end) > noticeable*w.rateAt(max(0, end-queries*s.Origin.QueryTime.Mean()))
}

// MayOverloadOrigin reports whether there is an origin that could not keep up if every read of the keys of w missed.
func (s *Settings) MayOverloadOrigin(w *Workload) bool {
	if !s.Origin.Enabled() {
		return false
	}
	var rate float64
	for i := range s.Workloads {
		if reader := &s.Workloads[i]; reader == w || w.Overlaps(&reader.Spec) {
			sent := reader.Admitted(s.PeakRate(reader))
			rate += float64(sent * reader.ShareOf(wire.Command.GetsStrings) * reader.KeysPerOp())
		}
	}
	return rate*s.Origin.QueryTime.Mean().Seconds() > float64(s.Origin.Concurrency)
}

// CoversReplicaReads reports whether q covers a workload that reads from replicas.
func (s *Settings) CoversReplicaReads(q result.Quantity) bool {
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool {
		isCovered := slices.Contains([]string{"", w.Name, w.PartOf}, q.Selector["workload"])
		reads := w.MaySend(func(c wire.Command) bool { return !c.Writes() })
		return isCovered && reads && s.ReadFromOf(&w).UsesReplicas()
	})
}

// UnpaidHandshakes returns the CPU time of one TLS handshake for each client process, if an event can make them connect
// to another node but their connections open at no cost. Otherwise it returns 0.
func (s *Settings) UnpaidHandshakes() time.Duration {
	c := &s.Client
	isFree := c.Pipelined || c.Connections == 0 || c.Pool.ConnectTimeout == 0
	reconnects := slices.ContainsFunc(s.Events, func(e fault.Event) bool {
		return e.Do.Has(fault.Promotes|fault.CausesOutage) && !e.When.Never()
	})
	if !s.Node.TLS || s.Proxy.Pods > 0 || !isFree || !reconnects {
		return 0
	}
	costs, _ := s.Node.CostModel() // checked when the scenario was loaded
	return time.Duration(s.AllProcesses()) * costs.Handshake
}

// MayCrossSlots reports whether the real commands of w use several keys without a hash tag, whereas a run lets one
// key stand for them all.
func (s *Settings) MayCrossSlots(w *Workload) bool {
	combinesKeys := slices.ContainsFunc(w.Sent(), wire.Command.CombinesKeys)
	return s.LacksQueueTag(w) || w.BatchSize() == 1 && combinesKeys && s.lacksTag(w)
}

// lacksTag reports whether the cluster has slots, and some key of w has no hash tag.
func (s *Settings) lacksTag(w *Workload) bool {
	isUntagged := func(key string) bool {
		_, hasTag := slots.Tag(key)
		return !hasTag
	}
	return s.Cluster.HasSlots() && (!w.HasTag() || slices.ContainsFunc(w.KeyList, isUntagged))
}

// SustainedKeys returns the lowest share of a range of the keys of w that the writes keep alive in the long run, and
// the longest mean TTL that they give those keys. The share is 1 if no key expires.
func (s *Settings) SustainedKeys(w *Workload) (share float64, ttl time.Duration) {
	share = 1
	for _, r := range s.KeyRanges() {
		if !r.has(w) || !slices.ContainsFunc(r.group, user.HasTTL) {
			continue
		}
		share = min(share, 1-s.missingWhenSettled(r.group))
		for _, u := range r.group {
			ttl = max(ttl, u.TTL.Mean())
		}
	}
	return share, ttl
}
