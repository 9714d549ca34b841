package validation

import (
	"context"
	"fmt"
	"math"
	"time"

	"gonum.org/v1/gonum/stat"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
)

// staleUpdateSet names the experiment in which a new cluster of three primaries, each with two
// replicas, moves ten slots with one key each. Nothing fails, but before Redis 7.0, a node that has
// missed a move can send an UPDATE that gives the slots back to their old owner. The new owner then
// deletes their keys.
const staleUpdateSet = "stale_update"

// staleUpdateMoves lists the moves of the experiment, in order.
var staleUpdateMoves = []struct {
	to    int
	slots []slots.Slot
}{
	{0, []slots.Slot{11370, 14457, 15799}},
	{1, []slots.Slot{11116, 11829, 11930, 12000}},
	{2, []slots.Slot{5545, 5703, 10826}},
}

// compareStaleUpdates compares how often keys are lost, and how many. Only the totals of a few runs
// were recorded, so each value must be within two standard errors of a mean of that many runs.
func compareStaleUpdates(ctx context.Context, data Data, trials int, r *Report) error {
	t, err := data.table(staleUpdateSet + ".csv")
	if err != nil {
		return err
	}
	for row := range t.rows {
		release, runs := t.text(row, "release"), t.number(row, "runs")
		version := versions.Profile(release)
		if _, _, ok := versions.Lookup(version); !ok {
			return fmt.Errorf("%s: row %d: %q is not a supported release, such as redis-7.0.15", t.file, row+1, release)
		}
		lost, err := parallelMap(trials, func(i int) (float64, error) {
			return runStaleUpdateTrial(ctx, version, uint64(i)+1)
		})
		if err != nil {
			return err
		}
		check := func(quantity, column string, simulated []float64) {
			mean, deviation := stat.PopMeanStdDev(simulated, nil)
			r.Checks = append(r.Checks, Check{Set: staleUpdateSet + " " + release, Quantity: quantity,
				Measured: t.number(row, column) / runs, Simulated: mean, AbsTolerance: 2 * deviation / math.Sqrt(runs)})
		}
		check("share of runs that lose keys", "runs_with_loss", collect(lost, func(keys float64) float64 {
			return min(keys, 1)
		}))
		check("keys lost per run", "keys_lost", lost)
	}
	return t.err
}

// runStaleUpdateTrial simulates the moves and returns the number of keys lost.
func runStaleUpdateTrial(ctx context.Context, version string, seed uint64) (float64, error) {
	const timeout, gap = 15 * time.Second, 15 * time.Millisecond
	c := loopbackConfig(seed, client.Topology{Primaries: 3, Replicas: 2}, timeout, 20*time.Second)
	c.Version = version
	for i, move := range staleUpdateMoves {
		e := fault.Event{
			Name:  fmt.Sprint("move ", i),
			Do:    fault.DoMoveSlots,
			Tool:  migration.RedisCLI(),
			Pace:  operator.Pace{Parallel: 1},
			When:  fault.When{At: sim.Time(time.Second + time.Duration(i)*gap)},
			Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: move.to}},
		}
		for _, slot := range move.slots {
			e.Ranges = append(e.Ranges, slots.Range{First: slot, Last: slot})
			c.Keys.Slots = append(c.Keys.Slots, slot)
			c.Keys.Values = append(c.Keys.Values, 32)
			c.Keys.Count = c.Keys.Count + 1
		}
		c.Events = append(c.Events, e)
	}
	cl := cluster.New(c)
	if err := cl.Run(ctx); err != nil {
		return 0, err
	}
	return float64(cl.LocateKeys().Missing), nil
}
