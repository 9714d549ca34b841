package scenario

import (
	"slices"
	"strings"
)

// breakable are the metrics that get worse with the load, by their beginnings.
var breakable = strings.Fields(`p50 p9 mean max errors. unanswered overloaded lost_ counter.lost stale. node.utilization
	replica.utilization io_threads.utilization client.utilization client.pool_waits proxy.utilization nic.utilization
	memory.max memory.needed evicted_keys output_buffers. origin. outage. recovery_time`)

// limits reads what must hold at any load: capacity.slo with what the command line adds to it, for every strategy. If
// there is neither, it takes the thresholds of each strategy that too much load breaks.
func (l *loader) limits(more []string) {
	s := l.scenario
	var keep []*value
	if own := l.root.find("capacity.slo"); own != nil {
		if list, is := own.data.([]*value); is {
			keep = append(keep, list...)
		} else {
			keep = append(keep, own)
		}
	}
	for _, expr := range more {
		keep = append(keep, &value{file: "--slo", data: expr})
	}
	if len(keep) == 0 {
		s.Limits = slices.DeleteFunc(slices.Clone(s.Thresholds), func(t Threshold) bool { return !t.IsLimit() })
		return
	}
	c := l.checker()
	for _, one := range keep {
		for i := range c.names {
			if expr, is := one.data.(string); is { // or the header has complained
				before := len(c.read)
				c.threshold(one, expr, i, true)
				if len(c.read) == before {
					continue
				}
				if t := &c.read[before]; !t.isUpper() || t.Reference != nil {
					c.fail(one, `%q is no fixed limit that more load breaks. Write one with <, <= or == 0, such as "p99 < 5ms"`, expr)
					break
				}
			}
		}
	}
	s.Limits = c.read
}

// IsLimit reports whether a threshold holds under little load and may break under much.
func (t *Threshold) IsLimit() bool {
	return t.isUpper() && t.Reference == nil &&
		slices.ContainsFunc(breakable, func(begin string) bool { return strings.HasPrefix(t.Quantity.Metric, begin) })
}

// isUpper reports whether a threshold holds below some value.
func (t *Threshold) isUpper() bool {
	return t.Op == "<" || t.Op == "<=" || t.Op == "==" && t.Reference == nil && t.Low == 0
}
