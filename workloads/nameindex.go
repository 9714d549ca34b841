package workloads

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/workloads/recording"
)

// A nameIndex says which workloads use which names.
type nameIndex struct {
	columns  []*column
	literals []literal // those that are in no column
}

// A column holds the numbered keys that the same workloads have, each up to its own count: some fields of a pattern,
// or a recording.
type column struct {
	members []member
	named   map[int][][]User // the users of literal names, by number and by position in [member.fields]
}

// A member is a workload that has the keys of a column.
type member struct {
	workload int
	fields   []int // its indexes for the column's fields
}

// A literal is a key that workloads name one by one.
type literal struct {
	identity
	users []User
}

// An identity is equal for the same literal name, or for the same field of a pattern.
type identity struct {
	text       string
	tags       string
	recording  *recording.Recording
	copies     int // of a literal name
	repetition int // A name that one workload repeats is a key of its own each time.
}

func indexNames(specs []*Spec) nameIndex {
	x := nameIndex{columns: columnsOf(specs)}
	for _, l := range literalsOf(specs) {
		isAttached := false
		for _, c := range x.columns {
			isAttached = isAttached || c.attach(l, specs)
		}
		if !isAttached {
			x.literals = append(x.literals, l)
		}
	}
	return x
}

// HasLiterals reports whether the settings of s name its keys one by one.
func (s *Spec) HasLiterals() bool { return s.Recording == nil && s.literalNames() != nil }

// numbers returns how many key numbers s has, whether or not they are sampled.
func (s *Spec) numbers() int {
	if s.Recording != nil {
		return len(s.Recording.Names())
	}
	return s.fullCount()
}

// columnsOf returns the columns of the workloads that have a pattern or a recording.
func columnsOf(specs []*Spec) (columns []*column) {
	var order []identity
	members := map[identity][]member{}
	for i, s := range specs {
		if s.HasLiterals() {
			continue
		}
		tags, seen := fmt.Sprint(s.Tags, s.TagNames), map[string]int{}
		for field, pattern := range s.fieldPatterns() {
			id := identity{text: pattern, tags: tags, recording: s.Recording, repetition: seen[pattern]}
			seen[pattern]++
			if members[id] == nil {
				order = append(order, id)
			}
			members[id] = append(members[id], member{i, []int{field}})
		}
	}
	for _, id := range order {
		i := slices.IndexFunc(columns, func(c *column) bool {
			return slices.EqualFunc(c.members, members[id], func(a, b member) bool { return a.workload == b.workload })
		})
		if i < 0 {
			columns = append(columns, &column{members[id], map[int][][]User{}})
			continue
		}
		for j, m := range members[id] {
			known := &columns[i].members[j]
			known.fields = append(known.fields, m.fields...)
		}
	}
	return columns
}

// literalsOf returns the keys that the workloads name one by one.
func literalsOf(specs []*Spec) (all []literal) {
	indexes := map[identity]int{}
	for i, s := range specs {
		if !s.HasLiterals() {
			continue
		}
		fields, layout := max(1, len(s.Fields)), s.layout()
		seen := map[string]int{}
		for key, name := range s.literalNames() {
			_, copies := layout.indexRange(key)
			id := identity{text: name, copies: copies, repetition: seen[name]}
			seen[name]++
			if _, exists := indexes[id]; !exists {
				indexes[id] = len(all)
				all = append(all, literal{identity: id})
			}
			l, b := &all[indexes[id]], block{key / fields, key/fields + 1, []int{key % fields}}
			l.users = append(l.users, User{Index: i, spec: s, blocks: []block{b}})
		}
	}
	return all
}

// attach records l in c.named if it is a key of c, and reports whether it is.
func (c *column) attach(l literal, specs []*Spec) bool {
	widest := slices.MaxFunc(c.members, func(a, b member) int {
		return cmp.Compare(specs[a.workload].numbers(), specs[b.workload].numbers())
	})
	s := specs[widest.workload]
	if s.Recording != nil || l.repetition > 0 {
		return false
	}
	key, ok := s.findInPattern(l.text)
	fields, layout := max(1, len(s.Fields)), s.fullLayout()
	number, field := key/fields, slices.Index(widest.fields, key%fields)
	if _, copies := layout.indexRange(key); !ok || field < 0 || copies != l.copies {
		return false
	}
	if c.named[number] == nil {
		c.named[number] = make([][]User, len(widest.fields))
	}
	c.named[number][field] = l.users
	return true
}
