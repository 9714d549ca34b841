package golden

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

// runCommand implements two commands:
//
//	wait base=D times=N   prints the first N multiples of D
//	say word=TEXT         prints TEXT
func runCommand(c *Case) string {
	if c.Cmd == "say" {
		return c.String("word")
	}
	var out strings.Builder
	for i := range c.Int("times", 2) {
		fmt.Fprintln(&out, time.Duration(i+1)*c.Duration("base", time.Second))
	}
	return out.String()
}

func TestRun(t *testing.T) {
	Run(t, func(*testing.T) func(*Case) string { return runCommand })
}

// errorRecorder is a testing.TB that records errors instead of failing.
type errorRecorder struct {
	testing.TB
	errors string
}

func (r *errorRecorder) Errorf(format string, args ...any) { r.errors += fmt.Sprintf(format, args...) }

func TestBadArguments(t *testing.T) {
	for line, want := range map[string]string{
		"say text=a":        "unknown or repeated argument text",
		"say word=a word=b": "unknown or repeated argument word",
		"wait times=x":      "argument times: strconv.Atoi",
	} {
		cmd, args, err := datadriven.ParseLine(line)
		if err != nil {
			t.Fatal(err)
		}
		r := &errorRecorder{TB: t}
		runCase(r, &datadriven.TestData{Cmd: cmd, CmdArgs: args}, runCommand)
		if !strings.Contains(r.errors, want) {
			t.Errorf("%s: got errors %q, want %q", line, r.errors, want)
		}
	}
}
