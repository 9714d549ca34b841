package importer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"hotslot/internal/quote"
	"hotslot/internal/text"
	"hotslot/result"
)

// A tomlWriter builds a TOML file with aligned values and comments. The TOML encoder
// cannot write comments, so it is used only for keys and values.
type tomlWriter struct {
	strings.Builder
	tableName string  // current table
	entries   []entry // buffered entries of the current table

	measured, guessed []string // paths for the [Basis] table
}

// An entry is one line of a table. The continuation lines of a multi-line value have
// no name.
type entry struct{ name, value, comment string }

// set adds an entry. name and value must already be valid TOML.
func (p *tomlWriter) set(name, value, comment string) {
	p.entries = append(p.entries, entry{name, value, quote.Comment(comment)})
}

// setString adds an entry with a string value.
func (p *tomlWriter) setString(name, value, comment string) { p.set(name, quote.TOML(value), comment) }

// mark records the basis of the last entry. An estimate counts as a guess.
func (p *tomlWriter) mark(b Basis) {
	list := &p.guessed
	if b == Measured {
		list = &p.measured
	}
	*list = append(*list, p.tableName+"."+p.entries[len(p.entries)-1].name)
}

// writeBasis writes the table that lists the marked entries and the evidence.
func (p *tomlWriter) writeBasis(e result.Evidence) {
	p.startTable("basis")
	setList(p, "measured", p.measured, "")
	setList(p, "guessed", p.guessed, "remove a path once you know its value")
	setList(p, "differences", e.Differences, "")
	setList(p, "stalls", e.Stalls, "")
	p.set("nodes", "[", "the fit at the time of the import")
	for _, n := range e.Nodes {
		round := func(x float64) string { return formatNumber(x, 4) }
		p.set("", fmt.Sprintf("  { node = %s, address = %s, cpu = %s, simulated_cpu = %s, ops = %s, "+
			"simulated_ops = %s, per_read = %s, simulated_per_read = %s },",
			quote.TOML(n.Node), quote.TOML(n.Address), round(n.CPU), round(min(n.SimulatedCPU, 1)), round(n.Ops),
			round(n.SimulatedOps),
			round(n.PerRead), round(n.SimulatedPerRead)), "")
	}
	p.set("", "]", "")
	for _, in := range e.Inputs {
		p.startTable("[basis.inputs]")
		p.setString("name", in.Name, "remove this table once you know the value")
		p.setString("basis", string(in.Basis), "")
		p.setString("detail", in.Detail, "")
		p.setString("remedy", in.Remedy, "")
		for _, c := range in.Cases {
			p.startTable("[basis.inputs.cases]")
			p.setString("name", c.Name, "")
			setList(p, "set", c.Set, "")
		}
	}
	for _, s := range e.Symptoms {
		p.startTable("[basis.symptoms]")
		p.setString("rule", string(s.Rule), "")
		p.setString("message", s.Message, "")
	}
}

// setList adds an array to p, unless it is empty. It wraps a long one.
func setList[T any](p *tomlWriter, name string, values []T, comment string) {
	const width = 100
	if len(values) == 0 {
		return
	}
	if line := quote.TOML(values); len(line) <= width {
		p.set(name, line, comment)
		return
	}
	p.set(name, "[", comment)
	line := " "
	for _, v := range values {
		element := " " + quote.TOML(v) + ","
		if line != " " && len(line+element) > width {
			p.set("", line, "")
			line = " "
		}
		line += element
	}
	p.set("", line, "")
	p.set("", "]", "")
}

// startTable writes out the current table, unless it is empty, and starts the named
// one.
func (p *tomlWriter) startTable(name string) {
	const maxWidth = 60 // for longer entries, the comment goes on the line above
	nameWidth, width := 0, 0
	for _, l := range p.entries {
		nameWidth = max(nameWidth, len(l.name))
	}
	write := func(l entry) string {
		if l.name == "" {
			return l.value
		}
		return fmt.Sprintf("%-*s = %s", nameWidth, l.name, l.value)
	}
	for _, l := range p.entries {
		if n := utf8.RuneCountInString(write(l)); l.comment != "" && n <= maxWidth {
			width = max(width, n)
		}
	}
	if p.tableName != "" && len(p.entries) > 0 {
		fmt.Fprintf(p, "\n[%s]\n", p.tableName)
	}
	for _, l := range p.entries {
		line := write(l)
		switch pad := width - utf8.RuneCountInString(line); {
		case l.comment == "":
			fmt.Fprintln(p, line)
		case pad < 0:
			fmt.Fprintf(p, "# %s\n%s\n", l.comment, line)
		default:
			fmt.Fprintf(p, "%s%s  # %s\n", line, strings.Repeat(" ", pad), l.comment)
		}
	}
	p.tableName, p.entries = name, nil
}

// formatCounts returns numbers as a TOML array, or as a single number if they are
// all equal.
func formatCounts(numbers []int) string {
	if slices.Max(numbers) == slices.Min(numbers) {
		return strconv.Itoa(numbers[0])
	}
	return quote.TOML(numbers)
}

// formatFieldNames returns the TOML array ["0", "1", ...] with n elements.
func formatFieldNames(n int) string {
	all := make([]string, n)
	for i := range all {
		all[i] = strconv.Itoa(i)
	}
	return quote.TOML(all)
}

// formatMicros formats usec as a scenario duration with three significant digits.
func formatMicros(usec float64) string {
	return formatNumber(usec, 3) + "us"
}

// formatNumber formats x with the given number of significant digits.
func formatNumber(x float64, digits int) string {
	return strconv.FormatFloat(text.Round(x, digits), 'f', -1, 64)
}
