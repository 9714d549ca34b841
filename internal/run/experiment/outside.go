package experiment

import (
	"context"
	"time"

	"hotslot/internal/scenario"
	"hotslot/sim/cluster"
	"hotslot/workloads"
)

// An Outside acts on a run from outside the simulation; see package gateway.
type Outside interface {
	// Configure may change the configuration before the cluster is built.
	Configure(*cluster.Config)
	// Drive is given the cluster before it starts, and may advance it.
	Drive(context.Context, *cluster.Cluster) error
}

// Assemble builds the cluster for the first strategy and seed of s. It calls o.Configure, but not o.Drive.
func Assemble(s *scenario.Scenario, o Outside) (*cluster.Cluster, error) {
	if err := s.CheckFitted(); err != nil {
		return nil, err
	}
	p, err := newRunSpecForSeed(s.Strategies[0], s.Seed, nil, workloads.NewCache())
	if err != nil {
		return nil, err
	}
	cl, _ := p.with(o).assemble(s.Seed, nil, nil)
	return cl, nil
}

func (p *runSpec) with(o Outside) *runSpec {
	changed := *p
	changed.outside = o
	return &changed
}

// drive runs cl to its end.
func (p *runSpec) drive(ctx context.Context, cl *cluster.Cluster) error {
	cl.MaxEvents, cl.MaxBacklog = p.maxEvents, p.maxBacklog
	if p.onAdvance != nil {
		start := time.Now()
		cl.OnAdvance = func(share float64) { p.onAdvance(p.strategy.Name, share, time.Since(start)) }
	}
	if p.outside != nil {
		if err := p.outside.Drive(ctx, cl); err != nil {
			return err
		}
	}
	return cl.Run(ctx)
}
