package swarm

import (
	"cmp"
	"reflect"
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/metrics"
	"hotslot/sim/node"
	"hotslot/sim/wire"
)

// TestTraffic runs clusters of the swarm in which nothing happens, some of whose clients have a wrong slot map, each
// for some milliseconds, and holds what goes over the network to what is true of any.
func TestTraffic(t *testing.T) {
	if testing.Short() {
		t.Skip("four hundred runs, one after another")
	}
	const seeds = 200
	done, failed, waits := uint64(0), uint64(0), uint64(0)
	for seed := range uint64(seeds) {
		cl := cluster.New(calmConfig(seed))
		traffic := tap(cl)
		if err := cl.Run(t.Context()); err != nil {
			t.Fatal(seed, err)
		}
		checkAgain(t, cl, seed)
		checkTraffic(t, cl, traffic)
		checkWorkers(t, cl, traffic)
		for _, r := range cl.Recorders {
			checkLatencies(t, cl, r)
			done += r.Done
			waits += r.Measured.PoolWaits
			failed += r.Begun - r.Done - r.InFlight()
		}
		if t.Failed() {
			t.Fatalf("with seed %d", seed)
		}
	}
	if done < 30_000 || failed < 10_000 || waits < 10_000 {
		t.Errorf("only %d operations ended well, %d failed and %d waited: the swarm shows little", done, failed, waits)
	}
}

// calmConfig returns a cluster of the swarm, busy, and without a control plane.
func calmConfig(seed uint64) cluster.Config {
	const us = time.Microsecond
	c := configOf(seed, 10*time.Millisecond)
	d := &dice{Stream: sim.NewStream(seed, "traffic")}
	c.Gossip, c.Events, c.Placement, c.Warmup = false, nil, fault.Placement{}, pick(d, 0, 2*time.Millisecond)
	c.Network.Zones, c.Client.Zones = nil, nil
	c.Node.Maxmemory, c.Node.OutputLimit = 0, node.OutputLimit{}
	c.Client.Timeout = pick(d, 0, 0, 300*us, 2*time.Millisecond)
	c.Client.Retries, c.Client.RefreshOnError, c.Client.RefreshEvery, c.Client.Stateless = 0, false, 0, false
	c.Client.SlotMap = pick(d, client.SlotMapCurrent, client.SlotMapCurrent, client.SlotMapShifted,
		client.SlotMapPrimaries+"2")
	for i := range c.Demands {
		c.Demands[i].Acks = 0
		if w := &c.Demands[i]; w.Workers > 0 {
			w.Workers, w.Think = 1+d.below(40), pick(d, sim.Constant(0), sim.Exponential(100*us))
		} else {
			gap := pick(d, sim.Constant(20*us), sim.Exponential(10*us), sim.Exponential(50*us))
			w.Arrivals = &arrivals{gaps: gap.Quantiles(), draws: d.Sub(100 + i)}
		}
	}
	return c
}

// checkAgain runs the same cluster again, unwatched.
func checkAgain(t *testing.T, cl *cluster.Cluster, seed uint64) {
	again := cluster.New(calmConfig(seed))
	if err := again.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if cl.Sched.Fingerprint() != again.Sched.Fingerprint() || !reflect.DeepEqual(cl.Recorders, again.Recorders) {
		t.Errorf("fingerprint %x, and the second time %x", cl.Sched.Fingerprint(), again.Sched.Fingerprint())
	}
}

// checkLatencies: nothing is faster than light, and the blame is all of it.
func checkLatencies(t *testing.T, cl *cluster.Cluster, r *metrics.Recorder) {
	if r.Latency.Count() == 0 {
		return
	}
	if least, fastest := 2*cl.Config.Network.OneWay.Quantiles().At(0), r.Latency.Quantile(0); fastest < least {
		t.Errorf("an operation took %v, and the way there and back takes %v", fastest, least)
	}
	if cl.Config.Warmup > 0 {
		return // the windows show more than the histogram
	}
	var all metrics.Window
	for i := range r.Series {
		all.Add(&r.Series[i])
	}
	blamed := r.Latency.Sum().Total() / time.Duration(r.Latency.Count())
	if all.Count() != r.Latency.Count() || all.Mean() != blamed || all.Max() != r.Latency.Max() {
		t.Errorf("%d operations took %v on average, %d are blamed for %v",
			all.Count(), all.Mean(), r.Latency.Count(), blamed)
	}
}

// A trip is a request that was answered.
type trip struct {
	start, sent, back sim.Time
	sequence          int // of answers
	network           time.Duration
	op                wire.OpID
}

// A road is what takes a process's requests to a node.
type road struct {
	process uint16
	node    sim.ActorID
	conn    uint32
}

// A traffic is all trips of a run. It takes the place of the client at the end of
// the network, and passes on what comes.
type traffic struct {
	*client.Client
	trips map[road][]trip
}

func tap(cl *cluster.Cluster) *traffic {
	w := &traffic{cl.Client, map[road][]trip{}}
	cl.Net.SetClient(sim.ActorID(len(cl.Nodes)), w)
	return w
}

// Early notes a reply and passes it on.
func (w *traffic) Early(at sim.Time, m *wire.Message) bool {
	r := road{m.Process, m.From, m.Conn}
	w.trips[r] = append(w.trips[r],
		trip{m.Start, m.Sent, at, len(w.trips[r]), at.Sub(m.Sent) - m.Wait - m.Work, m.ID})
	return w.Client.Early(at, m)
}

// checkTraffic: no message is faster than the network; a connection answers in order; a pool has no more connections
// than it may, and uses each for one request or one pipeline at a time.
func checkTraffic(t *testing.T, cl *cluster.Cluster, w *traffic) {
	least := 2 * cl.Config.Network.OneWay.Quantiles().At(0)
	settings := cl.Config.Client
	pools := map[road]int{}
	for r, trips := range w.trips {
		for _, trip := range trips {
			if trip.network < least {
				t.Fatalf("%v: a trip of %v on the network, which takes %v", r, trip.network, least)
			}
		}
		if r.conn == 0 {
			continue
		}
		load := trips[0].op.Load() // or none, if it has fetched the slot map
		pooled := !settings.Pipelined && (load >= len(cl.Config.Demands) || cl.Config.Demands[load].Pipeline <= 1)
		slices.SortStableFunc(trips, func(a, b trip) int { return cmp.Compare(a.sent, b.sent) })
		for i, trip := range trips[1:] {
			before := trips[i]
			if trip.sequence < before.sequence || trip.back < before.back {
				t.Fatalf("%v: overtaken: %+v, %+v", r, before, trip)
			}
			if pooled && settings.Timeout == 0 && trip.op != before.op && trip.sent < before.back {
				t.Fatalf("%v: a request on a connection in use: %+v, %+v", r, before, trip)
			}
		}
		if pooled {
			pools[road{r.process, r.node, 0}]++
		}
	}
	for r, conns := range pools {
		// A connection that is closed after a timeout makes room for another.
		if settings.Connections > 0 && settings.Timeout == 0 && conns > settings.Connections {
			t.Errorf("%v: %d connections of %d", r, conns, settings.Connections)
		}
	}
}

// checkWorkers: a worker begins a round when all answers to the last are in.
func checkWorkers(t *testing.T, cl *cluster.Cluster, w *traffic) {
	if cl.Config.Client.Timeout > 0 {
		return // or when it has given up
	}
	type round struct{ load, worker, number int }
	in := map[round]sim.Time{}
	roundOf := func(op wire.OpID) round {
		d := &cl.Config.Demands[op.Load()]
		n := int(op & (1<<wire.LoadBits - 1))
		return round{op.Load(), n % d.Workers, n / d.Workers / max(1, d.Pipeline)}
	}
	each := func(f func(r round, trip trip)) {
		for _, trips := range w.trips {
			for _, trip := range trips {
				if trip.op.Load() < len(cl.Config.Demands) && cl.Config.Demands[trip.op.Load()].Workers > 0 {
					f(roundOf(trip.op), trip)
				}
			}
		}
	}
	each(func(r round, trip trip) { in[r] = max(in[r], trip.back) })
	each(func(r round, trip trip) {
		before := r
		before.number--
		if trip.start < in[before] {
			t.Errorf("worker %+v begins at %v, and waits for the last round until %v", r, trip.start, in[before])
		}
	})
}
