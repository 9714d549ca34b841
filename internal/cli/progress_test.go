package cli

import (
	"log"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hotslot/internal/testutil/tier"
)

func TestProgressOnlyOnTerminal(t *testing.T) {
	tier.Slow(t)
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	for _, args := range [][]string{
		{"run", file}, {"run", file, "--shard", "1/1", "--out", t.TempDir()},
		{"capacity", file, "--strategy", "baseline", "--vary", "cluster.primaries=1..2"},
		{"advise", file}, {"compare", file, file, "--no-failures"}, {"trace", file},
	} {
		for _, live := range []bool{false, true} {
			m := newMain()
			m.StderrIsTerminal = live
			got := m.call(t.Context(), args...)
			if strings.Contains(got.err, "% |") != live || strings.Contains(got.err, "\r") != live {
				t.Errorf("%v on a terminal = %v: stderr is %q", args, live, got.err)
			}
		}
	}
}

func TestProgressRounds(t *testing.T) {
	var stderr strings.Builder
	p := (&Main{StderrIsTerminal: true, terminal: &stderr}).newProgress("search", false)
	p.update(0, 2)
	p.update(2, 2)
	p.update(3, 4) // more seeds in the same round
	p.update(1, 5)
	p.clear()
	for _, want := range []string{`search +75% .* \(3/4\) \[\w+:\w+\]`, `search, round 2 .*/5\)`, `\r *\r$`} {
		if !regexp.MustCompile(want).MatchString(stderr.String()) {
			t.Errorf("no match for %#q in %q", want, &stderr)
		}
	}
}

func TestShowWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var stderr strings.Builder
		done := (&Main{StderrIsTerminal: true, terminal: &stderr}).showWait("sampling", 30*time.Second)
		time.Sleep(10500 * time.Millisecond)
		done()
		want := `sampling +33% .* \(10/30\) \[10s:20s\] *\r {54,}\r$`
		if !regexp.MustCompile(want).MatchString(stderr.String()) {
			t.Errorf("no match for %#q in %q", want, &stderr)
		}
	})
}

func TestLongRunsLogTheTimeLeft(t *testing.T) {
	var logged strings.Builder
	advance := logLongRuns(log.New(&logged, "", 0))
	advance("short", 0.5, time.Second)
	advance("nearly-done", 0.99, time.Minute)
	advance("long", 0.25, 10*time.Second)
	advance("long", 0.26, 11*time.Second)
	if want := "  simulating long: 25% done, about 30s left\n"; logged.String() != want {
		t.Errorf("logged %q, want %q", &logged, want)
	}
}
