// Package plan implements "simulate plan". It computes slot migrations for a
// real or hypothetical cluster and formats them as a table or as a
// shell script. It never runs any of the commands.
//
// The algorithms are in [hotslot/sim/migration]. This package resolves the
// user's input and presents the result, so its errors name command-line flags.
package plan

import (
	"slices"

	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// A Plan is a list of slot migrations, together with their effect on each primary.
type Plan struct {
	topology *Topology
	moves    *migration.Plan
	steps    []step

	before, after distribution
	totalLoad     int64 // 0 if the load is unknown

	// emptyReason explains why no slots move. It is shown only for an empty plan.
	emptyReason string
	// clusterArgs holds the shell-quoted arguments of a single redis-cli
	// --cluster call that performs the whole plan, or nil if there is none.
	clusterArgs []string
}

// A distribution holds the number of slots and the load of each primary.
type distribution struct {
	slots []int
	load  []int64 // nil if the load is unknown
}

// A step groups all the slots that move from one primary to another.
type step struct {
	source, target slots.Owner
	ranges         []slots.Range // in ascending order
	slots          int
	load           int64
}

// newPlan groups moves into steps and computes their effect on t.
func newPlan(t *Topology, moves *migration.Plan, emptyReason string) (*Plan, error) {
	after, err := t.layout.Apply(moves)
	if err != nil {
		return nil, err
	}
	p := &Plan{topology: t, moves: moves, emptyReason: emptyReason,
		before: t.distribution(t.layout), after: t.distribution(after)}
	for _, load := range p.before.load {
		p.totalLoad += load
	}
	for _, m := range moves.Moves {
		i := slices.IndexFunc(p.steps, func(s step) bool { return s.source == m.Source && s.target == m.Target })
		if i < 0 {
			i = len(p.steps)
			p.steps = append(p.steps, step{source: m.Source, target: m.Target})
		}
		s := &p.steps[i]
		s.ranges = append(s.ranges, m.Range)
		s.slots += m.Len()
		for slot := int(m.First); slot <= int(m.Last) && t.usage != nil; slot++ {
			s.load += t.usage[slot]
		}
	}
	for i := range p.steps {
		p.steps[i].ranges = slots.Join(p.steps[i].ranges)
	}
	return p, nil
}

// distribution returns the slots and load that each primary has under layout.
func (t *Topology) distribution(layout *migration.Layout) distribution {
	d := distribution{slots: layout.Counts()}
	if t.usage != nil {
		d.load = layout.Usage(t.usage)
	}
	return d
}
