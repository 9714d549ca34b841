package evidence

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"hotslot/sim/wire"
)

// A Treatment says what the scenario does with calls that a node counted.
//
// Every call starts out in [Load.Calls], from which the workloads are built. The
// only way out is [Load.move], which records the treatment. So the calls and the
// time in the ledger always add up to those in INFO.
type Treatment int

// The treatments.
const (
	Simulated Treatment = iota // the workloads send these calls

	// The scenario covers these calls without sending them.
	InScript
	InRequest
	Replication

	// These calls are left out.
	serverCommand
	keyScan
	tooRare
	notRecorded
)

var treatmentNames = [...]string{
	Simulated:     "simulated",
	InScript:      "called by scripts, whose time includes it",
	InRequest:     "part of other requests, whose overhead includes it",
	Replication:   "simulated as replication",
	serverCommand: "left out: server or connection command",
	keyScan:       "left out: matches a key scan such as redis-cli --bigkeys",
	tooRare:       "left out: slow, but too rare for a short run",
	notRecorded:   "left out: not in the MONITOR recording",
}

// String describes t for the report.
func (t Treatment) String() string { return treatmentNames[t] }

// IsLeftOut reports whether the scenario neither sends nor covers the calls.
func (t Treatment) IsLeftOut() bool { return t >= serverCommand }

// IsClientLoad reports whether clients sent the calls, and no other entry includes
// their time.
func (t Treatment) IsClientLoad() bool { return t == Simulated || t.IsLeftOut() }

// A LedgerEntry holds the calls per second of one command that get one treatment.
type LedgerEntry struct {
	Name string // the command in lowercase, such as "get" or, since Redis 7.0, "cluster|slots"
	Treatment
	Calls
}

// move takes the given share of a command's calls out of the simulated load.
func (l *Load) move(name string, share float64, to Treatment) {
	c, found := l.Calls[name]
	if !found || share <= 0 {
		return
	}
	l.Calls[name] = c.ScaledBy(1 - share)
	if share >= 1-1e-9 {
		share = 1
		delete(l.Calls, name)
	}
	l.Others = append(l.Others, LedgerEntry{name, to, c.ScaledBy(share)})
}

// Total adds up the calls that are not simulated directly and match the filter.
func (l *Load) Total(filter func(Treatment) bool) (sum Calls) {
	for _, entry := range l.Others {
		if filter(entry.Treatment) {
			sum = sum.Plus(entry.Calls)
		}
	}
	return sum
}

// Replicated adds up the calls that are part of replication.
func (l *Load) Replicated() Calls { return l.Total(func(t Treatment) bool { return t == Replication }) }

// Entries returns all calls of the load, simulated or not.
func (l *Load) Entries() (all []LedgerEntry) {
	for _, name := range l.Names() {
		all = append(all, LedgerEntry{name, Simulated, l.Calls[name]})
	}
	return append(all, l.Others...)
}

// Names returns the commands in l.Calls, sorted.
func (l *Load) Names() []string { return slices.Sorted(maps.Keys(l.Calls)) }

const (
	// BlockingUsec is the execution time at which a single call noticeably delays others.
	BlockingUsec = 1000

	// MinSlowRate is the lowest rate, per second, at which a blocking command is simulated.
	// The run must be long enough to include it.
	MinSlowRate = 0.1
)

// classify decides what to do with each call of n. perScript is from [Evidence.callsPerScript].
func (e *Evidence) classify(n *Node, perScript map[string]float64) {
	l, scripted := n.Load, e.scriptedShares(n)
	l.leaveOutKeyScans()
	all := l.Rate()
	for _, name := range l.Names() {
		if !n.Replica || !Writes(name) { // a replica gets the effects of scripts as plain writes
			l.move(name, scripted[name], InScript)
		}
		switch {
		case name == "time" && len(scripted) == 0 && l.scripts().Calls > 0:
			l.move(name, l.scripts().Calls/l.Calls[name].Calls, InScript)
			l.move(name, 1, serverCommand)
		case accompaniesRequests(name, l.Calls[name], all):
			l.move(name, 1, InRequest)
		case name == "replconf" && len(e.Nodes) > len(e.Primaries()):
			l.move(name, 1, Replication)
		case !IsApplicationCommand(name):
			l.move(name, 1, serverCommand)
		}
	}
	if len(scripted) == 0 && !e.HasSufficientRecording() {
		l.inferScriptCalls(perScript)
	}
	recorded := func(name string) bool {
		return slices.ContainsFunc(e.Recordings, func(t *Recording) bool { return t.Counts[name] > 0 })
	}
	for _, name := range l.Names() {
		switch c := l.Calls[name]; {
		case n.Replica && (Writes(name) || wire.Is(name, wire.Command.Publishes)):
			l.move(name, 1, Replication)
		case recorded(name):
		case c.Mean() >= BlockingUsec && c.Calls < MinSlowRate && l.Period != Untimed:
			l.move(name, 1, tooRare)
		case l.Period != Interval && e.HasSufficientRecording():
			l.move(name, 1, notRecorded) // the recording is of the current load, and these counters are not
		}
	}
}

// accompaniesRequests reports whether clients send the named command along with other commands, as
// they do with MULTI, with CLIENT CACHING, or with the PING that tests a pooled connection. The
// command has the calls c, on a node with the given total calls per second.
func accompaniesRequests(name string, c Calls, total float64) bool {
	const minShare, maxShare, maxUsec = 0.02, 0.55, 10
	switch name {
	case "multi", "exec", "watch", "unwatch", "discard", "asking":
		return true
	case "client", "client|caching", "client|reply", "ping", "readonly":
		return c.Calls > minShare*total && c.Calls < maxShare*total && c.Mean() < maxUsec
	}
	return false
}

// scripts returns the calls of EVAL and similar commands.
func (l *Load) scripts() (sum Calls) {
	for _, name := range l.Names() {
		if IsScript(name) {
			sum = sum.Plus(l.Calls[name])
		}
	}
	return sum
}

// callsPerScript returns how often a script calls each command, judging by how much more often the
// command runs on the primary with the most scripts than on the one with the fewest. It returns nil
// if they run about as many.
func (e *Evidence) callsPerScript() map[string]float64 {
	nodes := slices.DeleteFunc(e.MeasuredNodes(), func(n *Node) bool { return n.Replica || n.Load.Period != Interval })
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
	for _, name := range l.Names() {
		c := l.Calls[name]
		times := math.Round(c.Calls / scripts.Calls)
		exact := math.Abs(c.Calls-times*scripts.Calls)*l.Seconds < 1.5 && scripts.Calls*l.Seconds > MinCalls
		switch {
		case IsScript(name) || wire.Is(name, wire.Command.Blocks) || c.Usec > scripts.Usec:
		case exact && times >= 1 && times <= 3:
			l.move(name, 1, InScript)
			unspent -= c.Usec
		case perScript != nil && c.Usec < unspent && perScript[name] > 0.01:
			share := min(1, perScript[name]*scripts.Calls/c.Calls)
			l.AmbiguousShare += share * c.Calls / all
			l.move(name, share, InScript)
		case perScript == nil:
			candidates, rest = append(candidates, name), rest.Plus(c)
		}
	}
	possible := min(1, max(0, unspent)/max(rest.Usec+minCallUsec*rest.Calls, 1e-9))
	share := possible
	if l.CountsReads {
		sent := l.Rate() + l.Total(func(t Treatment) bool { return t != InScript }).Calls
		share = min(possible, max(0, sent-l.Requests)/max(rest.Calls, 1e-9))
	}
	l.AmbiguousShare += share * rest.Calls / l.Rate()
	if l.CountsReads && l.AmbiguousShare > 0.01 {
		for _, name := range candidates {
			l.move(name, share, InScript)
		}
	}
}

// IsUnidentified reports whether name stands for calls that no source names.
func IsUnidentified(name string) bool { return name == UnknownRead || name == UnknownWrite }

// Unidentified returns the calls per second that no source names.
func (l *Load) Unidentified() float64 {
	return l.Calls[UnknownRead].Calls + l.Calls[UnknownWrite].Calls
}

// IsMostlyUnidentified reports whether no source names the majority of the calls.
func (l *Load) IsMostlyUnidentified() bool { return l.Unidentified() > l.Rate()/2 }

// Ledger returns the calls of all nodes: first the client load, and then the calls
// that it gives rise to. Within each group, the most significant entries come first.
func (e *Evidence) Ledger() (all []LedgerEntry) {
	for _, n := range e.MeasuredNodes() {
		for _, entry := range n.Load.Entries() {
			i := slices.IndexFunc(all, func(o LedgerEntry) bool {
				return o.Name == entry.Name && o.Treatment == entry.Treatment
			})
			if i < 0 {
				all = append(all, entry)
			} else {
				all[i].Calls = all[i].Plus(entry.Calls)
			}
		}
	}
	total := ClientTotal(all)
	rank := func(entry LedgerEntry) float64 {
		if entry.IsClientLoad() {
			return entry.Significance(total)
		}
		return -1 / entry.Calls.Calls
	}
	slices.SortStableFunc(all, func(a, b LedgerEntry) int { return cmp.Compare(rank(b), rank(a)) })
	return all
}

// Significance returns the larger of c's shares of the calls and of the time in total.
func (c Calls) Significance(total Calls) float64 {
	return max(c.Calls/max(total.Calls, 1e-9), c.Usec/max(total.Usec, 1e-9))
}

// ClientTotal adds up the entries that are client load.
func ClientTotal(entries []LedgerEntry) (sum Calls) {
	for _, entry := range entries {
		if entry.IsClientLoad() {
			sum = sum.Plus(entry.Calls)
		}
	}
	return sum
}

// MeasuredUsec returns the execution time of the identified client load. It returns 0 if
// so many calls are unidentified that shares of this time would mislead.
func MeasuredUsec(entries []LedgerEntry) float64 {
	named := ClientTotal(slices.DeleteFunc(slices.Clone(entries), func(entry LedgerEntry) bool {
		return IsUnidentified(entry.Name)
	}))
	if named.Calls < (1-MaterialShare)*ClientTotal(entries).Calls {
		return 0
	}
	return named.Usec
}

// ShowsCosts reports whether n served enough client commands for its CPU time to show
// what they cost. A replica that only applies writes never sends a reply, so it does not.
func (n *Node) ShowsCosts() bool {
	l := n.Load
	return l != nil && !n.ChangedRole() && l.CPU > 0 && l.Rate()*l.Seconds >= MinCalls && l.Rate() >= MinRate &&
		l.Rate() >= l.Replicated().Calls
}

// MaterialShare is the fraction of a node's work, or of its calls, from which an omission
// or an ambiguity changes the conclusions.
const MaterialShare = 0.1
