package collect

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// FailurePeriod returns the time from the first failed operation in t to the last, or the zero value if
// there is none.
func (r *Run) FailurePeriod(t checker.Tally) result.Period {
	return result.Period{FromS: seconds(t.First), ToS: seconds(t.Last), Ongoing: r.isOngoing(t)}
}

// OutageSeconds returns the approximate time for which the causes in t made slots unavailable.
func (r *Run) OutageSeconds(t checker.Tally) float64 {
	return float64(t.Unavailable) * seconds(r.cl.Span.To) / float64(max(1, len(r.cl.BufferedWrites)))
}

// quietGaps is how many of the mean gaps between failures must pass without one before they count as over.
const quietGaps = 5

// isOngoing reports whether the failures in t seem to continue beyond the end of the run,
// because the time since the last one is short or not unusual for the gaps between them.
func (r *Run) isOngoing(t checker.Tally) bool {
	quiet := r.cl.Span.To.Sub(t.Last)
	return t.Failed > 0 &&
		quiet <= max(time.Duration(r.cl.Span.To)/100, quietGaps*t.Last.Sub(t.First)/time.Duration(t.Failed))
}

// eventRecords says what became of each scenario event, ignoring repeats.
func (r *Run) eventRecords() (all []result.EventRecord) {
	for i, at := range r.cl.Timeline.StartTimes {
		e := &r.cl.Config.Events[i]
		if e.IsRepeat {
			continue
		}
		record := result.EventRecord{Event: e.Name}
		if at != sim.Never {
			record.Trigger = r.trigger(i)
		}
		all = append(all, record)
	}
	return all
}

// WhyIncomplete says why scenario event i never occurred, or how far it had got when the run ended. It
// returns "" if the event is complete, or only waited for another one that never occurred.
func (r *Run) WhyIncomplete(i int) string {
	e := &r.cl.Config.Events[i]
	if r.cl.Timeline.StartTimes[i] == sim.Never {
		return r.timeline.whySkipped(i)
	}
	if done, total := r.cl.Faults.RolloutProgress(i); done < total {
		return fmt.Sprintf("%d of %d nodes had restarted and recovered when the run ended", done, total)
	}
	if !e.MovesSlots() {
		return ""
	}
	switch g := r.timeline.migrationOf(e.Name); {
	case g == nil:
		return "no slot had moved when the run ended, because the new nodes were still joining"
	case g.IsUnfinished():
		return fmt.Sprintf("%s of %s had moved when the run ended",
			humanize.Comma(int64(g.Moved)), english.Plural(g.Slots, "slot", ""))
	}
	return ""
}

// trigger describes one or more scenario events that did the same thing at the same time.
func (r *Run) trigger(events ...int) result.Trigger {
	e := &r.cl.Config.Events[events[0]]
	t := result.Trigger{Event: e.Name, Action: string(e.Do), AtS: seconds(r.cl.Timeline.StartTimes[events[0]]),
		Varies: e.When.Until > e.When.At, IsFault: e.Do.Has(fault.Fault), DeletesKeys: e.Do.Has(fault.DeletesKeys),
		Planned: e.Planned}
	for _, i := range events {
		t.Subjects = append(t.Subjects, r.Targets(i)...)
	}
	action := e.Do.Action()
	t.Phrase = action.Phrase
	if len(t.Subjects) > 1 {
		t.Phrase = cmp.Or(action.PluralPhrase, action.Phrase)
	}
	return t
}

// AllClients refers to all client processes.
var AllClients = result.Ref{Kind: result.ClientRef, Name: "every client", ID: -1}

// Targets returns what scenario event i acted on. A zone, machine, client or proxy is named as such,
// and anything else by its nodes.
func (r *Run) Targets(i int) (all []result.Ref) {
	kinds := map[fault.SelectorKind]result.RefKind{fault.AtZone: result.ZoneRef, fault.AtMachine: result.MachineRef,
		fault.AtProxy: result.ProxyRef}
	e := &r.cl.Config.Events[i]
	for _, s := range e.Nodes {
		if kind, ok := kinds[s.Kind]; ok {
			all = append(all, result.Ref{Kind: kind, Name: fmt.Sprint(kind, " ", s.I), ID: s.I})
		} else if s.Kind == fault.AtClient {
			all = append(all, r.clientRef(s.J+s.I))
		} else if s.Kind == fault.AtClients {
			all = append(all, AllClients)
		}
	}
	if len(all) < len(e.Nodes) {
		all = nil
		for _, id := range r.cl.Timeline.Targets[i] {
			all = append(all, r.nodeRef(id))
		}
	}
	return all
}

func (r *Run) nodeRef(i int) result.Ref {
	return result.Ref{Kind: result.NodeRef, Name: r.cl.NodeName(i), ID: i}
}

// faults returns the scenario events that took nodes out of service, in order of time, and the
// nodes that they hit.
func (r *Run) faults() (events []int, hit map[int]bool) {
	times, hit := r.cl.Timeline.StartTimes, map[int]bool{}
	for i, at := range times {
		if at != sim.Never && r.cl.Config.Events[i].Do.Has(fault.CausesOutage) {
			events = append(events, i)
		}
	}
	slices.SortStableFunc(events, func(a, b int) int { return cmp.Compare(times[a], times[b]) })
	events = slices.DeleteFunc(events, func(i int) bool {
		targets := r.cl.Timeline.Targets[i]
		endsFault := r.cl.Config.Events[i].Do == fault.DoRestart && len(targets) > 0 && hit[targets[0]]
		for _, id := range targets {
			hit[id] = true
		}
		return endsFault
	})
	// The story begins with the first fault that clients can notice, if there is one.
	serves := func(id int) bool { return id >= len(r.cl.Nodes) || r.owners.wasPrimary[id] || r.nodes.commands(id) > 0 }
	first := slices.IndexFunc(events, func(i int) bool { return slices.ContainsFunc(r.cl.Timeline.Targets[i], serves) })
	if first > 0 {
		events = slices.DeleteFunc(slices.Clone(events), func(i int) bool { return times[i] < times[events[first]] })
	}
	return events, hit
}

// faultsAt returns the first of the given scenario events that began at a time, and those that did the
// same thing at that time.
func (r *Run) faultsAt(events []int, at sim.Time) (found []int) {
	all := r.cl.Config.Events
	for _, i := range events {
		if r.cl.Timeline.StartTimes[i] == at && (found == nil || all[i].Do == all[found[0]].Do) {
			found = append(found, i)
		}
	}
	return found
}

// faultStory summarizes what the faults of the run did. It returns nil if there were none.
func (r *Run) faultStory() *result.Fault {
	events, hit := r.faults()
	if len(events) == 0 {
		return nil
	}
	times, outages := r.cl.Timeline.StartTimes, r.outages()
	start := times[events[0]]
	first := r.faultsAt(events, start)
	f := &result.Fault{Trigger: r.trigger(first...), Others: len(events) - len(first), Nodes: len(hit),
		LostWrites: float64(r.cl.LostWrites()), Unflushed: float64(r.cl.Buffered.Lost())}
	r.describeOutages(f, events, outages)
	for _, e := range r.cl.Timeline.Events {
		isFailover := e.Kind == wire.EventBecamePrimary && e.About != slots.None && e.About != e.Node
		f.Failovers += indicator(isFailover && start <= e.At && e.At <= r.cl.Span.To)
	}
	f.Unprotected, f.RestartAddress = r.unprotectedPrimaries(), r.restartAddress()
	if node, cpu := r.FinalCPU(); f.Recovered && cpu > 0 && r.nodes.commands(node) > 0 {
		f.CPUAfter, f.BusiestAfter = cpu, r.cl.NodeName(node)
	}
	return f
}

// restartAddress returns the address with which nodes return, or "" if no node of a Redis Cluster is killed or
// restarts. It matters even if a node never returns, because an address that is gone refuses no connections.
func (r *Run) restartAddress() result.RestartAddress {
	exits := func(e wire.Event) bool { return e.Kind == wire.EventKill || e.Kind == wire.EventRestart && e.B == 0 }
	switch {
	case r.cl.Shape.Distribution != slots.HashSlots || !slices.ContainsFunc(r.cl.Timeline.Events, exits):
		return ""
	case r.cl.Config.NewAddresses:
		return result.NewAddress
	}
	return result.SameAddress
}

func (r *Run) bucketStart(at sim.Time) sim.Time { return at - at%sim.Time(r.cl.Span.Bucket) }

func (r *Run) bucketEnd(at sim.Time) sim.Time { return r.bucketStart(at).Add(r.cl.Span.Bucket) }

// unprotectedPrimaries returns the number of running primaries that own slots, have no running
// replica that knows their address, and belong to a shard that started out with one.
func (r *Run) unprotectedPrimaries() (n int) {
	replicated, protected := map[int]bool{}, map[slots.Owner]bool{}
	for i, node := range r.cl.Nodes {
		if shard, replica := r.cl.Shape.ShardOf(i); replica >= 0 {
			replicated[shard] = true
		}
		if node.Awake() && role(r.cl, i) == "replica" && !node.DialsOldAddress() {
			protected[node.PrimaryOf()] = true
		}
	}
	for i, node := range r.cl.Nodes {
		shard, _ := r.cl.Shape.ShardOf(i)
		if node.Awake() && replicated[shard] && !protected[slots.Owner(i)] && role(r.cl, i) == "primary" &&
			r.owners.slotsOwned(i) > 0 {
			n++
		}
	}
	return n
}
