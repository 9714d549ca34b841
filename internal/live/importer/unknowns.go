package importer

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/live/evidence"
	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/wire"
)

// unknownKey starts the name of every key that the importer makes up.
const unknownKey = "unknown-key"

// AssessKeys returns the evidence for how the load is spread over the keys.
func (d *Draft) AssessKeys() Assessment {
	a := Assessment{Input: "key skew", Basis: Estimated, Remedy: collectMonitor}
	if d.CanMonitor {
		a.Remedy = monitorLive
	}
	if d.lacksReplicaKeys {
		a.Remedy = collectReplicas
	}
	var unexplained []Workload
	for _, w := range d.Workloads {
		hasOtherKeys := len(w.Keys) == 1 && d.SlotStats[w.firstSlot()]["key-count"] != 1
		if w.source == sourceExcess || w.source == sourceSlotStats && hasOtherKeys && w.Rate() >= hotShare*d.rate() {
			unexplained = append(unexplained, w)
		}
	}
	switch {
	case d.IsLoadGuessed() && !d.HasSufficientRecording():
		a.Basis, a.Detail = Unknown, "all keys are assumed to be equally popular"
	case unexplained != nil:
		return d.assessExcess(unexplained)
	case slices.ContainsFunc(d.Recordings, func(t *evidence.Recording) bool {
		return t.Node != nil && d.IsCurrent(t.Node.Load) &&
			isFarFrom(t.Node.Load.Rate(), float64(len(t.Calls))/t.Span())
	}):
		a.Detail = "from a recording with less than half or more than twice the rate that INFO shows"
	case d.HasSufficientRecording() && d.lacksReplicaKeys:
		a.Detail = "from recordings that lack reads on replicas"
	case d.HasSufficientRecording() && d.CoversAllPrimaries():
		a.Basis = Measured
		a.Detail = "from the recorded keys"
	case d.HasSufficientRecording():
		a.Detail = "recorded on only some primaries"
	case d.busySlots != nil:
		a.Detail = "from the busiest keys or slots, whose commands are assumed; saved SLOT-STATS count since startup"
	case d.HasSlotLoad():
		a.Detail = "no slot stands out in CLUSTER SLOT-STATS"
	default:
		a.Basis, a.Detail = Unknown, "all keys are assumed to be equally popular"
		a.Remedy = d.keyRemedy(d.BusiestNode(), false)
		if rest := d.Workloads[len(d.Workloads)-1]; len(d.Primaries()) == 1 && rest.Count > 1 {
			// There is no other node to compare with.
			a.Detail = "no source shows which keys get the load"
			oneKey := patch.Set("popularity", "hot-key(0.999)").Under(patch.Workload(rest.Name))
			a.Cases = []result.Case{
				{Name: "all keys are equally popular"}, {Name: "one key gets the load", Set: oneKey},
			}
		}
	}
	return a.limitedBy(d.nodeGap())
}

// assessExcess returns the extremes that explain the given workloads, each of which is load that one
// primary has and the others lack. The scenario is written for the worst of them, a single key.
func (d *Draft) assessExcess(work []Workload) Assessment {
	const spreadKeys, maxKeys, maxBytes = 100, 6400, 1e6 // few enough not to fill the memory
	oneSlot := result.Case{Name: "many keys in one slot get it"}
	manySlots := result.Case{Name: "keys in many slots get it"}
	owner := func(w Workload) *evidence.Node { return d.Primaries()[d.Owners()[w.firstSlot()]] }
	for _, w := range work {
		set := func(c *result.Case, path patch.Path, value any) {
			c.Set = append(c.Set, patch.Set(path, value).Under(patch.Workload(w.Name))...)
		}
		set(&oneSlot, "keys", "{"+w.Keys[0]+"}:%d")
		set(&oneSlot, "count", int(max(spreadKeys, min(maxKeys, maxBytes/max(1, w.ValueSize)))))
		if w.source == sourceSlotStats {
			continue
		}
		set(&manySlots, "keys", keysOn(owner(w), spreadKeys))
	}
	w := slices.MaxFunc(work, func(a, b Workload) int { return int(a.Rate() - b.Rate()) })
	a := Assessment{Input: "key skew", Basis: Unknown, Cases: []result.Case{{Name: "one key gets that load"}, oneSlot},
		Remedy: d.keyRemedy(owner(w), w.source == sourceSlotStats)}
	a.Detail = fmt.Sprintf("%s is busier than the other primaries, and no source shows which keys cause that",
		d.Label(owner(w)))
	if d.lacksReplicaKeys {
		a.Detail = fmt.Sprintf("the shard of %s is busier than the others, and no source shows which keys cause that",
			d.Label(owner(w)))
	}
	if w.source == sourceSlotStats {
		a.Detail = fmt.Sprintf(
			"slot %d gets %s, and no source shows its keys",
			w.firstSlot(),
			text.Rate.Number(w.Rate()),
		)
	}
	if manySlots.Set != nil {
		a.Cases = append(a.Cases, manySlots)
	}
	return a
}

// keyRemedy returns the safest way to find the busiest keys of n.
func (d *Draft) keyRemedy(n *evidence.Node, slotKnown bool) string {
	remedy := "record 2 seconds of redis-cli monitor" + monitorWarning
	switch policy := d.Config["maxmemory-policy"]; {
	case d.lacksReplicaKeys:
		return collectReplicas
	case d.CanMonitor:
		return monitorLive
	case n.RunsAtLeast("8.6", "9.2"):
		return "import from the live cluster, which asks " + d.Label(n) + " with HOTKEYS"
	case len(policy) > 0 && strings.HasSuffix(policy[0], "-lfu") && len(d.HotKeys) == 0:
		remedy = "run redis-cli --hotkeys -i 0.01"
	case n.RunsAtLeast("8.2", "8.0") && n.Mode() == "cluster" && !slotKnown && len(d.SlotStats) == 0:
		remedy = evidence.EnableSlotStats + " and run redis-cli cluster slot-stats orderby cpu-usec limit 100"
	}
	return "on " + d.Label(n) + ", " + remedy + ", and import that too"
}

// assessOthers returns the inputs that a scenario needs but servers know little about, and the
// reasons to doubt the scenario as a whole.
func (d *Draft) assessOthers() (all []Assessment) {
	c := &d.Costs
	add := func(applies bool, figure string, b Basis, detail, remedy string) {
		if applies {
			all = append(all, Assessment{Input: figure, Basis: b, Detail: detail, Remedy: remedy})
		}
	}
	library := ""
	if d.clientLibrary() == "" {
		library = "client.library, "
	}
	add(d.Conflicts != nil, "state", Unknown, "the sources conflict, as "+strings.Join(d.Conflicts, "; "),
		"collect all output at the same time")
	add(!d.IsLoadGuessed() && !d.HasSufficientRecording() &&
		d.AnyLoad(func(l *evidence.Load) bool { return l.Period == evidence.SinceStartup }),
		"peak load", Unknown, "the scenario has the average since startup", collectBusy)
	add(d.CostsFitted && !d.IsLoadGuessed() && !d.IsCurrent(d.BusiestNode().Load), "fit", Unknown,
		"no source shows the CPU usage under the recorded load, so the scenario was not checked against it",
		collectInfo)
	add(d.guessesIOThreads(), "number of I/O threads", Unknown,
		fmt.Sprintf("INFO shows that they are in use, and the scenario assumes %d", assumedIOThreads),
		"run redis-cli config get 'io-threads*'")
	add(d.sends(wire.Command.Publishes), "subscribers", Unknown,
		"the scenario publishes messages, but has no subscribers", "")
	add(d.sends(wire.Command.Blocks), "consumers", Unknown,
		"no source shows how many there are or how long a job takes, so blocking commands return at once", "")
	n, bytes := d.WorstLoad((*evidence.Load).Bytes)
	if n != nil && d.LinkSpeed == 0 &&
		bytes > min(max(1e6, largeBytes*n.Load.Rate()), 50e6) {
		add(true, "bandwidth", Unknown,
			fmt.Sprintf("%s transfers %s/s, and no source shows its limit", d.Label(n), text.Bytes.Short(bytes)),
			"import the output of ethtool eth0, or set network.node_bandwidth")
	}
	add(slices.ContainsFunc(d.Workloads, func(w Workload) bool {
		return w.Elements > 0 && d.BigKeys[w.realKey].Elements == 0
	}),
		"collection sizes", Estimated, "from the time that it takes to read them", "run redis-cli --bigkeys -i 0.01")
	add(d.CostsFitted && c.WakeUp > 0 && d.BusiestNode().CPU() < 0.5, "costs at higher loads", Estimated,
		fmt.Sprintf("the overhead per read is assumed to fall from %s to %s as nodes stop sleeping",
			FormatDuration(c.Request), FormatDuration(c.busyRequest())),
		"import again at a higher load")
	add(!d.IsLoadGuessed() && d.AnyLoad(func(l *evidence.Load) bool {
		return l.Last.Has("keyspace_hits") && l.Misses > max(l.Hits, evidence.MinRate)
	}), "hit ratio", Estimated, "the scenario starts with all its keys, but most lookups on a real node miss", "")
	hasTTL := slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.TTL > 0 })
	add(d.TTLShare() > 0.5 && !hasTTL, "TTLs", Estimated,
		"most real keys have a TTL, but the scenario's keys have none, so they never expire and no volatile-* "+
			"policy evicts them",
		collectMonitor+", or give the workloads SETEX and a ttl")
	add(slices.ContainsFunc(d.Workloads, func(w Workload) bool {
		return w.ValueSize > largeBytes && w.sizeBasis != Measured
	}), "value sizes", Unknown, "a node transfers big values, but no source shows which of its keys hold them",
		"run redis-cli --bigkeys -i 0.01")
	add(d.omitsMaxmemory, "memory limit", Unknown,
		"the simulated keys would fill a node, so the scenario omits maxmemory", "")
	latency := "a typical value"
	if d.Pings.Calls > 0 && !d.usesLoopbackLatency() {
		latency = "from redis-cli --latency, which shows the application's latency only if it ran on the same host"
	}
	add(true, "network latency", Estimated, latency, "run redis-cli --latency on an application host")
	add(
		true,
		"number of client processes",
		Estimated,
		"it does not grow with the load, and it decides how much local caching and buffering save",
		"set client.processes",
	)
	add(true, "client settings", Estimated,
		"servers do not show the clients' timeouts, retries, pool limits or CPU time",
		"check "+library+"client.connections and, for large replies, client.cpu_per_value")
	return all
}

// sends reports whether the scenario has a command with the given property.
func (d *Draft) sends(property func(wire.Command) bool) bool {
	return !d.IsLoadGuessed() &&
		slices.ContainsFunc(evidence.SortedByValue(d.OfferedRates()),
			func(name string) bool { return wire.Is(name, property) })
}

// largeBytes is the mean size of a request and its reply from which bytes cost more than commands.
const largeBytes = 8 << 10

// summarize returns all that the scenario's [Basis] table says about the sources.
func (d *Draft) summarize() result.Evidence {
	summary := result.Evidence{
		Differences: d.Differences,
		Nodes: slices.DeleteFunc(slices.Clone(d.Fit), func(n result.NodeFit) bool {
			return n.CPU+n.Ops == 0
		}),
	}
	for _, a := range d.Inputs() {
		if a.Basis != Measured {
			summary.Inputs = append(summary.Inputs,
				result.Input{
					Name:   a.Input,
					Basis:  result.Basis(a.Basis.String()),
					Detail: a.Detail,
					Remedy: a.Remedy,
					Cases:  a.Cases,
				})
		}
	}
	for _, o := range d.observe(true) {
		switch symptom := (result.Symptom{Rule: o.Rule, Message: o.Message}); {
		case o.Severity >= notReproduced:
			summary.Symptoms = append(summary.Symptoms, symptom)
		case o.Rule == rule.SlowCommand:
			summary.Stalls = append(summary.Stalls, o.Message)
		case o.Rule == rule.HotKey, o.Rule == rule.HotSlot, o.Rule == rule.BigKey:
			summary.Keys = append(summary.Keys, symptom)
		}
	}
	return summary
}
