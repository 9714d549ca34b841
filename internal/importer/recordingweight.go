package importer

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
			e.note("%s:%d: not a valid recorded command. Skipped %s", t.pos.file, t.firstMalformed,
				english.Plural(t.malformedLines, "line", "such lines"))
		}
		e.usesDatabases = e.usesDatabases || t.usesDatabases
		t.node = e.recordedNode(t)
		if t.node != nil && t.node.Replica {
			t.dropWrites()
		}
	}
	e.dropUnroutedPublishes()
	e.Recordings = slices.DeleteFunc(e.Recordings, func(t *Recording) bool { return t.commands == 0 })
	if !e.hasSufficientRecording() &&
		slices.ContainsFunc(e.infos, func(i *infoReply) bool { return i.sample.clientTotal().Calls > 0 }) &&
		len(e.Recordings) > 0 {

		e.note("%s: the recording is too short to be representative, so the scenario uses only INFO. Record 10 seconds",
			e.Recordings[0].pos.file)
		e.Recordings = nil
	}
	if err := e.measureLoads(); err != nil {
		return err
	}
	for _, t := range e.Recordings {
		seconds, calls := 0.0, map[string]float64{}
		if float64(t.commands) > maxNodeRate*t.span() {
			return fmt.Errorf("%v: %d commands were recorded within %v. Check the unit of the timestamps",
				t.pos, t.commands, t.endTime-t.startTime)
		}
		for _, other := range e.Recordings {
			if other.node == t.node {
				seconds += other.span()
				for name, n := range other.calls {
					calls[name] += float64(n)
				}
			}
		}
		if t.node == nil {
			seconds = e.recordedTime()
		}
		t.weight, t.scales = 1/seconds, map[string]float64{}
		if t.node != nil && t.node.Load != nil && t.node.Load.period == interval {
			for name, n := range calls {
				t.scales[name] = t.node.Load.Calls[name].Calls / (n / seconds)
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
		if t.node == nil {
			continue
		}
		if l := t.node.load(nil); l != nil && l.period == interval && l.Calls["publish"].Calls > 0 {
			t.dropPublishes()
		}
	}
}

// hasSufficientRecording reports whether any recording is long enough to rely on.
func (e *Evidence) hasSufficientRecording() bool {
	return slices.ContainsFunc(e.Recordings, (*Recording).isSufficient)
}

// meanWeight returns the mean ops/s that one recorded command represents, scaled to
// INFO if available.
func (t *Recording) meanWeight() (weight float64) {
	for _, name := range slices.Sorted(maps.Keys(t.calls)) {
		weight += float64(t.calls[name]) * cmp.Or(t.scales[name], 1)
	}
	return weight * t.weight / float64(t.commands)
}

// recordedTime returns the seconds covered by recordings that span several nodes.
// Overlapping time counts once, so the rates of concurrent logs add up.
func (e *Evidence) recordedTime() (seconds float64) {
	until := math.Inf(-1)
	byTime := func(a, b *Recording) int { return cmp.Compare(a.startTime, b.startTime) }
	for _, t := range slices.SortedFunc(slices.Values(e.Recordings), byTime) {
		if from := t.startTime.Seconds(); t.node == nil {
			seconds += max(0, t.span()-max(0, until-from))
			until = max(until, from+t.span())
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
	for slot, n := range t.slots {
		if owner := owners[slot]; owner != slots.None {
			seen[owner] += int(n)
		}
	}
	for i, n := range seen {
		for _, o := range e.OpenSlots {
			if o.To == e.Primaries()[i].ID {
				n += int(t.slots[o.Slot])
			}
		}
		if seen[i] > 0 && n*10 > t.commands*9 {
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
	own := slices.DeleteFunc(slices.Clone(e.Recordings), func(t *Recording) bool { return t.node != n })
	if len(own) > 0 {
		return own
	}
	return e.Recordings
}
