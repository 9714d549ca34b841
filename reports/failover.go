package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// actorsMost is how many nodes the story of a failover shows.
const actorsMost = 8

// settling is how long after an election, in microseconds, events still belong to it.
const settling = 1_000_000

// A failover is what a recording has about the first node that others took for failed.
type failover struct {
	*result.Recording
	Story
	failed string
	began  int64 // microseconds from the beginning of the run
	until  int64 // later events are of another failure
	last   int64 // of what has been told
}

// FailoverStory tells how a cluster dealt with the first node that failed; a story without steps if none did.
func FailoverStory(r *result.Recording) Story {
	f := failover{Recording: r, until: math.MaxInt64}
	// A node that was replaced tells more than one that failed, and that more than one that was only suspected.
	for _, kind := range []string{"pfail", "fail", "election-won"} {
		i := slices.IndexFunc(r.Events, func(e result.Event) bool {
			return e.Kind == kind && slices.ContainsFunc(r.Events, func(p result.Event) bool {
				return p.Kind == "pfail" && p.About == e.About && p.Micros <= e.Micros
			})
		})
		if i >= 0 {
			f.failed = r.Events[i].About
		}
	}
	if f.failed == "" {
		return Story{}
	}
	f.Name = "Failure of " + f.failed
	if won := f.first("election-won"); won != nil {
		f.Name, f.until = "Failover of "+f.failed, won.Micros+settling
	}
	if f.first("pfail") == nil { // the node was replaced before anyone suspected it
		return Story{}
	}
	f.chooseActors()
	f.tellFault()
	f.tellSuspicions()
	f.tellElection()
	f.tellEnd()
	slices.SortStableFunc(f.Steps, func(a, b StoryStep) int { return cmp.Compare(a.Micros, b.Micros) })
	return f.Story
}

// about returns the events of a kind about the failed node, or of it, since the fault.
func (f *failover) about(kind string) (all []*result.Event) {
	for i := range f.Events {
		if e := &f.Events[i]; e.Kind == kind && e.Micros >= f.began && e.Micros < f.until &&
			(e.About == f.failed || e.About == "") {
			all = append(all, e)
		}
	}
	return all
}

// first returns the first of those events; nil if there is none.
func (f *failover) first(kind string) *result.Event {
	if all := f.about(kind); all != nil {
		return all[0]
	}
	return nil
}

// chooseActors takes the failed node, those that acted, and others while there is room.
func (f *failover) chooseActors() {
	f.actor(f.failed)
	for _, kind := range []string{"election-won", "fail", "pfail"} {
		if e := f.first(kind); e != nil {
			f.actor(e.Node)
		}
	}
	for _, kind := range []string{"election-started", "vote-granted", "fail", "pfail"} {
		for _, e := range f.Events {
			if e.Kind == kind && len(f.Actors) < actorsMost {
				f.actor(e.Node)
			}
		}
	}
	slices.Sort(f.Actors)
}

// add adds a step at some nodes, of which only those with a place are drawn.
func (f *failover) add(at int64, title, meaning string, nodes ...string) *StoryStep {
	s := StoryStep{Micros: float64(max(0, at-f.began)), Title: title, Text: meaning}
	for _, node := range nodes {
		if i := slices.Index(f.Actors, node); i >= 0 {
			s.At = append(s.At, i)
		}
	}
	f.last = at
	f.Steps = append(f.Steps, s)
	return &f.Steps[len(f.Steps)-1]
}

// arrows draws the packets of a type between two instants, from a node or, if that is "", to one.
func (f *failover) arrows(s *StoryStep, kind, from, to string, since int64) (drawn int) {
	for _, p := range f.Packets {
		if p.Type != kind || p.Sent < float64(since)-1 || from != "" && p.From != from || to != "" && p.To != to {
			continue
		}
		drawn++
		i, j := slices.Index(f.Actors, p.From), slices.Index(f.Actors, p.To)
		drawnAlready := func(a StoryArrow) bool { return a.From == i && a.To == j }
		if i >= 0 && j >= 0 && !slices.ContainsFunc(s.Arrows, drawnAlready) {
			s.Arrows = append(s.Arrows, StoryArrow{From: i, To: j, Takes: p.Arrived - p.Sent})
		}
	}
	if len(s.Arrows) > 0 {
		s.Arrows[0].Label = kind
	}
	return drawn
}

// tellFault finds what was done to the node before it was suspected.
func (f *failover) tellFault() {
	suspected := f.first("pfail")
	for _, e := range f.Events {
		if e.Micros > suspected.Micros {
			break
		}
		if done := strikes[e.Kind]; done != "" && (e.Node == f.failed || e.Node == "") {
			f.began = e.Micros
			f.Steps = nil
			step := f.add(e.Micros, fmt.Sprintf("%s: %s.", text.Capital(f.failed), done),
				"The other nodes have not noticed yet. Clients get errors or no reply.", f.failed)
			step.Ends = e.Kind == "kill" || e.Kind == "host-crash"
		}
	}
	if f.Steps == nil {
		f.began = suspected.Micros
	}
}

// tellSuspicions tells PFAIL node by node, and how it became FAIL.
func (f *failover) tellSuspicions() {
	for i, e := range f.about("pfail") {
		if !slices.Contains(f.Actors, e.Node) {
			continue
		}
		meaning := ""
		if i == 0 {
			meaning = "The node has not replied within the node timeout. PFAIL is only one node's view."
		}
		f.add(e.Micros, fmt.Sprintf("%s marks %s as PFAIL.", text.Capital(e.Node), f.failed), meaning, e.Node).Label = "PFAIL"
	}
	fails := f.about("fail")
	if len(fails) == 0 {
		return
	}
	e := fails[0]
	for i := len(f.Packets) - 1; i >= 0; i-- { // the report that made a majority
		p := &f.Packets[i]
		if p.About == f.failed && p.Flag == "PFAIL" && p.To == e.Node && p.Arrived <= float64(e.Micros)+1 &&
			!strings.HasPrefix(p.From, "replica ") {

			from, to := slices.Index(f.Actors, p.From), slices.Index(f.Actors, p.To)
			if from >= 0 && to >= 0 {
				step := f.add(int64(p.Sent), fmt.Sprintf("%s reports the PFAIL in a %s.", text.Capital(p.From), p.Type),
					"Failure reports spread through the gossip section of regular heartbeats.")
				step.Arrows = []StoryArrow{{from, to, p.Type, p.Arrived - p.Sent}}
			}
			break
		}
	}
	step := f.add(e.Micros, fmt.Sprintf("%s marks %s as FAIL and broadcasts this to all nodes.", text.Capital(e.Node), f.failed),
		"A majority of the primaries have reported it as failing.", e.Node)
	f.arrows(step, "FAIL", e.Node, "", e.Micros)
	if down := f.about("state-fail"); len(down) > 0 {
		step.Text += " Nodes report cluster_state:fail, because some slots have no primary."
	}
}

// tellElection tells who asks for votes, and who gets them.
func (f *failover) tellElection() {
	if e := f.first("election-scheduled"); e != nil {
		f.add(e.Micros, fmt.Sprintf("%s waits %s before requesting votes.", text.Capital(e.Node),
			text.Micros.Number(float64(e.Numbers["delay_ms"])*1000)),
			"The delay lets FAIL reach all nodes and gives the most up-to-date replica a head start.", e.Node).Label = "waits"
	}
	for _, e := range f.about("election-started") {
		if won := f.first("election-won"); won != nil && e.Micros > won.Micros {
			break
		}
		step := f.add(e.Micros, fmt.Sprintf("%s starts an election in epoch %d.", text.Capital(e.Node), e.Numbers["epoch"]), "", e.Node)
		if f.arrows(step, "FAILOVER_AUTH_REQUEST", e.Node, "", e.Micros); step.Arrows != nil {
			step.Arrows[0].Label += fmt.Sprintf(", epoch %d", e.Numbers["epoch"])
		}
	}
	won := f.about("election-won")
	if len(won) == 0 {
		return
	}
	e := won[0]
	votes := StoryStep{Title: "Primaries vote for " + e.Node + ".", Text: "Each primary has one vote per epoch."}
	if n := f.arrows(&votes, "FAILOVER_AUTH_ACK", "", e.Node, f.last); n > 0 {
		votes.Micros = float64(e.Micros - f.began)
		for _, p := range f.Packets {
			if p.Type == "FAILOVER_AUTH_ACK" && p.To == e.Node && p.Sent >= float64(f.last) {
				votes.Micros = min(votes.Micros, max(0, p.Sent-float64(f.began)))
			}
		}
		f.Steps = append(f.Steps, votes)
	}
	f.add(e.Micros, fmt.Sprintf("%s has a majority and is promoted.", text.Capital(e.Node)),
		"It claims the slots with a new, higher configEpoch, so all nodes accept it as the owner.", e.Node).Label = "promoted"
}

// tellEnd tells when the cluster serves all slots again.
func (f *failover) tellEnd() {
	won := f.about("election-won")
	if len(won) == 0 {
		if back := cmp.Or(f.first("fail-cleared"), f.first("pfail-cleared")); back != nil && back.Micros >= f.last {
			f.add(back.Micros, fmt.Sprintf("%s hears from %s again.", text.Capital(back.Node), f.failed), "No replica was promoted.", back.Node)
		} else {
			f.add(f.last, "No replica is promoted in its place before the run ends.", "")
		}
		return
	}
	var last int64
	var nodes []string
	for _, e := range f.about("state-ok") {
		if e.Micros >= won[0].Micros {
			last = e.Micros
			nodes = append(nodes, e.Node)
		}
	}
	if last > 0 {
		f.add(last, "The nodes have learned of the new primary, and all slots are available again.",
			fmt.Sprintf("The failover took %s.", text.Micros.Number(float64(last-f.began))), nodes...)
	}
}
