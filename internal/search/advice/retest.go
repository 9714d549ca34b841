package advice

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
)

// retestLeaders puts the candidates that would be recommended through the tests that are too slow for all of them.
// The next best takes the place of one that fails.
func (a *advisor) retestLeaders() error {
	for {
		leaders := a.search.leaders()
		i := slices.IndexFunc(leaders, func(c *Candidate) bool { return c.retest == nil })
		if i < 0 {
			return nil
		}
		if err := a.retest(leaders[i]); err != nil {
			return err
		}
	}
}

// retest refutes c if it does not hold up in a failure or in a longer run. A test that is too
// large to simulate becomes a caveat.
func (a *advisor) retest(c *Candidate) error {
	c.retest = new(result.Retest)
	for _, test := range []func(*Candidate) (string, error){a.compareRecoveries, a.rerun} {
		failure, err := test(c)
		if lab.CannotRun(err) {
			c.Result.Caveats = c.Result.Caveats.With(condition("too large to retest"))
		} else if err != nil {
			return err
		}
		if failure != "" {
			return a.search.refute(c, failure)
		}
	}
	return nil
}

// rerun runs c for three times as long with a new seed, because it may have been lucky or may only postpone the
// problem. A longer run dilutes an event or a rare burst, so with those it first repeats the original duration.
// It describes the failure if c misses the SLO only in these runs.
func (a *advisor) rerun(c *Candidate) (failure string, err error) {
	const longer = 3
	if c.Result.SLO.Verdict == result.Fail {
		return "", nil
	}
	fresh := withFreshSeeds(c.trial, 1)
	hasBurst := slices.ContainsFunc(
		c.Settings.Workloads,
		func(w scenario.Workload) bool { return w.Kind.Info().Periodic },
	)
	if c.trial.HasEvents() || hasBurst {
		r, err := a.run(fresh)
		if err != nil {
			return "", err
		}
		if r.Strategies[0].SLO.Verdict == result.Fail {
			return "misses the SLO with another seed", nil
		}
	}
	r, err := a.run(fresh.Lasting(longer * c.Settings.Duration))
	if err != nil {
		return "", err
	}
	c.retest.Rerun = &result.Rerun{Seed: r.Seeds[0], Duration: r.Duration, SLO: r.Strategies[0].SLO}
	if c.retest.Rerun.SLO.Verdict == result.Fail {
		return "misses the SLO in a longer run", nil
	}
	return "", nil
}

// lossNames completes "recovers from".
var lossNames = map[result.Loss]string{
	result.PrimaryLoss: "a primary's crash",
	result.ZoneLoss:    "the loss of a zone",
	result.HostLoss:    "a crash of a primary's host",
}

// compareRecoveries tests c as the check of a pull request would. It describes the failure if c ends in a worse state
// than the original strategy. If c only takes longer, that becomes a caveat, because it can be the price of the
// right fix: a longer node timeout stops false failovers, but delays real ones.
func (a *advisor) compareRecoveries(c *Candidate) (failure string, err error) {
	was := a.original.Settings
	timeout, _ := was.FailureTimeout()
	canFailOver := timeout > 0 && was.Cluster.Replicas.Max() > 0
	if !canFailOver || !slices.ContainsFunc(c.Proposals, Proposal.affectsRecovery) {
		return "", nil
	}
	changes, err := a.lab.CompareRecoveries(a.ctx, [2]lab.Version{
		{Scenario: a.scenario, Variant: scenario.Variant{Base: a.original.Name}},
		{Scenario: a.scenario, Variant: c.variant()},
	}, 0)
	if err := cmp.Or(context.Cause(a.ctx), err); err != nil {
		return "", err
	}
	var slower string
	// The last loss is that of a host, which is the one that most engineers think of.
	for _, change := range slices.Backward(changes) {
		if change.Loss == result.HostLoss {
			c.retest.Crash = &result.Crash{Recovered: change.After.Recovered, RecoveryS: change.After.Seconds}
		}
		switch {
		case !change.Fails:
		case !change.After.Recovered:
			c.stuckOn = change.After.Cause
			return "does not recover from " + lossNames[change.Loss], nil
		case slower == "":
			slower = fmt.Sprintf("recovers from %s in %s instead of %s", lossNames[change.Loss],
				text.Seconds(change.After.Seconds), text.Seconds(change.Before.Seconds))
		}
	}
	c.Result.Caveats = c.Result.Caveats.With(condition(slower))
	return "", nil
}

// affectsRecovery reports whether p configures the client library or the servers. A change to keys, commands or the
// size of the machines alters the load, which a probe at a light load does not show.
func (p Proposal) affectsRecovery() bool {
	return slices.ContainsFunc(p.Settings, func(s patch.Change) bool {
		takes := scenario.Takes(s.Path)
		return takes == result.TakesClient || takes == result.TakesDeployment
	})
}
