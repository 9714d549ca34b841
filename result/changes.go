package result

import (
	"math"
	"slices"

	"hotslot/internal/metric"
)

// ChangesSchema identifies the JSON format of [Changes].
const ChangesSchema = "hotslot.compare/6"

// Changes holds the differences between two results. The simulation is deterministic,
// so every difference comes from a change in the scenario, the seeds or the simulator.
type Changes struct {
	Schema     string            `json:"schema"`
	Before     Scenario          `json:"before"`
	After      Scenario          `json:"after"`
	Tolerance  float64           `json:"tolerance"`        // tolerated regression, such as 0.05 for 5%
	Strategies []StrategyChanges `json:"strategies"`       // those of the second result
	Verdict    Verdict           `json:"verdict"`          // Pass unless the Status blocks the change
	Settings   []SettingChange   `json:"settings"`         // empty if either result does not record its settings
	Partial    bool              `json:"partial,omitzero"` // either result is from an interrupted run

	Seeds int `json:"seeds"` // of the second version, including those that were added to rule out chance
	// FailuresSkipped reports that the recovery from failures was not tested, because a limit is missed anyway or,
	// if none is, because a harmful change in traffic is not accepted.
	FailuresSkipped bool `json:"failures_skipped,omitzero"`

	Warnings     []ChangeWarning `json:"warnings,omitempty"`     // those that do not belong to one strategy
	WarningsFail bool            `json:"warnings_fail,omitzero"` // warnings count as failures

	Approvals []Approval `json:"approvals,omitempty"` // for the warnings, and the failures other than thresholds
	// The names of the accept lines that match no change are in OldApprovals if the first scenario has them too.
	UnusedApprovals []string `json:"unused_approvals,omitempty"`
	OldApprovals    []string `json:"old_approvals,omitempty"`
}

// MissesLimit reports whether the change makes some strategy miss a threshold, or miss it by more.
func (c *Changes) MissesLimit() bool {
	return slices.ContainsFunc(c.Strategies, func(s StrategyChanges) bool {
		return len(s.MissesWith(StatusFailed)) > 0
	})
}

// A SettingChange is a setting whose value differs between two scenarios. The values are in
// TOML syntax, or empty where the scenario does not set the setting.
type SettingChange struct {
	Path   string `json:"path"`
	Before string `json:"before"`
	After  string `json:"after"`
	Line   int    `json:"line,omitzero"` // line in the second scenario's file; 0 if unknown
}

// StrategyChanges holds the differences for one strategy.
type StrategyChanges struct {
	Name string `json:"name"`
	// Misses lists what keeps the second version from passing "simulate run".
	Misses []Miss `json:"misses"`
	Doubts Doubts `json:"doubts,omitempty"` // about the second version and its failure tests
	// IsCompared is false for a new strategy, and for a what-if: one that is not the baseline and may miss the SLO in
	// both versions. The remaining fields are then empty, apart from the warnings about its assertions.
	IsCompared bool `json:"compared"`

	Question Asked `json:"question"`
	// Effects compares the first system on its own question and on the second one. Only the SLO judges them.
	Effects []MetricChange `json:"question_effects,omitempty"`
	// Causes lists the changed settings that apply to the strategy, apart from those that both systems were given.
	Causes []SettingChange `json:"causes,omitempty"`
	// Catches lists the known risks of the change that no run tests, as clauses. They do not affect the status, and
	// are unknown if a version is a saved result.
	Catches []string `json:"catches,omitempty"`

	Offered          [2]float64     `json:"offered_load"`      // open-loop ops/s, before and after
	Metrics          []MetricChange `json:"metrics"`           // those that either result has, most serious first
	NewFindings      []Diagnostic   `json:"new_findings"`      // findings only in the second result
	ResolvedFindings []Diagnostic   `json:"resolved_findings"` // findings only in the first result
	// why a metric got worse; empty if none did or the cause is unknown
	Reason string `json:"reason"`
	// differences between the recordings of applications
	Traffic []TrafficChange `json:"traffic,omitempty"`
	// no setting changed except those that describe a recording, so Metrics omits those per operation
	OnlyTraffic bool `json:"only_traffic,omitzero"`
	// the outcome of each kind of failure; empty if failures were not tested
	Recoveries []RecoveryChange `json:"recoveries,omitempty"`

	Warnings []ChangeWarning `json:"warnings,omitempty"`

	// Before and After are the outcomes that are compared. Both are nil after decoding from JSON.
	Before *Strategy `json:"-"`
	After  *Strategy `json:"-"`
}

// Asked says which question the two systems of a comparison have faced: the load, the faults and the duration, and
// with them the constants of the model.
type Asked string

// Values of Asked.
const (
	SameQuestion   Asked = "same"   // it has not changed
	SharedQuestion Asked = "shared" // it has changed, and both systems have faced the second one
	OwnQuestions   Asked = "own"    // the first result is saved, or its system cannot run the second question
)

// A Miss is a reason why a strategy fails or is inconclusive.
type Miss struct {
	Verdict Verdict `json:"verdict"` // Fail or Inconclusive
	// Threshold is nil if doubts void the SLO as a whole, or if the strategy does not miss the SLO as its file expects.
	Threshold *Threshold `json:"threshold,omitempty"`
	Doubts    Doubts     `json:"doubts,omitempty"` // those that make it inconclusive
	// IsNew is false if the first version has the same miss on its own question, and the second is no worse.
	IsNew bool `json:"new"`
	// IsSuspected reports that a miss that is not new looks worse than before, but the seeds do not confirm it.
	IsSuspected bool `json:"suspected,omitzero"`
}

// Status returns the status that m gives a comparison.
func (m Miss) Status() Status {
	switch {
	case !m.IsNew:
		return StatusStillFailing
	case m.Verdict == Fail:
		return StatusFailed
	}
	return StatusInconclusive
}

// MissesWith returns the misses of s that have the given status.
func (s *StrategyChanges) MissesWith(status Status) []Miss {
	return slices.DeleteFunc(slices.Clone(s.Misses), func(m Miss) bool { return m.Status() != status })
}

// Fails reports whether a threshold has begun to fail, a new finding or a change in traffic is harmful,
// or a metric or a recovery regressed by more than the tolerance.
func (s *StrategyChanges) Fails() bool {
	return len(s.MissesWith(StatusFailed)) > 0 || slices.ContainsFunc(s.NewFindings, s.IsHarmful) ||
		slices.ContainsFunc(s.Recoveries, func(c RecoveryChange) bool { return c.Fails }) ||
		slices.ContainsFunc(s.Traffic, func(c TrafficChange) bool { return c.Level == ChangeFails }) ||
		slices.ContainsFunc(s.Metrics, func(m MetricChange) bool { return m.Fails() })
}

// HasSuspicion reports whether a metric, a miss or a finding looks like a regression that the seeds do not confirm.
func (s *StrategyChanges) HasSuspicion() bool {
	return slices.ContainsFunc(s.Metrics, func(m MetricChange) bool { return m.Suspected && !m.Excused }) ||
		slices.ContainsFunc(s.Misses, func(m Miss) bool { return m.IsSuspected }) ||
		slices.ContainsFunc(s.NewFindings, s.MayBeHarmful)
}

// IsHarmful reports whether a new finding is a regression regardless of the metrics.
func (s *StrategyChanges) IsHarmful(f Diagnostic) bool { return !f.IsSuspected && !s.replacesWorse(f) }

// MayBeHarmful reports whether a new finding would be harmful if the seeds confirmed it.
func (s *StrategyChanges) MayBeHarmful(f Diagnostic) bool {
	return f.IsSuspected && !s.replacesWorse(f)
}

// replacesWorse reports whether a new finding replaces a worse one about the same part of the system, as when
// evictions replace rejected writes.
func (s *StrategyChanges) replacesWorse(f Diagnostic) bool {
	return slices.ContainsFunc(s.ResolvedFindings, func(gone Diagnostic) bool {
		return gone.Area == f.Area && gone.Severity > Warning &&
			(gone.Severity > f.Severity || gone.Severity == f.Severity && gone.Weight > f.Weight)
	})
}

// A RecoveryChange compares the worst case of one kind of failure, simulated at a light load.
type RecoveryChange struct {
	Loss   Loss     `json:"loss"`
	Before Recovery `json:"before"` // median of the WorseSeeds or, if there are none, of all seeds
	After  Recovery `json:"after"`
	Seeds  int      `json:"seeds"`
	// how many more seeds than before end without a recovery, enough replicas, some slots or any node
	WorseSeeds int `json:"worse_seeds"`

	Slower bool `json:"slower"` // no seed ends worse, but the median is slower by more than the tolerance
	Fails  bool `json:"fails"`  // more seeds end worse or are slower than chance explains, and that is not accepted

	Accepted bool `json:"accepted,omitzero"` // it would fail or warn without its [Approval]

	// Doubts are about the model and the input of the second version's tests. They are saved with its other doubts.
	Doubts Doubts `json:"-"`
}

// Warns reports whether some seeds end worse, but so few that it may be chance.
func (c RecoveryChange) Warns() bool { return !c.Fails && !c.Accepted && c.WorseSeeds > 0 }

// IsUnclear reports whether the recovery looks slower, but the seeds do not confirm it.
func (c RecoveryChange) IsUnclear() bool { return !c.Fails && !c.Accepted && c.Slower }

// IsNoWorse reports whether nothing suggests a regression.
func (c RecoveryChange) IsNoWorse() bool {
	return !c.Fails && !c.Accepted && !c.Slower && c.WorseSeeds == 0
}

// NeitherRecovers reports whether both runs end without a recovery, and nothing suggests a regression.
func (c RecoveryChange) NeitherRecovers() bool {
	return c.IsNoWorse() && !c.Before.Recovered && !c.After.Recovered
}

// ComparesOutages reports whether the versions are compared by [Recovery.OutageSeconds], because both serve every slot
// again after an outage, but neither recovers before its run ends.
func (c RecoveryChange) ComparesOutages() bool {
	newlyLacksReplicas := c.After.LacksReplicas && !c.Before.LacksReplicas
	return c.Before.isStuck() && c.After.isStuck() && c.After.OutageSeconds > 0 && !newlyLacksReplicas
}

// A Loss is a kind of failure.
type Loss string

// Values of Loss.
const (
	PrimaryLoss Loss = "primary" // the busiest primary is killed
	HostLoss    Loss = "host"    // the machine of the busiest primary goes silent
	ZoneLoss    Loss = "zone"    // the machines of one availability zone crash
)

// A Recovery is the outcome of a failure.
type Recovery struct {
	Recovered bool    `json:"recovered"`
	Seconds   float64 `json:"recovery_s"`         // see [Fault.RecoveryS]
	OnlyZone  bool    `json:"only_zone,omitzero"` // the zone holds every node, so its loss was not simulated

	Hangs         bool    `json:"hangs,omitzero"`    // it recovers, but leaves requests unanswered: a worse end
	Unserved      bool    `json:"unserved,omitzero"` // some slots are unavailable at the end of the run
	OutageSeconds float64 `json:"outage_s"`          // longest time that a slot is unavailable

	LacksReplicas bool `json:"lacks_replicas,omitzero"` // see [Fault.LacksReplicas]

	// Cause explains why there is no recovery, or else why it takes as long as it does. It may be nil.
	Cause *Diagnostic `json:"cause,omitempty"`
}

// isStuck reports whether clients are still affected although every slot is served.
func (r Recovery) isStuck() bool { return !r.Recovered && !r.Unserved && !r.OnlyZone }

// A MetricChange is the change in one metric.
type MetricChange struct {
	Quantity string            `json:"quantity"` // the metric and its selector, as a threshold names them
	Metric   metric.ID         `json:"metric"`
	Selector map[string]string `json:"selector,omitempty"` // see Quantity.Selector
	Label    string            `json:"label"`              // name in reports, such as "error rate"
	Currency string            `json:"currency,omitzero"`  // empty unless the metric is a cost
	Unit     string            `json:"unit"`               // see Threshold.Unit
	Before   Mean              `json:"before"`
	After    Mean              `json:"after"`
	Change   Number            `json:"change"` // After/Before - 1; unknown if Before is 0
	Verdict  Difference        `json:"verdict"`
	Topic    metric.Topic      `json:"topic"`
	Limit    Number            `json:"limit"` // the worst value that is within the tolerance
	// the mean regressed by more than the tolerance, but the verdict is IsUnclear
	Suspected       bool `json:"suspected,omitzero"`
	WithinTolerance bool `json:"within_tolerance"`     // false if the metric regressed by more than the tolerance
	IsResource      bool `json:"is_resource,omitzero"` // the metric is the share of a resource that is in use
	Excused         bool `json:"excused,omitzero"`     // it is accepted, or a change in traffic is judged in its place
	// Timing is that of Before and After.
	Timing [2]Timing `json:"timing,omitzero"`
}

// Fails reports whether the change makes the comparison fail.
func (m *MetricChange) Fails() bool { return !m.WithinTolerance && !m.Excused }

// IsNoise reports whether a change is not worth a reader's attention, because it is below 2%
// or too small to tell from the variation between seeds. A regression is never noise, and
// neither is a large change that more seeds might confirm.
func (m *MetricChange) IsNoise() bool {
	change := math.Abs(float64(m.Change))
	return m.Verdict == IsSame || m.WithinTolerance && change < 0.02 ||
		m.Verdict == IsUnclear && !m.Suspected && change < 0.25
}

// A Difference says whether a metric got better or worse.
type Difference string

// Values of Difference.
const (
	IsBetter           Difference = "better"
	IsLower            Difference = "lower" // of an amount for which less need not be better
	IsWorse            Difference = "worse"
	IsSame             Difference = "same"         // equal, or too close to matter
	IsUnknown          Difference = "unknown"      // one result has no value, or has it in another currency
	IsUnclear          Difference = "unclear"      // within the variation between seeds
	FollowsOfferedLoad Difference = "follows-load" // throughput changed only because the offered load did
)

// A SeedMetrics holds the metrics of one run by which two results are compared seed by seed.
type SeedMetrics struct {
	Seed uint64 `json:"seed"`
	// Values omits the metrics that the run did not measure.
	Values map[MetricKey]float64 `json:"values"`
}
