package collect

import (
	"math"
	"slices"
	"time"

	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
)

// A consumerStats holds the measurements of one workload's consumers and of their queues.
type consumerStats struct {
	workload string
	group    *queue.Group
	backlog  *queue.Backlog
	recorder *clientstats.Recorder
	busy     float64 // share of time spent processing jobs
	// Jobs per second in the scenario: those that the workload adds in the end, and the most that it can take.
	offered, capacity float64
}

// queueStats holds the measurements of some or all consumers.
type queueStats []consumerStats

func newQueueStats(cl *cluster.Cluster, workloads []Workload, workloadOf []int) (all queueStats) {
	for i := range cl.Config.Workloads {
		if w := &cl.Config.Workloads[i]; w.Queue != nil {
			spec := workloads[workloadOf[i]].Spec
			batch := max(1, spec.CountOf(w.Queue.Protocol.Command(queue.Wait)))
			perJob := w.ThinkTime.Mean() + fetchTime(w.Queue.Protocol, cl.Recorders[i])/time.Duration(batch)
			all = append(all, consumerStats{workload: w.Name, group: w.Queue, backlog: cl.Queues.BacklogOf(w.Queue),
				recorder: cl.Recorders[i], busy: cl.Client.ConsumerUtilization(w.Number),
				offered:  spec.FinalRate(),
				capacity: float64(w.Queue.Consumers) / perJob.Seconds()})
		}
	}
	return all
}

// fetchTime returns the time that a consumer spends on requests between two batches of jobs, if jobs are waiting. It
// uses the faster requests of the run, because a slowdown may not last.
func fetchTime(p *queue.Protocol, requests *clientstats.Recorder) time.Duration {
	const fast = 0.1
	roundTrip := requests.Latency.Quantile(fast)
	if p.Has(queue.Finish) && !p.TakesJob(queue.Finish) {
		return 2 * roundTrip
	}
	return roundTrip
}

// of returns the consumers of the named workload, or all consumers if name is empty.
func (qs queueStats) of(name string) queueStats {
	return slices.DeleteFunc(slices.Clone(qs), func(c consumerStats) bool { return name != "" && c.workload != name })
}

// sharing returns the consumers of b.
func (qs queueStats) sharing(b *queue.Backlog) queueStats {
	return slices.DeleteFunc(slices.Clone(qs), func(c consumerStats) bool { return c.backlog != b })
}

// each returns f for each distinct backlog. Several workloads can consume from one.
func (qs queueStats) each(f func(*queue.Backlog) float64) (values []float64) {
	for i, c := range qs {
		if slices.IndexFunc(qs, func(o consumerStats) bool { return o.backlog == c.backlog }) == i {
			values = append(values, f(c.backlog))
		}
	}
	return values
}

// depths returns the number of waiting jobs over time, in the queues of which the named workload
// is the first consumer. A queue that workloads share is thus counted once.
func (qs queueStats) depths(workload string) (jobs []float64) {
	const stride = 4 // a chart needs fewer points than there are samples
	for i, c := range qs {
		if c.workload != workload ||
			slices.IndexFunc(qs, func(o consumerStats) bool { return o.backlog == c.backlog }) < i {
			continue
		}
		if jobs == nil {
			jobs = make([]float64, len(c.backlog.Samples)/stride)
		}
		for j := range jobs {
			jobs[j] += float64(c.backlog.Samples[(j+1)*stride-1])
		}
	}
	return jobs
}

// waits returns the wait times of all jobs.
func (qs queueStats) waits() *clientstats.Histogram {
	all := clientstats.NewHistogram()
	qs.each(func(b *queue.Backlog) float64 { all.Add(b.Waits); return 0 })
	return all
}

// utilization returns the share of time that the average consumer spends processing jobs.
func (qs queueStats) utilization() float64 {
	var busy, consumers float64
	for _, c := range qs {
		busy += float64(c.busy * float64(c.group.Consumers))
		consumers += float64(c.group.Consumers)
	}
	return ratio(busy, consumers)
}

// errors returns the number of the consumers' requests that failed.
func (qs queueStats) errors() (n float64) {
	for _, c := range qs {
		for _, failed := range c.recorder.Measured.Failed {
			n += float64(failed)
		}
	}
	return n
}

// growingJobs returns the number of jobs that end the run in backlogs that keep growing.
// It ignores a backlog of a few jobs per consumer, which is normal fluctuation, unless it rises steadily or the rates
// in the scenario say that it must.
func (qs queueStats) growingJobs(cl *cluster.Cluster) float64 {
	const minJobsPerConsumer, minShare = 3, 0.02
	return sum(qs.each(func(b *queue.Backlog) float64 {
		consumers, excess := 0, 0.0
		for _, c := range qs.sharing(b) {
			consumers += c.group.Consumers
			excess += c.offered - c.capacity
		}
		if excess > 0 {
			return float64(max(1, b.Samples[len(b.Samples)-1]))
		}
		jobs := finalLengthIfGrowing(cl, b.Samples, b.Added)
		isSmall := jobs < minJobsPerConsumer*consumers && b.Taken > b.Added/2 ||
			float64(jobs) < minShare*float64(b.Added)
		if isSmall && !risesSteadily(cl, b) || isFluctuation(b, jobs) {
			return 0
		}
		return float64(jobs)
	}))
}

// risesSteadily reports whether b never empties after the first quarter of the measured interval, is longer at its
// shortest in the last quarter than before, and grows by more than two standard deviations of the number of Poisson
// arrivals.
func risesSteadily(cl *cluster.Cluster, b *queue.Backlog) bool {
	samples := afterWarmup(cl, b.Samples)
	quarter := len(samples) / 4
	if quarter == 0 {
		return false
	}
	middle, last := slices.Min(samples[quarter:3*quarter]), slices.Min(samples[3*quarter:])
	if middle == 0 || last <= middle {
		return false
	}
	return float64(samples[len(samples)-1]-samples[0]) > 2*math.Sqrt(float64(b.Added))
}

// isFluctuation reports whether chance explains the jobs that b has at the end of a run: its consumers caught up in
// the second half, and the jobs are within two standard deviations of the number of Poisson arrivals.
func isFluctuation(b *queue.Backlog, jobs int) bool {
	return slices.Contains(b.Samples[len(b.Samples)/2:], 0) && float64(jobs) < 2*math.Sqrt(float64(b.Added))
}

// Consumers summarizes one workload's consumers and their queues.
type Consumers struct {
	Workload     string
	Taken, Added float64 // jobs per second
	Busy         float64 // share of time spent processing jobs
	Growing      float64 // jobs at the end of the run, if their number keeps growing
	Dropped      uint64  // jobs that were trimmed or deleted unread
	BlockTimeout time.Duration
	Timeouts     uint64 // requests that failed with a timeout
}

// Consumers returns an entry for each workload that has consumers.
func (r *Run) Consumers() (all []Consumers) {
	for _, c := range r.queues {
		all = append(all, Consumers{
			Workload: c.workload,
			Busy:     c.busy,
			Growing:  r.queues.sharing(c.backlog).growingJobs(r.cl),
			Dropped:  c.backlog.Dropped,
			Taken:    float64(c.backlog.Taken) / MeasuredSeconds(r.cl),
			Added:    float64(c.backlog.Added) / MeasuredSeconds(r.cl),

			BlockTimeout: c.group.BlockTimeout,
			Timeouts:     uint64(c.recorder.Measured.Failed[wire.Timeout]),
		})
	}
	return all
}

// queueMetric returns a metric that is unknown if the selected workload has no consumers.
func queueMetric(of func(*query, queueStats) float64) evaluation {
	selected := func(q *query) queueStats { return q.run.queues.of(q.Selector["workload"]) }
	return evaluation{
		value:       func(q *query) float64 { return of(q, selected(q)) },
		denominator: func(q *query) float64 { return float64(len(selected(q))) }}
}

// waitMetric returns a statistic of the jobs' wait times, which is unknown if there are no jobs.
func waitMetric(of func(*clientstats.Histogram) float64) evaluation {
	m := queueMetric(func(_ *query, qs queueStats) float64 {
		return of(qs.waits())
	})
	m.denominator = func(q *query) float64 { return float64(q.run.queues.of(q.Selector["workload"]).waits().Count()) }
	return m
}

// waitQuantileMetric returns the waitMetric for quantile p.
func waitQuantileMetric(p float64) evaluation {
	m := waitMetric(func(h *clientstats.Histogram) float64 { return micros(h.Quantile(p)) })
	m.windowValue = func(q *query) float64 {
		if waits := &q.jobFlow().Waits; waits.Count() > 0 {
			return micros(waits.Quantile(p))
		}
		return math.NaN()
	}
	return m
}

// jobRateMetric returns the rate of the jobs that two functions count, in a window and in the measured interval.
func jobRateMetric(inWindow func(*queue.Flow) uint64,
	measured func(*queue.Backlog) float64) evaluation {

	m := queueMetric(func(q *query, qs queueStats) float64 {
		return sum(qs.each(measured)) / MeasuredSeconds(q.cl)
	})
	m.windowValue = func(q *query) float64 {
		if m.denominator(q) == 0 {
			return math.NaN()
		}
		return perSecond(inWindow(q.jobFlow()), q.from, q.to)
	}
	return m
}

// jobFlow returns the jobs of the selected consumers in the window of q.
func (q *query) jobFlow() *queue.Flow {
	f := new(queue.Flow)
	periods := jobStarts(&q.cl.Config, q.Window.Job)
	if periods == nil {
		periods = Window{{q.from, q.to}}
	}
	q.run.queues.of(q.Selector["workload"]).each(func(b *queue.Backlog) float64 {
		for _, p := range periods {
			b.AddFlow(f, p.From, min(p.To, q.to))
		}
		return 0
	})
	return f
}
