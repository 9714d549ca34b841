package workloads

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"hotslot/sim/wire"
)

// This file makes one key space of the keys that several workloads name.

// A Range is a set of keys that the same workloads use, and that are all sampled alike.
//
// For example, "doc:%d" with a count of 100, "doc:%d" with a count of 10 and the name "doc:3" make three ranges: doc:3,
// the other nine of the first ten keys, and the remaining ninety.
type Range struct {
	Users []User // in the order of the workloads

	stratum stratum // of which the keys are a sample; zero if all of them are simulated
}

// A User is a workload that has the keys of a [Range].
type User struct {
	Index int // of the workload
	// IsAbsent reports whether the workload's sample leaves out the keys, which are simulated because another workload
	// names them. It has a say in their contents, but sends them no commands.
	IsAbsent bool

	spec   *Spec
	blocks []block // All users of a range list the same keys in the same order.
}

// A block holds some fields of the key numbers in [first, end). A list or a recording numbers its names in order.
type block struct {
	first, end int
	fields     []int
}

// Divide returns the ranges of the keys of the given workloads, whose layouts must agree (see [Spec.Follow]), as must
// their samples (see [Family.Sample]). Each key is in one range, except that two different patterns, or a recording
// and any other source of names, are taken to name different keys.
func Divide(specs []*Spec) []Range {
	d := divider{specs: specs, indexes: map[string]int{}}
	names := indexNames(specs)
	for i := range specs {
		for _, c := range names.columns {
			if c.members[0].workload == i {
				d.addColumn(c)
			}
		}
		for _, l := range names.literals {
			if l.users[0].Index == i {
				d.add(stratum{}, l.users)
			}
		}
	}
	return d.ranges
}

// SharesKeys reports whether a run gives s and other a key in common. Compare [Spec.Overlaps].
func (s *Spec) SharesKeys(other *Spec) bool {
	return slices.ContainsFunc(Divide([]*Spec{s, other}), func(r Range) bool { return len(r.Users) > 1 })
}

// A divider collects the result of [Divide].
type divider struct {
	specs   []*Spec
	ranges  []Range
	indexes map[string]int // in ranges, by stratum and users
}

// addColumn cuts c wherever its users or its sampling change, and adds the pieces.
func (d *divider) addColumn(c *column) {
	var all strata
	cuts := []int{0}
	for _, m := range c.members {
		own := d.specs[m.workload].strata()
		if all == nil || own.end() > all.end() {
			all = own
		}
		for _, s := range own {
			cuts = append(cuts, s.end)
		}
	}
	var unsampled []int
	for _, number := range slices.Sorted(maps.Keys(c.named)) {
		if number < all.exact() {
			cuts = append(cuts, number, number+1)
		} else {
			unsampled = append(unsampled, number)
		}
	}
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	for i, end := range cuts[1:] {
		first := cuts[i]
		switch s := all.of(first); {
		case s.isSampled():
			d.add(s, d.usersOf(c, first, end))
		case c.named[first] != nil && first < all.exact():
			d.addNamed(c, first, false)
		default:
			d.add(stratum{}, d.usersOf(c, first, end))
		}
	}
	for _, number := range unsampled {
		d.addNamed(c, number, true)
	}
}

// usersOf returns the members of c that have the numbers in [first, end).
func (d *divider) usersOf(c *column, first, end int) (users []User) {
	for _, m := range c.members {
		if spec := d.specs[m.workload]; end <= spec.numbers() {
			users = append(users, User{Index: m.workload, spec: spec, blocks: []block{{first, end, m.fields}}})
		}
	}
	return users
}

// addNamed adds the fields of a number of c, of which other workloads name at least one.
func (d *divider) addNamed(c *column, number int, isUnsampled bool) {
	for field, namers := range c.named[number] {
		if isUnsampled && namers == nil {
			continue
		}
		users := d.usersOf(c, number, number+1)
		for i := range users {
			b := &users[i].blocks[0]
			b.fields = b.fields[field : field+1]
			users[i].IsAbsent = isUnsampled
		}
		d.add(stratum{}, append(users, namers...))
	}
}

// add appends the blocks of the given users to their range.
func (d *divider) add(s stratum, users []User) {
	slices.SortFunc(users, func(a, b User) int { return cmp.Compare(a.Index, b.Index) })
	id := fmt.Append(nil, s.end)
	for _, u := range users {
		id = fmt.Append(id, " ", u.Index, u.IsAbsent)
	}
	index, exists := d.indexes[string(id)]
	if !exists {
		d.indexes[string(id)] = len(d.ranges)
		d.ranges = append(d.ranges, Range{users, s})
		return
	}
	for i, u := range users {
		known := &d.ranges[index].Users[i]
		known.blocks = append(known.blocks, u.blocks...)
	}
}

// IsSampled reports whether a run simulates only some of the keys of r.
func (r *Range) IsSampled() bool { return r.stratum.isSampled() }

// Numbers returns the count that a pattern needs to have the keys of r, which must be sampled.
func (r *Range) Numbers() int { return r.stratum.end }

// SampleSize returns how many key numbers of r are simulated, if it is sampled.
func (r *Range) SampleSize() int { return r.stratum.sample }

// Holder returns a user whose key table has the keys of r. That is the given workload, if possible.
func (r *Range) Holder(preferred int) *User {
	i := slices.IndexFunc(r.Users, func(u User) bool { return u.Index == preferred && !u.IsAbsent })
	if i < 0 {
		i = slices.IndexFunc(r.Users, func(u User) bool { return !u.IsAbsent })
	}
	return &r.Users[i]
}

// Spans yields the bounds of the parts of the user's key table that hold the keys of its range, in the range's order.
func (u *User) Spans(yield func(first, end int) bool) {
	if u.IsAbsent {
		return
	}
	fields, layout := max(1, len(u.spec.Fields)), u.spec.layout()
	strata := u.spec.strata()
	for _, b := range u.blocks {
		first, end := strata.simulatedBelow(b.first), strata.simulatedBelow(b.end)
		if len(b.fields) == fields && slices.IsSorted(b.fields) {
			if !yield(layout.total(first*fields), layout.total(end*fields)) {
				return
			}
			continue
		}
		for number := first; number < end; number++ {
			for _, field := range b.fields {
				if index, copies := layout.indexRange(number*fields + field); !yield(index, index+copies) {
					return
				}
			}
		}
	}
}

// Indexes yields each index in [User.Spans].
func (u *User) Indexes(yield func(int) bool) {
	for first, end := range u.Spans {
		for index := first; index < end; index++ {
			if !yield(index) {
				return
			}
		}
	}
}

// AssignIDs numbers the simulated keys of the ranges, which the given number of workloads use. It returns the IDs of
// each workload's keys. Range i has those from bounds[i] up to bounds[i+1].
func AssignIDs(ranges []Range, workloads int) (ids []wire.KeyMap, bounds []wire.Key) {
	runs := make([][]wire.KeyRun, workloads)
	bounds = make([]wire.Key, len(ranges)+1)
	for i, r := range ranges {
		for _, u := range r.Users {
			next := bounds[i]
			for first, end := range u.Spans {
				run := wire.KeyRun{Index: int32(first), Len: int32(end - first), First: next}
				runs[u.Index] = appendRun(runs[u.Index], run)
				next += wire.Key(run.Len)
			}
			bounds[i+1] = max(bounds[i+1], next)
		}
	}
	for _, own := range runs {
		ids = append(ids, wire.NewKeyMap(own))
	}
	return ids, bounds
}

// appendRun appends run, or extends the last of the runs if it continues that one.
func appendRun(runs []wire.KeyRun, run wire.KeyRun) []wire.KeyRun {
	if n := len(runs); n > 0 {
		if last := &runs[n-1]; last.Index+last.Len == run.Index && last.First+wire.Key(last.Len) == run.First {
			last.Len += run.Len
			return runs
		}
	}
	return append(runs, run)
}
