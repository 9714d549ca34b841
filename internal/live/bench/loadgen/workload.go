package loadgen

import (
	"cmp"
	"crypto/sha1"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A Workload turns the operations of a scenario's workload into real commands.
type Workload struct {
	Settings *scenario.Workload
	Sent     []wire.Command // the commands that it may send
	Script   string         // Lua source of its script; "" if it has none
	Split    client.Split   // how its multi-key operations are divided

	strategy  *scenario.Settings
	generator *workloads.Workload
	templates map[wire.Command]Template
	keySets   []*keySet
	keysOf    map[target]*keySet
	calls     []wire.Call // the commands of its script or transaction
	digest    string      // SHA-1 of Script
	chunkSize int         // maximum keys per command; 0 means no limit
	cache     *cache.Config
	processes int
}

// A target is the part of a [wire.Call] that decides its keys.
type target struct {
	command wire.Command
	isOther bool
}

// Build calls [NewWorkload] for the workloads of s. An error names the workload.
func Build(s *scenario.Settings, prefix string, tables *workloads.Cache) (all []*Workload, err error) {
	for i := range s.Workloads {
		w, err := NewWorkload(s, &s.Workloads[i], prefix, tables)
		if err != nil {
			return nil, fmt.Errorf("workload.%s: %w", s.Workloads[i].Name, err)
		}
		all = append(all, w)
	}
	return all, nil
}

var supportedKinds = []workloads.Kind{
	workloads.KindKeys, workloads.KindCounter, workloads.KindBatch, workloads.KindBurst,
}

// NewWorkload prepares workload s of a strategy, with prefix before the name of every key. It returns an
// error if the workload cannot be sent to real servers.
func NewWorkload(
	strategy *scenario.Settings, s *scenario.Workload, prefix string, tables *workloads.Cache,
) (w *Workload, err error) {
	w = &Workload{
		Settings:  s,
		Sent:      s.Sent(),
		Split:     cmp.Or(s.Split, strategy.Client.Split),
		strategy:  strategy,
		templates: map[wire.Command]Template{},
		keysOf:    map[target]*keySet{},
		calls:     s.Described().Calls,
		chunkSize: *cmp.Or(s.ChunkSize, &strategy.Client.ChunkSize),
		cache:     strategy.CacheOf(s),
		processes: strategy.Client.Processes,
	}
	if s.Key != "" {
		w.Sent = []wire.Command{wire.INCR, wire.GET, wire.MGET}
	}
	if !slices.ContainsFunc(w.Sent, wire.Command.IsCacheable) {
		w.cache = new(cache.Config)
	}
	switch {
	case !slices.Contains(supportedKinds, s.Kind):
		return nil, fmt.Errorf(
			"kind %q cannot run on real servers. Use application, keys, counter, batch or burst",
			s.Kind,
		)
	case s.Workers > 0 && (w.HasLocalState() || s.Polls()):
		return nil, errors.New("bench has no locks, local caches or buffers for workers. Set a rate instead")
	case w.cache.Coalesces() && w.cache.Entries == 0:
		return nil, errors.New("bench coalesces only reads that it caches. Set cache.entries")
	case s.Sample > 0:
		return nil, errors.New("too many keys to create on real servers. Lower count or total_size")
	}
	if w.generator, err = workloads.Build(s.Spec, strategy.Cluster.Primaries, tables); err != nil {
		return nil, err
	}
	if s.FlushInterval > 0 && slices.Contains(w.Sent, wire.INCR) {
		w.Sent = append(w.Sent, wire.INCRBY)
	}
	calls := slices.Clone(w.calls)
	for _, c := range w.Sent {
		if runsScript(c) && len(w.calls) == 0 {
			return nil, fmt.Errorf(`the commands of %v are unknown. List them, as in script = ["incr", "expire"]`, c)
		}
		if !canSend(s, c) {
			return nil, fmt.Errorf("%v cannot be sent as the scenario describes it. Use another command", c)
		}
		if !runsScript(c) {
			calls = append(calls, wire.Call{Command: c})
		}
	}
	for _, call := range calls {
		w.templates[call.Command] = templateOf(call.Command, s.Resizes())
	}
	w.chooseKeys(calls, prefix)
	if slices.ContainsFunc(w.Sent, isEval) {
		w.writeScript()
	}
	if strategy.Cluster.HasSlots() && w.Split == client.SplitNone && w.crossesSlots() {
		return nil, ErrCrossSlot
	}
	return w, nil
}

// ErrCrossSlot means that a workload sends commands whose keys are in several slots.
var ErrCrossSlot = errors.New(`the servers would reply CROSSSLOT. Use a hash tag, or split = "per-slot"`)

// canSend reports whether c, and any commands that it calls in s, can be sent to a real server.
func canSend(s *scenario.Workload, c wire.Command) bool {
	if !runsScript(c) {
		return templateOf(c, false) != nil
	}
	calls := s.Described().Calls
	return len(calls) > 0 && !slices.ContainsFunc(calls, func(call wire.Call) bool { return !canSend(s, call.Command) })
}

// Unsupported returns the commands in the script and the mix of s that cannot be sent, and their paths in s, such as
// "mix.publish".
func Unsupported(s *scenario.Workload) (commands []wire.Command, paths []string) {
	rest := *s // A script can be sent as long as some of its commands can.
	rest.Script = nil
	for i, call := range s.Described().Calls {
		if canSend(s, call.Command) {
			rest.Script = append(rest.Script, s.Script[i])
		} else {
			commands = append(commands, call.Command)
			paths = append(paths, "script."+strings.ToLower(call.Command.String()))
		}
	}
	for _, share := range s.Mix {
		if c, _ := s.Lookup(share.Command); !canSend(&rest, c) {
			commands = append(commands, c)
			paths = append(paths, "mix."+share.Command)
		}
	}
	return commands, paths
}

// crossesSlots reports whether any of the first operations of w is a command whose keys are in several slots.
func (w *Workload) crossesSlots() bool {
	const sampleSize = 100
	for _, load := range w.generator.Loads(0, 0, 0) {
		for n := range sampleSize {
			op := w.operation(&load, n)
			isElsewhere := func(ref wire.KeyRef) bool { return ref.Slot != op.Refs[0].Slot }
			if op.Command.IsMultiKey() && slices.ContainsFunc(op.Refs, isElsewhere) {
				return true
			}
		}
	}
	return false
}

func runsScript(c wire.Command) bool { return isEval(c) || c == wire.EXEC }

func isEval(c wire.Command) bool { return c == wire.EVAL || c == wire.EVALSHA }

// writeScript writes a script that calls the scenario's commands. For each of the operation's keys, KEYS has one
// key from each of w.keySets, and ARGV has all other arguments of its calls.
func (w *Workload) writeScript() {
	const loop = "local a=0 for k=0,#KEYS-1,%d do %send"
	isLoop := w.Settings.BatchSize() > 1 || w.Settings.Copies > 1
	keyBase, argumentBase := "", ""
	if isLoop {
		keyBase, argumentBase = "k+", "a+"
	}
	used := 0
	for _, call := range w.calls {
		key := 1 + slices.Index(w.keySets, w.keysOf[target{call.Command, call.OtherKey}])
		text := fmt.Sprintf("redis.call('%v',KEYS[%s%d]", call.Command, keyBase, key)
		for range w.expand(call, "", &Operation{})[2:] {
			used++
			text += fmt.Sprintf(",ARGV[%s%d]", argumentBase, used)
		}
		text += ") "
		if isLoop {
			text += fmt.Sprintf("a=a+%d ", used)
			used = 0
		}
		if isLoop && call.Once {
			text = "if k==0 then " + text + "end "
		}
		w.Script += text
	}
	if isLoop {
		w.Script = fmt.Sprintf(loop, len(w.keySets), w.Script)
	}
	w.digest = fmt.Sprintf("%x", sha1.Sum([]byte(w.Script)))
}

// templateOf returns the words of c for one key, or nil if it needs other keys or a particular state. If grows
// is set, a command that can add members adds new ones.
func templateOf(c wire.Command, grows bool) Template {
	positions := []wire.KeyPosition{wire.KeysFirst, wire.KeysAll, wire.KeysPairs}
	example, hasExample := c.Example()
	if !hasExample || c.Blocks() || !slices.Contains(positions, c.Syntax().Keys) {
		return nil
	}
	t := NewTemplate(c, cmp.Or(example.WorkloadArgs, example.Args))
	for i, word := range t {
		if slices.Contains([]string{"KEY2", "NEW", "UPTO", "KEEP", "MAX", "[MAX", "pending"}, word) {
			return nil
		}
		if grows && c.Adds() && word != "M" && strings.Trim(word, "{}") == "M" {
			t[i] = strings.Replace(word, "M", "FRESH", 1)
		}
	}
	return t
}

// A Command is one command for a real server.
type Command struct {
	Args []string // the name and the arguments
	Slot slots.Slot
	Keys int // number of the scenario's keys in Args
	// Continues means that the command must follow the previous one on the same connection.
	Continues bool
}

// Commands splits op into commands as the workload's settings say or, for a single-key command, into one per key.
func (op *Operation) Commands() (all []Command) {
	type part struct {
		slot  slots.Slot
		names []string
	}
	var parts []part
	w, bySlot := op.Workload, map[slots.Slot]int{}
	for _, ref := range op.Refs {
		if w.Split == client.SplitNone && op.Command.IsMultiKey() {
			ref.Slot = op.Refs[0].Slot
		}
		i, known := bySlot[ref.Slot]
		if !known || !op.Command.IsMultiKey() || len(parts[i].names) == w.chunkSize && w.Split != client.SplitNone {
			i = len(parts)
			bySlot[ref.Slot] = i
			parts = append(parts, part{slot: ref.Slot})
		}
		parts[i].names = append(parts[i].names, w.generator.Keys().Name(int(ref.Key)))
	}
	for _, p := range parts {
		switch {
		case op.Command == wire.EXEC:
			all = append(all, op.transaction(p.names, p.slot)...)
		case isEval(op.Command):
			all = append(all, Command{Args: op.evalArgs(p.names), Slot: p.slot, Keys: len(p.names)})
		default:
			args := op.args(p.names[0])
			for _, name := range p.names[1:] {
				args = append(args, op.args(name)[1:]...)
			}
			all = append(all, Command{Args: args, Slot: p.slot, Keys: len(p.names)})
		}
	}
	return all
}

// scriptCalls returns the commands that op's script or transaction runs for the named keys.
func (op *Operation) scriptCalls(names []string) (all [][]string) {
	for i, name := range names {
		for _, call := range op.Workload.calls {
			if i == 0 || !call.Once {
				all = append(all, op.Workload.expand(call, name, op))
			}
		}
	}
	return all
}

// transaction returns the commands from MULTI to EXEC for the named keys.
func (op *Operation) transaction(names []string, slot slots.Slot) []Command {
	all := []Command{{Args: []string{"MULTI"}, Slot: slot}}
	for _, args := range op.scriptCalls(names) {
		all = append(all, Command{Args: args, Slot: slot, Keys: 1, Continues: true})
	}
	return append(all, Command{Args: []string{"EXEC"}, Slot: slot, Continues: true})
}

// evalArgs returns the EVAL or EVALSHA command of op for the named keys.
func (op *Operation) evalArgs(names []string) []string {
	w := op.Workload
	args := []string{op.Command.String(), w.digest, strconv.Itoa(len(names) * len(w.keySets))}
	if op.Command == wire.EVAL {
		args[1] = w.Script
	}
	for _, name := range names {
		for _, k := range w.keySets {
			args = append(args, k.prefix+name)
		}
	}
	for _, call := range op.scriptCalls(names) {
		args = append(args, call[2:]...)
	}
	return args
}

// args returns the command of op, which runs no script, for the named key.
func (op *Operation) args(name string) []string {
	w, call := op.Workload, wire.Call{Command: op.Command, Count: op.Count}
	switch {
	case op.Merged > 0 && op.Command == wire.INCR:
		return []string{wire.INCRBY.String(), w.expand(call, name, op)[1], strconv.Itoa(op.Merged)}
	case op.Merged > 0 && op.Command.SendsValues(): // PFADD has to send every element.
		call.Count = uint32(op.Merged) * op.Command.Count(op.Count)
	}
	return w.expand(call, name, op)
}

// expand returns one call of op for the named key.
func (w *Workload) expand(call wire.Call, name string, op *Operation) []string {
	c, keys := call.Command, w.keysOf[target{call.Command, call.OtherKey}]
	count, data := int(c.Count(call.Count)), keys.Data
	if !w.generator.HasUniformSize() && c.SendsValues() {
		data.Value = strings.Repeat("0", int(op.ValueBytes))
	}
	args := w.templates[c].Expand(&data, Call{Keys: func(string) string { return keys.prefix + name },
		Number: op.Number, Count: count, Used: op.Number * count, TTL: op.TTL})
	if c.Complexity() == wire.Trimming && c.Adds() && call.Count > 0 { // XADD with max_length
		args = slices.Insert(args, 2, "MAXLEN", "~", strconv.Itoa(count))
	}
	if op.WithScores && c.MayReturnScores() {
		args = append(args, "WITHSCORES")
	}
	return args
}
