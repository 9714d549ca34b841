// Package metric describes the measurements that thresholds, comparisons and reports refer to.
//
// Each metric is one row of the table in table.go, and has an [ID] such as [P99]. Package collect
// computes the values.
package metric

import (
	"cmp"
	"slices"
	"time"
)

// Horizon is the time since the start of a run over which memory is projected.
const Horizon = 24 * time.Hour

// An ID identifies a metric. It is encoded as the metric's name. The zero ID is no metric.
//
// It is a struct so that code cannot spell a metric as a string: use the variables of this package, or
// [Lookup] for a name that a user wrote.
type ID struct{ name string }

// An Info is the row of one metric.
type Info struct {
	Name        string // in thresholds and results, such as "errors.rate"
	Label       string // in reports, such as "error rate"
	Description string // in lists; a row omits it if Label says it all
	Group       string // heading under which lists show the metric
	Common      bool   // most users need the metric, so short lists include it
	Topic       Topic

	Unit             Unit
	CountsOperations bool    // a rate that is shown in ops/s
	IsUtilization    bool    // the share of a resource's capacity that is in use
	MayExceedWhole   bool    // a share that can be above 100%
	Quantile         float64 // of the operations' latency, up to 1 for the maximum; 0 for other metrics

	// IsDiluted says that quiet periods lower the value, so that a limit on it must also hold at each peak of the load.
	// The metric must be a [Series].
	IsDiluted bool

	// NeedsAllKeys says that the value depends on the fate of individual keys, which a sample of them distorts.
	NeedsAllKeys bool

	Span             Span
	OverStretches    Combination
	Selectors        []string // selectors that the metric accepts
	RequiredSelector string   // the one among them that it needs, if any

	// HigherIsBetter says that an objective on the metric is a lower bound, and a decrease is a regression.
	HigherIsBetter bool
	// TakesEitherBound says that an objective may be a lower bound as well as an upper one.
	TakesEitherBound bool
	// Compare applies if the metric is one of the [Compared] ones.
	Compare Comparison

	countsSlots bool // needs hash slots although its topic does not
}

// A Span says how a metric relates to time, and thus how it is measured in a window.
type Span uint8

// Values of Span.
const (
	Interval   Span = iota // covers the measured interval; each window takes another run
	Series                 // is recorded over time, so one run serves all windows
	Counted                // comes from counters, which one run keeps for each window
	Cumulative             // accumulates from the start of the run; a window gives its increase, and takes two runs
	WholeRun               // covers the whole run or the time since an event, and accepts no window
)

// A Combination says how the value for long work follows from the stretches of it that are simulated.
type Combination uint8

// Values of Combination.
const (
	Worst     Combination = iota // it is that of the worst stretch
	Averaged                     // likewise, unless its window is the work itself
	Sustained                    // it is that of the worst stretch, apart from the brief, unusual ones
	Summed                       // it is a count that grows for as long as the work lasts
	Final                        // it describes the state at the end
	Recorded                     // it is the projected time or size of the work
)

// A Unit is a metric's unit of measurement, written as the suffix of its values.
type Unit string

// Units of metrics.
const (
	Unitless       Unit = ""   // a count or a ratio
	Micros         Unit = "us" // microseconds
	PerSecond      Unit = "/s"
	Share          Unit = "%" // a fraction from 0 to 1, displayed as a percentage
	Bytes          Unit = "B"
	BytesPerSecond Unit = "B/s"
)

// Values of the node selector that match all initial primaries or all initial replicas.
// They apply only to timeline metrics.
const (
	AllPrimaries = "primaries"
	AllReplicas  = "replicas"
)

var (
	all  []ID // in the order of the table
	rows = map[ID]*Info{}

	lastHeading string
)

// heading sets the Group of the rows that follow it in the table, and returns it.
func heading(title string) string {
	lastHeading = title
	return title
}

// define adds a row to the table.
func define(row Info) ID {
	row.Group = lastHeading
	row.Description = cmp.Or(row.Description, row.Label)
	id := defineUnlisted(row)
	all = append(all, id)
	return id
}

// defineUnlisted adds a row that [All] and [Lookup] leave out, so that users cannot name it.
func defineUnlisted(row Info) ID {
	id := ID{row.Name}
	rows[id] = &row
	return id
}

// All returns the metrics that users can name, in the order of the table.
func All() []ID { return slices.Clone(all) }

// About returns the metrics that have one of the given topics.
func About(topics ...Topic) []ID {
	return slices.DeleteFunc(All(), func(id ID) bool { return !slices.Contains(topics, id.Info().Topic) })
}

// Names returns the names of the given metrics.
func Names(ids []ID) (names []string) {
	for _, id := range ids {
		names = append(names, id.name)
	}
	return names
}

// Lookup returns the metric with the given name, and reports whether it is one of [All].
func Lookup(name string) (ID, bool) {
	id := ID{name}
	return id, slices.Contains(all, id)
}

// Info returns the row of the metric, which the caller must not modify. A result from a later version may
// have a metric that is not in the table. Its row has nothing but its name, which is also its label.
func (id ID) Info() *Info {
	if row := rows[id]; row != nil {
		return row
	}
	return &Info{Name: id.name, Label: id.name}
}

// String returns the name of the metric.
func (id ID) String() string { return id.name }

// MarshalText returns the name of the metric.
func (id ID) MarshalText() ([]byte, error) { return []byte(id.name), nil }

// UnmarshalText accepts any name, so that the results of later versions can be read.
func (id *ID) UnmarshalText(name []byte) error {
	id.name = string(name)
	return nil
}

// AcceptsWindow reports whether the metric can be restricted to a time window.
func (m *Info) AcceptsWindow() bool { return m.Span != WholeRun }

// RepeatsRun reports whether a window on the metric takes a run of its own, which ends with the window.
func (m *Info) RepeatsRun() bool { return m.Span == Interval || m.Span == Cumulative }

// AcceptsGaps reports whether the metric can cover several separate periods of a run, such as those between outages.
func (m *Info) AcceptsGaps() bool {
	return m.Span == Series && (m.Topic == AboutLatency || m.Topic == AboutErrors)
}

// NeedsSlots reports whether the metric concerns hash slots or their migration, and
// therefore applies only in cluster mode.
func (m *Info) NeedsSlots() bool {
	return m.Topic == AboutSlots || m.Topic == AboutMigration || m.countsSlots
}
