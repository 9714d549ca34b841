package doc

import (
	"fmt"
	"html"
	"io"
	"net/url"
	"slices"
	"strings"

	"hotslot/internal/text"
)

// WriteMarkdown writes d as GitHub Flavored Markdown. It refers to each image as a file in
// the same directory.
func (d *Document) WriteMarkdown(w io.Writer) error {
	var out strings.Builder
	d.markdown(&out)
	_, err := io.WriteString(w, strings.TrimPrefix(out.String(), "\n"))
	return err
}

// markdown writes each part of d after a blank line.
func (d *Document) markdown(out *strings.Builder) {
	level := "##" // a document without headings is short enough for a pull request comment
	if slices.ContainsFunc(d.Blocks, func(b Block) bool { return b.Heading != "" }) {
		level = "#"
	}
	writeIfSet(out, "\n%s\n", Line{Label: d.Status}.markdown())
	writeIfSet(out, "\n"+level+" %s\n", text.Escape(d.Title))
	writeIfSet(out, "\n%s\n", strings.TrimSpace(text.Escape(d.Aside)+"\n"+text.Escape(d.Subtitle)))
	for _, b := range d.Blocks {
		switch {
		case b.TextOnly || b.IsEmpty():
		case b.Folded:
			open := ""
			if b.Open {
				open = " open"
			}
			fmt.Fprintf(out, "\n<details%s><summary>%s</summary>\n", open, html.EscapeString(text.Clean(b.Name)))
			b.markdown(out)
			out.WriteString("\n</details>\n")
		default:
			b.markdown(out)
		}
	}
}

func (b *Block) markdown(out *strings.Builder) {
	writeIfSet(out, "\n## %s\n", text.Escape(b.Heading))
	if b.Tone != "" {
		writeIfSet(out, "\n> %s\n", b.Paragraph.markdown())
	} else {
		writeIfSet(out, "\n%s\n", b.Paragraph.markdown())
	}
	if len(b.Lines)+len(b.Items) > 0 {
		out.WriteByte('\n')
	}
	for _, l := range b.Lines {
		if l.Label == "" {
			writeIfSet(out, "  %s\n", l.markdown())
		} else {
			writeIfSet(out, "- %s\n", l.markdown())
		}
	}
	for _, item := range b.Items {
		fmt.Fprintf(out, "- %s\n", item.markdown())
	}
	b.Table.DropEmpty()
	b.Table.Markdown(out)
	if b.Code != "" {
		code, fence := text.Defuse(strings.TrimRight(b.Code, "\n")), "```"
		for strings.Contains(code, fence) { // the code must not be able to close the fence
			fence += "`"
		}
		// Older versions of GitLab do not recognize every fence, and would run such a line as a quick action.
		code = strings.ReplaceAll("\n"+code, "\n/", "\n /")
		fmt.Fprintf(out, "\n%s%s%s\n%s\n", fence, b.Language, code, fence)
	}
	if b.Image != nil {
		fmt.Fprintf(out, "\n![%s](%s)\n", text.Escape(b.Image.Alt), url.PathEscape(b.Image.File))
	}
	if b.Nested != nil {
		b.Nested.markdown(out)
	}
}

// markdown returns the label in bold, followed by the text.
func (l Line) markdown() string {
	if l.Label == "" {
		return text.Escape(l.Text)
	}
	return strings.TrimSpace("**" + text.Escape(l.Label) + "** " + text.Escape(l.Text))
}

// writeIfSet writes s in the given format, unless s is empty.
func writeIfSet(out *strings.Builder, format, s string) {
	if s != "" {
		fmt.Fprintf(out, format, s)
	}
}
