package keyspace

import (
	"slices"
	"testing"
)

// What strings and collections take in redis-server 7.0.15: strings to the byte, once the key is taken off, collections
// within an eighth.
func TestMemoryMeasured(t *testing.T) {
	names, numbers := measured(t, "memory")
	for i, x := range numbers {
		elements, each, used := x[0], x[1], x[2]
		kind := slices.Index(Types(), names[i])
		if kind < 0 {
			if got := inCluster.Key + stringBytes(each); got != used {
				t.Errorf("a string of %d bytes takes %d, measured were %d", each, got, used)
			}
			continue
		}
		got := inCluster.collectionBytes(Type(kind), elements, elements*each)
		if off := got*100/used - 100; off < -13 || off > 13 {
			t.Errorf("a %s of %d elements of %d bytes takes %d, measured were %d", names[i], elements, each, got, used)
		}
	}
}

// inCluster is the overhead of Redis 7.0.15 in a cluster.
var inCluster = Overhead{Key: 88, TTL: 40, Tabled: [types]int64{Hash: 65, List: 3, Set: 63, ZSet: 117}}
