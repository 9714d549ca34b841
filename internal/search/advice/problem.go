package advice

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/resource"
	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A problem is one cause of a strategy's trouble, with everything that a mitigation needs
// to check its preconditions.
type problem struct {
	*scenario.Settings
	outcome  *result.Strategy
	cause    *result.Diagnostic
	culprit  *scenario.Workload // workload most responsible for the cause; the zero value if there are no workloads
	strength int                // how many smaller amounts of the mitigation have fallen short
	isSized  bool               // see [Candidate]
}

// withCause returns p with the given cause and its culprit.
func (p problem) withCause(cause *result.Diagnostic) problem {
	p.cause, p.culprit = cause, &scenario.Workload{}
	if all := p.culprits(); len(all) > 0 {
		p.culprit = all[0]
	}
	return p
}

// culprits returns the workloads that the cause names, or else the one with the highest rate.
func (p *problem) culprits() (all []*scenario.Workload) {
	for _, ref := range p.cause.Refs(result.WorkloadRef) {
		if w := p.Workload(ref.Name); w != nil {
			all = append(all, w)
		}
	}
	if all != nil {
		return all
	}
	for i := range p.Workloads {
		if w := &p.Workloads[i]; all == nil || p.rateOf(w) > p.rateOf(all[0]) {
			all = []*scenario.Workload{w}
		}
	}
	return all
}

// eachCulprit returns a function like apply that treats every culprit and not just the first, as
// when several warm keys add up to an overload.
func eachCulprit(apply func(*problem) edit) func(*problem) edit {
	return func(p *problem) (all edit) {
		var descriptions []string
		for _, w := range p.culprits() {
			one := *p
			one.culprit = w
			e := apply(&one)
			if e.applies() && !all.patch.Touches(e.patch[0].Path) &&
				(!all.applies() || e.isQuestion == all.isQuestion) {
				all, descriptions = all.plus(e), append(descriptions, e.description)
			}
		}
		descriptions = slices.Compact(descriptions)
		if len(descriptions) > 2 {
			return all.describe("%s, and do the same for %d more workloads", descriptions[0], len(descriptions)-1)
		}
		return all.describe("%s", strings.Join(descriptions, ", and "))
	}
}

// scaled returns amount, multiplied by factor for each time that the mitigation has fallen short.
func (p *problem) scaled(amount, factor float64) float64 {
	for range p.strength {
		amount *= factor
	}
	return amount
}

// is reports whether the cause has one of the given rules.
func (p *problem) is(any ...result.Rule) bool { return slices.Contains(any, p.cause.Rule) }

// strains reports whether the cause strains the given resource.
func (p *problem) strains(r resource.Kind) bool { return slices.Contains(p.cause.Strains, r) }

// isBurst reports whether the cause is a burst, or follows from one.
func (p *problem) isBurst() bool { return p.is(rule.Burst) || p.cause.CausedBy == rule.Burst }

// has reports whether the strategy has a diagnostic with one of the given rules, however harmless.
func (p *problem) has(any ...result.Rule) bool {
	return p.outcome.Diagnostic(result.Info, any...) != nil
}

// resultOf returns the outcome of w, or the zero value if there is none.
func (p *problem) resultOf(w *scenario.Workload) *result.Workload {
	return cmp.Or(p.outcome.Workload(w.Name), &result.Workload{})
}

// rateOf returns the operations per second that w starts.
func (p *problem) rateOf(w *scenario.Workload) float64 {
	return max(p.resultOf(w).Offered, p.resultOf(w).Throughput)
}

// failsWith reports whether any operation failed with the given kind of error.
func (p *problem) failsWith(kind string) bool { return p.outcome.Errors.Kinds[kind] > 0 }

// missesObjective reports whether the scenario states an objective on a matching quantity that is not met.
func (p *problem) missesObjective(matches func(result.Quantity) bool) bool {
	return slices.ContainsFunc(p.outcome.SLO.Thresholds, func(t result.Threshold) bool {
		return !t.IsDefault && t.Verdict != result.Pass && matches(t.Quantity)
	})
}

// isCluster reports whether the deployment is a Redis Cluster.
func (p *problem) isCluster() bool { return p.Cluster.Kind == scenario.KindCluster }

// supports reports whether e makes sense for the deployment. A data grid has no Redis version, and
// no node settings other than those for memory. A new slot placement would appear to cure a
// migration only because nothing is left to migrate. Another version must have the workloads' commands.
func (p *problem) supports(e edit) bool {
	main := e.patch[0].Path
	if p.Cluster.GridMembers() > 0 && scenario.Tag(main, "grid") == "false" {
		return false
	}
	for _, s := range e.patch {
		if version, ok := s.Value.(string); ok && s.Path == "cluster.version" && !p.CanRunOn(version) {
			return false
		}
	}
	return !e.placesSlots() || !p.anyEvent((*fault.Event).MovesSlots)
}

// targetUtilization is the utilization that added capacity is sized for.
const targetUtilization = 0.7

// scaleFactor returns the factor by which capacity must grow for the busiest node to have enough
// headroom in CPU and memory. It is at least 2.
func (p *problem) scaleFactor() float64 {
	needed := p.outcome.Cost.MemoryNeeded
	// The unserved load shows how much capacity is missing, unless it is for a hot spot that stays on one node.
	if !p.is(rule.HotKey, rule.HotSlot) || len(p.outcome.Nodes) == 1 {
		needed = max(needed, p.outcome.Offered*(1-p.outcome.Errors.Rate)/max(1, p.outcome.Throughput.Mean))
	}
	return p.scaled(max(2, needed/targetUtilization), 2)
}

// withPrimaries returns the settings for a cluster of n primaries. It replaces lists that
// have an entry for each primary, and keys that are split into one for each primary stay so.
func (p *problem) withPrimaries(n int) edit {
	c := &p.Cluster
	return set("cluster.primaries", n).
		alsoIf(len(c.Replicas) > 1, "cluster.replicas", c.Replicas.Max(), "give all the same number of replicas").
		alsoIf(len(c.Slots) > 0, "cluster.slots", "", "divide the slots evenly").
		plus(p.eachWorkload(func(w *scenario.Workload) edit {
			return splitInto(w, n).also("keep one part of " + w.Name + " on each primary").
				onlyIf(w.Spread && w.Shards == c.Primaries && w.Follows == "")
		}))
}

// notMoved is the trade-off of all mitigations that change the placement of the slots.
const notMoved = "moving the slots is not simulated"

// meanValueSize returns the average size of w's values or elements, in bytes.
func meanValueSize(w *scenario.Workload) int64 {
	if w.ValueSizes == nil {
		return w.ValueSize
	}
	var bytes, weights float64
	for _, s := range w.ValueSizes {
		weight := cmp.Or(s.Weight, 1)
		bytes, weights = bytes+float64(weight*float64(s.Bytes+max(s.Bytes, s.BytesMax))/2), weights+weight
	}
	return int64(bytes / weights)
}

// eachWorkload collects the edits that f returns for the workloads. Their settings are
// relative to the workload's table.
func (p *problem) eachWorkload(f func(*scenario.Workload) edit) (all edit) {
	for i := range p.Workloads {
		all = all.plus(f(&p.Workloads[i]).under(patch.Workload(p.Workloads[i].Name)))
	}
	return all
}

// anyWorkload reports whether f is true for some workload.
func (p *problem) anyWorkload(f func(*scenario.Workload) bool) bool {
	return slices.ContainsFunc(p.Workloads, func(w scenario.Workload) bool { return f(&w) })
}

// onCulprit applies e to the culprit.
func (p *problem) onCulprit(e edit) edit { return e.under(patch.Workload(p.culprit.Name)) }

// onCulpritKeys applies f to every workload that shares keys with the culprit, so that
// readers and writers still agree on them.
func (p *problem) onCulpritKeys(f func(*scenario.Workload) edit) edit {
	return p.eachWorkload(func(w *scenario.Workload) edit { return f(w).onlyIf(w.Overlaps(&p.culprit.Spec)) })
}

// onCulpritLayout applies f, which splits or copies keys, to the workloads that decide how the culprit's are stored.
func (p *problem) onCulpritLayout(f func(*scenario.Workload) edit) edit {
	return p.onCulpritKeys(func(w *scenario.Workload) edit { return f(w).onlyIf(p.decidesLayout(w)) })
}

// decidesLayout reports whether w, which has keys of the culprit, is the culprit or states shards or copies itself.
// The other workloads follow, for only the keys that they share.
func (p *problem) decidesLayout(w *scenario.Workload) bool {
	return w.Name == p.culprit.Name || max(w.Shards, w.Copies) > 1 && w.Follows == ""
}

// anyOnCulpritKeys reports whether f is true for some workload that shares keys with the culprit.
func (p *problem) anyOnCulpritKeys(f func(*scenario.Workload) bool) bool {
	return p.anyWorkload(func(w *scenario.Workload) bool { return w.Overlaps(&p.culprit.Spec) && f(w) })
}

// eachEvent collects the edits that f returns for the events that are enabled. Their
// settings are relative to the event's table.
func (p *problem) eachEvent(f func(*fault.Event) edit) (all edit) {
	for i := range p.Events {
		if e := &p.Events[i]; !e.When.Never() {
			all = all.plus(f(e).under(patch.Event(e.Name)))
		}
	}
	return all
}

// anyEvent reports whether f is true for some event that is enabled.
func (p *problem) anyEvent(f func(*fault.Event) bool) bool {
	return slices.ContainsFunc(p.Events, func(e fault.Event) bool { return !e.When.Never() && f(&e) })
}

// targets reports whether some event selects its targets by the given kind.
func (p *problem) targets(kind fault.SelectorKind) bool {
	return slices.ContainsFunc(p.Events, func(e fault.Event) bool {
		return slices.ContainsFunc(
			slices.Concat(e.Nodes, e.Others),
			func(s fault.Selector) bool { return s.Kind == kind },
		)
	})
}

// notableShare is the share of a workload's operations from which it is worth offloading them.
const notableShare = 0.3

// isReadHeavy reports whether enough of w's operations are reads for offloading them to matter.
func isReadHeavy(w *scenario.Workload) bool { return w.ReadShare() >= notableShare }

// isCacheable reports whether w is read-heavy and its reads can use a local cache.
func isCacheable(w *scenario.Workload) bool {
	return isReadHeavy(w) && (w.Sent() == nil || sends(w, wire.Command.IsCacheable))
}

// sends reports whether w sends a command that satisfies f.
func sends(w *scenario.Workload, f func(wire.Command) bool) bool {
	return slices.ContainsFunc(w.Sent(), f)
}

// nameOf returns the name by which a scenario refers to c.
func nameOf(c wire.Command) string { return strings.ToLower(c.String()) }

// named returns a predicate that matches commands by their space-separated names.
func named(names string) func(wire.Command) bool {
	return func(c wire.Command) bool { return slices.Contains(strings.Fields(names), nameOf(c)) }
}

func isScript(c wire.Command) bool { return c.Complexity() == wire.Scripted }

// replaceCommands returns the settings that make w send other commands. The keys of
// replacements are lowercase command names.
func replaceCommands(w *scenario.Workload, replacements map[string]string) edit {
	var mix patch.Patch
	changed := false
	for _, s := range w.NamedCommands() {
		name, ok := replacements[strings.ToLower(s.Command)]
		changed = changed || ok
		key := patch.Key(cmp.Or(name, s.Command))
		if i := slices.IndexFunc(mix, func(entry patch.Change) bool { return entry.Path == key }); i >= 0 {
			mix[i].Value = mix[i].Value.(float64) + s.Share
		} else {
			mix = mix.Set(key, s.Share)
		}
	}
	switch {
	case !changed:
		return edit{}
	case w.Kind.Accepts("mix"):
		return set("mix", mix)
	}
	return set("command", mix[0].Path.Keys()[0])
}

// inPages returns the settings with which w visits the given number of elements in pages, by
// sending the named command repeatedly. A page has 1,000 elements, or 100 if w already sends no more than that.
func (p *problem) inPages(w *scenario.Workload, command string, elements int) edit {
	c, _ := w.Lookup(command)
	size := int(p.scaled(1000, 0.25))
	if elements/w.PagesOf(c) <= 1000 {
		size /= 10
	}
	// Every page goes to every shard or copy, and the commands of one operation are limited.
	size = max(size, ceilDiv(elements, workloads.MaxCommandsPerOp/max(1, w.Shards, w.Copies)))
	isSmaller := w.PagesOf(c) < ceilDiv(elements, size)
	return set(entry("counts", command), size).and(entry("pages", command), ceilDiv(elements, size)).
		also(fmt.Sprintf("limit each %s to %s", c, text.Plural(size, "element"))).
		onlyIf(isSmaller && w.Kind.Accepts("pages") && w.ConsumerProtocol() == nil)
}

func ceilDiv(a, b int) int { return (a + b - 1) / b }

// roundUp returns the smallest number with two significant digits that is not below x.
func roundUp(x float64) int64 {
	x = min(x, 1e17) // x is infinite if it was divided by the rate of an idle workload
	unit := int64(1)
	for x > float64(100*unit) {
		unit *= 10
	}
	return unit * int64(math.Ceil(x/float64(unit)))
}

// roundDuration is like roundUp for a duration in seconds.
func roundDuration(seconds float64) time.Duration { return time.Duration(roundUp(seconds * 1e9)) }

// inWords formats a duration for a description.
func inWords(d time.Duration) string { return text.Seconds(d.Seconds()) }
