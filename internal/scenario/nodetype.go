package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/scenario/catalog"
	"hotslot/sim/cost"
	"hotslot/sim/node"
)

// Node describes the hardware and configuration of every server.
type Node struct {
	Type        string `toml:"type" takes:"hardware" common:"true" also:"instance_type, node_type, machine_type, instance, sku" about:"node type, such as \"cache.r7g.large\", which sets cores, speed, memory, bandwidth and price; see simulate list node-types"`
	MemoryLimit int64  `toml:"memory_limit" takes:"hardware" unit:"bytes" range:"0 or 2KiB to 1024TiB" upstream:"resources.limits.memory" about:"memory limit of the node's container; maxmemory defaults to 75% of it"`
	// ResidentExcess is a measurement, like node.fork_stall, so a strategy that changes it asks another question.
	ResidentExcess int64 `toml:"resident_excess" class:"assumption" takes:"environment" unit:"bytes" range:"0B to 1024TiB" also:"rss, used_memory_rss, fragmentation" upstream:"mem_fragmentation_bytes" about:"resident memory of each node beyond its data; counts against memory_limit or the node type"`
	node.Config

	// Hardware is the catalog entry for Type, or nil if Type is empty. Its figures have
	// already been applied to the settings that the scenario does not set itself.
	Hardware *catalog.NodeType
	// Speed is the range of node.costs.speed if Hardware is not nil. It is a single value
	// if the scenario gives CPU times or a speed for this node type.
	Speed catalog.Speed
	// IOSpeedup is the range of node.costs.io_speedup if Hardware is not nil.
	IOSpeedup catalog.Speed
}

// A CustomNodeType is a [node_types.NAME] table. It defines a node type, or overrides
// figures of the built-in type with that name.
type CustomNodeType struct {
	Cores          int     `toml:"cores" range:"1 to 1024" also:"vcpus" about:"number of vCPUs"`
	Speed          float64 `toml:"speed" range:"0.001 to 1000" about:"core speed relative to the network cost profile, as in node.costs.speed"`
	Memory         int64   `toml:"memory" unit:"bytes" range:"1KiB to 1024TiB" about:"memory available for data, which becomes node.maxmemory"`
	Bandwidth      int64   `toml:"bandwidth" unit:"bytes/s" about:"baseline bandwidth in each direction, such as \"1.25Gbit/s\""`
	BurstBandwidth int64   `toml:"burst_bandwidth" unit:"bytes/s" about:"bandwidth while the node has burst credit"`
	MaxClients     int     `toml:"maxclients" range:"1 to 1000000" about:"client connection limit"`
	Price          string  `toml:"price" about:"price of one node, such as \"$0.12/h\" or \"150 EUR/month\""`
}

// nodeTypes returns the built-in node types together with those of the scenario.
func (l *loader) nodeTypes() catalog.Catalog {
	all, tables := catalog.Builtin(), l.root.get("node_types")
	const maxNodeTypes = 500
	if n := len(tables.table().keys); n > maxNodeTypes {
		l.fail(tables, "%d node types exceed the limit of %d", n, maxNodeTypes)
		return all
	}
	for _, name := range tables.table().keys {
		custom, v := l.scenario.NodeTypes[name], tables.get(name)
		t := catalog.NodeType{
			Name:     name,
			Provider: catalog.Custom,
			Family:   catalog.Custom,
			Engines:  []catalog.Engine{catalog.Valkey, catalog.Redis},
			Speed:    catalog.DefaultSpeed(),
		}
		if builtin := all.Find(name); builtin != nil {
			t = *builtin
		} else if v.has("price") && len(v.table().keys) == 1 { // A price alone is probably meant for a built-in type.
			hint := all.Suggest(name)
			l.failIf(hint != "", v,
				"there is no such built-in node type.%s To define a new one, also set cores or memory", hint)
		}
		custom.override(&t)
		if price := l.price(v.at("price"), custom.Price, perHour); price.Known() {
			t.Prices = map[catalog.Engine]catalog.Price{catalog.Valkey: price, catalog.Redis: price}
		}
		l.failIf(custom.BurstBandwidth > 0 && (t.Bandwidth == 0 || t.BurstBandwidth < t.Bandwidth) && !l.hasErrors(v),
			v.at("burst_bandwidth"), "requires a lower baseline to fall back to. Set bandwidth to at most this value")
		all = all.With(&t)
	}
	return all
}

// override replaces the figures of t that c sets.
func (c *CustomNodeType) override(t *catalog.NodeType) {
	t.Cores = cmp.Or(c.Cores, t.Cores)
	if c.Speed > 0 { // A measured speed already includes the gain from enhanced I/O.
		t.Speed, t.IOGains = catalog.ExactSpeed(c.Speed), nil
	}
	if c.Memory > 0 {
		t.Memory, t.ReservedMemory = c.Memory, 0
	}
	t.Bandwidth = cmp.Or(c.Bandwidth, t.Bandwidth)
	t.BurstBandwidth = cmp.Or(c.BurstBandwidth, t.BurstBandwidth)
	t.MaxClients = cmp.Or(c.MaxClients, t.MaxClients)
}

// burstCredit is how long the baseline bandwidth takes to earn the credit that a node
// type starts with. Real nodes can burst for minutes, but a run of a few seconds stands
// for a load that lasts for hours. With a full credit, a load above the baseline would
// pass every test and then fail in production.
const burstCredit = 10 * time.Millisecond

// tokenCredit returns that credit in bytes, for a baseline in bytes per second.
func tokenCredit(baseline int64) int64 { return max(1, baseline/int64(time.Second/burstCredit)) }

// maxBurstCredit limits the further credit that a node earns between the bursts of a periodic workload. AWS states
// that instances can typically burst for 5 to 60 minutes.
const maxBurstCredit = 5 * time.Minute

// applyNodeType looks up node.type and fills in the settings that the scenario leaves to it.
func (b *binder) applyNodeType(tree *value, s *Settings) {
	v, c := tree.at("node.type"), &s.Cluster
	if s.Node.Type == "" {
		return
	}
	t, err := b.catalog.Lookup(s.Node.Type)
	if err != nil {
		b.failOnError(v, err)
		return
	}
	if e := c.Engine(); !t.Supports(e) && !b.hasErrors(tree.at("cluster.version")) {
		b.fail(v, "%s is available only for %s, but cluster.version is %s. Change the version or the node type",
			t.Name, t.Engines[0], c.Version)
	}
	b.failIf(c.gridThreads > 0, v,
		"node types do not apply to cluster.kind = %q. Remove it, and set cluster.cores instead", c.Kind)
	b.failIf(c.gridThreads == 0 && c.Machines > 0, v,
		"a node type gives each node its own machine, but cluster.machines is set. Remove one of the two")
	s.Node.Type, s.Node.Hardware = t.Name, t
	b.applyProviderDefaults(tree, s)

	fill := func(path string) bool { return !b.describes(t, tree, path) }
	if fill("cluster.cores") {
		c.Cores = t.Cores
	}
	if t.CPUBaseline > 0 && !tree.has("node.cpu_limit") {
		s.Node.CPULimit = t.CPUBaseline
	}
	if fill("node.maxmemory") && c.Gossip { // Memory limits are simulated only with the nodes' timers.
		s.Node.Maxmemory = t.UsableMemory()
	}
	if own := tree.at("node.maxmemory"); t.Memory > 0 && s.Node.Maxmemory > t.Memory {
		b.fail(own, "%s is more than the %s that a %s node has. Lower it, remove it, or choose a larger node.type",
			own.display(), catalog.FormatMemory(t.Memory), t.Name)
	}
	if fill("node.maxclients") {
		s.Node.Maxclients = t.MaxClients
	}
	n := &s.Network
	if fill("network.node_bandwidth") {
		n.NodeBandwidth = t.Bandwidth
	}
	if fill("network.node_burst.bandwidth") {
		n.NodeBurst.Bandwidth = 0
		if n.NodeBandwidth > 0 && t.BurstBandwidth > n.NodeBandwidth {
			n.NodeBurst.Bandwidth = t.BurstBandwidth
		}
	}
	if n.NodeBurst.Bandwidth > 0 && !tree.has("network.node_burst.credit") {
		n.NodeBurst.Credit = tokenCredit(n.NodeBandwidth)
		n.NodeBurst.Credit += int64(float64(n.NodeBandwidth) * min(s.longestBurstInterval(), maxBurstCredit).Seconds())
	}
	s.Node.Speed = b.speed(t, tree, s)
	if s.Node.Speed.Typical != 1 || s.Node.Costs.Speed != nil {
		s.Node.Costs.Speed = new(s.Node.Speed.Typical)
	}
	s.Node.IOSpeedup = b.ioSpeedup(t, tree, s)
	if s.Node.IOSpeedup.Typical != 1 || s.Node.Costs.IOSpeedup != nil {
		s.Node.Costs.IOSpeedup = new(s.Node.IOSpeedup.Typical)
	}
}

// applyMemoryLimit derives maxmemory from the memory limit of the container, if there is one.
func (b *binder) applyMemoryLimit(tree *value, s *Settings) {
	n, v := &s.Node, tree.at("node.memory_limit")
	if n.MemoryLimit == 0 {
		return
	}
	b.failIf(n.Type != "", v, "node.type already sets the memory. Remove one of the two")
	if !tree.has("node.maxmemory") && s.Cluster.Gossip { // Memory limits are simulated only with the nodes' timers.
		n.Maxmemory = n.MemoryLimit / 4 * 3
	}
	b.failIf(n.Type == "" && n.Maxmemory > n.MemoryLimit, v,
		"is less than node.maxmemory, so the container would be killed. Raise it or lower maxmemory")
}

// TotalMemory returns the bytes that a node's data, resident excess and copy-on-write memory must fit in, or 0 if that
// is not judged. It is node.memory_limit, or else all the memory of the node type. The latter applies only with an
// excess or with maxmemory turned off, because the provider's reserve is otherwise taken to be enough.
func (s *Settings) TotalMemory() int64 {
	n := &s.Node
	mayExceedType := n.ResidentExcess > 0 || n.Maxmemory == 0 && s.Cluster.Gossip
	if n.Hardware != nil && mayExceedType {
		return n.Hardware.Memory
	}
	return n.MemoryLimit
}

// countsMemory reports whether a run keeps track of the memory that each key uses.
func (s *Settings) countsMemory() bool { return s.Node.Maxmemory > 0 || s.TotalMemory() > 0 }

// CanEvict reports whether the nodes can evict any keys. The volatile policies evict only those with a TTL.
func (s *Settings) CanEvict() bool {
	if strings.HasPrefix(s.Node.MaxmemoryPolicy, "volatile-") {
		return s.Origin.Enabled() && !s.Origin.TTL.IsZero() ||
			slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.HasTTL() })
	}
	return s.Node.MaxmemoryPolicy != "noeviction"
}

// typeIn returns the node type that tree names, or nil if there is none.
func (b *binder) typeIn(tree *value) *catalog.NodeType {
	return b.catalog.Find(tree.find("node").table().text("type"))
}

// describes reports whether tree sets the setting at path for node type t. A value at the
// top level of a file describes the node type that is named there. It does not carry over
// when a strategy or flag chooses another type: larger nodes must get their own memory.
func (b *binder) describes(t *catalog.NodeType, tree *value, path string) bool {
	v, original := tree.find(path), b.typeIn(b.file)
	return v != nil && (original == nil || original == t || v != b.file.find(path))
}

// measuredType returns the node type that the speed or CPU times in tree describe, given
// that tree chooses type t. It returns nil if tree sets neither.
func (b *binder) measuredType(t *catalog.NodeType, tree *value, s *Settings) *catalog.NodeType {
	paths := []string{"node.costs.speed", "node.costs.event_loop", "node.costs.connection", "node.costs.command"}
	if s.Node.Costs.Profile != cost.Network {
		paths = append(paths, "node.costs.profile")
	}
	switch {
	case !slices.ContainsFunc(paths, tree.has):
		return nil
	case slices.ContainsFunc(paths, func(path string) bool { return b.describes(t, tree, path) }):
		return t
	}
	return b.typeIn(b.file)
}

// speed returns the CPU speed of node type t. A speed or CPU times in the scenario replace
// the catalog's estimate. If they describe another type, they are scaled by the ratio of
// the two types' typical speeds.
func (b *binder) speed(t *catalog.NodeType, tree *value, s *Settings) catalog.Speed {
	own := *cmp.Or(s.Node.Costs.Speed, new(1.0))
	from := b.measuredType(t, tree, s)
	to := t.Speed
	switch {
	case from == nil:
		return to
	case from.Speed == to:
		return catalog.ExactSpeed(own)
	}
	scale := own / from.Speed.Typical
	to.Low = to.Low * scale
	to.Typical = to.Typical * scale
	to.High = to.High * scale
	return to
}

// ioSpeedup returns the speedup of socket I/O on node type t. CPU times in the scenario
// already include the speedup of the type that they describe, so only the ratio applies.
func (b *binder) ioSpeedup(t *catalog.NodeType, tree *value, s *Settings) catalog.Speed {
	const path = "node.costs.io_speedup"
	release := s.Cluster.writtenRelease()
	from, to := b.measuredType(t, tree, s), t.IOSpeedup(release)
	switch own := s.Node.Costs.IOSpeedup; {
	case own != nil && (b.describes(t, tree, path) || b.typeIn(b.file).IOSpeedup(release) == to):
		return catalog.ExactSpeed(*own)
	case s.Node.IOThreads > 1, s.Node.Costs.Profile == cost.Round: // The round profile has no separate socket costs.
		return catalog.ExactSpeed(1)
	case from == nil || own != nil:
		return to
	case from.IOSpeedup(release) == to:
		return catalog.ExactSpeed(1)
	}
	base := from.IOSpeedup(release)
	ratio := to
	if to.Basis == catalog.Specified { // Keep the source of whichever one is the estimate.
		ratio = base
	}
	// A workload that gains much from enhanced I/O on one type also does on the other.
	ratios := []float64{to.Low / base.Low, to.Typical / base.Typical, to.High / base.High}
	ratio.Low, ratio.Typical, ratio.High = slices.Min(ratios), ratios[1], slices.Max(ratios)
	// A speed alone does not show how little of the CPU time is left for sockets. Multiplying their usual share by
	// the whole speedup would take far more from the node than enhanced I/O can have given it.
	if profile := (cost.Spec{Profile: cost.Network}); !tree.has("node.costs.connection") {
		ratio.Low = max(ratio.Low, min(ratio.Typical, 1, to.Gets(profile).High/base.Gets(profile).High))
	}
	return ratio
}

// writtenRelease returns cluster.version before it was mapped to a modeled version, or else its default.
func (c *Cluster) writtenRelease() string { return cmp.Or(c.release, c.Version) }

// Engine returns the server product, which determines node prices.
func (c *Cluster) Engine() catalog.Engine { return catalog.EngineOf(c.writtenRelease()) }

// A typeLimit is a setting whose default comes from the node type.
type typeLimit struct {
	setting      string
	used, listed int64 // in the scenario and in the catalog; 0 means no limit
}

// typeLimits returns the limits of the node type, which s must have.
func (s *Settings) typeLimits() []typeLimit {
	t := s.Node.Hardware
	return []typeLimit{
		{"cluster.cores", int64(s.Cluster.Cores), int64(t.Cores)},
		{"node.io_threads", int64(s.Node.IOThreads), 1},
		{"node.maxmemory", s.Node.Maxmemory, t.UsableMemory()},
		{"network.node_bandwidth", s.Network.NodeBandwidth, t.Bandwidth},
		{"node.maxclients", int64(s.Node.Maxclients), int64(t.MaxClients)},
	}
}

// nodeTypeNotes returns a note if the provider is retiring the node type.
func (s *Settings) nodeTypeNotes() []string {
	if t := s.Node.Hardware; t != nil && t.Retirement != nil {
		return []string{fmt.Sprintf("node.type: %s. See %s", t.Retirement, t.Retirement.URL)}
	}
	return nil
}
