package review

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/capacity"
	"hotslot/internal/catalog"
	"hotslot/internal/experiment"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/reports/text"
	"hotslot/result"
	"hotslot/workloads"
)

// An assumption is a row of the report, with the unfavorable end of its range.
type assumption struct {
	result.Assumption
	condition string   // such as "If the nodes are 25% slower"
	set       []string // the overrides that make the condition true; nil if the assumption is not varied
}

// assumptions lists the inputs of the review. If best meets the target, it also checks best at the unfavorable
// end of each range and, if resize is set, finds the number of shards that it would take there.
func (r *reviewer) assumptions(ctx context.Context, best *testedDesign, resize bool) ([]result.Assumption, error) {
	all := slices.Concat([]assumption{r.cpuSpeed(best), enhancedIO(best)}, r.data(), r.traffic(),
		[]assumption{r.latency(best), r.persistence()},
		r.hardware(best), r.failover(best))
	all = slices.DeleteFunc(all, func(a assumption) bool { return a.Name == "" })
	out := make([]result.Assumption, len(all))
	var tasks []func() error
	for i, a := range all {
		row := &out[i]
		*row = a.Assumption
		if !best.passes() || r.isMisled {
			row.Range, row.Effect = "", ""
		} else if a.set != nil {
			tasks = append(tasks, func() error {
				harm, err := r.harmOf(ctx, best, a, resize)
				row.Effect, row.Sensitive = cmp.Or(harm, "None."), harm != ""
				return err
			})
		}
	}
	if err := capacity.InParallel(tasks...); err != nil {
		return nil, err
	}
	return out, nil
}

// harmOf says how best misses the target under the condition of a. It returns "" if best still meets it.
func (r *reviewer) harmOf(ctx context.Context, best *testedDesign, a assumption, resize bool) (string, error) {
	q := r.atPeak(best)
	usual, err := r.searcher.Check(ctx, q)
	if err != nil {
		return "", err
	}
	// A short run may put the recommended cluster just above a limit. Allow for that
	// difference, so that only the assumption can change the answer.
	if usual.Strategy != nil {
		short, full := usageOf(usual.Strategy), usageOf(best.peak.Strategy)
		allow := func(limit, short, full float64) float64 { return min(1, limit*max(1, 1.02*short/cmp.Or(full, 1))) }
		q.MaxCPU, q.MaxNetwork = allow(q.MaxCPU, short.CPU, full.CPU), allow(q.MaxNetwork, short.Network, full.Network)
	}
	q.Set = slices.Concat(best.set, a.set)
	q.Coarse = true
	q.SkipCosts = true
	check, err := r.searcher.Check(ctx, q)
	if err != nil || check.Passed {
		return "", err
	}
	problem := "the cluster misses the SLO"
	switch q := check.Limit.SLO.Quantity; {
	case q.Topic == result.AboutBandwidth:
		problem = "the nodes run short of bandwidth"
	case isBusiestCPU(q):
		problem = "the busiest node reaches " + text.Percent(usageOf(check.Strategy).CPU) + " CPU"
	case q.Metric == "memory.needed":
		problem = "the fullest primary needs " + text.Percent(usageOf(check.Strategy).Memory) + " of its memory"
	case check.Limit.DuringSnapshot:
		problem += " during snapshots"
	}
	if resize {
		p := best.design
		p.minShards = best.shards
		sized, err := r.size(ctx, p, func(sizing *capacity.Query) {
			q.Set = slices.Concat(sizing.Set, a.set)
			*sizing = q
		})
		if err != nil {
			return "", err
		}
		if sized.passes() && sized.shards > best.shards {
			problem += fmt.Sprintf(", and %d shards would meet the target", sized.shards)
		}
	}
	return a.condition + ", " + problem + ".", nil
}

// stated returns an assumption for the settings at the given paths, with the weakest basis
// among them. A setting that the scenario leaves out has the value fallback.
func (r *reviewer) stated(name, fallback string, paths ...string) assumption {
	a := assumption{Assumption: result.Assumption{Name: name, Basis: result.Stated, Source: "in the scenario"}}
	measured, written := len(paths) > 0, 0
	var values []string
	for _, path := range paths {
		w, ok := r.scenario.Written(r.Strategy, path)
		switch {
		case !ok:
			a.Basis, a.Source, w.Value = result.Guessed, "a default", fallback
		case w.Basis == result.Guessed:
			a.Basis, a.Source = result.Guessed, "marked so in the scenario"
		}
		if !slices.Contains(values, w.Value) {
			values = append(values, w.Value)
		}
		measured = measured && w.Basis == result.Measured
		if ok {
			written++
		}
	}
	if written > 0 && written < len(paths) {
		a.Source = "a default for some workloads"
	}
	if measured && a.Basis == result.Stated {
		a.Basis, a.Source = result.Measured, "marked so in the scenario"
	}
	a.Value = strings.Join(values, "; ")
	if len(values) > 3 {
		a.Value = "differs by workload"
	}
	return a
}

// measurementError is how far the simulated CPU time of a node can be from the real one for
// the traffic that it was calibrated with. Other traffic has larger errors; see docs/design/trust.md.
const measurementError = 0.15

func (r *reviewer) cpuSpeed(c *testedDesign) assumption {
	node := &c.settings.Node
	typical := *cmp.Or(node.Costs.Speed, new(1.0))
	a := assumption{
		Assumption: result.Assumption{Basis: result.Guessed, Source: "the " + node.Costs.Profile + " cost profile"},
	}
	if node.Hardware != nil && node.Hardware.Speed.Basis == catalog.Specified {
		a.Basis, a.Source = basisOf(node.Hardware.Speed.Figure())
	}
	isOwn := false // whether the scenario gives the speed that the catalog scales
	for _, cost := range []string{"command", "connection", "event_loop", "speed"} {
		if _, ok := r.scenario.Written(r.Strategy, "node.costs."+cost); ok {
			a = r.stated("", "", "node.costs."+cost)
			isOwn = true
		}
	}
	speed := catalog.DefaultSpeed()
	if a.Basis == result.Measured {
		speed = catalog.Speed{Low: 1 - measurementError, Typical: 1, High: 1 + measurementError}
	}
	if node.Hardware != nil && node.Speed.Basis != catalog.Specified {
		speed = node.Speed
		a.Basis, a.Source = basisOf(speed.Figure())
		if isOwn {
			a.Basis, a.Source = result.Guessed, "the speed in the scenario, scaled to this node type"
		}
	}
	_, model := experiment.Describe(r.scenario, c.settings)
	low, high := speed.Low/speed.Typical, speed.High/speed.Typical
	a.Name, a.Value = "CPU speed", text.Rate.Short(model.GetsPerSecond)+" per node for small GETs"
	a.Range = fmt.Sprintf("%s slower to %s faster", text.Percent(1-low), text.Percent(high-1))
	a.condition = "If the nodes are " + text.Percent(1-low) + " slower"
	a.set = []string{fmt.Sprintf("node.costs.speed=%.4g", max(typical*low, 0.001))}
	if io := node.Costs.IOSpeedup; io != nil { // A speed alone would replace the node type's speedup.
		a.set = append(a.set, setIOSpeedup(*io))
	}
	return a
}

func setIOSpeedup(speedup float64) string { return fmt.Sprintf("node.costs.io_speedup=%.4g", speedup) }

// enhancedIO returns the assumption about the I/O speedup of c's node type. It has no name
// if there is nothing to assume.
func enhancedIO(c *testedDesign) (a assumption) {
	node := &c.settings.Node
	switch io := node.IOSpeedup; {
	case node.Hardware == nil:
	case io.Basis != catalog.Specified:
		a.Name, a.Value = "Enhanced I/O", "socket I/O at "+text.Factor(io.Typical)+" speed"
		a.Basis, a.Source = basisOf(io.Figure())
		a.Range = text.Factor(io.Low) + " to " + text.Factor(io.High)
		a.condition = "If socket I/O runs at only " + text.Factor(io.Low) + " speed"
		a.set = []string{setIOSpeedup(io.Low)}
	case node.Hardware.EnhancedIO && io.Typical == 1 && node.IOThreads == 1 && node.Speed.Basis != catalog.Specified:
		a.Assumption = result.Assumption{Name: "Enhanced I/O", Value: "no gain", Basis: result.Guessed,
			Source: "no figure was found for this size", Effect: "Not varied. With a gain, fewer shards may be enough."}
	}
	return a
}

// basisOf translates the basis of a figure in the catalog.
func basisOf(f catalog.Figure) (basis result.Basis, source string) {
	switch f.Basis {
	case catalog.Specified:
		return result.Stated, "in the scenario"
	case catalog.Published:
		return result.Published, f.Source.Title
	case catalog.Unknown:
		return result.Unknown, "left out of the review"
	case catalog.Derived:
		return result.Published, "estimated from " + f.Source.Title
	}
	return result.Guessed, "no benchmark was found"
}

// data returns the assumptions about the amount of data: today's in each workload that holds a
// notable part of it, and its growth.
func (r *reviewer) data() (all []assumption) {
	const notable, beyondForecast = 0.05, 1.2
	_, total := storedData(r.settings.Workloads...)
	for _, w := range r.settings.Workloads {
		if keys, bytes := storedData(w); bytes >= notable*total && w.PartOf == "" {
			path := r.firstWritten("workload."+w.Name+".", []string{"total_size", "count", "keys"})
			a := r.stated("Data in "+w.Name, "", path)
			if !strings.HasSuffix(path, ".total_size") {
				a.Value = text.Plural(keys, "key")
			}
			all = append(all, a)
		}
	}
	growth := assumption{
		Assumption: result.Assumption{
			Name:   "Data growth",
			Value:  "none",
			Basis:  result.Guessed,
			Source: "a default; see --data-growth",
		},
	}
	if r.DataGrowth != 1 {
		growth.Value, growth.Source = text.Factor(r.DataGrowth)+" today's", "a forecast"
	}
	if set := r.growData(r.DataGrowth * beyondForecast); set != nil && r.settings.Node.Maxmemory > 0 {
		more := text.Percent(beyondForecast-1) + " more"
		growth.Range = "up to " + more
		growth.condition, growth.set = "With "+more+" data", set
	}
	return append(all, growth)
}

// storedData returns the number of keys in the workloads, and the size of their values.
func storedData(all ...scenario.Workload) (keys, bytes float64) {
	for _, w := range all {
		n := float64(float64(w.Count) * float64(max(1, len(w.Fields))))
		keys, bytes = keys+n, bytes+float64(n*float64(w.StoredBytes()))
	}
	return keys, bytes
}

// persistence returns the assumption about snapshots and the AOF.
func (r *reviewer) persistence() assumption {
	node := &r.settings.Node
	a := r.stated("Persistence", "", r.firstWritten("node.", []string{"save", "appendonly"}))
	var kinds []string
	if node.Save != "" {
		kinds = append(kinds, fmt.Sprintf("snapshots (save %s)", node.Save))
	}
	if node.AppendOnly {
		kinds = append(kinds, "AOF with appendfsync "+node.AppendFsync)
	}
	a.Value, a.Effect = cmp.Or(text.List(kinds), "no snapshots and no AOF"), "Not varied."
	switch {
	case node.Forks():
		a.Effect += " The SLO must also hold while a snapshot is being written."
	case node.CPULimit > 0 && node.CPULimit < float64(node.IOThreads+1):
		a.Effect += " A snapshot would compete with the clients for the CPU limit. " +
			"If your nodes write any, set node.save."
	}
	return a
}

// traffic returns the assumptions about the workloads.
func (r *reviewer) traffic() (all []assumption) {
	var keyed []*scenario.Workload // those that choose their own keys and values
	var rates []string
	for i := range r.settings.Workloads {
		w := &r.settings.Workloads[i]
		if w.Kind == workloads.KindKeys && w.PartOf == "" {
			keyed = append(keyed, w)
		}
		if w.Rate > 0 && w.PartOf == "" {
			rates = append(rates, "workload."+w.Name+".rate")
		}
	}
	rate := r.stated("Today's load", "", rates...)
	rate.Value = text.Rate.Short(cmp.Or(peakRate(r.settings), r.normal.Strategy.Throughput.Mean))
	all = append(all, rate)
	if r.settings.Cluster.Zones > 1 {
		all = append(all, r.stated("Zones of the clients", "all in zone 0", "client.zones"))
	}
	for i := range r.settings.Workloads {
		if w := &r.settings.Workloads[i]; w.PartOf != "" {
			all = append(all, r.stated("Share of "+w.Name, "", "workload."+w.Name+".share"))
		}
	}
	for _, setting := range []struct {
		name, fallback, extreme, condition string
		keys                               []string // the setting and its alternatives
		value                              func(*scenario.Workload) string
	}{
		{"Value size", "100B", "up to 4 times as large", "If values are 4 times as large",
			[]string{"value_size", "value_sizes"},
			func(w *scenario.Workload) string { return fmt.Sprint(4 * w.ValueSize) }},
		{"Command mix", "only reads", "up to 50% writes", "If half of the commands are writes", []string{"mix"},
			func(*scenario.Workload) string { return "{ get = 0.5, set = 0.5 }" }},
		{"Key popularity", "uniform", "up to zipf(0.9)", "If popularity follows zipf(0.9)",
			[]string{"popularity", "weights"},
			func(*scenario.Workload) string { return `"zipf(0.9)"` }},
	} {
		var paths, set, varied []string
		for _, w := range keyed {
			path := r.firstWritten("workload."+w.Name+".", setting.keys)
			_, isSet := r.scenario.Written(r.Strategy, path)
			guessed := !isSet ||
				setting.keys[0] == "value_size" && w.ValueSize > 0 && r.stated("", "", path).Basis == result.Guessed
			paths = append(paths, path)
			if guessed && w.Count > 1 {
				set = append(set, path+"="+setting.value(w))
				varied = append(varied, w.Name)
			}
		}
		if paths == nil {
			break
		}
		a := r.stated(setting.name, setting.fallback, paths...)
		if _, err := r.scenario.With(r.Strategy, set...); set != nil && err == nil {
			// the extreme may not suit the type of the keys
			a.Range = setting.extreme
			a.condition, a.set = setting.condition, set
			if len(varied) < len(keyed) {
				a.Range += " (only in " + text.List(varied) + ")"
			}
		}
		all = append(all, a)
	}
	return all
}

// firstWritten returns the path of the first key below prefix that the scenario sets, or
// else that of the first key.
func (r *reviewer) firstWritten(prefix string, keys []string) string {
	for _, key := range keys {
		if _, ok := r.scenario.Written(r.Strategy, prefix+key); ok {
			return prefix + key
		}
	}
	return prefix + keys[0]
}

func (r *reviewer) latency(c *testedDesign) assumption {
	a := r.stated("Network latency, one way", "100us", r.firstWritten("network.", []string{"latency", "zone_latency"}))
	if c.settings.Cluster.Zones > 1 && r.settings.Cluster.Zones <= 1 {
		a.Basis, a.Source = result.Guessed, "the new zones are assumed to add no latency"
	}
	if a.Basis == result.Guessed {
		high := 250 * time.Microsecond
		if c.settings.Cluster.Zones > 1 {
			high = time.Millisecond
		}
		network := &r.settings.Network
		for _, assumed := range append(slices.Concat(network.ZoneLatency...), network.Latency) {
			high = max(high, 2*assumed.Mean())
		}
		high = high.Round(50 * time.Microsecond)
		set := quote.TOMLf("network.latency=%q", high)
		if _, ok := r.scenario.Written(r.Strategy, "network.zone_latency"); ok { // it takes precedence
			repeat := func(s string) string { return "[" + strings.Repeat(s+",", len(network.ZoneLatency)) + "]" }
			set = "network.zone_latency=" + repeat(repeat(quote.TOMLf("%q", high)))
		}
		shown := text.Seconds(high.Seconds())
		a.Range = "up to " + shown
		a.condition, a.set = "If the latency is "+shown, []string{set}
	}
	return a
}

// hardware returns the assumptions about c's nodes, other than their speed.
func (r *reviewer) hardware(c *testedDesign) (all []assumption) {
	figures := c.settings.NodeFigures()
	if figures == nil {
		for _, setting := range [][2]string{
			{"Usable memory", "node.maxmemory"},
			{"Bandwidth", "network.node_bandwidth"},
		} {
			all = append(all, r.stated(setting[0], "unlimited", setting[1]))
		}
		if memory := c.settings.Node.Maxmemory; memory > 0 {
			all[0].Value = catalog.FormatMemory(memory)
		}
		if node := &c.settings.Node; node.MemoryLimit > 0 && node.Maxmemory > 0 {
			all[0].Value += ", or " + text.Percent(float64(node.Maxmemory)/float64(node.MemoryLimit)) +
				" of the pod's memory"
			if node.MemoryLimit != r.settings.Node.MemoryLimit {
				all[0].Source = "the same share as today"
			}
		}
	}
	for _, f := range figures {
		a := assumption{Assumption: result.Assumption{Name: f.Name, Value: f.Value}}
		a.Basis, a.Source = basisOf(f)
		switch {
		case f.Setting == "node.costs.speed", f.Setting == "node.maxclients", f.Setting == "cluster.cores":
		case f.Setting == "node.io_threads" && f.Basis == catalog.Guessed: // see enhancedIO
		default:
			all = append(all, a)
		}
	}
	if c.passes() && c.peak.Monthly != nil && c.peak.Monthly.TransferBytes > 0 &&
		r.Load != 1 {
		a := r.stated("Hours per month at the peak", fmt.Sprint(scenario.HoursPerMonth), "prices.peak_hours")
		a.Effect = "Changes only the costs."
		all = append(all, a)
	}
	return all
}

// failover returns the assumptions that affect only the outcome of failures.
func (r *reviewer) failover(c *testedDesign) []assumption {
	timeout, path := c.settings.FailureTimeout()
	if !slices.ContainsFunc(c.failures, func(f result.FailureTest) bool { return f.Outcome != nil }) || path == "" {
		return nil
	}
	detection := r.stated("Failure detection timeout", timeout.String(), path)
	detection.Effect = "Not varied. An outage lasts at least this long."
	client := r.stated("Client library", "an idealized client", "client.library")
	if r.idealClient(c.strategy) != nil {
		client.Value += ", which times out after 2 s and reloads the slot map every second"
	}
	client.Effect = "Not varied. Timeouts and retries decide how many requests fail, and some libraries never recover."
	if c.settings.Cluster.Kind != scenario.KindCluster {
		return []assumption{detection, client}
	}
	return []assumption{detection, r.fullCoverage(c), client}
}

// fullCoverage returns the assumption about cluster-require-full-coverage. The ElastiCache
// User Guide gives its default under "Engine specific parameters".
func (r *reviewer) fullCoverage(c *testedDesign) assumption {
	a := r.stated("Full slot coverage", "", "cluster.require_full_coverage")
	a.Value, a.Effect = "not required", "Not varied. The other shards keep serving while one fails over."
	if c.settings.Cluster.RequireFullCoverage {
		a.Value, a.Effect = "required", "Not varied. The whole cluster briefly rejects commands during a failover."
		if t := c.settings.Node.Hardware; t != nil && t.Provider == "ElastiCache" {
			a.Effect += " ElastiCache does not require it by default. To match that, " +
				"set cluster.require_full_coverage = false."
		}
	}
	return a
}
