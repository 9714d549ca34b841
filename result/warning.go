package result

import (
	"math"
	"slices"
)

// A Status summarizes a comparison. Lower values are worse.
type Status int

// Values of Status, worst first.
const (
	StatusFailed       Status = iota // the change causes a failure, or a warning that counts as one
	StatusInconclusive               // the change leaves the SLO or an assertion without a verdict
	StatusWarned                     // the change causes a warning, or a regression that the seeds do not confirm
	StatusStillFailing               // the first version did not pass either, and the change makes nothing worse
	StatusPassed
)

// Blocks reports whether a change with this status must not be merged.
func (s Status) Blocks() bool { return s <= StatusInconclusive }

// Status returns the outcome of the comparison.
func (c *Changes) Status() Status {
	status := StatusPassed
	switch warnings := c.HasWarnings(); {
	case warnings && c.WarningsFail:
		return StatusFailed
	case warnings:
		status = StatusWarned
	}
	for i := range c.Strategies {
		status = min(status, c.Strategies[i].status())
	}
	return status
}

// status returns the outcome for one strategy, apart from its warnings.
func (s *StrategyChanges) status() Status {
	status := StatusPassed
	switch {
	case s.Fails():
		status = StatusFailed
	case s.HasSuspicion(), slices.ContainsFunc(s.Recoveries, RecoveryChange.IsUnclear):
		status = StatusWarned
	}
	for _, m := range s.Misses {
		status = min(status, m.Status())
	}
	return status
}

// HasWarnings reports whether the change causes a warning that is not accepted.
func (c *Changes) HasWarnings() bool {
	isOpen := func(w ChangeWarning) bool { return !w.Accepted }
	return slices.ContainsFunc(c.Warnings, isOpen) || slices.ContainsFunc(c.Strategies, func(s StrategyChanges) bool {
		return slices.ContainsFunc(s.Warnings, isOpen) || slices.ContainsFunc(s.Recoveries, RecoveryChange.Warns) ||
			slices.ContainsFunc(s.Traffic, func(t TrafficChange) bool { return t.Level == ChangeWarns })
	})
}

// A ChangeWarning is a change that weakens the system or its test. It needs a reviewer's attention because it leaves
// the metrics the same, or makes them look better. A [TrafficChange] or a [RecoveryChange] can be a warning too.
type ChangeWarning struct {
	Kind        ChangeWarningKind `json:"kind"`
	Subject     string            `json:"subject,omitempty"`
	Replacement string            `json:"replacement,omitempty"` // what has taken the place of Subject
	Before      float64           `json:"before,omitzero"`
	After       float64           `json:"after,omitzero"`
	Accepted    bool              `json:"accepted,omitzero"` // see [Approval]
}

// MetricOf returns the metric that a warning of the kind [MetricAdded] or [QuestionEasier] is about.
func (s *StrategyChanges) MetricOf(w *ChangeWarning) *MetricChange {
	all := s.Metrics
	if w.Kind == QuestionEasier {
		all = s.Effects
	}
	return &all[slices.IndexFunc(all, func(m MetricChange) bool { return m.Quantity == w.Subject })]
}

// A ChangeWarningKind determines what the Subject, Before and After of a [ChangeWarning] mean.
type ChangeWarningKind string

// Values of ChangeWarningKind. The comments give the meaning of Subject, if any, and of Before and After.
const (
	RunInterrupted    ChangeWarningKind = "interrupted"
	ReplicasDropped   ChangeWarningKind = "replicas"     // replicas per primary
	QuorumLost        ChangeWarningKind = "quorum"       // primaries, of which too few remain for a failover
	PersistenceWeaker ChangeWarningKind = "persistence"  // see Cost.Durability
	ZonesDropped      ChangeWarningKind = "zones"        // the setting; zones
	MachinesShared    ChangeWarningKind = "machines"     // the setting; machines, or OwnMachines
	FewerAcks         ChangeWarningKind = "write-safety" // the setting; replicas that a write requires
	GossipOff         ChangeWarningKind = "gossip"       // the setting
	FailoverOff       ChangeWarningKind = "failover"     // the setting
	EventRemoved      ChangeWarningKind = "event"        // the event
	LoadLowered       ChangeWarningKind = "less-load"    // the workload, or "" for all; 1, and the share that is left
	QuestionEasier    ChangeWarningKind = "easier"       // the effect that shows it
	HeadroomLost      ChangeWarningKind = "headroom"     // see [Strategy.Utilization]
	CostUnknown       ChangeWarningKind = "prices"
	MetricAdded       ChangeWarningKind = "new"       // the [MetricChange.Quantity] that has no earlier value
	ThresholdLoosened ChangeWarningKind = "threshold" // the threshold, which was removed if it has no Replacement
	MissAllowed       ChangeWarningKind = "expect"    // the strategy; its Replacement is the new expectation
	AllowedMissWorse  ChangeWarningKind = "miss"      // the threshold
	StrategyRemoved   ChangeWarningKind = "strategy"  // the strategy
	FewerSeeds        ChangeWarningKind = "seeds"     // seeds
	DurationChanged   ChangeWarningKind = "duration"  // measured seconds
	WarmupChanged     ChangeWarningKind = "warmup"    // seconds
	// ConstantsChanged has no Subject. Its Replacement gives the new values of the model's constants.
	ConstantsChanged ChangeWarningKind = "constants"
	// SettingIgnored is about a changed setting that has no effect. Its Replacement says why, and what to write.
	SettingIgnored ChangeWarningKind = "ignored"
	// DoubtAdded has the kind of a new [Doubt] as its Subject.
	DoubtAdded ChangeWarningKind = "doubt"
	// RecoveryUnknown is for accepted traffic that may be why the failover tests have no recovery to compare.
	RecoveryUnknown ChangeWarningKind = "recovery"
)

// A Safeguard is a setting that protects against failures, so that a run without any does not show its worth.
type Safeguard struct {
	Kind  ChangeWarningKind `json:"kind"`  // of the warning if Level falls
	Level int               `json:"level"` // higher is safer; 1 for a mechanism that is turned on
	// Parent is the setting whose earlier level applies if this one is new, as when a tenant is split off a workload.
	Parent string `json:"parent,omitempty"`
}

// OwnMachines is the level of the safeguard against [MachinesShared] if every node has its own machine.
const OwnMachines = math.MaxInt32

// An Approval is the line of a scenario that accepts one change. It counts only in the version that adds or alters it.
type Approval struct {
	Name      string        `json:"name"` // key in the [accept] table
	Size      string        `json:"size"` // as measured, such as "70k keys"
	Line      string        `json:"line"` // in TOML
	State     ApprovalState `json:"state"`
	IsWarning bool          `json:"is_warning,omitzero"` // the line is needed only if warnings count as failures
	IsListed  bool          `json:"listed,omitzero"`     // once accepted, the change is in Traffic or Recoveries
}

// An ApprovalState says whether the second scenario accepts a change, or why it does not.
type ApprovalState string

// Values of ApprovalState.
const (
	ApprovalMissing  ApprovalState = "missing"    // it has no line of that name
	ApprovalStale    ApprovalState = "stale"      // the first scenario has the same line
	ApprovalBadUnit  ApprovalState = "wrong-unit" // the size in the line has no unit, or that of another quantity
	ApprovalExceeded ApprovalState = "exceeded"   // the change goes further than the line says
	ApprovalGiven    ApprovalState = "accepted"
)
