package workloads

import (
	"math"
	"slices"
	"testing"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

func TestBatchOrders(t *testing.T) {
	numbers := func(spec Spec, n uint64) []int {
		source := build(t, spec).Loads(1, 0, 0)[0].Source
		var list []int
		for _, k := range source.Keys(opAt(source, n), nil) {
			list = append(list, int(k.Key))
		}
		return list
	}
	given := with(mget, func(s *Spec) { s.Order, s.Count, s.Size = "given", 25, 10 })
	if got, want := numbers(given, 2), []int{20, 21, 22, 23, 24, 0, 1, 2, 3, 4}; !slices.Equal(got, want) {
		t.Errorf("given: %v, want %v", got, want)
	}

	shuffled := with(given, func(s *Spec) { s.Order = "shuffled" })
	a, b := numbers(shuffled, 2), numbers(shuffled, 7)
	if slices.Equal(a, numbers(given, 2)) || slices.Equal(a, b) {
		t.Errorf("shuffled batches are %v and %v, want two different random orders", a, b)
	}
	slices.Sort(a)
	if want := []int{0, 1, 2, 3, 4, 20, 21, 22, 23, 24}; !slices.Equal(a, want) {
		t.Errorf("sorted shuffled batch = %v, want %v", a, want)
	}

	// A random batch as large as the keyspace contains every key exactly once.
	random := with(mget, func(s *Spec) { s.Count, s.Size = 50, 50 })
	for n := range uint64(20) {
		got := numbers(random, n)
		slices.Sort(got)
		for i := range got {
			if got[i] != i {
				t.Fatalf("random batch = %v, want every key once", got)
			}
		}
	}
}

// All permutations of a shuffled batch are equally likely.
func TestShuffleIsFair(t *testing.T) {
	spec := with(mget, func(s *Spec) { s.Order, s.Count, s.Size = "shuffled", 3, 3 })
	source := build(t, spec).Loads(1, 0, 0)[0].Source
	const n = 60_000
	seen := make(map[[3]wire.Key]int)
	buf := make([]wire.KeyRef, 0, 3)
	for i := range uint64(n) {
		buf = source.Keys(opAt(source, i), buf[:0])
		seen[[3]wire.Key{buf[0].Key, buf[1].Key, buf[2].Key}]++
	}
	if len(seen) != 6 {
		t.Fatalf("got %d permutations, want 6", len(seen))
	}
	for p, got := range seen {
		if got < 9_600 || got > 10_400 {
			t.Errorf("permutation %v occurred %d times in %d, want about 1 in 6", p, got, n)
		}
	}
}

func TestBatchWithFields(t *testing.T) {
	spec := with(mget, func(s *Spec) {
		s.KeyPattern, s.Fields, s.Command, s.Size = "{user:%d}:%f", []string{"a", "b", "c"}, "eval", 0
	})
	source := build(t, spec).Loads(1, 0, 0)[0].Source
	for n := range uint64(100) {
		keys := source.Keys(opAt(source, n), nil)
		first := keys[0]
		if len(keys) != 3 || first.Key%3 != 0 {
			t.Fatalf("keys = %v, want the three fields of one key number", keys)
		}
		for i, k := range keys {
			if k.Key != first.Key+wire.Key(i) || k.Slot != first.Slot {
				t.Fatalf("keys = %v, want consecutive keys in one slot", keys)
			}
		}
	}
}

func TestIntSet(t *testing.T) {
	s := newIntSet(3)
	s.generation = math.MaxUint32 - 2
	for range 6 { // crosses the wraparound of the generation counter
		s.clear()
		for _, number := range []int{7, 8, 1 << 30} {
			if !s.add(number) || s.add(number) {
				t.Fatalf("generation %d: adding %d twice did not return true, then false", s.generation, number)
			}
		}
	}
}

// More popular keys appear in more batches. In particular, resolving duplicates must not
// favor the neighbors of the hottest keys.
func TestBatchesKeepPopularity(t *testing.T) {
	source := build(t, Spec{Kind: "batch", KeyPattern: "key:%d", Count: 10_000, Command: "mget", Size: 50,
		Popularity: Popularity{Kind: "zipf", Theta: 0.9}}).Loads(1, 0, 0)[0].Source
	const batches = 5000
	var in [4]int // number of batches that contain each of the four hottest keys
	for n := range uint64(batches) {
		for _, k := range source.Keys(opAt(source, n), nil) {
			if int(k.Key) < len(in) {
				in[k.Key]++
			}
		}
	}
	for number := range in[1:] {
		if in[number] <= in[number+1] {
			t.Errorf("number %d is in %d batches, number %d in %d", number, in[number], number+1, in[number+1])
		}
	}
}

// Shards and same_slot spread operations over several slots, but never split one.
func TestOperationStaysInOneSlot(t *testing.T) {
	script := with(mget, func(s *Spec) { s.Command, s.KeyPattern, s.Count, s.Size = "eval", "{q}:%d", 35, 4 })
	tagged := with(script, func(s *Spec) { s.KeyPattern, s.Tags.Count, s.SameSlot = "{q-%t}:%d", 8, new(true) })
	for name, spec := range map[string]Spec{
		"same_slot":          tagged,
		"same_slot in order": with(tagged, func(s *Spec) { s.Order, s.Count = "given", 33 }),
		"sharded pattern":    with(script, func(s *Spec) { s.Shards, s.SameSlot = 8, new(false) }),
		"sharded list": with(script, func(s *Spec) {
			s.KeyPattern = ""
			s.KeyList = []string{"{q}a", "{q}b"}
			s.Size = 2
			s.Shards, s.SameSlot = 8, new(false)
		}),
		"sharded key": {Kind: "keys", KeyList: []string{"log"}, Mix: []Share{{"rpush", 1}}, Rate: 1, Shards: 8},
	} {
		source, used := build(t, spec).Loads(1, 0, 0)[0].Source, map[slots.Slot]bool{}
		for n := range uint64(200) {
			keys, distinct := source.Keys(opAt(source, n), nil), map[wire.Key]bool{}
			for _, k := range keys {
				used[k.Slot], distinct[k.Key] = true, true
				if k.Slot != keys[0].Slot {
					t.Fatalf("%s: operation %d spans slots: %v", name, n, keys)
				}
			}
			if want := max(1, spec.Size); len(keys) != want || len(distinct) != want {
				t.Fatalf("%s: operation %d has keys %v, want %d distinct keys", name, n, keys, want)
			}
		}
		if len(used) != 8 {
			t.Errorf("%s: operations use %d slots, want 8", name, len(used))
		}
	}
}
