package text

import (
	"slices"
	"strings"
)

// A Table is rows of cells below heads, of which any may be empty.
type Table struct {
	Heads []string
	Rows  [][]string
	Keep  int // columns at the left that DropEmpty leaves
}

// gap is how many blanks stand between columns.
const gap = 2

// Add adds a row.
func (t *Table) Add(cells ...string) {
	for i := range cells {
		cells[i] = Clean(cells[i])
	}
	t.Rows = append(t.Rows, cells)
}

// DropEmpty removes the columns in which no cell tells more than "0".
func (t *Table) DropEmpty() {
	for i := len(t.Heads) - 1; i >= t.Keep; i-- {
		if !slices.ContainsFunc(t.Rows, func(row []string) bool { return row[i] != "" && row[i] != "0" }) {
			t.Heads = slices.Delete(t.Heads, i, i+1)
			for y := range t.Rows {
				t.Rows[y] = slices.Delete(t.Rows[y], i, i+1)
			}
		}
	}
}

// Text lays the table out for a terminal of a width. Emphasize is applied to the heads.
func (t *Table) Text(b *strings.Builder, indent string, width int, emphasize func(string) string) {
	if len(t.Rows) == 0 {
		return
	}
	widths := t.fit(width - len(indent))
	if strings.Join(t.Heads, "") != "" {
		writeRow(b, indent, widths, t.Heads, emphasize)
	}
	for _, row := range t.Rows {
		writeRow(b, indent, widths, row, func(cell string) string { return cell })
	}
}

// Width returns how many columns of a terminal the table takes if no cell wraps.
func (t *Table) Width() (sum int) {
	for i, head := range t.Heads {
		widest := Width(head)
		for _, row := range t.Rows {
			widest = max(widest, Width(row[i]))
		}
		sum += widest + gap
	}
	return sum - gap
}

// fit returns the width of each column. If the table is too wide, first its last column wraps, then the heads, the
// names in the first column, and the widest of all.
func (t *Table) fit(all int) []int {
	cells, heads := make([]int, len(t.Heads)), make([]int, len(t.Heads))
	left := all + gap
	for i := range t.Heads {
		for _, row := range t.Rows {
			cells[i] = max(cells[i], Width(row[i]))
		}
		heads[i] = max(cells[i], Width(t.Heads[i]))
		left -= heads[i] + gap
	}
	widths, last := heads, len(heads)-1
	shrink := func(i, least int) {
		if narrower := max(min(widths[i], least), widths[i]+min(left, 0)); narrower < widths[i] {
			left += widths[i] - narrower
			widths[i] = narrower
		}
	}
	shrink(last, 24)
	for i := range last {
		longest := 0 // word of the head
		for _, word := range strings.FieldsFunc(t.Heads[i], func(r rune) bool { return r == ' ' || r == '-' }) {
			longest = max(longest, Width(word)+1)
		}
		shrink(i, max(cells[i], longest))
	}
	shrink(0, 16)
	shrink(last, 16)
	for left < 0 && slices.Max(widths) > 10 {
		widest := slices.Index(widths, slices.Max(widths))
		shrink(widest, widths[widest]-1)
	}
	return widths
}

// writeRow writes a row, over several lines if a cell wraps.
func writeRow(b *strings.Builder, indent string, widths []int, row []string, paint func(string) string) {
	cells, height := make([][]string, len(row)), 1
	for i, cell := range row {
		cells[i] = Wrap(Clean(cell), widths[i])
		height = max(height, len(cells[i]))
	}
	for y := range height {
		blanks := len(indent) // before the next cell; those at the end of a line are never written
		for i := range row {
			cell := ""
			if y < len(cells[i]) {
				cell = cells[i][y]
			}
			if cell != "" {
				b.WriteString(strings.Repeat(" ", blanks) + paint(cell))
				blanks = 0
			}
			blanks += widths[i] - Width(cell) + gap
		}
		b.WriteByte('\n')
	}
}

// Markdown writes the table as GitHub reads it.
func (t *Table) Markdown(b *strings.Builder) {
	if len(t.Rows) == 0 {
		return
	}
	b.WriteByte('\n')
	markdownRow(b, t.Heads)
	b.WriteString(strings.Repeat("|---", len(t.Heads)) + "|\n")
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
	return Defuse(markup.Replace(strings.Join(strings.Fields(Clean(s)), " ")))
}

// markup protects the characters that mean something to Markdown or HTML; an at sign would notify somebody.
var markup = strings.NewReplacer(`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`,
	"|", `\|`, "~", `\~`, "#", `\#`, "<", "&lt;", ">", "&gt;", "&", "&amp;", "@", "@\u200b")
