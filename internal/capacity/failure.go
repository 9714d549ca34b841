package capacity

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
)

// Common values of [Query.Kill].
const (
	BusiestPrimary = "busiest primary"
	FirstZone      = "zone 0" // no zone has more primaries, unless cluster.placement moves them
)

const (
	// failureAt is the time of the failure since the start of the run.
	failureAt = 2 * time.Second
	// maxElectionTime bounds the duration of an election that succeeds on the first attempt,
	// including the delay before it.
	maxElectionTime = 2 * time.Second
	// stallTime is the latency above which a request counts as held up by the failure.
	stallTime = time.Second
	// poolFillTime is how long clients get to open their connections and to work off the
	// backlog that this causes.
	poolFillTime = 250 * time.Millisecond
)

// CheckFailure reports what happens at q.Load when the nodes in q.Kill fail for good.
// Processes are killed, whereas machines and zones go silent.
//
// The cluster survives if it serves every slot and meets its limits again after the
// failover, and no closed-loop worker is left waiting for a reply. It first gets two node
// timeouts and an election to do so. If it misses a limit then, it gets four more node
// timeouts, which is how long a replica waits to repeat an election. A single pause after the
// failover, such as a fork for a full sync, therefore does not count against it.
//
// A failover takes tens of seconds, which is too long to simulate at a production rate. Unless
// q is [Exact], the run is therefore a close-up whose load is thinned until the limits are
// checked. It understates the backlog that clients build up during the outage.
func (s *Searcher) CheckFailure(ctx context.Context, q Query) (*result.Failure, error) {
	if q.Kill == "" {
		return nil, errors.New("no nodes to kill")
	}
	if err := s.checkKill(q); err != nil {
		return nil, err
	}
	t, err := s.newTrial(q)
	if err != nil {
		return nil, err
	}
	o, err := s.measureFailure(ctx, q, t)
	if err != nil {
		return nil, err
	}
	return o.failure, nil
}

const failureEvent = "injected-failure"

// failureAction returns the action that makes the selected nodes fail.
func failureAction(nodes string) fault.Do {
	if strings.HasPrefix(nodes, "zone ") || strings.HasPrefix(nodes, "machine ") {
		return fault.DoCrashHost
	}
	return fault.DoKill
}

// checkKill returns an error if q.Kill selects nodes that the cluster does not have.
func (s *Searcher) checkKill(q Query, extra ...string) error {
	if q.Kill == "" {
		return nil
	}
	event := quote.TOMLf(`event.`+failureEvent+`={ at = "0s", do = %q, node = %q }`,
		string(failureAction(q.Kill)), q.Kill)
	_, err := s.newTrial(q, append(extra, event)...)
	return err
}

// unansweredLimit applies to a closed loop after a failure, because a worker whose request
// hangs never sends another.
var unansweredLimit = upperBound("unanswered", "==", 0, "0")

// measureFailure judges t, without its headroom, after the nodes in q.Kill have failed.
func (s *Searcher) measureFailure(ctx context.Context, q Query, t trial) (o *outcome, err error) {
	t.limits, t.observed = withDefaults(limitsOf(t.scenario, &t.strategy), errorLimit), nil
	if t.hasWorkers() {
		t.limits = withDefaults(t.limits, unansweredLimit)
	}
	longest := t.strategy.Settings.Longest()
	timeout, _ := longest.FailureTimeout()
	first := 2*timeout + maxElectionTime
	for _, wait := range []time.Duration{first, first + 4*timeout + maxElectionTime} {
		failing, err := s.withFailure(ctx, q, t, wait)
		if err == nil {
			o, err = s.run(ctx, failing)
		}
		if err != nil {
			return nil, err
		}
		o = failing.summarizeFailure(*o, q.Kill)
		if o.passed() || o.strategy == nil {
			break
		}
	}
	return o, nil
}

// withFailure returns t with the failure added, and with measurement starting once the cluster
// has had the given time to recover.
func (s *Searcher) withFailure(ctx context.Context, q Query, t trial, wait time.Duration) (trial, error) {
	// Each process must send often enough to notice a new primary soon.
	const perProcess, least, most = 200, 30e3, 80e3
	healthy := &t.strategy.Settings
	thinWork := min(max(float64(perProcess*healthy.Client.Processes), least), most) / wait.Seconds()
	nodes, _ := scenario.ParseSelector(q.Kill) // validated by checkKill
	failing, sample, err := s.later(ctx, t, q.Fidelity, failureAt+wait, thinWork, max(t.horizon(), poolFillTime),
		shardsOf(nodes, healthy))
	c := &failing.strategy.Settings
	canShrink := nodes.Kind == fault.AtBusiest || nodes.Kind == fault.AtZone
	if canShrink && sample.weights == nil && q.Fidelity != Exact && !t.isTimed() {
		failing.shrink()
	} else if canShrink && sample.weights != nil {
		renumbered := dropIdleShards(c)
		if nodes.Kind == fault.AtBusiest { // It must not be one that stands for others.
			nodes = fault.Selector{Kind: fault.AtPrimary, I: renumbered[sample.busiest]}
		}
	}
	c.Events = append(slices.Clone(c.Events), fault.Event{Name: failureEvent, When: fault.When{At: sim.Time(failureAt)},
		Do: failureAction(q.Kill), Nodes: []fault.Selector{nodes}})
	// reconnecting is part of a failover, even in a short run
	c.Client.Pool = healthy.Client.Pool
	if c.Client.Pool.ConnectTimeout > 0 && c.Sampling.Thinning > 1 {
		// The thinned load has left the pools nearly empty.
		c.Warmup += poolFillTime
	}
	// In an open loop, requests to a silent host hang without holding up the later ones.
	c.AbandonWarmup = !t.hasWorkers()
	return failing, err
}

// maxGossipingNodes is the size of the largest cluster whose failover is simulated with all of
// its nodes. The traffic on the cluster bus grows with the square of their number.
const maxGossipingNodes = 60

// gossipingShards returns the number of shards that a failover of c is simulated with, which is at
// least the given number in each zone.
func gossipingShards(c *scenario.Cluster, perZone int) int {
	if !c.HasSlots() || len(c.Replicas) > 1 || c.Placement != nil || c.Machines > 0 {
		return c.Primaries
	}
	zones := max(1, c.Zones)
	return min(c.Primaries, max(maxGossipingNodes/(1+c.Replicas.Max())/zones, perZone)*zones)
}

// shrink scales a large cluster down to about maxGossipingNodes nodes, so that its failover is
// affordable to simulate. The load is scaled by the same factor, which preserves the mean load per
// shard but understates the load of a hot key. Memory grows to hold the extra keys of each node.
// Clusters with explicit slot ranges, and those that would shrink only a little, are left unchanged.
func (t *trial) shrink() {
	const minFactor = 3
	s := &t.strategy.Settings
	if n, full := gossipingShards(&s.Cluster, 1), s.Cluster.Primaries; minFactor*n < full && len(s.Cluster.Slots) == 0 {
		*s = s.ScaleLoad(float64(n) / float64(full))
		s.Sampling.Thinning = (s.Sampling.Thinning*n + full - 1) / full
		s.Node.Maxmemory *= int64(full/n + 2)
		s.Cluster.Primaries, t.shrunkBy = n, float64(full)/float64(n)
	}
}

// dropIdleShards shrinks the cluster of a close-up to about maxGossipingNodes, and returns the new
// number of each shard that has traffic. Those shards keep their slots and their zones. The other
// primaries only vote and fail over, and divide the remaining slots among them.
func dropIdleShards(s *scenario.Settings) (renumbered map[int]int) {
	c := &s.Cluster
	old := s.Sampling.ShardWeights
	topology := s.Cluster.Topology()
	zones, renumbered := max(1, c.Zones), map[int]int{}
	for shard, weight := range old {
		if weight > 0 {
			renumbered[shard] = shard
		}
	}
	n := gossipingShards(c, len(renumbered)+1)
	if n == c.Primaries {
		return renumbered
	}
	weights := make([]int, n)
	for _, shard := range slices.Sorted(maps.Keys(renumbered)) {
		i := shard % zones
		for weights[i] > 0 {
			i += zones
		}
		renumbered[shard], weights[i] = i, old[shard]
	}
	c.Slots = make(scenario.Slots, n)
	var idle []int
	for i, weight := range weights {
		if weight == 0 {
			idle = append(idle, i)
		}
	}
	for slot, owner := range topology.Table() {
		i, hasTraffic := renumbered[int(owner)]
		if !hasTraffic {
			i = idle[slot*len(idle)/slots.Count]
		}
		if last := len(c.Slots[i]) - 1; last >= 0 && int(c.Slots[i][last].Last) == slot-1 {
			c.Slots[i][last].Last++
		} else {
			c.Slots[i] = append(c.Slots[i], slots.Range{First: slots.Slot(slot), Last: slots.Slot(slot)})
		}
	}
	s.Node.Maxmemory *= int64(c.Primaries/len(idle) + 2) // The idle primaries hold more keys.
	c.Primaries, s.Sampling.ShardWeights = n, weights
	return renumbered
}

// shardsOf returns the shards that a close-up must include for the failure of the given nodes to
// affect it as much as it does the whole cluster.
func shardsOf(nodes fault.Selector, s *scenario.Settings) (required shardRequest) {
	switch nodes.Kind {
	case fault.AtBusiest:
		required.busiest = true
	case fault.AtZone:
		required.eachZone = true
	case fault.AtPrimary, fault.AtReplica:
		required.shards = []int{nodes.I}
	default:
		for shard := range s.Cluster.Primaries {
			required.shards = append(required.shards, shard)
		}
	}
	return required
}

// summarizeFailure returns the outcome of t, which withFailure has built, with the course of the
// failover. The outcome no longer passes if requests were still failing at the end of the wait.
func (t *trial) summarizeFailure(o outcome, nodes string) *outcome {
	sampling := &t.strategy.Settings.Sampling
	f := &result.Failure{
		Nodes:    nodes,
		Limit:    result.CapacityLimit{Slot: -1},
		At:       failureAt.Seconds(),
		Thinning: sampling.Thinning,
		Observed: (sampling.ThinUntil - failureAt).Seconds(),
		After:    o.strategy,
		Shards:   t.strategy.Settings.Cluster.Primaries,
	}
	s := o.strategy
	o.failure = f
	if s == nil {
		return &o
	}
	f.CPU, f.P99, f.LostWrites = busiestNode(s).Utilization, result.Number(s.Latency.P99.Mean), s.Cost.LostWrites
	f.Bucket, f.Outage = s.Series.Bucket, s.Control.LongestOutage()/1e6

	maxErrors := float64(errorLimit.Low)
	for _, l := range t.limits {
		if l.Caps(errorLimit.Quantity.Metric) {
			maxErrors = max(maxErrors, float64(l.Low))
		}
	}
	var lateErrors, lateTotal float64 // in the last second of the wait
	recovered, n := f.At+f.Outage, float64(f.Thinning)
	whole, affected := max(1, t.shrunkBy), 1.0
	if failureAction(nodes) == fault.DoCrashHost { // A zone is the same fraction of the cluster at any size.
		affected = whole
	}
	f.LostWrites *= affected
	for i, errors := range s.Series.Errors {
		served, end := s.Series.Throughput[i], float64(float64(i+1)*f.Bucket)
		if end > f.At+f.Observed {
			break
		}
		failed := float64(errors * n * affected)
		f.Throughput = append(f.Throughput, max(0, float64((served+errors)*n*whole)-failed))
		f.Errors = append(f.Errors, failed)
		if end <= f.At {
			continue
		}
		f.FailedRequests += float64(failed * f.Bucket)
		if errors > maxErrors*(errors+served) || s.Series.P99[i] > float64(stallTime.Microseconds()) {
			recovered = max(recovered, end)
		}
		if end > f.At+f.Observed-1 {
			lateErrors, lateTotal = lateErrors+errors, lateTotal+errors+served
		}
	}
	workersHang := t.hasWorkers() && s.Errors.Kinds[result.Unanswered] > 0
	f.Recovers = len(s.Uncovered) == 0 && s.Errors.Rate < maxErrors && lateErrors <= maxErrors*lateTotal &&
		!workersHang &&
		!s.Diagnosis.Has(result.Overloaded) && s.Latency.P99.Mean < float64(stallTime.Microseconds())
	if f.Recovers {
		f.Recovery = recovered - f.At
	} else if o.passed() || o.overloaded() && maxUtilization(s) < nearlySaturated {
		// Requests that hang only look like overload.
		o.verdict = result.Fail
		o.failedLimit = errorLimit.Condition
		o.measured = nil
	}
	f.Survives = o.passed()
	if !f.Survives {
		f.Limit = o.limit()
	}
	return &o
}
