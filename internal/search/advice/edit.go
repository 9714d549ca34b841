package advice

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/internal/patch"
)

// An edit is the change that a mitigation makes to one scenario. The zero value means that the
// mitigation does not apply.
type edit struct {
	patch       patch.Patch // main setting first
	description string      // replaces mitigation.change if it is not empty
	steps       []string    // further instructions, for the settings that the description does not cover
	caveat      string      // replaces mitigation.caveat if it is not empty
	isQuestion  bool        // as in [mitigation]
	tradeOffs   []string    // those that apply only to this scenario
}

// set returns an edit with one setting.
func set(path patch.Path, value any) edit { return edit{}.and(path, value) }

// and returns e with one more setting.
func (e edit) and(path patch.Path, value any) edit {
	e.patch = append(slices.Clip(e.patch), patch.Change{Path: path, Value: value})
	return e
}

// andIf is like and, but returns e unchanged if cond is false.
func (e edit) andIf(cond bool, path patch.Path, value any) edit {
	return e.plus(set(path, value).onlyIf(cond))
}

// also returns e with one more instruction.
func (e edit) also(instruction string) edit {
	e.steps = union(e.steps, instruction)
	return e
}

// alsoIf is like andIf, for a setting that needs an instruction of its own.
func (e edit) alsoIf(cond bool, path patch.Path, value any, instruction string) edit {
	return e.plus(set(path, value).also(instruction).onlyIf(cond))
}

// plus returns e with everything that other has, except its description.
func (e edit) plus(other edit) edit {
	if !other.applies() {
		return e
	}
	e.patch = e.patch.Merge(other.patch)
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
func (e edit) sets(path patch.Path) bool { return e.patch.Touches(path) }

// onlyIf returns e if cond is true, and the zero edit otherwise.
func (e edit) onlyIf(cond bool) edit {
	if !cond {
		return edit{}
	}
	return e
}

// under returns e with its settings moved into a table, such as that of a workload.
func (e edit) under(table patch.Path) edit {
	e.patch = e.patch.Under(table)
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

// entry returns the path of a key that is not a setting of its own, such as a command in the table of counts.
func entry(table patch.Path, key string) patch.Path { return table.Join(patch.Key(key)) }
