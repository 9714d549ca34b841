// Package golden compares test output with files checked into the repository.
//
// [Run] runs data-driven tests in the format of
// github.com/cockroachdb/datadriven. Each case is a command with name=value
// arguments, a line of four dashes, and the expected output:
//
//	# A key that has moved gets one MOVED reply.
//	get client=0 key=foo
//	----
//	100µs  node 0    GET foo
//
// Run "go test -rewrite" to replace the expected output with the actual
// output, and review the diff before committing it.
package golden

import (
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/google/go-cmp/cmp"
)

// Rewrite reports whether the tests were run with the -rewrite flag.
func Rewrite() bool {
	return flag.Lookup("rewrite").Value.String() == "true" // registered by datadriven
}

// File fails the test if got differs from the contents of the file at path.
// With -rewrite, it writes got to the file instead.
func File(t *testing.T, path, got string) {
	t.Helper()
	if Rewrite() {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s is out of date; update it with -rewrite (-want +got):\n%s", path, diff)
	}
}

// Run runs each file that matches testdata/*.txt as a subtest. It calls start
// once per file, and the function that start returns once per case.
//
// Unlike datadriven, it rejects arguments that the command never reads, so
// that a misspelled argument cannot go unnoticed.
func Run(t *testing.T, start func(t *testing.T) func(*Case) string) {
	files, _ := filepath.Glob("testdata/*.txt") // the pattern is valid
	if len(files) == 0 {
		t.Fatal("no files match testdata/*.txt")
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			run := start(t)
			datadriven.RunTest(t, file, func(t *testing.T, data *datadriven.TestData) string {
				return runCase(t, data, run)
			})
		})
	}
}

// runCase runs one case and returns its output without trailing spaces.
func runCase(t testing.TB, data *datadriven.TestData, run func(*Case) string) string {
	c := &Case{Cmd: data.Cmd, t: t, data: data, used: map[string]bool{}}
	var out strings.Builder
	for line := range strings.Lines(strings.Trim(run(c), "\n")) {
		out.WriteString(strings.TrimRight(line, " \t\n") + "\n")
	}
	for _, arg := range data.CmdArgs {
		if !c.used[arg.Key] {
			c.Errorf("unknown or repeated argument %s", arg.Key)
		}
		delete(c.used, arg.Key)
	}
	return out.String()
}

// A Case is one command in a data-driven test file.
type Case struct {
	Cmd string // first word of the command line

	t    testing.TB
	data *datadriven.TestData
	used map[string]bool // arguments that the command has read
}

// String returns the named argument, or "" if it is absent.
func (c *Case) String(name string) string {
	return argument(c, name, "", func(value string) (string, error) { return value, nil })
}

// Int returns the named argument, or def if it is absent.
func (c *Case) Int(name string, def int) int {
	return argument(c, name, def, strconv.Atoi)
}

// Duration returns the named argument, such as "250us", or def if it is absent.
func (c *Case) Duration(name string, def time.Duration) time.Duration {
	return argument(c, name, def, time.ParseDuration)
}

// Errorf fails the test with a message that includes the case's file and line.
func (c *Case) Errorf(format string, args ...any) {
	c.t.Errorf("%s: %s: "+format, append([]any{c.data.Pos, c.Cmd}, args...)...)
}

func argument[T any](c *Case, name string, def T, parse func(string) (T, error)) T {
	c.used[name] = true
	arg, ok := c.data.Arg(name)
	if !ok {
		return def
	}
	value, err := parse(arg.SingleVal(c.t))
	if err != nil {
		c.Errorf("argument %s: %v", name, err)
		return def
	}
	return value
}
