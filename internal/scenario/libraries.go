package scenario

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

//go:embed libraries.txt
var librariesText string

// libraries returns the settings of the client libraries, a table for each release that was read.
var libraries = sync.OnceValue(func() *value {
	all, err := parseValue("libraries.txt", librariesText)
	if err != nil {
		panic(err)
	}
	return all
})

// Libraries returns the names of the client libraries that have a profile: a library alone, which is its newest release
// here, and each of its releases.
func Libraries() (names []string) {
	for _, release := range libraries().table().keys {
		if library, _, _ := strings.Cut(release, "@"); !slices.Contains(names, library) {
			names = append(names, library)
		}
		names = append(names, release)
	}
	return names
}

// libraryProfile returns the settings of a library; nil if there is none of that name. A release may be named more or less
// exactly than here: of several the newest is meant, which comes first.
func libraryProfile(name string) *value {
	for _, release := range libraries().table().keys {
		library, _, _ := strings.Cut(release, "@")
		if library == name || strings.HasPrefix(name+".", release+".") || strings.HasPrefix(release, name+".") {
			return libraries().get(release)
		}
	}
	return nil
}
