package workloads

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/wire"
)

// MaxCount is the maximum number of elements that a command can request.
const MaxCount = 1_000_000_000

// Lookup returns the command with the given name, which may be a custom one.
func (s *Spec) Lookup(name string) (wire.Command, bool) {
	if c, ok := s.Custom[strings.ToLower(name)]; ok {
		return c, true
	}
	return wire.ParseCommand(name)
}

// Sent returns the commands that the workload's clients send. It omits unknown commands,
// and is empty for counters and recordings.
func (s *Spec) Sent() (all []wire.Command) {
	for _, share := range s.shares() {
		if c, ok := s.Lookup(share.Command); ok {
			all = append(all, c)
		}
	}
	return all
}

// Executed returns the commands of [Spec.Sent], followed by those that its script calls.
func (s *Spec) Executed() []wire.Command {
	all := s.Sent()
	for _, text := range s.Script {
		if call, err := s.ParseCall(text); err == nil {
			all = append(all, call.Command)
		}
	}
	return all
}

// CountOf returns the [wire.Op.Count] that the spec gives to c, or 0 for its default.
func (s *Spec) CountOf(c wire.Command) uint32 {
	if c.Complexity() == wire.Trimming && c.Adds() {
		return uint32(s.MaxLength)
	}
	return uint32(s.valueFor(s.Counts, c))
}

// valueFor returns the entry for c in a table that is indexed by command name, or 0.
func (s *Spec) valueFor(table map[string]int, c wire.Command) int {
	for _, name := range slices.Sorted(maps.Keys(table)) {
		if named, ok := s.Lookup(name); ok && named == c {
			return table[name]
		}
	}
	return 0
}

// OnOtherKey ends an entry of [Spec.Script] that works on a small key in the same slot; see [wire.Call].
const OnOtherKey = " other"

// Once ends an entry of [Spec.Script] that runs once in an operation, rather than for each of its keys.
const Once = " once"

// otherValueBytes is the size of the values in such a key.
const otherValueBytes = 32

// IsScriptable reports whether c is modeled inside a script.
func IsScriptable(c wire.Command) bool {
	return c.HasKeys() && !c.IsAdmin() && !c.Publishes() && c.Complexity() != wire.Scripted
}

// ParseCall parses one entry of Script: the name of a command, optionally followed by its
// count, by [OnOtherKey] and by [Once].
func (s *Spec) ParseCall(text string) (wire.Call, error) {
	entry, isOnce := strings.CutSuffix(strings.TrimSpace(text), Once)
	entry, isOther := strings.CutSuffix(entry, OnOtherKey)
	name, number, counted := strings.Cut(entry, " ")
	c, ok := s.Lookup(name)
	switch {
	case !ok:
		return wire.Call{}, fmt.Errorf("unknown command %q", name)
	case !IsScriptable(c):
		return wire.Call{},
			fmt.Errorf("%v is not modeled inside a script. Remove it, and set script_time to include its cost", c)
	}
	call := wire.Call{Command: c, Count: s.CountOf(c), OtherKey: isOther, Once: isOnce}
	if counted {
		n, err := strconv.Atoi(strings.TrimSpace(number))
		switch {
		case !c.TakesCount():
			return call, fmt.Errorf("%s takes no count. Write %q. To run it for many keys, set size in a batch, "+
				"or keys_per_command in a burst", strings.ToUpper(name), name)
		case err != nil || n < 1 || n > MaxCount:
			return call, fmt.Errorf("%q is not a command and its count. Write one such as \"%s 10\"", text, name)
		}
		call.Count = uint32(n)
	}
	call.ValueBytes = s.payload(c, call.Count, uint32(s.ValueSize))
	if isOther {
		call.ValueBytes = min(call.ValueBytes, otherValueBytes)
	}
	return call, nil
}

// HasScript reports whether the spec describes what its scripts or transactions do.
func (s *Spec) HasScript() bool { return len(s.Script) > 0 || s.ScriptTime > 0 }

// Described returns the [wire.Script] for the workload's scripts or transactions. The spec
// must be valid.
func (s *Spec) Described() wire.Script {
	script := wire.Script{Time: s.ScriptTime, AbsentKey: s.ScriptAbsentKey}
	for _, text := range s.Script {
		call, _ := s.ParseCall(text)
		script.Calls = append(script.Calls, call)
	}
	return script
}

// payload returns the bytes that c reads or writes for each key, given its count and the
// size of one value. A node corrects the size of a reply if the collection has changed.
func (s *Spec) payload(c wire.Command, count, valueBytes uint32) uint32 {
	switch {
	case c.ReadsAll():
		return uint32(min(s.storedBytes(int64(valueBytes)), math.MaxUint32))
	case !c.TakesCount() || c.Trims() || !c.SendsValues() && !c.ReturnsValues() && !c.NamesMembers():
		return valueBytes
	}
	n := uint64(c.Count(count))
	if c.ReturnsValues() && (s.Elements > 0 || s.Type != "" || n == wire.All) {
		n = min(n, uint64(max(1, s.Elements)))
	}
	return uint32(min(n*uint64(valueBytes), math.MaxUint32))
}

// checkArity checks that the command of a batch or a burst can take the number of keys in the given setting.
func (s *Spec) checkArity(setting string) error {
	if c, ok := s.Lookup(s.Command); ok && c.Syntax().Keys == wire.KeysFirstTwo && s.BatchSize() > 2 {
		return &SettingError{setting, fmt.Sprintf("%v takes two keys. Write %s = 2", c, setting)}
	}
	return nil
}

// checkScript validates the calls of the script.
func (s *Spec) checkScript() error {
	var errs []error
	for _, text := range s.Script {
		_, err := s.ParseCall(text)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
