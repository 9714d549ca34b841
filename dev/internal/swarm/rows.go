package swarm

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/reports/plots"
	"hotslot/result"
)

// checkRows pastes every option of a into the scenario and runs it. Each row must have the same measurements,
// verdict and trade-offs as in the advice, and the headlines of both reports must be true.
func (j *judge) checkRows(a *result.Advice) error {
	if len(a.Mitigations) == 0 {
		return nil
	}
	file := j.draft.String() + "\n[strategy.baseline]\n"
	for _, m := range a.Mitigations {
		file += m.Settings
	}
	s, err := scenario.Parse(filepath.Join(j.dir, "swarm.toml"), []byte(file), scenario.Options{})
	if err != nil {
		return err
	}
	s.FixSeedCount()
	r, err := j.simulate(j.ctx, s)
	if err != nil {
		return err
	}
	advised, run := decode(a.Result), decode(r)
	for i, row := range advised.Strategies {
		if reflect.DeepEqual(row, run.Strategies[i]) {
			j.tally[rowsRepeat]++
		} else {
			j.misses = append(j.misses, fmt.Sprintf("advise has %+v, but run has %+v", row, run.Strategies[i]))
		}
	}
	j.checkClaims(advised, reports.NewAdviceContent(a).Headline, plots.ForAdvice(a))
	j.checkClaims(run, reports.NewContent(r).Headline, plots.ForResult(r))
	return nil
}

// A table is what a reader of the JSON knows about a result.
type table struct {
	Order      []string
	Strategies []row
}

// A row is one strategy of a table.
type row struct {
	Name, Fingerprint                      string
	Throughput, Latency, Errors, Indicator any
	TradeOffs                              any `json:"trade_offs"`
	Cost                                   struct {
		Machines, Proxies float64
		Price             float64 `json:"price_per_month"`
	}
	SLO struct {
		Verdict    string
		Distance   float64
		Thresholds []struct{ Expr, Value, Verdict any }
	}
}

func decode(r *result.Result) (t table) {
	data, err := json.Marshal(result.Rounded(r))
	if err := cmp.Or(err, json.Unmarshal(data, &t)); err != nil {
		panic(err)
	}
	return t
}

// passing returns the rows that meet the SLO.
func passing(rows []row) []row {
	return slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return r.SLO.Verdict != "pass" })
}

// isLeast reports whether the named row is among rows, and no other has a lower value.
func isLeast(name string, rows []row, value func(row) float64) bool {
	i := slices.IndexFunc(rows, func(r row) bool { return r.Name == name })
	return i >= 0 && !slices.ContainsFunc(rows, func(r row) bool { return value(r) < value(rows[i]) })
}

// claims maps each kind of claim to a function that recomputes it, given the pattern's submatches.
var claims = map[*regexp.Regexp]func(t table, m []string) bool{
	regexp.MustCompile(`(\S+) has the lowest cost`): func(t table, m []string) bool {
		return isLeast(m[1], passing(t.Strategies), func(r row) float64 { return r.Cost.Price })
	},
	regexp.MustCompile(`(\S+) needs the fewest machines`): func(t table, m []string) bool {
		return isLeast(m[1], passing(t.Strategies), func(r row) float64 { return r.Cost.Machines + r.Cost.Proxies })
	},
	regexp.MustCompile(`The closest is ([^\s,.;]+)`): func(t table, m []string) bool {
		return isLeast(m[1], t.Strategies, func(r row) float64 { return r.SLO.Distance })
	},
	regexp.MustCompile(`(\S+) comes first`): func(t table, m []string) bool {
		return t.Order[1] == m[1]
	},
	regexp.MustCompile(`(None|\d+) of (?:the )?(\d+) (strategies|options tried) (?:meet|is shown)`): countHolds,
	regexp.MustCompile(`^With (\S+), .*\. It (meets|misses|is inconclusive)`): func(t table, m []string) bool {
		want := map[string]string{"meets": "pass", "misses": "fail", "is inconclusive": "inconclusive"}[m[2]]
		return slices.ContainsFunc(t.Strategies, func(r row) bool { return r.Name == m[1] && r.SLO.Verdict == want })
	},
}

// countHolds checks the number of rows that are said to meet the SLO.
func countHolds(t table, m []string) bool {
	rows := t.Strategies
	if m[3] != "strategies" {
		rows = rows[1:]
	}
	return strings.Replace(m[1], "None", "0", 1) == fmt.Sprint(len(passing(rows))) && m[2] == fmt.Sprint(len(rows))
}

// superlative matches the words that rank strategies. Each use must be one of the claims.
var superlative = regexp.MustCompile(
	`(?i)\b(best|worst|cheapest|fastest|slowest|lowest|highest|fewest|closest|first)\b`,
)

// checkClaims recomputes the claims in a headline and in the titles of charts.
func (j *judge) checkClaims(t table, headline string, charts []*plots.Chart) {
	sentences := []string{headline}
	for _, c := range charts {
		sentences = append(sentences, c.Title)
	}
	for _, sentence := range sentences {
		known := 0
		for pattern, holds := range claims {
			m := pattern.FindStringSubmatch(sentence)
			if m == nil {
				continue
			}
			known += len(superlative.FindAllString(pattern.String(), -1))
			if holds(t, m) {
				j.tally[claimsHold]++
			} else {
				j.misses = append(j.misses, "false: "+sentence)
			}
		}
		if len(superlative.FindAllString(sentence, -1)) > known {
			j.misses = append(j.misses, "cannot be checked: "+sentence)
		}
	}
}
