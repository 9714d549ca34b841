package gate

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"hotslot/result"
	"hotslot/sim/wire"
)

// A keyspacePair holds two versions of the same keys. If they are new, was is the zero value.
type keyspacePair struct{ was, is result.Keyspace }

// isEarlier reports whether other is the earlier version of the keys.
func (k keyspacePair) isEarlier(other result.Keyspace) bool {
	return other.Workload == k.was.Workload && other.Pattern == k.was.Pattern
}

// change returns a change to the later keys.
func (k keyspacePair) change(kind result.TrafficChangeKind, fails bool, before, after float64) result.TrafficChange {
	return result.TrafficChange{Kind: kind, Level: failsIf(fails), Workload: k.is.Workload, Pattern: k.is.Pattern,
		Before: before, After: after, Keyspace: &k.is}
}

// dataChanges returns the changes that take longer to show than a run lasts, whether a recording or the scenario
// causes them. The known changes are those that the recordings show directly.
//
// The earlier data is given for its own question and for the later one. The memory is a limit like those of the SLO,
// so a higher load must not outgrow it either.
func dataChanges(own, was, is *result.Data, applications []*pair, known []result.TrafficChange,
) (all []result.TrafficChange) {
	pairs := matchKeyspaces(was.Keyspaces, is.Keyspaces, applications)
	// add appends each change, unless its key pattern already has a failure of one of the given kinds.
	add := func(changes []result.TrafficChange, explanations ...result.TrafficChangeKind) {
		for _, c := range changes {
			explains := func(other result.TrafficChange) bool {
				return fails(other) && other.Pattern == c.Pattern && slices.Contains(explanations, other.Kind)
			}
			if !slices.ContainsFunc(slices.Concat(known, all), explains) {
				all = append(all, c)
			}
		}
	}
	for _, k := range pairs {
		add(k.lostTTL(is.Policy), result.KeysLeak)
		add(k.lostTrim(), result.ElementsLeak)
	}
	for _, k := range caches(was.Keyspaces, pairs) {
		add(k.lostHits(k.hasMoreUsers(pairs, applications)))
	}
	if was.Keyspaces != nil { // A result from an earlier version of the simulator has none.
		add(memoryChanges(own, is, matchKeyspaces(own.Keyspaces, is.Keyspaces, applications)))
		add(moreCalls(result.MoreScans, was.Scans, is.Scans))
	}
	for _, k := range pairs {
		add(k.changedTTL(is), result.KeysLeak, result.TTLChanged, result.LostHits, result.OutOfMemory)
	}
	return all
}

// matchKeyspaces returns a pair for each later keyspace. Those of ordinary workloads are matched by the closest
// likeness, so that neither their order nor their names matter.
func matchKeyspaces(before, after []result.Keyspace, applications []*pair) []keyspacePair {
	pairs := make([]keyspacePair, len(after))
	for i, is := range after {
		pairs[i].is = is
		for _, p := range applications {
			if !is.IsRecorded || p.is.Workload != is.Workload {
				continue
			}
			for _, was := range before {
				if was.Workload == p.was.Workload && was.Pattern == p.earlier[is.Pattern].Name {
					pairs[i].was = was
				}
			}
		}
	}
	free := slices.DeleteFunc(slices.Clone(before), func(k result.Keyspace) bool { return k.IsRecorded })
	for _, isSame := range []func(a, b result.Keyspace) bool{
		// Each test takes its matches before the next, so that a weak likeness cannot take the partner of a close one.
		func(a, b result.Keyspace) bool {
			a.Workload, a.Pattern, a.Bytes, a.TTLs = b.Workload, b.Pattern, b.Bytes, b.TTLs
			return reflect.DeepEqual(a, b)
		},
		func(a, b result.Keyspace) bool { // A pattern has a keyspace for each set of workloads that share keys.
			return a.Pattern == b.Pattern && maps.EqualFunc(a.TTLs, b.TTLs, func(_, _ float64) bool { return true })
		},
		func(a, b result.Keyspace) bool { return a.Pattern == b.Pattern && a.Keys == b.Keys },
		func(a, b result.Keyspace) bool { return a.Pattern == b.Pattern },
		func(a, b result.Keyspace) bool { return a.Workload == b.Workload },
		func(a, b result.Keyspace) bool { return a.Keys == b.Keys && a.Reads == b.Reads && a.Writes == b.Writes },
	} {
		for i, k := range pairs {
			j := slices.IndexFunc(free, func(was result.Keyspace) bool { return isSame(was, k.is) })
			if j >= 0 && !k.is.IsRecorded && k.was.Workload == "" {
				pairs[i].was = free[j]
				free = slices.Delete(free, j, j+1)
			}
		}
	}
	for i, k := range pairs {
		pairs[i] = k.withOneOffKeys().withSameSizeClass()
	}
	return pairs
}

// caches returns the pairs whose hit ratios can be compared. It also pairs each recorded cache that is no longer read
// with a new one that is read as often, because a cache that stops hitting gets so many more writes that it may no
// longer resemble its earlier version. Reads alone do not make a new pattern a cache: those of a deny list miss too.
func caches(before []result.Keyspace, pairs []keyspacePair) (all []keyspacePair) {
	actsAsCache := func(k result.Keyspace) bool { return k.IsCache || k.IsFilled }
	for _, k := range pairs {
		if !k.is.IsRecorded || k.is.Pattern == k.was.Pattern || actsAsCache(k.is) {
			all = append(all, k)
		}
	}
	for _, was := range before {
		i := slices.IndexFunc(pairs, func(k keyspacePair) bool { return k.isEarlier(was) })
		if i >= 0 && pairs[i].is.Reads > 0 || !was.IsRecorded || !was.IsCache {
			continue
		}
		isStillWritten := i >= 0 // Its readers look for other keys than its writers fill.
		var candidates []keyspacePair
		for _, k := range pairs {
			const similar = 1.25
			isReadAsOften := max(was.Reads, k.is.Reads) < similar*min(was.Reads, k.is.Reads)
			if k.is.IsRecorded && k.was.Reads == 0 && isReadAsOften && (isStillWritten || actsAsCache(k.is)) {
				candidates = append(candidates, keyspacePair{was, k.is})
			}
		}
		if candidates != nil {
			all = append(all, slices.MaxFunc(candidates, func(a, b keyspacePair) int {
				return cmp.Compare(a.is.HitRatio, b.is.HitRatio)
			}))
		}
	}
	return all
}

// hasMoreUsers reports whether a recorded cache has more keys because its test has: it keeps its name, every miss is a
// first one, and another pattern has gained at least half as many keys for each that it had. A cache is no such
// evidence, because one change can break the keys of several.
func (k keyspacePair) hasMoreUsers(pairs []keyspacePair, applications []*pair) bool {
	i := slices.IndexFunc(applications, func(p *pair) bool { return p.is.Workload == k.is.Workload })
	if i < 0 || k.is.LostShare > 0 {
		return false
	}
	p := applications[i]
	gain := func(k keyspacePair) float64 {
		j := slices.IndexFunc(p.is.Patterns, func(is result.KeyPattern) bool { return is.Name == k.is.Pattern })
		if j < 0 || k.is.Workload != p.is.Workload || k.is.Pattern != k.was.Pattern {
			return 0
		}
		return p.is.perRequest(p.is.Patterns[j].RecordedKeys)/p.was.perRequest(p.earlier[k.is.Pattern].RecordedKeys) - 1
	}
	own := gain(k)
	return own > 0 && slices.ContainsFunc(pairs, func(other keyspacePair) bool {
		return !other.is.IsCache && !other.is.IsFilled && gain(other) >= own/2
	})
}

// lostHits reports a declared cache that hits much less often. It fails if the cache has all but stopped, because its
// keys are not filled or expire too soon. A larger declared size, or a first TTL, only warns.
func (k keyspacePair) lostHits(hasMoreUsers bool) []result.TrafficChange {
	const (
		notable     = 0.25 // fall of the hit ratio
		notableLoss = 0.1  // rise of the share of reads that miss after the first use of their key
		stopped     = 0.25 // share of its earlier hit ratio at which a cache has all but stopped
		moreMisses  = 1.3  // factor by which the misses must grow
		instant     = 1    // lifetime in seconds of keys that expire at once
	)
	before, after := k.was.HitRatio, k.is.HitRatio
	if k.is.IsRecorded && before-after < notable { // A low estimate for production must not hide what the tests show.
		before, after = k.was.FillRatio, k.is.FillRatio
	}
	hasFallen := before-after >= notable
	isInstant := k.is.Lifetime > 0 && k.is.Lifetime <= instant
	// A test that uses more keys has more first misses, which say nothing about production unless hits all but stop
	// for the same users.
	if k.is.IsRecorded && after == k.is.FillRatio {
		losesMore := k.is.LostShare >= max(k.was.LostShare+notableLoss, moreMisses*k.was.LostShare)
		hasStopped := after <= stopped*k.was.FillRatio && (!hasMoreUsers || isInstant)
		hasFallen = hasFallen && hasStopped || losesMore && after < before
	}
	earlierMisses, misses := k.was.Reads*(1-before), k.is.Reads*(1-after)
	switch {
	case !k.was.IsCache && !k.is.IsCache || !hasFallen:
		return nil
	case !k.is.IsRecorded && k.was.Writes == 0: // The scenario does not say how the cache is filled.
		return nil
	case misses < moreMisses*earlierMisses: // A local cache in front of it has taken the hits.
		return nil
	}
	expiresSooner := k.is.Lifetime > 0 && k.is.Lifetime < k.was.Lifetime || isInstant
	hasCause := k.is.FillRatio < k.was.FillRatio/2 || expiresSooner
	c := k.change(result.LostHits, after <= stopped*before && hasCause, before, after)
	c.Rate = k.is.Reads * (1 - k.is.HitRatio)
	return []result.TrafficChange{c}
}

// lostTTL reports keys that no longer expire. If they are deleted instead, it only warns.
func (k keyspacePair) lostTTL(policy string) []result.TrafficChange {
	const minShare = 0.25
	persistent := k.is.Persistent - k.was.Persistent
	isGone := k.is.TTL == 0 && k.is.Writes > 0
	lostWriter := k.was.Writes > 0 && k.is.Writes == 0 // The TTL has left the scenario with its workload.
	if k.was.TTL == 0 || persistent < minShare && !isGone || lostWriter {
		return nil
	}
	c := k.change(result.TTLChanged, persistent > 0, k.was.TTL, 0)
	if k.was.IsEvictable && !k.is.IsEvictable {
		c.Subject = policy
	}
	return []result.TrafficChange{c}
}

// lostTrim reports collections whose limit is gone or has doubled.
func (k keyspacePair) lostTrim() []result.TrafficChange {
	before, after := float64(k.was.MaxLength), float64(k.is.MaxLength)
	if before == 0 || !k.is.Grows && after < 2*before {
		return nil
	}
	return []result.TrafficChange{k.change(result.LongerTrim, k.is.Grows, before, after)}
}

// changedTTL warns of a TTL that a workload has changed or is the first to set. The mean of several writers, or of a
// recording, must have doubled or halved. If a longer TTL leaves the number of keys at its declared count, the warning
// also has the size that they would reach if they were not bounded.
func (k keyspacePair) changedTTL(is *result.Data) []result.TrafficChange {
	before, after := k.was.TTL, k.is.TTL
	hasChanged := before > 0 && after > 0 && max(before, after) >= 2*min(before, after)
	if !k.is.IsRecorded && k.was.Workload != "" {
		gone, added := ttlsWithout(k.was, k.is), ttlsWithout(k.is, k.was)
		switch {
		case len(gone) > 0 && len(added) > 0 && slices.Max(added) > 0:
			before, after, hasChanged = slices.Max(gone), slices.Max(added), true
		case before == 0 && after > 0:
			hasChanged = true
		}
	}
	if !hasChanged || before == after {
		return nil
	}
	c := k.change(result.TTLChanged, false, before, after)
	isBounded := k.is.NewKeys == 0 && k.was.Keys <= k.is.Keys && k.is.Keys <= (1+slack)*k.was.Keys
	if isBounded && 0 < k.was.TTL && k.was.TTL < k.is.TTL {
		grown := k.is.AtRate(k.was.Keys / k.was.TTL)
		c.Projected, c.Limit = grown.Bytes, is.Limit
		c.Needed = [2]float64{is.Needed(), is.Needed() + grown.Needed() - k.is.Needed()}
	}
	return []result.TrafficChange{c}
}

// ttlsWithout returns the TTLs of the workloads of k that have no counterpart in other, whatever their names.
func ttlsWithout(k, other result.Keyspace) []float64 {
	left := slices.Sorted(maps.Values(k.TTLs))
	for _, ttl := range other.TTLs {
		if i := slices.Index(left, ttl); i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
	}
	return left
}

// moreCalls reports the commands without keys that are new or much more frequent, given their rates. A SCAN fails,
// because production has far more keys to iterate over than a run or a test. If it replaces KEYS, which is the usual
// fix, it only warns.
func moreCalls(kind result.TrafficChangeKind, was, is map[string]float64) (all []result.TrafficChange) {
	keys, scan := wire.KEYS.String(), wire.SCAN.String()
	for _, name := range slices.Sorted(maps.Keys(is)) {
		if is[name] > maxGrowth*was[name] {
			all = append(all, result.TrafficChange{Kind: kind, Command: name, Before: was[name], After: is[name],
				Level: failsIf(name == keys || name == scan && is[keys] >= was[keys])})
		}
	}
	return all
}
