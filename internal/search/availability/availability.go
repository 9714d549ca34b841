// Package availability compares how two versions of a scenario recover from the loss of a primary or a zone.
package availability

import (
	"cmp"
	"slices"

	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// Recovery times depend on random timers, so a slowdown must be large. Whether clients recover at all
// can be luck too, so a regression of either kind must show in a clear majority of the seeds.
const (
	minTolerance  = 0.25
	minSeconds    = 1
	seeds         = 5
	clearMajority = 4
	minSeeds      = 2 // if these show no regression, a clear majority of all seeds is unlikely to
)

// A Comparer compares two versions of a scenario.
type Comparer struct {
	Scenarios [2]*scenario.Scenario // before and after
	Tolerance float64               // allowed regression, such as 0.3 for 30%; at least 25% is always allowed
	Simulate  func(*scenario.Scenario) (*result.Result, error)
}

// Compare simulates the light-load failures of a strategy, given its name in each version, and compares the worst case
// of each kind. It returns nil if either version turns off failure detection. Errors are those of Simulate,
// or [scenario.Errors] if a failure cannot be added to a scenario.
func (c *Comparer) Compare(strategy [2]string) (changes []result.RecoveryChange, err error) {
	var primaries, zones [2][]result.PlainRun
	for i, s := range c.Scenarios {
		if gossip, _ := s.Written(strategy[i], "cluster.gossip"); gossip.Value == "false" {
			return nil, nil
		}
		runs, err := capacity.LightFailures(s, strategy[i])
		if err != nil {
			return nil, err
		}
		for j := range runs {
			runs[j].Thresholds = nil // They are not compared, and some need additional runs.
		}
		primaries[i], zones[i] = runs[:1], runs[1:]
	}
	primary, err := c.compareWorst(result.PrimaryLoss, primaries)
	if err != nil || len(zones[0])+len(zones[1]) == 0 {
		return []result.RecoveryChange{primary}, err
	}
	zone, err := c.compareWorst(result.ZoneLoss, zones)
	return []result.RecoveryChange{primary, zone}, err
}

// compareWorst compares the worst of each version's runs. It stops early if the first seeds show no regression.
func (c *Comparer) compareWorst(loss result.Loss, runs [2][]result.PlainRun) (change result.RecoveryChange, err error) {
	var bySeed [2][]result.Recovery
	for seed := range uint64(seeds) {
		for i, s := range c.Scenarios {
			worst, err := c.worstOf(s, runs[i], c.Scenarios[1].Seed+seed)
			if err != nil {
				return change, err
			}
			bySeed[i] = append(bySeed[i], worst)
		}
		var regressions int
		change, regressions = c.judge(bySeed[0], bySeed[1])
		if change.Seeds == minSeeds && regressions == 0 {
			break
		}
	}
	change.Loss = loss
	return change, nil
}

// judge compares equally many seeds of each version. It pairs them by rank, so good and bad luck cancel out.
// It also returns the number of pairs that end worse or recover more slowly.
func (c *Comparer) judge(before, after []result.Recovery) (change result.RecoveryChange, regressions int) {
	before = slices.SortedFunc(slices.Values(before), bySeverity)
	after = slices.SortedFunc(slices.Values(after), bySeverity)
	var worse, slower []int
	for i := range after {
		if hasWorseOutcome(after[i], before[i]) {
			worse = append(worse, i)
		} else if c.isSlower(after[i], before[i]) {
			slower = append(slower, i)
		}
	}
	regressions = len(worse) + len(slower)
	shown := len(after) / 2
	if worse != nil {
		shown = worse[len(worse)/2]
	} else if regressions >= clearMajority && !slices.Contains(slower, shown) {
		shown = slower[len(slower)/2]
	}
	return result.RecoveryChange{
		Before:     before[shown],
		After:      after[shown],
		Seeds:      len(after),
		WorseSeeds: len(worse),
		Slower:     worse == nil && c.isSlower(after[shown], before[shown]),
		Fails:      regressions >= clearMajority,
	}, regressions
}

// worstOf simulates runs with one seed, and returns the worst recovery. A cluster in one zone has no runs.
func (c *Comparer) worstOf(s *scenario.Scenario, runs []result.PlainRun, seed uint64) (result.Recovery, error) {
	if len(runs) == 0 {
		return result.Recovery{OnlyZone: true}, nil
	}
	failing, err := s.Derive(runs...)
	if err != nil {
		return result.Recovery{}, err
	}
	failing.Seed, failing.Seeds = seed, 1
	r, err := c.Simulate(failing)
	if err != nil {
		return result.Recovery{}, err
	}
	all := []result.Recovery{{Recovered: true}} // A zone without nodes has no fault.
	for _, run := range r.Strategies {
		if f := run.Accounting.Fault; f != nil {
			recovery := result.Recovery{
				Recovered:     f.Recovered,
				Seconds:       f.RecoveryS,
				Unserved:      run.Control != nil && run.Control.Uncovered > 0,
				OutageSeconds: run.Control.LongestOutage() / 1e6,
			}
			recovery.Cause = causeOf(outcomeOf(recovery), &run)
			all = append(all, recovery)
		}
	}
	return slices.MaxFunc(all, bySeverity), nil
}

// causeOf returns the diagnostic of run that explains its outcome, or nil. The run's leading diagnostic may be about
// the outage before a failover, so those are preferred that say why it has not ended.
func causeOf(o outcome, run *result.Strategy) *result.Diagnostic {
	switch o {
	case slotsUnserved:
		return cmp.Or(run.Diagnostic(result.Minor, rule.NoQuorum, rule.NoReplica, rule.FailoverBlocked),
			run.Cause())
	case clientsStuck:
		return cmp.Or(run.Diagnostic(result.Minor, rule.StaleSlotMap, rule.TooFewReplicas), run.Cause())
	}
	return run.Cause()
}

// An outcome is the state at the end of a run.
type outcome int

// Outcomes, from best to worst.
const (
	recovered outcome = iota
	clientsStuck
	slotsUnserved
	noNodeLeft
)

func outcomeOf(r result.Recovery) outcome {
	switch {
	case r.Recovered:
		return recovered
	case r.OnlyZone:
		return noNodeLeft
	case r.Unserved:
		return slotsUnserved
	}
	return clientsStuck
}

// bySeverity orders recoveries from best to worst.
func bySeverity(a, b result.Recovery) int {
	return cmp.Or(cmp.Compare(outcomeOf(a), outcomeOf(b)), cmp.Compare(a.Seconds, b.Seconds))
}

// hasWorseOutcome reports whether after ends in a worse state, and not merely because its run is shorter.
func hasWorseOutcome(after, before result.Recovery) bool {
	needed := before.Seconds
	if !before.Recovered {
		needed = before.OutageSeconds
	}
	return outcomeOf(after) > outcomeOf(before) && (after.OnlyZone || after.Seconds > needed)
}

// isSlower reports whether after takes longer to recover by more than the tolerance.
func (c *Comparer) isSlower(after, before result.Recovery) bool {
	allowed := max(minSeconds, before.Seconds*max(minTolerance, c.Tolerance))
	return before.Recovered && after.Seconds-before.Seconds > allowed
}
