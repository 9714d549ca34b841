package advice

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// An adviceCase is one request for advice. An option works if it meets the SLO and does all the work. In a search, it
// must also improve on the original. Unless the case says otherwise, some option must work.
type adviceCase struct {
	file, strategy, slo, set string

	first    string // mitigations, one of which the first three rows must include; for the fix of a real incident
	works    string // options that must work, or skip work on a stated condition; a search may add to them
	never    string // mitigations that must not work
	partial  bool   // nothing meets the SLO, so coming closer counts as working
	noFix    bool   // only those in works may work, and only with a condition
	sweeps   bool   // it needs a setting that no finding names, so a search must try all of them
	searches bool   // it needs a search, although it only names mitigations that must work
	large    bool   // the experiments and the longer run would take too long
	isQuick  bool   // it is in the quick tier
}

// findOptions is like find, but only searches. Without a budget, it does not screen the settings either.
func findOptions(a *advisor) (*result.Advice, error) {
	err := a.findProblem(baselineFirst(a.scenario)...)
	if err != nil {
		return nil, err
	}
	if a.budget > 0 {
		err = a.findOptions()
	} else {
		err = a.search.explore()
	}
	return a.report(), err
}

// load returns the scenario of c, with only its strategy if it names one.
func (c adviceCase) load(t *testing.T, read reader) *scenario.Scenario {
	t.Helper()
	var o scenario.Options
	if c.strategy != "" {
		o.Strategies = []string{c.strategy}
	}
	s, err := read(o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// check asks for advice on the scenario that read loads, and returns it.
func (c adviceCase) check(t *testing.T, read reader) *result.Advice {
	t.Helper()
	find := (*advisor).find
	if c.large {
		find = findOptions
	}
	asked := &advisor{ctx: t.Context(), lab: lab.New(lab.Options{}), scenario: c.load(t, read)}
	if c.sweeps {
		asked.budget = sweepBudget
	}
	a, err := find(asked)
	if err != nil {
		t.Fatal(err)
	}
	failf := func(format string, args ...any) {
		t.Helper()
		t.Errorf(format+"\ngot: %s", append(args, summary(a))...)
	}
	if a.Invalid != nil {
		failf("invalid mitigations: %q", a.Invalid)
	}
	var working, conditional, leading []string
	for i, m := range a.Mitigations {
		s, parts := a.Result.Strategy(m.Name), strings.Split(strings.TrimSuffix(m.Name, "-advised"), "-and-")
		helps := s.Improves && (s.SLO.IsMet() || waitsOutFault(s)) ||
			c.partial && (s.Improves || comesCloser(s, a.Result.Ordered()[0]))
		works := helps && !s.SkipsWork()
		if works {
			working = append(working, parts...)
		} else if helps && s.Caveats.Catches() != nil {
			conditional = append(conditional, parts...)
		}
		if i < 3 && (s.Improves || helps) {
			leading = append(leading, parts...)
		}
		if c.noFix && works && (s.Caveats.Catches() == nil || !includesAny(parts, c.works)) {
			failf("%s works", m.Name)
		}
	}
	if !c.noFix && working == nil {
		failf("no option works")
	}
	if c.first != "" && !includesAny(leading, c.first) {
		failf("the first three options include none of %s", c.first)
	}
	if includesAny(working, c.never) {
		failf("one of %s works", c.never)
	}
	for _, name := range strings.Fields(c.works) {
		if !slices.Contains(working, name) && !slices.Contains(conditional, name) {
			failf("%s does not work", name)
		}
	}
	return a
}

// waitsOutFault reports whether s misses only the default on P99, because under 10% of its operations wait
// for a fault to end.
func waitsOutFault(s *result.Strategy) bool {
	missed := s.SLO.With(result.Fail)
	return len(missed) == 1 && missed[0].Expr == "p99 < 1s" && s.Latency.P90 < 1e6 && s.Accounting.Fault != nil
}

// comesCloser reports whether s meets one of the thresholds that the original misses, or is clearly closer to it.
func comesCloser(s, original *result.Strategy) bool {
	return slices.ContainsFunc(original.SLO.With(result.Fail), func(was result.Threshold) bool {
		now := s.SLO.Find(was.Quantity)
		return now != nil && (now.Verdict == result.Pass || was.IsUpperBound() && 1.2*now.Value < was.Value)
	})
}

// includesAny reports whether all has one of the space-separated names.
func includesAny(all []string, names string) bool {
	return slices.ContainsFunc(strings.Fields(names), func(name string) bool { return slices.Contains(all, name) })
}

// summary describes the original strategy and each option.
func summary(a *result.Advice) string {
	var all []string
	for _, s := range a.Result.Ordered() {
		all = append(all, describeRun(s))
	}
	return strings.Join(all, "\n")
}

// A reader loads a scenario with the given options.
type reader func(scenario.Options) (*scenario.Scenario, error)

// load returns the scenario without options.
func (read reader) load(t *testing.T) *scenario.Scenario {
	t.Helper()
	s, err := read(scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// reading returns a reader for the given text.
func reading(text string) reader {
	return func(o scenario.Options) (*scenario.Scenario, error) { return scenario.Parse("f.toml", []byte(text), o) }
}

const hotCounter = `duration = "300ms"
warmup = "50ms"
node.costs.speed = 0.05
workload.views = { kind = "counter", purpose = "counter", key = "views", rate = "12k/s" }
`

// The settings of a fix build on those of its strategy, whether they come from the file, from [vary]
// or from the command line, and can be pasted into the file.
func TestSettingsCanBePasted(t *testing.T) {
	tier.Slow(t)
	for name, test := range map[string]struct {
		text     string
		set      []string
		fix, own string
	}{
		"a strategy with the mitigation's name": {hotCounter + "[strategy.today]\n[strategy.sharded-counter]\n", nil,
			"sharded-counter-advised", ""},
		"a strategy with settings": {hotCounter +
			"[strategy.today]\nworkload.views.steps = [{ at = \"1ms\", rate = \"13k/s\" }]\n", nil,
			"sharded-counter", `steps = [{ at = "1ms", rate = "13k/s" }]`},
		"a variant": {hotCounter + "[vary]\nclient.connections = [4, 8]\n", nil, "sharded-counter",
			"client.connections = 4"},
		"an override": {hotCounter, []string{"workload.views.shards=1"}, "sharded-counter", "workload.views.shards"},
	} {
		c := adviceCase{works: "sharded-counter", large: true}
		a := c.check(t, func(o scenario.Options) (*scenario.Scenario, error) {
			o.Set = test.set
			return reading(test.text)(o)
		})
		i := slices.IndexFunc(a.Mitigations, func(m result.Mitigation) bool { return m.Name == test.fix })
		if i < 0 || !strings.Contains(a.Mitigations[i].Settings, test.own) {
			t.Fatalf("%s: got %+v, want %s with %q", name, a.Mitigations, test.fix, test.own)
		}
		if _, err := reading(test.text + a.Mitigations[i].Settings)(scenario.Options{}); err != nil {
			t.Errorf("%s: the settings cannot be pasted: %v", name, err)
		}
	}
}

// If the options are pasted into the file, in any order, each gets the same runs and verdict.
func TestRunAgreesWithAdvice(t *testing.T) {
	a := adviceCase{}.check(t, reading(hotCounter))
	text := hotCounter + "[strategy.baseline]\n"
	for _, m := range slices.Backward(a.Mitigations) {
		text += m.Settings
	}
	s, err := reading(text)(scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil || len(a.Mitigations) < 2 {
		t.Fatalf("got %s (error: %v)", summary(a), err)
	}
	for _, want := range a.Result.Strategies {
		if got := r.Strategy(want.Name); got.Fingerprint != want.Fingerprint || got.SLO.Verdict != want.SLO.Verdict {
			t.Errorf("%s: run has %+v, and advise has %+v", want.Name, got.SLO, want.SLO)
		}
	}
}

func TestNoProblem(t *testing.T) {
	a, err := Find(
		t.Context(),
		lab.New(lab.Options{}),
		reading(strings.Replace(hotCounter, "12k/s", "1k/s", 1)).load(t),
		nil,
	)
	if !errors.Is(err, ErrNoProblem) || a == nil || a.Result == nil || a.Mitigations != nil {
		t.Errorf("got %+v, %v", a, err)
	}
}

// A run that has no value for the threshold that the original misses the most is not judged by another one.
func TestSymptomKeepsItsQuantity(t *testing.T) {
	missed := func(id metric.ID, value result.Number) result.Threshold {
		limit := result.Condition{Quantity: result.Quantity{Metric: id}, Op: result.Less, Low: 1000}
		return result.Threshold{Condition: limit, Limit: 1000, Value: value, Verdict: result.Fail}
	}
	slo := []result.Threshold{missed(metric.P99, 2000), missed(metric.MaxLatency, 3000)}
	original := &result.Strategy{SLO: result.SLO{Thresholds: slo}}
	a := objective{was: original, worst: worstMiss(original)}
	if m := a.symptom(original); m == nil || m.Value != 3000 {
		t.Errorf("got %v, want the maximum", m)
	}
	if m := a.symptom(&result.Strategy{SLO: result.SLO{Thresholds: slo[:1]}}); m != nil {
		t.Errorf("got %v without a maximum", m)
	}
}

// A takeover adds nothing to a third zone, so that pair must not keep the search from the client fixes.
func TestSearchBuildsOnUsefulCombinations(t *testing.T) {
	tier.Slow(t)
	adviceCase{works: "spread-placement topology-refresh retries"}.check(t, reading(`
duration = "60s"
slo = ["errors.rate < 0.1%"]
cluster = { primaries = 3, replicas = 1, zones = 2 }
client.library = "lettuce"
workload.s = { kind = "keys", keys = "s:%d", count = 1000, rate = "60/s", mix = { get = 0.7, set = 0.3 } }
event.z = { at = "3s", do = "crash-host", node = "zone 0" }
`))
}
