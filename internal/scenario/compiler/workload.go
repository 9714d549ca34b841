package compiler

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A Workload is a [workload.NAME] table as data. A front end may refine its fields with what else it knows, before it
// calls [Workload.Table].
type Workload struct {
	Name string // unique among the results of [Compile]
	Keyspace
	Keys       []string // literal names, or one template such as "cart:%d"
	KeysPerTag int      // keys that each hash tag needs for the batches of the family

	Recorded   []*Call            // that it stands for
	Calls      map[string]float64 // ops/s, by [Call.Name]
	Counts     map[string]float64 // mean [Call.Count], by the name of the simulated command; 0 if unknown
	TTL        time.Duration      // mean of the TTLs that its calls and their scripts set; 0 if they set none
	WithScores bool               // most of the elements that its ranges return come with their scores

	Script     []Step  // what an average script calls
	ScriptUsec float64 // mean execution time of the scripts; 0 if unknown

	Size       int     // keys in each command; more than 1 means a batch
	SameSlot   bool    // the keys of each batch share a variable hash tag
	Clump      float64 // mean number of commands that are sent together; 1 if they are not
	Burst      int     // commands in each burst; 0 if the load is steady
	BurstUsec  float64 // time over which a burst is spread; 0 if it arrives at once
	IsPeriodic bool    // the calls arrive at fixed intervals

	// SimulatedAs has, by [Call.Name], the share of those calls that each simulated command gets. A server counts and
	// times SET with and without a TTL together, so the importer needs this to give a time to SETEX.
	SimulatedAs map[string]map[string]float64
}

// A Step is a command that a script calls.
type Step struct {
	Name  string // as in [Call.Name]
	Count int    // mean [Call.Count]; 0 if unknown
	Times int    // that each run of the script calls it; at least 1

	simulated   string // name of the command that is simulated
	isElsewhere bool
}

// newWorkload returns a workload that sends the given calls one by one.
func newWorkload(keys Keyspace, calls []*Call) Workload {
	w := Workload{Keyspace: keys, Recorded: calls, Size: 1, Clump: 1}
	w.Calls, w.Counts, w.SimulatedAs = map[string]float64{}, map[string]float64{}, map[string]map[string]float64{}
	if calls == nil {
		calls = []*Call{{Name: "get"}} // A workload needs a command even if it only holds data.
	}
	counts := map[string]mean{}
	var millis mean // whole numbers, so that the order of a test's calls cannot change its model
	var scripts []*Call
	for _, c := range calls {
		name := c.simulatedName()
		w.Calls[c.Name] += c.Rate
		if w.SimulatedAs[c.Name] == nil {
			w.SimulatedAs[c.Name] = map[string]float64{}
		}
		w.SimulatedAs[c.Name][name] += c.Rate
		count := counts[name]
		count.add(float64(c.Count), c.Rate)
		counts[name], w.Counts[name] = count, count.value()
		millis.add(millisOf(c.TTL), c.Rate)
		for _, inner := range c.Script {
			if !inner.IsElsewhere { // The TTL of another key says nothing about these.
				millis.add(millisOf(inner.TTL), c.Rate*inner.Rate)
			}
		}
		if wire.Is(c.Name, wire.Command.IsLua) {
			scripts = append(scripts, c)
		}
	}
	for name, rates := range w.SimulatedAs {
		for simulated, rate := range rates {
			rates[simulated] = rate / cmp.Or(w.Calls[name], 1)
		}
	}
	const maxMillis = math.MaxInt64 / 2 / float64(time.Millisecond)
	w.TTL = time.Duration(round(min(millis.value(), maxMillis))) * time.Millisecond
	w.setScript(scripts)
	scored := 0.0
	for _, c := range calls {
		scored += c.scoreBalance()
	}
	w.WithScores = scored > 0
	return w
}

// scoreBalance returns the rate of the elements that c or its script reads with scores, minus the rate of those that
// it reads without.
func (c *Call) scoreBalance() (elements float64) {
	if c.WithScores {
		elements = float64(c.Count)
	} else if wire.Is(c.Name, wire.Command.MayReturnScores) {
		elements = -float64(c.Count)
	}
	for i := range c.Script {
		elements += c.Script[i].scoreBalance()
	}
	return float64(elements * c.Rate)
}

// millisOf rounds a TTL up to milliseconds. An immediate expiry is recorded as 1 ns, and 0 would mean no expiry.
func millisOf(ttl time.Duration) float64 { return math.Ceil(float64(ttl) / float64(time.Millisecond)) }

// setScript sets the script of w to the average of the given ones.
func (w *Workload) setScript(scripts []*Call) {
	type usage struct {
		name    string // of the first such call
		rate    float64
		count   mean
		isLimit bool
	}
	// Only the workload "other" can have both kinds of script, and the loader rejects writes in a read-only one.
	isReadOnly := slices.ContainsFunc(scripts, func(c *Call) bool { return !wire.Is(c.Name, wire.Command.Writes) })
	var steps []Step
	var usec mean
	usages := map[Step]*usage{}
	for _, script := range scripts {
		usec.add(script.Usec, script.Rate)
		for _, c := range script.Script {
			command, isBuiltIn := wire.ParseCommand(c.Name)
			if isBuiltIn && (!workloads.IsScriptable(command) || isReadOnly && command.Writes()) {
				continue
			}
			// The simulated script runs on random keys. If it deleted them, and no command filled them again, it
			// would drain the family.
			isElsewhere := c.IsElsewhere || wire.Is(c.Name, wire.Command.Deletes)
			s := Step{simulated: c.simulatedName(), isElsewhere: isElsewhere}
			if usages[s] == nil {
				steps, usages[s] = append(steps, s), &usage{name: c.Name}
			}
			u, rate := usages[s], float64(script.Rate*c.Rate)
			u.rate += rate
			u.count.add(float64(c.Count), rate)
			u.isLimit = u.isLimit || !isElsewhere && (c.TTL > 0 || wire.Is(c.Name, wire.Command.Trims))
		}
	}
	w.ScriptUsec = usec.value()
	// The steps are all that the cost of a script is derived from, unless its time was measured. Then a few of each
	// are enough, and keep the scenario short.
	maxTimes := 100_000.0
	if w.ScriptUsec > 0 {
		maxTimes = 10
	}
	runs, remainder := rateOf(scripts), 0.0
	for _, s := range steps {
		u := usages[s]
		remainder += u.rate / runs // carried over, so that many rare commands still add up to the right total
		times := max(0, round(remainder))
		remainder -= times
		if u.isLimit {
			times = max(times, 1) // A TTL or a maximum length bounds the data even if few runs set it.
		}
		if times > 0 {
			s.Name = u.name
			s.Times, s.Count = int(min(times, maxTimes)), roundCount(u.count.value())
			w.Script = append(w.Script, s)
		}
	}
}

func roundCount(count float64) int { return int(min(round(count), workloads.MaxCount)) }

// Rate returns the commands per second of w.
func (w *Workload) Rate() (sum float64) {
	for _, name := range slices.Sorted(maps.Keys(w.Calls)) { // in order, so that the sum is deterministic
		sum += w.Calls[name]
	}
	return sum
}

// Scale multiplies the rate of w by factor.
func (w *Workload) Scale(factor float64) {
	for name := range w.Calls {
		w.Calls[name] *= factor
	}
}
