package cli

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/scenario"
)

// completeScenarios completes a scenario argument. It offers built-in scenarios
// only if no local file or directory matches, because a shell cannot mix its own
// file completion with a list of words.
func completeScenarios(_ *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
	dir, base := filepath.Split(prefix)
	entries, _ := os.ReadDir(cmp.Or(dir, ".")) // a missing directory has no matches
	local := slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		return strings.HasPrefix(e.Name(), base) && (e.IsDir() || filepath.Ext(e.Name()) == scenarioExt)
	})
	if names := withPrefix(builtinNames(), prefix); !local && len(names) > 0 {
		return names, cobra.ShellCompDirectiveNoFileComp
	}
	return []string{"toml"}, cobra.ShellCompDirectiveFilterFileExt
}

// completeStrategies completes the last name in a comma-separated list with the
// strategies of the scenarios that are already on the command line.
func completeStrategies(_ *cobra.Command, files []string, prefix string) ([]string, cobra.ShellCompDirective) {
	earlier := prefix[:strings.LastIndexByte(prefix, ',')+1]
	var names []string
	for _, file := range files {
		if s, err := readScenario(file, scenario.Options{}); err == nil {
			for _, strategy := range s.Strategies {
				names = append(names, earlier+strategy.Name)
			}
		}
	}
	return withPrefix(names, prefix), cobra.ShellCompDirectiveNoFileComp
}

// completeSettings completes the PATH of a PATH=VALUE flag.
func completeSettings(_ *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
	var paths []string
	for _, settings := range scenario.AllSettings() {
		for _, s := range settings {
			paths = append(paths, s.Path+"=")
		}
	}
	return withPrefix(paths, prefix), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// withPrefix removes the names that do not start with prefix.
func withPrefix(names []string, prefix string) []string {
	return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, prefix) })
}
