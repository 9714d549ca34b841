package importer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/quote"
	"hotslot/reports/text"
	"hotslot/result"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// unknownKey starts the name of every key that the importer makes up.
const unknownKey = "unknown-key"

// assessKeys returns the evidence for how the load is spread over the keys.
func (d *Draft) assessKeys() assessment {
	e, a := d.Evidence, assessment{figure: "key skew", basis: estimated, remedy: collectMonitor}
	var unexplained []Workload
	for _, w := range d.Workloads {
		if w.Source == sourceExcess || w.Source == sourceSlotStats {
			unexplained = append(unexplained, w)
		}
	}
	switch {
	case d.isLoadGuessed() && !e.hasSufficientRecording():
		a.basis, a.detail = unknown, "all keys are assumed to be equally popular"
	case unexplained != nil:
		return d.assessExcess(unexplained)
	case slices.ContainsFunc(e.Recordings, func(t *Recording) bool { return isFarFrom(t.meanWeight(), t.weight) }):
		a.detail = "from a recording with less than half or more than twice the rate that INFO shows"
	case e.hasSufficientRecording() && e.CoversAllPrimaries():
		a.basis = measured
		a.detail = "from the recorded keys"
		a.remedy = ""
	case e.hasSufficientRecording():
		a.detail = "recorded on only some primaries"
	case d.HotSpot.Slot >= 0:
		a.detail = "only the hottest key or slot is known"
	case e.HasSlotLoad():
		a.detail = "no slot stands out in CLUSTER SLOT-STATS"
	default:
		a.basis, a.detail = unknown, "all keys are assumed to be equally popular"
		a.remedy = d.keyRemedy(e.busiestNode(), false)
		if rest := d.Workloads[len(d.Workloads)-1]; len(e.Primaries()) == 1 && rest.Count > 1 {
			// There is no other node to compare with.
			a.detail = "no source shows which keys get the load"
			a.cases = []result.Case{{Name: "all keys are equally popular"},
				{
					Name: "one key gets the load",
					Set: []string{
						quote.TOMLKey("workload", rest.Name, "keys") + "=" + quote.TOML([]string{unknownKey}),
					},
				}}
		}
	}
	return a.limitedBy(d.nodeGap())
}

// assessExcess returns the extremes that explain the given workloads, each of which is load that one
// primary has and the others lack. The scenario is written for the worst of them, a single key.
func (d *Draft) assessExcess(work []Workload) assessment {
	const spreadKeys, minKeys, maxKeys = 100, 6400, 100_000
	e := d.Evidence
	stored, _ := e.keyspaceSize()
	count := min(max(minKeys, stored/len(e.Primaries())/10), maxKeys) // few enough not to fill the memory
	oneSlot := result.Case{Name: "many keys in one slot get it"}
	manySlots := result.Case{Name: "keys in many slots get it"}
	owner := func(w Workload) *Node { return e.Primaries()[e.Owners()[w.slot()]] }
	for _, w := range work {
		set := func(c *result.Case, name string, value any) {
			c.Set = append(c.Set, quote.TOMLKey("workload", w.Name, name)+"="+quote.TOML(value))
		}
		set(&oneSlot, "keys", "{"+w.Keys[0]+"}:%d")
		set(&oneSlot, "count", count)
		if w.Source == sourceSlotStats {
			continue
		}
		var own []string
		for i, n := 0, owner(w); len(own) < spreadKeys; i++ {
			if key := unknownKey + "-" + strconv.Itoa(i); n.owns(int(slots.Of(key))) {
				own = append(own, key)
			}
		}
		set(&manySlots, "keys", own)
	}
	w := slices.MaxFunc(work, func(a, b Workload) int { return int(a.Rate() - b.Rate()) })
	a := assessment{figure: "key skew", basis: unknown, cases: []result.Case{{Name: "one key gets that load"}, oneSlot},
		remedy: d.keyRemedy(owner(w), w.Source == sourceSlotStats)}
	a.detail = fmt.Sprintf("%s is busier than the other primaries, and no source shows which keys cause that",
		d.label(owner(w)))
	if w.Source == sourceSlotStats {
		a.detail = fmt.Sprintf("slot %d gets %s, and no source shows its keys", w.slot(), text.Rate.Number(w.Rate()))
	}
	if manySlots.Set != nil {
		a.cases = append(a.cases, manySlots)
	}
	return a
}

// keyRemedy returns the safest way to find the busiest keys of n.
func (d *Draft) keyRemedy(n *Node, slotKnown bool) string {
	product, version := n.version()
	atLeast := func(redis, valkey string) bool {
		return version != "" && !isNewer(map[string]string{"redis": redis, "valkey": valkey}[product], version)
	}
	remedy := "record 2 seconds of redis-cli monitor, which slows the node down"
	switch policy := d.Evidence.Config["maxmemory-policy"]; {
	case atLeast("8.6", "9.2"):
		return "import from the live cluster, which asks " + d.label(n) + " with HOTKEYS"
	case len(policy) > 0 && strings.HasSuffix(policy[0], "-lfu") && len(d.Evidence.HotKeys) == 0:
		remedy = "run redis-cli --hotkeys -i 0.01"
	case atLeast("8.2", "8.0") && n.mode() == "cluster" && !slotKnown && len(d.Evidence.SlotStats) == 0:
		remedy = "set cluster-slot-stats-enabled yes and run redis-cli cluster slot-stats orderby cpu-usec limit 100"
	}
	return "on " + d.label(n) + ", " + remedy + ", and import that too"
}

// assessOthers returns the inputs that a scenario needs but servers know little about, and the
// reasons to doubt the scenario as a whole.
func (d *Draft) assessOthers() (all []assessment) {
	e, c := d.Evidence, &d.Costs
	add := func(applies bool, figure string, b basis, detail, remedy string) {
		if applies {
			all = append(all, assessment{figure: figure, basis: b, detail: detail, remedy: remedy})
		}
	}
	omissions, library := d.omissions(), ""
	if known, _ := d.clientLibrary(); known == "" {
		library = "client.library, "
	}
	add(d.conflicts != nil, "state", unknown, "the sources conflict, as "+strings.Join(d.conflicts, "; "),
		"collect all output at the same time")
	add(omissions != nil, "work", unknown,
		"the scenario leaves out "+strings.Join(omissions, ". It also leaves out "), "")
	add(d.errorRate > maxErrorRate, "errors", unknown,
		text.Percent(d.errorRate)+" of the simulated operations fail, but the real ones may not", "")
	add(!d.isLoadGuessed() && !e.hasSufficientRecording() &&
		e.anyLoad(func(l *Load) bool { return l.period == sinceStartup }),
		"peak load", unknown, "the scenario has the average since startup", collectBusy)
	add(d.CostsFitted && !d.isLoadGuessed() && !d.isCurrent(e.busiestNode().Load), "fit", unknown,
		"no source shows the CPU usage under the recorded load, so the scenario was not checked against it",
		collectInfo)
	add(d.sends(wire.Command.Publishes), "subscribers", unknown,
		"the scenario publishes messages, but has no subscribers", "")
	add(d.sends(wire.Command.Blocks), "consumers", unknown,
		"no source shows how many there are, or how long a job takes", "")
	n, bytes := e.worstLoad((*Load).bytes)
	if n != nil && e.layout.nodeType == "" && e.linkSpeed == 0 &&
		bytes > min(max(1e6, largeBytes*n.Load.Rate()), 50e6) {
		add(true, "bandwidth", unknown,
			fmt.Sprintf("%s transfers %s/s, and the scenario has no limit", d.label(n), text.Bytes.Short(bytes)),
			"import the output of ethtool eth0, or set network.node_bandwidth")
	}
	add(slices.ContainsFunc(d.Workloads, func(w Workload) bool {
		return w.Elements > 0 && !e.BigKeys[w.Keys[0]].isLarge()
	}),
		"collection sizes", estimated, "from the time that it takes to read them", "run redis-cli --bigkeys -i 0.01")
	add(d.CostsFitted && c.WakeUp > 0 && e.busiestNode().cpu() < 0.5, "costs at higher loads", estimated,
		fmt.Sprintf("the overhead per read is assumed to fall from %s to %s as nodes stop sleeping",
			formatDuration(c.Request), formatDuration(c.busyRequest())),
		"import again at a higher load")
	add(len(e.Pings) == 0, "network latency", estimated, "a typical value",
		"run redis-cli --latency on an application host")
	add(true, "client settings", estimated,
		"servers do not show the clients' timeouts, retries, pool limits or CPU time",
		"check "+library+"client.connections and, for large replies, client.cpu_per_value")
	return all
}

// sends reports whether the scenario has a command with the given property.
func (d *Draft) sends(property func(wire.Command) bool) bool {
	return !d.isLoadGuessed() &&
		slices.ContainsFunc(sortedByValue(d.offeredRates()), func(name string) bool { return is(name, property) })
}

// largeBytes is the mean size of a request and its reply from which bytes cost more than commands.
const largeBytes = 8 << 10

// maxErrorRate is the highest share of failed operations that is not a problem.
const maxErrorRate = 0.001

// summarize returns all that the scenario's [basis] table says about the sources.
func (d *Draft) summarize() result.Evidence {
	summary := result.Evidence{Nodes: slices.DeleteFunc(slices.Clone(d.fit), func(n result.NodeFit) bool {
		return n.CPU+n.Ops == 0
	})}
	for _, a := range append(d.assess(), d.assessOthers()...) {
		if a.basis != measured {
			summary.Inputs = append(summary.Inputs,
				result.Input{
					Name:   a.figure,
					Basis:  result.Basis(a.basis.String()),
					Detail: a.detail,
					Remedy: a.remedy,
					Cases:  a.cases,
				})
		}
	}
	for _, o := range d.observe() {
		if o.Severity >= notReproduced {
			summary.Symptoms = append(summary.Symptoms, result.Symptom{Rule: o.Rule, Message: o.Message})
		}
	}
	return summary
}
