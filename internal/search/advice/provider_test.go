package advice

import (
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/result"
)

// Advice for a managed cluster can be carried out as it is written.
func TestManagedClusters(t *testing.T) {
	const (
		elastiCache = "node.type = 'cache.r7g.xlarge'\n"
		slow        = "duration = '300ms'\nwarmup = '100ms'\nnode.costs.speed = 0.02\n"
		overload    = slow + "workload.w = { kind = 'keys', keys = 'k:%d', count = 900, rate = '14k/s', mix.set = 1 }\n"
		tenant      = slow + "workload.w = { kind = 'keys', keys = 'k:%d', count = 900, rate = '8k/s', " +
			"mix.set = 1 }\n" +
			"workload.t = { part_of = 'w', share = '30%', keys = '{acme}:%d' }\n"
		lostHost = "duration = '15s'\nslo = ['recovery_time < 8s']\n" +
			"cluster = { kind = 'sentinel', replicas = 1, down_after = '1s' }\n" +
			"workload.w = { kind = 'keys', keys = 'k:%d', count = 100, rate = '20/s' }\n" +
			"event.e = { at = '2s', do = 'crash-host', node = 'primary 0' }\n"
	)
	for name, test := range map[string]struct {
		file       string
		untried    string // part of a name that no option may have
		lastResort string // an option that works, but is not recommended
		says       []string
		isSlow     bool
	}{
		"I/O threads": {file: elastiCache + overload, untried: "io-threads", says: []string{
			"Not possible on ElastiCache: use four I/O threads.", "On ElastiCache, this uses online resharding",
		}},
		"strategy of the file": {
			file:    elastiCache + overload + "[strategy.today]\n[strategy.threads]\nnode.io_threads = 4",
			untried: "threads", says: []string{"change node.io_threads, as the strategy threads does"},
		},
		"hot tenant": {file: elastiCache + tenant, lastResort: "own-shard", says: []string{
			"needs downtime on ElastiCache",
		}},
		"hot tenant on Memorystore": {file: "node.type = 'highmem-medium'\n" + tenant, untried: "own-shard",
			isSlow: true},
		"more shards for placed slots": {file: elastiCache + overload + "cluster.balance = 'memory'", says: []string{
			"divide the slots evenly",
		}},
		"slow failover": {
			file: elastiCache + light + killed + "duration = '15s'\nslo = ['recovery_time < 5s']\n" +
				"cluster = { replicas = 1, node_timeout = '5s' }",
			untried: "node-timeout", isSlow: true,
			says: []string{"ElastiCache does not let you change this.", "Switch to valkey-9.1"},
		},
		"silent endpoint": {
			file:    elastiCache + lostHost + "client = { library = 'lettuce', processes = 1, timeout = '1s' }",
			untried: "subscribe", isSlow: true, says: []string{"set the TCP user timeout to", ".tcpUserTimeout("},
		},
		"silent endpoint without a library": {
			file:    elastiCache + lostHost + "client = { processes = 1, subscribe_to_sentinels = false }",
			untried: "subscribe", isSlow: true,
		},
		"full memory": {
			file: elastiCache + second + "node.maxmemory = '2MB'\nworkload.w = { kind = 'keys', purpose = 'cache', " +
				"keys = 'k:%d', count = 9000, prefill = 0, value_size = '50KB', rate = '300/s', mix.set = 1 }",
			says:   []string{"in the ElastiCache parameters:\nmaxmemory-policy allkeys-lru", "reserved-memory-percent"},
			isSlow: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			if test.isSlow {
				tier.Slow(t)
			}
			t.Parallel()
			s, err := scenario.Parse("managed.toml", []byte(test.file), scenario.Options{})
			if err != nil {
				t.Fatal(err)
			}
			a, err := (&advisor{ctx: t.Context(), lab: lab.New(lab.Options{}), scenario: s}).find()
			if err != nil {
				t.Fatal(err)
			}
			report := render(t, reports.Advice(a, true))
			for _, want := range test.says {
				if !strings.Contains(report, want) {
					t.Errorf("the report lacks %q:\n%s", want, report)
				}
			}
			if strings.Contains(report, "redis.conf") || a.Invalid != nil {
				t.Errorf("the report mentions redis.conf, or has the invalid options %q:\n%s", a.Invalid, report)
			}
			isUntried := func(m result.Mitigation) bool { return strings.Contains(m.Name, test.untried) }
			if test.untried != "" && slices.ContainsFunc(a.Mitigations, isUntried) {
				t.Errorf("%s is an option: %s", test.untried, summary(a))
			}
			isLastResort := func(m result.Mitigation) bool {
				return m.Name == test.lastResort && !m.Recommended &&
					a.Result.Strategy(m.Name).Caveats.Has(result.LastResort)
			}
			if test.lastResort != "" && !slices.ContainsFunc(a.Mitigations, isLastResort) {
				t.Errorf("%s is not a last resort: %s", test.lastResort, summary(a))
			}
		})
	}
}
