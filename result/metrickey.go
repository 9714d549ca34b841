package result

import (
	"strings"

	"hotslot/internal/metric"
)

// A MetricKey identifies a metric of a whole run or of one workload. Unlike a [Quantity], it is comparable. It is
// encoded in threshold syntax, as in "p99" or "queue.wait.p99{workload:emails}".
type MetricKey struct {
	ID       metric.ID
	Workload string // empty for the whole run
}

// Key returns the metric and the workload of q. It ignores any other selector, and the window.
func (q Quantity) Key() MetricKey { return MetricKey{q.Metric, q.Selector["workload"]} }

// Quantity returns k as a quantity.
func (k MetricKey) Quantity() Quantity {
	q := QuantityOf(k.ID)
	if k.Workload != "" {
		q.Selector = map[string]string{"workload": k.Workload}
	}
	return q
}

// String formats k in threshold syntax.
func (k MetricKey) String() string { return k.Quantity().String() }

// MarshalText returns k in threshold syntax.
func (k MetricKey) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText accepts any text, so that the results of later versions can be read. Text in another form
// becomes the name of an unknown metric.
func (k *MetricKey) UnmarshalText(text []byte) error {
	*k = MetricKey{}
	name, rest, _ := strings.Cut(string(text), "{workload:")
	if workload, ok := strings.CutSuffix(rest, "}"); ok && workload != "" {
		k.Workload, text = workload, []byte(name)
	}
	return k.ID.UnmarshalText(text)
}
