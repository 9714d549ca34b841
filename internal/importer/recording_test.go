package importer

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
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
		if err := NewEvidence().ReadFrom("monitor", strings.NewReader(text.String())); err != nil {
			b.Fatal(err)
		}
	}
}
