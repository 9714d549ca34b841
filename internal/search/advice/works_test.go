package advice

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/lab"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// run checks c as a parallel subtest. It searches only if c is about the order of the options, or about those that
// must not work.
func (c adviceCase) run(t *testing.T, read reader) {
	t.Helper()
	if !c.isQuick {
		tier.Slow(t)
	}
	t.Parallel()
	if c.first != "" || c.never != "" || c.noFix || c.searches {
		c.check(t, read)
	} else {
		c.checkWithoutSearch(t, read)
	}
}

// checkWithoutSearch simulates only the options in c.works, and lets the SLO judge them. The name of a combination
// lists its mitigations in the order in which they are added.
func (c adviceCase) checkWithoutSearch(t *testing.T, read reader) {
	t.Helper()
	a := &advisor{ctx: t.Context(), lab: lab.New(lab.Options{}), scenario: c.load(t, read)}
	if err := a.findProblem(baselineFirst(a.scenario)...); err != nil && !errors.Is(err, ErrNoProblem) {
		t.Fatal(err)
	}
	original := a.original.Result
	helps := func(s *result.Strategy) bool {
		return s.SLO.IsMet() || waitsOutFault(s) || c.partial && comesCloser(s, original)
	}
	if helps(original) {
		t.Errorf("the case passes without a change: %s", describeRun(original))
	}
	for _, p := range a.original.proposals(true) {
		if !p.isDisallowed() && !a.declare(a.search.combine(nil, p)) {
			t.Errorf("invalid mitigations: %q", a.invalid)
		}
	}
	doesAllWork := false
	for option := range strings.FieldsSeq(c.works) {
		tried := a.original
		for name := range strings.SplitSeq(option, "-and-") {
			tried = a.search.combine(tried.Proposals, c.proposal(t, a, tried, name))
			a.mustTry(t, tried)
		}
		for !helps(tried.Result) && tried.stronger() != nil {
			tried = tried.stronger()
			a.mustTry(t, tried)
		}
		if s := tried.Result; !helps(s) || s.SkipsWork() && s.Caveats.Catches() == nil {
			t.Errorf("%s does not work: %s\noriginal: %s", option, describeRun(s), describeRun(original))
		}
		doesAllWork = doesAllWork || !tried.Result.SkipsWork()
	}
	if !doesAllWork {
		t.Errorf("each of %s skips work", c.works)
	}
}

// proposal returns the named mitigation for base. Unless c.sweeps is set, the diagnosis of base has to suggest it.
func (c adviceCase) proposal(t *testing.T, a *advisor, base *Candidate, name string) Proposal {
	t.Helper()
	all := slices.Concat(append([][]Proposal{base.proposals(true)}, base.namedSettings()...)...)
	if c.sweeps {
		for _, v := range base.variations(a.statedDefaults()) {
			for i := range v.values {
				if p, ok := v.startingAt(i).propose(base); ok {
					all = append(all, p)
				}
			}
		}
	}
	var names []string
	for _, p := range all {
		if p.Name == name && !p.isDisallowed() && a.search.prepare(a.search.combine(base.Proposals, p)) {
			return p
		}
		names = append(names, p.Name)
	}
	t.Fatalf("%s is not among the proposals %q for %s", name, names, describeRun(base.Result))
	return Proposal{}
}

// mustTry simulates c, and gives its result the caveats and trade-offs that a search would.
func (a *advisor) mustTry(t *testing.T, c *Candidate) {
	t.Helper()
	a.search.prepare(c)
	if err := a.try([]*Candidate{c}); err != nil || c.Result == nil {
		t.Fatalf("%s cannot run: %v %q", c.Name, err, a.invalid)
	}
	a.search.record(c)
}

// describeRun lists the verdict on s, its main metrics, the limits that it misses, its findings and its price.
func describeRun(s *result.Strategy) string {
	all := []string{fmt.Sprintf("%s: %s with %.0f ops/s, a P99 of %.0f µs and a utilization of %.2f",
		s.Name, s.SLO.Verdict, s.Throughput.Mean, s.Latency.P99.Mean, s.Utilization())}
	for _, t := range s.SLO.Thresholds {
		if t.Verdict != result.Pass {
			all = append(all, fmt.Sprintf("(%s is %.3g)", t.Expr, t.Value))
		}
	}
	for _, d := range suspects(s) {
		all = append(all, "["+string(d.Rule)+"]")
	}
	for _, t := range s.TradeOffs {
		all = append(all, "+"+string(t.Kind))
	}
	return strings.Join(append(all, s.Caveats.Catches()...), " ")
}
