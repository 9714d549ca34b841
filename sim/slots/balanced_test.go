package slots

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// No placement can do better than the mean load or the heaviest slot. With fewer hot slots than primaries,
// that bound can be reached.
func TestBalanced(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		primaries := 1 + random.IntN(40)
		load := make([]int64, Count)
		for slot := range load {
			load[slot] = random.Int64N(1000 + int64(slot))
		}
		for range random.IntN(primaries) {
			load[random.IntN(Count)] = random.Int64N(200e6 / int64(primaries))
		}
		loads, total := make([]int64, primaries), int64(0)
		for slot, owner := range Balanced(load, primaries) {
			loads[owner] += load[slot]
			total += load[slot]
		}
		if best := max(total/int64(primaries), slices.Max(load)); slices.Max(loads) > best*103/100 {
			t.Errorf("got loads %v, want at most %d", loads, best)
		}
	}
	if *Balanced(make([]int64, Count), 4) != *Even(4) {
		t.Error("idle slots are not divided evenly")
	}
}
