package measurement

import (
	"cmp"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

// A Work is a sampled piece of a main thread's work, together with the similar pieces that it
// stands for.
type Work struct {
	meter.Sample
	At sim.Time // a moment in the measurement window at which it is in progress

	// Category is meter.Commands for the application's commands and for topology queries. Any other
	// command has the category of the work that it is part of, as HELLO is part of accepting a connection.
	Category  meter.Category
	IsCommand bool
	Command   wire.Command
	Workload  int // index in [Run.Workloads], or -1

	Each  time.Duration // duration of one piece, including a command's socket I/O
	Count float64       // number of pieces
	Time  float64       // their total duration within the measurement window, in seconds
}

// IsRequest reports whether w is one of the application's commands, other than publishing a message.
func (w *Work) IsRequest() bool { return w.Category == meter.Commands && !w.Command.IsTopologyQuery() }

// HasKey reports whether w.Key and w.Slot are set.
func (w *Work) HasKey() bool { return w.IsRequest() && w.Command.HasKeys() && w.In > 0 }

var workNames = map[meter.Category]string{
	meter.Reads: "socket I/O", meter.Commands: "rejecting commands and serving blocked clients",
	meter.Accepts: "setting up new connections", meter.Handshakes: "performing TLS handshakes",
	meter.FanOut: "delivering published messages", meter.Monitors: "feeding MONITOR clients",
	meter.Cron: "periodic work such as rehashing", meter.Expiration: "deleting expired keys", meter.Eviction: "evicting keys",
	meter.Replication: "replication", meter.ClusterBus: "cluster bus traffic", meter.Migration: "migrating slots",
	meter.AppendOnlyFile: "writing the append-only file to disk", meter.Forks: "forking for a snapshot", meter.Loading: "loading data",
	meter.Flushes: "FLUSHALL", meter.InjectedStalls: "a stall", meter.Throttled: "throttling by the CPU limit", meter.CoreWait: "waiting for a core",
}

// WorkName returns a noun phrase for a [Work.Category].
func WorkName(c meter.Category) string { return workNames[c] }

// classify returns the [Work.Category] of c. It returns meter.Reads for all socket I/O.
func (r *Run) classify(c meter.Category) meter.Category {
	command, ok := c.Command()
	switch connects := c == meter.Accepts || ok && command == wire.HELLO; {
	case connects && r.cl.Config.Costs.Encrypted:
		return meter.Handshakes
	case connects:
		return meter.Accepts
	case c == meter.EventLoop, c == meter.Writes:
		return meter.Reads
	case !ok:
		return c
	case command.IsAdmin() && !command.IsTopologyQuery():
		return meter.Migration
	case command.Publishes():
		return meter.FanOut
	}
	return meter.Commands
}

// Work returns the sampled work of node i. The time for socket I/O is divided among the commands: the
// part that depends on the size of replies by their bytes, and the rest equally.
func (r *Run) Work(i int) []Work {
	if all, ok := r.work[i]; ok {
		return all
	}
	usage, span := r.nodes.usage(i), &r.cl.Span
	sockets := float64(usage.Work(meter.EventLoop) + usage.Work(meter.Reads) + usage.Work(meter.Writes) + usage.Work(meter.Commands))
	samples, counts := usage.Samples()
	var replyBytes float64
	for k, s := range samples {
		replyBytes += float64(counts[k] * float64(s.Out))
	}
	// With I/O threads, the main thread pays less than the model's cost per byte.
	perByte := min(float64(r.cl.Config.Costs.WriteByte)/1000, ratio(float64(usage.Work(meter.Writes)), replyBytes))
	perCommand := ratio(sockets-float64(perByte*replyBytes), float64(usage.Commands))
	all := make([]Work, len(samples))
	for k, s := range samples {
		w := Work{Sample: s, Category: r.classify(s.Category), Workload: -1, Each: s.Took, Count: counts[k]}
		if w.Command, w.IsCommand = s.Category.Command(); w.IsCommand && s.In > 0 {
			if w.Missed {
				w.Out = 0
			}
			w.Each += time.Duration(perCommand + float64(perByte*float64(w.Out)))
			if j, ok := r.workloadOf[int(s.Workload)]; ok && w.Command.IsApplication() {
				w.Workload = j
			}
		}
		from, to := max(s.End.Add(-s.Took), span.From), min(s.End, span.To)
		w.At, w.Time = from.Add(to.Sub(from)/2), float64(w.Count*(w.Each-s.Took+to.Sub(from)).Seconds())
		all[k] = w
	}
	r.work[i] = all
	return all
}

// Profile returns the exact breakdown of the busy time of node i, in the buckets that overlap a period
// or, if that is zero, in the whole measurement window.
func (r *Run) Profile(i int, period result.Period) result.Profile {
	const minShare = 0.01
	p := result.Profile{Node: r.cl.NodeName(i), Period: period, Utilization: r.nodes.utilization(i)}
	first, end := 0, r.cl.Span.Buckets()
	if width := r.cl.Span.Bucket.Seconds(); period != (result.Period{}) {
		first, end = min(int(period.FromS/width), end-1), min(int(period.ToS/width)+1, end)
		p.Utilization = min(1, mean(bucketShares(r.cl, r.nodes.usage(i).Series)[first:end]))
	}
	total := 0.0
	for c, a := range r.nodes.usage(i).Accounts() {
		if a == nil {
			continue
		}
		category := r.classify(meter.Category(c))
		name, spent := workNames[category], 0.0
		if command, ok := meter.Category(c).Command(); ok && category == meter.Commands {
			name = r.cl.Config.Costs.CommandName(command)
		}
		for _, d := range a.Series[first:end] {
			spent += d.Seconds()
		}
		k := slices.IndexFunc(p.Work, func(w result.WorkShare) bool { return w.Name == name })
		if k < 0 {
			k, p.Work = len(p.Work), append(p.Work, result.WorkShare{Name: name})
		}
		p.Work[k].Share, total, p.Sockets = p.Work[k].Share+spent, total+spent, p.Sockets+float64(spent*indicator(category == meter.Reads))
	}
	for k := range p.Work {
		p.Work[k].Share = ratio(p.Work[k].Share, total)
	}
	p.Sockets = ratio(p.Sockets, total)
	p.Work = slices.DeleteFunc(p.Work, func(w result.WorkShare) bool { return w.Share < minShare })
	slices.SortStableFunc(p.Work, func(a, b result.WorkShare) int { return cmp.Compare(b.Share, a.Share) })
	return p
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
