package swarm

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"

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
		if len(a.Result.Strategies[i].AsksForLess) > 0 { // Only advise knows that the skipped work is optional.
			row.TradeOffs = run.Strategies[i].TradeOffs
		}
		if reflect.DeepEqual(row, run.Strategies[i]) {
			j.tally[rowsRepeat]++
		} else {
			j.misses = append(j.misses, fmt.Sprintf("advise has %+v, but run has %+v", row, run.Strategies[i]))
		}
	}
	answer := reports.NewAdviceContent(a).Headline
	if a.Result.Lead() != nil { // The headline is then an instruction, and the claim below it has no named subject.
		answer = reports.Conclusion(result.Rounded(a.Result))
	}
	j.checkClaims(advised, answer, plots.ForAdvice(a))
	j.checkClaims(run, reports.Conclusion(result.Rounded(r)), plots.ForResult(r))
	return nil
}

// A table is what a reader of the JSON knows about a result.
type table struct {
	Order      []string
	Strategies []row
}

// A row is one strategy of a table.
type row struct {
	Name, Fingerprint          string
	Overloaded                 bool
	Throughput                 struct{ Mean float64 }
	Latency, Errors, Indicator any
	TradeOffs                  any `json:"trade_offs"`
	Cost                       struct {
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

// row returns the row with the given name, or the zero row.
func (t table) row(name string) row {
	if i := slices.IndexFunc(t.Strategies, func(r row) bool { return r.Name == name }); i >= 0 {
		return t.Strategies[i]
	}
	return row{}
}

// moves reports whether the named row has a lower (-1) or higher (1) value than the baseline for some objective.
func (t table) moves(name string, direction int) bool {
	base, r := t.Strategies[0], t.row(name)
	for _, was := range base.SLO.Thresholds {
		for _, now := range r.SLO.Thresholds {
			before, isKnown := was.Value.(float64)
			after, _ := now.Value.(float64)
			if was.Expr == now.Expr && (!isKnown || cmp.Compare(after, before) == direction) {
				return true
			}
		}
	}
	return false
}

// claims maps each kind of claim to a function that recomputes it, given the pattern's submatches.
var claims = map[*regexp.Regexp]func(t table, m []string) bool{
	regexp.MustCompile(`(?:^|\. )(\S+) (?:already )?(meets|misses) the SLO`): func(t table, m []string) bool {
		return t.row(m[1]).SLO.Verdict == map[string]string{"meets": "pass", "misses": "fail"}[m[2]]
	},
	regexp.MustCompile(`No strategy (?:clearly )?meets the SLO(?:\.|$)`): func(t table, _ []string) bool {
		return !slices.ContainsFunc(t.Strategies, func(r row) bool { return r.SLO.Verdict == "pass" })
	},
	regexp.MustCompile(`(\S+) (?:keeps up with the load|ends the overload)`): func(t table, m []string) bool {
		return t.Strategies[0].Overloaded && !t.row(m[1]).Overloaded
	},
	regexp.MustCompile(`(\S+) lowers .* from`): func(t table, m []string) bool { return t.moves(m[1], -1) },
	regexp.MustCompile(`(\S+) raises .* from`): func(t table, m []string) bool {
		return t.moves(m[1], 1) || t.row(m[1]).Throughput.Mean > t.Strategies[0].Throughput.Mean
	},
	regexp.MustCompile(`(\S+) comes closer than (\S+)\.`): func(t table, m []string) bool {
		return t.row(m[1]).SLO.Distance < t.row(m[2]).SLO.Distance
	},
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
