package livecluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/reports/page/figure"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/gossip"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// reactionTime is longer than a node or the client takes to act on a message that has arrived.
const reactionTime = 5 * time.Millisecond

// traffic holds the messages and the request outcomes of a run so far.
type traffic struct {
	messages  []figure.Message
	outcomes  []outcome
	busyUntil sim.Time // until then, a labeled message may change the picture
}

// An outcome is the end of a request.
type outcome struct {
	at       sim.Time
	status   wire.Status
	isReader bool // the reader sent it, and not the scenario
}

// hasClient reports whether the scenario has sent requests so far, or the reader can.
func (r *run) hasClient() bool { return len(r.outcomes) > 0 || len(r.commands) > 0 }

// hasSteadyTraffic reports whether the scenario has sent requests so far.
func (r *run) hasSteadyTraffic() bool {
	return slices.ContainsFunc(r.outcomes, func(o outcome) bool { return !o.isReader })
}

func (r *run) watchTraffic() {
	r.Net.Watch = r.onMessage
	record := r.Client.OnFailure
	r.Client.OnFailure = func(f client.Failure) {
		record(f)
		r.addOutcome(f.At, f.ID, f.Status)
		if f.ID.Workload() == readerWorkload {
			r.narrateFailure(&f)
		}
	}
}

func (r *run) addOutcome(at sim.Time, id wire.OpID, status wire.Status) {
	r.outcomes = append(r.outcomes, outcome{at, status, id.Workload() == readerWorkload})
}

// onMessage records a message that has left its sender, if the figure shows such messages.
func (r *run) onMessage(depart, arrive sim.Time, to sim.ActorID, m *wire.Message) {
	shown := figure.Message{Sent: time.Duration(depart), Arrived: time.Duration(arrive)}
	switch hosts := &r.Net.Hosts; {
	case m.Kind == wire.MsgBus:
		shown.From, shown.To = r.names[m.From], r.names[to]
		r.describePacket(&shown, m)
	case m.Kind == wire.MsgReplicate:
		shown.From, shown.To, shown.Kind = r.names[m.From], r.names[to], "data"
	case m.Kind == wire.MsgReply && m.Command.IsApplication():
		shown.From, shown.To, shown.Leg = r.names[m.From], figure.ClientName, 2*int(m.Hops)+1
		r.describeReply(&shown, m)
	case m.Kind != wire.MsgRequest:
	case m.Process > hosts.ToolProcess():
		shown.From, shown.To = r.names[hosts.NodeOf(m)], r.names[to]
		r.describeTransfer(&shown, m)
	case m.Process == hosts.ToolProcess():
		shown.From, shown.To = figure.ToolName, r.names[to]
		describeToolCommand(&shown, r.Operator.Command(m))
	case m.Command.IsApplication():
		shown.From, shown.To, shown.Kind, shown.Leg = figure.ClientName, r.names[to], "request", 2*int(m.Hops)
		if m.ID.Workload() == readerWorkload {
			shown.Label = r.reader.sent[m.ID.Number()].text
			if m.Flags&wire.FlagAsking != 0 {
				shown.Label = "ASKING, " + shown.Label
			}
		}
	}
	if shown.Label != "" {
		r.busyUntil = max(r.busyUntil, arrive.Add(reactionTime))
	}
	if shown.Kind != "" {
		r.messages = append(r.messages, shown)
	}
}

// describePacket fills in a message of the cluster bus.
func (r *run) describePacket(shown *figure.Message, m *wire.Message) {
	switch p := r.Nodes[0].Shared().Gossip.At(m.Handle); p.Type {
	case gossip.Fail:
		shown.Kind, shown.Label = "fail", r.name(p.About)+": FAIL"
	case gossip.AuthRequest:
		shown.Kind, shown.Label = "election", "vote for me?"
	case gossip.AuthAck:
		shown.Kind, shown.Label = "election", "yes"
	case gossip.AuthNack:
		shown.Kind, shown.Label = "election", "no"
	default:
		shown.Kind = "heartbeat"
		if slices.ContainsFunc(p.Entries, func(e gossip.Entry) bool { return e.Flags&gossip.PFAIL != 0 }) {
			shown.Kind = "pfail"
		}
		if m.Flags&wire.FlagInboundLink != 0 {
			shown.Leg = 1
		}
	}
}

// describeReply fills in a reply to the client.
func (r *run) describeReply(shown *figure.Message, m *wire.Message) {
	from, arrive := slots.Owner(m.From), sim.Time(shown.Arrived)
	label := describeStatus(m.Status)
	switch m.Status {
	case wire.OK:
		shown.Kind, label = "reply", r.describeValue(m)
		r.addOutcome(arrive, m.ID, wire.OK)
		r.narrateRecovery(arrive, from)
	case wire.Ask, wire.Moved:
		shown.Kind = label
		label += " " + r.name(m.To)
	default:
		shown.Kind = "error"
	}
	if m.ID.Workload() == readerWorkload {
		shown.Label = label
		r.narrateReply(sim.Time(shown.Sent), m) // The node may be dead by the time that its reply arrives.
	}
}

// describeValue stands in for the contents of a successful reply. Only counters have values.
func (r *run) describeValue(m *wire.Message) string {
	switch {
	case m.Keys > 1:
		return "values"
	case r.isCounter(m.Key):
		return fmt.Sprint(r.History.WritesInCopy(m.From, m.Key))
	case m.Flags&wire.FlagNil != 0:
		return "nil"
	}
	return "value"
}

// describeTransfer fills in a command that one node sends to another for a migration.
func (r *run) describeTransfer(shown *figure.Message, m *wire.Message) {
	switch {
	case m.Command == wire.RESTORE:
		shown.Kind, shown.Label = "data", "keys"
	case migration.SyncKind(m.Key).HasData():
		shown.Kind = "data"
	case migration.SyncKind(m.Key) == migration.Granted:
		shown.Kind, shown.Label = "data", "take over"
	}
}

// describeToolCommand fills in a command of the tool, unless it only asks for information.
func describeToolCommand(shown *figure.Message, c *migration.AdminCommand) {
	switch c.Command {
	case wire.SETSLOT:
		shown.Kind, shown.Label = "request", "SETSLOT "+strings.ToUpper(c.Action.String())
	case wire.MIGRATE, wire.MIGRATESLOTS, wire.MIGRATIONIMPORT:
		shown.Kind, shown.Label = "request", strings.ToUpper(c.Command.String())
	}
}

// labelCause labels the heartbeat that a node has just received, because it has changed the node's mind.
func (r *run) labelCause(node slots.Owner, kind, label string) {
	now := time.Duration(r.Sched.Now())
	for i := len(r.messages) - 1; i >= 0 && now-r.messages[i].Sent < time.Second; i-- {
		if m := &r.messages[i]; m.To == r.names[node] && m.Arrived <= now && now-m.Arrived <= reactionTime {
			if m.Kind == "heartbeat" || m.Kind == "pfail" {
				m.Kind, m.Label = kind, label
			}
			return
		}
	}
}

// describeRequests says how the scenario's requests went in the last second. It returns "" if there were none.
func (r *run) describeRequests() string {
	now := r.Sched.Now()
	var total int
	var causes []string
	for _, o := range slices.Backward(r.outcomes) {
		if now.Sub(o.at) >= time.Second {
			break
		}
		if o.at > now || o.isReader {
			continue
		}
		total++
		if o.status != wire.OK {
			causes = append(causes, describeStatus(o.status))
		}
	}
	switch {
	case total == 0:
		return ""
	case causes == nil:
		return "all requests succeed"
	}
	slices.Sort(causes)
	return fmt.Sprintf("%d of %d fail: %s", len(causes), total, strings.Join(slices.Compact(causes), ", "))
}

// describeStatus returns the short name of a request's outcome.
func describeStatus(s wire.Status) string {
	if s == wire.ConnectionError {
		return "refused"
	}
	return s.String()
}
