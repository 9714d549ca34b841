package doubt_test

import (
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// legacyKeys holds the keys in which version 1.0 saved its doubts.
type legacyKeys struct {
	Strategies []struct {
		Accounting struct {
			Cautions []any
		}
		SLO struct {
			Verdict    string
			Unfinished []any
			Needed     float64 `json:"needed_duration_s"`
			Invented   []any   `json:"invented_inputs"`
			Sampled    []any
			Thresholds []struct {
				Omits          any
				LacksKeys      bool `json:"lacks_keys"`
				DependsOnStart bool `json:"depends_on_start"`
			}
		}
	}
}

func legacyKeysIn(t *testing.T, data []byte) (keys legacyKeys) {
	t.Helper()
	if err := json.Unmarshal(data, &keys); err != nil {
		t.Fatal(err)
	}
	return keys
}

// Each testdata/1.0/KIND.json is what version 1.0.0 saved for the baseline of that rule's scenario. Reading it must
// give the doubt, and both it and a new run must be written with the keys that it has.
func TestResultsOfVersion1(t *testing.T) {
	tier.Files(t, "testdata/1.0", "*.json", func(t *testing.T, file string) {
		t.Parallel()
		saved, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		read, err := result.Read(bytes.NewReader(saved))
		if err != nil {
			t.Fatal(err)
		}
		source := strings.NewReplacer("1.0", ".", ".json", ".toml").Replace(file)
		s, err := scenario.Read(source, scenario.Options{Strategies: []string{"baseline"}})
		if err != nil {
			t.Fatal(err)
		}
		fresh, _ := run(t, s, experiment.Options{Settling: experiment.KeepDoubts})
		got, want := read.Strategies[0].SLO.Doubts, fresh.Strategies[0].SLO.Doubts
		isSame := func(a, b result.Doubt) bool { return a.Kind == b.Kind && a.Root == b.Root && a.Effect == b.Effect }
		if len(got) == 0 || !slices.EqualFunc(got, want, isSame) {
			t.Errorf("read %+v, want %+v", got, want)
		}
		for _, r := range []*result.Result{read, fresh} {
			var b bytes.Buffer
			if err := result.Write(&b, r); err != nil {
				t.Fatal(err)
			}
			if got, want := legacyKeysIn(t, b.Bytes()), legacyKeysIn(t, saved); !reflect.DeepEqual(got, want) {
				t.Errorf("wrote %+v, want %+v", got, want)
			}
		}
	})
}
