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
	workLoading  = "loading its data"
	workForking  = "forking for a snapshot"
	workDiskWait = "waiting for the disk"
)

// background returns, for each node, the work other than commands that occupied its main
// thread: scenario events, loading data, forking and waiting for the disk.
func (r *Run) background() [][]result.BackgroundWork {
	all := make([][]result.BackgroundWork, len(r.cl.Nodes))
	for _, e := range r.cl.Timeline.Events {
		if e.Kind == wire.EventBlock && e.B == wire.BlockedByScenario || e.Kind == wire.EventFork {
			length := time.Duration(e.A)
			all[e.Node] = append(all[e.Node],
				result.BackgroundWork{Name: "the event " + r.timeline.scenarioEvent(e), Kind: result.ByBackground,
					CPU: r.nodes.cpuDuring(int(e.Node), e.At, length), Longest: micros(length)})
		}
	}
	for i := range all {
		usage := r.nodes.usage(i)
		for _, w := range []struct {
			name string
			kind result.BottleneckKind
			*meter.BackgroundWork
		}{{workLoading, result.ByBackground, &usage.Loading}, {workForking, result.ByFork, &usage.Forking},
			{workDiskWait, result.ByDisk, &usage.Syncing}} {
			if w.Series != nil {
				all[i] = append(all[i], result.BackgroundWork{Name: w.name, Kind: w.kind, CPU: bucketShares(r.cl, w.Series),
					Longest: micros(w.Longest)})
			}
		}
	}
	return all
}

// harmlessWork returns, per bucket, the part of a node's utilization that was background work
// and delayed no client. This is the case if the node was loading data while all slots were
// served, or if it is a replica that neither serves reads nor holds up writes. If any
// operations failed in a bucket, none of its work counts as harmless.
func (r *Run) harmlessWork(node int, background []result.BackgroundWork) []float64 {
	if len(background) == 0 {
		return nil
	}
	harmless := make([]float64, r.cl.Span.Buckets())
	writesWait := r.cl.Config.Node.Replication.MinReplicasToWrite > 0
	for i := range r.cl.Config.Workloads {
		writesWait = writesWait || r.cl.Config.Workloads[i].Acks > 0
	}
	replica := role(r.cl, node) == "replica"
	if replica && writesWait {
		return harmless
	}
	noReaders := replica && r.nodes.commands(node) == 0
	for b := range harmless {
		from := sim.Time(b) * sim.Time(r.cl.Span.Bucket)
		to := min(from.Add(r.cl.Span.Bucket), r.cl.Span.To)
		overlaps := func(s checker.Outage) bool { return s.From < to && s.To > from }
		unserved := slices.ContainsFunc(r.cl.Outage.Each, overlaps)
		for _, h := range background {
			idle := h.Name == workLoading && !unserved || noReaders
			if h.CPU[b] > 0 && idle && r.clients.all.failedIn(from, to, "") == 0 {
				harmless[b] += h.CPU[b]
			}
		}
	}
	return harmless
}

// bucketShares converts busy time per bucket to utilization. It allows for a shorter last
// bucket.
func bucketShares(cl *cluster.Cluster, times []time.Duration) []float64 {
	shares := make([]float64, len(times))
	for b, t := range times {
		width := min(cl.Span.Bucket, time.Duration(cl.Span.To)-time.Duration(b)*cl.Span.Bucket)
		shares[b] = float64(t) / float64(width)
	}
	return shares
}
