package scenario

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

//go:embed libraries.txt
var librariesText string

// libraries returns the client library profiles, with one table per release.
var libraries = sync.OnceValue(func() *value {
	all, err := parseValue("libraries.txt", librariesText)
	if err != nil {
		panic(err)
	}
	return all
})

// Libraries returns the valid values of client.library: each release that has a
// profile, and each bare library name, which selects the newest of that library's profiles.
func Libraries() (names []string) {
	for _, release := range libraries().table().keys {
		if library, _, _ := strings.Cut(release, "@"); !slices.Contains(names, library) {
			names = append(names, library)
		}
		names = append(names, release)
	}
	return names
}

// libraryProfile returns the settings of the named library, or nil if it is unknown.
// The version in name may have more or fewer components than the profile's. If several
// releases match, the newest wins because it is listed first.
func libraryProfile(name string) *value {
	for _, release := range libraries().table().keys {
		library, _, _ := strings.Cut(release, "@")
		if library == name || strings.HasPrefix(name+".", release+".") || strings.HasPrefix(release, name+".") {
			return libraries().get(release)
		}
	}
	return nil
}
