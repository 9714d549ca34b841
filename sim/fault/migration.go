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

// moveSlots starts the event's slot migration.
func (t target) moveSlots() {
	task := &operator.Task{Event: t.Name, Number: t.index, Method: operator.Method(t.Do), Tool: t.Tool, Pace: t.Pace,
		Selection: t.Selection, Nodes: t.s.owners(t.Nodes), Others: t.s.owners(t.Others), Ranges: t.Ranges}
	task.WeightOf = func(node slots.Owner) migration.Decimal {
		weight := migration.One
		for _, w := range t.Weights {
			if t.s.matches(w.Nodes, int(node)) {
				weight = w.Weight
			}
		}
		return weight
	}
	if len(t.Nodes) > 0 && len(task.Nodes) == 0 || len(t.Others) > 0 && len(task.Others) == 0 {
		t.s.Operator.Refuse(t.now, task, "no node matches the selector")
		return
	}
	t.s.Operator.Start(t.now, task)
}

// interruptMigration stops the migration named by EndsEvent.
func (t target) interruptMigration() {
	if t.s.Operator != nil {
		t.s.Operator.Interrupt(t.now, t.EndsEvent)
	}
}

// owners is like NodesAt but returns the IDs as slots.Owner values.
func (s *Schedule) owners(selectors []Selector) (owners []slots.Owner) {
	for _, id := range s.NodesAt(selectors) {
		owners = append(owners, slots.Owner(id))
	}
	return owners
}

// startScaleOut adds the event's new primaries and replicas to the cluster.
func (t target) startScaleOut() {
	added := t.s.NodesAt(slices.Concat(t.Nodes, t.Others))
	if slices.ContainsFunc(added, t.s.Shape.HasJoined) { // The run has started with them.
		t.moveSlots()
		return
	}
	for _, id := range added {
		t.s.addNode(t.now, id, slots.None)
	}
	t.s.add(step{t.now.Add(joinPoll), t.index, stepScaleOut})
}

// Joined returns the value of [client.Topology.Joined] with which a scale-out need not wait for its nodes.
func (s *Schedule) Joined(event int) []slots.Owner {
	primaries, added := s.Shape.PrimaryOf(), s.owners(s.Events[event].Nodes)
	for i, node := range slices.Concat(added, s.owners(s.Events[event].Others)) {
		primaries[node] = added[i%len(added)]
	}
	return primaries[s.Shape.InitialNodes():]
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
	s.target(now, event).moveSlots()
}
