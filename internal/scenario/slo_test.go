package scenario

import (
	"slices"
	"strings"
	"testing"
)

func TestSLO(t *testing.T) {
	const file = `
workload.a = { kind = "counter", key = "a", rate = "1/s" }
workload.b = { kind = "counter", key = "b", rate = "1/s" }
`
	const errorLimit = "errors.rate < 0.1%"
	for _, test := range []struct{ more, has, lacks, leftOut string }{
		{"", errorLimit, "recovery_time < 60s", ""},
		{`capacity.slo = ["errors.rate < 5%"]`, "errors.rate < 5%", errorLimit, ""},
		{`capacity.slo = ["overloaded <= 1"]`, errorLimit, "overloaded == 0", ""},
		{`capacity.slo = ["errors.rate{workload: a} < 5%"]`, "errors.rate{workload: b} < 0.1%", errorLimit, ""},
		{`capacity.slo = ["errors.rate{kind: OOM} < 5%"]`, errorLimit, "", ""},
		{`capacity.slo = ["errors.rate from 1s to 2s < 5%"]`, errorLimit, "", ""},
		{`capacity.slo = ["hit_rate > 95%"]`, "hit_rate > 95%", "", ""},
		{`thresholds.baseline = ["errors.rate < 40%"]`, errorLimit, "", ""},
		{`thresholds."*" = ["hit_rate > 95%", "p99 > 1us"]`, "hit_rate > 95%", "p99 > 1us", "p99 > 1us"},
		{`capacity.slo = ["p99 < 1ms"]` + "\n" + `thresholds."*" = ["max < 1s"]`, "max < 1s", "p99 < 1s", ""},
	} {
		s, err := Parse("f.toml", []byte(file+test.more), Options{})
		if err != nil {
			t.Fatal(err)
		}
		var slo []string
		for _, objective := range s.SLO {
			slo = append(slo, objective.Expr)
		}
		if !slices.Contains(slo, test.has) || slices.Contains(slo, test.lacks) {
			t.Errorf("%s: the SLO is %q, want it to have %q but not %q", test.more, slo, test.has, test.lacks)
		}
		if got := strings.Join(s.LeftOut("baseline", s.SLO), ", "); got != test.leftOut {
			t.Errorf("%s: left out %q, want %q", test.more, got, test.leftOut)
		}
	}
}
