package scenario

import (
	"slices"
	"strings"
)

// loadSensitiveMetrics lists name prefixes of the metrics that worsen as load
// increases.
var loadSensitiveMetrics = strings.Fields(
	`p50 p9 mean max errors. unanswered overloaded lost_ counter.lost stale. node.utilization
	replica.utilization io_threads.utilization client.utilization client.pool_waits proxy.utilization nic.utilization
	memory.max memory.needed evicted_keys output_buffers. origin. outage. recovery_time queue.wait. queue.depth. consumers.
	pubsub.p pubsub.max pubsub.lo pubsub.backlog pubsub.disconnected`)

// limits sets Scenario.Limits by applying capacity.slo and the extra --slo expressions
// to every strategy. If there are none, it uses the load-sensitive thresholds instead.
func (l *loader) limits(extra []string) {
	s := l.scenario
	var exprs []*value
	if own := l.root.find("capacity.slo"); own != nil {
		if list, ok := own.data.([]*value); ok {
			exprs = append(exprs, list...)
		} else {
			exprs = append(exprs, own)
		}
	}
	for _, expr := range extra {
		exprs = append(exprs, &value{file: "--slo", data: expr})
	}
	if len(exprs) == 0 {
		s.Limits = slices.DeleteFunc(slices.Clone(s.Thresholds), func(t Threshold) bool { return !t.IsLimit() })
		return
	}
	c := l.checker()
	for _, one := range exprs {
		for i := range c.names {
			if expr, ok := one.data.(string); ok { // l.header has already reported non-string values
				before := len(c.parsed)
				c.add(one, expr, i, true)
				if len(c.parsed) == before {
					continue
				}
				if t := &c.parsed[before]; !t.IsUpperBound() || t.Reference != nil {
					c.fail(one, `%q is not a fixed upper limit. Use <, <= or == 0, such as "p99 < 5ms"`, expr)
					break
				}
			}
		}
	}
	s.Limits = c.parsed
}

// IsLimit reports whether t is a fixed upper bound on a metric that worsens with load.
func (t *Threshold) IsLimit() bool {
	return t.IsUpperBound() && t.Reference == nil &&
		slices.ContainsFunc(loadSensitiveMetrics,
			func(begin string) bool { return strings.HasPrefix(t.Quantity.Metric, begin) })
}
