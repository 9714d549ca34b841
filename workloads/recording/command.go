package recording

import (
	"bytes"
	"maps"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/wire"
)

// isReplayed reports whether a recording can contain c. Commands without keys are skipped,
// and so are MULTI and EXEC, whose commands are replayed one by one.
func isReplayed(c wire.Command) bool { return c.Syntax().Keys != wire.KeysNone }

// Skipped returns the lowercase names of the commands that are not replayed.
func Skipped() []string {
	names := strings.Fields(wire.ServerCommands)
	for _, name := range wire.Names() {
		if c, _ := wire.ParseCommand(name); !isReplayed(c) && !c.IsAdmin() && c.RoutedBySlot() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// notedCommands lists the server commands that [Recording.Calls] includes although they cannot be simulated. It omits
// those that set up connections, whose number depends on timing, and those that MONITOR hides, such as CONFIG.
var notedCommands = []string{"dbsize", "flushall", "flushdb", "move", "select", "swapdb", "wait", "waitaof", "watch"}

// isRoutine reports whether a call is a SELECT or WATCH that every server accepts, and so is not worth noting.
func (c *command) isRoutine(f Facts) bool { return f == 0 && (c.name == "select" || c.name == "watch") }

// A command maps a command name in a recording to the command that is simulated.
type command struct {
	wire.Syntax
	As       wire.Command
	recorded wire.Command // differs from As if that is a substitute; a custom command if the name is unknown
	name     string       // lowercase
	skipped  bool         // not replayed
	scans    bool         // reads the keyspace instead of a key, as KEYS does
	noted    bool         // is EXEC, [State], [Connect] or one of the notedCommands
	count    int          // occurrences in the file
}

// newCommand returns the command with the given name that is simulated as c.
func newCommand(name string, c wire.Command) *command {
	recorded, isKnown := wire.ParseCommand(name)
	if !isKnown {
		recorded = wire.Custom(c.Kind(), 0)
	}
	return &command{Syntax: c.Syntax(), As: c, recorded: recorded, name: name}
}

// commands maps lowercase names to known commands.
type commands map[string]*command

func newCommands() commands {
	known := commands{}
	for _, name := range Skipped() {
		known[name] = &command{name: name, skipped: true, noted: slices.Contains(notedCommands, name)}
	}
	known[State] = &command{Syntax: wire.SETEX.Syntax(), As: wire.SETEX, name: State, skipped: true, noted: true}
	known[Connect] = &command{name: Connect, skipped: true, noted: true}
	known["exec"] = &command{As: wire.EXEC, name: "exec", skipped: true, noted: true}
	for _, name := range wire.Names() {
		if c, _ := wire.ParseCommand(name); isReplayed(c) {
			known[name] = newCommand(name, c)
		} else if c.RoutedBySlot() && !c.HasKeys() && !c.IsAdmin() {
			known[name] = &command{Syntax: c.Syntax(), As: c, name: name, skipped: true, scans: true}
		}
	}
	return known
}

// Skip is the substitute that drops a command from the replay.
const Skip = "skip"

// IsValidSubstitute reports whether name is a valid substitute for an unknown command: either [Skip] or
// a command that can be replayed.
func IsValidSubstitute(name string) bool {
	c := newCommands()[strings.ToLower(name)]
	return name == Skip || c != nil && !c.skipped
}

// addSubstitutes registers a substitute for each command name in the map. Every substitute
// must be valid according to [IsValidSubstitute].
func (c commands) addSubstitutes(substitutes map[string]string) {
	known := maps.Clone(c)
	for _, name := range slices.Sorted(maps.Keys(substitutes)) {
		added := &command{name: name, skipped: true}
		if substitute := substitutes[name]; substitute != Skip {
			added = newCommand(name, known[strings.ToLower(substitute)].As)
		}
		c[strings.ToLower(name)] = added
	}
}

// lookup returns the named command, or nil if it is unknown. It lowercases name in place.
func (c commands) lookup(name []byte) *command {
	return c[string(lower(name))]
}

// isMultiKey reports whether the command can have more than one key.
func (c *command) isMultiKey() bool {
	return c.Keys != wire.KeysFirst && c.Keys != wire.KeysSecond && c.Keys != wire.KeysStreams
}

// hasOtherKeys reports whether the command can have keys that findKeys leaves out.
func (c *command) hasOtherKeys() bool {
	return c.Keys == wire.KeysStreams || c.recorded.HasStoreOption()
}

// otherKeys returns those keys, given the arguments after the first key.
func (c *command) otherKeys(rest [][]byte) [][]byte {
	if c.Keys == wire.KeysStreams { // Each stream has an ID.
		return rest[:len(rest)/2]
	}
	if i := optionIndex(rest, "store", "storedist"); i >= 0 && i+1 < len(rest) {
		return rest[i+1 : i+2]
	}
	return nil
}

// storesValue reports whether the command stores its value arguments in its keys.
func (c *command) storesValue() bool {
	return c.Value >= wire.ValueAfterKey && c.Value < wire.ValueNotStored
}

// findKeys appends the command's keys to keys. The args exclude the command name. It also
// returns the index in args at which the key arguments end, or 0 if there are too few
// arguments.
func (c *command) findKeys(args [][]byte, keys [][]byte) (found [][]byte, end int) {
	from, n, step := 0, 1, 1
	switch c.Keys {
	case wire.KeysSecond:
		from = 1
	case wire.KeysFirstTwo:
		n = 2
	case wire.KeysAll:
		n = len(args)
	case wire.KeysAllButFirst:
		from, n = 1, len(args)-1
	case wire.KeysAllButLast:
		n = len(args) - 1
	case wire.KeysNumkeysPairs:
		from, n, step = 1, intArg(args, 0), 2
	case wire.KeysPairs:
		n, step = len(args)/2, 2
	case wire.KeysNumkeysFirst:
		from, n = 1, intArg(args, 0)
	case wire.KeysNumkeysSecond, wire.KeysDestAndNumkeys:
		from, n = 2, intArg(args, 1)
	case wire.KeysStreams:
		for from < len(args) && !bytes.EqualFold(args[from], []byte("streams")) {
			from++
		}
		from++
	}
	end = from + n*step
	if n < 0 || end > len(args) || c.Keys == wire.KeysPairs && len(args)%2 > 0 {
		return keys, 0
	}
	if c.Keys == wire.KeysDestAndNumkeys {
		keys = append(keys, args[0])
	}
	for i := from; i < end; i += step {
		keys = append(keys, args[i])
	}
	return keys, end
}

// intArg returns args[i] as an integer, or -1 if it is missing or invalid.
func intArg(args [][]byte, i int) int {
	if i >= len(args) {
		return -1
	}
	n, err := strconv.ParseUint(string(args[i]), 10, 16) // converting a short slice does not allocate
	if err != nil {
		return -1
	}
	return int(n)
}

// valueBytes returns the total size of the command's value arguments. The end argument is
// the index returned by findKeys.
func (c *command) valueBytes(args [][]byte, end int) (sum int) {
	switch c.Value {
	case wire.ValueSecondAfterKey:
		end++
		fallthrough
	case wire.ValueAfterKey:
		if end < len(args) {
			sum = len(args[end])
		}
	case wire.ValueRest, wire.ValueNotStored:
		for _, arg := range args[end:] {
			sum += len(arg)
		}
	case wire.ValuePairs:
		for i := 1 + end%2; i < end; i += 2 { // MSETEX has numkeys before its pairs.
			sum += len(args[i])
		}
	}
	return sum
}
