// Package threshold is the language of conditions on metrics, such as "p99{workload: carts} < 5ms".
//
// [Parse] reads a threshold, and [Scope.Check] verifies the names in it against one strategy.
// [ParseAlert] reads the simpler conditions that trigger events. Package scenario finds the
// expressions in a file, and package experiment evaluates them.
package threshold

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/collect"
	"hotslot/result"
)

// A Threshold is a condition that a strategy passes or fails.
type Threshold struct {
	Strategy string // strategy that the threshold applies to
	Line     int    // line in the scenario file, or 0 if from the command line
	result.Condition
}

// IsLimit reports whether t is a fixed upper bound on a metric that worsens with load.
func (t *Threshold) IsLimit() bool {
	return t.IsUpperBound() && t.Reference == nil &&
		slices.ContainsFunc(loadSensitiveMetrics,
			func(begin string) bool { return strings.HasPrefix(t.Quantity.Metric, begin) })
}

// loadSensitiveMetrics lists name prefixes of the metrics that worsen as load
// increases.
var loadSensitiveMetrics = strings.Fields(
	`p50 p9 mean max errors. unanswered overloaded lost_ counter.lost stale. node.utilization
	replica.utilization io_threads.utilization client.utilization client.pool_waits proxy.utilization nic.utilization
	memory.max memory.needed evicted_keys output_buffers. origin. outage. recovery_time queue.wait. queue.depth. consumers.
	pubsub.p pubsub.max pubsub.lo pubsub.backlog pubsub.disconnected`)

// checkTrivial returns an error if t always passes or always fails, given that no
// metric is negative and no percentage exceeds 100%.
func (t *Threshold) checkTrivial() error {
	if t.Reference != nil || math.IsInf(float64(t.Low), 1) || t.EachSeed && t.SeedsHigh < 1 {
		return nil // skip comparisons with a reference or "never", and those that must fail in some seeds
	}
	metric, _ := collect.FindMetric(t.Quantity.Metric)
	lowest, highest := result.Number(0), result.Number(math.Inf(1))
	if metric.Unit == collect.Share {
		highest = 1
	}
	always, never := false, false
	switch t.Op {
	case result.Less:
		always, never = t.Low > highest, t.Low <= lowest
	case result.AtMost:
		always, never = t.Low >= highest, t.Low < lowest
	case result.Greater:
		always, never = t.Low < lowest, t.Low >= highest
	case result.AtLeast:
		always, never = t.Low <= lowest, t.Low > highest
	case result.In:
		always, never = t.Low <= lowest && t.High >= highest, t.High < lowest || t.Low > highest
	default: // ==, != and within
		never = t.Low < lowest || t.Low > highest
	}
	switch {
	case always:
		return fmt.Errorf("always true for any value of %s. Use a different limit", metric.Name)
	case never:
		return fmt.Errorf("never true for any value of %s. Use a different limit", metric.Name)
	}
	return nil
}
