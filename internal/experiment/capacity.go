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

// A Question asks how much load the strategies of a scenario carry, or what it takes to carry a load.
type Question struct {
	Options
	Load  float64 // with Vary: times the scenario's offered load
	Vary  string  // path of a setting; "": the load is varied
	From  int     // least value of that setting
	To    int     // greatest value
	Lose  string  // place whose nodes die, such as "busiest primary"; "": none do
	Shard Shard   // answers for its share of the strategies; the zero value: for all
	// Read returns the scenario with one strategy and further settings, such as cluster.primaries=3.
	Read func(strategy string, set ...string) (*scenario.Scenario, error)
}

const (
	precision  = 0.01      // of the highest load
	shorter    = 4         // times shorter are the first trials
	enough     = 5e5       // operations tell a load that is carried from one that is 1% above
	fewest     = 1000      // operations that a run keeps, however low its load is
	trialsMost = 40        // loads of a strategy at one length
	keysMost   = 5_000_000 // of a workload; of more, a sample is simulated, since each run stores them anew
	// electionMost is how long an election takes that is won at the first try, with the delay before it.
	electionMost = 2 * time.Second
)

// ErrUnlimited is returned if a scenario has no limit that more load breaks.
var ErrUnlimited = errors.New("nothing limits the load: its workers wait for replies, so there is no overload. " +
	"Set a limit, such as --slo 'p99 < 5ms'")

// ErrNoOperations reports that a run had nothing to measure.
var ErrNoOperations = errors.New("no operations fall within the measured time. Increase the duration or the rate")

// Capacity finds the highest load that each strategy carries. All loads are the same operations with the same random
// numbers, closer together. Short trials find out where to look; the answer comes from whole runs with all seeds. If
// the context is done before the end, it returns what is known by then, marked as partial, and the context's error.
//
// With Lose, a second search begins where the first ended: nodes die, and the limits must hold again after a failover,
// which takes up to two node timeouts and an election. No strategy carries more then than without a loss.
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
	if err == nil && q.Vary == "" {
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

// The limits of an open load, which must be served: queues do not grow, and operations do not fail.
var (
	keepsUp = scenario.Threshold{Expr: "overloaded == 0", Quantity: measurement.Quantity{Metric: "overloaded"}, Op: "=="}
	succeed = scenario.Threshold{Expr: "errors.rate < 0.1%", Quantity: measurement.Quantity{Metric: "errors.rate"},
		Op: "<", Low: 0.001}
)

// fits is the limit of nodes that may not evict keys.
var fits = scenario.Threshold{Expr: "memory.needed <= 100%", Quantity: measurement.Quantity{Metric: "memory.needed"},
	Op: "<=", Low: 1}

// limitsOf returns the limits of a strategy: that its keys fit, those of the scenario, and that an open load is served.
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

// searchAll searches for all strategies side by side: first in short trials, then in whole runs.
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

// A search finds the highest load, or the least value of a setting, for one strategy.
type search struct {
	axis
	question *Question
	strategy scenario.Strategy
	limits   []scenario.Threshold
	begin    []float64
	short    []point // known from short trials
	whole    []point // known from whole runs
	outcomes []outcome
	curve    []result.LoadPoint // latency by load
	before   *search            // the same without a loss; nil: this is it
}

// check returns the first trial, or why the scenario cannot have the range or the loss. So no search ends halfway.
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

// telling returns the points that tell where the limit is. A value may fail although a smaller one holds.
func (s *search) telling(known []point) []point {
	if s.question.Vary == "" {
		return known
	}
	return fromSmallest(known)
}

// afterLoss returns the search with nodes that die, from the highest load without that down; nil if there is none.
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

// loss returns the settings by which nodes die a second after the warm-up. What is measured begins after the failover.
func (s *search) loss() []string {
	settings := s.strategy.Settings.Longest()
	if !s.before.timed() {
		setLength(&settings, 1, true)
	}
	at := settings.Warmup + time.Second
	return []string{quote.TOMLf("event.worst-minute={ at = %q, do = \"kill\", node = %q }", at, s.question.Lose),
		fmt.Sprint("warmup=", at+2*settings.Cluster.NodeTimeout+electionMost), fmt.Sprint("duration=", settings.Duration)}
}

// next returns the positions of the next trials; nothing if there is no more to find out.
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

// nextValues returns the positions of the next values: by bisection, then those that it has overlooked. Of these, a
// value that has failed in a short trial gets no whole run.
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

// timed reports whether a shorter run would be another one: something happens at an instant.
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

// trial returns the strategy at a position.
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

// setLength ends a run when it has told enough. At a small factor of the load it lasts longer: a handful of operations
// would keep or break any limit at random.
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

// learn notes what came of a trial.
func (s *search) learn(at float64, o outcome, whole bool) {
	if o.idle() && at >= 1 { // too little load to judge, so look higher
		o.verdict = result.Pass
	}
	p := point{at: at, verdict: o.verdict}
	if o.strategy != nil {
		use := busiestUse(o.strategy)
		if o.verdict == result.Fail && use >= 1 { // the hot node serves what it can, the others all that comes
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

// draw adds a point to the curve of latency by load.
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

// drawCurves completes each latency curve with one short run per extra load.
// These runs do not affect the capacity that the search found.
func drawCurves(ctx context.Context, t *trials, all []*search) error {
	var lower []trial
	var of []*search
	var at []float64
	for _, s := range all {
		for _, load := range s.curveLoads() {
			one, err := s.trial(load, false)
			if err != nil {
				return err
			}
			lower, of, at = append(lower, one), append(of, s), append(at, load)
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

// busiest returns the node whose main thread is in use most.
func busiest(s *result.Strategy) result.Node {
	return slices.MaxFunc(s.Nodes, func(a, b result.Node) int { return cmp.Compare(a.Utilization, b.Utilization) })
}

// busiestUse returns how much of the time the busiest resource is in use.
func busiestUse(s *result.Strategy) float64 {
	use := max(s.Client.Utilization, s.Proxy.UtilizationMax)
	for _, n := range s.Nodes {
		use = max(use, n.Utilization, n.NIC, n.Cores)
	}
	return use
}

// answer sums up what the whole runs have shown.
func (s *search) answer() result.Carried {
	if b := s.before; b != nil { // more than without a loss is not carried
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
	if s.question.Vary != "" { // the next value tells why no smaller one is enough, even if seeds disagree about it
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
			if s.before != nil && !o.atAnyLoad() { // the failover was over by then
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
