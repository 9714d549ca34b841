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
func (r *Run) Strategy() *result.Strategy {
	c := &r.cl.Config
	s := &result.Strategy{
		Name: r.strategy, Seeds: 1,
		Latency: latencyOf(r.clients.all.withUnanswered),
		Errors:  result.Errors{Kinds: errorKinds(&r.clients.all)},
		Nodes:   r.perNode(),
		Slots:   result.Slots{Hottest: r.slots()},
		Client: result.Client{Processes: c.Client.Processes, OriginPeak: r.clients.originPeak(),
			Queued: float64(r.clients.growingWriteQueue())},
		Proxy:           result.Proxy{Pods: c.Proxy.Pods, Workers: c.Proxy.Workers},
		Cost:            r.cost(),
		Findings:        allFindings(r),
		Series:          r.clients.series(r.cl.Span.Buckets()),
		OverloadedSeeds: int(indicator(r.overloaded())),
		Migrations:      r.migrations(),
		Uncovered:       uncoveredSlots(r.cl),
		MisplacedKeys:   r.keys.misplaced(),
		Idle:            len(r.clients.groups) == 0,
		Slotless:        isSlotless(r.cl),
	}
	if c.Shape.By.IsGrid() {
		s.Members = c.Placement.Machines
	}
	s.Breakdown.Slowest = breakdown(r.clients.all.latency.Slowest(0.99))
	if len(r.cl.Timeline.Events) > 0 {
		s.Control = &result.Control{Marks: r.timeline.marks()}
		r.fill(s.Control, nil)
	}
	for _, part := range []any{s, &s.Breakdown.All, &s.Errors, &s.Redirects, &s.Client, &s.Proxy, &s.Cost} {
		r.fill(part, nil)
	}
	for i := range r.clients.groups {
		g := &r.clients.groups[i]
		w := result.Workload{Name: r.clients.workloads[i].Spec.Name, Latency: latencyOf(g.withUnanswered),
			Errors: result.Errors{Kinds: errorKinds(g)}}
		selector := map[string]string{"workload": w.Name}
		r.fill(&w, selector)
		r.fill(&w.Errors, selector)
		s.Workloads = append(s.Workloads, w)
	}
	return s
}

// fill computes the fields of a part of a result that have a tag "metric". A metric without a value leaves a plain
// number 0.
func (r *Run) fill(part any, selector map[string]string) {
	fields := reflect.ValueOf(part).Elem()
	for i := range fields.NumField() {
		metric := fields.Type().Field(i).Tag.Get("metric")
		if metric == "" {
			continue
		}
		value := result.One(r.Value(Quantity{Metric: metric, Selector: selector}))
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
func (r *Run) Dumps() (all []result.Dump) {
	for _, d := range r.cl.Dumped {
		all = append(all, result.Dump{Strategy: r.strategy, Seconds: seconds(d.At), Node: d.Name, What: d.What,
			Text: d.Text})
	}
	return all
}

// Fingerprint returns the hash of all that could be seen of the run: what happened, how long each operation took and
// where the time went, and what each node did. It does not depend on how the simulator has computed that.
func (r *Run) Fingerprint() uint64 {
	h := fnv.New64a()
	for _, rec := range r.cl.Recorders {
		fmt.Fprintln(h, rec.Begun, rec.Done, rec.Late, rec.Failed, rec.Measured)
		rec.Latency.Hash(h)
	}
	for _, n := range r.cl.Nodes {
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
	for _, e := range r.cl.Timeline.Events {
		line = line[:0]
		for _, n := range [...]int64{int64(e.At), int64(e.Kind), int64(e.Node), int64(e.About), e.A, e.B} {
			line = binary.AppendVarint(line, n)
		}
		h.Write(line)
	}
	return h.Sum64()
}

// Events returns how many events were simulated.
func (r *Run) Events() uint64 { return r.cl.Sched.Events() }

// Operations returns how many operations began, warm-up included.
func (r *Run) Operations() (n uint64) {
	for _, rec := range r.clients.all.recorders {
		n += rec.Begun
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

func (r *Run) perNode() []result.Node {
	var nodes []result.Node
	background, cores := r.background(), r.nodes.coreUtilization()
	for i := range r.cl.Nodes {
		l := r.nodes.usage(i)
		n := result.Node{
			ID: r.cl.NodeName(i), Role: role(r.cl, i), Utilization: r.nodes.utilization(i),
			Commands: r.nodes.commands(i) / measuredSeconds(r.cl), QueueMean: l.Stay.Seconds() / measuredSeconds(r.cl),
			BytesIn: float64(l.BytesIn) / measuredSeconds(r.cl), BytesOut: r.nodes.bytesOut(i) / measuredSeconds(r.cl), NIC: r.nodes.nicUtilization(i),
			Cores: cores[i], Memory: r.nodes.memory(i), Calls: r.calls(i), Background: background[i],
			Unnoticed: r.unnoticed(i, background[i]), CPU: bucketShares(r.cl, l.Series),
		}
		if r.hot.keyShare(i) > 0 {
			n.HottestKey, n.KeyShare = r.cl.Config.Keys.Name(r.hot.onNode[i].key), r.hot.keyShare(i)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func (r *Run) slots() []result.Slot {
	var hot []result.Slot
	if isSlotless(r.cl) {
		return hot
	}
	total := r.hot.slotTotals()
	for slot, l := range r.cl.Meter.Slots() {
		if l.Commands == 0 {
			continue
		}
		s := result.Slot{
			Slot:     slot,
			Share:    ratio(float64(l.Commands), float64(total.Commands)),
			CPUShare: ratio(float64(l.Work), float64(total.Work)),
			CPU:      l.Work.Seconds() / measuredSeconds(r.cl),
		}
		if len(hot) < hottestMax || hotter(s, hot[hottestMax-1]) < 0 {
			hot = Hottest(append(hot, s))
		}
	}
	for i := range hot {
		s := &hot[i]
		s.Node, s.Keys = r.owners.ownerName(s.Slot), r.keys.inSlot[s.Slot]
		// Commands on keys are counted on primaries. A key that is alone in its slot is known without that.
		if key := r.hot.inSlot[s.Slot]; r.hot.keyCommands(key) > 0 || s.Keys == 1 && r.keys.exists(key) {
			s.Key = r.cl.Config.Keys.Name(key)
			s.KeyShare = ratio(float64(r.hot.keyCommands(key)), float64(r.cl.Meter.Slots()[s.Slot].Commands))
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

func (r *Run) cost() result.Cost {
	return result.Cost{
		Primaries: r.cl.Shape.Primaries, Machines: r.nodes.machines(), Proxies: r.cl.Config.Proxy.Pods,
		IOThreads:  r.cl.Config.Node.IOThreads - 1,
		Durability: r.cl.Config.Node.Durability(),
		LostWrites: r.clients.lostWrites(),
		OriginRate: r.clients.originRate(r.cl.Span.From, r.cl.Span.To),
		Evicted:    r.nodes.total(func(l *meter.Usage) float64 { return float64(l.Evictions.Count) }) / measuredSeconds(r.cl),
	}
}

// Series returns what happened in the buckets that were over at an instant: as clients saw it, and by node the CPU of
// its main thread, 0 to 1.
func (r *Run) Series(now sim.Time) (result.Series, [][]float64) {
	buckets := min(int(time.Duration(now)/r.cl.Span.Bucket), r.cl.Span.Buckets())
	cpu := make([][]float64, len(r.cl.Nodes))
	for i := range cpu {
		cpu[i] = bucketShares(r.cl, r.nodes.usage(i).Series)[:buckets]
	}
	return r.clients.series(buckets), cpu
}
