package cli

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/tier"
)

// pageView returns the commands of an application's request.
func pageView(n int) []string {
	return []string{"incr page:views", fmt.Sprintf("set user:%d x", n), "xadd events maxlen ~ 100 * kind click"}
}

// TestJourney passes what each command writes to the next: import or record, advise, review and bench.
func TestJourney(t *testing.T) {
	tier.Slow(t)
	p := realserver.Programs(t)[0]
	server := p.Start(t)
	url := "redis://127.0.0.1:" + server.Port

	t.Run("import", func(t *testing.T) {
		t.Chdir(t.TempDir())
		ctx, stop := context.WithCancel(t.Context())
		var application sync.WaitGroup
		application.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				for _, command := range pageView(n) {
					server.Text(command)
				}
				time.Sleep(time.Millisecond)
			}
		})
		blind := wantStatus(t, exitPassed, "import "+url+" --interval 1s --out blind.toml")
		contains(t, "an import that cannot see the keys", blind.out, "--monitor")
		wantStatus(t, exitPassed, "import "+url+" --interval 1s --monitor 2s --out app.toml")
		stop()
		application.Wait()
		server.Text("flushall")
		wantStatus(t, exitPassed, "bench blind.toml "+url+" --loads 1 --seeds 1 --duration 200ms --set warmup=0s")
		fixHotCounter(t, server, "--load 1.1")
	})

	t.Run("record", func(t *testing.T) {
		t.Chdir(t.TempDir())
		var commands []string
		for n := range 100 {
			commands = append(commands, pageView(n)...)
		}
		write(t, ".", "test.txt", strings.Join(commands, "\n"), "\n")
		got := call("record", "traffic.csv", url, "--", "sh", "-c", p.CLI+" -p "+server.Port+" <test.txt")
		wantBench(t, got, exitPassed, "300 commands")
		write(t, ".", "app.toml", `
			cluster.kind = "standalone"
			client.library = "go-redis"
			[workload.app]
			kind = "application"
			file = "traffic.csv"
			requests = 100
			request_rate = "500/s"
			patterns."user:*".count = 60_000`)
		server.Text("flushall")
		fixHotCounter(t, server, "--data-growth 2")
	})
}

// fixHotCounter pastes the first advice into app.toml, reviews it with the given growth, and runs it on the server.
func fixHotCounter(t *testing.T, server *realserver.Server, growth string) {
	s, err := scenario.Read("app.toml", scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	all := s.Strategies[0].Settings.Workloads
	i := slices.IndexFunc(all, func(w scenario.Workload) bool { return strings.Contains(w.Name, "views") })
	if i < 0 {
		t.Fatalf("no workload is named after the counter:\n%s", s.Text)
	}
	// Slow commands overload a node at rates that are cheap to simulate, whatever this machine has measured.
	flags := fmt.Sprintf(" --set load=%g --set workload.%s.purpose=counter", 200/all[i].Rate, all[i].Name) +
		" --set node.costs.commands.incr=10ms --set node.costs.commands.set=1ms" +
		" --set duration=2s --set warmup=200ms --set seeds=2" +
		" --set client.processes=1 --set prices.machine=$1/h --set slo=['p99<50ms']"

	advice := wantStatus(t, exitPassed, "advise app.toml"+flags).out
	strategy := regexp.MustCompile(`(?m)^ *\[strategy\.([\w-]+).*\n(?:.+\n)+`).FindStringSubmatch(advice)
	if strategy == nil {
		t.Fatalf("there is nothing to paste:\n%s", advice)
	}
	write(t, ".", "app.toml", s.Text, "\n", strategy[0])
	flags += " --strategy " + strategy[1]
	wantStatus(t, exitPassed, "run app.toml"+flags)
	wantStatus(t, exitPassed, "review app.toml "+growth+flags)

	server.Text("config resetstat")
	got := wantStatus(
		t,
		exitPassed,
		"bench app.toml redis://127.0.0.1:"+server.Port+" --loads 1 --seeds 1 -f json"+flags,
	)
	load := benchLoads(t, got.out, false)[0]
	if sent, simulated := load.Measured[0].Offered, load.Simulated[0].Offered; min(sent, simulated) < 500 {
		t.Errorf("offered %v ops/s and simulated %v, want 200 of each of three commands", sent, simulated)
	}
	contains(t, "the server's commands", server.Text("info commandstats"),
		"cmdstat_incr", "cmdstat_set:", "cmdstat_xadd")
	if regexp.MustCompile(`LEFT OUT.*workload\.`).MatchString(got.err) {
		t.Errorf("some of the traffic was not sent:\n%s", got.err)
	}
}

func TestBenchRunsTheExamples(t *testing.T) {
	t.Parallel()
	nodes := realserver.Programs(t)[0].StartDefaultCluster(t)
	for name, c := range map[string]struct{ fix, set string }{
		"hot-counter":    {"split-counter", "catalog.count=100"},
		"hash-tag-abuse": {"tag-per-user", "profiles.count=100 checkout.count=100"},
		"batch-burst":    {"throttle", "sessions.count=100 import.count=100 import.from=0s"},
	} {
		line := "bench " + name + " redis://127.0.0.1:" + nodes[0].Port + " --loads 0.01 -n 1 -d 100ms --set warmup=0s"
		for set := range strings.FieldsSeq(c.set) {
			line += " --set workload." + set
		}
		got := wantStatus(t, exitPassed, line)
		contains(t, name, got.err, "measured baseline", "measured "+c.fix, "six-primaries: it needs a test cluster")
		if strings.Contains(got.err, "LEFT OUT") {
			t.Errorf("%s does not run as it is written:\n%s", name, got.err)
		}
	}
}
