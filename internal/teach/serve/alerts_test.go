package serve_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/teach/serve"
	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/servetest"
	"hotslot/internal/testutil/tier"
)

// startProgram starts a program that serves HTTP, and returns its address.
func startProgram(t *testing.T, name string, args ...string) string {
	address := "127.0.0.1:" + realserver.FreePort()
	cmd := exec.Command(name, append(args, "--web.listen-address="+address)...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	return address
}

// query returns the given labels of each series that Prometheus finds, sorted and without duplicates.
func query(prometheus, expr string, labels ...string) (found []string) {
	response, err := http.Get("http://" + prometheus + "/api/v1/query?query=" + url.QueryEscape(expr))
	if err != nil {
		return nil // It is still starting.
	}
	defer response.Body.Close()
	var reply struct {
		Data struct {
			Result []struct{ Metric map[string]string }
		}
	}
	json.NewDecoder(response.Body).Decode(&reply)
	for _, series := range reply.Data.Result {
		var values []string
		for _, label := range labels {
			values = append(values, series.Metric[label])
		}
		found = append(found, strings.Join(values, " "))
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// Each shipped alert fires for its cluster and for no other, with a real exporter and Prometheus. The
// test shortens the rules' time windows.
func TestAlerts(t *testing.T) {
	tier.Slow(t)
	exporterProgram := os.Getenv("REDIS_EXPORTER")
	if exporterProgram == "" {
		t.Skip("needs $REDIS_EXPORTER and prometheus")
	}
	t.Parallel()
	// Slow nodes need few operations, so the simulation keeps up with the clock on a busy machine.
	start := func(speed float64, text string) *servetest.Cluster {
		session := &serve.Session{
			File: "alerts.toml",
			Text: "duration = '10m'\ncluster = { primaries = 3, replicas = 1 }\n" +
				"node.costs = { profile = 'round-100k', speed = 0.01 }\n" + text,
		}
		s, err := session.Load()
		if err != nil {
			t.Fatal(err)
		}
		return servetest.Start(t, session, s, speed)
	}
	hot := start(1, "workload.w = { kind = 'counter', key = 'views', rate = '950/s' }")
	healthy := start(1, "workload.w = { kind = 'counter', key = 'views', rate = '950/s', shards = 16 }")
	slow := start(1, "workload.w = { kind = 'keys', keys = ['h'], rate = '2/s', arrivals = 'constant', "+
		"mix = { eval = 1 }, script_time = '300us' }")
	lost := start(0, "event.kill = { at = '1m', do = 'kill', node = 'primary 0' }")

	rules, err := os.ReadFile("../../../docs/examples/prometheus/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	exporter, dir := startProgram(t, exporterProgram, "--redis.addr="), t.TempDir()
	config := "global: { scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 1s }\n" +
		"rule_files: [alerts.yml]\nscrape_configs:\n"
	for job, c := range map[string]*servetest.Cluster{"hot": hot, "slow": slow, "healthy": healthy, "lost": lost} {
		config += fmt.Sprintf(`  - job_name: %s
    metrics_path: /scrape
    static_configs: [{ targets: [%s] }]
    relabel_configs:
      - { source_labels: [__address__], target_label: __param_target }
      - { source_labels: [__address__], target_label: instance }
      - { target_label: __address__, replacement: "%s" }
`, job, `"`+strings.Join(c.Addresses(), `", "`)+`"`, exporter)
	}
	for name, text := range map[string]string{
		"prometheus.yml": config,
		"alerts.yml": strings.NewReplacer("[1m]", "[10s]", "for: 1m", "for: 3s", "for: 15s", "for: 3s").
			Replace(string(rules)),
	} {

		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	prometheus := startProgram(t, "prometheus", "--config.file="+dir+"/prometheus.yml",
		"--storage.tsdb.path="+dir+"/data")
	waitFor := func(what, expr string, want []string, labels ...string) {
		var got []string
		for end := time.Now().Add(2 * time.Minute); !slices.Equal(got, want); time.Sleep(500 * time.Millisecond) {
			if got = query(prometheus, expr, labels...); time.Now().After(end) {
				t.Fatalf("%s: got %q, want %q", what, got, want)
			}
		}
	}
	waitFor("the first scrape", `redis_instance_info{job="lost"}`,
		slices.Sorted(slices.Values(lost.Addresses())), "instance")
	lost.Skip(61 * time.Second)
	waitFor("alerts", `last_over_time(ALERTS{alertstate="firing"}[10m])`,
		[]string{"hot RedisHotNode", "lost RedisPrimaryLost", "slow RedisSlowCommand"}, "job", "alertname")
	paged := query(prometheus, `last_over_time(ALERTS{alertname="RedisHotNode"}[10m])`, "instance")
	if len(paged) != 1 {
		t.Errorf("RedisHotNode is active for %q, want only the hot primary and not its replica", paged)
	}

	// The guide lists the metrics that dashboards can rely on.
	guide, err := os.ReadFile("../../../docs/guides/alerts.md")
	if err != nil {
		t.Fatal(err)
	}
	simulated, missing, _ := strings.Cut(string(guide), "## Metrics that are not simulated")
	_, simulated, _ = strings.Cut(simulated, "## Simulated metrics")
	exported := query(prometheus, `last_over_time({job="healthy"}[10m])`, "__name__")
	for text, want := range map[string]bool{simulated: true, missing: false} {
		for _, word := range strings.Split(text, "`") {
			has := slices.ContainsFunc(exported, func(name string) bool {
				ok, _ := filepath.Match(word, name)
				return ok
			})
			if strings.HasPrefix(word, "redis_") && !strings.Contains(word, " ") && has != want {
				t.Errorf("%s is exported: %v, but the guide says otherwise", word, has)
			}
		}
	}
}
