//go:build unix

package main

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// A failoverLog collects the events of one failover from the servers' logs. Times are in
// milliseconds since start.
type failoverLog struct {
	start     time.Time
	victim    string    // node ID of the failed primary
	suspected []float64 // times at which any node flagged the victim PFAIL
	quorum    []float64 // times at which a primary flagged it PFAIL
	failed    []float64 // times at which a node reached quorum and flagged it FAIL
	ok        []float64 // times at which a node's cluster state returned to ok
	election
}

// An election holds the formatted times of the winning replica's election.
type election struct{ scheduled, delay, started, won string }

// timeLayout is the format of timestamps in a Redis log.
const timeLayout = "2 Jan 2006 15:04:05.000"

// parse adds the events in one server's log, whose lines look like this:
//
//	4711:M 18 Dec 2026 16:35:20.123 # Cluster state changed: ok
func (l *failoverLog) parse(text string, primary bool) {
	var e election
	for line := range strings.Lines(text) {
		words := strings.SplitN(strings.TrimSpace(line), " ", 7)
		if len(words) < 7 {
			continue
		}
		at, err := time.ParseInLocation(timeLayout, strings.Join(words[1:5], " "), time.Local)
		if err != nil {
			continue
		}
		ms := float64(at.Sub(l.start).Microseconds()) / 1000
		switch msg := words[6]; {
		case strings.HasPrefix(msg, "*** NODE "+l.victim) && strings.Contains(msg, "possibly failing"):
			l.suspected = append(l.suspected, ms)
			if primary {
				l.quorum = append(l.quorum, ms)
			}
		case strings.HasPrefix(msg, "Marking node "+l.victim):
			l.failed = append(l.failed, ms)
		case strings.HasPrefix(msg, "Cluster state changed: ok"):
			l.ok = append(l.ok, ms)
		case strings.HasPrefix(msg, "Start of election delayed for "):
			e.scheduled, e.delay = formatMillis(ms), strings.Fields(msg)[5]
		case strings.HasPrefix(msg, "Starting a failover election"):
			e.started = formatMillis(ms)
		case strings.HasPrefix(msg, "Failover election won"):
			e.won = formatMillis(ms)
			l.election = e
		}
	}
}

// row returns the CSV fields for the trial. A field is empty if its event did not occur.
func (l *failoverLog) row() []string {
	var quorum []string
	for _, ms := range slices.Sorted(slices.Values(l.quorum)) {
		quorum = append(quorum, formatMillis(ms))
	}
	ok := ""
	if len(l.ok) > 0 {
		ok = formatMillis(slices.Max(l.ok))
	}
	return []string{earliest(l.suspected), strings.Join(quorum, " "), earliest(l.failed),
		l.scheduled, l.delay, l.started, l.won, ok}
}

// earliest formats the smallest of the times, or returns "" if there are none.
func earliest(times []float64) string {
	if len(times) == 0 {
		return ""
	}
	return formatMillis(slices.Min(times))
}

// formatMillis formats milliseconds for a CSV file.
func formatMillis(ms float64) string { return strconv.FormatFloat(ms, 'f', 1, 64) }
