package importer

import (
	"hotslot/internal/patch"
	"hotslot/internal/text"
	"hotslot/result"
)

// A document collects the tables of a scenario, and how well each setting is known.
type document struct {
	tables            []patch.Table
	measured, guessed []patch.Path // for the [Basis] table
}

// startTable adds an empty table, and returns it.
func (p *document) startTable(path patch.Path) *patch.Table {
	p.tables = append(p.tables, patch.Table{Path: path, IsAligned: true})
	return p.current()
}

func (p *document) current() *patch.Table { return &p.tables[len(p.tables)-1] }

// set adds a setting, with a note on where its value comes from. It starts the table of the setting unless that is
// the current one, so the settings of a table must be added together.
func (p *document) set(path patch.Path, value any, note string) {
	if table := path.Table(); p.tables == nil || p.current().Path != table {
		p.startTable(table)
	}
	p.current().Add(path, value, note)
}

// setList is like [document.set], but omits an empty list.
func setList[T any](p *document, path patch.Path, values []T, note string) {
	if len(values) > 0 {
		p.set(path, values, note)
	}
}

// mark records the basis of the last setting. An estimate counts as a guess.
func (p *document) mark(b Basis) {
	list, t := &p.guessed, p.current()
	if b == Measured {
		list = &p.measured
	}
	*list = append(*list, t.Path.Join(t.Settings[len(t.Settings)-1].Path))
}

// writeBasis adds the tables that list the marked settings and the evidence.
func (p *document) writeBasis(e result.Evidence) {
	setList(p, "basis.measured", p.measured, "")
	setList(p, "basis.guessed", p.guessed, "remove a path once you know its value")
	setList(p, "basis.differences", e.Differences, "")
	setList(p, "basis.stalls", e.Stalls, "")
	var nodes []patch.Patch
	for _, n := range e.Nodes {
		var row patch.Table
		row.Add("basis.nodes.node", n.Node, "")
		row.Add("basis.nodes.address", n.Address, "")
		row.Add("basis.nodes.cpu", number(n.CPU, 4), "")
		row.Add("basis.nodes.simulated_cpu", number(min(n.SimulatedCPU, 1), 4), "")
		row.Add("basis.nodes.ops", number(n.Ops, 4), "")
		row.Add("basis.nodes.simulated_ops", number(n.SimulatedOps, 4), "")
		row.Add("basis.nodes.per_read", number(n.PerRead, 4), "")
		row.Add("basis.nodes.simulated_per_read", number(n.SimulatedPerRead, 4), "")
		nodes = append(nodes, row.Settings)
	}
	p.set("basis.nodes", nodes, "the fit at the time of the import")
	for _, in := range e.Inputs {
		p.startTable("basis.inputs").IsElement = true
		p.set("basis.inputs.name", in.Name, "remove this table once you know the value")
		p.set("basis.inputs.basis", string(in.Basis), "")
		p.set("basis.inputs.detail", in.Detail, "")
		p.set("basis.inputs.remedy", in.Remedy, "")
		for _, c := range in.Cases {
			p.startTable("basis.inputs.cases").IsElement = true
			p.set("basis.inputs.cases.name", c.Name, "")
			setList(p, "basis.inputs.cases.set", c.Set.Strings(), "")
		}
	}
	p.writeSymptoms("basis.symptoms", e.Symptoms)
	p.writeSymptoms("basis.keys", e.Keys)
}

func (p *document) writeSymptoms(table patch.Path, all []result.Symptom) {
	for _, s := range all {
		p.startTable(table).IsElement = true
		p.set(table.Join("rule"), string(s.Rule), "")
		p.set(table.Join("message"), s.Message, "")
	}
}

// micros returns a duration with three significant digits.
func micros(usec float64) patch.Micros { return patch.Micros(text.Round(usec, 3)) }

// number returns x as the value of a setting, with the given number of significant digits.
func number(x float64, digits int) any { return patch.Number(text.Round(x, digits)) }
