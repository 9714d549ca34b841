package measurement

import (
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

const (
	byLoading = "loading its data"
	byForking = "forking for a snapshot"
	bySyncing = "waiting for the disk"
)

// background returns the work other than commands that kept each main thread busy: events of the scenario, loading the
// data, forks, and the disk.
func (m *Run) background() [][]result.Work {
	all := make([][]result.Work, len(m.cl.Nodes))
	for _, e := range m.cl.Timeline.Events {
		if e.Kind == wire.EventBlock && e.B == wire.BlockedByScenario || e.Kind == wire.EventFork {
			length := time.Duration(e.A)
			all[e.Node] = append(all[e.Node], result.Work{Name: "the event " + m.eventOf(e), Kind: result.ByBackground,
				CPU: m.during(int(e.Node), e.At, length), Longest: micros(length)})
		}
	}
	for i := range all {
		l := m.usage(i)
		for _, w := range []struct {
			name string
			kind result.BottleneckKind
			*meter.BackgroundWork
		}{{byLoading, result.ByBackground, &l.Loading}, {byForking, result.ByFork, &l.Forking},
			{bySyncing, result.ByDisk, &l.Syncing}} {
			if w.Series != nil {
				all[i] = append(all[i], result.Work{Name: w.name, Kind: w.kind, CPU: m.shares(w.Series),
					Longest: micros(w.Longest)})
			}
		}
	}
	return all
}

// unnoticed returns the part of a node's CPU over time that is background work and delayed no client: the node loaded
// its data while all slots were served, or it is a replica without readers. Background work counts as noticed while
// operations fail.
func (m *Run) unnoticed(node int, background []result.Work) []float64 {
	if len(background) == 0 {
		return nil
	}
	spare := make([]float64, m.cl.Span.Buckets())
	waits := m.cl.Config.Node.Replication.MinReplicasToWrite > 0
	for i := range m.cl.Config.Demands {
		waits = waits || m.cl.Config.Demands[i].Acks > 0
	}
	replica := m.role(node) == "replica"
	if replica && waits {
		return spare
	}
	unread := replica && m.commandsOf(node) == 0
	for b := range spare {
		from := sim.Time(b) * sim.Time(m.cl.Span.Bucket)
		to := min(from.Add(m.cl.Span.Bucket), m.cl.Span.To)
		overlaps := func(s checker.Outage) bool { return s.From < to && s.To > from }
		unserved := slices.ContainsFunc(m.cl.Outage.Each, overlaps)
		for _, h := range background {
			idle := h.Name == byLoading && !unserved || unread
			if h.CPU[b] > 0 && idle && m.all.failedIn(from, to, "") == 0 {
				spare[b] += h.CPU[b]
			}
		}
	}
	return spare
}

// during returns the CPU of a node over time that one piece of work took.
func (m *Run) during(node int, from sim.Time, length time.Duration) []float64 {
	busy := slices.Clone(m.usage(node).Series)
	for b := range busy {
		begin := sim.Time(b) * sim.Time(m.cl.Span.Bucket)
		within := min(from.Add(length), begin.Add(m.cl.Span.Bucket)).Sub(max(from, begin))
		busy[b] = min(max(0, within), busy[b])
	}
	return m.shares(busy)
}

// shares divides times by bucket by the length of the bucket. The last bucket may be shorter.
func (m *Run) shares(times []time.Duration) []float64 {
	shares := make([]float64, len(times))
	for b, t := range times {
		width := min(m.cl.Span.Bucket, time.Duration(m.cl.Span.To)-time.Duration(b)*m.cl.Span.Bucket)
		shares[b] = float64(t) / float64(width)
	}
	return shares
}
