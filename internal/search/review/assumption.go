package review

import (
	"cmp"
	"context"
	"errors"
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

// An assumption is an input that the user has not stated or cannot know, with the unfavorable end of its range.
type assumption struct {
	result.Assumption
	set patch.Patch // the settings at that end; may be nil

	// See [result.Sensitivity].
	cell, needed *cell
	phase        int
	lacksKeys    bool
}

// varyAssumptions lists the assumptions, and measures the cheapest plan at the unfavorable end of each.
func (r *reviewer) varyAssumptions(ctx context.Context) error {
	peak := duty{r.today, peakOf(r.phases)}
	cheapest := r.cheapest()
	if cheapest != nil {
		peak = cheapest.peak().duty
	}
	loaded, err := r.load(peak.strategy, r.patch(peak.design, peak.Demand))
	if err != nil {
		return err
	}
	in := inputs{loaded, &loaded.Strategies[0].Settings}
	all := slices.Concat([]assumption{in.cpuSpeed(), r.fittedSpeed(), in.enhancedIO()}, in.traffic(),
		in.environment(), r.omissions(peak))
	r.assumptions = slices.DeleteFunc(all, func(a assumption) bool { return a.Name == "" })
	for i := range r.assumptions {
		if a := &r.assumptions[i]; a.Worse != "" && cheapest != nil {
			if err := r.vary(ctx, cheapest.plan, a); err != nil {
				return err
			}
		}
	}
	return nil
}

// vary measures the plan's tightest stages at the unfavorable end of a, and stops at the first that does not pass.
// It records that in a, or else the peak.
func (r *reviewer) vary(ctx context.Context, p *plan, a *assumption) error {
	for _, s := range r.tightestStages(p) {
		d, demand := s.design, s.Demand
		var err error
		d.approach, err = r.with(d.approach, change{Set: a.set})
		if err != nil || r.node(d.approach, d.machine) == nil {
			return nil // The extreme does not suit the scenario, as writes do not suit some types of keys.
		}
		c, err := r.measure(ctx, d, demand, capacity.Plain)
		if errors.Is(err, ErrLacksKeys) { // An earlier stage must not speak for the whole plan.
			a.cell, a.lacksKeys = nil, true
			return nil
		}
		if err != nil || c.checks == nil {
			return err
		}
		if a.cell == nil || !c.checks.Passed() {
			a.cell, a.phase = c, s.last
		}
		if c.hasMissed() {
			a.needed, err = r.resize(ctx, c.duty)
		}
		if !c.checks.Passed() {
			return err
		}
	}
	return nil
}

// tightestStages returns the peak of p, followed by each other stage that uses the most of some resource. A plan takes
// its steps late, so an early stage can have less to spare than the peak.
func (r *reviewer) tightestStages(p *plan) []stage {
	all := []stage{*p.peak()}
	for resource := range result.NodeResources {
		use := func(s stage) float64 { return r.predict(s.design, s.Demand)[resource] }
		tightest := slices.MaxFunc(p.stages, func(a, b stage) int { return cmp.Compare(use(a), use(b)) })
		if use(tightest) > use(all[0]) && !slices.Contains(all, tightest) {
			all = append(all, tightest)
		}
	}
	return all
}

// resize returns the cell of the smallest cluster in the family of d that serves its demand, or nil if there is none.
func (r *reviewer) resize(ctx context.Context, d duty) (*cell, error) {
	p, err := r.search(ctx, func() *plan {
		counts := d.shardCounts(r.mostShards(d.Demand))
		i := slices.IndexFunc(counts, func(n int) bool { return r.mayServe(r.design(d.family, n), d.Demand) })
		if i < 0 {
			return nil
		}
		return &plan{stages: []stage{{duty: duty{r.design(d.family, counts[i]), d.Demand}, start: d.Demand}}}
	})
	if errors.Is(err, ErrLacksKeys) {
		return nil, nil
	} else if p == nil {
		return nil, err
	}
	if c := r.find(p.stages[0].design, d.Demand); c.checks.Passed() {
		return c, nil
	}
	return nil, nil
}

// omissions returns the parts of the scenario that the runs of a duty change or leave out.
func (r *reviewer) omissions(s duty) (all []assumption) {
	add := func(applies bool, name, value string) {
		if applies {
			omitted := result.Assumption{Name: name, Value: value, Basis: result.Unknown}
			all = append(all, assumption{Assumption: omitted})
		}
	}
	add(!s.canSimulateFailover() || !r.today.canSimulateFailover(), "Failures",
		s.settings.Provider()+" fails a single shard over by its own means, which we cannot simulate")
	addsThreads := func(c *option) bool { return c.peak().threadCount() > r.today.threadCount() }
	add(slices.ContainsFunc(r.options, addsThreads), "I/O threads",
		"their gain is modeled, and has not been measured on real servers")
	add(lab.EventsOff(r.settings) != nil, "The scenario's events", "turned off")
	for _, w := range s.settings.Workloads {
		add(w.IsClosedLoop(), "Load of "+w.Name, "a multiple of it has that many more workers, which may do less each")
	}
	for _, c := range s.scaled(result.Demand{Load: s.Load, Data: 1}) {
		add(true, "Consumers of "+c.Path.Keys()[1], fmt.Sprint(c.Value, " at the peak, whose cost is not included"))
	}
	if c := r.find(s.design, s.Demand); c != nil && c.fidelity == capacity.Confirmed && c.checks.Passed() {
		missesForks := s.settings.Node.SaveInterval() > s.settings.Duration && c.checks.Find(result.ForkRun) == nil
		add(missesForks, "Forks for snapshots", "their pauses are not in the runs, which would have to last "+
			text.Span(s.settings.Node.SaveInterval().Seconds()))
		add(c.checks[0].NeededSeconds > 0 && c.checks.Find(result.ScheduleRun) == nil, "Rare commands and bursts",
			"the runs have few of them; for more, set a duration of "+text.Span(c.checks[0].NeededSeconds))
	}
	return all
}

// fittedSpeed returns the speed that has been fitted to the measured CPU, if any.
func (r *reviewer) fittedSpeed() (a assumption) {
	const plausible = 3 // times faster or slower
	speed := r.settings.Node.Costs.Speed
	if r.scenario.MeasuredCPU == 0 || speed == nil {
		return a
	}
	a.Name, a.Basis = "Fitted CPU speed", result.Measured
	a.Value = fmt.Sprint(text.Round(*speed, 2), " times the usual, to match the measured CPU")
	if max(*speed, 1 / *speed) > plausible {
		a.Value += ". A value so far from 1 often means that a rate or a command in the scenario is wrong"
		a.Basis = result.Unknown
	}
	return a
}

// inputs holds a scenario with one strategy, and the settings of that.
type inputs struct {
	*scenario.Scenario
	*scenario.Settings
}

// written returns the first of the given settings that the scenario has.
func (in inputs) written(paths ...patch.Path) (scenario.Written, bool) {
	for _, path := range paths {
		if w, ok := in.Written(in.Strategies[0].Name, path); ok {
			return w, true
		}
	}
	return scenario.Written{}, false
}

// guess returns the assumption for some settings that stand for each other, which have the given value by default. It
// has no name if the scenario states one of them, and does not call it a guess.
func (in inputs) guess(name, byDefault string, paths ...patch.Path) assumption {
	w, ok := in.written(paths...)
	if ok && w.Basis != result.Guessed {
		return assumption{}
	}
	return assumption{
		Assumption: result.Assumption{Name: name, Value: cmp.Or(w.Value, byDefault), Basis: result.Guessed},
	}
}

// orWorse returns a with the unfavorable end of its range.
func (a assumption) orWorse(worse string, set patch.Patch) assumption {
	a.Worse, a.set = worse, set
	return a
}

// cpuSpeed returns the assumption about the speed of the nodes, unless the scenario gives it for their type.
func (in inputs) cpuSpeed() assumption {
	node := &in.Node
	a := in.guess("CPU speed", "",
		"node.costs.speed", "node.costs.command", "node.costs.connection", "node.costs.event_loop")
	speed := catalog.DefaultSpeed()
	if node.Hardware != nil && node.Speed.Basis != catalog.Specified {
		speed, a.Name, a.Basis = node.Speed, "CPU speed", result.Published
	} else if node.Hardware != nil && node.Hardware.Speed.Basis == catalog.Specified {
		return assumption{}
	}
	_, model := experiment.Describe(in.Scenario, in.Settings)
	a.Value = text.Rate.Short(model.GetsPerSecond) + " per node for small GETs"
	low := speed.Low / speed.Typical
	set := patch.Set("node.costs.speed", text.Round(max(low**cmp.Or(node.Costs.Speed, new(1.0)), 0.001), 4))
	if io := node.Costs.IOSpeedup; io != nil { // A speed alone would replace the node type's speedup.
		set = set.Merge(capacity.SetIOSpeedup(*io))
	}
	return a.orWorse(text.Percent(1-low)+" slower CPUs", set)
}

// enhancedIO returns the assumption about the I/O speedup of the node type, if that is an estimate.
func (in inputs) enhancedIO() assumption {
	if a := capacity.EnhancedIO(&in.Node); a != nil {
		a.Value = "the catalog's estimate of its gain" // Its own value would be a second speed of the same nodes.
		return assumption{Assumption: *a, set: capacity.SetIOSpeedup(in.Node.IOSpeedup.Low)}
	}
	return assumption{}
}

// traffic returns the assumptions about the clients and their workloads.
func (in inputs) traffic() []assumption {
	const times = 20 // Each process batches less if there are more.
	processes := min(times*in.Client.Processes, 1000)
	library := in.guess("Client library", "an ideal one", "client.library")
	if needsIdealClient(in.Settings) { // Real ones can take much longer to recover.
		library.Basis = result.Unknown
		library.Value = "we assumed one that times out after " + text.Seconds(idealTimeout.Seconds()) +
			" and follows a failover; set client.library to test yours"
	}
	all := []assumption{
		in.guess("Client processes", fmt.Sprint(in.Client.Processes), "client.processes").
			orWorse(text.Plural(processes, "client process"), patch.Set("client.processes", processes)),
		library,
	}
	for _, w := range in.Workloads {
		if w.Kind != workloads.KindKeys || w.PartOf != "" || w.Count <= 1 {
			continue
		}
		at, of := patch.Workload(w.Name).Join, " of "+w.Name
		halfWrites := patch.Set(patch.Key("get"), 0.5).Set(patch.Key("set"), 0.5)
		all = append(all,
			in.guess("Value size"+of, text.Bytes.Short(float64(w.ValueSize)), at("value_size"), at("value_sizes")).
				orWorse("values 4 times as large in "+w.Name, patch.Set(at("value_size"), 4*w.ValueSize)),
			in.guess("Commands"+of, "only reads", at("mix")).
				orWorse("50% writes in "+w.Name, patch.Set(at("mix"), halfWrites)),
			in.guess("Key popularity"+of, "uniform", at("popularity"), at("weights"), at("tag_weights")).
				orWorse("typical skew (Zipf 0.9) in "+w.Name, patch.Set(at("popularity"), "zipf(0.9)")))
	}
	return all
}

// environment returns the assumptions about the network and the servers.
func (in inputs) environment() []assumption {
	network := &in.Network
	latency := in.guess("One-way latency", text.Seconds(network.Latency.Mean().Seconds()),
		"network.latency", "network.zone_latency")
	if _, isStated := in.written("network.latency"); isStated {
		high := network.Latency.Mean()
		for _, between := range slices.Concat(network.ZoneLatency...) {
			high = max(high, between.Mean())
		}
		high = (2 * high).Round(time.Microsecond)
		latency = latency.orWorse("a latency of "+text.Seconds(high.Seconds()), patch.Set("network.latency", high))
	}
	all := []assumption{latency}
	if in.AssumesZoneLatency {
		between := text.Seconds(network.BetweenZones().Seconds())
		all = append(all, in.guess("One-way latency between zones", between, "network.latency.between"))
	}
	all = append(all, in.guess("Persistence", "no snapshots and no AOF", "node.save", "node.appendonly"))
	if in.Cluster.Zones > 1 {
		all = append(all, in.guess("Zones of the clients", "spread over all zones", "client.zones"))
	}
	if timeout, path := in.FailureTimeout(); path != "" {
		all = append(all, in.guess("Failure timeout", text.Seconds(timeout.Seconds()), path))
	}
	if excess := in.Node.ResidentExcess; excess > 0 && in.TotalMemory() > 0 {
		all = append(all, in.guess("Resident memory beyond the data",
			text.Bytes.Short(float64(excess))+" on every node, whatever its size and data"))
	}
	if in.Cluster.HasSlots() {
		all = append(all, in.guess("Address of a node that stops", "the same afterward", "cluster.restart_address"))
	}
	var unlimited []string
	if in.Node.Maxmemory == 0 && in.TotalMemory() == 0 {
		unlimited = append(unlimited, "memory")
	}
	if network.NodeBandwidth == 0 {
		unlimited = append(unlimited, "bandwidth")
	}
	return append(all, in.guess(text.Capitalize(strings.Join(unlimited, " and ")), "unlimited"))
}
