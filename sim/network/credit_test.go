package network

import (
	"math"
	"testing"
	"time"

	"hotslot/sim"
)

// burstingHosts returns a node with a baseline of 1 MB/s that can burst to 10 MB/s on 9 MB
// of credit, which lasts for one second at full speed. Host 1 is a client without limits.
func burstingHosts(window time.Duration) Hosts {
	h := newHosts(Config{NodeBandwidth: 1e6, NodeBurst: Burst{Bandwidth: 10e6, Credit: 9e6}}, 1, 1, 1)
	h.SetWindow(0, sim.Time(window))
	return h
}

func TestBurstFallsBackToBaseline(t *testing.T) {
	for _, link := range [][2]host{{0, 1}, {1, 0}} {
		h := burstingHosts(time.Minute)
		transfer := func(start time.Duration, megabytes int) (took time.Duration) {
			for range 100 * megabytes {
				took = h.transmit(sim.Time(start), sim.Time(start), link[0], link[1], 0, 10_000).Sub(sim.Time(start))
			}
			return took
		}
		for _, step := range []struct {
			start     time.Duration
			megabytes int
			want      time.Duration
		}{
			{0, 5, 500 * time.Millisecond},
			{500 * time.Millisecond, 7, 2500 * time.Millisecond},  // 5 MB on credit, then 2 MB at the baseline
			{7500 * time.Millisecond, 6, 1500 * time.Millisecond}, // idling has earned 4.5 MB
			{time.Hour, 11, 2 * time.Second},                      // the credit is capped
		} {
			if got := transfer(step.start, step.megabytes); (got - step.want).Abs() > 10*time.Millisecond {
				t.Errorf("link %v: %d MB at %v take %v, want %v", link, step.megabytes, step.start, got, step.want)
			}
		}
		if got, ok := h.CreditRunsOutAt(0, nil); !ok || math.Abs(got-1) > 0.01 {
			t.Errorf("link %v: CreditRunsOutAt = %v, %v; want 1 s", link, got, ok)
		}
	}
}

func TestCreditIsExtrapolated(t *testing.T) {
	for load, want := range map[float64]float64{0.9: 0, 1.5: 18, 4: 3} {
		h := burstingHosts(2 * time.Second)
		for at := sim.Time(0); at < sim.Time(2*time.Second); at += sim.Time(time.Millisecond) {
			h.transmit(at, at, 0, 1, 0, int64(1000*load))
		}
		out, _ := h.BaselineLoad(h.window, 0)
		got, ok := h.CreditRunsOutAt(0, nil)
		if ok != (want > 0) || math.Abs(got-want) > 0.01 ||
			math.Abs(out-load) > 0.01 {
			t.Errorf("load %v: BaselineLoad = %v, CreditRunsOutAt = %v, %v; want %v", load, out, got, ok, want)
		}
	}
}

func TestSendableWithCredit(t *testing.T) {
	c := burstingHosts(time.Minute).nics[0]
	for deadline, want := range map[time.Duration]int64{
		100 * time.Millisecond: 1e6,
		2 * time.Second:        11e6,
		11 * time.Second:       20e6,
	} {
		if got, all := c.sendableBy(sim.Time(deadline), 0, 20e6); got != want || all != (want == 20e6) {
			t.Errorf("sendableBy(%v) = %d, %v; want %d", deadline, got, all, want)
		}
	}
}
