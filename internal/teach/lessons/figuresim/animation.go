package figuresim

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/reports/page/figure"
	"hotslot/result"
)

// animationTicks is the length of every animation. A tick is shorter than a frame.
const animationTicks = 3000

const defaultPlayTime = 16 * time.Second

func requestsView(spec *figureSpec, r *Run, view *figure.View) error {
	trace := r.Playback.Trace
	switch {
	case trace.Truncated:
		return errors.New("too many requests to animate. Lower the load or use a shorter period")
	case len(trace.Requests) == 0:
		return errors.New("no request is sent in the period to animate. Use an earlier time for from")
	}
	micros := trace.To - trace.From
	tick := func(at float64) int { return int(math.Round((at - trace.From) / micros * animationTicks)) }

	var names []string
	for _, n := range r.Nodes {
		names = append(names, n.ID)
		if len(spec.Nodes) == 0 || slices.Contains(spec.Nodes, n.ID) {
			view.Nodes = append(view.Nodes, figure.NodeView{
				Name:  n.ID,
				CPU:   n.Utilization,
				Notes: nodeNotes(r, n.ID, tick),
			})
		}
	}
	for _, name := range spec.Nodes {
		if err := schema.CheckChoice("node", name, names); err != nil {
			return err
		}
	}
	if r.settings.Origin.Enabled() {
		view.Nodes = append(view.Nodes, figure.NodeView{Name: result.Database})
	}
	index := func(name string) int {
		return slices.IndexFunc(view.Nodes, func(n figure.NodeView) bool { return n.Name == name })
	}

	a := &figure.Animation{
		Ticks:    animationTicks,
		From:     trace.From,
		Micros:   micros,
		Seconds:  cmp.Or(spec.PlayFor, defaultPlayTime).Seconds(),
		Requests: []figure.Request{},
		Timeout:  tick(trace.From + float64(r.settings.Client.Timeout.Microseconds())),
	}
	lastSent := 0
	for _, traced := range trace.Requests {
		if index(traced.Node) < 0 {
			continue
		}
		request := figure.Request{
			Node:    index(traced.Node),
			Command: traced.Command,
			Kind:    requestKind(&traced),
			Reply:   replyKind(&traced),
			Tenant:  1 + slices.Index(spec.Move, traced.Workload),
			Backlog: traced.Backlog,
		}
		previous := lastSent
		for _, at := range traced.Times {
			request.Delays = append(request.Delays, tick(at)-previous)
			previous = tick(at)
			if previous > animationTicks && len(request.Delays) > 2 {
				break // The later stages are never shown.
			}
		}
		a.Requests, lastSent = append(a.Requests, request), tick(traced.Times[0])
	}
	for _, t := range trace.Transfers {
		transfer := figure.Transfer{
			From:    index(t.From),
			To:      index(t.To),
			Kind:    "replication",
			Sent:    tick(t.Sent),
			Arrived: tick(t.Arrived),
		}
		if t.Migration {
			transfer.Kind = "migration"
		}
		if transfer.From >= 0 && transfer.To >= 0 && transfer.Arrived > 0 && transfer.Sent < animationTicks {
			a.Transfers = append(a.Transfers, transfer)
		}
	}
	view.Animation = a
	return nil
}

func requestKind(r *result.TracedRequest) string {
	switch {
	case r.Node == result.Database:
		return "query"
	case r.Workload == readerWorkload:
		return "own"
	case r.Resent:
		return "resent"
	case r.Write:
		return "write"
	}
	return "read"
}

func replyKind(r *result.TracedRequest) string {
	switch {
	case r.Reply == "MOVED" || r.Reply == "ASK":
		return r.Reply
	case r.Reply != "OK" && r.Reply != "":
		return "error"
	case r.Stale:
		return "stale"
	case r.Miss:
		return "miss"
	}
	return "reply"
}

// nodeNotes describes the stalls of a node and its part in a slot migration.
func nodeNotes(r *Run, node string, tick func(float64) int) (notes []figure.NodeNote) {
	type change struct {
		at    float64
		state *string // nil if the state stays the same
		keys  int     // migrating keys gained or lost
	}
	var changes []change
	for _, e := range r.Events {
		switch at := float64(e.Micros); {
		case e.Node != node:
		case e.Kind == "block" && e.Event != "":
			changes = append(changes, change{at: at, state: new("stalled")},
				change{at: at + float64(e.Numbers[0].Value)/1000, state: new("")})
		case e.Kind == "slot-migrating":
			changes = append(changes, change{at: at, state: new("migrating")})
		case e.Kind == "slot-importing":
			changes = append(changes, change{at: at, state: new("importing")})
		case e.Kind == "slot-stable", e.Kind == "slot-owner":
			changes = append(changes, change{at: at, state: new("")})
		}
	}
	keys, hasKeys := 0, false
	for _, t := range r.Playback.Trace.Transfers {
		switch {
		case t.Migration && t.From == node:
			keys, hasKeys, changes = keys+1, true, append(changes, change{at: t.Arrived, keys: -1})
		case t.Migration && t.To == node:
			hasKeys, changes = true, append(changes, change{at: t.Arrived, keys: 1})
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })

	state := ""
	for _, c := range slices.Insert(changes, 0, change{}) {
		keys += c.keys
		if c.state != nil {
			state = *c.state
		}
		note := figure.NodeNote{Tick: max(0, tick(c.at)), Text: state}
		if hasKeys {
			note.Text = strings.TrimPrefix(state+", "+text.Plural(float64(keys), "key"), ", ")
		}
		notes = append(notes, note)
	}
	return notes
}
