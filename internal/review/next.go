package review

import (
	"context"
	"fmt"
	"math"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/slots"
)

// This file builds the benchmark commands of a review, and its estimates of resharding and of scaling.

// benchmarkCommands returns the commands that replace the estimate of c's CPU speed with a
// measurement, or nil if it is one already.
func (r *reviewer) benchmarkCommands(c *testedDesign) []string {
	if r.cpuSpeed(c).Basis == result.Measured {
		return nil
	}
	// With 200 connections and no pipelining, the node is the bottleneck. Values are small because
	// the speed of larger ones follows from the cost model.
	tls := ""
	if c.settings.Node.TLS {
		tls = " --tls"
	}
	return []string{
		"memtier_benchmark --server=HOST --port=6379" + tls +
			" --threads=4 --clients=50 --pipeline=1 --ratio=1:10 --data-size=100 " +
			"--key-maximum=100000 --test-time=60 --json-out-file=memtier.json",
		"simulate import memtier.json --out measured.toml"}
}

// oneSlot is a scenario in which one slot moves. It needs the version, the number of primaries, the
// latency, the number of keys and their size.
const oneSlot = `
duration = "30s"
warmup = "0s"
cluster = { version = %q, primaries = %d }
network.latency = "%v"
workload.slot = { kind = "keys", keys = "{a}%%d", count = %d, value_size = %d, rate = "1/s", mix = { get = 1 } }
event.move = { at = "0s", do = "move-slots", node = "primary 0", key = "{a}" }
`

// estimateResharding simulates the migration of a typical slot, and scales its duration to all
// that must move. It returns nil if none must, or if even one takes too long to simulate.
func (r *reviewer) estimateResharding(ctx context.Context, c *testedDesign) (*result.ReshardingEstimate, error) {
	const maxKeys, maxBytes = 10_000, 100e6 // per slot
	fewer, more := min(c.shards, r.today.shards), max(c.shards, r.today.shards)
	if !c.passes() || fewer == more || !r.settings.Cluster.HasSlots() {
		return nil, nil
	}
	keys, bytes := storedData(r.settings.Workloads...)
	size := max(1, bytes/keys)
	simulated := math.Ceil(min(keys/slots.Count, maxKeys, maxBytes/size))
	latency := r.settings.Network.Latency.Mean()
	if between := r.settings.Network.ZoneLatency; len(between) > 1 {
		latency = between[0][1].Mean()
	}
	s, err := scenario.Parse("resharding.toml",
		fmt.Appendf(nil, oneSlot, r.settings.Cluster.Version, more, latency, int(simulated), int(size)),
		scenario.Options{})
	if err != nil {
		return nil, nil // as with values of more than 512 MiB
	}
	run, err := experiment.Run(ctx, s, experiment.Options{Jobs: 1})
	if err != nil {
		return nil, err
	}
	moved := run.Strategies[0].Migrations
	if len(moved) == 0 || moved[0].SeedsCompleted == 0 {
		return nil, nil
	}
	out := &result.ReshardingEstimate{Slots: slots.Count * (more - fewer) / more}
	out.Keys = math.Round(keys * float64(out.Slots) / slots.Count)
	out.Seconds = moved[0].Duration.Mean / 1e6 * max(float64(out.Slots), out.Keys/simulated)
	return out, nil
}

// temporaryScaling estimates the cost of running c only for the hours at the peak, and today's cluster
// otherwise. It returns nil if that saves nothing, or if today's cluster would not do.
func (r *reviewer) temporaryScaling(c *testedDesign) *result.Scaling {
	today := r.normal.Monthly
	fitsData := r.normal.Strategy.Cost.MemoryNeeded*r.DataGrowth <= r.memoryLimit
	if !c.passes() || r.Load <= 1 || !r.normal.Passed || !fitsData || today == nil || today.Nodes == nil {
		return nil
	}
	hours := today.PeakHours
	if r.resharding != nil {
		hours += float64(2 * r.resharding.Seconds / 3600) // out and back
	}
	share := hours / scenario.HoursPerMonth
	return scaling(c, hours, r.today.shards, float64(share*nodesOf(c))+float64((1-share)**today.Nodes))
}

// scheduledScaling estimates the cost of c if its shards followed the steps of the load in proportion, as far as
// its data and a failover allow. It returns nil if that saves nothing, or if the steps have had no plain run.
func (r *reviewer) scheduledScaling(c *testedDesign) *result.Scaling {
	if !c.passes() || c.peak.Written == nil || !isSharded(&c.settings.Cluster) || hotSpotOf(c) != "" {
		return nil
	}
	full := float64(c.shards)
	least := max(quorum, math.Ceil(full*c.peak.Strategy.Cost.MemoryNeeded/r.memoryLimit))
	series := &c.peak.Written.Series
	rates := series.Throughput[series.FirstMeasured:]
	fewest, sum, atFull := full, 0.0, 0.0
	for _, rate := range rates {
		shards := min(full, max(least, math.Ceil(full*rate/c.peak.Strategy.Throughput.Mean)))
		fewest, sum = min(fewest, shards), sum+shards
		if shards == full {
			atFull++
		}
	}
	n := float64(len(rates))
	return scaling(c, scenario.HoursPerMonth*atFull/n, int(fewest), nodesOf(c)*sum/n/full)
}

// nodesOf returns the monthly cost of c's nodes, or NaN if it is unknown.
func nodesOf(c *testedDesign) float64 {
	if m := c.peak.Monthly; m != nil && m.Nodes != nil {
		return *m.Nodes
	}
	return math.NaN()
}

// scaling returns the estimate for c if its nodes cost the given amount, or nil if that is no less than usual.
func scaling(c *testedDesign, hours float64, shards int, nodes float64) *result.Scaling {
	if !(nodes < nodesOf(c)) || hours >= scenario.HoursPerMonth {
		return nil
	}
	return &result.Scaling{Monthly: math.Round(monthlyCost(c) - nodesOf(c) + nodes), Hours: hours, Shards: shards}
}
