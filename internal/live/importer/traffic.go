package importer

import (
	"cmp"
	"slices"

	"hotslot/internal/live/evidence"
	"hotslot/internal/scenario/compiler"
	"hotslot/result"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// A call is a part of the load: a recorded command, or the calls of one command that a node counted.
// Its Keys are nil if they are unknown.
type call struct {
	evidence.Call
	node   *evidence.Node // nil if unknown
	source string         // where the keys come from, for a comment in the scenario
	usec   float64        // mean execution time of the command on the node; 0 if unknown
	weight float64        // the largest of its shares of all commands, of their time and of their bytes
	trip   int            // see [compiler.Call.Trip]

	keys      *keyEvidence // of its family; nil if that has no keys of its own
	pattern   string       // of the first key, which is its [compiler.Anchor]
	placement placement
	isBig     bool  // whether a source shows that its key is big
	isHot     bool  // whether its slot has at least hotShare of the load
	sizeBasis Basis // of Bytes; Estimated if it is not from the key itself or others like it
	inherited bool  // whether Bytes is from other keys

	span         float64 // length of its recording in seconds; 0 unless that can show bursts
	bursts       float64 // number of bursts of such calls in the recording; 0 if they are steady
	burstSeconds float64 // their mean length
}

// A placement says how a scenario represents the keys of a call.
type placement int

const (
	spread    placement = iota // by a pattern that covers all slots
	inTag                      // by a pattern with a hash tag for the measured slot
	amongTags                  // by a pattern with many hash tags, one of which is in the measured slot
	listed                     // by a stand-in in the measured slot
)

// traffic is a set of calls.
type traffic []*call

// groupBy divides all into groups with equal keys, in order of their first elements.
func groupBy[S ~[]E, E any, K comparable](all S, key func(E) K) (groups []S) {
	index := map[K]int{}
	for _, e := range all {
		k := key(e)
		i, found := index[k]
		if !found {
			i = len(groups)
			index[k] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], e)
	}
	return groups
}

// heaviestFirst sorts groups by decreasing weight, and returns them.
func heaviestFirst(groups []traffic) []traffic {
	weights := map[*call]float64{}
	for _, g := range groups {
		weights[g[0]] = g.weight()
	}
	slices.SortStableFunc(groups, func(a, b traffic) int { return cmp.Compare(weights[b[0]], weights[a[0]]) })
	return groups
}

func byName(c *call) string         { return c.Name }
func byKey(c *call) string          { return c.Keys[0] }
func byPattern(c *call) string      { return c.pattern }
func byNode(c *call) *evidence.Node { return c.node }
func once(*call) float64            { return 1 }
func usecOf(c *call) float64        { return c.usec }
func bytesOf(c *call) float64       { return c.Bytes }
func hasKeys(c *call) bool          { return c.Keys != nil }

// where returns the calls that match.
func (t traffic) where(matches func(*call) bool) traffic {
	return slices.DeleteFunc(slices.Clone(t), func(c *call) bool { return !matches(c) })
}

// perSecond returns the total per second of a quantity that each call has.
func (t traffic) perSecond(quantity func(*call) float64) (sum float64) {
	for _, c := range t {
		sum += c.Rate * quantity(c)
	}
	return sum
}

func (t traffic) rate() float64 { return t.perSecond(once) }

// mean returns the mean of a quantity over the calls for which it is positive, or 0 if there are none.
func (t traffic) mean(quantity func(*call) float64) float64 {
	known := t.where(func(c *call) bool { return quantity(c) > 0 })
	return known.perSecond(quantity) / cmp.Or(known.rate(), 1)
}

func (t traffic) weight() float64 { return sumOf(t, func(c *call) float64 { return c.weight }) }

// scripted returns the commands that the scripts in t call.
func (t traffic) scripted() (all traffic) {
	for _, c := range t {
		for _, inner := range c.Script {
			inner.Rate *= c.Rate
			all = append(all, &call{Call: inner, sizeBasis: Measured})
		}
	}
	return all
}

func (c *call) isBatch() bool { return len(c.Keys) > 1 && compiler.IsBatchable(c.Name, c.pattern) }

// asRecorded returns c as it would be in the recording of a test.
func asRecorded(c *evidence.Call) recording.Call {
	command, isBuiltIn := wire.ParseCommand(c.Name)
	if !isBuiltIn {
		command = wire.Custom(wire.ReadOp, 0)
	}
	r := recording.Call{Name: c.Name, Command: command, Keys: c.Keys, Count: c.Count, TTL: c.TTL, Facts: c.Facts}
	r.ValueBytes = int(c.Bytes) * r.Values()
	return r
}

// steps returns the commands of the script of c that a scenario can have. It does not declare the unknown commands that
// only scripts call, and the measured time of the script includes them.
func (c *call) steps() (steps []recording.Call, rates []float64) {
	for _, inner := range c.Script {
		if wire.Is(inner.Name, workloads.IsScriptable) {
			steps, rates = append(steps, asRecorded(&inner)), append(rates, inner.Rate)
		}
	}
	return steps, rates
}

// recordedTraffic returns the calls in the recordings.
func (d *Draft) recordedTraffic() (all traffic) {
	trip := 0
	for _, t := range d.Recordings {
		span, counted := t.Span(), d.Calls
		if t.Node != nil && t.Node.Load != nil {
			counted = t.Node.Load.Calls
		}
		if !t.IsSufficient() || t.Node != nil && t.Node.CPU() >= result.HighUtilization {
			span = 0 // A saturated node executes even steady traffic in batches.
		}
		for _, c := range t.Calls {
			if !c.Pipelined {
				trip++
			}
			usec := counted[c.Name].Mean()
			all = append(all, &call{Call: c, node: t.Node, source: sourceMonitor, usec: usec, trip: trip, span: span})
		}
	}
	return all
}

// findBursts returns the number and the mean length in seconds of the bursts in t, the calls of one command on
// one node. It returns zeros unless they come many at once, with pauses that take most of the time.
func findBursts(t traffic) (bursts, seconds float64) {
	const minPause, maxPeriod = 0.25, 60 // in seconds; the pause is longer than a CPU limit stops a node
	bursts, active := 1.0, 0.0
	for i, c := range t[1:] {
		if gap := (c.At - t[i].At).Abs().Seconds(); gap < minPause {
			active += gap
		} else {
			bursts++
		}
	}
	size := float64(len(t)) / bursts
	if size >= evidence.MinCalls && active < t[0].span/3 && size < maxPeriod*t.rate() {
		return bursts, active / bursts
	}
	return 0, 0
}

func byNodeAndName(c *call) [2]any { return [2]any{c.node, c.Name} }

func hasBursts(t traffic) bool {
	return slices.ContainsFunc(groupBy(t, byNodeAndName), func(same traffic) bool {
		bursts, _ := findBursts(same)
		return bursts > 0
	})
}

// markBursts records the bursts of each command in its calls.
func markBursts(t traffic) {
	for _, same := range groupBy(t, byNodeAndName) {
		bursts, seconds := findBursts(same)
		for _, c := range same {
			c.bursts, c.burstSeconds = bursts, seconds
		}
	}
}
