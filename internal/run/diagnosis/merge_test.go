package diagnosis

import (
	"slices"
	"testing"

	"hotslot/internal/rule"
	"hotslot/result"
)

func draft(rule result.Rule, severity result.Severity, weight float64, format string, args ...any) result.Diagnostic {
	return result.Diagnostic{Rule: rule, Severity: severity, Weight: weight, Seeds: 1, Draft: say(format, args...)}
}

func TestMergeMatchesByRuleAndAverages(t *testing.T) {
	restart := func(node string, keys int, at float64) []result.Diagnostic {
		return []result.Diagnostic{
			draft(rule.EmptyRestart, result.DataLoss, 0.2, "%s loses %s at %s",
				node, count("keys", keys, "key"), duration("at", at)),
		}
	}
	all := Merge([][]result.Diagnostic{
		restart("primary 2", 900, 1e6), restart("primary 0", 100, 1e6), restart("primary 0", 300, 3e6), nil,
	})
	if len(all) != 1 {
		t.Fatalf("got %+v, want one diagnostic", all)
	}
	d := all[0]
	if d.Message != "primary 0 loses 200 keys at about 2 s" || d.Seeds != 3 || d.Values["keys"] != 200 ||
		d.Weight < 0.149 || d.Weight > 0.151 {
		t.Errorf("got %+v", d)
	}
}

func TestOrderIsSeverityThenCauseThenWeight(t *testing.T) {
	symptom := draft(rule.PoolExhausted, result.Failing, 0.9, "")
	symptom.CausedBy = rule.NodeDown
	all := Merge([][]result.Diagnostic{
		{draft(rule.Load, result.Warning, 1, ""), symptom, draft(rule.Fork, result.Failing, 0.1, ""),
			draft(rule.NodeDown, result.Failing, 0.3, "")},
	})
	var got []result.Rule
	for _, d := range all {
		got = append(got, d.Rule)
	}
	if want := []result.Rule{rule.NodeDown, rule.Fork, rule.PoolExhausted, rule.Load}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// A cause that few seeds have is kept only if operations fail in those seeds.
func TestConcludeKeepsRareCausesOfProblems(t *testing.T) {
	for severity, kept := range map[result.Severity]int{result.Warning: 0, result.Failing: 1} {
		s := result.Strategy{Seeds: 5}
		s.Diagnostics = Merge([][]result.Diagnostic{
			{draft(rule.NodeDown, severity, 0.2, ""), draft(rule.HotKey, result.Suspicious, 0, "")},
			nil,
			nil,
			nil,
			nil,
		})
		Conclude(&s)
		if len(s.Diagnostics) != kept {
			t.Errorf("%s: got %+v, want %d diagnostics", severity, s.Diagnostics, kept)
		}
	}
}

func TestRulesAreComplete(t *testing.T) {
	for i, r := range All() {
		if r.Title == "" || r.Doc == "" || i > 0 && All()[i-1].Name == r.Name {
			t.Errorf("rule %s lacks a title or a description, or is defined twice", r.Name)
		}
	}
}

func TestOtherNodesAreNotAveraged(t *testing.T) {
	merged := Merge([][]result.Diagnostic{{{Draft: others(1)}}, {{Draft: others(2)}}, {{Draft: others(2)}}})
	if got := merged[0].Message; got != " (the same goes for 2 other nodes)" {
		t.Errorf("got %q", got)
	}
}

// One run misses the SLO, but the mean over the runs does not.
func TestProblemOfEveryRunOutlastsAMissInOne(t *testing.T) {
	busy, slow := draft(rule.HotKey, result.Warning, 0.9, ""), draft(rule.HotKey, result.Minor, 0.9, "")
	slow.SLOs = []string{"p99 < 2ms"}
	s := &result.Strategy{Seeds: 3, Diagnostics: Merge([][]result.Diagnostic{{busy}, {slow}, {busy}})}
	Conclude(s)
	if p := s.Problem(); p == nil || p.Seeds != 3 {
		t.Errorf("got %+v, want the hot key in all 3 runs", s.Diagnostics)
	}
}

func TestMajorityOfRunsDecidesWhetherACauseIsKnown(t *testing.T) {
	const slo = "p99 < 2ms"
	found, unknown := draft(rule.Fork, result.Minor, 0.6, ""), draft(rule.Unknown, result.Minor, 0.6, "")
	partial := draft(rule.Fork, result.Minor, 0.4, "")
	found.SLOs, unknown.SLOs = []string{slo}, []string{slo}
	for want, runs := range map[result.Rule][][]result.Diagnostic{
		rule.Fork:    {{found}, {unknown, partial}, {found}},
		rule.Unknown: {{found}, {unknown, partial}, {unknown, partial}},
	} {
		var got []result.Rule
		for _, d := range Merge(runs) {
			if len(d.SLOs) > 0 {
				got = append(got, d.Rule)
			}
		}
		if !slices.Equal(got, []result.Rule{want}) {
			t.Errorf("the SLO is explained by %v, want only %s", got, want)
		}
	}
}

func TestCulpritOfMostRunsRemains(t *testing.T) {
	key := func(r result.NodeResource, name, node string, share float64) result.Culprit {
		subject := result.Ref{Kind: result.KeyRef, Name: name}
		return result.Culprit{Resource: r, Subject: subject, Node: node, Share: share}
	}
	got := MergeCulprits([][]result.Culprit{
		{key(result.CPUResource, "rare", "primary 1", 0.2), key(result.BandwidthResource, "a", "replica 0.0", 1)},
		{key(result.BandwidthResource, "a", "primary 0", 0.25)},
		{key(result.BandwidthResource, "a", "primary 0", 0.75)},
	})
	if want := key(result.BandwidthResource, "a", "primary 0", 0.5); len(got) != 1 || got[0] != want {
		t.Errorf("got %+v, want only %+v", got, want)
	}
}

func TestMeanOfIntegersIsWhole(t *testing.T) {
	periods := count("periods", 9, "period")
	periods.Value = 9.67
	if got, want := say("%s, %s", periods, count("limit", 1.5, "core")).String(), "10 periods, 1.5 cores"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
