package workloads

import (
	"cmp"
	"maps"
	"slices"
)

// This file chooses the samples of workloads that share a pattern.

// A stratum holds the key numbers in [first, end). A run simulates the first of them, which also get the traffic of the
// others. A pattern has a stratum up to each of its counts, so that no traffic goes to the keys of other workloads.
type stratum struct {
	first, end int
	sample     int // how many are simulated
	offset     int // how many are simulated in earlier strata; a run numbers and names the sample from there
}

func (s stratum) isSampled() bool { return s.sample < s.end-s.first }

// strata divide all key numbers of a workload, in order.
type strata []stratum

func (s *Spec) strata() strata {
	switch {
	case s.Sample == 0:
		return strata{{end: s.numbers(), sample: s.numbers()}}
	case s.stratified == nil:
		return strata{{end: s.Count, sample: s.Sample}}
	}
	return s.stratified
}

// setStrata makes s simulate the samples of the given strata, whose offsets it ignores.
func (s *Spec) setStrata(all strata) {
	s.Sample, s.stratified = 0, nil
	for _, own := range all {
		if own.end <= s.Count {
			own.offset = s.Sample
			s.Sample += own.sample
			s.stratified = append(s.stratified, own)
		}
	}
	if s.Sample == s.Count {
		s.Sample = 0
	}
	if s.Sample == 0 || len(s.stratified) == 1 {
		s.stratified = nil
	}
}

func (all strata) end() int { return all[len(all)-1].end }

// of returns the stratum of a key number.
func (all strata) of(number int) stratum {
	for len(all) > 1 && number >= all[0].end {
		all = all[1:]
	}
	return all[0]
}

// exact returns how many of the first numbers stand only for themselves.
func (all strata) exact() int {
	if i := slices.IndexFunc(all, stratum.isSampled); i >= 0 {
		return all[i].first
	}
	return all.end()
}

// simulatedBelow returns how many of the numbers below the given one are simulated.
func (all strata) simulatedBelow(number int) int {
	s := all.of(number)
	return s.offset + min(number-s.first, s.sample)
}

// A Family is a set of workloads that share patterns, so that they have to be sampled together.
type Family struct {
	Specs []*Spec

	named []int // key numbers that other workloads name one by one
}

// Families divides the workloads that have a pattern into families.
func Families(specs []*Spec) (all []Family) {
	for _, c := range indexNames(specs).columns {
		var f Family
		for _, m := range c.members {
			f.Specs = append(f.Specs, specs[m.workload])
		}
		if f.Specs[0].Recording != nil {
			continue
		}
		f.named = slices.Sorted(maps.Keys(c.named))
		var unrelated []Family
		for _, other := range all {
			if slices.ContainsFunc(other.Specs, f.Has) {
				f.Specs = append(f.Specs, slices.DeleteFunc(other.Specs, f.Has)...)
				f.named = append(f.named, other.named...)
			} else {
				unrelated = append(unrelated, other)
			}
		}
		all = append(unrelated, f)
	}
	return all
}

// Has reports whether s belongs to f.
func (f Family) Has(s *Spec) bool { return slices.Contains(f.Specs, s) }

// Sample sets [Spec.Sample] so that about the given number of keys, up to [SampleKeys], are simulated between any two
// counts of f. A workload keeps all its keys if it has consumers, or if so few would not be representative.
func (f Family) Sample(keys int) {
	var size, needed, exact int
	var cuts []int
	for _, s := range f.Specs {
		cuts = append(cuts, s.fullCount())
		fields := max(1, len(s.Fields))
		numbers := max(1, min(keys, SampleKeys)/fields)
		if s.smallestSample() > numbers || s.ConsumerProtocol() != nil {
			if s.Sample > 0 { // The larger sample that it has is the best there is.
				return
			}
			exact = max(exact, s.Count)
			continue
		}
		needed = max(needed, s.smallestSample())
		if product(s.Count, fields) > keys {
			size = min(numbers, cmp.Or(size, numbers))
		}
	}
	if size == 0 {
		return
	}
	size = max(size, needed)
	for _, number := range f.named {
		if number < size { // A named key must not get the traffic of those that the sample leaves out.
			exact = max(exact, number+1)
		}
	}
	cuts = append(cuts, 0, exact)
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	var all strata
	for i, end := range cuts[1:] {
		all = append(all, stratum{first: cuts[i], end: end, sample: min(size, end-cuts[i])})
	}
	for _, s := range f.Specs {
		s.setStrata(all)
	}
	f.Restore(exact)
}

// Restore ends the sampling of the first key numbers of f. Their count must be that of [Range.Numbers].
func (f Family) Restore(numbers int) {
	for _, s := range f.Specs {
		all := slices.Clone(s.strata())
		for i, own := range all {
			if own.end <= numbers {
				all[i].sample = own.end - own.first
			}
		}
		s.setStrata(all)
	}
}

// smallestSample returns the fewest key numbers that have all tags and weights of s, and can fill a batch.
func (s *Spec) smallestSample() int {
	fields := max(1, len(s.Fields))
	needed := max(s.Tags.Count, s.BatchSize()/fields, len(s.Weights))
	if s.BatchesByTag() {
		needed = max(needed, s.Tags.Count*s.BatchSize()/fields)
	}
	return needed
}
