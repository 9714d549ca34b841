package experiment

import (
	"context"
	"math"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/operator"
	"hotslot/sim/wire"
)

// SlotLoads agrees with a run's hottest slot and its key count.
func TestSlotLoadsMatchRun(t *testing.T) {
	tier.Slow(t)
	s, err := scenario.Read("../../scenarios/hot-counter.toml", scenario.Options{Strategies: []string{"baseline"},
		Set: []string{"duration=200ms", "seeds=1", "node.costs=redis-7.0.15"}})
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(context.Background(), s, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if hottest := &r.Strategies[0].Slots.Hottest[0]; hottest.Share == hottest.CPUShare {
		t.Fatal("commands cost the same in all slots, so this test could not tell them from CPU")
	}
	for by, share := range map[operator.LoadMetric]func(*result.Slot) float64{
		operator.ByCommands: func(s *result.Slot) float64 { return s.Share },
		operator.ByCPU:      func(s *result.Slot) float64 { return s.CPUShare },
	} {
		load, err := SlotLoads(context.Background(), s, 0, by)
		if err != nil {
			t.Fatal(err)
		}
		total := int64(0)
		for _, n := range load {
			total += n
		}
		hottest := &r.Strategies[0].Slots.Hottest[0]
		if got, want := float64(load[hottest.Slot])/float64(total), share(hottest); math.Abs(got-want) > 1e-9 {
			t.Errorf("%s: slot %d has %v, want %v", by, hottest.Slot, got, want)
		}
	}
	keys, err := SlotLoads(context.Background(), s, 0, operator.ByKeys)
	if err != nil {
		t.Fatal(err)
	}
	bytes, err := SlotLoads(context.Background(), s, 0, operator.ByBytes)
	if err != nil {
		t.Fatal(err)
	}
	stored := int64(0)
	for slot, n := range keys {
		if stored += n; (n > 0) != (bytes[slot] > n*wire.KeyBytes) {
			t.Fatalf("slot %d has %d keys and %d bytes", slot, n, bytes[slot])
		}
	}
	if want := r.Strategies[0].Cost.StoredKeys; float64(stored) != want {
		t.Errorf("%d keys, want %v", stored, want)
	}
}

func TestSlotLoadsInterrupted(t *testing.T) {
	s, err := scenario.Read("../../scenarios/hot-counter.toml", scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if load, err := SlotLoads(ctx, s, 0, operator.ByCPU); load != nil || err == nil {
		t.Errorf("got error %v, want an error and no loads", err)
	}
}
