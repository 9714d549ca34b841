package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/experiment"
	"hotslot/internal/measurement"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// shellWords splits a line as a shell does: not within single quotes.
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

func TestBadUsage(t *testing.T) {
	folder := t.TempDir()
	good := write(t, folder, "hot-counter.toml", tiny)
	empty := write(t, folder, "empty.toml")
	binary := write(t, folder, "binary.toml", "\x7fELF\x02\xff\x00")
	wrong := write(t, folder, "wrong.toml", strings.Replace(tiny, "primaries", "primarys", 1))
	for _, tt := range []struct {
		name string
		args []string
		want []string
	}{
		{"no verb", nil, []string{"Usage:\n  simulate [flags]\n", "  run  "}},
		{"an unknown verb", []string{"chek"}, []string{`unknown command "chek". Did you mean "check"?`}},
		{"nothing like a verb", []string{"frobnicate"}, []string{`unknown command "frobnicate". Available: run, capacity, advise, `}},
		{"a scenario without a verb", []string{"a b.toml", "--seeds", "1"}, []string{"a b.toml is not a command. To run it: simulate run 'a b.toml' --seeds 1\n"}},
		{"standard input", []string{"run", "-"}, []string{"- does not stand for standard input here"}},
		{"an unknown flag", []string{"run", good, "--sed", "1"}, []string{`"--sed". Did you mean "--seed"?`, "'simulate run --help'"}},
		{"a flag without value", []string{"run", good, "--seed"}, []string{"flag needs an argument: --seed"}},
		{"no number", []string{"run", good, "--seeds", "many"}, []string{`--seeds: "many" is not an integer`}},
		{"no shell", []string{"completion"}, []string{"powershell"}},
		{"an unknown shell", []string{"completion", "bsh"}, []string{`unknown command "bsh". Did you mean "bash"?`}},

		{"run nothing", []string{"run"}, []string{"missing SCENARIO argument"}},
		{"an unknown format", []string{"run", good, "--format", "jsn"}, []string{`--format: unknown value "jsn". Did you mean "json"?`}},
		{"negative jobs", []string{"run", good, "--jobs", "-1"}, []string{`--jobs: "-1" is not an integer of at least 1`}},
		{"no jobs", []string{"run", good, "--jobs", "0"}, []string{`--jobs: "0" is not an integer of at least 1`}},
		{"no folder", []string{"run", good, "--out", ""}, []string{"--out: the name of the folder is empty"}},
		{"no seeds", []string{"run", good, "--seeds", "0"}, []string{`--seeds: "0" is not an integer of at least 1`}},
		{"a negative duration", []string{"run", good, "--duration", "-1s"}, []string{`--duration: "-1s" is not a duration`}},
		{"an unknown strategy", []string{"run", good, "--strategy", "shraded"}, []string{`--strategy: unknown strategy "shraded"`}},
		{"no setting", []string{"run", good, "--set", "primaries"}, []string{`--set: "primaries" has no value`}},
		{"an unknown setting", []string{"run", good, "--set", "cluster.primarys=3"}, []string{"--set: cluster.primarys: unknown setting"}},
		{"a setting of two files", []string{"run", good, good, "--set", "x"}, []string{"(in " + good + ")"}},

		{"a missing file", []string{"run", filepath.Join(folder, "hot-conter.toml")},
			[]string{`does not exist. Did you mean "` + good + `"?`}},
		{"a missing extension", []string{"run", filepath.Join(folder, "hot-counter")}, []string{good}},
		{"a missing folder", []string{"run", filepath.Join(folder, "none", "hot-counter.toml")}, []string{"does not exist\n"}},
		{"a folder", []string{"run", folder}, []string{folder + " is a folder. Name the files in it"}},
		{"CLUSTER NODES", []string{"run", realNodes}, []string{"simulate plan rebalance --nodes " + realNodes}},
		{"an empty file", []string{"run", empty}, []string{empty + " is empty\n"}},
		{"a binary file", []string{"check", binary}, []string{binary + ": not a text file"}},
		{"an invalid file", []string{"check", wrong}, []string{wrong + `:7: cluster.primarys: unknown setting. Did you mean cluster.primaries?`}},
		{"check nothing", []string{"check"}, []string{"missing SCENARIO argument"}},

		{"an unknown topic", []string{"list", "metrix"}, []string{`unknown topic "metrix". Did you mean "metrics"?`}},
		{"two topics", []string{"list", "metrics", "curves"}, []string{`unexpected argument "curves"`}},
		{"an unknown path", []string{"list", "settings", "client.cash"}, []string{`Did you mean "client.cache"?`}},
		{"a path without a name", []string{"list", "settings", "workload.rate"}, []string{`Did you mean "workload.NAME.rate"?`}},
		{"an unknown table", []string{"list", "settings", "clinet"}, []string{`unknown setting "clinet". Did you mean "client"?`}},
		{"no key", []string{"slot"}, []string{"missing KEY argument"}},
		{"no primaries", []string{"slot", "--primaries", "0", "a"}, []string{`--primaries: "0" is not an integer from 1 to 1000`}},
		{"too many primaries", []string{"tags", "--template", "%d", "--primaries", "1001"}, []string{"from 1 to 1000"}},
		{"no template", []string{"tags"}, []string{`"template" not set`}},
		{"no number in a template", []string{"tags", "--template", "x"}, []string{"%d must occur once"}},
		{"an argument of tags", []string{"tags", "x"}, []string{`unexpected argument "x"`}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := call(tt.args...)
			if got.status != int(exitUsage) || got.out != "" {
				t.Errorf("exit status %d, results %q", got.status, got.out)
			}
			contains(t, "standard error", got.err, tt.want...)
		})
	}
}

func TestFileThatCannotBeRead(t *testing.T) {
	file := write(t, t.TempDir(), "x.toml", tiny)
	for _, verb := range []string{"run", "check"} {
		got := call(verb, filepath.Join(file, "y.toml")) // a file is no folder
		if got.status != int(exitInternal) || got.out != "" {
			t.Errorf("%s: exit status %d, results %q", verb, got.status, got.out)
		}
		contains(t, verb, got.err, "y.toml")
	}
}

// A broken is a pipe that nobody reads.
type broken struct{}

func (broken) Write([]byte) (int, error) { return 0, errors.New("no space left") }

func TestResultsThatCannotBeWritten(t *testing.T) {
	file := write(t, t.TempDir(), "x.toml", tiny)
	for _, args := range [][]string{
		{"run", file, "--seeds", "1"}, {"run", file, "--seeds", "1", "--format", "csv"},
		{"check", file}, {"list"}, {"list", "versions"}, {"slot", "a"}, {"tags", "--template", "%d"},
		{"plan", "rebalance", "--primaries", "3"},
	} {
		var stderr strings.Builder
		m := newMain()
		m.Stdout, m.Stderr = broken{}, &stderr
		if got := m.Run(context.Background(), args); got != int(exitInternal) {
			t.Errorf("%v: exit status %d", args, got)
		}
		contains(t, args[0], stderr.String(), "no space left")
	}
}

func TestPanicIsNoStackTrace(t *testing.T) {
	file := write(t, t.TempDir(), "x.toml", tiny)
	m := newMain()
	m.Simulate = func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error) {
		panic("index out of range")
	}
	got := m.call(context.Background(), "run", file, "--seed", "7")
	if got.status != int(exitInternal) || got.out != "" {
		t.Errorf("exit status %d, results %q", got.status, got.out)
	}
	contains(t, "standard error", got.err, "internal error: index out of range",
		"simulate run "+file+" --seed 7 --seeds 2", "HOTSLOT_DEBUG=1")
	if lines := strings.Count(got.err, "\n"); lines != 2 { // with the one about reproduction
		t.Errorf("%d lines:\n%s", lines, got.err)
	}

	m.Env = func(name string) string { return map[string]string{"HOTSLOT_DEBUG": "1"}[name] }
	defer func() {
		if recover() == nil {
			t.Error("HOTSLOT_DEBUG=1 holds back the panic")
		}
	}()
	m.call(context.Background(), "run", file)
}

// A bomb is a terminal that panics: a fault outside any scenario.
type bomb struct{}

func (bomb) Write([]byte) (int, error) { panic("boom") }

func TestPanicOutsideScenarios(t *testing.T) {
	var stderr strings.Builder
	m := newMain()
	m.Stdout, m.Stderr = bomb{}, &stderr
	if got := m.Run(context.Background(), []string{"slot", "a b"}); got != int(exitInternal) {
		t.Errorf("exit status %d", got)
	}
	contains(t, "standard error", stderr.String(), "internal error: boom", "simulate slot 'a b'")
}

func TestCheck(t *testing.T) {
	folder := t.TempDir()
	good := write(t, folder, "good.toml", tiny)
	bad := write(t, folder, "bad.toml", "cluster = 3\nseeds = 0\n")
	want := outcome{0, good + ": valid: 2 strategies, 2 seeds, 2 thresholds\n", ""}
	if got := call("check", good); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	got := call("check", bad, good) // all files are checked
	if got.status != int(exitUsage) {
		t.Errorf("exit status %d", got.status)
	}
	contains(t, "results", got.out, good+": valid")
	contains(t, "errors", got.err, bad+":1: cluster", bad+":2: seeds")
}

func TestList(t *testing.T) {
	t.Chdir(t.TempDir())
	contains(t, "list", call("list").out, "Scenarios in scenarios", "  none\n",
		"round-100k    a node that serves 100,000",
		"redis-7.2     7.2.6: ", "go-redis\n", "meta-kvcache\n")
	if got := call("list", "scenarios"); got.out != "" || !strings.Contains(got.err, "no folder scenarios") {
		t.Errorf("without a folder: %+v", got)
	}

	if err := os.MkdirAll(filepath.Join("scenarios", "testdata"), 0o755); err != nil {
		t.Fatal(err)
	}
	good := write(t, "scenarios", "tiny.toml", tiny)
	bad := write(t, "scenarios", "bad.toml", "seeds = 0")
	write(t, "scenarios", "README.md", tiny)
	write(t, filepath.Join("scenarios", "testdata"), "test.toml", tiny)
	rows := bad + "   (invalid: see simulate check)\n" + good + "  A tiny counter\n"
	if got := call("list", "scenarios").out; got != rows {
		t.Errorf("scenarios: %q, want %q", got, rows)
	}

	metrics := call("list", "metrics").out
	for _, m := range measurement.Metrics() {
		contains(t, "metrics", metrics, m.Name+" ", m.Meaning)
	}
	contains(t, "metrics", metrics, "in us; by workload\n", "in %; by node (always)\n", "; of the whole run only\n")
}

func TestListSettings(t *testing.T) {
	all := call("list", "settings").out
	contains(t, "settings", all, "seed ", "\n\ncluster.kind ", "workload.NAME.rate ", "event.NAME.for ")
	ttl := call("list", "settings", "ttl").out
	contains(t, "ttl", ttl, `client.cache.ttl  "0s"  how long`, `origin.ttl  "0s"`)
	if n := strings.Count(ttl, "\n"); n != 5 { // with those between the tables
		t.Errorf("ttl: %d lines, want 5", n)
	}
	for word, want := range map[string]string{ // names in redis.conf, and words of a meaning
		"cluster-node-timeout": "cluster.node_timeout ", "maxmemory-policy": "node.maxmemory_policy ",
		"min-slaves-to-write": "node.min_replicas_to_write ", "data-size": "workload.NAME.data_size ",
		"bgsave": "node.save ", "hash": "workload.NAME.type ", "Snapshot": "node.snapshot_rate ",
	} {
		contains(t, word, call("list", "settings", word).out, want)
	}
}

func TestSlot(t *testing.T) {
	got := call("slot", "foo", "{user:7}:cart", "{}x", "", "a b", "\x1b[2J", "--primaries", "3")
	want := `KEY            SLOT   TAG     PRIMARY
foo            12182  -       2
{user:7}:cart  2780   user:7  0
{}x            10595  -       1
""             0      -       0
a b            9817   -       1
"\x1b[2J"      8702   -       1
`
	if got.status != 0 || got.err != "" || got.out != want {
		t.Errorf("exit status %d, errors %q, results:\n%s\nwant:\n%s", got.status, got.err, got.out, want)
	}
	contains(t, "a key like a flag", call("slot", "--", "-x").out, "-x")
}

func TestTags(t *testing.T) {
	got := call("tags", "--template", "routing:v1:%d", "--primaries", "5", "--per-primary", "2")
	want := `PRIMARY  SLOT   TAG
0        2542   routing:v1:12
0        2410   routing:v1:16
1        3661   routing:v1:0
1        3785   routing:v1:4
2        7788   routing:v1:1
2        7912   routing:v1:5
3        11791  routing:v1:2
3        11915  routing:v1:6
4        15918  routing:v1:3
4        16042  routing:v1:7

17 numbers tried, 7 thrown away
`
	if got.status != 0 || got.err != "" || got.out != want {
		t.Errorf("exit status %d, errors %q, results:\n%s\nwant:\n%s", got.status, got.err, got.out, want)
	}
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
		if got := shellQuote(word); got != want {
			t.Errorf("%q is quoted as %s, want %s", word, got, want)
		}
	}
}
