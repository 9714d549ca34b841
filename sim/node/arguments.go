package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/resp"
	"hotslot/sim/wire"
)

// A simulated command has only keys, sizes and counts. For SLOWLOG and MONITOR, this file makes up
// arguments that agree with them: values are filler, and fields and options are placeholders.

// A Tap receives the output of MONITOR. Unlike a real MONITOR client, it costs the node nothing;
// see [Node.AddMonitors] for the cost.
type Tap struct {
	Until sim.Time          // the tap is removed at this time; it may be changed
	Line  func(line string) // called for each command, without a line break
}

// AddTap passes the commands that the node executes to t, until t expires or the process exits.
// It requires [Node.EnableCommandStats].
func (n *Node) AddTap(t *Tap) { n.stats.taps = append(n.stats.taps, t) }

// feedTaps reports command m and the commands inside it (replicationFeedMonitors).
func (s *commandStats) feedTaps(at sim.Time, m *wire.Message) {
	s.taps = slices.DeleteFunc(s.taps, func(t *Tap) bool { return at >= t.Until })
	if len(s.taps) == 0 {
		return
	}
	p := s.db.proc
	client, micros := ClientAddress(m).String(), p.env.unixMicros(at)
	feed := func(args ...string) {
		line := fmt.Appendf(nil, "%d.%06d [0 %s]", micros/1e6, micros%1e6, client)
		for _, arg := range args {
			line = append(append(line, ' '), resp.Quote(arg)...)
		}
		for _, t := range s.taps {
			t.Line(string(line))
		}
	}
	if m.Command == wire.EXEC {
		feed("multi")
		defer feed("exec")
	} else {
		feed(p.arguments(m)...)
		client = "lua"
	}
	for sub, onKey := range s.db.expand(m, s.db.Calls(m)) {
		key := p.env.Keys.Name(sub.Key)
		if !onKey {
			key += ":meta"
		}
		feed(p.env.spell(sub, []string{key})...)
	}
}

// slowlogArguments shortens args for SLOWLOG (slowlogCreateEntry).
func slowlogArguments(args []string) (short []any) {
	const maxArgs, maxBytes = 32, 128
	for i, arg := range args {
		if i == maxArgs-1 && len(args) > maxArgs {
			return append(short, fmt.Sprintf("... (%d more arguments)", len(args)-i))
		}
		if len(arg) > maxBytes {
			arg = fmt.Sprintf("%s... (%d more bytes)", arg[:maxBytes], len(arg)-maxBytes)
		}
		short = append(short, arg)
	}
	return short
}

// privateConnsPerProcess is the number of connections that a client process appears to have to a node
// if the scenario does not limit them.
const privateConnsPerProcess = 16

// ClientAddress returns the host and port from which m appears to come.
func ClientAddress(m *wire.Message) netip.AddrPort {
	conn := uint64(m.Conn)
	if conn == 0 {
		conn = sim.Mix(uint64(m.ID)) % privateConnsPerProcess
	}
	host := netip.AddrFrom4([4]byte{10, 255, byte(m.Process / 250), byte(m.Process%250 + 1)})
	return netip.AddrPortFrom(host, uint16(32_768+conn%28_000))
}

// arguments returns the name and arguments of command m.
func (p *process) arguments(m *wire.Message) []string {
	var keys []string
	switch {
	case m.IsOutside():
		_, args := p.env.Outside.Describe(m)
		return args
	case m.Command == wire.MIGRATE:
		order := p.env.Orders.Command(m)
		host, port := p.env.address(sim.ActorID(order.Node))
		keys = []string{host, strconv.Itoa(port), "", "0", strconv.FormatInt(order.Timeout.Milliseconds(), 10), "keys"}
		for _, key := range order.Keys {
			keys = append(keys, p.env.Keys.NameIn(order.Slot, key))
		}
	case m.Command.HasKeys() || m.Command.Publishes():
		for _, k := range p.keysOf(m) {
			keys = append(keys, p.env.Keys.NameIn(k.Slot, k.Key))
		}
	}
	return p.env.spell(m, keys)
}

// spell returns the name and arguments of command m, given the names of its keys.
func (s *Shared) spell(m *wire.Message, keys []string) []string {
	args, syntax := strings.Fields(strings.ToLower(s.Costs.CommandName(m.Command))), m.Command.Syntax()
	if m.Flags&wire.FlagLock != 0 {
		keys = []string{"lock:" + keys[0]}
	}
	numkeys, rest := strconv.Itoa(len(keys)), s.trailingArguments(args[0], m)
	switch syntax.Keys {
	case wire.KeysSecond:
		return append(args, "createconsumer", keys[0], "group", "consumer")
	case wire.KeysAllButFirst:
		return slices.Concat(args, []string{"or"}, keys)
	case wire.KeysAllButLast:
		return slices.Concat(args, keys, []string{blockingTimeout(m, time.Second)})
	case wire.KeysStreams:
		if m.Command.Writes() {
			args = append(args, "group", "group", "consumer")
		}
		args = append(args, "count", strconv.Itoa(int(m.Command.Count(m.Arg))))
		if m.MayBlock() {
			args = append(args, "block", blockingTimeout(m, time.Millisecond))
		}
		return append(args, "streams", keys[0], ">")
	case wire.KeysNumkeysPairs:
		args = append(args, numkeys)
		fallthrough
	case wire.KeysPairs:
		for _, key := range keys {
			args = append(args, key, filler(m.Size))
		}
		return args
	case wire.KeysNumkeysFirst:
		args = append(args, numkeys)
	case wire.KeysNumkeysSecond:
		first := blockingTimeout(m, time.Second)
		if m.Command.IsLua() { // The digest tells the scripts apart.
			first = fmt.Sprintf("%016x%016x%08x", sim.Mix(uint64(m.Arg)+1), sim.Mix(uint64(m.Arg)+2), m.Arg)
		}
		args = append(args, first, numkeys)
	case wire.KeysDestAndNumkeys:
		args, keys = append(args, keys[0], strconv.Itoa(len(keys)-1)), keys[1:]
	}
	return slices.Concat(args, keys, rest)
}

// trailingArguments returns the arguments that follow the keys of m, whose lowercase name is given.
func (s *Shared) trailingArguments(name string, m *wire.Message) (args []string) {
	c, syntax := m.Command, m.Command.Syntax()
	n := c.Count(m.Arg)
	count, value := strconv.FormatUint(uint64(n), 10), "member"
	if c.SendsValues() {
		value = filler(m.Size)
	}
	switch syntax.Count {
	case wire.CountArguments, wire.CountPairs, wire.CountTriples, wire.CountAfterGroup:
		if syntax.Count == wire.CountAfterGroup {
			args = append(args, "group")
		}
		if n == wire.All {
			n = 1
		}
		for i := range int(n) {
			switch number := strconv.Itoa(i); syntax.Count {
			case wire.CountPairs: // a field or a score
				args = append(args, number)
			case wire.CountTriples:
				args = append(args, number, number)
			}
			if c.SendsValues() {
				value = filler(m.Size / int64(n))
			}
			args = append(args, value)
		}
		return args
	case wire.CountAfterKey:
		if m.Arg > 1 {
			args = append(args, count)
		}
		return args
	case wire.CountRange:
		if n == wire.All {
			return []string{"0", "-1"}
		}
		return []string{"0", strconv.FormatUint(uint64(n-1), 10)}
	case wire.CountOption:
		args = slices.Repeat([]string{"0"}, max(0, int(syntax.Arguments)-2))
		if n != wire.All {
			args = append(args, "count", count)
		}
		return args
	case wire.CountMaxLen:
		if n != wire.All {
			args = append(args, "maxlen", count)
		}
		if c.Adds() {
			args = append(args, "*", "data", value)
		}
		return args
	}
	if c.SetsTTL() && !c.IsLua() && syntax.Arguments > 0 {
		unit, ttl := time.Second, m.TTL
		if name[0] == 'p' {
			unit = time.Millisecond
		}
		if strings.HasSuffix(name, "at") {
			ttl += time.Duration(s.unixMicros(m.Sent)) * time.Microsecond
		}
		args = append(args, strconv.FormatInt(int64(max(1, ttl/unit)), 10))
	}
	missing := int(syntax.Arguments) - len(args)
	if !c.SendsValues() {
		return append(args, slices.Repeat([]string{"1"}, max(0, missing))...)
	}
	return append(append(args, slices.Repeat([]string{"1"}, max(0, missing-1))...), value)
}

func filler(bytes int64) string { return strings.Repeat("x", int(bytes)) }

// blockingTimeout formats the timeout of blocking command m in the given unit. 0 means none.
func blockingTimeout(m *wire.Message, unit time.Duration) string {
	if m.TTL == wire.NoTimeout {
		return "0"
	}
	return strconv.FormatFloat(float64(m.TTL)/float64(unit), 'f', -1, 64)
}
