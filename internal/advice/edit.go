package advice

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/quote"
	"hotslot/internal/scenario"
)

// A Setting is one value that a mitigation sets.
type Setting struct {
	Path  string // dotted TOML key, such as "workload.cart.shards"
	value any    // a [scenario.Change.Value], number, [fmt.Stringer], list of strings, patch or list of patches
}

// Value returns the setting's value in TOML syntax.
func (s Setting) Value() string {
	switch v := s.value.(type) {
	case map[string]any:
		var entries patch
		for _, key := range slices.Sorted(maps.Keys(v)) {
			entries = append(entries, Setting{quote.TOMLKey(key), v[key]})
		}
		return Setting{value: entries}.Value()
	case patch:
		return "{ " + strings.Join(v.lines(), ", ") + " }"
	case []any:
		var elements []string
		for _, element := range v {
			elements = append(elements, Setting{value: element}.Value())
		}
		return "[" + strings.Join(elements, ", ") + "]"
	case fmt.Stringer:
		return quote.TOML(v.String())
	}
	return quote.TOML(s.value)
}

// A patch is a list of settings, or the contents of an inline table.
type patch []Setting

// lines returns each setting as a line of TOML.
func (p patch) lines() (all []string) {
	for _, s := range p {
		all = append(all, s.Path+" = "+s.Value())
	}
	return all
}

// strategy returns the TOML table that defines a strategy with the settings of p.
func (p patch) strategy(name string) string {
	return strings.Join(slices.Concat([]string{"[" + quote.TOMLKey("strategy", name) + "]"}, p.lines(), []string{""}),
		"\n")
}

// overrides reports whether p sets the path of s, a path inside it, or a table that contains it.
func (p patch) overrides(s Setting) bool {
	return slices.ContainsFunc(p, func(own Setting) bool {
		return strings.HasPrefix(s.Path+".", own.Path+".") || strings.HasPrefix(own.Path+".", s.Path+".")
	})
}

// merge returns p followed by other, without the settings that other overrides.
func (p patch) merge(other patch) patch {
	return append(slices.DeleteFunc(slices.Clone(p), other.overrides), other...)
}

// patchOf returns the settings that make a strategy's changes.
func patchOf(changes []scenario.Change) (p patch) {
	for _, c := range changes {
		p = append(p, Setting{c.Path, c.Value})
	}
	return p
}

// A byteSize is a number of bytes.
type byteSize int64

// String formats n exactly, in the largest unit that divides it.
func (n byteSize) String() string {
	for _, unit := range []struct {
		name string
		size byteSize
	}{{"GiB", 1 << 30}, {"GB", 1e9}, {"MiB", 1 << 20}, {"MB", 1e6}, {"KiB", 1 << 10}, {"KB", 1e3}} {
		if n > 0 && n%unit.size == 0 {
			return fmt.Sprint(int64(n/unit.size), unit.name)
		}
	}
	return fmt.Sprint(int64(n), "B")
}

// An edit is the change that a mitigation makes to one scenario. The zero value means that the
// mitigation does not apply.
type edit struct {
	patch        patch    // main setting first
	onlyVolatile bool     // it affects only keys that have a TTL
	description  string   // replaces mitigation.change if it is not empty
	assumption   string   // replaces mitigation.assumes if it is not empty
	condition    string   // when the change is safe or possible; follows "if"
	caveats      []string // trade-offs that apply only to this scenario
}

// set returns an edit with one setting.
func set(path string, value any) edit { return edit{}.and(path, value) }

// and returns e with one more setting.
func (e edit) and(path string, value any) edit {
	e.patch = append(slices.Clip(e.patch), Setting{path, value})
	return e
}

// andIf is like and, but returns e unchanged if cond is false.
func (e edit) andIf(cond bool, path string, value any) edit {
	return e.plus(set(path, value).onlyIf(cond))
}

// plus returns e with the settings and caveats of other.
func (e edit) plus(other edit) edit {
	if other.applies() {
		e.patch, e.caveats = e.patch.merge(other.patch), slices.Concat(e.caveats, other.caveats)
		e.assumption = cmp.Or(e.assumption, other.assumption)
		e.condition = cmp.Or(e.condition, other.condition)
	}
	return e
}

func (e edit) applies() bool { return len(e.patch) > 0 }

// sets reports whether e changes the setting or table at path.
func (e edit) sets(path string) bool { return e.patch.overrides(Setting{Path: path}) }

// onlyIf returns e if cond is true, and the zero edit otherwise.
func (e edit) onlyIf(cond bool) edit {
	if !cond {
		return edit{}
	}
	return e
}

// under returns e with its settings moved into a named table, such as workload.NAME.
func (e edit) under(kind, name string) edit {
	e.patch = slices.Clone(e.patch)
	for i, s := range e.patch {
		e.patch[i].Path = quote.TOMLKey(kind, name) + "." + s.Path
	}
	return e
}

// describe returns e with a description that is specific to the scenario.
func (e edit) describe(format string, args ...any) edit {
	e.description = fmt.Sprintf(format, args...)
	return e
}

// caveatIf returns e with one more trade-off if cond is true.
func (e edit) caveatIf(cond bool, caveat string) edit {
	if cond {
		e.caveats = append(slices.Clip(e.caveats), caveat)
	}
	return e
}

// assumingIf makes e a question if cond is true.
func (e edit) assumingIf(cond bool, assumption string) edit {
	if cond {
		e.assumption = assumption
	}
	return e
}

// provided returns e with a condition that the scenario does not settle. Unlike an assumption, it does not
// change the work that the application gets done.
func (e edit) provided(condition string) edit { return e.providedIf(true, condition) }

// providedIf is like provided, but returns e unchanged if cond is false.
func (e edit) providedIf(cond bool, condition string) edit {
	if cond {
		e.condition = condition
	}
	return e
}
