package reports

import (
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/ascii85"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"math"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// pageFiles are the page: its frame, its style, and its scripts in the order in which they need each other.
//
//go:embed page
var pageFiles embed.FS

var pageScripts = []string{"dom.js", "numbers.js", "run.js", "cluster.js", "time.js", "plot.js", "compare.js", "latency.js", "steps.js",
	"engine.js", "levers.js", "whatif.js", "lessons.js", "app.js"}

// A pageContent is what the scripts show: the result, and what reports say of it in words.
type pageContent struct {
	Result     *result.Result `json:"result"`
	Title      string         `json:"title"`
	Provenance string         `json:"provenance"`
	Model      string         `json:"model"`
	Partial    string         `json:"partial"`
	Headline   string         `json:"headline"`
	Mechanism  string         `json:"mechanism"`
	Verdict    []pageLine     `json:"verdict"`
	Strategies pageTable      `json:"strategies"`
	Tally      string         `json:"tally"` // of the thresholds
	Tables     []pageTable    `json:"tables"`
	Changes    []string       `json:"changes"` // by strategy: how it differs from the baseline
	Stories    []pageStories  `json:"stories"` // by strategy
	Lessons    []Lesson       `json:"lessons,omitempty"`
	Cures      []pageLine     `json:"cures,omitempty"` // what to do, and the settings for that
}

type pageStories struct {
	Operations []Story `json:"operations"`
	Failover   Story   `json:"failover"`
}

type pageLine struct {
	Label string `json:"label"`
	Text  string `json:"text"`
}

type pageTable struct {
	Name  string     `json:"name"`
	Heads []string   `json:"heads"`
	Rows  [][]string `json:"rows"`
}

// An Engine is the simulator for web pages: the command simulate as WebAssembly, compressed with gzip, and Go's script
// that starts it.
type Engine struct {
	Module []byte
	Loader string
}

// A Lesson is a scenario with a question.
type Lesson struct {
	Name     string   `json:"name"`
	File     string   `json:"file"`
	Text     string   `json:"text"` // of the scenario
	Question string   `json:"question"`
	Choices  []string `json:"choices"`
	Answer   int      `json:"answer"` // the right choice
	Why      string   `json:"why"`
}

// HTML writes a result as one file that a browser opens without a network. It shows nothing that is not in the result.
// With an engine, the page can simulate what would happen if something were different, and have lessons, of which the
// result is the first.
func HTML(w io.Writer, r *result.Result, e *Engine, lessons ...Lesson) error {
	c := contentOf(result.Rounded(r))
	c.Lessons = lessons
	return c.write(w, e, func(w io.Writer) error { return Text(w, r, Style{Details: true}) })
}

// AdviceHTML writes what Advice writes as a page.
func AdviceHTML(w io.Writer, a *result.Advice) error {
	c := contentOf(result.Rounded(a.Result))
	for _, l := range ruledOut(a).lines {
		c.Verdict = append(c.Verdict, pageLine{l.label, l.text})
	}
	for _, cure := range effective(a) {
		c.Cures = append(c.Cures, pageLine{cureLines(cure)[0].text, cure.Settings})
	}
	if a.Partial {
		c.Partial = untried(a).lines[0].text
	}
	return c.write(w, nil, func(w io.Writer) error { return Advice(w, a, Style{Details: true}) })
}

// write writes the page. plain writes it for browsers that run no scripts.
func (c *pageContent) write(w io.Writer, e *Engine, plain func(io.Writer) error) error {
	content, err := packed(c)
	if err != nil {
		return err
	}
	var text strings.Builder
	if err := plain(&text); err != nil {
		return err
	}
	engine, worker := "", ""
	if e != nil {
		engine = inLetters(e.Module)
		worker = pageFile("worker.js") + e.Loader
	}
	style, script := pageFile("page.css"), scriptOf(pageScripts)
	_, err = strings.NewReplacer("{title}", escapeHTML(c.Title), "{style}", style, "{script}", script,
		"{style-hash}", hashOf(style), "{script-hash}", hashOf(script), "{plain}", escapeHTML(text.String()),
		"{content}", content, "{engine}", engine, "{worker}", worker).WriteString(w, pageFile("page.html"))
	return err
}

// inLetters returns bytes as ASCII 85, which is a sixteenth shorter than base 64. No letter of it begins an element.
func inLetters(bytes []byte) string {
	letters := make([]byte, ascii85.MaxEncodedLen(len(bytes)))
	return strings.ReplaceAll(string(letters[:ascii85.Encode(letters, bytes)]), "<", "v")
}

// Content writes what a page of a result shows, as JSON.
func Content(w io.Writer, r *result.Result) error {
	content, err := json.Marshal(contentOf(result.Rounded(r)))
	if err == nil {
		_, err = w.Write(content)
	}
	return err
}

// packed returns a value as compressed JSON in letters: a tenth of the JSON, in which no name can end the element
// around it.
func packed(value any) (string, error) {
	plain, err := json.Marshal(value)
	if err != nil {
		return "", err
	}
	var short strings.Builder
	letters := base64.NewEncoder(base64.StdEncoding, &short)
	zip, _ := gzip.NewWriterLevel(letters, gzip.BestCompression) // a level that there is
	_, err = zip.Write(plain)
	err = errors.Join(err, zip.Close(), letters.Close())
	return short.String(), err
}

// scriptOf returns some files as one script.
func scriptOf(names []string) (script string) {
	for _, name := range names {
		script += pageFile(name)
	}
	return script
}

func pageFile(name string) string {
	content, _ := pageFiles.ReadFile("page/" + name) // which is there: it was embedded
	return string(content)
}

// hashOf returns what a Content-Security-Policy calls a script or a style that may be used.
func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

func escapeHTML(s string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(s)
}

func contentOf(r *result.Result) *pageContent {
	c := &pageContent{Result: drawable(r), Title: text.Clean(title(r)), Provenance: provenance(r), Model: model(r), Partial: partial(r),
		Headline: headline(r), Mechanism: mechanism(&r.Strategies[r.Baseline])}
	for _, l := range verdict(r) {
		c.Verdict = append(c.Verdict, pageLine{l.label, l.text})
	}
	for _, s := range r.Strategies {
		var told pageStories
		if s.Recording != nil {
			for i := range s.Recording.Operations {
				told.Operations = append(told.Operations, OperationStory(&s.Recording.Operations[i]))
			}
			told.Failover = FailoverStory(s.Recording)
		}
		c.Stories = append(c.Stories, told)
		words, settings := actions(&s, &r.Strategies[r.Baseline])
		c.Changes = append(c.Changes, strings.Join(append(words, settings...), "; "))
	}
	c.Strategies = tableOf("strategies", strategies(r, true))
	if len(r.Thresholds) > 0 {
		c.Tally = tally(r)
	}
	for _, s := range append([]section{thresholds(r, true)}, details(r)...) {
		if s.name == "" {
			s.name = "thresholds"
		}
		s.table.DropEmpty()
		if len(s.table.Rows) > 0 {
			c.Tables = append(c.Tables, tableOf(s.name, s.table))
		}
	}
	return c
}

// drawable returns the result as pictures need it. Pictures in time show the recorded run: in a mean of seeds,
// operations would still fail after the replica has taken over. What the page has stories of is left out.
func drawable(r *result.Result) *result.Result {
	short := *r
	short.Strategies = slices.Clone(r.Strategies)
	for i := range short.Strategies {
		s := &short.Strategies[i]
		s.Nodes = slices.Clone(s.Nodes)
		if all := s.Recording; all != nil && len(all.CPU) == len(s.Nodes) {
			s.Series.Throughput, s.Series.Errors = all.Throughput, all.Errors
			for j := range s.Nodes {
				s.Nodes[j].CPU = all.CPU[j]
			}
			s.Recording = &result.Recording{P99: all.P99, Queues: all.Queues, Waits: all.Waits, SlotCPU: all.SlotCPU,
				HotSlots: all.HotSlots, Owners: all.Owners, Levers: all.Levers,
				Events: slices.DeleteFunc(slices.Clone(all.Events), func(e result.Event) bool { return !slices.Contains(drawnEvents, e.Kind) })}
		} else {
			s.Recording = nil
		}
		for j := range s.Nodes {
			s.Nodes[j].CPU = coarse(s.Nodes[j].CPU)
		}
	}
	return &short
}

// drawnEvents are the kinds of events that the picture of the cluster shows.
var drawnEvents = []string{"kill", "lose", "restart", "pause", "resume"}

// coarse rounds shares to a thousandth.
func coarse(shares []float64) []float64 {
	rounded := make([]float64, len(shares))
	for i, share := range shares {
		rounded[i] = math.Round(share*1000) / 1000
	}
	return rounded
}

func tableOf(name string, t text.Table) pageTable {
	return pageTable{name, slices.Clone(t.Heads), t.Rows}
}
