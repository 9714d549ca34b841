package swarm

import (
	"testing"

	"hotslot/internal/scenario"
)

// A main thread that is throttled while it waits in MIGRATE is counted as busy only once.
func TestThrottledDuringMigrate(t *testing.T) {
	s, err := scenario.Parse("f.toml", []byte(`
duration = "2s"
node = { cpu_limit = "100m", save = "1 1" }
cluster.extra_data = "3GB"
[workload.w]
kind = "keys"
keys = "k:%d"
count = 20_000
rate = "1k/s"
mix = { set = 1 }
[event.move]
at = "1500ms"
do = "move-hot-slots"
count = 10
`), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := new(Options).simulate(t.Context(), s); err != nil {
		t.Error(err)
	}
}
