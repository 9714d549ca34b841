package scenario

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"hotslot/internal/patch"
)

//go:embed libraries.txt
var librariesText string

// libraries returns the client library profiles, with one table per release.
var libraries = parseOnce("libraries.txt", librariesText)

// parseOnce returns a function that parses an embedded TOML file on first use.
func parseOnce(file, text string) func() *value {
	return sync.OnceValue(func() *value {
		all, err := parseValue(file, text)
		if err != nil {
			panic(err)
		}
		return all
	})
}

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

// reportedAs is the key in a profile that lists the beginnings of the library's other names.
const reportedAs = "reported_as"

// LibraryReleases returns the profiles, newest first, of the library that reports libName in CLIENT LIST, such as
// "go-redis(,go1.24)" or "GlidePy". They have the form NAME@RELEASE. It returns nil if the library has no profile.
func LibraryReleases(libName string) (releases []string) {
	libName, _, _ = strings.Cut(strings.ToLower(libName), "(") // A framework or runtime may follow in parentheses.
	for _, release := range libraries().table().keys {
		library, _, _ := strings.Cut(release, "@")
		if prefixes := libraries().get(release).get(reportedAs); prefixes != nil {
			for _, prefix := range prefixes.data.([]*value) {
				if strings.HasPrefix(libName, strings.ToLower(prefix.data.(string))) {
					libName = library
				}
			}
		}
		if strings.EqualFold(library, libName) {
			releases = append(releases, release)
		}
	}
	return releases
}

// libraryRelease returns the release whose profile models the named library, or "" if it is unknown.
// The version in name may have more or fewer components than the profile's. If several
// releases match, the newest wins because it is listed first.
func libraryRelease(name string) string {
	for _, release := range libraries().table().keys {
		library, _, _ := strings.Cut(release, "@")
		if library == name || strings.HasPrefix(name+".", release+".") || strings.HasPrefix(release, name+".") {
			return release
		}
	}
	return ""
}

// LibraryDefaults returns the release that models the named library, and the client settings that it implies. It
// returns no settings if the library is unknown.
func LibraryDefaults(name string) (release string, settings patch.Patch) {
	return libraryRelease(name), libraryProfile(name).leaves().Under("client")
}

// libraryProfile returns the settings of the named library, or nil if it is unknown.
func libraryProfile(name string) *value {
	profile := libraries().get(libraryRelease(name))
	if profile == nil {
		return nil
	}
	return profile.filter(func(key string) bool { return key != reportedAs })
}
