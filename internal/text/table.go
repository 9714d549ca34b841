package text

import (
	"slices"
	"strings"
)

// A Table is a header row and rows of cells. Each row must have one cell per header.
// Headers and cells may be empty.
type Table struct {
	Headers     []string   `json:"headings"`
	Rows        [][]string `json:"rows"`
	KeepColumns int        `json:"-"` // number of leading columns that DropEmpty never removes
}

// columnGap is the number of spaces between columns.
const columnGap = 2

// NewTable returns a table whose header is the first of rows, and which keeps all of its
// columns. Short rows are padded.
func NewTable(rows [][]string) (t Table) {
	for _, row := range rows {
		t.KeepColumns = max(t.KeepColumns, len(row))
	}
	for _, row := range rows {
		cells := make([]string, t.KeepColumns)
		copy(cells, row)
		t.Add(cells...)
	}
	if len(t.Rows) > 0 {
		t.Headers, t.Rows = t.Rows[0], t.Rows[1:]
	}
	return t
}

// Add appends a row, passing each cell through [Clean].
func (t *Table) Add(cells ...string) {
	for i := range cells {
		cells[i] = Clean(cells[i])
	}
	t.Rows = append(t.Rows, cells)
}

// DropEmpty removes the columns in which every cell is "" or "0". It does not affect
// copies of t.
func (t *Table) DropEmpty() {
	t.Rows = slices.Clone(t.Rows)
	for i := len(t.Headers) - 1; i >= t.KeepColumns; i-- {
		if !slices.ContainsFunc(t.Rows, func(row []string) bool { return row[i] != "" && row[i] != "0" }) {
			t.Headers = slices.Concat(t.Headers[:i], t.Headers[i+1:])
			for y := range t.Rows {
				t.Rows[y] = slices.Concat(t.Rows[y][:i], t.Rows[y][i+1:])
			}
		}
	}
}

// Text writes the table to b, wrapping cells to fit in width columns. It applies
// emphasize to each header.
func (t *Table) Text(b *strings.Builder, indent string, width int, emphasize func(string) string) {
	if len(t.Rows) == 0 {
		return
	}
	widths := t.fit(width - len(indent))
	if strings.Join(t.Headers, "") != "" {
		writeRow(b, indent, widths, t.Headers, emphasize)
	}
	for _, row := range t.Rows {
		writeRow(b, indent, widths, row, func(cell string) string { return cell })
	}
}

// fit returns the width of each column. If the table is wider than total, it shrinks the
// last column first, then wraps all headers to as few lines as will do, then shrinks the
// first column, and finally whichever column is widest.
func (t *Table) fit(total int) []int {
	const maxHeaderLines, readable = 4, 24
	widths, last := make([]int, len(t.Headers)), len(t.Headers)-1
	var left int
	shrink := func(i, minWidth int) {
		if narrower := max(min(widths[i], minWidth), widths[i]+min(left, 0)); narrower < widths[i] {
			left += widths[i] - narrower
			widths[i] = narrower
		}
	}
	for lines := 1; lines == 1 || left < 0 && lines <= maxHeaderLines; lines++ {
		left = total + columnGap
		for i, header := range t.Headers {
			widths[i] = wrappedWidth(header, lines)
			for _, row := range t.Rows {
				widths[i] = max(widths[i], Width(row[i]))
			}
			left -= widths[i] + columnGap
		}
		shrink(last, max(readable, wrappedWidth(t.Headers[last], lines)))
	}
	shrink(0, 16)
	shrink(last, 16)
	for left < 0 && slices.Max(widths) > 10 {
		widest := slices.Index(widths, slices.Max(widths))
		shrink(widest, widths[widest]-1)
	}
	return widths
}

// wrappedWidth returns the smallest width at which s fits on the given number of lines without breaking a word.
func wrappedWidth(s string, lines int) (width int) {
	if lines == 1 {
		return Width(s)
	}
	for word := range strings.FieldsSeq(s) {
		width = max(width, Width(word))
	}
	for width < Width(s) && len(Wrap(s, width)) > lines {
		width++
	}
	return width
}

// writeRow writes one row, using several lines if a cell wraps.
func writeRow(b *strings.Builder, indent string, widths []int, row []string, paint func(string) string) {
	cells, height := make([][]string, len(row)), 1
	for i, cell := range row {
		cells[i] = Wrap(Clean(cell), widths[i])
		height = max(height, len(cells[i]))
	}
	for y := range height {
		padding := len(indent) // written lazily, to avoid trailing spaces
		for i := range row {
			cell := ""
			if y < len(cells[i]) {
				cell = cells[i][y]
			}
			if cell != "" {
				b.WriteString(strings.Repeat(" ", padding) + paint(cell))
				padding = 0
			}
			padding += widths[i] - Width(cell) + columnGap
		}
		b.WriteByte('\n')
	}
}

// Markdown writes the table in GitHub Flavored Markdown.
func (t *Table) Markdown(b *strings.Builder) {
	if len(t.Rows) == 0 {
		return
	}
	b.WriteByte('\n')
	markdownRow(b, t.Headers)
	b.WriteString(strings.Repeat("|---", len(t.Headers)) + "|\n")
	for _, row := range t.Rows {
		markdownRow(b, row)
	}
}

func markdownRow(b *strings.Builder, cells []string) {
	for _, cell := range cells {
		b.WriteString("| " + Escape(cell) + " ")
	}
	b.WriteString("|\n")
}

// Escape makes s safe to use as inline Markdown text. It also collapses white space.
func Escape(s string) string {
	s = Defuse(markdownEscaper.Replace(strings.Join(strings.Fields(Clean(s)), " ")))
	if strings.HasPrefix(s, "/") { // At the start of a line, GitLab would run it as a quick action.
		return `\` + s
	}
	return s
}

// markdownEscaper escapes the characters that are special in Markdown or HTML. It also
// breaks up @-mentions, which would send notifications.
var markdownEscaper = strings.NewReplacer(`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`,
	"|", `\|`, "~", `\~`, "#", `\#`, "<", "&lt;", ">", "&gt;", "&", "&amp;", "@", "@\u200b")
