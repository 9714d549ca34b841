package integration

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

// threeShards is a lightly loaded cluster of three primaries with one replica each.
const threeShards = `
duration = "19s"
warmup   = "1s"
[node]
costs = "redis-7.0.15"
[cluster]
primaries    = 3
replicas     = 1
node_timeout = "1s"
replica_validity_factor  = 2
repl_ping_replica_period = "1s"
[workload.a]
kind  = "keys"
keys  = "k:%d"
count = 1000
rate  = "200/s"
mix   = { get = 0.5, set = 0.5 }
`

// A wantedFinding describes a diagnostic. Empty fields match anything.
type wantedFinding struct {
	rule    result.Rule
	nodes   []string   // the first subjects
	event   string     // the event among the subjects
	value   string     // name of a measurement that must be positive
	setting patch.Path // a contributing setting
	detail  string     // part of the message, for a distinction that no other field makes
}

func (w wantedFinding) matches(d result.Diagnostic) bool {
	hasName := func(r result.Ref, name string) bool { return r.Name == name }
	isSetting := func(c result.Contributor) bool { return c.Path == w.setting }
	return d.Rule == w.rule &&
		slices.EqualFunc(d.Subjects[:min(len(w.nodes), len(d.Subjects))], w.nodes, hasName) &&
		(w.event == "" || d.Name(result.EventRef) == w.event) &&
		(w.value == "" || d.Values[w.value] > 0) &&
		(w.setting == "" || slices.ContainsFunc(d.Settings, isSetting)) &&
		strings.Contains(d.Message, w.detail)
}

// Each kind of fault produces exactly the expected diagnostics.
func TestFaultFindings(t *testing.T) {
	tier.Slow(t)
	const kill = `event.kill = { do = "kill", node = "primary 0", at = `
	first := []string{"primary 0"}
	for _, test := range []struct {
		name, settings string
		want           []wantedFinding
	}{
		{"nothing", "", nil},
		{"failover", kill + `"5s" }`, []wantedFinding{
			{rule: rule.NodeDown, nodes: first, event: "kill", value: "failover", detail: "is down"},
		}},
		{"lost host", `event.lose = { at = "5s", do = "crash-host", node = "primary 1" }`, []wantedFinding{
			{rule: rule.NodeDown, nodes: []string{"primary 1"}, event: "lose", detail: "is down"},
			{rule: rule.Unanswered, detail: "client.timeout is 0"},
		}},
		{"frozen", `event.freeze = { at = "5s", do = "freeze", node = "primary 2" }`, []wantedFinding{
			{rule: rule.NodeDown, nodes: []string{"primary 2"}, event: "freeze", detail: "is frozen"},
			{rule: rule.Unanswered, value: "operations"},
		}},
		{"cut off", `event.cut = { at = "5s", do = "partition", node = "primary 0", for = "6s" }`, []wantedFinding{
			{rule: rule.Partition, nodes: first, event: "cut"},
			{rule: rule.SplitBrain, nodes: first, setting: "node.min_replicas_to_write"},
		}},
		{"slow command", `event.slow = { at = "5s", do = "slow-command", node = "primary 0", block_time = "6s" }`,
			[]wantedFinding{
				{rule: rule.FalseFailover, nodes: first, event: "slow", value: "blocked", detail: "replica 0.0"},
				{rule: rule.Stall, event: "slow", detail: "primary 0"},
				{rule: rule.ReplicationLag},
			}},
		{"by order", `event.order = { at = "5s", do = "failover", node = "replica 0.0" }`, nil},
		{"no replica", `event.kill = { at = "5s", do = "kill", node = ["primary 0", "replica 0.0"] }`,
			[]wantedFinding{{rule: rule.NoReplica, nodes: []string{"primary 0", "replica 0.0"}}}},
		{"no quorum", `event.kill = { at = "5s", do = "kill", node = ["primary 0", "primary 1"] }`,
			[]wantedFinding{{rule: rule.NoQuorum, nodes: []string{"primary 0", "primary 1"}, detail: "1 of 3"}}},
		{"old data", kill + `"10s" }
			event.cut = { at = "1s", do = "disconnect-replica", node = "replica 0.0", for = "60s" }`, []wantedFinding{
			{rule: rule.FailoverBlocked, nodes: first, setting: "cluster.replica_validity_factor", detail: "too old"},
			{rule: rule.NodeDown},
		}},
		{"told not to", kill + `"5s" }
			strategy.x.cluster.replica_no_failover = true`, []wantedFinding{
			{rule: rule.FailoverBlocked, nodes: first, setting: "cluster.replica_no_failover", detail: "no-failover"},
			{rule: rule.NodeDown},
		}},
		{"no election yet", kill + `"18.4s" }`,
			[]wantedFinding{{rule: rule.NodeDown, nodes: first, detail: "no replica"}}},
		{"not failed yet", kill + `"19.5s" }`,
			[]wantedFinding{{rule: rule.NodeDown, nodes: first, detail: "majority"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := run(t, parse(t, test.settings+threeShards), Options{}).Strategies[0]
			got := slices.DeleteFunc(s.Diagnostics, func(d result.Diagnostic) bool {
				return d.Rule == rule.StaleSlotMap || d.Rule == rule.StaleReads // They follow any change of primary.
			})
			if len(got) != len(test.want) {
				t.Errorf("got %d findings, want %d: %+v", len(got), len(test.want), got)
			}
			for _, want := range test.want {
				if !slices.ContainsFunc(got, want.matches) {
					t.Errorf("got %+v, want %+v among them", got, want)
				}
			}
		})
	}
}

// A dump shows a node's view at the given time in the first seed's run, and taking it
// does not change the results.
func TestDumps(t *testing.T) {
	tier.Slow(t)
	s := parse(t, threeShards+`
[event.kill]
at = "5s"
do = "kill"
node = "primary 0"
[strategy.baseline]
[strategy.calm.event.kill]
at = "never"
[strategy.frozen.event.kill]
do = "freeze"
`)
	s.Seeds = 2
	ask := func(at time.Duration, kind fault.SelectorKind, i int, what string) cluster.Dump {
		return cluster.Dump{At: sim.Time(at), Node: fault.Selector{Kind: kind, I: i}, Command: what}
	}
	dumps := []cluster.Dump{
		ask(30*time.Second, fault.AtPrimary, 1, "cluster info"),
		ask(15*time.Second, fault.AtPrimaryOfSlot, 0, "info replication"),
		ask(4*time.Second, fault.AtPrimary, 1, "cluster nodes"),
		ask(7*time.Second, fault.AtPrimary, 1, "cluster info"),
		ask(6*time.Second, fault.AtPrimary, 0, "cluster info"),
		ask(6*time.Second, fault.AtPrimary, 9, "cluster info"),
	}
	asked, plain := run(t, s, Options{Dumps: dumps}), run(t, s, Options{})
	for i := range plain.Strategies {
		got, want := asked.Strategies[i], plain.Strategies[i]
		got.Cost.BytesPerOp, want.Cost.BytesPerOp = 0, 0 // may be NaN, which is not equal to itself
		if want.Name == "frozen" {
			// Without a timeout, the clients never recover, which is also NaN.
			got.Control.Recovery, want.Control.Recovery = result.Mean{}, result.Mean{}
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("taking dumps changed the result of %s", want.Name)
		}
	}
	want := []string{
		"baseline 4s primary 1|myself,master - 0 ", "baseline 6s primary 0|no reply: the process is not running",
		"baseline 6s (none)|no reply: no such node", "baseline 7s primary 1|cluster_state:fail\r\n",
		"baseline 15s replica 0.0|role:master\r\n", "baseline 30s (none)|no reply: the run has already ended",
		"calm 4s primary 1|myself,master - 0 ", "calm 6s primary 0|cluster_state:ok\r\n",
		"calm 6s (none)|no reply: no such node", "calm 7s primary 1|cluster_state:ok\r\n",
		"calm 15s primary 0|role:master\r\n", "calm 30s (none)|no reply: the run has already ended",
		"frozen 4s primary 1|myself,master - 0 ", "frozen 6s primary 0|no reply: the process is paused",
		"frozen 6s (none)|no reply: no such node", "frozen 7s primary 1|cluster_state:fail\r\n",
		"frozen 15s replica 0.0|role:master\r\n", "frozen 30s (none)|no reply: the run has already ended",
	}
	if len(asked.Dumps) != len(want) {
		t.Fatalf("%d dumps, want %d", len(asked.Dumps), len(want))
	}
	for i, d := range asked.Dumps {
		head, text, _ := strings.Cut(want[i], "|")
		if got := fmt.Sprintf("%s %gs %s", d.Strategy, d.Seconds, d.Node); got != head || !strings.Contains(d.Text,
			text) {
			t.Errorf("dump %d is of %s, want %s, and says %q", i, got, head, d.Text)
		}
	}
}
