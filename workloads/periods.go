package workloads

import (
	"math/bits"
	"slices"
	"time"

	"hotslot/sim"
)

// periods is a repeating schedule of on and off times. It defines an active clock, which
// advances only during on times. The zero value is always on.
type periods struct {
	starts []sim.Time // start time of each period, followed by the length of the whole cycle
	active []sim.Time // active clock reading at each of those times
}

// Random schedules repeat after maxPeriods periods, so that memory use does not grow with
// the length of the run. Each random duration is capped at maxDuration, about 13 days.
const (
	maxPeriods  = 4096
	maxDuration = time.Duration(sim.Never / maxPeriods / 2)
)

// newPeriods builds a schedule by drawing from x and y for each period. The split function
// converts the two values to the period's on time and total length.
func newPeriods(x, y sim.Distribution, draws sim.Stream,
	split func(x, y time.Duration) (on, total time.Duration)) periods {

	p := periods{[]sim.Time{0}, []sim.Time{0}}
	add := func(on, total time.Duration) {
		last := len(p.starts) - 1
		p.starts, p.active = append(p.starts, p.starts[last].Add(total)), append(p.active, p.active[last].Add(on))
	}
	if x.Shape == sim.ShapeConstant && y.Shape == sim.ShapeConstant {
		add(split(x.A, y.A))
		return p
	}
	for i := range uint64(maxPeriods) {
		add(split(min(max(1, x.At(draws.At(2*i))), maxDuration), min(y.At(draws.At(2*i+1)), maxDuration)))
	}
	return p
}

// periods returns the on/off schedule. A nil *OnOff is always on.
func (o *OnOff) periods(draws sim.Stream) periods {
	if o == nil || o.Off.IsZero() {
		return periods{}
	}
	return newPeriods(o.On, o.Off, draws, func(on, off time.Duration) (_, _ time.Duration) { return on, on + off })
}

// nth returns the start and the on time of period n, counting from 0.
func (p *periods) nth(n uint64) (sim.Time, time.Duration) {
	count := uint64(len(p.starts) - 1)
	i := n % count
	return addCycles(n/count, p.starts, p.starts[i]), p.active[i+1].Sub(p.active[i])
}

// activeTime converts simulation time t to a reading of the active clock.
func (p *periods) activeTime(t sim.Time) sim.Time {
	if p.starts == nil {
		return t
	}
	cycles, i, since := locate(t, p.starts)
	return addCycles(cycles, p.active, min(p.active[i]+since, p.active[i+1]))
}

// simTime returns the latest simulation time at which the active clock reads t, or
// sim.Never on overflow.
func (p *periods) simTime(t sim.Time) sim.Time {
	if p.starts == nil || t == sim.Never {
		return t
	}
	cycles, i, since := locate(t, p.active)
	return addCycles(cycles, p.starts, p.starts[i]+since)
}

// locate finds t in a repeating cycle of marks. It returns the number of complete cycles,
// the index of the last mark at or before t, and the time since that mark.
func locate(t sim.Time, marks []sim.Time) (cycles uint64, i int, since sim.Time) {
	cycle := marks[len(marks)-1]
	next, _ := slices.BinarySearch(marks, t%cycle+1)
	return uint64(t / cycle), next - 1, t%cycle - marks[next-1]
}

// addCycles returns t plus the given number of cycles of marks, or sim.Never on overflow.
func addCycles(cycles uint64, marks []sim.Time, t sim.Time) sim.Time {
	high, before := bits.Mul64(cycles, uint64(marks[len(marks)-1]))
	if high > 0 || before > uint64(sim.Never-t) {
		return sim.Never
	}
	return t + sim.Time(before)
}
