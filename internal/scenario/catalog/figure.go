package catalog

import (
	"cmp"
	"fmt"
	"strconv"

	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/cost"
)

// A Basis says how far a figure can be trusted.
type Basis string

// The bases of a figure.
const (
	Specified Basis = "specified" // set in the scenario, by hand or by simulate import
	Published Basis = "published" // stated by the source
	Derived   Basis = "derived"   // estimated from published benchmarks
	Guessed   Basis = "guessed"   // assumed without a source
	Unknown   Basis = "unknown"   // not available, and not simulated or billed
)

// A Figure is one property of a node type, formatted for a report.
type Figure struct {
	Name    string // such as "Usable memory"
	Setting string // setting that overrides the figure, such as "node.maxmemory"
	Value   string // with its unit, or "unknown"
	Basis   Basis
	Source  Source
	Note    string // derivation or caveat, in full sentences; may be empty
}

// Figures returns the properties of t, with the price for the given engine.
func (t *NodeType) Figures(e Engine) []Figure {
	cores := figure("vCPUs", "cluster.cores", strconv.Itoa(t.Cores), t.Cores > 0, t.Sources.Cores)
	if t.CPUBaseline > 0 {
		cores.Note = fmt.Sprintf("CPU credits are not simulated. The node is limited to its baseline of %g cores.",
			t.CPUBaseline)
	}
	memory := figure("Usable memory", "node.maxmemory", FormatMemory(t.UsableMemory()), t.Memory > 0, t.Sources.Memory)
	if t.ReservedMemory > 0 {
		memory.Note = fmt.Sprintf("The node has %s, of which %.0f%% is reserved by default.",
			FormatMemory(t.Memory), 100*t.ReservedMemory)
	}
	bandwidth := figure("Bandwidth", "network.node_bandwidth", FormatBandwidth(t.Bandwidth), t.Bandwidth > 0,
		t.Sources.Bandwidth)
	if t.BurstBandwidth > 0 {
		bandwidth.Note = fmt.Sprintf("The node can burst to %s, but sustained load is limited to this baseline.",
			FormatBandwidth(t.BurstBandwidth))
	}
	threads := Figure{Name: "I/O threads", Setting: "node.io_threads", Value: "1", Basis: Guessed}
	return []Figure{cores, t.Speed.Figure(), threads, memory, bandwidth,
		figure("Connection limit", "node.maxclients", strconv.Itoa(t.MaxClients), t.MaxClients > 0,
			t.Sources.MaxClients),
		t.Prices[e].NodeFigure(e), t.TransferPrice.TransferFigure(t.FreeReplication)}
}

// figure returns a published figure, or a specified one if it has no source.
func figure(name, setting, value string, known bool, source Source) Figure {
	switch {
	case !known:
		return Figure{Name: name, Setting: setting, Value: "unknown", Basis: Unknown}
	case source == Source{}:
		return Figure{Name: name, Setting: setting, Value: value, Basis: Specified}
	}
	return Figure{Name: name, Setting: setting, Value: value, Basis: Published, Source: source}
}

// Figure returns s as a figure.
func (s Speed) Figure() Figure {
	return Figure{
		Name:    "CPU speed",
		Setting: "node.costs.speed",
		Value:   s.String(),
		Basis:   s.Basis,
		Source:  s.Source,
		Note:    s.Derivation,
	}
}

// String returns the typical speed and its range, such as "1 (0.75 to 1.25)".
func (s Speed) String() string {
	if s.Low == s.High {
		return fmt.Sprintf("%.3g", s.Typical)
	}
	return fmt.Sprintf("%.3g (%.3g to %.3g)", s.Typical, s.Low, s.High)
}

// NodeFigure returns p, the hourly price of a node that runs the given engine, as a figure.
func (p Price) NodeFigure(e Engine) Figure {
	f := figure("Node price", "prices.machine", p.Format("h"), p.Known(), p.Source)
	if p.Region != "" {
		f.Note = fmt.Sprintf("On-demand list price for %s in %s.", e, p.Region)
	}
	return f
}

// TransferFigure returns p, the price of cross-zone transfer, as a figure.
func (p Price) TransferFigure(freeReplication bool) Figure {
	f := figure("Cross-zone transfer price", "prices.cross_zone_transfer", p.Format("GB"), p.Known(), p.Source)
	if p.Known() && freeReplication {
		f.Note = "Only traffic between clients and nodes is billed."
	}
	return f
}

// HoursPerMonth is the average month length that cloud providers use for billing.
const HoursPerMonth = result.HoursPerMonth

// Format returns p as a scenario would write it, such as "$0.1752/h", or "unknown".
func (p Price) Format(per string) string {
	if p.Monthly {
		p.Amount, per = p.Amount*HoursPerMonth, "month"
	}
	switch {
	case !p.Known():
		return "unknown"
	case p.Currency[0] >= 'A' && p.Currency[0] <= 'Z':
		return fmt.Sprintf("%.6g %s/%s", p.Amount, p.Currency, per)
	}
	return fmt.Sprintf("%s%.6g/%s", p.Currency, p.Amount, per)
}

// FormatMemory formats a number of bytes, such as "9.8 GiB". It returns "unknown" for 0.
func FormatMemory(bytes int64) string {
	if bytes == 0 {
		return "unknown"
	}
	return fmt.Sprintf("%.3g GiB", float64(bytes)/(1<<30))
}

// FormatBandwidth formats a number of bytes per second, such as "12.5 Gbit/s". It returns
// "unknown" for 0.
func FormatBandwidth(bytesPerSecond int64) string {
	if bytesPerSecond == 0 {
		return "unknown"
	}
	return fmt.Sprintf("%.4g Gbit/s", float64(bytesPerSecond)/125e6)
}

// Table returns the main figures of the node types as rows of text, after a row of column
// headings.
func (c Catalog) Table() [][]string {
	rows := [][]string{{"TYPE", "VCPUS", "USABLE MEMORY", "BANDWIDTH", "VALKEY", "REDIS OSS", "REGION", "NOTE"}}
	for _, t := range c {
		row := []string{t.Name, strconv.Itoa(t.Cores), FormatMemory(t.UsableMemory()), FormatBandwidth(t.Bandwidth)}
		region := "-"
		for _, e := range []Engine{Valkey, Redis} {
			row = append(row, t.Prices[e].Format("h"))
			if !t.Supports(e) {
				row[len(row)-1] = "-"
			}
			region = cmp.Or(t.Prices[e].Region, region)
		}
		rows = append(rows, append(row, region, t.note()))
	}
	return rows
}

// note returns the date on which t retires, or else its range of throughput with enhanced I/O on the
// newest version, or else "".
func (t *NodeType) note() string {
	switch {
	case t.Retirement != nil:
		return "retires " + t.Retirement.Date
	case len(t.IOGains) == 0:
		return ""
	}
	costs := cost.Spec{Profile: cost.Network, Speed: &t.Speed.Typical}
	return t.IOGains[len(t.IOGains)-1].Speedup.Gets(costs).Range() + " GETs/s"
}

// Gets returns the range of small, unpipelined GETs per second that a node with the given costs serves if s
// is the range of its node.costs.io_speedup. The costs must be valid.
func (s Speed) Gets(costs cost.Spec) Speed {
	for _, end := range []*float64{&s.Low, &s.Typical, &s.High} {
		costs.IOSpeedup = new(*end)
		model, _ := costs.Resolve()
		*end = model.GetsPerSecond()
	}
	return s
}

// Range returns the two ends of s, such as "181k to 1.07M".
func (s Speed) Range() string {
	return text.Compact.Number(s.Low) + " to " + text.Compact.Number(s.High)
}
