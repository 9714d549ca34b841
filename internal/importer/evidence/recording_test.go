package evidence

import (
	"fmt"
	"math/rand/v2"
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

// Eviction drops the least used keys without changing the statistics.
func TestEvictKeys(t *testing.T) {
	var commands []string
	for i := range 100 {
		for range 2 + 10*(i/90) {
			commands = append(commands, fmt.Sprintf(`"GET" "item:%d"`, i))
		}
	}
	e, err := importTexts(t, dumps.Member("1", "", "0-16383"), dumps.MonitorOutput("1", commands...))
	if err != nil {
		t.Fatal(err)
	}
	before := e.Families()[0]
	recorded := e.Recordings[0]
	recorded.evictKeys(50)
	after := e.Families()[0]
	if len(recorded.Keys) != 10 || after.Tally != before.Tally || after.SumSquares != before.SumSquares {
		t.Errorf("%d keys are left, %+v and not %+v", len(recorded.Keys), after.Tally, before.Tally)
	}
}

// Keys that follow no numeric pattern use bounded memory. Their load is kept, but
// rare keys are not named.
func TestManyPatterns(t *testing.T) {
	e, err := importTexts(t, dumps.DistinctPatterns(3*maxPatterns))
	if err != nil {
		t.Fatal(err)
	}
	if n := len(e.Recordings[0].patterns); n > 2*maxPatterns+1 {
		t.Errorf("got %d patterns", n)
	}
}
