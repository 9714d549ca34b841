package evidence

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize/english"

	"hotslot/sim/slots"
)

// weighRecordings matches each recording to a node, computes the node loads, and
// sets the ops/s that each recorded command represents. Several recordings of one
// node count as one longer recording. Rates are scaled to INFO where possible,
// because a short recording is less accurate.
func (e *Evidence) weighRecordings() error {
	for _, t := range e.Recordings {
		if t.malformedLines > 0 {
			e.AddNote("%s:%d: not a valid recorded command. Skipped %s", t.pos.file, t.firstMalformed,
				english.Plural(t.malformedLines, "line", "such lines"))
		}
		e.usesDatabases = e.usesDatabases || t.usesDatabases
		t.Node = e.recordedNode(t)
		if t.Node != nil && t.Node.Replica {
			t.dropWrites()
		}
	}
	e.dropUnroutedPublishes()
	e.Recordings = slices.DeleteFunc(e.Recordings, func(t *Recording) bool { return t.Commands == 0 })
	if !e.HasSufficientRecording() &&
		slices.ContainsFunc(e.infos, func(i *infoReply) bool { return i.sample.ClientTotal().Calls > 0 }) &&
		len(e.Recordings) > 0 {

		e.AddNote("%s: the recording is too short to be representative, so the scenario uses only INFO. "+
			"Record 10 seconds",
			e.Recordings[0].pos.file)
		e.Recordings = nil
	}
	if err := e.measureLoads(); err != nil {
		return err
	}
	for _, t := range e.Recordings {
		seconds, calls := 0.0, map[string]float64{}
		if float64(t.Commands) > maxNodeRate*t.Span() {
			return fmt.Errorf("%v: %d commands were recorded within %v. Check the unit of the timestamps",
				t.pos, t.Commands, t.EndTime-t.StartTime)
		}
		for _, other := range e.Recordings {
			if other.Node == t.Node {
				seconds += other.Span()
				for name, n := range other.Calls {
					calls[name] += float64(n)
				}
			}
		}
		if t.Node == nil {
			seconds = e.recordedTime()
		}
		t.Weight, t.scales = 1/seconds, map[string]float64{}
		if t.Node != nil && t.Node.Load != nil && t.Node.Load.Period == Interval {
			for name, n := range calls {
				t.scales[name] = t.Node.Load.Calls[name].Calls / (n / seconds)
			}
		}
	}
	return nil
}

// dropUnroutedPublishes handles clients that send PUBLISH to any node, which a cluster
// allows. The simulator routes by channel, so a popular channel would look like a hot key.
// Where INFO shows a node's current rate of PUBLISH, that rate is used instead.
func (e *Evidence) dropUnroutedPublishes() {
	if !slices.ContainsFunc(e.Recordings, (*Recording).publishesToOtherSlots) {
		return
	}
	for _, t := range e.Recordings {
		if t.Node == nil {
			continue
		}
		if l := t.Node.load(nil); l != nil && l.Period == Interval && l.Calls["publish"].Calls > 0 {
			t.dropPublishes()
		}
	}
}

// HasSufficientRecording reports whether any recording is long enough to rely on.
func (e *Evidence) HasSufficientRecording() bool {
	return slices.ContainsFunc(e.Recordings, (*Recording).IsSufficient)
}

// MeanWeight returns the mean ops/s that one recorded command represents, scaled to
// INFO if available.
func (t *Recording) MeanWeight() (weight float64) {
	for _, name := range slices.Sorted(maps.Keys(t.Calls)) {
		weight += float64(t.Calls[name]) * cmp.Or(t.scales[name], 1)
	}
	return weight * t.Weight / float64(t.Commands)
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
		if containsAddress(t.pos.file, n.Address()) || containsAddress(t.pos.address, n.Address()) ||
			n.Server != nil && slices.ContainsFunc(n.hints, func(hint string) bool {
				return hint == t.pos.address && hint != "" ||
					isOnlyNodeIn(e, n, filepath.Dir(t.pos.file)) && dirOf(hint) == dirOf(t.pos.file)
			}) {
			return n
		}
	}
	owners := e.Owners()
	seen := make([]int, len(e.Primaries()))
	for slot, n := range t.Slots {
		if owner := owners[slot]; owner != slots.None {
			seen[owner] += int(n)
		}
	}
	for i, n := range seen {
		for _, o := range e.OpenSlots {
			if o.To == e.Primaries()[i].ID {
				n += int(t.Slots[o.Slot])
			}
		}
		if seen[i] > 0 && n*10 > t.Commands*9 {
			return e.Primaries()[i]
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

// Coverage returns the fraction of slots whose primary was recorded, is idle, or is
// unknown.
func (e *Evidence) Coverage() float64 {
	owners, missing := e.Owners(), 0
	var seen [slots.Count + 1]int
	commands := 0
	for _, t := range e.Recordings {
		commands += t.Commands
		for slot, n := range t.Slots {
			seen[min(int(owners[slot]), slots.Count)] += int(n)
		}
	}
	for i, n := range e.Primaries() {
		idle := n.Load != nil && n.Load.Rate() < 1
		if seen[i]*1000 <= commands && !idle { // a few commands may have been misrouted to a recorded node
			missing += n.SlotCount()
		}
	}
	return max(float64(slots.Count-missing), 1) / slots.Count
}
