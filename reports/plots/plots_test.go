package plots

import (
	"bytes"
	"fmt"
	"image/png"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/result"
)

// made returns a result with more strategies than there are colours, more nodes than a panel shows, a name that is too
// long, an event, a migration, and numbers that are none.
func made() *result.Result {
	r := &result.Result{Scenario: result.Scenario{Title: "Odd\tnames & \"quotes\""}, Seeds: []uint64{1}, Duration: 12,
		Warmup: 2}
	for i := range 8 {
		s := result.Strategy{Name: fmt.Sprint("a strategy with a rather long name ", i), Seeds: 1,
			Latency: result.Latency{P50: 200, P90: 300, P95: 400, P99: result.Mean{Mean: 1e3 * float64(i)},
				P999: math.Inf(1)},
			Series: result.Series{Bucket: 0.1}, Migrations: make([]result.Migration, 1),
			Control: &result.Control{Marks: []result.Mark{{Name: "kill", Seconds: 5}, {Name: "election-won",
				Seconds: 5.1}}}}
		for b := range 120 {
			s.Series.Throughput = append(s.Series.Throughput, float64(1000*i+b))
			s.Series.P99 = append(s.Series.P99, float64(b*i))
		}
		s.Series.Errors, s.Series.Moved, s.Series.Ask, s.Series.TryAgain = s.Series.P99, s.Series.P99, s.Series.P99,
			s.Series.P99
		for n := range 40 {
			s.Nodes = append(s.Nodes, result.Node{ID: fmt.Sprint("primary ", n), Role: "primary",
				Utilization: float64(n%26) / 26})
		}
		r.Strategies = append(r.Strategies, s)
	}
	r.Strategies[7].Series.Throughput[3] = math.NaN()
	return r
}

func TestWrite(t *testing.T) {
	first, second := t.TempDir(), t.TempDir()
	for _, r := range []*result.Result{{}, made()} {
		paths, err := Write(r, first)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Write(r, second); err != nil {
			t.Fatal(err)
		}
		for _, path := range paths {
			body, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if again, _ := os.ReadFile(filepath.Join(second, filepath.Base(path))); !bytes.Equal(body, again) {
				t.Errorf("%s differs from one time to the next", filepath.Base(path))
			}
			if _, err := png.Decode(bytes.NewReader(body)); strings.HasSuffix(path, ".png") && err != nil {
				t.Errorf("%s: %v", path, err)
			}
			if strings.HasSuffix(path, ".svg") && bytes.Contains(body, []byte("NaN")) {
				t.Errorf("%s draws to NaN", path)
			}
		}
		if want := 8 + 4*min(1, len(r.Strategies)); len(paths) != want {
			t.Errorf("%d files, want %d", len(paths), want)
		}
	}
}
