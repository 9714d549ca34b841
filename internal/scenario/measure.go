package scenario

import (
	"fmt"

	"hotslot/result"
)

// ParseThreshold parses a condition, such as "p99 < 5ms", for the baseline strategy of s.
// The condition may not refer to another strategy.
func (s *Scenario) ParseThreshold(expr string) (Threshold, error) {
	t, err := new(thresholdParser).parse(expr, s.Strategies[s.Baseline()].Name)
	if err != nil {
		return t, err
	}
	return t, s.checkQuantity(&t)
}

// ParseMetric parses the left-hand side of a condition, such as "p99{workload: carts}
// from 1s to 2s". It returns a threshold whose only purpose is to report the metric's
// value for the baseline strategy of s.
func (s *Scenario) ParseMetric(expr string) (Threshold, error) {
	p := thresholdParser{words: splitWords(expr)}
	q, err := p.quantity(p.next())
	t := Threshold{
		Strategy:  s.Strategies[s.Baseline()].Name,
		Condition: result.Condition{Expr: expr, Quantity: q, Op: result.AtLeast},
	}
	if err != nil {
		return t, err
	}
	if rest := p.peek(); rest != "" {
		return t, fmt.Errorf("unexpected %q after the metric. Remove it", rest)
	}
	return t, s.checkQuantity(&t)
}

// checkQuantity reports whether the quantity of t can be measured in the baseline of s.
func (s *Scenario) checkQuantity(t *Threshold) error {
	c := (&loader{scenario: s}).checker()
	c.checkQuantity(&value{file: s.File, data: t.Expr}, &t.Quantity, &s.Strategies[s.Baseline()])
	return c.errs.orNil()
}
