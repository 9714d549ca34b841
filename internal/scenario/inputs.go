package scenario

import (
	"slices"
	"strings"

	"hotslot/internal/quote"
	"hotslot/result"
)

// inputs lists the values in root that affect a run, followed by the load factor unless it
// is 0 or 1. Two results are compared by these lists.
func inputs(root *value, load float64) []result.Setting {
	omitted := []string{"title", "description", "seed", "seeds", "slo", "assertions", "basis", "accept", calibrationKey}
	all := flatten("", root.filter(func(key string) bool { return !slices.Contains(omitted, key) }))
	if load > 0 && load != 1 {
		all = append(all, result.Setting{Path: result.LoadFlag, Value: quote.TOML(load)})
	}
	return all
}

// flatten returns a setting for each value below v that is not a table. A mix counts as a
// single value, because its shares change together.
func flatten(path string, v *value) (all []result.Setting) {
	if !isTable(v) || strings.HasSuffix(path, ".mix") {
		return []result.Setting{{Path: path, Value: v.inlineTOML()}}
	}
	for _, key := range v.table().keys {
		if key != descriptionKey || isTable(v.get(key)) { // A strategy's description affects no run.
			all = append(all, flatten(joinPath(path, key), v.get(key))...)
		}
	}
	return all
}

// inlineTOML returns v as a TOML literal on one line.
func (v *value) inlineTOML() string {
	var parts []string
	switch data := v.data.(type) {
	case *table:
		for _, key := range data.keys {
			parts = append(parts, quote.TOMLKey(key)+" = "+data.values[key].inlineTOML())
		}
		return "{ " + strings.Join(parts, ", ") + " }"
	case []*value:
		for _, element := range data {
			parts = append(parts, element.inlineTOML())
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return quote.TOML(v.data)
}
