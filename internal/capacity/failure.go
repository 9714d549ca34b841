package capacity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/internal/threshold"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
)

// BusiestPrimary is a common value of [Query.Kill].
const BusiestPrimary = "busiest primary"

const (
	// failureAt is the time of the failure in a short run, since its start.
	failureAt = 2 * time.Second
	// maxElectionTime bounds the duration of an election that succeeds on the first attempt,
	// including the delay before it.
	maxElectionTime = 2 * time.Second
	// backlogTime is how long after a failure the consumers of a queue may be behind, however fast the failover is.
	backlogTime = time.Minute
	// maxRetryTime is the longest that a failure test waits for clients to give up on the failed nodes.
	maxRetryTime = 30 * time.Second
	// poolFillTime is how long clients get to open their connections and to work off the
	// backlog that this causes.
	poolFillTime = 250 * time.Millisecond
)

// CheckFailure reports what happens at q.Load when the nodes in q.Kill fail for good.
// Processes are killed, whereas machines and zones go silent. A load with steps or a ramp is
// held at its peak.
//
// The cluster survives if it serves every slot and meets its limits again after the
// failover, and no closed-loop worker is left waiting for a reply. It first gets two node
// timeouts and an election to do so, and up to another node timeout for the retries of its clients. If it is
// still recovering then, it gets time for a second election or for all retries, and at least a minute if it has
// job queues.
//
// An estimate is a close-up whose load is thinned until the limits are checked. It misses the backlog
// that builds up during the outage, and gives only a verdict.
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
	if !q.Allowance.covers(t.firstFailureRun(q)) {
		q.Fidelity = Estimated
	}
	o, err := s.measureFailure(ctx, q, t)
	if err != nil {
		return nil, err
	}
	return o.failure, nil
}

// ZonesByRisk returns the values of [Query.Kill] for all zones of the cluster, starting with the one
// whose loss is likely to be the worst. That is the zone with the most concentrated workloads, such as
// job queues, or else with the most commands on its primaries. The nodes are those of a [Check] of q.
func (s *Searcher) ZonesByRisk(q Query, nodes []result.Node) (kills []string, err error) {
	t, err := s.newTrial(q)
	if err != nil {
		return nil, err
	}
	homes, err := s.homeShards(t.at(Estimated))
	c := &t.strategy.Settings.Cluster
	zones := max(1, c.Zones)
	workloads, commands := map[string]int{}, map[string]float64{}
	zoneOf := func(shard int) string { return fmt.Sprint("zone ", shard%zones) }
	for _, shard := range homes {
		workloads[zoneOf(shard)]++
	}
	for shard := range min(c.Primaries, len(nodes)) {
		commands[zoneOf(shard)] += nodes[shard].Commands
	}
	for zone := range min(zones, c.Primaries+c.Replicas.Max()) { // Further zones are empty.
		kills = append(kills, zoneOf(zone))
	}
	slices.SortStableFunc(kills, func(a, b string) int {
		return cmp.Or(cmp.Compare(workloads[b], workloads[a]), cmp.Compare(commands[b], commands[a]))
	})
	return kills, err
}

// FailureShare returns the share of q's allowance that the plain run of one failure takes, which may exceed 1.
// It returns 0 if q has no allowance or is invalid.
func (s *Searcher) FailureShare(q Query) float64 {
	t, err := s.newTrial(q)
	if err != nil || q.Allowance == nil {
		return 0
	}
	return t.firstFailureRun(q).operations / max(1, q.Allowance.left)
}

const failureEvent = "failure"

// failureAction returns the action that makes the selected nodes fail.
func failureAction(nodes string) fault.Do {
	if strings.HasPrefix(nodes, "zone ") || strings.HasPrefix(nodes, "machine ") {
		return fault.DoCrashHost
	}
	return fault.DoKill
}

// failureOverride returns the override that makes the selected nodes fail at the given time.
func failureOverride(nodes string, at time.Duration) string {
	return quote.TOMLf(`event.`+failureEvent+`={ at = %q, do = %q, node = %q }`, at,
		string(failureAction(nodes)), nodes)
}

// checkKill returns an error if q.Kill selects nodes that the cluster does not have.
func (s *Searcher) checkKill(q Query, extra ...string) error {
	if q.Kill == "" {
		return nil
	}
	_, err := s.newTrial(q, append(extra, failureOverride(q.Kill, 0))...)
	return err
}

// The implicit limits after a failure.
var (
	// In a closed loop, a worker whose request hangs never sends another.
	unansweredLimit = upperBound("unanswered", "==", 0, "0")
	// A request that takes longer than this is still held up by the failure.
	stallLimit = upperBound("p99", "<", 1e6, "1s")
)

// afterFailure returns t with the limits that it must meet after a failure.
func (t trial) afterFailure() trial {
	// What is lost during the failure is reported, and the defaults judge only the time after it.
	afterward := []string{errorsMetric, "overloaded", "memory.needed", "nic.baseline_load.max"}
	t.limits = slices.DeleteFunc(limitsOf(t.scenario, &t.strategy), func(l threshold.Threshold) bool {
		return l.IsDefault && !slices.Contains(afterward, l.Quantity.Metric)
	})
	// While requests fail, the other limits show only symptoms, so the one on errors goes first.
	i := slices.IndexFunc(t.limits, func(l threshold.Threshold) bool { return l.Quantity.Metric == errorsMetric })
	if i > 0 {
		t.limits = slices.Concat(t.limits[i:i+1], t.limits[:i], t.limits[i+1:])
	}
	if !slices.ContainsFunc(t.limits, func(l threshold.Threshold) bool { return l.Caps("p99") }) {
		t.limits = append(t.limits, stallLimit)
	}
	if t.hasWorkers() {
		t.limits = withDefaults(t.limits, unansweredLimit)
	}
	return t
}

// recoveryTimes returns how long after a failure the limits are checked. The next time applies if the
// cluster has not recovered by the previous one.
func (t *trial) recoveryTimes(q Query) []time.Duration {
	const cheapRun = 4e6 // operations
	longest := t.strategy.Settings.Longest()
	timeout, _ := longest.FailureTimeout()
	failover, retries := 2*timeout+maxElectionTime, retryTime(&longest.Client)
	first := failover + min(retries, timeout)
	last := failover + max(retries, 4*timeout) + maxElectionTime
	if q.Fidelity == Estimated {
		return []time.Duration{first, last}
	}
	if t.consumerLoad("") > 0 { // Consumers clear the backlog of an outage only in their spare time.
		last = max(last, backlogTime)
	}
	if q.Margin > 0 && t.workRate(1)*last.Seconds() <= cheapRun { // Another seed may need a second election.
		return []time.Duration{last}
	}
	return []time.Duration{first, last}
}

// retryTime returns how long a command can keep timing out on a silent node, up to maxRetryTime.
func retryTime(c *client.Config) time.Duration {
	attempt := max(c.Timeout, c.Pool.ConnectTimeout) + c.Pool.WaitTimeout
	return min(max(c.Deadline, time.Duration(1+c.Retries)*attempt), maxRetryTime)
}

// firstFailureRun returns the plain run with which the confirmation of q.Kill begins.
func (t *trial) firstFailureRun(q Query) plainTrial {
	return t.plainFailure(q.Kill, t.recoveryTimes(q)[0])
}

// measureFailure judges t, without its headroom, after the nodes in q.Kill have failed. If q is Confirmed, its
// allowance must cover the first plain run.
func (s *Searcher) measureFailure(ctx context.Context, q Query, t trial) (o *outcome, err error) {
	for _, wait := range t.recoveryTimes(q) {
		plain := t.plainFailure(q.Kill, wait)
		switch {
		case q.Fidelity == Estimated:
			o, err = s.estimateRecovery(ctx, q, t, wait)
			// The reader does only one plain run, which must therefore allow for the slowest recovery.
			plain = t.plainFailure(q.Kill, slices.Max(t.recoveryTimes(Query{Fidelity: Confirmed})))
		case q.Allowance.covers(plain):
			o, err = s.runPlainFailure(ctx, q, plain)
		default: // With more time, the cluster might yet have recovered.
			o.failure.Confirmed = false
			o.failure.Run = plain.PlainRun
			return o, nil
		}
		if err != nil {
			return nil, err
		}
		f := o.failure
		f.Survives = o.passed()
		if !f.Survives {
			isTooSlow := o.strategy != nil && !o.failsAtAnyLoad() && !o.requestsFail()
			f.LacksCapacity = f.LacksCapacity || isTooSlow && o.failedLimit.Quantity.Topic != result.AboutQueues
			f.Limit = o.limit()
		}
		if f.Confirmed && !f.Survives { // An estimate leaves the question open.
			plain.PlainRun = o.missed(plain.PlainRun)
		}
		o.runs, f.Run = []result.PlainRun{plain.PlainRun}, plain.PlainRun
		if f.Survives || o.strategy == nil {
			break
		}
		if f.Confirmed && o.overloaded() && f.CPU > busy { // More time would not help.
			break
		}
	}
	return o, nil
}

// requestsFail reports whether the trial failed because of errors or of requests without a reply.
func (o *outcome) requestsFail() bool {
	return o.failedLimit.Caps(errorsMetric) || o.failedLimit.Caps(unansweredLimit.Quantity.Metric)
}

// busy is the utilization above which the nodes that remain after a failure may be too few.
const busy = 0.8

// estimateRecovery is like estimateFailure, but also finds clients that do not recover because their
// connection pools are exhausted. A thinned load shows that only if a single process sends all of it.
func (s *Searcher) estimateRecovery(ctx context.Context, q Query, t trial, wait time.Duration) (*outcome, error) {
	c := &t.strategy.Settings.Client
	if c.Connections > 0 && !c.Pipelined && !t.hasWorkers() && failureAction(q.Kill) == fault.DoCrashHost {
		one := Query{Strategy: q.Strategy, Set: t.set, Load: t.load / float64(c.Processes)}
		// The scenario may need several processes, in which case there is no such estimate.
		if single, err := s.newTrial(one, "client.processes=1"); err == nil {
			o, err := s.estimateFailure(ctx, q, single, wait)
			if err != nil {
				return nil, err
			} else if o.requestsFail() {
				o.load = t.load
				return o, nil
			}
		}
	}
	return s.estimateFailure(ctx, q, t, wait)
}

// estimateFailure judges t in a short run that starts measuring the given time after the failure.
func (s *Searcher) estimateFailure(ctx context.Context, q Query, t trial, wait time.Duration) (*outcome, error) {
	failing, err := s.withFailure(ctx, q, t.afterFailure().atPeak(), wait)
	if err != nil {
		return nil, err
	}
	shared, err := s.run(ctx, failing)
	if err != nil {
		return nil, err
	}
	o := new(*shared)
	o.failure = &result.Failure{Nodes: q.Kill, Limit: result.CapacityLimit{Slot: -1}, After: o.strategy}
	if o.strategy == nil {
		return o, nil
	}
	use := maxUtilization(o.strategy)
	o.failure.LacksCapacity = use > busy
	if len(o.strategy.Uncovered) > 0 && o.passed() || o.overloaded() && use < nearlySaturated {
		o.blame(errorLimit) // Requests that hang only look like overload.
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
	failing, sample, err := s.later(ctx, t, failureAt+wait, thinWork, max(t.horizon(), poolFillTime),
		shardsOf(nodes, healthy))
	c := &failing.strategy.Settings
	canShrink := nodes.Kind == fault.AtBusiest || nodes.Kind == fault.AtZone
	if canShrink && sample.weights == nil && !t.isTimed() {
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
	isEven := len(s.Cluster.Slots) == 0 && !s.Cluster.HasPlacementRule()
	if n, full := gossipingShards(&s.Cluster, 1), s.Cluster.Primaries; minFactor*n < full && isEven {
		*s = s.ScaleLoad(float64(n) / float64(full))
		s.Sampling.Thinning = (s.Sampling.Thinning*n + full - 1) / full
		s.Node.Maxmemory *= int64(full/n + 2)
		s.Cluster.ExtraData = s.Cluster.ExtraData / int64(full) * int64(n)
		s.Cluster.Primaries = n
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
