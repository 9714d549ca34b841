package collect

import (
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/network"
	"hotslot/workloads"
)

func jobDuration(q *query) float64 {
	finished, inProgress := q.ops.longestBursts()
	return micros(max(finished, inProgress))
}

// longestBursts returns the duration of the longest burst that has ended, and the age of the oldest that has not.
func (g *group) longestBursts() (finished, inProgress time.Duration) {
	for _, r := range g.recorders {
		if r.Job != nil {
			finished = max(finished, r.Job.Longest, r.Job.Projected)
			inProgress = max(inProgress, r.Job.InProgress())
		}
	}
	return finished, inProgress
}

// jobStarts returns the first second of each round of the named job, or nil if the name is empty. It leaves out
// the rounds whose first second is measured only in part, because that would change the share of the job in it. Only a
// round that stands alone may be cut short by the end of the run.
func jobStarts(c *cluster.Config, name string) Window {
	const most = 100 // rounds; each adds two histograms to every recorder
	if name == "" {
		return nil
	}
	all, end := Window{}, sim.Time(c.Warmup+c.Duration)
	i := slices.IndexFunc(c.Workloads, func(w client.Workload) bool { return w.Name == name && w.Job != nil })
	if i < 0 { // A search has removed the job.
		return all
	}
	job := c.Workloads[i].Job
	for op := uint64(0); job.Due(op) < end; op += job.Size() {
		from := job.Due(op)
		to := from.Add(result.JobStart)
		if from >= sim.Time(c.Warmup) && (to <= end || len(all) == 0) {
			all = append(all, Interval{from, to})
		}
	}
	spread := make(Window, min(len(all), most))
	for i := range spread {
		spread[i] = all[i*len(all)/len(spread)]
	}
	return spread
}

// job summarizes the bursts of workload i. It returns nil if the workload is not periodic.
func (r *Run) job(i int) *result.Job {
	spec, bursts := r.clients.workloads[i].Spec, r.clients.groups[i].job
	if bursts == nil {
		return nil
	}
	return &result.Job{
		Duration:    r.meter(spec.Name).orZero(metric.JobDuration),
		Unfinished:  indicator(bursts.Finished == 0 && bursts.InProgress() > 0 && bursts.Projected == 0),
		IsProjected: bursts.Projected > 0,
		MeanRate:    spec.MeanBurstRate(),
	}
}

// OverrunningJobs returns the indexes of the workloads whose workers never finish a burst before the next one is due,
// or are more than a whole burst behind when the run ends.
func (r *Run) OverrunningJobs() (all []int) {
	const margin = 1.05 // A job that is spread over its whole interval ends just after it.
	for i, w := range r.clients.workloads {
		bursts := r.clients.groups[i].job
		if bursts == nil || w.Spec.Workers == 0 {
			continue
		}
		every := w.Spec.Every.Mean()
		isAlwaysLate := bursts.OnTime == 0 &&
			max(bursts.Longest, bursts.InProgress(), bursts.Projected).Seconds() > margin*every.Seconds()
		if isAlwaysLate || bursts.InProgress() > 2*every {
			all = append(all, i)
		}
	}
	return all
}

// longTermWeights returns the weights that convert the traffic in w to a mean over the whole interval of each periodic
// workload. The window must be the whole run, or one for which the run kept counters.
func (cs *clientStats) longTermWeights(w sim.Window) *network.Weights {
	var weights network.Weights
	for i := range weights {
		weights[i] = 1
	}
	for i, load := range cs.cl.Config.Workloads {
		r := cs.cl.Recorders[i]
		started := r.Started
		if w != (sim.Window{To: r.To}) {
			started = r.Tallies.In(w).Started
		}
		if load.Job != nil && started > 0 {
			rate := cs.workloads[load.Number/workloads.MaxLoads].Spec.MeanBurstRate()
			weights[load.Number] = rate / perSecond(started, w.From, w.To)
		}
	}
	return &weights
}

// crossZoneRates returns the long-term mean of the bytes per second that are sent between availability zones, and
// the part of it that clients and proxies send or receive.
func (cs *clientStats) crossZoneRates() (all, clients float64) {
	hosts := &cs.cl.Net.Hosts
	all, clients = hosts.WeightedCrossZoneBytes(cs.longTermWeights(sim.Window{To: cs.cl.Span.To}))
	seconds := cs.cl.Span.To.Sub(0).Seconds()
	return all / seconds, clients / seconds
}
