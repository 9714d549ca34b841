package swarm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// This file asks one question in several ways. No way of asking may turn a miss into a pass.

// A question is a scenario in which one workload is likely to be in trouble.
type question struct {
	seconds  int      // the duration
	slo      []string // with %s for the name of the workload
	settings []string
	names    []string // of the workloads among which the rate is divided
	workload string   // their other settings
	rate     float64
}

func (q question) String() string {
	var slo []string
	for _, name := range q.names {
		for _, limit := range q.slo {
			slo = append(slo, fmt.Sprintf("%q", strings.ReplaceAll(limit, "%s", name)))
		}
	}
	lines := []string{fmt.Sprintf(`duration = "%ds"`, q.seconds), "slo = [" + strings.Join(slo, ", ") + "]",
		"cluster.replicas = 1"}
	lines = append(lines, q.settings...)
	for _, name := range q.names {
		lines = append(lines, fmt.Sprintf(`workload.%s = { kind = "keys", rate = "%g/s", %s }`,
			name, q.rate/float64(len(q.names)), q.workload))
	}
	return strings.Join(lines, "\n")
}

func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// troubles draw the questions. Their loads are far from the limits, so that chance decides no verdict.
var troubles = map[string]func(r *rand.Rand) question{
	"link": func(r *rand.Rand) question {
		return question{seconds: 4, slo: []string{"p50 < 1m"}, rate: oneOf(r, 40.0, 60, 200),
			settings: []string{`network.node_bandwidth = "200Mbit/s"`, oneOf(r, "", `client.timeout = "700ms"`)},
			workload: `keys = "blob", value_size = "1MB", read_from = "replica"`}
	},
	"slow command": func(r *rand.Rand) question {
		return question{seconds: 4, slo: []string{"p50 < 1m"}, rate: oneOf(r, 80.0, 150),
			settings: []string{`node.costs.commands.hgetall = "20ms"`, oneOf(r, "", "client.connections = 2")},
			workload: `keys = "h", type = "hash", elements = 1, mix = { hgetall = 1 }, read_from = "replica"`}
	},
	"memory": func(r *rand.Rand) question {
		return question{seconds: 2, slo: oneOf(r, nil, []string{"memory.utilization.max < 80%"}), rate: 200,
			settings: []string{`node.maxmemory = "20MB"`,
				fmt.Sprintf("node.maxmemory_policy = %q", oneOf(r, "noeviction", "volatile-lru"))},
			workload: `keys = "k:%d", count = 9000, value_size = "10KB", ` + oneOf(r,
				`prefill = 0.1, mix = { set = 1 }`, `ttl = "1h", mix = { setex = 1 }`,
				`ttl = "3s", mix = { setex = 1 }`, `ttl = "3s", prefill = 0.6, mix = { setex = 1 }`)}
	},
	"recovery": func(r *rand.Rand) question {
		library := oneOf(r, "go-redis", "ioredis", "jedis", "lettuce", "lettuce@6.8", "redis-py", "redisson")
		return question{seconds: oneOf(r, 3, 6, 12), rate: 200, workload: `keys = "k:%d", count = 1000`,
			slo: oneOf(r, nil, []string{"recovery_time < 2s"},
				[]string{"errors.rate{workload: %s} from 2s to 4s < 1%"}),
			settings: []string{`cluster.node_timeout = "3s"`, fmt.Sprintf("client.library = %q", library),
				fmt.Sprintf(`event.e = { at = "2s", do = %q, node = "primary 0" }`, oneOf(r, "kill", "crash-host"))}}
	},
	"window": func(r *rand.Rand) question {
		return question{seconds: 3, rate: 300, workload: `keys = "k:%d", count = 1000`,
			slo: []string{oneOf(r, "p99{workload: %s} during e < 100ms", "max{workload: %s} < 100ms")},
			settings: []string{fmt.Sprintf(
				`event.e = { at = "%dms", do = "freeze", node = "primary 0", for = "600ms" }`,
				oneOf(r, 1500, 3000, 3700))}}
	},
}

// rewordings change a question in ways that do nothing about its trouble.
var rewordings = map[string]func(q *question){
	"longer":  func(q *question) { q.seconds *= 8 },
	"renamed": func(q *question) { q.names = []string{"zzz"} },
	"split":   func(q *question) { q.names = []string{"a", "b", "c", "d"} },
	"beside a healthy workload": func(q *question) {
		q.settings = append(slices.Clip(q.settings),
			`workload.healthy = { kind = "keys", keys = "{b}%d", count = 10, rate = "5k/s" }`)
	},
}

func verdictOn(t *testing.T, q question) result.Verdict {
	t.Helper()
	s, err := scenario.Parse("question.toml", []byte(q.String()), scenario.Options{})
	if err != nil {
		t.Fatalf("%v\n%s", err, q)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{Jobs: 1})
	if err != nil {
		t.Fatalf("%v\n%s", err, q)
	}
	return r.Strategies[0].SLO.Verdict
}

func TestRewordingTurnsNoMissIntoAPass(t *testing.T) {
	for name, draw := range troubles {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			misses := 0
			for seed := range uint64(tier.Corpus(t, 4, 12)) {
				q := draw(rand.New(rand.NewPCG(seed, 0)))
				q.names = []string{"app"}
				if verdictOn(t, q) != result.Fail {
					continue
				}
				misses++
				for how, reword := range rewordings {
					other := q
					reword(&other)
					if verdictOn(t, other) == result.Pass {
						t.Errorf("seed %d misses the SLO, but passes if it is %s:\n%s", seed, how, other)
					}
				}
			}
			if misses == 0 {
				t.Error("no question misses its SLO, so nothing was tested")
			}
		})
	}
}
