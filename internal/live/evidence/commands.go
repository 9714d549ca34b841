package evidence

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"hotslot/sim/wire"
)

// Names under which a scenario declares calls that no source identifies, and
// commands beyond the number that a scenario can declare.
const (
	UnknownRead  = "unknown-read"
	UnknownWrite = "unknown-write"
)

// serverCommands lists the commands that manage a server or a connection. A
// server counts stray HTTP requests as "host:" and "post".
var serverCommands = append(strings.Fields(wire.ServerCommands), "exec", "host:", "post", "sentinel", "syncslots")

// IsApplicationCommand reports whether the named command works on keys or channels,
// as opposed to administration, replication or connection handling.
func IsApplicationCommand(name string) bool {
	name = ParentCommand(name)
	c, builtIn := wire.ParseCommand(name)
	return !slices.Contains(serverCommands, name) && (!builtIn || c.RoutedBySlot() && !c.IsAdmin())
}

// ParentCommand strips the subcommand from name, turning "xgroup|create" into
// "xgroup".
func ParentCommand(name string) string {
	name, _, _ = strings.Cut(name, "|")
	return name
}

// ledgerName returns the name under which the calls of a command in commandstats are counted. The subcommands
// of a server command have little in common, so they stay distinct. A scenario has one name for all
// subcommands of an application command, such as XGROUP.
func ledgerName(name string) string {
	if IsApplicationCommand(name) {
		return ParentCommand(name)
	}
	return name
}

// containerCommands lists the server commands whose first argument is a subcommand.
var containerCommands = strings.Fields(`acl client cluster command commandlog config function hotkeys latency memory
	module object pubsub script slowlog xinfo`)

// FormatCommand returns a command as users type it, turning "cluster|slots" into "CLUSTER SLOTS".
func FormatCommand(name string) string { return strings.ToUpper(strings.ReplaceAll(name, "|", " ")) }

// IsScript reports whether the named command runs a Lua script or function.
func IsScript(name string) bool { return wire.Is(name, wire.Command.IsLua) }

// ReadsCollection reports whether the named command can return a whole collection.
func ReadsCollection(name string) bool {
	return wire.Is(name, func(c wire.Command) bool {
		return c.ReadsAll() || c.Complexity() == wire.Ranged && c.ReturnsValues() && c.ValueType() != "hash"
	})
}

// readVerb matches the names of module commands that, by convention, only read.
var readVerb = regexp.MustCompile(`(?:\.(?:m?get|m?exists|m?(?:rev)?range|search|aggregate|info|count|card|type|` +
	`ro_query|\w*len|\w*keys)|^vsim|-read)$`)

// Writes reports whether the named command may modify data. A command that is not
// built in counts as a write unless its name suggests otherwise, because a wrongly
// assumed read would make replicas look like a way to scale it.
func Writes(name string) bool {
	if c, builtIn := wire.ParseCommand(name); builtIn {
		return c.Writes()
	}
	return !readVerb.MatchString(name)
}

// SortedByValue returns the keys of m in order of decreasing value, then by name.
func SortedByValue(m map[string]float64) []string {
	return slices.SortedFunc(maps.Keys(m), func(a, b string) int {
		return cmp.Or(cmp.Compare(m[b], m[a]), strings.Compare(a, b))
	})
}

// Sum adds up the rates in key order, so that the floating-point result is
// deterministic.
func Sum(rates map[string]float64) (all float64) {
	for _, name := range slices.Sorted(maps.Keys(rates)) {
		all += rates[name]
	}
	return all
}

// IsBuiltIn reports whether the simulator knows the named command.
func IsBuiltIn(name string) bool { return wire.Is(name, func(wire.Command) bool { return true }) }

// plainCommand matches the names of built-in and module commands.
var plainCommand = regexp.MustCompile(`^([a-z_-]{1,20}:?|[a-z_]{1,10}[.|][\w-]{1,24})$`)

// commandName returns the name of a command in lowercase. It hides any other kind of name, such as
// the secret one that rename-command gives to CONFIG.
func commandName(name string) string {
	name = strings.ToLower(name)
	if IsBuiltIn(name) || plainCommand.MatchString(name) {
		return name
	}
	return "renamed"
}
