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

// A Quantity is a metric with what restricts it: a part of the cluster or of the load, and a window.
type Quantity struct {
	Metric   string
	Selector map[string]string // such as workload: page-views, node: primary 0
	Window   Window
	most     bool // see AtMost
}

// AtMost returns the quantity that is the upper bound of this one. It is the same value, or never if the run ends
// during what is measured.
func (q Quantity) AtMost() Quantity {
	metric, _ := FindMetric(q.Metric)
	q.most = metric.cut != nil && (q.Window == Window{} || metric.in != nil)
	return q
}

// String returns the quantity as a threshold writes it.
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
		fmt.Fprintf(&b, " from %s to %s", edge(w.FromEvent, w.From), edge(w.ToEvent, w.To))
	}
	return b.String()
}

// edge formats one end of a window.
func edge(event string, d time.Duration) string {
	switch {
	case event == "":
		return d.String()
	case d == 0:
		return event
	}
	return fmt.Sprintf("%s%+v", event, d)
}

// A Window is a part of a run. It counts from the beginning of the run, warm-up included, or from an event: one of the
// scenario, or the first timeline event of a kind. The zero Window is the measured part of the run.
type Window struct {
	From, To           time.Duration
	FromEvent, ToEvent string
	ToEnd              bool // until what ToEvent began is over
}

// The nodes that were primaries, or replicas, at the beginning: what is on the
// timeline can be restricted to all of them.
const (
	AllPrimaries = "primaries"
	AllReplicas  = "replicas"
)

// ToolCommand returns the name that thresholds use for a command of redis-cli.
func ToolCommand(c wire.Command) string {
	name := strings.ToLower(c.String())
	return name[strings.LastIndexByte(name, ' ')+1:]
}

// edges returns the beginning and end of a window, given the instants of events. It is false if one of them is
// unknown. It leaves out that a window may last until an event is over.
func edges(w Window, instant func(event string) (sim.Time, bool)) (from, to sim.Time, ok bool) {
	ok = true
	edge := func(event string, d time.Duration) sim.Time {
		if event == "" {
			return sim.Time(d)
		}
		at, known := instant(event)
		ok = ok && known
		return at.Add(d)
	}
	from = edge(w.FromEvent, w.From)
	to = edge(w.ToEvent, w.To)
	return from, to, ok
}

// windows returns the windows of quantities that are computed from series. The timeline needs none: it has the instant
// of each event.
func windows(wanted []Quantity) (all []Window) {
	for _, q := range wanted {
		if metric, _ := FindMetric(q.Metric); q.Window != (Window{}) && metric.in != nil && !metric.timeline {
			all = append(all, q.Window)
		}
	}
	return all
}

// Cuts returns the instants at which the recorders of a run have to begin a new bucket, so that windows are exact: the
// ends of all windows that are known before the run, and its quarters.
func Cuts(c *cluster.Config, wanted []Quantity) (cuts []sim.Time) {
	length := c.Duration
	if c.StopAt > 0 {
		length = c.StopAt.Sub(sim.Time(c.Warmup))
	}
	for i := range time.Duration(4) {
		cuts = append(cuts, quarter(sim.Time(c.Warmup), length, i))
	}
	for _, w := range windows(wanted) {
		from, to, ok := edges(w, c.ScheduledAt)
		if w.ToEnd {
			to = from.Add(lasting(c, w.ToEvent))
		}
		if ok {
			cuts = append(cuts, from, to)
		}
	}
	return cuts
}

// Missed returns the ends of windows at which the recorders should have begun a new bucket, and did not.
func (r *Run) Missed(wanted []Quantity) (cuts []sim.Time) {
	for _, w := range windows(wanted) {
		from, to, ok := r.timeline.windowBounds(w)
		for _, at := range []sim.Time{from, to} {
			if ok && from < to && !r.cl.Span.Resolves(at) {
				cuts = append(cuts, at)
			}
		}
	}
	return cuts
}
