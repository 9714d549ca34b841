package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

// overloaded is a scenario whose single primary is offered more than it can serve.
const overloaded = `
duration = "100ms"
warmup   = "20ms"
strategy.baseline.expect = "miss"
[cluster]
primaries = 1
[node]
costs = { profile = "round-100k", speed = 0.1 }
[workload.reads]
kind  = "keys"
keys  = "k:%d"
count = 100
rate  = "12k/s"
mix   = { get = 1.0 }
`

// TestOutWritesCharts checks every command that accepts --out.
func TestOutWritesCharts(t *testing.T) {
	tier.Slow(t)
	t.Chdir(t.TempDir())
	write(t, ".", "a.toml", overloaded)
	wantStatus(t, exitPassed, "run a.toml --out saved")
	wantStatus(t, exitPassed, "run a.toml --shard 1/1 --out parts")
	wantStatus(t, exitPassed, "capacity a.toml --shard 1/1 --out capacity-parts")
	image := regexp.MustCompile(`(?m)^!\[(.+)\]\((.+)\.png\)$`)
	for _, test := range []struct{ line, jsonFile, chart, finding string }{
		{"run a.toml", "result.json", "throughput", "Load: 12"},
		{"report saved", "result.json", "cpu", "main-thread CPU"},
		{"merge parts", "result.json", "p99", "The scale is logarithmic"},
		{"capacity a.toml", "capacity.json", "p99-vs-load", "P99 latency by offered load"},
		{"merge capacity-parts", "capacity.json", "max-throughput", "baseline has a capacity of"},
		{"advise a.toml", "advice.json", "p99", "ends the overload"},
		{"compare saved a.toml", "comparison.json", "p99", "P99 latency is unchanged"},
	} {
		t.Run(test.line, func(t *testing.T) {
			defer os.RemoveAll("out")
			got := wantStatus(t, exitPassed, test.line+" --format json --out out")
			if !json.Valid([]byte(got.out)) || got.out != fileContent(t, filepath.Join("out", test.jsonFile)) {
				t.Errorf("standard output is not the JSON in %s:\n%.200s", test.jsonFile, got.out)
			}
			contains(t, test.chart+".svg", fileContent(t, filepath.Join("out", test.chart+".svg")), test.finding)

			present, _ := filepath.Glob(filepath.Join("out", "[^.]*"))
			contains(t, "notes", got.err, fmt.Sprintf("Wrote %d files", len(present)))

			embedded := image.FindAllStringSubmatch(fileContent(t, filepath.Join("out", markdownFile)), -1)
			if pngs, _ := filepath.Glob(filepath.Join("out", "*.png")); len(embedded) != len(pngs) {
				t.Errorf("report.md embeds %d charts, want all of %q", len(embedded), pngs)
			}
			for _, m := range embedded {
				if !strings.HasPrefix(fileContent(t, filepath.Join("out", m[2]+".png")), pngSignature) {
					t.Errorf("%s.png is not a PNG file", m[2])
				}
				if m[2] == test.chart {
					contains(t, "alt text", m[1], test.finding)
				}
			}
		})
	}
}

func TestOutKeepsResultsThatAreRead(t *testing.T) {
	inScratchDir(t)
	wantStatus(t, exitPassed, "run a.toml --out out")
	for _, line := range []string{"compare out a.toml --out out", "report out/result.json --out out"} {
		contains(t, line, wantStatus(t, exitUsage, line).err, "out holds a result that this command reads")
	}
}
