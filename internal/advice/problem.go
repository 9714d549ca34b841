package advice

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A problem is one cause of a strategy's trouble, with everything that a mitigation needs
// to check its preconditions.
type problem struct {
	*scenario.Settings
	outcome *result.Strategy
	cause   result.Cause
	culprit *scenario.Workload // workload most responsible for the cause; the zero value if there are no workloads
}

func newProblem(settings *scenario.Settings, s *result.Strategy, cause result.Cause) *problem {
	if cause.Key == "" && (cause.Kind == hotKey || cause.Kind == hotSlot) && len(s.Slots.Hottest) > 0 {
		cause.Key = s.Slots.Hottest[0].Key
	}
	return &problem{settings, s, cause, findCulprit(settings, s, &cause)}
}

// findCulprit returns the workload that c names. Otherwise it returns the busiest of those
// that fit the key and the command of c best. If bytes matter more than commands, workloads
// are weighted by value size.
func findCulprit(settings *scenario.Settings, s *result.Strategy, c *result.Cause) *scenario.Workload {
	culprit, best := &scenario.Workload{}, []float64{-1}
	for i := range settings.Workloads {
		w := &settings.Workloads[i]
		if w.Name == c.Workload {
			return w
		}
		matches, rate := 0.0, max(resultOf(s, w).Offered, resultOf(s, w).Throughput)
		if c.Key != "" && usesKey(w, c.Key) {
			matches++
		}
		if sends(w, func(sent wire.Command) bool { return strings.EqualFold(sent.String(), c.Command) }) {
			matches++
		}
		if slices.Contains(causes{bandwidth, credits, bigValues, outOfMemory, eviction}, c.Kind) {
			rate *= float64(max(w.StoredBytes(), meanValueSize(w)))
		}
		if score := []float64{matches, rate}; slices.Compare(score, best) > 0 {
			culprit, best = w, score
		}
	}
	return culprit
}

// resultOf returns the outcome of w in s, or the zero value if there is none.
func resultOf(s *result.Strategy, w *scenario.Workload) result.Workload {
	if i := slices.IndexFunc(s.Workloads, func(r result.Workload) bool { return r.Name == w.Name }); i >= 0 {
		return s.Workloads[i]
	}
	return result.Workload{}
}

// hasFinding reports whether the strategy has a finding with the given rule.
func (p *problem) hasFinding(rule string) bool {
	return slices.ContainsFunc(p.outcome.Findings, func(f result.Finding) bool { return f.Rule == rule })
}

// failsWith reports whether any operation failed with the given kind of error.
func (p *problem) failsWith(kind string) bool { return p.outcome.Errors.Kinds[kind] > 0 }

// isOnReplica reports whether the node that the cause affects most started as a replica.
func (p *problem) isOnReplica() bool { return strings.HasPrefix(p.cause.Node, "replica") }

// isCluster reports whether the deployment is a Redis Cluster.
func (p *problem) isCluster() bool { return p.Cluster.Kind == scenario.KindCluster }

// rules returns the behavior of the simulated server version.
func (p *problem) rules() versions.Rules {
	rules, _, _ := versions.Lookup(p.Cluster.Version)
	return rules
}

// olderThan reports whether the simulated version precedes the given one in
// [versions.Names].
func (p *problem) olderThan(version string) bool {
	all := versions.Names()
	return slices.Index(all, p.Cluster.Version) < slices.Index(all, version)
}

// supports reports whether the simulated servers have the setting in line. A data grid
// has no Redis version, and no node settings other than those for memory.
func (p *problem) supports(line string) bool {
	isRedisSetting := strings.HasPrefix(line, "node.") || strings.HasPrefix(line, "cluster.version")
	return p.Cluster.GridMembers() == 0 || !isRedisSetting || strings.HasPrefix(line, "node.maxmemory")
}

// skipsMigration reports whether e replaces the assignment of slots from which a migration starts.
// Such an edit would appear to help only because nothing is left to migrate.
func (p *problem) skipsMigration(e edit) bool {
	resetsSlots := slices.ContainsFunc(e.lines, func(line string) bool { return strings.HasPrefix(line, "cluster.slots ") })
	return resetsSlots && p.anyEvent((*fault.Event).MovesSlots)
}

// scaleFactor returns the factor by which capacity must grow to leave 20% headroom in CPU
// and memory. It is at least 2.
func (p *problem) scaleFactor() float64 {
	s := p.outcome
	needed := s.Cost.MemoryNeeded
	if p.cause.Kind != hotKey && p.cause.Kind != hotSlot || len(s.Nodes) == 1 {
		needed = max(needed, s.Offered*(1-s.Errors.Rate)/max(1, s.Throughput.Mean))
	}
	return max(2, needed/0.8)
}

// scaledPrimaries returns the number of primaries after scaling out, up to 1000.
func (p *problem) scaledPrimaries() int {
	return int(min(1000, math.Ceil(p.scaleFactor()*float64(p.Cluster.Primaries))))
}

// withPrimaries returns the settings for a cluster of n primaries. It replaces lists that
// have an entry for each primary.
func (p *problem) withPrimaries(n int) edit {
	c := &p.Cluster
	return set("cluster.primaries = %d", n).andIf(len(c.Replicas) > 1, "cluster.replicas = %d", c.Replicas.Max()).
		andIf(len(c.Slots) > 0, `cluster.slots = ""`).caveatIf(true, reshardingCaveat).caveatIf(p.anySends("keys scan"), keyspaceCaveat)
}

// Trade-offs that several mitigations share.
const (
	reshardingCaveat = "moving the slots adds load for a while, which is not simulated"
	keyspaceCaveat   = "KEYS and SCAN see only one node's keys, so they must be sent to every primary, which is not simulated"
	staleCaveat      = "locks, rate limits and other values that must be current cannot be read this way"
)

// anySends reports whether some workload sends one of the space-separated commands.
func (p *problem) anySends(names string) bool {
	return p.anyWorkload(func(w *scenario.Workload) bool { return sends(w, named(names)) })
}

// isKeyspaceScan reports whether the cause is a command that visits all keys. Dividing the keys
// among more nodes makes each call cheaper, but takes that many more calls.
func (p *problem) isKeyspaceScan() bool { return p.cause.Command == "KEYS" }

// meanValueSize returns the average size of w's values or elements, in bytes.
func meanValueSize(w *scenario.Workload) int64 {
	if w.ValueSizes == nil {
		return w.ValueSize
	}
	var bytes, weights float64
	for _, s := range w.ValueSizes {
		weight := cmp.Or(s.Weight, 1)
		bytes, weights = bytes+float64(weight*float64(s.Bytes+max(s.Bytes, s.BytesMax))/2), weights+weight
	}
	return int64(bytes / weights)
}

// eachWorkload collects the edits that f returns for the workloads. Their settings are
// relative to the workload's table.
func (p *problem) eachWorkload(f func(*scenario.Workload) edit) (all edit) {
	for i := range p.Workloads {
		all = all.plus(f(&p.Workloads[i]).under("workload", p.Workloads[i].Name))
	}
	return all
}

// anyWorkload reports whether f is true for some workload.
func (p *problem) anyWorkload(f func(*scenario.Workload) bool) bool {
	return slices.ContainsFunc(p.Workloads, func(w scenario.Workload) bool { return f(&w) })
}

// onCulprit applies e to the culprit.
func (p *problem) onCulprit(e edit) edit {
	return p.eachWorkload(func(w *scenario.Workload) edit { return e.onlyIf(w == p.culprit) })
}

// onCulpritKeys applies e to every workload that shares keys with the culprit, so that
// readers and writers still agree on their names.
func (p *problem) onCulpritKeys(e edit) edit {
	return p.eachWorkload(func(w *scenario.Workload) edit { return e.onlyIf(sharesKeys(w, p.culprit)) })
}

// eachEvent collects the edits that f returns for the events that are enabled. Their
// settings are relative to the event's table.
func (p *problem) eachEvent(f func(*fault.Event) edit) (all edit) {
	for i := range p.Events {
		if e := &p.Events[i]; !e.When.Never() {
			all = all.plus(f(e).under("event", e.Name))
		}
	}
	return all
}

// anyEvent reports whether f is true for some event that is enabled.
func (p *problem) anyEvent(f func(*fault.Event) bool) bool {
	return slices.ContainsFunc(p.Events, func(e fault.Event) bool { return !e.When.Never() && f(&e) })
}

// readShare returns the share of w's operations that a replica could serve.
func readShare(w *scenario.Workload) float64 {
	switch w.Kind {
	case "counter":
		if w.Workers > 0 || w.ReadRate == 0 {
			return 0
		}
		return w.ReadRate / (w.ReadRate + w.Rate)
	case "recorded":
		return 1 // unknown, so let the simulation decide
	}
	return shareOf(w, func(c wire.Command) bool { return !c.Writes() && !c.Publishes() })
}

// isReadHeavy reports whether enough of w's operations are reads for offloading them to
// matter.
func isReadHeavy(w *scenario.Workload) bool { return readShare(w) >= 0.3 }

// isCacheable reports whether w is read-heavy and its reads can use a local cache.
func isCacheable(w *scenario.Workload) bool {
	return isReadHeavy(w) && (w.Sent() == nil || sends(w, named("get")))
}

// mixOf returns the commands of a keys, batch or burst workload with their shares.
func mixOf(w *scenario.Workload) []workloads.Share {
	if w.Kind == "batch" || w.Kind == "burst" {
		return []workloads.Share{{Command: w.Command, Share: 1}}
	}
	return w.Mix
}

// shareOf returns the share of w's operations whose command satisfies f.
func shareOf(w *scenario.Workload, f func(wire.Command) bool) (share float64) {
	for _, s := range mixOf(w) {
		if c, ok := w.Lookup(s.Command); ok && f(c) {
			share += s.Share
		}
	}
	return share
}

// sends reports whether w sends a command that satisfies f.
func sends(w *scenario.Workload, f func(wire.Command) bool) bool {
	return slices.ContainsFunc(w.Sent(), f)
}

// named returns a predicate that matches commands by their space-separated names.
func named(names string) func(wire.Command) bool {
	return func(c wire.Command) bool { return slices.Contains(strings.Fields(names), strings.ToLower(c.String())) }
}

// runsScript reports whether w sends scripts or transactions.
func runsScript(w *scenario.Workload) bool {
	return sends(w, func(c wire.Command) bool { return c.Complexity() == wire.Scripted })
}

// isAtomic reports whether an operation of w uses several keys and would mean something
// else if it were split into several commands.
func isAtomic(w *scenario.Workload) bool {
	return w.Kind == "batch" && w.Size > 1 &&
		sends(w, func(c wire.Command) bool { return c.IsMultiKey() || c.Complexity() == wire.Scripted }) &&
		!sends(w, named("mget mset del unlink exists touch"))
}

// replaceCommands returns the settings that make w send other commands. The keys of
// replacements are lowercase command names.
func replaceCommands(w *scenario.Workload, replacements map[string]string) edit {
	mix, changed := slices.Clone(mixOf(w)), false
	for i, s := range mix {
		if name, ok := replacements[strings.ToLower(s.Command)]; ok {
			mix[i].Command, changed = name, true
		}
	}
	switch {
	case !changed:
		return edit{}
	case w.Kind == "keys":
		return setMix(mix)
	}
	return set("command = %q", mix[0].Command)
}

// repeatCommands returns the settings that make w send each command as many times as often as
// calls says, under the name in replacements if it has one. This keeps the total work the same
// when a mitigation divides a command into smaller ones.
func (p *problem) repeatCommands(w *scenario.Workload, replacements map[string]string, calls func(wire.Command) int) edit {
	mix, total := slices.Clone(mixOf(w)), 0.0
	for i, s := range mix {
		if c, ok := w.Lookup(s.Command); ok {
			mix[i].Share *= float64(max(1, calls(c)))
		}
		mix[i].Command, total = cmp.Or(replacements[strings.ToLower(s.Command)], s.Command), total+mix[i].Share
	}
	e := replaceCommands(w, replacements)
	switch {
	case total < 1.001:
		return e
	case w.Kind == "burst":
		return e.and("size = %d", int(total)*w.Size).and("over = %q", max(w.Over.Mean(), p.timeForBurst(w))).
			caveatIf(true, "the job sends its commands gradually, so it takes longer")
	case w.Rate == 0 || p.anyWorkload(func(o *scenario.Workload) bool { return o.PartOf != "" && (o == w || o.PartOf == w.Name) }):
		return e.caveatIf(true, "the extra commands that this takes are not simulated")
	case w.Kind == "keys" && len(mix) > 1:
		for i := range mix {
			mix[i].Share /= total
		}
		e = setMix(mix)
	}
	return e.plus(scaleRate(w, total))
}

// scaleRate returns the settings that multiply the offered load of an open-loop workload.
func scaleRate(w *scenario.Workload, factor float64) edit {
	rate := func(r float64) string { return humanize.FtoaWithDigits(r*factor, 3) + "/s" }
	var steps edit
	for _, s := range w.Steps {
		steps = steps.and("{ at = %q, rate = %q }", s.At, rate(s.Rate))
	}
	e := set("rate = %q", rate(w.Rate)).andIf(w.Steps != nil, "steps = [%s]", strings.Join(steps.lines, ", "))
	if w.Ramp != nil {
		e = e.and("ramp.to = %q", rate(w.Ramp.To))
	}
	return e
}

// timeForBurst returns the time over which a burst can be spread so that it still finishes
// before the next one and within the run.
func (p *problem) timeForBurst(w *scenario.Workload) time.Duration {
	start := min(*cmp.Or(w.From, new(w.Every.Mean())), p.Warmup+p.Duration)
	return min(w.Every.Mean(), p.Warmup+p.Duration-start) * 3 / 4
}

// splitCollections returns the settings that divide each collection of w among the given number
// of keys. A command that used a whole collection, or more than one part holds, is sent once for
// each part that it needs.
// So is a range query on a sorted set, because any part may hold the top members.
func (p *problem) splitCollections(w *scenario.Workload, parts int) edit {
	size := max(1, w.Elements/parts)
	e := set("shards = %d", parts*max(1, w.Shards)).andIf(w.Elements > 0, "elements = %d", size).
		andIf(w.Elements > 0 && w.StoredSize > 0, "stored_size = %d", w.StoredSize/int64(parts))
	return e.plus(p.repeatCommands(w, nil, func(c wire.Command) int {
		ranged := c.Complexity() == wire.Ranged
		switch {
		case w.Elements == 0 && !w.Resizes():
			return 1
		case c.Complexity() == wire.Linear, named("del unlink")(c), ranged && strings.Contains(c.String(), "RANGE") && w.Type == "zset":
			return parts
		case ranged:
			return min(parts, (int(w.CountOf(c))+size-1)/size)
		}
		return 1
	}))
}

// setMix returns the setting for a command mix, in which a command may occur twice.
func setMix(mix []workloads.Share) edit {
	var entries edit
	for i, s := range mix {
		if slices.IndexFunc(mix, func(other workloads.Share) bool { return other.Command == s.Command }) < i {
			continue
		}
		for _, other := range mix[i+1:] {
			if other.Command == s.Command {
				s.Share += other.Share
			}
		}
		entries = entries.and("%s = %.12g", quote.TOMLKey(s.Command), s.Share)
	}
	return set("mix = { %s }", strings.Join(entries.lines, ", "))
}

// hasTag reports whether a key or key pattern has the given hash tag.
func hasTag(key, tag string) bool {
	own, ok := slots.Tag(key)
	return ok && own == tag
}
