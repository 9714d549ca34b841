package host

import (
	"testing"
	"time"

	"hotslot/sim"
)

const ms = time.Millisecond

func at(d time.Duration) sim.Time { return sim.Time(d) }

// newProcess returns a single-threaded process with the given quota per 100 ms.
func newProcess(m *Machine, quota, burst time.Duration) *Process {
	limit := Limit{CPULimit: float64(quota) / float64(100*ms), CPUPeriod: 100 * ms, CPUBurst: burst}
	return m.NewProcess(Config{Limit: limit, Threads: 1, To: at(time.Hour)})
}

// near reports whether got is within one accounting step of want.
func near(got, want time.Duration) bool { return (got - want).Abs() <= accountingStep }

func TestQuota(t *testing.T) {
	for _, test := range []struct {
		name                   string
		burst, start, work     time.Duration
		wantEnd, wantThrottled time.Duration
		wantPeriods            int
	}{
		{"within the quota", 0, 0, 20 * ms, 20 * ms, 0, 0},
		{"over the quota", 0, 0, 21 * ms, 101 * ms, 80 * ms, 1},
		{"several periods", 0, 0, 50 * ms, 210 * ms, 160 * ms, 2},
		{"across a refill", 0, 85 * ms, 35 * ms, 120 * ms, 0, 0},
		{"unused quota expires", 0, time.Second, 30 * ms, 1110 * ms, 80 * ms, 1},
		{"burst keeps unused quota", 10 * ms, time.Second, 30 * ms, 1030 * ms, 0, 0},
		{"burst is used only once", 10 * ms, time.Second, 60 * ms, 1210 * ms, 150 * ms, 2},
	} {
		p := newProcess(NewMachine(0), 20*ms, test.burst)
		end, throttled := p.Run(at(test.start), test.work)
		if end != at(test.wantEnd) || throttled != test.wantThrottled {
			t.Errorf("%s: Run = %v, %v; want %v, %v",
				test.name, end.Sub(0), throttled, test.wantEnd, test.wantThrottled)
		}
		u := p.Usage
		if u.CPU != test.work || u.Throttled != test.wantThrottled || u.ThrottledPeriods != test.wantPeriods {
			t.Errorf("%s: Usage = %+v", test.name, u)
		}
	}
}

func TestPeriodOffset(t *testing.T) {
	p := NewMachine(0).NewProcess(Config{Limit: Limit{CPULimit: 0.1, CPUPeriod: 100 * ms}, Offset: 30 * ms})
	if end, _ := p.Run(0, 25*ms); end != at(135*ms) {
		t.Errorf("the work ends at %v, want 135ms", end.Sub(0))
	}
}

func TestBackgroundThreadsShareQuota(t *testing.T) {
	p := newProcess(NewMachine(0), 20*ms, 0)
	p.Submit(0, Child, 50*ms)
	if got := p.ThrottledUntil(at(30 * ms)); got != at(100*ms) {
		t.Errorf("the main thread may run at %v, want 100ms", got.Sub(0))
	}
	// Both threads run for 10 ms of the second period.
	if end, _ := p.Run(at(100*ms), 12*ms); end != at(202*ms) {
		t.Errorf("the main thread finishes at %v, want 202ms", end.Sub(0))
	}
	if got := p.Backlog(at(299*ms), Child); got != 2*ms {
		t.Errorf("the child has %v left, want 2ms", got)
	}

	p = newProcess(NewMachine(0), 200*ms, 0)
	p.Spin(0, 4)
	if p.Advance(at(time.Second)); p.Usage.CPU != 2*time.Second || p.Usage.Throttled != 500*ms {
		t.Errorf("four spinning threads with a limit of 2: Usage = %+v", p.Usage)
	}
}

func TestBackgroundThreadsShareCores(t *testing.T) {
	for _, test := range []struct {
		cores            int
		neighbor         bool // the child belongs to another process
		wantEnd, wantRan time.Duration
	}{{2, false, 10 * ms, 100 * ms}, {1, false, 20 * ms, 90 * ms}, {1, true, 20 * ms, 90 * ms}} {
		m := NewMachine(test.cores)
		p := newProcess(m, 0, 0)
		parent := p
		if test.neighbor {
			parent = newProcess(m, 0, 0)
		}
		parent.Submit(0, Child, time.Second)
		end, _ := p.Run(0, 10*ms)
		ran := time.Second - parent.Backlog(at(100*ms), Child)
		total := m.CPUTime(sim.Window{To: at(time.Hour)})
		if end != at(test.wantEnd) || !near(ran, test.wantRan) || !near(total, 10*ms+test.wantRan) {
			t.Errorf("%+v: the thread finishes at %v, the child ran for %v, and the total is %v",
				test, end.Sub(0), ran, total)
		}
	}
}

func TestForegroundThreadsQueueForCores(t *testing.T) {
	p := NewMachine(2).NewProcess(Config{Threads: 3, To: at(time.Hour)})
	p.HoldCore(0, at(ms))
	p.HoldCore(at(ms), at(5*ms)) // The same thread continues, so the other core stays free.
	if got := p.WaitForCore(0); got != 0 {
		t.Errorf("the second thread gets a core at %v, want 0", got.Sub(0))
	}
	p.HoldCore(0, at(3*ms))
	p.WaitForCore(at(ms))
	if got := p.WaitForCore(at(2 * ms)); got != at(3*ms) || p.Usage.RunQueueWait != 2*ms {
		t.Errorf("the third thread gets a core at %v after waiting %v, want 3ms and 2ms",
			got.Sub(0), p.Usage.RunQueueWait)
	}
}

func TestSpinWait(t *testing.T) {
	for cores, want := range []time.Duration{0, 4 * spinSlice, 2 * spinSlice, 4 * spinSlice / 3, 0, 0} {
		p := newProcess(NewMachine(cores), 0, 0)
		if p.Spin(0, 3); p.SpinWait(0) != want {
			t.Errorf("four threads on %d cores wait %v, want %v", cores, p.SpinWait(0), want)
		}
	}
}

// A long command is charged in advance, which must not throttle the next process.
func TestExit(t *testing.T) {
	m := NewMachine(1)
	p := newProcess(m, 20*ms, 0)
	p.Submit(0, LazyFree, time.Hour)
	p.Run(0, time.Second)
	p.Exit(at(150 * ms))
	if end, _ := p.Run(at(150*ms), 25*ms); end != at(205*ms) || m.background != 0 {
		t.Errorf("the work ends at %v with %d background threads, want 205ms and 0", end.Sub(0), m.background)
	}
}

// Each of these would take hours if it were simulated in steps of a millisecond or a nanosecond.
func TestSimulationTimeIsBounded(t *testing.T) {
	config := Config{Limit: Limit{CPULimit: 0.5, CPUPeriod: 100 * ms}, Threads: 1, To: at(time.Second)}
	const work = 100_000 * time.Hour
	if end, _ := NewMachine(0).NewProcess(config).Run(0, work); (end.Sub(0) - 2*work).Abs() > 100*ms {
		t.Errorf("with half a core, the work ends at %v, want %v", end, 2*work)
	}
	v := Variability{SlowShare: 0.5, SlowFactor: 2, SlowTime: ms}
	if core := NewCore(v, sim.NewStream(1, "core"), config.To); core.Stretch(0, work) < work {
		t.Error("slow periods have shortened the work")
	}

	// The last nanosecond of a quota cannot be shared among three threads on two cores.
	config.To = at(100 * time.Second)
	p := NewMachine(2).NewProcess(config)
	p.Spin(0, 3)
	p.Advance(config.To)
	if got := p.Usage.CPU; (got - 50*time.Second).Abs() > 100*ms {
		t.Errorf("the threads have used %v, want their quota of 50s", got)
	}
}
