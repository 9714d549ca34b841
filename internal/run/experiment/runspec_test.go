package experiment

import (
	"context"
	"fmt"
	"testing"

	"hotslot/result"
	"hotslot/workloads"
)

// A run is repeated only if a window depends on an event whose time is not known in
// advance.
func TestSimulatedOnce(t *testing.T) {
	for _, test := range []struct {
		window string
		once   bool
	}{
		{"from 1234567us to 3s", true},
		{"before hang for 1s", true},
		{"from hang to kill", true},
		{"during hang", true},
		{"after fail for 1s", false},
		{"before promote for 1s", false},
	} {
		s := parse(t, fmt.Sprintf(`
duration = "9s"
cluster  = { replicas = 1, node_timeout = "2s" }
[workload.w]
kind  = "keys"
keys  = "user:%%d"
count = 1000
rate  = "1k/s"
[event.hang]
at   = "random(2s, 3s)"
for  = "1234us"
do   = "freeze"
node = "primary 0"
[event.kill]
after = "hang"
delay = "1234us"
do    = "kill"
node  = "primary 0"
[event.promote]
when  = "errors.rate > 1%% for 300ms"
delay = "1234us"
do    = "failover"
node  = "replica 1.0"
[assertions]
baseline = ["throughput %[1]s > 0", "misses %[1]s > 0"]
`, test.window))
		wanted := []result.Quantity{s.Assertions[0].Quantity, s.Assertions[1].Quantity}
		p, err := newRunSpec(s.Strategies[0], wanted, workloads.NewCache())
		if err != nil {
			t.Fatal(err)
		}
		cl, of := p.assemble(1, nil, nil)
		if err := cl.Run(context.Background()); err != nil {
			t.Fatal(err)
		}
		m := p.collect(cl, of)
		if cuts := m.MissingBoundaries(p.quantities); len(cuts) == 0 != test.once {
			t.Errorf("%s: missing bucket boundaries: %v", test.window, cuts)
		}
		if windows := m.MissingWindows(p.quantities); len(windows) == 0 != test.once {
			t.Errorf("%s: missing counters: %v", test.window, windows)
		}
	}
}
