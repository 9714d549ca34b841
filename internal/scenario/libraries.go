package scenario

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"sync"

	"hotslot/internal/patch"
	"hotslot/sim/fault"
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

// trialsKey is the key in a profile that lists what trials of the real release have covered or shown.
const trialsKey = "trials"

// hasTrial reports whether the profile of a release lists the given trial.
func hasTrial(release, trial string) bool {
	trials, _ := libraries().get(release).at(trialsKey).data.([]*value)
	return slices.ContainsFunc(trials, func(v *value) bool { return v.data == trial })
}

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

// LibraryDefaults returns the release that models the named library, the client settings that it implies, and those
// that replace them with Sentinel. It returns no settings if the library is unknown.
func LibraryDefaults(name string) (release string, settings, withSentinel patch.Patch) {
	settings = libraryProfile(name).leaves().Under("client")
	return libraryRelease(name), settings, profileChanges(name, string(KindSentinel)).leaves().Under("client")
}

// libraryProfile returns the settings of the named library, or nil if it is unknown.
func libraryProfile(name string) *value {
	profile := libraries().get(libraryRelease(name))
	if profile == nil {
		return nil
	}
	return profile.filter(func(key string) bool {
		return key != reportedAs && key != trialsKey && !lists(key, string(KindSentinel)) && !lists(key, managed)
	})
}

// releasesFrom returns the release that models the named library, followed by the newer ones in ascending order.
func releasesFrom(name string) []string {
	own := libraryRelease(name)
	library, _, _ := strings.Cut(own, "@")
	releases := LibraryReleases(library)
	releases = releases[:slices.Index(releases, own)+1]
	slices.Reverse(releases)
	return releases
}

// lists reports whether the name of a subtable, such as "sentinel, standalone", includes a deployment.
func lists(key, deployment string) bool { return slices.Contains(strings.Split(key, ", "), deployment) }

// subprofile returns the subtable that a release's own profile has for a deployment, or nil.
func subprofile(release, deployment string) *value {
	profile := libraries().get(release)
	for _, key := range profile.table().keys {
		if lists(key, deployment) {
			return profile.get(key)
		}
	}
	return nil
}

// managed names the deployment in which clients connect to a managed service's endpoint, without cluster mode.
const managed = "managed"

// profileDeployment returns the deployment whose subtable of a profile applies to the settings in tree, or "".
func (b *binder) profileDeployment(tree *value) string {
	pods, _ := tree.at("proxy.pods").data.(int64)
	nodeType, _ := tree.at("node.type").data.(string)
	switch {
	case tree.at("cluster.kind").data != string(KindSentinel) || pods > 0:
		return ""
	case providerOf(b.catalog.Find(nodeType)) != "":
		return managed
	}
	return string(KindSentinel)
}

// profileChanges returns the settings in which the named library's client for a deployment differs, or nil if neither
// that release nor a newer one lists any.
func profileChanges(name, deployment string) *value {
	for _, release := range releasesFrom(name) {
		if profile := subprofile(release, deployment); profile != nil {
			return profile
		}
	}
	return nil
}

// libraryNotes returns notes on blocking commands that the library cuts short.
func (s *Settings) libraryNotes() (notes []string) {
	for _, w := range s.Workloads {
		if w.hasConsumers() && s.Client.CutsShort(w.BlockTimeout) {
			notes = append(notes, fmt.Sprintf("workload.%s.block_timeout: the client's timeout or deadline ends a "+
				"blocking command first, so consumers time out on an empty queue. Set a shorter block_timeout", w.Name))
		}
	}
	return notes
}

// FailsOverWithSentinel reports whether an event can make the clients ask Sentinel for a new primary.
func (s *Settings) FailsOverWithSentinel() bool {
	return s.Cluster.NumSentinels() > 0 && s.Proxy.Pods == 0 && !s.Client.UsesEndpoint && s.mayFailOver()
}

// FailsOverWithEndpoint reports whether an event can make a managed service point its endpoint at a new primary.
func (s *Settings) FailsOverWithEndpoint() bool { return s.Client.UsesEndpoint && s.mayFailOver() }

func (s *Settings) mayFailOver() bool { return s.hasOutage() || s.SilencesPrimary() }

// SilencesPrimary reports whether an event can leave the clients' attempts to connect to a primary unanswered.
func (s *Settings) SilencesPrimary() bool { return slices.ContainsFunc(s.Events, s.silencesPrimary) }

// ChangesAddresses reports whether an event gives a node that the clients connect to a new address.
func (s *Settings) ChangesAddresses() bool {
	restarts := slices.ContainsFunc(s.Events, func(e fault.Event) bool { return e.Restarts() && !e.When.Never() })
	return restarts && s.Cluster.RestartAddress == "new" && s.Proxy.Pods == 0
}

// UnmeasuredUses returns the release that models the client library, and the situations in s in which that has not
// been measured, each with the setting that is assumed for it.
func (s *Settings) UnmeasuredUses() (release string, uses []string) {
	c, release := &s.Client, libraryRelease(s.Client.Library)
	if release == "" {
		return "", nil
	}
	assume := func(situation, setting string, value any) {
		if subprofile(release, string(KindSentinel)) == nil { // Both situations are measured together.
			uses = append(uses, fmt.Sprintf("%s (we assume client.%s = %s)", situation, setting, patch.Literal(value)))
		}
	}
	if s.FailsOverWithSentinel() {
		assume("Sentinel", "subscribe_to_sentinels", c.SubscribeToSentinels)
	}
	if s.hasConsumers() && (c.Timeout > 0 || c.Deadline > 0) {
		assume("blocking commands", "blocking_commands", string(c.BlockingCommands))
	}
	if s.FailsOverWithEndpoint() && !hasTrial(release, "endpoint") {
		uses = append(uses, "a failover behind a DNS name")
	}
	if s.ChangesAddresses() && !hasTrial(release, "new-addresses") {
		uses = append(uses, "nodes that return with a new address")
	}
	return release, uses
}

// LibraryShows reports whether the real client library, or a newer release of it, has shown the behavior that the
// trials of its profile list under the given name.
func (s *Settings) LibraryShows(trial string) bool {
	return slices.ContainsFunc(releasesFrom(s.Client.Library), func(r string) bool { return hasTrial(r, trial) })
}

func (s *Settings) silencesPrimary(e fault.Event) bool {
	isClient := func(p fault.Selector) bool { return p.Kind == fault.AtClients || p.Kind == fault.AtClient }
	others := []fault.SelectorKind{
		fault.AtReplica, fault.AtReplicas, fault.AtReplicaOfSlot, fault.AtSentinel, fault.AtSentinels,
	}
	mayBePrimary := func(p fault.Selector) bool { return !slices.Contains(others, p.Kind) }
	cutsOffClients := e.Do.Has(fault.Partitions) && slices.ContainsFunc(slices.Concat(e.Nodes, e.Others), isClient)
	stopsAccepting := e.Do.Has(fault.Freezes) || e.Do.Has(fault.Blocks) && e.Duration > s.Cluster.DownAfter
	isSilent := e.Do == fault.DoCrashHost || cutsOffClients || stopsAccepting
	return isSilent && !e.When.Never() && slices.ContainsFunc(e.Nodes, mayBePrimary)
}

// hasOutage reports whether some event takes nodes out of service.
func (s *Settings) hasOutage() bool {
	return slices.ContainsFunc(s.Events, func(e fault.Event) bool {
		return e.Do.Has(fault.CausesOutage) && !e.When.Never()
	})
}
