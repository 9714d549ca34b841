package experiment

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/rule"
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
rate  = "500/s"
mix   = { get = 0.5, set = 0.5 }
`

var numeral = regexp.MustCompile(`\b\d+(\.\d+)? m?s\b|\d+ acknowledged|\d+ keys|\d+ms`)

// Each kind of fault produces exactly the expected diagnostics, of which the table gives the beginning.
func TestFaultFindings(t *testing.T) {
	tests := []struct {
		name, events string
		want         []string
	}{
		{"nothing", "", nil},
		{"failover", `
[event.kill]
at = "5s"
do = "kill"
node = "primary 0"
`, []string{"node-down: primary 0 is down, and a replica takes over after"}},
		{"lost host", `
[event.lose]
at = "5s"
do = "crash-host"
node = "primary 1"
`, []string{"node-down: primary 1 is down",
			"unanswered: the run ends with 813 unanswered operations, after a wait of up to #; client.timeout is 0"}},
		{"frozen", `
[event.freeze]
at = "5s"
do = "freeze"
node = "primary 2"
`, []string{"node-down: primary 2 is frozen",
			"unanswered: the run ends with"}},
		{"cut off", `
[event.cut]
at = "5s"
do = "partition"
node = "primary 0"
for = "6s"
`, []string{"partition: a network partition cuts off primary 0",
			"split-brain: primary 0 keeps accepting writes"}},
		{"slow command", `
[event.slow]
at = "5s"
do = "slow-command"
node = "primary 0"
block_time = "6s"
`, []string{"false-failover: replica 0.0 replaces primary 0 at #, although it is still running: it is blocked for #",
			"stall: a slow command (event slow) blocks primary 0",
			"replication-lag: "}},
		{"by order", `
[event.order]
at = "5s"
do = "failover"
node = "replica 0.0"
`, nil},
		{"no replica", `
[event.kill]
at = "5s"
do = "kill"
nodes = ["primary 0", "replica 0.0"]
`, []string{"no-replica: primary 0 and replica 0.0 are down"}},
		{"no quorum", `
[event.kill]
at = "5s"
do = "kill"
nodes = ["primary 0", "primary 1"]
`, []string{
			"no-quorum: primary 0 and primary 1 are down, and too few primaries are left to authorize a " +
				"failover: only 1 of 3",
		}},
		{"old data", `
[event.cut]
at = "1s"
do = "disconnect-replica"
node = "replica 0.0"
for = "60s"
[event.kill]
at = "10s"
do = "kill"
node = "primary 0"
`, []string{
			"failover-blocked: primary 0 is down, and the replica does not take over in time, " +
				"because its data is too old",
			"node-down: ",
		}},
		{"told not to", `
[event.kill]
at = "5s"
do = "kill"
node = "primary 0"
[strategy.x.cluster]
replica_no_failover = true
`, []string{
			"failover-blocked: primary 0 is down, and the replica does not take over in time, " +
				"because cluster-replica-no-failover is set",
			"node-down: ",
		}},
		{"no election yet", `
[event.kill]
at = "18.4s"
do = "kill"
node = "primary 0"
`, []string{
			"node-down: primary 0 is down, and no replica has taken over when the run ends",
		}},
		{"not failed yet", `
[event.kill]
at = "19.5s"
do = "kill"
node = "primary 0"
`, []string{
			"node-down: primary 0 is down, and a majority of primaries has not reported",
		}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var got []string
			for _, f := range run(t, parse(t, threeShards+test.events), Options{}).Strategies[0].Diagnostics {
				if f.Rule != rule.StaleSlotMap && f.Rule != rule.StaleReads {
					// they follow any change of primary
					got = append(got, string(f.Rule)+": "+numeral.ReplaceAllString(f.Message, "#"))
				}
			}
			slices.Sort(got)
			if !slices.EqualFunc(got, slices.Sorted(slices.Values(test.want)), strings.HasPrefix) {
				t.Errorf("got\n%q, want\n%q", got, test.want)
			}
		})
	}
}

// A dump shows a node's view at the given time in the first seed's run, and taking it
// does not change the results.
func TestDumps(t *testing.T) {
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
