package scenario

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/collect"
	"hotslot/internal/diagnosis"
	"hotslot/internal/scenario/schema"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// maxThresholds is the maximum number of thresholds per entry in [thresholds].
const maxThresholds = 200

// thresholds parses and validates the [thresholds] table.
func (l *loader) thresholds() {
	all, c := l.root.get("thresholds"), l.checker()
	for _, key := range all.table().keys {
		c.addList(key, all.get(key))
	}
	l.scenario.Thresholds = c.parsed
}

// checker returns a thresholdChecker for the loaded strategies.
func (l *loader) checker() *thresholdChecker {
	c := &thresholdChecker{loader: l, references: map[string][]string{}}
	for _, st := range l.scenario.Strategies {
		c.names = append(c.names, st.Name)
	}
	return c
}

// A thresholdChecker parses thresholds and checks the names in them.
type thresholdChecker struct {
	*loader
	names      []string // strategy names
	parsed     []Threshold
	references map[string][]string // maps "strategy quantity" to the strategies it is compared with
}

// addList adds the thresholds listed under key, which is a strategy name or "*".
func (c *thresholdChecker) addList(key string, v *value) {
	matches := func(name string) bool { return key == "*" || key == name || slices.Contains(c.variants[key], name) }
	if !slices.ContainsFunc(c.names, matches) {
		c.fail(v, `unknown strategy (use "*" for all strategies)%s`, schema.Suggest(key, c.names))
		return
	}
	var exprs []string
	before := len(c.errs)
	c.bind(v, &exprs)
	switch {
	case len(c.errs) > before:
		return
	case len(exprs) > maxThresholds:
		c.fail(v, "%d thresholds exceed the limit of %d", len(exprs), maxThresholds)
		return
	}
	for i, expr := range exprs {
		at := v
		if list, ok := v.data.([]*value); ok {
			at = list[i]
		}
		for s := range c.names {
			if matches(c.names[s]) {
				c.add(at, expr, s, key == "*")
			}
		}
	}
}

// add parses expr and adds it as a threshold of the strategy with index s. If forAll
// is set, a comparison of that strategy with itself is skipped.
func (c *thresholdChecker) add(at *value, expr string, s int, forAll bool) {
	p := thresholdParser{strategies: slices.Concat(c.names, slices.Sorted(maps.Keys(c.variants)))}
	t, err := p.parse(expr, c.names[s])
	if err != nil {
		c.fail(at, "%v", err)
		return
	}
	if !strings.HasPrefix(at.file, "--") {
		t.Line = at.line
	}
	if t.Reference == nil {
		c.checkQuantity(at, &t.Quantity, &c.scenario.Strategies[s])
		c.parsed = append(c.parsed, t)
		return
	}
	for _, name := range c.counterparts(t.Reference.Strategy, t.Strategy) {
		ref, other := &result.Reference{Strategy: name, Quantity: t.Reference.Quantity}, slices.Index(c.names, name)
		itself := other == s && ref.Quantity.String() == t.Quantity.String()
		if other < 0 || itself && forAll && !strings.Contains(expr, selfName) {
			continue
		}
		t.Reference = ref
		c.checkQuantity(at, &ref.Quantity, &c.scenario.Strategies[other])
		c.checkCycle(at, t)
		c.checkQuantity(at, &t.Quantity, &c.scenario.Strategies[s])
		c.parsed = append(c.parsed, t)
	}
}

// checkQuantity rejects a quantity that uses unknown names or that cannot be measured
// for st.
func (c *thresholdChecker) checkQuantity(at *value, q *result.Quantity, st *Strategy) {
	if c.isSkipped(st.Name) {
		return
	}
	if cl := &st.Settings.Cluster; collect.NeedsSlots(q.Metric) && !cl.HasSlots() {
		c.fail(at, "strategy %s has no hash slots (cluster.kind = %q). Move the threshold to other strategies",
			st.Name, cl.Kind)
	}
	if missing := missingSetting(q.Metric, &st.Settings); missing != "" {
		c.fail(at, "%s is not measured in strategy %s. Set %s, or move the threshold to other strategies",
			q.Metric, st.Name, missing)
	}
	for _, selector := range []struct {
		key   string
		known func(*Settings) []string
	}{
		{"workload", workloadNames},
		{"node", func(s *Settings) []string { return selectableNodes(q.Metric, s) }},
		{"kind", func(*Settings) []string { return selectableKinds(q.Metric) }},
		{"reason", func(*Settings) []string { return selectableReasons(q.Metric) }},
		{"rule", func(*Settings) []string { return diagnosis.Names() }},
	} {
		name, used := q.Selector[selector.key]
		if !used {
			continue
		}
		if known := selector.known(&st.Settings); !slices.Contains(known, name) {
			c.fail(at, "unknown %s %q in strategy %s%s", selector.key, name, st.Name, schema.Suggest(name, known))
		}
	}
	for _, event := range []string{q.Selector["event"], q.Window.FromEvent, q.Window.ToEvent} {
		if known := append(eventNames(&st.Settings), EventKinds()...); event != "" && !slices.Contains(known, event) {
			c.fail(at, "unknown event %q in strategy %s%s", event, st.Name,
				schema.Suggest(event, known))
		}
	}
	if known := eventNames(&st.Settings); q.Window.ToEnd && !slices.Contains(known, q.Window.ToEvent) {
		c.fail(at, "%q is not a scenario event, and \"during\" requires one%s", q.Window.ToEvent,
			schema.Suggest(q.Window.ToEvent, known))
	}
	if command := q.Selector["command"]; command != "" && !slices.Contains(toolCommands(), command) {
		c.fail(at, "unknown admin command %q%s", command, schema.Suggest(command, toolCommands()))
	}
	if end := st.Settings.Warmup + st.Settings.Duration; earliestEnd(&q.Window, st.Settings.Events) > end {
		c.fail(at, "the window extends past the end of the %v run in strategy %s. Use an earlier end time",
			end, st.Name)
	}
}

// earliestEnd returns the earliest time at which w can end, or 0 if that is not known
// before the run.
func earliestEnd(w *result.Window, events []fault.Event) time.Duration {
	if w.ToEvent == "" {
		return w.To
	}
	i := eventIndex(events, w.ToEvent)
	if i < 0 || w.ToEnd || events[i].When.After != "" || events[i].When.Alert != nil || events[i].When.Never() {
		return 0
	}
	return time.Duration(events[i].When.At) + w.To
}

// toolCommands returns the admin commands that the command selector accepts.
func toolCommands() (names []string) {
	for c := range wire.NumCommands {
		if c.IsAdmin() {
			names = append(names, collect.ToolCommand(c))
		}
	}
	return names
}

// selectableReasons returns the values of the reason selector for metric: causes of
// key loss for keys.missing, and timeline reasons otherwise.
func selectableReasons(metric string) []string {
	if metric != "keys.missing" {
		return Reasons()
	}
	var reasons []string
	for f := keyspace.Dropped; f < keyspace.NumLossCauses; f++ {
		reasons = append(reasons, f.String())
	}
	return reasons
}

// selectableKinds returns the values of the kind selector for metric: error kinds for
// the error metrics, and timeline kinds otherwise.
func selectableKinds(metric string) []string {
	if metric == "errors.count" || metric == "errors.rate" {
		return errorKinds()
	}
	return EventKinds()
}

func eventNames(s *Settings) []string {
	var names []string
	for i := range s.Events {
		names = append(names, s.Events[i].Name)
	}
	return names
}

func workloadNames(s *Settings) []string {
	var names []string
	for i := range s.Workloads {
		names = append(names, s.Workloads[i].Name)
	}
	return names
}

// selectableNodes returns the values of the node selector for metric.
func selectableNodes(metric string, s *Settings) []string {
	names := nodeNames(s)
	if m, _ := collect.FindMetric(metric); slices.Contains(m.Selectors, "kind") {
		names = append(names, collect.AllPrimaries, collect.AllReplicas)
	}
	return names
}

// nodeNames returns the names of all nodes, such as "primary 0" and "replica 0.0".
func nodeNames(s *Settings) []string {
	var names []string
	for p := range min(s.Cluster.Primaries, maxPrimaries) {
		names = append(names, fmt.Sprintf("primary %d", p))
		for r := range min(s.Cluster.Replicas.Of(p), maxReplicas) {
			names = append(names, fmt.Sprintf("replica %d.%d", p, r))
		}
	}
	for i := range fault.NumAddedNodes(s.Events) {
		names = append(names, fmt.Sprintf("added %d", i))
	}
	return names
}

// checkCycle rejects t if it completes a cycle of strategies that are compared with
// each other on the same quantity.
func (c *thresholdChecker) checkCycle(at *value, t Threshold) {
	quantity := t.Quantity.String()
	if quantity != t.Reference.Quantity.String() {
		return
	}
	from := t.Strategy + " " + quantity
	if slices.Contains(c.references[from], t.Reference.Strategy) {
		return
	}
	if chain := c.findPath(t.Reference.Strategy, t.Strategy, quantity, map[string]bool{}); chain != nil {
		c.fail(at,
			"the thresholds compare strategies in a cycle: %s -> %s. Remove one of the thresholds",
			t.Strategy, strings.Join(chain,
				" -> "))
		return
	}
	c.references[from] = append(c.references[from], t.Reference.Strategy)
}

// findPath returns a chain of strategies in which each is compared with the next on
// quantity. The chain starts at from and ends at to. It returns nil if there is none.
func (c *thresholdChecker) findPath(from, to, quantity string, visited map[string]bool) []string {
	if from == to {
		return []string{to}
	}
	visited[from] = true
	for _, next := range c.references[from+" "+quantity] {
		if visited[next] {
			continue
		}
		if chain := c.findPath(next, to, quantity, visited); chain != nil {
			return append([]string{from}, chain...)
		}
	}
	return nil
}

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

// errorKinds returns the error codes that an operation can fail with.
func errorKinds() []string {
	var kinds []string
	for v := wire.OK + 1; v < wire.NumStatuses; v++ {
		if code := v.String(); !slices.Contains(kinds, code) {
			kinds = append(kinds, code)
		}
	}
	return kinds
}
