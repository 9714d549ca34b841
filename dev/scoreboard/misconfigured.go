package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim"
)

const (
	// The next setting is drawn after this many sites, or after this many in which the change had to be simulated.
	maxSites, maxTrials = 100, 16

	confirmingSeeds = 3   // seeds on which the SLO must be met before the change, and missed after it
	clearMargin     = 1.3 // least factor between a limit and the values on either side of it

	// Advice takes dozens of runs, so a case must be cheap.
	maxEstimatedCPU = 30_000 * scenario.CPUPerOperation
	maxCommands     = 300_000
)

// generateMisconfigured returns the case of kind [OneSetting] for a seed, with one of the
// changeable settings as its fault and others as decoys.
//
// It draws a setting first, and then looks for a site in which changing it does harm. Drawing both
// together would fill the scoreboard with the few settings that do harm everywhere.
func generateMisconfigured(
	ctx context.Context, seed uint64, changeable []scenario.Setting, drawSite func(*rng) *site,
) (*Case, error) {
	stream := sim.NewStream(seed, "faults "+OneSetting)
	candidates := slices.Clone(changeable)
	shuffle(&rng{Stream: stream}, candidates)
	var sites []*baseline // shared by all settings, which saves half of the runs
	for i := range candidates {
		for draw, trials := 0, 0; draw < maxSites && trials < maxTrials; draw++ {
			if draw == len(sites) {
				sites = append(sites, newBaseline(ctx, drawSite(&rng{Stream: stream.Sub(draw)}), changeable))
			}
			b := *sites[draw]
			b.site = b.clone()
			b.rng = rng{Stream: stream.Sub(draw).Sub(i)}
			value := b.drawChange(&candidates[i])
			if value == nil {
				continue
			}
			trials++
			c, err := b.misconfigure(ctx, candidates[i].Path, value)
			if err != nil {
				return nil, fmt.Errorf("seed %d, %s: %w", seed, candidates[i].Path, err)
			}
			if c != nil {
				c.Seed = seed
				return c, nil
			}
		}
	}
	return nil, fmt.Errorf("seed %d: no setting did harm", seed)
}

// A baseline is a site before any setting is changed.
type baseline struct {
	*site
	loaded     *scenario.Scenario // nil if the site is invalid or too large
	outcome    func() (*result.Strategy, error)
	changeable []scenario.Setting
}

func newBaseline(ctx context.Context, s *site, changeable []scenario.Setting) *baseline {
	s.sort()
	outcome := sync.OnceValues(func() (*result.Strategy, error) { return s.simulate(ctx, 0) })
	return &baseline{s, s.load(0), outcome, changeable}
}

// everydaySite draws a small deployment and something that happens to it.
func everydaySite(r *rng) *site {
	s := newSite(r, []kind{{prepare: everyday}})
	s.addHappening()
	return s
}

// everyday prepares a small deployment with some of the features that applications commonly use.
func everyday(s *site) {
	fastNodes(s)
	s.noEvents, s.smallData = true, true
	s.primaries, s.replicas = min(s.primaries, 4), pick(s, 1, 1, 2)
	s.seconds, s.rate = 7, s.between(700, 1500)
	s.library = pick(s, "", pick(s, pooledLibraries...), pick(s, multiplexedLibraries...),
		pick(s, "redisson", "lettuce@6.8", "node-redis@4.7", pick(s, pooledLibraries...)))
	s.nodeTimeout = pick(s, 0.5, 1)
	if s.oneIn(6) {
		s.set("cluster.down_after", duration(s.nodeTimeout))
		s.deployment, s.primaries, s.nodeTimeout = "sentinel", 1, 0
	}
	if !s.oneIn(3) {
		s.set("client.timeout", duration(s.between(0.1, 0.5)))
	}
	if s.library == "" && s.oneIn(2) {
		s.set("client.retries", pick(s, 3, 10, 20))
	}
	if s.oneIn(4) {
		s.set("client.read_from", pick(s, "replica", "any", "nearest"))
	}
	if s.oneIn(6) {
		s.setAll("client.cache", table{"entries": 5000, "ttl": duration(s.between(0.1, 2))})
	}
	if s.oneIn(4) {
		s.addWorkload(table{"kind": "batch", "command": "mget", "keys": s.name() + ":%d", "count": 5000,
			"size": pick(s, 5, 20), "rate": perSecond(s.rate / 20)})
	}
	if s.oneIn(8) {
		s.addWorkload(table{"keys": s.name() + ":%d", "count": 2000, "mix": table{"set": 1}, "wait_replicas": 1,
			"rate": perSecond(s.rate / 10)})
	}
}

// addHappening adds one of the things that happen to every cluster sooner or later, or nothing.
func (s *site) addHappening() {
	replica := fmt.Sprintf("replica %d.0", s.victim)
	handover := replica
	if s.deployment == "sentinel" {
		handover = "sentinel 0"
	}
	happenings := []table{
		nil,
		{"do": "kill", "node": s.node()},
		{"do": "kill", "node": s.node(), "for": duration(s.between(2, 4)), "keep_data": true},
		{"do": "crash-host", "node": s.node()},
		{"do": "stall", "node": s.node(), "block_time": duration(s.between(0.05, 2))},
		{"do": "failover", "node": handover},
		{"do": pick(s, "kill", "crash-host"), "node": replica},
		{"do": "partition", "node": s.node(), "for": duration(s.between(0.3, 3))},
		{"do": "degrade-link", "node": s.node(), "latency": duration(s.between(1e-3, 0.1)), "for": "3s"},
		{"do": "crash-client", "node": "clients"},
		{"do": "rolling-restart", "downtime": "200ms", "keep_data": true},
	}
	if s.deployment == "" {
		happenings = append(happenings,
			table{"do": "reshard", "node": s.node(), "count": whole(s.between(200, 1500))},
			table{"do": "move-slots", "node": s.node(), "slots": fmt.Sprint("0-", whole(s.between(200, 1500)))})
	}
	happening := pick(s, happenings...)
	if happening == nil {
		return
	}
	s.addEvent(happening)
	s.set("node.repl_diskless_sync_delay", "0s") // A node that comes back is in sync before the run ends.
	if happening["do"] == "rolling-restart" {
		s.set("duration", duration(3*s.seconds))
		s.set("load", 0.3)
	}
}

// A pair is two scenarios that differ in one setting.
type pair struct{ healthy, harmed settings }

func (p pair) with(path string, value any) pair {
	return pair{p.healthy.with(path, value), p.harmed.with(path, value)}
}

// drawChange returns another value for a setting, which is [patch.Default] to leave it out. It returns nil if the
// loader rejects the value or has a note on it: such a change has no effect, or takes no search to find.
func (b *baseline) drawChange(target *scenario.Setting) any {
	if b.loaded == nil {
		return nil
	}
	value := otherValue(&b.rng, target, valueIn(&b.loaded.Strategies[0].Settings, target.Path))
	if b.get(target.Path) != patch.Default && b.oneIn(3) {
		value = patch.Default
	}
	if value == nil {
		return nil
	}
	if changed := b.with(target.Path, value).load(0); changed == nil || len(changed.Notes()) > len(b.loaded.Notes()) {
		return nil
	}
	return value
}

// misconfigure changes a setting, and returns a case if that does clear harm. Half of the time, it also returns
// one if the change does clear good: the harmed scenario is then the baseline, which seldom states the setting.
func (b *baseline) misconfigure(ctx context.Context, path string, value any) (*Case, error) {
	p := pair{b.settings, b.with(path, value)}
	after, err := p.harmed.simulate(ctx, 0)
	if after == nil {
		return nil, err
	}
	before, err := b.outcome()
	if before == nil {
		return nil, err
	}
	slo := b.drawSLO()
	if !slo.separates(before, after) {
		if b.oneIn(2) || !slo.separates(after, before) {
			return nil, nil
		}
		p, before = pair{p.harmed, p.healthy}, after
	}
	if p, err = b.addDecoySettings(ctx, p, path, slo, before); err != nil {
		return nil, err
	}
	return b.confirm(ctx, p, path, slo)
}

// addDecoySettings states up to four other settings in both scenarios. A decoy must not make a metric of the healthy
// one more than 10% worse than it is in before, and must not cure the harmed one.
func (b *baseline) addDecoySettings(
	ctx context.Context, p pair, planted string, slo sloShape, before *result.Strategy,
) (pair, error) {
	unchanged := Case{objectives: sloShape{slo.metrics, 1.1}.fit(before)}
	candidates := slices.Clone(b.changeable)
	shuffle(&b.rng, candidates)
	wanted := pick(b, 2, 3, 4)
	for i := 0; i < len(candidates) && wanted > 0; i++ {
		path, value := candidates[i].Path, b.drawChange(&candidates[i])
		if path == planted || value == nil || b.get(path) != patch.Default {
			continue
		}
		next := p.with(path, value)
		healthy, errHealthy := next.healthy.simulate(ctx, 0)
		harmed, errHarmed := next.harmed.simulate(ctx, 0)
		if err := cmp.Or(errHealthy, errHarmed); err != nil {
			return p, err
		}
		if healthy != nil && harmed != nil && unchanged.MeetsSLO(healthy) && slo.separates(healthy, harmed) {
			p = next
			b.decoys = append(b.decoys, Subject{"setting", path})
			wanted--
		}
	}
	return p, nil
}

// confirm sets an SLO that the healthy scenario meets on several seeds, and returns the case if the harmed one
// clearly misses the same objective on all of them.
func (s *site) confirm(ctx context.Context, p pair, planted string, slo sloShape) (*Case, error) {
	var healthy, harmed []*result.Strategy
	for seed := range uint64(confirmingSeeds) {
		before, errBefore := p.healthy.simulate(ctx, seed)
		after, errAfter := p.harmed.simulate(ctx, seed)
		if before == nil || after == nil {
			return nil, cmp.Or(errBefore, errAfter)
		}
		healthy, harmed = append(healthy, before), append(harmed, after)
	}
	objectives := slo.fit(healthy...)
	missed := slices.IndexFunc(objectives, func(o objective) bool {
		return !slices.ContainsFunc(harmed, func(run *result.Strategy) bool { return !o.isClearlyMissed(run) })
	})
	if missed < 0 {
		return nil, nil
	}
	cure := settings{{planted, p.healthy.get(planted)}}
	c := &Case{
		Kind: OneSetting,
		Text: p.harmed.with("slo", expressions(objectives)).String(),
		Faults: []Fault{{
			Kind: OneSetting, Culprits: blame(Subject{"setting", planted}), harms: objectives[missed].isClearlyMissed,
			change: fmt.Sprintf("%s is %s instead of %s, and misses %v",
				planted, describe(p.harmed.get(planted)), describe(p.healthy.get(planted)), objectives[missed]),
		}},
		Decoys: s.decoys, Cure: "\n[strategy.cure]\n" + cure.lines(), objectives: objectives,
	}
	// The program adds default objectives, and requires events to finish.
	cured, err := Run(ctx, c.Text+c.Cure, scenario.Options{})
	if err != nil || !cured.Strategy("cure").SLO.IsMet() {
		return nil, err
	}
	c.Result, err = Run(ctx, c.Text, scenario.Options{})
	return c, err
}

// describe returns a setting's value as TOML, or says that the file leaves it out.
func describe(value any) string {
	if value == patch.Default {
		return "unstated"
	}
	return literal(value)
}

// load returns the scenario with the given number added to its seed, or nil if it is invalid or too large.
func (s settings) load(seed uint64) *scenario.Scenario {
	o := scenario.Options{Seed: new(uint64(s.get("seed").(int)) + seed)}
	loaded, err := scenario.Parse("case.toml", []byte(s.String()), o)
	if err != nil || loaded.EstimateCPU() > maxEstimatedCPU {
		return nil
	}
	return loaded
}

// simulate returns the outcome of the scenario that load returns. It returns nil if there is none, or if the
// run turns out to be too large.
func (s settings) simulate(ctx context.Context, seed uint64) (*result.Strategy, error) {
	loaded := s.load(seed)
	if loaded == nil {
		return nil, nil
	}
	r, err := experiment.Run(ctx, loaded, experiment.Options{Jobs: 1})
	if err != nil {
		return nil, fmt.Errorf("%w\n%v", err, s)
	}
	rate := 0.0
	for _, n := range r.Strategies[0].Nodes {
		rate += n.Commands
	}
	if rate*loaded.Strategies[0].Settings.Duration.Seconds() > maxCommands {
		return nil, nil
	}
	return &r.Strategies[0], nil
}

// An sloShape is an SLO without its limits.
type sloShape struct {
	metrics []string
	slack   float64 // factor between the worst value of a healthy run and the limit
}

// plausibleLimits holds the range of the limits that someone might set on each metric.
var plausibleLimits = map[string]struct{ least, most float64 }{
	"p99":           {100e-6, 3},
	"errors.rate":   {0.001, 0.25},
	"recovery_time": {0.5, 6},
	"lost_writes":   {10, 1000},
	"stale.rate":    {0.005, 0.25},
}

// drawSLO chooses the metrics of an SLO. It always limits latency and errors.
func (s *site) drawSLO() sloShape {
	slo := sloShape{[]string{"p99", "errors.rate"}, pick(s, clearMargin, 1.5, 2)}
	for _, metric := range []string{"recovery_time", "lost_writes", "stale.rate"} {
		if s.oneIn(2) {
			slo.metrics = append(slo.metrics, metric)
		}
	}
	return slo
}

// fit returns objectives that all the runs meet. It returns nil if the runs are too bad for a plausible SLO.
func (slo sloShape) fit(runs ...*result.Strategy) (objectives []objective) {
	for _, metric := range slo.metrics {
		o := objective{metric: metric, limit: plausibleLimits[metric].least, margin: clearMargin}
		for _, run := range runs {
			o.limit = max(o.limit, round(slo.slack*o.value(run)))
		}
		if o.limit > plausibleLimits[metric].most {
			return nil
		}
		objectives = append(objectives, o)
	}
	return objectives
}

// separates reports whether harmed clearly misses the SLO that fits healthy.
func (slo sloShape) separates(healthy, harmed *result.Strategy) bool {
	return slices.ContainsFunc(slo.fit(healthy), func(o objective) bool { return o.isClearlyMissed(harmed) })
}
