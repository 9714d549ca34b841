package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// A Story tells step by step what happened between some nodes and clients. It can be drawn as a space-time diagram:
// actors side by side, time downwards, messages as arrows.
type Story struct {
	Name   string      `json:"name"`
	Actors []string    `json:"actors"`
	Steps  []StoryStep `json:"steps"`
}

// A StoryStep is one thing that happens. Actors are numbers: their places in the story.
type StoryStep struct {
	Micros float64      `json:"us"`              // since the story began
	Label  string       `json:"label,omitempty"` // a word beside it in a diagram
	Title  string       `json:"title"`           // what happens, in a sentence
	Text   string       `json:"text"`            // what that means; may be empty
	At     []int        `json:"at,omitempty"`    // actors where it happens
	For    float64      `json:"for_us"`          // how long it takes there; 0 if it is an instant
	Ends   bool         `json:"ends,omitempty"`  // these actors end here
	Arrows []StoryArrow `json:"arrows,omitempty"`
}

// A StoryArrow is a message.
type StoryArrow struct {
	From  int     `json:"from"`
	To    int     `json:"to"`
	Label string  `json:"label,omitempty"`
	Takes float64 `json:"us"` // until it arrives
}

// after returns the time of a step. It has milliseconds even after many seconds, since an election takes no more.
func (s *StoryStep) after() string {
	switch {
	case s.Micros < 0.5:
		return "0"
	case s.Micros >= 1e6:
		return fmt.Sprintf("%.3f s", s.Micros/1e6)
	}
	return text.Micros.Number(s.Micros)
}

// actor returns the place of an actor, and adds one that is new.
func (s *Story) actor(name string) int {
	i := slices.Index(s.Actors, name)
	if i < 0 {
		i = len(s.Actors)
		s.Actors = append(s.Actors, name)
	}
	return i
}

// client is the name of the process that sends a command.
const client = "client"

// shortWait is how long something may wait, in microseconds, before that is worth a step.
const shortWait = 5

// longWait is from when on, in microseconds, a wait is explained even if there were no other commands.
const longWait = 100

// OperationStory tells the way of a command through the cluster.
func OperationStory(o *result.Operation) Story {
	back := o.Hops[len(o.Hops)-1].Back
	s := Story{Name: fmt.Sprintf("%s %s: %s", o.Command, text.Clean(o.Key), text.Micros.Number(back-o.Due)), Actors: []string{client}}
	if wait := o.First - o.Due; wait > shortWait {
		s.Steps = append(s.Steps, StoryStep{Title: fmt.Sprintf("The command waits %s in the client.", text.Micros.Number(wait)),
			Text: "It is waiting for a connection or for the client's CPU.", At: []int{0}, For: wait})
	}
	if first := &o.Hops[0]; first.Sent > o.First {
		s.Steps = append(s.Steps, StoryStep{Micros: o.First - o.Due, Title: "The client sends the command and gets no reply.",
			Text: fmt.Sprintf("It retries after %s.", text.Micros.Number(first.Sent-o.First)), At: []int{0}})
	}
	var refusals []string
	for i := range o.Hops {
		s.hop(o, i)
		if reply := o.Hops[i].Reply; reply != "OK" && !slices.Contains(refusals, reply) {
			refusals = append(refusals, reply)
		}
	}
	if refusals != nil {
		s.Name += " (" + strings.Join(refusals, ", ") + ")"
	}
	if o.Hops[len(o.Hops)-1].Reply != "OK" {
		s.Steps[len(s.Steps)-1].Text = "The command never succeeds in this run."
	}
	return s
}

// behind says what a command waited behind.
func behind(o *result.Operation, b *result.Before) string {
	var said []string
	if b.By != "" {
		by := text.Capital(text.Clean(b.By))
		if b.By == o.Command+" of "+o.Key {
			by = "Other calls of " + text.Clean(b.By)
		}
		said = append(said, fmt.Sprintf("%s took %s of the wait.", by, text.Micros.Number(b.ByTook)))
	}
	if b.Commands > 0 {
		others := "Meanwhile, the thread executed " + text.Plural(float64(b.Commands), "other command")
		if b.KeyShare > worthTelling && b.Commands > 1 {
			others += fmt.Sprintf(", %s of them for %s", text.Percent(b.KeyShare), text.Clean(b.Key))
		}
		said = append(said, others+".")
	}
	return strings.Join(said, " ")
}

// hop tells how a command comes to a node, waits, and is answered.
func (s *Story) hop(o *result.Operation, i int) {
	h := &o.Hops[i]
	node := s.actor(h.Node)
	sent := StoryStep{Micros: h.Sent - o.Due, Arrows: []StoryArrow{{0, node, o.Command, h.Arrived - h.Sent}}}
	switch {
	case h.Asking:
		sent.Arrows[0].Label = "ASKING, " + o.Command
		sent.Title = fmt.Sprintf("The client sends ASKING and %s to %s.", o.Command, h.Node)
		sent.Text = "The node does not own the slot yet, so it would reject the command without ASKING."
	case i > 0:
		sent.Title = fmt.Sprintf("The client sends the command to %s.", h.Node)
	default:
		sent.Title = fmt.Sprintf("The client sends %s %s to %s.", o.Command, text.Clean(o.Key), h.Node)
		sent.Text = fmt.Sprintf("According to the client's slot map, this node serves slot %d.", o.Slot)
	}
	wait := h.Left - h.Arrived - h.Execution
	waits := StoryStep{Micros: h.Arrived - o.Due, At: []int{node}, For: h.Left - h.Arrived,
		Title: fmt.Sprintf("The main thread executes it in %s.", text.Micros.Number(h.Execution))}
	if wait > shortWait {
		waits.Title = fmt.Sprintf("It waits %s for the main thread, which executes it in %s.", text.Micros.Number(wait),
			text.Micros.Number(h.Execution))
		waits.Label = "waits " + text.Micros.Number(wait)
		if h.Before != nil {
			waits.Text = behind(o, h.Before)
		} else if wait > longWait && h.Reply == "OK" {
			waits.Text = "The thread was busy with background work, such as heartbeats, rather than other commands."
		}
	}
	if h.Reply != "OK" {
		waits.Title = fmt.Sprintf("It spends %s at the node but is not executed.", text.Micros.Number(waits.For))
	}
	reply := StoryStep{Micros: h.Left - o.Due, Arrows: []StoryArrow{{node, 0, h.Reply, h.Back - h.Left}}}
	switch h.Reply {
	case "OK":
		reply.Arrows[0].Label = "reply" // of GET a value, of INCR a number
		reply.Title = fmt.Sprintf("The reply arrives after a total of %s.", text.Micros.Number(h.Back-o.Due))
	case "MOVED":
		s.actor(h.Owner)
		reply.Arrows[0].Label = fmt.Sprintf("MOVED %d", o.Slot)
		reply.Title = fmt.Sprintf("MOVED: %s owns slot %d.", h.Owner, o.Slot)
		reply.Text = "The client updates its slot map and resends the command to that node."
	case "ASK":
		s.actor(h.Owner)
		reply.Arrows[0].Label = fmt.Sprintf("ASK %d", o.Slot)
		reply.Title = fmt.Sprintf("ASK: the key is no longer here. Slot %d is migrating to %s.", o.Slot, h.Owner)
		reply.Text = "The client redirects only this command and keeps its slot map, because other keys may not have moved yet."
	case "TRYAGAIN":
		reply.Title = "TRYAGAIN: some of the keys have migrated and others have not."
		reply.Text = "The client waits briefly and retries."
	case "CONNECTION":
		reply.Title = "CONNECTION: the connection was refused or lost."
		reply.Text = "The client retries."
	default:
		reply.Title = h.Reply + ": the node rejects the command."
		reply.Text = "The client retries."
	}
	if s.Steps = append(s.Steps, sent); h.Left > h.Arrived {
		s.Steps = append(s.Steps, waits)
	}
	s.Steps = append(s.Steps, reply)
}
