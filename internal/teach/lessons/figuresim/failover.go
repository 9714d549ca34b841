package figuresim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/reports/page/figure"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// maxActions limits the length of the run behind a failover figure.
const maxActions = 40

// settleTimeouts is how long a run continues after its last action, in node timeouts. That is enough to
// detect a failure, lose an election, and hold another one four node timeouts later.
const settleTimeouts = 8

// stepMicros is the longest period that one step covers. It is enough for a packet to take effect.
const stepMicros = 5000

// faultActions maps the actions that begin a fault to the events that simulate them.
var faultActions = map[string]fault.Do{figure.Kill: fault.DoKill, figure.Isolate: fault.DoPartition}

// eventName returns the name of the scenario event for the action with the given index.
func eventName(action int) string { return fmt.Sprint("action-", action+1) }

// scheduleActions returns the settings that add actions to s, and make the run long enough for their effects.
func scheduleActions(s *scenario.Settings, actions []figure.Action) (set patch.Patch, err error) {
	if len(actions) > maxActions {
		return nil, fmt.Errorf("a run can have at most %d actions. Step back, or start over", maxActions)
	}
	for i := range s.Events {
		if e := &s.Events[i]; !e.When.Never() {
			return nil, fmt.Errorf(`a failover figure shows only its own actions. Add set = ["event.%s.at=never"]`,
				e.Name)
		}
	}
	var last time.Duration
	for i, a := range actions {
		if err := schema.CheckChoice(
			"action",
			a.Do,
			[]string{figure.Kill, figure.Isolate, figure.Restore},
		); err != nil {
			return nil, err
		}
		if a.At <= last {
			return nil, fmt.Errorf("action %d: at must be later than %v", i+1, last)
		}
		last = a.At
		if a.Do == figure.Restore {
			if !slices.ContainsFunc(actions[:i], func(b figure.Action) bool { return b.Node == a.Node }) {
				return nil, fmt.Errorf("action %d: kill or isolate %q before restoring it", i+1, a.Node)
			}
			continue
		}
		event := patch.Set("at", a.At).Set("do", faultActions[a.Do]).Set("node", a.Node)
		restores := func(b figure.Action) bool { return b.Do == figure.Restore && b.Node == a.Node }
		if j := slices.IndexFunc(actions[i:], restores); j >= 0 {
			event = event.Set("for", actions[i+j].At-a.At)
			if a.Do == figure.Kill {
				event = event.Set("keep_data", true)
			}
		}
		set = set.Set(patch.Event(eventName(i)), event)
	}
	// Below a node timeout of one second, elections are not retried any sooner.
	end := last + settleTimeouts*max(s.Cluster.NodeTimeout, time.Second)
	return set.Set("warmup", time.Duration(0)).Set("duration", end.Truncate(time.Millisecond)), nil
}

// failoverView replays the timeline of a run as steps. It expects view.Actions to be set.
func failoverView(_ *figureSpec, r *Run, view *figure.View) error {
	if c := &r.settings.Cluster; !c.Gossip || c.Kind != scenario.KindCluster {
		return errors.New("a failover figure needs a Redis Cluster with cluster.gossip = true")
	}
	targets := map[string]string{}
	for i, a := range view.Actions {
		targets[eventName(i)] = a.Node
	}
	p := replay{clusterState: newClusterState(r), packets: r.Playback.Packets}
	start := view.Actions[0].At.Microseconds()
	p.addStep(start-1, "All nodes are healthy.", "They exchange heartbeats all the time.")
	for _, line := range r.Events {
		if line.Node == "" { // A partition names its event instead of a node.
			line.Node = targets[line.Event]
		}
		e := event{RunEvent: line, node: p.node(line.Node), peer: p.node(line.Peer)}
		e.kind, _ = wire.ParseEventKind(line.Kind) // The timeline has only known kinds.
		if e.node != nil && e.Micros >= start {
			p.add(&e)
		}
	}
	end := r.settings.Duration.Microseconds()
	p.addStep(end, text.Micros.Short(float64(end-p.lastStep().Micros))+" later, the run ends.", outcome(p.describe()))
	view.Steps = p.steps
	return nil
}

// outcome says whether the cluster works at the end of a run.
func outcome(c figure.Cluster) string {
	switch {
	case c.Reachable < c.Majority:
		return "Without a majority of the primaries, no replica can be elected, however long it waits."
	case slices.ContainsFunc(c.Shards, func(s figure.Shard) bool { return !s.Served }):
		return "Some slots are still not served."
	}
	return "All slots are served."
}

// A replay turns events into the steps of a failover figure.
type replay struct {
	*clusterState
	packets []result.Packet
	steps   []figure.Step
	opening *event // the event that began the last step; nil before the first action
}

func (p *replay) lastStep() *figure.Step { return &p.steps[len(p.steps)-1] }

func (p *replay) addStep(micros int64, title, explanation string) {
	p.steps = append(p.steps, figure.Step{Micros: micros, Title: title, Text: explanation, Cluster: p.describe()})
}

// add applies e. An event that is worth narrating begins a step, unless it is one of several of its kind
// that happen together, as votes do. Any other event shows only in the state of the cluster.
func (p *replay) add(e *event) {
	if e.kind == wire.EventFAIL && e.number("reports") > 0 && p.flagging(e.peer, flagFAIL) == 0 {
		p.addReport(e)
	}
	p.apply(e)
	title, explanation := p.narrate(e)
	title = text.Capitalize(title)
	step := p.lastStep()
	isRecent := p.opening != nil && e.Micros-p.opening.Micros <= stepMicros
	switch {
	case title == "" && (!isRecent || p.opening.kind.IsInjected()):
		return // The step of an action keeps its time, so that the reader can add another at the same moment.
	case title == "":
		step.Micros, step.Cluster = e.Micros, p.describe()
		return
	case isRecent && e.kind == p.opening.kind && explanation == step.Text && !e.kind.IsInjected():
		step.Title += " " + title
		step.Micros, step.Cluster = e.Micros, p.describe()
	default:
		p.addStep(e.Micros, title, explanation)
		p.opening = e
	}
	for _, packet := range p.packets {
		delay := int64(packet.Sent) - e.Micros
		if packet.Type == packetSentOn[e.kind] && packet.From == e.Node && -1 <= delay && delay <= stepMicros {
			p.addArrow(&packet)
		}
	}
}

// packetSentOn gives the type of the packets that a node sends on an event.
var packetSentOn = map[wire.EventKind]string{
	wire.EventFAIL:            "FAIL",
	wire.EventElectionStarted: "FAILOVER_AUTH_REQUEST",
	wire.EventVoteGranted:     "FAILOVER_AUTH_ACK",
}

// addReport adds a step for the heartbeat that completed the majority for a FAIL event, if it was recorded.
func (p *replay) addReport(e *event) {
	for _, packet := range slices.Backward(p.packets) {
		age := e.Micros - int64(packet.Arrived)
		isReport := packet.Flag == flagPFAIL && packet.Subject == e.Peer && p.node(packet.From).isOwner()
		if isReport && packet.To == e.Node && -1 <= age && age <= stepMicros {
			p.addStep(max(int64(packet.Sent), p.lastStep().Micros),
				fmt.Sprintf("%s tells %s that it suspects %s.", text.Capitalize(packet.From), e.Node, e.Peer),
				"Suspicions spread with the regular heartbeats.")
			p.addArrow(&packet)
			return
		}
	}
}

// addArrow adds a packet to the last step, unless it cannot arrive.
func (p *replay) addArrow(packet *result.Packet) {
	from, to := p.node(packet.From), p.node(packet.To)
	arrow := figure.Arrow{From: slices.Index(p.nodes, from), To: slices.Index(p.nodes, to), Type: packet.Type}
	if step := p.lastStep(); from.isReachable() && to.isReachable() && !slices.Contains(step.Arrows, arrow) {
		step.Arrows = append(step.Arrows, arrow)
	}
}
