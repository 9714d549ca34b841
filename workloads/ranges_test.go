package workloads

import (
	"math"
	"math/rand/v2"
	"testing"

	"hotslot/sim/wire"
)

// overlappingSpecs returns a few random workloads on the keys k:NUMBER:FIELD, or nil if their layouts conflict.
func overlappingSpecs(r *rand.Rand) (specs []*Spec) {
	for range 2 + r.IntN(3) {
		s := &Spec{Kind: KindKeys, Count: 1 + r.IntN(40), Rate: 1, Mix: []Share{{"get", 0.5}, {"set", 0.5}}}
		switch r.IntN(3) {
		case 0:
			s.KeyPattern = "k:%d:a"
		case 1:
			s.KeyPattern, s.Fields = "k:%d:%f", someOf(r, "a", "b", "c")
		default:
			s.KeyList = someOf(r, "k:0:a", "k:2:b", "k:2:a", "k:17:a", "k:35:c", "k:02:a", "other")
			s.Count = len(s.KeyList)
		}
		specs = append(specs, s)
	}
	if r.IntN(2) == 0 {
		specs[0].Copies, specs[0].CopiedKeys = 3, r.IntN(2)*r.IntN(20)
	}
	for _, s := range specs[1:] {
		if _, err := s.Follow(specs[0]); err != nil {
			return nil
		}
	}
	return specs
}

func someOf(r *rand.Rand, all ...string) []string {
	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all[:1+r.IntN(len(all))]
}

// Each ID has one name. Without a sample, whose names are stand-ins, each name also has one ID.
func TestSameNameIsSameKey(t *testing.T) {
	for seed := range uint64(1000) {
		specs, isSampled := overlappingSpecs(rand.New(rand.NewPCG(seed, 0))), seed%2 == 1
		for _, f := range Families(specs) {
			if isSampled {
				f.Sample(9)
			}
		}
		ranges := Divide(specs)
		ids, bounds := AssignIDs(ranges, len(specs))
		names, keys := map[wire.Key]string{}, map[string]wire.Key{}
		for i, s := range specs {
			w, err := Build(*s, 3, NewCache())
			if err != nil || ids[i].Len() != w.Keys().Len() {
				t.Fatalf("seed %d: workload %d has %d IDs: %v", seed, i, ids[i].Len(), err)
			}
			for index, key := range ids[i].All {
				name := w.Keys().Name(index)
				if other, ok := names[key]; ok && other != name || ids[i].Index(key) != index {
					t.Fatalf("seed %d: key %d is both %s and %s", seed, key, name, other)
				}
				if other, ok := keys[name]; ok && other != key && !isSampled {
					t.Fatalf("seed %d: %s is both key %d and key %d", seed, name, key, other)
				}
				names[key], keys[name] = name, key
			}
			checkOperations(t, w, ids[i], names)
		}
		counted := 0
		for _, r := range ranges {
			counted += r.Usages()[0].Simulated
		}
		if int(bounds[len(ranges)]) != len(names) || counted != len(names) {
			t.Fatalf("seed %d: %d keys have the bounds %v, and count as %d", seed, len(names), bounds, counted)
		}
	}
}

// checkOperations checks that w uses the same names with the given IDs as it does alone.
func checkOperations(t *testing.T, w *Workload, ids wire.KeyMap, names map[wire.Key]string) {
	alone, shared := w.Loads(1, 0, 0)[0].Source, w.LoadsOn(1, 0, ids)[0].Source
	ops := make([]wire.Op, 10)
	shared.(bulkSource).Ops(0, ops)
	for n, op := range ops {
		var single wire.Op
		shared.Op(uint64(n), &single)
		got := shared.Keys(op, nil)
		for i, want := range alone.Keys(op, nil) {
			if name := w.Keys().Name(int(want.Key)); names[got[i].Key] != name || op != single || op.Key != got[0].Key {
				t.Fatalf("operation %+v uses %v, want %s", op, got, name)
			}
		}
	}
}

// However a pattern is sampled, each of its ranges gets the traffic of its real keys.
func TestTrafficOfSampledRanges(t *testing.T) {
	counts := []int{50_000_000, 20_000_000, 1000}
	harmonic := func(n float64) float64 { return math.Log(n) + 0.5772 }
	even := func(n float64) float64 { return n / 50e6 }
	for name, c := range map[string]struct {
		spec  Spec
		below func(number float64) float64 // share of the traffic
	}{
		"uniform":     {Spec{}, even},
		"tag weights": {Spec{TagWeights: []float64{5, 1}}, even},
		"zipf": {Spec{Popularity: Popularity{Kind: "zipf", Theta: 1}},
			func(n float64) float64 { return harmonic(n) / harmonic(50e6) }},
		"hot set": {Spec{Popularity: Popularity{Kind: "hot-set", Hot: 0.5, Share: 0.9}},
			func(n float64) float64 { return min(1, 0.9*n/25e6) }},
	} {
		var specs []*Spec
		for _, count := range counts {
			s := c.spec
			s.Kind, s.Rate, s.Mix = KindKeys, 1, []Share{{"get", 1}}
			s.KeyPattern, s.Tags.Count, s.Count = "{%t}:%d", 4, count
			specs = append(specs, &s)
		}
		Families(specs)[0].Sample(5000)
		ranges := Divide(specs)
		ids, bounds := AssignIDs(ranges, len(specs))
		w, err := Build(*specs[0], 3, NewCache())
		if err != nil {
			t.Fatal(err)
		}
		rates, ops := make([]float64, bounds[len(ranges)]), make([]wire.Op, 40_000)
		w.AddKeyRatesOn(ids[0], rates, 1, func(wire.Command) bool { return true })
		w.LoadsOn(1, 0, ids[0])[0].Source.(bulkSource).Ops(0, ops)
		var estimated float64
		for i, r := range ranges {
			var drawn, computed float64
			user := len(specs) - 1 - i
			for _, op := range ops {
				if ids[user].Has(op.Key) {
					drawn += 1 / float64(len(ops))
				}
			}
			for _, key := range ids[user].All {
				computed += rates[key]
			}
			estimated += r.Usages()[0].Share(false)
			want := c.below(float64(counts[user]))
			if max(math.Abs(drawn-want), math.Abs(computed-want), math.Abs(estimated-want)) > 0.01 {
				t.Errorf(
					"%s: the first %d keys get %.3f of the operations, %.3f by rate and %.3f by estimate, want %.3f",
					name,
					counts[user],
					drawn,
					computed,
					estimated,
					want,
				)
			}
		}
	}
}
