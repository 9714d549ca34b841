package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

const randomScenario = `
client = { connections = 1, cache = { entries = 1 } }
origin = { concurrency = 1, ttl = "1s" }
event.NAME = { at = "1s", do = "reshard", node = "primary 0", count = 1 }
workload.NAME = { kind = "counter", key = "c", rate = "1/s", ramp = { to = "2/s", over = "1s" } }
cluster.version = "valkey-9"
strategy.a = {}
strategy.b = {}
`

// Drawing a duration gives the same settings as writing the drawn value in the file,
// even after the load is scaled.
func TestRandomDurationsAreDrawn(t *testing.T) {
	tier.Slow(t)
	for _, setting := range slices.Concat(AllSettings()...) {
		read := func(value any) (*Scenario, error) {
			return Parse("f", []byte(randomScenario), Options{
				Load: 2,
				Set:  []string{fmt.Sprintf("%s=%v", setting.Path, value)},
			})
		}
		if setting.Type != "duration" || !strings.Contains(setting.Path, ".") {
			continue
		}
		if _, err := read("1s"); err != nil && strings.HasPrefix(setting.Path, "workload.") {
			continue // not a duration setting for this kind
		}
		distribution := "uniform(1s, 2s)"
		if strings.HasSuffix(setting.Range, " to 1s") {
			distribution = "uniform(500ms, 1s)"
		}
		s, err := read(distribution)
		if err != nil {
			t.Fatal(err)
		}
		mean := s.Strategies[0].Settings
		for seed := range uint64(2) {
			got, err := mean.Draw(seed)
			want, _ := read(mean.random.all[0].draw(seed))
			if err != nil || !reflect.DeepEqual(got, want.Strategies[0].Settings) {
				t.Errorf("%s does not match the value drawn with seed %d: %v", setting.Path, seed, err)
			}
		}
	}
}

func TestStrategiesDrawSameDurations(t *testing.T) {
	s, err := Parse("f", []byte(randomScenario), Options{Set: []string{"strategy.a.client.timeout=uniform(1s, 2s)",
		"strategy.b.client.deadline=uniform(1s, 2s)", "strategy.b.client.timeout=uniform(1s, 2s)"}})
	if err != nil {
		t.Fatal(err)
	}
	a, _ := s.Strategies[0].Settings.Draw(1)
	b, _ := s.Strategies[1].Settings.Draw(1)
	if a.Client.Timeout != b.Client.Timeout || b.Client.Deadline == b.Client.Timeout {
		t.Errorf("timeouts of %v and %v, deadline of %v", a.Client.Timeout, b.Client.Timeout, b.Client.Deadline)
	}
}

func TestInvalidRandomDurations(t *testing.T) {
	for set, want := range map[string]string{
		"duration=uniform(1s, 2s)":              "all runs must cover the same period",
		"client.timeout=uniform(2s, 1s)":        "Swap them",
		"cluster.node_timeout=exponential(15s)": "out of range (from 100ms). The distribution can produce this value",
		`workload.NAME.steps=[{at="uniform(1s, 3s)", rate="1/s"}, {at="uniform(2s, 4s)", rate="2/s"}]`: "" +
			"The distribution can produce this value",
	} {
		_, err := Parse("f", []byte(randomScenario), Options{Set: []string{set}})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", set, err, want)
		}
	}
}
