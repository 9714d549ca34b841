package keyspace

import (
	"maps"
	"math"
	"slices"
	"testing"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The expected values were measured on redis-server 7.0.15, which saved a snapshot while
// redis-benchmark set random keys. They give rdb_last_cow_size in MB for each number of
// SETs, minus the value with no SETs.
func TestCopyOnWrite(t *testing.T) {
	for _, test := range []struct {
		keys   int
		value  uint32
		until  float64 // fraction of the snapshot written at the time of the last SET
		copied map[int]float64
	}{
		{1_000_000, 100, 0, map[int]float64{1000: 11.9, 10_000: 80.4, 30_000: 146.7, 100_000: 189.7, 300_000: 192.5}},
		{200_000, 1000, 0, map[int]float64{1000: 9.2, 10_000: 52.5, 30_000: 108.6, 100_000: 193.4, 300_000: 220.3}},
		// These cases use the combined PSS of both processes, because the child releases
		// pages as it saves them.
		{5000, 10_000, 0, map[int]float64{50: 0.9, 500: 6.1, 5000: 34.4}},
		{5000, 10_000, 0.79, map[int]float64{500: 3.1}},
		{5000, 10_000, 0.64, map[int]float64{5000: 20.3}},
		{5000, 10_000, 0.67, map[int]float64{20_000: 39}},
	} {
		k := &Keys{Dataset: Dataset{Count: test.keys, Values: slices.Repeat([]uint32{test.value}, test.keys)},
			Overhead: Overhead{Key: 72}}
		db := New(k, 0, 0)
		c, draws := db.Fork(slots.SingleOwner(0), 0), sim.NewStream(1, "keys")
		last := slices.Max(slices.Collect(maps.Keys(test.copied)))
		for i := 1; i <= last; i++ {
			c.Write(wire.Key(sim.Below(draws.At(uint64(i)), test.keys)), test.value,
				test.until*float64(i)/float64(last))
			want, measured := test.copied[i]
			if got := float64(c.PeakBytes()) / 1e6; measured && math.Abs(got/want-1) > 0.2 {
				t.Errorf("%d keys of %d bytes: %d SETs copied %.1f MB, want %.1f", test.keys, test.value, i, got, want)
			}
		}
	}
}

// Redis 7.0 with 3.6 million keys of 1 KB copied 2.2 GB during 700,000 random SETs. The test is a tenth of that size.
func TestCopyOnWriteOfSample(t *testing.T) {
	const keys, writes, want = 100_000, 70_000, 220e6
	k := &Keys{Dataset: Dataset{Count: keys, Values: slices.Repeat([]uint32{1000}, keys),
		Samples: []Sample{{End: keys, Weight: 3.6}}}, Overhead: Overhead{Key: 72}}
	db := New(k, 0, 0)
	c, draws := db.Fork(slots.SingleOwner(0), 0), sim.NewStream(1, "keys")
	for i := range uint64(writes) {
		c.Write(wire.Key(sim.Below(draws.At(i), keys)), 1000, 0)
	}
	if got := float64(c.PeakBytes()); math.Abs(got/want-1) > 0.1 {
		t.Errorf("copied %.0f MB, want %.0f", got/1e6, want/1e6)
	}
}
