package result

import (
	"cmp"
	"slices"
)

// A Doubt is a reason why a verdict may not hold on a real cluster. docs/reference/doubts.md lists the kinds.
//
// Title, Message and Remedy are for display only. Code that acts on a doubt uses the other fields.
type Doubt struct {
	Kind     DoubtKind   `json:"kind"`
	Root     Root        `json:"root"`
	Effect   DoubtEffect `json:"effect"`
	Subjects []Ref       `json:"subjects,omitempty"` // such as nodes, workloads or events
	Limits   []string    `json:"limits,omitempty"`   // the objectives concerned, as in [Condition.Expr]; empty for all
	IsMoot   bool        `json:"moot,omitzero"`      // the strategy misses the SLO whatever becomes of the doubt

	Title   string `json:"title"`            // a noun phrase, such as "an unfinished resync"
	Message string `json:"message"`          // one clause, without a capital letter or a final period
	Remedy  string `json:"remedy,omitempty"` // likewise, what to change in the scenario

	// UntilS is the time since the start of a run by which the doubt should be over, or 0 if that is unknown.
	UntilS float64 `json:"until_s,omitzero"`
	Harm   Harm    `json:"harm,omitzero"`

	// Needs is the experiment that should settle the doubt. It is zero if none would.
	Needs Extent `json:"needs,omitzero"`
	// Missed is a limit that the strategy has missed in such an experiment, which refutes its pass. If only a
	// period of the longer run misses, it has that window and is marked as [Condition.AtPeak].
	Missed *Threshold `json:"missed,omitempty"`
	// OutlastsS is the duration of a longer run that was expected to settle the doubt, and has not.
	OutlastsS float64 `json:"outlasts_s,omitzero"`
	// IsDeferred means that the doubt will be tested if its strategy leads, so that it must not decide the order.
	IsDeferred bool `json:"-"`
}

// Harm estimates how bad the part that a run has not measured can be. Values that do not apply are 0.
type Harm struct {
	CostUs float64 `json:"cost_us,omitzero"` // least latency of a command that was never sent
	Share  float64 `json:"share,omitzero"`   // highest share of stale reads, or final use of the baseline bandwidth
	AgeUs  float64 `json:"age_us,omitzero"`  // highest age of a stale read
}

// An Extent is a longer duration or a higher number of seeds for a scenario, with its cost. If it has only a cost, that
// is for the longer warm-up that the remedy names.
type Extent struct {
	DurationS float64 `json:"duration_s,omitzero"`
	Seeds     int     `json:"seeds,omitzero"`
	CPUS      float64 `json:"cpu_s,omitzero"` // estimated CPU time for all strategies and seeds; 0 if unknown
}

// A Root says where a [Doubt] comes from, and so what could settle it.
type Root string

// Values of Root.
const (
	TimeRoot   Root = "time"   // the run is too short
	ChanceRoot Root = "chance" // there are too few seeds
	StartRoot  Root = "start"  // the run does not start in its steady state
	SampleRoot Root = "sample" // only a sample of the keys, or of long work, fits
	ModelRoot  Root = "model"  // the simulator leaves something out
	InputRoot  Root = "input"  // the scenario rests on a default, an estimate or an invention
)

// IsInSetup reports whether r is the model or the input, so that no further run could settle its doubts.
func (r Root) IsInSetup() bool { return r == ModelRoot || r == InputRoot }

// A DoubtEffect says what a [Doubt] does to a verdict.
type DoubtEffect string

// Values of DoubtEffect, from the strongest to the weakest.
const (
	Voids   DoubtEffect = "voids"   // the strategy cannot pass
	Marks   DoubtEffect = "marks"   // a pass stands, but ranks behind one without the doubt
	Informs DoubtEffect = "informs" // it is only reported
)

// A DoubtKind is the name of a rule that raises a [Doubt], such as "resync".
type DoubtKind string

// The kinds of doubt that code outside the rules refers to.
const (
	InventedInput   DoubtKind = "invented-input"
	KeySample       DoubtKind = "key-sample"
	UnsettledStart  DoubtKind = "unsettled"
	UnrepeatedWork  DoubtKind = "unrepeated-work"
	UnfinishedEvent DoubtKind = "event"
	Resync          DoubtKind = "resync"
	RareWrites      DoubtKind = "rare-writes"
	EstimatedSpeed  DoubtKind = "cpu-speed"
	EstimatedIO     DoubtKind = "enhanced-io"
	LowerBound      DoubtKind = "lower-bound"
	WideInterval    DoubtKind = "wide-interval"
)

// IsInValue reports whether a doubt of this kind shows in the measured value itself, which is then a range that
// includes the limit. The other kinds are about something that was not measured.
func (k DoubtKind) IsInValue() bool { return k == LowerBound || k == WideInterval }

// Doubts is a list of doubts.
type Doubts []Doubt

// Where returns the doubts that match, or nil.
func (all Doubts) Where(matches func(Doubt) bool) (some Doubts) {
	for _, d := range all {
		if matches(d) {
			some = append(some, d)
		}
	}
	return some
}

// With returns the doubts that are not moot and have one of the given effects.
func (all Doubts) With(effects ...DoubtEffect) Doubts {
	return all.Where(func(d Doubt) bool { return !d.IsMoot && slices.Contains(effects, d.Effect) })
}

// Without returns the doubts that have none of the given kinds.
func (all Doubts) Without(kinds ...DoubtKind) Doubts {
	return all.Where(func(d Doubt) bool { return !slices.Contains(kinds, d.Kind) })
}

// Has reports whether there is a doubt of the given kind that is about all of the subjects.
func (all Doubts) Has(kind DoubtKind, subjects ...Ref) bool {
	return slices.ContainsFunc(all, func(d Doubt) bool {
		return d.Kind == kind &&
			!slices.ContainsFunc(subjects, func(r Ref) bool { return !slices.Contains(d.Subjects, r) })
	})
}

// NotIn returns the doubts that have a kind or a subject that the others lack.
func (all Doubts) NotIn(others Doubts) Doubts {
	return all.Where(func(d Doubt) bool { return !others.Has(d.Kind, d.Subjects...) })
}

// Plus returns a new list of the doubts, followed by those of the others whose kind they lack.
func (all Doubts) Plus(others Doubts) Doubts {
	return slices.Concat(all, others.Where(func(d Doubt) bool { return !all.Has(d.Kind) }))
}

// Gaps returns the doubts that rule out a pass because of something that the runs have not measured, even if they are
// moot. If roots are given, it returns only the doubts with one of them.
func (o *SLO) Gaps(roots ...Root) Doubts {
	return o.Doubts.Where(func(d Doubt) bool {
		return d.Effect == Voids && !d.Kind.IsInValue() && (roots == nil || slices.Contains(roots, d.Root))
	})
}

// CannotTell reports whether the verdict is inconclusive because of [SLO.Gaps] with the given roots, so that it says
// nothing against the strategy. A value near its limit does, and so does a miss in a longer run or in other seeds.
func (o *SLO) CannotTell(roots ...Root) bool {
	return o.Verdict == Inconclusive && o.Gaps(roots...) != nil && o.HiddenMiss() == nil
}

// NeedsSeeds reports whether the means over the seeds meet the SLO, and only their confidence intervals do not.
func (o *SLO) NeedsSeeds() bool {
	return o.Verdict == Inconclusive && o.Distance <= 1 && o.Doubts.With(Voids).Without(WideInterval) == nil
}

// HiddenMiss returns the limit that a longer run or further seeds have missed, although the reported runs have not.
// It returns nil if there is none.
func (o *SLO) HiddenMiss() *Threshold {
	for _, d := range o.Doubts {
		if d.Missed != nil {
			return d.Missed
		}
	}
	return nil
}

// Deferred returns a copy of the doubts in which those that further runs could settle have [Doubt.IsDeferred].
func (all Doubts) Deferred() Doubts {
	all = slices.Clone(all)
	for i, d := range all {
		all[i].IsDeferred = d.IsTestable(d.Root)
	}
	return all
}

// Concern reports whether one of the doubts is about the objective with the given expression.
func (all Doubts) Concern(expr string) bool {
	return slices.ContainsFunc(all, func(d Doubt) bool { return len(d.Limits) == 0 || slices.Contains(d.Limits, expr) })
}

// IsInDoubt reports whether the SLO is met, but with a doubt that could change that.
func (o *SLO) IsInDoubt() bool { return o.IsMet() && o.Doubts.With(Marks) != nil }

// IsTestable reports whether d has the given root, marks a verdict, and could be settled by further runs.
func (d *Doubt) IsTestable(root Root) bool {
	return d.Root == root && d.Effect == Marks && d.Needs != Extent{}
}

// Testable returns the doubts for which [Doubt.IsTestable] holds with one of the roots. It returns nil if the verdict
// is inconclusive anyway.
func (o *SLO) Testable(roots ...Root) Doubts {
	return o.Doubts.Where(
		func(d Doubt) bool { return o.Verdict != Inconclusive && slices.ContainsFunc(roots, d.IsTestable) },
	)
}

// Decide sets the verdict from the thresholds and the doubts.
func (o *SLO) Decide() {
	isExcused := func(d Doubt) bool { // All of its limits have been taken out of the SLO.
		concerns := func(t Threshold) bool { return slices.Contains(d.Limits, t.Expr) }
		return len(d.Limits) > 0 && !slices.ContainsFunc(o.Thresholds, concerns)
	}
	switch {
	case len(o.With(Fail)) > 0:
		o.Verdict = Fail
	case len(o.With(Inconclusive)) > 0 || len(slices.DeleteFunc(o.Gaps(), isExcused)) > 0:
		o.Verdict = Inconclusive
	default:
		o.Verdict = Pass
	}
}

// Needs returns the longest experiment that a doubt asks for, if the verdict is inconclusive for lack of time.
// Otherwise it returns the zero value.
func (o *SLO) Needs() (longest Extent) {
	for _, d := range o.Doubts.With(Voids) {
		if d.Needs.DurationS > longest.DurationS {
			longest = d.Needs
		}
	}
	return longest
}

func (d *Doubt) validate() error {
	return cmp.Or(oneOf(d.Effect, Voids, Marks, Informs),
		oneOf(d.Root, TimeRoot, ChanceRoot, StartRoot, SampleRoot, ModelRoot, InputRoot),
		inRange("a time", d.UntilS, d.OutlastsS, d.Needs.DurationS, d.Needs.CPUS))
}
