package advice

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

// retestLeaders retests the options to recommend. The next best takes the place of one that fails.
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

// retest refutes c if it does not hold up in a host crash or in a longer run. A test that is too
// large to simulate becomes a caveat.
func (a *advisor) retest(c *Candidate) error {
	c.retest = new(result.Retest)
	for _, test := range []func(*Candidate) (string, error){a.crashHost, a.rerun} {
		failure, err := test(c)
		if errors.Is(err, cluster.ErrTooLarge) {
			c.Result.Caveats = union(c.Result.Caveats, "too large to retest")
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
	again := *c
	hasEvent := slices.ContainsFunc(c.Settings.Events, func(e fault.Event) bool { return !e.When.Never() })
	hasBurst := slices.ContainsFunc(
		c.Settings.Workloads,
		func(w scenario.Workload) bool { return w.Kind.Info().Periodic },
	)
	if hasEvent || hasBurst {
		if _, err := a.run(trial{seedOffset: freshSeeds, seeds: 1}, &again); err != nil {
			return "", err
		}
		if again.Result.SLO.Verdict == result.Fail {
			return "misses the SLO with another seed", nil
		}
	}
	lengthen := func(s *scenario.Scenario) { s.Strategies[0].Settings.Duration *= longer }
	r, err := a.run(trial{seedOffset: freshSeeds, seeds: 1, change: lengthen}, &again)
	if err != nil {
		return "", err
	}
	c.retest.Rerun = &result.Rerun{Seed: r.Seeds[0], Duration: r.Duration, SLO: again.Result.SLO}
	if again.Result.SLO.Verdict == result.Fail {
		return "misses the SLO in a longer run", nil
	}
	return "", nil
}

// crashHost compares how c and the original strategy recover when the host of a primary goes silent. It describes
// the failure if only the original recovers, and adds a caveat to c if c takes much longer.
func (a *advisor) crashHost(c *Candidate) (failure string, err error) {
	const muchLonger, noticeableS = 2, 5
	was := a.original.Settings
	timeout, _ := was.FailureTimeout()
	if timeout == 0 || was.Cluster.Replicas.Max() == 0 || !slices.ContainsFunc(c.Proposals, Proposal.affectsRecovery) {
		return "", nil
	}
	before, err := a.recovery(*a.original)
	if err != nil {
		return "", err
	}
	after, err := a.recovery(*c)
	if err != nil {
		return "", err
	}
	c.retest.Crash = &result.Crash{Recovered: after.Recovered, RecoveryS: after.RecoveryS}
	switch {
	case !before.Recovered:
	case !after.Recovered:
		return "does not recover from a host crash", nil
	case after.RecoveryS > max(muchLonger*before.RecoveryS, before.RecoveryS+noticeableS):
		c.Result.Caveats = union(c.Result.Caveats, fmt.Sprintf("recovers from a host crash in %s instead of %s",
			text.Seconds(after.RecoveryS), text.Seconds(before.RecoveryS)))
	}
	return "", nil
}

// affectsRecovery reports whether p changes a setting of the client library or of failover.
func (p Proposal) affectsRecovery() bool {
	isFailover := slices.ContainsFunc(
		failoverMitigations,
		func(m mitigation) bool { return m.name == p.mitigation.name },
	)
	_, timeout := p.problem.FailureTimeout()
	return slices.ContainsFunc(p.Settings, func(s Setting) bool {
		takes := scenario.Takes(s.Path)
		return takes == result.TakesClient || s.Path == timeout || isFailover && takes == result.TakesDeployment
	})
}

// crashProbe has the light load and the event that replace a scenario's own in [advisor.recovery].
const crashProbe = `
workload.probe = { kind = "keys", keys = "probe:%d", count = 1000, rate = "200/s", mix = { get = 0.5, set = 0.5 } }
event.crash = { at = "2s", do = "crash-host", node = "primary 0" }
`

// recovery simulates a host crash with the servers and the client library of c, and returns its outcome.
func (a *advisor) recovery(c Candidate) (*result.Fault, error) {
	const processes, slack = 4, 10 * time.Second
	parsed, err := scenario.Parse("crash.toml", []byte(crashProbe), scenario.Options{})
	if err != nil {
		return nil, err
	}
	probe := &parsed.Strategies[0].Settings
	for _, w := range c.Settings.Workloads {
		probe.Workloads[0].ReadFrom = cmp.Or(probe.Workloads[0].ReadFrom, w.ReadFrom)
	}
	probe.Events[0].Nodes[0].I = c.Settings.Cluster.Primaries - 1 // Clients may depend on the first one.
	crash := func(s *scenario.Scenario) {
		s.SLO = nil
		settings := &s.Strategies[0].Settings
		settings.Workloads, settings.Events = probe.Workloads, probe.Events
		// A client that reloads its map only because it happens to see the brief CLUSTERDOWN recovers by luck.
		settings.Cluster.RequireFullCoverage = false
		client := &settings.Client
		client.Processes = min(client.Processes, processes)
		timeout, _ := settings.FailureTimeout()
		toNotice := client.Timeout + client.RefreshMinInterval + client.RefreshInterval
		settings.Warmup = time.Second
		settings.Duration = maxFailoverTime(timeout) + min(2*toNotice, 5*time.Minute) + slack
	}
	if _, err := a.run(trial{seeds: 1, change: crash}, &c); err != nil {
		return nil, err
	}
	return cmp.Or(c.Result.Accounting.Fault, &result.Fault{Recovered: true}), nil
}
