package gate

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// busy has every kind of name that a random stream or a reference depends on.
const busy = `
duration = "200ms"
warmup = "50ms"
slo = ["p99{workload: users} < 1s", "errors.rate after pause for 20ms < 50%"]
cluster = { primaries = 1, replicas = 1, machines = 2 }
node.costs.speed = 0.05
client.timeout = "uniform(1s, 2s)"
basis.guessed = ["workload.users.rate"]
workload.users = { kind = "keys", keys = "u:%d", count = 1000, rate = "4k/s", mix = { get = 0.8, setex = 0.2 },
	ttl = "1h", prefill = 0.7 }
workload.mail = { kind = "queue", keys = "mail", rate = "200/s", consumers = 4, processing_time = "5ms" }
workload.orders = { kind = "keys", keys = "o:%d", count = 500, rate = "50/s", mix = { set = 1 }, wait_replicas = 1 }
event.pause = { at = "uniform(80ms, 120ms)", do = "stall", node = "primary 0", block_time = "uniform(1ms, 5ms)" }
event.second = { after = "pause", delay = "30ms", do = "stall", node = "primary 0", block_time = "1ms" }
[strategy.today]
workload.orders.value_size = 300
[assertions]
today = ["p50 < 2 * today.p99"]
`

// swapLines exchanges the lines of text that start with a and b.
func swapLines(text, a, b string) string {
	line := func(start string) string {
		l, _, _ := strings.Cut(text[strings.Index(text, "\n"+start)+1:], "\n")
		return l
	}
	return strings.NewReplacer(line(a), line(b), line(b), line(a)).Replace(text)
}

func replace(text string, oldnew ...string) string {
	return strings.NewReplacer(oldnew...).Replace(text)
}

// checkEquivalent fails unless c has no warning, and every seed of both sides has exactly the same metrics.
func checkEquivalent(t *testing.T, c *result.Changes) {
	t.Helper()
	if c.Status() != result.StatusPassed || len(c.Strategies) != 1 {
		t.Fatalf("status %d, with %+v", c.Status(), c.Approvals)
	}
	if s := c.Strategies[0]; !reflect.DeepEqual(s.Before.Runs, s.After.Runs) {
		t.Errorf("the runs differ:\n%v\n%v", s.Before.Runs, s.After.Runs)
	}
}

func TestEquivalentFiles(t *testing.T) {
	original := parse(t, busy)
	saved := run(t, original)
	quick := []string{"renamed events", "renamed in other units"}
	for name, text := range map[string]string{
		"renamed workload":    replace(busy, "users", "accounts"),
		"renamed queue":       replace(busy, "workload.mail", "workload.zz"),
		"renamed with a WAIT": replace(busy, "orders", "a"),
		"swapped names":       replace(busy, "users", "orders", "orders", "users"),
		"renamed events":      replace(busy, "pause", "z-hiccup", "second", "again"),
		"renamed strategy":    replace(busy, "today", "production"),
		"reordered workloads": swapLines(busy, "workload.mail", "workload.orders"),
		"reordered events":    swapLines(busy, "event.pause", "event.second"),
		"reordered mix":       replace(busy, "get = 0.8, setex = 0.2", "setex = 0.2, get = 0.8"),
		"other units": replace(busy, `"4k/s"`, `"240k/min"`, `"1h"`, `"60m"`,
			`"200ms"`, `"0.2s"`, "= 300", `= "300B"`),
		"defaults written out": replace(busy, "machines = 2", "machines = 2, gossip = true, zones = 0",
			"count = 500", `count = 500, arrivals = "poisson"`),
		"renamed in other units": replace(busy, "users", "accounts", `"4k/s"`, `"4000/s"`,
			`"1h"`, `"3600s"`, "0.7", `"70%"`),
	} {
		t.Run(name, func(t *testing.T) {
			if !slices.Contains(quick, name) {
				tier.Slow(t)
			}
			changed := parse(t, text)
			c := judge(t, original, changed)
			checkEquivalent(t, c)
			if len(c.Settings) > 0 {
				t.Errorf("changed settings: %v", c.Settings)
			}
			both, err := Align([2]*scenario.Scenario{nil, changed}, [2]*result.Result{saved, nil})
			if err != nil {
				t.Fatal(err)
			}
			checkEquivalent(t, compareSaved(saved, run(t, both[1]), standard))
		})
	}
}

// Saved results cannot be run again, so the difference that a rename makes must count as chance.
func TestRenameBetweenSavedResults(t *testing.T) {
	const text = `
duration = "300ms"
cluster.primaries = 1
node.costs.speed = 0.05
workload.z = { kind = "keys", keys = "k:%d", count = 1000, rate = "7k/s" }
workload.m = { kind = "keys", keys = "m:%d", count = 1000, rate = "10/s" }
`
	before, renamed := run(t, parse(t, text)), replace(text, "workload.z", "workload.a")
	if c := compareSaved(before, run(t, parse(t, renamed)), standard); c.Verdict != result.Pass {
		t.Errorf("a rename fails: %+v", c.Approvals)
	}
	c := compareSaved(before, run(t, parse(t, "network.latency = '1ms'"+renamed)), standard)
	if c.Verdict != result.Fail {
		t.Error("a rename hides a slower network")
	}
}

// The keys of an idle workload are stored, but it does not shift the random streams of the others.
func TestIdleWorkload(t *testing.T) {
	tier.Slow(t)
	idle := replace(
		busy,
		"workload.mail",
		`workload.a = { kind = "keys", keys = "a:%d", rate = "0/s" }`+"\nworkload.mail",
	)
	for _, pair := range [][2]string{{busy, idle}, {idle, busy}} {
		c := judge(t, parse(t, pair[0]), parse(t, pair[1]))
		if c.Status() != result.StatusPassed {
			t.Errorf("status %d, with %+v", c.Status(), c.Approvals)
		}
		for _, metric := range []string{"p50", "p99", "throughput"} {
			if m := changeIn(c, metric); m.Before.Mean != m.After.Mean {
				t.Errorf("%s went from %v to %v", metric, m.Before.Mean, m.After.Mean)
			}
		}
	}
}

func TestRenameHidesNoChange(t *testing.T) {
	tier.Slow(t)
	original := parse(t, busy)
	renamed := replace(busy, "users", "accounts", "workload.mail", "workload.zz", "pause", "hiccup", "today", "now")
	for _, test := range []struct {
		old, new, want string
		from           source
	}{
		{"consumers = 4", "consumers = 1", "set workload.zz.consumers", simulated},
		{"wait_replicas = 1", "wait_replicas = 0", "workload.orders.wait_replicas", aligned},
		{"accounts} < 1s", "accounts} < 2s", "threshold p99{workload: accounts} < 1s", simulated},
		{"event.second", "# ", "event second", aligned},
	} {
		c := judgeWith(t, test.from, original, parse(t, replace(renamed, test.old, test.new)))
		if lineFor(c, test.want) == "" {
			t.Errorf("%s: no approval for %q in %+v", test.new, test.want, c.Approvals)
		}
	}
	// A random timeout is not the same as its mean.
	c := judgeWith(t, aligned, original, parse(t, replace(busy, "uniform(1s, 2s)", "1.5s")))
	if len(c.Settings) != 1 {
		t.Errorf("changed settings: %v", c.Settings)
	}
}

// Names and spelling must not subject a new recording to the rules for changed settings.
func TestEquivalentApplication(t *testing.T) {
	const text = `slo = ["p99{workload: app-user} < 1s"]` + application + "[workload.app-user]\nvalue_size = 50\n"
	other := replace(text, "app-", "shop-", "workload.app", "workload.shop", `"2k/s"`, `"2000/s"`, `"100ms"`, `"0.1s"`)
	checkEquivalent(t, judge(t, recorded(t, text, common+loop, 40), recorded(t, other, common+loop, 40)))
	c := judge(t, recorded(t, text, common+loop, 40), recorded(t, other, common+batch, 40))
	if c.Verdict != result.Pass || !c.Strategies[0].OnlyTraffic {
		t.Errorf("%s, with the changed settings %v", c.Verdict, c.Settings)
	}
}

// lineFor returns the line that accepts the named change, or "".
func lineFor(c *result.Changes, name string) string {
	for _, a := range c.Approvals {
		if a.Name == name {
			return a.Line
		}
	}
	return ""
}
