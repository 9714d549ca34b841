package cache

import "hotslot/sim/wire"

// A Sampler configures how each process finds its hottest keys.
type Sampler struct {
	Counters int     `toml:"counters" range:"0 to 10000000" about:"counters with which each process finds its hottest keys; 0: it does not count"`
	Share    float64 `toml:"share" default:"1" unit:"share" range:"above 0 to 1" about:"share of its operations that a process counts"`
}

// A Top finds the keys that are counted most with a bounded number of counters, by the algorithm Space-Saving: a key
// that has none takes over the smallest, and its count (Metwally, Agrawal and El Abbadi, "Efficient Computation of
// Frequent and Top-k Elements in Data Streams", ICDT 2005). No count is too low, nor too high by more than all keys
// together over the number of counters; so a key with a larger share than one in so many is there for certain.
type Top struct {
	bound    int
	places   table     // 1 more than a key's place in counters
	counters []Counter // a heap, the smallest at the top
}

// A Counter says how often a key was counted, and by how much that is too high at most.
type Counter struct {
	Key          wire.Key
	Count, Error uint64
}

// NewTop returns one with so many counters, 1 at least.
func NewTop(counters int) *Top { return &Top{bound: counters} }

// Add counts a key.
func (t *Top) Add(key wire.Key) {
	place := int(t.places.get(key)) - 1
	switch {
	case place >= 0:
	case len(t.counters) < t.bound:
		place = len(t.counters)
		t.counters = append(t.counters, Counter{Key: key})
		t.places.set(key, uint32(place+1))
		for ; place > 0; place = (place - 1) / 2 {
			t.swap(place, (place-1)/2) // nobody has less than a new one
		}
	default:
		place = 0
		least := &t.counters[0]
		t.places.remove(least.Key)
		*least = Counter{Key: key, Count: least.Count, Error: least.Count}
		t.places.set(key, 1)
	}
	t.counters[place].Count++
	t.sink(place)
}

// Counters returns all counters in no order. They are good until the next key is counted.
func (t *Top) Counters() []Counter { return t.counters }

// sink moves a counter that has grown down the heap.
func (t *Top) sink(i int) {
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

func (t *Top) swap(i, j int) {
	t.counters[i], t.counters[j] = t.counters[j], t.counters[i]
	t.places.set(t.counters[i].Key, uint32(i+1))
	t.places.set(t.counters[j].Key, uint32(j+1))
}
