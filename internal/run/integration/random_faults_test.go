package integration

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/sim"
)

// dice makes the random choices for a generated scenario.
type dice struct {
	sim.Stream
	n uint64
}

func (d *dice) below(n int) int {
	d.n++
	return sim.Below(d.At(d.n), n)
}

func pick[T any](d *dice, all ...T) T { return all[d.below(len(all))] }

// scenario returns a scenario with random faults.
func (d *dice) scenario() string {
	var b strings.Builder
	more := fmt.Sprintf("zones = %d\nrequire_full_coverage = %v\n", 1+d.below(2), pick(d, true, false))
	b.WriteString(strings.Replace(threeShards, "node_timeout", more+"node_timeout", 1))
	place := func() string {
		return pick(d, "primary 0", "primary 1", "primary 2", "replica 0.0", "replica 2.0", "primary of slot 7",
			"replica of slot 7", "primary of key foo", "zone 0", "machine 3", "all", "added 0")
	}
	for i := range 1 + d.below(6) {
		when := fmt.Sprintf("at = \"%dms\"", d.below(15_000))
		if d.below(3) == 0 {
			earlier := "pfail"
			if i > 0 {
				earlier = "e0"
			}
			after := pick(d, "election-won", "fail", earlier, "state-ok", "full-resync")
			when = fmt.Sprintf("after = %q\ndelay = \"%dms\"", after, d.below(3000))
		}
		what := pick(d, `do = "kill"`, `{ do = "kill", for = "3s" }`, `{ do = "crash-host", for = "2s" }`,
			`do = "restart"`,
			`{ do = "freeze", for = "4s" }`, `do = "resume"`, `{ do = "slow-command", block_time = "3s" }`,
			`{ do = "stall", block_time = "2s" }`, `{ do = "fork", block_time = "300ms" }`,
			`{ do = "partition", for = "5s" }`,
			`{ do = "partition", direction = "one-way" }`,
			`{ do = "degrade-link", latency = "20ms", loss = 0.2, for = "4s" }`,
			`{ do = "disconnect-replica", for = "3s" }`, `{ do = "failover", mode = "force" }`, `do = "takeover"`,
			`{ do = "add-node", to = "primary 0" }`, `{ do = "replicate", to = "primary 1" }`,
			`{ do = "claim-slots", slots = "0-99", epoch = 9 }`)
		what = strings.NewReplacer("{ ", "", " }", "", ", ", "\n").Replace(what)
		fmt.Fprintf(&b, "[event.e%d]\n%s\n%s\nnode = %q\n", i, when, what, place())
	}
	return b.String()
}

// For any sequence of faults, every event belongs to exactly one timeline step, the
// control plane metrics are valid, and the run is reproducible.
func TestRandomFaults(t *testing.T) {
	for n := range tier.Pick(t, 5, tier.Corpus(t, 15, 60)) {
		d := &dice{Stream: sim.NewStream(uint64(n), "experiment/swarm")}
		text := d.scenario()
		s, err := scenario.Parse("swarm", []byte(text), scenario.Options{})
		if err != nil {
			t.Fatalf("run %d: %v\n%s", n, err, text)
		}
		r := run(t, s, Options{Events: true})
		c := r.Strategies[0].Control
		if c == nil {
			if len(r.Events) > 0 {
				t.Errorf("run %d: %d lines and no control\n%s", n, len(r.Events), text)
			}
			continue
		}
		told := 0
		for _, step := range r.Strategies[0].Timeline {
			told += step.Times
			if step.Text == "" || strings.Contains(step.Text, "%!") || step.Until < step.Seconds {
				t.Errorf("run %d: the step %+v", n, step)
			}
		}
		if told != len(r.Events) {
			t.Errorf("run %d: %d lines, and %d in steps\n%s", n, len(r.Events), told, text)
		}
		if again := run(t, s, Options{Events: true}); fmt.Sprint(again.Events, *again.Strategies[0].Control) !=
			fmt.Sprint(r.Events, *c) {
			t.Errorf("run %d is not reproducible\n%s", n, text)
		}
		if lost := c.LostWrites.Mean; lost < 0 || math.IsNaN(lost) || c.Longest.Mean < 0 {
			t.Errorf("run %d: %+v", n, c)
		}
	}
}
