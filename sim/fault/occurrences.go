package fault

import (
	"fmt"
	"time"

	"hotslot/sim"
)

// Random is what differs each time that an event happens, or from run to run. A zero Distribution leaves the event as
// it is.
type Random struct {
	Delay, For, Length sim.Distribution
	Every              sim.Distribution // from one time to the next; 0: it happens once
	Times              int              // at most; 0: until the run ends
}

// OccurrencesMax is how often an event may happen, on average.
const OccurrencesMax = 10_000

// Occurrences returns the events of a run that ends at an instant: those of the scenario, with their random values, and
// behind them an event for each further time that one happens. The first time keeps the event's name, which is what
// others wait for.
func Occurrences(events []Event, seed uint64, end sim.Time) []Event {
	var all, more []Event
	for _, e := range events {
		draws := sim.NewStream(seed, "fault/lengths/"+e.Name)
		every, gap := e.Random.Every.Quantiles(), sim.Time(0)
		all = append(all, e.draw(draws.Sub(0)))
		if e.Random.Every == (sim.Distribution{}) || e.When.Never() {
			continue
		}
		for n := 1; (n < e.Random.Times || e.Random.Times == 0) && n < 2*OccurrencesMax; n++ {
			gap = gap.Add(max(time.Nanosecond, every.At(draws.At(uint64(n)))))
			next := e.draw(draws.Sub(n))
			next.Name, next.Again = fmt.Sprintf("%s#%d", e.Name, n+1), true
			if w := &next.When; w.After == "" && w.Rule == nil {
				w.At += gap
				if w.Until > 0 {
					w.Until += gap
				}
			} else {
				next.When = When{At: gap, After: e.Name}
			}
			if next.When.At >= end {
				break
			}
			more = append(more, next)
		}
	}
	return append(all, more...)
}

// draw returns the event as it happens one time.
func (e Event) draw(draws sim.Stream) Event {
	of := func(d sim.Distribution, n uint64, otherwise time.Duration) time.Duration {
		if d.Shape == sim.ShapeConstant {
			return otherwise
		}
		return max(time.Nanosecond, d.Quantiles().At(draws.At(n)))
	}
	e.For, e.Length = of(e.Random.For, 0, e.For), of(e.Random.Length, 1, e.Length)
	if e.When.After != "" || e.When.Rule != nil {
		e.When.At = sim.Time(of(e.Random.Delay, 2, time.Duration(e.When.At)))
	}
	return e
}
