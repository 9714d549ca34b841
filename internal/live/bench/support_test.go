package bench

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/slots"
	"hotslot/workloads"
)

const views = `workload.views = { kind = "counter", key = "views", rate = "200/s" }` + "\n"

// planOnTwoPrimaries plans a scenario for a cluster without replicas.
func planOnTwoPrimaries(t *testing.T, text string) (*Bench, error) {
	t.Helper()
	s, err := scenario.Parse("s.toml", []byte(views+text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	b := &Bench{scenario: s, options: Options{Loads: []float64{1}}, cache: workloads.NewCache()}
	return b, b.planStrategies(shape{scenario.KindCluster, []int{0, 0}})
}

func TestStrategyThatCannotRunIsSkipped(t *testing.T) {
	for change, want := range map[string]string{
		`cluster.primaries = 6`:        "b it needs a test cluster with cluster.primaries = 6",
		`cluster.primaries = 2`:        "a the test cluster has the cluster.primaries of b",
		`node.io_threads = 2`:          "b set up servers with node.io_threads = 2, and add --strategy b",
		`client.timeout = "1s"`:        `b bench cannot apply client.timeout = "1s"`,
		`client.read_from = "replica"`: "b it needs a test cluster with replicas",

		`event.crash = { at = "1ms", do = "kill", node = "primary 0" }`: "Remove event.crash",
		`workload.jobs.count = 2`:                                            `b workload.jobs: kind "queue"`,
		`workload.w.mix = { keys = 1 }`:                                      "KEYS cannot be sent",
		`workload.w.mix = { get = 0.5, keys = 0.5 }`:                         "b workload.w.mix.keys",
		`workload.views = { shards = 4, read_rate = "1/s", split = "none" }`: "CROSSSLOT",
	} {
		b, err := planOnTwoPrimaries(t, `
			cluster.replicas = 1
			workload.jobs = { kind = "queue", keys = "q:%d", rate = "1/s" }
			workload.w = { kind = "keys", keys = "k:%d", rate = "1/s" }
			[strategy.a]
			[strategy.b]
			`+change)
		if err != nil || len(b.strategies) != 1 || !strings.Contains(fmt.Sprint(b.Plan.Skipped), want) {
			t.Errorf("%s: got %v and skipped %v, want one strategy skipped with %q", change, err, b.Plan.Skipped, want)
		}
	}
	_, err := planOnTwoPrimaries(t, `event.crash = { at = "1ms", do = "kill", node = "primary 0" }`)
	if !strings.Contains(fmt.Sprint(err), "no strategy can run") {
		t.Errorf("with a shared event, got %v", err)
	}
}

func TestSimulationLeavesOutWhatIsNotSent(t *testing.T) {
	b, err := planOnTwoPrimaries(t, `
		cluster = { kind = "sentinel", replicas = 2, quorum = 2 }
		client = { timeout = "1s", read_from = "nearest" }
		workload.jobs = { kind = "queue", keys = "q:%d", rate = "1/s" }
		workload.w = { kind = "keys", keys = "k:%d", rate = "100/s", mix = { get = 0.75, keys = 0.25 } }`)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, o := range b.Plan.LeftOut {
		names = append(names, o.Name)
	}
	const want = "cluster.quorum client.timeout client.read_from workload.jobs workload.w.mix.keys"
	if got := strings.Join(names, " "); got != want || !b.Plan.OtherNodes {
		t.Errorf("left out %s, want %s and other nodes", got, want)
	}
	s := b.strategies[0].Settings
	got := fmt.Sprint(s.Cluster.MaxNodes(), s.Client.Timeout, len(s.Workloads), s.Workloads[1].Rate, s.Workloads[1].Mix)
	if want := "2 0s 2 75 [{get 1}]"; got != want {
		t.Errorf("nodes, timeout, workloads, rate and mix are %s, want %s", got, want)
	}
}

func TestScriptKeepsWhatCanBeSent(t *testing.T) {
	b, err := planOnTwoPrimaries(t, `workload.w = { kind = "keys", keys = "k:%d", rate = "100/s", `+
		`mix = { get = 0.5, eval = 0.5 }, script = ["incr", "sunionstore"] }`)
	if err != nil {
		t.Fatal(err)
	}
	w := b.strategies[0].Settings.Workloads[1]
	if got := fmt.Sprint(b.Plan.LeftOut, w.Script, w.Rate); got != "[{workload.w.script.sunionstore }] [incr] 100" {
		t.Errorf("the omissions, the script and the rate are %s", got)
	}
}

// The only client setting is left out, and must not return when the simulation sets others.
func TestSimulationKeepsSettingsOut(t *testing.T) {
	b, err := planOnTwoPrimaries(t, `client.timeout = "1s"
		workload.w = { kind = "counter", key = "k", rate = "100/s" }`)
	if err != nil {
		t.Fatal(err)
	}
	b.cluster = &cluster{owners: slots.Even(2), shards: make([][]*node, 2)}
	var timeout time.Duration
	b.options.Lab = lab.New(lab.Options{
		Simulate: func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
			timeout = s.Strategies[0].Settings.Client.Timeout
			return experiment.Run(ctx, s, o)
		},
	})
	if _, err := b.simulate(t.Context(), b.strategies[0].variant, 1, 1); err != nil || timeout != 0 {
		t.Errorf("got a timeout of %v and the error %v", timeout, err)
	}
}
