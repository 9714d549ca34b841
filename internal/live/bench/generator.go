package bench

import (
	"bytes"
	"cmp"
	"context"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"time"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/slots"
)

// A generator is the client of one strategy. It has a fixed number of connections to each node
// that it uses, and each carries one request at a time.
type generator struct {
	cluster  *cluster
	settings *scenario.Settings
	pools    map[poolID]*pool
	timed    string // the workload whose latency is measured; "" for all
}

// A poolID identifies a pool. Workers that pipeline have their own, so that no other request waits for them.
type poolID struct {
	node           *node
	isForPipelines bool
}

// A pool holds the connections to one node, and the requests that wait for them. Each node has its
// own queue, so that a saturated node does not delay the requests for the others.
type pool struct {
	conns []*conn

	// These belong to the current run, and are guarded by its mutex.
	idle        []chan *request // the inbox of each idle connection, most recently used last
	waiting     []*request
	waitingArgs int // total size of the waiting requests
}

// maxWaitingArgs limits the memory for the requests that wait for one node. Further ones never finish.
const maxWaitingArgs = 1 << 22

// newGenerator opens all connections in advance, so that no run measures that.
func newGenerator(ctx context.Context, c *cluster, s *scenario.Settings) (*generator, error) {
	g := &generator{cluster: c, settings: s, pools: map[poolID]*pool{}}
	for _, n := range c.nodes {
		if n.isReplica && !s.ReadsFromReplicas() {
			continue
		}
		err := g.open(ctx, poolID{node: n}, connections(s))
		if err == nil {
			err = g.open(ctx, poolID{node: n, isForPipelines: true}, pipelineConnections(s))
		}
		if err != nil {
			g.close()
			return nil, err
		}
	}
	touchHeap()
	return g, nil
}

// open adds a pool with the given number of connections.
func (g *generator) open(ctx context.Context, id poolID, size int) error {
	conns, err := g.cluster.openAll(ctx, slices.Repeat([]*node{id.node}, size))
	if err != nil {
		return err
	}
	g.pools[id] = &pool{conns: conns}
	for _, conn := range conns {
		// A server at maxclients accepts a connection, and rejects its first command.
		if err := conn.send([]loadgen.Command{{Args: []string{"PING"}}}); err != nil {
			return err
		}
	}
	return nil
}

// touchHeap writes to the memory that the garbage of a run will occupy. In a virtual machine, the
// first write to a huge page can take milliseconds, which would count as latency.
func touchHeap() {
	const total, piece = 128 << 20, 1 << 20
	for range total / piece {
		runtime.KeepAlive(bytes.Repeat([]byte{1}, piece))
	}
}

func (g *generator) close() {
	for _, p := range g.pools {
		closeAll(p.conns)
	}
}

// A request is a pipeline of commands for one node.
type request struct {
	pool     *pool
	commands []loadgen.Command
	args     int // number of arguments in commands
	progress *progress
	isPrompt bool // it waited neither for a connection nor for another request
}

// A progress tracks the requests of one operation, or of one pipeline of a worker.
type progress struct {
	first      *loadgen.Operation
	ops        int
	unanswered int
	deferred   []*request    // each is sent after the previous reply
	done       chan struct{} // closed after the last reply; nil if no worker waits
}

// route divides an operation or a pipeline into requests, and returns those that are sent at once.
func (g *generator) route(ops ...*loadgen.Operation) (requests []*request) {
	w, shared := ops[0].Workload, &progress{first: ops[0], ops: len(ops)}
	isPipeline := w.Settings.Pipeline > 1
	for _, op := range ops {
		sharesRequests := isPipeline || w.Split == client.SplitNode && op.Pages <= 1
		i := -1
		for _, command := range slices.Repeat(op.Commands(), max(1, int(op.Pages))) {
			if !command.Continues {
				to := g.pools[poolID{g.chooseNode(op, command.Slot), isPipeline}]
				i = -1
				if sharesRequests {
					i = slices.IndexFunc(requests, func(r *request) bool { return r.pool == to })
				}
				if i < 0 {
					i = len(requests)
					requests = append(requests, &request{pool: to, progress: shared})
				}
			}
			requests[i].commands = append(requests[i].commands, command)
			requests[i].args += len(command.Args)
		}
	}
	shared.unanswered = len(requests)
	if w.Split == client.SplitSlotSequential || ops[0].Pages > 1 {
		requests, shared.deferred = requests[:1], requests[1:]
	}
	return requests
}

// chooseNode returns the node that gets the command of op for a slot.
func (g *generator) chooseNode(op *loadgen.Operation, slot slots.Slot) *node {
	nodes, readFrom := g.cluster.shards[g.cluster.owners[slot]], g.settings.ReadFromOf(op.Workload.Settings)
	if op.Command.NeedsPrimary() || readFrom == client.FromPrimary {
		nodes = nodes[:1]
	} else if readFrom == client.FromReplica && len(nodes) > 1 {
		nodes = nodes[1:]
	}
	return nodes[rand.IntN(len(nodes))]
}

// A run is one measurement. Its times count from start.
type run struct {
	start    time.Time
	from, to time.Duration // the measurement window
	fail     context.CancelCauseFunc
	timed    string // see [generator]

	sync.Mutex
	stopped                 bool
	latency, lag, roundTrip *clientstats.Histogram
	finished, unscheduled   int           // operations in the window, and those of them that closed loops sent
	jobTime                 time.Duration // see [result.BenchRun.JobTime]
}

func (r *run) record(h *clientstats.Histogram, now, value time.Duration) {
	if r.from <= now && now < r.to {
		h.Record(value, &clientstats.Breakdown{Client: value}) // A quantile is computed from the breakdowns.
	}
}

// complete records the end of n operations that started with op. The caller must hold the mutex.
func (r *run) complete(op *loadgen.Operation, n int, now time.Duration) {
	if op.Merged > 0 || now < r.from || now >= r.to {
		return
	}
	w := op.Workload.Settings
	r.finished += n
	if w.Kind.Info().Periodic {
		r.jobTime = max(r.jobTime, now-op.BurstStart)
	} else if w.Workers > 0 && (w.Key == "" || op.Command.Writes()) { // A counter's reads always have a rate.
		r.unscheduled += n
	}
	if r.isTimed(op) {
		for range n {
			r.record(r.latency, now, now-op.Due)
		}
	}
}

func (r *run) isTimed(op *loadgen.Operation) bool {
	return r.timed == "" || r.timed == op.Workload.Settings.Name
}

// completeLocally records an operation that is not sent. Its latency is all lag.
func (r *run) completeLocally(op *loadgen.Operation) {
	r.Lock()
	defer r.Unlock()
	now := time.Since(r.start)
	r.record(r.lag, now, now-op.Due)
	r.complete(op, 1, now)
}

// submit hands req to an idle connection and returns true, or else queues it. The caller must hold the mutex.
func (r *run) submit(req *request) bool {
	p := req.pool
	if last := len(p.idle) - 1; last >= 0 {
		p.idle[last] <- req
		p.idle = p.idle[:last]
		return true
	}
	if p.waitingArgs < maxWaitingArgs {
		p.waitingArgs += req.args
		p.waiting = append(p.waiting, req)
	}
	return false
}

// begin submits the first requests of an operation. A request's lag ends when it is sent or queued.
func (r *run) begin(requests []*request) {
	r.Lock()
	defer r.Unlock()
	for _, req := range requests {
		req.isPrompt = r.submit(req)
		if !req.isPrompt {
			now := time.Since(r.start)
			r.record(r.lag, now, now-req.progress.first.Due)
		}
	}
}

// serve sends the requests that arrive in inbox on one connection.
func (r *run) serve(conn *conn, inbox chan *request) {
	for req := range inbox {
		sent := time.Since(r.start)
		if err := conn.send(req.commands); err != nil {
			r.fail(err)
			return
		}
		r.finish(req, sent, inbox)
	}
}

// finish records the reply to req, and gives its connection the next request that waits.
func (r *run) finish(req *request, sent time.Duration, inbox chan *request) {
	now, op, p := time.Since(r.start), req.progress, req.pool
	r.Lock()
	defer r.Unlock()
	if r.stopped {
		return
	}
	r.record(r.roundTrip, now, now-sent)
	if req.isPrompt {
		r.record(r.lag, now, sent-op.first.Due)
	}
	op.unanswered--
	if op.unanswered == 0 {
		r.complete(op.first, op.ops, now)
		if op.done != nil {
			close(op.done)
		}
	}
	if len(p.waiting) > 0 {
		p.waitingArgs -= p.waiting[0].args
		inbox <- p.waiting[0]
		p.waiting = p.waiting[1:]
	} else {
		p.idle = append(p.idle, inbox)
	}
	if len(op.deferred) > 0 {
		r.submit(op.deferred[0])
		op.deferred = op.deferred[1:]
	}
}

// drive starts the operations of r until ctx is done.
func (g *generator) drive(ctx context.Context, r *run, all []*loadgen.Workload, seed uint64) {
	var workers sync.WaitGroup
	defer workers.Wait()
	sendAndWait := func(ops []*loadgen.Operation) {
		requests, done := g.route(ops...), make(chan struct{})
		requests[0].progress.done = done
		r.begin(requests)
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	for _, worker := range loadgen.Workers(all, seed) {
		workers.Go(func() {
			if err := worker.Run(ctx, r.start, sendAndWait); err != nil {
				r.fail(err)
			}
		})
	}
	ops := loadgen.Intercept(loadgen.Operations(all, seed, r.to), all, seed, r.to)
	err := loadgen.Play(ctx, ops, r.start, func(op *loadgen.Operation) {
		if op.IsLocal {
			r.completeLocally(op)
		} else {
			r.begin(g.route(op))
		}
	})
	if err != nil {
		r.fail(err)
	}
}

// play runs the workloads for the warm-up and the duration. It returns the finished run, and the CPU
// utilization of the busiest node. Operations that still wait at the end are not sent.
func (g *generator) play(
	ctx context.Context, all []*loadgen.Workload, seed uint64, warmup, duration time.Duration,
) (*run, float64, error) {
	const headStart = 10 * time.Millisecond // lets the goroutines start
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	r := &run{start: time.Now().Add(headStart), from: warmup, to: warmup + duration, fail: fail, timed: g.timed,
		latency: clientstats.NewHistogram(), lag: clientstats.NewHistogram(), roundTrip: clientstats.NewHistogram()}
	var senders, pacer sync.WaitGroup
	var inboxes []chan *request
	for _, p := range g.pools {
		p.idle, p.waiting, p.waitingArgs = nil, nil, 0
		for _, conn := range p.conns {
			inbox := make(chan *request, 1)
			p.idle = append(p.idle, inbox)
			senders.Go(func() { r.serve(conn, inbox) })
		}
		inboxes = append(inboxes, p.idle...)
	}
	playing, stop := context.WithCancel(ctx)
	pacer.Go(func() { g.drive(playing, r, all, seed) })
	cpu, err := g.cluster.busiestCPU(ctx, r.start.Add(r.from), r.start.Add(r.to))
	stop()
	pacer.Wait()
	r.Lock()
	r.stopped = true
	r.Unlock()
	for _, inbox := range inboxes {
		close(inbox)
	}
	senders.Wait()
	return r, cpu, cmp.Or(context.Cause(ctx), err)
}

// busiestCPU waits until the end of a period, and returns the highest CPU utilization of any node in it.
func (c *cluster) busiestCPU(ctx context.Context, from, to time.Time) (busiest float64, err error) {
	var used [2][]float64
	var sampled [2]time.Time
	for i, at := range []time.Time{from, to} {
		select {
		case <-time.After(time.Until(at)):
		case <-ctx.Done():
		}
		if used[i], err = c.cpuSeconds(ctx, c.nodes); err != nil {
			return 0, err
		}
		sampled[i] = time.Now()
	}
	for n := range c.nodes {
		busiest = max(busiest, (used[1][n]-used[0][n])/sampled[1].Sub(sampled[0]).Seconds())
	}
	return busiest, nil
}

// measure runs the workloads of s once.
func (g *generator) measure(
	ctx context.Context, s *scenario.Settings, all []*loadgen.Workload, seed uint64,
) (result.BenchRun, error) {
	r, cpu, err := g.play(ctx, all, seed, s.Warmup, s.Duration)
	if err != nil {
		return result.BenchRun{}, err
	}
	micros := func(h *clientstats.Histogram, p float64) float64 { return float64(h.Quantile(p)) / 1e3 }
	return result.BenchRun{
		Offered:    float64(loadgen.Count(ctx, all, seed, r.from, r.to)+r.unscheduled) / s.Duration.Seconds(),
		Throughput: float64(r.finished) / s.Duration.Seconds(),
		P50:        micros(r.latency, 0.5),
		P99:        micros(r.latency, 0.99),
		JobTime:    float64(r.jobTime.Microseconds()),
		CPU:        cpu,
		Lag:        micros(r.lag, 0.99),
		RoundTrip:  micros(r.roundTrip, 0.99),
	}, ctx.Err()
}
