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

// findBigKeys finds workloads with big values, and names the first key of each.
func findBigKeys(r *Run) []result.Finding {
	var found []result.Finding
	for i, w := range r.clients.workloads {
		if slices.IndexFunc(r.clients.workloads, func(o Workload) bool { return o.First == w.First }) < i {
			continue // keys of a workload before it
		}
		spec := r.clients.workloads[i].Spec
		size, text := float64(spec.Stored()), fmt.Sprintf("%.1f MB", float64(spec.Stored())/1e6)
		switch {
		case spec.Elements >= bigElements:
			size, text = float64(spec.Elements), fmt.Sprintf("%d elements", spec.Elements)
		case spec.Stored() < bigBytes:
			continue
		}
		first := r.clients.workloads[i].First
		for first < r.clients.workloads[i].First+wire.Key(w.Keys().Len()) && !r.keys.exists(first) {
			first++
		}
		if first == r.clients.workloads[i].First+wire.Key(w.Keys().Len()) {
			continue // none of them is there
		}
		name := r.cl.Config.Keys.Name(first)
		text = fmt.Sprintf("the value of %s has %s", name, text)
		if n := w.Keys().Len(); n > 1 {
			text += fmt.Sprintf(", like all %d keys of %s", n, spec.Name)
		}
		found = append(found, finding("big-key", "key "+name, size, "%s", text))
	}
	return found
}

// findFanOut finds workloads whose operations take many commands.
func findFanOut(r *Run) []result.Finding {
	var found []result.Finding
	for i := range r.clients.groups {
		name := r.clients.workloads[i].Spec.Name
		kind, parts := "read", r.clients.groups[i].perOp(wire.ReadOp)
		if writes := r.clients.groups[i].perOp(wire.WriteOp); !(parts >= writes) {
			kind, parts = "write", writes
		}
		if parts >= manyParts {
			found = append(found, finding("batch-fan-out", "workload "+name, parts,
				"a %s of %s takes %.0f commands, and waits for the slowest", kind, name, parts))
		}
	}
	return found
}

// findMemoryPressure finds nodes that evicted keys, refused writes or disconnected slow readers.
func findMemoryPressure(r *Run) []result.Finding {
	var found []result.Finding
	add := func(rule string, i int, n uint64, format, what string) {
		if name := r.cl.NodeName(i); n > 0 {
			found = append(found, finding(rule, name, float64(n), format, name, english.Plural(int(n), what, "")))
		}
	}
	for i := range r.cl.Nodes {
		l := r.nodes.usage(i)
		gaveUp := "the memory of %s is full: it evicted %s"
		if n := l.EvictedElements; n > 0 {
			gaveUp += fmt.Sprintf(", with %s of lists", english.Plural(int(n), "element", ""))
		}
		add("evictions", i, l.Evictions.Count, gaveUp, "key")
		add("out-of-memory", i, l.OutOfMemory, "the memory of %s is full: it refused %s", "write")
		add("slow-readers", i, l.Disconnected, "%s closed the connections of slow readers, %s", "time")
	}
	return fewOfEach(found)
}
