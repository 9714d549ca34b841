package lab

import (
	"testing"

	"hotslot/internal/scenario"
	"hotslot/sim/fault"
)

// A killed process resets its connections. A lost machine or zone sends nothing, so clients have to time out.
func TestLostHostsGoSilent(t *testing.T) {
	plain, err := NewTrial(parse(t, `cluster = { primaries = 3, replicas = 1, zones = 3, machines = 3 }
workload.w = { kind = "counter", key = "k", rate = "1k/s" }`), scenario.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	for nodes, want := range map[string]fault.Do{
		"primary 0": fault.DoKill,
		"machine 0": fault.DoCrashHost,
		"zone 0":    fault.DoCrashHost,
	} {
		losing, err := plain.Losing(nodes)
		if err != nil {
			t.Fatal(err)
		}
		s, err := losing.load()
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Strategies[0].Settings.Events[0].Do; got != want {
			t.Errorf("the loss of %s is a %v, want a %v", nodes, got, want)
		}
	}
}
