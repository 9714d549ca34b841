package collect

import (
	"math"

	"hotslot/result"
)

// A Comparison says how to compare one quantity between two results.
type Comparison struct {
	result.Quantity
	Label string // name in reports, such as "error rate"
	Unit  Unit
	Scale

	// Resolution is the smallest difference that matters, in Unit. It keeps a change from one
	// negligible value to another from counting as a regression.
	Resolution float64
}

// A Scale says in which direction a metric gets worse, and how a tolerance applies to it. In the
// zero Scale, lower is better and the tolerance is relative to the earlier value.
type Scale struct {
	HigherIsBetter bool
	IsInventory    bool    // a decrease may be a saving or a loss
	InPoints       bool    // the metric is a share, and the tolerance is in percentage points
	MinTolerance   float64 // replaces a lower tolerance
	MinAllowance   float64 // replaces a lower relative allowance, in the metric's unit
}

// Allowance returns the amount by which the metric may get worse than before, given a tolerance
// such as 0.05 for 5%.
func (s Scale) Allowance(before, tolerance float64) float64 {
	if s.InPoints {
		// The last ten points matter more: they are the remaining headroom, or the misses that reach a database.
		const last, least = 0.1, 0.2
		return float64(tolerance * min(1, max(least, math.Abs(1-before)/last)))
	}
	return max(before*max(tolerance, s.MinTolerance), s.MinAllowance)
}

var (
	relative = Scale{}
	gain     = Scale{HigherIsBetter: true}
	inUse    = Scale{InPoints: true}
	hits     = Scale{InPoints: true, HigherIsBetter: true}
	// coarse is for peaks, which vary widely between seeds, and for amounts that have no known limit.
	coarse    = Scale{MinTolerance: 0.5}
	inventory = Scale{MinTolerance: 0.5, IsInventory: true}
	// tail is for P99, which moves by tens of µs with the few requests that meet a pause of the machine.
	tail = Scale{MinAllowance: 100}
)

// compared lists the metrics by which results are compared, with the most serious consequence first.
// A test requires every other metric to be in testdata/not-compared.txt, which gives the reason.
var compared = []struct {
	metric, label string
	scale         Scale
	resolution    float64
}{
	{"lost_writes", "lost writes", relative, 0},
	{"buffer.lost", "lost buffered writes", relative, 0},
	{"queue.dropped", "dropped jobs", relative, 0},
	{"pubsub.loss_rate", "lost messages", relative, 0},
	{"outage.longest", "longest outage", relative, 0},
	{"migration.failed", "failed migrations", relative, 0},
	{"errors.rate", "error rate", relative, 0},
	{"throughput", "throughput", gain, 0},
	{"stale.rate", "stale reads", relative, 0},
	{"p99", "P99 latency", tail, 0},
	{"cost", "monthly cost", relative, 0},
	{"memory.utilization.max", "memory in use", inUse, 0.005},
	{"consumers.utilization", "consumer utilization", inUse, 0.005},
	{"queue.wait.p99", "P99 queue wait", coarse, 10_000},
	{"node.utilization.max", "CPU of the busiest primary", inUse, 0.005},
	{"replica.utilization.max", "CPU of the busiest replica", inUse, 0.005},
	{"io_threads.utilization", "CPU of the I/O threads", inUse, 0.005},
	{"cores.utilization.max", "CPU of the busiest machine", inUse, 0.005},
	{"cpu_limit.utilization.max", "CPU limit in use", inUse, 0.005},
	{"client.utilization", "CPU of the clients", inUse, 0.005},
	{"proxy.utilization.max", "CPU of the busiest proxy", inUse, 0.005},
	{"nic.baseline_load.max", "bandwidth in use", inUse, 0.005},
	{"connections.max", "connections per node", coarse, 50},
	{"client.pool_waits", "waits for a connection", inUse, 0.005},
	{"hit_rate", "hit ratio", hits, 0.005},
	{"cache.hit_rate", "local cache hit ratio", hits, 0.005},
	{"origin.utilization", "database utilization", inUse, 0.005},
	{"p50", "median latency", relative, 0},
	{"p99.9", "P99.9 latency", coarse, 1000},
	{"pubsub.p99", "P99 message delivery", coarse, 0},
	{"job.duration", "job time", coarse, 10_000},
	{"migration.duration", "migration time", coarse, 0},
	{"evicted_keys", "evicted keys", coarse, 100},
	{"stored_keys", "stored keys", inventory, 1000},
	{"bytes_per_op", "traffic per operation", coarse, 100},
	{"replication.lag.max", "replication lag", coarse, 1e6},
	{"output_buffers.max", "output buffers", coarse, 1e6},
	{"memory.cow.max", "copy-on-write memory", coarse, 1e6},
	{"cache.bytes", "local cache size", coarse, 1e6},
	{"machines", "machines", inventory, 0},
}

// Comparisons returns the quantities by which to compare runs of the given workloads, most serious
// first. Job queues are compared by workload, because idle consumers of one do not help another.
func Comparisons(workloads []result.Workload) (all []Comparison) {
	for _, row := range compared {
		m, _ := FindMetric(row.metric)
		c := Comparison{QuantityOf(m.Name), row.label, m.Unit, row.scale, row.resolution}
		if c.InPoints {
			c.Unit = Share
		}
		if m.Topic != result.AboutQueues {
			all = append(all, c)
			continue
		}
		for _, w := range workloads {
			c.Selector = map[string]string{"workload": w.Name}
			c.Label = row.label + " (" + w.Name + ")"
			all = append(all, c)
		}
	}
	return all
}

// ComparisonLabel returns the name of a compared metric in reports, such as "lost writes", or else metric itself.
func ComparisonLabel(metric string) string {
	for _, row := range compared {
		if row.metric == metric {
			return row.label
		}
	}
	return metric
}
