package main

import (
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/sim/wire"
)

var recordedVersions = []string{"redis-7.0", "redis-8.8", "valkey-9.1"}

// Random cases draw their single commands from the same list as the sweep.
func TestSweepSendsEveryCommand(t *testing.T) {
	t.Parallel()
	versionOf := map[string]string{}
	for _, version := range recordedVersions {
		for _, name := range sweep(version) {
			versionOf[name] = version
		}
	}
	step := tier.Pick[wire.Command](t, 10, 1)
	for row := range wire.NumCommands {
		if _, ok := row.Example(); !ok {
			continue
		}
		name := strings.ToLower(row.String()) + "/recording/compact"
		if versionOf[name] == "" {
			name = strings.Replace(name, "recording", "mix", 1)
		}
		if versionOf[name] == "" {
			t.Fatalf("the sweep has no case for %v", row)
		}
		if row%step != 0 {
			continue
		}
		c, err := generate(name, versionOf[name])
		if err != nil {
			t.Fatal(err)
		}
		sent, err := c.traffic()
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(sent.ops, func(op operation) bool { return op.commands[0][0] == row.String() }) {
			t.Errorf("%s does not send %v", name, row)
		}
	}
}
