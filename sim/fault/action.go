package fault

import (
	"slices"
	"strings"

	"hotslot/sim/gossip"
	"hotslot/sim/operator"
)

// Do identifies an event's action. Its values are the action names used in scenario
// files.
type Do string

// Supported actions. [Actions] returns their definitions.
const (
	DoKill               Do = "kill"
	DoCrashHost          Do = "crash-host"
	DoRestart            Do = "restart"
	DoRollingRestart     Do = "rolling-restart"
	DoFreeze             Do = "freeze"
	DoResume             Do = "resume"
	DoSlowCommand        Do = "slow-command"
	DoFlushAll           Do = "flushall"
	DoStall              Do = "stall"
	DoSlowDisk           Do = "slow-disk"
	DoFork               Do = "fork"
	DoPartition          Do = "partition"
	DoDegradeLink        Do = "degrade-link"
	DoHeal               Do = "heal"
	DoDisconnectReplica  Do = "disconnect-replica"
	DoAddNode            Do = "add-node"
	DoReplicate          Do = "replicate"
	DoMeet               Do = "meet"
	DoForget             Do = "forget"
	DoFailover           Do = "failover"
	DoTakeover           Do = "takeover"
	DoClaimSlots         Do = "claim-slots"
	DoAddSlots           Do = "addslots"
	DoDelSlots           Do = "delslots"
	DoInterruptMigration Do = "interrupt-migration"
	DoCrashClient        Do = "crash-client"
	DoDisable            Do = "disable"
	DoEnable             Do = "enable"
	DoMonitor            Do = "monitor"
	DoPolicy             Do = "maxmemory-policy"

	// Slot migrations. See operator.Method for what each one does.
	DoMoveSlots    = Do(operator.MoveSlots)
	DoReshard      = Do(operator.Reshard)
	DoRebalance    = Do(operator.Rebalance)
	DoDrain        = Do(operator.Drain)
	DoScaleOut     = Do(operator.ScaleOut)
	DoMoveHotSlots = Do(operator.Hottest)
	DoIsolateSlot  = Do(operator.Isolate)
	DoBalanceLoad  = Do(operator.Balance)
	DoClusterFix   = Do(operator.Fix)
)

// An Action defines one value of [Do]. The scenario checks, the reference pages, the diagnosis and the
// comparison of strategies all derive their knowledge of an action from this definition.
type Action struct {
	Do          Do
	Traits      Traits   // must include exactly one of Fault and Operation
	Settings    []string // event settings that the action accepts, apart from the timing settings
	Description string   // one-line summary for the reference
	Example     string   // example of the action's required setting, if it has one

	// Phrase reports that the action has begun, with %s in place of its targets. PluralPhrase replaces it
	// if there are several targets. Both are optional.
	Phrase, PluralPhrase string

	start func(target) // performs the action
	undo  func(target) // reverts it when Event.For has elapsed; nil if there is nothing to revert
}

// Traits is a set of properties of an action.
type Traits uint32

// Properties of actions.
const (
	// Fault marks an action that injects a failure or determines how long one lasts. Faults are the test
	// that the strategies must pass, so strategies with different faults are not comparable.
	Fault Traits = 1 << iota
	// Operation marks an action that an operator chooses to perform. A strategy may add, tune or omit it.
	Operation

	Crashes      // the process exits without a clean shutdown
	ShutsDown    // the process shuts down cleanly and starts again
	Freezes      // the process is paused
	Blocks       // the main thread can be blocked for a long time
	AffectsLinks // the network between Event.Nodes and Event.Others is cut or degraded
	Partitions   // that network is cut
	DeletesKeys  // keys are deleted on purpose, so misses are expected
	Migrates     // the operator's tool migrates slots
	AssignsSlots // a node can receive slots without their keys
	Promotes     // a replica takes over, which pauses or redirects the clients of its primary
	AddsReplicas // the targets can become replicas

	WithoutGossip    // the action also works if the cluster bus is not simulated
	ClusterOnly      // it requires Redis Cluster
	TargetsSentinels // it can target a Sentinel
	TargetsClients   // it can target a client process or a proxy

	controlsProcess // it acts on the process itself, so Schedule.Targets includes Sentinels
)

// Unions of traits, for use with [Do.Has].
const (
	Terminates   = Crashes | ShutsDown     // the process exits
	StopsNodes   = Terminates | Freezes    // the process stops running
	CausesOutage = StopsNodes | Partitions // nodes are taken out of service
)

// Groups of traits shared by several actions.
const (
	processTraits = controlsProcess | TargetsSentinels
	linkTraits    = AffectsLinks | WithoutGossip | TargetsSentinels | TargetsClients
)

// Groups of settings shared by several actions.
const (
	targetKeys    = "node "
	linkKeys      = targetKeys + "from for direction bus_only "
	migrationKeys = " tool batch_size timeout reply_timeout replace parallel pause"
)

// actions defines every action, in the order of the reference page.
var actions = []Action{
	define(DoKill, Fault|Crashes|WithoutGossip|processTraits, targetKeys+"for keep_data planned",
		"kill the process (SIGKILL); with `for`, restart it after that time",
		onProcesses(func(t target) { t.process.Kill(t.now) })).
		undoneBy(restart).
		reportedAs("%s is killed", "%s are killed"),

	define(DoCrashHost, Fault|Crashes|WithoutGossip|processTraits, targetKeys+"for keep_data planned",
		"crash the host, which goes silent without closing its connections; with `for`, "+
			"restart it after that time",
		onProcesses(func(t target) { t.process.CrashHost(t.now) })).
		undoneBy(restart).
		reportedAs("%s is lost", "%s are lost"),

	define(DoRestart, Fault|ShutsDown|processTraits, targetKeys+"keep_data planned",
		"shut down and restart the process; its data is lost unless persistence or `keep_data` is enabled",
		onNodes(target.shutDownAndRestart)).
		reportedAs("%s restarts", "%s restart"),

	define(DoRollingRestart, Operation|ShutsDown, targetKeys+"handover downtime pause keep_data",
		"restart the nodes (by default all) one at a time, replicas first, "+
			"and wait for each to be in sync before the next",
		target.startRollout).
		reportedAs("a rolling restart of %s begins", ""),

	define(DoFreeze, Fault|Freezes|WithoutGossip|processTraits, targetKeys+"for",
		"pause the process (SIGSTOP); with `for`, resume it after that time",
		onProcesses(func(t target) { t.process.Pause(t.now) })).
		undoneBy(resume).
		reportedAs("%s freezes", "%s freeze"),

	define(DoResume, Fault|WithoutGossip|processTraits, targetKeys,
		"resume a paused process (SIGCONT)",
		resume),

	define(DoSlowCommand, Fault|Blocks|WithoutGossip, targetKeys+"block_time",
		"run one slow built-in command, such as KEYS, that takes `block_time`",
		onNodes(func(t target) { t.node.Block(t.now, t.Duration) })).
		requires(`block_time = "3s"`).
		reportedAs("a slow command blocks %s", ""),

	define(DoFlushAll, Fault|Blocks|DeletesKeys, targetKeys+"async",
		"delete all keys of the target primaries and their replicas (FLUSHALL); unless it is `async`, "+
			"it can block each for as long as freeing its keys takes",
		onNodes(func(t target) { t.node.FlushAll(t.now, t.Flush, t.index) })).
		reportedAs("%s is flushed", "%s are flushed"),

	define(DoStall, Fault|Blocks|WithoutGossip, targetKeys+"block_time",
		"block the node's main thread for `block_time`",
		onNodes(func(t target) { t.node.Stall(t.now, t.Duration) })).
		requires(`block_time = "3s"`).
		reportedAs("%s stalls", "%s stall"),

	define(DoSlowDisk, Fault, targetKeys+"for block_time",
		"add `block_time` to every fsync",
		onNodes(func(t target) { t.node.SlowDisk(t.now, t.Duration) })).
		undoneBy(onNodes(func(t target) { t.node.SlowDisk(t.now, -t.Duration) })).
		requires(`block_time = "500ms"`).
		reportedAs("the disk of %s slows down", ""),

	define(DoFork, Fault|Blocks|WithoutGossip, targetKeys+"block_time",
		"fork the process, blocking it for `block_time`",
		onNodes(func(t target) { t.node.Fork(t.now, t.Duration) })).
		requires(`block_time = "200ms"`).
		reportedAs("%s forks", "%s fork"),

	define(DoPartition, Fault|linkTraits|Partitions, linkKeys,
		"cut the network between the target nodes and those in `from` (by default all other nodes, "+
			"but not clients)",
		target.addNetworkFault).
		undoneBy(target.removeNetworkFault).
		reportedAs("%s is cut off", "%s are cut off"),

	define(DoDegradeLink, Fault|linkTraits, linkKeys+"latency loss",
		"add latency and packet loss between the target nodes and those in `from` (by default all other nodes)",
		target.addNetworkFault).
		undoneBy(target.removeNetworkFault).
		reportedAs("the links of %s degrade", ""),

	define(DoHeal, Fault|WithoutGossip, "event",
		"end the partition or link degradation named in `event`",
		target.heal).
		requires(`event = "cut"`),

	define(DoDisconnectReplica, Fault, targetKeys+"for",
		"break a replica's link to its primary and keep it from reconnecting until `for` has elapsed",
		onNodes(func(t target) { t.node.CutReplication(t.now, t.For) })).
		requires(`for = "60s"`).
		reportedAs("%s loses its replication link", "%s lose their replication links"),

	define(DoAddNode, Operation|ClusterOnly|AddsReplicas, targetKeys+"to",
		"add an empty node to the cluster; with `to`, as a replica of that node",
		onNodes(func(t target) { t.s.addNode(t.now, t.id, t.other()) })),

	define(DoReplicate, Operation|ClusterOnly|AddsReplicas, targetKeys+"to",
		"make the target nodes replicas of the node in `to` (CLUSTER REPLICATE)",
		adminCommand(func(t target) { t.node.Admin().Replicate(t.now, t.other()) })).
		requires(`to = "primary 0"`),

	define(DoMeet, Operation|ClusterOnly, targetKeys+"to",
		"give the target nodes the current address of each running node in `to`, by default all (CLUSTER MEET)",
		adminCommand(target.meet)),

	define(DoForget, Operation|ClusterOnly, targetKeys+"to",
		"make the target nodes forget the node in `to` (CLUSTER FORGET); "+
			"gossip from other nodes restores it after a minute",
		adminCommand(target.forget)).
		requires(`to = "replica 0"`),

	define(DoFailover, Operation|Promotes|ClusterOnly|TargetsSentinels, targetKeys+"mode",
		"run CLUSTER FAILOVER with the given `mode`, or SENTINEL FAILOVER if the target is a Sentinel",
		adminCommand(func(t target) { t.node.Admin().Failover(t.now, t.Mode) })).
		reportedAs("a manual failover to %s begins", ""),

	define(DoTakeover, Operation|Promotes|ClusterOnly, targetKeys,
		"run CLUSTER FAILOVER TAKEOVER",
		adminCommand(func(t target) { t.node.Admin().Failover(t.now, gossip.FailoverTakeover) })),

	define(DoClaimSlots, Fault|ClusterOnly|AssignsSlots, targetKeys+"slots epoch",
		"make the node claim `slots` with the configEpoch in `epoch`, without the agreement of other nodes",
		slotCommand(func(t target) { t.node.Admin().Claim(t.now, t.Ranges, t.Epoch) })).
		requires(`slots = "0-5460"`),

	define(DoAddSlots, Operation|ClusterOnly|AssignsSlots, targetKeys+"slots",
		"assign `slots` to the node (CLUSTER ADDSLOTSRANGE)",
		slotCommand(func(t target) { t.node.Admin().AddSlots(t.now, t.Ranges) })).
		requires(`slots = "0-5460"`),

	define(DoDelSlots, Fault|ClusterOnly, targetKeys+"slots",
		"make the node forget who owns `slots` (CLUSTER DELSLOTSRANGE)",
		slotCommand(func(t target) { t.node.Admin().DelSlots(t.now, t.Ranges) })).
		requires(`slots = "0-5460"`),

	define(DoMoveSlots, Operation|Migrates|ClusterOnly, "node slots key"+migrationKeys,
		"migrate `slots`, or the slot that contains `key`, to the target node",
		target.moveSlots),

	define(DoReshard, Operation|Migrates|ClusterOnly, "node from count"+migrationKeys,
		"migrate `count` slots to the target node from those in `from`, "+
			"or from all primaries (redis-cli --cluster reshard)",
		target.moveSlots).
		requires("count = 4096"),

	define(DoRebalance, Operation|Migrates|ClusterOnly, "weights threshold use_empty_primaries planner"+migrationKeys,
		"even out the slots across primaries, as redis-cli --cluster rebalance or another `planner` would",
		target.moveSlots),

	define(DoDrain, Operation|Migrates|ClusterOnly, targetKeys+"to threshold planner"+migrationKeys,
		"migrate all slots from the target nodes to the other primaries, or to the one in `to`",
		target.moveSlots),

	define(DoScaleOut, Operation|Migrates|ClusterOnly,
		targetKeys+"replicas count weights threshold planner"+migrationKeys,
		"add empty primaries, with optional `replicas`, and migrate `count` slots or a fair share to each",
		target.startScaleOut),

	define(DoMoveHotSlots, Operation|Migrates|ClusterOnly, "count by"+migrationKeys,
		"migrate up to `count` of the hottest slots from the busiest node to the least busy one",
		target.moveSlots).
		requires("count = 10"),

	define(DoIsolateSlot, Operation|Migrates|ClusterOnly, "slots key by"+migrationKeys,
		"dedicate a node to one slot, given by `slots` or `key`",
		target.moveSlots),

	define(DoBalanceLoad, Operation|Migrates|ClusterOnly, "by tolerance"+migrationKeys,
		"migrate a few slots to bring every node's load close to the mean",
		target.moveSlots),

	define(DoInterruptMigration, Fault|ClusterOnly, "event",
		"abruptly stop the migration named in `event`, which may leave slots open",
		target.interruptMigration).
		requires(`event = "move"`),

	define(DoCrashClient, Fault|WithoutGossip|TargetsClients, targetKeys,
		"crash and restart client processes, emptying their caches and losing their buffered writes",
		target.crashClients).
		reportedAs("%s restarts", "%s restart"),

	define(DoDisable, Operation|WithoutGossip, "feature",
		"turn off the local cache, request coalescing or the write buffer in all client processes",
		target.switchFeature).
		requires(`feature = "cache"`),

	define(DoEnable, Operation|WithoutGossip, "feature",
		"turn a client feature back on; features start out on, so disable one at 0s to enable it later",
		target.switchFeature).
		requires(`feature = "cache"`),

	define(DoMonitor, Operation|WithoutGossip, targetKeys+"for",
		"attach a MONITOR client to the target nodes",
		onNodes(func(t target) { t.node.AddMonitors(1) })).
		undoneBy(onNodes(func(t target) { t.node.AddMonitors(-1) })).
		reportedAs("MONITOR is attached to %s", ""),

	define(DoPolicy, Operation|WithoutGossip, targetKeys+"policy",
		"change the eviction policy (CONFIG SET maxmemory-policy); "+
			"an LFU policy makes nodes count key accesses",
		onNodes(func(t target) { t.node.DB().SetPolicy(t.Policy) })).
		requires(`policy = "allkeys-lfu"`),

	define(DoClusterFix, Operation|Migrates|ClusterOnly|AssignsSlots, "batch_size timeout reply_timeout",
		"close open slots and assign owners to uncovered slots (redis-cli --cluster fix); as with "+
			"--cluster-fix-with-unreachable-masters, that includes the slots of a primary that is down",
		target.moveSlots),
}

// define returns an action that accepts the given event settings, which are separated by spaces. The start
// function performs the action.
func define(do Do, traits Traits, settings, description string, start func(target)) Action {
	return Action{Do: do, Traits: traits, Settings: strings.Fields(settings), Description: description, start: start}
}

// undoneBy sets the function that reverts the action when Event.For has elapsed.
func (a Action) undoneBy(undo func(target)) Action {
	a.undo = undo
	return a
}

// requires makes a setting mandatory, given an example such as `count = 10`.
func (a Action) requires(example string) Action {
	a.Example = example
	return a
}

// reportedAs sets Phrase and PluralPhrase.
func (a Action) reportedAs(phrase, plural string) Action {
	a.Phrase, a.PluralPhrase = phrase, plural
	return a
}

// Actions returns all actions. The caller must not modify the result.
func Actions() []Action { return actions }

// Action returns the definition of d, or the zero Action if there is none.
func (d Do) Action() Action {
	if i := slices.IndexFunc(actions, func(a Action) bool { return a.Do == d }); i >= 0 {
		return actions[i]
	}
	return Action{}
}

// Has reports whether the action has at least one of the given traits.
func (d Do) Has(traits Traits) bool { return d.Action().Traits&traits != 0 }

// ActionsWith returns the actions that have at least one of the given traits.
func ActionsWith(traits Traits) (all []Do) {
	for _, a := range actions {
		if a.Traits&traits != 0 {
			all = append(all, a.Do)
		}
	}
	return all
}
