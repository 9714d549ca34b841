package scenario

import (
	"strings"
	"testing"
)

// tenMillionKeys lasts 10 s, in which it sends 100,000 operations.
const tenMillionKeys = `warmup = "0s"
duration = "10s"
workload.w = { kind = "keys", keys = "k:%d", count = 10_000_000, value_size = "1KB", rate = "10k/s" }
`

// simulatedKeys returns "all", "sample" or "lacking" for each workload of s, separated by spaces.
func simulatedKeys(s *Scenario) string {
	var all []string
	for _, w := range s.Strategies[0].Settings.Workloads {
		switch {
		case w.Distortion > Undistorted:
			all = append(all, "lacking")
		case w.Sample > 0:
			all = append(all, "sample")
		default:
			all = append(all, "all")
		}
	}
	return strings.Join(all, " ")
}

func TestWhichKeysAreSimulated(t *testing.T) {
	const (
		setex   = "workload.w.mix={get=0.5,setex=0.5} "
		evicts  = "node.maxmemory_policy=allkeys-lru "
		zipf    = "workload.w.popularity=zipf(0.9) "
		hitRate = `slo=["hit_rate>90%"] `
		other   = `workload.x={kind="keys",rate="1/s",keys=`
	)
	for _, test := range []struct{ name, set, want string }{
		{"plain reads", "", "sample"},
		{"a million keys", "workload.w.count=1000000", "all"},
		{"a migration", "event.e.at=1s event.e.do=rebalance", "sample"},
		{"a limit on latency", `slo=["p99<1ms"]`, "sample"},
		{"a limit on misses", hitRate, "all"},
		{"few deletes", "workload.w.mix={get=0.9,del=0.1}", "sample"},
		{"many deletes", "workload.w.mix={get=0.5,del=0.5}", "all"},
		{"many deletes at a higher load", "workload.w.mix={get=0.9,del=0.1} load=5", "all"},
		{"writes keep every key alive", setex + "workload.w.ttl=24h", "sample"},
		{"writes keep some keys alive", setex + "workload.w.ttl=10m", "all"},
		{"writes keep some keys alive at first",
			setex + `workload.w.ttl=24h workload.w.rate=100/s workload.w.steps=[{at="1s",rate="10k/s"}]`, "all"},
		{"many keys expire", setex + "workload.w.ttl=1m workload.w.prefill=1", "all"},
		{"missing keys stay missing", "workload.w.prefill=0.5", "sample"},
		{"missing keys are written", "workload.w.prefill=0 workload.w.mix={set=1}", "all"},
		{"plenty of memory", evicts + zipf + "node.maxmemory=8GB", "sample"},
		{"eviction of equal keys", evicts + "node.maxmemory=2GB", "sample"},
		{"eviction of cold keys", evicts + zipf + "node.maxmemory=2GB", "all"},
		{"eviction from one slot", evicts + zipf + `node.maxmemory=8GB workload.w.keys="{a}:%d"`, "all"},
		{"eviction on uneven slots", evicts + zipf + `node.maxmemory=8GB cluster.slots=["2-16383","0","1"]`, "all"},
		{"eviction by a growing list",
			evicts + "node.maxmemory=5GB " + other + `"x",value_size="200MB",mix={rpush=1}}`, "all all"},
		{"eviction beside permanent keys", setex + "workload.w.ttl=24h node.maxmemory=2GB " +
			"node.maxmemory_policy=volatile-lru " + other + `"x:%d",count=10000000}`, "sample sample"},
		{"eviction of too many keys", evicts + zipf + "node.maxmemory=2GB workload.w.count=60000000", "lacking"},
		{"copies of a few keys", "workload.w.copies=8 workload.w.copied_keys=10", "sample"},
		{"copies of many keys", "workload.w.copies=8 workload.w.copied_keys=200000", "all"},
		{"a limit on copy-on-write memory", `slo=["memory.cow.max<1GB"]`, "all"},
		{"a flush", `workload.w.mix={set=1} event.e={at="1s",do="flushall",node="all"}`, "all"},
		{"an empty restart", `workload.w.mix={set=1} event.e={at="1s",do="restart",node="all"}`, "all"},
		{"two sizes of values", "workload.w.value_sizes=[{bytes=100,weight=9},{bytes=2000}]", "sample"},
		{"a few huge values", "workload.w.value_sizes=[{bytes=100,weight=1000000},{bytes=100000000}]", "all"},
		{"a rate limiter", "workload.w.mix={incr=1} workload.w.limit=5/s workload.w.reject_locally=true", "all"},
		{"no eviction", "node.maxmemory=2GB", "sample"},
		{"a small local cache", "client.cache.entries=10000 client.cache.ttl=1s", "sample"},
		{"a large local cache", "client.cache.entries=100000 client.cache.ttl=1h", "all"},
		{"a large local cache that stays empty", "client.cache.entries=100000 client.cache.ttl=1s", "sample"},
		{"a write buffer", "workload.w.mix={incr=1} workload.w.flush_interval=5s client.processes=1", "all"},
		{"an origin", "origin.concurrency=10", "all"},
		{"growing lists", "workload.w.mix={lpush=1}", "all"},
		{"scrambled hot keys", "workload.w.popularity=scrambled-zipf(0.99)", "all"},
		{"too many keys", hitRate + "workload.w.count=60000000", "sample"},
		{"too many keys that come and go", "workload.w.mix={del=1} workload.w.count=60000000", "lacking"},
		{"too many scrambled keys", "workload.w.popularity=scrambled-zipf(0.99) workload.w.count=60000000", "lacking"},
		{"two large key spaces", hitRate + "workload.w.count=45000000 " + other + `"x:%d",count=40000000}`, "all all"},
		{"too much memory together",
			hitRate + "node.maxmemory=1TB workload.w.count=49000000 " + other + `"x:%d",count=40000000}`, "sample all"},
		{"shared keys", other + `"k:%d",count=10000000,ttl="1m",mix={setex=1}}`, "all all"},
		{"shared keys count once",
			hitRate + "node.maxmemory=1TB workload.w.count=49000000 " + other + `"k:%d",count=49000000}`, "all all"},
		{"other keys", other + `"x:%d",count=10000000,ttl="1m",mix={setex=1}}`, "sample all"},
	} {
		s, err := Parse("f", []byte(tenMillionKeys), Options{Set: strings.Fields(test.set)})
		if err != nil {
			t.Errorf("%s: %v", test.name, err)
		} else if got := simulatedKeys(s); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// A count and a total size follow one rule, and the notes say which keys are simulated.
func TestCountAndTotalSizeAreSampledAlike(t *testing.T) {
	const sample = "workload.w: simulating a sample of 1M of the "
	for _, test := range []struct{ count, size, slo, want, note string }{
		{"10_000_000", "11GB", "p99 < 1ms", "sample", "only the sample"},
		{"10_000_000", "11GB", "hit_rate > 90%", "all", ""},
		{"90_000_000", "99GB", "hit_rate > 90%", "sample", "only the sample"},
	} {
		for _, amount := range []string{"count = " + test.count, `total_size = "` + test.size + `"`} {
			text := strings.Replace(tenMillionKeys, "count = 10_000_000", amount, 1)
			s, err := Parse("f", []byte(text), Options{SLO: []string{test.slo}})
			if err != nil {
				t.Fatal(err)
			}
			got, notes := simulatedKeys(s), strings.Join(s.Notes(), "\n")
			isNoted := strings.HasPrefix(notes, sample)
			if got != test.want || isNoted != (test.note != "") || !strings.Contains(notes, test.note) {
				t.Errorf("%s, %s: got %q with notes %q, want %q with %q", amount, test.slo, got, notes, test.want,
					test.note)
			}
		}
	}
}

// A caller can ask for all keys, and a short run still gets its sample.
func TestVariantsChooseTheirKeys(t *testing.T) {
	s, err := Parse("f", []byte(tenMillionKeys), Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		variant Variant
		want    string
	}{
		{Variant{}, "sample"},
		{Variant{PrefersAllKeys: true}, "all"},
		{Variant{PrefersAllKeys: true, Abridgment: Abridgment{KeysAbove: 30_000}}, "sample"},
		{Variant{Abridgment: Abridgment{AllKeys: true}}, "all"},
	} {
		changed, err := s.Apply(test.variant)
		if err != nil {
			t.Fatal(err)
		}
		if got := simulatedKeys(changed); got != test.want {
			t.Errorf("%+v: got %q, want %q", test.variant, got, test.want)
		}
	}
}

// With a TTL and a memory limit, ten million keys were measured at 920 MB. That decides how many runs go in parallel.
func TestPeakMemoryOfAllKeys(t *testing.T) {
	set := []string{"node.maxmemory=8GB", "workload.w.ttl=1m", "workload.w.mix={setex=1}"}
	s, err := Parse("f", []byte(tenMillionKeys), Options{Set: set})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.EstimatePeakMemory(); got < 800e6 || got > 1100e6 {
		t.Errorf("got %d bytes, want about 920 MB", got)
	}
}

// 100,000 new keys fill a tenth of a sample, which then grows more slowly than the real data.
func TestSampleThatFillsUp(t *testing.T) {
	s, err := Parse("f", []byte(tenMillionKeys), Options{
		Set: strings.Fields("workload.w={count=500000000,prefill=0,mix={set=1}} node.maxmemory=1TB"),
		SLO: []string{"memory.max from 9s to 10s < 1GB", "memory.max < 1TB"},
	})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []bool{true, false} {
		if got := s.Strategies[0].Settings.LacksKeysFor(s.SLO[i].Quantity); got != want {
			t.Errorf("%s: LacksKeysFor = %t, want %t", s.SLO[i].Expr, got, want)
		}
	}
}
