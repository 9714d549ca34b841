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

// A session is a cluster on which trial follows trial, as on the servers that were measured: a primary is killed or
// paused, a replica takes over, the old primary returns, and some seconds later the next one is killed. Sessions matter
// because timers of nodes that live together for minutes fall into step, and such nodes learn less from each other's
// pongs.
type session struct {
	Design
	trials int
}

// The times of a session.
const (
	Settling   = 20 * time.Second        // before the first trial
	PauseLeast = 2500 * time.Millisecond // from the return of a victim to the next trial,
	PauseMost  = 3500 * time.Millisecond // at least and at most
)

// Down returns for how long a victim is gone: time enough for a failover.
func (d Design) Down() time.Duration { return d.Timeout + d.Timeout/2 + 3200*time.Millisecond }

// config returns the run of a session.
func (s *session) config(seed uint64) cluster.Config {
	length := s.Down() + PauseMost
	c := loopback(seed, client.Shape{Primaries: s.Primaries, Replicas: s.Replicas}, s.Timeout,
		Settling+time.Duration(s.trials)*length)
	draws := sim.NewStream(seed, "validation/victim")
	at := sim.Time(Settling)
	for i := range s.trials {
		event := fault.Event{Name: fmt.Sprint("trial ", i), Do: fault.DoKill, For: s.Down(),
			When:  fault.When{At: at, Until: at.Add(PauseMost - PauseLeast)},
			Nodes: []fault.Place{{Kind: fault.AtPrimaryOfSlot, I: sim.Below(draws.At(uint64(i)), slots.Count)}}}
		if s.Pause {
			event.Do = fault.DoFreeze
		}
		c.Events = append(c.Events, event)
		at = at.Add(length)
	}
	return c
}

// run returns the trials of a session.
func (s *session) run(ctx context.Context, seed uint64) ([]Trial, error) {
	cl := cluster.New(s.config(seed))
	newPoller(cl)
	if err := cl.Run(ctx); err != nil {
		return nil, err
	}
	w := watch{Design: s.Design, primary: make([]bool, len(cl.Nodes))}
	for i := range s.Primaries {
		w.primary[i] = true
	}
	var trials []Trial
	events := cl.Timeline.Events
	for _, at := range cl.Timeline.Began {
		n := 0
		for n < len(events) && events[n].At < at.Add(s.Down()) {
			n++
		}
		trials = append(trials, w.observe(at, events[:n]))
		events = events[n:]
	}
	return trials, nil
}

// A watch reads trials from a timeline.
type watch struct {
	Design
	Trial              // that is being read
	began     sim.Time // when it did
	primary   []bool   // by node: it is a primary
	victim    slots.Owner
	winner    slots.Owner // of the election that is to come
	suspicion int         // primaries that suspect the victim
	down      int         // nodes whose cluster state is fail
}

// observe returns the trial that began at an instant. Of the events, those before it only tell who is what.
func (w *watch) observe(at sim.Time, events []wire.Event) Trial {
	w.began, w.winner, w.victim, w.suspicion, w.down = at, slots.None, slots.None, 0, 0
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
			w.primary[e.Node] = e.Kind == wire.EventBecamePrimary
		}
		if e.At >= at {
			w.see(e)
		}
	}
	w.between()
	return w.Trial
}

// see takes an event into account.
func (w *watch) see(e *wire.Event) {
	switch e.Kind {
	case wire.EventKill, wire.EventPause:
		w.victim = e.Node
	case wire.EventPFAIL:
		w.suspected(e)
	case wire.EventFAIL:
		w.first(Failed, e)
	case wire.EventElectionScheduled:
		if e.Node == w.winner && w.Trial[Won] < 0 {
			w.Trial[Scheduled], w.Trial[Delay] = w.since(e), float64(e.A)
		}
	case wire.EventElectionStarted:
		if e.Node == w.winner && w.Trial[Won] < 0 {
			w.Trial[Started] = w.since(e)
		}
	case wire.EventElectionWon:
		w.first(Won, e)
	case wire.EventStateFail:
		w.down++
	case wire.EventStateOK:
		if w.down--; w.down == 0 && w.Trial[Won] >= 0 {
			w.first(AllOK, e)
		}
	}
}

// suspected takes into account that a node suspects another.
func (w *watch) suspected(e *wire.Event) {
	if e.About != w.victim {
		return
	}
	w.first(FirstPFAIL, e)
	if w.primary[e.Node] {
		if w.suspicion++; w.suspicion == w.quorum() {
			w.first(QuorumPFAIL, e)
		}
	}
}

// first notes a phase, if it is the first time that it is there.
func (w *watch) first(p Phase, e *wire.Event) {
	if w.Trial[p] < 0 {
		w.Trial[p] = w.since(e)
	}
}

// since returns the milliseconds from the beginning of the trial to an event, as its line in the log tells of
// it: in whole milliseconds of the clock. Two events of one tick are 0 or 1 ms apart there, never half of one.
func (w *watch) since(e *wire.Event) float64 {
	logged := e.At - e.At%sim.Time(time.Millisecond)
	return float64(logged.Sub(w.began)) / 1e6
}
