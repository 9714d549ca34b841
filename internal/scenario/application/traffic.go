// Package application turns the recording of an application's test into a model of its production traffic.
//
// [Summarize] groups the recorded commands by key pattern. A [Model] adds what a test cannot show: the request rate
// and the size of each pattern. It yields ordinary workloads to simulate, and a description to compare with that of
// another version of the application.
package application

import (
	"slices"
	"strings"
	"time"

	"hotslot/result"
	"hotslot/sim/wire"
	"hotslot/workloads/keypattern"
	"hotslot/workloads/recording"
)

// A Summary holds the recording of a test by key pattern. It is immutable.
type Summary struct {
	Patterns []*Pattern // sorted by name

	all       []command // that clients sent
	commands  []command // those that are part of a request
	startup   []result.Startup
	patternOf map[string]*Pattern
}

// A Pattern holds what a test did with a constant key, or with keys that differ only in their IDs.
type Pattern struct {
	keypattern.Group

	parent     string             // the pattern that it stands out from, or its own
	parts      []keypattern.Group // see [keypattern.Group.BySlot]
	calls      []recording.Call   // including those of scripts
	collection string             // type of the values; empty for strings
	valueBytes int64              // mean size of a value or an element; 0 if unknown
	ttl        time.Duration      // mean of the TTLs that were set; 0 if there were none
	oneOffKeys int                // see countOneOffKeys
	created    [3]int             // see countCreations
	remains
	lookups
}

// A command is a call that a client sent, and the calls with keys that it made if it is a script.
type command struct {
	recording.Call
	script    []recording.Call
	trip      int // number of its round trip
	isStartup bool
	isEarly   bool // its process has not yet served a request
	isLate    bool // its process is already serving requests
}

// reportedName returns the name under which a command is reported.
func reportedName(name string) string {
	if strings.EqualFold(name, wire.EVAL.String()) { // Clients send it once to load a script.
		return wire.EVALSHA.String()
	}
	return strings.ToUpper(name)
}

// executed returns the calls of c that work on keys. A script may declare keys that it does not use.
func (c command) executed() []recording.Call {
	switch {
	case c.script != nil:
		return c.script
	case c.Unsimulated || c.Keys == nil:
		return nil
	}
	return []recording.Call{c.Call}
}

// usedKeys returns the keys of the executed calls.
func (c command) usedKeys() (keys []string) {
	for _, call := range c.executed() {
		keys = append(keys, call.Keys...)
	}
	return keys
}

// Summarize groups the result of [recording.Recording.Calls].
func Summarize(calls []recording.Call, declared Declarations) *Summary {
	s := &Summary{all: commandsOf(calls), patternOf: map[string]*Pattern{}}
	var executed, requested []recording.Call // with and without those of the start-up
	var uses []keypattern.Use
	for _, c := range s.all {
		for _, call := range c.executed() {
			executed = append(executed, call)
			for _, key := range call.Keys {
				uses = append(uses, keypattern.Use{Key: key, Command: call.Name}) // A test's pace means nothing.
			}
		}
	}
	for _, whole := range keypattern.Infer(uses, declared.Patterns) {
		for _, g := range whole.SplitHot() {
			p := &Pattern{Group: g, parent: whole.Pattern, parts: g.BySlot()}
			s.Patterns = append(s.Patterns, p)
			for _, key := range g.Keys {
				s.patternOf[key.Name] = p
			}
		}
	}
	slices.SortStableFunc(s.Patterns, func(a, b *Pattern) int { return strings.Compare(a.Pattern, b.Pattern) })
	s.markStartup(declared.Startup, declared.Requests)
	for _, c := range s.all {
		if !c.isStartup && c.IsCommand() && c.Name != "select" { // SELECT sets up a connection.
			s.commands, requested = append(s.commands, c), append(requested, c.executed()...)
		}
	}
	// The start-up shows what the keys hold, but only requests can make them grow.
	s.assignCalls(executed)
	states := finalStates(executed, calls)
	for _, p := range s.Patterns {
		p.measureValues()
		p.measureElements(states)
	}
	if len(requested) < len(executed) {
		s.assignCalls(requested)
		states = finalStates(requested, calls)
	}
	isServed := map[string]bool{}
	for _, c := range s.commands {
		for _, key := range c.usedKeys() {
			isServed[key] = isServed[key] || !c.isEarly
		}
	}
	for _, p := range s.Patterns {
		p.measureRemains(states)
		p.oneOffKeys = p.countOneOffKeys(states, isServed)
	}
	s.countLookups()
	s.countCreations(states)
	return s
}

// assignCalls gives each pattern those of the calls that use its keys.
func (s *Summary) assignCalls(calls []recording.Call) {
	for _, p := range s.Patterns {
		p.calls = nil
	}
	for _, call := range calls {
		for _, p := range s.patternsOf(call.Keys) {
			p.calls = append(p.calls, call)
		}
	}
}

func commandsOf(calls []recording.Call) (all []command) {
	trip := 0
	for _, c := range calls {
		trip += c.RoundTrips
		switch last := len(all) - 1; {
		case c.Name == recording.State:
		case !c.InScript || last < 0 || !all[last].Command.IsLua():
			all = append(all, command{Call: c, trip: trip})
		case c.Unsimulated || c.Keys == nil: // A script hides neither KEYS nor FLUSHALL.
			all = slices.Insert(all, last, command{Call: c, trip: trip})
		case c.Command.HasKeys():
			all[last].script = append(all[last].script, c)
		}
	}
	return all
}

// patternsOf returns the distinct patterns of those keys that some command used.
func (s *Summary) patternsOf(keys []string) (patterns []*Pattern) {
	for _, key := range keys {
		if p := s.patternOf[key]; p != nil && !slices.Contains(patterns, p) {
			patterns = append(patterns, p)
		}
	}
	return patterns
}

// measureValues sets the type, the size and the TTL of the values of p.
func (p *Pattern) measureValues() {
	var size, ttl mean
	for _, c := range p.calls {
		if kind := c.Command.ValueType(); kind != "string" && kind != "any" {
			p.collection = max(p.collection, kind) // If there are several, the choice must not depend on their order.
		}
		if c.Command.CarriesValues() && !c.Command.IsLua() && !c.Command.Removes() {
			size.add(int64(c.ValueBytes), int64(c.Values()))
		}
		ttl.add(c.TTL.Milliseconds(), 1)
	}
	p.valueBytes = size.value()
	p.ttl = time.Duration(ttl.value()) * time.Millisecond
}

// added returns the most elements that c adds to a collection.
func added(c recording.Call) int {
	if !c.Command.Adds() {
		return 0
	}
	return c.Values()
}

// A mean averages integers, whose sum does not depend on their order.
type mean struct{ sum, n int64 }

// add adds n values with the given sum. It ignores a sum of 0, which means unknown.
func (m *mean) add(sum, n int64) {
	if sum > 0 {
		m.sum += sum
		m.n += n
	}
}

func (m mean) value() int64 { return (m.sum + m.n/2) / max(1, m.n) }
