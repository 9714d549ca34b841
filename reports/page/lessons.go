package page

import (
	_ "embed"
	"errors"
	"html/template"
	"io"
	"slices"

	"hotslot/reports/page/figure"
)

var (
	//go:embed bundle/lessons.js
	lessonsScript template.JS
	//go:embed bundle/lessons.css
	lessonsStylesheet template.CSS
)

// ErrNeedsEngine is returned by [Lessons] if a figure has live controls and there is no engine.
var ErrNeedsEngine = errors.New("the lessons have live controls, which need the simulator for the browser")

// Lessons writes a page of interactive lessons. If engine is nil, the lessons do not link to
// full reports. If they also have live controls, Lessons writes nothing and returns [ErrNeedsEngine].
func Lessons(w io.Writer, lessons []*Lesson, engine *Engine) error {
	for _, lesson := range lessons {
		if engine == nil && slices.ContainsFunc(lesson.Figures, func(f *figure.Figure) bool { return f.Live != nil }) {
			return ErrNeedsEngine
		}
	}
	d := &document{Title: "Learn Redis Cluster", Script: lessonsScript, Style: lessonsStylesheet,
		PlainText: "The figures and quizzes in these lessons need JavaScript.", Lessons: lessons}
	d.setEngine(engine)
	return d.write(w, lessons)
}

// A Lesson is an interactive essay about one scenario. Its text is rendered by the
// template, and its JSON encoding holds what the page's script needs.
type Lesson struct {
	ID         string           `json:"id"`      // name in URLs
	Version    string           `json:"version"` // hash of the lesson's files; saved progress applies to one version
	Title      string           `json:"title"`
	IsExercise bool             `json:"is_exercise"` // each step is hidden until the ones before it are solved
	Steps      []*Step          `json:"-"`           // the first is the introduction, which has no title
	Figures    []*figure.Figure `json:"figures"`     // the figures of all steps, in order
	File       string           `json:"file"`        // name of the scenario file
	Scenario   string           `json:"scenario"`    // contents of the scenario file
}

// A Step is a section of a lesson.
type Step struct {
	Name   string // in URLs; empty for the introduction
	Title  string
	Blocks []Block
}

// A Block is a part of a step. Exactly one of its fields is set.
type Block struct {
	Text     template.HTML
	Figure   *figure.Figure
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

// A Quiz is a question whose answer the reader chooses or types.
type Quiz struct {
	Question template.HTML
	Choices  []Choice

	// Otherwise is the feedback for a typed answer that matches no choice. If it is empty, the choices are shown.
	Otherwise template.HTML
}

// A Choice is a possible answer to a quiz, with the feedback that it gets.
type Choice struct {
	Text, Feedback template.HTML
	Correct        bool
}
