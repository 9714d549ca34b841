package scenario

import (
	"slices"

	"hotslot/sim/fault"
)

// acceptsSetting reports whether an action accepts the event setting key.
func acceptsSetting(a fault.Action, key string) bool {
	return slices.Contains(a.Settings, key) ||
		slices.Contains([]string{"at", "when", "after", "of", "delay", "every", "repeat", "do"}, key)
}

// actionNames returns the names of all actions.
func actionNames() (names []string) {
	for _, a := range fault.Actions() {
		names = append(names, string(a.Do))
	}
	return names
}
