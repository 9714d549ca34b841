package scenario

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/catalog"
	"hotslot/result"
)

// Provider returns the managed service that runs the cluster, such as "ElastiCache". It returns "" for a cluster
// without a node type, or with one that the scenario defines.
func (s *Settings) Provider() string { return providerOf(s.Node.Hardware) }

// providerOf returns the managed service that offers a node type, which may be nil, or "".
func providerOf(t *catalog.NodeType) string {
	if t != nil && t.Provider != catalog.Custom {
		return t.Provider
	}
	return ""
}

// applyProviderDefaults gives the settings that tree lacks the values that the managed service starts with.
func (b *binder) applyProviderDefaults(tree *value, s *Settings) {
	// A service decides which shard each node belongs to, and deletes the nodes of a shard that it has emptied.
	if s.Provider() != "" && !tree.has("cluster.allow_replica_migration") {
		s.Cluster.AllowReplicaMigration = false
	}
	for path, data := range catalog.ServiceOf(s.Provider()).Defaults {
		if table, key, _ := strings.Cut(path, "."); !tree.has(path) {
			b.table(valueOf(tree.at("node.type"), patch.Set(patch.Key(table), patch.Set(patch.Key(key), data))), s, "")
		}
	}
}

// Permission returns whether and how the setting at path can be given a value of one's own choice on the cluster that
// s describes. Everything is online on a self-hosted cluster, and so is nearly every setting of clients and
// applications.
//
// Some values are easier to get, as an even division of the slots is. [Settings.PermissionFor] takes that into account.
func (s *Settings) Permission(path patch.Path) catalog.Permission {
	return s.PermissionFor(patch.Set(path, nil))
}

// PermissionFor is like [Settings.Permission], but returns the strictest permission among the given changes, whose
// values it considers. A change of an event's "do" setting stands for carrying out that action.
func (s *Settings) PermissionFor(changes patch.Patch) catalog.Permission {
	strictest := catalog.Permission{Access: catalog.Online}
	for _, c := range changes {
		p := s.permission(c)
		if p.Access.IsStricterThan(strictest.Access) || p.Access == strictest.Access && strictest.Procedure == "" {
			strictest = p
		}
	}
	return strictest
}

// Allows reports whether the changes can be made at all, if need be with downtime.
func (s *Settings) Allows(changes patch.Patch) bool {
	return s.PermissionFor(changes).Access != catalog.Never
}

// serverSettings holds the tables and settings that describe the servers.
var serverSettings = []patch.Path{"cluster", "node", "network.node_bandwidth"}

func (s *Settings) permission(c patch.Change) catalog.Permission {
	keys, takes := c.Path.Keys(), Takes(c.Path)
	isEvent := takes == result.TakesEvent && len(keys) > 2
	isOnServers := (takes == result.TakesDeployment || takes == result.TakesHardware) &&
		slices.ContainsFunc(serverSettings, func(p patch.Path) bool { return p.Contains(c.Path) })
	if s.Provider() == "" || !isEvent && !isOnServers && takes != result.TakesClient {
		return catalog.Permission{Access: catalog.Online}
	}
	if isEvent {
		keys = slices.Delete(keys, 1, 2) // the event's name
	}
	change := strings.Join(keys, ".")
	if c.Value != nil {
		change += fmt.Sprint("=", c.Value)
	}
	p := catalog.ServiceOf(s.Provider()).Permission(change)
	if !isOnServers && p.Access == catalog.Undocumented { // such as a fault, or a setting of the clients
		p.Access = catalog.Online
	}
	return p
}

// fixedSettingNotes returns a note for each directive or limit that the strategy sets, although only its managed
// service can. A value is not a change if it repeats the node type's, or if the catalog lacks that.
func (s *Scenario) fixedSettingNotes(strategy *Strategy) (notes []string) {
	settings := &strategy.Settings
	if settings.Provider() == "" {
		return nil
	}
	limits := settings.typeLimits()
	for _, u := range s.usages(strategy) {
		path := patch.Path(u.path)
		differs := Tag(path, "directive") != ""
		if i := slices.IndexFunc(limits, func(l typeLimit) bool { return l.setting == u.path }); i >= 0 {
			differs = limits[i].used != limits[i].listed && limits[i].listed != 0
		}
		if differs && settings.Permission(path).Access == catalog.Never {
			notes = append(notes, fmt.Sprintf("%s: %s does not let you set this. It is simulated as written, but real "+
				"nodes keep the service's value. Remove it, unless it is that value", path, settings.Provider()))
		}
	}
	return notes
}

// IsServerHardware reports whether changing the setting at path requires new machines or pods for the servers.
func IsServerHardware(path patch.Path) bool {
	isOnServers := slices.ContainsFunc(serverSettings, func(p patch.Path) bool { return p.Contains(path) })
	return isOnServers && Takes(path) == result.TakesHardware && Tag(path, "directive") == ""
}
