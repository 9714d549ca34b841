package keyspace

import (
	"slices"
	"testing"
)

// Sizes must match measurements from redis-server 7.0.15: exactly for strings, and within
// 13% for collections.
func TestSizesMatchRedis(t *testing.T) {
	names, numbers := readMeasurements(t, "memory")
	for i, x := range numbers {
		elements, each, used := x[0], x[1], x[2]
		kind := slices.Index(Types(), names[i])
		if kind < 0 {
			if got := clusterOverhead.Key + stringBytes(each); got != used {
				t.Errorf("%d-byte string uses %d bytes, want %d", each, got, used)
			}
			continue
		}
		got := clusterOverhead.collectionBytes(Type(kind), elements, elements*each)
		if off := got*100/used - 100; off < -13 || off > 13 {
			t.Errorf("%s with %d elements of %d bytes uses %d bytes, want about %d",
				names[i], elements, each, got, used)
		}
	}
}

// clusterOverhead is the memory overhead of Redis 7.0.15 in cluster mode.
var clusterOverhead = Overhead{Key: 88, TTL: 40, Element: [numTypes]int64{Hash: 65, List: 3, Set: 63, ZSet: 117}}
