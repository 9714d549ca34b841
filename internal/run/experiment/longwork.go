package experiment

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/run/doubt"
	"hotslot/internal/run/playback"
	"hotslot/internal/run/stretch"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

// This file simulates the stretches of work that outlasts a run; see package stretch. Each stretch must meet the SLO
// as if it were the run. The outcome that is reported is that of the first one, unless another misses more limits.

// A longWorkPolicy says what a run does about steady work that it does not finish.
type longWorkPolicy int

const (
	leaveUnfinished longWorkPolicy = iota
	projectIfLong                  // unless a duration that [Run] may choose would finish it
	projectAlways
)

// A measured is a finished run.
type measured struct {
	*collect.Run
	spec    *runSpec
	builder *playback.Builder // may be nil
}

// A projector holds the stretches of one strategy and seed.
type projector struct {
	first   measured
	seed    uint64
	options Options
	limits  []result.Condition
	judged  []result.Quantity // those of the limits, with their variants
	works   []stretch.Work

	readings []reading // that of the first run, and then one for each stretch
	shown    measured
	worst    reading // that of shown
	doubts   []doubt.Finding
	longest  time.Duration // of the projected times
	reached  []string      // the events that a last stretch has completed
	endings  []ending

	operations, events uint64 // of all runs
}

// An ending is the outcome of the last stretch of some work.
type ending struct {
	of result.Ref
	*result.Strategy
	compared map[result.MetricKey]float64 // see [runSpec.comparedValues]
}

// A reading holds what one stretch has measured.
type reading struct {
	*stretch.Stretch                                // nil for the first run
	values           []float64                      // of projector.judged; NaN if the stretch has no bearing on one
	latencies        map[int]*clientstats.Histogram // behind those values that are percentiles over the work
	cpu              result.CPUUse
	length           time.Duration // for which the work has gone on
}

// project simulates the stretches of the work that first leaves unfinished, if there is any.
func project(ctx context.Context, first measured, seed uint64, limits []result.Condition, o Options) (
	*projector, error) {

	first, err := skipJoining(ctx, first, seed, limits, o)
	p := &projector{first: first, shown: first, seed: seed, options: o, limits: limits, works: first.findWork(limits)}
	if err != nil || len(p.works) == 0 {
		return p, err
	}
	p.operations, p.events = first.Operations(), first.Events()
	for _, q := range first.spec.quantities {
		if p.limitsOn(q) != nil && q.Metric.Info().OverStretches != metric.Recorded {
			p.judged = append(p.judged, q)
		}
	}
	if p.worst, err = p.read(ctx, first, nil); err != nil {
		return nil, err
	}
	p.readings = []reading{p.worst}
	for _, w := range p.works {
		took := w.Project(func(s *stretch.Stretch) (cl *cluster.Cluster) {
			cl, err = p.simulate(ctx, w, s)
			return cl
		})
		if err != nil && !errors.Is(err, cluster.ErrTooLarge) {
			return nil, err
		}
		p.longest = max(p.longest, took)
	}
	for _, w := range p.works {
		w.Record(first.Cluster())
	}
	if p.shown != first {
		p.doubts = append(p.doubts, p.detect(first)...)
		for _, w := range p.works {
			w.Record(p.shown.Cluster())
		}
	}
	return p, nil
}

// findWork returns the work to project.
func (m measured) findWork(limits []result.Condition) []stretch.Work {
	endsLater := func(c result.Condition) bool { return m.Extent(c.Quantity) == collect.EndsLater }
	return slices.DeleteFunc(stretch.Find(m.Run, limits), func(w stretch.Work) bool {
		return !m.mayProject(w.Subject()) || slices.ContainsFunc(limits, endsLater)
	})
}

// mayProject applies the [longWorkPolicy] to an event or a job that m leaves unfinished.
func (m measured) mayProject(work result.Ref) bool {
	s := &m.spec.strategy.Settings
	isShort := func(u collect.Pending) bool { return u.Name == work.Name && s.CanLast(s.DurationUntil(u.UntilS)) }
	if m.spec.longWork == projectIfLong {
		return !slices.ContainsFunc(append(m.PendingEvents(), m.PendingWorkloads()...), isShort)
	}
	return m.spec.longWork == projectAlways
}

// skipJoining repeats a run that has ended while the nodes of a long scale-out were joining, with those nodes in
// place. It returns m if that does not apply, or if the wait may matter.
func skipJoining(ctx context.Context, m measured, seed uint64, limits []result.Condition, o Options) (measured, error) {
	event, start := stretch.AfterJoining(m.Run)
	isSteady := m.spec.strategy.Settings.IsSteadyApartFrom(event)
	if start == nil || m.spec.longWork == leaveUnfinished || !isSteady || m.FallsBehind() {
		return m, nil
	}
	spec := *m.spec
	spec.progress = start
	run, builder, err := spec.measure(ctx, seed, o.Dumps, o.Playback)
	if joined := (measured{run, &spec, builder}); err == nil && len(joined.findWork(limits)) > 0 {
		return joined, nil
	}
	return m, err
}

// limitsOn returns the limits on q, or on the quantity of which it is a variant.
func (p *projector) limitsOn(q result.Quantity) (all []result.Condition) {
	q.WorstCase, q.Settled = false, false
	for _, c := range p.limits {
		if c.Quantity.Equal(q) {
			all = append(all, c)
		}
	}
	return all
}

// simulate runs s, a stretch of w, and keeps its reading. It returns nil if s takes too long to complete.
//
// A stretch that passes in a short run would also pass in one that dilutes it more. So the full length is used only
// to confirm a miss, and for the last stretch, which also shows the time after the work.
func (p *projector) simulate(ctx context.Context, w stretch.Work, s *stretch.Stretch) (*cluster.Cluster, error) {
	const shortWork, shortest = 200e3, time.Second
	settings := &p.first.spec.strategy.Settings
	end := settings.Warmup + settings.Duration
	full := max(end-time.Duration(w.Begin()), settings.Duration/2)
	length := full
	if s.Part != result.LastPart && settings.IsSteadyApartFrom(w.Subject()) {
		length = min(full, max(shortest, time.Duration(float64(end)*min(1, shortWork/settings.Work()))))
	}
	length = max(length, s.Expected+s.Expected/2)
	for {
		isShort := length < full
		spec := p.specFor(w, s, length, isShort)
		if own := &spec.strategy.Settings; !own.CanRun() || own.Work() > max(leastWork, workFactor*settings.Work()) {
			return nil, nil
		}
		run, builder, err := spec.measure(ctx, p.seed, p.options.Dumps, p.options.Playback)
		if err != nil {
			return nil, err
		}
		p.operations += run.Operations()
		p.events += run.Events()
		m := measured{run, spec, builder}
		r, err := p.read(ctx, m, s)
		if err != nil {
			return nil, err
		}
		r.length = length
		if s.Part == result.LastPart { // It goes on after the work.
			r.length = cmp.Or(s.Expected, length)
		}
		switch isComplete := s.IsComplete(run); {
		case isShort && (!isComplete || p.hasNewMiss(r)):
			length = full
		case !isComplete && !run.FallsBehind():
			length *= growth
		default:
			p.keep(m, r, isShort)
			if !isComplete {
				return nil, nil
			}
			return run.Cluster(), nil
		}
	}
}

// beginOf returns the time at which w begins in its later stretches. The steps and the events of the first run come
// before that, as they come before nearly all of the work.
func (p *projector) beginOf(w stretch.Work, isShort bool) sim.Time {
	cl := p.first.Cluster()
	for i, e := range cl.Config.Events {
		if cl.Timeline.StartTimes[i] != sim.Never && !e.MovesSlots() && e.Do != fault.DoAddNode {
			return cl.Span.To
		}
	}
	if isShort && w.Subject().Kind == result.EventRef {
		return cl.Span.From
	}
	return max(w.Begin(), cl.Span.From, p.first.LastRise())
}

// specFor returns the run in which stretch s of w goes on for the given time.
func (p *projector) specFor(w stretch.Work, s *stretch.Stretch, length time.Duration, isShort bool) *runSpec {
	spec, begin := *p.first.spec, p.beginOf(w, isShort)
	spec.progress, spec.onAdvance = s.Start, nil
	spec.reschedule(w.Subject(), begin)
	settings := &spec.strategy.Settings
	// The time before the work dilutes a stretch. A typical one has none of it, and the others no more than the first.
	settings.Warmup += max(0, begin.Sub(max(w.Begin(), sim.Time(settings.Warmup))))
	if s.Part == result.TypicalPart {
		settings.Warmup = time.Duration(begin)
	}
	settings.Duration = time.Duration(begin) + length - settings.Warmup
	return &spec
}

// reschedule makes an event or a job begin at the given time, whatever its trigger. It does not affect copies of p.
func (p *runSpec) reschedule(work result.Ref, at sim.Time) {
	s := &p.strategy.Settings
	if work.Kind == result.EventRef {
		s.Events = slices.Clone(s.Events)
		i := slices.IndexFunc(s.Events, func(e fault.Event) bool { return e.Name == work.Name })
		s.Events[i].When = fault.When{At: at}
		return
	}
	s.Workloads, p.workloads = slices.Clone(s.Workloads), slices.Clone(p.workloads)
	i := slices.IndexFunc(s.Workloads, func(w scenario.Workload) bool { return w.Name == work.Name })
	s.Workloads[i].From = new(time.Duration(at))
	w := &p.workloads[i]
	w.Spec, w.Workload = &s.Workloads[i].Spec, w.StartingAt(time.Duration(at))
}

// read returns the reading of m, which is the run of s.
func (p *projector) read(ctx context.Context, m measured, s *stretch.Stretch) (reading, error) {
	diagnosis.Detect(m.Run, m.Strategy(), p.limits)
	m.Diagnostics = slices.DeleteFunc(m.Diagnostics, func(d result.Diagnostic) bool {
		return d.Rule == rule.MissedEvent // No stretch has all of the work.
	})
	spec := *m.spec
	spec.quantities = p.judged
	values, err := spec.values(ctx, p.seed, m.Run)
	isLast := s != nil && s.Part == result.LastPart
	latencies := map[int]*clientstats.Histogram{}
	for i := range values {
		q := p.judged[i]
		if p.isAveraged(q) && q.Metric.Info().Quantile > 0 {
			latencies[i] = m.Latencies(q)
		}
		how := q.Metric.Info().OverStretches
		isAboutEnd := how == metric.Final || how == metric.Summed && q.WorstCase
		switch extent := p.first.Extent(q); {
		case extent == collect.Ended:
			if s != nil {
				values[i] = math.NaN()
			}
		case how == metric.Sustained && isUnusual(s):
			values[i] = math.NaN()
		case !isLast && (extent == collect.BeginsLater || isAboutEnd):
			values[i] = math.NaN()
		}
	}
	return reading{Stretch: s, values: values, latencies: latencies, cpu: m.BusiestCPU(),
		length: spec.strategy.Settings.Duration}, err
}

// misses returns the number of limits on judged quantity i that the given value exceeds.
func (p *projector) misses(i int, value float64) (n int) {
	for _, c := range p.limitsOn(p.judged[i]) {
		if value != unknowable && c.IsExceededBy(value) {
			n++
		}
	}
	return n
}

// missed returns the indexes of the judged quantities in which r misses a limit.
func (p *projector) missed(r reading) (all []int) {
	for i, q := range p.judged {
		if !q.WorstCase && !q.Settled && p.misses(i, r.values[i]) > 0 {
			all = append(all, i)
		}
	}
	return all
}

// hasNewMiss reports whether r misses a limit that the reported run does not.
func (p *projector) hasNewMiss(r reading) bool {
	return slices.ContainsFunc(p.missed(r), func(i int) bool { return p.misses(i, p.worst.values[i]) == 0 })
}

// keep adds r, the reading of m.
func (p *projector) keep(m measured, r reading, isShort bool) {
	p.readings = append(p.readings, r)
	if !isShort && p.hasNewMiss(r) && len(p.missed(r)) >= len(p.missed(p.worst)) {
		p.shown, p.worst = m, r
	}
	if r.Part == result.LastPart {
		end := ending{r.Of, m.Strategy(), m.spec.comparedValues(m.Run, nil)}
		end.Diagnostics = m.Diagnostics
		_, end.CPUAfterMigration = m.FinalCPU()
		p.endings = append(p.endings, end)
		for i, e := range m.Cluster().Config.Events {
			if m.WhyIncomplete(i) == "" {
				p.reached = append(p.reached, e.Name)
			}
		}
		p.doubts = append(p.doubts, slices.DeleteFunc(p.detect(m), func(f doubt.Finding) bool {
			// The first run says whether the work itself is in doubt.
			return slices.ContainsFunc(p.works, func(w stretch.Work) bool { return w.Subject() == f.Subject })
		})...)
	}
}

func (p *projector) detect(m measured) []doubt.Finding {
	evidence := &doubt.Evidence{Settings: &m.spec.strategy.Settings, Run: m.Run, Outcome: m.Strategy()}
	return doubt.Detect(evidence, p.limits)
}
