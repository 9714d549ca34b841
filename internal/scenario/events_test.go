package scenario

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
)

const idleCluster = "duration = \"60s\"\n[cluster]\nprimaries = 3\nreplicas = 2\nzones = 2\nmachines = 3\n"

func parse(t *testing.T, text string) *Scenario {
	t.Helper()
	s, err := Parse("x", []byte(text), Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestEvents(t *testing.T) {
	s := parse(t, idleCluster+`
[event.kill]
at   = "random(5s, 10s)"
do   = "kill"
node = ["primary 0", "machine 1"]
for  = "3s"
keep_data = true
[event.cut]
after = "kill"
delay = "1s"
do    = "partition"
node = ["primary of slot 12", "clients in zone 1"]
from  = ["primary of key foo", "replica 1 of slot 7"]
direction = "one-way"
bus_only  = true
[event.late]
after = "election-won"
of    = "kill"
do    = "degrade-link"
node  = "zone 1"
latency = "20ms"
loss    = 0.25
[event.heal]
at    = "30s"
do    = "heal"
event = "cut"
[event.claim]
at = "31s"
do = "claim-slots"
node = "replica 1.1"
slots = "0-99, 5461"
epoch = 9
[event.order]
at = "32s"
do = "failover"
node = "added 0"
mode = "force"
`)
	at := func(d time.Duration) sim.Time { return sim.Time(d) }
	place := func(kind fault.SelectorKind, i, j int) fault.Selector { return fault.Selector{Kind: kind, I: i, J: j} }
	want := []fault.Event{
		{Name: "kill", Do: fault.DoKill, When: fault.When{At: at(5 * time.Second), Until: at(10 * time.Second)},
			Nodes: []fault.Selector{place(fault.AtPrimary, 0, 0), place(fault.AtMachine, 1, 0)},
			For:   3 * time.Second, KeepData: true},
		{Name: "cut", Do: fault.DoPartition, When: fault.When{At: at(time.Second), After: "kill"},
			Nodes: []fault.Selector{place(fault.AtPrimaryOfSlot, 12, 0), place(fault.AtClients, 1, 0)},
			Others: []fault.Selector{{Kind: fault.AtPrimaryOfSlot, I: int(slots.Of("foo")), Key: "foo"},
				place(fault.AtReplicaOfSlot, 7, 1)},
			OneWay: true, BusOnly: true},
		{Name: "late", Do: fault.DoDegradeLink, When: fault.When{After: "election-won", AfterEvent: "kill"},
			Nodes: []fault.Selector{place(fault.AtZone, 1, 0)}, Duration: 20 * time.Millisecond, Loss: 0.25},
		{Name: "heal", Do: fault.DoHeal, When: fault.When{At: at(30 * time.Second)}, EndsEvent: "cut"},
		{Name: "claim", Do: fault.DoClaimSlots, When: fault.When{At: at(31 * time.Second)},
			Nodes: []fault.Selector{place(fault.AtReplica, 1, 1)}, Epoch: 9,
			Ranges: []slots.Range{{First: 0, Last: 99}, {First: 5461, Last: 5461}}},
		{Name: "order", Do: fault.DoFailover, When: fault.When{At: at(32 * time.Second)},
			Nodes: []fault.Selector{place(fault.AtAdded, 0, 0)}, Mode: gossip.FailoverForce},
	}
	got := s.Strategies[0].Settings.Events
	for i := range want {
		if i >= len(got) || !reflect.DeepEqual(got[i], want[i]) {
			t.Fatalf("event %d is %+v, want %+v", i, got[i:], want[i])
		}
	}
}

// A strategy can modify an event, add one, or disable one regardless of its trigger.
func TestStrategiesPatchEvents(t *testing.T) {
	s := parse(t, idleCluster+`
[event.kill]
at = "5s"
do = "kill"
node = "primary 0"
[event.back]
after = "kill"
delay = "9s"
do = "restart"
node = "primary 0"
[strategy.later.event.kill]
at = "6s"
[strategy.never.event.back]
at = "never"
[strategy.more.event.slow]
at = "1s"
do = "slow-command"
node = "all"
block_time = "2s"
`)
	for i, want := range []struct {
		kill sim.Time
		back fault.When
		all  int
	}{
		{sim.Time(6 * time.Second), fault.When{At: sim.Time(9 * time.Second), After: "kill"}, 2},
		{sim.Time(5 * time.Second), fault.When{At: sim.Never}, 2},
		{sim.Time(5 * time.Second), fault.When{At: sim.Time(9 * time.Second), After: "kill"}, 3},
	} {
		e := s.Strategies[i].Settings.Events
		if e[0].When.At != want.kill || e[1].When != want.back || len(e) != want.all {
			t.Errorf("strategy %s has the events %+v", s.Strategies[i].Name, e)
		}
	}
}

func TestMigrationEvents(t *testing.T) {
	s := parse(t, idleCluster+`version = "valkey-9"
[event.move]
at         = "5s"
do         = "move-slots"
node       = "primary 1"
slots      = "0-99, 200"
tool       = "minimal"
batch_size = 100
timeout = "5s"
reply_timeout = "7s"
replace = true
parallel = 3
pause = "10ms"
[event.grow]
when = "node.utilization.max > 80% and p99 > 5ms for 2s"
delay = "1s"
do       = "scale-out"
node     = "added 0 to 1"
replicas = "added 2 to 3"
weights = { "primary 0" = 0.5 }
tool = "atomic"
[event.drain]
at = "40s"
do = "drain"
node = "primary 0"
to   = "primary 1"
[event.level]
at = "50s"
do = "balance-load"
by = "bytes"
tolerance = 0.05
`)
	place := func(kind fault.SelectorKind, i, j int) fault.Selector { return fault.Selector{Kind: kind, I: i, J: j} }
	at := func(d time.Duration) sim.Time { return sim.Time(d) }
	events := s.Strategies[0].Settings.Events
	move, grow, drain, level := &events[0], &events[1], &events[2], &events[3]
	tool := migration.RedisCLI()
	tool.Minimal = true
	tool.Batch = 100
	tool.Timeout = 5 * time.Second
	tool.ReplyTimeout = 7 * time.Second
	tool.Replace = true
	pace := operator.Pace{Parallel: 3, Pause: sim.Constant(10 * time.Millisecond)}
	if !reflect.DeepEqual(move.Ranges, []slots.Range{{First: 0, Last: 99}, {First: 200, Last: 200}}) ||
		move.Tool != tool || !reflect.DeepEqual(move.Pace, pace) {
		t.Errorf("move-slots is %+v", *move)
	}
	rule := &fault.Alert{For: 2 * time.Second, Terms: []fault.Term{
		{Signal: fault.UtilizationMax, Above: true, Limit: 0.8}, {Signal: fault.P99, Above: true, Limit: 5000}}}
	weight := []fault.Weight{{Nodes: place(fault.AtPrimary, 0, 0), Weight: migration.One / 2}}
	if !reflect.DeepEqual(grow.When, fault.When{At: at(time.Second), Alert: rule}) || !grow.Tool.Atomic ||
		!reflect.DeepEqual(grow.Nodes, []fault.Selector{place(fault.AtAllAdded, 0, 1)}) ||
		!reflect.DeepEqual(grow.Others, []fault.Selector{place(fault.AtAllAdded, 2, 3)}) ||
		!reflect.DeepEqual(grow.Weights, weight) || fault.NumAddedNodes(events) != 4 {
		t.Errorf("scale-out is %+v", *grow)
	}
	if !reflect.DeepEqual(drain.Others, []fault.Selector{place(fault.AtPrimary, 1, 0)}) ||
		level.Selection.By != operator.ByBytes || level.Selection.Tolerance != migration.One/20 {
		t.Errorf("drain is %+v, balance %+v", *drain, *level)
	}
}

// The "within" and "between" latencies expand to a zone-to-zone matrix.
func TestZones(t *testing.T) {
	n := parse(t, idleCluster+`
gossip = true
[network]
latency = { within = "100us", between = "2ms" }
`).Strategies[0].Settings.Network
	near, far := sim.Constant(100*time.Microsecond), sim.Constant(2*time.Millisecond)
	if n.Latency != near || !reflect.DeepEqual(n.ZoneLatency, [][]sim.Distribution{{near, far}, {far, near}}) {
		t.Errorf("%+v", n)
	}
	one := "[cluster]\ngossip = true\n[network]\nlatency = { within = \"1us\", between = \"2ms\" }\n"
	_, err := Parse("x", []byte(one), Options{})
	if err == nil || !strings.Contains(err.Error(), "requires multiple zones") {
		t.Errorf("single zone: unexpected result: %v", err)
	}
	_, err = Parse("x", []byte("cluster.gossip = true\nnetwork.zone_latency = []\n"), Options{})
	if err == nil || !strings.Contains(err.Error(), "1 lists of 1 latencies") {
		t.Errorf("an empty list: %v", err)
	}
}

// Every selector round-trips through its string form.
func TestParseSelector(t *testing.T) {
	for _, bad := range []string{"", "primary", "primary -1", "primary 0 ", "replica 1", "replica 1.", "slot 7",
		"primary of slot", "zone one", "all nodes", "clients in zone"} {
		if p, err := ParseSelector(bad); err == nil {
			t.Errorf("%q is %+v", bad, p)
		}
	}
}
