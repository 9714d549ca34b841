package importer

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
	unknownRead  = "unknown-read"
	unknownWrite = "unknown-write"
	unknownWork  = "unknown-work" // stands for whatever makes one node's calls costlier; see attributeExcessCPU
)

// serverCommands lists the commands that manage a server or a connection. A
// server counts stray HTTP requests as "host:" and "post".
var serverCommands = append(strings.Fields(wire.ServerCommands), "exec", "host:", "post", "sentinel", "syncslots")

// isApplicationCommand reports whether the named command works on keys or channels,
// as opposed to administration, replication or connection handling.
func isApplicationCommand(name string) bool {
	name = parentCommand(name)
	c, builtIn := wire.ParseCommand(name)
	return !slices.Contains(serverCommands, name) && (!builtIn || c.RoutedBySlot() && !c.IsAdmin())
}

// parentCommand strips the subcommand from name, turning "xgroup|create" into
// "xgroup".
func parentCommand(name string) string {
	name, _, _ = strings.Cut(name, "|")
	return name
}

// is reports whether the named command is built in and has the given property.
func is(name string, property func(wire.Command) bool) bool {
	c, builtIn := wire.ParseCommand(name)
	return builtIn && property(c)
}

func isBuiltIn(name string) bool { return is(name, func(wire.Command) bool { return true }) }

func isScript(name string) bool { return is(name, wire.Command.IsLua) }

// isRange reports whether the named command reads as many elements as its arguments ask for.
func isRange(name string) bool {
	return is(name, func(c wire.Command) bool { return c.Complexity() == wire.Ranged })
}

// readsCollection reports whether the named command can return a whole collection.
func readsCollection(name string) bool {
	return is(name, func(c wire.Command) bool {
		return c.ReadsAll() || c.Complexity() == wire.Ranged && c.ReturnsValues() && c.ValueType() != "hash"
	})
}

// readVerb matches the names of module commands that, by convention, only read.
var readVerb = regexp.MustCompile(`(?:\.(?:m?get|m?exists|m?(?:rev)?range|search|aggregate|info|count|card|type|` +
	`ro_query|\w*len|\w*keys)|^vsim|-read)$`)

// writes reports whether the named command may modify data. A command that is not
// built in counts as a write unless its name suggests otherwise, because a wrongly
// assumed read would make replicas look like a way to scale it.
func writes(name string) bool {
	if c, builtIn := wire.ParseCommand(name); builtIn {
		return c.Writes()
	}
	return !readVerb.MatchString(name)
}

// commandName matches the names that a scenario can declare.
var commandName = regexp.MustCompile(`^[a-z_][\w.-]{0,40}$`)

// declareCommands returns the name in the scenario for each command of the workloads
// that is not built in. The commands that take the most time keep their own names.
func (e *Evidence) declareCommands(work []Workload) map[string]string {
	usec := map[string]float64{}
	for _, w := range work {
		for name, rate := range w.Calls {
			if !isBuiltIn(name) {
				usec[name] += rate * max(1, e.meanUsec(name))
			}
		}
	}
	declared, count := map[string]string{}, map[string]int{}
	for _, name := range sortedByValue(usec) {
		fallback := unknownRead
		if writes(name) {
			fallback = unknownWrite
		}
		declared[name] = fallback
		if name != fallback && count[fallback] < wire.MaxCustom-1 && commandName.MatchString(name) {
			declared[name] = name
			count[fallback]++
		}
	}
	return declared
}

// nameInScenario returns the name under which w runs the named command.
func (d *Draft) nameInScenario(w *Workload, name string) string {
	if name == "set" && w.TTL > 0 {
		return "setex" // the simulator's name for SET with EX
	}
	return cmp.Or(d.declared[name], name)
}

// sortedByValue returns the keys of m in order of decreasing value, then by name.
func sortedByValue(m map[string]float64) []string {
	return slices.SortedFunc(maps.Keys(m), func(a, b string) int {
		return cmp.Or(cmp.Compare(m[b], m[a]), strings.Compare(a, b))
	})
}
