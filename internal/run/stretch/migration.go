package stretch

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/migration"
	"hotslot/sim/node"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A resharding is a migration key by key.
type resharding struct {
	run    *collect.Run
	first  *cluster.Cluster // that of run
	limits []result.Condition
	event  *fault.Event
	begin  sim.Time
	record operator.Migration // that of the first run, until Project completes it

	moves  []move
	before *slots.Table  // the owners before the first move
	joined []slots.Owner // see [cluster.MigrationProgress]
}

// A move is one slot of a plan.
type move struct {
	node.SlotContents
	slot           slots.Slot
	source, target slots.Owner
	took           time.Duration // projected
}

// findMigration returns the migration that r leaves unfinished. It returns nil if there are several, if it is atomic,
// or if a run cannot start with the roles that the nodes have, as after a failover.
func findMigration(r *collect.Run, limits []result.Condition) *resharding {
	cl := r.Cluster()
	hasEnded := func(g *operator.Migration) bool { return g.Ended != sim.Never && !g.Stopped }
	open := slices.DeleteFunc(slices.Clone(cl.Operator.Migrations()), hasEnded)
	if len(open) != 1 || open[0].Stopped || open[0].Plan == nil {
		return nil
	}
	i := slices.IndexFunc(cl.Config.Events, func(e fault.Event) bool { return e.Name == open[0].Event })
	m := &resharding{run: r, first: cl, limits: limits, event: &cl.Config.Events[i], begin: cl.Timeline.StartTimes[i],
		record: *open[0]}
	if m.event.Tool.Atomic || m.event.IsRepeat || !m.readTopology() {
		return nil
	}
	return m
}

// readTopology sets m.moves, m.before and m.joined. It reports whether a run can start with them.
func (m *resharding) readTopology() bool {
	cl := m.first
	m.before = new(slots.Table)
	owners := map[slots.Owner]bool{} // before, during or after the migration
	for slot := range m.before {
		m.before[slot] = cl.OwnerOf(slots.Slot(slot))
		owners[m.before[slot]] = true
	}
	for _, planned := range m.record.Plan {
		if !cl.Nodes[planned.Source].Up() || !cl.Nodes[planned.Target].Up() {
			return false
		}
		owners[planned.Source], owners[planned.Target] = true, true
		for slot := range slots.In(planned.Range) {
			m.moves = append(m.moves, move{slot: slot, source: planned.Source, target: planned.Target})
		}
	}
	for _, mv := range slices.Backward(m.moves) {
		m.before[mv.slot] = mv.source
	}
	for _, n := range cl.Nodes[cl.Shape.InitialNodes():] {
		primary := slots.None
		if n.EverStarted() {
			primary = n.PrimaryOf()
		}
		m.joined = append(m.joined, primary)
	}
	return canStart(cl.Shape, m.joined, owners)
}

// canStart reports whether a run can start with the given added nodes, and with slots on the given owners.
func canStart(shape client.Topology, joined []slots.Owner, owners map[slots.Owner]bool) bool {
	shape.Joined = joined
	primaries := shape.PrimaryOf()
	for id, primary := range primaries {
		isValid := primary == slots.None || int(primary) <= id && primaries[primary] == primary
		if !isValid || owners[slots.Owner(id)] && int(primary) != id {
			return false
		}
	}
	return !owners[slots.None]
}

// AfterJoining returns a scale-out whose nodes are still joining when r ends, and a start at which they have joined.
// The start is nil if there is no such event.
func AfterJoining(r *collect.Run) (result.Ref, cluster.Progress) {
	cl := r.Cluster()
	for i, e := range cl.Config.Events {
		isJoining := e.Do == fault.DoScaleOut && cl.Timeline.StartTimes[i] != sim.Never &&
			len(cl.Operator.Migrations()) == 0
		if isJoining && !e.Tool.Atomic && canStart(cl.Shape, cl.Faults.Joined(i), nil) {
			return result.Ref{Kind: result.EventRef, Name: e.Name},
				&cluster.MigrationProgress{Owners: cl.Shape.Table(), Joined: cl.Faults.Joined(i)}
		}
	}
	return result.Ref{}, nil
}

func (m *resharding) Subject() result.Ref {
	return result.Ref{Kind: result.EventRef, Name: m.event.Name}
}

func (m *resharding) Begin() sim.Time { return m.begin }

// recordIn returns the record of the migration in a run, or nil if it has not started.
func (m *resharding) recordIn(cl *cluster.Cluster) *operator.Migration {
	for _, g := range cl.Operator.Migrations() {
		if g.Event == m.event.Name {
			return g
		}
	}
	return nil
}

func (m *resharding) Project(simulate Simulator) time.Duration {
	for i := range m.moves {
		m.moves[i].SlotContents = m.contentsOf(&m.moves[i])
	}
	m.setTimes(m.from(0), m.paceOf(m.first, m.from(0))) // until each group has its own pace
	traffic := newTraffic(m.run)
	groups := m.groups(traffic)
	for _, group := range groups {
		plan := m.secondHalf(group)
		s := m.stretch(result.TypicalPart, plan, m.showsPace)
		cl := m.simulate(simulate, s)
		if cl == nil {
			return 0
		}
		m.setTimes(group, m.paceOf(cl, plan))
		s.Weight = m.timeOf(group).Seconds() / m.recordIn(cl).Duration(cl.Span.To).Seconds()
	}
	for _, s := range append(m.unusualStretches(traffic, groups), m.lastStretch()) {
		if m.simulate(simulate, s) == nil {
			return 0
		}
	}
	m.complete()
	return m.record.Projected
}

// contentsOf returns what a slot holds, however far it has moved.
func (m *resharding) contentsOf(mv *move) node.SlotContents {
	c, arrived := m.first.Nodes[mv.source].SlotContents(mv.slot), m.first.Nodes[mv.target].SlotContents(mv.slot)
	c.Keys += arrived.Keys
	c.Bytes += arrived.Bytes
	c.Cost += arrived.Cost
	if arrived.LargestCost > c.LargestCost {
		c.Largest, c.LargestCost = arrived.Largest, arrived.LargestCost
	}
	return c
}

// simulate runs s, and notes its longest commands. It returns nil if the migration fails.
func (m *resharding) simulate(simulate Simulator, s *Stretch) *cluster.Cluster {
	cl := simulate(s)
	if cl == nil || m.recordIn(cl).Stopped {
		return nil
	}
	for command, took := range m.recordIn(cl).MaxExecTime {
		m.record.MaxExecTime[command] = max(m.record.MaxExecTime[command], took)
	}
	return cl
}

// from returns the indexes of the moves from the given one on.
func (m *resharding) from(first int) (plan []int) {
	for i := first; i < len(m.moves); i++ {
		plan = append(plan, i)
	}
	return plan
}

// secondHalf returns the moves of group that start halfway through its time. It leaves out those with a key whose
// stall would hide the pace, unless there are no others.
func (m *resharding) secondHalf(group []int) []int {
	const stall = 10 * time.Millisecond
	steady := slices.DeleteFunc(slices.Clone(group), func(i int) bool { return m.moves[i].LargestCost > stall })
	if len(steady) > 0 {
		group = steady
	}
	return m.lastMoves(group, m.timeOf(group)/2)
}

// lastMoves returns the fewest moves at the end of plan that take at least the time d.
func (m *resharding) lastMoves(plan []int, d time.Duration) []int {
	for i := len(plan) - 1; i > 0; i-- {
		d -= m.moves[plan[i]].took
		if d <= 0 {
			return plan[i:]
		}
	}
	return plan
}

// stretch returns the stretch that makes the given moves, once all that precede the first of them are done. It is
// complete if isComplete says so, or if the migration fails.
func (m *resharding) stretch(part result.WorkPart, plan []int, isComplete func(*collect.Run) bool) *Stretch {
	all, moves := m.from(0), new(migration.Plan)
	for _, i := range plan {
		moves.Move(m.moves[i].slot, m.moves[i].source, m.moves[i].target)
	}
	done := all[:plan[0]]
	start := &cluster.MigrationProgress{Owners: m.ownersAfter(len(done)), Joined: m.joined,
		Plans: map[string]*migration.Plan{}}
	if age := m.first.Config.MapAge(); age > 0 {
		start.Known = m.ownersAfter(len(done) - len(m.lastMoves(done, age/2)))
	}
	for _, g := range m.first.Operator.Migrations() {
		start.Plans[g.Event] = new(migration.Plan) // Its slots have moved.
	}
	start.Plans[m.event.Name] = moves
	return &Stretch{
		Stretch: result.Stretch{Of: m.Subject(), Part: part, Done: m.timeOf(done).Seconds() / m.timeOf(all).Seconds()},
		Start:   start,
		IsComplete: func(r *collect.Run) bool {
			g := m.recordIn(r.Cluster())
			return g != nil && (g.Stopped || isComplete(r))
		},
	}
}

// ownersAfter returns the owners of the slots after the first n moves.
func (m *resharding) ownersAfter(n int) *slots.Table {
	owners := *m.before
	for _, mv := range m.moves[:n] {
		owners[mv.slot] = mv.target
	}
	return &owners
}

// lastStretch returns the last moves, and the time after them.
func (m *resharding) lastStretch() *Stretch {
	plan := m.lastMoves(m.from(0), m.first.Span.To.Sub(m.begin)/4)
	s := m.stretch(result.LastPart, plan, func(r *collect.Run) bool {
		cl := r.Cluster()
		g := m.recordIn(cl)
		return cl.Span.To.Sub(g.Ended) >= g.Duration(cl.Span.To)/4
	})
	s.Expected = m.timeOf(plan)
	return s
}

// A pace converts the size of some moves to their time. That has a known part, for serializing and restoring the keys
// and for the pauses. The rest is spent on round trips, whose time depends on the network and the load.
type pace struct {
	known     float64 // share of the known part that it takes, which is less than 1 if moves overlap
	roundTrip time.Duration
}

// showsPace reports whether r has had enough round trips for their mean.
func (m *resharding) showsPace(r *collect.Run) bool {
	const fewest = 100
	g := m.recordIn(r.Cluster())
	return g.Ended != sim.Never || g.RoundTrips() >= fewest
}

// paceOf returns the pace of a run that has worked on plan.
func (m *resharding) paceOf(cl *cluster.Cluster, plan []int) pace {
	g := m.recordIn(cl)
	known, keys := m.pauses(float64(g.Commands[wire.MIGRATE])), float64(g.Keys)
	for _, i := range plan {
		mv := &m.moves[i]
		known += scale(mv.Cost, min(1, keys/max(1, mv.Keys)))
		keys = max(0, keys-mv.Keys)
	}
	elapsed := g.Duration(cl.Span.To)
	return pace{
		known:     min(1, float64(elapsed)/float64(max(1, known))),
		roundTrip: max(1, (elapsed-known)/time.Duration(max(1, g.RoundTrips()))),
	}
}

// pauses returns the time that the pauses after the given number of batches add.
func (m *resharding) pauses(batches float64) time.Duration {
	return scale(m.event.Pace.Pause.Mean(), batches/float64(max(1, m.event.Pace.Parallel)))
}

// commands returns the record of a migration that consists of mv, as far as it counts the tool's commands.
func (m *resharding) commands(mv *move, primaries int) (g operator.Migration) {
	setSlot, list, migrate := m.event.Tool.CommandsPerSlot(uint64(math.Round(mv.Keys)), primaries)
	g.Commands[wire.SETSLOT], g.Commands[wire.GETKEYSINSLOT], g.Commands[wire.MIGRATE] = setSlot, list, migrate
	return g
}

// setTimes projects the time of each move of plan.
func (m *resharding) setTimes(plan []int, p pace) {
	primaries := len(m.first.Primaries())
	for _, i := range plan {
		mv := &m.moves[i]
		g := m.commands(mv, primaries)
		known := mv.Cost + m.pauses(float64(g.Commands[wire.MIGRATE]))
		mv.took = scale(known, p.known) + scale(p.roundTrip, float64(g.RoundTrips()))
	}
}

func (m *resharding) timeOf(plan []int) time.Duration {
	var seconds float64
	for _, i := range plan {
		seconds += m.moves[i].took.Seconds()
	}
	return scale(time.Second, seconds)
}

// complete turns m.record into that of the whole migration.
func (m *resharding) complete() {
	g, primaries := &m.record, len(m.first.Primaries())
	elapsed := g.Duration(m.first.Span.To)
	g.Projected = max(m.timeOf(m.from(0)), elapsed)
	for command, took := range g.ExecTime {
		g.ExecTime[command] = scale(took, float64(g.Projected)/float64(max(1, elapsed)))
	}
	clear(g.Commands[:])
	var keys, bytes float64
	for i := range m.moves {
		keys += m.moves[i].Keys
		bytes += m.moves[i].Bytes
		for command, sent := range m.commands(&m.moves[i], primaries).Commands {
			g.Commands[command] += sent
		}
	}
	g.Moved, g.Keys, g.Bytes = g.Slots, int64(keys), int64(bytes)
	g.Commands[wire.RESTORE] = uint64(keys)
}

func (m *resharding) Record(cl *cluster.Cluster) {
	g := m.recordIn(cl)
	switch {
	case g == nil:
	case m.record.Projected > 0 && !g.Stopped:
		whole := m.record
		whole.Started, whole.Ended = g.Started, g.Ended // The windows of the run depend on them.
		*g = whole
	case len(g.Plan) > 0: // The migration is unfinished, so count the slots that had moved before this stretch.
		g.Moved += slices.IndexFunc(m.moves, func(mv move) bool { return mv.slot == g.Plan[0].First })
		g.Slots = len(m.moves)
	}
}

// highest returns the index of the move in plan with the highest score, and that score.
func (m *resharding) highest(plan []int, score func(*move) float64) (int, float64) {
	i := slices.MaxFunc(plan, func(i, j int) int { return cmp.Compare(score(&m.moves[i]), score(&m.moves[j])) })
	return i, score(&m.moves[i])
}
