package validation

import (
	"fmt"
	"slices"
	"testing"

	"hotslot/internal/patch"
	hotslot "hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
	"hotslot/testdata/scenarios/measured"
)

// Each row of resharding.csv is one real run of a scenario. Only its version and its round trip time are inputs.
func TestPublishedResharding(t *testing.T) {
	tier.Slow(t)
	data, err := Shipped().table("resharding.csv")
	if err != nil {
		t.Fatal(err)
	}
	for row := range data.rows {
		name := data.text(row, "scenario")
		text, err := measured.FS.ReadFile(name + ".toml")
		if err != nil {
			t.Fatal(err)
		}
		file, err := scenario.Parse(name+".toml", text, scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		server, ping, want := data.text(row, "server"), data.number(row, "ping_us"), data.number(row, "seconds")
		s, err := file.Apply(scenario.Variant{Shared: slices.Concat(
			patch.Set("cluster.version", server),
			patch.Set("network.latency", fmt.Sprint(ping/2, "us")),
		)})
		if err != nil {
			t.Fatal(err)
		}
		r, err := hotslot.Run(t.Context(), s, hotslot.Options{})
		if err != nil {
			t.Fatal(err)
		}
		got := r.Strategies[0].Migrations[0].Duration.Mean / 1e6
		published.Check(t, resultsPage, fmt.Sprintf("| %s | %s | %.0f µs | %.0f µs | %.1f s | %.1f s | %+.0f%% |",
			server, name, ping, data.number(row, "setslot_us"), want, got, 100*(got/want-1)))
	}
	if data.err != nil {
		t.Fatal(data.err)
	}
}
