package collect

import (
	"cmp"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// A Work is a sampled piece of a main thread's work, together with the similar pieces that it
// stands for.
type Work struct {
	serverstats.Sample
	At sim.Time // a moment in the measurement window at which it is in progress

	// Category is serverstats.Commands for the application's commands and for topology queries. Any other
	// command has the category of the work that it is part of, as HELLO is part of accepting a connection.
	Category  serverstats.Category
	IsCommand bool
	Command   wire.Command
	Workload  int // index in [Run.Workloads], or -1

	Each  time.Duration // duration of one piece, including a command's socket I/O
	Count float64       // number of pieces
	Time  float64       // their total duration within the measurement window, in seconds
}

// IsRequest reports whether w is one of the application's commands, other than publishing a message.
func (w *Work) IsRequest() bool {
	return w.Category == serverstats.Commands && !w.Command.IsTopologyQuery()
}

// HasKey reports whether w.Key and w.Slot are set.
func (w *Work) HasKey() bool { return w.IsRequest() && w.Command.HasKeys() && w.In > 0 }

var workNames = map[serverstats.Category]string{
	serverstats.Reads: "socket I/O", serverstats.Commands: "rejecting commands and serving blocked clients",
	serverstats.Accepts: "setting up new connections", serverstats.Handshakes: "performing TLS handshakes",
	serverstats.FanOut: "delivering published messages", serverstats.Monitors: "feeding MONITOR clients",
	serverstats.Cron: "periodic work such as rehashing", serverstats.Expiration: "deleting expired keys",
	serverstats.Eviction:    "evicting keys",
	serverstats.Replication: "replication", serverstats.ClusterBus: "cluster bus traffic",
	serverstats.Migration:      "migrating slots",
	serverstats.AppendOnlyFile: "writing the append-only file to disk", serverstats.Forks: "forking for a snapshot",
	serverstats.Loading: "loading data",
	serverstats.Flushes: "FLUSHALL", serverstats.InjectedStalls: "a stall",
	serverstats.Throttled: "throttling by the CPU limit", serverstats.CoreWait: "waiting for a core",
	serverstats.MachinePauses: "a pause of the machine",
	serverstats.Invalidations: "sending invalidations to local caches",
}

// WorkName returns a noun phrase for a [Work.Category].
func WorkName(c serverstats.Category) string { return workNames[c] }

// classify returns the [Work.Category] of c. It returns serverstats.Reads for all socket I/O.
func (r *Run) classify(c serverstats.Category) serverstats.Category {
	command, ok := c.Command()
	switch connects := c == serverstats.Accepts || ok && command == wire.HELLO; {
	case connects && r.cl.Config.Costs.Encrypted:
		return serverstats.Handshakes
	case connects:
		return serverstats.Accepts
	case c == serverstats.EventLoop, c == serverstats.Writes:
		return serverstats.Reads
	case !ok:
		return c
	case command.IsAdmin() && !command.IsTopologyQuery():
		return serverstats.Migration
	case command.Publishes():
		return serverstats.FanOut
	}
	return serverstats.Commands
}

// Work returns the sampled work of node i. The time for socket I/O is divided among the commands: the
// part that depends on the size of replies by their bytes, and the rest equally. The part of the commands that the
// node rejected is left out.
func (r *Run) Work(i int) []Work {
	if all, ok := r.work[i]; ok {
		return all
	}
	usage, span := r.nodes.usage(i), &r.cl.Span
	sockets := float64(usage.Work(serverstats.EventLoop) + usage.Work(serverstats.Reads) +
		usage.Work(serverstats.Writes) + usage.Work(serverstats.Commands))
	samples, counts := usage.Samples()
	var replyBytes float64
	for k, s := range samples {
		replyBytes += float64(counts[k] * float64(s.Out))
	}
	// With I/O threads, the main thread pays less than the model's cost per byte.
	perByte := min(float64(r.cl.Config.Costs.WriteByte)/1000,
		ratio(float64(usage.Work(serverstats.Writes)), replyBytes))
	perCommand := ratio(sockets-float64(perByte*replyBytes), float64(usage.Commands+usage.Refusals))
	all := make([]Work, len(samples))
	for k, s := range samples {
		w := Work{Sample: s, Category: r.classify(s.Category), Workload: -1, Each: s.Took, Count: counts[k]}
		w.Command, w.IsCommand = s.Category.Command()
		if w.IsCommand && s.In > 0 {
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
		category := r.classify(serverstats.Category(c))
		name, spent := workNames[category], 0.0
		if command, ok := serverstats.Category(c).Command(); ok && category == serverstats.Commands {
			name = r.cl.Config.Costs.CommandName(command)
		}
		for _, d := range a.Series[first:end] {
			spent += d.Seconds()
		}
		k := slices.IndexFunc(p.Work, func(w result.WorkShare) bool { return w.Name == name })
		if k < 0 {
			k, p.Work = len(p.Work), append(p.Work, result.WorkShare{Name: name})
		}
		p.Work[k].Share += spent
		total += spent
		p.Sockets += float64(spent * indicator(category == serverstats.Reads))
	}
	for k := range p.Work {
		p.Work[k].Share = ratio(p.Work[k].Share, total)
	}
	p.Sockets = ratio(p.Sockets, total)
	p.Work = slices.DeleteFunc(p.Work, func(w result.WorkShare) bool { return w.Share < minShare })
	slices.SortStableFunc(p.Work, func(a, b result.WorkShare) int { return cmp.Compare(b.Share, a.Share) })
	return p
}

// saturationSeries returns [result.Series.Saturation].
func (r *Run) saturationSeries() (series []float64) {
	const shortest = time.Millisecond
	width := sim.Time(r.cl.Span.Bucket)
	for i := range r.cl.Nodes {
		for _, period := range r.nodes.usage(i).BusyPeriods() {
			if period.Length() < shortest {
				continue
			}
			if series == nil {
				series = make([]float64, r.cl.Span.Buckets())
			}
			for b := period.From / width; b*width < period.To; b++ {
				series[b] = max(series[b], micros(period.Length()))
			}
		}
	}
	return series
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
