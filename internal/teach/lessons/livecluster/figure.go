// Package livecluster simulates the cluster figure of the lessons, in which the reader kills, isolates and
// restores nodes, sends commands and migrates a slot while the clock runs.
//
// A run is determined by its scenario and the reader's actions. [Figure.Play] keeps no state: it simulates
// the run from the start and returns a few seconds of it, so rewinding is a replay. The package only reads the
// state of the simulated nodes and puts it into words. Neither it nor the page takes a decision of the protocol.
package livecluster

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports/page/figure"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
)

// Limits of a run.
const (
	numShards      = 3
	maxActions     = 200
	maxActionBytes = 120
	maxLength      = 10 * time.Minute
	afterwards     = 25 * time.Second // least time that a run continues after its last action
)

// A Spec is what the author of a lesson says about a cluster figure. See docs/guides/write-lessons.md.
type Spec struct {
	Faults   bool            // the reader can kill, isolate and restore nodes
	Send     []string        // commands that the reader can send, such as "GET cart:1"
	Migrate  string          // name of the scenario's move-slots event that the reader controls
	Setup    []figure.Action // have been taken when the reader begins
	Task     []Task
	Solved   string          // shown when all tasks are done
	Solution []figure.Action // must complete the tasks
}

// A Task is done at the first note of the kind Until that follows the previous task.
type Task struct {
	Text, Until string
	Hints       map[string]string // what to tell the reader if a note of another kind comes first, by that kind
}

func (t *Task) check() error {
	if t.Text == "" {
		return errors.New("each [[task]] needs a text")
	}
	for _, kind := range slices.Sorted(maps.Keys(t.Hints)) {
		if err := schema.CheckChoice("cause of a hint", kind, milestones); err != nil {
			return err
		}
	}
	return schema.CheckChoice("until", t.Until, milestones)
}

// Settings returns the changes that a scenario needs before it is passed to [New].
func Settings() patch.Patch {
	return patch.Set("warmup", time.Duration(0)).Set("duration", maxLength+2*afterwards).Set("client.processes", 1)
}

// A Figure is a checked cluster figure.
type Figure struct {
	spec     *Spec
	scenario *scenario.Scenario
	names    []string     // of the nodes, by ID
	move     *fault.Event // nil unless the reader migrates a slot
}

// New returns the figure that spec describes for the first strategy of s. The scenario's events do not happen,
// except for the one in spec.Migrate. New returns an error if the figure cannot show the scenario.
func New(s *scenario.Scenario, spec *Spec) (*Figure, error) {
	settings := &s.Strategies[0].Settings
	c := &settings.Cluster
	shape := c.Topology()
	isEven := shape.InitialNodes() == numShards
	if shape.InitialNodes() == 2*numShards {
		isEven = slices.Equal(shape.PrimaryOf()[:2*numShards], []slots.Owner{0, 1, 2, 0, 1, 2})
	}
	switch {
	case c.Kind != scenario.KindCluster || !c.Gossip || settings.Proxy.Pods > 0:
		return nil, errors.New("a cluster figure needs a Redis Cluster with cluster.gossip = true, and no proxy")
	case c.Primaries != numShards || !isEven:
		return nil, fmt.Errorf("a cluster figure needs %d primaries, and 0 or 1 replicas for each", numShards)
	}
	f := &Figure{spec: spec, scenario: s}
	for id := range shape.InitialNodes() {
		f.names = append(f.names, string(rune('A'+id)))
	}
	if spec.Migrate != "" {
		i := slices.IndexFunc(settings.Events, func(e fault.Event) bool {
			return e.Name == spec.Migrate && e.Do == fault.DoMoveSlots && len(e.Ranges) == 1 && e.Ranges[0].Len() == 1
		})
		if i < 0 {
			return nil, fmt.Errorf(`migrate: the scenario needs an [event.%s] with do = "move-slots" and one slot, `+
				`such as slots = "7"`, spec.Migrate)
		}
		f.move = &settings.Events[i]
	}
	for _, task := range spec.Task {
		if err := task.check(); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// start returns the moment at which the reader takes over, when the setup has had its effect.
func (f *Figure) start() time.Duration {
	if len(f.spec.Setup) == 0 {
		return 0
	}
	return f.spec.Setup[len(f.spec.Setup)-1].At.Truncate(frameInterval) + frameInterval
}

// movingSlot returns the slot that the reader migrates. There must be one.
func (f *Figure) movingSlot() slots.Slot { return f.move.Ranges[0].First }

// A Request asks for a clip.
type Request struct {
	Actions  []figure.Action `json:"actions"`  // in chronological order
	From     time.Duration   `json:"from"`     // a moment that the clip must include
	Observer string          `json:"observer"` // if not empty, the node whose view the frames show
}

// Play simulates a run. An action has no effect on anything before it, and one that would change nothing, such
// as killing a node that is down, is ignored. Play returns an error for an action that the figure does not offer.
func (f *Figure) Play(req *Request) (*figure.Clip, error) {
	r, err := f.simulate(req)
	if err != nil {
		return nil, err
	}
	return r.clip(), nil
}

// Record returns what the page needs before the engine has started, including a clip of the first moment.
// It returns an error unless the solution completes the tasks, and waiting completes none.
func (f *Figure) Record() (*figure.Cluster, *figure.Clip, error) {
	idle, err := f.simulate(&Request{})
	if err != nil {
		return nil, nil, err
	}
	still := idle.clip()
	solved, err := f.Play(&Request{Actions: f.spec.Solution})
	switch {
	case err != nil:
		return nil, nil, fmt.Errorf("solution: %w", err)
	case len(still.Done) > 0:
		return nil, nil, fmt.Errorf("the task %q is done without any action. Change its until", f.spec.Task[0].Text)
	case len(solved.Done) < len(f.spec.Task):
		return nil, nil, fmt.Errorf(`the solution does not complete the task %q. List the actions that do, `+
			`as in solution = [{ at = "1s", do = "kill", on = "A" }]`, f.spec.Task[len(solved.Done)].Text)
	}
	c := &figure.Cluster{HasClient: idle.hasClient(), HasFaults: f.spec.Faults, Start: f.start(),
		Send: append([]string{}, f.spec.Send...), Tasks: []string{}, Solved: f.spec.Solved, Solution: f.spec.Solution}
	for _, shard := range idle.shards {
		c.Shards = append(c.Shards, describeRange(shard))
	}
	for _, task := range f.spec.Task {
		c.Tasks = append(c.Tasks, task.Text)
	}
	still.Until, still.Frames, still.Messages = f.start(), still.Frames[:1], []figure.Message{}
	return c, still, nil
}

// check reports the first mistake in req.
func (f *Figure) check(req *Request) error {
	if len(req.Actions) > maxActions {
		return fmt.Errorf("a run can have at most %d actions. Rewind, or start over", maxActions)
	}
	if req.Observer != "" {
		if err := schema.CheckChoice("node", req.Observer, f.names); err != nil {
			return err
		}
	}
	var last time.Duration
	for i, a := range req.Actions {
		switch {
		case len(a.Do)+len(a.On) > maxActionBytes: // Errors quote them, and a link can contain anything.
			return fmt.Errorf("action %d is longer than %d bytes", i+1, maxActionBytes)
		case a.At <= last:
			return fmt.Errorf("action %d: at must be later than %v", i+1, last)
		case a.At > maxLength:
			return fmt.Errorf("a run can last at most %.0f minutes. Rewind, or start over", maxLength.Minutes())
		}
		if err := f.checkAction(a); err != nil {
			return fmt.Errorf("action %d: %w", i+1, err)
		}
		last = a.At
	}
	return nil
}

func (f *Figure) checkAction(a figure.Action) error {
	switch a.Do {
	case figure.Kill, figure.Isolate, figure.Restore:
		if !f.spec.Faults {
			return fmt.Errorf("%s needs a figure with faults = true", a.Do)
		}
		return schema.CheckChoice("node", a.On, f.names)
	case figure.Send:
		if !slices.Contains(f.spec.Send, a.On) {
			return fmt.Errorf("%q is not among the commands in send", a.On)
		}
	case figure.Migrate:
		if f.move == nil {
			return errors.New("migrate needs a figure that names an event in migrate")
		}
	default:
		return schema.CheckChoice("action", a.Do,
			[]string{figure.Kill, figure.Isolate, figure.Restore, figure.Send, figure.Migrate})
	}
	return nil
}
