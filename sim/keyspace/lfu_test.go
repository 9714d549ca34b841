package keyspace

import (
	"math"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// The expected counters are exact means, computed from the increment probabilities in
// evict.c starting from a new key.
func TestLFUCounter(t *testing.T) {
	const keys = 400
	for _, x := range []struct {
		hits int
		want float64
	}{{1, 6}, {10, 6.5}, {100, 9.8}, {1000, 19.3}, {10_000, 51}} {
		l := &lfu{counter: make([]uint8, keys), minute: make([]uint16, keys), factor: 10, decay: 1,
			draws: sim.NewStream(uint64(x.hits), "lfu")}
		sum := 0.0
		for key := range wire.Key(keys) {
			l.counter[key] = lfuInit
			for hit := range x.hits {
				l.touch(0, key, uint64(key)<<32|uint64(hit))
			}
			sum += float64(l.counter[key])
		}
		if mean := sum / keys; math.Abs(mean-x.want) > 0.03*x.want+0.1 {
			t.Errorf("after %d hits, mean counter = %.2f, want %v", x.hits, mean, x.want)
		}
	}
}

// An idle counter drops by one per decay period, and the 16-bit minute clock wraps around.
func TestLFUDecay(t *testing.T) {
	l := &lfu{counter: []uint8{100}, minute: []uint16{0}, factor: 10, decay: 2}
	at := func(minutes int) sim.Time { return sim.Time(minutes) * sim.Time(time.Minute) }
	for _, x := range []struct{ minutes, want int }{{0, 100}, {1, 100}, {2, 99}, {21, 90}, {500, 0}, {65_536, 100}} {
		if got := l.decayed(at(x.minutes), 0); int(got) != x.want {
			t.Errorf("after %d minutes, counter = %d, want %d", x.minutes, got, x.want)
		}
	}
	if l.decay = 0; l.decayed(at(500), 0) != 100 {
		t.Error("counter decayed with lfu-decay-time 0")
	}
}
