package advice

import (
	"testing"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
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

// I/O threads are the cheaper fix, and both fixes are enough for the fault as it is stated.
func TestFaultIsProlonged(t *testing.T) {
	const (
		freeze  = `event.e = { at = "1s", do = "freeze", node = "primary 0"`
		timed   = freeze + `, for = "100ms" }`
		resumed = freeze + " }\n" + `event.end = { do = "resume", node = "primary 0", `
		caveat  = "io-threads caveat: the problem returns if the fault lasts 2 s longer"
		yields  = "Has: first more-primaries\nHas: " + caveat
	)
	for name, test := range map[string]struct {
		events             string
		threads, primaries time.Duration // P99 with a longer fault
		want               string
	}{
		"one fix holds":       {timed, 100 * ms, ms, yields},
		"ended at a time":     {resumed + `at = "1100ms" }`, 100 * ms, ms, yields},
		"ended after a delay": {resumed + `after = "e", delay = "100ms" }`, 100 * ms, ms, yields},
		"no fix holds":        {timed, 100 * ms, 100 * ms, "Has: first io-threads\nHas: " + caveat},
		"it still helps":      {timed, 20 * ms, ms, "Has: first io-threads\nLacks: " + caveat},
	} {
		t.Run(name, func(t *testing.T) {
			f := formula(func(r run) outcome {
				last := r.Events[len(r.Events)-1]
				isLong := !last.When.Never() && time.Duration(last.When.At)+last.For > 2*sec
				o := fastIf(r.Node.IOThreads > 1 || r.Cluster.Primaries > 3, rule.Load)
				if isLong && r.Cluster.Primaries > 3 {
					o.p99 = test.primaries
				} else if isLong && r.Node.IOThreads > 1 {
					o.p99 = test.threads
				}
				return o
			})
			checkFacts(t, adviceFacts(f.find(t, writes+test.events)), test.want)
		})
	}
}
