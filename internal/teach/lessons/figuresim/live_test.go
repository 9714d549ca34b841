package figuresim

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/lab"
	"hotslot/reports/page/figure"
)

// The keys are in slot 11304, on primary 1. Each 1,000 ops/s takes 1% of a thread.
const testScenario = `
duration = "20ms"
warmup   = "5ms"
cluster  = { primaries = 2, gossip = false }
node.costs = "round-100k"
network.latency = "100us"

[workload.a]
kind     = "keys"
keys     = "{acme}:%d"
count    = 100
rate     = "1k/s"
arrivals = "constant"
`

const testFigure = `
type = "requests"
for  = "1ms"
add_primaries = 1
move = ["a"]
goal = [{ until = "node.utilization.max < 50%", hint = "It is at {{node.utilization.max}}." }]
send = ["{acme}:1", "cart:1"]
slider = [{ label = "Load", setting = "workload.a.rate", unit = "k/s", min = 20, max = 200, step = 20, initial = 40 }]
`

func changedView(t *testing.T, changes Changes) *figure.View {
	t.Helper()
	view, err := NewBuilder(t.Context(), nil, "a.toml", testScenario, lab.Options{}).
		View(&Request{Source: testFigure, Changes: changes})
	if err != nil {
		t.Fatal(err)
	}
	return view
}

func TestChanges(t *testing.T) {
	for name, tt := range map[string]struct {
		changes Changes
		cpu     []float64
	}{
		"none":                {Changes{}, []float64{0, 0.4}},
		"slider":              {Changes{Sliders: map[int]int{0: 3}}, []float64{0, 0.8}},
		"empty new primary":   {Changes{Added: 1}, []float64{0, 0.4, 0}},
		"move":                {Changes{Owners: map[string]int{"a": 0}}, []float64{0.4, 0}},
		"move to new primary": {Changes{Added: 1, Owners: map[string]int{"a": 2}}, []float64{0, 0, 0.4}},
		// redis-cli takes the lowest slots of each primary. The second keeps those from 10923, or from 12288.
		"rebalance":         {Changes{Added: 1, Sharing: 3}, []float64{0, 0.4, 0}},
		"rebalance to four": {Changes{Added: 2, Sharing: 4}, []float64{0, 0, 0.4, 0}},
		"owner was removed": {Changes{Owners: map[string]int{"a": 2}}, []float64{0, 0.4}},
	} {
		view := changedView(t, tt.changes)
		if !slices.EqualFunc(view.Nodes, tt.cpu,
			func(n figure.NodeView, cpu float64) bool { return math.Abs(n.CPU-cpu) < 0.03 }) {
			t.Errorf("%s: nodes are %v, want utilizations of %v", name, view.Nodes, tt.cpu)
		}
		tenant, busiest := view.Placement.Tenants[0], slices.Max(tt.cpu)
		if size := tenant.Load / view.Placement.Capacity; math.Abs(size-busiest) > 0.03 {
			t.Errorf("%s: the slot fills %g of a primary, want %g", name, size, busiest)
		}
		if view.Works != (busiest < 0.5) {
			t.Errorf("%s: solved = %t at a utilization of %g", name, view.Works, busiest)
		}
		if want := map[bool]string{false: "It is at 80%."}[busiest < 0.5]; view.Hint != want {
			t.Errorf("%s: the hint is %q, want %q", name, view.Hint, want)
		}
	}
}

func TestSend(t *testing.T) {
	for key, want := range map[string]string{
		"cart:1":   "It takes 210 µs. There is no queue at primary 0.",
		"{acme}:1": "It waits at primary 1, behind ",
	} {
		const sentAt = 500
		view := changedView(t, Changes{Sliders: map[int]int{0: 9}, Send: key, From: sentAt * time.Microsecond})
		if !strings.Contains(view.Sent, want) {
			t.Errorf("got %q, want %q", view.Sent, want)
		}
		a, tick := view.Animation, 0
		var times []float64
		for _, r := range a.Requests {
			if tick += r.Delays[0]; r.Kind == "own" {
				times = append(times, a.From+a.Micros*float64(tick)/float64(a.Ticks))
			}
		}
		if len(times) != 1 || math.Abs(times[0]-sentAt) > 1 {
			t.Errorf("%s: the reader's requests are sent at %v µs, want one at %d µs", key, times, sentAt)
		}
	}
}

// With 100 connections in all, an overloaded node's queue is in the clients.
func TestBacklog(t *testing.T) {
	const source = `
type = "requests"
from = "10ms"
for  = "4ms"
send = ["{acme}:1"]
set  = ["client.processes=5", "client.connections=20", "duration=40ms"]
[[slider]]
label   = "Load"
setting = "workload.a.rate"
steps   = "workload.a.steps"
unit    = "k/s"
min     = 50
max     = 150
step    = 100
initial = 150
`
	const from = 12 * time.Millisecond
	for name, tt := range map[string]struct {
		steps  []Step
		growth int // in the period shown
	}{"overloaded": {nil, 200}, "draining": {[]Step{{At: from, Position: 0}}, -200}} {
		changes := Changes{From: from, Steps: tt.steps, Send: "{acme}:1"}
		view, err := NewBuilder(t.Context(), nil, "a.toml", testScenario, lab.Options{}).
			View(&Request{Source: source, Changes: changes})
		if err != nil {
			t.Fatal(err)
		}
		if view.Animation.From != 12_000 {
			t.Errorf("%s: the animation begins at %g µs instead of the moment of the change", name, view.Animation.From)
		}
		var backlog []int
		tick := 0
		for _, r := range view.Animation.Requests {
			tick += r.Delays[0]
			if 0 <= tick && tick <= view.Animation.Ticks {
				backlog = append(backlog, r.Backlog)
			}
		}
		// 12 ms at 50k ops/s too many is 600 requests. Up to 100 of them have a connection, depending on
		// how far the node is through its round.
		first, growth := float64(backlog[0]), float64(backlog[len(backlog)-1]-backlog[0])
		if math.Abs(first-550) > 60 || math.Abs(growth-float64(tt.growth)) > 100 {
			t.Errorf("%s: the backlog starts at %g and grows by %g, want 550 and %d", name, first, growth, tt.growth)
		}
		if !regexp.MustCompile(`takes [5-7]\.\d+ ms.* in the clients, with \d{3} more`).MatchString(view.Sent) {
			t.Errorf("%s: %s", name, view.Sent)
		}
	}
}
