package review

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/scenario/diff"
	"hotslot/internal/search/capacity"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// This file lists what an operator would try.

// addApproaches adds today's cluster, its variants, and the scenario's other strategies.
func (r *reviewer) addApproaches() {
	today := r.designOf(r.scenario)
	r.addReplicaCounts(today, r.settings.ReadsFromReplicas())
	r.addVariants(today, r.settings)
	if r.settings.Cluster.Kind == scenario.KindClientSharded { // It cannot fail over.
		today.replicas, today.shards = 1, max(today.shards, quorum)
		r.addApproach(today.with(change{
			result.Change{Name: "cluster", Action: "move to cluster mode", ChangesApplication: true},
			patch.Set("cluster.kind", scenario.KindCluster),
		}))
	}
	for _, declared := range r.scenario.Declared {
		if declared.Name == r.Strategy {
			continue
		}
		before := len(r.options)
		if s, err := r.load(declared.Name, nil); err == nil && !r.isSituation(&s.Strategies[0]) {
			own := &s.Strategies[0]
			if c, ok := r.permit(r.switchTo(own), r.changedBy(own)); ok {
				r.addReplicaCounts(r.designOf(s).with(c), own.Settings.ReadsFromReplicas())
			}
		}
		if len(r.options) == before {
			r.situations = append(r.situations, declared.Name)
		}
	}
}

// changedBy returns the settings in which a strategy differs from today's.
func (r *reviewer) changedBy(s *scenario.Strategy) patch.Patch {
	today := r.scenario.Strategies[0].Changes.Strings()
	return slices.DeleteFunc(slices.Clone(s.Changes), func(c patch.Change) bool {
		return slices.Contains(today, c.String())
	})
}

// permit returns c with a caveat if today's provider cannot make the given changes online, and false if it cannot
// make them at all.
func (r *reviewer) permit(c change, set patch.Patch) (change, bool) {
	p := r.settings.PermissionFor(set)
	if p.Access == catalog.WithDowntime {
		c.Caveat = "on " + r.settings.Provider() + ", that " + cmp.Or(p.Procedure, "takes downtime")
	}
	return c, p.Access != catalog.Never
}

// addPermitted adds the approach of o with a change to its servers, unless the provider rules that out.
func (r *reviewer) addPermitted(o *option, c change) {
	if c, ok := r.permit(c, c.set); ok {
		r.addApproach(o.with(c))
	}
}

// addVariantsOf adds the variants of o, which is about to get plain runs, and gives the other approaches those that o
// has. Adding every variant of every approach would multiply the short runs. It reports whether any of them is new.
func (r *reviewer) addVariantsOf(o *option) bool {
	if o.isFixed {
		return false
	}
	before := len(r.options)
	r.addVariants(o.design, o.settings)
	for _, other := range r.options[:before] {
		if !other.isApproach || !other.canBeAnswer() || other.dropsWork {
			continue
		}
		d := other.design
		for _, c := range slices.Concat(replicaReads(other.settings), ioThreads(other.settings)) {
			conflicts := slices.ContainsFunc(d.changes, func(own change) bool { return own.set.Touches(c.set[0].Path) })
			if o.has(c.Name) && !conflicts {
				d = d.with(c)
			}
		}
		if len(d.changes) > len(other.changes) {
			r.addReplicaCounts(d, d.has(anyReads) || d.has(sameZoneReads) || other.settings.ReadsFromReplicas())
		}
	}
	return len(r.options) > before
}

// addVariants adds d, which has the settings s, with reads from replicas and with I/O threads.
func (r *reviewer) addVariants(d design, s *scenario.Settings) {
	if !d.has(anyReads) && !d.has(sameZoneReads) {
		for _, c := range replicaReads(s) {
			r.addReplicaCounts(d.with(c), true)
		}
	}
	for _, c := range ioThreads(s) {
		r.addReplicaCounts(d.with(c), s.ReadsFromReplicas())
	}
}

// differs reports whether a strategy and today's differ in a setting whose change takes one of the given means.
func (r *reviewer) differs(strategy *scenario.Strategy, means ...result.Means) bool {
	var described [2]result.Strategy
	for i, s := range []*scenario.Strategy{strategy, &r.scenario.Strategies[0]} {
		s.Settings.RecordChanges(&described[i], s.Changes)
	}
	return described[0].DiffersFrom(
		&described[1],
		func(_ string, takes result.Means) bool { return slices.Contains(means, takes) },
	)
}

// isSituation reports whether a strategy describes another load, data set, environment or event.
func (r *reviewer) isSituation(s *scenario.Strategy) bool {
	return r.differs(s, result.TakesEnvironment, result.TakesEvent, result.TakesWorkers) ||
		diff.Between(&r.scenario.Strategies[0], s).Question != nil || dropsKeys(&s.Settings, r.settings)
}

// workloadNamed returns the workload of s with the given name, or an empty one.
func workloadNamed(s *scenario.Settings, name string) *scenario.Workload {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.Name == name {
			return w
		}
	}
	return new(scenario.Workload)
}

// excludeIfDropsWork rules out the approach of o if its plain run passes with less work in some workload, as with
// smaller batches. It overlooks what follows from the size of the cluster alone, such as a lower hit ratio, because
// that is for the SLO to judge.
func (r *reviewer) excludeIfDropsWork(o *option) {
	isDropped := func(t result.TradeOff) bool {
		spec := func(o *option) string { return experiment.Hash(workloadNamed(o.settings, t.Subject).Spec) }
		isLess := t.SkipsWork() || t.Kind == result.DroppedJobs
		return isLess && (o.strategy != r.Strategy || spec(o) != spec(r.unchanged))
	}
	if o.hasMissed() || !slices.ContainsFunc(r.tradeOffs(o), isDropped) {
		return
	}
	o.dropsWork = true
	if o.isPinned || o.ignoresMaxCPU { // A larger cluster with the same approach may do all of the work.
		return
	}
	for _, other := range r.options {
		other.dropsWork = other.dropsWork || other.stage <= sized && o.isPartOf(other)
	}
	var names []string
	for _, c := range o.changes {
		names = append(names, c.Name)
	}
	r.situations = append(r.situations, strings.Join(names, " with "))
}

// dropsKeys reports whether s has fewer keys than today, and not because it packs the same data into larger ones.
func dropsKeys(s, today *scenario.Settings) bool {
	const tolerance = 0.95
	keys, bytes := stored(s.Workloads...)
	keysToday, bytesToday := stored(today.Workloads...)
	return keys < tolerance*keysToday && bytes < tolerance*bytesToday
}

// stored returns the number of keys of some workloads, and the size of their values in bytes.
func stored(all ...scenario.Workload) (keys, bytes float64) {
	for _, w := range all {
		n := float64(w.Count * max(1, len(w.Fields)))
		keys += n
		bytes += float64(n * float64(w.StoredBytes()))
	}
	return keys, bytes
}

// peakRate returns the sum of the highest rates of the open-loop workloads, in ops/s.
func peakRate(s *scenario.Settings) (sum float64) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; !w.IsClosedLoop() {
			sum += s.PeakRate(w) + w.ReadRate
		}
	}
	return math.Round(sum)
}

// switchTo describes the change to another strategy of the scenario.
func (r *reviewer) switchTo(s *scenario.Strategy) change {
	return change{Change: result.Change{
		Name:               s.Name,
		Action:             cmp.Or(s.Description, "apply the strategy "+s.Name),
		ChangesApplication: r.differs(s, result.TakesApplication) || readsDiffer(&s.Settings, r.settings),
	}}
}

// designOf returns the only strategy of s at the peak. The consumers of each job queue get as much headroom as
// a node usually has, because they need it to clear the backlog of an outage.
func (r *reviewer) designOf(s *scenario.Scenario) design {
	settings := &s.Strategies[0].Settings
	d := design{
		strategy: s.Strategies[0].Name,
		set:      slices.Concat(forFailures(s), growData(s, r.DataGrowth)),
		shards:   settings.Cluster.Primaries,
	}
	limit := cmp.Or(r.headroom.CPU, capacity.DefaultMaxCPU)
	for _, w := range settings.Workloads {
		if load := r.Load * lab.ConsumerLoad(settings, &w); load > limit {
			n := math.Ceil(float64(w.Consumers) * load / limit)
			d = d.with(change{
				result.Change{
					Name:     fmt.Sprintf("%.0f-consumers", n),
					Action:   fmt.Sprintf("run %.0f consumers for %s instead of %d", n, w.Name, w.Consumers),
					TradeOff: "the cost of the consumers is not included",
				},
				patch.Set(patch.Workload(w.Name).Join("consumers"), whole(n)),
			})
		}
	}
	return d
}

// addReplicaCounts adds d with the fewest replicas that allow a failover. If replicas serve reads, it also adds d
// with today's, and with a node of each shard in every zone.
func (r *reviewer) addReplicaCounts(d design, serveReads bool) {
	written, err := r.load(d.strategy, nil)
	if err != nil {
		return
	}
	s := &written.Strategies[0].Settings
	c := &s.Cluster
	fewest := 1 + s.Node.MinReplicasToWrite
	for _, w := range s.Workloads {
		fewest = max(fewest, 1+w.WaitReplicas)
	}
	own := max(fewest, c.Replicas.Max())
	counts := []int{fewest}
	if !slices.Equal(c.Replicas, r.settings.Cluster.Replicas) { // They are the point of the strategy.
		counts = []int{own}
	} else if serveReads {
		counts = append(counts, own, max(fewest, max(c.Zones, quorum)-1))
	}
	if c.Kind == scenario.KindClientSharded { // It cannot have replicas.
		counts = []int{0}
	}
	for _, n := range slices.Compact(counts) {
		d.replicas = n
		if slices.Equal(c.Replicas, []int{n}) {
			d.replicas = 0
		}
		r.addApproach(d)
	}
}

// addApproach adds d on its first machine, unless it is there already or conflicts with the scenario.
func (r *reviewer) addApproach(d design) {
	isKnown := func(o *option) bool {
		return o.isApproach && o.replicas == d.replicas && o.isSameApproach(&option{design: d})
	}
	if slices.ContainsFunc(r.options, isKnown) {
		return
	}
	d.machine = machine{}
	o, err := r.newOption(d)
	if err != nil {
		return
	}
	if machines := r.machines(o.settings); len(machines) > 0 {
		o.machine = machines[0]
		o.isApproach = true
		r.add(o)
	}
}

// add adds o to the options, unless its design is invalid.
func (r *reviewer) add(o *option) {
	if r.apply(o) == nil {
		r.options = append(r.options, o)
	}
}

// The names of the changes that send reads to replicas.
const anyReads, sameZoneReads = "replica-reads", "same-zone-reads"

// A readPolicy is a value of read_from, with the nodes that it reads from.
type readPolicy struct {
	from   client.ReadFrom
	target string
}

// replicaReads returns the ways to send reads to replicas, for the workloads whose declared purpose allows it.
func replicaReads(s *scenario.Settings) (all []change) {
	for _, kind := range []struct {
		name     string
		policies []readPolicy // the first that the client library has is used
	}{
		{anyReads, []readPolicy{{client.FromAny, "primaries and replicas"}, {client.FromReplica, "replicas"}}},
		{sameZoneReads, []readPolicy{
			{client.FromWholeZone, "a node in the client's zone"},
			{client.FromNearest, "the fastest node, which is usually in the client's zone"},
		}},
	} {
		i := slices.IndexFunc(kind.policies, func(p readPolicy) bool { return canReadFrom(s, p.from) })
		c := readFrom(s, kind.policies[max(0, i)])
		c.Name = kind.name
		if i < 0 {
			c.Caveat = s.LibraryName() + " has no option for this"
		}
		if c.set != nil && s.Proxy.Pods == 0 {
			all = append(all, c)
		}
	}
	return all
}

// canReadFrom reports whether the client library of s has a policy. An idealized client has all of them.
func canReadFrom(s *scenario.Settings, policy client.ReadFrom) bool {
	changed := *s
	changed.Client.ReadFrom = policy
	_, ok := changed.LibraryOption("client.read_from")
	return ok || s.Client.Library == ""
}

// readFrom returns the change that applies a policy to the workloads that may read stale data. It has no name, and no
// patch if there are none.
func readFrom(s *scenario.Settings, policy readPolicy) change {
	var names []string
	var set patch.Patch
	for _, w := range s.Workloads {
		reads := slices.ContainsFunc(w.Sent(), func(c wire.Command) bool { return !c.Writes() })
		mayBeStale := w.Purpose != "" && !slices.Contains(workloads.Needs[w.Purpose], workloads.FreshReads)
		path := patch.Workload(w.Name).Join("read_from")
		if reads && mayBeStale && s.ReadFromOf(&w) != policy.from {
			names = append(names, w.Name)
			set = set.Set(path, policy.from)
		} else if w.PartOf != "" && !mayBeStale { // It must not inherit the change.
			set = set.Set(path, s.ReadFromOf(&w))
		}
	}
	if names == nil {
		return change{}
	}
	action := "read " + text.List(names) + " from " + policy.target
	return change{result.Change{Action: action, TradeOff: "reads can be stale", ChangesApplication: true}, set}
}

// ioThreads returns the ways to turn on I/O threads.
func ioThreads(s *scenario.Settings) (all []change) {
	if !s.Allows(patch.Set("node.io_threads", 2)) || s.Node.IOThreads > 1 || !s.Cluster.Behavior().IOThreads {
		return nil
	}
	for _, n := range []int{2, 4} {
		c := result.Change{Name: fmt.Sprint(n, "-io-threads"), Action: fmt.Sprintf("use %d I/O threads", n)}
		if s.Cluster.Cores == 0 && s.Node.CPULimit == 0 {
			c.Caveat = fmt.Sprintf("only if each node has %d cores (cluster.cores is not set)", n)
		}
		all = append(all, change{c, patch.Set("node.io_threads", n)})
	}
	return all
}

// uneven is the multiple of the mean load or data of a shard from which balancing the slots is worth trying.
const uneven = 1.08

// addMemoryPlacement adds the approach of o with its slots placed by memory, if that is its scarcest resource and
// equal ranges divide the data unevenly.
func (r *reviewer) addMemoryPlacement(o *option) error {
	c, p := &o.settings.Cluster, capacity.PressureOf(o.healthy[0])
	if !c.HasSlots() || c.HasPlacementRule() || !o.canBeAnswer() || p.Memory < p.Max() {
		return nil
	}
	share, err := r.searcher.LargestDataShare(r.query(o, capacity.Estimated))
	if share >= uneven*capacity.Even(o.shards) {
		r.addPermitted(o, change{
			result.Change{Name: "balance-memory", Action: "balance the hash slots by memory"},
			patch.Set("cluster.balance", scenario.BalanceMemory),
		})
	}
	return err
}

// addPlacements adds the approach of o with its slots placed by load, if equal ranges divide it unevenly.
func (r *reviewer) addPlacements(o *option, spread capacity.Spread) {
	const ownShard = 0.5 // of the mean load of a shard
	c := &o.settings.Cluster
	if !c.HasSlots() || c.HasPlacementRule() || !o.canBeAnswer() || spread(o.shards) < uneven*capacity.Even(o.shards) {
		return
	}
	balance := patch.Set("cluster.balance", scenario.BalanceLoad)
	hottest := slices.Clone(o.healthy[0].Strategy.Slots.Hottest)
	slices.SortStableFunc(hottest, func(a, b result.Slot) int { return cmp.Compare(b.CPUShare, a.CPUShare) })
	if len(hottest) > 0 && max(hottest[0].Share, hottest[0].CPUShare) > ownShard*capacity.Even(o.shards) {
		name := hottest[0].Key
		if tag, ok := slots.Tag(name); ok {
			name = "{" + tag + "}"
		}
		r.addPermitted(o, change{
			result.Change{
				Name:   "own-shard",
				Action: "give " + name + " a shard of its own and balance the others by load",
			},
			patch.Set("cluster.isolate", []string{name}).Merge(balance),
		})
	}
	r.addPermitted(o, change{
		result.Change{Name: "balance-slots", Action: "balance the hash slots by load"},
		balance,
	})
}

// addMachines adds d on each of the machines, with the fewest shards that could be enough according to the run of
// the same approach in from. That gives each a lower bound on its cost.
func (r *reviewer) addMachines(from *option, d design, machines []machine) error {
	spread, err := r.searcher.Spread(r.query(from, capacity.Estimated))
	if err != nil {
		return err
	}
	pressure := capacity.PressureOf(from.healthy[0])
	if d.ignoresMaxCPU {
		pressure.CPU *= r.headroom.CPU
	}
	for _, d.machine = range machines {
		o, err := r.newOption(d)
		if err != nil {
			continue // The scenario rules the machine out.
		}
		onMachine := moved(pressure, from.settings, o.settings)
		for _, n := range o.shardCounts(1, mostShards) {
			if expected := spread.Resized(onMachine, from.shards, n); expected.Max() <= 1 {
				o.shards, o.transfer = n, from.transfer
				r.fitPod(o, expected.Memory)
				r.add(o)
				break
			}
		}
	}
	return nil
}

// machinesOf returns the machines for the approach of o, starting with its own.
func (r *reviewer) machinesOf(o *option) []machine {
	all := r.machines(o.settings)
	if len(all) == 0 { // One of its changes uses more threads than there are cores.
		return []machine{o.machine}
	}
	all[0].nodeType = o.machine.nodeType
	return all
}

// readsDiffer reports whether clients send their reads to other places in a than in b.
func readsDiffer(a, b *scenario.Settings) bool {
	return !slices.EqualFunc(a.Workloads, b.Workloads, func(x, y scenario.Workload) bool {
		return a.ReadFromOf(&x) == b.ReadFromOf(&y) && a.CacheOf(&x).Enabled() == b.CacheOf(&y).Enabled()
	})
}
