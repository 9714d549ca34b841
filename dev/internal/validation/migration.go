package validation

import (
	"context"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// migrationSet names the replica migration experiment.
const migrationSet = "replica_migration"

// A replicaMigration is the result of one trial, in which a primary's only replica is
// killed and a spare replica migrates over from a primary that has two.
type replicaMigration struct {
	timeToFail    float64 // ms from the kill until the replica is flagged FAIL
	timeToMigrate float64 // ms from FAIL until the spare replica migrates
}

// compareMigrations compares measured and simulated replica migration times.
func compareMigrations(ctx context.Context, data Data, trials int, r *Report) error {
	t, err := data.table(migrationSet + ".csv")
	if err != nil {
		return err
	}
	var observed []replicaMigration
	for row := range t.rows {
		failed := t.number(row, "t_replica_fail_ms")
		observed = append(observed, replicaMigration{failed, t.number(row, "t_migrate_log_ms") - failed})
	}
	simulated, err := parallelMap(trials, func(i int) (replicaMigration, error) {
		return runMigrationTrial(ctx, uint64(i)+1)
	})
	if err != nil {
		return err
	}
	for _, q := range []struct {
		name  string
		value func(replicaMigration) float64
	}{
		{"replica FAIL", func(m replicaMigration) float64 { return m.timeToFail }},
		{"FAIL to migration", func(m replicaMigration) float64 { return m.timeToMigrate }},
	} {
		r.Comparisons = append(r.Comparisons,
			compare(migrationSet, q.name, "ms", collect(observed, q.value), collect(simulated, q.value)))
	}
	return t.err
}

// collect extracts one quantity from each trial, skipping trials in which it was not
// observed.
func collect[T any](trials []T, value func(T) float64) []float64 {
	var xs []float64
	for _, t := range trials {
		if x := value(t); x >= 0 {
			xs = append(xs, x)
		}
	}
	return xs
}

// runMigrationTrial simulates one replica migration.
func runMigrationTrial(ctx context.Context, seed uint64) (replicaMigration, error) {
	const timeout, joining = 2 * time.Second, 5 * time.Second
	c := loopbackConfig(seed, client.Topology{Primaries: 3, Replicas: 1}, timeout, joining+SettleTime+20*time.Second)
	killed := sim.Time(joining + SettleTime)
	c.Events = []fault.Event{
		{Name: "second replica", Do: fault.DoAddNode, When: fault.When{At: sim.Time(time.Second)},
			Nodes:  []fault.Selector{{Kind: fault.AtAdded, I: 0}},
			Others: []fault.Selector{{Kind: fault.AtPrimary, I: 1}}},
		{Name: "loss", Do: fault.DoKill, When: fault.When{At: killed, Until: killed.Add(timeout)},
			Nodes: []fault.Selector{{Kind: fault.AtReplica, I: 0, J: 0}}},
	}
	cl := cluster.New(c)
	newPoller(cl)
	m := replicaMigration{none, none}
	if err := cl.Run(ctx); err != nil {
		return m, err
	}
	at := cl.Timeline.StartTimes[1]
	since := func(kind wire.EventKind) float64 {
		e, ok := cl.Timeline.First(kind, at)
		if !ok {
			return none
		}
		x := float64(e.At.Sub(at)) / 1e6
		at = e.At
		return x
	}
	m.timeToFail = since(wire.EventFAIL)
	m.timeToMigrate = since(wire.EventReplicaMigrated)
	return m, nil
}
