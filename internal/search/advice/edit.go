package advice

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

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
	patch        patch         // main setting first
	onlyVolatile bool          // it affects only keys that have a TTL
	staleFor     time.Duration // the typical age limit of the reads that it makes stale; 0 if unknown
	description  string        // replaces mitigation.change if it is not empty
	steps        []string      // further instructions, for the settings that the description does not cover
	caveat       string        // replaces mitigation.caveat if it is not empty
	isQuestion   bool          // as in [mitigation]
	tradeOffs    []string      // those that apply only to this scenario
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

// also returns e with one more instruction.
func (e edit) also(instruction string) edit {
	e.steps = union(e.steps, instruction)
	return e
}

// alsoIf is like andIf, for a setting that needs an instruction of its own.
func (e edit) alsoIf(cond bool, path string, value any, instruction string) edit {
	return e.plus(set(path, value).also(instruction).onlyIf(cond))
}

// plus returns e with everything that other has, except its description.
func (e edit) plus(other edit) edit {
	if !other.applies() {
		return e
	}
	e.patch = e.patch.merge(other.patch)
	e.steps = union(e.steps, other.steps...)
	e.tradeOffs = union(e.tradeOffs, other.tradeOffs...)
	e.caveat = cmp.Or(e.caveat, other.caveat)
	e.isQuestion = e.isQuestion || other.isQuestion
	return e
}

// union returns all, followed by the non-empty strings in more that it lacks.
func union(all []string, more ...string) []string {
	for _, s := range more {
		if s != "" && !slices.Contains(all, s) {
			all = append(slices.Clip(all), s)
		}
	}
	return all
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

// tradeOffIf returns e with one more trade-off if cond is true.
func (e edit) tradeOffIf(cond bool, tradeOff string) edit {
	if cond {
		e.tradeOffs = union(e.tradeOffs, tradeOff)
	}
	return e
}

// caveatIf returns e with the given caveat if cond is true and e has none yet.
func (e edit) caveatIf(cond bool, caveat string) edit {
	if cond && e.caveat == "" {
		e.caveat = caveat
	}
	return e
}

// provided returns e with the caveat that a condition must hold.
func (e edit) provided(condition string) edit { return e.providedIf(true, condition) }

// providedIf is like provided, but returns e unchanged if cond is false.
func (e edit) providedIf(cond bool, condition string) edit {
	return e.caveatIf(cond, "only if "+condition)
}

// assumingIf is like providedIf, but also makes e a question.
func (e edit) assumingIf(cond bool, condition string) edit {
	e.isQuestion = e.isQuestion || cond
	return e.providedIf(cond, condition)
}
