package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/internal/testutil/published"
	"hotslot/internal/text"
	"hotslot/sim/cost"
)

// Every figure that is not unknown has a source, and every source has an address and a date.
func TestFiguresHaveSources(t *testing.T) {
	for key, s := range data().Sources {
		_, err := time.Parse(time.DateOnly, s.Date+s.Read)
		if err != nil || s.Title == "" || !strings.HasPrefix(s.URL, "https://") {
			t.Errorf("source %s needs a title, a URL, and either date or read: %+v", key, s)
		}
	}
	d := data()
	for _, p := range d.Providers {
		for _, f := range p.Families {
			for _, s := range f.Types {
				for figure, isKnown := range map[string]bool{
					"cores": s.Cores > 0, "memory": s.Memory > 0, "reserved_memory": true, "bandwidth": s.Gbits > 0,
					"max_clients": s.MaxClients+p.MaxClients > 0, "enhanced_io": s.EnhancedIO,
					"price": len(s.Prices) > 0, "transfer_price": p.TransferPrice > 0,
				} {
					if isKnown && d.source(&p, &f, figure).URL == "" {
						t.Errorf("%s: %s has no source", s.Name, figure)
					}
				}
			}
			cpu := d.Processors[f.Processor]
			isOrdered := 0 < cpu.Low && cpu.Low < cpu.Typical && cpu.Typical < cpu.High
			if !isOrdered || cpu.Derivation == "" || cpu.Source != "" && d.Sources[cpu.Source].URL == "" {
				t.Errorf("%s: invalid speed %+v", f.Name, cpu)
			}
		}
	}
}

// The margin of a CPU speed is the worst error that was measured. A processor whose speed is derived from that of
// another has a wider one.
func TestSpeedMarginIsTheMeasuredError(t *testing.T) {
	usual := DefaultSpeed()
	published.Check(t, "../../../docs/design/trust.md",
		fmt.Sprintf("| Published benchmarks, with and without pipelines | %.0f%% |", 100*(1-usual.Low)))
	for name, cpu := range data().Processors {
		if cpu.Low/cpu.Typical > usual.Low || cpu.High/cpu.Typical < 2-usual.Low-1e-9 {
			t.Errorf("%s has a smaller margin than that: %+v", name, cpu)
		}
	}
}

// Typing errors in the data show up as sizes that are out of order or out of proportion.
func TestSizesAreConsistent(t *testing.T) {
	all := Builtin()
	for _, n := range all {
		sizes := all.Sizes(n)
		i := slices.Index(sizes, n)
		if all.Find(n.Name) != n || n.BurstBandwidth != 0 && n.BurstBandwidth <= n.Bandwidth {
			t.Errorf("%s is listed twice, or bursts below its baseline", n.Name)
		}
		if i == 0 {
			continue
		}
		smaller := sizes[i-1]
		if n.Cores < smaller.Cores || n.Memory < smaller.Memory || n.Bandwidth < smaller.Bandwidth {
			t.Errorf("%s is smaller than %s", n.Name, smaller.Name)
		}
		for e, p := range n.Prices {
			perCore := p.Amount / float64(n.Cores) / (smaller.Prices[e].Amount / float64(smaller.Cores))
			if !n.Supports(e) || n.CPUBaseline == 0 && (perCore < 0.99 || perCore > 1.01) {
				t.Errorf("%s costs %.3f times as much per core as %s for %s", n.Name, perCore, smaller.Name, e)
			}
		}
	}
}

func TestLookup(t *testing.T) {
	for name, want := range map[string]string{
		"cache.r7g.large":      "cache.r7g.large",
		"HIGHMEM_MEDIUM":       "highmem-medium",
		"redis-highmem-medium": "highmem-medium",
		"p1":                   "P1",
		"r7g.large":            `Did you mean "cache.r7g.large"?`,
		"db.r6g.xlarge":        `Did you mean "cache.r6g.xlarge"?`,
		"cache.r7g.lrage":      "The r7g types are cache.r7g.large, ",
		"cache.t4g.large":      "The t4g types are cache.t4g.micro, cache.t4g.small, cache.t4g.medium.",
		"highmem-meduim":       `Did you mean "highmem-medium"?`,
		"mainframe":            `unknown node type "mainframe". Run 'simulate list node-types'`,
	} {
		n, err := Builtin().Lookup(name)
		if err == nil && n.Name != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("Lookup(%q) = %v, %v; want %s", name, n, err, want)
		}
	}
}

func TestAlternatives(t *testing.T) {
	all := Builtin()
	current := all.Find("cache.r7g.large")
	for _, tt := range []struct {
		name   string
		engine Engine
		want   bool
	}{
		{"cache.r7g.large", Redis, true}, {"cache.m6g.xlarge", Redis, true}, {"cache.r8g.large", Valkey, true},
		{"cache.r8g.large", Redis, false}, {"cache.t4g.medium", Valkey, false}, {"highmem-medium", Valkey, false},
	} {
		if got := all.Alternatives(current, tt.engine).Find(tt.name) != nil; got != tt.want {
			t.Errorf("%s is an alternative for %s: %v, want %v", tt.name, tt.engine, got, tt.want)
		}
	}
}

const pageIntroduction = `# Node types

This page lists the values of 'node.type' and the source of each figure. 'simulate list node-types' prints a shorter
list. To use a type, override its figures or add your own, see [Describe a managed ` +
	`cluster](../guides/managed-cluster.md).

A figure for which we found no source is unknown. An unknown limit is not simulated, and an unknown price is reported
as such. Prices are on-demand list prices per node, and change over time, so check them before you buy.

Usable memory excludes the memory that the provider reserves by default. Enhanced I/O means that the provider moves
network I/O to other cores, which is simulated as [faster socket I/O](#enhanced-io). Types with data tiering or a shared
core are not listed, and neither are serverless caches, because the simulator does not model them.
`

const enhancedIOIntroduction = `
## Enhanced I/O

Types with enhanced I/O set 'node.costs.io_speedup' from the last row below that fits their size and 'cluster.version'.
This makes socket reads and writes and their encryption cheaper, but not commands or scripts. A Graviton vCPU is a
physical core, and an Intel vCPU is half of one. Smaller types get no speedup, because we found no figure for them.

The high end of each range is the provider's own best case, and simulations use the typical value. 'simulate review' and
'simulate capacity' repeat their answer at the low end, and say so if it does not hold there.

Memorystore and Azure types get no speedup. We found no throughput per node for Memorystore, and Azure's figures of
180k to 400k GETs per second are for pipelines, which need no enhanced I/O to reach that rate.

| Minimum size | Minimum version | Speedup | Small GETs per second | Derivation | Source |
|---|---|---|---|---|---|
`

// The reference page lists every node type, figure and source.
func TestReferencePage(t *testing.T) {
	var b strings.Builder
	b.WriteString(strings.ReplaceAll(pageIntroduction, "'", "`"))
	for _, p := range data().Providers {
		writeProvider(&b, &p)
	}
	writePermissions(&b)
	b.WriteString("\n## CPU speed\n\nSpeeds are relative to the [`network` cost profile](../design/costs.md). " +
		"They are estimates: a simulation\n" +
		"uses the typical value, and a speed or CPU times in the scenario replace it. " +
		"The margin is the profile's\n[worst error](../design/trust.md#measured-errors) on a cloud node.\n\n" +
		"| Processor | Low | Typical | High | Derivation | Source |\n|---|--:|--:|--:|---|---|\n")
	d := data()
	for _, key := range slices.Sorted(maps.Keys(d.Processors)) {
		s := d.speed(d.Processors[key].estimate)
		fmt.Fprintf(&b, "| %s | %g | %g | %g | %s | %s |\n",
			s.Processor, s.Low, s.Typical, s.High, d.Processors[key].Derivation, link(s.Source))
	}
	b.WriteString(strings.ReplaceAll(enhancedIOIntroduction, "'", "`"))
	for _, tier := range d.EnhancedIO {
		size := fmt.Sprint(tier.MinVCPUs, " vCPUs")
		if tier.MinPhysicalCores > 0 {
			size = fmt.Sprint(tier.MinPhysicalCores, " physical cores")
		}
		io := d.speed(tier.estimate)
		gets := io.Gets(cost.Spec{Profile: cost.Network})
		fmt.Fprintf(&b, "| %s | %s | %s | %s (%s) | %s | %s |\n", size, cmp.Or(tier.MinVersion, "any"), io,
			text.Compact.Number(gets.Typical), gets.Range(), tier.Derivation, link(io.Source))
	}
	golden.File(t, "../../../docs/reference/node-types.md", b.String())
}

func writeProvider(b *strings.Builder, p *provider) {
	types := slices.DeleteFunc(Builtin(), func(n *NodeType) bool { return n.Provider != p.Name })
	first := types[0]
	fmt.Fprintf(b, "\n## %s\n\n%.0f%% of the memory is reserved.", first.Provider, 100*first.ReservedMemory)
	if p := first.TransferPrice; p.Known() {
		fmt.Fprintf(b, " Prices are for %s. Cross-zone transfer costs %s. ", p.Region, p.Format("GB"))
		if first.FreeReplication {
			b.WriteString("Only traffic between clients and nodes is billed.")
		}
	}
	if r := first.Retirement; r != nil {
		fmt.Fprintf(b, "\n\n**%s.** The simulator has no types for the successor. Source: %s.",
			r, link(data().Sources[p.Sources["retirement"]]))
	}
	b.WriteString("\n\n| Type | vCPUs | Usable memory | Baseline bandwidth | Valkey | Redis OSS | Burst bandwidth | " +
		"Connections | Processor | Enhanced I/O |\n" +
		"|---|--:|--:|--:|--:|--:|--:|--:|---|---|\n")
	var sources []string
	d := data()
	for i, row := range types.Table()[1:] {
		n, burst, enhanced := types[i], "-", "-"
		if n.CPUBaseline > 0 {
			row[1] += fmt.Sprintf(" (%g sustained)", n.CPUBaseline)
		}
		if n.BurstBandwidth > 0 {
			burst = FormatBandwidth(n.BurstBandwidth)
		}
		f := &p.Families[slices.IndexFunc(p.Families, func(f family) bool { return f.Name == n.Family })]
		if slices.ContainsFunc(f.Types, func(s size) bool { return s.Name == n.Name && s.EnhancedIO }) {
			enhanced = "yes"
		}
		fmt.Fprintf(b, "| `%s` | %s | %s | %d | %s | %s |\n",
			n.Name, strings.Join(row[1:6], " | "), burst, n.MaxClients, n.Speed.Processor, enhanced)
		for figure, s := range map[string]Source{
			"vCPUs":           d.source(p, f, "cores"),
			"Memory":          d.source(p, f, "memory"),
			"Reserved memory": d.source(p, f, "reserved_memory"),
			"Bandwidth":       d.source(p, f, "bandwidth"),
			"Connections":     d.source(p, f, "max_clients"),
			"Enhanced I/O":    d.source(p, f, "enhanced_io"),
			"Node prices":     n.Prices[Valkey].Source,
			"Transfer price":  n.TransferPrice.Source,
		} {
			if figure == "vCPUs" && s != d.Sources[p.Sources["cores"]] {
				figure += " of " + n.Family
			}
			if s.URL != "" {
				sources = append(sources, fmt.Sprintf("| %s | %s |\n", figure, link(s)))
			}
		}
	}
	slices.Sort(sources)
	b.WriteString("\n| Figure | Source |\n|---|---|\n" + strings.Join(slices.Compact(sources), ""))
}

const permissionsIntroduction = `
## What each service lets you change

These tables say whether a setting can be changed on a cluster that is in use: online, with downtime, or never. 'advise'
and 'review' do not recommend what a service never allows. The most specific row applies: 'setting=value' is about one
value, and 'setting=' about the default. Unless they are listed, the settings of clients and workloads are yours.
`

func writePermissions(b *strings.Builder) {
	b.WriteString(strings.ReplaceAll(permissionsIntroduction, "'", "`"))
	groups := permissions().Groups
	describe := func(entries []string) string {
		var all []string
		for _, entry := range entries {
			switch {
			case groups[entry] != nil:
				all = append(all, entry)
			case !strings.Contains(entry, "."):
				all = append(all, "the rest of `["+entry+"]`")
			default:
				all = append(all, "`"+entry+"`")
			}
		}
		return strings.Join(all, ", ")
	}
	b.WriteString("\n| Group | Settings |\n|---|---|\n")
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		fmt.Fprintf(b, "| %s | %s |\n", name, describe(groups[name]))
	}
	for _, p := range data().Providers {
		service := ServiceOf(p.Name)
		fmt.Fprintf(b, "\n### Changes on %s\n\n", p.Name)
		if service.Newest != nil {
			fmt.Fprintf(b, "Versions are available up to `%s`. Source: %s.\n\n",
				strings.Join(slices.Sorted(maps.Values(service.Newest)), "` and `"),
				link(data().Sources[service.VersionsSource]))
		}
		var defaults []string
		for _, setting := range slices.Sorted(maps.Keys(service.Defaults)) {
			defaults = append(defaults, fmt.Sprintf("`%s = %#v`", setting, service.Defaults[setting]))
		}
		fmt.Fprintf(b, "Unless the scenario says otherwise, a node type sets %s. Source: %s.\n\n",
			strings.Join(defaults, ", "), link(data().Sources[service.DefaultsSource]))
		b.WriteString("| Settings | Possible | Procedure | Source |\n|---|---|---|---|\n")
		for _, r := range service.Rules {
			fmt.Fprintf(b, "| %s | %s | %s | %s |\n",
				describe(r.Settings), r.Access, cmp.Or(r.Procedure, "-"), link(data().Sources[r.Source]))
		}
	}
}

func link(s Source) string {
	if s.URL == "" {
		return "none"
	}
	return fmt.Sprintf("[%s](%s), %s", s.Title, s.URL, s.When())
}
