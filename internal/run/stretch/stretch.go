// Package stretch judges work that is too long to simulate, such as a resharding of an hour, from stretches of it.
//
// The ordinary run of a scenario is the first stretch. [Find] returns the work that this run leaves unfinished at a
// steady pace. Each [Work] then asks for further runs of the same scenario that start later in the work: at each part
// that differs from the others, and at the end. Those runs are exact. Only the total time, and totals such as the
// number of errors, are projected from them.
//
// Package experiment executes the runs, and holds each of them to the SLO.
package stretch

import (
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
)

// Tolerance is the relative error of a projection. The oracle in dev/swarm measures how often it is exceeded.
const Tolerance = 0.25

// A Work is a migration or a job that a run has left unfinished.
type Work interface {
	// Subject returns the event or the workload.
	Subject() result.Ref
	// Begin returns the time at which the event or the round of the job was due.
	Begin() sim.Time
	// Project simulates the stretches, and returns the time that the whole work takes. It returns 0 if the work fails
	// or turns out not to be steady, or if simulate returns nil.
	Project(simulate Simulator) time.Duration
	// Record adds what Project has found to the measurements of a run, which may be that of any stretch.
	Record(*cluster.Cluster)
}

// A Simulator runs a stretch until it is complete. It returns nil if that is not possible.
type Simulator func(*Stretch) *cluster.Cluster

// A Stretch is a part of some [Work].
type Stretch struct {
	result.Stretch
	Start cluster.Progress
	// Expected is about how long the work must go on for the stretch to be complete. It may be 0.
	Expected time.Duration
	// IsComplete reports whether a run has been long enough to show what the stretch is for.
	IsComplete func(*collect.Run) bool
	// Weight is the work that the stretch stands for, as a multiple of its own. It is set by the time that
	// [Work.Project] returns, and is 0 for a stretch that was chosen for being unusual.
	Weight float64
}

// Find returns the steady work that r leaves unfinished. The limits say which workloads and nodes are judged on their
// own. Nothing is steady in an overload, where each step waits longer than the last.
func Find(r *collect.Run, limits []result.Condition) (all []Work) {
	if m := findMigration(r, limits); m != nil {
		all = append(all, m)
	}
	for i := range r.Cluster().Config.Workloads {
		if j := findJob(r, i); j != nil {
			all = append(all, j)
		}
	}
	if all == nil || r.FallsBehind() {
		return nil
	}
	return all
}

// scale returns d times a factor, but no more than a century.
func scale(d time.Duration, factor float64) time.Duration {
	const century = 100 * 365 * 24 * time.Hour
	return time.Duration(min(float64(d)*factor, float64(century)))
}
