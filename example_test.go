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

// Compare strategies.
func ExampleRun() {
	scenario, err := hotslot.Parse("likes.toml", []byte(likes))
	if err != nil {
		log.Fatal(err)
	}
	outcome, err := hotslot.Run(context.Background(), scenario, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, s := range outcome.Strategies {
		fmt.Printf("%s serves %.0fk ops/s, %s\n", s.Name, s.Throughput.Mean/1000, s.Diagnosis.Outcome)
	}
	// Output:
	// baseline serves 101k ops/s, problem
	// sharded serves 121k ops/s, works
}

// Step a run, and watch a primary die.
func ExampleStart() {
	scenario, err := hotslot.Load("scenarios/failover.toml", "event.kill.at=10s")
	if err != nil {
		log.Fatal(err)
	}
	run, err := hotslot.Start(scenario, "gives-up-2s", 1)
	if err != nil {
		log.Fatal(err)
	}
	for _, until := range []time.Duration{9 * time.Second, 12 * time.Second, 15 * time.Second} {
		if _, err := run.Step(until); err != nil {
			log.Fatal(err)
		}
		seen := run.Observe()
		fmt.Printf("%v: %.0f operations per second\n", seen.Now, seen.Series.Throughput[len(seen.Series.Throughput)-1])
		for _, event := range seen.Events {
			if event.Kind == "kill" || event.Kind == "election-won" {
				fmt.Println("  ", event.Kind, event.Node)
			}
		}
	}
	// Output:
	// 9s: 1015 operations per second
	// 12s: 775 operations per second
	//    kill primary 0
	// 15s: 965 operations per second
	//    election-won replica 0.0
}
