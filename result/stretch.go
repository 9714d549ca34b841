package result

import (
	"cmp"
	"slices"

	"hotslot/internal/metric"
)

// A Stretch is a part of a migration or a job that is too long to simulate as a whole.
type Stretch struct {
	Of   Ref      `json:"of"` // the event or the workload
	Part WorkPart `json:"part"`
	Done float64  `json:"done"`         // share of the work that precedes it
	Key  string   `json:"key,omitzero"` // for [BigKeyPart]
}

// A WorkPart says why a [Stretch] was chosen.
type WorkPart string

// Values of WorkPart.
const (
	TypicalPart    WorkPart = "typical"     // it stands for other parts that are like it
	BigKeyPart     WorkPart = "big-key"     // it has the largest key, or the largest batch
	HotSlotPart    WorkPart = "hot-slot"    // it moves a slot with much traffic
	FullTargetPart WorkPart = "full-target" // it leaves a node fuller than any other part does
	LastPart       WorkPart = "last"        // it ends the work
)

// ProjectedWork returns the names of the events and the workloads whose time is projected from stretches.
func (s *Strategy) ProjectedWork() (names []string) {
	for _, m := range s.Migrations {
		if m.IsProjected {
			names = append(names, m.Event)
		}
	}
	for _, w := range s.Workloads {
		if w.Job != nil && w.Job.IsProjected {
			names = append(names, w.Name)
		}
	}
	return names
}

// HasProjectedMigration reports whether any migration of s has [Migration.IsProjected].
func (s *Strategy) HasProjectedMigration() bool {
	return slices.ContainsFunc(s.Migrations, func(m Migration) bool { return m.IsProjected })
}

// LeavesUnfinished reports whether s neither finishes nor projects a migration that other projects, as happens to a
// long atomic one. Its figures then cover less of the work.
func (s *Strategy) LeavesUnfinished(other *Strategy) bool {
	return slices.ContainsFunc(other.Migrations, func(m Migration) bool {
		return m.IsProjected && s.SLO.Doubts.Has(UnfinishedEvent, Ref{Kind: EventRef, Name: m.Event})
	})
}

// A Timing says how the time of some work was obtained.
type Timing string

// Values of Timing.
const (
	WholeTime     Timing = ""
	ProjectedTime Timing = "projected"  // from stretches of long work
	PartialTime   Timing = "unfinished" // it is the time that some work had taken when the run ended
)

// TimingOf returns how the value of q was obtained. Only the times of migrations and jobs are considered.
func (s *Strategy) TimingOf(q Quantity) (c Timing) {
	add := func(id metric.ID, selector, name string, isUnfinished, isProjected bool) {
		switch {
		case q.Metric != id || cmp.Or(q.Selector[selector], name) != name:
		case isUnfinished:
			c = PartialTime
		case isProjected:
			c = cmp.Or(c, ProjectedTime)
		}
	}
	for _, m := range s.Migrations {
		add(metric.MigrationDuration, "event", m.Event, m.SeedsCompleted < m.Seeds, m.IsProjected)
	}
	for _, w := range s.Workloads {
		if w.Job != nil {
			add(metric.JobDuration, "workload", w.Name, w.Job.Unfinished > 0, w.Job.IsProjected)
		}
	}
	return c
}
