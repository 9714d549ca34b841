package evidence

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize/english"

	"hotslot/internal/text"
)

// weighRecordings matches each recording to a node, computes the node loads, and
// sets the ops/s that each recorded command represents. Several recordings of one
// node count as one longer recording. Rates are scaled to INFO where possible,
// because a short recording is less accurate.
func (e *Evidence) weighRecordings() error {
	publishesAnywhere := false
	for _, t := range e.Recordings {
		if t.malformedLines > 0 {
			e.AddNote("%s:%d: not a valid recorded command. Skipped %s", t.pos.file, t.firstMalformed,
				english.Plural(t.malformedLines, "line", "such lines"))
		}
		t.Node = e.recordedNode(t)
		if t.capacity <= 0 {
			e.AddNote("%s: using only the first %s of this long recording", t.pos.file, text.Span(t.Span()))
		}
		publishesAnywhere = publishesAnywhere || slices.ContainsFunc(t.Calls, func(c Call) bool {
			return c.Name == "publish" && t.Node != nil && !t.Node.Replica && !t.Node.Owns(c.Slot())
		})
	}
	for _, t := range e.Recordings {
		if n := t.Node; n != nil {
			// A replica's writes come from its primary. And the simulator routes PUBLISH by channel, so
			// if clients send it to any node, it is taken from INFO, as if it had not been recorded.
			t.Calls = slices.DeleteFunc(t.Calls, func(c Call) bool {
				return n.Replica && Writes(c.Name) || c.Name == "publish" && publishesAnywhere && n.Server != nil
			})
		}
		for _, c := range t.Calls {
			t.Counts[c.Name]++
		}
	}
	e.Recordings = slices.DeleteFunc(e.Recordings, func(t *Recording) bool { return len(t.Calls) == 0 })
	if !e.HasSufficientRecording() &&
		slices.ContainsFunc(e.infos, func(i *infoReply) bool { return i.sample.ClientTotal().Calls > 0 }) &&
		len(e.Recordings) > 0 {

		e.AddNote("%s: the recording is too short to be representative, so the scenario uses only INFO. "+
			"Record 10 seconds",
			e.Recordings[0].pos.file)
		e.Recordings = nil
	}
	e.measureLoads()
	var uncounted []*Call           // on nodes whose counters do not cover an interval in one role
	counted, recorded := 1e-9, 1e-9 // ops/s of the other calls
	for _, t := range e.Recordings {
		seconds, calls := 0.0, map[string]float64{}
		if float64(len(t.Calls)) > maxNodeRate*t.Span() {
			return fmt.Errorf("%v: %d commands were recorded within %v. Check the unit of the timestamps",
				t.pos, len(t.Calls), t.EndTime-t.StartTime)
		}
		for _, other := range e.Recordings {
			if other.Node == t.Node {
				seconds += other.Span()
				for name, n := range other.Counts {
					calls[name] += n
				}
			}
		}
		if t.Node == nil {
			seconds = e.recordedTime()
		}
		for i, c := range t.Calls {
			t.Calls[i].Rate = 1 / seconds
			if n := t.Node; n == nil || n.Load == nil || n.Load.Period != Interval || n.ChangedRole() {
				uncounted = append(uncounted, &t.Calls[i])
				continue
			}
			t.Calls[i].Rate = cmp.Or(t.Node.Load.Calls[c.Name].Calls/calls[c.Name], 1/seconds)
			counted += t.Calls[i].Rate
			recorded += 1 / seconds
		}
	}
	for _, c := range uncounted { // They keep their recorded share of the load.
		c.Rate *= counted / recorded
	}
	return nil
}

// HasSufficientRecording reports whether any recording is long enough to rely on.
func (e *Evidence) HasSufficientRecording() bool {
	return slices.ContainsFunc(e.Recordings, (*Recording).IsSufficient)
}

// recordedTime returns the seconds covered by recordings that span several nodes.
// Overlapping time counts once, so the rates of concurrent logs add up.
func (e *Evidence) recordedTime() (seconds float64) {
	until := math.Inf(-1)
	byTime := func(a, b *Recording) int { return cmp.Compare(a.StartTime, b.StartTime) }
	for _, t := range slices.SortedFunc(slices.Values(e.Recordings), byTime) {
		if from := t.StartTime.Seconds(); t.Node == nil {
			seconds += max(0, t.Span()-max(0, until-from))
			until = max(until, from+t.Span())
		}
	}
	return seconds
}

// recordedNode returns the node that t was recorded on, judging by its file name,
// prompt or directory, or else by which primary gets over 90% of its commands. It
// returns nil if no single node fits.
func (e *Evidence) recordedNode(t *Recording) *Node {
	for _, n := range e.Nodes {
		if n.Replica && n.Server != nil && (n.changedRole || n.started > t.StartTime.Seconds()+1) {
			continue // It may have been a primary when it was recorded.
		}
		if containsAddress(t.pos.file, n.Address()) || containsAddress(t.pos.address, n.Address()) ||
			n.Server != nil && slices.ContainsFunc(n.hints, func(hint string) bool {
				return hint == t.pos.address && hint != "" ||
					isOnlyNodeIn(e, n, filepath.Dir(t.pos.file)) && filepath.Dir(hint) == filepath.Dir(t.pos.file)
			}) {
			return n
		}
	}
	for _, n := range e.Primaries() {
		own := 0
		for _, c := range t.Calls {
			imports := func(o OpenSlot) bool { return o.To == n.ID && o.Slot == c.Slot() }
			if n.Owns(c.Slot()) || slices.ContainsFunc(e.OpenSlots, imports) {
				own++
			}
		}
		if own*10 > len(t.Calls)*9 {
			return n
		}
	}
	return nil
}

// isOnlyNodeIn reports whether no node other than n has files in dir.
func isOnlyNodeIn(e *Evidence, n *Node, dir string) bool {
	for _, other := range e.Nodes {
		if other != n && other.Server != nil && slices.ContainsFunc(other.hints, func(hint string) bool {
			return filepath.Dir(hint) == dir
		}) {
			return false
		}
	}
	return true
}

// recordingsFor returns the recordings of n or, if there are none, all recordings.
func (e *Evidence) recordingsFor(n *Node) []*Recording {
	own := slices.DeleteFunc(slices.Clone(e.Recordings), func(t *Recording) bool { return t.Node != n })
	if len(own) > 0 {
		return own
	}
	return e.Recordings
}

// IsRecorded reports whether a recording covers n. One that spans several nodes covers all of them.
func (e *Evidence) IsRecorded(n *Node) bool {
	return slices.ContainsFunc(e.Recordings, func(t *Recording) bool { return t.Node == n || t.Node == nil })
}
