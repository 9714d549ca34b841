package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/reports/text"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// RebalanceOptions correspond to the options of redis-cli --cluster rebalance.
type RebalanceOptions struct {
	Weights   []string // NODE=WEIGHT pairs; other primaries have weight 1
	Threshold *float64 // tolerated imbalance in percent; nil means 2, or 0 for the fair planner
	UseEmpty  bool     // include primaries that have no slots
	Planner   string   // one of [migration.AlgorithmNames]; "" means the first, which imitates redis-cli
}

// Rebalance plans to give each primary a share of the slots proportional to its weight.
func (t *Topology) Rebalance(opts RebalanceOptions) (*Plan, error) {
	r, err := opts.resolve(t)
	if err != nil {
		return nil, err
	}
	moves, err := migration.Rebalance(t.layout, r)
	if err != nil {
		return nil, err
	}
	reason := "all primaries are within " + formatDecimal(r.Threshold) + "% of their share (--threshold)"
	if r.Threshold == 0 && r.Algorithm.Fair {
		reason = "each primary already has its share"
	} else if r.Threshold == 0 {
		reason = "redis-cli never moves slots when the threshold is 0"
	}
	p, err := newPlan(t, moves, reason)
	if err == nil && opts.imitatesRedisCLI() {
		p.clusterArgs = t.rebalanceArgs(r)
	}
	return p, err
}

// Drain plans to spread the slots of node over the other primaries according to opts.
func (t *Topology) Drain(node string, opts RebalanceOptions) (*Plan, error) {
	source, err := t.find("--node", node)
	if err != nil {
		return nil, err
	}
	r, err := opts.resolve(t)
	if err != nil {
		return nil, err
	}
	moves, err := migration.Drain(t.layout, []slots.Owner{source}, r)
	if err != nil {
		return nil, err
	}
	p, err := newPlan(t, moves, t.name(source)+" has no slots")
	if err == nil && opts.imitatesRedisCLI() {
		r.Weights[source] = 0
		p.clusterArgs = t.rebalanceArgs(r)
	}
	return p, err
}

var errNoLoad = errors.New("the load on each slot is unknown. Pass a scenario file or --slot-stats")

// Hottest plans up to count single-slot moves, each from the busiest primary to
// the least busy one. It returns an error if the per-slot load is unknown.
func (t *Topology) Hottest(count int) (*Plan, error) {
	if t.usage == nil {
		return nil, t.loadErr
	}
	moves, err := migration.Hottest(t.layout, t.usage, count)
	if err != nil {
		return nil, err
	}
	return newPlan(t, moves, "moving slots would lower the busiest primary's load by less than 1%")
}

// Isolate plans to give slot a primary of its own.
func (t *Topology) Isolate(slot slots.Slot) (*Plan, error) {
	moves, err := migration.Isolate(t.layout, cmp.Or(t.usage, new(migration.SlotUsage)), slot)
	if err != nil {
		return nil, err
	}
	return newPlan(t, moves, "the slot already has a primary of its own")
}

// Balance plans to bring the load of every primary to at most percent above the
// mean. It returns an error if the per-slot load is unknown.
func (t *Topology) Balance(percent float64) (*Plan, error) {
	if t.usage == nil {
		return nil, t.loadErr
	}
	moves, err := migration.Balance(t.layout, t.usage, migration.DecimalOf(percent))
	if err != nil {
		return nil, err
	}
	return newPlan(t, moves, "all primaries are within the limit, or no move would bring them there")
}

func (o RebalanceOptions) imitatesRedisCLI() bool {
	return o.Planner == "" || o.Planner == migration.AlgorithmNames()[0]
}

// resolve applies defaults and matches the weights to the primaries of t.
func (o RebalanceOptions) resolve(t *Topology) (migration.RebalanceOptions, error) {
	r := migration.RebalanceOptions{UseEmpty: o.UseEmpty}
	name := cmp.Or(o.Planner, migration.AlgorithmNames()[0])
	if err := schema.CheckChoice("planner", name, migration.AlgorithmNames()); err != nil {
		return r, fmt.Errorf("--planner: %w", err)
	}
	r.Algorithm, _ = migration.LookupAlgorithm(name)
	if o.Threshold != nil {
		r.Threshold = migration.DecimalOf(*o.Threshold)
	} else if !r.Algorithm.Fair {
		r.Threshold = migration.DefaultThreshold
	}
	r.Weights = slices.Repeat([]migration.Decimal{migration.One}, len(t.cluster.Primaries))
	seen := map[slots.Owner]bool{}
	const maxWeight = float64(migration.MaxDecimal / migration.One)
	for _, pair := range o.Weights {
		equals := strings.LastIndexByte(pair, '=')
		if equals < 0 {
			return r, fmt.Errorf("--weight: %q is not NODE=WEIGHT, such as %s", pair, text.ShellQuote(t.name(0)+"=2"))
		}
		n, err := t.find("--weight", pair[:equals])
		if err != nil {
			return r, err
		}
		weight, err := strconv.ParseFloat(pair[equals+1:], 64)
		switch {
		case err != nil || !(weight >= 0 && weight <= maxWeight): // also rejects NaN
			return r, fmt.Errorf("--weight: %q is not a number from 0 to %.0f", pair[equals+1:], maxWeight)
		case seen[n]:
			return r, fmt.Errorf("--weight: %s is listed twice", t.name(n))
		}
		r.Weights[n], seen[n] = migration.DecimalOf(weight), true
	}
	return r, nil
}

// formatDecimal formats d without trailing zeros.
func formatDecimal(d migration.Decimal) string {
	return strconv.FormatFloat(float64(d)/float64(migration.One), 'f', -1, 64)
}
