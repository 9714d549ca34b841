package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// An answerPage is a web page of a few sections: what capacity and compare answer, as their texts say it, and drawn by
// a script.
type answerPage struct{ strings.Builder }

var answerScripts = []string{"dom.js", "numbers.js", "plot.js", "answer.js"}

func newAnswerPage(title, from string) *answerPage {
	p, style, script := new(answerPage), pageFile("page.css"), scriptOf(answerScripts)
	title = escapeHTML(text.Clean(title))
	fmt.Fprintf(p, `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src %s; script-src %s; base-uri 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>%s · hotslot</title>
<style>%s</style>
</head>
<body>
<header><div><h1>%s</h1><p class="quiet">%s</p></div></header>
<main>
`, hashOf(style), hashOf(script), title, style, title, escapeHTML(text.Clean(from)))
	return p
}

// section writes labelled sentences and a table.
func (p *answerPage) section(s section) {
	if len(s.lines) > 0 {
		p.WriteString("<dl class=\"verdict\">\n")
		for _, l := range s.lines {
			if l.text != "" {
				fmt.Fprintf(p, "<div class=\"%s\"><dt>%s</dt><dd>%s</dd></div>\n", strings.ReplaceAll(strings.ToLower(l.label), " ", "-"),
					l.label, escapeHTML(text.Clean(l.text)))
			}
		}
		p.WriteString("</dl>\n")
	}
	s.table.DropEmpty()
	if len(s.table.Rows) == 0 {
		return
	}
	row := func(cells []string, element string) {
		p.WriteString("<tr>")
		for _, cell := range cells {
			element := element
			if cell == "" {
				element = "td" // a head without a name is none
			}
			fmt.Fprintf(p, "<%s>%s</%s>", element, escapeHTML(cell), element)
		}
		p.WriteString("</tr>\n")
	}
	p.WriteString("<div class=\"scroll\" tabindex=\"0\"><table class=\"plain\">\n")
	row(s.table.Heads, "th")
	for _, cells := range s.table.Rows {
		row(cells, "td")
	}
	p.WriteString("</table></div>\n")
}

// writeTo ends the page with what the script draws.
func (p *answerPage) writeTo(w io.Writer, drawn any) error {
	content, err := packed(drawn)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s</main>\n<script type=\"text/plain\" id=\"content\">%s</script>\n<script>%s</script>\n</body>\n</html>\n",
		&p.Builder, content, scriptOf(answerScripts))
	return err
}

// CapacityHTML writes what Capacity writes as a page, with the loads drawn.
func CapacityHTML(w io.Writer, c *result.Capacity) error {
	c = result.Rounded(c)
	p := newAnswerPage(titleOf(&c.Scenario), capacityModel(c))
	p.headline(c)
	p.loads(c)
	sections := capacitySections(c)
	for _, s := range sections[:2] {
		p.section(s)
	}
	p.WriteString("<div id=\"picture\" class=\"scroll\"></div>\n")
	for _, s := range sections[2:] {
		p.section(s)
	}
	return p.writeTo(w, c)
}

// headline says how much the first strategy carries, and which one carries most.
func (p *answerPage) headline(c *result.Capacity) {
	if c.Vary != "" || len(c.Strategies) == 0 {
		return
	}
	first := c.Strategies[0]
	best := slices.MaxFunc(c.Strategies, func(a, b result.Carried) int { return cmp.Compare(a.Factor[0], b.Factor[0]) })
	said := fmt.Sprintf("%s carries %s times today's load", first.Name, text.Ratio(float64(first.Factor[0])))
	if best.Factor[0] > first.Factor[1] {
		said += fmt.Sprintf(", %s %s times", best.Name, text.Ratio(float64(best.Factor[0])))
	}
	fmt.Fprintf(p, "<h2 class=\"headline\">%s.</h2>\n", escapeHTML(text.Clean(said)))
}

// loads draws how much each strategy carries as a bar, beside a line for today's load.
func (p *answerPage) loads(c *result.Capacity) {
	most := 1.2
	for _, s := range c.Strategies {
		most = max(most, 1.1*float64(s.Factor[0]))
	}
	const left, right, row = 260, 960, 30
	x := func(factor float64) float64 { return left + factor/most*(right-left) }
	height := row * (len(c.Strategies) + 1)
	if c.Vary != "" || len(c.Strategies) == 0 {
		return
	}
	fmt.Fprintf(p, "<svg width=\"1000\" height=\"%d\" viewBox=\"0 0 1000 %d\" aria-hidden=\"true\">\n", height, height)
	for i, s := range c.Strategies {
		y, carried := row*(i+1), float64(s.Factor[0])
		fmt.Fprintf(p, "<text x=\"0\" y=\"%d\">%s</text><rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"18\"/>\n", y+13,
			escapeHTML(text.Clean(s.Name)), map[bool]string{true: "worked", false: "hot"}[carried >= 1], left, y, max(1, x(carried)-left))
		fmt.Fprintf(p, "<text class=\"soft\" x=\"%.1f\" y=\"%d\">%sx</text>\n", x(carried)+6, y+13, text.Ratio(carried))
	}
	fmt.Fprintf(p, "<path class=\"cursor\" d=\"M%.1f 20V%d\"/><text x=\"%.1f\" y=\"14\" text-anchor=\"middle\">today</text></svg>\n", x(1),
		height, x(1))
}

// ChangesHTML writes what Changes writes as a page.
func ChangesHTML(w io.Writer, c *result.Changes) error {
	c = result.Rounded(c)
	p := newAnswerPage(titleOf(&c.After), compared(c))
	sections := changesSections(c)
	p.section(sections[0])
	p.WriteString("<div id=\"picture\" class=\"scroll\"></div>\n")
	p.section(sections[1])
	return p.writeTo(w, c)
}
