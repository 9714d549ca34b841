// Package catalog describes the node types of managed Redis and Valkey services: their
// cores, memory, bandwidth, connection limits, CPU speed and list prices.
//
// The figures are in node-types.toml, each with its source. A figure that no source
// gives is zero here and is reported as unknown. What each service lets its customers
// change is in permissions.toml.
package catalog

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/result"
	"hotslot/sim/versions"
)

// An Engine is a server product. It determines which node types are available and what
// they cost.
type Engine string

// The engines.
const (
	Valkey Engine = "valkey"
	Redis  Engine = "redis"
)

// EngineOf returns the engine of a cluster.version, such as "valkey-8.0".
func EngineOf(version string) Engine {
	if strings.HasPrefix(version, string(Valkey)) {
		return Valkey
	}
	return Redis
}

// String returns the product name.
func (e Engine) String() string {
	if e == Valkey {
		return "Valkey"
	}
	return "Redis OSS"
}

// A NodeType is a size of node that can be bought. A numeric field is 0 if the figure is
// unknown. Node types are shared and must not be modified.
type NodeType struct {
	Name     string   // such as "cache.r7g.large"
	Provider string   // such as "ElastiCache"; [Custom] for a type that a scenario defines
	Family   string   // such as "r7g"
	Engines  []Engine // engines that the type is available for

	Cores          int     // vCPUs
	CPUBaseline    float64 // cores that a burstable type can use continuously; 0 if not burstable
	Speed          Speed
	Memory         int64   // bytes, including reserved memory
	ReservedMemory float64 // fraction of Memory that is not available for data
	Bandwidth      int64   // baseline, in bytes per second
	BurstBandwidth int64   // bytes per second; 0 if the type does not burst
	MaxClients     int     // connection limit
	// IOGains holds what enhanced I/O is worth, from the oldest version to the newest. It is empty
	// if no gain is published for a type of this size. See [NodeType.IOSpeedup].
	//
	// With enhanced I/O, the provider moves network I/O off the main thread. The number of
	// threads is not published, so a node type never sets node.io_threads.
	IOGains []IOGain

	Retirement *result.Retirement // nil unless the provider has announced one

	Prices          map[Engine]Price // per node and hour; absent if unknown
	TransferPrice   Price            // per GB sent between availability zones
	FreeReplication bool             // traffic between nodes is not billed
}

// Custom is the provider of the node types that a scenario defines.
const Custom = "custom"

// UsableMemory returns the bytes available for data, which is the node's maxmemory.
func (t *NodeType) UsableMemory() int64 {
	return t.Memory - int64(float64(t.Memory)*t.ReservedMemory)
}

// Supports reports whether t is available for the engine.
func (t *NodeType) Supports(e Engine) bool { return slices.Contains(t.Engines, e) }

// An IOGain is the gain from enhanced I/O since one version of the engine.
type IOGain struct {
	MinVersion string // such as "7.1"; "" for any
	Speedup    Speed
}

// IOSpeedup returns the range of node.costs.io_speedup, which stands for enhanced I/O, for a release
// such as "redis-7.1". Its high end is the provider's own figure. It is exactly 1 if no gain is published.
func (t *NodeType) IOSpeedup(release string) Speed {
	for _, gain := range slices.Backward(t.IOGains) {
		if versions.AtLeast(release, gain.MinVersion) {
			return gain.Speedup
		}
	}
	return ExactSpeed(1)
}

// A Speed is the range of a speed relative to the "network" cost profile, in the unit of
// node.costs.speed or node.costs.io_speedup. Simulations use Typical.
type Speed struct {
	Low, Typical, High float64
	Processor          string // such as "AWS Graviton3"
	Basis              Basis
	Source             Source
}

// A Basis says how far a [Speed] can be trusted.
type Basis string

// Values of Basis.
const (
	Specified Basis = "specified" // set in the scenario, by hand or by simulate import
	Derived   Basis = "derived"   // estimated from published benchmarks
	Guessed   Basis = "guessed"   // assumed without a source
)

// ExactSpeed returns a speed that is given rather than estimated, and so has no range.
func ExactSpeed(speed float64) Speed {
	return Speed{Low: speed, Typical: speed, High: speed, Basis: Specified}
}

// A Price is an amount of money per hour or per gigabyte. The zero Price is unknown.
type Price struct {
	Amount   float64
	Currency string // such as "$" or "EUR"
	Region   string // "" if the price is the user's own
	Source   Source
	Monthly  bool // the price was given per month, although Amount is per hour
}

// Known reports whether p holds a price, which may be 0.
func (p Price) Known() bool { return p.Currency != "" }

// A Source is a publication that a figure comes from. The zero Source means that the
// figure is unknown or is the user's own.
type Source struct {
	Title string
	URL   string
	Date  string // day of publication, as YYYY-MM-DD, or "" if the page shows none
	Read  string // day on which an undated page was consulted
}

// When returns the date of s, such as "2026-10-02" or "read 2026-12-26".
func (s Source) When() string {
	if s.Date == "" && s.Read != "" {
		return "read " + s.Read
	}
	return s.Date
}

// A Catalog is a list of node types, ordered by provider, family and size.
type Catalog []*NodeType

// Builtin returns the node types that ship with hotslot.
func Builtin() Catalog { return slices.Clone(builtin()) }

// Find returns the named node type, or nil if there is none. It ignores case, and also
// accepts the spellings that the providers' APIs use, such as "HIGHMEM_MEDIUM" and
// "redis-highmem-medium".
func (c Catalog) Find(name string) *NodeType {
	for _, t := range c {
		if t.Name == name {
			return t
		}
	}
	for _, t := range c {
		if normalize(t.Name) == normalize(name) {
			return t
		}
	}
	return nil
}

func normalize(name string) string {
	return strings.TrimPrefix(strings.ReplaceAll(strings.ToLower(name), "_", "-"), "redis-")
}

// Lookup is like [Catalog.Find], but returns an error with suggestions if the name is
// unknown.
func (c Catalog) Lookup(name string) (*NodeType, error) {
	if t := c.Find(name); t != nil {
		return t, nil
	}
	return nil, fmt.Errorf(
		"unknown node type %q.%s Run 'simulate list node-types' to see them all, or define it in [node_types.%q]",
		name, c.Suggest(name), name)
}

// Suggest returns a sentence, with a leading space, about the types that an unknown name
// may have been meant for. It returns "" if none is similar.
func (c Catalog) Suggest(name string) string {
	name = normalize(name)
	var names, sizes []string
	family := ""
	for _, t := range c {
		if t.Name == "cache."+strings.TrimPrefix(name, "db.") { // an EC2 or MemoryDB name
			return fmt.Sprintf(" Did you mean %q?", t.Name)
		}
		names = append(names, t.Name)
		if slices.Contains(strings.Split(name, "."), t.Family) {
			family, sizes = t.Family, append(sizes, t.Name)
		}
	}
	if family != "" {
		return fmt.Sprintf(" The %s types are %s.", family, strings.Join(sizes, ", "))
	}
	if near := schema.Nearest(name, names); near != "" {
		return fmt.Sprintf(" Did you mean %q?", near)
	}
	return ""
}

// With returns a copy of c in which t replaces the type with the same name, or is added
// at the end.
func (c Catalog) With(t *NodeType) Catalog {
	c = slices.Clone(c)
	if i := slices.IndexFunc(c, func(old *NodeType) bool { return old.Name == t.Name }); i >= 0 {
		c[i] = t
		return c
	}
	return append(c, t)
}

// Alternatives returns the types that a cluster on t could move to: those of the same
// provider that support the engine, including t itself. It leaves out other burstable
// types, which cannot sustain the use of a full core.
func (c Catalog) Alternatives(t *NodeType, e Engine) Catalog {
	return slices.DeleteFunc(slices.Clone(c), func(o *NodeType) bool {
		return o.Name != t.Name && (o.Provider != t.Provider || !o.Supports(e) || o.CPUBaseline > 0)
	})
}

// Sizes returns the types in t's family, including t itself, from smallest to largest.
func (c Catalog) Sizes(t *NodeType) Catalog {
	return slices.DeleteFunc(slices.Clone(c), func(o *NodeType) bool {
		return o.Provider != t.Provider || o.Family != t.Family
	})
}
