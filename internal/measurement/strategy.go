package measurement

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"math"
	"reflect"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/meter"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// Strategy returns the outcome of the run: that of a strategy with one seed, without the timeline.
func (m *Run) Strategy() *result.Strategy {
	c := &m.cl.Config
	s := &result.Strategy{
		Name: m.strategy, Seeds: 1,
		Latency: latencyOf(m.all.withUnanswered),
		Errors:  result.Errors{Kinds: errorKinds(&m.all)},
		Nodes:   m.perNode(),
		Slots:   result.Slots{Hottest: m.slots()},
		Client: result.Client{Processes: c.Client.Processes, OriginPeak: m.originPeak(),
			Queued: float64(m.growingQueue())},
		Proxy:           result.Proxy{Pods: c.Proxy.Pods, Workers: c.Proxy.Workers},
		Cost:            m.cost(),
		Findings:        m.findings(),
		Series:          m.series(m.cl.Span.Buckets()),
		OverloadedSeeds: int(indicator(m.overloaded())),
		Migrations:      m.migrations(),
		Uncovered:       m.uncovered(),
		MisplacedKeys:   m.misplacedKeys(),
		Idle:            len(m.groups) == 0,
		Slotless:        m.slotless(),
	}
	if c.Shape.By.IsGrid() {
		s.Members = c.Placement.Machines
	}
	s.Breakdown.Slowest = breakdown(m.all.latency.Slowest(0.99))
	if len(m.cl.Timeline.Events) > 0 {
		s.Control = &result.Control{Marks: m.marks()}
		m.fill(s.Control, nil)
	}
	for _, part := range []any{s, &s.Breakdown.All, &s.Errors, &s.Redirects, &s.Client, &s.Proxy, &s.Cost} {
		m.fill(part, nil)
	}
	for i := range m.groups {
		g := &m.groups[i]
		w := result.Workload{Name: m.workloads[i].Spec.Name, Latency: latencyOf(g.withUnanswered),
			Errors: result.Errors{Kinds: errorKinds(g)}}
		selector := map[string]string{"workload": w.Name}
		m.fill(&w, selector)
		m.fill(&w.Errors, selector)
		s.Workloads = append(s.Workloads, w)
	}
	return s
}

// fill computes the fields of a part of a result that have a tag "metric". A metric without a value leaves a plain
// number 0.
func (m *Run) fill(part any, selector map[string]string) {
	fields := reflect.ValueOf(part).Elem()
	for i := range fields.NumField() {
		metric := fields.Type().Field(i).Tag.Get("metric")
		if metric == "" {
			continue
		}
		value := result.One(m.Value(Quantity{Metric: metric, Selector: selector}))
		switch field := fields.Field(i).Addr().Interface().(type) {
		case *result.Mean:
			*field = value
		case *result.Number:
			*field = result.Number(math.NaN())
			if value.N > 0 {
				*field = result.Number(value.Mean)
			}
		case *float64:
			if value.N > 0 {
				*field = value.Mean
			}
		}
	}
}

// Dumps returns what nodes answered to introspection commands.
func (m *Run) Dumps() (all []result.Dump) {
	for _, d := range m.cl.Dumped {
		all = append(all, result.Dump{Strategy: m.strategy, Seconds: seconds(d.At), Node: d.Name, What: d.What,
			Text: d.Text})
	}
	return all
}

// Fingerprint returns the hash of all that could be seen of the run: what happened, how long each operation took and
// where the time went, and what each node did. It does not depend on how the simulator has computed that.
func (m *Run) Fingerprint() uint64 {
	h := fnv.New64a()
	for _, r := range m.cl.Recorders {
		fmt.Fprintln(h, r.Begun, r.Done, r.Late, r.Failed, r.Measured)
		r.Latency.Hash(h)
	}
	for _, n := range m.cl.Nodes {
		u := n.Usage()
		fmt.Fprintln(h, n.Offset(), n.PrimaryOf(), u.Busy, u.Commands, u.AsReplica, u.BytesIn, u.BytesOut, u.Stay,
			u.Bus)
		for command, calls := range u.Calls {
			if calls != (meter.CallUsage{}) {
				fmt.Fprintln(h, command, calls)
			}
		}
	}
	var line []byte // a failure of many nodes has millions of events, too many for fmt
	for _, e := range m.cl.Timeline.Events {
		line = line[:0]
		for _, n := range [...]int64{int64(e.At), int64(e.Kind), int64(e.Node), int64(e.About), e.A, e.B} {
			line = binary.AppendVarint(line, n)
		}
		h.Write(line)
	}
	return h.Sum64()
}

// Events returns how many events were simulated.
func (m *Run) Events() uint64 { return m.cl.Sched.Events() }

// Operations returns how many operations began, warm-up included.
func (m *Run) Operations() (n uint64) {
	for _, r := range m.all.recorders {
		n += r.Begun
	}
	return n
}

// curvePoints are the points of a latency curve: evenly spaced on an axis of
// -log10(1-q), from the shortest latency to P99.99.
const curvePoints = 61

func latencyOf(h *metrics.Histogram) result.Latency {
	at := func(p float64) float64 { return micros(h.Quantile(p)) }
	l := result.Latency{
		Mean: meanLatency(h),
		P50:  at(0.5), P90: at(0.9), P95: at(0.95), P99: result.One(at(0.99)),
		P999: at(0.999), P9999: at(0.9999), Max: micros(h.Max()),
	}
	for i := range curvePoints {
		q := 1 - sim.Exp(-float64(float64(4*i)/(curvePoints-1)*math.Ln10))
		l.Curve = append(l.Curve, result.CurvePoint{Quantile: q, Micros: at(q)})
	}
	return l
}

func breakdown(b metrics.Blame, n uint64) result.Breakdown {
	part := func(d time.Duration) float64 { return ratio(micros(d), float64(n)) }
	return result.Breakdown{Client: part(b.Client), Network: part(b.Network), ServerWait: part(b.ServerWait),
		Execution: part(b.Execution), Redirect: part(b.Redirect), Proxy: part(b.Proxy)}
}

func errorKinds(g *group) map[string]float64 {
	kinds := map[string]float64{}
	for v, n := range g.Failed {
		if n > 0 {
			kinds[wire.Verdict(v).String()] += float64(n)
		}
	}
	return kinds
}

func (m *Run) perNode() []result.Node {
	var nodes []result.Node
	background, cores := m.background(), m.cores()
	for i := range m.cl.Nodes {
		l := m.usage(i)
		n := result.Node{
			ID: m.cl.NodeName(i), Role: m.role(i), Utilization: m.utilization(i),
			Commands: m.commandsOf(i) / m.duration(), QueueMean: l.Stay.Seconds() / m.duration(),
			BytesIn: float64(l.BytesIn) / m.duration(), BytesOut: m.bytesOut(i) / m.duration(), NIC: m.nic(i),
			Cores: cores[i], Memory: m.memory(i), Calls: m.calls(i), Background: background[i],
			Unnoticed: m.unnoticed(i, background[i]), CPU: m.shares(l.Series),
		}
		if m.nodeShare(i) > 0 {
			n.HottestKey, n.KeyShare = m.cl.Config.Keys.Name(m.hot.onNode[i].key), m.nodeShare(i)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func (m *Run) slots() []result.Slot {
	var hot []result.Slot
	if m.slotless() {
		return hot
	}
	total := m.totals()
	for slot, l := range m.cl.Meter.Slots {
		if l.Commands == 0 {
			continue
		}
		s := result.Slot{
			Slot:     slot,
			Share:    ratio(float64(l.Commands), float64(total.Commands)),
			CPUShare: ratio(float64(l.Work), float64(total.Work)),
			CPU:      l.Work.Seconds() / m.duration(),
		}
		if len(hot) < hottestMax || hotter(s, hot[hottestMax-1]) < 0 {
			hot = Hottest(append(hot, s))
		}
	}
	for i := range hot {
		s := &hot[i]
		s.Node, s.Keys = m.ownerName(s.Slot), m.keysIn[s.Slot]
		// Commands on keys are counted on primaries. A key that is alone in its slot is known without that.
		if key := m.hot.inSlot[s.Slot]; m.commands(key) > 0 || s.Keys == 1 && m.exists(key) {
			s.Key = m.cl.Config.Keys.Name(key)
			s.KeyShare = ratio(float64(m.commands(key)), float64(m.cl.Meter.Slots[s.Slot].Commands))
		}
	}
	return hot
}

// hottestMax is how many slots a result names.
const hottestMax = 8

// hotter orders slots by their share of the commands or of their execution time, whichever is larger.
func hotter(x, y result.Slot) int {
	return cmp.Or(cmp.Compare(max(y.Share, y.CPUShare), max(x.Share, x.CPUShare)), cmp.Compare(y.Share, x.Share),
		cmp.Compare(x.Slot, y.Slot))
}

// Hottest returns the slots that a result names, hottest first.
func Hottest(all []result.Slot) []result.Slot {
	slices.SortFunc(all, hotter)
	return all[:min(hottestMax, len(all))]
}

func (m *Run) cost() result.Cost {
	return result.Cost{
		Primaries: m.cl.Shape.Primaries, Machines: m.machines(), Proxies: m.cl.Config.Proxy.Pods,
		IOThreads:  m.cl.Config.Node.IOThreads - 1,
		Durability: m.cl.Config.Node.Durability(),
		LostWrites: m.lostWrites(),
		OriginRate: m.originRate(m.cl.Span.From, m.cl.Span.To),
		Evicted:    m.total(func(l *meter.Usage) float64 { return float64(l.Evictions.Count) }) / m.duration(),
	}
}

func (m *Run) series(buckets int) result.Series {
	span := m.cl.Span
	s := result.Series{Bucket: span.Bucket.Seconds(),
		Measured: int((time.Duration(span.From) + span.Bucket - 1) / span.Bucket)}
	flows := make([]flow, len(m.all.recorders))
	for i, r := range m.all.recorders {
		flows[i] = newFlow(r, buckets)
	}
	for i := range buckets {
		from := sim.Time(i) * sim.Time(span.Bucket)
		to := min(from.Add(span.Bucket), span.To)
		var w metrics.Window
		answered := 0.0
		for _, f := range flows {
			w.Add(f.windows[f.tells[i]])
			answered += f.answered[i]
		}
		s.Throughput = append(s.Throughput, ratio(answered, to.Sub(from).Seconds()))
		m.all.unanswered(from, to, w.Record)
		s.P99 = append(s.P99, micros(w.Quantile(0.99)))
		s.Errors = append(s.Errors, perSecond(m.all.failedIn(from, to, ""), from, to))
		a := m.all.redirects(from, to)
		s.Moved = append(s.Moved, perSecond(uint64(a.Moved), from, to))
		s.Ask = append(s.Ask, perSecond(uint64(a.Ask), from, to))
		s.TryAgain = append(s.TryAgain, perSecond(uint64(a.TryAgain), from, to))
	}
	return s
}

// Series returns what happened in the buckets that were over at an instant: as clients saw it, and by node the CPU of
// its main thread, 0 to 1.
func (m *Run) Series(now sim.Time) (result.Series, [][]float64) {
	buckets := min(int(time.Duration(now)/m.cl.Span.Bucket), m.cl.Span.Buckets())
	cpu := make([][]float64, len(m.cl.Nodes))
	for i := range cpu {
		cpu[i] = m.shares(m.usage(i).Series)[:buckets]
	}
	return m.series(buckets), cpu
}

// marks returns when the events of the scenario happened, and when the first election was won.
func (m *Run) marks() []result.Mark {
	var marks []result.Mark
	for i, at := range m.cl.Timeline.Began {
		if at != sim.Never && !m.cl.Config.Events[i].Again {
			marks = append(marks, result.Mark{Name: m.cl.Config.Events[i].Name, Seconds: seconds(at)})
		}
	}
	for _, kind := range []wire.EventKind{wire.EventElectionWon, wire.EventElectedLeader} {
		if e, ok := m.cl.Timeline.First(kind, 0); ok {
			marks = append(marks, result.Mark{Name: e.Kind.String(), Seconds: seconds(e.At)})
		}
	}
	slices.SortStableFunc(marks, func(a, b result.Mark) int { return cmp.Compare(a.Seconds, b.Seconds) })
	return marks
}
