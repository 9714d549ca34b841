package importer

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"hotslot/sim/wire"
)

// A treatment says what the scenario does with calls that a node counted.
//
// Every call starts out in [Load.Calls], from which the workloads are built. The
// only way out is [Load.move], which records the treatment. So the calls and the
// time in the ledger always add up to those in INFO.
type treatment int

const (
	simulated treatment = iota

	// The scenario covers these calls without sending them.
	inScript
	inTransaction
	replication
	redirection

	// These calls are left out.
	serverCommand
	keyScan
	tooRare
	notRecorded
)

var treatmentNames = [...]string{
	simulated:     "simulated",
	inScript:      "called by scripts, whose time includes it",
	inTransaction: "part of a transaction, whose commands are simulated",
	replication:   "simulated as replication",
	redirection:   "simulated as ASK redirections",
	serverCommand: "left out: server or connection command",
	keyScan:       "left out: a key scan such as redis-cli --bigkeys",
	tooRare:       "left out: slow, but too rare for a short run",
	notRecorded:   "left out: not in the MONITOR recording",
}

func (t treatment) String() string { return treatmentNames[t] }

func (t treatment) isLeftOut() bool { return t >= serverCommand }

// isClientLoad reports whether clients sent the calls, and no other entry includes
// their time.
func (t treatment) isClientLoad() bool { return t == simulated || t.isLeftOut() }

// A ledgerEntry holds the calls per second of one command that get one treatment.
type ledgerEntry struct {
	name string
	treatment
	Calls
}

// move takes the given share of a command's calls out of the simulated load.
func (l *Load) move(name string, share float64, to treatment) {
	c, found := l.Calls[name]
	if !found || share <= 0 {
		return
	}
	l.Calls[name] = c.scaledBy(1 - share)
	if share >= 1-1e-9 {
		share = 1
		delete(l.Calls, name)
	}
	l.others = append(l.others, ledgerEntry{name, to, c.scaledBy(share)})
}

// total adds up the calls that are not simulated directly and match the filter.
func (l *Load) total(filter func(treatment) bool) (sum Calls) {
	for _, entry := range l.others {
		if filter(entry.treatment) {
			sum = sum.plus(entry.Calls)
		}
	}
	return sum
}

// entries returns all calls of the load, simulated or not.
func (l *Load) entries() (all []ledgerEntry) {
	for _, name := range l.names() {
		all = append(all, ledgerEntry{name, simulated, l.Calls[name]})
	}
	return append(all, l.others...)
}

func (l *Load) names() []string { return slices.Sorted(maps.Keys(l.Calls)) }

const (
	// blockingUsec is the execution time at which a single call noticeably delays others.
	blockingUsec = 1000

	// minSlowRate is the lowest rate, per second, at which a blocking command is simulated.
	// The run must be long enough to include it.
	minSlowRate = 0.1
)

// classify decides what to do with each call of n. perScript is from [Evidence.callsPerScript].
func (e *Evidence) classify(n *Node, perScript map[string]float64) {
	l, scripted := n.Load, e.scriptedShares(n)
	for _, name := range l.names() {
		switch {
		case slices.Contains([]string{"multi", "exec", "watch", "unwatch", "discard"}, name):
			l.move(name, 1, inTransaction)
		case name == "replconf" && len(e.Nodes) > len(e.Primaries()):
			l.move(name, 1, replication)
		case name == "asking" && len(e.OpenSlots) > 0:
			l.move(name, 1, redirection)
		case !isApplicationCommand(name):
			l.move(name, 1, serverCommand)
		case !n.Replica || !writes(name): // a replica gets the effects of scripts as plain writes
			l.move(name, scripted[name], inScript)
		}
	}
	l.removeKeyScan()
	if len(scripted) == 0 && !e.hasSufficientRecording() {
		l.inferScriptCalls(perScript)
	}
	recorded := func(name string) bool {
		return slices.ContainsFunc(e.Recordings, func(t *Recording) bool { return t.calls[name] > 0 })
	}
	for _, name := range l.names() {
		switch c := l.Calls[name]; {
		case n.Replica && (writes(name) || is(name, wire.Command.Publishes)):
			l.move(name, 1, replication)
		case recorded(name):
		case c.Mean() >= blockingUsec && c.Calls < minSlowRate && l.period != untimed:
			l.move(name, 1, tooRare)
		case l.period != interval && e.hasSufficientRecording():
			l.move(name, 1, notRecorded) // the recording is of the current load, and these counters are not
		}
	}
}

// attributeExcessCPU handles primaries whose calls cost much more than those of the others, if no
// source names the commands. A few of their calls become unknownWork, which takes the extra time.
func (e *Evidence) attributeExcessCPU() {
	const share, minRatio = 0.05, 1.3
	var loads []*Load
	for _, n := range e.Primaries() {
		if n.showsCosts() && n.Load.CPU >= minCPU && (n.name != "" || n.Load.isMostlyUnidentified()) {
			loads = append(loads, n.Load)
		}
	}
	if loads == nil {
		return
	}
	cheapest := slices.MinFunc(loads, func(a, b *Load) int { return cmp.Compare(a.CPU/a.Rate(), b.CPU/b.Rate()) })
	for _, l := range loads {
		// Calls also cost more on a node that is less busy, because it sleeps more often.
		if usual := cheapest.CPU * max(1, l.Rate()/cheapest.Rate()); l.CPU > minRatio*usual {
			work := Calls{share * l.Rate(), (l.CPU - usual) * 1e6}
			for name, c := range l.Calls {
				l.Calls[name] = Calls{1, cheapest.Calls[name].Mean()}.scaledBy((1 - share) * c.Calls)
			}
			l.Calls[unknownWork] = work
		}
	}
}

// scripts returns the calls of EVAL and similar commands.
func (l *Load) scripts() (sum Calls) {
	for _, name := range l.names() {
		if isScript(name) {
			sum = sum.plus(l.Calls[name])
		}
	}
	return sum
}

// callsPerScript returns how often a script calls each command, judging by how much more often the
// command runs on the primary with the most scripts than on the one with the fewest. It returns nil
// if they run about as many.
func (e *Evidence) callsPerScript() map[string]float64 {
	nodes := slices.DeleteFunc(e.measuredNodes(), func(n *Node) bool { return n.Replica || n.Load.period != interval })
	slices.SortStableFunc(nodes, func(a, b *Node) int {
		return cmp.Compare(a.Load.scripts().Calls, b.Load.scripts().Calls)
	})
	if len(nodes) < 2 || nodes[len(nodes)-1].Load.scripts().Calls <= 2*nodes[0].Load.scripts().Calls {
		return nil
	}
	low := nodes[0].Load
	high := nodes[len(nodes)-1].Load
	calls := map[string]float64{}
	for name, c := range high.Calls {
		calls[name] = max(0, c.Calls-low.Calls[name].Calls) / (high.scripts().Calls - low.scripts().Calls)
	}
	return calls
}

// removeKeyScan leaves out the calls of redis-cli --bigkeys. It sends SCAN, which
// returns about ten keys, and then TYPE and one size command for each key.
func (l *Load) removeKeyScan() {
	scans, keys := l.Calls["scan"].Calls, l.Calls["type"].Calls
	if scans == 0 || keys < 5*scans || keys > 15*scans {
		return
	}
	sizeCommands, sizes := []string{"strlen", "llen", "hlen", "scard", "zcard", "xlen"}, 0.0
	for _, name := range sizeCommands {
		sizes += l.Calls[name].Calls
	}
	l.move("scan", 1, keyScan)
	l.move("type", 1, keyScan)
	for _, name := range sizeCommands {
		l.move(name, min(1, keys/sizes), keyScan)
	}
}

// inferScriptCalls finds the calls that scripts made, which INFO counts as if clients
// had sent them. It takes commands that ran exactly one to three times per script, and
// then as many others as the number of socket reads, the scripts' time and perScript allow.
// perScript may be nil.
func (l *Load) inferScriptCalls(perScript map[string]float64) {
	scripts := l.scripts()
	if scripts.Calls == 0 {
		return
	}
	const minCallUsec = 0.4 // the overhead of redis.call
	var candidates []string
	var rest Calls
	unspent, all := scripts.Usec, l.Rate()
	for _, name := range l.names() {
		c := l.Calls[name]
		times := math.Round(c.Calls / scripts.Calls)
		exact := math.Abs(c.Calls-times*scripts.Calls)*l.Seconds < 1.5 && scripts.Calls*l.Seconds > minCalls
		switch {
		case isScript(name) || is(name, wire.Command.Blocks) || c.Usec > scripts.Usec:
		case exact && times >= 1 && times <= 3:
			l.move(name, 1, inScript)
			unspent -= c.Usec
		case perScript != nil && c.Usec < unspent && perScript[name] > 0.01:
			share := min(1, perScript[name]*scripts.Calls/c.Calls)
			l.ambiguousShare += share * c.Calls / all
			l.move(name, share, inScript)
		case perScript == nil:
			candidates, rest = append(candidates, name), rest.plus(c)
		}
	}
	possible := min(1, max(0, unspent)/max(rest.Usec+minCallUsec*rest.Calls, 1e-9))
	share := possible
	if l.countsReads {
		sent := l.Rate() + l.total(func(t treatment) bool { return t != inScript }).Calls
		share = min(possible, max(0, sent-l.Requests)/max(rest.Calls, 1e-9))
	}
	l.ambiguousShare += share * rest.Calls / l.Rate()
	if l.countsReads && l.ambiguousShare > 0.01 {
		for _, name := range candidates {
			l.move(name, share, inScript)
		}
	}
}

// Bounds on what a request can plausibly cost outside of its command. The largest
// overhead that we have measured is 51 µs, on a lightly loaded virtual machine.
const (
	minOverheadUsec = 0.5
	maxOverheadUsec = 150
	maxByteUsec     = 0.002
)

// defaultCommandUsec is the execution time of a command that is neither built in nor measured.
const defaultCommandUsec = 1

// accountForCPU divides the measured CPU time between the simulated commands, the
// calls that are left out, and work that no command explains.
func (l *Load) accountForCPU() {
	left := l.total(treatment.isLeftOut)
	covered := l.total(func(t treatment) bool { return t == replication || t == redirection })
	leftShare := left.Calls / max(left.Calls+covered.Calls+l.Rate(), 1e-9)
	requests := l.Requests
	l.Requests *= 1 - leftShare
	if l.CPU == 0 {
		return
	}
	busy := max(0, l.CPU-idleCPU) * 1e6
	usualOverhead := requests * typicalOverhead() * (1 + typical.WakeUp*coldness(l.CPU, requests))

	// usec_per_call is wall time, so it includes any time that the thread waited for a core.
	if usec := l.usec(); usec > max(l.CPU, minCPU)*1e6 {
		l.wallTimeRatio = usec / (l.CPU * 1e6)
		for name, c := range l.Calls {
			l.Calls[name] = Calls{c.Calls, c.Usec * max(busy-usualOverhead, l.CPU*1e6/2) / usec}
		}
	}
	leftUsec := min(left.Usec, max(0, busy-l.usec()))
	overhead := max(0, busy-l.usec()-leftUsec-covered.Usec)

	// Unidentified commands get the time that a usual overhead does not explain. Unlike
	// overhead, it does not shrink as the load rises, so this errs on the safe side.
	if unknown := l.unidentified(); unknown > 0 {
		each := min(max(0, overhead-usualOverhead)/unknown, blockingUsec/2)
		if l.CPU < minCPU { // that time is background work, and says nothing about commands
			each = defaultCommandUsec
		}
		for _, name := range []string{unknownRead, unknownWrite} {
			if c, found := l.Calls[name]; found {
				l.Calls[name] = Calls{c.Calls, c.Calls * each}
			}
		}
		overhead = max(0, overhead-float64(each*unknown))
	}
	explained := min(overhead,
		l.slowness()*(maxOverheadUsec*max(requests, l.socketWrites, l.Rate())+maxByteUsec*l.bytes()))
	l.unexplainedCPU = (overhead - explained) / 1e6
	l.leftOutCPU = (leftUsec + explained*leftShare) / 1e6
}

// slowness returns how many times slower than usual the node's CPU is, judging by its fastest frequent
// command of constant complexity. It is at least 1.
func (l *Load) slowness() float64 {
	const usualUsec = 2.5
	fastest := 0.0
	for _, c := range l.entries() {
		if c.Usec > 0 && c.Calls.Calls > l.Rate()/100 && isApplicationCommand(c.name) &&
			is(c.name, func(c wire.Command) bool { return c.Complexity() == wire.Constant }) {
			fastest = min(c.Mean(), cmp.Or(fastest, math.Inf(1)))
		}
	}
	return max(1, fastest/usualUsec)
}

// isUnidentified reports whether name stands for calls that no source names.
func isUnidentified(name string) bool { return name == unknownRead || name == unknownWrite }

// unidentified returns the calls per second that no source names.
func (l *Load) unidentified() float64 {
	return l.Calls[unknownRead].Calls + l.Calls[unknownWrite].Calls
}

// isMostlyUnidentified reports whether no source names the majority of the calls.
func (l *Load) isMostlyUnidentified() bool { return l.unidentified() > l.Rate()/2 }

// isMostlyUnexplained reports whether the commands account for less than half of a
// significant CPU utilization.
func (l *Load) isMostlyUnexplained() bool { return l.CPU >= minCPU && l.unexplainedCPU > l.CPU/2 }

// simulatedCPU returns the part of the measured CPU utilization that the scenario
// should reproduce.
func (l *Load) simulatedCPU() float64 { return l.CPU - l.leftOutCPU - l.unexplainedCPU }

// ledger returns the calls of all nodes: first the client load, and then the calls
// that it gives rise to. Within each group, the most significant entries come first.
func (e *Evidence) ledger() (all []ledgerEntry) {
	add := func(entry ledgerEntry) {
		i := slices.IndexFunc(all, func(o ledgerEntry) bool {
			return o.name == entry.name && o.treatment == entry.treatment
		})
		if i < 0 {
			all = append(all, entry)
		} else {
			all[i].Calls = all[i].plus(entry.Calls)
		}
	}
	for _, n := range e.measuredNodes() {
		for _, entry := range n.Load.entries() {
			add(entry)
		}
	}
	total := clientTotal(all)
	rank := func(entry ledgerEntry) float64 {
		if share := entry.significance(total); entry.isClientLoad() {
			return share
		}
		return -1 / entry.Calls.Calls
	}
	slices.SortStableFunc(all, func(a, b ledgerEntry) int { return cmp.Compare(rank(b), rank(a)) })
	return all
}

// significance returns the larger of c's shares of the calls and of the time in total.
func (c Calls) significance(total Calls) float64 {
	return max(c.Calls/max(total.Calls, 1e-9), c.Usec/max(total.Usec, 1e-9))
}

// clientTotal adds up the entries that are client load.
func clientTotal(entries []ledgerEntry) (sum Calls) {
	for _, entry := range entries {
		if entry.isClientLoad() {
			sum = sum.plus(entry.Calls)
		}
	}
	return sum
}

// measuredUsec returns the execution time of the identified client load. It returns 0 if
// so many calls are unidentified that shares of this time would mislead.
func measuredUsec(entries []ledgerEntry) float64 {
	named := clientTotal(slices.DeleteFunc(slices.Clone(entries), func(entry ledgerEntry) bool {
		return isUnidentified(entry.name)
	}))
	if named.Calls < (1-materialShare)*clientTotal(entries).Calls {
		return 0
	}
	return named.Usec
}

// recordedCalls returns the number of calls of each command in the recordings.
func (e *Evidence) recordedCalls() (all []ledgerEntry) {
	for _, as := range []treatment{simulated, inScript} {
		counts := map[string]float64{}
		for _, t := range e.Recordings {
			for name, n := range map[treatment]map[string]int{simulated: t.calls, inScript: t.scriptedCalls}[as] {
				counts[name] += float64(n)
			}
		}
		for _, name := range sortedByValue(counts) {
			all = append(all, ledgerEntry{name, as, Calls{Calls: counts[name]}})
		}
	}
	return all
}

// maxRepeats is the maximum number of calls to one command in a generated script.
const maxRepeats = 10

// scriptCalls returns the commands that an average script calls, in the syntax of a
// workload's script setting. It omits those that fewer than half of the scripts call.
func (e *Evidence) scriptCalls() (calls []string) {
	entries, scripts := e.ledger(), 0.0
	if len(entries) == 0 {
		entries = e.recordedCalls()
	}
	for _, entry := range entries {
		if isScript(entry.name) {
			scripts += entry.Calls.Calls
		}
	}
	modeled := func(c wire.Command) bool { return c.HasKeys() && !c.Publishes() && c.Complexity() != wire.Scripted }
	for _, entry := range entries {
		if entry.treatment == inScript && scripts > 0 && is(entry.name, modeled) {
			times := int(min(math.Round(entry.Calls.Calls/scripts), maxRepeats))
			calls = append(calls, slices.Repeat([]string{entry.name}, times)...)
		}
	}
	return calls
}
