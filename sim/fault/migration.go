package fault

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
)

// joinPoll is how often redis-cli checks whether new nodes have joined the cluster
// (clusterManagerWaitForClusterJoin).
const joinPoll = time.Second

// moveSlots starts the slot migration of the given event.
func (s *Schedule) moveSlots(now sim.Time, event int) {
	e := &s.Events[event]
	t := &operator.Task{Event: e.Name, Number: event, Method: operator.Method(e.Do), Tool: e.Tool, Pace: e.Pace,
		Selection: e.Selection, Nodes: s.owners(e.Nodes), Others: s.owners(e.Others), Ranges: e.Ranges}
	t.WeightOf = func(node slots.Owner) migration.Decimal {
		weight := migration.One
		for _, w := range e.Weights {
			if s.matches(w.Nodes, int(node)) {
				weight = w.Weight
			}
		}
		return weight
	}
	if len(e.Nodes) > 0 && len(t.Nodes) == 0 || len(e.Others) > 0 && len(t.Others) == 0 {
		s.Operator.Refuse(now, t, "no node matches the selector")
		return
	}
	s.Operator.Start(now, t)
}

// owners is like NodesAt but returns the IDs as slots.Owner values.
func (s *Schedule) owners(selectors []Selector) (owners []slots.Owner) {
	for _, id := range s.NodesAt(selectors) {
		owners = append(owners, slots.Owner(id))
	}
	return owners
}

// continueScaleOut advances a scale-out event. It waits for the new nodes to join the
// cluster, attaches the new replicas to the new primaries, and then starts the migration.
// It reschedules itself until each step is complete.
func (s *Schedule) continueScaleOut(now sim.Time, event int) {
	e := &s.Events[event]
	added, replicas := s.owners(e.Nodes), s.owners(e.Others)
	for _, node := range slices.Concat(added, replicas) {
		if !s.Nodes[node].Up() || !s.Operator.HasJoined(node) {
			s.add(step{now.Add(joinPoll), event, stepScaleOut})
			return
		}
	}
	attaching := false
	for i, replica := range replicas {
		if primary := added[i%len(added)]; s.Nodes[replica].PrimaryOf() != primary {
			s.Nodes[replica].Admin().Replicate(now, primary)
			attaching = true
		}
	}
	if attaching {
		s.add(step{now.Add(joinPoll), event, stepScaleOut})
		return
	}
	s.moveSlots(now, event)
}
