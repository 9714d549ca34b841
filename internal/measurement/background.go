package measurement

import (
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/cluster"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

const (
	byLoading = "loading its data"
	byForking = "forking for a snapshot"
	bySyncing = "waiting for the disk"
)

// background returns the work other than commands that kept each main thread busy: events of the scenario, loading the
// data, forks, and the disk.
func (r *Run) background() [][]result.Work {
	all := make([][]result.Work, len(r.cl.Nodes))
	for _, e := range r.cl.Timeline.Events {
		if e.Kind == wire.EventBlock && e.B == wire.BlockedByScenario || e.Kind == wire.EventFork {
			length := time.Duration(e.A)
			all[e.Node] = append(all[e.Node], result.Work{Name: "the event " + r.timeline.scenarioEvent(e), Kind: result.ByBackground,
				CPU: r.nodes.cpuDuring(int(e.Node), e.At, length), Longest: micros(length)})
		}
	}
	for i := range all {
		l := r.nodes.usage(i)
		for _, w := range []struct {
			name string
			kind result.BottleneckKind
			*meter.BackgroundWork
		}{{byLoading, result.ByBackground, &l.Loading}, {byForking, result.ByFork, &l.Forking},
			{bySyncing, result.ByDisk, &l.Syncing}} {
			if w.Series != nil {
				all[i] = append(all[i], result.Work{Name: w.name, Kind: w.kind, CPU: bucketShares(r.cl, w.Series),
					Longest: micros(w.Longest)})
			}
		}
	}
	return all
}

// unnoticed returns the part of a node's CPU over time that is background work and delayed no client: the node loaded
// its data while all slots were served, or it is a replica without readers. Background work counts as noticed while
// operations fail.
func (r *Run) unnoticed(node int, background []result.Work) []float64 {
	if len(background) == 0 {
		return nil
	}
	spare := make([]float64, r.cl.Span.Buckets())
	waits := r.cl.Config.Node.Replication.MinReplicasToWrite > 0
	for i := range r.cl.Config.Demands {
		waits = waits || r.cl.Config.Demands[i].Acks > 0
	}
	replica := role(r.cl, node) == "replica"
	if replica && waits {
		return spare
	}
	unread := replica && r.nodes.commands(node) == 0
	for b := range spare {
		from := sim.Time(b) * sim.Time(r.cl.Span.Bucket)
		to := min(from.Add(r.cl.Span.Bucket), r.cl.Span.To)
		overlaps := func(s checker.Outage) bool { return s.From < to && s.To > from }
		unserved := slices.ContainsFunc(r.cl.Outage.Each, overlaps)
		for _, h := range background {
			idle := h.Name == byLoading && !unserved || unread
			if h.CPU[b] > 0 && idle && r.clients.all.failedIn(from, to, "") == 0 {
				spare[b] += h.CPU[b]
			}
		}
	}
	return spare
}

// bucketShares divides times by bucket by the length of the bucket. The last bucket may be shorter.
func bucketShares(cl *cluster.Cluster, times []time.Duration) []float64 {
	shares := make([]float64, len(times))
	for b, t := range times {
		width := min(cl.Span.Bucket, time.Duration(cl.Span.To)-time.Duration(b)*cl.Span.Bucket)
		shares[b] = float64(t) / float64(width)
	}
	return shares
}
