package scenario

import (
	"fmt"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/text"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/fault"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
	"hotslot/workloads/keypattern"
)

// Notes returns warnings about settings that are valid but probably unintended, such
// as a TTL longer than the run. A note that applies to only some strategies names
// them. What a run leaves out is not a note, but a [result.Doubt].
func (s *Scenario) Notes() []string {
	texts := s.MergeNotes(func(one *Strategy) []string {
		return slices.Concat(one.Settings.notes(), s.fixedSettingNotes(one), one.Settings.random.notes(s.Seed))
	})
	const long = 10 * time.Minute
	if cpu := s.EstimateCPU(); cpu > long {
		texts = append(texts,
			fmt.Sprintf("seeds: the runs need about %s of CPU time in total. Use fewer seeds, a shorter "+
				"duration, or --max-time", cpu.Round(time.Minute)))
	}
	return append(texts, s.unusedSettingNotes()...)
}

// MergeNotes returns the notes of all strategies, each once.
func (s *Scenario) MergeNotes(notesOf func(*Strategy) []string) (texts []string) {
	affected := map[string][]string{}
	for i := range s.Strategies {
		for _, text := range notesOf(&s.Strategies[i]) {
			if affected[text] == nil {
				texts = append(texts, text)
			}
			affected[text] = append(affected[text], s.Strategies[i].Name)
		}
	}
	for i, note := range texts {
		if names := affected[note]; len(names) < len(s.Strategies) {
			texts[i] += " (applies to " + text.FirstFew(names) + ")"
		}
	}
	return texts
}

// notes returns the notes for one strategy, each prefixed with a setting path.
func (s *Settings) notes() (notes []string) {
	run := s.Warmup + s.Duration
	note := func(path, format string, args ...any) { notes = append(notes, s.timedNote(path, format, args...)) }
	notes = s.nodeTypeNotes()
	ranges := s.KeyRanges()
	for i := range s.Workloads {
		if s.ApplicationOf(s.Workloads[i].Name) == nil { // Otherwise, the user did not write its settings.
			notes = append(notes, s.workloadNotes(i, ranges)...)
		}
	}
	notes = append(notes, s.applicationNotes()...)
	notes = append(notes, s.queueNotes()...)
	notes = append(notes, s.libraryNotes()...)
	notes = append(notes, s.clusterNotes()...)
	noteCacheTTL := func(table string, c *cache.Config) {
		startsEmpty := c != nil && (c.StartsEmpty() || s.Client.ColdStart && c.Warm == nil)
		if startsEmpty && c.Entries > 0 && !c.Tracks() && c.TTL.At(0) >= run {
			note(table+".cache.ttl", "the TTL of %v is longer than the run, so no entry expires", c.TTL)
		}
	}
	noteCacheTTL("client", &s.Client.Cache)
	for _, w := range s.Workloads {
		noteCacheTTL("workload."+w.Name, w.Cache)
	}
	if ttl := s.Origin.TTL; s.Origin.Enabled() && s.Origin.StartsEmpty() && ttl.At(0) >= run {
		note("origin.ttl", "the TTL of %v is longer than the run, so no value expires", ttl)
	}
	if trip := 2 * s.Network.Latency.Mean(); trip >= run {
		note("network.latency", "the mean round trip takes %v, so no reply arrives", trip)
	}
	if timeout, path := s.FailureTimeout(); timeout > 0 {
		for i := range s.Events {
			if e := &s.Events[i]; outlastsTimeout(e, timeout) && time.Duration(e.When.At)+timeout >= run {
				note("event."+e.Name, "with %s = %v, the run ends before the failure is detected", path, timeout)
			}
		}
	}
	return notes
}

// timedNote returns a note on the setting at path that ends with the length of the run.
func (s *Settings) timedNote(path, format string, args ...any) string {
	text := fmt.Sprintf(format, args...)
	return fmt.Sprintf("%s: %s. The run lasts %v including warm-up", path, text, s.Warmup+s.Duration)
}

// workloadNotes returns the notes on the workload with index i.
func (s *Settings) workloadNotes(i int, ranges []KeyRange) (notes []string) {
	w, run := &s.Workloads[i], s.Warmup+s.Duration
	note := func(path, format string, args ...any) { notes = append(notes, s.timedNote(path, format, args...)) }
	if w.Sample > 0 && w.Distortion == Undistorted {
		notes = append(notes, w.samplingNote())
	}
	// Allow a 1% shortfall, which may just be the gap after the last command.
	if ends := w.ReplayEnd(); ends > 0 && ends < run-run/100 {
		note("workload."+w.Name, "the recording ends after %v, and the workload is idle from then on. "+
			"Set loop = true or shorten the duration", ends.Round(time.Millisecond))
	}
	if ttl := w.TTL.Mean(); ttl >= run && w.PrefillRatio() == 0 {
		note("workload."+w.Name+".ttl", "the TTL of %v is longer than the run, so no key expires", ttl)
	}
	if w.Kind.Accepts("mix") && w.Count == 1 && !slices.ContainsFunc(w.Sent(), isNonCounterCommand) {
		notes = append(notes,
			fmt.Sprintf("workload.%s: a key that is only incremented or decremented can be sharded. Set kind = "+
				"\"counter\" to use shards = 16 or have simulate advise try sharding", w.Name))
	}
	if w.SlowSubscribers > w.Subscribers {
		notes = append(notes,
			fmt.Sprintf("workload.%s.slow_subscribers: %d is more than subscribers = %d, so all subscribers of a "+
				"channel can be slow. It counts the slow processes across all channels", w.Name, w.SlowSubscribers,
				w.Subscribers))
	}
	notes = append(notes, w.commandNotes()...)
	notes = append(notes, w.collectionNotes(ranges)...)
	notes = append(notes, s.scriptTimeNotes(w)...)
	if w.Kind.Info().Periodic && w.Count == 1 && w.Size > 1 && keypattern.Verbs(w.KeyPattern) == "d" {
		notes = append(notes, fmt.Sprintf("workload.%s: count is 1, so each round uses the same key %d times. "+
			"For as many different keys, and their memory, set count = %[2]d", w.Name, w.Size))
	}
	if w.Count == 1 && w.Tags.PerPrimary > 0 {
		note("workload."+w.Name+".tags", "only the first tag is used. Set count to the number of keys or queues")
	}
	rises := func(other Workload) bool { return other.RisesAt() != sim.Never }
	if w.Kind.Info().Periodic && w.From != nil && *w.From >= run {
		note("workload."+w.Name+".from", "the first burst is at %v, so the workload sends nothing", *w.From)
	} else if w.Kind.Info().Periodic && w.From != nil && s.firstMeasuredRound(w) >= run {
		note("workload."+w.Name+".from", "no burst starts after the warm-up, so none is judged. Set from = %q",
			s.Warmup.String())
	} else if w.IsDaily() && w.From != nil && *w.From == s.Warmup && slices.ContainsFunc(s.Workloads, rises) {
		notes = append(notes, fmt.Sprintf("workload.%s: the job starts at %v, before the load rises. "+
			"If it can run at the peak, set from", w.Name, *w.From))
	}
	if w.BuffersWrites() && (w.BatchSize() > 1 || w.Copies > 1) {
		notes = append(notes, "workload."+w.Name+": writes to several keys or copies are sent at once, because only "+
			"single-key writes are buffered")
	}
	if w.FlushInterval >= run {
		note("workload."+w.Name+".flush_interval",
			"the interval is longer than the run, so the timer never flushes a whole interval of writes")
	}
	return notes
}

// isTimedScript reports whether c runs a script whose time is in node.costs.commands.
func (s *Settings) isTimedScript(c wire.Command) bool {
	_, ok := s.Node.Costs.TimeOf(c)
	return ok && c.IsLua()
}

// ignoresScriptCost reports whether w describes its scripts itself, although node.costs.commands has a time for them.
func (s *Settings) ignoresScriptCost(w *Workload) bool {
	return w.HasScript() && slices.ContainsFunc(w.Sent(), s.isTimedScript)
}

// scriptTimeNotes returns a note if node.costs.commands has a time for the scripts of w
// that is not the time that they take.
func (s *Settings) scriptTimeNotes(w *Workload) []string {
	if p := w.ConsumerProtocol(); p != nil && p.Has(queue.Claim) && s.isTimedScript(p.Command(queue.Claim)) {
		return []string{
			fmt.Sprintf("workload.%s: the script time in node.costs.commands is added to every script of this "+
				"queue. To slow down only another workload, set script_time there instead", w.Name),
		}
	}
	if s.ignoresScriptCost(w) {
		return []string{
			fmt.Sprintf("workload.%s: the script time in node.costs.commands does not apply to a workload with "+
				"script or script_time, except that a distribution still adds its variation. "+
				"Remove it, and use script_time", w.Name),
		}
	}
	return nil
}

// isNonCounterCommand reports whether c is neither an increment nor a decrement.
func isNonCounterCommand(c wire.Command) bool {
	return c != wire.INCR && c != wire.DECR
}

// outlastsTimeout reports whether e is scheduled by time and takes a node down for
// longer than timeout.
func outlastsTimeout(e *fault.Event, timeout time.Duration) bool {
	w := &e.When
	return e.Do.Has(fault.Crashes) && (e.For == 0 || e.For > timeout) &&
		w.After == "" && w.Alert == nil && w.At != sim.Never
}

// FailureTimeout returns how long a node may be unresponsive before it is suspected to
// have failed, and the path of the setting that controls it. It returns 0 if there is
// no failure detection.
func (s *Settings) FailureTimeout() (time.Duration, patch.Path) {
	switch c := &s.Cluster; {
	case c.NumSentinels() > 0:
		return c.DownAfter, "cluster.down_after"
	case c.Gossip && c.HasSlots():
		return c.NodeTimeout, "cluster.node_timeout"
	}
	return 0, ""
}

// clusterNotes returns the notes on settings that do not suit the kind or the size of the cluster.
func (s *Settings) clusterNotes() (notes []string) {
	if n := &s.Node; s.Cluster.GridMembers() > 0 && (n.AppendOnly || n.Save != "" || n.IOThreads > 1) {
		notes = append(notes,
			fmt.Sprintf("node: appendonly, save and io_threads are Redis settings that %s does not have. Each of "+
				"its threads is simulated as a Redis server with these settings", s.Cluster.Kind))
	}
	if n := len(s.Cluster.isolatedSlots()); n >= s.Cluster.Primaries && s.Cluster.Primaries > 1 {
		notes = append(notes, fmt.Sprintf("cluster.isolate: some of the %d slots share a primary. "+
			"Set cluster.primaries = %d or more to give each its own", n, n+1))
	}
	if !s.ExtraDataFits() {
		notes = append(notes, "cluster.extra_data: a primary's part of it exceeds maxmemory, so no key fits there. "+
			"Add primaries or memory")
	}
	return notes
}
