package workloads

import (
	"cmp"
	"math"
	"slices"
)

// A Usage describes how one workload uses the keys of a [Range], for estimates that need no run.
type Usage struct {
	Keys      int // in the range, including copies and shards
	Simulated int // those of them that a run has
	// Portion is the share of the workload's keys that are in the range.
	Portion float64

	user    *User
	stratum stratum
}

// Usages returns the usage of each of r.Users.
func (r *Range) Usages() (all []Usage) {
	holder := r.Holder(0)
	keys := holder.countKeys(holder.spec.fullLayout(), func(number int) int { return number })
	simulated := holder.countKeys(holder.spec.layout(), holder.spec.strata().simulatedBelow)
	for i := range r.Users {
		u := &r.Users[i]
		all = append(all, Usage{keys, simulated, float64(keys) / float64(u.spec.AllKeys()), u, r.stratum})
	}
	return all
}

// countKeys returns the keys in the blocks of u, given how many key numbers count below each.
func (u *User) countKeys(l layout, below func(number int) int) (keys int) {
	fields := max(1, len(u.spec.Fields))
	for _, b := range u.blocks {
		first, end := below(b.first), below(b.end)
		for _, field := range b.fields {
			leading := l.leading / fields
			if field < l.leading%fields {
				leading++
			}
			copied := max(0, min(end, leading)-first)
			from, _ := slices.BinarySearch(l.others, first*fields)
			to, _ := slices.BinarySearch(l.others, end*fields)
			for _, key := range l.others[from:to] {
				if key%fields == field {
					copied++
				}
			}
			keys += min(math.MaxInt-keys, end-first+copied*(l.perKey-1))
		}
	}
	return keys
}

// AllKeys returns the number of keys that s can use, including copies and shards, whether or not they are sampled.
func (s *Spec) AllKeys() int {
	return s.fullLayout().total(product(s.numbers(), max(1, len(s.Fields))))
}

// Weight returns the number of keys that each simulated key stands for on average, which is 1 without a sample.
func (u Usage) Weight() float64 { return float64(u.Keys) / float64(u.Simulated) }

// Share estimates the share of the workload's reads, or of its writes, that go to the range.
func (u Usage) Share(writes bool) float64 {
	s := u.user.spec
	switch {
	case u.Portion == 1:
		return 1
	case writes && s.WritePopularity != nil:
		return u.cut(*s.WritePopularity).total().share
	}
	return u.cut(s.Popularity).total().share
}

// Bands divides the keys of the range by their popularity with the workload.
func (u Usage) Bands() Bands {
	if u.Portion == 1 {
		return u.user.spec.Popularity.Bands(u.Keys)
	}
	all := u.cut(u.user.spec.Popularity)
	total := all.total()
	for i, b := range all {
		all[i] = band{b.keys / total.keys * float64(u.Keys), b.share / cmp.Or(total.share, 1)}
	}
	return all
}

// cut returns the parts of the workload's bands that are in the range.
func (u Usage) cut(p Popularity) (parts Bands) {
	s := u.user.spec
	perNumber := float64(s.AllKeys()) / float64(s.numbers())
	all := p.Bands(s.AllKeys())
	if len(s.Weights) > 0 {
		all = nil
		for _, weight := range s.Weights {
			all = append(all, band{perNumber, weight})
		}
	}
	rank, total := 0.0, all.total()
	for _, b := range all {
		var keys float64
		for _, own := range u.user.blocks {
			first, end := float64(float64(own.first)*perNumber), float64(float64(own.end)*perNumber)
			common := max(0, min(end, rank+b.keys)-max(first, rank))
			keys += common * float64(len(own.fields)) / float64(max(1, len(s.Fields)))
		}
		if p.Kind == scrambledKind { // Every range has its portion of the hot keys.
			keys = float64(b.keys * u.Portion)
		}
		if keys > 0 {
			parts = append(parts, band{keys, b.share / total.share * keys / b.keys})
		}
		rank += b.keys
	}
	return parts
}

// EachUnsampled calls yield for each group of about equally popular keys that the sample of the range leaves out. Its
// arguments are the size of the group per key of the sample, and the share of the commands on the coldest key of the
// sample that are meant for each key of the group. The popularity is that of the writes.
func (u Usage) EachUnsampled(yield func(keys, share float64)) {
	s, sample := u.user.spec, float64(u.stratum.sample)
	from, end := float64(u.stratum.first)+sample, float64(u.stratum.end)
	var unsampled Bands
	var rank, coldest float64
	for _, b := range cmp.Or(s.WritePopularity, &s.Popularity).Bands(s.Count) {
		each, beyond := b.share/b.keys, min(end, rank+b.keys)-max(from, rank)
		if rank < from {
			coldest = each
		}
		if beyond > 0 {
			unsampled = append(unsampled, band{beyond, float64(each * beyond)})
			coldest += each * beyond / sample
		}
		rank += b.keys
	}
	for _, b := range unsampled {
		yield((u.Weight()-1)*b.keys/(end-from), b.share/b.keys/cmp.Or(coldest, 1))
	}
}
