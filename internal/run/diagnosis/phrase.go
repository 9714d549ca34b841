package diagnosis

import (
	"fmt"
	"math"
	"strings"
	"time"

	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A phrase is text whose measurements have not been formatted yet, so that they can still be
// averaged over seeds.
type phrase []result.Span

// say returns format with each %s replaced by an argument. An argument is a measurement, another
// phrase, a duration, or anything that fmt can print.
func say(format string, args ...any) (p phrase) {
	for i, literal := range strings.Split(format, "%s") {
		if i > 0 {
			switch arg := args[i-1].(type) {
			case phrase:
				p = append(p, arg...)
			case result.Span:
				p = append(p, arg)
			case time.Duration:
				p = append(p, result.Span{Text: text.Micros.Short(micros(arg))})
			default:
				p = append(p, result.Span{Text: fmt.Sprint(arg)})
			}
		}
		p = append(p, result.Span{Text: literal})
	}
	return p
}

// String formats p.
func (p phrase) String() string {
	var b strings.Builder
	for _, s := range p {
		switch s.Unit {
		case "":
			b.WriteString(text.AsWritten(s.Text))
		case "%":
			b.WriteString(text.Percent(s.Value))
		case "x":
			b.WriteString(text.Ratio(s.Value) + "x")
		case "slots":
			b.WriteString(text.Plural(int(text.Whole(s.Value)), "slot"))
		case "n", "whole":
			if s.Unit == "whole" {
				s.Value = text.Whole(s.Value)
			}
			if s.Text == "" {
				b.WriteString(text.Count.Short(roundCount(s.Value)))
			} else {
				b.WriteString(text.Plural(roundCount(s.Value), s.Text))
			}
		default:
			b.WriteString(text.UnitOf(s.Unit).Short(s.Value))
		}
	}
	return b.String()
}

// roundCount rounds a mean count, unless it is so small that its decimals matter.
func roundCount(n float64) float64 {
	if n < 10 {
		return n
	}
	return math.Round(n)
}

// These functions return measurements with the given name; see [result.Diagnostic.Values].

func percent(name string, share float64) result.Span {
	return result.Span{Name: name, Unit: "%", Value: share}
}
func times(name string, factor float64) result.Span {
	return result.Span{Name: name, Unit: "x", Value: factor}
}
func size(name string, bytes float64) result.Span {
	return result.Span{Name: name, Unit: "B", Value: bytes}
}
func rate(name string, perSecond float64) result.Span {
	return result.Span{Name: name, Unit: "/s", Value: roundCount(perSecond)}
}
func duration(name string, us float64) result.Span {
	return result.Span{Name: name, Unit: "us", Value: us}
}
func instant(name string, at sim.Time) result.Span { return duration(name, micros(at.Sub(0))) }

// longest returns the measurement "longest", whose value for several seeds is their maximum.
func longest(d time.Duration) result.Span {
	return result.Span{Name: result.Longest, Unit: "us", Value: micros(d), Max: true}
}

// count returns a number followed by a noun, which is given in the singular and may be empty. If n is an
// integer, its mean over several runs is shown as one too.
func count[N int | uint32 | uint64 | int64 | float64](name string, n N, noun string) result.Span {
	_, isFraction := any(n).(float64)
	return result.Span{Name: name, Unit: either(isFraction, "n", "whole"), Value: float64(n), Text: noun}
}

// slotCount returns the measurement "slots". It keeps all of its digits, because readers know numbers such as 4,096.
func slotCount(n int) result.Span {
	return result.Span{Name: "slots", Unit: "slots", Value: float64(n)}
}

func micros(d time.Duration) float64 { return float64(d) / 1e3 }

// during says when a period is. It returns an empty phrase for the zero period.
func during(p result.Period) phrase {
	switch from := duration("from", p.FromS*1e6); {
	case p == result.Period{}:
		return nil
	case p.Ongoing:
		return say(" from %s until the end of the run", from)
	default:
		return say(" from %s to %s", from, duration("to", p.ToS*1e6))
	}
}

// others returns a suffix that says that a statement about one node holds for n more. The number is
// part of the wording, so that it is not averaged over seeds.
func others(n int) phrase {
	if n <= 0 {
		return nil
	}
	return say(" (the same goes for %s)", text.Plural(n, "other node"))
}

// list joins the names of refs, or counts them if there are many.
func list(refs []result.Ref, noun string) string {
	const maxListed = 6
	var names []string
	for _, r := range refs[:min(maxListed, len(refs))] {
		names = append(names, r.Name)
	}
	if rest := len(refs) - maxListed; rest > 0 {
		names = append(names, text.Plural(float64(rest), "other "+noun))
	}
	return text.List(names)
}

// either returns a if cond is true, and b otherwise.
func either(cond bool, a, b string) string {
	if cond {
		return a
	}
	return b
}

func refs(all ...result.Ref) []result.Ref { return all }

func slotRef(slot slots.Slot) result.Ref {
	return result.Ref{Kind: result.SlotRef, Name: fmt.Sprint("slot ", slot), ID: int(slot)}
}

func eventRef(name string) result.Ref { return result.Ref{Kind: result.EventRef, Name: name} }

func (p *pass) nodeRef(i int) result.Ref {
	return result.Ref{Kind: result.NodeRef, Name: p.cl.NodeName(i), ID: i}
}

func (p *pass) keyRef(k wire.Key) result.Ref {
	return result.Ref{Kind: result.KeyRef, Name: p.cl.Config.Keys.Name(k)}
}

func (p *pass) workloadRef(i int) result.Ref {
	return result.Ref{Kind: result.WorkloadRef, Name: p.Workloads()[i].Spec.Name}
}

// name returns the name of node i in the terms of the simulated product.
func (p *pass) name(i int) string { return p.s.Label(p.cl.NodeName(i)) }
