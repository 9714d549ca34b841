// Package doc is the document model behind every report. A command describes its answer
// once, as a [Document], which is then written as text, as Markdown or, by package page,
// as HTML.
//
// All strings in a document are plain text and may come from untrusted files. Each
// writer escapes them for its own format.
package doc

import (
	"slices"

	"hotslot/internal/text"
)

// A Document is a report in no particular format. Every field is optional.
type Document struct {
	Status   string // pass or fail, for the top of a pull request comment; written only as Markdown
	Title    string
	Aside    string // short note next to the title, such as the file name
	Subtitle string
	Blocks   []Block
}

// A Block is a part of a document. Its parts are written in the order of the fields, and
// those that are empty are left out.
type Block struct {
	Name     string `json:"name,omitzero"` // such as "latency breakdown"; written only if Folded is set
	Folded   bool   `json:"-"`             // collapse the block under its name, where the format allows it
	Open     bool   `json:"-"`             // with Folded, start expanded
	TextOnly bool   `json:"-"`             // leave the block out of Markdown and HTML

	Heading   string     `json:"-"`
	Paragraph Line       `json:"-"` // its label is a lead-in, written in bold
	Tone      Tone       `json:"-"` // emphasis of the paragraph
	Lines     []Line     `json:"lines,omitempty"`
	Items     []Line     `json:"-"`     // a list of paragraphs
	Table     text.Table `json:"table"` // columns that are empty are dropped; see [text.Table.DropEmpty]
	Code      string     `json:"-"`     // never wrapped
	Language  string     `json:"-"`     // of Code, such as "toml"
	Image     *Image     `json:"-"`     // left out of text
	Nested    *Document  `json:"-"`     // a document of its own, such as the report on another scenario
}

// A Line is a sentence with a label, such as PROBLEM. In [Block.Lines], a line without a
// label continues the previous one, and a line without text separates two groups.
type Line struct {
	Label string `json:"label"`
	Text  string `json:"text"`
}

// A Tone marks a paragraph as a conclusion.
type Tone string

// Values of Tone.
const (
	Good    Tone = "good"
	Warning Tone = "warning"
)

// An Image is a chart.
type Image struct {
	File string                 // name of a file next to the Markdown report, such as "p99.png"
	Alt  string                 // description for readers who cannot see the image
	SVG  func() ([]byte, error) // encodes the image, for a format that embeds it
}

// Paragraph returns a block with one paragraph. The lead-in may be empty.
func Paragraph(lead, text string) Block { return Block{Paragraph: Line{lead, text}} }

// Add appends a labeled line to b.
func (b *Block) Add(label, text string) { b.Lines = append(b.Lines, Line{label, text}) }

// IsEmpty reports whether b has nothing to write.
func (b *Block) IsEmpty() bool {
	return b.Heading == "" && b.Paragraph == Line{} && len(b.Lines)+len(b.Items)+len(b.Table.Rows) == 0 &&
		b.Code == "" && b.Image == nil && b.Nested == nil
}

// Add appends blocks to d.
func (d *Document) Add(blocks ...Block) { d.Blocks = append(d.Blocks, blocks...) }

// AddImage adds an image after the summary: before the first folded block, or at the end if
// there is none.
func (d *Document) AddImage(image *Image) {
	at := slices.IndexFunc(d.Blocks, func(b Block) bool { return b.Folded })
	if at < 0 {
		at = len(d.Blocks)
	}
	d.Blocks = slices.Insert(d.Blocks, at, Block{Image: image})
}
