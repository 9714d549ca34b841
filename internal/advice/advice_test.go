package advice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// An adviceCase is one request for advice. Unless it says otherwise, the first suggestion must work,
// and must address the cause rather than add capacity.
type adviceCase struct {
	file, strategy, slo, set string

	first   string // mitigations, one of which the first suggestion must include; only for the fix of a real incident
	works   string // mitigations that must work, alone or in a combination, or be listed as a question
	never   string // mitigations that must not be said to work
	partial bool   // nothing solves the problem, so helping counts as working
	generic bool   // the first suggestion may be a generic one
	noFix   bool   // only those in works may be said to work, and only with a condition
	large   bool   // confirming the suggestions would take too long
}

// findUnconfirmed is like [Find], but only searches.
func findUnconfirmed(ctx context.Context, read Reader, strategy string, simulate Simulator) (*result.Advice, error) {
	a := &advisor{ctx: ctx, read: read, simulate: simulate}
	if err := a.findProblem(strategy); err != nil {
		return nil, err
	}
	a.reference = a.original.Result
	all, err := Explore(a.original, a.try, func(Proposal) bool { return true })
	for _, c := range Best(all) {
		c.confirmation = &result.Confirmation{}
	}
	return a.report(all, false), err
}

// check asks for advice on the scenario that read loads, and returns it.
func (c adviceCase) check(t *testing.T, read Reader) *result.Advice {
	t.Helper()
	find := Find
	if c.large {
		find = findUnconfirmed
	}
	a, err := find(t.Context(), read, c.strategy, simulator())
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
	succeeds := func(m result.Mitigation) bool {
		return effectOf(a, m) == result.Better && (m.Outcome != result.NotSolved || c.partial)
	}
	isAsked := func(m result.Mitigation) bool { return m.Recommended && m.Condition != "" }
	best := append(a.Recommended(), result.Mitigation{})[0]
	// A question that does less work may precede the first suggestion that does all of it.
	complete := append(slices.DeleteFunc(a.Recommended(), func(m result.Mitigation) bool {
		return isAsked(m) && effectOf(a, m) == result.LessWork
	}), best)[0]
	switch {
	case c.noFix && slices.ContainsFunc(a.Recommended(), func(m result.Mitigation) bool {
		return succeeds(m) && (m.Condition == "" || !slices.ContainsFunc(strings.Fields(c.works), includedIn(m)))
	}):
		failf("a mitigation is said to work")
	case !c.noFix && (complete.Name == "" || !succeeds(complete)):
		failf("the first suggestion is %q", complete.Outcome)
	case best.Generic && !c.generic && !c.noFix:
		failf("the first suggestion does not address the cause")
	case c.first != "" && !slices.ContainsFunc(strings.Fields(c.first), includedIn(best)):
		failf("the first suggestion includes none of %s", c.first)
	case !c.noFix && a.Result.Best(a.Result.Strategies[0].Name).Name != best.Name:
		failf("the first suggestion does not have the best rank")
	}
	for _, name := range strings.Fields(c.works + " " + c.never) {
		works := slices.ContainsFunc(a.Mitigations, func(m result.Mitigation) bool {
			return succeeds(m) && includedIn(m)(name)
		})
		asked := slices.ContainsFunc(a.Mitigations, func(m result.Mitigation) bool {
			return isAsked(m) && effectOf(a, m) == result.LessWork && includedIn(m)(name)
		})
		if slices.Contains(strings.Fields(c.never), name) && works {
			failf("%s is said to work", name)
		} else if slices.Contains(strings.Fields(c.works), name) && !works && !asked {
			failf("%s does not work", name)
		}
	}
	return a
}

// effectOf returns the effect of the strategy that m describes.
func effectOf(a *result.Advice, m result.Mitigation) result.Effect {
	i := slices.IndexFunc(a.Result.Strategies, func(s result.Strategy) bool { return s.Name == m.Name })
	return a.Result.Strategies[i].Diagnosis.Effect
}

// includedIn returns a function that reports whether a mitigation is part of m.
func includedIn(m result.Mitigation) func(name string) bool {
	return func(name string) bool {
		return slices.Contains(strings.Split(strings.TrimSuffix(m.Name, "-advised"), "-and-"), name)
	}
}

// summary lists the diagnostics, and the mitigations with their outcomes.
func summary(a *result.Advice) string {
	var all []string
	for _, d := range suspects(&a.Result.Strategies[0]) {
		all = append(all, "["+string(d.Rule)+"]")
	}
	for _, m := range a.Mitigations {
		s := a.Result.Strategies[slices.IndexFunc(a.Result.Strategies, func(s result.Strategy) bool {
			return s.Name == m.Name
		})]
		all = append(all, fmt.Sprint(m.Name, ":", m.Outcome, ",", s.Diagnosis.Effect, s.Diagnosis.Problems))
	}
	return strings.Join(all, " ")
}

func simulator() Simulator {
	run := experiment.NewSession(0).Run
	return func(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
		return run(ctx, s, experiment.Options{})
	}
}

// reading returns a Reader for the given text.
func reading(text string) Reader {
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
		a := adviceCase{works: "sharded-counter"}.check(t, func(o scenario.Options) (*scenario.Scenario, error) {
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

// If the recommendations are pasted into the file, in any order, running it names the same winner.
func TestRunAgreesWithAdvice(t *testing.T) {
	a := adviceCase{}.check(t, reading(hotCounter))
	text, best := hotCounter+"[strategy.baseline]\n", a.Recommended()
	for _, m := range slices.Backward(best) {
		text += m.Settings
	}
	s, err := reading(text)(scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := simulator()(t.Context(), s)
	if err != nil || len(best) < 2 || r.Best("baseline").Name != best[0].Name {
		t.Errorf("run prefers %s, and the advice is %s (error: %v)", r.Best("baseline").Name, summary(a), err)
	}
}

// A fix that holds only for the seed that the search used is not recommended.
func TestLuckyFixIsRefuted(t *testing.T) {
	simulate := simulator()
	a, err := Find(t.Context(), reading(hotCounter), "",
		func(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
			for i := range s.Strategies {
				if st := &s.Strategies[i]; st.Name == "sharded-counter" && s.Seed > freshSeeds {
					st.Settings.Workloads[0].Shards = 1
				}
			}
			return simulate(ctx, s)
		})
	if err != nil {
		t.Fatal(err)
	}
	best := a.Recommended()
	if best == nil || slices.ContainsFunc(best, func(m result.Mitigation) bool { return m.Name == "sharded-counter" }) {
		t.Errorf("got %s", summary(a))
	}
}

// An interrupted search returns its partial results, and recommends nothing that is unconfirmed.
func TestInterruptedSearch(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	simulate := simulator()
	a, err := Find(ctx, reading(hotCounter), "",
		func(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
			if s.Seed > freshSeeds && s.Strategies[0].Name != "baseline" { // the confirmation of a fix
				cancel()
			}
			return simulate(ctx, s)
		})
	if !errors.Is(err, context.Canceled) || a == nil || !a.Partial || a.Mitigations == nil || a.Recommended() != nil {
		t.Errorf("got %+v, %v", a, err)
	}
}

func TestNoProblem(t *testing.T) {
	a, err := Find(t.Context(), reading(strings.Replace(hotCounter, "12k/s", "1k/s", 1)), "", simulator())
	if !errors.Is(err, ErrNoProblem) || a == nil || a.Result == nil || a.Mitigations != nil {
		t.Errorf("got %+v, %v", a, err)
	}
}

// A run that has no value for the SLO that the reference misses first is not judged by another one.
func TestSymptomKeepsItsQuantity(t *testing.T) {
	p99 := result.Condition{Expr: "p99 < 1ms", Quantity: result.Quantity{Metric: "p99"}}
	longest := result.Condition{Expr: "max < 1ms", Quantity: result.Quantity{Metric: "max"}}
	ref := &result.Strategy{Diagnosis: result.Diagnosis{
		Problems:   []result.Problem{result.MissesLimits},
		MissedSLOs: []result.Condition{p99, longest},
		SLOs:       []result.Threshold{{Condition: p99, Value: 2000}, {Condition: longest, Value: 3000}},
	}}
	if m := symptom(ref, ref); m == nil || m.Value != 2000 {
		t.Errorf("got %v, want the P99", m)
	}
	if m := symptom(&result.Strategy{Diagnosis: result.Diagnosis{SLOs: ref.Diagnosis.SLOs[1:]}}, ref); m != nil {
		t.Errorf("got %v without a P99", m)
	}
}

// A takeover adds nothing to a third zone, so that pair must not keep the search from the client fixes.
func TestSearchBuildsOnUsefulCombinations(t *testing.T) {
	tier.Slow(t)
	adviceCase{works: "spread-placement topology-refresh retries"}.check(t, reading(`
duration = "60s"
cluster = { primaries = 3, replicas = 1, zones = 2 }
client.library = "lettuce"
workload.s = { kind = "keys", keys = "s:%d", count = 1000, rate = "300/s", mix = { get = 0.7, set = 0.3 } }
event.z = { at = "3s", do = "crash-host", node = "zone 0" }
`))
}
