package gate

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/workloads/keypattern"
)

// A pair holds two recordings of one application.
type pair struct {
	was, is version
	earlier map[string]result.KeyPattern // by the name of a later pattern; missing if that is new
	length  float64                      // see [scenario.Alignment.TestLengths]
}

// A version is one recording, and the number of requests that its test made.
type version struct {
	result.Traffic
	requests float64
}

func (v version) perRequest(n int) float64 { return float64(n) / v.requests }

// rates returns the calls per request of each command, given their totals.
func (v version) rates(calls map[string]int) map[string]float64 {
	rates := map[string]float64{}
	for name, n := range calls {
		rates[name] = v.perRequest(n)
	}
	return rates
}

// pairsOf matches the applications of two versions by name or, if each has only one, whatever their names.
func pairsOf(before, after []result.Traffic) (pairs []*pair) {
	for _, is := range after {
		for _, was := range before {
			if was.Workload == is.Workload || len(before)+len(after) == 2 {
				pairs = append(pairs, newPair(was, is))
			}
		}
	}
	return pairs
}

func newPair(was, is result.Traffic) *pair {
	p := &pair{was: version{was, float64(was.Requests)}, is: version{is, float64(is.Requests)}}
	p.earlier = matchPatterns(was.Patterns, is.Patterns)
	p.length = p.testLength()
	p.is.requests *= p.length
	return p
}

// origin returns the earlier version of a pattern or, if it has none, the pattern that would have held its keys.
// Whether a popular key stands out from its pattern can be chance. For new keys, origin returns the zero value.
func (p *pair) origin(is result.KeyPattern) result.KeyPattern {
	if was, ok := p.earlier[is.Name]; ok {
		return was
	}
	for _, parent := range p.was.Patterns {
		if keypattern.Matches(parent.Name, is.Name) && similarity(parent, is) > 0 {
			return parent
		}
	}
	return result.KeyPattern{}
}

// renames returns the patterns that only have a new name.
func (p *pair) renames() (all []scenario.Rename) {
	for _, is := range p.is.Patterns {
		was, ok := p.earlier[is.Name]
		// One key that becomes many, or the reverse, moves the load between slots, so it is more than a new name.
		if ok && was.Name != is.Name && keypattern.IsConstant(was.Name) == keypattern.IsConstant(is.Name) {
			all = append(all, newRename(p.is.Workload, was.Name, is.Name))
		}
	}
	return all
}

// testLength returns the median factor if every frequent command has become more, or less, frequent, and else 1.
// A change to the application affects some commands, and a change to the length of its test affects them all.
// If only the declared length has changed, so that the median command keeps its count, the factor undoes that.
func (p *pair) testLength() float64 {
	const (
		frequent    = 0.2  // calls per request from which a command takes part
		minChange   = 1.2  // factor from which the length counts as changed
		moreRepeats = 0.25 // change in the share of commands that repeat the previous one
		loop        = 5.5  // factor from which a loop is as likely as a longer test
	)
	repeats := func(v version) float64 { return float64(v.Repeats) / float64(v.Commands) }
	var ratios []float64
	hasNew := false
	for _, is := range p.is.Patterns {
		was := p.earlier[is.Name]
		for name, u := range is.Commands {
			hasNew = hasNew || was.Commands[name].Calls == 0 && u.Calls/p.is.requests >= frequent
		}
		for name, u := range was.Commands {
			before, after := u.Calls/p.was.requests, is.Commands[name].Calls/p.is.requests
			// Setup and cache misses take a call for each key, however long the test is.
			oncePerKey := u.Calls <= 1.5*float64(was.Written)
			fills := oncePerKey && (before < 1 || 2*u.Keys < total(was).Keys && is.RecordedKeys == was.RecordedKeys)
			if before >= frequent && !fills {
				ratios = append(ratios, after/before)
			}
		}
	}
	if ratios == nil {
		return 1
	}
	slices.Sort(ratios)
	isNear := func(a, b float64) bool { return max(a, b) < (1+slack)*min(a, b) }
	same := p.was.requests / p.is.requests // the ratio of a command that keeps its count
	// Added requests may be of another kind, which shows in new commands or in those that all requests send.
	hasOtherRequests := hasNew && same < 1 || slices.ContainsFunc(ratios, func(r float64) bool { return isNear(r, 1) })
	switch {
	case max(same, 1/same) >= minChange && isNear(ratios[(len(ratios)-1)/2], same) && !hasOtherRequests:
		// The test sends what it did before, and only the requests setting has changed. Dividing by the new number
		// would hide a regression or make one up.
		return same
	case slices.Contains(ratios, 0) || math.Abs(repeats(p.is)-repeats(p.was)) > moreRepeats:
		// The length of a test neither removes a command nor changes how often one repeats, so it is not the cause.
		return 1
	case len(ratios) < keypattern.Many && ratios[0] > loop: // A loop around so few commands is as likely.
		return 1
	// With an even number of ratios, both cases take the median that is nearer to 1.
	case ratios[0] >= minChange:
		return ratios[(len(ratios)-1)/2]
	case slices.Max(ratios) <= 1/minChange && !hasNew: // A new command may do the work of the missing ones.
		return ratios[len(ratios)/2]
	}
	return 1
}

// matchPatterns maps the name of each later pattern to its earlier version, if it has one.
func matchPatterns(before, after []result.KeyPattern) map[string]result.KeyPattern {
	earlier, gone := map[string]result.KeyPattern{}, map[string]result.KeyPattern{}
	for _, was := range before {
		gone[was.Name] = was
	}
	for _, is := range after {
		if was, ok := gone[is.Name]; ok {
			earlier[is.Name] = was
			delete(gone, is.Name)
		}
	}
	type match struct {
		was, is string
		score   float64
	}
	var matches []match
	for _, name := range slices.Sorted(maps.Keys(gone)) {
		for _, is := range after {
			if _, isMatched := earlier[is.Name]; !isMatched {
				matches = append(matches, match{name, is.Name, similarity(gone[name], is)})
			}
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int { return cmp.Compare(b.score, a.score) })
	for _, m := range matches {
		_, isMatched := earlier[m.is]
		if was, isFree := gone[m.was]; m.score > 0 && isFree && !isMatched {
			earlier[m.is] = was
			delete(gone, m.was)
		}
	}
	return earlier
}

// similarity scores how likely it is that two patterns hold the same data. It returns 0 if they cannot.
func similarity(a, b result.KeyPattern) float64 {
	shared := 0.0
	for _, name := range commandsOf(a) {
		shared += min(a.Commands[name].Calls/total(a).Calls, b.Commands[name].Calls/total(b).Calls)
	}
	closeness := func(x, y float64) float64 { return (1 + min(x, y)) / (1 + max(x, y)) }
	isAlike := shared >= 0.5 && closeness(total(a).Calls, total(b).Calls) >= 0.25 && (a.Keys == 1) == (b.Keys == 1)
	// A pattern that covers the keys of the other needs no further likeness than a command in common.
	overlaps := keypattern.Matches(a.Name, b.Name) || keypattern.Matches(b.Name, a.Name)
	if shared == 0 || !isAlike && !overlaps {
		return 0
	}
	tokens, others := keypattern.Tokens(a.Name), keypattern.Tokens(b.Name)
	kept := slices.DeleteFunc(slices.Clone(tokens), func(token string) bool { return !slices.Contains(others, token) })
	return shared +
		closeness(total(a).Calls, total(b).Calls) +
		closeness(total(a).Bytes, total(b).Bytes) +
		closeness(a.TTL, b.TTL) +
		closeness(float64(len(kept)), float64(len(tokens)))
}

func commandsOf(p result.KeyPattern) []string { return slices.Sorted(maps.Keys(p.Commands)) }

func total(p result.KeyPattern) (sum result.Usage) {
	for _, name := range commandsOf(p) {
		sum = sum.Plus(p.Commands[name])
	}
	return sum
}

// A measure is one quantity of a usage.
type measure func(result.Usage) float64

func roundTrips(u result.Usage) float64 { return u.RoundTrips }

// wireBytes includes a typical key name and the protocol's framing.
func wireBytes(u result.Usage) float64 { return u.Bytes + float64(50*u.Keys) }

// An increase is a command whose measure per request has grown. Before and After are its calls per request.
type increase struct {
	result.TrafficChange
	by float64
}

// increases returns the commands of the later patterns whose measure has grown, with the largest increase first.
func (p *pair) increases(of measure, patterns ...result.KeyPattern) (all []increase) {
	for _, is := range patterns {
		was := p.earlier[is.Name]
		for _, name := range commandsOf(is) {
			before, after := was.Commands[name], is.Commands[name]
			if by := of(after)/p.is.requests - of(before)/p.was.requests; by > 0 {
				c := result.TrafficChange{Pattern: is.Name, Command: name, Replaces: replacedBy(name, was, is),
					Before: before.Calls / p.was.requests, After: after.Calls / p.is.requests}
				all = append(all, increase{c, by})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b increase) int { return cmp.Compare(b.by, a.by) })
	return all
}

// largestIncrease returns the first of the increases, or zeros if nothing has grown.
func (p *pair) largestIncrease(of measure, patterns ...result.KeyPattern) (result.TrafficChange, float64) {
	first := cmp.Or(p.increases(of, patterns...)...)
	return first.TrafficChange, first.by
}

// replacedBy returns the most frequent command that a pattern no longer gets, if the given one is new to it.
func replacedBy(command string, was, is result.KeyPattern) string {
	if was.Commands[command].Calls > 0 {
		return ""
	}
	return mostFrequent(was, func(name string) bool { return is.Commands[name].Calls == 0 })
}

// mostFrequent returns the most frequent command of p that qualifies, or "".
func mostFrequent(p result.KeyPattern, qualifies func(name string) bool) (most string) {
	for _, name := range commandsOf(p) {
		if qualifies(name) && p.Commands[name].Calls > p.Commands[most].Calls {
			most = name
		}
	}
	return most
}
