package doubt_test

import (
	"strings"
	"testing"

	"hotslot/internal/run/doubt"
	"hotslot/internal/scenario"
	"hotslot/reports"
)

// foresee describes the doubts that a scenario with the given settings raises before any run.
func foresee(t *testing.T, settings string) string {
	t.Helper()
	const load = "workload.w = { kind = \"counter\", key = \"k\", rate = \"1/s\" }\n"
	s, err := scenario.Parse("f.toml", []byte(load+strings.ReplaceAll(settings, "; ", "\n")), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(reports.DescribeDoubts(doubt.Foresee(s, &s.Strategies[0]).Doubts), "\n")
}

// A cold start either pays for its connections or says that it does not.
func TestFreeConnections(t *testing.T) {
	for settings, want := range map[string]string{
		`client.library = "go-redis"`:                 "",
		`client.library = "jedis"`:                    "set client.pool.connect_timeout",
		`client.library = "redis-py"`:                 "set client.pool.connect_timeout",
		`client.library = "redisson"`:                 "",
		`client.library = "lettuce"`:                  "set client.pipelined = false",
		`client.library = "redis-py@4.3"`:             "set client.connections",
		`client.connections = 4`:                      "set client.pool.connect_timeout",
		`client.library = "go-redis"; proxy.pods = 1`: "to a proxy",
		`client.library = "lettuce"; client.pipelined = false; ` +
			`client.pool = { keep_open = true, connect_timeout = "10s" }`: "",
	} {
		got := foresee(t, "client.cold_start = true; "+settings)
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got the doubt %q, want %q", settings, got, want)
		}
		if got := foresee(t, settings); got != "" {
			t.Errorf("%s: got the doubt %q without a cold start", settings, got)
		}
	}
}

// A scenario gets a doubt if it relies on library behavior that is unmeasured or known to be modeled incorrectly.
func TestLibraryTrials(t *testing.T) {
	const (
		sentinel = `cluster = { kind = "sentinel", replicas = 1 }; `
		pods     = `cluster = { replicas = 1, restart_address = "new" }; `
		event    = `[event.e]; at = "2s"; for = "1s"; `
		kill     = event + `do = "kill"; node = "primary 0"`
		crash    = event + `do = "crash-host"; node = "primary 0"`
		cut      = event + `do = "partition"; node = "primary 0"`
		stall    = `[event.e]; at = "2s"; do = "stall"; node = "primary 0"; block_time = `
	)
	for _, test := range []struct{ library, settings, want string }{
		{"go-redis", sentinel + crash, "keeps dialing"},
		{"go-redis@9.7", sentinel + crash, "keeps dialing"},
		{"go-redis", sentinel + cut + `; from = "clients"`, "keeps dialing"},
		{"go-redis", sentinel + event + `do = "freeze"; node = "primary 0"`, "keeps dialing"},
		{"go-redis", sentinel + stall + `"1m"`, "keeps dialing"},
		{"go-redis", sentinel + stall + `"1s"`, ""},
		{"go-redis", sentinel + cut, ""},
		{"go-redis", sentinel + kill, ""},
		{"go-redis", sentinel + event + `do = "crash-host"; node = "replica 0.0"`, ""},
		{"jedis", sentinel + crash, ""},
		{"go-redis", sentinel + "client.pool.keep_open = true; " + kill, "initial_size hide"},
		{"go-redis", sentinel + "client.pool.initial_size = 2; " + kill, "initial_size hide"},
		{"go-redis", pods + "client.pool.keep_open = true; " + crash, ""},
		{"jedis", pods + kill, "a new address"},
		{"jedis", pods + cut, ""},
		{"jedis", kill, ""},
	} {
		got := foresee(t, `client.library = "`+test.library+`"; `+test.settings)
		if !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s, %s: got %q, want %q", test.library, test.settings, got, test.want)
		}
	}
}
