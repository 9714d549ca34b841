package importer

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/dustin/go-humanize"

	"hotslot/internal/quote"
)

// A page is a TOML file whose tables are aligned, with comments in a column.
type page struct {
	strings.Builder
	name  string // of the current table
	lines []line // of it
}

// A line is a setting, or a part of one that takes several lines: then it has no name.
type line struct{ name, value, comment string }

// set adds a setting. The value is TOML.
func (p *page) set(name, value, comment string) {
	p.lines = append(p.lines, line{name, value, quote.Comment(comment)})
}

// text adds a setting whose value is text.
func (p *page) text(name, value, comment string) { p.set(name, quote.TOML(value), comment) }

// table ends the current table and begins another. Tables without settings are left out.
func (p *page) table(name string) {
	const most = 60 // columns before a comment
	names, width := 0, 0
	for _, l := range p.lines {
		names = max(names, len(l.name))
	}
	write := func(l line) string {
		if l.name == "" {
			return l.value
		}
		return fmt.Sprintf("%-*s = %s", names, l.name, l.value)
	}
	for _, l := range p.lines {
		if n := utf8.RuneCountInString(write(l)); l.comment != "" && n <= most {
			width = max(width, n)
		}
	}
	if p.name != "" && len(p.lines) > 0 {
		fmt.Fprintf(p, "\n[%s]\n", p.name)
	}
	for _, l := range p.lines {
		text := write(l)
		switch pad := width - utf8.RuneCountInString(text); {
		case l.comment == "":
			fmt.Fprintln(p, text)
		case pad < 0:
			fmt.Fprintf(p, "# %s\n%s\n", l.comment, text)
		default:
			fmt.Fprintf(p, "%s%s  # %s\n", text, strings.Repeat(" ", pad), l.comment)
		}
	}
	p.name, p.lines = name, nil
}

// list writes numbers: one if all are equal.
func list(numbers []int) string {
	if slices.Max(numbers) == slices.Min(numbers) {
		return strconv.Itoa(numbers[0])
	}
	return quote.TOML(numbers)
}

// numbers lists the numbers below n as texts.
func numbers(n int) string {
	all := make([]string, n)
	for i := range all {
		all[i] = strconv.Itoa(i)
	}
	return quote.TOML(all)
}

// micros writes microseconds with three digits.
func micros(usec float64) string {
	return strconv.FormatFloat(rounded(usec, 3), 'f', -1, 64) + "us"
}

// rounded returns a number with so many digits.
func rounded(x float64, digits int) float64 {
	if x == 0 {
		return 0
	}
	unit := math.Pow(10, math.Floor(math.Log10(math.Abs(x)))+1-float64(digits))
	if unit < 1 { // a division is exact where a product is not
		return math.Round(x/unit) / math.Round(1/unit)
	}
	return math.Round(x/unit) * unit
}

// figure writes a number with so many digits, as people do: 29,800 or 0.73.
func figure(x float64, digits int) string {
	return humanize.Commaf(rounded(x, digits))
}

// some lists the first few names.
func some(names []string) string {
	const most = 5
	if len(names) > most {
		return strings.Join(names[:most], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}

// perSecond writes a rate with so many digits.
func perSecond(rate float64, digits int) string {
	return strconv.FormatFloat(rounded(max(rate, 0.001), digits), 'f', -1, 64) + "/s"
}
