package scenario

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim/fault"
	"hotslot/sim/queue"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Limits on the size of a single run.
const (
	maxRunTime    = 10 * 24 * time.Hour
	maxOperations = 1e10      // open-loop operations; about eight hours of CPU time
	maxWorkers    = 1_000_000 // per workload
	maxRunBytes   = 8e9
)

// checkTableCounts reports whether tree has few enough workloads and events, and records an error if not. The time to
// decode and check them grows faster than their number, so this comes first.
func (b *binder) checkTableCounts(tree *value) bool {
	workloads, events := 0, len(tree.get("event").table().keys)
	applications := 0 // The tables that change their workloads are counted instead.
	for _, w := range tree.get("workload").table().values {
		if isApplication(w) {
			applications++
		} else {
			workloads++
		}
	}
	workloads = max(workloads, applications)
	b.failIf(workloads > maxWorkloads, tree.at("workload"),
		"%d workloads exceed the limit of %d", workloads, maxWorkloads)
	b.failIf(events > maxEvents, tree.at("event"), "%d events exceed the limit of %d", events, maxEvents)
	return workloads <= maxWorkloads && events <= maxEvents
}

// checkOfferedLoad records an error at v if s, including its load factor, offers more than can be simulated.
func (b *binder) checkOfferedLoad(v *value, s *Settings) {
	operations := s.operations()
	b.failIf(operations > maxOperations, v,
		"%.0f billion operations exceed the limit of 10 billion. Shorten the run or lower the rates", operations/1e9)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		b.failIf(w.Workers > maxWorkers && s.LoadFactor() > 1, v,
			"at this load, the %d workers of %s exceed the limit of %d. Lower the load", w.Workers, w.Name, maxWorkers)
		b.failIf(w.Rate > schema.MaxRate || w.HasSchedule() && s.PeakRate(w) > schema.MaxRate, v,
			"at this load, the rate of %s exceeds the limit of 1000M/s. Lower the load", w.Name)
	}
}

// checkSize rejects a run that would take too long or need more memory than most
// machines have.
func (b *binder) checkSize(tree *value, s *Settings) {
	length := s.runTime()
	b.failIf(length > maxRunTime || length < 0, tree.at("duration"),
		"the run lasts %v including warm-up, which exceeds the limit of 240h", length)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		b.failIf(
			w.Workers > 0 && w.ThinkTime.Mean() == 0 && (w.QueueRate > 0 || w.FlushInterval > 0 || w.RejectLocally),
			tree.at("workload."+w.Name).at("workers"),
			"buffered writes are acknowledged immediately, so workers without think time would write at an unbounded "+
				"rate. Set rate or think_time",
		)
	}
	m := s.estimateMemory()
	culprit, fewer := tree.at("workload"), "keys"
	switch max(m.nodes, m.conns, m.keys, m.queues, m.jobs) {
	case m.nodes:
		culprit, fewer = tree.at("cluster.primaries"), "primaries or replicas"
	case m.conns:
		culprit, fewer = tree.at("client.connections"), "client processes or connections"
	case m.jobs:
		fewer = "waiting jobs: lower elements, counts or rate, add consumers, or shorten the run"
	case m.queues:
		culprit, fewer = tree.at("duration"), "operations than the cluster can serve, or shorten the run"
	}
	b.failIf(m.sum() > maxRunBytes, culprit,
		"the simulation would need %.0f GB of memory, which exceeds the limit of %.0f GB. Use fewer %s",
		math.Ceil(m.sum()/1e9), maxRunBytes/1e9, fewer)
}

func (s *Settings) runTime() time.Duration { return s.Warmup + s.Duration }

// operations estimates the number of operations that open-loop workloads send.
func (s *Settings) operations() (n float64) {
	for i := range s.Workloads {
		w := &s.Workloads[i]
		perSecond := s.meanRate(w) + w.ReadRate
		if w.Every.Mean() > 0 { // A burst does not get smaller if its interval is longer than the run.
			perSecond += float64(w.Size) / min(w.Every.Mean(), s.runTime()).Seconds()
		}
		n += float64(perSecond*s.runTime().Seconds()) + w.ReplayedCommands(s.runTime())
	}
	return n
}

// WorkRate returns the work that w causes per simulated second at its highest rate; see [Settings.Work].
func (s *Settings) WorkRate(w *Workload) float64 {
	const perJob, perMessage = 3, 0.3
	each := max(float64(w.BatchSize()), w.KeysPerOp())
	for _, pages := range w.Pages {
		each = max(each, float64(pages))
	}
	if w.ConsumerProtocol() != nil {
		each *= perJob
	}
	each += float64(perMessage * float64(w.Subscribers+w.Copies-1))
	if w.Broadcasts() {
		each += float64(perMessage * float64(s.Cluster.MaxNodes()))
	}
	return float64(s.PeakRate(w)*each) + float64(w.ReadRate*float64(w.Shards))
}

// Work returns the size of one run, in operations. A multi-key operation counts once for each key. Setting up keys,
// migrating them and running the cluster bus count as the operations that take as long to simulate.
func (s *Settings) Work() float64 {
	const keysPerOperation, linksPerOperation, perRestore = 20, 4, 0.7
	nodes := float64(s.Cluster.MaxNodes())
	rate, keys := float64(nodes*nodes/linksPerOperation), 0.0
	for i := range s.Workloads {
		w := &s.Workloads[i]
		rate += float64(s.WorkRate(w) * s.MeanShareOfPeak(w))
		if length := s.Warmup + s.Duration; w.Every.Mean() > length {
			round := max(length, w.Pace().Mean()).Seconds()
			if w.Workers > 0 {
				round = max(round, float64(w.OpsPerBurst())/s.fullSpeedRate(w))
			}
			rate += float64(w.Size) / round
		}
		keys += float64(w.StoredKeys())
	}
	moved := s.migratedKeys()
	return float64(rate*s.runTime().Seconds()) + (keys+moved.atomically)/keysPerOperation +
		float64(perRestore*moved.oneByOne)
}

// migratedKeys holds the numbers of keys that the migrations of a run move, including those that are only counted.
type migratedKeys struct {
	oneByOne, atomically float64
	simulated            float64 // the part of both that is simulated
}

// migratedKeys estimates the keys that move before the run ends, if the nodes are idle and the values are small.
func (s *Settings) migratedKeys() (m migratedKeys) {
	const (
		tripsPerBatch = 3
		perKey        = 12 * time.Microsecond
		perAtomicKey  = 2 * time.Microsecond
	)
	if !slices.ContainsFunc(s.Events, fault.Event.MovesSlots) {
		return m
	}
	all, simulated := s.Cluster.Extra().Keys(), 0.0
	for _, r := range s.KeyRanges() {
		all += float64(r.group[0].usage.Keys)
		simulated += float64(r.group[0].usage.Simulated)
	}
	for _, e := range s.Events {
		if !e.MovesSlots() {
			continue
		}
		planned := all * s.movedShare(&e)
		seconds := max(0, s.runTime()-time.Duration(e.When.At)).Seconds() * float64(max(1, e.Pace.Parallel))
		if e.Tool.Atomic {
			m.atomically += min(planned, seconds/perAtomicKey.Seconds())
			continue
		}
		perBatch := tripsPerBatch*2*s.Network.Latency.Mean() + e.Pace.Pause.Mean()
		each := perKey + perBatch/time.Duration(max(1, e.Tool.Batch))
		m.oneByOne += min(planned, seconds/each.Seconds())
	}
	m.simulated = (m.oneByOne + m.atomically) * simulated / max(1, all)
	return m
}

// movedShare estimates the share of the slots that migration e moves. Unless e says, that is one primary's share for
// each node that it names.
func (s *Settings) movedShare(e *fault.Event) float64 {
	nodes, primaries := max(1, len(e.Nodes)), s.Cluster.Primaries
	switch {
	case e.Do == fault.DoClusterFix:
		return 1.0 / slots.Count
	case e.Do == fault.DoMoveSlots:
		moved := 0
		for _, r := range e.Ranges {
			moved += r.Len()
		}
		return float64(moved) / slots.Count
	case e.Selection.Count > 0:
		return min(1, float64(nodes*e.Selection.Count)/slots.Count)
	case e.Do == fault.DoScaleOut:
		primaries += nodes
	}
	return min(1, float64(nodes)/float64(primaries))
}

// A memoryEstimate breaks down the simulator's memory use for one run, in bytes. The
// per-item sizes were measured; see dev/performance.md.
type memoryEstimate struct {
	nodes  float64 // nodes, including each node's view of the others
	conns  float64 // connections that are open from the start
	keys   float64
	queues float64 // operations and writes that queue up during the run
	jobs   float64 // jobs that wait in job queues

	keyTables float64 // what memory limits, TTLs and migrations can add to keys; not part of the sum
}

func (m *memoryEstimate) sum() float64 { return m.nodes + m.conns + m.keys + m.queues + m.jobs }

// estimateMemory estimates the simulator's memory use for one run.
func (s *Settings) estimateMemory() (m memoryEstimate) {
	const (
		maxInFlight         = 1 << 24 // a run is aborted if more messages are in flight
		bytesPerMessage     = 140
		bytesPerQueuedWrite = 20
		bytesPerJob         = 8
		bytesPerMovedKey    = 260 // its history, for the checker
		bytesPerPosition    = 5   // of a key in the tables of a primary
	)
	nodes := float64(s.Cluster.numNodes())
	m.nodes = float64(nodes * (32 << 10))
	if s.Cluster.Gossip && s.Cluster.HasSlots() {
		m.nodes += float64(nodes * nodes * 90)
	}
	if c := &s.Client; c.InitialConnections() > 0 || c.Pipelined {
		ends, each := nodes, cmp.Or(c.InitialConnections(), c.Connections)
		if s.Proxy.Pods > 0 {
			ends = 1 // clients connect to a single proxy address
		}
		m.conns = float64(s.AllProcesses()) * float64(each) * ends * 160
		if !c.Pipelined { // Shared connections have state only while they are in use.
			m.conns *= (90 + float64(ends*70)) / 160
		}
	}
	for _, r := range s.KeyRanges() {
		keys := float64(r.group[0].usage.Simulated)
		m.keys += float64(40 * keys)
		if s.countsMemory() || slices.ContainsFunc(r.group, user.HasTTL) || s.Origin.Enabled() {
			m.keyTables += float64(55 * keys)
		}
		if s.countsMemory() && slices.ContainsFunc(s.Events, fault.Event.MovesSlots) { // Any primary may get any key.
			primaries := s.Cluster.Primaries + fault.NumAddedNodes(s.Events)
			m.keyTables += float64(bytesPerPosition * float64(primaries) * keys)
		}
	}
	m.keyTables += float64(bytesPerMovedKey * s.migratedKeys().simulated)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		m.keys += float64(w.subscriberBytes(s))
		m.jobs += float64(bytesPerJob * s.waitingJobs(i))
		m.queues += float64(bytesPerMessage * min(maxInFlight, float64(w.Workers)*float64(w.Pipeline)))
		rate := s.meanRate(w)
		if w.Workers > 0 && w.ThinkTime.Mean() > 0 {
			rate = float64(w.Workers) / w.ThinkTime.Mean().Seconds()
		}
		if w.QueueRate > 0 {
			m.queues += float64(bytesPerQueuedWrite * max(0, rate-w.QueueRate) * s.runTime().Seconds())
		}
	}
	if costs, err := s.Node.CostModel(); err == nil {
		served := float64(nodes * costs.GetsPerSecond() * s.runTime().Seconds())
		m.queues += float64(bytesPerMessage * min(maxInFlight, max(0, s.operations()-served)))
	}
	return m
}

// waitingJobs estimates the most jobs that wait in the queues of workload i: those that
// exist at the start, and those that are added faster than consumers can take them. Queues
// that several workloads consume count only for the first of them, but an entry counts once
// for each reader in XREAD.
func (s *Settings) waitingJobs(i int) float64 {
	w := &s.Workloads[i]
	consumes := func(o Workload) bool { return o.hasConsumers() && !o.FansOut() && o.sameKeys(w) }
	if !w.hasConsumers() || !w.FansOut() && slices.ContainsFunc(s.Workloads[:i], consumes) {
		return 0
	}
	costs, _ := s.Node.CostModel() // an invalid model is reported elsewhere
	run := s.runTime().Seconds()
	// requests returns how many requests closed-loop clients send during the run.
	requests := func(clients int, pause time.Duration) float64 {
		cycle := pause + 2*s.Network.Latency.Mean() + costs.Read + costs.Write
		return float64(clients) * run / max(time.Microsecond, cycle).Seconds()
	}
	var initial, added, taken float64
	for j := range s.Workloads {
		o := &s.Workloads[j]
		if j != i && !o.sharesKeys(w) {
			continue
		}
		if !w.ConsumerProtocol().UsesStream() { // A stream's initial entries count as delivered.
			initial = max(initial, float64(o.Elements)*float64(o.StoredKeys()))
		}
		if p := o.ConsumerProtocol(); p != nil && (j == i || !w.FansOut() && !p.FansOut) {
			each := float64(max(1, o.CountOf(p.Command(queue.Wait))))
			taken += float64(each *
				(requests(o.Workers, o.ThinkTime.Mean()) + requests(o.Consumers, o.ProcessingTime.Mean())))
		}
		sent := float64(s.meanRate(o)*run) + requests(o.Workers, o.ThinkTime.Mean())
		jobs := float64(sent * o.jobsPerOperation())
		if o.MaxLength > 0 {
			jobs = min(jobs, float64(o.MaxLength)*float64(o.StoredKeys()))
		}
		added += jobs
	}
	if w.FansOut() {
		added = float64(added * float64(w.Workers/max(1, w.StoredKeys())))
	}
	return initial + max(0, added-taken)
}

// jobsPerOperation returns the most elements that one operation of w adds to a queue.
func (w *Workload) jobsPerOperation() (most float64) {
	if w.Kind.Info().HasConsumers {
		return 1
	}
	adds := func(c wire.Command, count uint32) float64 {
		switch {
		case !c.Adds() || c.Blocks():
			return 0
		case c.Complexity() == wire.Trimming: // Its count is the length that it trims to.
			return 1
		}
		return float64(max(1, count))
	}
	for _, call := range w.Described().Calls {
		times := w.BatchSize()
		if call.Once {
			times = 1
		}
		most += float64(adds(call.Command, call.Count) * float64(times))
	}
	for _, c := range w.Sent() {
		most = max(most, adds(c, w.CountOf(c)))
	}
	return most
}

// EstimateMemory returns the estimated memory use of the largest run, in bytes.
// Concurrent runs each need their own memory.
func (s *Scenario) EstimateMemory() int64 {
	most := 0.0
	for i := range s.Strategies {
		m := s.Strategies[i].Settings.estimateMemory()
		most = max(most, m.sum())
	}
	return int64(most)
}

// CPUPerOperation is the typical CPU time that it takes to simulate one operation of [Settings.Work] at production
// rates. The measurements are in dev/performance.md.
const CPUPerOperation = 3 * time.Microsecond

// EstimateCPU returns the estimated CPU time of one run for each strategy and seed.
func (s *Scenario) EstimateCPU() time.Duration {
	sum := 0.0
	for i := range s.Strategies {
		sum += float64(s.Strategies[i].Settings.Work() * float64(s.Seeds))
	}
	return time.Duration(min(sum*float64(CPUPerOperation), 1<<62))
}
