package capacity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/collect"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/internal/threshold"
	"hotslot/result"
	"hotslot/sim"
)

// This file confirms an answer with plain runs. Each one is written as a strategy of an ordinary
// scenario, which is then loaded and run exactly as simulate run would. Nothing here can set
// what a scenario file cannot.

// DefaultOperations is the default size of an [Allowance]. It takes three to five minutes on two cores.
const DefaultOperations = 120e6

// An Allowance limits the operations in plain runs. Their number is computed from the settings before
// a run starts, so what fits depends neither on the machine nor on timing. A nil Allowance has no limit.
//
// An Allowance must be used by one goroutine at a time; see [Allowance.Share].
type Allowance struct {
	// OnRun, if not nil, is called before each plain run, possibly from several goroutines at once. The
	// name is empty for a run of the healthy cluster.
	OnRun func(name string, load, operations float64)

	left float64
	paid map[string]bool // by plainTrial.key
}

// NewAllowance returns an Allowance of the given number of operations.
func NewAllowance(operations float64) *Allowance {
	return &Allowance{left: operations, paid: map[string]bool{}}
}

// errUnaffordable reports that plain runs do not fit in their Allowance.
var errUnaffordable = errors.New("too many operations")

// covers reports whether a has enough left for all of the runs.
func (a *Allowance) covers(runs ...plainTrial) bool {
	if a == nil {
		return true
	}
	total := 0.0
	for _, run := range runs {
		if !a.paid[run.key()] {
			total += run.operations
		}
	}
	return total <= a.left
}

// pay deducts a run from a, unless that has already been done.
func (a *Allowance) pay(run plainTrial) {
	if a == nil || a.paid[run.key()] {
		return
	}
	a.paid[run.key()] = true
	a.left -= run.operations
	if a.OnRun != nil {
		a.OnRun(run.Name, run.load, run.operations)
	}
}

// Share runs the tasks concurrently, each with an equal part of a, and takes back what they leave.
// It returns the first error in their order.
func (a *Allowance) Share(tasks ...func(*Allowance) error) error {
	var funded []func() error
	for i, task := range tasks {
		part := a.Take(1 / float64(len(tasks)-i))
		defer a.Return(part)
		funded = append(funded, func() error { return task(part) })
	}
	return InParallel(funded...)
}

// Take removes a share of what is left of a, from 0 to 1, and returns it as a new Allowance.
func (a *Allowance) Take(share float64) *Allowance {
	if a == nil {
		return nil
	}
	part := &Allowance{OnRun: a.OnRun, left: float64(share * a.left), paid: maps.Clone(a.paid)}
	a.left -= part.left
	return part
}

// Return gives back what is left of a part from [Allowance.Take].
func (a *Allowance) Return(part *Allowance) {
	if a != nil {
		a.left += part.left
		maps.Copy(a.paid, part.paid)
	}
}

// A plainTrial is a trial in the form of a plain run. Its thresholds are parallel to its limits.
type plainTrial struct {
	trial
	result.PlainRun
	window     result.Window // with a failure, when the limits must hold again
	operations float64       // predicted for all seeds, with one for each key of an operation
}

// key identifies the run within one scenario.
func (p *plainTrial) key() string { return fmt.Sprintf("%q %q %q", p.Base, p.Set, p.Thresholds) }

// plain returns t as a plain run with the given name and further overrides. Those must leave the
// duration, the warm-up and the load as they are in t.
func (t trial) plain(name string, set ...string) plainTrial {
	s := &t.strategy.Settings
	p := plainTrial{
		trial:    t,
		PlainRun: result.PlainRun{Name: strings.ReplaceAll(name, " ", "-"), Base: t.strategy.Name},
	}
	p.Set = slices.Concat(t.set, set)
	if t.load != 1 {
		p.Set = append(p.Set, fmt.Sprintf("load=%.10g", t.load*s.Load))
	}
	written := &t.scenario.Strategies[0].Settings
	if s.Warmup != written.Warmup || s.Duration != written.Duration {
		p.Set = append(p.Set, "warmup="+s.Warmup.String(), "duration="+s.Duration.String())
	}
	for _, e := range s.Events { // A flag may have shortened the run, but a file must not have events after its end.
		if w := &e.When; w.After == "" && w.Alert == nil && !w.Never() && w.At >= sim.Time(s.Warmup+s.Duration) {
			p.Set = append(p.Set, quote.TOMLKey("event", e.Name, "at")+"=never")
		}
	}

	const keysPerOperation = 20 // that take as long to set up as the operation takes to simulate
	keys := 0.0
	for i := range s.Workloads {
		keys += float64(s.Workloads[i].StoredKeys())
	}
	const everySeed = " in every seed"
	runs := map[result.Window]bool{{}: true}
	for _, l := range t.limits {
		if l.IsDefault && !strings.HasSuffix(l.Expr, everySeed) && t.seeds > 1 {
			l.Expr += everySeed
		}
		p.Thresholds = append(p.Thresholds, l.Expr)
		if metric, _ := collect.FindMetric(l.Quantity.Metric); !metric.IsTimeSeries() {
			runs[l.Quantity.Window] = true
		}
	}
	p.operations = (t.work() + float64(keys/keysPerOperation)) * float64(t.seeds*len(runs))
	return p
}

// lengthened returns t with a duration that shows its slow effects, as far as those fit in a run of moderate
// size. The duration is the same at every load, so that the runs of a search are comparable.
//
// A duration that the scenario states is never cut. The default one is, if a steady load makes the run large.
func (t trial) lengthened() trial {
	const calls, work, longest = 200, 2e6, 30 * time.Second
	const longestSchedule = 2 * time.Minute // covers two runs of a job that starts every minute
	if t.isTimed() {
		return t
	}
	written := t
	written.strategy.Settings.Workloads = t.unscaled
	moderate := scale(time.Second, min(work/written.workRate(1), longest.Seconds())).Truncate(time.Second)
	s := &t.strategy.Settings
	affordable := max(moderate, s.Duration)
	if _, isStated := t.scenario.Written(t.strategy.Name, "duration"); !isStated && !t.varies() && !t.hasCache() {
		s.Duration = min(s.Duration, max(judgedTime, moderate/2))
	}
	for _, effect := range written.slowEffects(calls) {
		// Part of an effect helps if it is random, but a burst or a step either happens or does not.
		d := effect.duration.Round(100 * time.Millisecond)
		if !effect.isScheduled || d <= affordable {
			s.Duration = max(s.Duration, min(d, affordable))
		} else if d <= longestSchedule && d.Seconds()*written.workRate(1) <= work {
			s.Duration = max(s.Duration, d)
		}
	}
	return t.at(Confirmed)
}

// moreRareCommands returns the overrides that make each rare command of t as frequent as an unlucky seed would,
// given that the whole load rises by the factor margin. If such a command is slow, a few more calls decide
// whether it shows in a percentile.
func (t *trial) moreRareCommands(margin float64) (set []string) {
	// The number of calls has a Poisson distribution. This allows for three standard deviations of the
	// difference between two runs.
	const deviations, most = 3 * math.Sqrt2, 2
	written := &t.scenario.Strategies[0].Settings
	for _, w := range written.Workloads {
		hasTenants := t.anyWorkload(func(other *scenario.Workload) bool { return other.PartOf == w.Name })
		_, hasRate := t.scenario.Written(t.strategy.Name, "workload."+w.Name+".rate")
		if !hasRate || hasTenants || w.Consumers > 0 {
			continue
		}
		rate := w.Rate
		if w.HasSchedule() { // It is held at its peak, which the new rate then exceeds.
			rate = written.PeakRate(&w)
		}
		raised := func(share float64) float64 {
			calls := share * rate * t.load * t.strategy.Settings.Duration.Seconds()
			return float64(share * max(1, min(1+deviations/math.Sqrt(calls), most)/margin))
		}
		total := 0.0
		for _, command := range w.Mix {
			total += raised(command.Share)
		}
		var mix []string
		for _, command := range w.Mix {
			mix = append(mix, fmt.Sprintf("%s = %.12f", quote.TOMLKey(command.Command), raised(command.Share)/total))
		}
		const rounding = 1e-9
		if total = cmp.Or(total, raised(1)); total > 1+rounding {
			path := quote.TOMLKey("workload", w.Name)
			set = append(set, fmt.Sprintf("%s.rate=%.8f/s", path, total*rate/written.LoadFactor()))
			if len(mix) > 1 {
				set = append(set, path+".mix={ "+strings.Join(mix, ", ")+" }")
			}
		}
	}
	return set
}

// withoutHeadroom returns t with only the limits that must hold under all conditions.
func (t trial) withoutHeadroom() trial {
	t.limits = limitsOf(t.scenario, &t.strategy)
	return t
}

// atPeak returns t with every step and ramp replaced by its highest rate.
func (t trial) atPeak() trial {
	if t.anyWorkload((*scenario.Workload).HasSchedule) {
		t.strategy.Settings = t.strategy.Settings.AtPeak()
		t.unscaled = scenario.Settings{Workloads: t.unscaled}.AtPeak().Workloads
		t.set = append(slices.Clone(t.set), "hold_peak=true")
	}
	return t
}

// asWritten returns t as a plain run with its steps and ramps.
func (t trial) asWritten() plainTrial { return t.lengthened().withoutHeadroom().plain("as written") }

// plainSnapshot returns t as a plain run in which every node keeps writing snapshots.
func (t trial) plainSnapshot() plainTrial {
	t = t.withoutHeadroom().atPeak()
	t.strategy.Settings.Warmup += untilForked
	return t.plain("snapshot", "node.save="+constantSnapshots)
}

// runPlain simulates p as an ordinary scenario. Its thresholds alone decide the verdict.
func (s *Searcher) runPlain(ctx context.Context, p plainTrial, a *Allowance) (*outcome, error) {
	a.pay(p)
	return s.once(p.key(), p.seeds, func() (*outcome, error) {
		derived, err := s.scenario.Derive(result.Prefixed(p.Base, []result.PlainRun{p.PlainRun})...)
		if err != nil {
			return nil, err
		}
		derived.SLO = slices.DeleteFunc(derived.SLO, func(t threshold.Threshold) bool { return t.IsDefault })
		o, _, err := s.simulate(ctx, p.trial, derived)
		if err == nil {
			o.isPlain = o.strategy != nil // A run that is too large shows nothing.
		}
		return o, err
	})
}
