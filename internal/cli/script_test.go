package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"hotslot/internal/testutil/tier"
)

// TestScripts runs the scripts in testdata/script. Each starts in a directory that holds only tiny.toml and the
// script's own files. Besides the commands of package testscript, they can use status, interrupt and json.
func TestScripts(t *testing.T) {
	tier.Files(t, "testdata/script", "*.txtar", func(t *testing.T, file string) {
		testscript.Run(t, testscript.Params{
			Files:       []string{file},
			WorkdirRoot: t.TempDir(),
			Cmds: map[string]func(*testscript.TestScript, bool, []string){
				"status": statusCmd, "interrupt": interruptCmd, "json": jsonCmd,
			},
			Setup: func(env *testscript.Env) error {
				t.Chdir(env.WorkDir) // for the commands that start no process
				return os.WriteFile(filepath.Join(env.WorkDir, "tiny.toml"), []byte(tiny), 0o644)
			},
		})
	})
}

// statusCmd implements "status N simulate args...", which runs the command and checks its exit status. After a
// usage error, standard output must be empty. Unlike exec, it starts no process, which makes it much faster.
func statusCmd(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) < 2 || args[1] != "simulate" {
		ts.Fatalf("usage: status N simulate args...")
	}
	got := call(args[2:]...)
	fmt.Fprint(ts.Stdout(), got.out)
	fmt.Fprint(ts.Stderr(), got.err)
	if strconv.Itoa(got.status) != args[0] {
		ts.Fatalf("exit status %d, want %s", got.status, args[0])
	}
	if got.status == int(exitUsage) && got.out != "" {
		ts.Fatalf("a usage error wrote to standard output")
	}
}

// interruptCmd implements "interrupt simulate args...", which interrupts the command as soon as it listens for that.
func interruptCmd(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) < 1 || args[0] != "simulate" {
		ts.Fatalf("usage: interrupt simulate args...")
	}
	m := newMain()
	m.CatchInterrupt = func(ctx context.Context) context.Context {
		ctx, cancel := context.WithCancel(ctx)
		cancel()
		return ctx
	}
	got := m.call(context.Background(), args[1:]...)
	fmt.Fprint(ts.Stdout(), got.out)
	fmt.Fprint(ts.Stderr(), got.err)
	if got.status != int(exitInterrupted) {
		ts.Fatalf("exit status %d, want %d", got.status, exitInterrupted)
	}
}

// jsonCmd implements "json PATH REGEXP", which checks a value in the JSON on standard output. PATH is a list of keys
// separated by dots. It selects an element of an array by its index or its name, or all of them with "*". REGEXP must
// match all of the selected values, joined by spaces.
func jsonCmd(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) != 2 {
		ts.Fatalf("usage: json PATH REGEXP")
	}
	var document any
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &document))
	got := strings.Join(selectValues(document, strings.Split(args[0], ".")), " ")
	matches, err := regexp.MatchString("^(?:"+args[1]+")$", got)
	ts.Check(err)
	if !matches {
		ts.Fatalf("%s is %q", args[0], got)
	}
}

// selectValues returns the values at a path in a decoded JSON value, as text.
func selectValues(value any, path []string) (selected []string) {
	if len(path) == 0 {
		return []string{fmt.Sprint(value)}
	}
	switch value := value.(type) {
	case map[string]any:
		if field, ok := value[path[0]]; ok {
			return selectValues(field, path[1:])
		}
	case []any:
		for i, element := range value {
			object, _ := element.(map[string]any)
			if path[0] == "*" || path[0] == strconv.Itoa(i) || path[0] == object["name"] {
				selected = append(selected, selectValues(element, path[1:])...)
			}
		}
	}
	return selected
}
