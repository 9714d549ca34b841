package doubt

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// This file has the detectors for the doubts about the model, and about its sample of keys.

func distortingSamples(e *Evidence, l *Limit) (all []Finding) {
	s := e.Settings
	isMain := !l.IsDefault || l.Quantity.IsLatency() // The other defaults would only repeat the doubt.
	isTooLight := isMain && l.Verdict != result.Fail && s.Distorted(scenario.DistortsLoad) != nil
	for _, name := range s.Distorted(scenario.DistortsHits) {
		f := Finding{Subject: workloadRef(name), Detail: text.Compact.Short(float64(s.MostKeys()))}
		if !isTooLight && !s.LacksKeysFor(l.Quantity) {
			if s.IgnoresSample(s.Workload(name)) {
				continue
			}
			f.Effect = result.Marks
		}
		all = append(all, f)
	}
	return all
}

// unseenWrites finds the writes that are invisible to readers in the simulation. Such writes cause stale reads, and
// decide which reads miss. If they invalidate cached values, they also add to the load, and so to the latency of every
// workload. So do deletes if the misses go to an origin.
func unseenWrites(e *Evidence, l *Limit) []Finding {
	s, q := e.Settings, l.Quantity
	return e.eachWorkload(func(i int, w *scenario.Workload) (all []Finding) {
		add := func(writer *scenario.Workload, effect result.DoubtEffect) {
			all = append(all, Finding{Subject: workloadRef(writer.Name), Effect: effect})
		}
		feelsOrigin := q.IsLatency() && s.Origin.Enabled() && (!l.IsDefault || s.MayOverloadOrigin(w))
		feelsMisses := (q.CountsMisses() || feelsOrigin) && w.ReadShare() > 0
		for j := range s.Workloads {
			other := &s.Workloads[j]
			if feelsMisses && decidesMisses(other, q) && w.IsKeptApartFrom(other) {
				add(other, result.Voids)
			} else if j < i && q.IsLatency() && s.ApplicationOf(w.Name) == nil && w.SplitsCollectionsWith(other) {
				add(other, result.Marks)
			}
		}
		isInvalidated := s.CacheOf(w).Tracks() || s.Proxy.Cache.Tracks()
		feelsInvalidations := isInvalidated && (q.IsLatency() || q.Topic == metric.AboutCaching)
		if writer := s.UnseenWriter(w); writer != nil && (q.CountsStaleReadsOf(w.Name) || feelsInvalidations) {
			add(writer, result.Voids)
		} else if writer != nil && s.ApplicationOf(w.Name) == nil {
			add(writer, result.Marks)
		}
		return all
	})
}

// decidesMisses reports whether w changes which of its keys exist, in a way that shows in q.
func decidesMisses(w *scenario.Workload, q result.Quantity) bool {
	changesKeys := w.MaySend(wire.Command.Writes) || w.HasMissingKeys()
	return slices.ContainsFunc(w.Sent(), wire.Command.Deletes) || changesKeys && q.CountsMisses()
}

func bufferedWrites(e *Evidence, l *Limit) []Finding {
	return e.workloadsWhere(func(writer *scenario.Workload) bool {
		return writer.BuffersWrites() && slices.ContainsFunc(e.Settings.Workloads, func(w scenario.Workload) bool {
			return l.Quantity.CountsStaleReadsOf(w.Name) && w.ReadShare() > 0 && w.Overlaps(&writer.Spec)
		})
	})
}

func unrepeatedWork(e *Evidence, l *Limit) (all []Finding) {
	for _, w := range e.Outcome.Workloads {
		isTimed := w.Job != nil && cmp.Or(l.Quantity.Selector["workload"], w.Name) == w.Name
		if isTimed && w.Errors.Rate > 0 && !e.IsExcerpt {
			all = append(all, Finding{Subject: workloadRef(w.Name)})
		}
	}
	return all
}

func unknownEffects(e *Evidence, _ *Limit) []Finding {
	return e.workloadsWhere((*scenario.Workload).HasUnknownEffects)
}

func recordedGrowth(e *Evidence, l *Limit) []Finding {
	if l.Quantity.HasWindow() {
		return nil
	}
	added := map[int]float64{} // by node, for the workloads so far
	return e.eachWorkload(func(i int, w *scenario.Workload) (all []Finding) {
		if w.Recording == nil {
			return nil
		}
		for node, g := range e.Run.RecordedGrowth(i) {
			added[node] += g.Bytes()
			if g.Bytes() == 0 || !l.IsExceededBy(e.Run.ValueWithGrowth(l.Quantity, node, added[node])) {
				continue
			}
			remedy := `write the new keys in a workload with kind = "keys", popularity = "sequential", ` +
				"prefill = 0 and a count that lasts for a day"
			switch max(g.Keys, g.Bounded, g.Missed) {
			case g.Bounded:
				remedy = "set grows = true"
			case g.Missed:
				remedy = "set loop = true and a longer duration"
			}
			all = appendNew(all, Finding{Detail: remedy})
		}
		return all
	})
}

func recordedForks(e *Evidence, _ *Limit) []Finding {
	n := &e.Settings.Node
	return e.workloadsWhere(func(w *scenario.Workload) bool {
		return w.Recording != nil && n.Forks() && (n.Hardware != nil || n.MemoryLimit > 0)
	})
}

func crossedSlots(e *Evidence, l *Limit) []Finding {
	untagged := e.workloadsWhere(e.Settings.MayCrossSlots)
	var names []string
	for _, f := range untagged {
		names = append(names, f.Subject.Name)
	}
	for i := range untagged {
		untagged[i].Effect = result.Marks
		untagged[i].Detail = "a run gives each command of " + text.FirstFew(names) + " one key, but real ones have " +
			"several, and fail with CROSSSLOT unless those are in one slot"
	}
	return append(untagged, crossedTransactions(e, l)...)
}

func crossedTransactions(e *Evidence, l *Limit) []Finding {
	return e.eachWorkload(func(_ int, w *scenario.Workload) []Finding {
		if w.Recording == nil || w.Recording.CrossSlot.Transactions == 0 || !e.Settings.Cluster.HasSlots() {
			return nil
		}
		c := w.Recording.CrossSlot
		f := Finding{Remedy: "give the keys of each transaction one hash tag, and record again"}
		f.Detail = fmt.Sprintf("a replay leaves out MULTI, but a cluster would reject %s of %s with CROSSSLOT, "+
			"such as one on %q and %q",
			text.Plural(float64(c.Transactions), "transaction"), w.Name, c.Example[0], c.Example[1])
		if l.Quantity.Topic != metric.AboutErrors || cmp.Or(l.Quantity.Selector["workload"], w.Name) != w.Name {
			f.Effect = result.Marks
		}
		return []Finding{f}
	})
}

func hugeKeys(e *Evidence, _ *Limit) []Finding {
	return e.eachWorkload(func(i int, _ *scenario.Workload) []Finding {
		return findIf(e.Run.MigratesHugeKey(i), Finding{})
	})
}

func unpaidHandshakes(e *Evidence, l *Limit) []Finding {
	clients := result.Ref{Kind: result.ClientRef, Name: strconv.Itoa(e.Settings.AllProcesses())}
	isExceeded := !l.Quantity.HasWindow() && l.isExceededByStall(e.Settings.UnpaidHandshakes())
	return findIf(isExceeded, Finding{Subject: clients})
}

func freeConnections(e *Evidence, _ *Limit) []Finding {
	const timeout = `client.pool.connect_timeout = "10s"`
	s := e.Settings
	all := findIf(s.Proxy.Pods > 0 && s.Proxy.ColdStart, Finding{Detail: "the connections of a proxy"})
	add := func(connections, remedy string) { all = append(all, Finding{Detail: connections, Remedy: remedy}) }
	switch c := &s.Client; {
	case !c.ColdStart:
	case s.Proxy.Pods > 0:
		add("connections to a proxy", "")
	case c.Pipelined:
		add("pipelined connections", "to estimate them with one command at a time on each, set "+
			"client.pipelined = false, client.pool.keep_open = true and "+timeout)
	case c.Connections == 0:
		add(
			"connections without a pool",
			"set client.connections to the size of the pool, and "+timeout+", for example",
		)
	case c.Pool.ConnectTimeout == 0:
		add("connections without a timeout",
			`set client.pool.connect_timeout to that of your library, such as "2s" for Jedis or "5s" for redis-py`)
	}
	return all
}

func restoredData(e *Evidence, _ *Limit) (all []Finding) {
	n := &e.Settings.Node
	for _, event := range e.Settings.Events {
		add := func(detail string) { all = append(all, Finding{Subject: eventRef(event.Name), Detail: detail}) }
		switch {
		case !event.Restarts() || event.Do.Has(fault.ShutsDown) || event.When.Never():
		case !n.AppendOnly && n.Save != "":
			add("a node restarts empty, or with all its data if keep_data = true, " +
				"but a real node would load its last snapshot")
		case n.AppendOnly && n.AppendFsync != "always" && event.Do == fault.DoCrashHost && event.KeepData:
			add("a node restarts with all its data, but a real node would lose the writes since its last fsync")
		}
	}
	return all
}

func unsimulatedLimits(e *Evidence, _ *Limit) (all []Finding) {
	s, t := e.Settings, e.Settings.Node.Hardware
	if t == nil {
		return nil
	}
	add := func(applies bool, detail string) {
		all = append(all, findIf(applies, Finding{Subject: settingRef(t.Name), Detail: detail})...)
	}
	add(t.CPUBaseline > 0 && s.Node.CPULimit == t.CPUBaseline,
		fmt.Sprintf("its CPU credits (it gets its baseline of %g cores, unless node.cpu_limit = 0)", t.CPUBaseline))
	add(t.Memory > 0 && !s.Cluster.Gossip && s.TotalMemory() == 0, "its memory (set cluster.gossip = true)")
	add(t.Bandwidth == 0 && s.Network.NodeBandwidth == 0, "its unknown bandwidth (set network.node_bandwidth)")
	return all
}

// shortDeadline finds the timings with which real Jedis can stay with a silent primary; see dev/realbench/jedis. The
// model always recovers, because it adds up the timeouts of different commands.
func shortDeadline(e *Evidence, _ *Limit) []Finding {
	const enough = 5 // timeouts per command
	s, c, f := e.Settings, &e.Settings.Client, e.Outcome.Accounting.Fault
	hasSlotMap := s.Cluster.NumSentinels() == 0 && s.Proxy.Pods == 0
	needsReload := hasSlotMap && s.SilencesPrimary() && f != nil && f.Failovers > 0
	// Fewer attempts shorten the real library's default deadline. With under three, it reloads after the last anyway.
	attempts := min(c.Retries+1, cmp.Or(c.MaxAttempts, enough))
	isShort := 0 < c.Deadline && c.Deadline < enough*c.Timeout || 3 <= attempts && attempts < enough
	reloadsAnyway := 0 < c.RefreshInterval && c.RefreshInterval <= 10*time.Second
	return findIf(needsReload && isShort && !reloadsAnyway && s.LibraryShows("reloads-within-deadline"),
		Finding{Subject: settingRef(s.LibraryName()), Detail: fmt.Sprint(enough)})
}

func slowerLibrary(e *Evidence, _ *Limit) (all []Finding) {
	s, pool := e.Settings, &e.Settings.Client.Pool
	add := func(applies bool, trial, detail string) {
		if applies && s.LibraryShows(trial) {
			all = append(all, Finding{Subject: settingRef(s.LibraryName()), Detail: detail})
		}
	}
	add(s.FailsOverWithSentinel() && s.SilencesPrimary(), "keeps-dialing",
		"keeps dialing a silent or frozen host after a failover with Sentinel, so it can recover many seconds later")
	add(s.FailsOverWithSentinel() && (pool.KeepOpen || pool.InitialSize > 0), "fails-despite-idle-connections",
		"has errors in a failover with Sentinel that client.pool.keep_open and initial_size hide")
	add(s.ChangesAddresses(), "misses-new-addresses",
		"was once out for 71 s after a zone came back with new addresses, where we predict 11 s")
	return all
}

func unmeasuredLibrary(e *Evidence, _ *Limit) (all []Finding) {
	release, uses := e.Settings.UnmeasuredUses()
	for _, use := range uses {
		all = append(all, Finding{Subject: settingRef(release), Detail: use})
	}
	return all
}
