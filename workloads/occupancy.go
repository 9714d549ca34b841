package workloads

import (
	"cmp"

	"hotslot/sim"
)

// A band is a number of keys that are about equally popular, and their share of the operations.
type band struct{ keys, share float64 }

// bands divides count keys by their popularity.
func (p Popularity) bands(count int) (all []band) {
	n, hot := float64(count), 1.0
	switch p.Kind {
	case "hot-set":
		hot = float64(max(1, roundToInt(p.Hot*n)))
		fallthrough
	case "hot-key":
		if hot < n {
			return []band{{hot, p.Share}, {n - hot, 1 - p.Share}}
		}
	case MeasuredCurve:
		p.Theta = 1 // close enough for an estimate
		fallthrough
	case "zipf", "scrambled-zipf":
		total := 1 + zipfWeight(1, count, p.Theta)
		all = []band{{1, 1 / total}}
		for first := 1; first < count; first += min(first, count-first) {
			keys := min(first, count-first)
			all = append(all, band{float64(keys), zipfWeight(first, first+keys, p.Theta) / total})
		}
		return all
	}
	return []band{{n, 1}}
}

// EachUnsampled calls yield for each group of about equally popular keys that the sample of s leaves out. Its
// arguments are the size of the group per key of the sample, and the share of the commands on the coldest key of the
// sample that are meant for each key of the group. The popularity is that of the writes, and s must have a sample.
func (s *Spec) EachUnsampled(yield func(keys, share float64)) {
	popularity, sample := *cmp.Or(s.WritePopularity, &s.Popularity), float64(s.Sample)
	var unsampled []band
	var rank, coldest float64
	for _, b := range popularity.bands(s.Count) {
		each, beyond := b.share/b.keys, min(b.keys, rank+b.keys-sample)
		if rank < sample {
			coldest = each
		}
		if beyond > 0 {
			unsampled = append(unsampled, band{beyond, float64(each * beyond)})
			coldest += each * beyond / sample
		}
		rank += b.keys
	}
	for _, b := range unsampled {
		yield((s.SampleWeight()-1)*b.keys/(rank-sample), b.share/b.keys/coldest)
	}
}

// HottestShare estimates the share of the operations that the most popular of count keys gets.
func (p Popularity) HottestShare(count int) float64 {
	hottest := p.bands(max(1, count))[0]
	return hottest.share / hottest.keys
}

// DistinctKeys estimates how many of count keys are used by the given number of random operations.
func (p Popularity) DistinctKeys(count int, operations float64) (keys float64) {
	for _, b := range p.bands(count) {
		keys += float64(b.keys * sim.AtLeastOne(operations*b.share/b.keys))
	}
	return keys
}

// Renewals estimates how often the TTL of a key has been set since it last expired, on average over count keys, given
// the number of operations that set one during one TTL. The result may be +Inf.
func (p Popularity) Renewals(count int, operations float64) (mean float64) {
	for _, b := range p.bands(count) {
		mean += float64(b.keys / float64(count) * (sim.Exp(operations*b.share/b.keys) - 1))
	}
	return mean
}

// HitRatio estimates the share of hits in a cache of count keys that is filled on each miss and never evicts, given
// the number of reads during one TTL. Each miss of a key is followed by as many hits as it gets reads in a TTL.
func (p Popularity) HitRatio(count int, reads float64) (ratio float64) {
	for _, b := range p.bands(count) {
		hits := reads * b.share / b.keys
		ratio += b.share * hits / (1 + hits)
	}
	return ratio
}
