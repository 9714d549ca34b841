package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// A Story is a sequence of steps involving clients and nodes. It can be drawn as a
// sequence diagram, with a column for each actor and an arrow for each message.
type Story struct {
	Name   string      `json:"name"`
	Actors []string    `json:"actors"`
	Steps  []StoryStep `json:"steps"`
}

// A StoryStep is one event in a [Story]. Actors are identified by their index in
// Story.Actors.
type StoryStep struct {
	Micros     float64      `json:"us"`              // time since the start of the story
	Label      string       `json:"label,omitempty"` // short label for diagrams
	Title      string       `json:"title"`           // one-sentence description
	Text       string       `json:"text"`            // further explanation; may be empty
	At         []int        `json:"at,omitempty"`    // actors at which the step happens
	Duration   float64      `json:"for_us"`          // duration in microseconds; 0 if instantaneous
	Terminates bool         `json:"ends,omitempty"`  // the actors in At die at this step
	Arrows     []StoryArrow `json:"arrows,omitempty"`
}

// A StoryArrow is a message from one actor to another.
type StoryArrow struct {
	From     int     `json:"from"`
	To       int     `json:"to"`
	Label    string  `json:"label,omitempty"`
	Duration float64 `json:"us"` // transit time in microseconds
}

// elapsed formats the time of the step. It keeps millisecond precision even after many
// seconds, because election steps are only milliseconds apart.
func (s *StoryStep) elapsed() string {
	switch {
	case s.Micros < 0.5:
		return "0"
	case s.Micros >= 1e6:
		return fmt.Sprintf("%.3f s", s.Micros/1e6)
	}
	return text.Micros.Number(s.Micros)
}

// actorIndex returns the index of the named actor, adding it if necessary.
func (s *Story) actorIndex(name string) int {
	i := slices.Index(s.Actors, name)
	if i < 0 {
		i = len(s.Actors)
		s.Actors = append(s.Actors, name)
	}
	return i
}

// client is the name of the actor that sends the command.
const client = "client"

// shortWait is the longest wait, in microseconds, that a story does not mention.
const shortWait = 5

// longWait is the wait, in microseconds, above which a story gives an explanation even
// if no other command caused it.
const longWait = 100

// OperationStory describes the path of one command through the cluster. The operation
// must have at least one hop.
func OperationStory(o *result.Operation) Story {
	back := o.Hops[len(o.Hops)-1].Received
	s := Story{
		Name:   fmt.Sprintf("%s %s: %s", o.Command, keyName(o.Key), text.Micros.Number(back-o.Issued)),
		Actors: []string{client},
	}
	if wait := o.FirstSent - o.Issued; wait > shortWait {
		s.Steps = append(s.Steps, StoryStep{
			Title:    fmt.Sprintf("The command waits %s in the client.", text.Micros.Number(wait)),
			Text:     "It is waiting for a connection or for the client's CPU.",
			At:       []int{0},
			Duration: wait,
		})
	}
	if first := &o.Hops[0]; first.Sent > o.FirstSent {
		s.Steps = append(s.Steps, StoryStep{
			Micros: o.FirstSent - o.Issued,
			Title:  "The client sends the command and gets no reply.",
			Text:   fmt.Sprintf("It retries after %s.", text.Micros.Number(first.Sent-o.FirstSent)),
			At:     []int{0},
		})
	}
	var rejections []string
	for i := range o.Hops {
		s.addHop(o, i)
		if reply := o.Hops[i].Reply; reply != "OK" && !slices.Contains(rejections, reply) {
			rejections = append(rejections, reply)
		}
	}
	if rejections != nil {
		s.Name += " (" + strings.Join(rejections, ", ") + ")"
	}
	if o.Hops[len(o.Hops)-1].Reply != "OK" {
		s.Steps[len(s.Steps)-1].Text = "The command never succeeds in this run."
	}
	return s
}

// describeWait says what the main thread was doing while the command waited.
func describeWait(o *result.Operation, b *result.OtherWork) string {
	var msg []string
	if b.Cause != "" {
		by := text.Capitalize(keyName(b.Cause))
		if b.Cause == o.Command+" of "+o.Key {
			by = text.Clean(fmt.Sprintf("Other %s calls on %s", o.Command, keyName(o.Key)))
		}
		msg = append(msg, fmt.Sprintf("%s took %s of the wait.", by, text.Micros.Number(b.CauseMicros)))
	}
	if b.Commands > 0 {
		others := "Meanwhile, the thread executed " + text.Plural(b.Commands, "other command")
		if b.KeyShare > minNotableShare && b.Commands > 1 {
			others += fmt.Sprintf(", %s of them for %s", text.Percent(b.KeyShare), keyName(b.Key))
		}
		msg = append(msg, others+".")
	}
	return strings.Join(msg, " ")
}

// addHop adds the steps for hop i: the request, the time at the node, and the reply.
func (s *Story) addHop(o *result.Operation, i int) {
	h := &o.Hops[i]
	node := s.actorIndex(h.Node)
	sent := StoryStep{Micros: h.Sent - o.Issued, Arrows: []StoryArrow{{0, node, o.Command, h.Arrived - h.Sent}}}
	switch {
	case h.Asking:
		sent.Arrows[0].Label = "ASKING, " + o.Command
		sent.Title = fmt.Sprintf("The client sends ASKING and %s to %s.", o.Command, h.Node)
		sent.Text = "The node does not own the slot yet, so it would reject the command without ASKING."
	case i > 0:
		sent.Title = fmt.Sprintf("The client sends the command to %s.", h.Node)
	default:
		sent.Title = fmt.Sprintf("The client sends %s %s to %s.", o.Command, keyName(o.Key), h.Node)
		sent.Text = fmt.Sprintf("According to the client's slot map, this node serves slot %d.", o.Slot)
	}
	wait := h.Replied - h.Arrived - h.Execution
	waits := StoryStep{Micros: h.Arrived - o.Issued, At: []int{node}, Duration: h.Replied - h.Arrived,
		Title: fmt.Sprintf("The main thread executes it in %s.", text.Micros.Number(h.Execution))}
	if wait > shortWait {
		waits.Title = fmt.Sprintf("It waits %s for the main thread, which executes it in %s.", text.Micros.Number(wait),
			text.Micros.Number(h.Execution))
		waits.Label = "waits " + text.Micros.Number(wait)
		if h.OtherWork != nil {
			waits.Text = describeWait(o, h.OtherWork)
		} else if wait > longWait && h.Reply == "OK" {
			waits.Text = "The thread was busy with background work, such as heartbeats, rather than other commands."
		}
	}
	if h.Reply != "OK" {
		waits.Title = fmt.Sprintf("It spends %s at the node but is not executed.", text.Micros.Number(waits.Duration))
	}
	reply := StoryStep{Micros: h.Replied - o.Issued, Arrows: []StoryArrow{{node, 0, h.Reply, h.Received - h.Replied}}}
	switch h.Reply {
	case "OK":
		reply.Arrows[0].Label = "reply" // the actual reply is usually a value, not "OK"
		reply.Title = fmt.Sprintf("The reply arrives after a total of %s.", text.Micros.Number(h.Received-o.Issued))
	case "MOVED":
		s.actorIndex(h.Owner)
		reply.Arrows[0].Label = fmt.Sprintf("MOVED %d", o.Slot)
		reply.Title = fmt.Sprintf("MOVED: %s owns slot %d.", h.Owner, o.Slot)
		reply.Text = "The client resends the command."
	case "ASK":
		s.actorIndex(h.Owner)
		reply.Arrows[0].Label = fmt.Sprintf("ASK %d", o.Slot)
		reply.Title = fmt.Sprintf("ASK: the key is no longer here. Slot %d is migrating to %s.", o.Slot, h.Owner)
		reply.Text = "The client redirects only this command and keeps its slot map, " +
			"because other keys may not have moved yet."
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
	s.Steps = append(s.Steps, sent)
	if h.Replied > h.Arrived {
		s.Steps = append(s.Steps, waits)
	}
	s.Steps = append(s.Steps, reply)
}
