package fault

import (
	"fmt"
	"time"

	"hotslot/sim"
)

// Random describes how an event repeats and which of its times are drawn at random for
// each occurrence. A zero or constant Delay, For or Duration leaves the event's own value
// unchanged.
type Random struct {
	Delay, For, Duration sim.Distribution
	Every                sim.Distribution // interval between occurrences; zero for a one-time event
	MaxCount             int              // maximum number of occurrences; 0 repeats until the run ends
}

// MaxOccurrences is the limit on the expected number of occurrences of one event.
// Occurrences generates at most twice as many.
const MaxOccurrences = 10_000

// Occurrences expands repeating events and draws their random values for a run
// that ends at the given time. The result starts with the first occurrence of each
// event, in the original order and under the original name, so that other events
// can still refer to it. Repeats follow, named "name#2", "name#3" and so on.
func Occurrences(events []Event, seed uint64, end sim.Time) []Event {
	var all, repeats []Event
	for _, e := range events {
		draws := sim.NewStream(seed, "fault/lengths/"+e.Name)
		every, offset := e.Random.Every.Quantiles(), sim.Time(0)
		all = append(all, e.draw(draws.Sub(0)))
		if e.Random.Every == (sim.Distribution{}) || e.When.Never() {
			continue
		}
		for n := 1; (n < e.Random.MaxCount || e.Random.MaxCount == 0) && n < 2*MaxOccurrences; n++ {
			offset = offset.Add(max(time.Nanosecond, every.At(draws.At(uint64(n)))))
			next := e.draw(draws.Sub(n))
			next.Name, next.Original, next.IsRepeat = fmt.Sprintf("%s#%d", e.Name, n+1), e.Name, true
			if w := &next.When; w.After == "" && w.Alert == nil {
				w.At += offset
				if w.Until > 0 {
					w.Until += offset
				}
			} else {
				next.When = When{At: offset, After: e.Name}
			}
			if next.When.At >= end {
				break
			}
			repeats = append(repeats, next)
		}
	}
	return append(all, repeats...)
}

// draw returns a copy of e with the random values of one occurrence filled in.
func (e Event) draw(draws sim.Stream) Event {
	sample := func(d sim.Distribution, n uint64, fallback time.Duration) time.Duration {
		if d.Shape == sim.ShapeConstant {
			return fallback
		}
		return max(time.Nanosecond, d.Quantiles().At(draws.At(n)))
	}
	e.For, e.Duration = sample(e.Random.For, 0, e.For), sample(e.Random.Duration, 1, e.Duration)
	if e.When.After != "" || e.When.Alert != nil {
		e.When.At = sim.Time(sample(e.Random.Delay, 2, time.Duration(e.When.At)))
	}
	return e
}
