package reports_test

import (
	"regexp"
	"strings"
	"testing"

	"hotslot/reports"
)

// TestEverydayAnswers checks the text of a report, followed by the title and the explanation of its first chart.
func TestEverydayAnswers(t *testing.T) {
	type counts = map[string]int // how often each regular expression matches
	for _, test := range []struct {
		name, file string
		oldNew     []string
		want       counts
	}{
		{"a drained shard costs nothing", "scale-in", nil, counts{`(?m)^✓  three .*\$959 +2 fewer machines`: 1}},
		{"a drained shard does not resync", "scale-in", []string{"duration", "slo = ['full_resyncs == 0']\nduration"},
			counts{`(?m)^✓  three`: 1}},
		{"drained nodes that become replicas", "scale-in",
			[]string{"replicas = 1", "replicas = 1, allow_replica_migration = true"},
			counts{`(?m)^✓  three .*\$1,279`: 1}},
		{"a shard that gets slots again", "scale-in",
			[]string{"strategy", "event.back = { at = '2s', do = 'move-slots', slots = '1', node = 'primary 3' }\n" +
				"strategy"},
			counts{`(?m)^✓  three .*\$1,279`: 1}},
		{"a saving", "downsize", nil, counts{`So does small\. It saves \$477 per month`: 1, `MONTHLY COST`: 1,
			`small lowers monthly cost from \$957 to \$480`: 1}},
		{"a saving at another load", "downsize", []string{"small = {", "small = { workload.w.rate = '500/s',"},
			counts{`saves|lowers`: 0}},
		{"a smaller node", "downsize", nil, counts{`(?m)^✓  small .*50% of the memory per node`: 1}},
		{"the state after a move", "move-tenant", nil, counts{`the busiest node settles at 4\d% CPU`: 2}},
		{"a move before the load falls", "move-tenant",
			[]string{"rate = ", "steps = [{ at = '6s', rate = '1500/s' }], rate = "}, counts{`settles`: 0}},
		{"a fault that overloads the survivor", "survivor", nil, counts{`(?m)^FAULT`: 1}},
		{"a frozen replica", "survivor", []string{"kill", "freeze", "2150", "200", `"10s"`, `"40s"`},
			counts{`taken over`: 0, `reads there`: 2}},
		{"a burst of traffic", "backfill", nil, counts{`(?m)^ASSUMED +Bandwidth is unlimited.* 2(\.0\d)? Gbit/s`: 1}},
		{"little traffic", "backfill", []string{"100KB", "10KB"}, counts{`ASSUMED`: 0}},
		{"a stated bandwidth", "backfill", []string{"duration", "network.node_bandwidth = '10Gbit/s'\nduration"},
			counts{`ASSUMED`: 0}},
		{"a P99 that the calm part dilutes", "late-stall", nil, counts{`not at all times`: 1}},
		{"copies that share a primary", "downsize", []string{`"k:%d", count = 1000`, `"banner", copies = 8`},
			counts{`in 8 slots, with 4 on one primary`: 1}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var b strings.Builder
			r := simulate(t, test.file, test.oldNew...)
			if err := reports.Text(&b, r, reports.Style{Width: 500}); err != nil {
				t.Fatal(err)
			}
			title := reports.Finding(r, reports.Charted(r)[0])
			b.WriteString(title + "\n")
			for _, l := range reports.Explanation(r, title) {
				b.WriteString(l.Text + "\n")
			}
			for pattern, want := range test.want {
				if got := len(regexp.MustCompile(pattern).FindAllString(b.String(), -1)); got != want {
					t.Errorf("%q matches %d times, want %d:\n%s", pattern, got, want, &b)
				}
			}
		})
	}
}
