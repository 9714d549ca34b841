package serverstats

import (
	"math/bits"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Sample is one piece of a main thread's work, chosen as by a profiler: the more time the piece
// takes, the more likely it is to be chosen. Socket I/O is not sampled separately, but counts
// toward the commands that cause it.
type Sample struct {
	End      sim.Time
	Took     time.Duration // for a command, only the execution
	Category Category

	// The remaining fields describe a command.

	In, Out  int64 // sizes of the request and the reply in bytes
	Key      wire.Key
	Slot     slots.Slot
	Process  uint16 // the client process that sent it
	Workload uint8  // as returned by [wire.OpID.Workload]
	OneKey   bool   // Key is the command's only key
	Resent   bool   // it was a retry or followed a redirect
	Missed   bool   // its only key did not exist

	Duplicate bool // see [wire.FlagDuplicate]

	weight time.Duration // estimated cost, including socket I/O
	draw   uint64        // uniform random number that decides when the sample is dropped
}

// maxSamples limits the number of samples per node. A busy node keeps at least half as many, so a
// share that is estimated from them has a standard error of at most 1.6 percentage points.
const maxSamples = 2048

// A sampler implements threshold sampling (Duffield, Lund and Thorup, "Learn more, sample less",
// 2005). It keeps a piece of work with probability weight/threshold, and doubles the threshold
// whenever it holds too many.
type sampler struct {
	samples   []Sample
	threshold time.Duration
	draw      uint64
	current   bool // the last sample is the command that is being executed
}

// selects makes the next draw, and reports whether it selects work of the given weight. The draws
// form a Weyl sequence, which is more even than random numbers and has no period that a workload
// could share.
func (s *sampler) selects(weight time.Duration) bool {
	const goldenRatio = 0x9e3779b97f4a7c15
	s.draw += goldenRatio
	return s.keeps(weight, s.draw)
}

func (s *sampler) keeps(weight time.Duration, draw uint64) bool {
	least, _ := bits.Mul64(uint64(s.threshold), draw)
	return uint64(weight) > least
}

// add stores the work that the latest draw selected.
func (s *sampler) add(x Sample, weight time.Duration) {
	x.weight, x.draw = weight, s.draw
	s.samples = append(s.samples, x)
	for len(s.samples) > maxSamples {
		s.threshold *= 2
		s.samples = slices.DeleteFunc(s.samples, func(x Sample) bool { return !s.keeps(x.weight, x.draw) })
	}
}

// Samples returns a sample of the work in the measurement window, and for each sample the number of
// similar pieces of work that it stands for, which is at least 1.
func (u *Usage) Samples() (all []Sample, counts []float64) {
	for _, x := range u.sampler.samples {
		counts = append(counts, max(1, float64(u.sampler.threshold)/float64(x.weight)))
	}
	return u.sampler.samples, counts
}

// sampleCommand offers command m, which finished executing at the given time, to the sampler.
func (u *Usage) sampleCommand(at sim.Time, m *wire.Message) {
	weight := m.ExecTime + u.meter.RequestCost + time.Duration(m.Size*int64(m.Keys)*u.meter.ByteCost>>10)
	u.sampler.current = u.sampler.selects(weight)
	if u.sampler.current {
		u.addCommandSample(at, m, weight)
	}
}

func (u *Usage) addCommandSample(at sim.Time, m *wire.Message, weight time.Duration) {
	s := &u.sampler
	s.add(Sample{End: at, Took: m.ExecTime, Category: Executing(m.Command), In: m.RequestBytes(), Out: m.ReplyBytes(),
		Key: m.Key, Slot: m.Slot, Process: m.Process, Workload: uint8(m.ID.Workload()),
		OneKey: m.Keys == 1, Resent: m.Hops > 0, Duplicate: m.Flags&wire.FlagDuplicate != 0}, weight)
	s.current = s.keeps(weight, s.draw)
}

// sampleWork offers work other than a command to the sampler.
func (u *Usage) sampleWork(c Category, from, to sim.Time) {
	if d := to.Sub(from); u.sampler.selects(d) {
		u.sampler.add(Sample{End: to, Took: d, Category: c}, d)
		u.sampler.current = false
	}
}

// A BusyPeriod is a period in which a main thread is at least 90% utilized. No request waits for the
// thread for much longer than the busy period in which it arrives.
type BusyPeriod struct {
	From, To    sim.Time
	Commands    uint64  // commands executed
	Utilization float64 // from 0.9 to 1

	LongestPause time.Duration // longest wait for a machine that has paused the thread
}

// Length returns the duration of p.
func (p BusyPeriod) Length() time.Duration { return p.To.Sub(p.From) }

// maxBusyPeriods limits the number of busy periods per node. Only the longest are kept.
const maxBusyPeriods = 4096

// A busyTracker finds busy periods with Page's CUSUM algorithm: busy time earns credit, idle time
// uses it up nine times as fast, and a period ends where the credit peaks.
type busyTracker struct {
	periods  []BusyPeriod
	shortest time.Duration // length from which a period is kept

	from, to     sim.Time // the open period
	last         sim.Time // end of the latest work
	credit, peak time.Duration
	first, done  uint64 // commands executed before the open period, and up to last

	pause, nextPause time.Duration // longest pause in the open period, and in the work that is added next
}

// add records that the thread is busy during [from, to), by which time it has executed the given
// number of commands.
func (t *busyTracker) add(from, to sim.Time, commands uint64) {
	t.credit -= 9 * max(0, from.Sub(t.last))
	if t.credit < 0 {
		if t.to.Sub(t.from) >= t.shortest {
			t.close()
		}
		t.from, t.first, t.credit, t.peak = from, t.done, 0, 0
		t.pause = 0
	}
	t.pause, t.nextPause = max(t.pause, t.nextPause), 0
	t.credit += to.Sub(from)
	if t.credit >= t.peak {
		t.to, t.peak = to, t.credit
	}
	t.last, t.done = to, commands
}

// cancel ends the open period at the given time, because the work after it was never done.
func (t *busyTracker) cancel(at sim.Time) {
	t.peak -= max(0, t.to.Sub(at))
	t.to, t.last, t.credit = min(t.to, at), at, 0
}

// open returns the open period.
func (t *busyTracker) open() BusyPeriod {
	length := max(1, t.to.Sub(t.from))
	idle := max(0, length-t.peak) / 10 // the peak is the busy time minus nine times the idle time
	return BusyPeriod{t.from, t.to, t.done - t.first, 1 - float64(idle)/float64(length), t.pause}
}

func (t *busyTracker) close() {
	t.periods = append(t.periods, t.open())
	for len(t.periods) > maxBusyPeriods {
		t.shortest += t.shortest/4 + 1
		t.periods = slices.DeleteFunc(t.periods, func(p BusyPeriod) bool { return p.Length() < t.shortest })
	}
}

// BusyPeriods returns the longest busy periods of the main thread in order of time, limited to the
// measurement window.
func (u *Usage) BusyPeriods() []BusyPeriod { return u.periodsOf(&u.busy) }

// IOThreadBusyPeriods is like [Usage.BusyPeriods], for the first I/O thread.
func (u *Usage) IOThreadBusyPeriods() []BusyPeriod { return u.periodsOf(&u.ioBusy) }

func (u *Usage) periodsOf(t *busyTracker) (all []BusyPeriod) {
	for _, p := range append(slices.Clip(t.periods), t.open()) {
		p.From, p.To = max(p.From, u.meter.From), min(p.To, u.meter.To)
		if p.From < p.To {
			all = append(all, p)
		}
	}
	return all
}
