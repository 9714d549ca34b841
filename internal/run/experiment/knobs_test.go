package experiment

import (
	"fmt"
	"slices"
	"testing"

	"hotslot/internal/scenario"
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
