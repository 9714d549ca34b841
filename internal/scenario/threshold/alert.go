package threshold

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/scenario/schema"
	"hotslot/sim/fault"
)

// alertMetrics lists the metrics that can trigger an event, by their signal.
var alertMetrics = []metric.ID{
	fault.Throughput:      metric.Throughput,
	fault.ErrorRate:       metric.ErrorsRate,
	fault.P99:             metric.P99,
	fault.UtilizationMax:  metric.NodeUtilizationMax,
	fault.UtilizationMean: metric.NodeUtilizationMean,
	fault.SlotShareMax:    metric.SlotShareMax,
}

// ParseAlert parses the condition in an event's when setting:
//
//	alert = term { "and" term } [ "for" duration ] .
//	term = metric ( "<" | ">" ) number .
//
// Metrics and numbers use the same syntax as in thresholds.
func ParseAlert(text string) (*fault.Alert, error) {
	const example = `"node.utilization.max > 80% and node.utilization.mean < 40% for 2s"`
	p, r := parser{words: splitWords(text)}, new(fault.Alert)
	for {
		name := p.next()
		id, _ := metric.Lookup(name)
		if err := schema.CheckChoice("trigger metric", name, metric.Names(alertMetrics)); err != nil {
			return nil, err
		}
		op := p.next()
		if op != ">" && op != "<" {
			return nil, fmt.Errorf("%q is not a comparison operator. Write a condition such as %s", op, example)
		}
		limit, err := valueUnit(id.Info().Unit).parse(p.next())
		if err != nil {
			return nil, err
		}
		signal := fault.Signal(slices.Index(alertMetrics, id))
		r.Terms = append(r.Terms, fault.Term{Signal: signal, Above: op == ">", Limit: float64(limit)})
		switch word := p.next(); word {
		case "and":
			continue
		case "for":
			if r.For, err = schema.ParseDuration(p.next()); strings.Contains(text, "(") {
				return nil, fmt.Errorf(`%q: the duration after "for" must be fixed, such as "for 2s". `+
					`Put the distribution in delay instead`, text)
			} else if err != nil {
				return nil, err
			}
		case "":
		default:
			return nil, fmt.Errorf("unexpected %q in the condition. For example: %s", word, example)
		}
		if rest := p.words; len(rest) > 0 {
			return nil, fmt.Errorf("unexpected %q after the condition. Remove it", strings.Join(rest, " "))
		}
		return r, nil
	}
}
