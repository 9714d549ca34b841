package application

import (
	"cmp"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/compiler"
	"hotslot/sim/client"
)

// A Workload is a [workload.NAME] table of a scenario.
type Workload struct {
	Name    string // unique within the model
	Pattern string // empty if the workload stands for several patterns or none
	Keys    string // the name of its key, or the template for its keys
	Table   patch.Patch
}

// SampleKeys is the number of keys to which a pattern's workloads can be sampled.
const SampleKeys = 50_000

// Workloads compiles the commands into at most limit workloads, which should be at least 3. To stay within the limit,
// the patterns with the least work share the workload "other".
func (m *Model) Workloads(limit int) (all []Workload) {
	// Each call has a rate of 1 until here, so that sums are exact and do not depend on the order of the test.
	table := func(w *compiler.Workload) patch.Patch {
		w.Scale(m.RequestRate / m.Requests)
		return w.Table()
	}
	families, rejected, keyless := m.families()
	opts := compiler.Options{Limit: limit, Sample: SampleKeys}
	if rejected > 0 {
		w := crossSlotWorkload(rejected)
		all = append(all, Workload{crossSlot, "", w.Keys[0], table(&w).Set("split", client.SplitNone)})
		opts.Limit--
		opts.Taken = []string{crossSlot}
	}
	compiled, other := compiler.Compile(families, keyless, opts)
	if other.Recorded != nil || other.Count > 0 {
		other.Count = max(other.Count, 100) // A command without keys goes to the node of a random key.
		all = append(all, Workload{other.Name, "", other.Keys[0], table(&other)})
	}
	for _, w := range compiled {
		all = append(all, Workload{w.Name, w.Pattern, w.Keys[0], table(&w)})
	}
	return all
}

// crossSlot names the workload for the commands whose keys are in several slots.
const crossSlot = "cross-slot"

// crossSlotWorkload returns a workload with the given number of commands, which a cluster rejects unless they are
// split. They fail whatever they are, so an MGET stands for all.
func crossSlotWorkload(commands int) compiler.Workload {
	f := compiler.Family{
		Keyspace: compiler.Keyspace{Pattern: crossSlot + ":*", Count: 100},
		Calls:    []*compiler.Call{{Name: "mget", Keys: []string{"a", "b"}, Rate: float64(commands)}},
	}
	all, _ := compiler.Compile([]compiler.Family{f}, nil, compiler.Options{Limit: 2, Sample: SampleKeys})
	return all[0]
}

// families assigns each command to the pattern on which it does the most work. It also returns the number of commands
// that a cluster rejects, and those without keys.
func (m *Model) families() (all []compiler.Family, rejected int, keyless []*compiler.Call) {
	calls := map[*Pattern][]*compiler.Call{}
	for _, c := range m.commands {
		switch {
		case c.Unsimulated:
		case c.Keys == nil:
			keyless = append(keyless, compiler.NewCall(c.Call, nil, m.lookUp))
		case m.rejectsKeys(c, c.Keys):
			rejected++
		default:
			call := compiler.NewCall(c.Call, c.script, m.lookUp)
			call.Trip = c.trip + 1 // The first may be 0, which the compiler reserves.
			p := m.patternOf[compiler.Anchor(c.Call, c.script, m.lookUp)]
			calls[p] = append(calls[p], call)
		}
	}
	for _, p := range m.Patterns {
		// The keys of a declared pattern take memory even if only the scripts of other patterns use them.
		if _, isDeclared := m.Sizes[p.Pattern]; calls[p] == nil && !isDeclared {
			continue
		}
		size := m.sizeOf(p)
		all = append(all, compiler.Family{Calls: calls[p], Keyspace: compiler.Keyspace{
			Pattern:   p.Pattern,
			Template:  p.Narrow(cmp.Or(m.Aliases[p.Pattern], p.Pattern)),
			Count:     size.Count,
			Tags:      size.Tags,
			Type:      p.collection,
			Elements:  size.Elements,
			ValueSize: float64(size.ValueSize),
		}})
	}
	return all, rejected, keyless
}
