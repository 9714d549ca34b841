package scenario

import (
	"slices"

	"hotslot/internal/quote"
	"hotslot/internal/scenario/threshold"
)

// oldTables lists the tables that held the SLO up to version 0.2.
var oldTables = []string{"thresholds", "capacity"}

// rejectOldTables reports the oldTables in one error, which shows what to write instead.
func (l *loader) rejectOldTables() {
	thresholds, at := l.root.get("thresholds"), l.root.get("capacity")
	var slo []string
	advice := ""
	if old := l.root.find("capacity.slo"); old != nil {
		l.bind(old, &slo)
		advice = ", and remove capacity.slo"
	}
	if thresholds != nil {
		objectives, hasOthers := l.sharedObjectives(thresholds)
		for _, expr := range objectives {
			if !slices.Contains(slo, expr) {
				slo = append(slo, expr)
			}
		}
		at = thresholds
		if hasOthers {
			advice += ". Rename [thresholds] to [assertions] to keep its other checks"
		} else {
			advice += ". Remove [thresholds]"
		}
	}
	if at == nil {
		return
	}
	line := "slo = " + quote.TOML(slo)
	if slo == nil {
		line = `a line such as slo = ["p99 < 5ms"]`
	}
	l.fail(at, `the SLO has moved. Write %s before the first [table]%s. `+
		`Add expect = "miss" to each strategy that is known to miss it`, line, advice)
}

// sharedObjectives returns the objectives in a [thresholds] table that apply to every strategy, and reports
// whether it has anything else.
func (l *loader) sharedObjectives(thresholds *value) (objectives []string, hasOthers bool) {
	for _, key := range thresholds.table().keys {
		var exprs []string
		l.bind(thresholds.get(key), &exprs)
		isShared := key == "*" || len(l.scenario.Strategies) == 1
		for _, expr := range exprs {
			if t, err := threshold.Parse(expr, key, nil); err == nil && isShared && t.IsObjective() {
				objectives = append(objectives, expr)
			} else {
				hasOthers = true
			}
		}
	}
	return objectives, hasOthers
}
