package workloads

import (
	"math/bits"
	"slices"
	"time"

	"hotslot/sim"
)

// periods are a time with operations and a pause, again and again. They have a clock that runs only during the former.
// The zero value has no pauses.
type periods struct {
	begins []sim.Time // when each period begins, and last when they all repeat
	shown  []sim.Time // what the clock shows then
}

// Random periods repeat after periodsMax, so that memory does not grow with the run. No length is above lengthMax: 13
// days.
const (
	periodsMax = 4096
	lengthMax  = time.Duration(sim.Never / periodsMax / 2)
)

// newPeriods draws two lengths for each period, of which split makes the time with operations and the whole.
func newPeriods(x, y sim.Distribution, draws sim.Stream,
	split func(x, y time.Duration) (on, whole time.Duration)) periods {

	p := periods{[]sim.Time{0}, []sim.Time{0}}
	add := func(on, whole time.Duration) {
		last := len(p.begins) - 1
		p.begins, p.shown = append(p.begins, p.begins[last].Add(whole)), append(p.shown, p.shown[last].Add(on))
	}
	if x.Shape == sim.ShapeConstant && y.Shape == sim.ShapeConstant {
		add(split(x.A, y.A))
		return p
	}
	for i := range uint64(periodsMax) {
		add(split(min(max(1, x.At(draws.At(2*i))), lengthMax), min(y.At(draws.At(2*i+1)), lengthMax)))
	}
	return p
}

// periods returns when the operations of a load come. A nil *OnOff is always on.
func (o *OnOff) periods(draws sim.Stream) periods {
	if o == nil || o.Off.IsZero() {
		return periods{}
	}
	return newPeriods(o.On, o.Off, draws, func(on, off time.Duration) (_, _ time.Duration) { return on, on + off })
}

// nth returns when a period begins, counted from 0, and for how long it has operations.
func (p *periods) nth(n uint64) (sim.Time, time.Duration) {
	count := uint64(len(p.begins) - 1)
	i := n % count
	return repeated(n/count, p.begins, p.begins[i]), p.shown[i+1].Sub(p.shown[i])
}

// clock returns what the clock shows at an instant.
func (p *periods) clock(t sim.Time) sim.Time {
	if p.begins == nil {
		return t
	}
	rounds, i, since := locate(t, p.begins)
	return repeated(rounds, p.shown, min(p.shown[i]+since, p.shown[i+1]))
}

// time returns the last instant at which the clock shows t, or sim.Never if that is too far away.
func (p *periods) time(t sim.Time) sim.Time {
	if p.begins == nil || t == sim.Never {
		return t
	}
	rounds, i, since := locate(t, p.shown)
	return repeated(rounds, p.begins, p.begins[i]+since)
}

// locate returns how often marks have repeated at t, which one was the last, and how long ago.
func locate(t sim.Time, marks []sim.Time) (rounds uint64, i int, since sim.Time) {
	round := marks[len(marks)-1]
	next, _ := slices.BinarySearch(marks, t%round+1)
	return uint64(t / round), next - 1, t%round - marks[next-1]
}

// repeated returns t after marks have repeated so often; sim.Never if that is too far away.
func repeated(rounds uint64, marks []sim.Time, t sim.Time) sim.Time {
	high, before := bits.Mul64(rounds, uint64(marks[len(marks)-1]))
	if high > 0 || before > uint64(sim.Never-t) {
		return sim.Never
	}
	return t + sim.Time(before)
}
