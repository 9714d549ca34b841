package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/fault"
)

// With gossip off, every action either works or is rejected with advice to turn gossip
// on.
func TestEventsWithoutGossip(t *testing.T) {
	tier.Slow(t)
	ran := map[fault.Do]int{}
	for _, act := range fault.Actions() {
		for _, at := range []struct {
			node     string
			replicas int
		}{{"primary 0", 0}, {"primary 0", 1}, {"replica 0.0", 1}, {"all", 1}} {
			text := fmt.Sprintf("duration = \"100ms\"\nwarmup = \"0s\"\n[cluster]\ngossip = false\nreplicas = %d\n"+
				"[workload.w]\nkind = \"keys\"\nkeys = \"k:%%d\"\ncount = 9\nrate = \"1k/s\"\n%s",
				at.replicas, eventOf(act, at.node))
			s, err := scenario.Parse("f", []byte(text), scenario.Options{})
			if err != nil {
				if !strings.Contains(err.Error(), "Set cluster.gossip = true") {
					t.Errorf("%s\n%v", text, err)
				}
				continue
			}
			ran[act.Do]++
			if _, err := experiment.Run(t.Context(), s, Options{Jobs: 1}); err != nil {
				t.Errorf("%s\n%v", text, err)
			}
		}
	}
	if ran["kill"] != 1 || ran["freeze"] != 4 || ran["failover"] != 0 {
		t.Errorf("unexpected counts of accepted actions: %v", ran)
	}
}

// eventOf returns the TOML for an event that applies an action to a node, with all
// required keys.
func eventOf(act fault.Action, node string) string {
	values := map[string]string{
		"node":       fmt.Sprintf("%q", node),
		"for":        `"20ms"`,
		"block_time": `"20ms"`,
		"policy":     `"allkeys-lru"`,
		"feature":    `"cache"`,
		"event":      `"cut"`,
		"to":         `"primary 1"`,
		"slots":      `"0"`,
		"count":      "9",
	}
	if act.Do == "scale-out" {
		values["node"] = `"added 0"`
	}
	if act.Do == fault.DoCrashClient {
		values["node"] = `"clients"`
	}
	text := fmt.Sprintf("[event.k]\nat = \"50ms\"\ndo = %q\n", act.Do)
	for _, key := range act.Settings {
		if values[key] != "" {
			text += key + " = " + values[key] + "\n"
		}
	}
	if key, _, _ := strings.Cut(act.Example, " "); key != "" && values[key] == "" {
		text += act.Example + "\n"
	}
	if slices.Contains(act.Settings, "event") {
		text += fmt.Sprintf("[event.cut]\nat = \"20ms\"\ndo = \"partition\"\nnode = %q\n", node)
	}
	return text
}
