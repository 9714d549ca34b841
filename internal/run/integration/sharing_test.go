package integration

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A sharingCase has workloads with common keys, and the value of one quantity as worked out by hand.
type sharingCase struct {
	settings  string   // separated by semicolons
	workloads []string // named w0, w1 and so on; by default of the kind "keys", and on the pattern "k:%d"
	quantity  string
	want      float64
}

// check runs c with the given value for COUNT. It returns the verdict of the SLO, and the estimated bytes of data.
func (c sharingCase) check(t *testing.T, count int) (result.Verdict, float64) {
	t.Helper()
	text := `seeds = 1; duration = "2s"; cluster.primaries = 1; ` + c.settings
	for i, w := range c.workloads {
		if !strings.Contains(w, "kind =") {
			w += `, kind = "keys"`
		}
		if !strings.Contains(w, "keys =") && !strings.Contains(w, "key =") {
			w += `, keys = "k:%d"`
		}
		text += fmt.Sprintf("; workload.w%d = { %s }", i, w)
	}
	text += fmt.Sprintf(`; assertions."*" = ["%s > 0"]`, c.quantity)
	r := run(t, parse(t, strings.NewReplacer("; ", "\n", "COUNT", fmt.Sprint(count)).Replace(text)), Options{})
	if got := float64(r.Assertions[0].Value); !(math.Abs(got-c.want) <= 0.1*c.want) {
		t.Errorf("count %d: %s is %.4g, want %.4g", count, c.quantity, got, c.want)
	}
	return r.Strategies[0].SLO.Verdict, r.Strategies[0].Data.Needed()
}

// checkCounts runs c with the given count, and with one more and one less, none of which may matter.
func (c sharingCase) checkCounts(t *testing.T, count int) {
	wantVerdict, wantBytes := c.check(t, count)
	for _, other := range []int{count - 1, count + 1} {
		if verdict, bytes := c.check(t, other); verdict != wantVerdict || math.Abs(bytes-wantBytes) > 0.02*wantBytes {
			t.Errorf("count %d: %v with %.4g B, want %v with %.4g B", other, verdict, bytes, wantVerdict, wantBytes)
		}
	}
}

func TestOneMoreKeyChangesNothing(t *testing.T) {
	t.Parallel()
	const (
		reader   = `count = COUNT, rate = "2k/s"`
		writer   = `count = 1000, rate = "1k/s", mix = { set = 1 }, value_size = "10kB"`
		sessions = `count = 1000, rate = "2k/s", mix = { setex = 1 }, ttl = "500ms"` // 1 - exp(-1) of them exist
		purge    = `kind = "burst", count = 1000, size = 500, command = "del", every = "1h"`
		sized    = reader + `, value_size = "10kB"`
		limited  = `node.maxmemory = "100MB"`
	)
	for name, c := range map[string]sharingCase{
		"ttl":    {"", []string{reader, sessions}, "hit_rate", 0.63},
		"copies": {"", []string{reader, sessions + ", copies = 3"}, "hit_rate", 0.63},
		"batch":  {"", []string{reader + `, kind = "batch", size = 3`, sessions}, "hit_rate", 0.63},
		"memory": {limited, []string{sized, writer}, "memory.needed", 1000 * keyBytes / 100e6},
		"shards": {limited, []string{sized, writer + ", shards = 4"}, "memory.needed", 4000 * keyBytes / 100e6},
		"purge":  {"", []string{reader, purge}, "hit_rate", 0.5},
		// Each deleted key is loaded once.
		"origin": {`origin = { query_time = "1ms", concurrency = 50 }`, []string{reader, purge}, "origin.rate", 245},
		// A read hits if the previous command on its key was a read too.
		"local cache": {`client = { processes = 1, cache = { entries = 2000, invalidate = "tracking" } }`,
			[]string{reader, writer}, "cache.hit_rate", 2.0 / 3},
		// 1 - exp(-t) of the lists exist after t seconds.
		"lists": {`warmup = "0s"`, []string{reader + `, type = "list", mix = { lindex = 1 }`,
			`count = 1000, rate = "1k/s", type = "list", mix = { rpush = 1 }`}, "hit_rate", 0.57},
		"channels": {"", []string{reader + `, mix = { publish = 1 }`,
			`count = 1000, rate = "100/s", mix = { publish = 1 }, subscribers = 2`}, "pubsub.delivered", 4200},
		"queues": {"", []string{reader + `, mix = { lpush = 1 }`,
			`count = 1000, workers = 1000, mix = { brpop = 1 }`}, "queue.throughput", 2000},
	} {
		t.Run(name, func(t *testing.T) { c.checkCounts(t, 1000) })
	}
}

func TestPartsOfAKeySpace(t *testing.T) {
	t.Parallel()
	const (
		sessions = `count = 1000, rate = "2k/s", mix = { setex = 1 }, ttl = "500ms"`
		purge    = `kind = "burst", command = "del", every = "24h", `
	)
	for name, c := range map[string]sharingCase{
		"more readers' keys": {"", []string{sessions, `count = 2000, rate = "2k/s"`}, "hit_rate", (0.63 + 1) / 2},
		"purge of a subset": {"", []string{`count = 1000, rate = "2k/s"`, purge + `count = 300, size = 300`},
			"hit_rate", 0.7},
		"purge of a named key": {"", []string{`count = 1000, rate = "2k/s", popularity = "hot-key(0.6)"`,
			purge + `keys = ["k:7", "k:0"], size = 2`}, "hit_rate", 0.4},
		// The writes of one TTL reach 1 - exp(-0.36) of the keys, of which the job deletes a tenth.
		"purge of keys with a ttl": {"", []string{`count = 10_000, rate = "2k/s"`, purge + `count = 9000, size = 1000`,
			`count = 10_000, rate = "1/s", mix = { setex = 1 }, ttl = "1h"`}, "hit_rate", 0.3 * 0.9},
		"two lists": {"", []string{`keys = ["a", "b", "c", "d"], rate = "2k/s"`, purge + `keys = ["e", "c"], size = 2`},
			"hit_rate", 0.75},
		"one field": {"", []string{`keys = "k:%d:%f", fields = ["a", "b"], count = 100, rate = "2k/s"`,
			purge + `keys = "k:%d:b", count = 100, size = 100`}, "hit_rate", 0.5},
		"counter": {`client = { processes = 1, cache = { entries = 10, ttl = "1s" } }`,
			[]string{`count = 4, rate = "2k/s"`, `kind = "counter", key = "k:2", rate = "1k/s", processes = 1`},
			"stale.rate", 0.25},
		"one channel": {"", []string{`count = 4, rate = "100/s", mix = { publish = 1 }, subscribers = 2`,
			`keys = ["k:2", "other"], rate = "2k/s", mix = { publish = 1 }`}, "pubsub.delivered", 2200},
		// Each of the four slow consumers takes 100 jobs per second, and the others empty two of the queues.
		"consumers of some queues": {"", []string{
			`keys = ["k:3"], workers = 1, mix = { brpop = 1 }`, `keys = ["k:1"], workers = 1, mix = { brpop = 1 }`,
			`kind = "queue", count = 4, rate = "2k/s", consumers = 4, processing_time = "10ms"`,
		}, "queue.throughput", 2*100 + 2*500},
	} {
		t.Run(name, func(t *testing.T) { c.check(t, 0) })
	}
}

func TestSamplesShareTheirMemory(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const (
		limit  = 1e12
		node   = `node.maxmemory = "1000GB"`
		writer = `rate = "2k/s", mix = { set = 1 }, value_size = "10kB", count = 60_000_000`
	)
	sharingCase{node, []string{writer, `rate = "2k/s", count = COUNT, value_size = "10kB"`},
		"memory.needed", 60e6 * keyBytes / limit}.checkCounts(t, 60e6)
	for name, c := range map[string]struct {
		workloads []string
		keys      float64
	}{
		"subset": {[]string{writer, `rate = "2k/s", count = 90_000_000, value_size = "5kB"`},
			60e6 + 30e6/2},
		"copies of a subset": {[]string{writer, `rate = "2k/s", count = 10_000_000, copies = 3, value_size = "10kB"`},
			50e6 + 3*10e6},
		// If either stood for 60 keys, they would take another 60 GB.
		"named keys": {[]string{`rate = "2k/s", count = 60_000_000, value_size = "1kB"`,
			`keys = ["k:42", "k:31234567"], rate = "1/s", stored_size = "1GB"`}, (60e6*1120 + 2e9) / keyBytes},
		// The writes of one TTL reach 1 - exp(-0.4) of the keys.
		"ttl": {[]string{`rate = "10k/s", mix = { setex = 1 }, ttl = "1h", value_size = "10kB", count = 90_000_000`,
			`rate = "2k/s", count = 55_000_000, value_size = "10kB"`}, 90e6 * 0.33},
	} {
		t.Run(name, func(t *testing.T) {
			want := c.keys * keyBytes
			_, estimate := sharingCase{node, c.workloads, "memory.needed", want / limit}.check(t, 0)
			wantWithin(t, "estimated bytes", estimate, want, 0.05)
		})
	}
}

// SETEX keeps 1 - exp(-0.99) of the keys alive, and APPEND creates few others.
func TestAppendedKeysStillExpire(t *testing.T) {
	t.Parallel()
	all := []string{`count = COUNT, rate = "2k/s"`,
		`count = COUNT, rate = "100/s", mix = { setex = 0.99, append = 0.01 }, ttl = "100s"`}
	sharingCase{"", all, "hit_rate", 0.63}.check(t, 10_000)

	// About 2% of these keys exist, or 25 MB.
	wantAssertionsPass(t, parse(t, `seeds = 1
duration = "2s"
cluster.primaries = 1
node.maxmemory = "100MB"
assertions."*" = ["memory.needed > 15%", "memory.needed < 40%"]
[workload.w]
kind = "keys"
keys = "k:%d"
count = 100_000
rate = "100/s"
mix = { setex = 0.99, append = 0.01 }
ttl = "10s"
value_size = "10kB"`))
}

func TestNamedKeyKeepsItsLargerSize(t *testing.T) {
	t.Parallel()
	const pattern = `count = COUNT, type = "hash", elements = 100, value_size = "20B", rate = "1/s", mix = { hget = 1 }`
	for _, size := range []string{`value_size = "500kB"`, `elements = 50, value_size = "10kB"`} {
		named := `keys = "k:1", rate = "100/s", mix = { hgetall = 1 }, ` + size
		sharingCase{"", []string{pattern, named}, "bytes_per_op", 500e3}.check(t, 1000)
	}
}

func TestNamedKeyExistsAmongKeysThatExpire(t *testing.T) {
	t.Parallel()
	all := []string{`keys = "k:47", rate = "1k/s"`, `count = COUNT, rate = "10/s", mix = { setex = 1 }, ttl = "2s"`}
	sharingCase{"", all, "hit_rate", 1}.check(t, 10_000)
}

// These are the remedies that the doubt initial-keys gives.
func TestPrefillGivesTheSteadyState(t *testing.T) {
	t.Parallel()
	const reader, writer = `count = COUNT, rate = "2k/s", `, `count = 2000, rate = "100/s", `
	deleted := []string{reader + "prefill = 0.667", writer + "mix = { set = 0.667, del = 0.333 }"}
	sharingCase{"", deleted, "hit_rate", 0.667}.check(t, 2000)
	unwritten := []string{reader + "prefill = 0", writer + `mix = { setex = 1 }, ttl = "60s", prefill = 0.95`}
	sharingCase{"", unwritten, "hit_rate", 0.95 / 4}.check(t, 8000)
}
