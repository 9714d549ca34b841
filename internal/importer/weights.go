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

// weigh finds out which node each recording is of, and what its commands count: several recordings of a node are one
// longer recording, and INFO knows the rates better than ten seconds do.
func (e *Evidence) weigh() error {
	e.Recordings = slices.DeleteFunc(e.Recordings, func(t *Traffic) bool {
		if t.spoiled > 0 {
			e.note("%s:%d: not a command that was recorded. %s left out", t.where.file, t.line,
				english.Plural(t.spoiled, "line is", "such lines are"))
		}
		t.node = e.recordedAt(t)
		if t.node != nil && t.node.Replica {
			t.dropWrites()
		}
		return t.commands == 0
	})
	if err := e.measure(); err != nil {
		return err
	}
	for _, t := range e.Recordings {
		seconds, calls := 0.0, map[string]float64{}
		if float64(t.commands) > rateMax*t.span() {
			return fmt.Errorf("%v: %d commands were recorded within %v. Look at the unit of their times", t.where, t.commands, t.last-t.first)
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
		if t.node != nil && t.node.Load != nil && !t.node.Load.Since {
			for name, n := range calls {
				t.scales[name] = t.node.Load.Calls[name].Calls / (n / seconds)
			}
		}
	}
	return nil
}

// each returns what a recorded command counts in a second on average, by INFO if that knows.
func (t *Traffic) each() (weight float64) {
	for _, name := range slices.Sorted(maps.Keys(t.calls)) {
		weight += float64(t.calls[name]) * cmp.Or(t.scales[name], 1)
	}
	return weight * t.weight / float64(t.commands)
}

// recordedTime returns the seconds that recordings of several nodes cover. Those of the same time add up, as the logs
// of two applications do.
func (e *Evidence) recordedTime() (seconds float64) {
	until := math.Inf(-1)
	byTime := func(a, b *Traffic) int { return cmp.Compare(a.first, b.first) }
	for _, t := range slices.SortedFunc(slices.Values(e.Recordings), byTime) {
		if from := t.first.Seconds(); t.node == nil {
			seconds += max(0, t.span()-max(0, until-from))
			until = max(until, from+t.span())
		}
	}
	return seconds
}

// recordedAt returns the node that a recording is of: by its file's name, prompt or folder, or else by the owner of
// most of its keys; nil if it is of several.
func (e *Evidence) recordedAt(t *Traffic) *Node {
	for _, n := range e.Nodes {
		if mentions(t.where.file, n.Address()) || mentions(t.where.address, n.Address()) ||
			n.Server != nil && slices.ContainsFunc(n.hints, func(hint string) bool {
				return hint == t.where.address && hint != "" ||
					alone(e, n, filepath.Dir(t.where.file)) && folder(hint) == folder(t.where.file)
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
		for _, o := range e.Open {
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

// alone reports whether a node is the only one of which there are files in a folder.
func alone(e *Evidence, n *Node, dir string) bool {
	for _, other := range e.Nodes {
		if other != n && other.Server != nil && slices.ContainsFunc(other.hints, func(hint string) bool {
			return filepath.Dir(hint) == dir
		}) {
			return false
		}
	}
	return true
}
