package evidence

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
)

// BenchmarkMonitor parses MONITOR output with many distinct keys.
func BenchmarkMonitor(b *testing.B) {
	var text strings.Builder
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 200_000 {
		fmt.Fprintf(&text, "1797982993.%06d [0 10.0.0.%d:58776] \"GET\" \"user:%d:profile\"\n",
			i, i%50, random.IntN(3_000_000))
	}
	b.SetBytes(int64(text.Len()))
	for b.Loop() {
		if err := New().ReadFrom("monitor", strings.NewReader(text.String())); err != nil {
			b.Fatal(err)
		}
	}
}

// Memory use is bounded, and the part of a long recording that is kept has the right rate.
func TestLongRecording(t *testing.T) {
	command := `"MGET"` + strings.Repeat(` "k"`, maxRecordedKeys/100)
	e, err := importTexts(t, dumps.MonitorOutput("1", slices.Repeat([]string{command}, 110)...))
	if err != nil {
		t.Fatal(err)
	}
	if r := e.Recordings[0]; len(r.Calls) != 100 || !r.IsSufficient() || int(r.Calls[0].Rate) != 10 {
		t.Errorf("got %d calls of %v ops/s each", len(r.Calls), r.Calls[0].Rate)
	}
	dumps.WantContains(t, strings.Join(e.Notes, "\n"), "using only the first 99 ms")
}
