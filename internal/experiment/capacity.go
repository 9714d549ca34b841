package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/internal/diagnosis"
	"hotslot/internal/measurement"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/workloads"
)

// A Question configures a capacity search. By default the search varies the load. If
// Vary is set, it keeps the load fixed and looks for the smallest sufficient value of
// that setting.
type Question struct {
	Options
	Load  float64 // with Vary, the load as a multiple of the scenario's
	Vary  string  // path of an integer setting, such as "cluster.primaries"
	From  int     // smallest value to try
	To    int     // largest value to try
	Lose  string  // optional nodes to kill before measuring, such as "busiest primary"
	Shard Shard   // selects the strategies to search
	// Read reloads the scenario with a single strategy and additional overrides, such as
	// "cluster.primaries=3". It is required if Vary or Lose is set.
	Read func(strategy string, set ...string) (*scenario.Scenario, error)
}

const (
	precision  = 0.01      // relative precision of the search
	shorter    = 4         // short trials are this many times shorter than full ones
	enough     = 5e5       // operations that suffice to tell a sustainable load from one 1% higher
	fewest     = 1000      // runs at low load are lengthened toward this many operations
	trialsMost = 40        // per strategy, for short and full trials each
	keysMost   = 5_000_000 // larger key sets are sampled, because every run has to store them
	// electionMost bounds the duration of an election that succeeds on the first attempt,
	// including the delay before it.
	electionMost = 2 * time.Second
)

// ErrUnlimited is returned for a closed-loop scenario without limits, which no load can
// fail.
var ErrUnlimited = errors.New("nothing limits the load: its workers wait for replies, so there is no overload. " +
	"Set a limit, such as --slo 'p99 < 5ms'")

// ErrNoOperations reports that a run had nothing to measure.
var ErrNoOperations = errors.New("no operations fall within the measured time. Increase the duration or the rate")

// Capacity finds the highest load at which each strategy meets its limits.
//
// Every load uses the same operations and random numbers, with arrivals closer together
// or further apart. Short trials locate the limit, and full runs with all seeds confirm
// it. If ctx is canceled, Capacity returns what it has found so far, marked as partial,
// along with the context's error.
//
// If q.Lose is set, a second search starts from the result of the first. It kills those
// nodes and requires the limits to hold after the failover, for which it allows two
// node timeouts and an election. Capacity after a loss is never reported as higher than
// capacity without it.
func Capacity(ctx context.Context, s *scenario.Scenario, q Question) (*result.Capacity, error) {
	s.Settle()
	t := &trials{scenario: s, options: q.Options, cache: workloads.NewCache()}
	out := &result.Capacity{Schema: result.CapacitySchema, Model: modelOf(&s.Strategies[s.Baseline()].Settings),
		Scenario: scenarioOf(s),
		Load:     q.Load, Vary: q.Vary, From: q.From, To: q.To, Lost: q.Lose}
	var all []*search
	for i, strategy := range s.Strategies {
		one := &search{strategy: strategy, axis: factors(precision), question: &q, begin: []float64{1}}
		if q.Vary != "" {
			one.axis, one.begin = values(q.From, q.To), []float64{-float64(q.To)}
		}
		one.limits = limitsOf(s, &strategy)
		if !slices.ContainsFunc(one.limits, func(l scenario.Threshold) bool { return l.Expr != fits.Expr || q.Vary != "" }) {
			return nil, ErrUnlimited
		}
		first, err := one.check()
		if err != nil {
			return nil, err
		}
		for _, w := range first.strategy.Settings.Workloads {
			out.Sampled = out.Sampled || w.Sample > 0
		}
		for _, l := range one.limits {
			if !slices.Contains(out.Keep, l.Expr) {
				out.Keep = append(out.Keep, l.Expr)
			}
		}
		if q.Shard.Has(i) {
			all = append(all, one)
		}
	}
	err := searchAll(ctx, t, all)
	for _, one := range all {
		if err == nil && one.idle() {
			return nil, fmt.Errorf("strategy %s: %w", one.strategy.Name, ErrNoOperations)
		}
	}
	if q.Lose != "" {
		var losing []*search
		for i, one := range all {
			if after := one.afterLoss(); after != nil {
				all[i], losing = after, append(losing, after)
			}
		}
		if err == nil {
			err = searchAll(ctx, t, losing)
		}
	}
	if err == nil {
		err = drawCurves(ctx, t, all)
	}
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	_, out.Currency = s.Prices.PerMonth(0, 0)
	out.Partial, out.Runs = err != nil, t.runs
	for _, one := range all {
		out.Strategies = append(out.Strategies, one.answer())
	}
	return out, err
}

// The implicit limits for an open-loop load: queues must not grow, and operations must
// not fail.
var (
	keepsUp = scenario.Threshold{Expr: "overloaded == 0", Quantity: measurement.Quantity{Metric: "overloaded"}, Op: "=="}
	succeed = scenario.Threshold{Expr: "errors.rate < 0.1%", Quantity: measurement.Quantity{Metric: "errors.rate"},
		Op: "<", Low: 0.001}
)

// fits is the implicit limit for nodes that cannot evict keys.
var fits = scenario.Threshold{Expr: "memory.needed <= 100%", Quantity: measurement.Quantity{Metric: "memory.needed"},
	Op: "<=", Low: 1}

// limitsOf returns a strategy's limits: those in the scenario, and the implicit ones
// that apply.
func limitsOf(s *scenario.Scenario, strategy *scenario.Strategy) (limits []scenario.Threshold) {
	if n := &strategy.Settings.Node; n.Maxmemory > 0 && n.MaxmemoryPolicy == "noeviction" {
		limits = append(limits, fits)
	}
	for _, l := range s.Limits {
		if l.Strategy == strategy.Name {
			limits = append(limits, l)
		}
	}
	if !slices.ContainsFunc(strategy.Settings.Workloads, func(w scenario.Workload) bool { return w.Workers == 0 }) {
		return limits
	}
	for _, least := range []scenario.Threshold{succeed, keepsUp} {
		if !slices.ContainsFunc(limits, func(l scenario.Threshold) bool {
			return l.Quantity.Metric == least.Quantity.Metric
		}) {
			limits = append(limits, least)
		}
	}
	return limits
}

// searchAll advances all searches together so that their trials run in parallel. It
// runs the short trials first and then the full ones.
func searchAll(ctx context.Context, t *trials, all []*search) error {
	for _, whole := range []bool{false, true} {
		for {
			var round []trial
			var of []*search
			var at []float64
			for _, s := range all {
				for _, position := range s.next(whole) {
					one, err := s.trial(position, whole)
					if err != nil {
						return err
					}
					round, of, at = append(round, one), append(of, s), append(at, position)
				}
			}
			if round == nil {
				break
			}
			seeds := 1
			if whole {
				seeds = t.scenario.Seeds
			}
			outcomes, err := t.run(ctx, round, seeds)
			if err != nil {
				return err
			}
			for i, o := range outcomes {
				of[i].learn(at[i], o, whole)
			}
		}
	}
	return nil
}

// A search finds one strategy's highest load or smallest sufficient setting.
type search struct {
	axis
	question *Question
	strategy scenario.Strategy
	limits   []scenario.Threshold
	begin    []float64          // positions to try first
	short    []point            // results of short trials
	whole    []point            // results of full trials
	outcomes []outcome          // parallel to whole
	curve    []result.LoadPoint // latency by load
	before   *search            // for a search after a node loss, the search without the loss
}

// check builds the trials at the start and at the end of the axis, and returns the
// first. An invalid range or loss is thus reported before any time is spent.
func (s *search) check() (trial, error) {
	last := *s
	if s.question.Lose != "" {
		last.before = s
	}
	if _, err := last.trial(s.most, true); err != nil {
		return trial{}, err
	}
	return last.trial(s.begin[0], true)
}

// telling returns the points that bound the answer. When a setting is varied, a large
// value may fail although a smaller one passes; such points are dropped.
func (s *search) telling(known []point) []point {
	if s.question.Vary == "" {
		return known
	}
	return fromSmallest(known)
}

// afterLoss returns the search with a node loss, which starts at the highest load that
// passed without the loss. It returns nil if no load passed.
func (s *search) afterLoss() *search {
	low, _ := edge(s.telling(s.whole), holding[0])
	if low == nil {
		return nil
	}
	after := &search{axis: s.axis, question: s.question, strategy: s.strategy, limits: s.limits, begin: []float64{low.at},
		before: s}
	after.most = low.at
	return after
}

// loss returns the overrides that kill the nodes one second after the warm-up, and that
// extend the warm-up until the failover is complete.
func (s *search) loss() []string {
	settings := s.strategy.Settings.Longest()
	if !s.before.timed() {
		setLength(&settings, 1, true)
	}
	at := settings.Warmup + time.Second
	return []string{quote.TOMLf("event.worst-minute={ at = %q, do = \"kill\", node = %q }", at, s.question.Lose),
		fmt.Sprint("warmup=", at+2*settings.Cluster.NodeTimeout+electionMost), fmt.Sprint("duration=", settings.Duration)}
}

// next returns the positions to try next, or nil if this phase of the search is done.
func (s *search) next(whole bool) []float64 {
	known, stride := s.short, 2
	if whole {
		known, stride = s.whole, -2
	}
	switch {
	case !whole && s.timed():
		return nil
	case known != nil && s.question.Vary != "":
		return s.nextValues(known, stride)
	case len(known) >= trialsMost:
		return nil
	case known != nil:
		return s.axis.next(known, stride)
	case s.short == nil:
		return s.begin
	}
	low, high := edge(s.telling(s.short), holding[0])
	var ends []float64
	for _, end := range []*point{low, high} {
		if end != nil {
			ends = append(ends, end.at)
		}
	}
	return ends
}

// nextValues is next for a varied setting. It bisects, and then checks values that
// bisection may have wrongly skipped. A value that failed a short trial is not checked
// again.
func (s *search) nextValues(known []point, stride int) []float64 {
	left := fromSmallest(known)
	if next := s.axis.next(left, stride+len(known)-len(left)); next != nil {
		return next
	}
	for _, p := range s.short {
		if p.verdict == result.Fail && !slices.ContainsFunc(known, func(q point) bool { return q.at == p.at }) {
			left = append(left, p)
		}
	}
	if at, is := s.overlooked(left); is {
		return []float64{at}
	}
	return nil
}

// timed reports whether the scenario depends on absolute times, in which case changing
// the length of a run would change its meaning.
func (s *search) timed() bool {
	settings := &s.strategy.Settings
	return s.before != nil || len(settings.Events) > 0 ||
		slices.ContainsFunc(settings.Workloads, func(w scenario.Workload) bool {
			return w.Steps != nil || w.Ramp != nil || w.OnOff != nil || !w.Every.IsZero() || w.Recording != nil
		}) ||
		slices.ContainsFunc(s.limits, func(l scenario.Threshold) bool {
			return l.Quantity.Window != (measurement.Window{})
		})
}

// trial returns the trial for a position on the axis.
func (s *search) trial(at float64, whole bool) (trial, error) {
	strategy, factor := s.strategy, at
	var set []string
	if s.question.Vary != "" {
		set, factor = append(set, fmt.Sprintf("%s=%d", s.question.Vary, int(-at))), s.question.Load
	}
	if s.before != nil {
		set = append(set, s.loss()...)
	}
	if set != nil {
		changed, err := s.question.Read(strategy.Name, set...)
		if err != nil {
			return trial{}, err
		}
		strategy = changed.Strategies[0]
	}
	strategy.Settings = strategy.Settings.Times(factor)
	strategy.Settings.SampleAbove(keysMost)
	if !s.timed() {
		setLength(&strategy.Settings, factor, whole)
	}
	return trial{strategy, s.limits}, nil
}

// setLength shortens a run that has more operations than the search needs. At low load
// it lengthens the run instead, because with only a handful of operations, any limit
// would pass or fail at random.
func setLength(s *scenario.Settings, factor float64, whole bool) {
	rate := 0.0
	for _, w := range s.Workloads {
		rate += w.Rate
	}
	share := 1.0
	if operations := float64(rate * s.Duration.Seconds()); operations > enough {
		share = enough / operations
	} else if operations > 0 {
		share = max(1, min(fewest/operations, 1/factor))
	}
	if !whole {
		share /= shorter
	}
	s.Duration = time.Duration(float64(s.Duration) * share)
	s.Warmup = time.Duration(float64(s.Warmup) * share)
}

// idle reports whether the answer would rest on runs without operations.
func (s *search) idle() bool {
	if low, _ := edge(s.telling(s.whole), holding[0]); low != nil {
		return s.outcomes[slices.Index(s.whole, *low)].idle() && len(s.strategy.Settings.Workloads) > 0
	}
	return len(s.outcomes) > 0 && !slices.ContainsFunc(s.outcomes, func(o outcome) bool { return !o.idle() })
}

// learn records the outcome of a trial.
func (s *search) learn(at float64, o outcome, whole bool) {
	if o.idle() && at >= 1 { // too little load to judge, so look higher
		o.verdict = result.Pass
	}
	p := point{at: at, verdict: o.verdict}
	if o.strategy != nil {
		use := busiestUse(o.strategy)
		if o.verdict == result.Fail && use >= 1 { // utilization is capped at 100%, so estimate the overload from throughput
			use = o.strategy.Offered / max(1, o.strategy.Throughput.Mean)
		}
		switch {
		case s.question.Vary != "" && o.broken == fits.Expr:
			p.guess = at * o.strategy.Cost.MemoryNeeded
		case o.atAnyLoad():
			p.guess = s.least
		case s.question.Vary != "":
			p.guess = at * use
		default:
			p.guess = at / max(use, 1e-6)
		}
		p.spread = o.spread()
	}
	if !whole {
		s.short = append(s.short, p)
		if settled := at == s.least && o.hopeless(); !settled {
			return
		}
	}
	s.whole, s.outcomes = append(s.whole, p), append(s.outcomes, o)
	s.draw(at, o)
}

// draw adds a point to the latency curve.
func (s *search) draw(at float64, o outcome) {
	if o.strategy == nil {
		return
	}
	p := result.LoadPoint{Factor: at, Offered: o.strategy.Offered, Rate: o.strategy.Throughput.Mean,
		P99: result.Number(o.strategy.Latency.P99.Mean), UtilizationMax: busiestUse(o.strategy), Verdict: o.verdict}
	if s.question.Vary != "" {
		p.Factor, p.Value = s.question.Load, int(-at)
	}
	s.curve = append(s.curve, p)
}

// curveLoads returns the extra loads that give the latency curve its shape. They
// are densest just below the capacity, where the knee usually is. If a limit
// breaks well before saturation, they also extend to the knee beyond it.
func (s *search) curveLoads() []float64 {
	low, _ := edge(s.whole, holding[0])
	if low == nil {
		return nil
	}
	var loads []float64
	for _, share := range []float64{0.25, 0.5, 0.75, 0.85, 0.92, 0.97} {
		loads = append(loads, short(low.at*share))
	}
	if saturation := low.guess; saturation > 1.1*low.at && saturation <= min(4*low.at, s.most) {
		for _, share := range []float64{0.5, 0.8, 1} {
			loads = append(loads, short(low.at+float64(share*(saturation-low.at))))
		}
	}
	return slices.DeleteFunc(loads, func(load float64) bool {
		return slices.ContainsFunc(s.curve, func(p result.LoadPoint) bool { return p.Factor == load })
	})
}

// curveValues is like curveLoads for a search that varies a setting. It returns
// positions around the smallest sufficient value, or below the largest value
// allowed if none is sufficient.
func (s *search) curveValues() []float64 {
	center := float64(s.question.To)
	if low, _ := edge(s.telling(s.whole), holding[0]); low != nil {
		center = -low.at
	}
	var positions []float64
	for _, share := range []float64{0.5, 0.75, 1.25, 1.5, 2} {
		value := min(max(int(math.Round(center*share)), s.question.From), s.question.To)
		known := slices.ContainsFunc(s.curve, func(p result.LoadPoint) bool { return p.Value == value })
		if !known && !slices.Contains(positions, -float64(value)) {
			positions = append(positions, -float64(value))
		}
	}
	return positions
}

// drawCurves completes each latency curve with one short run per extra point.
// These runs do not affect the capacity that the search found.
func drawCurves(ctx context.Context, t *trials, all []*search) error {
	var lower []trial
	var of []*search
	var at []float64
	for _, s := range all {
		positions := s.curveLoads
		if s.question.Vary != "" {
			positions = s.curveValues
		}
		for _, position := range positions() {
			// A value that the scenario rejects only leaves a gap in the curve.
			if one, err := s.trial(position, false); err == nil {
				lower, of, at = append(lower, one), append(of, s), append(at, position)
			}
		}
	}
	if lower == nil {
		return nil
	}
	outcomes, err := t.run(ctx, lower, 1)
	for i, o := range outcomes {
		of[i].draw(at[i], o)
	}
	return err
}

// busiest returns the node with the highest main thread utilization.
func busiest(s *result.Strategy) result.Node {
	return slices.MaxFunc(s.Nodes, func(a, b result.Node) int { return cmp.Compare(a.Utilization, b.Utilization) })
}

// busiestUse returns the utilization of the busiest resource.
func busiestUse(s *result.Strategy) float64 {
	use := max(s.Client.Utilization, s.Proxy.UtilizationMax)
	for _, n := range s.Nodes {
		use = max(use, n.Utilization, n.NIC, n.Cores)
	}
	return use
}

// answer summarizes the full trials.
func (s *search) answer() result.Carried {
	if b := s.before; b != nil { // a load that fails without the loss also fails with it
		if _, high := edge(b.telling(b.whole), holding[1]); high != nil {
			s.whole, s.outcomes = append(s.whole, *high), append(s.outcomes, b.outcomes[slices.Index(b.whole, *high)])
		}
	}
	c := result.Carried{Name: s.strategy.Name, Limit: result.GivesWay{Slot: -1}}
	for _, l := range s.limits {
		c.Keep = append(c.Keep, l.Expr)
		q := l.Quantity
		overallP99 := q.Metric == "p99" && len(q.Selector) == 0 && q.Window == measurement.Window{}
		if overallP99 && (c.P99Limit == 0 || l.Low < c.P99Limit) {
			c.P99Limit = l.Low
		}
	}
	unknown := result.Number(math.NaN())
	low, open := edge(s.telling(s.whole), holding[0])
	_, high := edge(s.telling(s.whole), holding[1])
	if s.question.Vary != "" { // the next smaller value explains the limit, even if its verdict is inconclusive
		high = open
	}
	c.Factor, c.Rate = [2]result.Number{0, unknown}, [2]result.Number{0, unknown}
	factor := func(p *point) result.Number {
		if s.question.Vary != "" {
			return result.Number(s.question.Load)
		}
		return result.Number(p.at)
	}
	if low != nil {
		o := s.outcomes[slices.Index(s.whole, *low)].strategy
		c.Factor[0], c.Rate[0] = factor(low), result.Number(o.Throughput.Mean)
		c.Cost = result.CarriedCost{Machines: o.Cost.Machines, PricePerMonth: o.Cost.PricePerMonth}
		c.Memory = o.Cost.MemoryNeeded
		if s.question.Vary != "" {
			c.Needs = int(-low.at)
		}
		if o.Control != nil && o.Control.Longest.Mean > 0 && s.before != nil {
			c.Outage = o.Control.Longest.Mean / 1e6
		}
	}
	if high != nil {
		o := s.outcomes[slices.Index(s.whole, *high)]
		c.Factor[1], c.Limit.Metric = factor(high), o.broken
		if o.strategy != nil {
			if s.before != nil && !o.atAnyLoad() { // the fault is not the bottleneck, because the failover is over
				diagnosis.WithoutFault(o.strategy)
			}
			b := &o.strategy.Diagnosis.Bottleneck
			c.Rate[1] = result.Number(o.strategy.Offered)
			c.Limit = result.GivesWay{Metric: o.broken, Node: b.Node, Slot: b.Slot, Key: b.Key,
				Strategy: o.strategy, Measured: o.measured}
			c.Memory = cmp.Or(c.Memory, o.strategy.Cost.MemoryNeeded)
			if b.Kind == result.BySlot {
				c.Limit.Keys = b.Keys
			}
			if b.Kind == "" {
				c.Limit.Node = busiest(o.strategy).ID
			}
			c.Cost.Machines = cmp.Or(c.Cost.Machines, o.strategy.Cost.Machines)
			c.Cost.PricePerMonth = cmp.Or(c.Cost.PricePerMonth, o.strategy.Cost.PricePerMonth)
		}
	}
	c.Curve = s.curve
	slices.SortFunc(c.Curve, func(a, b result.LoadPoint) int {
		return cmp.Or(cmp.Compare(a.Factor, b.Factor), cmp.Compare(a.Value, b.Value))
	})
	return c
}
