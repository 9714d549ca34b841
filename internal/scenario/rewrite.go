package scenario

import "slices"

// A Rewriter changes the keys, the strings and the order of the tables in a scenario file.
// A path is the list of keys that lead to a table or a value, as Key has returned them.
type Rewriter interface {
	Key(path []string, key string) string   // returns the new form of a key in the table at path
	Text(path []string, text string) string // returns the new form of a string at path, or in the list there
	Order(path, keys []string)              // sorts the keys of the table at path
}

// Rewrite returns the scenario that the file of s describes once r has changed it. It does not modify s.
// The error is [Errors] if the result is invalid.
func (s *Scenario) Rewrite(r Rewriter) (*Scenario, error) {
	in := s.input
	in.root = in.root.rewrite(r, nil)
	return in.load(s.binding)
}

// rewrite returns a copy of v, which is at path, with the changes of r.
func (v *value) rewrite(r Rewriter, path []string) *value {
	switch data := v.data.(type) {
	case string:
		return v.with(r.Text(path, data))
	case []*value:
		list := make([]*value, len(data))
		for i, element := range data {
			list[i] = element.rewrite(r, path)
		}
		return v.with(list)
	case *table:
		t := newTable()
		for _, key := range data.keys {
			name := r.Key(path, key)
			t.set(name, data.values[key].rewrite(r, append(slices.Clip(path), name)))
		}
		r.Order(path, t.keys)
		return v.with(t)
	}
	return v
}
