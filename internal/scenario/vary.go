package scenario

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/result"
)

// A sweep is a setting in [vary] and the values to try for it.
type sweep struct {
	path   []string // path of the setting, split into keys
	values []*value
}

// maxSweeps limits the settings in [vary]. Seven with two values each already exceed [maxStrategies].
const maxSweeps = 32

// vary expands each strategy into one variant per combination of the values in [vary].
// For example, baseline becomes baseline-primaries-3 and baseline-primaries-6. In
// thresholds and on the command line, the original name refers to all of its variants.
func (l *loader) vary(patches *value) *value {
	v := l.root.get("vary")
	if v == nil {
		return patches
	}
	l.variants, l.swept = map[string][]string{}, map[string][]*value{}
	varied := newTable()
	sweeps := l.sweeps(v, nil)
	if len(sweeps) > maxSweeps {
		l.fail(v, "%d varied settings exceed the limit of %d", len(sweeps), maxSweeps)
		return patches
	}
	for _, s := range sweeps {
		l.scenario.sweeps = append(l.scenario.sweeps, strings.Join(s.path, "."))
	}
	for _, name := range patches.table().keys {
		if len(varied.keys) > maxStrategies {
			break
		}
		patch := patches.get(name)
		if !isTable(patch) {
			varied.set(name, patch) // checkPatch reports the error
			continue
		}
		variants := newTable()
		variants.set(name, patch)
		for _, s := range sweeps {
			variants = l.combine(variants, s)
		}
		for _, variant := range variants.keys {
			l.failIf(varied.values[variant] != nil, v, "two strategies would be named %s. Rename one", variant)
			varied.set(variant, variants.values[variant])
			l.variants[name] = append(l.variants[name], variant)
		}
	}
	var chosen []string
	for _, name := range l.selected {
		if l.variants[name] == nil {
			chosen = append(chosen, name)
		}
		chosen = append(chosen, l.variants[name]...)
	}
	l.selected = chosen
	return patches.with(varied)
}

// declare records each strategy's name and the values that [vary] gave it.
func (l *loader) declare(names []string) {
	origins := map[string]string{}
	for name, variants := range l.variants {
		for _, variant := range variants {
			origins[variant] = name
		}
	}
	for _, name := range names {
		d := result.Declaration{Name: name, VariantOf: origins[name]}
		for i, v := range l.swept[name] {
			if v == nil || i >= len(l.scenario.sweeps) {
				// the strategy sets this value itself, or its name is a duplicate
				continue
			}
			text := fmt.Sprint(v.data)
			if _, isList := v.data.([]*value); isList || isTable(v) {
				text = variantSuffix(v)
			}
			d.Varied = append(d.Varied, result.Setting{Path: l.scenario.sweeps[i], Value: text})
		}
		l.scenario.Declared = append(l.scenario.Declared, d)
	}
}

// sweeps returns the sweeps in the table v and its subtables.
func (l *loader) sweeps(v *value, path []string) (all []sweep) {
	if !isTable(v) {
		l.fail(v, "%s is not a table of settings with lists of values", schema.Describe(v.data))
		return nil
	}
	for _, key := range v.table().keys {
		at := append(slices.Clone(path), key)
		inner := v.get(key)
		list, ok := inner.data.([]*value)
		switch {
		case isTable(inner):
			all = append(all, l.sweeps(inner, at)...)
		case !ok || len(list) == 0:
			l.fail(inner, "expected a non-empty list of values. For example: [3, 6, 12]")
		case len(list) > maxStrategies:
			l.fail(inner, "%d values exceed the limit of %d strategies", len(list), maxStrategies)
		default:
			all = append(all, sweep{at, list})
		}
	}
	return all
}

// combine returns the cross product of strategies and the values of s. It stops early
// once maxStrategies is exceeded. A strategy that sets the swept setting itself is
// left unchanged.
func (l *loader) combine(strategies *table, s sweep) *table {
	combined := newTable()
	for _, name := range strategies.keys {
		if own := strategies.values[name]; own.has(strings.Join(s.path, ".")) {
			combined.set(name, own)
			l.swept[name] = append(l.swept[name], nil)
			continue
		}
		for _, v := range s.values {
			if len(combined.keys) > maxStrategies {
				return combined
			}
			change := v
			for _, key := range slices.Backward(s.path) {
				inner := newTable()
				inner.set(key, change)
				change = v.with(inner)
			}
			variant := fmt.Sprintf("%s-%s-%s", name, s.path[len(s.path)-1], variantSuffix(v))
			combined.set(variant, merge(strategies.values[name], change))
			l.swept[variant] = append(slices.Clone(l.swept[name]), v)
		}
	}
	return combined
}

// counterparts resolves name in one of strategy's thresholds. If name was expanded by
// [vary], it returns the variants whose swept values match those of strategy.
func (l *loader) counterparts(name, strategy string) []string {
	if l.variants[name] == nil {
		return []string{name}
	}
	agree := func(a, b *value) bool { return a == b || a == nil || b == nil }
	return slices.DeleteFunc(slices.Clone(l.variants[name]), func(variant string) bool {
		return !slices.EqualFunc(l.swept[variant], l.swept[strategy], agree)
	})
}

var nonNameChars = regexp.MustCompile(`[^A-Za-z0-9_]+`)

// variantSuffix formats v for use in a variant name.
func variantSuffix(v *value) string {
	if list, ok := v.data.([]*value); ok {
		var parts []string
		for _, one := range list {
			parts = append(parts, variantSuffix(one))
		}
		return strings.Join(parts, "-")
	}
	return strings.Trim(nonNameChars.ReplaceAllString(fmt.Sprint(v.data), "-"), "-")
}
