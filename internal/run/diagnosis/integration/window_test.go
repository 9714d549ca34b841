package diagnosis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A disturbance is part of a scenario, in which NAME is its name, and it acts from START until END or for LENGTH.
type disturbance struct {
	rule result.Rule
	toml string
}

var disturbances = []disturbance{
	{"stall", `event.NAME = { at = "START", do = "stall", node = "primary 0", block_time = "LENGTH" }`},
	{"no-replica", `event.NAME = { at = "START", do = "freeze", node = "primary 0", for = "LENGTH" }`},
	{"slow-network", `event.NAME = { at = "START", do = "degrade-link", node = "primary 0", from = "clients", ` +
		`latency = "30ms", for = "LENGTH" }`},
	{"hot-key", `workload.NAME = { kind = "keys", keys = ["NAME"], rate = "1/s", ` +
		`steps = [{ at = "START", rate = "3k/s" }, { at = "END", rate = "1/s" }] }`},
	{"bandwidth", `workload.NAME = { kind = "keys", keys = ["NAME"], value_size = "5KB", rate = "0.01/s", ` +
		`steps = [{ at = "START", rate = "400/s" }, { at = "END", rate = "0.01/s" }] }`},
}

// at returns d with a name, and a start and length in milliseconds.
func (d disturbance) at(name string, start, length int) string {
	ms := func(n int) string { return fmt.Sprint(n, "ms") }
	r := strings.NewReplacer("NAME", name, "START", ms(start), "END", ms(start+length), "LENGTH", ms(length))
	return r.Replace(d.toml) + "\n"
}

// disturbed simulates a slow node with light traffic, the given SLOs and further lines.
func disturbed(t *testing.T, lines string, slos ...string) *result.Strategy {
	t.Helper()
	return &run(t, "window.toml", []byte(`duration = "9s"
slo = ["`+strings.Join(slos, `", "`)+`"]
cluster.primaries = 1
node.costs = { profile = "round-100k", speed = 0.02 }
network.node_bandwidth = "10Mbit/s"
workload.app = { kind = "keys", keys = "k:%d", count = 100, rate = "200/s" }
`+lines)).Strategies[0]
}

// checkExplains verifies that the first finding to explain the SLO has the given rule and subject, and that no finding
// about the unrelated subject explains it. It returns the index of that first finding.
func checkExplains(t *testing.T, s *result.Strategy, slo string, rule result.Rule, subject, unrelated string) int {
	t.Helper()
	explains := func(d result.Diagnostic) bool { return slices.Contains(d.SLOs, slo) }
	names := func(d result.Diagnostic, name string) bool {
		return slices.ContainsFunc(d.Subjects, func(r result.Ref) bool { return r.Name == name })
	}
	first := slices.IndexFunc(s.Diagnostics, explains)
	if first < 0 {
		t.Fatalf("nothing explains %s", slo)
	}
	if d := s.Diagnostics[first]; d.Rule != rule || !names(d, subject) {
		t.Errorf("%s is explained by %q, want %s of %s", slo, d.Message, rule, subject)
	}
	for _, d := range s.Diagnostics {
		if explains(d) && names(d, unrelated) {
			t.Errorf("%s is explained by %q, which is unrelated", slo, d.Message)
		}
	}
	return first
}

func TestCauseComesFromTheWindow(t *testing.T) {
	const slo = "p99{workload: app} from 6s to 8s < 20ms"
	for i, outside := range disturbances {
		for j, inside := range disturbances {
			t.Run(fmt.Sprint(inside.rule, " after ", outside.rule), func(t *testing.T) {
				if j != i && j != (i+1)%len(disturbances) {
					tier.Slow(t)
				}
				s := disturbed(t, outside.at("large", 1500, 1500)+inside.at("small", 6500, 400), slo, "p99 < 10s")
				if checkExplains(t, s, slo, inside.rule, "small", "large") != 0 {
					t.Errorf("%q leads", s.Cause().Message)
				}
			})
		}
	}
}

func TestEachWindowHasItsOwnCause(t *testing.T) {
	const first, second = "p99 during large < 20ms", "p99 during small < 20ms"
	s := disturbed(t, disturbances[0].at("large", 1500, 1500)+disturbances[2].at("small", 6500, 400), first, second)
	checkExplains(t, s, first, "stall", "large", "small")
	checkExplains(t, s, second, "slow-network", "small", "large")
}

func TestFailuresOutsideTheWindowDoNotLead(t *testing.T) {
	lines := "client = { timeout = \"200ms\", retries = 0 }\n" +
		disturbances[1].at("large", 1500, 2500) + disturbances[0].at("small", 6500, 400)
	for _, slo := range []string{"errors.rate from 6s to 8s < 1%", "throughput from 6500ms to 6900ms > 100/s"} {
		s := disturbed(t, lines, slo, "errors.rate < 50%")
		if checkExplains(t, s, slo, "stall", "small", "large") != 0 {
			t.Errorf("%s: %q leads", slo, s.Cause().Message)
		}
	}
}

// The node is 75% utilized, so the backlog of the stall from 3 s to 3.7 s lasts for two more seconds.
func TestBacklogCarriesItsCauseIntoTheWindow(t *testing.T) {
	const slo = "p99 from 4s to 5s < 50ms"
	s := variant(t, "stall-backlog", "cluster.primaries", `slo = ["`+slo+"\"]\ncluster.primaries")
	checkExplains(t, s, slo, "stall", "hiccup", "")
}

// No finding is to blame if the SLO asks for more throughput than is offered.
func TestThroughputBeyondTheLoad(t *testing.T) {
	s := disturbed(t, disturbances[0].at("pause", 2000, 100), "throughput >= 400/s")
	if d := s.Diagnostic(result.Minor, "stall"); d == nil || len(d.SLOs) > 0 {
		t.Errorf("got %+v, want a stall that explains no SLO", d)
	}
}

// The load that counts is that of the objective's window, which here is far above the mean.
func TestThroughputWithinTheLoadOfItsWindow(t *testing.T) {
	const slo = "throughput from 8s to 9s > 2500/s"
	checkExplains(t, disturbed(t, disturbances[3].at("rush", 8000, 1000), slo), slo, "hot-key", "rush", "")
}
