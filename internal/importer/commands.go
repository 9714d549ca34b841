package importer

import (
	"cmp"
	"math"
	"regexp"
	"slices"

	"hotslot/internal/importer/evidence"
	"hotslot/sim/wire"
)

// isRange reports whether the named command reads as many elements as its arguments ask for.
func isRange(name string) bool {
	return evidence.CommandIs(name, func(c wire.Command) bool { return c.Complexity() == wire.Ranged })
}

// commandName matches the names that a scenario can declare.
var commandName = regexp.MustCompile(`^[a-z_][\w.-]{0,40}$`)

// declareCommands returns the name in the scenario for each command of the workloads
// that is not built in. The commands that take the most time keep their own names.
func (d *Draft) declareCommands(work []Workload) map[string]string {
	usec := map[string]float64{}
	for _, w := range work {
		for name, rate := range w.Calls {
			if !evidence.IsBuiltIn(name) {
				usec[name] += rate * max(1, d.meanUsec(name))
			}
		}
	}
	declared, count := map[string]string{}, map[string]int{}
	for _, name := range evidence.SortedByValue(usec) {
		fallback := evidence.UnknownRead
		if evidence.Writes(name) {
			fallback = evidence.UnknownWrite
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

// recordedCalls returns the number of calls of each command in the recordings.
func (d *Draft) recordedCalls() (all []evidence.LedgerEntry) {
	for _, as := range []evidence.Treatment{evidence.Simulated, evidence.InScript} {
		counts := map[string]float64{}
		for _, t := range d.Recordings {
			for name, n := range map[evidence.Treatment]map[string]int{
				evidence.Simulated: t.Calls,
				evidence.InScript:  t.ScriptedCalls,
			}[as] {
				counts[name] += float64(n)
			}
		}
		for _, name := range evidence.SortedByValue(counts) {
			calls := evidence.Calls{Calls: counts[name]}
			all = append(all, evidence.LedgerEntry{Name: name, Treatment: as, Calls: calls})
		}
	}
	return all
}

// maxRepeats is the maximum number of calls to one command in a generated script.
const maxRepeats = 10

// scriptCalls returns the commands that an average script calls, in the syntax of a
// workload's script setting. It omits those that fewer than half of the scripts call.
func (d *Draft) scriptCalls() (calls []string) {
	entries, scripts := d.Ledger(), 0.0
	if len(entries) == 0 {
		entries = d.recordedCalls()
	}
	for _, entry := range entries {
		if evidence.IsScript(entry.Name) {
			scripts += entry.Calls.Calls
		}
	}
	modeled := func(c wire.Command) bool { return c.HasKeys() && !c.Publishes() && c.Complexity() != wire.Scripted }
	for _, entry := range entries {
		if entry.Treatment == evidence.InScript && scripts > 0 && evidence.CommandIs(entry.Name, modeled) {
			times := int(min(math.Round(entry.Calls.Calls/scripts), maxRepeats))
			calls = append(calls, slices.Repeat([]string{entry.Name}, times)...)
		}
	}
	return calls
}
