package gate

import (
	"maps"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/result"
)

// isComparable reports whether the earlier recording would show what the later one does. One from a recorder that
// did not name connections also lacks SELECT, MOVE and the options of commands.
func (p *pair) isComparable() bool { return p.was.Connections > 0 || p.is.Connections == 0 }

// flushes returns the flushes amid the traffic that are new or much more frequent, each on its own or all together.
// A suite that flushes between its tests has more of them when it has more tests, and may switch to another command.
func (p *pair) flushes() (all []result.TrafficChange) {
	was, is := p.was.Flushes, p.is.Flushes
	// The flush before the first test does not count, but it belongs to the rate at which a suite flushes.
	grows := func(before, after int) bool {
		return after > before && p.is.perRequest(after) > maxGrowth*p.was.perRequest(before+1)
	}
	earlier, later, dropped := 0, 0, 0
	for name, n := range was {
		earlier += n
		dropped += max(0, n-is[name]) // The other command may have taken their place.
	}
	for _, n := range is {
		later += n
	}
	for _, name := range slices.Sorted(maps.Keys(is)) {
		replacesAll := earlier > 0 && dropped == earlier
		isNew := was[name] == 0 && is[name] > dropped && !replacesAll && !p.setsUpMoreTests(name, is[name])
		if isNew || grows(was[name]+dropped, is[name]) || is[name] > was[name] && grows(earlier, later) {
			all = append(all, result.TrafficChange{Kind: result.NewFlush, Level: result.ChangeFails, Command: name,
				Before: p.was.perRequest(was[name]) * p.was.RequestRate,
				After:  p.is.perRequest(is[name]) * p.is.RequestRate})
		}
	}
	return all
}

// otherFlushes warns of a new flush while no process is using the data: a process starts with more of them, or one
// erases what the test has written. The recording cannot tell the test's flush from the application's.
func (p *pair) otherFlushes() (all []result.TrafficChange) {
	erasing := func(v version, name string) int {
		n := v.Flushes[name] + v.StartFlushes[name]
		if v.FinalFlush == name {
			n++
		}
		return n
	}
	for _, names := range [][2]string{{"FLUSHALL", "FLUSHDB"}, {"FLUSHDB", "FLUSHALL"}} {
		name, other := names[0], names[1]
		replacesOther := erasing(p.is, other) < erasing(p.was, other)
		n := p.is.StartFlushes[name]
		erases := n > 0 && erasing(p.was, name) == 0 && !replacesOther && !p.setsUpMoreTests(name, n)
		isAdded := len(p.is.SetupFlushes) > len(p.was.SetupFlushes) && p.is.setups(name) > p.was.setups(name)
		if erases || isAdded {
			all = append(all, result.TrafficChange{Kind: result.NewStartFlush, Level: result.ChangeWarns,
				Command: name, After: float64(max(n, p.is.setups(name)))})
		}
	}
	if p.is.FinalFlush != "" && p.was.FinalFlush == "" {
		all = append(all, result.TrafficChange{Kind: result.NewFinalFlush, Level: result.ChangeWarns,
			Command: p.is.FinalFlush, After: 1})
	}
	return all
}

// setups returns how often a process starts with the named flush.
func (v version) setups(name string) (n int) {
	for _, flush := range v.SetupFlushes {
		if flush == name {
			n++
		}
	}
	return n
}

// setsUpMoreTests reports whether the named flush began the earlier test, and the later one has grown enough to hold
// such a test after each of n further flushes.
func (p *pair) setsUpMoreTests(name string, n int) bool {
	return p.was.setups(name) > 0 && p.is.setups(name) > 0 && p.is.perRequest(n+1) <= maxGrowth*p.was.perRequest(1)
}

// rejected returns the commands that production has begun to reject, because they or the servers have changed.
func (p *pair) rejected() (all []result.TrafficChange) {
	for _, name := range p.is.Rejected {
		if !slices.Contains(p.was.Rejected, name) {
			// If the earlier recording could not show the command, the application may always have sent it.
			all = append(all, result.TrafficChange{Kind: result.NewRejection, Command: name, Subject: p.is.Server,
				Level: failsIf(p.isComparable() || p.was.Server != p.is.Server), After: 1})
		}
	}
	return all
}

// connections reports an application that has begun to open connections for single requests.
func (p *pair) connections() []result.TrafficChange {
	const manyRequests = 0.2
	before, after := p.was.perRequest(p.was.ShortConnections), p.is.perRequest(p.is.ShortConnections)
	if after < manyRequests || after <= maxGrowth*before {
		return nil
	}
	return []result.TrafficChange{{Kind: result.MoreConnections, Level: failsIf(p.isComparable()),
		Before: before * p.was.RequestRate, After: after * p.is.RequestRate}}
}

// startup returns a note for each declared start-up command that has no effect, or has one for the first time.
func (p *pair) startup() (all []result.TrafficChange) {
	for _, d := range p.is.Startup {
		c := result.TrafficChange{Level: result.ChangeNoted, Subject: d.Entry,
			After: p.is.perRequest(d.Calls - d.Exempt)}
		hadEffect := slices.ContainsFunc(p.was.Startup, func(was result.Startup) bool {
			return was.Entry == d.Entry && was.HasEffect() && !was.IsBorrowed
		})
		switch {
		case d.HasEffect() && hadEffect:
			continue
		case d.HasEffect():
			c.Kind, c.After = result.StartupApplied, float64(d.Exempt)
		case d.Calls == 0 || d.Recurs:
			c.Kind = result.StartupIgnored
		default:
			c.Kind = result.StartupLate
		}
		all = append(all, c)
	}
	return all
}

// offerStartup gives the failures whose commands may be sent only at start-up the line that would declare them all.
func (p *pair) offerStartup(changes []result.TrafficChange) {
	var declared, entries []string
	for _, d := range p.is.Startup {
		declared = append(declared, d.Entry)
	}
	var offers []*result.TrafficChange
	for i, c := range changes {
		entry := strings.TrimSpace(c.Command + " " + c.Pattern)
		explains := func(candidate string) bool {
			_, pattern, _ := strings.Cut(candidate, " ")
			return candidate == entry || c.Kind == result.OutOfMemory && c.Keyspace.NewKeys > 0 && pattern == c.Pattern
		}
		isRejected := c.Kind == result.NewCrossSlot || c.Kind == result.NewRejection
		if !fails(c) || c.Workload != p.is.Workload || isRejected || slices.Contains(declared, entry) {
			continue
		}
		for _, group := range p.is.StartupCandidates {
			if slices.ContainsFunc(group, explains) {
				entries, offers = append(entries, group...), append(offers, &changes[i])
			}
		}
	}
	entries = slices.Compact(slices.Sorted(slices.Values(append(entries, declared...))))
	for _, c := range offers {
		c.Startup = patch.Change{Path: "startup", Value: entries}.Line()
	}
}
