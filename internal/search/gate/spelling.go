package gate

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/result"
)

// inputsLike returns the inputs of s with the spelling of other wherever both mean the same, as an equal value in
// another unit does, or a default that is written out.
func inputsLike(s, other *scenario.Scenario) []result.Setting {
	own, theirs := valuesByPath(s.Inputs), valuesByPath(other.Inputs)
	isRespelled := func(in result.Setting) bool {
		a, b := own[in.Path], theirs[in.Path]
		// The settings hold only the mean of a random duration.
		isRandom := strings.Contains(a+b, "(") && (hasRandomDuration(s) || hasRandomDuration(other))
		return a != b && !isRandom && agreeOn(s, other, in.Path)
	}
	kept := slices.DeleteFunc(slices.Clone(s.Inputs), isRespelled)
	for _, in := range other.Inputs {
		if isRespelled(in) {
			kept = append(kept, in)
		}
	}
	return kept
}

func valuesByPath(inputs []result.Setting) map[string]string {
	values := map[string]string{}
	for _, in := range inputs {
		values[in.Path] = in.Value
	}
	return values
}

func hasRandomDuration(s *scenario.Scenario) bool {
	return slices.ContainsFunc(s.Strategies, func(st scenario.Strategy) bool { return st.Settings.IsRandom() })
}

// agreeOn reports whether the setting at path is known to have the same decoded value in both scenarios, for every
// strategy that it applies to.
func agreeOn(s, other *scenario.Scenario, path string) bool {
	only, path := cutStrategy(path)
	hasOtherBaseline := slices.ContainsFunc(s.Declared, func(d result.Declaration) bool {
		return d.Name == other.Strategies[other.Baseline()].Name
	})
	agrees := false
	for i := range s.Strategies {
		a := &s.Strategies[i]
		j := slices.IndexFunc(other.Strategies, func(b scenario.Strategy) bool { return b.Name == a.Name })
		isRenamed := i == s.Baseline() && j < 0 && !hasOtherBaseline
		if isRenamed {
			j = other.Baseline()
		}
		if j < 0 || only != "" && only != a.Name && only != other.Strategies[j].Name {
			continue
		}
		x, y := a.Settings.Decoded(path), other.Strategies[j].Settings.Decoded(path)
		if x == nil || y == nil || !isSameValue(x, y) {
			return false
		}
		agrees = true
	}
	return agrees
}

// isSameValue reports whether two decoded values are equal, apart from the rounding of a conversion between units.
func isSameValue(x, y any) bool {
	a, b := reflect.Indirect(reflect.ValueOf(x)), reflect.Indirect(reflect.ValueOf(y))
	if a.CanFloat() && b.CanFloat() {
		return math.Abs(a.Float()-b.Float()) <= 1e-12*math.Abs(a.Float())
	}
	return reflect.DeepEqual(x, y)
}
