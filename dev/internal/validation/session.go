package validation

import (
	"context"
	"fmt"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A session is a series of trials on one cluster, as in the measurements. In each trial a
// primary is killed or paused, a replica takes over, and the old primary returns. The next
// trial starts a few seconds later.
//
// Reusing the cluster matters because the timers of nodes that run together for minutes
// become aligned, and aligned nodes learn less from each other's pongs.
type session struct {
	Design
	trials int
}

// Session timing.
const (
	SettleTime = 20 * time.Second        // wait before the first trial
	MinPause   = 2500 * time.Millisecond // minimum wait between a victim's return and the next trial
	MaxPause   = 3500 * time.Millisecond // maximum wait
)

// Downtime returns how long each victim stays down, which is long enough for a failover.
func (d Design) Downtime() time.Duration { return d.Timeout + d.Timeout/2 + 3200*time.Millisecond }

// config returns the cluster configuration and faults for the session.
func (s *session) config(seed uint64) cluster.Config {
	length := s.Downtime() + MaxPause
	c := loopbackConfig(seed, client.Topology{Primaries: s.Primaries, Replicas: s.Replicas}, s.Timeout,
		SettleTime+time.Duration(s.trials)*length)
	draws := sim.NewStream(seed, "validation/victim")
	at := sim.Time(SettleTime)
	for i := range s.trials {
		event := fault.Event{Name: fmt.Sprint("trial ", i), Do: fault.DoKill, For: s.Downtime(),
			When:  fault.When{At: at, Until: at.Add(MaxPause - MinPause)},
			Nodes: []fault.Selector{{Kind: fault.AtPrimaryOfSlot, I: sim.Below(draws.At(uint64(i)), slots.Count)}}}
		if s.Pause {
			event.Do = fault.DoFreeze
		}
		c.Events = append(c.Events, event)
		at = at.Add(length)
	}
	return c
}

// run simulates the session and returns its trials.
func (s *session) run(ctx context.Context, seed uint64) ([]Trial, error) {
	cl := cluster.New(s.config(seed))
	newPoller(cl)
	if err := cl.Run(ctx); err != nil {
		return nil, err
	}
	w := observer{Design: s.Design, isPrimary: make([]bool, len(cl.Nodes))}
	for i := range s.Primaries {
		w.isPrimary[i] = true
	}
	var trials []Trial
	events := cl.Timeline.Events
	for _, at := range cl.Timeline.StartTimes {
		n := 0
		for n < len(events) && events[n].At < at.Add(s.Downtime()) {
			n++
		}
		trials = append(trials, w.observe(at, events[:n]))
		events = events[n:]
	}
	return trials, nil
}

// An observer extracts trials from a timeline.
type observer struct {
	Design
	Trial               // the current trial
	start      sim.Time // start of the current trial
	isPrimary  []bool   // whether each node is a primary
	victim     slots.Owner
	winner     slots.Owner // replica that wins this trial's election
	pfailCount int         // number of primaries that flag the victim PFAIL
	downCount  int         // number of nodes whose cluster state is fail
}

// observe returns the trial that started at the given time. Earlier events are used only to
// track the nodes' roles.
func (w *observer) observe(at sim.Time, events []wire.Event) Trial {
	w.start, w.winner, w.victim, w.pfailCount, w.downCount = at, slots.None, slots.None, 0, 0
	for p := range w.Trial {
		w.Trial[p] = none
	}
	for i := range events {
		if events[i].At >= at && events[i].Kind == wire.EventElectionWon {
			w.winner = events[i].Node
			break
		}
	}
	for i := range events {
		e := &events[i]
		switch e.Kind {
		case wire.EventBecamePrimary, wire.EventBecameReplica:
			w.isPrimary[e.Node] = e.Kind == wire.EventBecamePrimary
		}
		if e.At >= at {
			w.handleEvent(e)
		}
	}
	w.fillIntervals()
	return w.Trial
}

// handleEvent updates the current trial with e.
func (w *observer) handleEvent(e *wire.Event) {
	switch e.Kind {
	case wire.EventKill, wire.EventPause:
		w.victim = e.Node
	case wire.EventPFAIL:
		w.handlePFAIL(e)
	case wire.EventFAIL:
		w.recordFirst(Failed, e)
	case wire.EventElectionScheduled:
		if e.Node == w.winner && w.Trial[Won] < 0 {
			w.Trial[Scheduled], w.Trial[Delay] = w.since(e), float64(e.A)
		}
	case wire.EventElectionStarted:
		if e.Node == w.winner && w.Trial[Won] < 0 {
			w.Trial[Started] = w.since(e)
		}
	case wire.EventElectionWon:
		w.recordFirst(Won, e)
	case wire.EventStateFail:
		w.downCount++
	case wire.EventStateOK:
		w.downCount--
		if w.downCount == 0 && w.Trial[Won] >= 0 {
			w.recordFirst(AllOK, e)
		}
	}
}

// handlePFAIL updates the current trial when a node flags another as PFAIL.
func (w *observer) handlePFAIL(e *wire.Event) {
	if e.About != w.victim {
		return
	}
	w.recordFirst(FirstPFAIL, e)
	if w.isPrimary[e.Node] {
		w.pfailCount++
		if w.pfailCount == w.quorum() {
			w.recordFirst(QuorumPFAIL, e)
		}
	}
}

// recordFirst records e as the time of phase p, unless p has already occurred.
func (w *observer) recordFirst(p Phase, e *wire.Event) {
	if w.Trial[p] < 0 {
		w.Trial[p] = w.since(e)
	}
}

// since returns the milliseconds from the start of the trial to e. It truncates the event's
// time to a whole millisecond, as a Redis log does, so two events in the same tick are
// either 0 or 1 ms apart.
func (w *observer) since(e *wire.Event) float64 {
	logged := e.At - e.At%sim.Time(time.Millisecond)
	return float64(logged.Sub(w.start)) / 1e6
}
