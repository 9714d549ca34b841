package collect

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/operator"
	"hotslot/sim/wire"
)

// uncoveredSlots returns the slots that no node serves at the end of the run.
func uncoveredSlots(cl *cluster.Cluster) (all []result.Uncovered) {
	if IsSlotless(cl) {
		return nil
	}
	for _, b := range cl.Outage.Unserved {
		all = append(all, result.Uncovered{Slots: b.String(), Count: b.Len(), Since: seconds(b.Since)})
	}
	return all
}

// eachMigration returns the result of value for each migration that q selects.
func (q *query) eachMigration(value func(*operator.Migration) float64) (all []float64) {
	for _, g := range q.cl.Operator.Migrations() {
		if q.selectsEvent(g.Event) {
			all = append(all, value(g))
		}
	}
	return all
}

func (q *query) selectsEvent(name string) bool { return cmp.Or(q.Selector["event"], name) == name }

// migrationDuration returns the microseconds that g has taken by the end of the run, or never if it has failed.
func (q *query) migrationDuration(g *operator.Migration) float64 {
	if migrationFailed(g) > 0 {
		return never
	}
	return micros(g.Duration(q.cl.Span.To))
}

// migrationFailed returns 1 if g ended without moving all of its slots, and 0 otherwise.
func migrationFailed(g *operator.Migration) float64 {
	return indicator(g.Ended != sim.Never && !succeeded(g))
}

// roundTrips returns how many times the migration tool sent command, or its total round
// trips if command is empty.
func roundTrips(g *operator.Migration, command string) float64 {
	if command == "" {
		return float64(g.RoundTrips())
	}
	for c, sent := range g.Commands {
		if threshold.ToolCommand(wire.Command(c)) == command {
			return float64(sent)
		}
	}
	return 0
}

// longestSourceBlock returns the longest time that a MIGRATE or a fork blocked a source
// node, in microseconds.
func longestSourceBlock(g *operator.Migration) float64 {
	return micros(max(g.MaxExecTime[wire.MIGRATE], g.Fork))
}

// succeeded reports whether g finished and moved all of its slots.
func succeeded(g *operator.Migration) bool {
	return !g.IsUnfinished() && !g.Stopped && g.Failures == 0 && len(g.Unfixed) == 0
}

// eventDuration returns the duration of the named scenario event, or 0 if it has none.
func eventDuration(c *cluster.Config, name string) time.Duration {
	for i := range c.Events {
		if c.Events[i].Name == name {
			return c.Events[i].For
		}
	}
	return 0
}

// migrations summarizes each migration.
func (r *Run) migrations() (all []result.Migration) {
	for _, g := range r.cl.Operator.Migrations() {
		end := min(g.Ended, r.cl.Span.To)
		before := max(0, g.Started-(end-g.Started))
		if r.cl.Span.From < g.Started {
			before = max(before, r.cl.Span.From)
		}
		out := result.Migration{Event: g.Event, Seeds: 1, Start: result.One(seconds(g.Started)),
			Duration: result.One(math.NaN()),
			Slots:    result.One(float64(g.Moved)), SlotsPlanned: result.One(float64(g.Slots)),
			Keys:  result.One(float64(g.Keys)),
			Bytes: result.One(float64(g.Bytes)), RoundTrips: result.One(float64(g.RoundTrips())),
			BlockSource: result.One(longestSourceBlock(g)), BlockTarget: result.One(r.nodes.longestRestore()),
			Pause:     result.One(micros(g.Pause)),
			P99Before: r.clients.p99(before, g.Started), P99During: r.clients.p99(g.Started, end),
			FailureReason: r.timeline.migrationFailure(g)}
		if succeeded(g) {
			out.SeedsCompleted, out.Duration = 1, result.One(micros(g.Duration(sim.Never)))
			out.IsProjected = g.Projected > 0
		}
		all = append(all, out)
	}
	return all
}

// afterMigrations returns the busiest CPU and the P99 latency in the settled period. Both are 0 unless the run has
// migrations, and covers them and that period. They are also 0 if the load changes, as the period may be off-peak.
func (r *Run) afterMigrations() (cpu, p99 float64) {
	all := r.cl.Operator.Migrations()
	isPartial := func(g *operator.Migration) bool { return !succeeded(g) || g.Projected > 0 }
	if len(all) == 0 || slices.ContainsFunc(all, isPartial) {
		return 0, 0
	}
	for _, w := range r.clients.workloads {
		if len(w.Spec.Steps) > 0 || w.Spec.Ramp != nil {
			return 0, 0
		}
	}
	settled := r.cpu().lastingPeriod(r.cl.Span.Window(), r.cl.Span.To)
	if settled == nil {
		return 0, 0
	}
	p99 = r.clients.p99(r.startOfBucket(settled[0]), r.cl.Span.To).Mean
	if math.IsNaN(p99) {
		return 0, 0
	}
	_, cpu = r.FinalCPU()
	return cpu, p99
}
