//go:build unix

package main

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// A log is what the servers wrote down of one failover. All times are milliseconds from its beginning on.
type log struct {
	began     time.Time
	victim    string    // its node ID
	suspected []float64 // when others suspected the victim
	quorum    []float64 // when primaries did
	failed    []float64 // when it was flagged FAIL by those who had reports enough
	ok        []float64 // when servers took the cluster to be up again
	election
}

// An election is that of the replica that won.
type election struct{ scheduled, delay, started, won string }

// stamp is how a server writes the time.
const stamp = "2 Jan 2006 15:04:05.000"

// read takes what one server wrote into account: lines such as
//
//	4711:M 18 Dec 2026 16:35:20.123 # Cluster state changed: ok
func (l *log) read(text string, primary bool) {
	var e election
	for line := range strings.Lines(text) {
		words := strings.SplitN(strings.TrimSpace(line), " ", 7)
		if len(words) < 7 {
			continue
		}
		at, err := time.ParseInLocation(stamp, strings.Join(words[1:5], " "), time.Local)
		if err != nil {
			continue
		}
		ms := float64(at.Sub(l.began).Microseconds()) / 1000
		switch said := words[6]; {
		case strings.HasPrefix(said, "*** NODE "+l.victim) && strings.Contains(said, "possibly failing"):
			l.suspected = append(l.suspected, ms)
			if primary {
				l.quorum = append(l.quorum, ms)
			}
		case strings.HasPrefix(said, "Marking node "+l.victim):
			l.failed = append(l.failed, ms)
		case strings.HasPrefix(said, "Cluster state changed: ok"):
			l.ok = append(l.ok, ms)
		case strings.HasPrefix(said, "Start of election delayed for "):
			e.scheduled, e.delay = format(ms), strings.Fields(said)[5]
		case strings.HasPrefix(said, "Starting a failover election"):
			e.started = format(ms)
		case strings.HasPrefix(said, "Failover election won"):
			e.won = format(ms)
			l.election = e
		}
	}
}

// row returns the values of the columns. A value is empty if nothing of the kind happened.
func (l *log) row() []string {
	var quorum []string
	for _, ms := range slices.Sorted(slices.Values(l.quorum)) {
		quorum = append(quorum, format(ms))
	}
	ok := ""
	if len(l.ok) > 0 {
		ok = format(slices.Max(l.ok))
	}
	return []string{least(l.suspected), strings.Join(quorum, " "), least(l.failed),
		l.scheduled, l.delay, l.started, l.won, ok}
}

// least returns the first of some instants, if there is any.
func least(all []float64) string {
	if len(all) == 0 {
		return ""
	}
	return format(slices.Min(all))
}

// format returns milliseconds as the files have them.
func format(ms float64) string { return strconv.FormatFloat(ms, 'f', 1, 64) }
