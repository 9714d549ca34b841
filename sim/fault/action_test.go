package fault

import (
	"slices"
	"strings"
	"testing"
)

// There is no default for whether an action is a fault.
func TestEveryActionIsFaultOrOperation(t *testing.T) {
	for _, a := range Actions() {
		if role := a.Traits & (Fault | Operation); role != Fault && role != Operation {
			t.Errorf("%s must have exactly one of the traits Fault and Operation", a.Do)
		}
	}
}

func TestActionsAreConsistent(t *testing.T) {
	seen := map[Do]bool{}
	for _, a := range Actions() {
		if seen[a.Do] {
			t.Errorf("%s is defined twice", a.Do)
		}
		seen[a.Do] = true
		if a.undo != nil && !slices.Contains(a.Settings, "for") {
			t.Errorf("%s can be undone, but does not accept for", a.Do)
		}
		if required, _, _ := strings.Cut(a.Example, " = "); required != "" && !slices.Contains(a.Settings, required) {
			t.Errorf("%s requires %s, but does not accept it", a.Do, required)
		}
		if a.Do.Has(Migrates) != slices.Contains(a.Settings, "batch_size") {
			t.Errorf("%s must accept the migration settings if and only if it migrates slots", a.Do)
		}
		for _, phrase := range []string{a.Phrase, a.PluralPhrase} {
			if phrase != "" && strings.Count(phrase, "%s") != 1 {
				t.Errorf("the phrase %q of %s must contain %%s once", phrase, a.Do)
			}
		}
	}
}
