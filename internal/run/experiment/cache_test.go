package experiment

import (
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestCacheRejectsDamagedEntries(t *testing.T) {
	c, p := &Cache{Dir: t.TempDir()}, new(runSpec)
	c.save("a", &sample{operations: 4960})
	if s := c.load("a", p); s == nil || s.operations != 4960 {
		t.Fatalf("load returned %v for an intact entry", s)
	}
	intact, _ := os.ReadFile(c.path("a"))
	for _, test := range []struct {
		name, key string
		data      []byte
	}{
		{"edited", "a", bytes.Replace(intact, []byte(":4960"), []byte(":9960"), 1)},
		{"truncated", "a", intact[:len(intact)/2]},
		{"renamed", "b", intact},
	} {
		if err := os.WriteFile(c.path(test.key), test.data, 0o666); err != nil {
			t.Fatal(err)
		}
		if c.load(test.key, p) != nil {
			t.Errorf("load accepted the %s entry", test.name)
		}
	}
}

// A roundedSize formats every value as the same string.
type roundedSize int

func (roundedSize) String() string { return "1 kB" }

func TestCacheKeyDistinguishesSimilarValues(t *testing.T) {
	type constant struct{ n int }
	type exponential struct{ n int }
	seen := map[string]any{}
	for _, v := range []any{roundedSize(1000), roundedSize(1001), constant{1}, exponential{1}, 0.1, 0.1 + 1e-16} {
		var encoded strings.Builder
		hashValue(&encoded, reflect.ValueOf([]any{v}))
		if other, ok := seen[encoded.String()]; ok {
			t.Errorf("%#v and %#v have the same key", v, other)
		}
		seen[encoded.String()] = v
	}
}

// localPeers implements [Peers] for experiments in one process.
type localPeers struct {
	runs      sync.Map // from a key to a channel that holds its entry, unless a peer is simulating the run
	simulated atomic.Int64
}

func (p *localPeers) Claim(key string) []byte {
	run, claimed := p.runs.LoadOrStore(key, make(chan []byte, 1))
	if !claimed {
		return nil
	}
	entry := <-run.(chan []byte)
	if entry != nil {
		run.(chan []byte) <- entry
	}
	return entry
}

func (p *localPeers) Finish(key string, entry []byte) {
	p.simulated.Add(1)
	run, _ := p.runs.Load(key)
	run.(chan []byte) <- entry
}

// Each peer gets the outcome that it would get alone. A failed run must not leave the others waiting.
func TestPeers(t *testing.T) {
	const source = `duration = "50ms"
warmup = "0s"
workload.w = { kind = "keys", keys = "k:%d", count = 10, rate = "2k/s" }
`
	const count = 3
	for _, test := range []struct {
		name, settings string
		maxEvents      uint64
		wantSimulated  int64
	}{
		{"each run is simulated once", "seeds = 2\nstrategy = { a = {}, b = { cluster.primaries = 4 } }", 0, 4},
		{"a failed run falls to each peer", "seeds = 1", 1, count},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := parse(t, source+test.settings)
			synctest.Test(t, func(t *testing.T) { // It reports a deadlock at once.
				outcome := func(cache *Cache) string {
					opts := Options{Jobs: count, Cache: cache, MaxEvents: test.maxEvents, Playback: new(Focus)}
					res, err := Run(t.Context(), s, opts)
					if err != nil {
						return err.Error()
					}
					data, err := json.Marshal(res)
					if err != nil {
						t.Error(err)
					}
					return string(data)
				}
				want := outcome(nil)
				var peers localPeers
				var group sync.WaitGroup
				for range count {
					group.Go(func() {
						if got := outcome(&Cache{Peers: &peers}); got != want {
							t.Errorf("a peer got\n%.300s\nwant\n%.300s", got, want)
						}
					})
				}
				group.Wait()
				if got := peers.simulated.Load(); got != test.wantSimulated {
					t.Errorf("the peers simulated %d runs, want %d", got, test.wantSimulated)
				}
			})
		})
	}
}
