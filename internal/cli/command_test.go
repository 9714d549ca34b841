package cli

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// shellWords splits line at spaces outside single quotes, and removes the quotes.
func shellWords(line string) (words []string) {
	quoted := false
	for _, word := range strings.FieldsFunc(line, func(r rune) bool {
		if r == '\'' {
			quoted = !quoted
		}
		return r == ' ' && !quoted
	}) {
		words = append(words, strings.ReplaceAll(word, "'", ""))
	}
	return words
}

func TestUnreadableFile(t *testing.T) {
	for _, verb := range []string{"run", "check"} {
		got := call(verb, "\x00y.toml") // No system can open this name.
		if got.status != int(exitInternal) || got.out != "" {
			t.Errorf("%s: exit status %d, stdout %q", verb, got.status, got.out)
		}
		contains(t, verb, got.err, "y.toml")
	}
}

// A failingWriter is a writer that always fails.
type failingWriter struct{}

func (failingWriter) Write([]byte) (int, error) { return 0, errors.New("no space left") }

func TestStdoutWriteError(t *testing.T) {
	file := write(t, t.TempDir(), "x.toml", tiny)
	for _, args := range [][]string{
		{"run", file, "--seeds", "1"}, {"run", file, "--seeds", "1", "--format", "csv"},
		{"check", file}, {"list"}, {"list", "versions"}, {"slot", "a"}, {"slot", "--tags", "%d"},
	} {
		var stderr strings.Builder
		m := newMain()
		m.Stdout, m.Stderr = failingWriter{}, &stderr
		if got := m.Run(context.Background(), args); got != int(exitInternal) {
			t.Errorf("%v: exit status %d", args, got)
		}
		contains(t, args[0], stderr.String(), "no space left")
	}
}

func TestPanicIsReportedAsError(t *testing.T) {
	t.Chdir(t.TempDir())
	file := write(t, ".", "x.toml", tiny)
	m := newMain()
	m.Simulate = func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error) {
		panic("index out of range")
	}
	got := m.call(context.Background(), "run", file, "--seed", "7")
	if got.status != int(exitInternal) || got.out != "" {
		t.Errorf("exit status %d, stdout %q", got.status, got.out)
	}
	contains(t, "standard error", got.err, "internal error: index out of range",
		"simulate run "+file+" --seed 7 --seeds 2", "HOTSLOT_DEBUG=1")
	if lines := strings.Count(got.err, "\n"); lines != 1 {
		t.Errorf("%d lines:\n%s", lines, got.err)
	}

	m.Env = func(name string) string { return map[string]string{"HOTSLOT_DEBUG": "1"}[name] }
	defer func() {
		if recover() == nil {
			t.Error("HOTSLOT_DEBUG=1 did not propagate the panic")
		}
	}()
	m.call(context.Background(), "run", file)
}

// A panickingWriter is a writer that panics, to cause a panic outside any simulation.
type panickingWriter struct{}

func (panickingWriter) Write([]byte) (int, error) { panic("boom") }

func TestPanicOutsideScenarios(t *testing.T) {
	var stderr strings.Builder
	m := newMain()
	m.Stdout, m.Stderr = panickingWriter{}, &stderr
	if got := m.Run(context.Background(), []string{"slot", "a b"}); got != int(exitInternal) {
		t.Errorf("exit status %d", got)
	}
	contains(t, "standard error", stderr.String(), "internal error: boom", "simulate slot 'a b'")
}

func TestShellQuote(t *testing.T) {
	for word, want := range map[string]string{
		"scenarios/x.toml":     "scenarios/x.toml",
		"cluster.primaries=6":  "cluster.primaries=6",
		"":                     "''",
		"two words":            "'two words'",
		"it's":                 `'it'\''s'`,
		"$HOME":                "'$HOME'",
		"~":                    "'~'",
		`workload.a.mix={a=1}`: "'workload.a.mix={a=1}'",
		"ümlaut":               "'ümlaut'",
	} {
		if got := commandLine(word); got != "simulate "+want {
			t.Errorf("%q is quoted as %s, want %s", word, got, want)
		}
	}
}

func TestBinaryFile(t *testing.T) {
	file := write(t, t.TempDir(), "binary.toml", "\x7fELF\x02\xff\x00")
	got := call("check", file)
	if contains(t, "stderr", got.err, file+": not a text file"); got.status != int(exitUsage) {
		t.Errorf("exit status %d", got.status)
	}
}

func TestSlotQuotesControlCharacters(t *testing.T) {
	contains(t, "stdout", call("slot", "\x1b[2J").out, `"\x1b[2J"  8702`)
}

func TestListHasEverything(t *testing.T) {
	listed := call("list", "metrics", "--all").out
	for _, id := range metric.All() {
		m := id.Info()
		contains(t, "metrics", listed, " "+m.Name+" ", m.Description)
	}
	listed = call("list", "settings", "--all").out
	for _, s := range slices.Concat(scenario.AllSettings()...) {
		contains(t, "settings", listed, s.Path+" ", s.Description)
	}
	listed = call("list", "scenarios", "--all").out
	for _, name := range builtinNames() {
		contains(t, "scenarios", listed, " "+name+" ")
	}
}

func TestShortListsFitOnAScreen(t *testing.T) {
	for _, topic := range []string{"scenarios", "settings", "metrics"} {
		listed := call("list", topic).out
		contains(t, topic, listed, "Add --all")
		if n := strings.Count(listed, "\n"); n > 60 {
			t.Errorf("the list of %s has %d lines, want at most 60", topic, n)
		}
	}
}

// Settings can be found by their name in redis.conf or by a word in their description.
func TestListSettingsByKeyword(t *testing.T) {
	for word, want := range map[string]string{
		"cluster-node-timeout":      "cluster.node_timeout ",
		"maxmemory-policy":          "node.maxmemory_policy ",
		"min-slaves-to-write":       "node.min_replicas_to_write ",
		"cluster-use-empty-masters": "event.NAME.use_empty_primaries ",
		"bgsave":                    "node.save ",
		"hash":                      "workload.NAME.type ",
		"Snapshot":                  "node.snapshot_rate ",
	} {
		contains(t, word, call("list", "settings", word).out, want)
	}
}
