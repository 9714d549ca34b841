package stretch

import (
	"slices"
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/node"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A job is the first round of a workload of kind "burst" that has workers.
type job struct {
	first *cluster.Cluster
	index int // in [cluster.Config.Workloads]
	load  *client.Workload
	spec  *workloads.Spec
	took  time.Duration // projected
}

// findJob returns the workload with the given index in [cluster.Config.Workloads], if it is steady and unfinished.
func findJob(r *collect.Run, index int) *job {
	cl := r.Cluster()
	load := &cl.Config.Workloads[index]
	if load.Job == nil || load.Workers == 0 || load.Buffer.Enabled() {
		return nil
	}
	w := r.Workloads()[load.Number/workloads.MaxLoads]
	j := &job{first: cl, index: index, load: load, spec: w.Spec}
	grows := func(set cluster.KeySet) bool { return set.Grows && w.IDs.Has(set.First) }
	resizesValues := slices.ContainsFunc(w.Spec.Executed(), wire.Command.Writes) &&
		slices.ContainsFunc(cl.Config.KeySets, grows)
	due, done := cl.Recorders[index].Job.Progress(cl.Span.From)
	if due != j.Begin() || done == 1 || resizesValues || j.timeAtPaceOf(cl) == 0 {
		return nil
	}
	return j
}

func (j *job) Subject() result.Ref { return result.Ref{Kind: result.WorkloadRef, Name: j.spec.Name} }

func (j *job) Begin() sim.Time { return j.load.Job.Due(0) }

// elapsedIn returns how long the job has gone on at the end of a run, in which it may start later than in the first.
func (j *job) elapsedIn(cl *cluster.Cluster) time.Duration {
	return cl.Span.To.Sub(cl.Config.Workloads[j.index].Job.Due(0))
}

// doneIn returns the share of a round that a run has completed.
func (j *job) doneIn(cl *cluster.Cluster) float64 {
	_, done := cl.Recorders[j.index].Job.Progress(0)
	return done
}

// timeAtPaceOf returns how long a whole round takes if it goes as fast as in cl. It returns 0 if the workers have
// completed too few operations to measure that.
func (j *job) timeAtPaceOf(cl *cluster.Cluster) time.Duration {
	const fewestTurns = 10 // of each worker
	size, done, elapsed := float64(j.load.Job.Size()), j.doneIn(cl), j.elapsedIn(cl)
	planned := j.load.Job.Due(j.load.Job.Size() - 1).Sub(j.Begin())
	switch turn := float64(j.load.Workers*j.load.Pipeline) / size; {
	case done == 1:
		return cl.Recorders[j.index].Job.Longest
	case done > 0 && scale(planned, done) >= elapsed: // The job keeps up with its rate limit.
		return planned
	case done >= fewestTurns*turn:
		return scale(elapsed, 1/done)
	}
	return 0
}

func (j *job) Project(simulate Simulator) time.Duration {
	middle := j.stretchAt(result.TypicalPart, 0.5, j.timeAtPaceOf(j.first))
	cl := simulate(middle)
	if cl == nil {
		return 0
	}
	took := j.timeAtPaceOf(cl)
	if j.usesUpCredit(cl, took) {
		return 0
	}
	middle.Weight = 1 / j.doneIn(cl)
	if done, key, ok := j.bigKey(); ok {
		s := j.stretchAt(result.BigKeyPart, done, took)
		s.Key = j.first.Keys.Names(key)
		if simulate(s) == nil {
			return 0
		}
	}
	if cl = simulate(j.stretchAt(result.LastPart, 1-j.doneIn(j.first), took)); cl == nil {
		return 0
	}
	// The pace of the first run does not count, because a fault or a step in it says nothing about the rest.
	j.took = max(took/4*3+j.timeAtPaceOf(cl)/4, j.elapsedIn(j.first))
	return j.took
}

// usesUpCredit reports whether a node would run out of burst credit if the job went on for the given time as it has in
// a run. Its pace would then change.
func (j *job) usesUpCredit(cl *cluster.Cluster, took time.Duration) bool {
	return cl.Config.Network.NodeBurst.Credit > 0 && slices.ContainsFunc(cl.Nodes, func(n *node.Node) bool {
		used := 1 - cl.Net.Hosts.CreditLeft(n.ID(), cl.Span.To)
		out, in := cl.Net.Hosts.BaselineLoad(sim.Window{From: cl.Span.From, To: cl.Span.To}, n.ID())
		isAboveBaseline := scale(cl.Config.Duration, max(out, in)) > j.elapsedIn(cl)
		return isAboveBaseline && scale(took, used) > j.elapsedIn(cl)
	})
}

// stretchAt returns the stretch that starts when the given share of a round is done, if a round takes the given time.
func (j *job) stretchAt(part result.WorkPart, done float64, whole time.Duration) *Stretch {
	return &Stretch{
		Stretch: result.Stretch{Of: j.Subject(), Part: part, Done: done},
		Start: &cluster.JobProgress{
			Workload: j.index,
			Done:     uint64(done * j.sampledOps()),
			Took:     scale(whole, done),
		},
		IsComplete: func(r *collect.Run) bool { return j.timeAtPaceOf(r.Cluster()) > 0 },
	}
}

// sampledOps returns how many operations of a round are on the simulated keys.
func (j *job) sampledOps() float64 {
	return float64(j.load.Job.Size()) * float64(j.spec.StoredKeys()) / float64(j.spec.AllKeys())
}

// bigKey returns the largest key of the job, and the share of a round that precedes it. It reports false if the first
// run has had a key of at least half its size.
func (j *job) bigKey() (done float64, key wire.Key, ok bool) {
	reached := uint64(j.doneIn(j.first) * float64(j.load.Job.Size()))
	var largest, seen uint32
	j.first.Config.EachJobKey(j.load, uint64(j.sampledOps()), func(n uint64, _ wire.Command, k wire.Key) {
		if size := j.first.Keys.Values[k]; size > largest {
			largest, key = size, k
			done = float64(n) / j.sampledOps()
		}
		if n < reached {
			seen = largest
		}
	})
	return done, key, largest/2 > seen
}

func (j *job) Record(cl *cluster.Cluster) { cl.Recorders[j.index].Job.Projected = j.took }
