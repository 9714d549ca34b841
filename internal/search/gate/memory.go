package gate

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/rule"
	"hotslot/result"
)

func (k keyspacePair) growth() float64 { return k.is.Needed() - k.was.Needed() }

// withOneOffKeys returns k with comparable numbers of keys, if the test keeps creating keys. A declared count stands
// for the TTL that it was declared with, so it grows with the TTL unless it is declared anew.
func (k keyspacePair) withOneOffKeys() keyspacePair {
	switch rate := cmp.Or(k.is.OneOffRate, k.is.CreationRate); {
	case k.was.TTL == 0 || rate == 0:
	case k.is.NewKeys > 0 && k.is.OneOffShare < (1+2*slack)*k.was.OneOffShare:
		k.was = k.was.AtRate(k.was.OneOffRate) // Chance may have put the tests on different sides of the threshold.
	case k.is.NewKeys == 0 && k.is.Keys == k.was.Keys && k.is.TTL > k.was.TTL:
		k.is = k.is.AtRate(min(k.was.Keys/k.was.TTL, rate))
	}
	return k
}

// withSameSizeClass returns k with equal bytes per key if its recorded values differ by so little that it may be
// chance. The allocator could otherwise turn one more byte into 25% more memory.
func (k keyspacePair) withSameSizeClass() keyspacePair {
	const chance = 0.02
	if d := math.Abs(k.is.Payload - k.was.Payload); d > 0 && d <= chance*k.was.Payload && k.is.Keys > 0 {
		k.is.Bytes = k.is.Keys * k.was.Bytes / max(1, k.was.Keys)
	}
	return k
}

// noise returns the share by which the size of the keys may differ although nothing has changed.
func (k keyspacePair) noise() float64 {
	switch {
	case !k.is.IsRecorded || k.is.NewKeys == 0 && k.is.Keys != k.was.Keys: // The difference is declared, not measured.
		return 0
	case k.is.OneOffShare != k.was.OneOffShare: // The number of keys is measured too, and not only their size.
		return slack
	}
	return slack / 2
}

// memoryChanges reports data that outgrows the memory. If it fits only because a declared count is far below what
// the test suggests, that is a warning, because the keys may be sessions. It fails if the test does not read them
// and they would take several times the memory. A test in which few requests create a key suggests nothing.
func memoryChanges(was, is *result.Data, pairs []keyspacePair) []result.TrafficChange {
	const (
		manyRequests = 0.15 // share of the requests that create a key, from which the test suggests a count
		farOver      = 3    // multiple of the memory from which unread keys fail
		fewKeys      = 0.1  // hits per created key up to which the keys count as unread
	)
	all := outgrownMemory(was, is, pairs)
	fits := all == nil
	// Judge the data again, with the counts that the test suggests in place of the declared ones.
	pairs = slices.Clone(pairs)
	for i, k := range pairs {
		if k.is.OneOffShare >= manyRequests {
			pairs[i] = keyspacePair{k.was.AtRate(k.was.OneOffRate), k.is.AtRate(k.is.OneOffRate)}
		}
	}
	for _, c := range outgrownMemory(was, is, pairs) {
		k := c.Keyspace
		isUnread := k.OneOffShare >= manyRequests && k.Reads*k.FillRatio <= fewKeys*k.OneOffRate
		c.Level = failsIf(fails(c) && isUnread && c.After > farOver*c.Limit)
		i := slices.IndexFunc(all, func(o result.TrafficChange) bool {
			return o.Workload == c.Workload && o.Pattern == c.Pattern
		})
		if i < 0 && (fits || fails(c)) {
			all = append(all, c)
		} else if i >= 0 && fails(c) && !fails(all[i]) {
			all[i] = c
		}
	}
	return all
}

// outgrownMemory reports data that exceeds the memory of the cluster, with a change for each keyspace that has grown
// materially. If it only crosses the limit by as much as two recordings can differ, that is a warning. Data that did
// not fit before must have grown by a tenth of the limit, in keyspaces that have themselves changed by a tenth.
func outgrownMemory(was, is *result.Data, pairs []keyspacePair) (all []result.TrafficChange) {
	const material = 0.01 // share of the limit
	before, after := was.Needed(), is.Extra
	for _, k := range pairs {
		after += k.is.Needed()
		if i := slices.IndexFunc(was.Keyspaces, k.isEarlier); i >= 0 {
			before += k.was.Needed() - was.Keyspaces[i].Needed() // Its keys may have been counted anew.
		}
	}
	if is.Limit == 0 || after <= is.Limit || len(pairs) == 0 {
		return nil
	}
	wasOver := was.Limit > 0 && before > was.Limit
	certain := after // without the differences that may be noise
	var grown []keyspacePair
	for _, k := range pairs {
		noise := k.noise()
		if wasOver {
			noise = slack
		}
		if math.Abs(k.growth()) <= noise*k.was.Needed() {
			certain -= k.growth()
		} else if k.growth() > material*is.Limit {
			grown = append(grown, k)
		}
	}
	if wasOver {
		// The earlier excess is not this change's doing. If the limit has changed, the excess carries over in bytes
		// or as a ratio, whichever allows more.
		inherited := max(before+is.Limit-was.Limit, before*is.Limit/was.Limit)
		if certain-inherited <= slack*is.Limit {
			return nil
		}
	}
	byGrowth := func(a, b keyspacePair) int { return cmp.Compare(b.growth(), a.growth()) }
	slices.SortStableFunc(grown, byGrowth)
	if grown == nil {
		// A change is named and accepted by a keyspace, so it needs one even if none stands out: the one that has grown
		// most or, if growth is not the reason, the largest.
		top := slices.MinFunc(pairs, byGrowth)
		if top.growth() <= 0 || is.Limit != was.Limit {
			top = slices.MaxFunc(
				pairs,
				func(a, b keyspacePair) int { return cmp.Compare(a.is.Needed(), b.is.Needed()) },
			)
		}
		grown = append(grown, top)
	}
	for _, k := range grown {
		c := k.change(result.OutOfMemory, certain > is.Limit, k.was.Needed(), k.is.Needed())
		c.Limit, c.Needed, c.Subject = is.Limit, [2]float64{before, after}, is.Policy
		all = append(all, c)
	}
	return all
}

// dropRepeatedForecasts removes the forecasts of full memory from s that a change in its data has already made.
// One that names a growing collection stays, because the data has only the declared size of a collection.
func dropRepeatedForecasts(s *result.StrategyChanges) {
	s.NewFindings = slices.DeleteFunc(s.NewFindings, func(d result.Diagnostic) bool {
		isForecast := d.Rule == rule.OutOfMemory && d.Severity == result.Minor && d.Name(result.KeyRef) == ""
		return isForecast && slices.ContainsFunc(s.Traffic, func(c result.TrafficChange) bool {
			if c.Kind != result.OutOfMemory || !fails(c) {
				return false
			}
			_, usesKeys := c.Keyspace.TTLs[d.Name(result.WorkloadRef)]
			return usesKeys || d.Name(result.WorkloadRef) == ""
		})
	})
}

// onlyCachesGrow reports whether ordinary workloads write only to declared caches that the policy can evict.
func onlyCachesGrow(d *result.Data) bool {
	return d.Keyspaces != nil && !slices.ContainsFunc(d.Keyspaces, func(k result.Keyspace) bool {
		return !k.IsRecorded && k.Needed() > 0 && k.Writes > 0
	})
}
