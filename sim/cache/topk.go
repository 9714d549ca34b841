package cache

import "hotslot/sim/wire"

// Sampler configures hot-key detection in each process.
type Sampler struct {
	Counters    int     `toml:"counters" range:"0 to 10000000" about:"number of counters that each process uses to detect its hottest keys; 0 disables the sampler"`
	SampleRatio float64 `toml:"sample_ratio" default:"1" unit:"share" range:"above 0 to 1" about:"fraction of operations that each process samples"`
}

// A TopK finds the most frequent keys in a stream with a fixed number of
// counters. It implements Space-Saving (Metwally, Agrawal and El Abbadi,
// "Efficient Computation of Frequent and Top-k Elements in Data Streams", ICDT
// 2005): a key without a counter takes over the smallest one, including its count.
//
// With k counters and n occurrences in total, a count is never too low and is at
// most n/k too high. Every key that occurs more than n/k times has a counter.
type TopK struct {
	capacity int
	index    table     // position of each key in counters, plus 1
	counters []Counter // min-heap by Count
}

// A Counter holds the estimated number of occurrences of a key. Count exceeds
// the true number by at most Error.
type Counter struct {
	Key          wire.Key
	Count, Error uint64
}

// NewTopK returns a TopK with the given number of counters, which must be positive.
func NewTopK(counters int) *TopK { return &TopK{capacity: counters} }

// Add counts one occurrence of key.
func (t *TopK) Add(key wire.Key) {
	pos := int(t.index.get(key)) - 1
	switch {
	case pos >= 0:
	case len(t.counters) < t.capacity:
		pos = len(t.counters)
		t.counters = append(t.counters, Counter{Key: key})
		t.index.set(key, uint32(pos+1))
		for ; pos > 0; pos = (pos - 1) / 2 {
			t.swap(pos, (pos-1)/2) // a new counter is the smallest
		}
	default:
		pos = 0
		least := &t.counters[0]
		t.index.remove(least.Key)
		*least = Counter{Key: key, Count: least.Count, Error: least.Count}
		t.index.set(key, 1)
	}
	t.counters[pos].Count++
	t.siftDown(pos)
}

// Counters returns the counters in no particular order. The slice is valid until the next Add.
func (t *TopK) Counters() []Counter { return t.counters }

// siftDown restores the heap order after counter i has grown.
func (t *TopK) siftDown(i int) {
	for child := 2*i + 1; child < len(t.counters); child = 2*i + 1 {
		if child+1 < len(t.counters) && t.counters[child+1].Count < t.counters[child].Count {
			child++
		}
		if t.counters[child].Count >= t.counters[i].Count {
			return
		}
		t.swap(i, child)
		i = child
	}
}

func (t *TopK) swap(i, j int) {
	t.counters[i], t.counters[j] = t.counters[j], t.counters[i]
	t.index.set(t.counters[i].Key, uint32(i+1))
	t.index.set(t.counters[j].Key, uint32(j+1))
}
