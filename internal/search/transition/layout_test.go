package transition

import (
	"fmt"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
)

func TestMoves(t *testing.T) {
	s := parse(t, `cluster = { primaries = 2, slots = ["0-8191", "8192-16383"] }
workload.w = { kind = "keys", keys = "k:%d", count = 10, rate = "1/s" }`)
	for want, ranges := range map[string][]string{
		"[{1 false [5 100-200]}]": {"0-4, 6-99, 201-8191", "5, 100-200, 8192-16383"},
		"[{2 true [0-9 9000]}]":   {"0-9, 9000", "8192-8999, 9001-16383", "10-8191"},
		"[]":                      {"8192-16383", "0-8191"}, // The primaries only trade their numbers.
	} {
		set := patch.Set("cluster.primaries", len(ranges)).Set("cluster.slots", ranges)
		today, err := lab.NewTrial(s, scenario.Variant{Base: "baseline"})
		if err != nil {
			t.Fatal(err)
		}
		target, err := lab.NewTrial(s, scenario.Variant{Base: "baseline", Patch: set})
		if err != nil {
			t.Fatal(err)
		}
		moves, err := Moves(lab.New(lab.Options{}), today, target)
		if got := fmt.Sprint(moves); got != want || err != nil {
			t.Errorf("%q: got %s, %v, want %s", ranges, got, err, want)
		}
	}
}
