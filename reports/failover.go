package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/text"
	"hotslot/result"
)

// maxActors limits the number of nodes shown in a failover story.
const maxActors = 8

// failoverSettleTime is how long after an election, in microseconds, events are still
// attributed to that failover.
const failoverSettleTime = 1_000_000

// A failoverBuilder builds the story of one node failure from a playback.
type failoverBuilder struct {
	*result.Playback
	Story
	failedNode   string
	start        int64 // time of the fault, in microseconds since the start of the run
	end          int64 // events from this time on belong to a different failure
	lastStepTime int64 // time of the most recently added step
}

// FailoverStory describes how the cluster handled a node failure. It returns a story
// without steps if no node was suspected of failing.
func FailoverStory(r *result.Playback) Story {
	f := failoverBuilder{Playback: r, end: math.MaxInt64}
	// Prefer a node that was replaced, then one marked FAIL, then one only marked PFAIL.
	for _, kind := range []string{"pfail", "fail", "election-won"} {
		i := slices.IndexFunc(r.Events, func(e result.Event) bool {
			return e.Kind == kind && slices.ContainsFunc(r.Events, func(p result.Event) bool {
				return p.Kind == "pfail" && p.Peer == e.Peer && p.Micros <= e.Micros
			})
		})
		if i >= 0 {
			f.failedNode = r.Events[i].Peer
		}
	}
	if f.failedNode == "" {
		return Story{}
	}
	f.Name = "Failure of " + f.failedNode
	if won := f.first("election-won"); won != nil {
		f.Name, f.end = "Failover of "+f.failedNode, won.Micros+failoverSettleTime
	}
	if f.first("pfail") == nil { // the node was replaced before anyone suspected it
		return Story{}
	}
	f.chooseActors()
	f.addFault()
	f.addIsolation()
	f.addDetection()
	f.addElection()
	f.addRecovery()
	slices.SortStableFunc(f.Steps, func(a, b StoryStep) int { return cmp.Compare(a.Micros, b.Micros) })
	return f.Story
}

// eventsOfKind returns the events of the given kind between f.start and f.end, except
// those about a node other than the failed one.
func (f *failoverBuilder) eventsOfKind(kind string) (all []*result.Event) {
	for i := range f.Events {
		if e := &f.Events[i]; e.Kind == kind && e.Micros >= f.start && e.Micros < f.end &&
			(e.Peer == f.failedNode || e.Peer == "") {
			all = append(all, e)
		}
	}
	return all
}

// first returns the first event from eventsOfKind, or nil if there is none.
func (f *failoverBuilder) first(kind string) *result.Event {
	if all := f.eventsOfKind(kind); all != nil {
		return all[0]
	}
	return nil
}

// chooseActors selects the nodes to show: the failed node, the main participants in the
// failover, and others up to maxActors.
func (f *failoverBuilder) chooseActors() {
	f.actorIndex(f.failedNode)
	for _, kind := range []string{"election-won", "fail", "pfail"} {
		if e := f.first(kind); e != nil {
			f.actorIndex(e.Node)
		}
	}
	for _, kind := range []string{"election-started", "vote-granted", "fail", "pfail"} {
		for _, e := range f.Events {
			if e.Kind == kind && len(f.Actors) < maxActors {
				f.actorIndex(e.Node)
			}
		}
	}
	slices.Sort(f.Actors)
}

// addStep appends a step that happens at the given nodes. Nodes that are not actors are
// ignored.
func (f *failoverBuilder) addStep(at int64, title, meaning string, nodes ...string) *StoryStep {
	s := StoryStep{Micros: float64(max(0, at-f.start)), Title: title, Text: meaning}
	for _, node := range nodes {
		if i := slices.Index(f.Actors, node); i >= 0 {
			s.At = append(s.At, i)
		}
	}
	f.lastStepTime = at
	f.Steps = append(f.Steps, s)
	return &f.Steps[len(f.Steps)-1]
}

// addArrows adds arrows to s for the packets of the given kind sent at or after since.
// An empty from or to matches any node. It returns the number of matching packets,
// including those that are not drawn.
func (f *failoverBuilder) addArrows(s *StoryStep, kind, from, to string, since int64) (drawn int) {
	for _, p := range f.Packets {
		if p.Type != kind || p.Sent < float64(since)-1 || from != "" && p.From != from || to != "" && p.To != to {
			continue
		}
		drawn++
		i, j := slices.Index(f.Actors, p.From), slices.Index(f.Actors, p.To)
		drawnAlready := func(a StoryArrow) bool { return a.From == i && a.To == j }
		if i >= 0 && j >= 0 && !slices.ContainsFunc(s.Arrows, drawnAlready) {
			s.Arrows = append(s.Arrows, StoryArrow{From: i, To: j, Duration: p.Arrived - p.Sent})
		}
	}
	if len(s.Arrows) > 0 {
		s.Arrows[0].Label = kind
	}
	return drawn
}

// addFault adds a step for the last fault injected before the node was first suspected.
func (f *failoverBuilder) addFault() {
	suspected := f.first("pfail")
	for _, e := range f.Events {
		if e.Micros > suspected.Micros {
			break
		}
		if done := faultLabels[e.Kind]; done != "" && (e.Node == f.failedNode || e.Node == "") {
			f.start = e.Micros
			f.Steps = nil
			step := f.addStep(e.Micros, fmt.Sprintf("%s: %s.", text.Capitalize(f.failedNode), done),
				"The other nodes have not noticed yet.", f.failedNode)
			step.Terminates = e.Kind == "kill" || e.Kind == "host-crash"
		}
	}
	if f.Steps == nil {
		f.start = suspected.Micros
	}
}

// addIsolation adds a step if the failed node is still running, and finds that the cluster is down.
func (f *failoverBuilder) addIsolation() {
	for _, e := range f.eventsOfKind("state-fail") {
		if e.Node == f.failedNode {
			f.addStep(e.Micros, text.Capitalize(e.Node)+" reports cluster_state:fail.",
				"A node does so if it cannot reach a majority of the primaries, or if a slot has no primary. "+
					"It then rejects writes.", e.Node)
			return
		}
	}
}

// addDetection adds a step for each actor's PFAIL and for the escalation to FAIL.
func (f *failoverBuilder) addDetection() {
	for i, e := range f.eventsOfKind("pfail") {
		if !slices.Contains(f.Actors, e.Node) {
			continue
		}
		meaning := ""
		if i == 0 {
			meaning = "The node has not replied within the node timeout. PFAIL is only one node's view."
		}
		f.addStep(e.Micros, fmt.Sprintf("%s marks %s as PFAIL.", text.Capitalize(e.Node), f.failedNode), meaning,
			e.Node).Label = "PFAIL"
	}
	fails := f.eventsOfKind("fail")
	if len(fails) == 0 {
		return
	}
	e := fails[0]
	for i := len(f.Packets) - 1; i >= 0; i-- { // find the report that completed the quorum
		p := &f.Packets[i]
		if p.Subject == f.failedNode && p.Flag == "PFAIL" && p.To == e.Node && p.Arrived <= float64(e.Micros)+1 &&
			f.ownsSlots(p.From, p.Sent/1e6) { // Only the reports of primaries count.

			from, to := slices.Index(f.Actors, p.From), slices.Index(f.Actors, p.To)
			if from >= 0 && to >= 0 {
				step := f.addStep(int64(p.Sent),
					fmt.Sprintf("%s reports the PFAIL in a %s.", text.Capitalize(p.From), p.Type),
					"Failure reports spread through the gossip section of regular heartbeats.")
				step.Arrows = []StoryArrow{{from, to, p.Type, p.Arrived - p.Sent}}
			}
			break
		}
	}
	step := f.addStep(e.Micros,
		fmt.Sprintf("%s marks %s as FAIL and broadcasts this to all nodes.", text.Capitalize(e.Node), f.failedNode),
		"A majority of the primaries have reported it as failing.", e.Node)
	f.addArrows(step, "FAIL", e.Node, "", e.Micros)
	if slices.ContainsFunc(f.eventsOfKind("state-fail"), func(e *result.Event) bool { return e.Node != f.failedNode }) {
		step.Text += " Nodes report cluster_state:fail, because some slots have no primary."
	}
}

// ownsSlots reports whether a node serves any slot at a time in seconds. Its name does not tell, because
// it keeps the name through a failover.
func (f *failoverBuilder) ownsSlots(node string, at float64) bool {
	var owned [16384]bool // by slot
	for _, o := range f.Owners {
		for slot := max(0, o.First); slot <= min(o.Last, len(owned)-1) && o.Seconds <= at; slot++ {
			owned[slot] = o.Node == node
		}
	}
	return slices.Contains(owned[:], true)
}

// addElection adds the steps for the election delay, the vote and the promotion.
func (f *failoverBuilder) addElection() {
	if e := f.first("election-scheduled"); e != nil {
		f.addStep(e.Micros, fmt.Sprintf("%s waits %s before requesting votes.", text.Capitalize(e.Node),
			text.Micros.Number(float64(e.Numbers["delay_ms"])*1000)),
			"The delay lets FAIL reach all nodes and gives the most up-to-date replica a head start.",
			e.Node).Label = "waits"
	}
	for _, e := range f.eventsOfKind("election-started") {
		if won := f.first("election-won"); won != nil && e.Micros > won.Micros {
			break
		}
		step := f.addStep(e.Micros,
			fmt.Sprintf("%s starts an election in epoch %d.", text.Capitalize(e.Node), e.Numbers["epoch"]), "", e.Node)
		f.addArrows(step, "FAILOVER_AUTH_REQUEST", e.Node, "", e.Micros)
		if step.Arrows != nil {
			step.Arrows[0].Label += fmt.Sprintf(", epoch %d", e.Numbers["epoch"])
		}
	}
	won := f.eventsOfKind("election-won")
	if len(won) == 0 {
		return
	}
	e := won[0]
	votes := StoryStep{Title: "Primaries vote for " + e.Node + ".", Text: "Each primary has one vote per epoch."}
	if n := f.addArrows(&votes, "FAILOVER_AUTH_ACK", "", e.Node, f.lastStepTime); n > 0 {
		votes.Micros = float64(e.Micros - f.start)
		for _, p := range f.Packets {
			if p.Type == "FAILOVER_AUTH_ACK" && p.To == e.Node && p.Sent >= float64(f.lastStepTime) {
				votes.Micros = min(votes.Micros, max(0, p.Sent-float64(f.start)))
			}
		}
		f.Steps = append(f.Steps, votes)
	}
	f.addStep(e.Micros, fmt.Sprintf("%s has a majority and is promoted.", text.Capitalize(e.Node)),
		"It claims the slots with a new, higher configEpoch, so all nodes accept it as the owner.",
		e.Node).Label = "promoted"
}

// addRecovery adds the final step: the cluster recovers, the failed node returns, or the
// run ends first.
func (f *failoverBuilder) addRecovery() {
	won := f.eventsOfKind("election-won")
	if len(won) == 0 {
		f.addEndWithoutPromotion()
		return
	}
	var last int64
	var nodes []string
	for _, e := range f.eventsOfKind("state-ok") {
		if e.Micros >= won[0].Micros {
			last = e.Micros
			nodes = append(nodes, e.Node)
		}
	}
	if last > 0 {
		f.addStep(last, "The nodes have learned of the new primary, and all slots are available again.",
			fmt.Sprintf("The failover took %s.", text.Micros.Number(float64(last-f.start))), nodes...)
	}
}

// addEndWithoutPromotion adds the final step of a story in which no replica wins an election.
func (f *failoverBuilder) addEndWithoutPromotion() {
	back := cmp.Or(f.first("fail-cleared"), f.first("pfail-cleared"))
	fails := f.eventsOfKind("fail")
	hasSlots := slices.ContainsFunc(f.Owners, func(o result.Ownership) bool { return o.Node == f.failedNode })
	switch {
	case back != nil && back.Micros >= f.lastStepTime:
		f.addStep(back.Micros, fmt.Sprintf("%s hears from %s again.", text.Capitalize(back.Node), f.failedNode),
			"No replica was promoted.", back.Node)
	case len(fails) > 0 && len(f.Owners) > 0 && !hasSlots:
		f.addStep(
			fails[len(fails)-1].Micros,
			text.Capitalize(f.failedNode)+" owns no slots, so it is not replaced.",
			"",
		)
	default:
		f.addStep(f.lastStepTime, "No replica is promoted in its place before the run ends.", "")
	}
}

// faultLabels maps each kind of fault event to a description of its effect.
var faultLabels = map[string]string{"kill": "killed", "host-crash": "host crashed", "pause": "paused",
	"partition": "partitioned", "link-degraded": "link degraded", "replication-cut": "replication link cut",
	"block": "blocked", "fork": "blocked by a fork"}
