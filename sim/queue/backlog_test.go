package queue

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

func seconds(n int) sim.Time { return sim.Time(time.Duration(n) * time.Second) }

// testBacklog returns a backlog for key 5 that is measured from 10 s to 20 s.
func testBacklog(protocol string) *Backlog {
	return newBacklog(&Group{Protocol: LookupProtocol(protocol)}, wire.ConsecutiveKeys(5, 1),
		clientstats.NewSpan(seconds(10), seconds(20)))
}

func TestBacklogMeasuresOnlyItsWindow(t *testing.T) {
	b := testBacklog("list")
	b.Add(seconds(1), 5)
	b.Add(seconds(2), 5)
	b.Add(seconds(8), 5)
	b.Take(seconds(3), 0, 5)
	b.Take(seconds(4), 0, 5)
	b.Add(seconds(11), 5)
	b.Take(seconds(12), 0, 5)
	b.Finish()
	if b.Added != 1 || b.Taken != 1 || b.MaxDepth != 2 || b.Depth != 1 || b.MeanDepth() != 1.1 {
		t.Errorf("added %d, taken %d, max depth %d, depth %d, mean depth %v; want 1, 1, 2, 1, 1.1",
			b.Added, b.Taken, b.MaxDepth, b.Depth, b.MeanDepth())
	}
	if b.Waits.Count() != 2 || b.Waits.Max() != 9*time.Second {
		t.Errorf("%d waits of up to %v, want 2 of up to 9s, including the job that is left",
			b.Waits.Count(), b.Waits.Max())
	}
}

func TestFlowIncludesJobsThatStillWait(t *testing.T) {
	b := testBacklog("list")
	b.Add(seconds(1), 5)
	b.Add(seconds(2), 5)
	b.Take(seconds(3), 0, 5)
	b.Add(seconds(11), 5)
	b.Take(seconds(12), 0, 5)
	b.Finish()
	for _, c := range []struct {
		from, to            int
		added, taken, waits uint64
		longest             time.Duration
	}{
		{0, 1, 0, 0, 0, 0},
		{2, 4, 1, 1, 2, 2 * time.Second},
		{4, 8, 0, 0, 1, 6 * time.Second},
		{10, 13, 1, 1, 2, 10 * time.Second},
		{13, 20, 0, 0, 1, 9 * time.Second},
	} {
		var f Flow
		b.AddFlow(&f, seconds(c.from), seconds(c.to))
		if f.Added != c.added || f.Taken != c.taken || f.Waits.Count() != c.waits || f.Waits.Max() != c.longest {
			t.Errorf("added %d, taken %d, %d waits of up to %v; want %+v",
				f.Added, f.Taken, f.Waits.Count(), f.Waits.Max(), c)
		}
	}
}

func TestBacklogSync(t *testing.T) {
	for _, c := range []struct {
		protocol     string
		stored, want int
	}{{"list", 1, 1}, {"list", 4, 4}, {"stream", 1, 1}, {"stream", 4, 2}} {
		b := testBacklog(c.protocol)
		b.Add(seconds(11), 5)
		b.Add(seconds(12), 5)
		if b.Sync(seconds(13), 5, c.stored); b.Len(0, 5) != c.want || b.Depth != c.want {
			t.Errorf("%s with %d elements: length %d, depth %d, want %d",
				c.protocol, c.stored, b.Len(0, 5), b.Depth, c.want)
		}
		want := map[string]time.Duration{"list": 3 * time.Second, "stream": 2 * time.Second}[c.protocol]
		if b.Take(seconds(14), 0, 5); c.stored == 1 && b.Waits.Max() != want {
			t.Errorf("%s: the remaining job waited %v, want %v", c.protocol, b.Waits.Max(), want)
		}
	}
}

func TestStepOf(t *testing.T) {
	var r Registry
	g := &Group{Protocol: LookupProtocol("bullmq"), Consumers: 7, Producer: 2, Workload: 3}
	r.Add(g, clientstats.NewSpan(0, seconds(1)))
	id := wire.NewOpID(3, g.OpNumber(6, 1234, Finish))
	if consumer, _ := g.Decode(id); consumer != 6 {
		t.Errorf("consumer = %d, want 6", consumer)
	}
	for id, want := range map[wire.OpID]Step{id: Finish, wire.NewOpID(2, 0): Add} {
		if group, step := r.StepOf(id); group != g || step != want {
			t.Errorf("StepOf(%x) = %p, %d, want %p, %d", id, group, step, g, want)
		}
	}
	if group, _ := r.StepOf(wire.NewOpID(4, 0)); group != nil {
		t.Error("an unrelated workload has a group")
	}
}
