package measurement

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/wire"
)

// A Quantity is a metric, optionally restricted to part of the cluster or workload and to
// a time window.
type Quantity struct {
	Metric     string
	Selector   map[string]string // for example {"workload": "page-views"} or {"node": "primary 0"}
	Window     Window
	upperBound bool // see AtMost
}

// AtMost returns a quantity for the upper bound of q. Its value is the same as that of q,
// unless the end of the run cuts the measurement short, in which case it is +Inf.
func (q Quantity) AtMost() Quantity {
	metric, _ := FindMetric(q.Metric)
	q.upperBound = metric.truncated != nil && (q.Window == Window{} || metric.windowValue != nil)
	return q
}

// String formats q in threshold syntax.
func (q Quantity) String() string {
	var b strings.Builder
	b.WriteString(q.Metric)
	separator := "{"
	for _, key := range slices.Sorted(maps.Keys(q.Selector)) {
		b.WriteString(separator + key + ":" + q.Selector[key])
		separator = ", "
	}
	if len(q.Selector) > 0 {
		b.WriteString("}")
	}
	if w := q.Window; w != (Window{}) {
		fmt.Fprintf(&b, " from %s to %s", formatEdge(w.FromEvent, w.From), formatEdge(w.ToEvent, w.To))
	}
	return b.String()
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
	From, To           time.Duration
	FromEvent, ToEvent string
	ToEnd              bool // end when ToEvent, or the migration it started, finishes
}

// Values of the node selector that match all initial primaries or all initial replicas.
// They apply only to timeline metrics.
const (
	AllPrimaries = "primaries"
	AllReplicas  = "replicas"
)

// ToolCommand returns the name that thresholds use for a migration tool's command, such as
// "setslot".
func ToolCommand(c wire.Command) string {
	name := strings.ToLower(c.String())
	return name[strings.LastIndexByte(name, ' ')+1:]
}

// resolveWindow resolves the ends of w, using eventTime to look up events. ok is false if an
// event's time is unknown. It ignores w.ToEnd.
func resolveWindow(w Window, eventTime func(event string) (sim.Time, bool)) (from, to sim.Time, ok bool) {
	ok = true
	edge := func(event string, d time.Duration) sim.Time {
		if event == "" {
			return sim.Time(d)
		}
		at, known := eventTime(event)
		ok = ok && known
		return at.Add(d)
	}
	from = edge(w.FromEvent, w.From)
	to = edge(w.ToEvent, w.To)
	return from, to, ok
}

// seriesWindows returns the windows of the quantities that are computed from time series.
// Timeline metrics are omitted, because events have exact times.
func seriesWindows(quantities []Quantity) (all []Window) {
	for _, q := range quantities {
		if metric, _ := FindMetric(q.Metric); q.Window != (Window{}) && metric.windowValue != nil && !metric.timeline {
			all = append(all, q.Window)
		}
	}
	return all
}

// BucketBoundaries returns the times at which a run's recorders must start a new bucket for windows to
// be exact. These are the quarters of the measured interval and the ends of all windows
// whose times are known in advance.
func BucketBoundaries(c *cluster.Config, quantities []Quantity) (cuts []sim.Time) {
	length := c.Duration
	if c.StopAt > 0 {
		length = c.StopAt.Sub(sim.Time(c.Warmup))
	}
	for i := range time.Duration(4) {
		cuts = append(cuts, quarter(sim.Time(c.Warmup), length, i))
	}
	for _, w := range seriesWindows(quantities) {
		from, to, ok := resolveWindow(w, c.ScheduledAt)
		if w.ToEnd {
			to = from.Add(eventDuration(c, w.ToEvent))
		}
		if ok {
			cuts = append(cuts, from, to)
		}
	}
	return cuts
}

// MissingBoundaries returns the ends of the quantities' windows that did not fall on bucket
// boundaries. If there are any, the run must be repeated with these additional cuts.
func (r *Run) MissingBoundaries(quantities []Quantity) (cuts []sim.Time) {
	for _, w := range seriesWindows(quantities) {
		from, to, ok := r.timeline.windowBounds(w)
		for _, at := range []sim.Time{from, to} {
			if ok && from < to && !r.cl.Span.IsBoundary(at) {
				cuts = append(cuts, at)
			}
		}
	}
	return cuts
}
