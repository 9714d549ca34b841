package result

import (
	"cmp"
	"slices"
	"strings"
)

// This file has the keys in which version 1.0 saved its doubts. [Write] fills them from [SLO.Doubts], and [Read]
// converts them back if a result has no such list. They are empty at all other times.

// LegacySLO holds the keys of an [SLO] that are kept for compatibility.
type LegacySLO struct {
	LegacyUnfinished []Ref    `json:"unfinished,omitempty"`
	LegacyNeededS    float64  `json:"needed_duration_s,omitzero"`
	LegacyInvented   []string `json:"invented_inputs,omitempty"`
	LegacySampled    []string `json:"sampled,omitempty"`
}

// LegacyThreshold holds the keys of a [Threshold] that are kept for compatibility.
type LegacyThreshold struct {
	LegacyDependsOnStart bool           `json:"depends_on_start,omitzero"`
	LegacyLacksKeys      bool           `json:"lacks_keys,omitzero"`
	LegacyOmits          legacyOmission `json:"omits,omitzero"`
}

// LegacyAccounting holds the keys of an [Accounting] that are kept for compatibility.
type LegacyAccounting struct {
	LegacyUnfinished []legacyUnfinished `json:"unfinished,omitempty"`
	LegacyCautions   []legacyCaution    `json:"cautions,omitempty"`
}

type legacyOmission struct {
	Kind    DoubtKind `json:"kind"`
	Subject string    `json:"subject"`
}

type legacyUnfinished struct {
	Subject Ref     `json:"subject"`
	UntilS  float64 `json:"until_s"`
	Harm
}

type legacyCaution struct {
	Subject Ref `json:"subject"`
}

// A legacyKind says how version 1.0 saved a kind of doubt.
type legacyKind struct {
	name    RefKind // in version 1.0
	kind    DoubtKind
	root    Root
	subject RefKind
	title   string
}

// The kinds in the lists "unfinished" and "cautions", and in the key "omits".
var (
	unfinishedKinds = []legacyKind{
		{"event", UnfinishedEvent, TimeRoot, EventRef, "an unfinished event"},
		{"workload", "workload", TimeRoot, WorkloadRef, "an unfinished workload"},
		{"round", "later-round", TimeRoot, WorkloadRef, "a round of a job after the load has risen"},
		{"command", "rare-command", TimeRoot, CommandRef, "a rare but slow command"},
		{"node", Resync, TimeRoot, NodeRef, "an unfinished resync"},
		{"credit", "burst-credit", TimeRoot, "", "the end of the burst credit"},
		{"writes", RareWrites, TimeRoot, WorkloadRef, "rare writes to cached keys"},
		{"expiry", "expiry", TimeRoot, SettingRef, "keys that expire together"},
	}
	cautionKinds = []legacyKind{
		{"sync", Resync, TimeRoot, NodeRef, "an unfinished resync"},
		{"loading", Resync, TimeRoot, NodeRef, "an unfinished resync"},
		{"link", Resync, TimeRoot, NodeRef, "an unfinished resync"},
		{"stale", "aging-reads", TimeRoot, NodeRef, "reads that keep getting older"},
		{"values", "large-values", TimeRoot, WorkloadRef, "rare large values"},
		{"writes", RareWrites, TimeRoot, WorkloadRef, "rare writes to cached keys"},
		{"expiry", "expiry", TimeRoot, WorkloadRef, "keys that expire together"},
		{"free", "slow-expiry", TimeRoot, WorkloadRef, "the expiry of big keys"},
		{"ramp", "late-ramp", TimeRoot, WorkloadRef, "a ramp at the end of the run"},
		{"routes", "stale-routes", TimeRoot, WorkloadRef, "a stale slot map"},
		{"full", "eviction", TimeRoot, NodeRef, "later evictions"},
		{"replay", "recording", TimeRoot, WorkloadRef, "the rest of a recording"},
		{"errors", "diluted-errors", InputRoot, WorkloadRef, "errors that other traffic dilutes"},
		{"fork", "fork-memory", InputRoot, SettingRef, "the memory for a snapshot"},
		{"crossslot", "crossslot", ModelRoot, WorkloadRef, "keys in different slots"},
		{"handshake", "tls-handshakes", ModelRoot, ClientRef, "the TLS handshakes in a failover"},
		{"restore", "huge-key", ModelRoot, WorkloadRef, "a key that is too large to migrate"},
		{"scan", "unvisited-data", ModelRoot, WorkloadRef, "KEYS on cluster.extra_data"},
		{"append", "append", ModelRoot, WorkloadRef, "the growth of strings"},
		{"flush", "flush", ModelRoot, EventRef, "the keys that FLUSHALL deletes"},
	}
	omissionKinds = []legacyKind{
		{"unseen-writes", "unseen-writes", ModelRoot, WorkloadRef, "writes that readers do not see"},
		{"buffered-writes", "buffered-writes", ModelRoot, WorkloadRef, "reads that miss a buffered write"},
		{"event-in-warmup", "event-in-warmup", InputRoot, EventRef, "an event in the warm-up"},
		{"unmoved-data", "unmoved-data", ModelRoot, EventRef, "moving cluster.extra_data"},
		{"unrepeated-work", UnrepeatedWork, ModelRoot, WorkloadRef, "the failed operations of a job"},
	}
)

// legacyRefs returns the subjects of d as version 1.0 named them, or nil if its kind is not among the given ones.
func (d *Doubt) legacyRefs(kinds []legacyKind) (refs []Ref) {
	i := slices.IndexFunc(kinds, func(k legacyKind) bool { return k.kind == d.Kind })
	if i < 0 {
		return nil
	}
	if len(d.Subjects) == 0 {
		return []Ref{{Kind: kinds[i].name}}
	}
	for _, subject := range d.Subjects {
		refs = append(refs, Ref{Kind: kinds[i].name, Name: subject.Name})
	}
	return refs
}

// fillLegacyKeys sets the keys of version 1.0.
func (r *Result) fillLegacyKeys() {
	for i := range r.Assertions {
		r.Assertions[i].fillLegacyKeys(nil)
	}
	for i := range r.Strategies {
		s := &r.Strategies[i]
		s.SLO.LegacySLO = LegacySLO{LegacyNeededS: s.SLO.Needs().DurationS}
		s.Accounting.LegacyAccounting = LegacyAccounting{}
		for j := range s.SLO.Thresholds {
			s.SLO.Thresholds[j].fillLegacyKeys(s.SLO.Doubts)
		}
		for _, d := range s.SLO.Doubts {
			s.fillLegacyKeys(&d)
		}
	}
}

func (t *Threshold) fillLegacyKeys(doubts Doubts) {
	t.LegacyDependsOnStart = t.VoidedBy == UnsettledStart
	t.LegacyLacksKeys = t.VoidedBy == KeySample
	for _, d := range doubts {
		if refs := d.legacyRefs(omissionKinds); refs != nil && d.Kind == t.VoidedBy {
			t.LegacyOmits = legacyOmission{d.Kind, refs[0].Name}
		}
	}
}

func (s *Strategy) fillLegacyKeys(d *Doubt) {
	o, a := &s.SLO, &s.Accounting
	switch {
	case d.Kind == InventedInput:
		o.LegacyInvented = Names(d.Subjects)
	case d.Kind == KeySample:
		o.LegacySampled = Names(d.Subjects)
	case d.Effect == Voids && d.Missed == nil:
		for _, ref := range d.legacyRefs(unfinishedKinds) {
			o.LegacyUnfinished = append(o.LegacyUnfinished, ref)
			a.LegacyUnfinished = append(a.LegacyUnfinished, legacyUnfinished{ref, d.UntilS, d.Harm})
		}
	default:
		for _, ref := range d.legacyRefs(cautionKinds) {
			a.LegacyCautions = append(a.LegacyCautions, legacyCaution{ref})
		}
	}
}

// convertLegacyKeys gives each strategy without a list of doubts the one that the keys of version 1.0 stand for. It
// then clears those keys.
func (r *Result) convertLegacyKeys() {
	for i := range r.Strategies {
		s := &r.Strategies[i]
		if len(s.SLO.Doubts) == 0 {
			s.convertLegacyKeys()
		}
		s.SLO.LegacySLO, s.Accounting.LegacyAccounting = LegacySLO{}, LegacyAccounting{}
		convertLegacyThresholds(s.SLO.Thresholds)
	}
	convertLegacyThresholds(r.Assertions)
}

func convertLegacyThresholds(all []Threshold) {
	for i, t := range all {
		all[i].VoidedBy = cmp.Or(t.VoidedBy, t.legacyKind().kind)
		all[i].LegacyThreshold = LegacyThreshold{}
	}
}

// The kinds that version 1.0 saved in a key of their own.
var (
	legacyInvented = legacyKind{kind: InventedInput, root: InputRoot, subject: SettingRef, title: "an invented input"}
	legacySample   = legacyKind{kind: KeySample, root: SampleRoot, subject: WorkloadRef, title: "a sample of the keys"}
	legacyStart    = legacyKind{kind: UnsettledStart, root: StartRoot, title: "the start of the run"}
	legacyBound    = legacyKind{kind: LowerBound, root: TimeRoot, title: "a value that can still rise"}
)

// legacyKind returns the kind of doubt that has made t inconclusive in version 1.0, or the zero value.
func (t *Threshold) legacyKind() legacyKind {
	switch {
	case t.LegacyLacksKeys:
		return legacySample
	case t.LegacyDependsOnStart:
		return legacyStart
	case t.AtLeast && t.Verdict == Inconclusive:
		return legacyBound
	}
	return findLegacyKind(omissionKinds, RefKind(t.LegacyOmits.Kind))
}

// findLegacyKind returns the kind with the given name, or the zero value.
func findLegacyKind(kinds []legacyKind, name RefKind) legacyKind {
	if i := slices.IndexFunc(kinds, func(k legacyKind) bool { return k.name == name }); i >= 0 {
		return kinds[i]
	}
	return legacyKind{}
}

func (s *Strategy) convertLegacyKeys() {
	o := &s.SLO
	for _, name := range o.LegacyInvented {
		o.addLegacyDoubt(legacyInvented, Voids, name)
	}
	for _, t := range o.Thresholds {
		d := o.addLegacyDoubt(t.legacyKind(), Voids, t.LegacyOmits.Subject)
		d.Limits = append(d.Limits, t.Expr)
	}
	for _, u := range s.Accounting.LegacyUnfinished {
		if slices.Contains(o.LegacyUnfinished, u.Subject) { // The others do not matter to the SLO.
			d := o.addLegacyDoubt(findLegacyKind(unfinishedKinds, u.Subject.Kind), Voids, u.Subject.Name)
			d.UntilS, d.Harm = max(d.UntilS, u.UntilS), u.Harm
		}
	}
	for _, c := range s.Accounting.LegacyCautions {
		o.addLegacyDoubt(findLegacyKind(cautionKinds, c.Subject.Kind), Marks, c.Subject.Name)
	}
	for _, name := range o.LegacySampled {
		o.addLegacyDoubt(legacySample, Marks, name)
	}
	if s.Unsettled != nil && s.Unsettled.Effect != CachesStartFull {
		o.addLegacyDoubt(legacyStart, Informs, "")
	}
}

// addLegacyDoubt adds a subject, unless it is empty, to the doubt of kind k, which it creates if necessary. The doubt
// that it returns is not part of o if k is zero.
func (o *SLO) addLegacyDoubt(k legacyKind, effect DoubtEffect, subject string) *Doubt {
	if k.kind == "" {
		return new(Doubt)
	}
	i := slices.IndexFunc(o.Doubts, func(d Doubt) bool { return d.Kind == k.kind })
	if i < 0 {
		i = len(o.Doubts)
		isMoot := o.Verdict == Fail && k.root != SampleRoot && k.root != StartRoot
		o.Doubts = append(o.Doubts, Doubt{Kind: k.kind, Root: k.root, Effect: effect, Title: k.title, IsMoot: isMoot})
	}
	d := &o.Doubts[i]
	if ref := (Ref{Kind: k.subject, Name: subject}); subject != "" && !slices.Contains(d.Subjects, ref) {
		d.Subjects = append(d.Subjects, ref)
	}
	d.Message = "the verdict may depend on " + k.title
	if d.Subjects != nil {
		d.Message += " (" + strings.Join(Names(d.Subjects), ", ") + ")"
	}
	if d.Effect == Voids && d.Root == TimeRoot {
		d.Needs.DurationS = o.LegacyNeededS
	}
	return d
}
