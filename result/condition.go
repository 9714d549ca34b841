package result

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/metric"
)

// A Condition is a threshold or SLO in parsed form, such as "p99{workload: api} < 5ms".
type Condition struct {
	// Expr is the condition as the user wrote it. It is for display and for telling the
	// conditions of one scenario apart. Its meaning is in the other fields.
	Expr     string   `json:"expr"`
	Quantity Quantity `json:"quantity"`       // the left-hand side
	Label    string   `json:"label,omitzero"` // the same in words, such as "P99 latency of carts"; may be empty
	Op       Op       `json:"op"`

	// If Reference is set, the right-hand side is Factor times Reference. Otherwise it is
	// Low, or the range from Low to High for [In], in the metric's unit. Low is not finite
	// for "never". For [Within], Tolerance is the allowed relative deviation, from 0 to 1.
	Low       Number     `json:"low,omitzero"`
	High      Number     `json:"high,omitzero"`
	Factor    float64    `json:"factor,omitzero"`
	Reference *Reference `json:"reference,omitempty"`
	Tolerance float64    `json:"tolerance,omitzero"`

	// If EachSeed is set, the condition is evaluated per run, and the share of passing runs
	// must be between SeedsLow and SeedsHigh. Otherwise it is evaluated on the mean.
	EachSeed  bool    `json:"each_seed,omitzero"`
	SeedsLow  float64 `json:"seeds_low,omitzero"`
	SeedsHigh float64 `json:"seeds_high,omitzero"`

	IsDefault bool `json:"default,omitzero"` // it is part of the default SLO, and not written in the scenario
	AtPeak    bool `json:"at_peak,omitzero"` // it repeats a stated objective for the peak of the load
}

// An Op is the comparison operator of a [Condition].
type Op string

// Values of Op.
const (
	Less     Op = "<"
	AtMost   Op = "<="
	Greater  Op = ">"
	AtLeast  Op = ">="
	Equal    Op = "=="
	NotEqual Op = "!="
	In       Op = "in"     // in a closed range
	Within   Op = "within" // within a relative tolerance
)

// IsLess reports whether op is [Less] or [AtMost].
func (op Op) IsLess() bool { return op == Less || op == AtMost }

// IsGreater reports whether op is [Greater] or [AtLeast].
func (op Op) IsGreater() bool { return op == Greater || op == AtLeast }

// A Reference is a measured quantity on the right-hand side of a [Condition]. It may belong
// to the same strategy or to another one.
type Reference struct {
	Strategy string   `json:"strategy"`
	Quantity Quantity `json:"quantity"`
}

// IsUpperBound reports whether c has the form "< x", "<= x" or "== 0".
func (c Condition) IsUpperBound() bool {
	return c.Op.IsLess() || c.Op == Equal && c.Reference == nil && c.Low == 0
}

// IsExceededBy reports whether value is outside the fixed bounds of c. It returns false for NaN.
func (c Condition) IsExceededBy(value float64) bool {
	low, high := c.bounds()
	return value < low || value > high
}

// Caps reports whether c is a fixed upper bound on one of the given metrics, for all
// operations and the whole measured interval.
func (c Condition) Caps(metrics ...metric.ID) bool {
	return c.IsUpperBound() && c.Reference == nil && c.Quantity.IsOverall() &&
		slices.Contains(metrics, c.Quantity.Metric)
}

// Implies reports whether c is known to be at least as strict as other. A fixed limit and a
// reference cannot be compared, and neither can two different references.
func (c Condition) Implies(other Condition) bool {
	a, b := c.Reference, other.Reference
	sameReference := a == b || a != nil && b != nil && a.Strategy == b.Strategy && a.Quantity.Equal(b.Quantity)
	if !sameReference || !c.Quantity.Equal(other.Quantity) || (c.Op == NotEqual) != (other.Op == NotEqual) {
		return false
	}
	low, high := c.bounds()
	otherLow, otherHigh := other.bounds()
	stricter := low >= otherLow && high <= otherHigh
	if c.Op == NotEqual || other.EachSeed && other.SeedsHigh < 1 {
		// The condition, or a share of the seeds, must stay outside the bounds, so narrower
		// bounds are not stricter.
		stricter = low == otherLow && high == otherHigh
	}
	if other.EachSeed {
		return stricter && c.EachSeed && c.SeedsLow >= other.SeedsLow && c.SeedsHigh <= other.SeedsHigh
	}
	return stricter && (!c.EachSeed || c.SeedsLow == 1 && c.Op != NotEqual)
}

// bounds returns the closed range of values that satisfy c, or that violate it for
// [NotEqual]. If c has a reference, they are multiples of it. No metric is negative.
func (c Condition) bounds() (low, high float64) {
	never := math.Inf(1)
	orNever := func(n Number) float64 { // "never" is NaN after decoding
		if !finite(float64(n)) {
			return never
		}
		return float64(n)
	}
	x := orNever(c.Low)
	if c.Reference != nil {
		x = c.Factor
	}
	switch c.Op {
	case Less:
		return 0, math.Nextafter(x, 0)
	case AtMost:
		return 0, x
	case Greater:
		return math.Nextafter(x, never), never
	case AtLeast:
		return x, never
	case In:
		return x, orNever(c.High)
	}
	return x * (1 - c.Tolerance), x * (1 + c.Tolerance)
}

// A Quantity is a metric, optionally restricted to part of the cluster or workload and to
// a time window. Topic and IsUtilization follow from the metric.
type Quantity struct {
	Metric metric.ID    `json:"metric"` // as listed by "simulate list metrics"
	Topic  metric.Topic `json:"topic,omitzero"`
	// the metric is the share of a resource's capacity that is in use
	IsUtilization bool `json:"is_utilization,omitzero"`
	// for example {"workload": "page-views"} or {"node": "primary 0"}
	Selector map[string]string `json:"selector,omitempty"`
	Window   Window            `json:"window,omitzero"`
	// the outages are left out
	OutsideOutages bool `json:"outside_outages,omitzero"`

	// WorstCase asks for an upper bound, such as +Inf, of a value that the end of the run cut short. It is
	// used while a condition is evaluated, and is never set in a result.
	WorstCase bool `json:"worst_case,omitzero"`
	// Settled asks for the value without the part of the run that its start affects. It is used likewise.
	Settled bool `json:"settled,omitzero"`
}

// QuantityOf returns a metric as a quantity without a selector or a window.
func QuantityOf(id metric.ID) Quantity {
	return Quantity{Metric: id, Topic: id.Info().Topic, IsUtilization: id.Info().IsUtilization}
}

// ComparedQuantities returns the quantities by which to compare runs of the given workloads, most serious
// first. Job queues are compared by workload, because idle consumers of one do not help another.
// So are rate limits, because a large workload would hide the refusals of a small one.
func ComparedQuantities(workloads []Workload) (all []Quantity) {
	for _, id := range metric.Compared() {
		q := QuantityOf(id)
		if q.Topic != metric.AboutQueues && q.Topic != metric.AboutRateLimits {
			all = append(all, q)
			continue
		}
		for _, w := range workloads {
			q.Selector = map[string]string{"workload": w.Name}
			all = append(all, q)
		}
	}
	return all
}

// Equal reports whether q and other are the same quantity.
func (q Quantity) Equal(other Quantity) bool {
	return q.Metric == other.Metric && maps.Equal(q.Selector, other.Selector) && q.Window == other.Window &&
		q.OutsideOutages == other.OutsideOutages && q.WorstCase == other.WorstCase && q.Settled == other.Settled
}

// CountsMisses reports whether q measures the reads that find no key.
func (q Quantity) CountsMisses() bool { return q.Metric == metric.HitRate || q.Metric == metric.Misses }

// CountsStaleReadsOf reports whether q measures stale reads, including those of the named workload.
func (q Quantity) CountsStaleReadsOf(workload string) bool {
	selected, isSelective := q.Selector["workload"]
	return q.Topic == metric.AboutStaleness && (!isSelective || selected == workload)
}

// HasWindow reports whether q is restricted to a time window.
func (q Quantity) HasWindow() bool { return q.Window != Window{} }

// IsOverall reports whether q has neither a selector nor a window.
func (q Quantity) IsOverall() bool { return len(q.Selector) == 0 && !q.HasWindow() }

// IsOutage reports whether q measures how long an outage or a step of a failover takes.
func (q Quantity) IsOutage() bool {
	return q.Topic == metric.AboutOutage || q.Topic == metric.AboutFailover
}

// IsLatency reports whether the metric is a quantile, the mean or the maximum of the
// operations' latency.
func (q Quantity) IsLatency() bool { return q.Topic == metric.AboutLatency }

// String formats q in threshold syntax.
func (q Quantity) String() string {
	var b strings.Builder
	b.WriteString(q.Metric.String())
	separator := "{"
	for _, key := range slices.Sorted(maps.Keys(q.Selector)) {
		b.WriteString(separator + key + ":" + q.Selector[key])
		separator = ", "
	}
	if len(q.Selector) > 0 {
		b.WriteString("}")
	}
	return b.String() + q.When()
}

// Label names q in words, such as "P99 latency of carts".
func (q Quantity) Label() string {
	label := q.Metric.Info().Label
	for _, key := range slices.Sorted(maps.Keys(q.Selector)) {
		if key == "workload" || key == "node" {
			label += " of " + q.Selector[key]
		} else {
			label += " (" + q.Selector[key] + ")"
		}
	}
	return label + q.When()
}

// ComparedLabel names one of the [ComparedQuantities] in words, such as "P99 queue wait (emails)".
func (q Quantity) ComparedLabel() string {
	if workload := q.Selector["workload"]; workload != "" {
		return q.Metric.Info().Label + " (" + workload + ")"
	}
	return q.Metric.Info().Label
}

// When formats the part of the run that q covers, with a leading space. It returns "" for the whole run.
func (q Quantity) When() string {
	switch w := q.Window; {
	case q.OutsideOutages:
		return Quantity{Window: w}.When() + " outside outages"
	case w.Job != "":
		return " when " + w.Job + " starts"
	case w.ToEnd:
		return " during " + w.ToEvent
	case q.HasWindow():
		return " from " + formatEdge(w.FromEvent, w.From) + " to " + formatEdge(w.ToEvent, w.To)
	}
	return ""
}

// formatEdge formats one end of a window.
func formatEdge(event string, d time.Duration) string {
	switch {
	case event == "":
		return d.String()
	case d == 0:
		return event
	}
	return fmt.Sprintf("%s%+v", event, d)
}

// A Window is a time interval within a run. Each end is an offset from the named event or,
// without a name, from the start of the run including the warm-up. The name refers to a
// scenario event or to the first timeline event of that kind. The zero Window is the
// measured interval.
type Window struct {
	From      time.Duration `json:"from_ns,omitzero"`
	To        time.Duration `json:"to_ns,omitzero"`
	FromEvent string        `json:"from_event,omitzero"`
	ToEvent   string        `json:"to_event,omitzero"`
	ToEnd     bool          `json:"to_end,omitzero"` // end when ToEvent, or the migration it started, finishes

	// Job, if not empty, names a periodic workload, and the other fields are zero. The window then consists of
	// the first [JobStart] of each of that workload's rounds.
	Job string `json:"job,omitzero"`
}

// JobStart is how much of each round a [Window] on a job covers.
const JobStart = time.Second
