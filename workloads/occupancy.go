package workloads

import (
	"hotslot/sim"
)

// A band is a number of keys that are about equally popular, and their share of the operations.
type band struct{ keys, share float64 }

// Bands describe the popularity of some keys.
type Bands []band

func (all Bands) total() (sum band) {
	for _, b := range all {
		sum.keys += b.keys
		sum.share += b.share
	}
	return sum
}

// Bands divides count keys by their popularity.
func (p Popularity) Bands(count int) (all Bands) {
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

// HottestShare estimates the share of the operations that the most popular of count keys gets.
func (p Popularity) HottestShare(count int) float64 {
	hottest := p.Bands(max(1, count))[0]
	return hottest.share / hottest.keys
}

// DistinctKeys estimates how many of the keys are used by the given number of random operations.
func (all Bands) DistinctKeys(operations float64) (keys float64) {
	for _, b := range all {
		keys += float64(b.keys * sim.AtLeastOne(operations*b.share/b.keys))
	}
	return keys
}

// Renewals estimates how often the TTL of a key has been set since it last expired, on average over the keys, given
// the number of operations that set one during one TTL. The result may be +Inf.
func (all Bands) Renewals(operations float64) (mean float64) {
	count := all.total().keys
	for _, b := range all {
		mean += float64(b.keys / count * (sim.Exp(operations*b.share/b.keys) - 1))
	}
	return mean
}

// HitRatio estimates the share of hits in a cache of the keys that is filled on each miss and never evicts, given
// the number of reads during one TTL. Each miss of a key is followed by as many hits as it gets reads in a TTL.
func (all Bands) HitRatio(reads float64) (ratio float64) {
	for _, b := range all {
		hits := reads * b.share / b.keys
		ratio += b.share * hits / (1 + hits)
	}
	return ratio
}
