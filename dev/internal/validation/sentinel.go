package validation

import (
	"context"
	"fmt"
	"time"

	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A sentinelDesign is an experiment with one primary, two replicas and three Sentinels, in
// which the primary is repeatedly killed and restarted, or paused.
type sentinelDesign struct {
	name      string // file name without the extension
	action    fault.Do
	downAfter time.Duration
}

var sentinelDesigns = []sentinelDesign{
	{"sentinel_kill_1000", fault.DoKill, time.Second},
	{"sentinel_stop_2000", fault.DoFreeze, 2 * time.Second},
}

// Parameters shared by all Sentinel trials.
const (
	sentinelFailoverTimeout = 5 * time.Second // failover-timeout
	sentinelTrialInterval   = 27 * time.Second
	sentinelTrialJitter     = 2 * time.Second
	// sentinelSaveTime is how long the measurement machine took to save a Sentinel's
	// configuration: the median time between +new-epoch and "new configuration saved" in
	// the logs.
	sentinelSaveTime = 2 * time.Millisecond
)

// A sentinelPhase is a milestone in a Sentinel failover. It pairs a CSV column with the nth
// timeline event of a given kind. If nth is 0, the quantity is the number of such events
// instead of a time.
type sentinelPhase struct {
	name, column string
	kind         wire.EventKind
	nth          int
	afterReturn  bool // measured from the victim's return instead of its failure
}

var sentinelPhases = []sentinelPhase{
	{"first +sdown", "sdown_ms", wire.EventSDown, 1, false},
	{"+sdown by a quorum", "sdown_ms", wire.EventSDown, 2, false},
	{"+odown", "odown_ms", wire.EventODown, 1, false},
	{"+elected-leader", "elected_ms", wire.EventElectedLeader, 1, false},
	{"+selected-slave", "selected_ms", wire.EventSelectedReplica, 1, false},
	{"MASTER MODE enabled", "master_mode_ms", wire.EventBecamePrimary, 1, false},
	{"+promoted-slave", "promoted_ms", wire.EventPromotedReplica, 1, false},
	{"first +switch-master", "switch_ms", wire.EventSwitchPrimary, 1, false},
	{"third +switch-master", "switch_ms", wire.EventSwitchPrimary, 3, false},
	{"+try-failover count", "tries", wire.EventTryFailover, 0, false},
	{"+convert-to-slave", "convert_ms", wire.EventConvertToReplica, 1, true},
}

// compare compares measured and simulated Sentinel failovers, phase by phase.
func (d sentinelDesign) compare(ctx context.Context, data Data, trials int, r *Report) error {
	t, err := data.table(d.name + ".csv")
	if err != nil {
		return err
	}
	var downtimes []float64 // the victim's downtime in each trial, in ms
	for row := range t.rows {
		downtimes = append(downtimes, t.number(row, "restart_ms"))
	}
	if t.err != nil {
		return t.err
	}
	runs, err := parallelMap((trials+len(downtimes)-1)/len(downtimes), func(i int) (*cluster.Cluster, error) {
		cl := cluster.New(d.config(uint64(i)+1, downtimes))
		return cl, cl.Run(ctx)
	})
	if err != nil {
		return err
	}
	for _, p := range sentinelPhases {
		if p.afterReturn && d.action == fault.DoFreeze {
			continue // in the measurements, paused victims were later killed and restarted
		}
		var measured, simulated []float64
		for row := range t.rows {
			xs := t.numbers(row, p.column)
			if i := max(p.nth-1, 0); i < len(xs) {
				measured = append(measured, xs[i])
			}
		}
		for _, cl := range runs {
			simulated = append(simulated, p.values(&cl.Timeline)...)
		}
		unit := "ms"
		if p.nth == 0 {
			unit = ""
		}
		r.Comparisons = append(r.Comparisons, compare(d.name, p.name, unit, measured, simulated))
	}
	return t.err
}

// config returns a run in which the primary fails once for each of the given downtimes,
// which are in milliseconds.
func (d sentinelDesign) config(seed uint64, downtimes []float64) cluster.Config {
	c := loopbackConfig(seed, client.Topology{Primaries: 1, Replicas: 2, Distribution: slots.Modula, Sentinels: 3}, 0,
		SettleTime+time.Duration(len(downtimes))*sentinelTrialInterval)
	c.Costs.SaveConfig = sim.Constant(sentinelSaveTime)
	c.Sentinel = sentinel.Config{
		Quorum:          2,
		DownAfter:       d.downAfter,
		FailoverTimeout: sentinelFailoverTimeout,
		ParallelSyncs:   1,
	}
	for i, ms := range downtimes {
		at := sim.Time(SettleTime + time.Duration(i)*sentinelTrialInterval)
		c.Events = append(c.Events, fault.Event{Name: fmt.Sprint("trial ", i), Do: d.action,
			For: time.Duration(ms) * time.Millisecond, When: fault.When{At: at, Until: at.Add(sentinelTrialJitter)},
			Nodes: []fault.Selector{{Kind: fault.AtPrimaryOfSlot}}})
	}
	return c
}

// values returns the phase's time in milliseconds, or its event count, for each trial.
func (p sentinelPhase) values(t *checker.Timeline) (all []float64) {
	for i, start := range t.StartTimes {
		end := sim.Never
		if i+1 < len(t.StartTimes) {
			end = t.StartTimes[i+1]
		}
		n := 0
		for _, e := range t.Events {
			switch {
			case e.At < start || e.At >= end:
			case p.afterReturn && (e.Kind == wire.EventRestart || e.Kind == wire.EventResume):
				start = e.At
			case e.Kind == p.kind:
				n++
				if n == p.nth {
					all = append(all, float64(e.At.Sub(start))/1e6)
				}
			}
		}
		if p.nth == 0 {
			all = append(all, float64(n))
		}
	}
	return all
}
