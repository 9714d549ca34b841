package review

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/search/capacity"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/workloads"
)

// An assumption is a row of the report, with the patch for the unfavorable end of its range.
type assumption struct {
	result.Assumption
	set patch.Patch // nil if it is not varied
}

// assumptions lists the inputs of the review.
func (r *reviewer) assumptions() []assumption {
	o := cmp.Or(r.answer, r.unchanged)
	all := slices.Concat([]assumption{o.cpuSpeed(), o.enhancedIO(), o.dataGrowth(&r.Options)}, o.traffic(),
		[]assumption{o.latency(r.settings), o.persistence()}, o.hardware(r.settings), o.failover())
	if o.strategy != r.Strategy {
		all = append(all, r.ownStrategy(o.strategy))
	}
	return slices.DeleteFunc(all, func(a assumption) bool { return a.Name == "" })
}

// varyAssumptions runs the answer at the unfavorable end of the range of each input.
func (r *reviewer) varyAssumptions(ctx context.Context) error {
	r.varied = map[string]*result.Check{}
	all := slices.DeleteFunc(r.assumptions(), func(a assumption) bool { return a.set == nil || r.answer == nil })
	for _, a := range all {
		r.ahead(ctx, a.vary)
	}
	for _, a := range all {
		if err := a.vary(r, ctx); err != nil && !lab.CannotRun(err) {
			return err
		}
	}
	return r.tryTodayAtBest(ctx)
}

// vary runs the answer of r at the unfavorable end of the range of a.
func (a assumption) vary(r *reviewer, ctx context.Context) error {
	q := r.query(r.answer, capacity.Plain)
	q.Patch = slices.Concat(q.Patch, a.set)
	c, err := r.searcher.CheckNormal(ctx, q)
	if err == nil {
		r.varied[a.Name] = result.Checks{c}.Named("worse " + strings.ToLower(a.Name))[0]
	}
	return err
}

// tryTodayAtBest finds out whether today's cluster misses the target only because the review does not take the
// provider's figure for enhanced I/O at face value.
func (r *reviewer) tryTodayAtBest(ctx context.Context) error {
	o := r.unchanged
	node := &o.settings.Node
	if capacity.EnhancedIO(node) == nil || len(o.healthy) == 0 || o.healthy[0].SLO.IsMet() {
		return nil
	}
	if capacity.PressureOf(o.healthy[0]).Memory > 1 { // Faster I/O would not help with that.
		return nil
	}
	q := r.query(o, capacity.Plain)
	q.Patch = q.Patch.Merge(capacity.SetIOSpeedup(node.IOSpeedup.High))
	check, err := r.searcher.CheckNormal(ctx, q)
	if err == nil && check.SLO.IsMet() {
		r.todayAtBest = result.Checks{check}.Named("today at best")[0]
	}
	return lab.UnlessTooLarge(err)
}

// ownStrategy returns what a strategy of the scenario assumes, such as the size of compressed values.
func (r *reviewer) ownStrategy(name string) assumption {
	s, _ := r.load(name, nil) // It was loaded when it became an option.
	var settings []string
	for _, c := range s.Strategies[0].Changes {
		if value, isText := c.Value.(string); isText { // As in the other rows, it has no quotes.
			settings = append(settings, string(c.Path)+" = "+value)
		} else {
			settings = append(settings, c.Line())
		}
	}
	return assumption{Assumption: result.Assumption{
		Name: "Strategy " + name, Value: strings.Join(settings, "; "), Basis: result.Stated, Source: "in the scenario",
	}}
}

// stated returns an assumption for the settings at the given paths, with the weakest basis
// among them. A setting that the scenario leaves out has the value fallback.
func (o *option) stated(name, fallback string, paths ...patch.Path) assumption {
	a := assumption{Assumption: result.Assumption{Name: name, Basis: result.Stated, Source: "in the scenario"}}
	measured, written := len(paths) > 0, 0
	var values []string
	for _, path := range paths {
		w, ok := o.scenario.Written(o.strategy, path)
		switch {
		case !ok:
			a.Basis, a.Source, w.Value = result.Guessed, "a default", fallback
			if source, isOwn := catalog.ServiceOf(o.settings.Provider()).SourceOfDefault(string(path)); isOwn {
				a.Basis, a.Source = result.Published, source.Title
			}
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

func (o *option) cpuSpeed() assumption {
	node := &o.settings.Node
	typical := *cmp.Or(node.Costs.Speed, new(1.0))
	a := assumption{
		Assumption: result.Assumption{Basis: result.Guessed, Source: "the " + node.Costs.Profile + " cost profile"},
	}
	if node.Hardware != nil && node.Hardware.Speed.Basis == catalog.Specified {
		a.Basis, a.Source = basisOf(node.Hardware.Speed.Figure())
	}
	isOwn := false // whether the scenario gives the speed that the catalog scales
	for _, cost := range []patch.Path{
		"node.costs.command", "node.costs.connection", "node.costs.event_loop", "node.costs.speed",
	} {
		if _, ok := o.scenario.Written(o.strategy, cost); ok {
			a = o.stated("", "", cost)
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
	_, model := experiment.Describe(o.scenario, o.settings)
	low := speed.Low / speed.Typical
	a.Name, a.Value = "CPU speed", text.Rate.Short(model.GetsPerSecond)+" per node for small GETs"
	a.Worse = text.Percent(1-low) + " slower CPUs"
	a.set = patch.Set("node.costs.speed", text.Round(max(typical*low, 0.001), 4))
	if io := node.Costs.IOSpeedup; io != nil { // A speed alone would replace the node type's speedup.
		a.set = a.set.Merge(capacity.SetIOSpeedup(*io))
	}
	return a
}

// enhancedIO returns the assumption about the I/O speedup of o's node type. It has no name
// if there is nothing to assume.
func (o *option) enhancedIO() (a assumption) {
	node := &o.settings.Node
	switch io, estimate := node.IOSpeedup, capacity.EnhancedIO(node); {
	case node.Hardware == nil:
	case estimate != nil:
		a = assumption{Assumption: *estimate, set: capacity.SetIOSpeedup(io.Low)}
	case node.Hardware.EnhancedIO && io.Typical == 1 && node.IOThreads == 1 && node.Speed.Basis != catalog.Specified:
		a.Assumption = result.Assumption{Name: "Enhanced I/O", Value: "no gain", Basis: result.Guessed,
			Source: "no figure was found for this size"}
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

// dataGrowth returns the assumption about the amount of data at the peak.
func (o *option) dataGrowth(asked *Options) assumption {
	const beyondForecast = 1.2
	a := assumption{
		Assumption: result.Assumption{
			Name:   "Data growth",
			Value:  "no growth",
			Basis:  result.Guessed,
			Source: "a default",
		},
	}
	var forecast []string
	if asked.DataGrowth != 1 {
		forecast = append(forecast, text.Factor(asked.DataGrowth)+" today's data")
	}
	if asked.Growth > 0 && asked.Months == 0 {
		forecast = append(forecast, "growth of "+text.Share.Short(asked.Growth)+" per month")
	}
	if forecast != nil {
		a.Value, a.Basis, a.Source = strings.Join(forecast, ", and then "), result.Stated, "a forecast"
	}
	if set := growData(o.scenario, beyondForecast); set != nil && o.settings.Node.Maxmemory > 0 {
		a.Worse, a.set = text.Percent(beyondForecast-1)+" more data", set
	}
	return a
}

// persistence returns the assumption about snapshots and the AOF.
func (o *option) persistence() assumption {
	node := &o.settings.Node
	a := o.stated("Persistence", "", o.firstWritten("", "node.save", "node.appendonly"))
	var kinds []string
	if node.Save != "" {
		kinds = append(kinds, fmt.Sprintf("snapshots (save %s)", node.Save))
	}
	if node.AppendOnly {
		kinds = append(kinds, "AOF with appendfsync "+node.AppendFsync)
	}
	a.Value = cmp.Or(text.List(kinds), "no snapshots and no AOF")
	return a
}

// traffic returns the assumptions about the workloads.
func (o *option) traffic() (all []assumption) {
	var keyed []*scenario.Workload // those that choose their own keys and values
	var rates []patch.Path
	for i := range o.settings.Workloads {
		w := &o.settings.Workloads[i]
		if w.Kind == workloads.KindKeys && w.PartOf == "" {
			keyed = append(keyed, w)
		}
		if w.Rate > 0 && w.PartOf == "" {
			rates = append(rates, patch.Workload(w.Name).Join("rate"))
		}
	}
	rate := o.stated("Today's load", "", rates...)
	if rates != nil {
		rate.Value = text.Rate.Short(peakRate(o.settings))
		all = append(all, rate)
	}
	if o.settings.Cluster.Zones > 1 {
		all = append(all, o.stated("Zones of the clients", "spread over all zones", "client.zones"))
	}
	for i := range o.settings.Workloads {
		if w := &o.settings.Workloads[i]; w.PartOf != "" {
			all = append(all, o.stated("Share of "+w.Name, "", patch.Workload(w.Name).Join("share")))
		}
	}
	for _, setting := range []struct {
		name, fallback, extreme string
		keys                    []patch.Path // the setting and its alternatives
		value                   func(*scenario.Workload) any
	}{
		{"Value size", "100B", "values 4 times as large",
			[]patch.Path{"value_size", "value_sizes"},
			func(w *scenario.Workload) any { return 4 * w.ValueSize }},
		{"Command mix", "only reads", "50% writes", []patch.Path{"mix"},
			func(*scenario.Workload) any { return patch.Set(patch.Key("get"), 0.5).Set(patch.Key("set"), 0.5) }},
		{"Key popularity", "equally popular keys", "typical skew (Zipf 0.9)",
			[]patch.Path{"popularity", "weights", "tag_weights"},
			func(*scenario.Workload) any { return "zipf(0.9)" }},
	} {
		var paths []patch.Path
		var set patch.Patch
		var varied []string
		for _, w := range keyed {
			path := o.firstWritten(patch.Workload(w.Name), setting.keys...)
			_, isSet := o.scenario.Written(o.strategy, path)
			guessed := !isSet ||
				setting.keys[0] == "value_size" && w.ValueSize > 0 && o.stated("", "", path).Basis == result.Guessed
			paths = append(paths, path)
			if guessed && w.Count > 1 {
				set = set.Set(path, setting.value(w))
				varied = append(varied, w.Name)
			}
		}
		if paths == nil {
			break
		}
		a := o.stated(setting.name, setting.fallback, paths...)
		_, err := o.scenario.Apply(scenario.Variant{Base: o.strategy, Patch: slices.Concat(o.overrides, set)})
		if set != nil && err == nil {
			// the extreme may not suit the type of the keys
			a.Worse, a.set = setting.extreme, set
			if len(varied) < len(keyed) {
				a.Worse += " in " + text.List(varied)
			}
		}
		all = append(all, a)
	}
	return all
}

// firstWritten returns the path of the first key in a table that the scenario sets, or
// else that of the first key.
func (o *option) firstWritten(table patch.Path, keys ...patch.Path) patch.Path {
	for _, key := range keys {
		if _, ok := o.scenario.Written(o.strategy, table.Join(key)); ok {
			return table.Join(key)
		}
	}
	return table.Join(keys[0])
}

func (o *option) latency(today *scenario.Settings) assumption {
	a := o.stated("One-way latency", "100us", o.firstWritten("", "network.latency", "network.zone_latency"))
	if o.settings.Cluster.Zones > 1 && today.Cluster.Zones <= 1 {
		a.Basis, a.Source = result.Guessed, "the new zones are assumed to add no latency"
	}
	if a.Basis == result.Guessed {
		high := 250 * time.Microsecond
		if o.settings.Cluster.Zones > 1 {
			high = time.Millisecond
		}
		network := &o.settings.Network
		for _, assumed := range append(slices.Concat(network.ZoneLatency...), network.Latency) {
			high = max(high, 2*assumed.Mean())
		}
		high = high.Round(50 * time.Microsecond)
		set := patch.Set("network.latency", high)
		if _, ok := o.scenario.Written(o.strategy, "network.zone_latency"); ok { // it takes precedence
			zones := len(network.ZoneLatency)
			row := slices.Repeat([]time.Duration{high}, zones)
			set = patch.Set("network.zone_latency", slices.Repeat([][]time.Duration{row}, zones))
		}
		shown := text.Seconds(high.Seconds())
		a.Worse, a.set = "a latency of "+shown, set
	}
	return a
}

// hardware returns the assumptions about o's nodes, other than their speed.
func (o *option) hardware(today *scenario.Settings) (all []assumption) {
	figures := o.settings.NodeFigures()
	if figures == nil {
		all = []assumption{
			o.stated("Usable memory", "unlimited", "node.maxmemory"),
			o.stated("Bandwidth", "unlimited", "network.node_bandwidth"),
		}
		if memory := o.settings.Node.Maxmemory; memory > 0 {
			all[0].Value = catalog.FormatMemory(memory)
		}
		if node := &o.settings.Node; node.MemoryLimit > 0 && node.Maxmemory > 0 {
			all[0].Value += ", or " + text.Percent(float64(node.Maxmemory)/float64(node.MemoryLimit)) +
				" of the pod's memory"
			if node.MemoryLimit != today.Node.MemoryLimit {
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
	return all
}

// failover returns the assumptions that affect only the outcome of failures.
func (o *option) failover() []assumption {
	timeout, path := o.settings.FailureTimeout()
	all := []assumption{o.stated("Client library", "an idealized client", "client.library")}
	if path != "" {
		all = append(all, o.stated("Failure detection timeout", timeout.String(), path))
	}
	if c := &o.settings.Cluster; c.Kind == scenario.KindCluster {
		all = append(
			all,
			o.stated("Full slot coverage required", fmt.Sprint(c.RequireFullCoverage), "cluster.require_full_coverage"),
		)
	}
	return all
}
