package importer

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

// measuredFigures imports the texts as separate files, and returns the values behind each
// input that the report labels as measured.
func measuredFigures(texts []string) map[string]map[string]float64 {
	e := evidence.New()
	for i, text := range texts {
		if e.ReadFrom(fmt.Sprint(i, "/output"), strings.NewReader(text)) != nil {
			return nil
		}
	}
	if e.Resolve() != nil {
		return nil
	}
	d := estimate(e, Options{})
	all := map[string]map[string]float64{
		"topology": {}, "replicas": {}, "load": {"rate": d.rate()}, "commands": {},
		"CPU costs": {"request": d.Costs.Request, "idle": d.Costs.Idle},
	}
	maps.Copy(all["CPU costs"], d.Costs.Commands)
	for name, rate := range d.OfferedRates() {
		all["commands"][name] = rate / d.rate()
	}
	counts := e.ReplicaCounts()
	for i, p := range e.Primaries() {
		all["topology"][fmt.Sprint(p.Slots)]++
		all["replicas"][fmt.Sprint(p.Slots)] = float64(counts[i])
	}
	for _, a := range d.assess() {
		if a.Basis != Measured {
			delete(all, a.Input)
		}
	}
	return all
}

var firstWord = regexp.MustCompile(`^[\w|]*`)

// damaged returns incomplete versions of text: without each line, each field and each
// section, and cut off before and within each line.
func damaged(text string) []string {
	lines := slices.Collect(strings.Lines(text))
	versions := map[string]bool{}
	for i, line := range lines {
		before, after := strings.Join(lines[:i], ""), strings.Join(lines[i+1:], "")
		field := firstWord.FindString(line)
		versions[before+after], versions[before] = true, true
		versions[strings.Join(slices.DeleteFunc(slices.Clone(lines), func(l string) bool {
			return firstWord.FindString(l) == field
		}), "")] = true
		if len(line) > 1 && line[0] != '#' { // an editor adds a line break to what is left
			versions[before+line[:len(line)/2]+"\n"], versions[before+line[:len(line)-2]] = true, true
		}
		if strings.HasPrefix(line, "# ") {
			section := regexp.MustCompile(regexp.QuoteMeta(line) + `[^#]*`)
			versions[before+after[strings.Index(after+"#", "#"):]], versions[section.ReplaceAllString(text, "")] = true,
				true
		}
	}
	return slices.Sorted(maps.Keys(versions))
}

// changedLoad returns two INFO replies between which a node runs a, after an uptime in which
// it had another load.
func changedLoad(a dumps.Activity, port int) string {
	sample := func(seconds float64) string {
		const earlier = 90_000
		mean := func(then, now float64) float64 { return (then*earlier + now*seconds) / (earlier + seconds) }
		total := dumps.Activity{CPU: mean(a.CPU/3, a.CPU), Commands: map[string]dumps.Rate{}, Extra: a.Extra}
		for name, c := range a.Commands {
			calls, usec := c[0], c[1]
			total.Commands[name] = dumps.Rate{mean(calls/float64(len(name)), calls), usec}
		}
		return total.Sample(port, earlier+seconds)
	}
	// fewer lines make the test faster
	return regexp.MustCompile(`(?m)^(os:.*|db0:.*|# Keyspace)?\n`).ReplaceAllString(sample(0)+sample(30), "")
}

// Whatever is missing from the output, a figure that is still labeled as measured is right.
func TestIncompleteOutput(t *testing.T) {
	primary := dumps.Activity{
		CPU:      0.3,
		Extra:    "# Replication\nrole:master\nconnected_slaves:1\nredis_mode:standalone\n",
		Commands: map[string]dumps.Rate{"get": {4000, 2}, "set": {1000, 4}, "keys": {1, 50_000}, "ping": {200, 1}},
	}
	replica := dumps.Activity{CPU: 0.1, Commands: map[string]dumps.Rate{"get": {3000, 3}, "set": {1000, 3}},
		Extra: "role:slave\nmaster_port:6379\nconnected_slaves:0\n"}
	other := dumps.CacheWith("role:master", "connected_slaves:0")
	scrape := func(n int) string {
		return fmt.Sprintf(`redis_instance_info{role="master",run_id="a",tcp_port="6379"} 1
redis_uptime_in_seconds %d
redis_connected_slaves 0
redis_commands_duration_seconds_total{cmd="get"} %d
redis_commands_processed_total %d
redis_commands_total{cmd="get"} %[3]d
redis_total_reads_processed %[3]d
redis_cpu_sys_main_thread_seconds_total %d
redis_cpu_user_main_thread_seconds_total %[4]d
`, 1000+30*n, 10+n, 50_000+300_000*n, 10+4*n)
	}
	const clusterInfo = "cluster_state:ok\ncluster_known_nodes:4\ncluster_size:2\n"
	stride := tier.Pick(t, 7, 1)
	for _, tt := range []struct {
		name     string
		texts    []string
		damage   int // number of texts to damage, one at a time
		measured int // number of figures that the complete texts show
	}{
		{"primary and replica", []string{changedLoad(primary, 6379), changedLoad(replica, 6380)}, 2, 5},
		{"cluster", []string{
			dumps.Member("1", "", "0-8191") + dumps.Myself(dumps.Member("2", "", "8192-16383"), "2"),
			"10.0.0.2:6379> info all\n" + changedLoad(other, 6379), "== 10.0.0.1:6379 ==\n" + scrape(0) + scrape(1)}, 3,
			5},
		{"CLUSTER NODES", []string{dumps.TwoShards, clusterInfo}, 2, 2},
		{"Sentinel", []string{
			"redis_mode:sentinel\nmaster0:name=main,status=ok,address=10.0.0.1:6379,slaves=2,sentinels=3\n",
		}, 1, 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			complete := measuredFigures(tt.texts)
			if len(complete) != tt.measured {
				t.Fatalf("the complete output shows %v, want %d figures", complete, tt.measured)
			}
			equal := func(a, b float64) bool { return math.Abs(a-b) <= 0.005*b }
			for i := range tt.damage {
				texts := slices.Clone(tt.texts)
				versions := damaged(tt.texts[i])
				for j := 0; j < len(versions); j += stride {
					texts[i] = versions[j]
					for figure, got := range measuredFigures(texts) {
						if !maps.EqualFunc(got, complete[figure], equal) {
							t.Errorf("%s is measured as %v, want %v, from\n%s", figure, got, complete[figure], texts[i])
						}
					}
				}
			}
		})
	}
}
