package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"hotslot/workloads/recording"
)

// A Load is a server's average activity per second over a measurement interval.
type Load struct {
	CPU          float64          // main thread utilization, as a fraction of a core
	Calls        map[string]Calls // application commands, by name
	Requests     float64          // socket reads from any client; a pipeline counts once
	BytesOut     float64          // bytes sent to clients
	Asking       float64          // ASKING commands, one per command for a slot being imported
	Seconds      float64          // length of the interval
	SinceStartup bool             // whether the interval is the whole uptime, because only one sample was usable
	last         *Sample          // sample at the end of the interval
}

// Rate returns the application commands per second.
func (l *Load) Rate() float64 { return l.sum(func(c Calls) float64 { return c.Calls }) }

// usec returns the execution time of application commands, in microseconds per
// second.
func (l *Load) usec() float64 { return l.sum(func(c Calls) float64 { return c.Usec }) }

// simulatedReads returns the socket reads per second that the simulation will have.
// If the workloads model pipelines, that is the measured number. Otherwise there is
// at least one read per command, and the fit spreads the cost of the real reads over
// them.
func (l *Load) simulatedReads(work []Workload) float64 {
	if hasPipelines(work) {
		return l.Requests
	}
	return max(l.Requests, l.Rate())
}

// hasPipelines reports whether any workload sends pipelines.
func hasPipelines(work []Workload) bool {
	return slices.ContainsFunc(work, func(w Workload) bool { return w.Pipeline > 1 })
}

// sum adds up a value over all commands. It goes in name order, so that the
// floating-point result is deterministic.
func (l *Load) sum(value func(Calls) float64) (sum float64) {
	for _, name := range slices.Sorted(maps.Keys(l.Calls)) {
		sum += value(l.Calls[name])
	}
	return sum
}

// load returns the server's average activity, or nil if it is unknown. In order of
// preference, it uses the interval between INFO samples, the cluster's peak in the
// monitoring history, or a single sample's totals since startup.
func (s *Server) load(peak *loadHistory) *Load {
	if s == nil {
		return nil
	}
	kept := slices.Clone(s.Samples)
	slices.SortStableFunc(kept, func(a, b *Sample) int { return cmp.Compare(a.At, b.At) })
	clock := func(x *Sample) bool { return !x.FromMonitoring && x.At > 1e9 }
	uptime := func(x *Sample) bool { return !x.FromMonitoring && x.At > 0 && x.At < 1e9 }
	for _, hasClock := range []func(*Sample) bool{clock, uptime} {
		if l := loadBetween(slices.DeleteFunc(slices.Clone(kept), func(x *Sample) bool { return !hasClock(x) })); l != nil {
			return l
		}
	}
	if l := loadBetween(peak.samplesAroundPeak(s.history())); l != nil {
		return l
	}
	slices.Reverse(kept)
	for _, one := range kept {
		if up := one.Numbers["uptime_in_seconds"]; up > 0 && len(one.Commands) > 0 {
			l := loadFromDelta(newSample(), one, up)
			l.SinceStartup = true
			return l
		}
	}
	return nil
}

// loadBetween returns the activity between the first and last usable samples,
// skipping any from before a counter reset. It returns nil if they are less than
// half a second apart.
func loadBetween(samples []*Sample) *Load {
	samples = slices.DeleteFunc(samples, func(s *Sample) bool {
		return len(s.Commands) == 0 || s.cpu() == 0 && !s.FromMonitoring
	})
	samples = undisturbedRun(samples)
	for len(samples) > 1 {
		first, last := samples[0], samples[len(samples)-1]
		if last.At-first.At < 0.5 {
			return nil
		}
		if last.follows(first) {
			return loadFromDelta(first, last, last.At-first.At)
		}
		samples = samples[1:] // the server restarted or its statistics were reset
	}
	return nil
}

// undisturbedRun returns the longest run of samples with no SCAN or MONITOR calls
// between them, since both inflate CPU usage. It returns all samples if there is no
// such run.
func undisturbedRun(samples []*Sample) []*Sample {
	best, first := samples[:0], 0
	for i := 1; i <= len(samples); i++ {
		if i < len(samples) && samples[i].disturbances() == samples[i-1].disturbances() {
			continue
		}
		if i-first > 1 && (len(best) == 0 || samples[i-1].At-samples[first].At > best[len(best)-1].At-best[0].At) {
			best = samples[first:i]
		}
		first = i
	}
	if len(best) == 0 {
		return samples
	}
	return best
}

// disturbances returns the cumulative number of SCAN and MONITOR calls.
func (s *Sample) disturbances() float64 {
	return s.Commands["scan"].Calls + s.Commands["monitor"].Calls
}

// cpu returns the main thread's CPU time in seconds. Before Redis 6.2, INFO reports
// only the time of the whole process, so cpu returns that instead.
func (s *Sample) cpu() float64 {
	if main := s.Numbers["used_cpu_sys_main_thread"] + s.Numbers["used_cpu_user_main_thread"]; main > 0 {
		return main
	}
	return s.Numbers["used_cpu_sys"] + s.Numbers["used_cpu_user"]
}

// follows reports whether s can be a later sample than earlier, with no counter
// reset in between.
func (s *Sample) follows(earlier *Sample) bool {
	for name, c := range earlier.Commands {
		if isApplicationCommand(name) && s.Commands[name].Calls < c.Calls {
			return false
		}
	}
	return s.cpu() >= earlier.cpu()
}

// loadFromDelta returns the average activity between two samples taken the given
// number of seconds apart.
func loadFromDelta(from, to *Sample, seconds float64) *Load {
	rateOf := func(name string) float64 { return max(0, to.Numbers[name]-from.Numbers[name]) / seconds }
	l := &Load{CPU: (to.cpu() - from.cpu()) / seconds, Calls: map[string]Calls{}, Seconds: seconds,
		Requests: rateOf("total_reads_processed"), BytesOut: rateOf("total_net_output_bytes") - rateOf("total_net_repl_output_bytes"),
		Asking: (to.Commands["asking"].Calls - from.Commands["asking"].Calls) / seconds, last: to}
	if to.Numbers["used_cpu_user_main_thread"] == 0 { // the CPU time includes background threads
		l.CPU = min(l.CPU, 1)
	}
	scanned := to.Commands["scan"].Calls > from.Commands["scan"].Calls
	for _, name := range slices.Sorted(maps.Keys(to.Commands)) { // sorted, so that the floating-point sums are deterministic
		c := to.Commands[name]
		if scanned && slices.Contains(bigKeysCommands, name) {
			continue
		}
		calls, usec := c.Calls-from.Commands[name].Calls, max(0, c.Usec-from.Commands[name].Usec)
		if calls <= 0 || !isApplicationCommand(name) {
			continue
		}
		l.Calls[parentCommand(name)] = l.Calls[parentCommand(name)].plus(Calls{calls, usec}.scaledBy(1 / seconds)) // merge subcommands
	}
	if l.Requests == 0 {
		l.Requests = l.Rate()
	}
	return l
}

// commandsPerRead returns the mean number of commands per socket read on the
// primaries, based on total_reads_processed.
func (e *Evidence) commandsPerRead() float64 {
	commands, reads := 0.0, 0.0
	for _, n := range e.Primaries() {
		if n.Load != nil {
			commands += n.Load.Rate()
			reads += n.Load.Requests
		}
	}
	return commands / max(reads, 1e-9)
}

// bigKeysCommands lists the commands that redis-cli --bigkeys sends for the keys it
// scans.
var bigKeysCommands = []string{"type", "strlen", "llen", "hlen", "scard", "zcard", "xlen"}

// parentCommand strips the subcommand from name, turning "xgroup|create" into
// "xgroup".
func parentCommand(name string) string {
	name, _, _ = strings.Cut(name, "|")
	return name
}

// nonApplicationCommands includes PUBLISH, which any node accepts, so that its counters say
// nothing about a slot.
var nonApplicationCommands = append(recording.Skipped(), "publish")

// isApplicationCommand reports whether the named command works on keys or channels,
// as opposed to administration, replication or connection handling.
func isApplicationCommand(name string) bool {
	return !slices.Contains(nonApplicationCommands, parentCommand(name))
}

// maxNodeRate is an upper bound on the ops/s of any real node.
const maxNodeRate = 20e6

// isPlausible reports whether a single thread could produce this load, allowing for
// clock error.
func (l *Load) isPlausible() bool {
	return l.CPU < 1.5 && l.Rate() < maxNodeRate && l.usec() < 10e6
}

// measureLoads sets each node's Load, excluding commands called from scripts.
func (e *Evidence) measureLoads() error {
	var singleSample []string
	scripted, hist := e.scriptedShares(), e.history()
	if hist != nil && slices.Max(hist.Rates) > maxNodeRate*float64(len(e.Primaries())) {
		return fmt.Errorf("the monitoring data implies %.3g ops/s at %s, which is impossible. Check the query",
			slices.Max(hist.Rates), hist.Peak.Format("2006-01-02 15:04 UTC"))
	}
	e.calls = map[string]Calls{}
	for _, n := range e.Nodes {
		l := n.Server.load(hist)
		if n.Load = l; l == nil {
			continue
		}
		if !l.isPlausible() {
			return fmt.Errorf("%s: these counters imply that %s served %.3g ops/s at %.0f%% CPU, which is impossible. Collect them again",
				l.last.source, n.Address(), l.Rate(), 100*l.CPU)
		}
		if l.SinceStartup {
			singleSample = append(singleSample, n.Address())
		}
		fromScripts := scripted
		if len(fromScripts) == 0 {
			fromScripts = guessScriptedShares(l)
		}
		for _, name := range slices.Sorted(maps.Keys(l.Calls)) {
			if l.Calls[name] = l.Calls[name].scaledBy(1 - fromScripts[name]); l.Calls[name].Calls < 1e-9 {
				delete(l.Calls, name)
			}
			e.calls[name] = e.calls[name].plus(l.Calls[name])
		}
	}
	if len(singleSample) > 0 {
		e.note("%s: only one usable INFO sample, so rates and CPU are averages since startup. Save two samples "+
			"30 seconds apart", abbreviateList(singleSample))
	}
	return nil
}

// scriptedShares returns the fraction of each command's calls that came from
// scripts, according to the recordings.
func (e *Evidence) scriptedShares() map[string]float64 {
	calls, shares := map[string]float64{}, map[string]float64{}
	for _, t := range e.Recordings {
		for name, n := range t.scriptedCalls {
			shares[name] += float64(n)
		}
		for name, n := range t.calls {
			calls[name] += float64(n)
		}
	}
	for name := range shares {
		shares[name] /= shares[name] + calls[name]
	}
	return shares
}

// guessScriptedShares is the fallback for scriptedShares. INFO counts commands
// called from a script under their own names, so a command that ran exactly one, two
// or three times per script call is assumed to come entirely from scripts.
func guessScriptedShares(l *Load) map[string]float64 {
	inside, scripts := map[string]float64{}, 0.0
	for name, c := range l.Calls {
		if isScript(name) {
			scripts += c.Calls
		}
	}
	for name, c := range l.Calls {
		times := math.Round(c.Calls / max(scripts, 1e-9))
		exact := math.Abs(c.Calls-times*scripts)*l.Seconds < 1.5 && scripts*l.Seconds > 100
		if !isScript(name) && times >= 1 && times <= 3 && exact {
			inside[name] = 1
		}
	}
	return inside
}

func isScript(name string) bool {
	return strings.HasPrefix(name, "eval") || strings.HasPrefix(name, "fcall")
}
