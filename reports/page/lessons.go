package page

import (
	_ "embed"
	"html/template"
	"io"

	"hotslot/reports"
	"hotslot/result"
)

var (
	//go:embed bundle/lessons.js
	lessonsScript template.JS
	//go:embed bundle/lessons.css
	lessonsStylesheet template.CSS
)

// Lessons writes a page of interactive lessons. Their figures play back recorded runs, so
// the engine is needed only to open a lesson's full report. It may be nil.
func Lessons(w io.Writer, lessons []*Lesson, engine *Engine) error {
	d := &document{Title: "Learn Redis Cluster", Script: lessonsScript, Style: lessonsStylesheet,
		PlainText: "The figures and quizzes in these lessons need JavaScript.", Lessons: lessons}
	d.setEngine(engine)
	return d.write(w, lessons)
}

// A Lesson is an interactive essay about one scenario. Its text is rendered by the
// template, and its JSON encoding holds what the page's script needs.
type Lesson struct {
	ID         string    `json:"id"` // name in URLs
	Title      string    `json:"title"`
	IsExercise bool      `json:"-"`
	Steps      []*Step   `json:"-"`        // the first is the introduction, which has no title
	Figures    []*Figure `json:"figures"`  // the figures of all steps, in order
	File       string    `json:"file"`     // name of the scenario file
	Scenario   string    `json:"scenario"` // contents of the scenario file
}

// A Step is a section of a lesson.
type Step struct {
	Title     string
	Blocks    []Block
	IsSpoiler bool // hidden until the reader solves the exercise or gives up
}

// A Block is a part of a step. Exactly one of its fields is set.
type Block struct {
	Text     template.HTML
	Figure   *Figure
	Terminal *Terminal
	Quiz     *Quiz
}

// A Terminal shows commands and their simulated output.
type Terminal struct {
	Label string // if not empty, the output is hidden until the reader clicks the label
	Calls []TerminalCall
}

// A TerminalCall is one command sent to one node.
type TerminalCall struct {
	Node, Command, Output string
}

// A Quiz is a multiple-choice question.
type Quiz struct {
	Question template.HTML
	Choices  []Choice
}

// A Choice is a possible answer to a quiz, with the feedback that it gets.
type Choice struct {
	Text, Feedback template.HTML
	Correct        bool
}

// A Figure is a picture with controls. It has one view for each combination of their
// options, ordered so that the option of the last control changes fastest.
type Figure struct {
	Type     string    `json:"type"` // selects the module in src/lessons that draws it
	Controls []Control `json:"controls"`
	Views    []*View   `json:"views"`

	Keys   []string `json:"keys,omitempty"`    // hash: the initial keys
	Title  string   `json:"title,omitempty"`   // curve: the name of the metric
	Unit   string   `json:"unit,omitempty"`    // curve: the unit of the metric, as in a result
	IsGoal bool     `json:"is_goal,omitempty"` // the options are possible fixes in an exercise
}

// A Control lets the reader choose one of several options.
type Control struct {
	Label   string   `json:"label"`
	Options []string `json:"options"`
	Default int      `json:"default"`
}

// A View is what a figure shows for one run. The figure's type determines which of the
// optional fields are set.
type View struct {
	Caption string      `json:"caption"`
	Stats   [][2]string `json:"stats,omitempty"` // names and formatted values
	Works   bool        `json:"works,omitempty"` // the run meets the exercise's goal

	Owners    []result.Ownership `json:"owners,omitempty"`
	Nodes     []NodeView         `json:"nodes,omitempty"`
	Animation *Animation         `json:"animation,omitempty"`
	Timeline  *Timeline          `json:"timeline,omitempty"`
	Story     *reports.Story     `json:"story,omitempty"`
	States    [][]NodeState      `json:"states,omitempty"` // by step and actor of Story
	Value     result.Number      `json:"value,omitzero"`
}

// A NodeView is a node and its main thread utilization over the whole run.
type NodeView struct {
	Name  string     `json:"name"`
	CPU   float64    `json:"cpu"`
	Notes []NodeNote `json:"notes,omitempty"` // in chronological order
}

// A NodeNote describes a node from a given tick of an [Animation] on. If its text
// is empty, the page shows the node's utilization instead.
type NodeNote struct {
	Tick int    `json:"tick"`
	Text string `json:"text"`
}

// A NodeState describes a node at one step of a failover.
type NodeState struct {
	Kind string `json:"kind"` // "ok", "down", "pfail", "fail", "vote" or "promoted"
	Text string `json:"text"`
}

// An Animation is a [result.Trace] with its times rounded to ticks, which compress well.
type Animation struct {
	Ticks     int        `json:"ticks"`   // length of the animation
	Micros    float64    `json:"us"`      // simulated time that it covers
	Seconds   float64    `json:"seconds"` // time that it takes to play
	Timeout   int        `json:"timeout"` // ticks after which a client gives up; 0 if it never does
	Requests  []Request  `json:"requests"`
	Transfers []Transfer `json:"transfers,omitempty"`
}

// A Request is a [result.TracedRequest] in an [Animation].
type Request struct {
	Node    int    `json:"node"` // index in View.Nodes
	Command string `json:"command"`
	Kind    string `json:"kind"`  // "read", "write", "resent" or "query"
	Reply   string `json:"reply"` // "reply", "stale", "miss", "MOVED", "ASK" or "error"

	// Delays holds the ticks between consecutive stages. The first is the time since the
	// previous request was sent.
	Delays []int `json:"delays"`
}

// A Transfer is a [result.Transfer] in an [Animation].
type Transfer struct {
	From    int    `json:"from"`
	To      int    `json:"to"`
	Kind    string `json:"kind"` // "replication" or "migration"
	Sent    int    `json:"sent"`
	Arrived int    `json:"arrived"`
}

// A Timeline holds metrics over the course of a run.
type Timeline struct {
	Bucket float64       `json:"bucket_s"`
	Series []Series      `json:"series"`
	Marks  []result.Mark `json:"marks,omitempty"`
}

// A Series holds the values of one metric in a [Timeline].
type Series struct {
	Name   string    `json:"name"` // "throughput", "errors" or "p99"
	Values []float64 `json:"values"`
}
