package result

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Validate checks that r could have been produced by a run: indexes are in range,
// enumerated values are known, lists that belong together have matching lengths,
// and the main metrics are in range. Reports rely on this. The error names the
// first invalid value by its JSON path.
func (r *Result) Validate() error { return validateTree(reflect.ValueOf(r)) }

// A validator checks its own fields. It need not check the values nested in them.
type validator interface{ validate() error }

// A pathError is a validation error with the JSON path of the invalid value.
type pathError struct {
	path string
	err  error
}

func (e *pathError) Error() string { return strings.TrimPrefix(e.path, ".") + ": " + e.err.Error() }

// within prepends a step, such as ".name" or "[3]", to the path of err.
func within(step string, err error) error {
	if inner, ok := err.(*pathError); ok {
		return &pathError{step + inner.path, inner.err}
	}
	return &pathError{step, err}
}

// validateTree validates every value nested in v, and then v itself.
func validateTree(v reflect.Value) error {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() {
			return nil
		}
		return validateTree(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			if err := validateTree(v.Index(i)); err != nil {
				return within(fmt.Sprintf("[%d]", i), err)
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if !v.Field(i).CanInterface() { // unexported
				continue
			}
			if err := validateTree(v.Field(i)); err != nil {
				key, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
				return within("."+key, err)
			}
		}
	}
	if self, ok := v.Addr().Interface().(validator); ok {
		return self.validate()
	}
	return nil
}

// require returns an error with the given message unless ok is true.
func require(ok bool, message string) error {
	if ok {
		return nil
	}
	return errors.New(message)
}

// maxMagnitude bounds rates, counts and times. It is far above anything that a run
// produces, and low enough that arithmetic on these values cannot overflow.
const maxMagnitude = 1e18

// inRange checks that values are neither negative nor absurdly large. NaN passes.
func inRange[T ~int | ~int64 | ~float64](name string, values ...T) error {
	for _, v := range values {
		if v < 0 || float64(v) > maxMagnitude {
			return fmt.Errorf("%s is out of range: %v", name, v)
		}
	}
	return nil
}

func oneOf[T ~string](value T, known ...T) error {
	if !slices.Contains(known, value) {
		return fmt.Errorf("unknown value %q", string(value))
	}
	return nil
}

func (r *Result) validate() error {
	err := cmp.Or(
		require(len(r.Strategies) > 0, "there are no strategies"),
		require(r.Baseline >= 0 && r.Baseline < len(r.Strategies), "baseline is not the index of a strategy"),
		require(len(r.Seeds) == r.SeedsRequested || r.Partial && len(r.Seeds) < r.SeedsRequested,
			"seeds does not match seeds_requested"),
		inRange("duration_s or warmup_s", r.Duration, r.Warmup),
	)
	names := map[string]bool{}
	for i := range r.Strategies {
		s := &r.Strategies[i]
		switch {
		case err != nil:
		case names[s.Name]:
			err = fmt.Errorf("two strategies are named %q", s.Name)
		case s.Seeds != len(r.Seeds) || len(s.Runs) != len(r.Seeds):
			err = fmt.Errorf("strategy %q does not have one run for each seed", s.Name)
		}
		names[s.Name] = true
	}
	for i, t := range r.Assertions {
		if err == nil && !names[t.Strategy] {
			err = fmt.Errorf("assertions[%d] names the unknown strategy %q", i, t.Strategy)
		}
	}
	return err
}

func (s *Strategy) validate() error {
	if slices.ContainsFunc(s.SLO.Thresholds, func(t Threshold) bool { return t.Strategy != s.Name }) {
		return errors.New("slo has a threshold of another strategy")
	}
	for _, n := range s.Nodes {
		if len(n.CPU) != len(s.Series.Throughput) {
			return fmt.Errorf("the cpu list of node %q and the series differ in length", n.ID)
		}
	}
	return cmp.Or(
		require(s.Name != "", "name is empty"),
		require(s.Seeds > 0 || len(s.Timeline) == 0, "there is a timeline but no run"),
		require(s.Playback == nil || len(s.Playback.CPU) == len(s.Nodes), "playback.cpu and nodes differ in length"),
		inRange("throughput or offered_load", s.Throughput.Mean, s.Offered),
		inRange("members", s.Members),
	)
}

func (m *Mean) validate() error {
	// Comparisons with NaN are false, so unknown values pass.
	return cmp.Or(inRange("n", m.N), require(!(m.Mean < m.Low || m.Mean > m.High), "the mean is outside ci95"))
}

func (t *Threshold) validate() error {
	m := t.Mean()
	return cmp.Or(m.validate(), require(t.Expr != "", "expr is empty"), require(t.Verdict != "", "verdict is empty"),
		require(t.Quantity.Metric.String() != "", "quantity.metric is empty"))
}

func (l *Latency) validate() error {
	return inRange("a latency", l.Mean, l.P50, l.P90, l.P95, l.P99.Mean, l.P999, l.P9999, l.Max)
}

func (p *CurvePoint) validate() error {
	return cmp.Or(require(p.Quantile >= 0 && p.Quantile < 1, "quantile is out of range"), inRange("us", p.Micros))
}

func (e *Errors) validate() error { return require(e.Rate >= 0 && e.Rate <= 1, "rate is out of range") }

func (n *Node) validate() error {
	return cmp.Or(inRange("utilization", n.Utilization), inRange("cpu", n.CPU...))
}

func (f *SeedMetrics) validate() error {
	return inRange("a metric", slices.Sorted(maps.Values(f.Values))...)
}

func (s *Series) validate() error {
	n := len(s.Throughput)
	for _, values := range [][]float64{s.Throughput, s.P99, s.Errors, s.Moved, s.Ask, s.TryAgain} {
		err := cmp.Or(require(len(values) == n, "the lists differ in length"), inRange("a value", values...))
		if err != nil {
			return err
		}
	}
	return cmp.Or(
		require(len(s.Offered) == 0 || len(s.Offered) == n, "the lists differ in length"),
		inRange("a value", s.Offered...),
		require(n == 0 || s.Bucket >= 1e-9 && s.Bucket <= maxMagnitude, "bucket_s is out of range"),
		require(s.FirstMeasured >= 0 && s.FirstMeasured <= n, "first_measured_bucket is not the index of a bucket"),
	)
}

func (o *Operation) validate() error { return require(len(o.Hops) > 0, "there are no hops") }

func (e *Event) validate() error { return inRange("t_us", e.Micros) }

func (v Verdict) validate() error { return oneOf(v, "", Pass, Fail, Inconclusive) }

func (w Misplacement) validate() error { return oneOf(w, Duplicated, Stranded, Missing) }

func (k CaveatKind) validate() error {
	return oneOf(k, SideEffect, Conditional, BriefFault, DataRisk, LastResort, BreaksPurpose, FailedRetest)
}

func (k TradeOffKind) validate() error {
	return oneOf(k, Machines, Nodes, Proxies, IOThreads, ClientProcesses, CommandsPerOperation, CommandsPerRead,
		CommandsPerWrite, StoredKeys, Memory, LocalCache, Invalidations, DatabaseReads, EvictedKeys, StaleReads,
		LostDurability, BufferedWrites, CrossSlotErrors, WritesLost, FewerReplicas, MoreHardware, RenamedKeys,
		SplitKeys, DroppedTag, OtherVersion, RepeatedIncrements, LessData, MoreMisses, LessHardware,
		LessWork, WorkloadOff, RefusedWork, FailingWork, DroppedJobs, LostMessages, OtherLoad, EventOff,
		EventChanged, WindowChanged, OtherPurpose, OtherAssumption, RateLimited)
}
