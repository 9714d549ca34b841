package review

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/search/capacity"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/slots"
)

// A change is a named part of a patch.
type change struct {
	result.Change
	Set patch.Patch
}

func newChange(name, action string, set patch.Patch) change {
	return change{Change: result.Change{Name: name, Action: action}, Set: set}
}

// patchOf returns the settings of some changes, of which a later one takes precedence.
func patchOf(changes []change) (set patch.Patch) {
	for _, c := range changes {
		set = set.Merge(c.Set)
	}
	return set
}

// An approach is a strategy of the scenario with some changes. The review leaves it as it is, and chooses its servers.
type approach struct {
	strategy string
	changes  []change
	stated   patch.Patch        // what the strategy sets, which nothing may overrule; nil for today's
	set      patch.Patch        // the changes, after the patch that turns off the strategy's own events
	scenario *scenario.Scenario // has only the strategy, with that patch
	settings *scenario.Settings
	layout   []change // what any other design than the written one needs in order to be resized and to fail over

	givesUpGuarantee bool // see [result.GuaranteeFlaw]

	slots  capacity.SlotUse // empty if any number of shards divides them evenly
	shares map[placement]usage
	nodes  map[machine]*node
}

// newApproach returns an approach, or [scenario.Errors] if its changes are invalid.
func (r *reviewer) newApproach(strategy string, changes ...change) (*approach, error) {
	a := &approach{strategy: strategy, changes: changes, shares: map[placement]usage{}, nodes: map[machine]*node{}}
	s, err := r.load(strategy, nil)
	if err != nil {
		return nil, err
	}
	if strategy != r.Strategy {
		a.stated = s.Strategies[0].Changes
	}
	// The review's failures take the place of the events, and need the cluster bus.
	a.set = lab.EventsOff(&s.Strategies[0].Settings)
	if _, isStated := s.Written(strategy, "cluster.gossip"); isStated && !s.Strategies[0].Settings.Cluster.Gossip {
		a.set = a.set.Set("cluster.gossip", true)
	}
	a.set = a.set.Merge(patchOf(changes))
	if a.scenario, err = r.load(strategy, a.set); err != nil {
		return nil, err
	}
	a.settings = &a.scenario.Strategies[0].Settings
	a.layout = neededLayout(a.settings)
	return a, nil
}

// overrules reports whether set would change something that the strategy of a states.
func (a *approach) overrules(set patch.Patch) bool {
	return slices.ContainsFunc(set, func(c patch.Change) bool { return a.stated.Touches(c.Path) })
}

// with returns the approach that has further changes than a.
func (r *reviewer) with(a *approach, changes ...change) (*approach, error) {
	return r.newApproach(a.strategy, slices.Concat(a.changes, changes)...)
}

// load returns the named strategy of the scenario with a patch. The error is [scenario.Errors] if they conflict.
func (r *reviewer) load(strategy string, p patch.Patch) (*scenario.Scenario, error) {
	return r.scenario.Apply(scenario.Variant{Base: strategy, Patch: p})
}

// quorum is the smallest number of primaries, or of zones, among which a majority remains
// when one fails. Only a majority can promote a replica.
const quorum = 3

// neededLayout returns the changes that let s have any number of shards, and fail over when it loses a zone.
func neededLayout(s *scenario.Settings) (all []change) {
	c := &s.Cluster
	add := func(applies bool, name, action string, set patch.Patch) {
		if applies {
			all = append(all, newChange(name, action, set))
		}
	}
	isUneven := len(c.Slots) > 0 && *new(c.Topology()).Table() != *slots.Even(c.Primaries)
	// Keeping a rule would take the same downtime as introducing it.
	losesRule := c.HasPlacementRule() && s.Permission("cluster.balance").Access != catalog.Online
	add(isUneven || losesRule, "equal-slots", "give every shard the same number of hash slots",
		patch.Set("cluster.balance", patch.Default).Set("cluster.isolate", []string{}))
	failover := "add automatic failover with three Sentinels"
	if s.Provider() != "" { // Sentinels stand in for the provider's own mechanism.
		failover = "turn on automatic failover"
	}
	add(c.Kind == scenario.KindStandalone, "sentinel", failover, patch.Set("cluster.kind", scenario.KindSentinel))
	zones := fewestZones(s)
	add(c.Zones < zones, "more-zones", fmt.Sprint("spread the nodes across ", zones, " availability zones"),
		patch.Set("cluster.zones", zones))
	add(len(c.Placement) > 0, "even-zones", "spread the nodes evenly across the zones",
		patch.Set("cluster.placement", patch.Default))
	add(c.Machines%max(zones, c.Zones) != 0, "even-machines", "use the same number of machines in each zone", nil)
	replicas := max(c.Replicas.Max(), fewestReplicas(s))
	add(slices.ContainsFunc(append([]int{c.Replicas.Max()}, c.Replicas...), func(n int) bool { return n != replicas }),
		"more-replicas", "give each primary "+text.Plural(replicas, "replica"), patch.Set("cluster.replicas", replicas))
	return all
}

// fewestZones returns the number of zones with which s can lose one. Without cluster mode, a managed service needs no
// quorum among the nodes.
func fewestZones(s *scenario.Settings) int {
	if s.Provider() != "" && s.Cluster.Kind != scenario.KindCluster {
		return 2
	}
	return quorum
}

// fewestReplicas returns the number of replicas with which s still accepts writes after it has lost a node.
func fewestReplicas(s *scenario.Settings) int {
	needed := s.Node.MinReplicasToWrite
	for _, w := range s.Workloads {
		needed = max(needed, w.WaitReplicas)
	}
	return needed + 1
}

// A family is a design without its number of shards. A field that is zero has the value of the approach.
type family struct {
	*approach
	machine  machine
	replicas int
	threads  int
	balance  string // a value of cluster.balance
	isSingle bool   // it has one shard, which a managed service fails over without a quorum
}

// A design is a cluster that the review can simulate.
type design struct {
	family
	shards      int
	isAsWritten bool // it has the servers of its approach, without the changes to their layout
	hasFix      bool // it has the reviewer's fix, as far as that suits it
}

// own returns the family that differs from a in nothing but its layout.
func (a *approach) own() family {
	return family{approach: a, isSingle: a.settings.Cluster.Primaries == 1 && a.settings.Provider() != ""}
}

func (f family) withSingleShard() family {
	f.isSingle, f.balance = true, ""
	return f
}

func (a *approach) asWritten() design {
	return design{family: a.own(), shards: a.settings.Cluster.Primaries, isAsWritten: true}
}

// design returns the member of f that has the given number of shards, and any fix.
func (r *reviewer) design(f family, shards int) design {
	d := r.withFix(design{family: f, shards: shards})
	d.isAsWritten = f == f.own() && shards == f.settings.Cluster.Primaries && f.layout == nil
	return d
}

// replicaCount returns the replicas of each shard.
func (d design) replicaCount() int {
	written := d.settings.Cluster.Replicas.Max()
	if d.isAsWritten {
		return written
	}
	return cmp.Or(d.replicas, max(written, fewestReplicas(d.settings)))
}

// threadCount returns the I/O threads of each node.
func (d design) threadCount() int { return cmp.Or(d.threads, d.settings.Node.IOThreads) }

// zones returns the number of zones of d.
func (d design) zones() int {
	if d.isAsWritten {
		return max(1, d.settings.Cluster.Zones)
	}
	return max(fewestZones(d.settings), d.settings.Cluster.Zones)
}

// machines returns the number of machines of d. If its nodes share them, each has as many nodes as in the approach.
func (d design) machines() int {
	c := &d.settings.Cluster
	nodes := d.shards * (1 + d.replicaCount())
	switch {
	case d.isAsWritten:
		return min(cmp.Or(c.Machines, nodes), new(c.Topology()).InitialNodes())
	case c.Machines == 0:
		return nodes
	}
	perZone := math.Ceil(float64(nodes*c.Machines) / float64(c.MaxNodes()*d.zones()))
	return min(nodes, int(perZone)*d.zones())
}

// layoutChanges returns the changes to the layout of its approach that d has.
func (d design) layoutChanges() []change {
	return slices.DeleteFunc(slices.Clone(d.layout), func(c change) bool {
		return d.isAsWritten || d.replicas > 0 && c.Set.Touches("cluster.replicas")
	})
}

// changesOf returns the named changes from the strategy of d to d.
func (r *reviewer) changesOf(d design) []change {
	all := slices.Concat(d.changes, []change{{Set: r.fixOf(d)}}, d.layoutChanges())
	if d.balance != "" {
		all = append(all, newChange("balance", "balance the hash slots by "+d.balance,
			patch.Set("cluster.balance", d.balance)))
	}
	return all
}

// patch returns all settings that turn the strategy of d into d under the given demand, apart from its load.
func (r *reviewer) patch(d design, demand result.Demand) patch.Patch {
	set := d.set.Merge(d.scaled(demand)).Merge(patchOf(r.changesOf(d)))
	if d.isAsWritten {
		return set
	}
	c := &d.settings.Cluster
	add := func(applies bool, path patch.Path, value any) {
		if applies {
			set = set.Set(path, value)
		}
	}
	add(true, capacity.Primaries, d.shards)
	add(len(c.Slots) > 0, "cluster.slots", []string{})
	add(d.replicas > 0 || len(c.Replicas) > 1, "cluster.replicas", d.replicaCount())
	add(c.Machines > 0, "cluster.machines", d.machines())
	add(d.threads > 0, "node.io_threads", d.threads)
	return set.Merge(d.machine.overrides(d.scenario))
}

// shardCounts returns the numbers of shards that f may have, up to the given one. It leaves out those with which one
// zone would hold half of the primaries, as four do in three zones, because the others could not elect new ones.
func (f family) shardCounts(most int) []int {
	c := &f.settings.Cluster
	switch {
	case c.Kind == scenario.KindClientSharded: // It cannot fail over.
		return nil
	case f.isSingle || c.Kind != scenario.KindCluster:
		return []int{1}
	}
	zones := max(quorum, c.Zones)
	return slices.DeleteFunc(capacity.Between(quorum, most), func(n int) bool { return 2*((n+zones-1)/zones) >= n })
}

// families returns the families of a that have the given numbers of replicas, of which 0 stands for its own. It leaves
// out those whose slots cannot be placed with the given access. The first family differs least from a.
func (r *reviewer) families(a *approach, access catalog.Access, replicas ...int) (all []family) {
	s := a.settings
	balances := []string{""}
	if s.Cluster.HasSlots() && !s.Cluster.HasPlacementRule() &&
		!s.PermissionFor(patch.Set("cluster.balance", scenario.BalanceLoad)).Access.IsStricterThan(access) {
		balances = append(balances, scenario.BalanceLoad, scenario.BalanceMemory)
	}
	threads := []int{0}
	if s.Allows(patch.Set("node.io_threads", 2)) && s.Node.IOThreads == 1 && s.Cluster.Behavior().IOThreads {
		threads = append(threads, 2, 4)
	}
	for _, m := range r.machines(a) {
		for _, n := range threads {
			if node := r.node(a, m); node == nil || n > 0 && node.cores < coresFor(s, n) {
				continue
			}
			for _, count := range replicas {
				f := family{approach: a, machine: m, replicas: count, threads: n}
				if a.own().isSingle {
					all = append(all, f.withSingleShard())
				}
				for _, f.balance = range balances {
					if s.Cluster.HasSlots() || !a.own().isSingle {
						all = append(all, f)
					}
				}
			}
		}
	}
	return all
}

// keptReplicas returns the numbers of replicas to consider if a gives none up. More are of use only if they serve
// reads.
func (a *approach) keptReplicas() []int {
	counts := []int{0}
	if a.settings.ReadsFromReplicas() {
		own := design{family: a.own()}
		for n := own.replicaCount() + 1; n <= max(own.replicaCount()+1, own.zones()-1); n++ {
			counts = append(counts, n)
		}
	}
	return counts
}

// fewerReplicas returns the fewest replicas that a failover needs, or nothing if a has no more than that.
func (a *approach) fewerReplicas() []int {
	if fewest := fewestReplicas(a.settings); fewest < a.settings.Cluster.Replicas.Max() {
		return []int{fewest}
	}
	return nil
}

// asCluster returns a in cluster mode, or nil if it is in that mode already or cannot be.
func (r *reviewer) asCluster(a *approach) *approach {
	s := a.settings
	set := patch.Set("cluster.kind", scenario.KindCluster).Set(capacity.Primaries, max(quorum, s.Cluster.Primaries))
	if s.Cluster.Kind == scenario.KindCluster || !s.Allows(set[:1]) {
		return nil
	}
	move := newChange("cluster-mode", "move to cluster mode", set)
	move.Caveats = result.Caveats{{Kind: result.Conditional, Text: "the keys of a command must share a hash slot"}}
	changes := []change{move}
	timeout, path := s.FailureTimeout()
	if _, isStated := a.scenario.Written(a.strategy, path); path != "" && isStated {
		changes = append(changes, change{Set: patch.Set("cluster.node_timeout", timeout)})
	}
	cluster, err := r.with(a, changes...)
	if err != nil {
		return nil
	}
	// The clients are set up anew, and so get the periodic refresh without which some never follow a failover.
	const refresh patch.Path = "client.refresh_interval"
	if option, _ := cluster.settings.LibraryOption(refresh); option == "" || cluster.settings.NeedsOwnCode(refresh) {
		return cluster
	}
	refreshed, _ := r.with(cluster, change{Set: patch.Set(refresh, 5*time.Second)})
	return cmp.Or(refreshed, cluster)
}
