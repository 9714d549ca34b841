package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/fault"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
	"hotslot/workloads/keypattern"
)

// Notes returns warnings about settings that are valid but probably unintended, such
// as a TTL longer than the run. A note that applies to only some strategies names
// them.
func (s *Scenario) Notes() []string {
	texts := s.mergeNotes(func(one *Strategy) []string {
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

// ModelNotes returns those of [Scenario.Notes] that say where the model of a library or a recording falls short.
// They also apply to searches and comparisons.
func (s *Scenario) ModelNotes() []string {
	return s.mergeNotes(func(one *Strategy) []string { return one.Settings.modelNotes() })
}

// mergeNotes returns the notes of all strategies, each once.
func (s *Scenario) mergeNotes(notesOf func(*Strategy) []string) (texts []string) {
	affected := map[string][]string{}
	for i := range s.Strategies {
		for _, text := range notesOf(&s.Strategies[i]) {
			if affected[text] == nil {
				texts = append(texts, text)
			}
			affected[text] = append(affected[text], s.Strategies[i].Name)
		}
	}
	for i, text := range texts {
		if names := affected[text]; len(names) < len(s.Strategies) {
			texts[i] += " (applies to " + firstNames(names) + ")"
		}
	}
	return texts
}

// firstNames lists a few names, and counts the rest.
func firstNames(names []string) string {
	const most = 4
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most-1], ", "), len(names)-(most-1))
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
	notes = append(notes, s.modelNotes()...)
	notes = append(notes, s.clusterNotes()...)
	notes = append(notes, s.coldStartNotes()...)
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
	for i := range s.Events {
		notes = append(notes, s.eventNotes(&s.Events[i])...)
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

// modelNotes returns the notes of [Scenario.ModelNotes] for one strategy.
func (s *Settings) modelNotes() []string {
	notes := s.libraryNotes()
	for _, w := range s.Workloads {
		if n := &s.Node; w.Recording != nil && n.Forks() && (n.Hardware != nil || n.MemoryLimit > 0) {
			notes = append(notes, fmt.Sprintf("workload.%s: the copy-on-write memory of a snapshot is not projected "+
				"for a recording. It counts in full only if a snapshot finishes during the run", w.Name))
		}
		if w.Recording != nil && w.Recording.ReadsEarlierData && w.Elements == 0 && w.StoredSize == 0 {
			notes = append(notes, fmt.Sprintf("workload.%s: its keys hold only what the recording shows. "+
				"If they had more before, set elements or stored_size", w.Name))
		}
	}
	return notes
}

// eventNotes returns the notes on what a run leaves out of e.
func (s *Settings) eventNotes(e *fault.Event) (notes []string) {
	prefix := "event." + e.Name + ": "
	if caveat := s.persistenceCaveat(e); caveat != "" {
		notes = append(notes, prefix+caveat)
	}
	if s.disturbsWarmup(e) {
		notes = append(notes, prefix+fmt.Sprintf("it begins in the warm-up, whose latency and errors are not judged. "+
			"To judge them, start it at %v or later. A warmup above 1s judges only the time after it", s.Warmup))
	}
	if s.movesExtraData(e) {
		notes = append(notes, prefix+"cluster.extra_data moves in no time, and delays no request. "+
			`To judge the migration, give that data to a workload with total_size and rate = "0/s"`)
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
	if w.Sample > 0 {
		notes = append(notes, w.SamplingNote())
	}
	if writer := s.unseenWriter(w); writer != nil {
		notes = append(notes, fmt.Sprintf("workload.%s: workload.%s writes some of its keys, but states them in "+
			"another way, so those writes cause no stale reads or invalidations. Give both the same key pattern",
			w.Name, writer.Name))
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
	notes = append(notes, s.collectionNotes(i, ranges)...)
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

// coldStartNotes returns a note if processes start with the run, but their connections open at no cost.
func (s *Settings) coldStartNotes() (notes []string) {
	const (
		free    = "open instantly and cost no CPU, so the handshakes of a deployment are not simulated"
		timeout = `client.pool.connect_timeout = "10s"`
	)
	if s.Proxy.Pods > 0 && s.Proxy.ColdStart {
		notes = append(notes, "proxy.cold_start: the connections of a proxy "+free)
	}
	switch c := &s.Client; {
	case !c.ColdStart:
	case s.Proxy.Pods > 0:
		notes = append(notes, "client.cold_start: connections to a proxy "+free)
	case c.Pipelined:
		notes = append(notes, "client.cold_start: pipelined connections "+free+". To estimate them, set "+
			"client.pipelined = false, client.pool.keep_open = true and "+timeout+
			". Each connection then carries one command at a time")
	case c.Connections == 0:
		notes = append(notes, "client.cold_start: without a pool, connections "+free+". Set client.connections "+
			"to the size of the pool, and "+timeout+", for example")
	case c.Pool.ConnectTimeout == 0:
		notes = append(notes, "client.cold_start: with client.pool.connect_timeout = 0, connections "+free+
			`. Set client.pool.connect_timeout to that of your library, such as "2s" for Jedis or "5s" for redis-py`)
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

// persistenceCaveat explains how a real process would differ when e restarts it from
// files that lack the latest writes. It returns "" if there is no difference.
func (s *Settings) persistenceCaveat(e *fault.Event) string {
	switch n := &s.Node; {
	case !e.Restarts() || e.Do.Has(fault.ShutsDown) || e.When.Never():
	case !n.AppendOnly && n.Save != "":
		return "the simulated node restarts empty, or with all its data if keep_data = true. " +
			"A real node would load its last snapshot"
	case n.AppendOnly && n.AppendFsync != "always" && e.Do == fault.DoCrashHost && e.KeepData:
		return "the simulated node restarts with all its data. A real node would lose the writes since its last fsync"
	}
	return ""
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
