package integration

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// lastStrategy runs a scenario with one primary and one seed. Its lines are separated by semicolons, and "[a]"
// begins a workload of 10 kB values.
func lastStrategy(t *testing.T, settings string) *result.Strategy {
	t.Helper()
	const keys = "]\nkind = \"keys\"\nvalue_size = \"10kB\""
	text := strings.NewReplacer("; ", "\n", "[a]", "[workload.a"+keys, "[b]", "[workload.b"+keys).
		Replace(`seeds = 1; duration = "1s"; cluster.primaries = 1; ` + settings)
	all := run(t, parse(t, text), Options{}).Strategies
	return &all[len(all)-1]
}

// keyBytes is the memory of a key with a 10 kB value: 10,240 bytes from jemalloc, and about 100 of overhead.
const keyBytes = 10_340

func TestMemoryIsProjected(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const a, b = `[a]; keys = "k:%d"; `, `; [b]; keys = "k:%d"; `
	const setex, set = `rate = "50/s"; mix = { setex = 1 }; `, `rate = "50/s"; mix = { set = 1 }; `
	const shorter = `; [strategy.now]; [strategy.shorter]; workload.a.ttl = "10s"`
	alive := func(keys, writes float64) float64 { return keys * (1 - math.Exp(-writes/keys)) }
	for name, test := range map[string]struct {
		workloads string
		keys      float64
	}{
		"ttl":           {a + setex + `count = 2000; ttl = "20s"`, alive(2000, 1000)},
		"sequential":    {a + setex + `count = 2000; ttl = "20s"; popularity = "sequential"`, 1000},
		"accumulating":  {a + set + `count = 2000; prefill = 0.1`, 2000},
		"deletes":       {a + `count = 2000; prefill = 0.1; rate = "50/s"; mix = { set = 0.75, del = 0.25 }`, 1500},
		"never written": {a + `count = 2000; prefill = 0.5; rate = "50/s"`, 1000},
		"hot set": {a + setex + `count = 4000; ttl = "40s"; popularity = "hot-set(0.1, 0.5)"`,
			alive(400, 1000) + alive(3600, 1000)},
		"split": {a + setex + `count = 2000; ttl = "20s"` + b + setex + `count = 2000; ttl = "20s"`,
			alive(2000, 2000)},
		"shared": {a + setex + `count = 2000; ttl = "20s"` + b + set + `count = 2000`, 1000 + alive(2000, 2000)/2},
		"later step": {a + setex + `count = 2000; ttl = "20s"; steps = [{ at = "500ms", rate = "100/s" }]`,
			alive(2000, 2000)},
		"job": {`[workload.a]; kind = "burst"; keys = "k:%d"; value_size = "10kB"; count = 2000; prefill = 0; ` +
			`command = "setex"; size = 100; every = "10s"; from = "0s"; ttl = "50s"`, 500},
		"prefill":     {a + setex + `count = 2000; prefill = 1; ttl = "1s"`, 2000},
		"imported":    {a + setex + `count = 2000; basis_name = "a"; ttl = "1s"`, 2000},
		"total size":  {a + setex + `total_size = "20.68MB"; ttl = "1s"`, 2000},
		"shorter ttl": {a + setex + `count = 2000; ttl = "40s"` + shorter, alive(2000, 500)},
		"shorter ttl, stated": {a + setex + `total_size = "20.68MB"; ttl = "40s"` + shorter,
			2000 * alive(2000, 500) / alive(2000, 2000)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, warmup := range []string{"0s", "60s"} {
				s := lastStrategy(t, fmt.Sprintf(
					`warmup = %q; node.maxmemory = "100MB"; slo = ["memory.max < 1GB"]; %s`,
					warmup, test.workloads))
				if got := float64(s.SLO.Thresholds[0].Value) / keyBytes; math.Abs(got/test.keys-1) > 0.06 {
					t.Errorf("after %s, memory.max is that of %.0f keys, want %.0f", warmup, got, test.keys)
				}
			}
		})
	}
}

// The workloads swap their names, which decide their order in a run.
func TestSharedKeysDoNotDependOnNames(t *testing.T) {
	t.Parallel()
	const keys = `kind = "keys"; keys = "k:%d"; count = 1000; rate = "10/s"; `
	const writer = `mix = { set = 1 }; value_size = `
	for _, test := range []struct {
		one, other string
		bytes      float64
	}{
		{`mix = { get = 1 }`, writer + `"10kB"`, 1000 * keyBytes},
		{`mix = { get = 1 }`, writer + `"10B"`, 1000 * 100},
		{writer + `"1kB"`, writer + `"10kB"`, 1000 * keyBytes},
		{`value_size = "10kB"; prefill = 0.1`, `value_size = "10kB"; prefill = 0.5`, 500 * keyBytes},
	} {
		for _, names := range []string{"ab", "ba"} {
			s := lastStrategy(t, fmt.Sprintf(`node.maxmemory = "100MB"; [workload.%c]; %s; [workload.%c]; %s`,
				names[0], keys+test.one, names[1], keys+test.other))
			if got := s.Cost.MemoryNeeded * 100e6; math.Abs(got/test.bytes-1) > 0.3 {
				t.Errorf("%+v, named %s: the keys need %.0f bytes", test, names, got)
			}
		}
	}
}

func TestSharedKeysStartWithTheLongestTTL(t *testing.T) {
	t.Parallel()
	const keys = `keys = "k:%d"; count = 100; prefill = 1; rate = "100/s"; ` +
		`mix = { get = 0.999, setex = 0.001 }; ttl = `
	for _, ttls := range [][2]string{{`"1h"`, `"1ms"`}, {`"1ms"`, `"1h"`}} {
		s := lastStrategy(t, `slo = ["hit_rate > 99%"]; [a]; `+keys+ttls[0]+`; [b]; `+keys+ttls[1])
		if s.SLO.Thresholds[0].Value != 1 {
			t.Errorf("%v: the hit rate is %v, want 1", ttls, s.SLO.Thresholds[0].Value)
		}
	}
}

// A sample's keys are written far more often than the real ones. The hot key must not count as many.
func TestMemoryOfASample(t *testing.T) {
	t.Parallel()
	s := lastStrategy(t, `node.maxmemory = "100GB"; [a]; keys = "k:%d"; count = 1e9; ttl = "1h"; rate = "1k/s"
		mix = { setex = 1 }; popularity = "hot-key(0.5)"`)
	if got, want := s.Cost.MemoryNeeded*100e9/keyBytes, 500*3600.0; math.Abs(got/want-1) > 0.03 {
		t.Errorf("memory is needed for %.0f keys, want %.0f", got, want)
	}
}

func TestMemoryThatFillsLater(t *testing.T) {
	t.Parallel()
	// Half of the keys fit, so memory is full after ln(0.9/0.5)·2000/10 = 118 s.
	const filling = `[a]; keys = "k:%d"; count = 2000; prefill = 0.1; rate = "10/s"; `
	const set, setex = filling + `mix = { set = 1 }`, filling + `mix = { setex = 1 }; ttl = "1h"`
	const list = `[a]; keys = "log"; type = "list"; rate = "100/s"; mix = { lpush = 1 }`
	// Each list has exp(ttl/1s) elements on average.
	const expiring = `[a]; keys = "l:%d"; count = 100; type = "list"; rate = "200/s"; arrivals = "constant"
		mix = { lpush = 0.5, expire = 0.5 }; ttl = `
	const stream = `[a]; keys = "log"; type = "stream"; rate = "100/s"; mix = { xadd = 1 }; max_length = `
	for _, test := range []struct {
		policy, slo, workload string
		want                  result.Verdict
	}{
		{"noeviction", "errors.rate < 0.1%", set, result.Fail},
		{"volatile-lru", "errors.rate < 0.1%", set, result.Fail},
		{"volatile-lru", "errors.rate < 0.1%", setex, result.Pass},
		{"allkeys-lru", "errors.rate < 0.1%", set, result.Pass},
		{"volatile-lru", "memory.time_to_full > 108s, memory.needed < 1000%", set, result.Pass},
		{"volatile-lru", "memory.time_to_full > 128s, memory.needed < 1000%", set, result.Fail},
		{"allkeys-lru", "evicted_keys == 0", set, result.Inconclusive},
		{"allkeys-lru", "evicted_keys < 1000", strings.Replace(set, "0.1", "1", 1), result.Pass},
		{"allkeys-lru", "memory.utilization.max < 50%", set, result.Fail},
		{"allkeys-lru", "memory.utilization.max from 0s to 1s < 50%", set, result.Pass},
		{"volatile-lru", "errors.rate < 0.1%", list + `; arrivals = "constant"`, result.Fail},
		{"noeviction", "errors.rate < 0.1%", expiring + `"1s"`, result.Pass},
		{"noeviction", "errors.rate < 0.1%", expiring + `"5s"`, result.Fail},
		{"volatile-lru", "errors.rate < 0.1%", stream + `500; arrivals = "constant"`, result.Pass},
		{"volatile-lru", "errors.rate < 0.1%", stream + `5000; arrivals = "constant"`, result.Fail},
	} {
		text := fmt.Sprintf(`slo = ["%s"]; node = { maxmemory = "10.34MB", maxmemory_policy = %q }; %s`,
			strings.ReplaceAll(test.slo, ", ", `", "`), test.policy, test.workload)
		if got := lastStrategy(t, text).SLO.Verdict; got != test.want {
			t.Errorf("%s: got %s, want %s", text, got, test.want)
		}
	}
}

// Each list gains 20 kB per second, and so fills the memory in about 1,000 s.
func TestCollectionThatGrowsSlowly(t *testing.T) {
	t.Parallel()
	const list = `[a]; keys = "log"; type = "list"; arrivals = "constant"; `
	const bystander = `; [workload.b]; kind = "keys"; keys = "k"; rate = "5k/s"; mix = { set = 1 }`
	for name, workloads := range map[string]string{
		"few writes": list + `rate = "1/s"; mix = { rpush = 1 }; counts = { rpush = 2 }`,
		"job": `[workload.a]; kind = "burst"; keys = "log"; type = "list"; value_size = "10kB"; command = "rpush"; ` +
			`size = 20; every = "10s"; from = "1100ms"`,
		"beside other writes": `[workload.a]; kind = "keys"; keys = "log"; type = "list"; value_size = "1kB"; ` +
			`arrivals = "constant"; rate = "20/s"; mix = { rpush = 0.999, lpop = 0.001 }` + bystander,
	} {
		s := lastStrategy(t, `slo = ["memory.time_to_full > 24h"]; node.maxmemory = "20MB"; `+workloads)
		if got := float64(s.SLO.Thresholds[0].Value) / 1e6; !(math.Abs(got/1000-1) < 0.15) {
			t.Errorf("%s: memory is full after %.0f s, want about 1,000 s", name, got)
		}
	}
}

func TestLocalCacheReportsItsFinalSize(t *testing.T) {
	t.Parallel()
	for cache, want := range map[string]float64{
		`entries = 500, ttl = "1s"`:                           2 * 500,
		`entries = 500, warm = false`:                         2 * 500,
		`entries = 5000, ttl = "1s", invalidate = "tracking"`: 2 * 1000 * 40 / (40 + 20), // reads / (reads + writes)
	} {
		s := lastStrategy(t, `client = { processes = 2, cache = { `+cache+` } }; [a]; keys = "k:%d"; count = 1000
			rate = "100/s"; mix = { get = 0.8, set = 0.2 }`)
		if got := s.Cost.CachedKeys; math.Abs(got/want-1) > 0.02 || math.Abs(s.Cost.CachedBytes/got/10e3-1) > 0.02 {
			t.Errorf("%s: got %.0f entries of %.0f bytes, want %.0f of 10 kB", cache, got, s.Cost.CachedBytes, want)
		}
	}
}
