package fit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/dumps"
	"hotslot/result"
)

// An imported node misses a container limit that the real process exceeded, and fits in a slightly larger one.
func TestResidentMemoryCountsAgainstTheContainer(t *testing.T) {
	info := dumps.ReadFile(t, "../testdata/single/resident-memory.txt") // 4 GB are used, and 8.24 GB are resident
	for name, text := range map[string]string{
		"fragmented":   info,
		"at maxmemory": strings.Replace(info, "maxmemory:4600000000", "maxmemory:4000000000", 1),
		"with buffers": strings.Replace(info, "# Stats", "mem_replication_backlog:1000000000\n# Stats", 1),
	} {
		t.Run(name, func(t *testing.T) {
			im, err := importText(t, strings.Replace(text, "keys=200000", "keys=20000", 1), true)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range im.AssessKeys().Cases { // Which keys get the load makes no difference.
				for limit, want := range map[string][]metric.ID{
					"6GB":   {metric.MemoryContainerMax},
					"8.2GB": {metric.MemoryContainerMax},
					"8.3GB": nil,
				} {
					if got := im.missedMetrics(c.Set.Set("node.memory_limit", limit)); !slices.Equal(got, want) {
						t.Errorf("in %s, if %s: got misses of %v, want %v", limit, c.Name, got, want)
					}
				}
				// A case keeps what the user changes. This is about 3 GB less data.
				smaller := patch.Set("workload.other.stored_size", 4000).Set("node.memory_limit", "7GB").Merge(c.Set)
				if got := im.missedMetrics(smaller); got != nil {
					t.Errorf("with smaller values, if %s: got misses of %v", c.Name, got)
				}
			}
			im.want("cases", len(im.AssessKeys().Cases), 2)
		})
	}
}

// missedMetrics returns the metrics whose limits a short run of the changed scenario misses.
func (im *imported) missedMetrics(changes patch.Patch) (missed []metric.ID) {
	im.t.Helper()
	s, err := im.scenario.Apply(scenario.Variant{Shared: changes.Set("seeds", 1).Set("duration", "1s")})
	if err != nil {
		im.t.Fatal(err)
	}
	r, err := run(im.t.Context(), s)
	if err != nil {
		im.t.Fatal(err)
	}
	for _, limit := range r.Strategies[0].SLO.With(result.Fail) {
		missed = append(missed, limit.Quantity.Metric)
	}
	return missed
}

// All nodes of a scenario have the same excess. One node's data and another's excess would add up to a process that
// nobody has seen.
func TestResidentExcessOfSeveralNodes(t *testing.T) {
	text := dumps.Member("1", "", "0-8191") + dumps.Member("2", "", "8192-16383")
	for i, node := range []struct{ used, resident int64 }{{4e9, 4.1e9}, {1e9, 5e9}} {
		text += fmt.Sprintf("10.0.0.%d:6379> info\nuptime_in_seconds:100\nused_memory:%d\nused_memory_rss:%d\n",
			i+1, node.used, node.resident)
	}
	dumps.WantMatches(t, output(t, text, false), `resident_excess = 1000000000 `)
}

// The logs of Valkey's COMMANDLOG all have the layout of SLOWLOG, so only a command or a file name tells them apart.
func TestCommandLogOfSizes(t *testing.T) {
	_, entry, _ := strings.Cut(dumps.ReadFile(t, "../testdata/single/large-reply-log.txt"), "\n")
	const raw = "7\n1790000000\n2000012\nget\npage:home\n192.0.2.9:50000\n\n"
	for _, tt := range []struct {
		file, text string
		slowCalls  int
	}{
		{"a.txt", "$ valkey-cli commandlog get -1 LARGE-REQUEST\n" + raw, 0},
		{"dumps/large-reply.txt", raw, 0},
		{"large-reply.txt", "=== 10.0.0.1:6379 ===\n" + entry, 0},
		{"a.txt", "# Stats\nkeyspace_hits:1\n# COMMANDLOG GET 10 large-reply\n" + entry, 0},
		{"a.txt", "127.0.0.1:6379> SLOWLOG GET\n" + entry + "# large-reply\n" + entry, 1},
		{"a.txt", "# large-reply\n" + entry + "# SLOWLOG GET\n" + entry, 1},
		{"a.txt", "# large-reply\n=== 10.0.0.1:6379 ===\n" + entry, 0},
		{"a.txt", "# large-reply\n# taken while the site was slow\n" + entry, 0},
		{"a.txt", "127.0.0.1:6379> COMMANDLOG GET 10 slow\n" + entry, 1},
		{"a.txt", "cache:6379> COMMANDLOG GET 10 large-reply\n" + entry + "cache:6379> SLOWLOG GET\n" + entry, 1},
	} {
		e := evidence.New()
		if err := e.ReadFrom(tt.file, strings.NewReader(tt.text)); err != nil {
			t.Fatal(err)
		}
		if got := e.SlowLog["get"].Count; got != tt.slowCalls {
			t.Errorf("got %d slow calls, want %d, from %s:\n%s", got, tt.slowCalls, tt.file, tt.text)
		}
	}
}
