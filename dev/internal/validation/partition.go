package validation

import (
	"context"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// partitionSet names the network partition experiment.
const partitionSet = "partition_A"

// In the measured partition, one of three primaries is isolated for 9 s with a node timeout
// of 2 s. A client keeps writing to it and to one other primary.
const (
	partitionTime    = 9 * time.Second
	partitionTimeout = 2 * time.Second
)

// A partition is the result of one partition trial. Times are in milliseconds since the
// partition started, unless noted otherwise.
type partition struct {
	minorityDownAt float64 // the isolated primary's cluster state changes to fail
	electionWonAt  float64 // its replica wins the election
	majorityDownAt float64 // a majority primary's cluster state changes to fail
	majorityUpAt   float64 // a majority primary's cluster state returns to ok
	ackedWrites    float64 // number of writes that the isolated primary acknowledged
	lostWrites     float64 // number of acknowledged writes that were lost
	timeToDemotion float64 // the old primary becomes a replica, in ms since the heal
	timeToRejoin   float64 // its cluster state returns to ok, in ms since the heal
}

// partitionQuantities lists the compared quantities and their CSV columns.
var partitionQuantities = []struct {
	name, column, unit string
	value              func(partition) float64
}{
	{"minority refuses", "t_state_fail_minority_log_ms", "ms", func(p partition) float64 { return p.minorityDownAt }},
	{"election won", "t_won_ms", "ms", func(p partition) float64 { return p.electionWonAt }},
	{"majority down", "t_other_primary_down_ms", "ms", func(p partition) float64 { return p.majorityDownAt }},
	{"majority up again", "t_other_primary_ok_again_ms", "ms", func(p partition) float64 { return p.majorityUpAt }},
	{"acknowledged and lost", "lost_after_cut", "", func(p partition) float64 { return p.lostWrites }},
	{"heal to replica", "heal_to_replica_ms", "ms", func(p partition) float64 { return p.timeToDemotion }},
	{"heal to ok", "heal_to_minority_state_ok_log_ms", "ms", func(p partition) float64 { return p.timeToRejoin }},
}

// comparePartitions compares measured and simulated partitions that isolate a primary.
func comparePartitions(ctx context.Context, data Data, trials int, r *Report) error {
	t, err := data.table(partitionSet + ".csv")
	if err != nil {
		return err
	}
	simulated, err := parallelMap(trials, func(i int) (partition, error) { return runPartitionTrial(ctx, uint64(i)+1) })
	if err != nil {
		return err
	}
	for _, q := range partitionQuantities {
		var observed []float64
		for row := range t.rows {
			x := t.number(row, q.column)
			if q.name == "majority up again" {
				x -= delayedAck
			}
			observed = append(observed, x)
		}
		r.Comparisons = append(r.Comparisons,
			compare(partitionSet, q.name, q.unit, observed, collect(simulated, q.value)))
	}
	checkLosses(t, simulated, r)
	return t.err
}

// checkLosses compares the fraction of writes acknowledged during the partition that were
// later lost. On real servers it was 100% in every trial.
func checkLosses(t *table, simulated []partition, r *Report) {
	acked, lost := 0.0, 0.0
	for row := range t.rows {
		acked += t.number(row, "acked_after_cut_minority")
		lost += t.number(row, "lost_after_cut")
	}
	c := Check{Set: partitionSet, Quantity: "fraction of acked writes lost", Measured: lost / acked}
	acked, lost = 0, 0
	for _, p := range simulated {
		acked, lost = acked+p.ackedWrites, lost+p.lostWrites
	}
	c.Simulated, c.Tolerance = lost/acked, 0.005 // a write may be in flight when the link is cut
	r.Checks = append(r.Checks, c)
}

// runPartitionTrial simulates one partition.
func runPartitionTrial(ctx context.Context, seed uint64) (partition, error) {
	c := loopbackConfig(seed, client.Topology{Primaries: 3, Replicas: 1}, partitionTimeout,
		SettleTime+partitionTime+10*time.Second)
	draws := sim.NewStream(seed, "validation/victim")
	isolated := sim.Below(draws.At(0), c.Topology.Primaries)
	cut := sim.Time(SettleTime) + sim.Time(sim.Below(draws.At(1), int(partitionTimeout)))
	c.Events = []fault.Event{{Name: "cut", Do: fault.DoPartition, For: partitionTime, When: fault.When{At: cut},
		Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: isolated}}}}
	c.Client.OnMoved, c.Client.Timeout = client.MovedIgnore, 500*time.Millisecond
	for i := range c.Topology.Primaries {
		c.Keys.Slots = append(c.Keys.Slots, slots.Slot(i*slots.Count/c.Topology.Primaries+1))
	}
	c.Keys.Count, c.Keys.SlotBytes = len(c.Keys.Slots), make([]int64, slots.Count)
	for i, key := range []int{isolated, (isolated + 1) % c.Topology.Primaries} {
		c.Workloads = append(c.Workloads, client.Workload{
			Number:   i,
			Name:     "writer",
			Workers:  1,
			Pipeline: 1,
			ThinkTime: sim.Distribution{
				Shape: sim.ShapeUniform,
				A:     writerThinkTime,
				B:     writerThinkTime + time.Millisecond,
			},
			Source: writer{load: i, key: wire.Key(key), slot: c.Keys.Slots[key]},
		})
	}
	cl := cluster.New(c)
	var done [2]uint64 // writes completed by the start and by the end of the partition
	for i, at := range []sim.Time{cut, cut.Add(partitionTime)} {
		if err := cl.RunUntil(at); err != nil {
			return partition{}, err
		}
		done[i] = cl.Recorders[0].Succeeded
	}
	if err := cl.Run(ctx); err != nil {
		return partition{}, err
	}
	p := observePartition(cl, slots.Owner(isolated))
	p.ackedWrites = float64(done[1] - done[0])
	return p, nil
}

// writerThinkTime is a writer's minimum think time. It reproduces the measured 309 writes
// per second.
const writerThinkTime = 2690 * time.Microsecond

// A writer is a source that repeatedly sets one key.
type writer struct {
	load int
	key  wire.Key
	slot slots.Slot
}

// Op implements client.Source.
func (w writer) Op(n uint64, op *wire.Op) {
	*op = wire.Op{ID: wire.NewOpID(w.load, n), Command: wire.SET, Kind: wire.WriteOp, Keys: 1, Key: w.key, Slot: w.slot,
		ValueBytes: 20}
}

// Keys implements client.Source.
func (w writer) Keys(_ wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	return append(buf, wire.KeyRef{Key: w.key, Slot: w.slot})
}

// observePartition extracts the result of a trial from the run's timeline.
func observePartition(cl *cluster.Cluster, isolated slots.Owner) partition {
	p := partition{none, none, none, none, none, float64(cl.History.LostWrites), none, none}
	cut := cl.Timeline.StartTimes[0]
	heal := cut.Add(partitionTime)
	note := func(x *float64, at sim.Time, since sim.Time) {
		if *x < 0 {
			*x = float64(at.Sub(since)) / 1e6
		}
	}
	for _, e := range cl.Timeline.Events {
		switch {
		case e.At < cut:
		case e.Kind == wire.EventElectionWon:
			note(&p.electionWonAt, e.At, cut)
		case e.Kind == wire.EventStateFail && e.Node == isolated:
			note(&p.minorityDownAt, e.At, cut)
		case e.Kind == wire.EventStateFail && int(e.Node) < cl.Shape.Primaries:
			note(&p.majorityDownAt, e.At, cut)
		case e.Kind == wire.EventStateOK && int(e.Node) < cl.Shape.Primaries && e.At < heal && e.Node != isolated:
			note(&p.majorityUpAt, e.At, cut)
		case e.At < heal:
		case e.Kind == wire.EventBecameReplica && e.Node == isolated:
			note(&p.timeToDemotion, e.At, heal)
		case e.Kind == wire.EventStateOK && e.Node == isolated:
			note(&p.timeToRejoin, e.At, heal)
		}
	}
	return p
}
