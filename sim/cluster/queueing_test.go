package cluster

import (
	"fmt"
	"math"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A visit records the timing of one command at a node.
type visit struct {
	work    time.Duration // execution time
	done    sim.Time      // when execution finished
	replied sim.Time      // when the reply was sent
}

// A visitLog records the visits to a single-node cluster, indexed by operation number. It
// intercepts the node's write notifications and the client's replies. All operations must
// be writes, and the network latency must be the constant oneWay.
type visitLog struct {
	node.Observer
	early  func(sim.Time, *wire.Message) bool
	visits []visit
	writes int
}

func newVisitLog(cl *Cluster) *visitLog {
	d := &visitLog{Observer: cl.Nodes[0].Shared().Observer, early: cl.Client.TryComplete}
	cl.Net.SetClient(sim.ActorID(len(cl.Nodes)), d)
	cl.Nodes[0].Shared().Observer = d
	return d
}

func (d *visitLog) visit(n int) *visit {
	for n >= len(d.visits) {
		d.visits = append(d.visits, visit{})
	}
	return &d.visits[n]
}

// TryComplete records when a reply was sent.
func (d *visitLog) TryComplete(at sim.Time, m *wire.Message) bool {
	v := d.visit(int(m.ID))
	v.work, v.replied = m.ExecTime, at.Add(-oneWay)
	return d.early(at, m)
}

// Wrote records when a command finished. It assumes that commands execute in operation
// order, which the comparison with expectedVisits confirms.
func (d *visitLog) Wrote(at sim.Time, node sim.ActorID, key wire.Key, m *wire.Message) {
	d.visit(d.writes).done = at
	d.writes++
	d.Observer.Wrote(at, node, key, m)
}

// expectedVisits is a reference model of a single thread serving the given arrivals.
//
// Execution follows Lindley's recursion: a command starts once it has arrived and the
// previous one has finished ("The theory of queues with a single server", 1952). An event
// loop cycle handles every command that arrived by its start, and sends all replies at
// its end. A command that arrives exactly at the start is included, which matches the
// simulator as long as the network latency is not zero.
func expectedVisits(arrivals []sim.Time, work func(n int) time.Duration) []visit {
	all := make([]visit, len(arrivals))
	thread := sim.Time(0)
	for first := 0; first < len(all); {
		begin := max(thread, arrivals[first])
		last := first
		for last < len(all) && arrivals[last] <= begin {
			thread = max(thread, arrivals[last]).Add(work(last))
			all[last] = visit{work: work(last), done: thread}
			last++
		}
		for ; first < last; first++ {
			all[first].replied = thread
		}
	}
	return all
}

// An openLoad describes the service time distribution for an open-loop test with Poisson
// arrivals.
type openLoad struct {
	name         string
	costs        cost.Spec
	mix          []workloads.Share
	secondMoment float64 // E[S²]/E[S]², where the mean service time E[S] is 10 µs
}

func us(n int) time.Duration { return time.Duration(n) * time.Microsecond }

func openLoads() []openLoad {
	set := []workloads.Share{{Command: "set", Share: 1}}
	return []openLoad{
		{"M/D/1", cost.Spec{Profile: "round-100k"}, set, 1},
		{"M/M/1", cost.Spec{Profile: "round-100k", Distribution: "exponential"}, set, 2},
		{"M/G/1", // 90% take 5 µs and 10% take 55 µs
			cost.Spec{
				Profile:     "round-100k",
				CommandTime: map[string]sim.Distribution{"set": {A: us(5)}, "incr": {A: us(55)}},
			},
			[]workloads.Share{{Command: "set", Share: 0.9}, {Command: "incr", Share: 0.1}}, 0.9*0.25 + 0.1*30.25},
	}
}

// TestOpenLoop sends many Poisson arrivals to one node, for each service time
// distribution and utilization. It compares every command with expectedVisits to the
// nanosecond, and the averages with queueing theory. Seeds are fixed, so the tolerance of
// four standard errors cannot cause flaky failures.
//
// Commands execute in FIFO order on a work-conserving server, so the mean wait before
// execution is λE[S²]/2(1-ρ) (Pollaczek-Khinchine). Replies, however, are held until the
// end of the event loop cycle. A cycle of length T is followed by one with N =
// Poisson(λT) commands, or by an idle period and one command if N is 0. Hence E[N](1-ρ) =
// P(0), and the second moments give E[T²]/E[T] = E[S²]/E[S](1-ρ²), in which the idle
// probability cancels. With probability ρ, a command arrives during a cycle whose length
// T is sampled in proportion to T. On average, half of that cycle remains, and the next
// one takes E[S](1 + λT). The mean sojourn time is therefore
//
//	E[S] + λE[S²]/2(1-ρ) × (1+2ρ)/(1+ρ)
//
// so the FIFO wait is multiplied by a factor between 1 and 1.5.
func TestOpenLoop(t *testing.T) {
	for _, o := range openLoads() {
		for _, rho := range []float64{0.3, 0.6, 0.8} {
			t.Run(fmt.Sprintf("%s/load=%v", o.name, rho), func(t *testing.T) {
				if o.name != "M/G/1" || rho != 0.3 {
					tier.Slow(t)
				}
				t.Parallel()
				o.check(t, rho)
			})
		}
	}
}

const service = 10_000.0 // mean service time in ns

func (o openLoad) check(t *testing.T, rho float64) {
	operations := 200_000.0
	if rho > 0.5 { // Long busy periods make the averages converge slowly.
		operations = 1_000_000
	}
	spec := workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000, Mix: o.mix, Rate: rho * 1e5}
	c := workloadConfig(t, 1, spec)
	costs, err := o.costs.Resolve()
	if err != nil {
		t.Fatal(err)
	}
	c.Costs, c.Duration = costs, time.Duration(operations/spec.Rate*1e9)
	cl := New(c)
	d := newVisitLog(cl)
	run(t, cl)

	process := workloads.NewArrivals(spec, c.Seed, 0)
	arrivals := make([]sim.Time, d.writes)
	for i := range arrivals {
		arrivals[i] = process.Next().Add(oneWay)
	}
	for n, want := range expectedVisits(arrivals, func(n int) time.Duration { return d.visits[n].work }) {
		if d.visits[n] != want {
			t.Fatalf("operation %d, arriving at %v: got %+v, want %+v", n, arrivals[n], d.visits[n], want)
		}
	}

	wait := make([]float64, d.writes)    // from arrival to the start of execution
	sojourn := make([]float64, d.writes) // from arrival to the reply
	for n, v := range d.visits[:d.writes] {
		wait[n] = float64(v.done.Sub(arrivals[n]) - v.work)
		sojourn[n] = float64(v.replied.Sub(arrivals[n]))
	}
	delay := rho * service * o.secondMoment / 2 / (1 - rho)
	checkMean(t, "mean wait for execution", wait, delay, 0.04)
	checkMean(t, "mean sojourn time", sojourn, service+delay*(1+2*rho)/(1+rho), 0.04)

	checkLittlesLaw(t, cl)

	// Utilization is a sum of a Poisson number of service times, which gives this
	// standard error.
	busy := float64(cl.Nodes[0].Usage().Busy) / float64(c.Duration)
	if se := rho * math.Sqrt(o.secondMoment/operations); math.Abs(busy-rho) > 4*se {
		t.Errorf("utilization = %.5f, want %.5f ± 4 × %.5f", busy, rho, se)
	}
	switch o.name {
	case "M/M/1": // the time from arrival to completion is exponential with rate μ-λ
		for n, v := range d.visits[:d.writes] {
			wait[n] = float64(v.done.Sub(arrivals[n]))
		}
		checkTail(t, "time until executed", wait, func(x float64) float64 { return math.Exp(-x * (1 - rho) / service) })
	case "M/D/1":
		checkTail(t, "sojourn time", sojourn, newCycleChain(rho).survival)
	}
}

// checkMean compares the mean of values with want. Consecutive values are correlated, so
// the standard error is estimated from 50 batch means. Each batch is far longer than the
// queue's relaxation time of about 1/(1-√ρ)² services, or 90 at ρ = 0.8. The check also
// fails if the relative standard error exceeds maxError, since it would then prove
// little.
func checkMean(t *testing.T, what string, values []float64, want, maxError float64) {
	t.Helper()
	const batches = 50
	var mean, squares float64
	size := len(values) / batches
	for b := range batches {
		batch := sum(values[b*size:(b+1)*size]) / float64(size)
		mean += batch / batches
		squares += batch * batch / batches
	}
	se := math.Sqrt((squares - mean*mean) / (batches - 1))
	t.Logf("%s: %.5g, theory %.5g, standard error %.2g", what, mean, want, se)
	if math.Abs(mean-want) > 4*se {
		t.Errorf("%s = %.5g, want %.5g ± 4 × %.2g", what, mean, want, se)
	}
	if se > maxError*want {
		t.Errorf("%s: standard error %.2g is too large to verify %.5g", what, se, want)
	}
}

func sum(values []float64) (sum float64) {
	for _, v := range values {
		sum += v
	}
	return sum
}

// checkTail compares the fraction of values above several quantiles with the given
// survival function.
func checkTail(t *testing.T, what string, values []float64, survival func(x float64) float64) {
	t.Helper()
	over := make([]float64, len(values))
	for _, p := range []float64{0.5, 0.9, 0.99, 0.999} {
		x := quantile(survival, p)
		for i, v := range values {
			over[i] = 0
			if v > x {
				over[i] = 1
			}
		}
		checkMean(t, fmt.Sprintf("%s: fraction above P%v (%.1f µs)", what, 100*p, x/1e3), over, survival(x), 0.3)
	}
}

// quantile returns the p-quantile in ns, up to one second, of the distribution with the
// given survival function.
func quantile(survival func(x float64) float64, p float64) float64 {
	low, high := 0.0, 1e9
	for range 60 {
		if middle := (low + high) / 2; survival(middle) > 1-p {
			low = middle
		} else {
			high = middle
		}
	}
	return high
}

// checkLittlesLaw compares the mean number of operations in flight with throughput times
// mean latency. They differ only by the operations in flight at either end of the
// measured period.
func checkLittlesLaw(t *testing.T, cl *Cluster) {
	t.Helper()
	for i, r := range cl.Recorders {
		inFlight := float64(r.Latency.Sum().Total()) / float64(r.To.Sub(r.From))
		if got := float64(r.TimeInFlight) / float64(r.To.Sub(r.From)); math.Abs(got/inFlight-1) > 0.005 {
			t.Errorf("workload %d: %.4f operations in flight, want %.4f by Little's law", i, got, inFlight)
		}
	}
}

// think is the mean of the exponential think time in the closed-loop tests.
const think = 200 * time.Microsecond

// checkClosedLoop runs about 125,000 operations and compares the throughput with want.
// The standard error is at most 0.3%, that of the same number of exponential service
// times, so the 1% tolerance is over three standard errors.
func checkClosedLoop(t *testing.T, c Config, want float64) {
	t.Helper()
	c.Warmup, c.Duration = 10*time.Millisecond, time.Duration(125_000/want*1e9)
	cl := New(c)
	run(t, cl)
	checkLittlesLaw(t, cl)
	got := float64(cl.Recorders[0].Latency.Count()) / c.Duration.Seconds()
	t.Logf("%.0f ops/s, theory %.0f", got, want)
	if math.Abs(got/want-1) > 0.01 {
		t.Errorf("throughput = %.0f ops/s, want %.0f ± 1%%", got, want)
	}
}

func closedSpec(workers int) workloads.Spec {
	return workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000, ValueSize: 40_000,
		Mix: []workloads.Share{{Command: "set", Share: 1}}, Workers: workers, ThinkTime: sim.Exponential(think)}
}

// closedLoopConfig returns a cluster that runs closedSpec. The theory assumes the same
// service time for any value size, so the large values cost no extra CPU.
func closedLoopConfig(t *testing.T, primaries, workers int) Config {
	c := workloadConfig(t, primaries, closedSpec(workers))
	c.Costs.LargeByte = 0
	return c
}

// TestClosedLoopMVA compares closed-loop throughput under exponential service times with
// exact mean value analysis (MVA). MVA assumes that each reply is sent as soon as its
// command finishes, so the test forces one command per cycle: all workers share one
// connection per node, and requests exceed 32 KiB, so they are read one at a time.
func TestClosedLoopMVA(t *testing.T) {
	tier.Slow(t)
	for _, primaries := range []int{1, 3} {
		visits := make([]float64, primaries)
		for i := range 1000 {
			visits[slots.Even(primaries)[slots.Of(fmt.Sprintf("key:%d", i))]] += 1.0 / 1000
		}
		for _, workers := range []int{1, 5, 20, 100} {
			t.Run(fmt.Sprintf("nodes=%d/workers=%d", primaries, workers), func(t *testing.T) {
				c := closedLoopConfig(t, primaries, workers)
				c.Costs.Shape = sim.ShapeExponential
				c.Client.Pipelined, c.Client.Connections = true, 1
				checkClosedLoop(t, c, mvaThroughput(workers, visits))
			})
		}
	}
}

// mvaThroughput returns the throughput in ops/s of a closed network with a delay station
// and several exponential stations. It uses the arrival theorem: an arriving customer
// sees the network as it would be without that customer (Reiser and Lavenberg,
// "Mean-value analysis of closed multichain queuing networks", 1980).
func mvaThroughput(customers int, visits []float64) (throughput float64) {
	queueLen := make([]float64, len(visits))
	residence := make([]float64, len(visits))
	for n := 1; n <= customers; n++ {
		cycle := float64(think + 2*oneWay)
		for k, v := range visits {
			residence[k] = v * service * (1 + queueLen[k])
			cycle += residence[k]
		}
		throughput = float64(n) / cycle
		for k := range visits {
			queueLen[k] = throughput * residence[k]
		}
	}
	return throughput * 1e9
}

// TestClosedLoopCycles compares closed-loop throughput on one node with a Markov chain of
// cycle sizes. MVA would overestimate it, because holding replies until the end of a
// cycle delays the workers. With no network latency and a constant service time, every
// worker outside the current cycle is equally likely to join the next one.
func TestClosedLoopCycles(t *testing.T) {
	tier.Slow(t)
	for _, workers := range []int{1, 5, 20, 100} {
		t.Run(fmt.Sprintf("workers=%d", workers), func(t *testing.T) {
			c := closedLoopConfig(t, 1, workers)
			c.Network.Latency = sim.Constant(0)
			checkClosedLoop(t, c, closedLoopThroughput(workers))
		})
	}
}
