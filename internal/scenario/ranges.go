package scenario

import (
	"cmp"
	"slices"

	"hotslot/sim/cluster"
	"hotslot/workloads"
)

// A KeyRange is a set of keys that the same workloads use. All of them start with the same kind of contents.
type KeyRange struct {
	workloads.Range
	Owner int // index of the workload that decides the sizes of the values
	// Contents is that workload, with the type, the growth and the prefill that the other users give the keys.
	Contents *Workload
	// Expirer is the index of the workload with the longest TTL, which the keys start with. It may have none.
	// A [namedReader] takes precedence.
	Expirer int

	group []user
}

// A user is a workload, as far as it uses the keys of one range. A group is all users of a range.
type user struct {
	*Workload
	usage workloads.Usage
}

// KeyRanges divides the keys of all workloads, so that a key that several of them name exists once.
func (s *Settings) KeyRanges() (all []KeyRange) {
	for _, keys := range workloads.Divide(s.specs()) {
		r := KeyRange{Range: keys, Expirer: keys.Users[0].Index}
		for i, usage := range keys.Usages() {
			index := keys.Users[i].Index
			r.group = append(r.group, user{&s.Workloads[index], usage})
			if s.Workloads[index].TTL.Mean() >= s.Workloads[r.Expirer].TTL.Mean() {
				r.Expirer = index
			}
		}
		if i := namedReader(r.group); i >= 0 {
			r.Expirer = keys.Users[i].Index
		}
		r.Owner, r.Contents = keys.Users[slices.Index(r.group, s.owner(r.group))].Index, s.contents(r.group)
		all = append(all, r)
	}
	return all
}

// namedReader returns the index of a user that reads the keys of group by name, which implies that they exist whatever
// the TTL of a pattern that has them. It returns -1 if there is none, or if a user that names them has a TTL.
func namedReader(group []user) int {
	if slices.ContainsFunc(group, func(w user) bool { return w.HasLiterals() && w.HasTTL() }) {
		return -1
	}
	return slices.IndexFunc(group, func(w user) bool { return w.HasLiterals() && w.ReadShare() > 0 })
}

// Weight returns the number of keys that each simulated key of r stands for.
func (r *KeyRange) Weight() float64 { return r.group[0].usage.Weight() }

// KeySet describes the keys of r, except for their IDs.
func (s *Settings) KeySet(r *KeyRange) cluster.KeySet { return s.keySet(r.group) }

// SizesReadsOf reports whether the owner of r decides how much w reads from its keys. It does not if w states another
// size for exactly the same keys, or if commands use only a part of each value.
func (r *KeyRange) SizesReadsOf(w *Workload) bool {
	owner := r.Contents
	differs := owner.ValueSize != w.ValueSize || !slices.Equal(owner.ValueSizes, w.ValueSizes)
	return r.has(w) && differs && owner.StoredSize == 0 && w.StoredSize == 0 && (!w.StatesSize || !w.sameKeys(owner))
}

// has reports whether w uses the keys of r.
func (r *KeyRange) has(w *Workload) bool {
	return slices.ContainsFunc(r.group, func(u user) bool { return u.Workload == w })
}

// specs returns the spec of each workload.
func (s *Settings) specs() (all []*workloads.Spec) {
	for i := range s.Workloads {
		all = append(all, &s.Workloads[i].Spec)
	}
	return all
}

// owner returns the user that decides the size of the keys of group at the start. Of those that state a size, it is
// the one with the most elements, and then with the largest values. Between a named key and the pattern that has it,
// only the bytes count.
func (s *Settings) owner(group []user) user {
	return slices.MaxFunc(group, func(a, b user) int {
		byBytes := cmp.Compare(s.bytesPerKey(a.Workload), s.bytesPerKey(b.Workload))
		switch {
		case a.StatesSize && !b.StatesSize:
			return 1
		case b.StatesSize && !a.StatesSize:
			return -1
		case a.HasLiterals() != b.HasLiterals():
			return byBytes
		}
		return cmp.Or(cmp.Compare(a.Elements, b.Elements), byBytes)
	})
}

// contents returns [KeyRange.Contents] for group. Consumers decide the type of their queues. Other collections grow if
// they do for any user, unless the owner rules that out. The highest stated prefill counts.
func (s *Settings) contents(group []user) *Workload {
	contents := *s.owner(group).Workload
	i := slices.IndexFunc(group, user.hasConsumers)
	if i < 0 && contents.Grows == nil && !contents.Resizes() {
		i = slices.IndexFunc(group, user.Resizes)
	}
	if i >= 0 {
		contents.Type, contents.Grows = group[i].Type, group[i].Grows
	}
	for _, w := range group {
		if w.Prefill != nil && (contents.Prefill == nil || *w.Prefill > *contents.Prefill) {
			contents.Prefill = w.Prefill
		}
	}
	return &contents
}

// sameKeys reports whether two workloads state their keys alike, so that the settings of one hold for the other.
func (w *Workload) sameKeys(other *Workload) bool { return w.HasSameKeys(&other.Spec) }

// sharesKeys reports whether a run gives two workloads a key in common.
func (w *Workload) sharesKeys(other *Workload) bool { return w.SharesKeys(&other.Spec) }

// IsKeptApartFrom is like [workloads.Spec.IsKeptApartFrom], but knows that a tenant's keys are its own.
func (w *Workload) IsKeptApartFrom(other *Workload) bool {
	return w.PartOf != other.Name && other.PartOf != w.Name && w.Spec.IsKeptApartFrom(&other.Spec)
}
