package reports

import (
	"testing"

	"hotslot/internal/rule"
	"hotslot/result"
)

func TestEvidenceCaveats(t *testing.T) {
	type answers = []result.Answer
	skew := func(one, many answers) result.Evidence {
		return result.Evidence{Inputs: []result.Input{{Name: "key skew", Basis: result.Unknown, Detail: "no source",
			Cases: []result.Case{{Name: "one key gets it", Answers: one}, {Name: "many do", Answers: many}}}}}
	}
	hot := result.Answer{Strategy: "now", Verdict: result.Fail, Cause: rule.HotKey, Title: "a hot key"}
	misses := result.Answer{Strategy: "six", Verdict: result.Fail}
	meets := result.Answer{Strategy: "six", Verdict: result.Pass}
	for want, e := range map[string]result.Evidence{
		"BAD FIT Do not rely on this answer: the real db-1 was at 88% CPU, but the scenario puts it at 24%": {
			Nodes: []result.NodeFit{{Address: "db-1", CPU: 0.88, SimulatedCPU: 0.24}}},
		"OBSERVED On the real cluster, but not simulated: a replica is down": {
			Symptoms: []result.Symptom{{Message: "a replica is down"}}},
		"MEASURED The real cluster has a big key: a is a set": {
			Keys: []result.Symptom{{Rule: rule.BigKey, Message: "a is a set"}}},
		"GUESS Unknown key skew: no source. This answer holds only if one key gets it": skew(nil, nil),

		"UNKNOWN Key skew, but the answer is the same": skew(answers{meets}, answers{meets}),
		"DEPENDS Unknown key skew: no source. If one key gets it: now misses the SLO, and the problem is a hot key; " +
			"six misses the SLO. If many do: six meets": skew(answers{hot, misses}, answers{meets}),
		"now handles 0.80x the load, limited by a hot key": skew(
			answers{{Strategy: "now", MaxLoad: 0.8, Title: "a hot key"}}, answers{{Strategy: "now", MaxLoad: 2}}),
		"now misses the SLO in every run tried. If many do: now needs 2": skew(
			answers{{Strategy: "now"}}, answers{{Strategy: "now", RequiredValue: 2}}),
	} {
		wantText(t, Capacity(&result.Capacity{Scenario: result.Scenario{Evidence: e}}), want)
	}
}
