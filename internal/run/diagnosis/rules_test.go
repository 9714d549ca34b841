package diagnosis

import (
	"slices"
	"testing"

	"hotslot/internal/rule"
)

func TestEveryRuleIsDefinedOnce(t *testing.T) {
	definitions := map[string]int{}
	for _, r := range All() {
		definitions[string(r.Name)]++
		if !slices.Contains(rule.Names(), string(r.Name)) {
			t.Errorf("rule %s is not declared in package rule", r.Name)
		}
	}
	for _, name := range rule.Names() {
		if definitions[name] != 1 {
			t.Errorf("rule %s has %d definitions in package diagnosis, want 1", name, definitions[name])
		}
	}
}

// Detect follows each chain of causes to its end.
func TestNoRuleExplainsItself(t *testing.T) {
	for _, r := range All() {
		symptoms := slices.Clone(r.Explains)
		for i := 0; i < len(symptoms); i++ {
			symptoms = union(symptoms, lookup(symptoms[i]).Explains)
		}
		if slices.Contains(symptoms, r.Name) {
			t.Errorf("rule %s is among its own symptoms %q", r.Name, symptoms)
		}
	}
}
