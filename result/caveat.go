package result

import "slices"

// A Caveat is something about a strategy that its measurements do not show.
type Caveat struct {
	Kind CaveatKind `json:"kind"`
	Text string     `json:"text"` // a clause, such as "only if keys may expire"
}

// A CaveatKind says how much a [Caveat] weighs in the order of the strategies.
type CaveatKind string

// Values of CaveatKind, from the lightest to the heaviest.
const (
	SideEffect  CaveatKind = "side-effect" // it always has this price, which does not affect the order
	Conditional CaveatKind = "condition"   // it works or is safe only if something holds that no run can check
	BriefFault  CaveatKind = "brief-fault" // it helps with the fault as stated, but not with a longer one
	DataRisk    CaveatKind = "data-risk"   // it can lose or duplicate data
	// it gives up security or all persistence, needs downtime, or the client library has no option for it
	LastResort    CaveatKind = "last-resort"
	BreaksPurpose CaveatKind = "breaks-purpose" // it gives up a guarantee that the purpose of a workload needs
	FailedRetest  CaveatKind = "failed-retest"  // it has failed a [Retest], so it does not count as an improvement
)

// AffordsLostWrites ends the caveat of a strategy that gives up durability. [BufferedWrites] measures the same risk.
const AffordsLostWrites = "can afford to lose writes in a crash"

// Caveats is a list without duplicates.
type Caveats []Caveat

// With returns c, followed by those of more that it lacks and that have a text.
func (c Caveats) With(more ...Caveat) Caveats {
	for _, caveat := range more {
		if caveat.Text != "" && !slices.Contains(c, caveat) {
			c = append(slices.Clip(c), caveat)
		}
	}
	return c
}

// Has reports whether some caveat has one of the given kinds.
func (c Caveats) Has(kinds ...CaveatKind) bool {
	return slices.ContainsFunc(c, func(caveat Caveat) bool { return slices.Contains(kinds, caveat.Kind) })
}

// Of returns the texts of the caveats of one kind.
func (c Caveats) Of(kind CaveatKind) (texts []string) {
	for _, caveat := range c {
		if caveat.Kind == kind {
			texts = append(texts, caveat.Text)
		}
	}
	return texts
}

// Catches returns the texts of all caveats but the side effects, starting with the heaviest.
func (c Caveats) Catches() []string {
	return slices.Concat(c.Of(FailedRetest), c.Of(BreaksPurpose), c.Of(LastResort), c.Of(DataRisk),
		c.Of(BriefFault), c.Of(Conditional))
}

// IsRefuted reports whether s has failed a [Retest].
func (s *Strategy) IsRefuted() bool { return s.Caveats.Has(FailedRetest) }

// HasCatch reports whether s is safe or works only if something holds that its measurements do not show. That includes
// being able to change the version of the servers.
func (s *Strategy) HasCatch() bool {
	isCatch := func(t TradeOff) bool { return t.IsCondition() || t.Kind == OtherVersion }
	return s.Caveats.Catches() != nil || slices.ContainsFunc(s.TradeOffs, isCatch)
}
