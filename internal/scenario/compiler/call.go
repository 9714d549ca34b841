package compiler

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Call is a recorded command, or all calls of one command that a server counted. See [NewCall].
type Call struct {
	Name  string // lowercase
	Alias string // name under which the scenario declares the command, if that is not Name
	// Rate is the ops/s that the call stands for, or any multiple that is the same for all calls; see
	// [Workload.Scale]. In a script, it is the number of calls for each run.
	Rate   float64
	Weight float64 // how much it matters, in any unit; light calls are the first to lose their own workload

	Keys  []string      // real names, of which only the number and the slots are used; nil if unknown
	Count int           // elements that it reads, adds or keeps in each key; 0 if unknown
	TTL   time.Duration // that it sets; 0 if it sets none
	Usec  float64       // measured execution time; 0 if unknown

	WithScores bool // it has the WITHSCORES option

	Script      []Call // the commands that it runs, if it is a script
	IsElsewhere bool   // in a script, it works on a key outside the script's family

	Trip   int     // number that only the calls of its round trip have; 0 if it is sent alone
	Node   int     // number of the server that recorded it, if there are several
	Bursts float64 // number of bursts in which that server recorded such calls; 0 if they are steady
}

// simulatedName returns the name of the command that is simulated for c.
func (c *Call) simulatedName() string {
	switch {
	case c.Name == "set" && c.TTL > 0:
		return "setex" // The simulator models the EX option as this command.
	case c.Name == "eval":
		return "evalsha" // Most clients send EVAL only to load a script, and the simulator gives both the same cost.
	}
	return cmp.Or(c.Alias, c.Name)
}

// IsBatchable reports whether a batch of random keys of the pattern can model the named command. It can if the command
// treats all of its keys alike, as MGET does. For any other, such as LMOVE, the [Anchor] stands for all keys.
//
// Only a hash tag lets a script use several keys on a cluster. Without one, a batch would draw keys from many slots,
// and fail.
func IsBatchable(name, pattern string) bool {
	_, hasTag := slots.Tag(pattern)
	return wire.Is(name, func(c wire.Command) bool {
		keys := c.Syntax().Keys
		return c.IsLua() && hasTag ||
			(keys == wire.KeysAll || keys == wire.KeysPairs) && c.Complexity() == wire.Constant
	})
}

// CrossesSlots reports whether the keys are in more than one hash slot.
func CrossesSlots(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return slots.Of(key) != slots.Of(keys[0]) })
}

func rateOf(calls []*Call) (sum float64) {
	for _, c := range calls {
		sum += c.Rate
	}
	return sum
}

func weightOf(calls []*Call) (sum float64) {
	for _, c := range calls {
		sum += c.Weight
	}
	return sum
}

// round rounds a mean to a whole number. An exact half always goes up, whatever error the rates have left in it.
func round(x float64) float64 { return math.Round(x + 1e-6) }

// A mean is a weighted average. For whole values and weights, it does not depend on their order.
type mean struct{ sum, weight float64 }

// add adds a value, unless it is 0, which means unknown.
func (m *mean) add(value, weight float64) {
	if value > 0 {
		m.sum += float64(value * weight)
		m.weight += float64(weight) // The conversion keeps a product in the caller from being fused with this sum.
	}
}

// value returns the mean, or 0 if no value is known.
func (m mean) value() float64 { return m.sum / cmp.Or(m.weight, 1) }
