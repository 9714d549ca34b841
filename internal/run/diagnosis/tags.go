package diagnosis

import (
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/result"
	"hotslot/sim/slots"
)

var _ = define(threadRule(Rule{
	Name:     rule.UnevenTags,
	Title:    "unevenly spread hash tags",
	Explains: []result.Rule{rule.HotSlot},
	Metrics:  balanceMetrics,
	Doc:      "a primary is busy with more than its share of a workload's hash tags, or idle for lack of any",
	Principle: "The hash of a tag decides which primary serves its keys. A few tags rarely spread evenly, " +
		"unless they are chosen to do so.",
}), detectUnevenTags)

func detectUnevenTags(p *pass) {
	for i := range p.Workloads() {
		if onNode := p.TagsPerNode(i); onNode != nil {
			p.reportUnevenTags(i, onNode)
		}
	}
}

// reportUnevenTags reports workload i if the number of its tags on each node explains an uneven load.
func (p *pass) reportUnevenTags(i int, onNode []int) {
	var tags, primaries, used, idle, idleWithoutTags int
	for node, n := range onNode {
		if p.SlotsOwned(node) == 0 {
			continue
		}
		tags, primaries, used = tags+n, primaries+1, used+min(1, n)
		if p.s.Nodes[node].Commands == 0 {
			idle, idleWithoutTags = idle+1, idleWithoutTags+1-min(1, n)
		}
	}
	workload := p.workloadRef(i)
	spread := say("the %s hash tags of workload %s are spread unevenly", tags, workload.Name)
	if used < primaries {
		spread = say("the %s hash tags of workload %s land on only %s of the %s primaries",
			tags, workload.Name, used, primaries)
	}
	var f *finding
	eachThread(func(t *thread) {
		n := onNode[p.primaryOf(t.node)]
		switch weight := t.weighExtraTags(i, n, float64(tags)/float64(primaries), tags); {
		case weight < notable:
		case f == nil:
			f = t.conclude(weight, refs(workload), "%s; %s has %s of them, and is %s",
				spread, p.name(t.node), n, t.state())
		default:
			t.extend(f, weight)
		}
	})(p)
	if idleWithoutTags > 0 && p.missedOn(metric.NodesUsed) != nil {
		if f == nil {
			f = p.report(result.Info, refs(workload), "%s", spread)
		}
		f.accountsFor(p, fraction(float64(idleWithoutTags), float64(idle)), metric.NodesUsed)
	}
}

// weighExtraTags returns the share of the thread's work that an even spread of the tags of workload i would take away.
// The node has n of all the tags, and a primary has mean on average. It returns 0 if the load comes from the popularity
// of some tags rather than their number.
func (t *thread) weighExtraTags(i, n int, mean float64, all int) float64 {
	match := func(w *work) bool { return w.Workload == i }
	own := matching(t.inside, match)
	bySlot := groupBy(own, workTime, bySlot)
	isHot := func(g group[slots.Slot]) bool { return g.amount*float64(n) > 2*total(own, anyWork, workTime) }
	if t.episodic || !t.isLoaded() && !t.missesBalance() || slices.ContainsFunc(bySlot, isHot) {
		return 0
	}
	// A primary with more than its share of the slots is the subject of another rule.
	fair := math.Ceil(max(mean, float64(all)*t.SlotsOwned(t.primaryOf(t.node))/slots.Count) - slight)
	return float64(t.weigh(match) * (1 - fraction(fair, float64(n))))
}
