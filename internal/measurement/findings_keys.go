package measurement

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"

	"hotslot/result"
	"hotslot/sim/wire"
)

// From which size on a value counts as big, and from how many commands on an operation as
// spread out. Operators draw the first line anywhere between 10 kB and 5 MB.
const (
	bigBytes    = 1 << 20
	bigElements = 10_000
	manyParts   = 10
)

// bigKeys finds workloads with big values, and names the first key of each.
func (m *Run) bigKeys() []result.Finding {
	var found []result.Finding
	for i, w := range m.workloads {
		if slices.IndexFunc(m.workloads, func(o Workload) bool { return o.First == w.First }) < i {
			continue // keys of a workload before it
		}
		spec := m.workloads[i].Spec
		size, text := float64(spec.Stored()), fmt.Sprintf("%.1f MB", float64(spec.Stored())/1e6)
		switch {
		case spec.Elements >= bigElements:
			size, text = float64(spec.Elements), fmt.Sprintf("%d elements", spec.Elements)
		case spec.Stored() < bigBytes:
			continue
		}
		first := m.workloads[i].First
		for first < m.workloads[i].First+wire.Key(w.Keys().Len()) && !m.exists(first) {
			first++
		}
		if first == m.workloads[i].First+wire.Key(w.Keys().Len()) {
			continue // none of them is there
		}
		name := m.cl.Config.Keys.Name(first)
		text = fmt.Sprintf("the value of %s has %s", name, text)
		if n := w.Keys().Len(); n > 1 {
			text += fmt.Sprintf(", like all %d keys of %s", n, spec.Name)
		}
		found = append(found, finding("big-key", "key "+name, size, "%s", text))
	}
	return found
}

// fanOut finds workloads whose operations take many commands.
func (m *Run) fanOut() []result.Finding {
	var found []result.Finding
	for i := range m.groups {
		name := m.workloads[i].Spec.Name
		kind, parts := "read", m.groups[i].perOp(wire.ReadOp)
		if writes := m.groups[i].perOp(wire.WriteOp); !(parts >= writes) {
			kind, parts = "write", writes
		}
		if parts >= manyParts {
			found = append(found, finding("batch-fan-out", "workload "+name, parts,
				"a %s of %s takes %.0f commands, and waits for the slowest", kind, name, parts))
		}
	}
	return found
}

// fullMemory finds nodes that evicted keys, refused writes or disconnected slow readers.
func (m *Run) fullMemory() []result.Finding {
	var found []result.Finding
	add := func(rule string, i int, n uint64, format, what string) {
		if name := m.cl.NodeName(i); n > 0 {
			found = append(found, finding(rule, name, float64(n), format, name, english.Plural(int(n), what, "")))
		}
	}
	for i := range m.cl.Nodes {
		l := m.usage(i)
		gaveUp := "the memory of %s is full: it evicted %s"
		if n := l.EvictedElements; n > 0 {
			gaveUp += fmt.Sprintf(", with %s of lists", english.Plural(int(n), "element", ""))
		}
		add("evicts-keys", i, l.Evictions.Count, gaveUp, "key")
		add("out-of-memory", i, l.OutOfMemory, "the memory of %s is full: it refused %s", "write")
		add("slow-readers", i, l.Disconnected, "%s closed the connections of slow readers, %s", "time")
	}
	return fewOfEach(found)
}
