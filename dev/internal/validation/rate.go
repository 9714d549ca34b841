package validation

import (
	"context"
	"fmt"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/gossip"
)

// rateSet names the gossip rate experiment.
const rateSet = "gossip_rate"

// rateTolerance is the relative tolerance for ping rates. Each configuration was measured
// only once, and the rate depends on how many nodes have aligned cron ticks. Simulated
// clusters vary by this much between seeds.
const rateTolerance = 0.06

// compareRates compares the ping rates of idle, healthy clusters.
func compareRates(ctx context.Context, data Data, trials int, r *Report) error {
	t, err := data.table(rateSet + ".csv")
	if err != nil {
		return err
	}
	for row := range t.rows {
		config, timeout := t.text(row, "config"), t.number(row, "node_timeout_ms")
		want := t.number(row, "pings_sent_per_s_per_node")
		var shape client.Topology
		if _, err := fmt.Sscanf(config, "%dx%d", &shape.Primaries, &shape.Replicas); err != nil {
			return fmt.Errorf("%s: %q: %w", t.file, config, err)
		}
		got, err := pingRate(ctx, shape, time.Duration(timeout)*time.Millisecond, max(1, trials/100))
		if err != nil {
			return err
		}
		r.Checks = append(r.Checks, Check{Set: fmt.Sprintf("%s_%.0f", config, timeout),
			Quantity: "pings per node per second", Measured: want, Simulated: got, Tolerance: rateTolerance})
	}
	return t.err
}

// rateWindow is how long pings are counted in each run.
const rateWindow = 120 * time.Second

// pingRate returns the mean number of pings per node per second over the given number of
// runs.
func pingRate(ctx context.Context, shape client.Topology, timeout time.Duration, runs int) (float64, error) {
	counts, err := parallelMap(runs, func(i int) (pings uint64, err error) {
		cl := cluster.New(loopbackConfig(uint64(i)+1, shape, timeout, SettleTime+rateWindow))
		newPoller(cl)
		if err := cl.RunUntil(sim.Time(SettleTime)); err != nil {
			return 0, err
		}
		before := sentPings(cl)
		if err := cl.Run(ctx); err != nil {
			return 0, err
		}
		return sentPings(cl) - before, nil
	})
	if err != nil {
		return 0, err
	}
	total := uint64(0)
	for _, n := range counts {
		total += n
	}
	return float64(total) / rateWindow.Seconds() / float64(shape.Nodes()) / float64(runs), nil
}

// sentPings returns the total number of pings sent by all nodes.
func sentPings(cl *cluster.Cluster) (n uint64) {
	for _, node := range cl.Nodes {
		n += node.GossipState().Sent[gossip.Ping]
	}
	return n
}
