// Package integration tests whole runs, from the text of a scenario to its result. Each file covers a topic, such as
// memory or Sentinel, that spans several packages.
package integration

import (
	"context"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

type Options = experiment.Options

func parse(t *testing.T, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("small.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func run(t *testing.T, s *scenario.Scenario, opts Options) *result.Result {
	t.Helper()
	r, err := experiment.Run(context.Background(), s, opts)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
