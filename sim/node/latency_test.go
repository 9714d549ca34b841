package node

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Each kind of work appears under its name in Redis, and a restart turns the monitor off.
func TestLatencyEvents(t *testing.T) {
	slowDisk := func(appendfsync string) func(*setup) {
		return func(s *setup) { s.AppendOnly, s.AppendFsync = true, appendfsync }
	}
	for event, edit := range map[string]func(*setup){
		"command":                 func(s *setup) { s.costs.Commands[wire.SET].Base = time.Millisecond },
		"fork":                    func(s *setup) { s.Save, s.ForkStall = "1 1", sim.Constant(time.Millisecond) },
		"aof-fsync-always":        slowDisk("always"),
		"aof-write-pending-fsync": slowDisk("everysec"),
		"expire-cycle":            func(s *setup) { *s = s.withExpiry(500 * ms) },
		"eviction-cycle": func(s *setup) {
			s.Maxmemory, s.MaxmemoryPolicy, s.costs.Evict = 5000, "allkeys-lru", time.Millisecond
		},
	} {
		s := clustered("redis-7.0", 0)
		edit(&s)
		h := newHarness(t, s)
		n := h.nodes[0]
		n.EnableCommandStats()
		n.SetLatencyThreshold(20 * time.Microsecond)
		n.SlowDisk(0, 3*time.Second)
		for i := range 50 {
			h.send(sim.Time(i)*100*ms, 0, wire.Message{Command: wire.SET, Size: 4000}, wire.Key(i))
		}
		h.advance(5 * time.Second)
		var got []any
		for _, entry := range n.LatencyLatest() {
			got = append(got, entry.([]any)[0])
		}
		if !slices.Equal(got, []any{event}) {
			t.Errorf("got the events %v, want %s", got, event)
		}
		n.Restart(h.Sched.Now(), true)
		n.Block(h.Sched.Now(), time.Second)
		if latest := n.LatencyLatest(); len(latest) > 0 {
			t.Errorf("after a restart, LATENCY LATEST returns %v", latest)
		}
	}
}

// The history holds the latest 160 seconds with a spike, but the worst spike is never forgotten.
func TestLatencyHistoryIsLimited(t *testing.T) {
	n := newHarness(t, standalone("redis-7.0")).nodes[0]
	n.SetLatencyThreshold(time.Millisecond)
	for second := range 200 {
		n.proc.sampleLatency(latencyFork, sim.Time(second)*1000*ms, time.Duration(200-second)*time.Millisecond)
	}
	history, latest := n.LatencyHistory("fork"), n.LatencyLatest()[0].([]any)
	if len(history) != 160 || history[0].([]any)[1] != int64(160) || latest[2] != int64(1) || latest[3] != int64(200) {
		t.Errorf("LATENCY LATEST returns %v, and LATENCY HISTORY %v", latest, history)
	}
}
