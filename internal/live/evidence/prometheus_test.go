package evidence

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
)

func checkExporterLoad(t *testing.T, e *Evidence) {
	t.Helper()
	keys, _ := e.DataSize()
	l := e.Nodes[0].Load
	got := fmt.Sprintf("%d node, %.0f GET, %.0f SET, %.2f CPU, %.0f keys",
		len(e.Nodes), l.Calls["get"].Calls, l.Calls["set"].Calls, l.CPU, keys)
	if want := "1 node, 10000 GET, 1000 SET, 0.20 CPU, 5000 keys"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Two concatenated scrapes are two samples, in every syntax that the format allows.
func TestPrometheusText(t *testing.T) {
	for name, edit := range map[string]*strings.Replacer{
		"plain":      strings.NewReplacer(),
		"two spaces": strings.NewReplacer(`"get"} `, `"get"}  `),
		"tabs": strings.NewReplacer(`"get"} `, "\"get\"}\t", "redis_uptime_in_seconds ",
			"redis_uptime_in_seconds\t"),
		"spaced labels":  strings.NewReplacer(`{cmd="get"}`, ` { cmd = "get" , }`),
		"escaped label":  strings.NewReplacer(`{cmd="get"}`, `{note="} \" \\ redis-cli x",cmd="get"}`),
		"quoted name":    strings.NewReplacer(`redis_commands_total{cmd="get"}`, `{"redis_commands_total",cmd="get"}`),
		"timestamps":     strings.NewReplacer("0\n", "0 1797982993000\n"),
		"no run ID":      strings.NewReplacer(`run_id="abc",`, ""),
		"unrelated line": strings.NewReplacer("redis_uptime", "100%  downloaded\nredis_uptime"),
	} {
		t.Run(name, func(t *testing.T) {
			text := edit.Replace(dumps.ExporterPage(0) + dumps.ExporterPage(1))
			e, err := ReadSources(t.Context(), []string{"-"}, strings.NewReader(text), LiveOptions{})
			if err != nil {
				t.Fatal(err)
			}
			checkExporterLoad(t, e)
		})
	}
}

func TestInvalidPrometheusTextNamesTheLine(t *testing.T) {
	for _, line := range []string{
		`redis_commands_total{cmd="get} 5`, `redis_commands_total{cmd="get"} five`, "redis_comm",
	} {
		e, err := importTexts(t, "# TYPE redis_up gauge\n"+line+"\n"+dumps.ExporterPage(0)+dumps.ExporterPage(1))
		if err != nil {
			t.Fatal(err)
		}
		dumps.WantContains(t, strings.Join(e.Notes, "\n"), "0:2: invalid Prometheus text")
		checkExporterLoad(t, e)
	}
}

// Saving the same data twice must not double the counters.
func TestRepeatedDataIsNotSummed(t *testing.T) {
	query := `{"data":{"result":[` +
		dumps.Series("redis_cpu_user_main_thread_seconds_total", "", "redis", "10.0.0.1:6379", `[1797897600,"1"]`,
			`[1797897700,"21"]`) + "," +
		dumps.Series("redis_commands_total", "get", "redis", "10.0.0.1:6379", `[1797897600,"1"]`,
			`[1797897700,"101"]`) +
		"]}}\n"
	e, err := importTexts(t, query, query)
	if err != nil {
		t.Fatal(err)
	}
	if cpu := e.Nodes[0].Load.CPU; cpu != 0.2 {
		t.Errorf("CPU is %v, want 0.2", cpu)
	}
}

// A query result that covers several clusters is an error.
func TestSeveralJobs(t *testing.T) {
	var all []string
	for i := range 4 {
		all = append(all, dumps.Series("redis_commands_total", "get", []string{"cart", "shop"}[i/2],
			fmt.Sprintf("10.0.0.%d:6379", i),
			`[1797897600,"1"]`, `[1797897900,"2"]`))
	}
	_, err := importTexts(t, "a\x00"+`{"data":{"result":[`+strings.Join(all, ",")+`]}}`)
	want := `the label job: cart, shop. Query just one, as in {job="shop"}`
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
