package application

import (
	"maps"
	"slices"
	"strings"

	"hotslot/result"
	"hotslot/workloads/keypattern"
)

// Declarations says what a scenario knows about a recording.
type Declarations struct {
	Patterns []string
	Startup  []string // commands that are not part of any request, such as "HGETALL redirects" or "KEYS"
	Requests int      // that the test makes
}

// startupMatcher returns a predicate for the commands that an entry of [Declarations.Startup] stands for.
func startupMatcher(entry string) func(command) bool {
	name, pattern, _ := strings.Cut(entry, " ")
	name, matches := reportedName(name), keypattern.Matcher(pattern)
	return func(c command) bool {
		return reportedName(c.Name) == name && (pattern == "") == (c.Keys == nil) &&
			!slices.ContainsFunc(c.Keys, func(key string) bool { return !matches(key) })
	}
}

// markStartup marks the commands that the entries declare, and describes each entry. If the commands of an entry recur
// during the test or come amid its traffic, it covers at most those before the first request of a process, as when
// a cache is warmed up. A declaration therefore cannot hide the work of a request.
func (s *Summary) markStartup(entries []string, requests int) {
	const coversAll, coversEarly = 0, 1 // Any higher scope covers nothing.
	s.markEarly(requests)
	s.startup = make([]result.Startup, len(entries))
	scopes := make([]int, len(entries))
	covered := func(i int) func(command) bool {
		matches := startupMatcher(entries[i])
		return func(c command) bool {
			return (scopes[i] == coversAll || scopes[i] == coversEarly && c.isEarly) && matches(c)
		}
	}
	// The commands that an entry does not cover are traffic, which may in turn separate those of another.
	for isSettled := false; !isSettled; {
		isSettled = true
		for i := range s.all {
			s.all[i].isStartup = false
		}
		for i := range entries {
			covers := covered(i)
			for j, c := range s.all {
				s.all[j].isStartup = c.isStartup || covers(c)
			}
		}
		s.markLate(requests)
		for i, entry := range entries {
			covers := covered(i)
			calls, recurs := recurrence(s.all, covers, requests)
			isLate := slices.ContainsFunc(s.all, func(c command) bool { return c.isLate && covers(c) })
			if scopes[i] == coversAll {
				s.startup[i] = result.Startup{Entry: entry, Calls: calls, Recurs: recurs, IsLate: isLate}
			}
			s.startup[i].Exempt = calls
			if recurs || isLate {
				scopes[i]++
				isSettled = false
			}
		}
	}
}

// markEarly marks the commands that come before the first request of their process, whatever is declared.
func (s *Summary) markEarly(requests int) {
	s.markLate(requests)
	isServing := map[int]bool{} // by connection
	for i, isRequested := range s.requested(requests) {
		c := &s.all[i]
		isServing[c.Connection] = isServing[c.Connection] || isRequested
		c.isEarly = !c.isLate && !isServing[c.Connection]
	}
}

// isTraffic reports whether c uses keys, and is not declared as part of the start-up.
func (c command) isTraffic() bool { return !c.isStartup && c.executed() != nil }

// markLate marks the commands that come after the first two requests of their process, which may load what they need
// on first use. A process begins with the test, or with a connection that goes on to serve more requests than that.
func (s *Summary) markLate(requests int) {
	isRequested := s.requested(requests)
	totals, total := map[int]int{}, 0 // commands of requests, by connection
	firsts := map[int]int{}           // by connection, the total before its first one
	for i, c := range s.all {
		if !isRequested[i] {
			continue
		}
		if totals[c.Connection] == 0 {
			firsts[c.Connection] = total
		}
		totals[c.Connection]++
		total++
	}
	lead := 2 * (total/max(1, requests) + 1) // commands in two requests
	var starts []int
	for connection, first := range firsts {
		if totals[connection] > lead {
			starts = append(starts, first)
		}
	}
	slices.Sort(starts)
	own, all := map[int]int{}, 0 // the totals so far
	for i, c := range s.all {
		// A process may use another connection for its start-up than for its requests.
		next, _ := slices.BinarySearch(starts, all-lead)
		isNearStart := all <= lead || next < len(starts) && starts[next] <= all+lead
		s.all[i].isLate = own[c.Connection] > lead || totals[c.Connection] <= lead && !isNearStart
		if isRequested[i] {
			own[c.Connection]++
			all++
		}
	}
}

// requested reports for each command whether it shows that requests are being served, and so neither seeds the test
// nor loads a table. A read does if it is repeated, or of a kind that goes on until the end of the test. A write of
// such a kind does only once all of these kinds have begun, because a test may seed keys with the same command.
func (s *Summary) requested(requests int) []bool {
	type use struct {
		connection int
		what       string
	}
	entries, spans := s.entriesOf(s.all)
	isSteady := func(i int) bool {
		kind := spans[entries[i]]
		return kind.last >= len(s.all)*9/10 && kind.commands >= requests/requestsPerProcess
	}
	seen := map[use]bool{}
	begun, begunOn := 0, map[int]int{} // index at which the last steady kind first occurs, also by connection
	for i, c := range s.all {
		if u := (use{c.Connection, entries[i]}); c.isTraffic() && isSteady(i) && !seen[u] {
			seen[u], begunOn[c.Connection] = true, i
			begun = max(begun, spans[entries[i]].first)
		}
	}
	clear(seen)
	isRequested := make([]bool, len(s.all))
	for i, c := range s.all {
		switch u := (use{c.Connection, c.Name + " " + strings.Join(c.Keys, " ")}); {
		case !c.isTraffic():
		case c.Command.Writes():
			isRequested[i] = isSteady(i) && i >= max(begun, begunOn[c.Connection])
		default:
			isRequested[i] = isSteady(i) || seen[u]
			seen[u] = true
		}
	}
	return isRequested
}

// entriesOf returns the entry of [Declarations.Startup] for each command, and the span of each entry. A command with
// keys of several patterns gets the entry of the first, which does not match it.
func (s *Summary) entriesOf(commands []command) (entries []string, spans map[string]span) {
	entries, spans = make([]string, len(commands)), map[string]span{}
	for i, c := range commands {
		entries[i] = reportedName(c.Name)
		if patterns := s.patternsOf(c.Keys); patterns != nil {
			entries[i] += " " + patterns[0].Pattern
		}
		spans[entries[i]] = spans[entries[i]].through(i)
	}
	return entries, spans
}

// requestsPerProcess is the fewest requests that a process of a test is taken to make.
const requestsPerProcess = 10

// recurrence counts the commands that match, and reports whether they are sent more often than once for each process.
// Commands in a row count once, as when a table is loaded key by key, unless they read the same whole value again.
func recurrence(commands []command, matches func(command) bool, requests int) (calls int, recurs bool) {
	hasTraffic := map[int]bool{} // by connection
	for _, c := range commands {
		if c.isTraffic() {
			hasTraffic[c.Connection] = true
		}
	}
	// Only its own traffic interrupts a connection, because processes may start at different times. One without
	// any is interrupted by all traffic.
	own, all := map[int]int{}, 0 // commands of the traffic so far
	seen := map[int]int{}        // by connection, that number at its last match
	repeats := map[string]int{}
	runs, processes, mostRepeats := 0, 0, 0
	for _, c := range commands {
		if c.isTraffic() {
			own[c.Connection]++
			all++
		}
		if !matches(c) {
			continue
		}
		calls++
		now := all
		if hasTraffic[c.Connection] {
			now = own[c.Connection]
		}
		last, isSeen := seen[c.Connection]
		if !isSeen || last != now {
			runs++
		}
		if !isSeen && own[c.Connection] == 0 {
			processes++
		}
		seen[c.Connection] = now
		if c.Command.ReadsAll() || c.Name == "get" || c.Name == "keys" {
			key := strings.Join(c.Keys, " ")
			repeats[key]++
			mostRepeats = max(mostRepeats, repeats[key])
		}
	}
	return calls, calls > 0 && all == 0 || max(runs, mostRepeats) > max(1, min(processes, requests/requestsPerProcess))
}

// startupCandidates returns the entries of [Declarations.Startup] that the scenario may lack: those for commands at the
// start of a process that are sent once, once by each process, only before the commands that go on until the end of
// the test, or mostly before the first request. The last two kinds form one group, because one that is left out would
// count as traffic between the others.
func (m *Model) startupCandidates() (groups [][]string) {
	entryOf, spans := m.entriesOf(m.commands)
	isExcluded, isLate := map[string]bool{}, map[string]bool{}
	earlyCalls := map[string]int{}
	for i, c := range m.commands {
		entry := entryOf[i]
		isExcluded[entry] = isExcluded[entry] || c.Unsimulated || len(m.patternsOf(c.Keys)) > 1
		isLate[entry] = isLate[entry] || c.isLate
		if c.isEarly {
			earlyCalls[entry]++
		}
	}
	start := len(m.commands) // of the traffic
	for _, s := range spans {
		if s.last >= len(m.commands)*9/10 && !m.commands[s.first].Unsimulated {
			start = min(start, s.first)
		}
	}
	leads := map[string]int{} // by entry, the connections that begin with it
	for _, s := range spansOf(m.commands) {
		leads[entryOf[s.first]]++
	}
	var early []string
	for _, entry := range slices.Sorted(maps.Keys(spans)) {
		s := spans[entry]
		isPerProcess := s.commands == leads[entry] && float64(s.commands) <= m.Requests/requestsPerProcess
		switch {
		case isExcluded[entry]:
		case !isLate[entry] && (s.commands == 1 || isPerProcess):
			groups = append(groups, []string{entry})
		case !isLate[entry] && s.last < start, 2*earlyCalls[entry] > s.commands:
			early = append(early, entry)
		}
	}
	if early != nil {
		groups = append(groups, early)
	}
	return groups
}
