package reports

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// headline says in plain words what solves the problem of the baseline, or that it has none; "" if nothing else was tried.
func headline(r *result.Result) string {
	ref := &r.Strategies[r.Baseline]
	tried := 0
	for i := range r.Strategies {
		s := &r.Strategies[i]
		if s.Diagnosis.Reference != ref.Name || s == ref {
			continue
		}
		tried++
		if s.Diagnosis.Outcome == result.Works && s.Diagnosis.Rank == 1 {
			return text.Capital(text.List(actions(s, ref))) + "."
		}
	}
	switch {
	case ref.Diagnosis.Outcome == result.NoProblem && !ref.Idle:
		return "No problem at this load."
	case ref.Diagnosis.Outcome != result.HasProblem || tried == 0:
		return ""
	}
	return "Nothing that was tried solves this."
}

// actions tells what it takes to get from one strategy to another. Where there are words for some of the changes, the
// others are left to the table of settings.
func actions(to, from *result.Strategy) []string {
	var said, settings []string
	for _, path := range slices.Sorted(maps.Keys(to.Changes)) {
		value := to.Changes[path]
		if reflect.DeepEqual(value, from.Changes[path]) {
			continue
		}
		settings = append(settings, fmt.Sprintf("set %s to %v", path, value))
		if to.Recording == nil {
			continue
		}
		for _, l := range to.Recording.Levers {
			if l.Path == path && l.Do != "" && l.Value > 0 {
				said = append(said, strings.ReplaceAll(l.Do, "%s", text.Count.Short(l.Value)))
			}
		}
	}
	switch {
	case said != nil:
		return said
	case len(settings) == 1:
		return settings
	}
	return []string{to.Name + " solves this"}
}

const oneByOne = "A primary executes commands one after another"

// mechanisms explain bottlenecks to somebody who has not heard of hash slots.
var mechanisms = map[result.BottleneckKind]string{
	result.ByKey: "A key belongs to one hash slot, and a slot to one server, its primary. That executes commands one after " +
		"another, so more servers do not help a single key.",
	result.BySlot: "All keys of a hash slot are on one server, its primary. That executes commands one after another, so more " +
		"servers do not help a single slot.",
	result.ByCommand:  oneByOne + ": while a long one runs, all others wait.",
	result.ByBlocking: oneByOne + ": while a long one runs, all others wait.",
	result.ByFork: "To write a snapshot, a server forks. That copies its page table, and blocks it for about 10 ms for each GiB " +
		"of data.",
	result.ByDisk:     oneByOne + ": while it waits for its disk, all of them wait.",
	result.ByBurst:    oneByOne + ": what comes at once has to queue.",
	result.ByAllNodes: oneByOne + ", and none has time to spare.",
}

// mechanism explains what limits a strategy; "" if its cause says it all.
func mechanism(s *result.Strategy) string {
	if s.Diagnosis.Bottleneck.Kind == result.ByFault && s.Diagnosis.Has(result.Unavailable) && !s.Slotless {
		return "Each key is on one primary. When that is gone, nobody serves its keys until the other primaries agree on it " +
			"and a replica takes over."
	}
	if n := busiestNode(s); s.Diagnosis.Outcome == result.NoProblem && !s.Idle && n.ID != "" {
		return fmt.Sprintf("The busiest node, %s, is at %s CPU.", n.ID, text.Percent(n.Utilization))
	}
	return mechanisms[s.Diagnosis.Bottleneck.Kind]
}
