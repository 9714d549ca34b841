package figuresim

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario/schema"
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
			Sent:    tick(t.Sent),
			Arrived: tick(t.Arrived),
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

// nodeNotes describes the stalls that the scenario's events cause on a node, and the commands that hold its thread
// for a good part of the animation.
func nodeNotes(r *Run, node string, tick func(float64) int) (notes []figure.NodeNote) {
	for _, e := range r.Events {
		if e.Node == node && e.Kind == "block" && e.Event != "" {
			from := float64(e.Micros)
			to := from + float64(e.Numbers[0].Value)/1000
			notes = append(notes, figure.NodeNote{Tick: max(0, tick(from)), Text: "stalled"},
				figure.NodeNote{Tick: max(0, tick(to))})
		}
	}
	const started, finished = 2, 3 // indexes in Times
	for _, request := range r.Playback.Trace.Requests {
		if request.Node != node || len(request.Times) <= finished {
			continue
		}
		if from, to := tick(request.Times[started]), tick(request.Times[finished]); to-from > animationTicks/10 {
			notes = append(notes, figure.NodeNote{Tick: max(0, from), Text: "runs " + request.Command},
				figure.NodeNote{Tick: max(0, to)})
		}
	}
	slices.SortStableFunc(notes, func(a, b figure.NodeNote) int { return cmp.Compare(a.Tick, b.Tick) })
	return notes
}
