package scenario

import (
	"cmp"
	"slices"

	"hotslot/internal/patch"
)

// A Variant says how [Scenario.Apply] changes a scenario. The zero value changes nothing.
type Variant struct {
	// Shared changes the top level of the file. The strategies and the command line still apply on top of it.
	Shared patch.Patch
	// Alignment, if not nil, prepares the scenario for a comparison with another version of itself.
	Alignment *Alignment

	// If Base or Name is set, the scenario has only one strategy, and no assertions.
	Base  string      // the strategy to start from; if empty, the shared settings
	Name  string      // of the resulting strategy; by default Base
	Patch patch.Patch // further settings of that strategy, which take precedence over the command line

	// PrefersAllKeys says that the caller will look at individual keys, so they are sampled only if they do not fit.
	PrefersAllKeys bool

	Abridgment
}

// Apply returns a variant of s, which it does not modify. The loader checks the variant by the same rules as a file,
// and the error is [Errors] if it is invalid. The errors in a patch have [PatchSource] as their file.
//
// Shared and Alignment add to those of earlier calls. The other fields replace theirs.
func (s *Scenario) Apply(v Variant) (*Scenario, error) {
	in := s.input
	v.Shared = slices.Concat(in.variant.Shared, v.Shared)
	v.Alignment = cmp.Or(v.Alignment, in.variant.Alignment)
	v.Name = cmp.Or(v.Name, v.Base)
	in.variant = v
	return in.load(s.binding)
}

// PatchSource is the flag that has the same effect as a patch, and to which errors attribute its values.
const PatchSource = "--set"

// treeOf returns the settings of p as a table. They are read from the text that users are given to paste, so a run
// cannot have a value that this text would not produce.
func treeOf(source string, p patch.Patch) (*value, error) {
	tree := &value{file: source, data: newTable()}
	for _, c := range p {
		change, err := parseValue(source, patch.TOML(patch.Table{Settings: patch.Patch{c}}))
		if err != nil {
			return nil, err
		}
		// A mix is replaced as a whole, but a patch may list its shares one by one.
		keys := c.Path.Keys()
		if mix := tree.descend(keys[:len(keys)-1]); mix != nil && len(keys) > 1 && keys[len(keys)-2] == "mix" {
			mix.table().set(keys[len(keys)-1], change.descend(keys))
			continue
		}
		tree = merge(tree, change)
	}
	return tree, nil
}

// WithoutSuperseded returns p without the changes that later ones make obsolete, as workers does for a rate.
// A table of a file cannot have both.
func WithoutSuperseded(p patch.Patch) patch.Patch {
	tree, err := treeOf(PatchSource, p)
	return slices.DeleteFunc(slices.Clone(p), func(c patch.Change) bool {
		return err == nil && tree.descend(c.Path.Keys()) == nil
	})
}

// valueOf converts a [patch.Change.Value] whose tables have no dotted keys, and gives it the position of at.
func valueOf(at *value, data any) *value {
	switch data := patch.Plain(data).(type) {
	case patch.Patch:
		t := newTable()
		for _, c := range data {
			key := c.Path.Keys()[0]
			t.set(key, expandShorthand(key, valueOf(at, c.Value)))
		}
		return at.with(t)
	case []any:
		list := make([]*value, len(data))
		for i, element := range data {
			list[i] = valueOf(at, element)
		}
		return at.with(list)
	default:
		return at.with(data)
	}
}

// ordered returns v as a [patch.Change.Value] in which the tables keep their order.
func (v *value) ordered() any {
	switch data := v.data.(type) {
	case *table:
		all := patch.Patch{}
		for _, key := range data.keys {
			all = append(all, patch.Change{Path: patch.Key(key), Value: data.values[key].ordered()})
		}
		return all
	case []*value:
		all := make([]any, len(data))
		for i, element := range data {
			all[i] = element.ordered()
		}
		return all
	}
	return v.data
}

// inline returns v as TOML on one line.
func (v *value) inline() string { return patch.Literal(v.ordered()) }

// leaves returns a change for each value in the table v and its subtables, with paths that are relative to v.
func (v *value) leaves() (all patch.Patch) {
	for _, key := range v.table().keys {
		if inner := v.get(key); len(inner.table().keys) > 0 {
			all = append(all, inner.leaves().Under(patch.Key(key))...)
		} else {
			all = append(all, patch.Change{Path: patch.Key(key), Value: inner.ordered()})
		}
	}
	return all
}
