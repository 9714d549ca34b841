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

// A Load is what a server did in a second, on average over some time.
type Load struct {
	CPU      float64          // share of a core that its main thread took
	Calls    map[string]Calls // by name: calls of clients
	Requests float64          // reads from connections, whoever sent them: commands that are pipelined are one
	Out      float64          // bytes to clients
	Asking   float64          // commands for slots that it imports
	Seconds  float64          // length of that time
	Since    bool             // it is the time since the server started, or since CONFIG RESETSTAT
	last     *Sample          // at its end
}

// Rate returns the calls of clients.
func (l *Load) Rate() float64 { return l.sum(func(c Calls) float64 { return c.Calls }) }

// usec returns how long they run.
func (l *Load) usec() float64 { return l.sum(func(c Calls) float64 { return c.Usec }) }

// arrivals returns how many reads from connections a second of the simulation has: those that there were or, if nobody
// knows which commands came together, one for each. Each then has its part of the cost of a read.
func (l *Load) arrivals(work []Workload) float64 {
	if pipelines(work) {
		return l.Requests
	}
	return max(l.Requests, l.Rate())
}

// pipelines reports whether it is known which commands come in pipelines.
func pipelines(work []Workload) bool {
	return slices.ContainsFunc(work, func(w Workload) bool { return w.Pipeline > 1 })
}

// sum adds up something of all commands, in the order of their names: a sum of floats depends on it.
func (l *Load) sum(of func(Calls) float64) (sum float64) {
	for _, name := range slices.Sorted(maps.Keys(l.Calls)) {
		sum += of(l.Calls[name])
	}
	return sum
}

// load returns what a server did between its first and last sample or, if all that is known is a history, at the peak
// of the cluster; nil if nobody knows.
func (s *Server) load(peak *Day) *Load {
	if s == nil {
		return nil
	}
	kept := slices.Clone(s.Samples)
	slices.SortStableFunc(kept, func(a, b *Sample) int { return cmp.Compare(a.At, b.At) })
	clock := func(x *Sample) bool { return !x.History && x.At > 1e9 }
	uptime := func(x *Sample) bool { return !x.History && x.At > 0 && x.At < 1e9 }
	for _, of := range []func(*Sample) bool{clock, uptime} {
		if l := between(slices.DeleteFunc(slices.Clone(kept), func(x *Sample) bool { return !of(x) })); l != nil {
			return l
		}
	}
	if l := between(peak.around(s.history())); l != nil {
		return l
	}
	slices.Reverse(kept)
	for _, one := range kept {
		if up := one.Numbers["uptime_in_seconds"]; up > 0 && len(one.Commands) > 0 {
			l := change(newSample(), one, up)
			l.Since = true
			return l
		}
	}
	return nil
}

// between returns what happened between the first and the last sample that have everything and whose counters grow.
func between(samples []*Sample) *Load {
	samples = slices.DeleteFunc(samples, func(s *Sample) bool {
		return len(s.Commands) == 0 || s.cpu() == 0 && !s.History
	})
	samples = quiet(samples)
	for len(samples) > 1 {
		first, last := samples[0], samples[len(samples)-1]
		if last.At-first.At < 0.5 {
			return nil
		}
		if last.follows(first) {
			return change(first, last, last.At-first.At)
		}
		samples = samples[1:] // the server was restarted, or its statistics reset
	}
	return nil
}

// quiet returns the longest run of samples between which no operator searched all keys or ran MONITOR, both of which
// take much time; all samples if there is none.
func quiet(samples []*Sample) []*Sample {
	best, first := samples[:0], 0
	for i := 1; i <= len(samples); i++ {
		if i < len(samples) && samples[i].disturbed() == samples[i-1].disturbed() {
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

// disturbed returns how often operators did what takes much time.
func (s *Sample) disturbed() float64 { return s.Commands["scan"].Calls + s.Commands["monitor"].Calls }

// cpu returns the seconds that the main thread ran. Before Redis 6.2 only those of the process are known.
func (s *Sample) cpu() float64 {
	if main := s.Numbers["used_cpu_sys_main_thread"] + s.Numbers["used_cpu_user_main_thread"]; main > 0 {
		return main
	}
	return s.Numbers["used_cpu_sys"] + s.Numbers["used_cpu_user"]
}

// follows reports whether no counter is lower than in an earlier sample.
func (s *Sample) follows(earlier *Sample) bool {
	for name, c := range earlier.Commands {
		if isAsked(name) && s.Commands[name].Calls < c.Calls {
			return false
		}
	}
	return s.cpu() >= earlier.cpu()
}

// change returns what happened from one sample to another.
func change(from, to *Sample, seconds float64) *Load {
	grown := func(name string) float64 { return max(0, to.Numbers[name]-from.Numbers[name]) / seconds }
	l := &Load{CPU: (to.cpu() - from.cpu()) / seconds, Calls: map[string]Calls{}, Seconds: seconds,
		Requests: grown("total_reads_processed"), Out: grown("total_net_output_bytes") - grown("total_net_repl_output_bytes"),
		Asking: (to.Commands["asking"].Calls - from.Commands["asking"].Calls) / seconds, last: to}
	if to.Numbers["used_cpu_user_main_thread"] == 0 { // of all threads
		l.CPU = min(l.CPU, 1)
	}
	scanned := to.Commands["scan"].Calls > from.Commands["scan"].Calls
	for _, name := range slices.Sorted(maps.Keys(to.Commands)) { // the order of a sum of floats counts
		c := to.Commands[name]
		if scanned && slices.Contains(scanning, name) {
			continue
		}
		calls, usec := c.Calls-from.Commands[name].Calls, max(0, c.Usec-from.Commands[name].Usec)
		if calls <= 0 || !isAsked(name) {
			continue
		}
		l.Calls[base(name)] = l.Calls[base(name)].plus(Calls{calls, usec}.times(1 / seconds)) // with all subcommands
	}
	if l.Requests == 0 {
		l.Requests = l.Rate()
	}
	return l
}

// pipelining returns how many commands the primaries read at a time on average, by total_reads_processed.
func (e *Evidence) pipelining() float64 {
	commands, reads := 0.0, 0.0
	for _, n := range e.Primaries() {
		if n.Load != nil {
			commands += n.Load.Rate()
			reads += n.Load.Requests
		}
	}
	return commands / max(reads, 1e-9)
}

// scanning are the commands that redis-cli --bigkeys sends for each key that it finds with SCAN.
var scanning = []string{"type", "strlen", "llen", "hlen", "scard", "zcard", "xlen"}

// base returns the command of a subcommand: "xgroup" of "xgroup|create".
func base(name string) string {
	name, _, _ = strings.Cut(name, "|")
	return name
}

var _, omitted = recording.Likes()

// isAsked reports whether clients send a command for the sake of keys or channels, and not operators or nodes.
func isAsked(name string) bool { return !slices.Contains(omitted, base(name)) }

// rateMax is more commands a second than a node can serve.
const rateMax = 20e6

// possible reports whether one thread can do so much, if its clock is somewhat off.
func (l *Load) possible() bool {
	return l.CPU < 1.5 && l.Rate() < rateMax && l.usec() < 10e6
}

// measure finds out what each node did, without what scripts called.
func (e *Evidence) measure() error {
	var once []string
	scripted, day := e.scripted(), e.Day()
	e.calls = map[string]Calls{}
	for _, n := range e.Nodes {
		l := n.Server.load(day)
		if n.Load = l; l == nil {
			continue
		}
		if !l.possible() {
			return fmt.Errorf("%s: by these counters %s served %.3g commands a second at %.0f%% CPU, which no node can. Save them again",
				l.last.source, n.Address(), l.Rate(), 100*l.CPU)
		}
		if l.Since {
			once = append(once, n.Address())
		}
		inside := scripted
		if len(inside) == 0 {
			inside = guessScripted(l)
		}
		for _, name := range slices.Sorted(maps.Keys(l.Calls)) {
			if l.Calls[name] = l.Calls[name].times(1 - inside[name]); l.Calls[name].Calls < 1e-9 {
				delete(l.Calls, name)
			}
			e.calls[name] = e.calls[name].plus(l.Calls[name])
		}
	}
	if len(once) > 0 {
		e.note("%s: only one whole INFO since the counters began, so rates and CPU are means since the start. Save another one "+
			"30 seconds later", some(once))
	}
	return nil
}

// scripted returns the share of the calls of each command that came from scripts, by the recordings.
func (e *Evidence) scripted() map[string]float64 {
	calls, of := map[string]float64{}, map[string]float64{}
	for _, t := range e.Recordings {
		for name, n := range t.scripted {
			of[name] += float64(n)
		}
		for name, n := range t.calls {
			calls[name] += float64(n)
		}
	}
	for name := range of {
		of[name] /= of[name] + calls[name]
	}
	return of
}

// guessScripted returns commands that were called exactly as often as scripts, or twice or three times as often: INFO
// counts what a script calls under its own name.
func guessScripted(l *Load) map[string]float64 {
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
