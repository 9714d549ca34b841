package bench

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/wire"
)

// The settings that the generator implements. It implements no others, including those that are added later.
var (
	runSettings    = strings.Fields("duration warmup load hold_peak")
	clientSettings = strings.Fields("processes connections read_from split chunk_size")
	cacheSettings  = strings.Fields("entries ttl jitter coalesce")

	workloadSettings = strings.Fields(`kind purpose preset key keys count fields tags popularity weights
		write_popularity rate arrivals steps ramp clump on_off mix read_rate value_size value_sizes stored_size
		elements type grows ttl command size order counts with_scores script script_time every over from shards
		sharded_keys
		spread same_slot copies copied_keys split total_size read_from independent_shards burst_tag
		slots tag_weights basis_name workers pipeline think_time keys_per_command rate_limit chunk_size pages
		max_length flush_interval flush_count part_of share limit file format commands requests request_rate patterns`)
)

var (
	// serverTables describe the servers, and affect only the simulation.
	serverTables = strings.Fields("cluster node network")
	// shapeSettings are read from the real cluster.
	shapeSettings = []patch.Path{"cluster.kind", "cluster.primaries", "cluster.replicas", "cluster.slots"}
	// layoutSettings of the cluster table hold only for the nodes that the scenario describes.
	layoutSettings = strings.Fields(
		"distribution machines cores placement sentinels quorum down_after failover_timeout parallel_syncs")
	// dataSettings of the cluster table would change its slots or its keys.
	dataSettings = strings.Fields("balance isolate extra_data extra_key_size")
)

// A shape is the kind of a deployment, and its number of nodes.
type shape struct {
	kind     scenario.Kind
	replicas []int // of each primary
}

func shapeOf(c *scenario.Cluster) shape {
	s := shape{kind: c.Kind}
	for i := range c.Primaries {
		s.replicas = append(s.replicas, c.Replicas.Of(i))
	}
	return s
}

func (c *cluster) shape() shape {
	s := shape{kind: scenario.KindCluster}
	if c.isStandalone() {
		s.kind = scenario.KindStandalone
	}
	for _, shard := range c.shards {
		s.replicas = append(s.replicas, len(shard)-1)
	}
	return s
}

func (s shape) equal(other shape) bool {
	return s.kind == other.kind && slices.Equal(s.replicas, other.replicas)
}

// patch returns the settings that describe s.
func (s shape) patch() patch.Patch {
	return patch.Set("cluster.kind", s.kind).Set("cluster.primaries", len(s.replicas)).
		Set("cluster.replicas", s.replicas)
}

// has reports whether s and want have the same value for the setting at path.
func (s shape) has(path patch.Path, want shape) bool {
	switch path {
	case "cluster.kind":
		return s.kind == want.kind
	case "cluster.primaries":
		return len(s.replicas) == len(want.replicas)
	case "cluster.replicas":
		return slices.Equal(slices.Compact(slices.Clone(s.replicas)), slices.Compact(slices.Clone(want.replicas)))
	}
	return false
}

// planStrategies adapts each strategy to the real nodes, and adds it to the plan or to the list of
// skipped strategies. It returns an error if none can run.
func (b *Bench) planStrategies(nodes shape) error {
	errs := []error{fmt.Errorf("%s: no strategy can run on real servers", b.scenario.File)}
	for _, strategy := range b.scenario.Strategies {
		if err := b.planStrategy(strategy, nodes); err != nil {
			b.Plan.Skipped = append(b.Plan.Skipped, result.BenchOmission{Name: strategy.Name, Reason: err.Error()})
			errs = append(errs, fmt.Errorf("%s: %w", strategy.Name, err))
		}
	}
	if len(b.strategies) == 0 {
		return errors.Join(errs...)
	}
	return nil
}

// planStrategy adds a strategy to the plan, without the shared settings, workloads and commands that cannot run.
// It returns an error if the strategy's own changes cannot, because the result would then carry a false name.
func (b *Bench) planStrategy(strategy scenario.Strategy, nodes shape) error {
	if err := b.checkChanges(&strategy, nodes); err != nil {
		return err
	}
	resets, leftOut := b.unsupportedSettings(&strategy, nodes)
	a := adapted{variant: scenario.Variant{
		Base:       strategy.Name,
		Patch:      resets.Merge(nodes.patch()),
		Abridgment: scenario.Abridgment{AllKeys: true, WithoutSLO: true},
	}}
	dropped, err := b.dropUnsupportedTraffic(&a, strategy.Changes)
	if err != nil {
		return err
	}
	for _, o := range dropped {
		if len(b.strategies) > 0 && !slices.Contains(b.Plan.LeftOut, o) { // It would have less to do than the others.
			return fmt.Errorf("%s: %s", o.Name, cmp.Or(o.Reason, "bench cannot send this command. Use another"))
		}
	}
	peak := a.Settings.ScaleLoad(slices.Max(b.options.Loads))
	if n := pipelineConnections(&peak); n > maxConnections {
		return fmt.Errorf("%d workers need a connection each. Use at most %d", n, maxConnections)
	}
	all, err := loadgen.Build(&peak, b.Plan.Prefix, b.cache)
	if err != nil {
		return err
	}
	for _, omission := range append(leftOut, dropped...) {
		if !slices.Contains(b.Plan.LeftOut, omission) {
			b.Plan.LeftOut = append(b.Plan.LeftOut, omission)
		}
	}
	b.Plan.OtherNodes = b.Plan.OtherNodes || !nodes.equal(shapeOf(&strategy.Settings.Cluster))
	b.Plan.add(&peak, all, len(b.options.Loads)*b.scenario.Seeds)
	b.strategies = append(b.strategies, a)
	return nil
}

// load sets the strategy of a from its variant.
func (b *Bench) load(a *adapted) error {
	s, err := b.scenario.Apply(a.variant)
	if err != nil {
		return fmt.Errorf("it is invalid on these nodes, without the settings that bench cannot apply: %w", err)
	}
	a.Strategy = s.Strategies[0]
	return nil
}

// unsupportedSettings returns the patch that resets the settings that cannot be applied to the nodes, and lists those
// that the nodes do not replace.
func (b *Bench) unsupportedSettings(strategy *scenario.Strategy, nodes shape) (patch.Patch, []result.BenchOmission) {
	var kept, resets patch.Patch
	var leftOut []result.BenchOmission
	for _, c := range b.scenario.Stated(strategy.Name) {
		switch {
		case slices.Contains(shapeSettings, c.Path):
			resets = append(resets, c)
		case isSupported(c.Path, &strategy.Settings, nodes):
			kept = append(kept, c)
		default:
			resets = append(resets, c)
			leftOut = append(leftOut, result.BenchOmission{Name: string(c.Path)})
		}
	}
	// A table cannot be reset if something in it is set afterward, as the simulation does with the connections.
	kept = append(kept, nodes.patch().Set("client.connections", 1).Set("node.costs.speed", 1)...)
	var p patch.Patch
	for _, c := range resets {
		// A table such as [origin] has an effect even if it is empty, so it must go with its last setting.
		path := c.Path
		for path.Table() != "" && !kept.Touches(path.Table()) {
			path = path.Table()
		}
		p = p.Set(path, patch.Default)
	}
	return p, leftOut
}

// checkChanges returns an error if a strategy has events, or changes a setting that cannot be applied.
func (b *Bench) checkChanges(strategy *scenario.Strategy, nodes shape) error {
	s := &strategy.Settings
	if len(s.Events) > 0 {
		return fmt.Errorf("bench never changes the servers. Remove event.%s to measure the traffic alone",
			s.Events[0].Name)
	}
	want := shapeOf(&s.Cluster)
	for _, c := range strategy.Changes {
		keys := c.Path.Keys()
		setting := c.Line()
		switch {
		case nodes.has(c.Path, want):
		case slices.Contains(shapeSettings, c.Path):
			return fmt.Errorf("it needs a test cluster with %s", setting)
		case keys[len(keys)-1] == "read_from" && s.ReadsFromReplicas() && slices.Max(nodes.replicas) == 0:
			return errors.New("it needs a test cluster with replicas")
		case !isSupported(c.Path, s, nodes):
			return fmt.Errorf(
				"bench cannot apply %s. Remove that, or simulate the strategy with a calibration",
				setting,
			)
		case slices.Contains(serverTables, keys[0]) && len(b.scenario.Strategies) > 1:
			return fmt.Errorf("set up servers with %s, and add --strategy %s", setting, strategy.Name)
		}
	}
	// If another strategy already matches the test cluster, adapting this one to it would measure the same thing twice.
	for _, path := range []patch.Path{"cluster.kind", "cluster.primaries", "cluster.replicas"} {
		i := slices.IndexFunc(b.scenario.Strategies, func(other scenario.Strategy) bool {
			return nodes.has(path, shapeOf(&other.Settings.Cluster))
		})
		if i >= 0 && !nodes.has(path, want) {
			return fmt.Errorf("the test cluster has the %s of %s. To use it anyway, add --strategy %s",
				path, b.scenario.Strategies[i].Name, strategy.Name)
		}
	}
	return nil
}

// isSupported reports whether the setting at path, with its value in s, can be applied to the real nodes.
func isSupported(path patch.Path, s *scenario.Settings, nodes shape) bool {
	parts := path.Keys()
	names, readFrom := clientSettings, s.Client.ReadFrom
	switch {
	case parts[0] == "cluster" && len(parts) > 1:
		return !slices.Contains(dataSettings, parts[1]) &&
			(!slices.Contains(layoutSettings, parts[1]) || nodes.equal(shapeOf(&s.Cluster)))
	case path == "client.connections": // A few connections are enough only for a client that pipelines.
		return !s.Client.Pipelined && connections(s) <= maxConnections
	case parts[0] == "client" && len(parts) > 1:
		parts = parts[1:]
	case parts[0] == "workload" && len(parts) > 2:
		names = workloadSettings
		if w := s.Workload(parts[1]); w != nil {
			readFrom = s.ReadFromOf(w)
		}
		parts = parts[2:]
	default:
		return slices.Contains(runSettings, string(path)) || slices.Contains(serverTables, parts[0]) ||
			parts[0] == "workload"
	}
	switch parts[0] {
	case "read_from":
		return readFrom == client.FromPrimary ||
			(readFrom == client.FromReplica || readFrom == client.FromAny) && slices.Max(nodes.replicas) > 0
	case "cache":
		return len(parts) == 1 || slices.Contains(cacheSettings, parts[1])
	}
	return slices.Contains(names, parts[0])
}

// dropUnsupportedTraffic loads a without the commands and workloads that cannot be sent, and returns those.
// It returns an error if no workload remains, if one would get CROSSSLOT, or if a change is about a removed one.
func (b *Bench) dropUnsupportedTraffic(a *adapted, changes patch.Patch) (dropped []result.BenchOmission, err error) {
	if err := b.load(a); err != nil {
		return nil, err
	}
	paths := map[string][]string{} // of the commands, by workload
	a.variant.WithoutCommands = map[string][]wire.Command{}
	for _, w := range a.Settings.Workloads {
		a.variant.WithoutCommands[w.Name], paths[w.Name] = loadgen.Unsupported(&w)
	}
	if err := b.load(a); err != nil { // Only the rest of a workload can show whether it is possible at all.
		return nil, err
	}
	last := errors.New("there is no workload to send")
	for _, w := range a.Settings.Workloads {
		table := patch.Workload(w.Name)
		if _, err := loadgen.NewWorkload(&a.Settings, &w, b.Plan.Prefix, b.cache); err != nil {
			last = fmt.Errorf("%s: %w", table, err)
			if errors.Is(err, loadgen.ErrCrossSlot) || changes.Touches(table) {
				return nil, last
			}
			a.variant.WithoutWorkloads = append(a.variant.WithoutWorkloads, w.Name)
			dropped = append(dropped, result.BenchOmission{Name: string(table), Reason: err.Error()})
			continue
		}
		for _, path := range paths[w.Name] {
			dropped = append(dropped, result.BenchOmission{Name: string(table) + "." + path})
		}
	}
	if len(a.variant.WithoutWorkloads) == len(a.Settings.Workloads) {
		return nil, last
	}
	return dropped, b.load(a)
}

// The number of connections to each node if the scenario does not limit them, and its maximum.
const defaultConnections, maxConnections = 200, 5000

// connections returns the number of connections to each node that the workloads share.
func connections(s *scenario.Settings) int {
	return cmp.Or(s.Client.Processes*s.Client.Connections, defaultConnections)
}

// pipelineConnections returns the number of further connections to each node: one for each worker that pipelines.
func pipelineConnections(s *scenario.Settings) (n int) {
	for _, w := range s.Workloads {
		if w.Pipeline > 1 {
			n += w.Workers
		}
	}
	return n
}
