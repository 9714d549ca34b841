package experiment

import "testing"

// ParseSettings returns the scenario that consists of the given path=value pairs.
var ParseSettings = parseSettings

// EffectiveChanges returns the pairs before and after each change in [settingCasesFile] that alters a run.
func EffectiveChanges(t *testing.T) (all [][2][]string) {
	cases, _ := readSettingCases(t)
	for _, c := range cases {
		if !c.unused {
			all = append(all, [2][]string{c.before, c.after()})
		}
	}
	return all
}
