// Package lessons turns Markdown files into interactive lessons.
//
// A lesson named "04-counter.md" explains the scenario "counter.toml" in the same
// directory. Its text contains placeholders such as {{p99}}, and fenced TOML blocks that
// describe figures, terminals and quizzes. [Build] simulates whatever these need, so the
// text cannot disagree with the simulator. The format is described in
// docs/guides/write-lessons.md.
package lessons

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"html"
	"html/template"
	"io/fs"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/BurntSushi/toml"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	mdtext "github.com/yuin/goldmark/text"

	"hotslot/internal/run/lab"
	"hotslot/internal/teach/lessons/figuresim"
	"hotslot/reports/page"
	"hotslot/scenarios"
)

// Builtin returns the directory of the lessons that ship with hotslot.
func Builtin() fs.FS {
	dir, _ := fs.Sub(scenarios.FS, "lessons") // fails only for an invalid path
	return dir
}

// An Error is a problem with a lesson.
type Error struct {
	File string
	Line int
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("%s:%d: %v", e.File, e.Line, e.Err) }

// Unwrap returns e.Err.
func (e *Error) Unwrap() error { return e.Err }

// ErrNoLessons is returned by [Build] for a directory without lessons.
var ErrNoLessons = errors.New(
	"found no lessons. A lesson is a file named like 01-counter.md, next to its scenario counter.toml")

// fileName matches the name of a lesson's file and captures the lesson's ID.
var fileName = regexp.MustCompile(`^\d+-([\w-]+)\.md$`)

// number returns the number that a file name begins with, or 0 if there is none.
func number(name string) int {
	digits, _, _ := strings.Cut(name, "-")
	n, _ := strconv.Atoi(digits)
	return n
}

// isMisnamedLesson reports whether a file that does not match fileName was meant to be a
// lesson: it is Markdown, and either begins with a digit or is named after a scenario.
func isMisnamedLesson(dir fs.FS, name string) bool {
	base, isMarkdown := strings.CutSuffix(name, ".md")
	_, err := fs.Stat(dir, base+".toml")
	return isMarkdown && (err == nil || '0' <= name[0] && name[0] <= '9')
}

// Build simulates the lessons in dir and returns them in the order of their numbers.
// If progress is not nil, it is called after each lesson, by one goroutine at a time.
// A mistake in a lesson is reported as an [*Error].
func Build(ctx context.Context, dir fs.FS, progress func(done, total int)) ([]*page.Lesson, error) {
	entries, err := fs.ReadDir(dir, ".")
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(entries, func(a, b fs.DirEntry) int {
		return cmp.Compare(number(a.Name()), number(b.Name()))
	})
	var builders []*builder
	for _, entry := range entries {
		match := fileName.FindStringSubmatch(entry.Name())
		if match == nil {
			if isMisnamedLesson(dir, entry.Name()) {
				return nil, &Error{entry.Name(), 1, errors.New(
					"a lesson's file name needs a number, a hyphen and its scenario's name, as in 01-counter.md")}
			}
			continue
		}
		if i := slices.IndexFunc(builders, func(b *builder) bool { return b.ID == match[1] }); i >= 0 {
			return nil, &Error{match[0], 1, fmt.Errorf("%s has the same name. Rename one of them", builders[i].name)}
		}
		builders = append(builders,
			&builder{Lesson: &page.Lesson{ID: match[1], File: match[1] + ".toml"}, dir: dir, name: match[0]})
	}
	if len(builders) == 0 {
		return nil, ErrNoLessons
	}

	var (
		wg      sync.WaitGroup
		mu      sync.Mutex
		done    int
		workers = make(chan struct{}, runtime.GOMAXPROCS(0))
		lessons = make([]*page.Lesson, len(builders))
		errs    = make([]error, len(builders))
	)
	for i, b := range builders {
		workers <- struct{}{}
		wg.Go(func() {
			lessons[i], errs[i] = b.Lesson, b.build(ctx)
			<-workers
			mu.Lock()
			defer mu.Unlock()
			done++
			if progress != nil {
				progress(done, len(builders))
			}
		})
	}
	wg.Wait()
	if err := cmp.Or(ctx.Err(), errors.Join(errs...)); err != nil {
		return nil, err
	}
	return lessons, nil
}

// A builder builds one lesson.
type builder struct {
	*page.Lesson
	dir    fs.FS
	name   string // name of the Markdown file
	source []byte // contents of the Markdown file
	runs   *figuresim.Builder
}

// markdown omits raw HTML and unsafe links, so a lesson cannot add scripts to the page.
var markdown = goldmark.New(goldmark.WithExtensions(extension.Table))

func (b *builder) build(ctx context.Context) (err error) {
	if b.source, err = fs.ReadFile(b.dir, b.name); err != nil {
		return err
	}
	b.source = bytes.ReplaceAll(b.source, []byte("\r\n"), []byte("\n"))
	scenario, err := fs.ReadFile(b.dir, b.File)
	if err != nil {
		return &Error{b.name, 1, fmt.Errorf("cannot read the lesson's scenario: %w", err)}
	}
	b.Scenario = strings.ReplaceAll(string(scenario), "\r\n", "\n")
	b.Version = fmt.Sprintf("%.8x", sha256.Sum256(slices.Concat(b.source, []byte(b.Scenario))))
	b.runs = figuresim.NewBuilder(ctx, b.dir, b.File, b.Scenario, lab.Options{})
	if _, err := b.runs.Load(figuresim.Variant{}); err != nil {
		return err
	}

	title := markdown.Parser().Parse(mdtext.NewReader(b.source)).FirstChild()
	if heading, ok := title.(*ast.Heading); !ok || heading.Level != 1 {
		return &Error{b.name, 1, errors.New(`the lesson must begin with a title, such as "# Hot keys"`)}
	}
	if b.Title, err = b.runs.Fill(b.plainText(title), figuresim.Variant{}, nil); err != nil {
		return &Error{b.name, 1, err}
	}
	b.Steps = []*page.Step{{}}
	for n := title.NextSibling(); n != nil; n = n.NextSibling() {
		if err := b.add(n); err != nil {
			line := 1 + bytes.Count(b.source[:max(0, n.Pos())], []byte("\n"))
			if syntax := new(toml.ParseError); errors.As(err, syntax) {
				line, err = line+syntax.Position.Line, errors.New(syntax.Message)
			}
			return &Error{b.name, line, err}
		}
	}
	return nil
}

// headingSyntax splits a heading into its title and the name, if any, that follows it as in "Title {#name}".
var headingSyntax = regexp.MustCompile(`(?s)^(.*?)(?:\s+\{#([\w-]+)\})?$`)

// beginStep adds a step with the given heading. If the heading has no {#name}, the name is derived from its title.
func (b *builder) beginStep(heading string) error {
	match := headingSyntax.FindStringSubmatch(heading)
	words := strings.FieldsFunc(match[1], func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	name := cmp.Or(match[2], strings.ToLower(strings.Join(words, "-")))
	if slices.ContainsFunc(b.Steps, func(s *page.Step) bool { return s.Name == name }) {
		return errors.New("this step needs a name of its own. End its heading with one, such as {#split}")
	}
	title, err := b.runs.Fill(match[1], figuresim.Variant{}, nil)
	b.Steps = append(b.Steps, &page.Step{Name: name, Title: title})
	return err
}

// plainText returns the source text of a heading or code block.
func (b *builder) plainText(n ast.Node) string { return string(n.Lines().Value(b.source)) }

// add adds a top-level Markdown element to the lesson.
func (b *builder) add(n ast.Node) error {
	if heading, ok := n.(*ast.Heading); ok && heading.Level <= 2 {
		return b.beginStep(b.plainText(n))
	}
	kind, err := b.blockKind(n)
	if err != nil {
		return err
	}
	var block page.Block
	switch kind {
	case "":
		block.Text, err = b.render(n, b.source)
	case "figure":
		if block.Figure, err = b.runs.Figure(b.plainText(n)); err == nil {
			b.Figures = append(b.Figures, block.Figure)
			b.IsExercise = b.IsExercise || block.Figure.HasFixes
		}
	case "terminal":
		block.Terminal, err = decodeAndBuild(b.plainText(n), b.terminal)
	case "quiz":
		block.Quiz, err = decodeAndBuild(b.plainText(n), b.quiz)
	default:
		err = fmt.Errorf("unknown block %q. Use figure, terminal or quiz", kind)
	}
	step := b.Steps[len(b.Steps)-1]
	step.Blocks = append(step.Blocks, block)
	return err
}

// blockKind returns KIND if n is a code block that begins with "```toml KIND".
// It returns an error for a block that was meant to be one but has a faulty fence.
func (b *builder) blockKind(n ast.Node) (string, error) {
	code, ok := n.(*ast.FencedCodeBlock)
	if !ok || code.Info == nil {
		return "", nil
	}
	words := strings.Fields(string(code.Info.Value(b.source)))
	if len(words) == 2 && words[0] == "toml" {
		if strings.Contains("\n"+b.plainText(n), "\n```toml") {
			return "", errors.New("this block is not closed. End it with a line that contains only ```")
		}
		return words[1], nil
	}
	for _, word := range words {
		if word == "figure" || word == "terminal" || word == "quiz" {
			return "", fmt.Errorf("begin this block with ```toml %s", word)
		}
	}
	return "", nil
}

// decodeAndBuild decodes a TOML block and passes it to build.
func decodeAndBuild[Spec, T any](source string, build func(*Spec) (*T, error)) (*T, error) {
	spec, err := figuresim.Decode[Spec](source)
	if err != nil {
		return nil, err
	}
	return build(spec)
}

// render converts a Markdown element to HTML and fills in its placeholders.
func (b *builder) render(n ast.Node, source []byte) (template.HTML, error) {
	var out strings.Builder
	if err := markdown.Renderer().Render(&out, source, n); err != nil {
		return "", err
	}
	filled, err := b.runs.Fill(out.String(), figuresim.Variant{}, html.EscapeString)
	return template.HTML(filled), err
}

// renderInline converts a single paragraph of Markdown to HTML, without the <p> element.
func (b *builder) renderInline(source string) (template.HTML, error) {
	out, err := b.render(markdown.Parser().Parse(mdtext.NewReader([]byte(source))), []byte(source))
	return template.HTML(strings.NewReplacer("<p>", "", "</p>", "").Replace(strings.TrimSpace(string(out)))), err
}

type quizSpec struct {
	Question string
	Choice   []struct {
		Text, Feedback string
		Correct        bool
	}
	Otherwise string // if set, the reader types the answer, and this is the feedback if it matches no choice
}

func (b *builder) quiz(spec *quizSpec) (*page.Quiz, error) {
	var errs []error
	render := func(source string) template.HTML {
		out, err := b.renderInline(source)
		errs = append(errs, err)
		return out
	}
	quiz := &page.Quiz{Question: render(spec.Question), Otherwise: render(spec.Otherwise)}
	for _, c := range spec.Choice {
		if c.Text == "" || c.Feedback == "" {
			return nil, errors.New("each [[choice]] needs a text, and feedback that explains why it is right or wrong")
		}
		quiz.Choices = append(quiz.Choices, page.Choice{
			Text:     render(c.Text),
			Feedback: render(c.Feedback),
			Correct:  c.Correct,
		})
	}
	if spec.Question == "" || !slices.ContainsFunc(quiz.Choices, func(c page.Choice) bool { return c.Correct }) {
		return nil, errors.New("a quiz needs a question, and a [[choice]] with correct = true")
	}
	return quiz, cmp.Or(errs...)
}
