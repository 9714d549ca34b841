package experiment

import (
	"fmt"
	"slices"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/result"
)

func TestKnobsOfBusiestWorkloadsComeFirst(t *testing.T) {
	source := "duration = '100ms'\nwarmup = '0s'\nseeds = 1\n"
	for i, rate := range []int{1, 4, 2, 16, 8} {
		source += fmt.Sprintf(
			"workload.w%d = { kind = 'keys', keys = 'k:%%d', count = 500, rate = '%dk/s' }\n",
			i,
			rate,
		)
	}
	s, err := scenario.Parse("a.toml", []byte(source), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(t.Context(), s, Options{Playback: &Focus{}})
	if err != nil {
		t.Fatal(err)
	}
	var shown []string
	for _, knob := range r.Strategies[0].Playback.Knobs {
		if knob.Unit == "/s" && !knob.Advanced {
			shown = append(shown, knob.Name)
		}
	}
	if want := []string{"Rate of w3", "Rate of w4", "Rate of w1"}; !slices.Equal(shown, want) {
		t.Errorf("the rates shown are %q, want %q", shown, want)
	}
}

// Reading only from a replica can overload it, so that policy must not share the words of the one that spreads reads.
func TestInstructionFitsTheReadPolicy(t *testing.T) {
	r := run(t, parse(t, `
duration = "10ms"
cluster.replicas = 1
workload.w = { kind = "keys", keys = ["k"], rate = "1k/s" }
strategy.any.client.read_from = "any"
strategy.replica.client.read_from = "replica"
`), Options{Playback: &Focus{}})
	for name, want := range map[string]string{"any": "read from primaries and replicas", "replica": ""} {
		knobs := r.Strategy(name).Playback.Knobs
		i := slices.IndexFunc(knobs, func(k result.Knob) bool { return k.Path == "client.read_from" })
		if got := knobs[i].Instruction; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
