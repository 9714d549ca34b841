package diff

import (
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
)

// Advice that applies to any scenario must not take it out of the compatibility promise. An advanced setting is
// therefore a quirk, which needs a library with an option for it, or can only return to its default.
func TestAdvancedSettingsAreNotGeneralFixes(t *testing.T) {
	for _, row := range Adjustables {
		setting := scenario.Lookup(row.Path)
		if !setting.Advanced || row.IsQuirk {
			continue
		}
		values := row.Values
		if values == nil && setting.Type == "bool" {
			values = []any{false, true}
		}
		for _, value := range values {
			if patch.Literal(value) != setting.Default {
				t.Errorf("%s is advanced, but advice may set it to %v in any scenario", row.Path, value)
			}
		}
	}
}
