package catalog

import (
	"cmp"
	_ "embed"
	"fmt"
	"math"
	"sync"

	"github.com/BurntSushi/toml"

	"hotslot/result"
)

//go:embed node-types.toml
var dataText string

// A dataFile is the content of node-types.toml.
type dataFile struct {
	Sources    map[string]Source
	Processors map[string]processor
	EnhancedIO []ioTier `toml:"enhanced_io"`
	Providers  []provider
}

// An ioTier is the gain from enhanced I/O on nodes of a minimum size and version.
type ioTier struct {
	estimate
	MinVCPUs         int    `toml:"min_vcpus"`
	MinPhysicalCores int    `toml:"min_physical_cores"`
	MinVersion       string `toml:"min_version"`
}

type processor struct {
	estimate
	VCPUsPerCore int `toml:"vcpus_per_core"` // 0 means 1
}

// An estimate is a range of speeds, with the key of its source.
type estimate struct {
	Name, Source, Derivation string
	Low, Typical, High       float64
}

// A provider holds the figures that all node types of a service share.
type provider struct {
	Name, Region    string
	ReservedMemory  float64 `toml:"reserved_memory"`
	MaxClients      int     `toml:"max_clients"`
	TransferPrice   float64 `toml:"transfer_price"`
	FreeReplication bool    `toml:"free_replication"`
	Retirement      *struct {
		Date, Successor string
		ClosedSince     string `toml:"closed_since"`
	}
	Sources  map[string]string // keys of dataFile.Sources, by kind of figure
	Families []family
}

type family struct {
	Name, Processor string
	Engines         []Engine
	Sources         map[string]string // overrides provider.Sources
	Types           []size
}

// A size holds the figures that differ between the node types of a family.
type size struct {
	Name        string
	Cores       int
	CPUBaseline float64 `toml:"cpu_baseline"`
	Memory      int64
	Gbits       float64
	BurstGbits  float64 `toml:"burst_gbits"`
	MaxClients  int     `toml:"max_clients"`
	EnhancedIO  bool    `toml:"enhanced_io"`
	Prices      map[Engine]float64
}

var data = sync.OnceValue(func() (d dataFile) {
	meta, err := toml.Decode(dataText, &d)
	if err != nil || len(meta.Undecoded()) > 0 {
		panic(fmt.Sprint("node-types.toml: ", err, meta.Undecoded()))
	}
	return d
})

var builtin = sync.OnceValue(func() (c Catalog) {
	d := data()
	for _, p := range d.Providers {
		for _, f := range p.Families {
			for _, s := range f.Types {
				c = append(c, d.nodeType(&p, &f, &s))
			}
		}
	}
	return c
})

func (d *dataFile) nodeType(p *provider, f *family, s *size) *NodeType {
	bytesPerSecond := func(gbits float64) int64 { return int64(math.Round(gbits * 125e6)) }
	cpu := d.Processors[f.Processor]
	t := &NodeType{
		Name: s.Name, Provider: p.Name, Family: f.Name, Engines: f.Engines,
		Cores: s.Cores, CPUBaseline: s.CPUBaseline, Speed: d.speed(cpu.estimate),
		Memory: s.Memory, ReservedMemory: p.ReservedMemory,
		Bandwidth: bytesPerSecond(s.Gbits), BurstBandwidth: bytesPerSecond(s.BurstGbits),
		MaxClients: cmp.Or(s.MaxClients, p.MaxClients),
		Prices:     map[Engine]Price{}, FreeReplication: p.FreeReplication,
	}
	for _, tier := range d.EnhancedIO {
		if s.EnhancedIO && s.Cores >= max(tier.MinVCPUs, tier.MinPhysicalCores*max(1, cpu.VCPUsPerCore)) {
			t.IOGains = append(t.IOGains, IOGain{MinVersion: tier.MinVersion, Speedup: d.speed(tier.estimate)})
		}
	}
	if r := p.Retirement; r != nil {
		t.Retirement = &result.Retirement{Service: p.Name, Date: r.Date, ClosedSince: r.ClosedSince,
			Successor: r.Successor, URL: d.source(p, f, "retirement").URL}
	}
	for engine, amount := range s.Prices {
		t.Prices[engine] = Price{Amount: amount, Currency: "$", Region: p.Region, Source: d.source(p, f, "price")}
	}
	if p.TransferPrice > 0 {
		t.TransferPrice = Price{
			Amount:   p.TransferPrice,
			Currency: "$",
			Region:   p.Region,
			Source:   d.source(p, f, "transfer_price"),
		}
	}
	return t
}

// source returns the source of one kind of figure, such as "price", for the node types of a family.
func (d *dataFile) source(p *provider, f *family, figure string) Source {
	return d.Sources[cmp.Or(f.Sources[figure], p.Sources[figure])]
}

func (d *dataFile) speed(p estimate) Speed {
	s := Speed{Low: p.Low, Typical: p.Typical, High: p.High, Processor: p.Name, Basis: Derived,
		Source: d.Sources[p.Source]}
	if p.Source == "" {
		s.Basis = Guessed
	}
	return s
}

// DefaultSpeed returns the speed to assume for a processor without benchmarks.
func DefaultSpeed() Speed {
	d := data()
	return d.speed(d.Processors["unknown"].estimate)
}
