package gate

import (
	"cmp"
	"maps"
	"slices"

	"hotslot/result"
	"hotslot/sim/wire"
	"hotslot/workloads/keypattern"
)

// Limits beyond which a change in recorded traffic is a regression at any load.
const (
	maxGrowth     = 1.5  // factor for round trips, and for commands without keys
	mostRequests  = 0.5  // commands on one slot, or new keys without a TTL, per request
	maxKeysPerTag = 1000 // for a constant hash tag
	maxAddedBytes = 1000 // per value or per request, if the amount also doubles
)

// changes returns the differences between the recordings, with causes before their effects.
func (p *pair) changes() (all []result.TrafficChange) {
	if p.length != 1 {
		all = append(all, result.TrafficChange{Kind: result.TestLength, Level: result.ChangeWarns,
			Before: float64(p.is.Requests), After: p.is.requests})
	}
	all = slices.Concat(all, p.flushes(), p.otherFlushes(), p.rejected(), p.keyless(), p.each(p.crossSlot),
		p.connections(), p.hotSlots(), p.each(p.expiry), p.each(p.trimming), p.roundTrips(), p.each(p.payload),
		p.names(), p.startup())
	for i := range all {
		all[i].Workload = p.is.Workload
	}
	return all
}

// each applies a rule to both versions of every later pattern. If the pattern is new, was is the zero value.
func (p *pair) each(rule func(was, is result.KeyPattern) []result.TrafficChange) (all []result.TrafficChange) {
	for _, is := range p.is.Patterns {
		for _, c := range rule(p.origin(is), is) {
			c.Pattern = is.Name
			all = append(all, c)
		}
	}
	return all
}

// failsIf returns the level of a change that is a warning unless it fails.
func failsIf(fails bool) result.ChangeLevel {
	if fails {
		return result.ChangeFails
	}
	return result.ChangeWarns
}

// keyless applies [moreCalls] to the calls per request.
func (p *pair) keyless() []result.TrafficChange {
	more := func(kind result.TrafficChangeKind, was, is map[string]int) []result.TrafficChange {
		// The total must rise too. A fixed number of calls is more per request in a shorter test.
		return slices.DeleteFunc(moreCalls(kind, p.was.rates(was), p.is.rates(is)),
			func(c result.TrafficChange) bool { return is[c.Command] <= was[c.Command] })
	}
	return append(more(result.MoreKeyless, p.was.Keyless, p.is.Keyless),
		more(result.MoreUnsimulated, p.was.Unsimulated, p.is.Unsimulated)...)
}

// crossSlot returns the commands that have begun to span slots.
func (p *pair) crossSlot(was, is result.KeyPattern) (all []result.TrafficChange) {
	for _, name := range is.CrossSlot {
		if !slices.Contains(was.CrossSlot, name) {
			all = append(all,
				result.TrafficChange{Kind: result.NewCrossSlot, Level: result.ChangeFails, Command: name, After: 1})
		}
	}
	return all
}

// hotSlots returns the keys and constant hash tags on which the commands or the data have become concentrated.
func (p *pair) hotSlots() (all []result.TrafficChange) {
	places := map[string][]result.KeyPattern{}
	for _, is := range p.is.Patterns {
		if is.Spread < keypattern.Many || hasCollapsed(p.earlier[is.Name], is) {
			place := cmp.Or(is.Tag, is.Name)
			places[place] = append(places[place], is)
		}
	}
	for _, place := range slices.Sorted(maps.Keys(places)) {
		if c, ok := p.hotSlot(places[place]); ok {
			c.Level = failsIf(p.is.Sharded) // A single primary gets all the commands anyway.
			all = append(all, c)
		}
	}
	return all
}

// hasCollapsed reports whether the keys or hash tags of a pattern have lost their IDs.
func hasCollapsed(was, is result.KeyPattern) bool {
	return was.RecordedSpread >= keypattern.Many && is.RecordedSpread == 1 && (is.Tag == "" || is.Keys == 1)
}

// hotSlot judges the patterns that share one slot.
func (p *pair) hotSlot(patterns []result.KeyPattern) (c result.TrafficChange, isHot bool) {
	top := slices.MaxFunc(patterns, func(a, b result.KeyPattern) int {
		return cmp.Or(cmp.Compare(total(a).Calls, total(b).Calls), cmp.Compare(a.Keys, b.Keys))
	})
	usesValue := func(name string) bool { // Report the command that uses the value, not the EXPIRE after it.
		c, _ := wire.ParseCommand(name)
		return c.Creates() || !c.SetsTTL() || c.ReturnsValues()
	}
	command := cmp.Or(mostFrequent(top, usesValue), mostFrequent(top, func(string) bool { return true }))
	c = result.TrafficChange{Kind: result.HotKey, Pattern: top.Name, Subject: top.Tag,
		Command: command, After: p.is.perRequest(top.Busiest)}
	var gathered, held int64 // declared keys that are new to the tag, and those that had one before
	collapsed := false
	for _, is := range patterns {
		was := p.earlier[is.Name]
		c.Before = max(c.Before, p.was.perRequest(p.origin(is).Busiest))
		collapsed = collapsed || hasCollapsed(was, is)
		if was.Tag != "" {
			held += was.Keys
		} else if !is.Guessed {
			gathered += is.Keys
		}
	}
	// A tag that many keys join fills one node however few commands the test sends to it. If most of its keys had a
	// constant tag before, they were already in one slot.
	switch {
	case top.Tag != "" && gathered > max(maxKeysPerTag, held):
		c.Kind, c.Before, c.After = result.WideTag, 0, float64(gathered)
		return c, true
	case top.Tag != "":
		c.Kind = result.HotTag
	}
	return c, c.After > 2*c.Before && (c.After >= mostRequests || collapsed)
}

// leak returns a change for keys or elements that a pattern gains for good, given their numbers in the tests.
func (p *pair) leak(kind result.TrafficChangeKind, is result.KeyPattern, before, after int, fails bool,
) []result.TrafficChange {
	creates := func(name string) bool {
		c, known := wire.ParseCommand(name)
		return !known || c.Creates() && (is.Type == "" || c.Adds() || c.Moves())
	}
	bytes := is.Bytes
	if kind == result.KeysLeak && is.TTL > 0 { // The other keys expire.
		bytes = bytes * is.Persistent / is.Written
	}
	return []result.TrafficChange{{
		Kind:     kind,
		Level:    failsIf(fails),
		Command:  mostFrequent(is, creates),
		Before:   p.was.perRequest(before),
		After:    p.is.perRequest(after),
		Rate:     p.is.RequestRate * p.is.perRequest(after),
		ByteRate: p.is.RequestRate * p.is.perRequest(bytes),
	}}
}

// expiry reports keys that have begun to accumulate. New keys fail only if most requests add one.
// Fewer may be one for each user, and a single key does not accumulate.
func (p *pair) expiry(was, is result.KeyPattern) []result.TrafficChange {
	const minShare, everyRequest = 0.25, 0.9
	share := func(k result.KeyPattern) float64 { return float64(k.Persistent) / float64(k.Written) }
	switch accumulates := is.Persistent > 0 && !keypattern.IsConstant(is.Name); {
	case accumulates && was.Written == 0: // The keys are new.
		return p.leak(result.KeysLeak, is, 0, is.Persistent, p.is.perRequest(is.Persistent) >= mostRequests)
	case accumulates && (was.Persistent == 0 || share(is)-share(was) > minShare):
		// The keys used to expire or be deleted, so even a low rate is a regression.
		isStraggler := is.Persistent < keypattern.Many && share(is) < minShare // such as a job that was still running
		return p.leak(result.KeysLeak, is, was.Persistent, is.Persistent, !isStraggler)
	case accumulates && p.is.perRequest(is.Persistent) > max(everyRequest, 2*p.was.perRequest(was.Persistent)):
		// The keys always stayed, but now nearly every request adds one, which is too many to be one for each user.
		return p.leak(result.KeysLeak, is, was.Persistent, is.Persistent, true)
	}
	return nil
}

// trimming reports collections that have begun to grow without a limit. A set or hash for each user, such as a wish
// list, may have a natural limit.
func (p *pair) trimming(was, is result.KeyPattern) []result.TrafficChange {
	staysLonger := is.Persistent > 0 && p.is.perRequest(is.Appended) > 2*p.was.perRequest(was.Elements)
	keysLeak := was.Written > 0 && was.Persistent == 0 && !keypattern.IsConstant(is.Name) // expiry reports it
	if is.Appended == 0 || !was.Trimmed && (!staysLonger || keysLeak) {
		return nil
	}
	// Every push grows a list or a stream, and a single key collects the elements of all users.
	hasNoNaturalLimit := is.Keys == 1 || is.Type == "list" || is.Type == "stream"
	usedToStaySmall := was.Written > 0 && is.Type != "hash"
	return p.leak(result.ElementsLeak, is, 0, is.Appended, was.Trimmed || hasNoNaturalLimit || usedToStaySmall)
}

// roundTrips reports a change in the round trips per request. A new command may add one, however few there were.
func (p *pair) roundTrips() []result.TrafficChange {
	const notable = 1.1 // factor from which a difference is reported
	const oneMore = 1.5 // added round trips per request that still count as one, as for an EXPIRE after an INCR
	before, after := p.was.perRequest(p.was.RoundTrips), p.is.perRequest(p.is.RoundTrips)
	if max(before, after) <= notable*min(before, after) {
		return nil
	}
	var c result.TrafficChange
	var increase float64
	if after > before {
		c, increase = p.largestIncrease(roundTrips, p.is.Patterns...)
	}
	c.Kind, c.Level = result.RoundTrips, result.ChangeNoted
	addsCalls := c.After-c.Before >= increase/2
	hadPipelines := p.was.RoundTrips < p.was.Commands && after <= notable*p.is.perRequest(p.is.Commands)
	// If an existing command takes more round trips without being called more often, it has left its pipeline.
	if hadPipelines && c.Before > 0 && !addsCalls {
		c.Kind = result.LostPipeline
	}
	if after > maxGrowth*before {
		c.Level = failsIf(c.Before > 0 || c.Replaces != "" || after-before > oneMore)
	} else if !addsCalls { // How a pipeline is split into round trips varies between recordings.
		c = result.TrafficChange{Kind: result.RoundTrips, Level: result.ChangeNoted}
	}
	c.Before, c.After = before, after
	return []result.TrafficChange{c}
}

// payload reports values that have doubled in size, or else a pattern whose bytes per request have.
func (p *pair) payload(was, is result.KeyPattern) (all []result.TrafficChange) {
	const minAddedBytes = 64                   // per value, from which doubling warns
	const newPatternBytes = 10 * maxAddedBytes // per request; a new pattern has no earlier amount to double
	factor := 2.0
	if is.Appended > 0 { // A longer test leaves longer collections.
		factor *= max(1, p.is.requests/p.was.requests)
	}
	most := float64(minAddedBytes)
	for _, name := range commandsOf(is) {
		size := func(k result.KeyPattern) float64 { return k.Commands[name].Bytes / max(1, k.Commands[name].Keys) }
		if before, after := size(was), size(is); before > 0 && after > factor*before && after-before >= most {
			most = after - before
			all = []result.TrafficChange{{Kind: result.LargerValues, Level: failsIf(most > maxAddedBytes),
				Command: name, Before: before, After: after}}
		}
	}
	c, _ := p.largestIncrease(wireBytes, is)
	c.Before, c.After = wireBytes(total(was))/p.was.requests, wireBytes(total(is))/p.is.requests
	isLarge := c.After-c.Before > maxAddedBytes && (was.Name != "" || c.After > newPatternBytes)
	// Larger values that already fail explain the bytes, and are the more specific finding.
	if most <= maxAddedBytes && c.After > factor*c.Before && isLarge {
		c.Kind, c.Level = result.MoreBytes, result.ChangeFails
		return []result.TrafficChange{c}
	}
	return all
}

// names returns the patterns that are renamed, gone or not declared.
func (p *pair) names() (all []result.TrafficChange) {
	remains := map[string]bool{}
	for _, is := range p.is.Patterns {
		remains[p.earlier[is.Name].Name] = true
		if is.Declaration != "" {
			level := result.ChangeWarns
			if p.earlier[is.Name].Declaration != "" { // The change did not cause it.
				level = result.ChangeNoted
			}
			all = append(all, result.TrafficChange{Kind: result.Undeclared, Level: level,
				Pattern: is.Name, Subject: is.Declaration, After: float64(is.Keys)})
		}
	}
	for _, r := range p.renames() {
		all = append(all, result.TrafficChange{Kind: result.PatternRenamed, Level: result.ChangeNoted,
			Pattern: r.To, Subject: r.From})
	}
	for _, was := range p.was.Patterns {
		if !remains[was.Name] && len(was.Commands) > 0 { // One without commands was used only at start-up.
			all = append(all,
				result.TrafficChange{Kind: result.PatternGone, Level: result.ChangeWarns, Pattern: was.Name})
		}
	}
	return all
}

// blame returns the commands that most likely caused a simulated regression, apart from those that already fail in a
// way that the run shows. Next to such a failure, a command must add much work. It is still reported, so that accepting
// one does not accept both.
func (p *pair) blame(known []result.TrafficChange) (causes []result.TrafficChange) {
	const firstShare, furtherShare = 0.02, 0.2 // of the earlier work
	work := 0.0
	isGuess := map[string]bool{}
	for _, was := range p.was.Patterns {
		work += total(was).Work() / p.was.requests
	}
	for _, is := range p.is.Patterns {
		isGuess[is.Name] = is.Guessed && p.earlier[is.Name].Name == ""
	}
	for _, c := range p.increases(result.Usage.Work, p.is.Patterns...) {
		isFirst := causes == nil && !slices.ContainsFunc(known, failsInRun)
		isKnown := slices.ContainsFunc(known, func(k result.TrafficChange) bool {
			return failsInRun(k) && k.Pattern == c.Pattern && k.Command == c.Command
		})
		if !isKnown && (c.by > furtherShare*work || isFirst && c.by > firstShare*work) {
			// The load on a new pattern rests on a guess of its number of keys until that is declared, so it only
			// warns.
			c.Kind, c.Level, c.Workload = result.AddedLoad, failsIf(!isGuess[c.Pattern]), p.is.Workload
			causes = append(causes, c.TrafficChange)
		}
	}
	return causes
}
