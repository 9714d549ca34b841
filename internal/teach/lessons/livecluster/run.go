package livecluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/reports/page/figure"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

const (
	clipLength    = 4 * time.Second
	frameInterval = 100 * time.Millisecond // at most; events get frames of their own
	outcomePeriod = 500 * time.Millisecond
	maxRate       = 50 // of the scenario's requests, per second; more would be a blur
)

// A run is one simulation of a figure.
type run struct {
	*Figure
	*Request
	*cluster.Cluster
	err error // from Configure

	from, until, end sim.Time // the period of the clip, and the end of the run

	commands []command // as in Spec.Send
	reader   reader
	shards   []slots.Range // the initial slots of each shard
	watched  []slots.Range // the parts of the client's slot map that the figure shows
	keys     []wire.KeyRef // that the figure shows
	source   slots.Owner   // of the moving slot
	target   slots.Owner

	isRepairing bool // the tool is running --cluster fix

	events   []wire.Event // those of the latest wake-up
	isolated []bool       // by node
	traffic
	story
	frames []figure.Frame
}

// simulate returns a finished run.
func (f *Figure) simulate(readers *Request) (*run, error) {
	req := &Request{slices.Concat(f.spec.Setup, readers.Actions), max(readers.From, f.start()), readers.Observer}
	if err := f.check(req); err != nil {
		return nil, err
	}
	r := &run{Figure: f, Request: req, isolated: make([]bool, len(f.names))}
	var last time.Duration
	if len(req.Actions) > 0 {
		last = req.Actions[len(req.Actions)-1].At
	}
	const step = 10 * time.Second // The scale of the page's timeline should not change with every action.
	r.end = sim.Time((last + afterwards + step - 1).Truncate(step))
	r.from = sim.Time(min(req.From, time.Duration(r.end)).Truncate(frameInterval))
	r.until = min(r.from.Add(clipLength), r.end)

	var err error
	r.Cluster, err = experiment.Assemble(f.scenario, r)
	if err := cmp.Or(err, r.err); err != nil {
		return nil, err
	}
	if err := r.attach(); err != nil {
		return nil, err
	}
	return r, r.advance()
}

// attach chooses what the figure shows of a cluster that has not started, and begins to watch it.
func (r *run) attach() error {
	for slotRange := range r.Shape.Table().All {
		r.shards = append(r.shards, slotRange)
	}
	if len(r.shards) != numShards {
		return errors.New("a cluster figure needs one range of slots for each primary. Remove cluster.slots")
	}
	r.watched = r.shards
	if r.move != nil {
		slot, targets := r.movingSlot(), r.Faults.NodesAt(r.move.Nodes)
		if len(targets) != 1 || targets[0] >= numShards || r.OwnerOf(slot) == slots.Owner(targets[0]) {
			return fmt.Errorf("migrate: event.%s must move its slot to another primary", r.move.Name)
		}
		r.source, r.target, r.watched = r.OwnerOf(slot), slots.Owner(targets[0]), r.move.Ranges
		for _, key := range slices.Sorted(slices.Values(r.Index.KeysIn(slot))) {
			r.keys = append(r.keys, wire.KeyRef{Key: key, Slot: slot})
		}
		r.Operator.Stepwise = true
	}
	for _, c := range r.commands {
		for _, key := range c.keys {
			if !slices.Contains(r.keys, key) {
				r.keys = append(r.keys, key)
			}
		}
	}
	if len(r.keys) > maxKeys {
		return fmt.Errorf("the moving slot and the commands in send have %d keys. Use at most %d", len(r.keys), maxKeys)
	}
	r.Observe(func(e wire.Event) { r.events = append(r.events, e) })
	r.watchTraffic()
	r.beginStory()
	return nil
}

// advance simulates the run one wake-up at a time, so that notes and frames have the exact time of each change.
func (r *run) advance() error {
	steps := slices.DeleteFunc(slices.Clone(r.Actions), func(a figure.Action) bool { return a.Do != figure.Migrate })
	for tick := sim.Time(0); tick <= r.end; {
		now := min(r.Sched.NextWakeup(), tick)
		if len(steps) > 0 {
			now = min(now, sim.Time(steps[0].At))
		}
		if err := r.RunUntil(now); err != nil {
			return err
		}
		if len(steps) > 0 && now == sim.Time(steps[0].At) {
			steps = steps[1:]
			if _, take := r.nextStep(); take != nil {
				take()
			}
		}
		hasChanged := len(r.events) > 0 || now <= r.busyUntil
		r.narrate()
		if (hasChanged || now == tick) && r.from <= now && now <= r.until {
			r.addFrame()
		}
		if now == tick {
			tick = tick.Add(frameInterval)
		}
		if r.isTooBusy() {
			return fmt.Errorf(`a cluster figure can show at most %d requests per second. `+
				`Lower the rate, as in set = ["workload.NAME.rate=12/s"]`, maxRate)
		}
	}
	return nil
}

// isTooBusy reports whether the scenario sends more than maxRate requests per second.
func (r *run) isTooBusy() bool {
	const eventsPerRequest = 200 // generous, because the limit is only for requests that never reach a node
	limit := maxRate*(1+int(time.Duration(r.Sched.Now())/time.Second)) + maxActions
	return len(r.outcomes) > limit || r.Sched.Events() > uint64(eventsPerRequest*limit)
}

// clip returns what the page gets of a finished run.
func (r *run) clip() *figure.Clip {
	c := &figure.Clip{Until: time.Duration(r.until), Frames: r.frames, Messages: []figure.Message{},
		End: time.Duration(r.end), Notes: r.notes, Done: []time.Duration{}, Hints: []figure.Hint{},
		Outcomes: make([]figure.Outcomes, time.Duration(r.end)/outcomePeriod)}
	for _, m := range r.messages {
		if time.Duration(r.from)-time.Second <= m.Sent && m.Sent <= c.Until {
			c.Messages = append(c.Messages, m)
		}
	}
	slices.SortStableFunc(c.Notes, func(a, b figure.Note) int { return cmp.Compare(a.At, b.At) })
	r.checkTasks(c)
	for _, o := range r.outcomes {
		switch i := int(time.Duration(o.at) / outcomePeriod); {
		case i >= len(c.Outcomes):
		case o.status == wire.OK:
			c.Outcomes[i].Succeeded++
		default:
			c.Outcomes[i].Failed++
		}
	}
	return c
}

// checkTasks adds to c when each task was done, and the hints that the reader needed on the way.
func (r *run) checkTasks(c *figure.Clip) {
	for _, note := range c.Notes {
		if len(c.Done) == len(r.spec.Task) {
			return
		}
		switch task := r.spec.Task[len(c.Done)]; {
		case note.At < r.start():
		case note.Kind == task.Until:
			c.Done = append(c.Done, note.At)
		case task.Hints[note.Kind] != "":
			c.Hints = append(c.Hints, figure.Hint{At: note.At, Task: len(c.Done), Text: task.Hints[note.Kind]})
		}
	}
}

// name returns the name of a node, or "" for slots.None.
func (r *run) name(node slots.Owner) string {
	if node == slots.None {
		return ""
	}
	return r.names[node]
}

func (r *run) hasReplicas() bool { return len(r.names) > numShards }

// isConnected reports whether a node is neither down nor isolated.
func (r *run) isConnected(node slots.Owner) bool { return r.Nodes[node].Up() && !r.isolated[node] }

// isInSync reports whether a replica receives the writes of its primary.
func (r *run) isInSync(replica slots.Owner) bool {
	n := r.Nodes[replica]
	return r.isConnected(replica) && n.InSync() && n.PrimaryOf() != slots.None && r.isConnected(n.PrimaryOf())
}

// isOwner reports whether a node considers itself a primary with slots.
func (r *run) isOwner(node slots.Owner) bool {
	view := r.Nodes[node].GossipState()
	return view.IsPrimary() && view.Slots(node) > 0
}

// nodesWhere returns the nodes that satisfy f.
func (r *run) nodesWhere(f func(slots.Owner) bool) (nodes []slots.Owner) {
	for node := range slots.Owner(len(r.names)) {
		if f(node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func describeRange(r slots.Range) string {
	if r.First == r.Last {
		return fmt.Sprint("slot ", r.First)
	}
	return fmt.Sprintf("%d–%d", r.First, r.Last)
}
