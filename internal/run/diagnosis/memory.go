package diagnosis

import (
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/checker"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

var memoryMetrics = metric.About(metric.AboutMemory)

var outputBufferMetrics = []metric.ID{
	metric.OutputBuffersMax, metric.OutputBuffersGrowing, metric.OutputBuffersDisconnected,
}

// Rules about memory.
var (
	_ = define(Rule{
		Name:     rule.OutOfMemory,
		Title:    "maxmemory",
		Area:     result.NodeMemory,
		Failures: []checker.Cause{checker.OutOfMemory},
		Metrics:  memoryMetrics,
		Explains: []result.Rule{rule.GrowingCollection},
		Doc:      "a node is at maxmemory and rejects writes, or its data will reach that limit",
	}, detectOutOfMemory)

	_ = define(Rule{
		Name:    rule.CopyOnWrite,
		Title:   "container memory",
		Area:    result.NodeMemory,
		Metrics: append(metric.About(metric.AboutContainer), metric.MemoryCOWMax),
		Doc:     "a node's data, other resident memory and copy-on-write pages use too much of its container's memory",
	}, detectCopyOnWrite)

	_ = define(Rule{
		Name:      rule.Eviction,
		Title:     "eviction",
		Area:      result.NodeMemory,
		Metrics:   []metric.ID{metric.EvictedKeys},
		Indicator: metric.EvictedKeys,
		Doc:       "a node evicts keys to stay below maxmemory",
	}, detectEviction)

	_ = define(Rule{
		Name:      rule.EvictedData,
		Title:     "evicted data",
		Area:      result.NodeMemory,
		Metrics:   []metric.ID{metric.ListEvicted, metric.EvictedNeeded},
		Explains:  []result.Rule{rule.Eviction},
		Indicator: metric.EvictedKeys,
		Doc:       "a node evicts lists, or keys whose purpose requires that they are kept",
	}, detectEvictedData)

	_ = define(Rule{
		Name:    rule.GrowingCollection,
		Title:   "a growing collection",
		Area:    result.NodeMemory,
		Metrics: []metric.ID{metric.ListLengthMax},
		Doc:     "lists or other collections keep growing until the end of the run",
	}, detectGrowingCollection)

	_ = define(Rule{
		Name:    rule.MissingTTL,
		Title:   "keys without a TTL",
		Area:    result.NodeMemory,
		Metrics: []metric.ID{metric.KeysWithoutExpiry},
		Doc:     "more keys are left without a TTL than an SLO allows",
	}, func(p *pass) { p.reportMeasured("keys are left without a TTL", p.rule.Metrics...) })

	_ = define(Rule{
		Name:      rule.SlowReader,
		Title:     "full output buffers",
		Area:      result.NodeMemory,
		Failures:  []checker.Cause{checker.OutputLimit},
		Metrics:   outputBufferMetrics,
		Explains:  []result.Rule{rule.Eviction, rule.EvictedData, rule.OutOfMemory},
		Indicator: metric.OutputBuffersMax,
		Doc:       "replies accumulate in a node's output buffers, or exceed their limit",
	}, detectSlowReader)

	_ = define(Rule{
		Name:      rule.SlowSubscriber,
		Title:     "slow subscribers",
		Area:      result.NodeMemory,
		Metrics:   slices.Concat(metric.About(metric.AboutPubSub), outputBufferMetrics),
		Explains:  []result.Rule{rule.Eviction, rule.EvictedData, rule.OutOfMemory, rule.LostMessages},
		Indicator: metric.OutputBuffersMax,
		Doc:       "published messages accumulate in a node's output buffers, or exceed their limit",
	}, detectSlowSubscriber)

	_ = define(Rule{
		Name:      rule.LostMessages,
		Title:     "lost messages",
		Area:      result.Clients,
		Metrics:   []metric.ID{metric.PubSubLost, metric.PubSubLossRate},
		Indicator: metric.PubSubLossRate,
		Doc:       "published messages never reach some of their subscribers",
	}, func(p *pass) {
		if share := p.s.MessageLossRate(); share > 0 {
			f := p.report(result.Minor, nil,
				"subscribers miss %s (%s) while they are disconnected or their node is cut off",
				count("lost", p.s.PubSub.Lost, "message"), percent(result.Share, share))
			f.Weight = share
			if share > maxErrorRate {
				f.Severity = result.Failing
			}
		}
	})
)

func (p *pass) usage(i int) *serverstats.Usage { return p.cl.Nodes[i].Usage() }

// ofMaxmemory relates an amount of memory to maxmemory.
func ofMaxmemory(name string, share float64) phrase {
	if share > 1 {
		return say("%s maxmemory", times(name, share))
	}
	return say("%s of maxmemory", percent(name, share))
}

// describeData adds what fills the memory of node i to f, and the limit.
func (f *finding) describeData(p *pass, i int) *finding {
	top := p.largestConsumer(p.HeldData(i))
	if top.subject.Kind == result.TagRef && top.share >= significant && p.cl.Shape.Primaries > 1 {
		f.Subjects = slices.Insert(f.Subjects, 0, p.workloadRef(p.WorkloadOf(top.key)), top.subject)
		f.Draft = say("the hash tag {%s} puts %s on %s, about %s of its data; %s", top.subject.Name,
			count("keys", top.keys, "key"), p.name(i), percent(result.Share, top.share), phrase(f.Draft))
	} else if d := p.LargestDataSet(); d.Projected >= dominant {
		w := p.workloadRef(d.Workload)
		f.Subjects = slices.Insert(f.Subjects, 0, w)
		f.add(len(p.Workloads()) > 1, "; workload %s holds about %s of the data, at %s per key",
			w.Name, percent(result.Share, d.Share), size("bytes", d.MeanBytes)).
			add(len(p.Workloads()) > 1 && d.Share < dominant, ", and adds new keys")
	}
	next := 0.0
	for j, n := range p.s.Nodes {
		if j != i && n.Role == "primary" {
			next = max(next, n.Memory)
		}
	}
	n := &p.cl.Config.Node
	return f.add(next > 0 && p.s.Nodes[i].Memory > 2*next, "; no other primary holds more than %s", size("next", next)).
		setting(true, "node.maxmemory", "the memory limit (maxmemory) is %s, and maxmemory-policy is %s",
			size("limit", float64(n.Maxmemory)), n.MaxmemoryPolicy).
		setting(p.cl.Config.InContainer, "node.memory_limit", "the container has %s (node.memory_limit)",
			size("container", float64(p.cl.Config.MemoryLimit)))
}

func detectOutOfMemory(p *pass) {
	i, rejected, _ := p.highest(func(i int) float64 { return float64(p.usage(i).OutOfMemory) })
	if rejected > 0 {
		f := p.failures().report(refs(p.nodeRef(i)), "%s reaches maxmemory and rejects %s with OOM%s",
			p.name(i), count("rejected", rejected, "write"),
			others(p.countNodes(func(u *serverstats.Usage) bool { return u.OutOfMemory > 0 })-1))
		p.describeGrowth(f, i)
		f.describeData(p, i).Severity = max(f.Severity, result.Degraded)
	} else if n := p.s.FirstToFill(); n != nil && p.s.Cost.Evicted == 0 && n.MemoryFullS < metric.Horizon.Seconds() {
		i = slices.IndexFunc(p.s.Nodes, func(o result.Node) bool { return o.ID == n.ID })
		f := p.report(result.Minor, refs(p.nodeRef(i)),
			"the data on %s keeps growing, and reaches maxmemory after %s", p.name(i), roughly(n.MemoryFullS))
		if key, elements, grows := p.GrowingCollection(); grows {
			f.add(true, "; the longest growing collection, %s, ends the run with %s",
				p.keyRef(key).Name, count("elements", elements, "element"))
			f.Subjects = append(f.Subjects, p.keyRef(key))
		}
		f.describeData(p, i)
	} else if needed := p.s.Cost.MemoryNeeded; needed > 0 && len(p.missedOn(memoryMetrics...)) > 0 {
		i, _, _ = p.highest(func(i int) float64 { return p.s.Nodes[i].Memory })
		p.report(result.Minor, refs(p.nodeRef(i)), "the fullest primary needs %s", ofMaxmemory("needed", needed)).
			describeData(p, i)
	}
}

func detectCopyOnWrite(p *pass) {
	c, limit := p.FullestContainer(), float64(p.cl.Config.MemoryLimit)
	if c.Bytes() > limit || p.missedOn(metric.MemoryContainerMax) != nil {
		p.report(result.Failing, refs(p.nodeRef(c.Node)), "%s holds %s of data", p.name(c.Node), size("data", c.Data)).
			add(c.Excess > 0, " and %s of other resident memory", size("excess", c.Excess)).
			add(c.Copied > 0, " and copies %s during a snapshot", size("copied", c.Copied)).
			add(p.cl.Config.InContainer, ", in a container of %s", size("limit", limit)).
			add(!p.cl.Config.InContainer, ", on a machine with %s", size("limit", limit))
	}
	p.reportMeasured("writes during a snapshot make a node copy its memory", metric.MemoryCOWMax)
}

// countNodes returns the number of nodes whose usage matches.
func (p *pass) countNodes(match func(*serverstats.Usage) bool) (n int) {
	for i := range p.cl.Nodes {
		if match(p.usage(i)) {
			n++
		}
	}
	return n
}

// describeGrowth adds to f why the data on node i grew, if it did.
func (p *pass) describeGrowth(f *finding, i int) {
	if !p.DataGrew(i) {
		return
	}
	elements := p.cl.ListElements
	key, _ := p.cl.Nodes[0].DB().LongestList()
	switch {
	case slices.ContainsFunc(p.Consumers(), func(c collect.Consumers) bool { return c.Growing > 0 }):
		f.add(true, ", as jobs pile up in the queues")
	case float64(elements[len(elements)-1]) > (1+slight)*float64(elements[0]):
		f.add(true, ", as collections such as %s grow", p.keyRef(key).Name)
	case p.cl.Nodes[i].Usage().Calls[wire.RESTORE].Count > 0:
		f.add(true, ", as slots are migrated to it")
	case p.HasUnwrittenKeys():
		f.add(true, ", as new keys are written without a TTL")
	default:
		f.add(true, ", as its data grows")
	}
}

func detectEviction(p *pass) {
	onWork(serverstats.Eviction, nil)(p)
	i, evicted, _ := p.highest(func(i int) float64 { return float64(p.usage(i).Evictions.Count) })
	if evicted == 0 {
		return
	}
	severity := result.Minor
	if p.s.Cost.OriginRate > 0 && p.s.Cost.Evicted < significant*p.s.Cost.OriginRate {
		// the keys can be loaded again, and few are
		severity = result.Suspicious
	}
	f := p.report(severity, refs(p.nodeRef(i)), "%s reaches maxmemory and evicts %s%s",
		p.name(i), count("evicted", evicted, "key"),
		others(p.countNodes(func(u *serverstats.Usage) bool { return u.Evictions.Count > 0 })-1)).
		describeData(p, i)
	f.Weight = fraction(p.s.Cost.Evicted*p.measured().Seconds(), p.started())
	f.causesMisses(p, wire.KeyEvicted)
	hasRoom := func(n result.Node) bool { return n.Role == "primary" && n.Memory < loaded*p.s.Nodes[i].Memory }
	if f.Name(result.TagRef) != "" && slices.ContainsFunc(p.s.Nodes, hasRoom) { // that memory is wasted
		f.Severity = result.Warning
	}
	f.add(p.MissRatio() >= notable, "; %s of reads are misses", percent("misses", p.MissRatio()))
	if series := p.OriginUtilization(); series != nil && severity >= result.Minor {
		f.add(p.saturationOf(series).caught(&p.delay) > 0, "; the misses saturate the backing database")
	}
	mayLoseData := !p.cl.Config.Origin.Enabled() && slices.ContainsFunc(p.Workloads(), func(w collect.Workload) bool {
		return w.Spec.Purpose == "" && w.Spec.TTL.IsZero() && p.HasEvictedKeys(w)
	})
	f.add(mayLoseData, "; some of the evicted keys have no TTL or purpose")
}

// detectEvictedData reports evictions of data that is not a cache entry.
func detectEvictedData(p *pass) {
	policy, elements := p.cl.Config.Node.MaxmemoryPolicy, uint64(0)
	for i := range p.cl.Nodes {
		elements += p.usage(i).EvictedElements
	}
	node, _, _ := p.highest(func(i int) float64 { return float64(p.usage(i).Evictions.Count) })
	for i, w := range p.Workloads() {
		purpose := w.Spec.Purpose
		switch {
		case !p.HasEvictedKeys(w):
		case elements > 0 && purpose != workloads.PurposeCache && p.cl.Nodes[0].DB().IsList(w.IDs.At(0)):
			p.report(result.DataLoss, nil, "at maxmemory, the %s policy evicts lists along with other keys, "+
				"so the cluster loses %s",
				policy, count("elements", elements, "list element")).describeData(p, node)
			return
		case purpose.NeedsRetention():
			p.report(result.DataLoss, refs(p.workloadRef(i)),
				"at maxmemory, the %s policy evicts keys of workload %s, which is a %s",
				policy, w.Spec.Name, purpose).describeData(p, node)
			return
		}
	}
	if node, keys, _ := p.highest(p.DisplacedKeys); keys > 0 {
		p.report(result.DataLoss, refs(p.nodeRef(node)),
			"the keys that must be kept outgrow the memory of %s, so the %s policy evicts some of them",
			p.name(node), policy).describeData(p, node)
	}
}

func detectGrowingCollection(p *pass) {
	key, elements, grows := p.GrowingCollection()
	if !grows || p.TrimmedLength(key) > 0 {
		return
	}
	severity, why := result.Degraded, "lists keep growing because producers outpace consumers"
	if p.s.IsClosedLoop() { // It is a benchmark.
		severity = result.Suspicious
	}
	if !p.cl.Nodes[0].DB().IsList(key) {
		why = "collections keep growing because more is added than trimmed or removed"
	}
	f := p.report(severity, refs(p.keyRef(key)), "%s: the longest, %s, ends the run with %s",
		why, p.keyRef(key).Name, count("elements", elements, "element"))
	for i, w := range p.Workloads() {
		steps := w.Spec.Steps
		if len(steps) > 0 && steps[len(steps)-1].Rate < w.Spec.Rate &&
			slices.ContainsFunc(w.Spec.Executed(), wire.Command.Shrinks) {
			last := steps[len(steps)-1]
			f.add(true, "; the consumers (workload %s) %s at %s",
				w.Spec.Name, either(last.Rate == 0, "stop", "slow down"), last.At)
			f.Subjects = append(f.Subjects, p.workloadRef(i))
		}
	}
}

// bufferLimit describes an output buffer limit.
func bufferLimit(hard, soft int64) phrase {
	switch {
	case hard == 0 && soft == 0:
		return say("unlimited")
	case soft == 0:
		return say("%s", size("hard", float64(hard)))
	case hard == 0:
		return say("%s (soft)", size("soft", float64(soft)))
	}
	return say("%s (soft limit %s)", size("hard", float64(hard)), size("soft", float64(soft)))
}

// reportBuffers reports output buffers that crowd out a node's keys or keep growing. The reason is the
// beginning of the message. It returns nil if they do neither.
func (p *pass) reportBuffers(reason phrase) *finding {
	i, share, _ := p.highest(func(i int) float64 {
		if u := p.usage(i); u.Evictions.Count+u.OutOfMemory > 0 {
			return float64(u.BuffersMax) / float64(p.cl.Config.Node.Maxmemory)
		}
		return 0
	})
	if share >= notable {
		severity := result.Degraded
		if p.usage(i).Evictions.Count > 0 {
			severity = result.DataLoss
		}
		return p.report(severity, refs(p.nodeRef(i)),
			"%s, so unsent output takes up to %s on %s, which %s",
			reason, ofMaxmemory("buffers", share), p.name(i),
			either(p.usage(i).Evictions.Count > 0, "evicts keys", "rejects writes"))
	}
	if i, growth, _ := p.highest(p.BufferGrowth); growth > 0 {
		return p.report(result.Degraded, refs(p.nodeRef(i)), "%s, so unsent output piles up on %s at %s",
			reason, p.name(i),
			result.Span{Name: "growth", Unit: "B/s", Value: growth})
	}
	return nil
}

// buffersHoldMessages reports whether published messages cause more output than replies do. Small
// replies do not count if a subscriber is slow, since its messages stay in the buffers for far longer.
func (p *pass) buffersHoldMessages() bool {
	if p.s.PubSub == nil {
		return false
	}
	slow := false
	for i := range p.Workloads() {
		slow = slow || p.audience(i).SlowSubscribers > 0
	}
	var messages, replies float64
	for i := range p.cl.Nodes {
		replies += total(p.Work(i), func(w *work) bool { return w.Out >= bigValue || !slow }, replyBytes)
		messages += total(p.Work(i), func(w *work) bool { return w.Workload >= 0 && w.Command.Publishes() },
			func(w *work) float64 {
				return float64(w.Count * float64(w.In*int64(p.audience(w.Workload).Subscribers)))
			})
	}
	return messages >= replies
}

func replyBytes(w *work) float64 { return float64(w.Count * float64(w.Out)) }

func detectSlowReader(p *pass) {
	i, closed, _ := p.highest(func(i int) float64 { return float64(p.usage(i).Disconnected) })
	var f *finding
	if !p.buffersHoldMessages() {
		f = p.reportBuffers(say("replies are produced faster than they can be delivered"))
	}
	if f == nil && closed > 0 {
		f = p.failures().report(refs(p.nodeRef(i)), "%s closes %s for exceeding the output buffer limit",
			p.name(i), count("closed", closed, "connection"))
		f.Severity = max(f.Severity, result.Degraded)
	}
	if f == nil {
		return
	}
	if replies := matching(p.Work(f.Subjects[0].ID), (*work).IsRequest); len(replies) > 0 {
		command := groupBy(replies, replyBytes, byCommand)[0].id
		_, subjects, where := p.narrow(matching(replies, func(w *work) bool {
			return w.Command == command
		}), replyBytes)
		f.add(true, "; the most reply bytes come from %s%s",
			p.cl.Config.Costs.CommandName(command), where).Subjects = append(subjects, f.Subjects...)
	}
	limit := &p.cl.Config.Node.OutputLimit
	f.setting(true, "node.client_output_buffer_limit_normal", "the client-output-buffer-limit for normal clients is %s",
		bufferLimit(limit.Hard, limit.Soft))
}

func detectSlowSubscriber(p *pass) {
	if p.s.PubSub == nil {
		return
	}
	var slow []result.Ref
	for i := range p.Workloads() {
		if p.audience(i).SlowSubscribers > 0 {
			slow = append(slow, p.workloadRef(i))
		}
	}
	reason := say("subscribers fall behind")
	if len(slow) > 0 {
		reason = say("slow subscribers of %s fall behind", list(slow, "workload"))
	}
	var f *finding
	if p.buffersHoldMessages() {
		f = p.reportBuffers(reason)
	}
	stats := &p.cl.PubSub.Stats
	if first := &stats.FirstOverflow; f == nil && stats.Overflows > 0 {
		f = p.report(result.Degraded, refs(p.nodeRef(int(first.Node))),
			"%s, which leads to %s; %s first enforces the %s client-output-buffer-limit at %s, after %s",
			reason, count("disconnects", stats.Overflows, "disconnection"), p.name(int(first.Node)),
			either(first.Hard, "hard", "soft"),
			instant("at", first.At), count("messages", int64(first.Messages), "message"))
	}
	if n := &p.cl.Config.Node; f != nil {
		f.Subjects, f.independent = append(slow, f.Subjects...), len(slow) > 0
		f.setting(true, "node.client_output_buffer_limit_pubsub",
			"the client-output-buffer-limit for subscribers is %s", bufferLimit(n.HardBytes, n.SoftBytes))
	}
}
