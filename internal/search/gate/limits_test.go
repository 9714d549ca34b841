package gate

import (
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
)

func TestHiddenMissAfterAFailingBase(t *testing.T) {
	limit := func(expr string, id metric.ID, v result.Verdict) result.Threshold {
		q := result.Quantity{Metric: id}
		return result.Threshold{Condition: result.Condition{Expr: expr, Quantity: q}, Verdict: v}
	}
	whole := limit("errors", metric.ErrorsRate, result.Fail)
	period := whole
	period.AtPeak, period.Quantity.Window = true, result.Window{From: time.Minute, To: time.Hour}
	for name, tt := range map[string]struct {
		verdict result.Verdict
		doubts  result.Doubts
		isNew   bool
	}{
		"only another limit fails":    {result.Pass, nil, true},
		"the same limit fails":        {result.Fail, nil, false},
		"the same doubt":              {result.Pass, result.Doubts{{Kind: "a", Limits: []string{"errors"}}}, false},
		"another kind of doubt":       {result.Pass, result.Doubts{{Kind: "b", Limits: []string{"errors"}}}, true},
		"a doubt about another limit": {result.Pass, result.Doubts{{Kind: "a", Limits: []string{"hits"}}}, true},
	} {
		was := &result.SLO{Verdict: result.Fail, Doubts: tt.doubts, Thresholds: []result.Threshold{
			limit("hits", metric.HitRate, result.Fail), limit("errors", metric.ErrorsRate, tt.verdict),
		}}
		for root, missed := range map[result.Root]result.Threshold{result.ChanceRoot: whole, result.TimeRoot: period} {
			d := result.Doubt{Kind: "a", Root: root, Missed: &missed}
			if got := new(comparer).isNewGap(was, d); got != tt.isNew {
				t.Errorf("%s, about %s: isNewGap = %t, want %t", name, root, got, tt.isNew)
			}
		}
	}
}
