package evidence

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
)

// A Period is the kind of time span over which a [Load] was measured.
type Period int

// The kinds of period.
const (
	Untimed      Period = iota // the counters come without a clock, so only their proportions are known
	Instant                    // the counters are scaled to instantaneous_ops_per_sec
	SinceStartup               // the whole uptime
	Interval                   // the time between two samples
)

// A Load is a server's average activity per second over a period.
type Load struct {
	CPU      float64          // main thread utilization, as a fraction of a core; 0 if unknown
	Calls    map[string]Calls // the commands to simulate, by name
	Requests float64          // socket reads for those commands; a pipeline counts once
	BytesOut float64          // bytes sent to clients
	Seconds  float64          // length of the period

	Period       Period        // what Seconds spans
	First, Last  *Sample       // samples at the start and the end of the period
	Others       []LedgerEntry // all calls that are not in Calls
	CountsReads  bool          // whether Requests is measured; Redis counts reads since 6.0
	SocketWrites float64       // writes to client sockets
	BytesIn      float64       // bytes received
	Processed    float64       // commands of all kinds; 0 if unknown
	Hits, Misses float64       // key lookups
	ListsAll     bool          // whether total_commands_processed confirms that commandstats is complete

	IOThreads IOThreadLoad

	AmbiguousShare float64 // fraction of the calls that may come from either scripts or clients
	WallTimeRatio  float64 // execution time divided by CPU time, if Calls were scaled down to fit; otherwise 0
	LeftOutCPU     float64 // part of CPU that is due to calls that are left out
	UnexplainedCPU float64 // part of CPU that no command explains
}

// Rate returns the application commands per second.
func (l *Load) Rate() float64 { return sumCalls(l.Calls).Calls }

// Usec returns the execution time of application commands, in microseconds per
// second.
func (l *Load) Usec() float64 { return sumCalls(l.Calls).Usec }

// Bytes returns the bytes per second that the node exchanges with clients.
func (l *Load) Bytes() float64 { return l.BytesIn + l.BytesOut }

// Share returns the [Calls.Significance] of part within whole, which are per second on a node with load l. It takes
// whole to be at least a light load. On a node that does almost nothing, health checks and monitoring would otherwise
// be a large share of everything.
func (l *Load) Share(part, whole Calls) float64 {
	const lightRate = 100 // ops/s
	least := Calls{Calls: lightRate, Usec: MinCPU * 1e6}
	if l.Period == Untimed { // The scale is arbitrary, so only the commands of all kinds can serve as a measure.
		least = Calls{Calls: PlaceholderRate}
	}
	return part.Significance(Calls{Calls: max(whole.Calls, least.Calls), Usec: max(whole.Usec, least.Usec)})
}

// sumCalls adds up the calls in name order, so that the floating-point result is
// deterministic.
func sumCalls(calls map[string]Calls) (sum Calls) {
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		sum = sum.Plus(calls[name])
	}
	return sum
}

// load returns the server's average activity, or nil if it is unknown. In order of
// preference, it uses an interval between INFO samples without any of the toolTimes, the interval between all
// of them, the cluster's peak in the monitoring history, or a single sample's totals.
func (s *Server) load(toolTimes []float64, peak [2]float64) *Load {
	if s == nil {
		return nil
	}
	if l := s.undisturbedLoad(toolTimes); l != nil {
		return l
	}
	for _, c := range []clock{unixClock, uptimeClock} {
		if l := loadBetween(s.samplesOn(c), c.minSeconds); l != nil {
			return l
		}
	}
	if l := loadBetween(samplesAround(s.history(), peak), 0.5); l != nil {
		return l
	}
	return loadFromTotals(s.Latest())
}

// loadFromTotals returns the activity that a single sample shows, or nil if it has no
// command counters.
func loadFromTotals(s *Sample) *Load {
	calls, current := max(s.Processed(), sumCalls(s.Commands).Calls), s.Numbers["instantaneous_ops_per_sec"]
	if calls == 0 {
		return nil
	}
	seconds, p := calls/PlaceholderRate, Untimed
	if up := s.Numbers["uptime_in_seconds"]; up > 0 && !s.WasReset() {
		seconds, p = up, SinceStartup
	} else if current > 0 {
		seconds, p = calls/current, Instant
	}
	l := loadFromDelta(newSample(), s, seconds)
	l.Period = p
	if p != SinceStartup {
		l.CPU = 0
	}
	return l
}

// resetCommand is the name of CONFIG RESETSTAT in commandstats since Redis 7.0. It is counted
// after it has cleared the counters.
const resetCommand = "config|resetstat"

// WasReset reports whether the counters in s are known to cover less than the uptime.
func (s *Sample) WasReset() bool {
	const internalClients = 2 // links that the server opened, such as the one to its primary
	accepted, known := s.Numbers["total_connections_received"]
	return s.Commands[resetCommand].Calls > 0 || known && accepted+internalClients < s.Numbers["connected_clients"]
}

// loadBetween returns the activity between the first and last usable samples,
// skipping any from before a counter reset. It returns nil if they are less than
// minSeconds apart.
func loadBetween(all []*Sample, minSeconds float64) *Load {
	hasCommands := func(s *Sample) bool { return len(s.Commands) > 0 }
	hasTotal := func(s *Sample) bool { return s.Processed() > 0 }
	for _, usable := range []func(*Sample) bool{
		func(s *Sample) bool { return hasCommands(s) && (s.cpu() > 0 || s.FromMonitoring) },
		func(s *Sample) bool { return hasTotal(s) && s.cpu() > 0 },
		hasCommands, hasTotal,
	} {
		samples := slices.DeleteFunc(slices.Clone(all), func(s *Sample) bool { return !usable(s) })
		for ; len(samples) > 1; samples = samples[1:] {
			first, last := samples[0], samples[len(samples)-1]
			if last.At-first.At >= minSeconds && last.follows(first) {
				return loadFromDelta(first, last, last.At-first.At)
			}
		}
	}
	return nil
}

// Has reports whether s has all of the given numeric fields. A missing field is not zero.
func (s *Sample) Has(fields ...string) bool {
	return !slices.ContainsFunc(fields, func(name string) bool { _, found := s.Numbers[name]; return !found })
}

// Processed returns the cumulative number of commands of all kinds, or 0 if it is unknown.
func (s *Sample) Processed() float64 { return s.Numbers["total_commands_processed"] }

// HasMainThreadCPU reports whether s has the CPU time of the main thread, which INFO
// reports since Redis 6.2.
func (s *Sample) HasMainThreadCPU() bool { return s.Numbers["used_cpu_user_main_thread"] > 0 }

// HasSystemCPU reports whether [Sample.cpu] includes the time spent in the kernel.
func (s *Sample) HasSystemCPU() bool {
	return s.Has("used_cpu_sys_main_thread") || !s.HasMainThreadCPU() && s.Has("used_cpu_sys")
}

// cpu returns the CPU time in seconds of the main thread, or else of the whole
// process. It returns 0 if the user time, which INFO lists last, is missing.
func (s *Sample) cpu() float64 {
	switch {
	case s.HasMainThreadCPU():
		return s.Numbers["used_cpu_sys_main_thread"] + s.Numbers["used_cpu_user_main_thread"]
	case s.Numbers["used_cpu_user"] > 0:
		return s.Numbers["used_cpu_sys"] + s.Numbers["used_cpu_user"]
	}
	return 0
}

// follows reports whether s can be a later sample than earlier, with no counter
// reset in between.
func (s *Sample) follows(earlier *Sample) bool {
	checked := s.Processed() > 0 && earlier.Processed() > 0 // then a missing command means truncated output
	for name, c := range earlier.Commands {
		later, listed := s.Commands[name]
		if (listed || !checked) && IsApplicationCommand(name) && later.Calls < c.Calls {
			return false
		}
	}
	if len(earlier.Commands) > 0 && s.Commands[resetCommand].Calls > 0 &&
		s.Commands[resetCommand] != earlier.Commands[resetCommand] {
		return false
	}
	for _, name := range []string{
		"total_connections_received", "total_net_input_bytes", "total_net_output_bytes", "keyspace_hits",
		"keyspace_misses",
	} {
		if s.Has(name) && s.Numbers[name] < earlier.Numbers[name] {
			return false
		}
	}
	return (!checked || s.Processed() >= earlier.Processed()) && (s.cpu() >= earlier.cpu() || s.cpu() == 0)
}

// loadFromDelta returns the average activity between two samples taken the given
// number of seconds apart. Its Calls hold commands of all kinds.
func loadFromDelta(from, to *Sample, seconds float64) *Load {
	sinceZero := len(from.Numbers)+len(from.Commands) == 0
	l := &Load{Calls: map[string]Calls{}, Seconds: seconds, Period: Interval, First: from, Last: to}
	l.Requests, l.SocketWrites = l.RateOf("total_reads_processed"), l.RateOf("total_writes_processed")
	l.BytesIn = l.RateOf("total_net_input_bytes")
	l.Processed = l.RateOf("total_commands_processed")
	l.Hits, l.Misses = l.RateOf("keyspace_hits"), l.RateOf("keyspace_misses")
	replicated := l.RateOf("total_net_repl_output_bytes")
	if !to.Has("total_net_repl_output_bytes") {
		// before Redis 7.0; the offset may predate the process
		replicated = float64(to.Numbers["connected_slaves"] *
			min(l.RateOf("master_repl_offset"), l.RateOf("total_net_input_bytes")))
	}
	l.BytesOut = max(0, l.RateOf("total_net_output_bytes")-replicated)
	switch {
	case !sinceZero && to.HasSystemCPU() != from.HasSystemCPU(): // the difference would be meaningless
	case to.HasMainThreadCPU() && (from.HasMainThreadCPU() || sinceZero || from.FromMonitoring):
		l.CPU = (to.cpu() - from.cpu()) / seconds
	case to.Numbers["used_cpu_user"] > 0 && (from.cpu() > 0 || sinceZero):
		l.CPU = min(l.RateOf("used_cpu_sys")+l.RateOf("used_cpu_user"), 1) // it includes background threads
	}
	changes := commandChanges(from, to, l.Processed*seconds)
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		c := changes[name].ScaledBy(1 / seconds)
		l.Calls[ledgerName(name)] = l.Calls[ledgerName(name)].Plus(c)
	}
	l.ListsAll = l.Processed > 0 && math.Abs(l.Processed-l.Rate())*seconds <= countSlack && to.listsCommandsOf(from) &&
		(len(from.Commands) > 0 || sinceZero)
	l.addUnlisted(l.Processed, l.Hits+l.Misses)
	l.CountsReads = l.Requests > 0
	if !l.CountsReads {
		l.Requests = l.Rate()
	}
	return l
}

// RateOf returns the increase per second of a counter in INFO, or 0 if it is unknown. INFO lists an
// error only once it has occurred.
func (l *Load) RateOf(name string) float64 {
	if !l.First.Has(name) && len(l.First.Numbers)+len(l.First.Commands) > 0 && !strings.HasPrefix(name, "errorstat_") {
		return 0
	}
	return max(0, l.Last.Numbers[name]-l.First.Numbers[name]) / l.Seconds
}

// countSlack is the largest expected difference, in calls, between a complete commandstats and
// total_commands_processed. The two count a blocked command at different times.
const countSlack = 10

// listsCommandsOf reports whether s lists every command that the earlier sample does.
func (s *Sample) listsCommandsOf(earlier *Sample) bool {
	for name := range earlier.Commands {
		if _, listed := s.Commands[name]; !listed {
			return false
		}
	}
	return true
}

// commandChanges returns the calls of each command between two samples. total is the
// number of all calls between them, or 0 if it is unknown.
func commandChanges(from, to *Sample, total float64) map[string]Calls {
	changes := map[string]Calls{}
	added := map[string]Calls{}
	for name, c := range to.Commands {
		switch earlier, listed := from.Commands[name]; {
		case !listed:
			added[name] = c
		case earlier.Usec == 0 && earlier.Calls >= MinCalls: // redis_exporter has a separate metric for the time
			changes[name] = Calls{Calls: c.Calls - earlier.Calls}
		default:
			changes[name] = Calls{c.Calls - earlier.Calls, max(0, c.Usec-earlier.Usec)}
		}
	}
	// A command that appears only in the later sample is assumed to be new, unless it has more calls
	// than the interval can explain, which means that the earlier sample is truncated.
	left := total - sumCalls(changes).Calls
	for name, c := range added {
		if total == 0 || from.Processed() == 0 || c.Calls <= 2*max(left, countSlack) {
			changes[name] = c
		}
	}
	maps.DeleteFunc(changes, func(_ string, c Calls) bool { return c.Calls <= 0 })
	return changes
}

// addUnlisted adds the calls that total_commands_processed counts and commandstats
// does not list, as happens with plain INFO and with truncated output. lookups is the
// rate of keyspace hits and misses, which only reads cause.
func (l *Load) addUnlisted(processed, lookups float64) {
	const tolerance = 0.01 // the counters differ slightly, for example in rejected calls
	unlisted := processed - l.Rate()
	if unlisted <= tolerance*processed {
		return
	}
	for _, name := range l.Names() {
		if IsApplicationCommand(name) && !Writes(name) {
			lookups -= l.Calls[name].Calls
		}
	}
	reads := min(max(0, lookups), unlisted)
	for name, rate := range map[string]float64{UnknownRead: reads, UnknownWrite: unlisted - reads} {
		if rate > 0 {
			l.Calls[name] = Calls{Calls: rate}
		}
	}
}

// nameUnlistedCalls divides the unidentified calls of n among the recorded commands that
// its commandstats does not list. Otherwise the scenario would send them twice: once as
// recorded, and once as unknown commands.
func (e *Evidence) nameUnlistedCalls(n *Node) {
	l, mix := n.Load, map[string]float64{}
	for _, t := range e.recordingsFor(n) {
		for _, calls := range []map[string]float64{t.Counts, t.ScriptedCalls} {
			for name, count := range calls {
				if _, listed := l.Calls[name]; !listed && !(n.Replica && Writes(name)) {
					mix[name] += count
				}
			}
		}
	}
	unlisted := l.Calls[UnknownRead].Calls
	if !n.Replica { // a replica's writes come from its primary
		unlisted += l.Calls[UnknownWrite].Calls
	}
	if len(mix) == 0 || unlisted == 0 {
		return
	}
	delete(l.Calls, UnknownRead)
	if !n.Replica {
		delete(l.Calls, UnknownWrite)
	}
	recorded := Sum(mix)
	for name, count := range mix {
		l.Calls[name] = Calls{Calls: unlisted * count / recorded}
	}
}

// CommandsPerRead returns the mean number of commands per socket read on the
// primaries, based on total_reads_processed.
func (e *Evidence) CommandsPerRead() float64 {
	commands, reads := 0.0, 0.0
	for _, n := range e.MeasuredNodes() {
		if !n.Replica {
			commands += n.Load.Rate()
			reads += n.Load.Requests
		}
	}
	return commands / max(reads, 1e-9)
}

// MeasuredNodes returns the nodes whose load is known.
func (e *Evidence) MeasuredNodes() []*Node {
	return slices.DeleteFunc(slices.Clone(e.Nodes), func(n *Node) bool { return n.Load == nil })
}

// maxNodeRate is an upper bound on the ops/s of any real node.
const maxNodeRate = 20e6

// measureLoads sets each node's Load.
func (e *Evidence) measureLoads() {
	toolTimes, peak := e.toolTimes(), e.peakInterval()
	e.Calls = map[string]Calls{}
	e.addIOThreadConfig()
	for _, n := range e.Nodes {
		n.Load = e.plausible(n.Server.load(toolTimes, peak))
		if n.Load == nil {
			continue
		}
		if n.Load.CPU > 0 && !n.Load.Last.HasSystemCPU() {
			e.AddNote("%s: the system CPU time is missing, so the CPU usage is understated", n.Load.Last.source)
		}
		if n.Load.CPU == 1 && !n.Load.Last.HasMainThreadCPU() {
			e.AddNote("%s: the process uses a core or more, including background threads. "+
				"Its main thread is assumed to be at 100%%", n.Load.Last.source)
		}
		if n.Load.Period != Interval && n.Load.Last.WasReset() {
			e.AddNote("%s: the statistics have been reset, as by CONFIG RESETSTAT, "+
				"so they cover an unknown part of the uptime", n.Load.Last.source)
		}
		counted := len(n.Samples)
		if counted > 1 && n.Load.Period != Interval {
			e.AddNote("%s: using only one of %d INFO replies, because they have no clock, are too close in time, "+
				"span a reset, or come from different servers without a run_id", n.Load.Last.source, counted)
		}
		e.accountForIOThreads(n)
		e.nameUnlistedCalls(n)
	}
	perScript := e.callsPerScript()
	for _, n := range e.MeasuredNodes() {
		e.classify(n, perScript)
	}
	for _, n := range e.MeasuredNodes() {
		n.Load.accountForCPU()
		for name, c := range n.Load.Calls {
			e.Calls[name] = e.Calls[name].Plus(c)
		}
	}
}

// plausible returns l without the counters that no single thread could produce, or
// nil if its rate or CPU time is impossible.
func (e *Evidence) plausible(l *Load) *Load {
	const maxCores = 1.5 // allows for clock error
	if l == nil {
		return nil
	}
	if l.CPU > maxCores || l.Rate() > maxNodeRate {
		e.AddNote("%s: these counters imply %.3g ops/s at %.0f%% CPU, which is impossible, "+
			"so they are ignored. Collect them again",
			l.Last.source, l.Rate(), 100*l.CPU)
		return nil
	}
	if l.CPU > 0 && l.CPU < IdleCPU/10 && l.Usec() > 2*l.CPU*1e6 {
		e.AddNote(
			"%s: the CPU time is too low for these commands, so it is ignored. It may be that of a forked child, "+
				"as in some crash reports",
			l.Last.source)
		l.CPU = 0
	}
	const maxCallUsec, maxWallCores = 3600e6, 100 // a module's threads add their time to its commands
	for _, name := range l.Names() {
		if c := l.Calls[name]; c.Mean() > maxCallUsec || l.Period != Untimed && c.Usec > maxWallCores*1e6 {
			e.AddNote("%s: the execution time of %s is impossible, so it is ignored. "+
				"The server's clock may have jumped",
				l.Last.source, name)
			l.Calls[name] = Calls{Calls: c.Calls}
		}
	}
	return l
}

// scriptedShares returns the fraction of each command's calls on n that came from
// scripts, according to the recordings.
func (e *Evidence) scriptedShares(n *Node) map[string]float64 {
	calls, shares := map[string]float64{}, map[string]float64{}
	for _, t := range e.recordingsFor(n) {
		for name, n := range t.ScriptedCalls {
			shares[name] += n
		}
		for name, n := range t.Counts {
			calls[name] += n
		}
	}
	for name := range shares {
		shares[name] /= shares[name] + calls[name]
	}
	return shares
}

// AnyLoad reports whether the load of any node has the given property.
func (e *Evidence) AnyLoad(property func(*Load) bool) bool {
	return slices.ContainsFunc(e.MeasuredNodes(), func(n *Node) bool { return property(n.Load) })
}

// PlaceholderRate is the ops/s of a scenario whose real load is unknown.
const PlaceholderRate = 1000

// WorstLoad returns the node whose load has the largest value, and that value. The node is nil if
// no value is positive.
func (e *Evidence) WorstLoad(value func(*Load) float64) (worst *Node, most float64) {
	for _, n := range e.MeasuredNodes() {
		if v := value(n.Load); v > most {
			worst, most = n, v
		}
	}
	return worst, most
}

// BusiestNode returns the node with the highest CPU utilization, or else the first one.
func (e *Evidence) BusiestNode() *Node {
	n, _ := e.WorstLoad(func(l *Load) float64 { return l.CPU })
	return cmp.Or(n, e.Nodes[0])
}

// CPU returns the CPU utilization of n, or 0 if it is unknown.
func (n *Node) CPU() float64 { return cmp.Or(n.Load, new(Load)).CPU }

// The least evidence from which the importer draws conclusions.
const (
	MinCalls           = 100          // for a command mix or a rate
	MinRate            = 1            // ops/s below which a node counts as idle
	MinRecordedSeconds = 0.5          // for a rate from MONITOR
	MinUptimeSeconds   = 60           // before that, counters mostly show the startup
	MinCPU             = 10 * IdleCPU // below that, CPU time is mostly timers and monitoring
)
