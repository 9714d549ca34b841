// Simulate runs hotslot scenarios: it simulates a Redis or Valkey Cluster
// under each strategy in a scenario file, compares the strategies, and checks
// the scenario's thresholds.
//
// Usage:
//
//	simulate run scenarios/hot-counter.toml --out out
//
// Run "simulate help" for the other commands.
package main

import (
	"os"

	"hotslot/internal/cli"
)

//go:generate go run generate_engine.go engine.zip

func main() {
	os.Exit(cli.Execute(engine))
}
