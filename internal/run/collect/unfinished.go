package collect

import (
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// This file finds what the scenario describes and the run does not reach.

// settling is the share of the measured interval that must follow a step or an event for its effect to show.
const settling = 0.05

// spare is the factor by which an estimate of the time that a run needs errs on the long side.
const spare = 1.25

// A Pending is something for which a run ends too early.
type Pending struct {
	Name   string
	UntilS float64 // time since the start of the run that it is likely to need, or 0 if a longer run is no remedy
	result.Harm
}

// PendingWorkloads returns the workloads of which the run does not reach a step, a ramp, a round or any operation.
func (r *Run) PendingWorkloads() (all []Pending) {
	from := r.needsTrafficFrom()
	for i, w := range r.clients.workloads {
		if until := max(r.timeForWorkload(i), r.timeForOperation(i, from)); until > 0 {
			all = append(all, Pending{Name: w.Spec.Name, UntilS: until})
		}
	}
	return all
}

// PendingEvents returns the events whose effect has not shown when the run ends.
func (r *Run) PendingEvents() (all []Pending) {
	for i, e := range r.cl.Config.Events {
		if e.IsRepeat {
			continue
		}
		if until := r.timeForEvent(i); until > 0 {
			all = append(all, Pending{Name: e.Name, UntilS: until})
		}
	}
	return all
}

// PendingRounds returns the jobs of which no whole round follows the last rise of the load. A job that repeats is
// bound to meet the final load, however it is timed.
func (r *Run) PendingRounds() (all []Pending) {
	rise := r.LastRise()
	for i := range r.clients.workloads {
		all = append(all, r.laterRound(i, rise)...)
	}
	return all
}

// DrainingCredit returns the burst credit if some node ends the run above both its baseline bandwidth and its own
// mean. Only a longer run can tell a lasting overload from a backlog or a resync.
func (r *Run) DrainingCredit() []Pending {
	const longest = 4 // further time to ask for, as a multiple of the measured interval
	window := r.cl.Config.FinalWindow
	if window.Length() == 0 {
		return nil
	}
	loads := newNodeStats(r.clients.in(window))
	finals := loads.each(loads.baselineLoad)
	final := slices.Max(finals)
	mean := r.nodes.baselineLoad(slices.Index(finals, final))
	if final <= max(1, mean) {
		return nil
	}
	further := float64(longest)
	if mean < 1 { // The default limit is decided once the mean has reached the baseline.
		further = min(further, (1-mean)/(final-1))
	}
	until := spare * (seconds(r.cl.Span.To) + float64(further*MeasuredSeconds(r.cl)))
	return []Pending{{UntilS: until, Harm: result.Harm{Share: final}}}
}

// laterRound returns workload i if it is one of the [Run.PendingRounds].
func (r *Run) laterRound(i int, rise sim.Time) []Pending {
	const longestWait = time.Minute // for the next round
	spec, bursts := r.clients.workloads[i].Spec, r.clients.groups[i].job
	if bursts == nil || spec.IsDaily() || bursts.Projected > 0 && rise < r.cl.Span.To {
		return nil
	}
	first, _ := bursts.Progress(r.cl.Span.From)
	due, done := bursts.Progress(rise)
	judged := due.Add(min(result.JobStart, spec.Every.Mean())) // see jobStarts
	if due <= first || done == 1 && judged <= r.cl.Span.To {   // The first round is needed in any case.
		return nil
	}
	u := Pending{Name: spec.Name}
	switch {
	case due.Sub(r.cl.Span.To) > longestWait: // The remedy is a later start, and not a longer run.
	case done == 0: // It takes about as long as the earlier rounds.
		u.UntilS = max(seconds(judged), seconds(due)+float64(spare*bursts.Longest.Seconds()))
	default:
		u.UntilS = max(seconds(judged), r.timeToComplete(due, done))
	}
	return []Pending{u}
}

// LastRise returns the time from which every workload has at least its final rate, up to the end of the run.
func (r *Run) LastRise() (last sim.Time) {
	for _, w := range r.clients.workloads {
		last = max(last, w.Spec.ReachesFinalRateAt())
	}
	return min(last, r.cl.Span.To)
}

// UnsentCommands returns the commands of a mix that the run has not measured. A much faster call of the same command,
// as on the smaller keys of another workload, does not count.
func (r *Run) UnsentCommands() (all []Pending) {
	const calls = 10 // to expect in a run that is long enough
	for i, w := range r.clients.workloads {
		started := float64(r.clients.groups[i].Started)
		for j, op := range w.MixOps(i*workloads.MaxLoads, w.IDs.At(0)) {
			expected := started * w.Spec.Mix[j].Share
			if expected == 0 || expected >= 2*calls {
				continue
			}
			cost, longest := r.costAndLongestCall(op)
			if longest >= cost/2 {
				continue
			}
			name := r.cl.Config.Costs.CommandName(op.Command)
			until := seconds(r.cl.Span.From) + MeasuredSeconds(r.cl)*calls/expected
			latency := time.Duration(w.Spec.PagesOf(op.Command)) * (cost + r.networkTime(op))
			all = append(all, Pending{name, until, result.Harm{CostUs: micros(latency)}})
		}
	}
	return all
}

// costAndLongestCall returns the time that op would take to execute, and the longest that its command has taken.
func (r *Run) costAndLongestCall(op wire.Op) (cost, longest time.Duration) {
	for _, n := range r.cl.Nodes {
		cost = max(cost, n.MeanCost(op))
		longest = max(longest, n.Usage().Calls[op.Command].Longest)
	}
	return cost, longest
}

// networkTime returns the least time that the request and the reply of op, which has one key, spend in the network.
func (r *Run) networkTime(op wire.Op) time.Duration {
	network := &r.cl.Config.Network
	d := 2 * network.MinLatency()
	if bandwidth := max(network.NodeBandwidth, network.NodeBurst.Bandwidth); bandwidth > 0 {
		m := wire.Message{Command: op.Command, Keys: 1, Size: int64(op.ValueBytes)}
		d += time.Duration(float64(m.RequestBytes()+m.ReplyBytes()) / float64(bandwidth) * float64(time.Second))
	}
	return d
}

// needsTrafficFrom returns the time from which each workload must have an operation. That is the start of the measured
// interval, or the end of the last outage if the traffic has paused since then.
func (r *Run) needsTrafficFrom() sim.Time {
	outages := r.outages()
	if len(outages) == 0 {
		return r.cl.Span.From
	}
	last := outages[len(outages)-1]
	end := r.bucketEnd(last.to)
	if end < r.cl.Span.To && (last.ongoing || r.clients.all.started(end, r.cl.Span.To) == 0) {
		return end
	}
	return r.cl.Span.From
}

// The following functions return the time that a run needs, in seconds since its start, or 0 if r is long enough.

func (r *Run) timeToObserve(change sim.Time) float64 {
	if r.cl.Span.To.Sub(change).Seconds() >= settling*MeasuredSeconds(r.cl) {
		return 0
	}
	return (1 + 2*settling) * seconds(change)
}

// timeToComplete is for a task that began at the given time, and of which the given share is done. It is never 0.
func (r *Run) timeToComplete(began sim.Time, done float64) float64 {
	const unknown = 10 * time.Second // for a task that has made no progress yet
	elapsed := max(0, r.cl.Span.To.Sub(began)).Seconds()
	if done == 0 {
		return spare * (seconds(began.Add(unknown)) + elapsed)
	}
	return spare * (seconds(began) + elapsed/done)
}

func (r *Run) timeForWorkload(i int) (until float64) {
	spec := r.clients.workloads[i].Spec
	rate := spec.Rate
	for _, step := range spec.Steps {
		if at := sim.Time(step.At); step.Rate > rate || at >= r.cl.Span.To { // Less load needs no time to show.
			until = max(until, r.timeToObserve(at))
		}
		rate = step.Rate
	}
	if ramp := spec.Ramp; ramp != nil {
		if end := sim.Time(ramp.From).Add(ramp.Over.Mean()); end > r.cl.Span.To {
			until = max(until, seconds(end))
		}
	}
	if bursts := r.clients.groups[i].job; bursts != nil && bursts.Projected == 0 {
		if due, done := bursts.Progress(r.cl.Span.From); done < 1 {
			until = max(until, r.timeToComplete(due, done))
		}
	}
	return until
}

// timeForOperation is for the first operation that workload i starts at its rate from the given time on, if any.
func (r *Run) timeForOperation(i int, from sim.Time) float64 {
	if r.clients.groups[i].started(from, r.cl.Span.To) > 0 {
		return 0
	}
	arrivals := workloads.NewArrivals(*r.clients.workloads[i].Spec, r.cl.Config.Seed, i*workloads.MaxLoads)
	for at := arrivals.Next(); at != sim.Never; at = arrivals.Next() {
		if at >= r.cl.Span.To {
			return r.timeToComplete(at, 0)
		}
	}
	return 0
}

func (r *Run) timeForEvent(i int) float64 {
	e, due := &r.cl.Config.Events[i], r.cl.Faults.DueTimes[i]
	if due == sim.Never { // That its trigger never occurs is an outcome of the run, and may be what a strategy is for.
		return 0
	}
	if done, total := r.cl.Faults.RolloutProgress(i); done < total {
		return r.timeToComplete(due, float64(done)/float64(total))
	}
	switch g := r.timeline.migrationOf(e.Name); {
	case e.MovesSlots() && g == nil:
		return r.timeToComplete(due, 0)
	case g != nil && g.IsUnfinished():
		return r.timeToComplete(g.Started, ratio(float64(g.Moved), float64(g.Slots)))
	case g != nil && g.Projected > 0:
		return 0
	case g != nil:
		return r.timeToObserve(g.Ended)
	case e.For == 0 && (e.Do.Has(fault.Partitions) || e.Do.Has(fault.Crashes|fault.Freezes) && r.reactsToTimers()):
		return r.timeToObserve(r.noticedAt(due))
	}
	return r.timeToObserve(due.Add(e.For))
}

// noticedAt returns by when the loss of a node at the given time has taken effect. If an outage follows, its recovery
// decides how long the run must be. Otherwise the cluster's timers must expire, which can take twice their length.
func (r *Run) noticedAt(lost sim.Time) sim.Time {
	if slices.ContainsFunc(r.outages(), func(o outage) bool { return o.to > lost }) {
		return lost
	}
	timer := FailureTimeout(r.cl)
	if n := &r.cl.Config.Node; n.MinReplicasToWrite > 0 {
		timer = max(timer, n.MinReplicasMaxLag)
	}
	return lost.Add(2 * timer)
}

// reactsToTimers reports whether the loss of a node that serves nothing can still do harm once the cluster notices it.
func (r *Run) reactsToTimers() bool {
	followsAnother := func(e fault.Event) bool { return e.When.After != "" }
	return r.cl.Config.Node.MinReplicasToWrite > 0 || slices.ContainsFunc(r.cl.Config.Events, followsAnother)
}
