package diff

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A technique is a way of serving a workload that gives up a guarantee.
type technique struct {
	givesUp workloads.Guarantee
	isUsed  func(*scenario.Settings, *scenario.Workload) bool
}

// techniques lists those that take more than one setting to recognize. The others are in [Adjustables].
var techniques = []technique{
	{workloads.FreshReads, func(s *scenario.Settings, w *scenario.Workload) bool {
		return s.ReadFromOf(w).UsesReplicas()
	}},
	{workloads.FreshReads, func(s *scenario.Settings, w *scenario.Workload) bool { return s.CacheOf(w).Entries > 0 }},
	{workloads.FreshReads, func(s *scenario.Settings, w *scenario.Workload) bool { return s.CacheOf(w).Coalesces() }},
	{workloads.FreshReads, func(s *scenario.Settings, _ *scenario.Workload) bool { return s.Proxy.Cache.Enabled() }},
	{workloads.FreshReads, func(_ *scenario.Settings, w *scenario.Workload) bool { return w.Copies > 1 }},
	{workloads.WholeKeys, func(_ *scenario.Settings, w *scenario.Workload) bool {
		return isSplit(w) && w.Elements == 0 || w.FlushInterval > 0
	}},
	{workloads.WholeCollections, func(_ *scenario.Settings, w *scenario.Workload) bool {
		return isSplit(w) && w.Elements > 0
	}},
	{workloads.Retention, func(s *scenario.Settings, w *scenario.Workload) bool {
		policy := s.Node.MaxmemoryPolicy
		return strings.HasPrefix(policy, "allkeys-") || strings.HasPrefix(policy, "volatile-") && !w.TTL.IsZero()
	}},
	{workloads.Retention, func(_ *scenario.Settings, w *scenario.Workload) bool {
		return slices.ContainsFunc(w.Sent(), func(c wire.Command) bool { return c.Trims() && !c.Adds() })
	}},
	{workloads.Durability, func(_ *scenario.Settings, w *scenario.Workload) bool { return w.BuffersWrites() }},
	{workloads.Durability, func(_ *scenario.Settings, w *scenario.Workload) bool { return w.WaitReplicas == 0 }},
	{
		workloads.Durability,
		func(s *scenario.Settings, _ *scenario.Workload) bool { return s.Cluster.Replicas.Max() == 0 },
	},
}

// isSplit reports whether the values of w are divided among several keys. Queues, channels and independent shards
// have no whole value.
func isSplit(w *scenario.Workload) bool {
	isMessaging := w.Purpose == workloads.PurposeQueue || w.ConsumerProtocol() != nil ||
		slices.ContainsFunc(w.Sent(), wire.Command.Publishes)
	return w.Shards > 1 && !w.IndependentShards && !isMessaging
}

// withoutGuarantee has the caveat for a workload whose purpose is unknown. Each text is a format for the names of
// one or more workloads.
var withoutGuarantee = []struct {
	workloads.Guarantee
	result.Caveat
}{
	{workloads.FreshReads, caveat("%s can tolerate stale reads").Caveat},
	{workloads.WholeKeys, caveat("no key of %s is a lock, a limit or an ID").Caveat},
	{workloads.WholeCollections, caveat("%s can do without atomic commands on a whole collection").Caveat},
	{workloads.Retention, caveat("%s can afford to lose old data").Caveat},
	{workloads.Durability, priced(result.DataRisk, "%s "+result.AffordsLostWrites).Caveat},
}

// caveats returns the prices of the chosen settings, and compares the guarantees that are given up with what the
// workloads are for. A workload whose purpose does not need a guarantee adds nothing.
func (v sides) caveats(chosen patch.Patch) (all result.Caveats) {
	var everywhere []workloads.Guarantee
	for _, price := range v.prices(chosen) {
		all, everywhere = all.With(price.Caveat), append(everywhere, price.GivesUp)
	}
	all = all.With(v.lessForApplication(chosen)...).With(v.lostFailover(), v.olderValues(), v.shortTimeout())
	all = all.With(v.fewerAcks(chosen)...).With(v.brokenQueues()...)
	for _, without := range withoutGuarantee {
		g := without.Guarantee
		var unknown []string
		var age time.Duration // of their cached values
		for i := range v.after.Workloads {
			w := &v.after.Workloads[i]
			switch purpose := v.after.PurposeOf(w); {
			case !canNotice(w, g) || !slices.Contains(everywhere, g) && !v.givesUp(w, g):
			case purpose == "" && g == workloads.FreshReads && acceptsStaleReads(v.after, w):
			case purpose == "":
				unknown, age = append(unknown, w.Name), max(age, cachedAge(v.after, w))
			case slices.Contains(workloads.Needs[purpose], g):
				conflict := fmt.Sprintf("%s is a %s, which needs %s", w.Name, purpose, g)
				all = all.With(result.Caveat{Kind: result.BreaksPurpose, Text: conflict})
			}
		}
		if unknown == nil {
			continue
		}
		names := text.List(slices.Sorted(slices.Values(unknown)))
		condition := fmt.Sprintf(without.Text, names)
		if g == workloads.FreshReads && age > 0 && age < forever {
			condition = names + " can tolerate reads about " + text.Seconds(age.Seconds()) + " old"
		}
		all = all.With(result.Caveat{Kind: without.Kind, Text: "only if " + condition})
	}
	return all
}

// forever is the [cachedAge] of values that never expire.
const forever = time.Duration(math.MaxInt64)

// cachedAge returns how long the local cache of w keeps a value that another process has overwritten. It is 0 if
// there is no cache, or the nodes invalidate it.
func cachedAge(s *scenario.Settings, w *scenario.Workload) time.Duration {
	c := s.CacheOf(w)
	if c.Entries == 0 || c.Tracks() {
		return 0
	}
	return cmp.Or(c.TTL.Mean(), forever)
}

// acceptsStaleReads reports whether the SLO already says that w can tolerate its stale reads. A cache that outlasts
// the limit is not covered, because a run with few writes can meet the limit anyway.
func acceptsStaleReads(s *scenario.Settings, w *scenario.Workload) bool {
	return w.StaleLimit > 0 && cachedAge(s, w) <= w.StaleLimit && !s.Proxy.Cache.Enabled()
}

// olderValues returns the condition of a longer TTL for what clients load from the database, or the zero Caveat. The
// database never changes in a run, so no run counts these values as stale.
func (v sides) olderValues() result.Caveat {
	const subject = "only if values from the database may "
	was, is := v.before.Origin.TTL.Mean().Seconds(), v.after.Origin.TTL.Mean().Seconds()
	switch {
	case !v.before.Origin.Enabled() || !v.after.Origin.Enabled() || was == 0:
	case is == 0:
		return caveat(subject + "never expire").Caveat
	case is > (1+rounding)*was:
		return caveat(subject + "be " + text.Seconds(is) + " old").Caveat
	}
	return result.Caveat{}
}

// brokenQueues returns a caveat for each queue that now lacks the hash tag that it needs.
func (v sides) brokenQueues() (all []result.Caveat) {
	for _, w := range v.after.Workloads {
		if was := v.before.Workload(w.Name); v.after.LacksQueueTag(&w) && (was == nil || !v.before.LacksQueueTag(was)) {
			all = append(all, priced(result.BreaksPurpose, w.Name+" needs a hash tag on a cluster").Caveat)
		}
	}
	return all
}

// lostFailover returns the caveat of a change that leaves a primary without a replica that could outlive it, or the
// zero Caveat. It does not look at the placement of single nodes.
func (v sides) lostFailover() result.Caveat {
	was, is := v.before.Cluster.Replicas, v.after.Cluster.Replicas
	if was.Max() > 0 && is.Max() == 0 {
		return priced(result.DataRisk, "no replicas, so no failover").Caveat
	}
	if was.Max() > 0 && v.after.Cluster.Machines == 1 && v.before.Cluster.Machines != 1 {
		return priced(result.DataRisk, "all nodes on one machine, so no failover if it fails").Caveat
	}
	for i := range v.after.Cluster.Primaries {
		if is.Of(i) == 0 && was.Of(min(i, v.before.Cluster.Primaries-1)) > 0 {
			return priced(result.DataRisk, fmt.Sprintf("no replica for primary %d, so no failover", i)).Caveat
		}
	}
	return result.Caveat{}
}

// shortTimeout returns a caveat if a new time limit of the client ends the blocking command of some consumers. A run
// shows that only if their queue happens to be empty.
func (v sides) shortTimeout() result.Caveat {
	was, is := &v.before.Client, &v.after.Client
	isNew := was.Timeout != is.Timeout || was.Deadline != is.Deadline
	for _, w := range v.after.Workloads {
		if isNew && w.ConsumerProtocol() != nil && is.CutsShort(w.BlockTimeout) {
			return lastResort("the consumers of " + w.Name + " time out whenever their queue is empty").Caveat
		}
	}
	return result.Caveat{}
}

// fewerAcks returns a caveat for each workload whose writes are chosen to wait for fewer replicas.
func (v sides) fewerAcks(chosen patch.Patch) (all []result.Caveat) {
	for i := range v.after.Workloads {
		is := &v.after.Workloads[i]
		was, name := v.before.Workload(is.Name), cmp.Or(is.PartOf, is.Name)
		isChosen := chosen.Touches(patch.Workload(name).Join("wait_replicas"))
		if was != nil && isChosen && is.WaitReplicas < was.WaitReplicas {
			clause := fmt.Sprintf("writes of %s wait for %s instead of %d",
				name, text.Plural(is.WaitReplicas, "replica"), was.WaitReplicas)
			all = append(all, priced(result.DataRisk, clause).Caveat)
		}
	}
	return all
}

// lessForApplication returns a condition for each way in which a workload is chosen to get less from its keys, because
// no run can check that the application could do with that.
func (v sides) lessForApplication(chosen patch.Patch) (all []result.Caveat) {
	values := func(w *scenario.Workload) float64 {
		return float64(max(w.Count, len(w.KeyList))) * float64(max(1, w.Elements))
	}
	add := func(format string, args ...any) {
		all = append(all, result.Caveat{Kind: result.Conditional, Text: "only if " + fmt.Sprintf(format, args...)})
	}
	for i := range v.after.Workloads {
		is := &v.after.Workloads[i]
		was := v.before.Workload(is.Name)
		if was == nil || !chosen.Touches(patch.Workload(is.Name)) {
			continue
		}
		share := values(is) / values(was)
		if is.Prefill != nil && *is.Prefill < was.PrefillRatio() {
			share *= *is.Prefill / was.PrefillRatio()
		}
		bytes := share * float64(is.ValueSize) / float64(was.ValueSize)
		switch isSmaller := bytes < 1-rounding; {
		case bytes == 0:
			add("%s can do without its existing data", is.Name)
		case isSmaller && share < 1-rounding:
			add("%s can do with %s of its data", is.Name, text.Percent(bytes))
		case isSmaller: // Compression loses nothing.
			add("the values of %s can shrink to %s of their size", is.Name, text.Percent(bytes))
		}
		ttl, oldTTL := is.TTL.Mean().Seconds(), was.TTL.Mean().Seconds()
		if ttl > 0 && (oldTTL == 0 || ttl < (1-rounding)*oldTTL) {
			add("the keys of %s may expire after %s", is.Name, text.Seconds(ttl))
		}
		if is.IndependentShards && !was.IndependentShards && is.ReadShare() > 0 {
			add("each read of %s needs only one of the shards", is.Name)
		}
		if names := v.leftBehind(was, is); names != nil {
			add("%s can keep using the old keys of %s", text.List(names), is.Name)
		}
	}
	return all
}

// leftBehind returns the workloads that had keys in common with one that has changed, and no longer do.
func (v sides) leftBehind(was, is *scenario.Workload) (names []string) {
	if was.HasSameKeys(&is.Spec) {
		return nil
	}
	for i := range v.before.Workloads {
		other := &v.before.Workloads[i]
		now := v.after.Workload(other.Name)
		if now != nil && now.HasSameKeys(&other.Spec) && was.Overlaps(&other.Spec) && !is.Overlaps(&now.Spec) {
			names = append(names, other.Name)
		}
	}
	slices.Sort(names)
	return names
}

// givesUp reports whether w now uses a technique that gives up g, and did not before.
func (v sides) givesUp(w *scenario.Workload, g workloads.Guarantee) bool {
	was := v.before.Workload(w.Name)
	return was != nil && slices.ContainsFunc(techniques, func(t technique) bool {
		return t.givesUp == g && t.isUsed(v.after, w) && !t.isUsed(v.before, was)
	})
}

// canNotice reports whether w has the reads or writes to which g applies.
func canNotice(w *scenario.Workload, g workloads.Guarantee) bool {
	if g == workloads.FreshReads {
		return w.ReadShare() > 0
	}
	return g != workloads.Durability || w.ReadShare() < 1
}
