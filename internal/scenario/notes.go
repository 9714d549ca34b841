package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/measurement"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// Notes returns what is valid but probably not meant, such as a TTL that is longer than the run. Each note names its
// strategies, if those are not all.
func (s *Scenario) Notes() []string {
	var texts []string
	affected := map[string][]string{}
	for i := range s.Strategies {
		settings := &s.Strategies[i].Settings
		for _, text := range append(settings.notes(), settings.random.notes(s.Seed)...) {
			if affected[text] == nil {
				texts = append(texts, text)
			}
			affected[text] = append(affected[text], s.Strategies[i].Name)
		}
	}
	for i, text := range texts {
		if names := affected[text]; len(names) < len(s.Strategies) {
			texts[i] += " (under " + strings.Join(names, ", ") + ")"
		}
	}
	const long = 10 * time.Minute
	if cpu := s.EstimateCPU(); cpu > long {
		texts = append(texts, fmt.Sprintf("seeds: all runs together take about %s of one core. Use fewer seeds, a shorter "+
			"duration, or --max-time", cpu.Round(time.Minute)))
	}
	return append(texts, s.unusedSettingNotes()...)
}

// notes returns the notes on one strategy, each with the path of the setting.
func (s *Settings) notes() (notes []string) {
	run := s.Warmup + s.Duration
	note := func(path, format string, args ...any) {
		text := fmt.Sprintf(format, args...)
		notes = append(notes, fmt.Sprintf("%s: %s. The run takes %v, warm-up included", path, text, run))
	}
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if w.Sample > 0 {
			notes = append(notes, fmt.Sprintf("workload.%s.count: a sample of %d stands for %d. Memory and the shares of hot keys "+
				"are those of all; stored keys are extrapolated; expiries, misses and hits of local caches are those of the sample", w.Name, w.Sample, w.Count))
		}
		// What is lacking at the end may be no more than the pause after the last command.
		if ends := w.ReplayEnd(); ends > 0 && ends < run-run/100 {
			note("workload."+w.Name, "the recording ends after %v, and no commands follow. Set loop = true, or a shorter duration", ends.Round(time.Millisecond))
		}
		if ttl := w.TTL.Mean(); ttl >= run && w.PrefillRatio() == 0 {
			note("workload."+w.Name+".ttl", "the TTL of %v is longer than the run, so no key expires", ttl)
		}
		if w.Kind == "keys" && w.Count == 1 && !slices.ContainsFunc(w.Sent(), isNonCounterCommand) {
			notes = append(notes, fmt.Sprintf("workload.%s: a key that is only counted up or down can be split. Set kind = "+
				"\"counter\", for shards = 16 and simulate advise", w.Name))
		}
		notes = append(notes, w.commandNotes()...)
		if w.FlushInterval >= run {
			note("workload."+w.Name+".flush_interval", "the interval is longer than the run, so no sum is sent by it")
		}
	}
	notes = append(notes, s.queueNotes()...)
	if n := &s.Node; s.Cluster.GridMembers() > 0 && (n.AppendOnly || n.Save != "" || n.IOThreads > 1) {
		notes = append(notes, fmt.Sprintf("node: appendonly, save and io_threads are settings of Redis, which %s lacks. Each of "+
			"its threads acts as Redis would", s.Cluster.Kind))
	}
	if c := &s.Client.Cache; c.Entries > 0 && !c.Tracks() && c.TTL.At(0) >= run {
		note("client.cache.ttl", "the TTL of %v is longer than the run, so no entry expires", c.TTL)
	}
	if ttl := s.Origin.TTL; s.Origin.Enabled() && !s.Origin.Warm && ttl.At(0) >= run {
		note("origin.ttl", "the TTL of %v is longer than the run, so no value expires", ttl)
	}
	if trip := 2 * s.Network.OneWay.Mean(); trip >= run {
		note("network.latency", "a mean round trip takes %v, so no reply arrives", trip)
	}
	for i := range s.Events {
		if caveat := s.persistenceCaveat(&s.Events[i]); caveat != "" {
			notes = append(notes, "event."+s.Events[i].Name+": "+caveat)
		}
	}
	if timeout, path := s.FailureTimeout(); timeout > 0 {
		for i := range s.Events {
			if e := &s.Events[i]; outlastsTimeout(e, timeout) && time.Duration(e.When.At)+timeout >= run {
				note("event."+e.Name, "the node is PFAIL only after %s = %v, which is after the run", path, timeout)
			}
		}
	}
	return notes
}

// persistenceCaveat says how a real process differs that restarts from files without the last writes; "" if it does not.
func (s *Settings) persistenceCaveat(e *fault.Event) string {
	switch n := &s.Node; {
	case !e.Restarts() || e.Do == fault.DoRestart || e.When.Never():
	case !n.AppendOnly && n.Save != "":
		return "the process restarts empty, or with all its data if keep_data = true. A real one has its last snapshot"
	case n.AppendOnly && n.AppendFsync != "always" && e.Do == fault.DoCrashHost && e.KeepData:
		return "the process restarts with all its data. A real one lacks the writes since its last fsync"
	}
	return ""
}

// isNonCounterCommand reports whether a command does something else than count.
func isNonCounterCommand(c wire.Command) bool {
	return c != wire.INCR && c != wire.DECR
}

// outlastsTimeout reports whether an event, at a time that is known, ends a node for longer than others have patience.
func outlastsTimeout(e *fault.Event, timeout time.Duration) bool {
	w := &e.When
	return (e.Do == fault.DoKill || e.Do == fault.DoCrashHost) && (e.For == 0 || e.For > timeout) &&
		w.After == "" && w.Rule == nil && w.At != sim.Never
}

// FailureTimeout returns for how long a node may be silent before another suspects it, and the
// setting that says so; 0 where nobody does.
func (s *Settings) FailureTimeout() (time.Duration, string) {
	switch c := &s.Cluster; {
	case c.NumSentinels() > 0:
		return c.DownAfter, "cluster.down_after"
	case c.Gossip && c.HasSlots():
		return c.NodeTimeout, "cluster.node_timeout"
	}
	return 0, ""
}

// UnguardedStrategies returns the strategies of which a latency is claimed to be short, and nothing
// that would fail if operations did: latencies are those of operations that succeed.
func (s *Scenario) UnguardedStrategies() (names []string) {
	guards := []string{"errors.rate", "errors.count", "throughput"}
	short, guarded := map[string]bool{}, map[string]bool{}
	for _, t := range s.Thresholds {
		m, _ := measurement.FindMetric(t.Quantity.Metric)
		if m.IsLatency() && t.Reference == nil && strings.HasPrefix(t.Op, "<") {
			short[t.Strategy] = true
		}
		if slices.Contains(guards, t.Quantity.Metric) {
			guarded[t.Strategy] = true
		}
	}
	for i := range s.Strategies {
		if name := s.Strategies[i].Name; short[name] && !guarded[name] {
			names = append(names, name)
		}
	}
	return names
}
