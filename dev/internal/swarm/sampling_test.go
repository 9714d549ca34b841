package swarm

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

// This file runs scenarios with millions of keys twice: with all of the keys, and with a sample.

// A tolerance is the largest difference from the run with all keys: the sum of a share of its value and a constant.
type tolerance struct {
	quantity           string // a metric, or a field of INFO that is summed over the nodes
	relative, absolute float64
	// always applies the tolerance to forced samples too, and not only to those that the loader chooses.
	always bool
}

var tolerances = []tolerance{
	{quantity: "memory.utilization.max", relative: 0.01, absolute: 0.01, always: true},
	{quantity: "memory.needed", relative: 0.01, absolute: 0.01, always: true},
	{quantity: "memory.container.max", relative: 0.01, absolute: 0.02},
	{quantity: "INFO used_memory", relative: 0.02, absolute: 5e6},
	{quantity: "stored_keys", relative: 0.02, absolute: 1000},
	{quantity: "hit_rate", absolute: 0.05},
	{quantity: "cache.hit_rate", absolute: 0.02},
	{quantity: "evicted_keys", relative: 0.2, absolute: 100},
	{quantity: "INFO expired_keys", relative: 0.2, absolute: 200},
	{quantity: "errors.rate", relative: 0.05, absolute: 0.005},
	{quantity: "node.utilization.max", relative: 0.03, absolute: 0.005},
	{quantity: "timeline.last{kind: synced}", relative: 0.03, absolute: 200e3},
}

// A dataScenario is a scenario about a large data set.
type dataScenario struct {
	text    string
	seconds int // including the warm-up
}

// drawDataScenario draws from the things that depend on the number of keys.
func drawDataScenario(r *rand.Rand) dataScenario {
	var lines []string
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	sometimes := func(odds int, choices ...string) {
		if r.IntN(odds) == 0 {
			add("%s", oneOf(r, choices...))
		}
	}
	primaries, keys, value := oneOf(r, 1, 3, 3, 12), 1_500_000+r.IntN(3_000_000), oneOf(r, 20, 200, 1000)
	data := float64(keys * (value + 90))
	add("cluster = { primaries = %d, replicas = 1, version = %q, node_timeout = '2s' }",
		primaries, oneOf(r, "redis-7.0", "redis-8", "valkey-9"))
	add("client.refresh_interval = '1s'")
	if room := oneOf(r, 0, 0.7, 1.05, 1.2, 1.5, 3); room > 0 {
		limit := room * data / float64(primaries)
		add("node.maxmemory = '%.0fB'", limit)
		add("node.maxmemory_policy = %q", oneOf(r, "noeviction", "allkeys-lru", "allkeys-lfu", "volatile-lru"))
		sometimes(4, fmt.Sprintf("node.save = '60 1'\nnode.memory_limit = '%.0fB'", 1.2*limit))
		add("slo = [%q]", oneOf(r, "evicted_keys == 0", "memory.utilization.max < 80%", "p99 < 5ms"))
	}
	sometimes(5, "client.cache = { entries = 5000, ttl = '1m' }", "client.cache = { entries = 300_000, ttl = '1h' }")

	seconds, rate := 3, oneOf(r, 2000, 20_000, 60_000)
	if r.IntN(2) == 0 {
		seconds, rate = 40, oneOf(r, 200, 2000)
		add("%s", oneOf(r,
			"event.e = { at = '2s', do = 'kill', node = 'primary 0' }",
			"event.e = { at = '2s', do = 'kill', node = 'primary 0', for = '8s' }",
			"event.e = { at = '2s', do = 'restart', node = 'primary 0', keep_data = true }",
			"event.e = { at = '2s', do = 'restart', node = 'primary 0', keep_data = false }",
			"event.e = { at = '2s', do = 'flushall', node = 'primary 0', async = true }",
			"event.e = { at = '2s', do = 'add-node', node = 'added 0', to = 'primary 0' }\n"+
				"event.promote = { at = '33s', do = 'failover', node = 'added 0' }"))
	}
	add("warmup = '1s'\nduration = '%ds'", seconds-1)

	add("[workload.app]\nkind = 'keys'\nrate = '%d/s'", rate)
	add(oneOf(r, "value_size = %d", "value_size = %d", "value_sizes = [{ bytes = %d, weight = 30 }, { bytes = 3000 }]",
		"value_sizes = [{ bytes = %d, weight = 50_000 }, { bytes = '1MB' }]"), value)
	sometimes(6, "copies = 3\ncopied_keys = 200_000")
	add("%s", oneOf(r, "keys = 'k:%d'", "keys = 'k:%d'", "keys = 'k:{%t}:%d'\ntags = 500", "keys = '{k}:%d'"))
	add("%s", oneOf(r, fmt.Sprintf("count = %d", keys), fmt.Sprintf("total_size = '%.0fB'", data)))
	add("popularity = %q", oneOf(r, "uniform", "uniform", "zipf(0.99)", "zipf(0.7)", "scrambled-zipf(0.99)"))
	if r.IntN(2) == 0 {
		add("ttl = %q\nmix = { get = 0.7, setex = 0.3 }", oneOf(r, "30s", "20m", "6h", "72h"))
	} else {
		add("mix = %s", oneOf(r, "{ get = 0.8, set = 0.2 }", "{ get = 0.5, set = 0.4, del = 0.1 }", "{ get = 1 }"))
	}
	sometimes(6, "prefill = 0.5", "prefill = 0.9")
	sometimes(3,
		"[workload.scan]\nkind = 'keys'\nkeys = ['all']\nmix = { keys = 1 }\nrate = '1/s'\narrivals = 'constant'",
		fmt.Sprintf("[workload.log]\nkind = 'keys'\nkeys = 'log:%%d'\ncount = 2000\nprefill = 0\nmix = { set = 1 }\n"+
			"value_size = %.0f\nrate = '%d/s'", data/10_000, 1000/seconds))
	return dataScenario{strings.Join(lines, "\n") + "\n", seconds}
}

// load returns the scenario with the given assertions.
func (d dataScenario) load(assertions ...string) (*scenario.Scenario, error) {
	text := d.text + "[assertions]\nbaseline = [\n"
	for _, a := range assertions {
		text += strconv.Quote(a) + ",\n"
	}
	return scenario.Parse("data.toml", []byte(text+"]"), scenario.Options{})
}

// measure runs s, and returns its SLO and the value of each quantity that applies to it.
func (d dataScenario) measure(t *testing.T, s *scenario.Scenario) (result.SLO, map[string]float64) {
	t.Helper()
	s.Assertions = nil
	var metrics []string
	for _, x := range tolerances {
		for _, limit := range []string{" > 1%", " > 1s", " > 1"} {
			if with, err := d.load(x.quantity + limit); err == nil {
				s.Assertions, metrics = append(s.Assertions, with.Assertions...), append(metrics, x.quantity)
				break
			}
		}
	}
	info := cluster.Dump{At: sim.Time(d.seconds*1e9 - 1), Node: fault.Selector{Kind: fault.AtAll}, Command: "info"}
	r, err := experiment.Run(t.Context(), s, experiment.Options{Jobs: 1, Dumps: []cluster.Dump{info}})
	if err != nil {
		t.Fatalf("%v\n%s", err, d.text)
	}
	values := map[string]float64{}
	for i, a := range r.Assertions {
		values[metrics[i]] = float64(a.Value)
	}
	for _, reply := range r.Dumps {
		for _, field := range regexp.MustCompile(`(?m)^(\w+):(\d+)\r`).FindAllStringSubmatch(reply.Text, -1) {
			n, _ := strconv.ParseFloat(field[2], 64)
			values["INFO "+field[1]] += n
		}
	}
	return r.Strategies[0].SLO, values
}

func isSampled(s *scenario.Scenario) bool { return s.Strategies[0].Settings.Workload("app").Sample > 0 }

// Wherever the loader chooses a sample, it gives the results of all keys. Elsewhere, it still gives their memory.
func TestSampleAgreesWithAllKeys(t *testing.T) {
	tier.Slow(t)
	chosen := 0
	seeds := tier.Corpus(t, 4, 40)
	for seed := range uint64(seeds) {
		d := drawDataScenario(rand.New(rand.NewPCG(seed, 1)))
		written, err := d.load()
		if err != nil {
			t.Fatalf("%v\n%s", err, d.text)
		}
		if isSampled(written) {
			chosen++
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			// The documentation says that a sample gets the memory of these wrong.
			isLimit := strings.Contains(d.text, "'1MB'") ||
				strings.Contains(d.text, "scrambled-zipf") && strings.Contains(d.text, "\nttl")
			if isLimit && !isSampled(written) {
				t.Log("the loader keeps all keys, as it must")
				return
			}
			whole, err := d.load("misses > 0") // A threshold on misses needs every key.
			if err != nil {
				t.Fatal(err)
			}
			sampled, err := written.Apply(scenario.Variant{Abridgment: scenario.Abridgment{KeysAbove: 1_000_000}})
			if err != nil || isSampled(whole) || !isSampled(sampled) {
				t.Fatalf("cannot run it both ways (error: %v):\n%s", err, d.text)
			}
			wantSLO, want := d.measure(t, whole)
			gotSLO, got := d.measure(t, sampled)
			problems := differences(got, want, isSampled(written))
			if isSampled(written) {
				problems = append(problems, changedVerdicts(gotSLO, wantSLO)...)
			}
			if problems != nil {
				t.Errorf("%s\n%s", strings.Join(problems, "\n"), d.text)
			}
		})
	}
	if tier.IsFull() && (chosen < seeds/4 || chosen > seeds*3/4) {
		t.Errorf("the loader samples %d of %d scenarios, so one of its choices is hardly tested", chosen, seeds)
	}
}

// differences describes the values that are beyond their tolerances.
func differences(got, want map[string]float64, isChosen bool) (all []string) {
	for _, x := range tolerances {
		g, w := got[x.quantity], want[x.quantity]
		agrees := g == w || math.IsNaN(g) && math.IsNaN(w) || math.Abs(g-w) <= x.relative*w+x.absolute
		if !agrees && (isChosen || x.always) {
			all = append(all, fmt.Sprintf("%s is %.4g with a sample, and %.4g with all keys", x.quantity, g, w))
		}
	}
	return all
}

// changedVerdicts describes the objectives whose verdicts differ, except for those within 2% of their limits.
func changedVerdicts(got, want result.SLO) (all []string) {
	for _, w := range want.Thresholds {
		i := slices.IndexFunc(got.Thresholds, func(g result.Threshold) bool { return g.Expr == w.Expr })
		isClose := math.Abs(float64(w.Value-w.Limit)) < 0.02*float64(w.Limit)
		if !isClose && (i < 0 || got.Thresholds[i].Verdict != w.Verdict) {
			all = append(all, fmt.Sprintf("%s is not %s with a sample", w.Expr, w.Verdict))
		}
	}
	return all
}
