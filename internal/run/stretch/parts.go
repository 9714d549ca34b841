package stretch

import (
	"cmp"
	"slices"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file finds the parts of a resharding that differ from each other.

// A spread holds the share of something that is in each slot.
type spread [slots.Count]float64

// normalize scales s so that its sum is 1, unless it is empty.
func (s *spread) normalize() {
	var sum float64
	for _, v := range s {
		sum += v
	}
	for slot := 0; slot < len(s) && sum > 0; slot++ {
		s[slot] /= sum
	}
}

// traffic says which slots the clients use.
type traffic struct {
	cpu       spread             // utilization of a main thread, as measured
	commands  spread             // as measured
	workloads map[string]*spread // operations, as expected, by the name of their workload
}

func newTraffic(r *collect.Run) *traffic {
	cl, t := r.Cluster(), &traffic{workloads: map[string]*spread{}}
	for slot, usage := range cl.Meter.Slots() {
		t.commands[slot] = float64(usage.Commands)
		busy := usage.Work + scale(cl.Meter.RequestCost, t.commands[slot])
		t.cpu[slot] = busy.Seconds() / collect.MeasuredSeconds(cl)
	}
	t.commands.normalize()
	for _, w := range r.Workloads() {
		rates, s := make([]float64, w.Keys().Len()), new(spread)
		w.AddKeyRates(rates, 1, func(wire.Command) bool { return true })
		for i, rate := range rates {
			s[w.Keys().Slots[i]] += rate
		}
		s.normalize()
		t.workloads[w.Spec.Name] = s
	}
	return t
}

// follow calls visit after each move, with the parts of s that its source had before it and that its target has now.
func (m *resharding) follow(s *spread, visit func(i int, source, target float64)) {
	byNode := make([]float64, len(m.first.Nodes))
	for slot, owner := range m.before {
		byNode[owner] += s[slot]
	}
	for i, mv := range m.moves {
		byNode[mv.target] += s[mv.slot]
		visit(i, byNode[mv.source], byNode[mv.target])
		byNode[mv.source] -= s[mv.slot]
	}
}

// traits are what decides the pace of a move and its effect on the clients, apart from the contents of its slot.
type traits struct {
	isToolNear, isTargetNear bool // in the zone of the source
	load                     int  // of the busier node; see loadLevels
	// These name the node or the workloads that a limit singles out, and that the move blocks.
	onSource, onTarget string
}

// loadLevels are the utilizations at which a wait in a node's queue has become much longer than at the previous one.
var loadLevels = []float64{0.5, 0.75, 0.9}

// groups divides the indexes of the moves by their traits.
func (m *resharding) groups(t *traffic) (groups [][]int) {
	all, hosts := make([]traits, len(m.moves)), &m.first.Net.Hosts
	m.follow(&t.cpu, func(i int, source, target float64) {
		from, to := sim.ActorID(m.moves[i].source), sim.ActorID(m.moves[i].target)
		all[i].isToolNear = hosts.SameZone(from, int(hosts.ToolProcess()))
		all[i].isTargetNear = hosts.Zone(from) == hosts.Zone(to)
		all[i].load, _ = slices.BinarySearch(loadLevels, max(source, target))
	})
	for _, l := range m.limits {
		workload, node := l.Quantity.Selector["workload"], l.Quantity.Selector["node"]
		singledOut := func(id slots.Owner, share float64) string {
			if share > 0.5 || node != "" && node == m.first.NodeName(int(id)) {
				return workload + node + ","
			}
			return ""
		}
		m.follow(cmp.Or(t.workloads[workload], new(spread)), func(i int, source, target float64) {
			all[i].onSource += singledOut(m.moves[i].source, source)
			all[i].onTarget += singledOut(m.moves[i].target, target)
		})
	}
	var seen []traits
	for i, own := range all {
		if !slices.Contains(seen, own) {
			seen, groups = append(seen, own), append(groups, nil)
		}
		group := &groups[slices.Index(seen, own)]
		*group = append(*group, i)
	}
	return groups
}

// unusualStretches returns a stretch for each slot that is the worst in some way, if it stands out: the one of each
// group that blocks the nodes longest, those with the most traffic, and the one that leaves its target fullest.
func (m *resharding) unusualStretches(t *traffic, groups [][]int) (all []*Stretch) {
	const hot, hotInWorkload, nearlyFull = 0.001, 0.01, 0.8
	var chosen []int
	add := func(part result.WorkPart, among []int, usual float64, score func(*move) float64) {
		i, highest := m.highest(among, score)
		mv := &m.moves[i]
		if highest <= usual || slices.Contains(chosen, i) || mv.isDoneIn(m.run) {
			return
		}
		s := m.stretch(part, m.from(i), mv.isDoneIn)
		s.Expected = mv.took
		if part == result.BigKeyPart {
			s.Key = m.first.Keys.Names(mv.Largest)
		}
		all, chosen = append(all, s), append(chosen, i)
	}
	for _, group := range groups {
		add(result.BigKeyPart, group, float64(m.record.MaxExecTime[wire.MIGRATE]), func(mv *move) float64 {
			return float64(max(mv.LargestCost, scale(mv.Cost, min(1, float64(m.event.Tool.Batch)/max(1, mv.Keys)))))
		})
	}
	plan := m.from(0)
	add(result.HotSlotPart, plan, hot, func(mv *move) float64 { return t.commands[mv.slot] })
	for _, w := range m.run.Workloads() {
		shares := t.workloads[w.Spec.Name]
		add(result.HotSlotPart, plan, hotInWorkload, func(mv *move) float64 { return shares[mv.slot] })
	}
	if limit := cmp.Or(m.first.Config.Node.Maxmemory, m.first.Config.MemoryLimit); limit > 0 {
		var bytes, onTarget spread
		for slot := range bytes {
			bytes[slot] = float64(m.first.MemoryOfSlot(slots.Slot(slot)))
		}
		m.follow(&bytes, func(i int, _, target float64) { onTarget[m.moves[i].slot] = target })
		add(result.FullTargetPart, plan, nearlyFull, func(mv *move) float64 {
			return onTarget[mv.slot] / float64(limit)
		})
	}
	return all
}

// isDoneIn reports whether the target has taken over the slot by the end of the measured interval of r.
func (mv *move) isDoneIn(r *collect.Run) bool {
	cl := r.Cluster()
	return slices.ContainsFunc(cl.Timeline.Events, func(e wire.Event) bool {
		isHandover := e.Kind == wire.EventSlotOwner && e.About == mv.target
		return isHandover && e.At < cl.Span.To && e.A <= int64(mv.slot) && int64(mv.slot) <= e.B
	})
}
