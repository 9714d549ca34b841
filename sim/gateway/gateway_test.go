package gateway

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	simclient "hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/resp"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The slots of the keys, as CLUSTER KEYSLOT gives them. Of two primaries, the first serves bar and the second foo.
const barSlot, fooSlot = 5061, 12182

// A session is an idle cluster of two primaries with one key, bar, whose value has 3 bytes. Connection i leads to
// node i. The session is the gateway's Output.
type session struct {
	*Gateway
	t         *testing.T
	now       sim.Time
	replies   []any
	protocols []int
	closed    []int
}

func (s *session) Reply(_ int, reply any, protocol int) {
	s.replies, s.protocols = append(s.replies, reply), append(s.protocols, protocol)
}
func (s *session) Push(int, resp.Status) {}
func (s *session) Closed(conn int)       { s.closed = append(s.closed, conn) }

func newSession(t *testing.T, events ...fault.Event) *session {
	costs, _, _ := cost.Profile("redis-7.0.15")
	config := cluster.Config{Topology: simclient.Topology{Primaries: 2}, Duration: time.Minute, Events: events,
		Keys: keyspace.Dataset{Count: 1, Slots: []slots.Slot{barSlot}, Values: []uint32{3},
			Names: func(wire.Key) string { return "bar" }},
		Gossip: true, Version: "redis-7.2", Control: schema.Default[gossip.Config](), Costs: costs,
		Node: schema.Default[node.Config](), Client: schema.Default[simclient.Config](),
		Network: network.Config{Latency: sim.Constant(time.Millisecond)}}
	s := &session{t: t}
	s.Gateway = New(Config{Host: "host", Port: 7000}, s)
	s.KeySlots = new(slots.Set)
	s.KeySlots.Add(barSlot)
	s.KeySlots.Add(fooSlot)
	s.Configure(&config)
	s.Attach(cluster.New(config))
	s.input(Input{Kind: Open, Conn: 0, Node: 0})
	s.input(Input{Kind: Open, Conn: 1, Node: 1})
	return s
}

func (s *session) input(in Input) {
	s.t.Helper()
	in.At = s.now
	if err := s.Apply(in); err != nil {
		s.t.Fatal(err)
	}
}

func (s *session) wait(d time.Duration) {
	s.now = s.now.Add(d)
	s.input(Input{})
}

// send sends commands, separated by semicolons, as a pipeline, and returns the replies that arrive within 10 ms.
func (s *session) send(conn int, commands string) []any {
	s.replies, s.protocols = nil, nil
	for command := range strings.SplitSeq(commands, ";") {
		s.input(NewCommand(conn, strings.Fields(command)))
	}
	s.wait(10 * time.Millisecond)
	return s.replies
}

// A code stands for any error reply with that first word.
type code string

// want sends commands and checks their replies.
func (s *session) want(conn int, commands string, want ...any) {
	s.t.Helper()
	got := s.send(conn, commands)
	for i := range min(len(got), len(want)) {
		err, isError := got[i].(resp.Error)
		if _, isCode := want[i].(code); isError && isCode {
			got[i] = code(strings.Fields(string(err))[0])
		}
	}
	if !reflect.DeepEqual(got, want) {
		s.t.Errorf("%s:\ngot  %#v\nwant %#v", commands, got, want)
	}
}

func TestStrings(t *testing.T) {
	s := newSession(t)
	s.want(0, "GET bar; TTL bar; TYPE bar; HLEN bar", "xxx", int64(-1), resp.Status("string"), code("WRONGTYPE"))
	s.want(1, "GET foo; TTL foo; STRLEN foo", nil, int64(-2), int64(0))
	s.want(1, "SET foo hello EX 10", resp.OK)
	s.wait(4 * time.Second)
	s.want(1, "TTL foo; MGET foo {foo}1; DBSIZE", int64(6), []any{"xxxxx", nil}, int64(1))
	s.wait(6 * time.Second)
	s.want(1, "EXISTS foo", int64(0))
}

func TestRouting(t *testing.T) {
	s := newSession(t)
	s.want(0, "GET foo; MGET bar foo", resp.Error("MOVED 12182 host:7001"), code("CROSSSLOT"))
}

// An invalid command makes the trip to the node too, so its error does not overtake an earlier reply.
func TestRepliesKeepTheirOrder(t *testing.T) {
	s := newSession(t)
	s.want(0, "GET bar; NOSUCH; GET; ECHO a", "xxx", code("ERR"), code("ERR"), "a")
	s.send(0, "PING; HELLO 3; PING; HELLO 4")
	if want := []int{2, 3, 3, 3}; !slices.Equal(s.protocols, want) {
		t.Errorf("the replies use the protocols %v, want %v", s.protocols, want)
	}
}

// Only a write takes one of the four spare keys of a slot.
func TestSpareKeys(t *testing.T) {
	s := newSession(t)
	s.want(
		1,
		"GET {foo}0; SET {foo}1 v; SET {foo}2 v; SET {foo}3 v; SET {foo}4 v",
		nil,
		resp.OK,
		resp.OK,
		resp.OK,
		resp.OK,
	)
	s.want(1, "SET {foo}5 v; GET {foo}5; SET {foo}1 v", code("ERR"), nil, resp.OK)
	s.want(1, "SCAN 0 COUNT 100 MATCH *[24]", []any{"0", []any{"{foo}2", "{foo}4"}})
}

func TestDeletedKeys(t *testing.T) {
	s := newSession(t)
	s.want(1, "SET foo v; DEL foo; DEL bar", resp.OK, int64(1), code("MOVED"))
	if len(s.DeletedKeys) != 0 {
		t.Errorf("the application has lost the keys %v, want none", s.DeletedKeys)
	}
	s.want(0, "DEL bar {bar}1", int64(1))
	if len(s.DeletedKeys) != 1 || !s.DeletedKeys[0] {
		t.Errorf("the application has lost the keys %v, want key 0", s.DeletedKeys)
	}
}

// Redis deletes a repeated key once, but EXISTS counts it each time.
func TestRepeatedKey(t *testing.T) {
	newSession(t).want(0, "EXISTS bar bar; DEL bar bar", int64(2), int64(1))
}

// These are the steps of redis-cli --cluster reshard for one slot, and what a client sees between them.
func TestMoveSlot(t *testing.T) {
	s := newSession(t)
	source, target := s.send(0, "CLUSTER MYID")[0].(string), s.send(1, "CLUSTER MYID")[0].(string)
	s.want(1, "CLUSTER SETSLOT 5061 IMPORTING "+source, resp.OK)
	s.want(0, "CLUSTER SETSLOT 5061 MIGRATING "+target+"; CLUSTER GETKEYSINSLOT 5061 10", resp.OK, []any{"bar"})
	s.want(0, "MIGRATE host 7001 bar 0 1000", resp.OK)
	s.want(0, "GET bar; CLUSTER COUNTKEYSINSLOT 5061", resp.Error("ASK 5061 host:7001"), int64(0))
	s.want(1, "ASKING; GET bar; GET bar", resp.OK, "xxx", resp.Error("MOVED 5061 host:7000"))
	s.want(1, "MULTI; CLUSTER SETSLOT 5061 NODE "+target+"; EXEC", resp.OK, resp.Status("QUEUED"), []any{resp.OK})
	s.want(0, "CLUSTER SETSLOT 5061 NODE nobody; GET bar", code("ERR"), resp.Error("MOVED 5061 host:7001"))

	var nodes []int // of the three SETSLOTs that succeeded, and of MIGRATE
	for _, a := range s.Actions {
		nodes = append(nodes, a.Node)
	}
	if !slices.Equal(nodes, []int{1, 0, 0, 1}) || len(s.DeletedKeys) > 0 {
		t.Errorf("got the actions %+v and the deleted keys %v", s.Actions, s.DeletedKeys)
	}
}

// The kernel closes the connections of a dead process and refuses new ones. A dead host does neither.
func TestNodeDies(t *testing.T) {
	for do, isNoticed := range map[fault.Do]bool{fault.DoKill: true, fault.DoCrashHost: false} {
		s := newSession(t, fault.Event{Do: do, When: fault.When{At: sim.Time(time.Second)},
			Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: 1}}})
		s.wait(2 * time.Second)
		s.want(1, "PING")
		if slices.Equal(s.closed, []int{1}) != isNoticed || s.Refuses(1) != isNoticed || s.Refuses(0) {
			t.Errorf("%s: the connections %v are closed, and node 1 refuses: %v", do, s.closed, s.Refuses(1))
		}
	}
}

func TestNewCommandDropsSecrets(t *testing.T) {
	for command, want := range map[string]string{
		"AUTH user secret":                           "AUTH * *",
		"HELLO 3 AUTH user secret SETNAME me":        "HELLO 3 * * * SETNAME me",
		"HELLO 3 SETNAME AUTH user secret":           "HELLO 3 SETNAME AUTH * *",
		"CONFIG SET requirepass secret":              "CONFIG SET * *",
		"CONFIG SET maxmemory-policy a masterauth b": "CONFIG SET maxmemory-policy a * *",
		"MIGRATE h 1 k 0 5 COPY AUTH secret KEYS a":  "MIGRATE h 1 k 0 5 COPY * * KEYS a",
		"MIGRATE h 1 k 0 AUTH secret":                "MIGRATE * * * * * *",
		"SET key secret EX 5":                        "SET key  EX 5",
		"GET key":                                    "GET key",
	} {
		got := NewCommand(0, strings.Fields(command)).Args
		if want := strings.Split(strings.ReplaceAll(want, "*", "(redacted)"), " "); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A real server that sleeps for 50, 20, 1100 and 30 ms in two consecutive seconds reports the same numbers.
func TestLatencyMonitor(t *testing.T) {
	block := func(at, took time.Duration) fault.Event {
		return fault.Event{Do: fault.DoSlowCommand, When: fault.When{At: sim.Time(at)}, Duration: took,
			Nodes: []fault.Selector{{Kind: fault.AtPrimary}}}
	}
	const ms = time.Millisecond
	s := newSession(t, block(100*ms, 70*ms), block(1100*ms, 50*ms), block(1200*ms, 20*ms), block(2000*ms, 30*ms),
		block(2100*ms, 1100*ms), block(3500*ms, 9*ms))
	doctor := func(conn int, want string) {
		t.Helper()
		if got := s.send(conn, "LATENCY DOCTOR")[0].(string); !strings.Contains(got, want) {
			t.Errorf("LATENCY DOCTOR does not say %q:\n%s", want, got)
		}
	}
	s.wait(500 * ms)
	doctor(0, "CONFIG SET latency-monitor-threshold")
	s.want(0, "CONFIG SET latency-monitor-threshold -1; CONFIG SET latency-monitor-threshold 10; CONFIG GET latency-*",
		code("ERR"), resp.OK, resp.Map{"latency-monitor-threshold", "10"})
	doctor(0, "No latency spikes of 10 ms")

	s.wait(3200 * ms)
	doctor(0, "1. command: 2 latency spikes (average 575 ms, mean deviation 525 ms, period 1.00 s). "+
		"The worst took 1100 ms.")
	doctor(1, "monitor is off")
	now, _ := strconv.ParseInt(s.send(0, "TIME")[0].([]any)[0].(string), 10, 64)
	s.want(0, "LATENCY HISTORY command; LATENCY HISTORY fork",
		[]any{[]any{now - 2, int64(50)}, []any{now - 1, int64(1100)}}, []any{})
	s.want(0, "CONFIG SET slowlog-log-slower-than 60000", resp.OK)
	doctor(0, "CONFIG SET slowlog-log-slower-than 10000")
	s.want(0, "CONFIG RESETSTAT; CONFIG SET latency-monitor-threshold 0; LATENCY LATEST", resp.OK, resp.OK,
		[]any{[]any{"command", now - 1, int64(1100), int64(1100)}})
	s.want(0, "LATENCY RESET fork; LATENCY RESET; LATENCY LATEST", int64(0), int64(1), []any{})
}

func TestUnsupportedSubcommands(t *testing.T) {
	const supported = `: the simulator supports OBJECT ENCODING, OBJECT FREQ`
	newSession(t).want(0, "OBJECT REFCOUNT bar; OBJECT; MEMORY HELP; CLIENT LIST TYPE pubsub",
		resp.Error(`ERR unknown command "OBJECT REFCOUNT"`+supported),
		resp.Error(`ERR unknown command "OBJECT"`+supported),
		[]any{resp.Status("The simulator supports:"), resp.Status("MEMORY USAGE")}, code("ERR"))
}
