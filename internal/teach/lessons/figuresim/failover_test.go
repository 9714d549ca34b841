package figuresim

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/lab"
	"hotslot/reports/page/figure"
)

const failoverScenario = `
cluster    = { primaries = 3, replicas = 1, node_timeout = "2s" }
workload.a = { kind = "keys", keys = "a:%d", count = 10, rate = "10/s", mix = { set = 1 } }
`

const failoverFigure = `
type    = "failover"
actions = [{ at = "1s", do = "kill", node = "primary 0" }]
`

// play acts as a reader does, and returns the steps of the last run. A move such as "kill primary 1 @ FAIL"
// happens at the first step, from the previous move on, whose title contains the text after the @.
func play(t *testing.T, moves ...string) []figure.Step {
	t.Helper()
	var actions []figure.Action
	simulate := func() []figure.Step {
		view, err := NewBuilder(t.Context(), nil, "a.toml", failoverScenario, lab.Options{}).
			View(&Request{Source: failoverFigure, Changes: Changes{Actions: actions}})
		if err != nil {
			t.Fatal(err)
		}
		return view.Steps
	}
	steps, shown := simulate(), 0
	for _, move := range moves {
		action, title, _ := strings.Cut(move, " @ ")
		do, node, _ := strings.Cut(action, " ")
		i := slices.IndexFunc(steps[shown:], func(s figure.Step) bool { return strings.Contains(s.Title, title) })
		if i < 0 {
			t.Fatalf("%s: no such step in\n%s", move, transcript(steps))
		}
		shown += i
		at := time.Duration(steps[shown].Micros+1) * time.Microsecond
		actions = append(actions, figure.Action{At: at, Do: do, Node: node})
		past := steps[:min(shown+1, len(steps)-1)]
		steps, shown = simulate(), len(past)
		if !reflect.DeepEqual(steps[:shown], past) {
			t.Errorf("%s changes the past from\n%s\nto\n%s", move, transcript(past), transcript(steps[:shown]))
		}
	}
	return steps
}

func transcript(steps []figure.Step) string {
	var b strings.Builder
	for _, s := range steps {
		fmt.Fprintln(&b, s.Micros, s.Title, s.Arrows)
	}
	fmt.Fprintln(&b, steps[len(steps)-1].Shards)
	return b.String()
}

func TestFailover(t *testing.T) {
	for name, tt := range map[string]struct {
		moves             []string
		want, not         string // patterns for the transcript
		reachable, served int    // at the end
	}{
		"primary": {[]string{"kill primary 2"},
			`PFAIL.*2 FAIL.*AUTH_REQUEST.*AUTH_ACK.*Replica 2.0 wins with 2 votes`, "times out", 3, 3},
		"killed replica":   {[]string{"kill replica 1.0"}, "replica 1.0 FAIL", "election", 3, 3},
		"isolated replica": {[]string{"isolate replica 1.0"}, "replica 1.0 FAIL", "election", 3, 3},
		"whole shard":      {[]string{"kill primary 0", "kill replica 0.0"}, "No replica is left", "election", 2, 0},
		"one at a time": {[]string{"kill primary 0", "kill primary 1 @ ends"},
			"tells.*P[IO]NG.*Replica 0.0 votes for replica 1.0.*Replica 1.0 wins", "times out", 3, 3},
		"no majority for FAIL": {[]string{"kill primary 0", "isolate primary 1"},
			`(2 primaries \(1 so far.*){2}sees no majority`, `\d FAIL|epoch`, 1, 0},
		"no majority for the election": {[]string{"kill primary 0", "kill primary 1 @ waits"},
			"times out.*times out.*got 1 vote in epoch \\d+, and needed 2", "wins", 1, 0},
		"majority restored": {[]string{"kill primary 0", "kill primary 1", "restore primary 1 @ ends"},
			"restarts.*Replica 0.0 wins", "1.0 wins", 3, 3},
		"old primary returns": {[]string{"isolate primary 0", "restore primary 0 @ ends"},
			"Primary 0 starts to reject.*wins.*becomes a replica of replica 0.0.*0 loses", "1 is no longer", 3, 3},
		"both faults undone": {[]string{"isolate primary 0", "kill primary 0", "restore primary 0"},
			"Primary 0 serves", "election", 3, 3},
		"restarted replica": {[]string{"kill primary 0", "kill replica 0.0", "restore replica 0.0 @ ends"},
			"may not start an election. It has not been in sync", "epoch", 2, 0},
	} {
		t.Run(name, func(t *testing.T) {
			steps := play(t, tt.moves...)
			got, last := transcript(steps), steps[len(steps)-1]
			t.Log(got)
			if !regexp.MustCompile("(?s)"+tt.want).MatchString(got) || regexp.MustCompile(tt.not).MatchString(got) {
				t.Errorf("the steps must match %q and not %q", tt.want, tt.not)
			}
			served := len(slices.DeleteFunc(last.Shards, func(s figure.Shard) bool { return !s.Served }))
			if last.Reachable != tt.reachable || served != tt.served {
				t.Errorf("%d primaries are reachable and %d serve, want %d and %d",
					last.Reachable, served, tt.reachable, tt.served)
			}
		})
	}
}
