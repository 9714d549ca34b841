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

// A sentinelDesign is what was done to a primary with two replicas and three Sentinels, again
// and again: killed and later restarted, or paused.
type sentinelDesign struct {
	name      string // of its file
	do        fault.Do
	downAfter time.Duration
}

var sentinelDesigns = []sentinelDesign{
	{"sentinel_kill_1000", fault.DoKill, time.Second},
	{"sentinel_stop_2000", fault.DoFreeze, 2 * time.Second},
}

// What was the same in all trials, and how long it took from one to the next.
const (
	watchTimeout  = 5 * time.Second // failover-timeout
	watchInterval = 27 * time.Second
	watchJitter   = 2 * time.Second
	// watchSave is how long the machine took to write a Sentinel's configuration to disk: the
	// median of the times between +new-epoch and "new configuration saved" in their logs.
	watchSave = 2 * time.Millisecond
)

// A sentinelPhase is an instant of a failover, by the column that has it, and which line of the
// timeline tells it: the n-th of a kind. If nth is 0 it is how many there are.
type sentinelPhase struct {
	what, column string
	kind         wire.EventKind
	nth          int
	back         bool // it counts from when the victim is back, else from its death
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
	{"+try-failover, times", "tries", wire.EventTryFailover, 0, false},
	{"+convert-to-slave", "convert_ms", wire.EventConvertToReplica, 1, true},
}

// compare compares the failovers that Sentinels carry out, phase by phase.
func (d sentinelDesign) compare(ctx context.Context, data Data, trials int, r *Report) error {
	t, err := data.table(d.name + ".csv")
	if err != nil {
		return err
	}
	var gone []float64 // for how long the victim was, in milliseconds
	for row := range t.rows {
		gone = append(gone, t.number(row, "restart_ms"))
	}
	if t.err != nil {
		return t.err
	}
	runs, err := onAllCores((trials+len(gone)-1)/len(gone), func(i int) (*cluster.Cluster, error) {
		cl := cluster.New(d.config(uint64(i)+1, gone))
		return cl, cl.Run(ctx)
	})
	if err != nil {
		return err
	}
	for _, p := range sentinelPhases {
		if p.back && d.do == fault.DoFreeze {
			continue // those that were paused were killed afterwards, and restarted
		}
		var measured, simulated []float64
		for row := range t.rows {
			xs := t.numbers(row, p.column)
			if i := max(p.nth-1, 0); i < len(xs) {
				measured = append(measured, xs[i])
			}
		}
		for _, cl := range runs {
			simulated = append(simulated, p.instants(&cl.Timeline)...)
		}
		unit := "ms"
		if p.nth == 0 {
			unit = ""
		}
		r.Comparisons = append(r.Comparisons, compare(d.name, p.what, unit, measured, simulated))
	}
	return t.err
}

// config returns a run in which the primary is taken away again and again, for as long as in
// the trials that were measured.
func (d sentinelDesign) config(seed uint64, gone []float64) cluster.Config {
	c := loopback(seed, client.Shape{Primaries: 1, Replicas: 2, By: slots.Modula, Sentinels: 3}, 0,
		Settling+time.Duration(len(gone))*watchInterval)
	c.Costs.Save = sim.Constant(watchSave)
	c.Sentinel = sentinel.Config{Quorum: 2, DownAfter: d.downAfter, FailoverTimeout: watchTimeout, ParallelSyncs: 1}
	for i, ms := range gone {
		at := sim.Time(Settling + time.Duration(i)*watchInterval)
		c.Events = append(c.Events, fault.Event{Name: fmt.Sprint("trial ", i), Do: d.do,
			For: time.Duration(ms) * time.Millisecond, When: fault.When{At: at, Until: at.Add(watchJitter)},
			Nodes: []fault.Place{{Kind: fault.AtPrimaryOfSlot}}})
	}
	return c
}

// instants returns when the phase was in each trial, in milliseconds, or how often.
func (p sentinelPhase) instants(t *checker.Timeline) (all []float64) {
	for i, began := range t.Began {
		end := sim.Never
		if i+1 < len(t.Began) {
			end = t.Began[i+1]
		}
		n := 0
		for _, e := range t.Events {
			switch {
			case e.At < began || e.At >= end:
			case p.back && (e.Kind == wire.EventRestart || e.Kind == wire.EventResume):
				began = e.At
			case e.Kind == p.kind:
				if n++; n == p.nth {
					all = append(all, float64(e.At.Sub(began))/1e6)
				}
			}
		}
		if p.nth == 0 {
			all = append(all, float64(n))
		}
	}
	return all
}
