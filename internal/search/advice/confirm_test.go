package advice

import (
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/result"
)

// tryOption returns an advisor for a scenario's text, and an option with one change that has had its plain run.
func tryOption(t *testing.T, text string, change patch.Patch) (*advisor, *Candidate) {
	t.Helper()
	a := &advisor{ctx: t.Context(), lab: lab.New(lab.Options{}), scenario: reading(text).load(t)}
	if err := a.findProblem("baseline"); err != nil {
		t.Fatal(err)
	}
	c := a.search.combine(nil, Proposal{Name: "option", Settings: change, mitigation: new(mitigation)})
	a.mustTry(t, c)
	return a, c
}

const slowFailover = `seed = 8
duration = "12s"
slo = "recovery_time < 3800ms"
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "100/s" }
event.crash = { at = "2s", do = "kill", node = "primary 0" }
`

func TestOptionThatOtherSeedsMissStaysInTheRunning(t *testing.T) {
	a, c := tryOption(t, slowFailover+`cluster = { replicas = 1, node_timeout = "4s" }`,
		patch.Set("cluster.node_timeout", "2s"))
	failure, err := a.testDoubts(c, nil)
	if slo := &c.Result.SLO; err != nil || failure != "" || slo.Verdict != result.Inconclusive {
		t.Errorf("got %s, the failure %q and %v; want only an inconclusive verdict", slo.Verdict, failure, err)
	}
}

func TestOptionKeepsTheDoubtsOfItsFailureTests(t *testing.T) {
	a, c := tryOption(t, slowFailover+`cluster = { kind = "sentinel", replicas = 1, down_after = "4s" }
client.library = "go-redis"`, patch.Set("cluster.down_after", "1500ms"))
	slo := &c.Result.SLO
	if slo.Doubts.Has("slower-library") || slo.Testable(result.ChanceRoot) == nil {
		t.Fatalf("the plain run has the doubts %+v, want only one about chance", slo.Doubts)
	}
	if err := a.retest(c); err != nil {
		t.Fatal(err)
	}
	if !slo.Doubts.With(result.Informs).Has("slower-library") {
		t.Errorf("got the doubts %+v, want one that informs about the library", slo.Doubts)
	}
}
