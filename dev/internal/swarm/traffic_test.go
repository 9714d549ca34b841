package swarm

import (
	"cmp"
	"reflect"
	"slices"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/node"
	"hotslot/sim/wire"
)

// TestTraffic checks invariants of network traffic in short, fault-free runs. Some of the
// clients start with a wrong slot map.
func TestTraffic(t *testing.T) {
	tier.Slow(t)
	seeds := tier.Corpus(t, 40, 200)
	done, failed, waits := uint64(0), uint64(0), uint64(0)
	for seed := range uint64(seeds) {
		cl := cluster.New(faultFreeConfig(seed))
		traffic := tap(cl)
		if err := cl.Run(t.Context()); err != nil {
			t.Fatal(seed, err)
		}
		checkDeterminism(t, cl, seed)
		checkTraffic(t, cl, traffic)
		checkWorkers(t, cl, traffic)
		for _, r := range cl.Recorders {
			checkLatencies(t, cl, r)
			done += r.Succeeded
			waits += r.Measured.PoolWaits
			failed += r.Started - r.Succeeded - r.InFlight()
		}
		if t.Failed() {
			t.Fatalf("with seed %d", seed)
		}
	}
	if tier.IsFull() && (done < 30_000 || failed < 10_000 || waits < 10_000) {
		t.Errorf("too little coverage: %d operations succeeded, %d failed and %d waited for a connection",
			done, failed, waits)
	}
}

// faultFreeConfig returns a random, heavily loaded cluster with no faults or gossip.
func faultFreeConfig(seed uint64) cluster.Config {
	const us = time.Microsecond
	c := randomConfig(seed, 10*time.Millisecond)
	d := &rng{Stream: sim.NewStream(seed, "traffic")}
	c.Gossip, c.Events, c.Placement, c.Warmup = false, nil, fault.Placement{}, pick(d, 0, 2*time.Millisecond)
	c.Network.ZoneLatency, c.Client.Zones = nil, nil
	c.Node.Maxmemory, c.Node.OutputLimit = 0, node.OutputLimit{}
	c.Client.Timeout = pick(d, 0, 0, 300*us, 2*time.Millisecond)
	c.Client.Deadline = 0 // Like a timeout, it would close connections while the backlog drains.
	c.Client.Retries, c.Client.RefreshOnError, c.Client.RefreshInterval, c.Client.Stateless = 0, false, 0, false
	c.Client.InitialSlotMap = pick(d, client.SlotMapCurrent, client.SlotMapCurrent, client.SlotMapShifted,
		client.SlotMapPrimaries+"2")
	for i := range c.Workloads {
		c.Workloads[i].Acks = 0
		if w := &c.Workloads[i]; w.Workers > 0 {
			w.Workers, w.ThinkTime = 1+d.below(40), pick(d, sim.Constant(0), sim.Exponential(100*us))
		} else {
			gap := pick(d, sim.Constant(20*us), sim.Exponential(10*us), sim.Exponential(50*us))
			w.Arrivals = &arrivals{gaps: gap.Quantiles(), draws: d.Sub(100 + i)}
		}
	}
	return c
}

// checkDeterminism checks that a second run, without the tap, gives the same results.
func checkDeterminism(t *testing.T, cl *cluster.Cluster, seed uint64) {
	again := cluster.New(faultFreeConfig(seed))
	if err := again.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if cl.Sched.Fingerprint() != again.Sched.Fingerprint() || !reflect.DeepEqual(cl.Recorders, again.Recorders) {
		t.Errorf("fingerprint is %x in the first run and %x in the second",
			cl.Sched.Fingerprint(), again.Sched.Fingerprint())
	}
}

// checkLatencies checks that no operation is faster than a network round trip, and that the
// latency breakdown accounts for the whole latency.
func checkLatencies(t *testing.T, cl *cluster.Cluster, r *clientstats.Recorder) {
	if r.Latency.Count() == 0 {
		return
	}
	if minRTT, fastest := 2*cl.Config.Network.Latency.Quantiles().At(0), r.Latency.Quantile(0); fastest < minRTT {
		t.Errorf("an operation took %v, less than the minimum round trip of %v", fastest, minRTT)
	}
	if cl.Config.Warmup > 0 {
		return // the time series includes the warm-up, but the histogram does not
	}
	var all clientstats.Window
	for i := range r.Series {
		all.Add(&r.Series[i])
	}
	breakdownMean := r.Latency.Sum().Total() / time.Duration(r.Latency.Count())
	if all.Count() != r.Latency.Count() || all.Mean() != breakdownMean || all.Max() != r.Latency.Max() {
		t.Errorf("the time series has %d operations with mean %v, but the breakdown has %d with mean %v",
			all.Count(), all.Mean(), r.Latency.Count(), breakdownMean)
	}
}

// A trip records one request and its reply.
type trip struct {
	start, sent, received sim.Time
	sequence              int // order in which the reply arrived
	network               time.Duration
	op                    wire.OpID
}

// A route is a connection from a client process to a node.
type route struct {
	process uint16
	node    sim.ActorID
	conn    uint32
}

// A trafficTap records every reply on its way from the network to the client.
type trafficTap struct {
	*client.Client
	trips map[route][]trip
}

func tap(cl *cluster.Cluster) *trafficTap {
	w := &trafficTap{cl.Client, map[route][]trip{}}
	cl.Net.SetClient(sim.ActorID(len(cl.Nodes)), w)
	return w
}

// TryComplete records a reply and forwards it to the client.
func (w *trafficTap) TryComplete(at sim.Time, m *wire.Message) bool {
	r := route{m.Process, m.From, m.Conn}
	w.trips[r] = append(w.trips[r],
		trip{m.Start, m.Sent, at, len(w.trips[r]), at.Sub(m.Sent) - m.QueueTime - m.ExecTime, m.ID})
	return w.Client.TryComplete(at, m)
}

// checkTraffic checks that no message is faster than the network, that replies on a
// connection arrive in order, and that a pool respects its size and uses each connection
// for one request or pipeline at a time.
func checkTraffic(t *testing.T, cl *cluster.Cluster, w *trafficTap) {
	minRTT := 2 * cl.Config.Network.Latency.Quantiles().At(0)
	settings := cl.Config.Client
	pools := map[route]int{}
	for r, trips := range w.trips {
		for _, trip := range trips {
			if trip.network < minRTT {
				t.Fatalf("%v: network time is %v, less than the minimum of %v", r, trip.network, minRTT)
			}
		}
		if r.conn == 0 {
			continue
		}
		load := trips[0].op.Workload() // out of range for a slot map request
		pooled := !settings.Pipelined && (load >= len(cl.Config.Workloads) || cl.Config.Workloads[load].Pipeline <= 1)
		slices.SortStableFunc(trips, func(a, b trip) int { return cmp.Compare(a.sent, b.sent) })
		for i, trip := range trips[1:] {
			before := trips[i]
			if trip.sequence < before.sequence || trip.received < before.received {
				t.Fatalf("%v: replies are out of order: %+v, %+v", r, before, trip)
			}
			if pooled && settings.Timeout == 0 && trip.op != before.op && trip.sent < before.received {
				t.Fatalf("%v: a request was sent on a busy connection: %+v, %+v", r, before, trip)
			}
		}
		if pooled {
			pools[route{r.process, r.node, 0}]++
		}
	}
	for r, conns := range pools {
		// With timeouts, closed connections are replaced, so the total can exceed the pool
		// size.
		if settings.Connections > 0 && settings.Timeout == 0 && conns > settings.Connections {
			t.Errorf("%v: %d connections, want at most %d", r, conns, settings.Connections)
		}
	}
}

// checkWorkers checks that a worker starts a round only after all replies to its previous
// round have arrived.
func checkWorkers(t *testing.T, cl *cluster.Cluster, w *trafficTap) {
	if cl.Config.Client.Timeout > 0 {
		return // a worker may also move on after a timeout
	}
	type round struct{ load, worker, number int }
	ends := map[round]sim.Time{}
	roundOf := func(op wire.OpID) round {
		d := &cl.Config.Workloads[op.Workload()]
		n := int(op & (1<<wire.WorkloadShift - 1))
		return round{op.Workload(), n % d.Workers, n / d.Workers / max(1, d.Pipeline)}
	}
	each := func(f func(r round, trip trip)) {
		for _, trips := range w.trips {
			for _, trip := range trips {
				if trip.op.Workload() < len(cl.Config.Workloads) &&
					cl.Config.Workloads[trip.op.Workload()].Workers > 0 {
					f(roundOf(trip.op), trip)
				}
			}
		}
	}
	each(func(r round, trip trip) { ends[r] = max(ends[r], trip.received) })
	each(func(r round, trip trip) {
		before := r
		before.number--
		if trip.start < ends[before] {
			t.Errorf("worker %+v started at %v, before its previous round ended at %v", r, trip.start, ends[before])
		}
	})
}
