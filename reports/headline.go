package reports

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"hotslot/reports/text"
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
			return remedy(s, ref)
		}
	}
	switch {
	case ref.Diagnosis.Outcome == result.NoProblem && !ref.Idle:
		for _, t := range r.Thresholds {
			if t.Strategy == ref.Name && t.Verdict == result.Fail {
				return "A threshold failed: " + t.Expr + "."
			}
		}
		return "No problem at this load."
	case ref.Diagnosis.Outcome != result.HasProblem || tried == 0:
		return ""
	}
	return "Nothing that was tried solves this."
}

// remedy says what it takes to get from one strategy to another. It names the strategy if words are lacking.
func remedy(to, from *result.Strategy) string {
	words, settings := actions(to, from)
	switch {
	case words != nil && settings == nil:
		return text.Capital(text.List(words)) + "."
	case words != nil:
		return text.Capital(text.List(words)) + ", as in " + to.Name + "."
	case len(settings) == 1:
		return "Set " + settings[0] + "."
	}
	return "The strategy " + to.Name + " solves this."
}

// actions returns the changes from one strategy to another: in words if a lever has some, else as settings.
func actions(to, from *result.Strategy) (words, settings []string) {
	for _, path := range slices.Sorted(maps.Keys(to.Changes)) {
		value := to.Changes[path]
		if reflect.DeepEqual(value, from.Changes[path]) {
			continue
		}
		if l := leverOf(to, path); l.Do == "" || l.Value == 0 || l.Value == leverOf(from, path).Value {
			written, _ := json.Marshal(value) // which came from TOML
			settings = append(settings, path+" = "+string(written))
		} else {
			said := strings.ReplaceAll(l.Do, "%s", text.Count.Short(l.Value))
			words = append(words, strings.Replace(said, " 1 replicas", " a replica", 1))
		}
	}
	return words, settings
}

// leverOf returns the lever for a setting; the zero value if there is none. The size of a cache is its switch.
func leverOf(s *result.Strategy, path string) result.Lever {
	if s.Recording != nil {
		for _, l := range s.Recording.Levers {
			if l.Path == strings.TrimSuffix(path, ".entries") {
				return l
			}
		}
	}
	return result.Lever{}
}

const oneByOne = "A primary executes commands one after another"

// mechanisms explain bottlenecks to somebody who has not heard of hash slots.
var mechanisms = map[result.BottleneckKind]string{
	result.ByKey: "A key belongs to one hash slot, and a slot to one server, its primary. A primary executes commands one after " +
		"another, so more servers do not help a single key.",
	result.BySlot: "All keys of a hash slot are on one server, its primary. A primary executes commands one after another, " +
		"so more servers do not help a single slot.",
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
		return fmt.Sprintf("The busiest node, %s, is at %s CPU.", spoken(s, n.ID), text.Percent(n.Utilization))
	}
	if kind := s.Diagnosis.Bottleneck.Kind; s.Members > 0 && mechanisms[kind] != "" {
		return "A key belongs to one partition, and a partition to one thread of a member, which executes commands one after another."
	}
	return mechanisms[s.Diagnosis.Bottleneck.Kind]
}
