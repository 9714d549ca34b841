package doc

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hotslot/internal/text"
)

func example() *Document {
	d := &Document{Status: "Failed", Title: "Title", Aside: "a.toml", Subtitle: "3 primaries"}
	d.Add(Block{}, Block{Paragraph: Line{Text: "About."}, TextOnly: true},
		Block{
			Paragraph: Line{"Lead.", "<b>"},
			Tone:      Good,
			Items:     []Line{{"One.", "More."}, {"", "Two."}},
		},
		Block{
			Lines:    []Line{{"TRY", "a line that is too long to fit"}, {"", "next"}},
			Code:     "x = '```'\n",
			Language: "toml",
		},
		Block{
			Name:   "a_b",
			Folded: true,
			Table:  text.Table{Headers: []string{"A", "EMPTY", "B"}, Rows: [][]string{{"1", "0", "2"}}},
		})
	d.AddImage(&Image{File: "p99 (1).png", Alt: "a](x)\nwins"})
	return d
}

func TestWrite(t *testing.T) {
	const wantText = `Title                         a.toml
3 primaries

About.

Lead. <b>
- One. More.
- Two.

TRY          a line that is too long
             to fit
             next

             x = '~~~'

A  B
1  2
`
	const wantMarkdown = `**Failed**

## Title

a.toml
3 primaries

> **Lead.** &lt;b&gt;

- **One.** More.
- Two.

- **TRY** a line that is too long to fit
  next

~~~~toml
x = '~~~'
~~~~

![a\](x) wins](p99%20%281%29.png)

<details><summary>a_b</summary>

| A | B |
|---|---|
| 1 | 2 |

</details>
`
	d := example()
	var plain, markdown strings.Builder
	if err := errors.Join(d.WriteText(&plain, 36, false), d.WriteMarkdown(&markdown)); err != nil {
		t.Fatal(err)
	}
	for want, got := range map[string]string{wantText: plain.String(), wantMarkdown: markdown.String()} {
		if diff := cmp.Diff(strings.ReplaceAll(want, "~", "`"), got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
	if diff := cmp.Diff(example(), d); diff != "" {
		t.Errorf("writing changed the document (-before +after):\n%s", diff)
	}
}
