package main

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/slots"
)

// A schedule is a cluster and a list of things to do to it. It is written on one line:
//
//	NAME | REPLICAS OF EACH PRIMARY [SETTING=VALUE...] | STEP; STEP... [| VERSION...]
//
// A step is one action, or several joined with "+". Nodes are numbered from 0: the primaries, then the replicas
// shard by shard, then added nodes. A setting is one of a scenario's [cluster] table, or sync_delay in seconds, or
// slots, which separates the primaries' ranges with "/".
type schedule struct {
	name     string
	replicas []int
	settings map[string]string
	steps    [][]action
	versions []string // the versions to which it applies; all if empty
}

// An action is a verb followed by its arguments; see [syntax].
type action []string

// syntax holds the arguments of each verb, as a regular expression in which N is a node, NODES is a list such as
// 0,3, and SLOT is a hash slot.
var syntax = map[string]string{
	"kill":      "N", // SIGKILL
	"start":     "N", // start a killed node
	"restart":   "N", // SIGTERM, then start
	"stop":      "N", // SIGSTOP
	"cont":      "N", // SIGCONT
	"partition": "NODES",
	"heal":      "", // end the partition
	"failover":  "N( force| takeover)?",
	"replicate": "N N",
	"add":       "N( N)?", // start an empty node, optionally as a replica
	"forget":    "NODES N",
	"addslots":  "N SLOT",
	"delslots":  "N SLOT",
	"fix":       "",                   // redis-cli --cluster fix
	"move":      "SLOT N N( atomic)?", // a complete migration
	"half":      "SLOT N N [imabts]+", // parts of one; see driver.migrate
	"write":     `SLOT N \d+`,         // overwrite a key many times, to raise the replication offset
	"insert":    "",                   // see driver.insert
	"cmd":       "N .+",               // any command, in which @3 is the ID of node 3
	"wait":      "",
}

var placeholders = strings.NewReplacer("NODES", `([\d,]+)`, "N", `(\d+)`, "SLOT", `\d+`)

func (a action) verb() string   { return a[0] }
func (a action) String() string { return strings.Join(a, " ") }

// number returns argument i, counted from 1, which must be a number.
func (a action) number(i int) int { return numbers(a[i])[0] }

// numbers returns the numbers in a list that is separated by commas.
func numbers(list string) (all []int) {
	for word := range strings.SplitSeq(list, ",") {
		if n, err := strconv.Atoi(word); err == nil {
			all = append(all, n)
		}
	}
	return all
}

// commas is the inverse of numbers.
func commas(list []int) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(list), "[]"), " ", ",")
}

var scheduleLine = regexp.MustCompile(`^(\S+) \| (\d(?:,\d)*)((?: \w+=\S+)*) \|([^|]*)(?:\|(.*))?$`)

// parseSchedule parses and validates one line.
func parseSchedule(line string) (schedule, error) {
	m := scheduleLine.FindStringSubmatch(strings.TrimSpace(line))
	if m == nil {
		return schedule{}, fmt.Errorf("%q is not a schedule. For example: demo | 1,1,1 | kill 0; start 0", line)
	}
	s := schedule{name: m[1], replicas: numbers(m[2]), settings: map[string]string{}, versions: strings.Fields(m[5])}
	for _, setting := range strings.Fields(m[3]) {
		name, value, _ := strings.Cut(setting, "=")
		s.settings[name] = value
	}
	for step := range strings.SplitSeq(m[4], ";") {
		var actions []action
		for text := range strings.SplitSeq(step, "+") {
			actions = append(actions, strings.Fields(text))
		}
		s.steps = append(s.steps, actions)
	}
	return s, s.validate()
}

// validate returns an error if an action is malformed, or refers to a node or partition that does not exist.
func (s schedule) validate() error {
	nodes := len(s.shards())
	partitioned := false
	for _, a := range slices.Concat(s.steps...) {
		if len(a) == 0 {
			return fmt.Errorf("%s: a step is empty; write wait", s.name)
		}
		pattern, known := syntax[a.verb()]
		if !known {
			return fmt.Errorf("%s: %q: the actions are %v", s.name, a, slices.Sorted(maps.Keys(syntax)))
		}
		m := regexp.MustCompile("^" + placeholders.Replace(pattern) + "$").FindStringSubmatch(a[1:].String())
		if m == nil {
			return fmt.Errorf("%s: %q: write %s %s", s.name, a, a.verb(), pattern)
		}
		switch a.verb() {
		case "add":
			if a.number(1) != nodes {
				return fmt.Errorf("%s: %q: the next node is %d", s.name, a, nodes)
			}
			nodes++
		case "partition", "heal":
			if partitioned != (a.verb() == "heal") {
				return fmt.Errorf("%s: %q: partition and heal must alternate", s.name, a)
			}
			partitioned = !partitioned
		}
		if slices.ContainsFunc(numbers(strings.Join(m[1:], ",")), func(n int) bool { return n >= nodes }) {
			return fmt.Errorf("%s: %q: the nodes are 0 to %d", s.name, a, nodes-1)
		}
	}
	return nil
}

// String returns the schedule's line, without its versions.
func (s schedule) String() string {
	layout := commas(s.replicas)
	for _, name := range slices.Sorted(maps.Keys(s.settings)) {
		layout += " " + name + "=" + s.settings[name]
	}
	var steps []string
	for _, step := range s.steps {
		var actions []string
		for _, a := range step {
			actions = append(actions, a.String())
		}
		steps = append(steps, strings.Join(actions, " + "))
	}
	return s.name + " | " + layout + " | " + strings.Join(steps, "; ")
}

// MarshalText implements [encoding.TextMarshaler].
func (s schedule) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (s *schedule) UnmarshalText(line []byte) (err error) {
	*s, err = parseSchedule(string(line))
	return err
}

// shards returns the initial primary of each node that exists from the start.
func (s schedule) shards() (primaries []int) {
	for p := range s.replicas {
		primaries = append(primaries, p)
	}
	for p, n := range s.replicas {
		primaries = append(primaries, slices.Repeat([]int{p}, n)...)
	}
	return primaries
}

// slotRanges returns the initial slots of each primary, such as "0-99,101-5460".
func (s schedule) slotRanges() (ranges []string) {
	if own, ok := s.settings["slots"]; ok {
		return strings.Split(own, "/")
	}
	first := func(p int) int { return int(math.Round(float64(p*slots.Count) / float64(len(s.replicas)))) }
	for p := range s.replicas {
		ranges = append(ranges, fmt.Sprintf("%d-%d", first(p), first(p+1)-1))
	}
	return ranges
}

// clusterSettings returns the settings that correspond to cluster-* directives of the server.
func (s schedule) clusterSettings() map[string]string {
	settings := maps.Clone(s.settings)
	delete(settings, "slots")
	delete(settings, "sync_delay")
	return settings
}
