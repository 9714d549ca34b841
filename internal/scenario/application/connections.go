package application

import (
	"slices"
	"strings"

	"hotslot/result"
	"hotslot/workloads/recording"
)

// A span holds the indexes of the first and the last command of a connection, and the number of its commands.
type span struct{ first, last, commands int }

// through returns s extended to the command at index i.
func (s span) through(i int) span {
	if s.commands == 0 {
		s.first = i
	}
	return span{s.first, i, s.commands + 1}
}

// spansOf returns the span of each connection that sent traffic. If the recording does not name
// connections, they all have the number 0.
func spansOf(commands []command) map[int]span {
	spans := map[int]span{}
	for i, c := range commands {
		if c.isTraffic() {
			spans[c.Connection] = spans[c.Connection].through(i)
		}
	}
	return spans
}

// inUse returns, for each of n commands, the number of connections that are used both up to it and from it on.
func inUse(spans map[int]span, n int) []int {
	open := make([]int, n+1)
	for _, s := range spans {
		open[s.first]++
		open[s.last+1]--
	}
	for i := range n {
		open[i+1] += open[i]
	}
	return open
}

// connections returns the number of connections that the test used, or 0 if that is unknown, and the number of those
// that served only a request or two. The connections of a pool may serve as few, but they are in use at the same time.
func (m *Model) connections() (all, shortLived int) {
	spans := spansOf(m.commands)
	delete(spans, 0)
	for _, s := range spans {
		if float64(s.commands) <= 2*max(1, float64(len(m.commands))/m.Requests) {
			shortLived++
		}
	}
	for _, concurrent := range inUse(spans, len(m.commands)) {
		if shortLived <= 2*concurrent {
			return len(spans), 0
		}
	}
	return len(spans), shortLived
}

// keylessConnections returns the number of requests that open a connection and use no key on it, as for a health
// check. The idle connections of a pool use none either, but they are opened together, or only early in the test.
func (m *Model) keylessConnections() int {
	isSkipped := map[int]bool{0: true}
	traffic := 0
	for _, c := range m.all {
		if c.executed() != nil || c.isStartup || c.Flushes() { // A flush on its own connection sets up a test.
			isSkipped[c.Connection] = true
		}
		if c.isTraffic() {
			traffic++
		}
	}
	minGap := float64(traffic) / m.Requests / 2 // Connections within half a request of each other count once.
	requests, last, sent := 0, 0, 0             // last is the value of sent at the last one that counted
	for _, c := range m.all {
		if c.isTraffic() {
			sent++
		}
		if !isSkipped[c.Connection] && (requests == 0 || float64(sent-last) >= minGap) {
			requests, last = requests+1, sent
		}
		isSkipped[c.Connection] = true
	}
	if last <= traffic/2 {
		return 0
	}
	return requests
}

// describeFlushes sorts the flushes by what they erase. One before the traffic, or between two processes, which share
// no connection, does not erase data in use. Flushes in a row count once, because a cluster takes one for each node.
func (m *Model) describeFlushes(t *result.Traffic, reconnects bool) {
	spans := spansOf(m.all)
	open := inUse(spans, len(m.all))
	end := 0
	for _, s := range spans {
		end = max(end, s.last)
	}
	t.SetupFlushes = m.setupFlushes(spans, open)
	writes := func(c recording.Call) bool { return c.Command.Writes() }
	hasTraffic, hasWrites := false, false // since the last flush
	for i, c := range m.all {
		hasTraffic = hasTraffic || c.isTraffic()
		hasWrites = hasWrites || slices.ContainsFunc(c.executed(), writes)
		if !c.Flushes() {
			continue
		}
		switch name := strings.ToUpper(c.Name); {
		case hasTraffic && i > end:
			t.FinalFlush = name
		case hasTraffic && (open[i] > 0 || reconnects):
			t.Flushes[name]++
		case hasWrites:
			t.StartFlushes[name]++
		}
		hasTraffic, hasWrites = false, false
	}
}

// setupFlushes returns the longest series of flushes before the traffic of a process. Any of them may be the
// application's. A connection that serves no traffic has a single owner, so its flushes in a row count once.
func (m *Model) setupFlushes(spans map[int]span, open []int) (longest []string) {
	var series []string
	for i, c := range m.all {
		own, serves := spans[c.Connection]
		isRepeated := !serves && i > 0 && m.all[i-1].Flushes() && m.all[i-1].Connection == c.Connection
		switch {
		case c.isTraffic():
			if len(series) > len(longest) {
				longest = series
			}
			series = nil
		case c.Flushes() && open[i] == 0 && (!serves || i < own.first) && !isRepeated:
			series = append(series, strings.ToUpper(c.Name))
		}
	}
	return longest
}
