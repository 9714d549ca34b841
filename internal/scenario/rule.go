package scenario

import (
	"fmt"
	"strings"

	"hotslot/internal/measurement"
	"hotslot/internal/scenario/schema"
	"hotslot/sim/fault"
)

// parseRule parses the condition in an event's when setting:
//
//	rule = term { "and" term } [ "for" duration ] .
//	term = metric ( "<" | ">" ) number .
//
// Metrics and numbers use the same syntax as in thresholds.
func parseRule(text string) (*fault.Rule, error) {
	const example = `"node.utilization.max > 80% and node.utilization.mean < 40% for 2s"`
	p, r := thresholdParser{words: splitWords(text)}, new(fault.Rule)
	for {
		name := p.next()
		metric, _ := measurement.FindMetric(name)
		if err := schema.CheckChoice("metric of a rule", name, fault.RuleMetrics()); err != nil {
			return nil, err
		}
		op := p.next()
		if op != ">" && op != "<" {
			return nil, fmt.Errorf("%q is not a comparison. Write a rule such as %s", op, example)
		}
		limit, err := valueUnit(metric.Unit).parse(p.next())
		if err != nil {
			return nil, err
		}
		r.Terms = append(r.Terms, fault.Term{Metric: name, Above: op == ">", Limit: limit})
		switch word := p.next(); word {
		case "and":
			continue
		case "for":
			if r.For, err = schema.ParseDuration(p.next()); strings.Contains(text, "(") {
				return nil, fmt.Errorf(`%q: a rule watches for a fixed time. Write one such as "for 2s", and the distribution as delay`, text)
			} else if err != nil {
				return nil, err
			}
		case "":
		default:
			return nil, fmt.Errorf("%q does not belong to a rule. Write one such as %s", word, example)
		}
		if rest := p.words; len(rest) > 0 {
			return nil, fmt.Errorf("%q follows the rule. Remove it", strings.Join(rest, " "))
		}
		return r, nil
	}
}
