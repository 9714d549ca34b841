package evidence

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
)

func TestEveryFormatHasAFuzzSeed(t *testing.T) {
	seeds := dumps.FormatSeeds()
	for _, k := range replyFormats {
		if seeds[k.name] == "" {
			t.Errorf("no seed for %s", k.name)
		}
	}
	for _, k := range lineFormats {
		if seeds[k.name] == "" {
			t.Errorf("no seed for %s", k.name)
		}
	}
	for name, seed := range seeds {
		if e := New(); e.ReadFrom("a", strings.NewReader(seed)) != nil || len(e.skippedFiles) > 0 {
			t.Errorf("the seed for %s is not recognized", name)
		}
	}
}

// FuzzCluster checks that no input yields a listed primary with a malformed host.
func FuzzCluster(f *testing.F) {
	dumps.Fuzz(f, func(t *testing.T, texts []string) {
		e := New()
		for i, text := range texts {
			if e.ReadFrom(fmt.Sprint("input", i), strings.NewReader(text)) != nil {
				return
			}
		}
		if e.Resolve() != nil {
			return
		}
		if e.TopologyErr == nil {
			for _, p := range e.Primaries() {
				if isID(p.ID) && checkHost(p.Host) != nil {
					t.Errorf("malformed primary %+v", p)
				}
			}
		}
	})
}
