package diagnosis

import (
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
)

var hotKeyMetrics = []metric.ID{metric.KeyShareMax}

var hotSlotMetrics = []metric.ID{metric.SlotShareMax, metric.SlotCPUShareMax}

var balanceMetrics = []metric.ID{metric.NodeShareMax, metric.NodeMaxOverMean}

const singleThreaded = "A primary executes one command at a time"

// slowNodeSymptoms are the effects of a node that answers too slowly.
var slowNodeSymptoms = []result.Rule{
	rule.RetryStorm,
	rule.QueueBacklog,
	rule.ClientBacklog,
	rule.FalseFailover,
	rule.LostMessages,
}

// threadRule completes a rule about what keeps a main thread busy.
func threadRule(r Rule) Rule {
	r.Area = result.MainThread
	r.Explains = slices.Concat(r.Explains, slowNodeSymptoms)
	return r
}

// Rules about where the application's commands go.
var (
	_ = define(threadRule(Rule{
		Name:     rule.HotKey,
		Title:    "a hot key",
		Explains: []result.Rule{rule.Burst, rule.CPUThrottling},
		Metrics:  slices.Concat(hotKeyMetrics, balanceMetrics),
		Doc: "a few keys take much of a busy node's time or, on any node, " +
			"one key receives more than 20% of the commands",
		Principle: "Each key belongs to one hash slot, and each slot is served by one primary. " +
			singleThreaded + ", so adding servers does not help a single hot key.",
	}), detectHotKeys)

	_ = define(threadRule(Rule{
		Name:     rule.HotSlot,
		Title:    "a hot slot",
		Explains: []result.Rule{rule.Burst, rule.CPUThrottling},
		Metrics:  slices.Concat(hotSlotMetrics, balanceMetrics),
		Doc: "the keys of a few slots take much of a busy node's time, or one slot receives more than 20% of " +
			"the commands on an unusually busy primary",
		Principle: "All keys in a hash slot are served by the same primary. " +
			singleThreaded + ", so adding servers does not help a single hot slot.",
	}), detectHotSlots)

	_ = define(threadRule(Rule{
		Name:    rule.UnevenSlots,
		Title:   "unevenly divided slots",
		Metrics: append([]metric.ID{metric.NodeSlots, metric.NodeSlotsMax, metric.NodeSlotsMin}, balanceMetrics...),
		Doc:     "a busy primary owns more than its share of the slots",
		Principle: "A primary serves the keys of the slots that it owns. " +
			"A new primary owns none until slots are moved to it.",
	}),
		detectUnevenSlots)

	_ = define(threadRule(Rule{Name: rule.Load, Title: "too much load", Fallback: true,
		Doc:       "ordinary commands keep the primaries about equally busy",
		Principle: singleThreaded + ", which limits how many commands it can serve."}), detectLoad)

	_ = define(threadRule(Rule{
		Name:     rule.Imbalance,
		Title:    "uneven load",
		Fallback: true,
		Metrics:  balanceMetrics,
		Doc:      "one node is much busier than its peers, but no key, slot or command stands out",
	}), detectImbalance)
)

// A spot is a slot, or without slots a key, that takes a large part of a thread's time.
type spot struct {
	match func(*work) bool // the spot's work
	first *work
	isKey bool // one key takes most of the time, and match covers only that key
}

// spots returns the hot spots of t, or nil if they are too small to explain why it is busy. On a node
// that is busier than its peers, a notable share is enough. If all peers are as busy, one spot must
// dominate, since a few keys per node can also be an even load.
func (t *thread) spots() (all []spot) {
	const least, minSamples = 0.025, 5 // the smallest spot that can be told from the background
	if !t.isLoaded() && !t.missesBalance() {
		return nil
	}
	place := func(w *work) (int, bool) {
		ok := w.HasKey() && !(t.episodic && (t.isSlow(w) || isBig(w))) // a few long calls do not make a key hot
		if t.s.Slotless {
			return int(w.Key), ok
		}
		return int(w.Slot), ok
	}
	top, _ := leaders(groupBy(t.inside, workTime, place))
	var sum, largest float64
	for _, g := range top {
		if g.amount < least*total(t.inside, anyWork, workTime) {
			break
		}
		s := spot{first: g.first, match: func(w *work) bool { id, ok := place(w); return ok && id == g.id }}
		samples := matching(t.inside, s.match)
		if t.periods != nil && len(samples) < minSamples {
			continue
		}
		if keys := groupBy(samples, workTime, byKey); len(keys) > 0 && keys[0].amount > oneKey*g.amount {
			s = spot{first: keys[0].first, isKey: true, match: func(w *work) bool {
				k, ok := byKey(w)
				return ok && k == keys[0].id
			}}
		}
		weight := t.weigh(s.match)
		all = append(all, s)
		sum += weight
		largest = max(largest, weight)
	}
	needed := notable
	if t.episodic || t.atQuota || t.isBalanced() {
		needed = dominant
	}
	even := !t.episodic && len(t.equals()) == len(t.peers())
	if sum < needed || even && largest < dominant {
		return nil
	}
	return all
}

// blameSpots reports the hot spots of t that are single keys, or those that are not. The describe
// function names them.
func (t *thread) blameSpots(keys bool, describe func([]spot) ([]result.Ref, phrase)) {
	t = t.unthrottled()
	all := slices.DeleteFunc(t.spots(), func(s spot) bool { return s.isKey != keys })
	if len(all) == 0 {
		return
	}
	match := func(w *work) bool { return slices.ContainsFunc(all, func(s spot) bool { return s.match(w) }) }
	subjects, culprit := describe(all)
	for _, s := range all {
		if !t.s.Slotless {
			subjects = union(subjects, refs(slotRef(s.first.Slot)))
		}
	}
	t.blame(t.weigh(match), match, append(subjects, t.senders(matching(t.inside, match), workTime)...), culprit).
		coldCache(t.pass).
		setting(t.atQuota, "node.cpu_limit", "each node may use %s (node.cpu_limit)",
			count("limit", t.cl.Config.Node.CPULimit, "core"))
}

func detectHotKeys(p *pass) {
	eachThread(func(t *thread) {
		t.blameSpots(true, func(all []spot) (keys []result.Ref, _ phrase) {
			for _, s := range all {
				keys = append(keys, t.keyRef(s.first.Key))
			}
			switch {
			case len(all) > 1:
				return keys, say("the traffic for the hot keys %s", list(keys, "key"))
			case t.s.Slotless:
				return keys, say("the hot key %s", keys[0].Name)
			}
			return keys, say("the hot key %s (slot %s)", keys[0].Name, all[0].first.Slot)
		})
	})(p)
	const minCommands = 1000
	for i, n := range p.s.Nodes {
		if n.KeyShare > notable && n.KeyShare*n.Commands*p.measured().Seconds() >= minCommands {
			p.suspect(refs(result.Ref{Kind: result.KeyRef, Name: n.HottestKey}, p.nodeRef(i)), hotKeyMetrics,
				"key %s receives %s of the commands on %s",
				n.HottestKey, percent("command_share", n.KeyShare), p.name(i))
		}
	}
	p.reportMeasured("one key receives too many of the commands", hotKeyMetrics...)
}

func detectHotSlots(p *pass) {
	if p.s.Slotless {
		return
	}
	eachThread(func(t *thread) {
		t.blameSpots(false, func(all []spot) (tags []result.Ref, _ phrase) {
			var names []result.Ref
			for _, s := range all {
				name := slotRef(s.first.Slot)
				if tag, ok := slots.Tag(t.keyRef(s.first.Key).Name); ok {
					tags = append(tags, result.Ref{Kind: result.TagRef, Name: tag})
					name.Name = "the hash tag {" + tag + "} (" + name.Name + ")"
				}
				names = append(names, name)
			}
			return tags, say("the traffic for %s", list(names, "slot"))
		})
	})(p)
	for _, i := range p.busyPrimaries() {
		if slot, share := p.HottestSlot(i); share > notable {
			p.suspect(refs(slotRef(slot), p.nodeRef(i)), hotSlotMetrics,
				"slot %s receives %s of the commands in the shard of %s",
				slot, percent("command_share", share), p.name(i))
		}
	}
	p.reportMeasured("one slot has too much of the load", hotSlotMetrics...)
}

// suspect reports that the run matches a rule of thumb, unless the running rule already names the
// first subject. The finding explains missed SLOs only if one of them is on the given metrics.
func (p *pass) suspect(subjects []result.Ref, metrics []metric.ID, format string, args ...any) *finding {
	for _, f := range p.found {
		if f.rule == p.rule && slices.Contains(f.Subjects, subjects[0]) {
			f.Severity = max(f.Severity, result.Suspicious)
			return f
		}
	}
	f := p.report(result.Suspicious, subjects, format, args...)
	if len(p.missedOn(metrics...)) > 0 {
		f.Weight = slight
	}
	return f
}

// peers returns the running nodes with the same role as the thread's node, including that node.
// Primaries count even if they own no slots.
func (t *thread) peers() (all []int) {
	for i, n := range t.s.Nodes {
		if i == t.node || n.Role == t.s.Nodes[t.node].Role && t.cl.Nodes[i].Up() {
			all = append(all, i)
		}
	}
	return all
}

// utilizationOf returns the utilization of node i during the thread's longest busy period, or during the
// whole run or window if the profile covers that.
func (t *thread) utilizationOf(i int) float64 {
	if t.periods == nil {
		return t.Utilization(i)
	}
	period, width := t.longestPeriod(), t.cl.Span.Bucket
	series := t.s.Nodes[i].CPU
	first := min(int(period.From.Sub(0)/width), len(series)-1)
	series = series[first:max(first+1, min(len(series), int(period.To.Sub(0)/width)))]
	sum := 0.0
	for _, u := range series {
		sum += u
	}
	return sum / float64(len(series))
}

// equals returns the peers that are about as busy as the thread's node, including that node. A busy
// node reads more commands at once, which makes each cheaper, so utilization alone understates a
// difference in load.
func (t *thread) equals() []int {
	const tolerance = 0.15
	// The commands are those of the whole run, and say little about a part of it.
	isPartial := t.Window != nil && t.periods == nil || t.inheritedReads() != nil
	return slices.DeleteFunc(t.peers(), func(i int) bool {
		use := t.utilizationOf(i)
		own := t.utilizationOf(t.node)
		commands := t.s.Nodes[i].Commands / t.s.Nodes[t.node].Commands
		hasLessLoad := (isPartial || commands < 1-slight) && (use < (1-tolerance)*own || commands < 1-notable)
		// A saturated peer is as busy as it can be, however few commands it gets through.
		return use < saturated && hasLessLoad || use < loaded*own
	})
}

// missesBalance reports whether the run misses an SLO on balance, and the thread has more than its share of commands.
func (t *thread) missesBalance() bool {
	return len(t.missedOn(balanceMetrics...)) > 0 && t.overMean() > 1+slight
}

// isBalanced reports whether most peers are as busy as the thread's node.
func (t *thread) isBalanced() bool { return 2*len(t.equals()) > len(t.peers()) }

// isSkewed reports whether the thread's node is a primary that is loaded throughout, and over twice as busy as the
// others. It then limits the cluster's throughput, however many nodes there are.
func (t *thread) isSkewed() bool {
	isPrimary := t.s.Nodes[t.node].Role == "primary"
	return isPrimary && t.periods == nil && t.busy >= loaded && len(t.peers()) > 1 && t.othersBusy() < t.busy/2
}

// othersBusy returns the mean utilization of the other nodes among the thread's peers.
func (t *thread) othersBusy() float64 {
	peers, sum := t.peers(), 0.0
	for _, i := range peers {
		if i != t.node {
			sum += t.Utilization(i)
		}
	}
	return fraction(sum, float64(len(peers)-1))
}

// overMean returns the thread's commands as a multiple of the mean over its peers.
func (t *thread) overMean() float64 {
	peers, sum := t.peers(), 0.0
	for _, i := range peers {
		sum += t.s.Nodes[i].Commands
	}
	return float64(len(peers)) * fraction(t.s.Nodes[t.node].Commands, sum)
}

// everyThread returns the sum of all threads' shares of the delay, for a finding about the whole cluster.
func (p *pass) everyThread() (share float64) {
	for _, t := range p.threads {
		share += t.share
	}
	return share
}

func detectUnevenSlots(p *pass) {
	t := p.threads[0]
	if p.s.Slotless || t.episodic || !t.isLoaded() && !p.wanted() {
		return
	}
	var primaries int
	var empty []result.Ref
	for i, n := range p.s.Nodes {
		if n.Role == "primary" && p.cl.Nodes[i].Up() {
			primaries++
			if p.SlotsOwned(i) == 0 {
				empty = append(empty, p.nodeRef(i))
			}
		}
	}
	primary := p.primaryOf(t.node)
	share := p.SlotsOwned(primary) / slots.Count
	excess := float64(share*float64(primaries)) - 1
	// The commands must follow the slots, as far as the node can execute them.
	if excess < slight || t.busy < saturated && t.overMean() < 1+float64(excess/2) {
		return
	}
	// A hot spot stays on one node however the slots are divided, so only the rest of the work counts.
	spots := t.spots()
	spread := 1 -
		t.part(func(w *work) bool { return slices.ContainsFunc(spots, func(s spot) bool { return s.match(w) }) })
	if spread < significant {
		return
	}
	weight := float64(spread * excess / (1 + excess)) // the share of the work that even slots would take away
	f := t.conclude(weight, nil, "")
	f.add(len(empty) > 0, "%s of the %s primaries %s no slots (%s), so ",
		len(empty), primaries, either(len(empty) == 1, "owns", "own"), list(empty, "primary")).
		add(true, "%s owns %s of the slots instead of %s, and ",
			p.name(primary), percent("slot_share", share), percent("even_share", 1/float64(primaries))).
		add(primary != t.node, "%s ", p.name(t.node)).add(true, "is %s", t.state())
	f.Subjects, f.delay = append(f.Subjects, empty...), float64(max(weight, notable)*p.everyThread())
	f.reach, f.relief = nil, float64(t.relief(max(weight, notable))*p.everyThread())
	t.claimed = max(t.claimed, significant) // The fallback rules would report the same load again.
}

// unexplained returns the thread that matters most if commands load it and no rule has said why.
func (p *pass) unexplained() (*thread, bool) {
	t := p.threads[0]
	return t, t.claimed < slight && (t.isLoaded() || p.wanted()) && t.part((*work).IsRequest) >= significant
}

func detectLoad(p *pass) {
	t, ok := p.unexplained()
	if !ok || !t.isBalanced() {
		return
	}
	role := p.s.Term(p.s.Nodes[t.node].Role)
	equals := t.equals()
	peers := t.peers()
	least := 1.0
	for _, i := range equals {
		least = min(least, t.utilizationOf(i))
	}
	f := t.conclude(1, nil, "ordinary traffic keeps ")
	least = min(0.99, math.Floor(100*least)/100) // The message says "or more", so it must not be rounded up.
	switch busy := say("at %s CPU or more%s", percent(result.Utilization, least), t.whenLongest()); {
	case len(peers) == 1, t.ioBound:
		f.add(true, "%s %s", t.label(), t.state())
	case len(equals) == len(peers):
		f.add(true, "all %s %s", count("nodes", len(peers), role), busy)
	default:
		f.add(true, "%s of the %s %s", len(equals), count("nodes", len(peers), role), busy)
	}
	if inherited := t.inheritedReads(); inherited != nil {
		f.add(true, ", and %s %s", either(len(peers) == 1, "it", t.label()), inherited)
	}
	f.delay, f.reach = p.everyThread(), nil
	f.Subjects = append(f.Subjects, p.senders(t.inside, workTime)...)

	c, writes := &p.cl.Config.Client, func(w *work) bool { return w.IsRequest() && w.Command.Writes() }
	reads := 1 - fraction(total(t.inside, writes, workCount), total(t.inside, (*work).IsRequest, workCount))
	sockets := t.profile().Sockets
	_, onReplicas := p.findReadFrom(p.cl.Config.Workloads, client.ReadFrom.UsesReplicas)
	f.setting(len(p.s.Nodes) > len(peers) && onReplicas == "" && reads > 1-significant,
		"client.read_from",
		"%s of the commands are reads, but the replicas serve none of them (client.read_from)",
		percent("reads", reads)).
		setting(sockets > dominant && !c.Pipelined && p.s.Cost.CommandsPerOp < 2, "client.pipelined",
			"%s of the busy time goes to socket I/O, and the clients do not share connections (client.pipelined)",
			percent("sockets", sockets)).
		readsOnReplicas(t)
}

// whenLongest says when the thread's longest busy period is, unless the profile covers the whole run.
func (t *thread) whenLongest() phrase {
	if t.periods == nil {
		return nil
	}
	one := *t
	one.periods = []serverstats.BusyPeriod{t.longestPeriod()}
	return during(one.period())
}

func detectImbalance(p *pass) {
	t, ok := p.unexplained()
	if !ok || t.isBalanced() {
		return
	}
	senders := p.senders(t.inside, workTime)
	f := t.conclude(1, nil, "%s is %s", t.label(), t.state())
	if inherited := t.inheritedReads(); inherited != nil {
		f.add(true, ", because it %s", inherited)
	} else {
		over := t.overMean()
		f.add(over > 1+slight, " and executes %s the mean number of commands", times("over_mean", over)).
			add(len(senders) > 0, ", mostly for %s", list(senders, "workload")).
			add(true, ", but no key, slot or command stands out")
	}
	f.readsOnReplicas(t)
	f.Subjects, f.delay = append(f.Subjects, senders...), p.everyThread()
	f.reach = nil
}

// inheritedReads returns a predicate such as "also serves reads that primary 0 used to serve". It returns nil unless
// the thread's shard reads from replicas, and has lost one of its readers by the profiled time.
func (t *thread) inheritedReads() phrase {
	at := t.end() - 1
	if len(t.periods) > 0 { // The backlog may outlast the node's absence.
		period := t.longestPeriod()
		at = period.From.Add(period.Length() / 2)
	}
	shard, _ := t.cl.Shape.ShardOf(t.node)
	var lost []result.Ref
	var hasLostNode bool
	var onReplicas uint64
	for i := range t.cl.Nodes {
		if own, _ := t.cl.Shape.ShardOf(i); own != shard {
			continue
		}
		onReplicas += t.usage(i).ReplicaCommands
		isAbsent, cpu := t.IsAbsent(i, at), t.s.Nodes[i].CPU
		hasLostNode = hasLostNode || t.HasBeenAbsent(i, at)
		// After a failover, clients may also stop reading from a node that is still running.
		isShunned := t.utilizationOf(i) < cpu[min(t.s.Series.FirstMeasured, len(cpu)-1)]/2
		if i != t.node && slices.Max(t.usage(i).Lookups[:]) > 0 && (isAbsent || isShunned) {
			lost = append(lost, t.nodeRef(i))
		}
	}
	if !hasLostNode || lost == nil || onReplicas == 0 {
		return nil
	}
	return say("also serves reads that %s used to serve", list(lost, "node"))
}

// readsOnReplicas names the read policy if it sends the load to a replica.
func (f *finding) readsOnReplicas(t *thread) *finding {
	from, path := t.findReadFrom(t.workloadsOf(f), func(r client.ReadFrom) bool {
		return r.UsesReplicas() && r != client.FromAny
	})
	return f.setting(path != "" && t.s.Nodes[t.node].Role == "replica", path,
		`with %s "%s", reads are not spread over all nodes of a shard`, path, from)
}

// coldCache names the setting that makes every process fetch a popular key many times at once.
func (f *finding) coldCache(p *pass) *finding {
	path := p.findCache(p.workloadsOf(f), func(c *cache.Config) bool { return !c.Coalesces() })
	return f.setting(path != "" && len(f.Refs(result.KeyRef)) > 0, path.Join("coalesce"),
		"while a local cache is cold, every concurrent miss in the %s processes fetches the key again "+
			"(%s.coalesce is off)", p.cl.Config.Client.Processes, path)
}

// Rules of thumb by which operators spot a hot node.
var (
	_ = define(Rule{Name: rule.HotNode, Title: "a hot node", Area: result.MainThread,
		Doc: "a primary executes more than three times as many commands as the average primary"}, func(p *pass) {
		for _, b := range p.ComparePrimaries() {
			if isHotNode(b) {
				p.report(result.Suspicious, refs(p.nodeRef(b.Node)),
					"%s executes %s as many commands as the average %s",
					p.name(b.Node), times("over_mean", b.CommandsOverMean), p.s.Term("primary"))
			}
		}
	})

	_ = define(Rule{Name: rule.CPUImbalance, Title: "uneven CPU use", Area: result.MainThread,
		Doc: "a primary is above 80% CPU while the others average less than half of its utilization"}, func(p *pass) {
		for _, b := range p.ComparePrimaries() {
			if hasCPUImbalance(b) {
				p.report(result.Suspicious, refs(p.nodeRef(b.Node)), "%s is at %s CPU while the others average %s",
					p.name(b.Node), percent(result.Utilization, b.Utilization), percent("others", b.Others))
			}
		}
	})
)

func isHotNode(b collect.Balance) bool { return b.CommandsOverMean > 3 }

func hasCPUImbalance(b collect.Balance) bool {
	return b.Utilization > 0.8 && b.Others < b.Utilization/2
}

// busyPrimaries returns the primaries that match either rule of thumb.
func (p *pass) busyPrimaries() (nodes []int) {
	for _, b := range p.ComparePrimaries() {
		if isHotNode(b) || hasCPUImbalance(b) {
			nodes = append(nodes, b.Node)
		}
	}
	return nodes
}
