package hotslot_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"hotslot"
)

const likes = `
duration = "1s"

[node]
costs = "round-100k"

[workload.likes]
kind = "counter"
key  = "likes:42"
rate = "120k/s"

[strategy.baseline]

[strategy.sharded.workload.likes]
shards = 16
`

// This example compares a single hot counter with one split across 16 keys.
func ExampleRun() {
	scenario, err := hotslot.Parse("likes.toml", []byte(likes))
	if err != nil {
		log.Fatal(err)
	}
	res, err := hotslot.Run(context.Background(), scenario, hotslot.RunOptions{})
	if err != nil {
		log.Fatal(err)
	}
	for _, s := range res.Strategies {
		fmt.Printf("%s serves %.0fk ops/s, SLO: %s\n", s.Name, s.Throughput.Mean/1000, s.SLO.Verdict)
	}
	// Output:
	// baseline serves 101k ops/s, SLO: fail
	// sharded serves 121k ops/s, SLO: pass
}

// This example checks the keys that an application's own code generates. In a
// test, pass the error to t.Error.
func ExampleRecordings() {
	cartKey := func(user int) string { return fmt.Sprintf("{cart}:%d", user) }
	viewCarts := func(yield func(hotslot.Operation) bool) {
		for user := range 5 {
			if !yield(hotslot.Operation{Command: "GET", Keys: []string{cartKey(user)}}) {
				return
			}
		}
	}
	scenario, err := hotslot.Recordings{"carts": viewCarts}.Parse("carts.toml", []byte(`
		duration = "200ms"
		node.costs = "round-100k"
		workload.carts = { kind = "application", file = "carts", requests = 5, request_rate = "120k/s" }
		slo = ["cpu < 60%", "lost_writes == 0"]
	`))
	if err != nil {
		log.Fatal(err)
	}
	res, err := hotslot.Run(context.Background(), scenario, hotslot.RunOptions{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(res.Err())
	// Output:
	// carts.toml: strategy baseline: cpu < 60% is not met (simulated: 100%)
	// carts.toml: strategy baseline: overloaded == 0 is not met (simulated: 1)
}

// This example steps through a failover and prints the throughput along the way.
func ExampleStart() {
	scenario, err := hotslot.Load("testdata/scenarios/failover-retry-policies.toml", "event.kill.at=10s")
	if err != nil {
		log.Fatal(err)
	}
	run, err := hotslot.Start(scenario, "no-retry-2s", 1)
	if err != nil {
		log.Fatal(err)
	}
	for _, until := range []time.Duration{9 * time.Second, 12 * time.Second, 15 * time.Second} {
		if _, err := run.Step(until); err != nil {
			log.Fatal(err)
		}
		obs := run.Observe()
		fmt.Printf("%v: %.0f ops/s\n", obs.Now, obs.Series.Throughput[len(obs.Series.Throughput)-1])
		for _, event := range obs.Events {
			if event.Kind == "kill" || event.Kind == "election-won" {
				fmt.Println("  ", event.Kind, event.Node)
			}
		}
	}
	// Output:
	// 9s: 1015 ops/s
	// 12s: 775 ops/s
	//    kill primary 0
	// 15s: 965 ops/s
	//    election-won replica 0.0
}
