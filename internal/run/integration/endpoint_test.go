package integration

import (
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"hotslot/result"
)

// runEndpoint runs managed-endpoint.toml with the given pairs of old and new text replaced.
func runEndpoint(t *testing.T, replacements ...string) result.Strategy {
	t.Helper()
	text, err := os.ReadFile("testdata/managed-endpoint.toml")
	if err != nil {
		t.Fatal(err)
	}
	return runSeeds(t, strings.NewReplacer(replacements...).Replace(string(text)), 1)[0]
}

// A client of a managed endpoint finds the new primary only if something closes its connection to the old one.
func TestClientsOfEndpoint(t *testing.T) {
	for client, survives := range map[string]string{
		`"lettuce"`:                          "kill",
		`"lettuce@6.8"`:                      "kill",
		`"node-redis"`:                       "kill",
		`"lettuce", tcp_user_timeout = "5s"`: "kill crash-host",
		`"valkey-glide"`:                     "kill crash-host",
		`"lettuce", subscribe_to_sentinels = true`: "kill crash-host freeze",
		`"go-redis"`: "kill crash-host freeze",
		`"ioredis"`:  "kill crash-host freeze",
		`"jedis"`:    "kill crash-host freeze",
		`"redis-py"`: "kill crash-host freeze",
		`"redisson"`: "kill crash-host freeze",
		`"rueidis"`:  "kill crash-host freeze",
	} {
		for _, fault := range []string{"kill", "crash-host", "freeze"} {
			want := result.Fail
			if strings.Contains(survives, fault) {
				want = result.Pass
			}
			if got := runEndpoint(t, `"lettuce"`, client, "crash-host", fault).SLO.Verdict; got != want {
				t.Errorf("%s, %s: got %v, want %v", client, fault, got, want)
			}
		}
	}
}

// A pass has a doubt if it rests on notifications that the service does not send.
func TestNotificationsFromEndpoint(t *testing.T) {
	for _, test := range []struct {
		replacements []string
		want         bool
	}{
		{[]string{`library = "lettuce",`, ""}, true},
		{[]string{`"lettuce"`, `"lettuce", subscribe_to_sentinels = true`}, true},
		{[]string{`"lettuce"`, `"jedis"`}, false},
		{[]string{`library = "lettuce",`, "", "node.type", "# node.type"}, false},
	} {
		slo := runEndpoint(t, test.replacements...).SLO
		if slo.Verdict != result.Pass || slo.Doubts.With(result.Marks).Has("managed-endpoint") != test.want {
			t.Errorf("%q: got %v with the doubts %+v", test.replacements, slo.Verdict, slo.Doubts)
		}
	}
}

// An endpointTrial is a run of real servers and clients by the harness in dev/realbench/endpoint.
type endpointTrial struct {
	Clients map[string]struct{ Outage float64 } // by RELEASE/USER_TIMEOUT
}

// The outage must be within 3 s or 25% of the real one.
func TestMeasuredEndpoint(t *testing.T) {
	for _, trial := range readTrials[endpointTrial](t, "endpoint.jsonl") {
		for _, client := range slices.Sorted(maps.Keys(trial.Clients)) {
			release, timeout, _ := strings.Cut(client, "/")
			want := trial.Clients[client].Outage
			f := runEndpoint(
				t,
				`"lettuce"`,
				fmt.Sprintf("%q, tcp_user_timeout = %q", release, timeout),
				"60s",
				fmt.Sprintf("%.0fs", 1.25*want+30),
				"20/s",
				"10/s",
				"processes = 2",
				"processes = 1",
			).Accounting.Fault
			isRight := math.Abs(f.RecoveryS-want) <= max(3, want/4)
			isKnownMiss := timeout == "5s" && want < f.RecoveryS && f.RecoveryS < want+5 // See the harness's README.
			report := t.Logf
			if !f.Recovered || !isRight && !isKnownMiss {
				report = t.Errorf
			}
			report("%s: real %.1f s; simulated %.1f s, recovers %v", client, want, f.RecoveryS, f.Recovered)
		}
	}
}
