package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// Processors are the cores of all processes, and what work takes of them.
type Processors struct {
	Elements []uint32 // by key: of a collection, each of which is a value to decode; nil: no key is one

	free       [][]sim.Time // by process: when each of its cores is free
	perCommand *sim.Quantiles
	perValue   time.Duration
	draws      sim.Stream
	busy       bool // commands take time at all

	span metrics.Span
	used time.Duration // of the measured span, by all cores together
}

func newProcessors(c *Config, seed uint64) Processors {
	p := Processors{free: make([][]sim.Time, c.Processes), perCommand: c.CPUPerCommand.Quantiles(),
		perValue: c.CPUPerValue, draws: sim.NewStream(seed, "client/cpu"),
		busy: c.CPUPerCommand != (sim.Distribution{}) || c.CPUPerValue+c.CPUPerSlotMap > 0}
	for i := range p.free {
		p.free[i] = make([]sim.Time, max(1, c.Cores))
	}
	return p
}

// work takes the core of a process that is free first for a while, and returns until when.
func (p *Processors) work(now sim.Time, process int, d time.Duration) sim.Time {
	cores := p.free[process]
	first := 0
	for i, free := range cores {
		if free < cores[first] {
			first = i
		}
	}
	from := max(now, cores[first])
	cores[first] = from.Add(d)
	p.used += p.span.Overlap(from, cores[first])
	return cores[first]
}

// cost returns what a command takes: sending it and reading the reply, and encoding or decoding each value that goes
// with it.
func (p *Processors) cost(m *wire.Message) time.Duration {
	cost := p.perCommand.At(p.draws.At(m.Draw()))
	if m.Command == wire.HGETALL && p.Elements != nil {
		cost += time.Duration(max(1, p.Elements[m.Key])) * p.perValue
	} else if m.Command.CarriesValues() {
		cost += time.Duration(m.Keys) * p.perValue
	}
	return cost
}

// write charges a process for a chain of commands. It returns when they can leave.
func (p *Processors) write(now sim.Time, sched *sim.Scheduler[wire.Message], ref sim.Ref) sim.Time {
	left := now
	for _, m := range chain(sched, ref) {
		left = max(left, p.work(now, int(m.Process), p.cost(m)))
	}
	return left
}

// Utilization returns the share of the measured time that the cores of all processes have worked.
func (p *Processors) Utilization() float64 {
	cores := len(p.free) * len(p.free[0])
	return p.used.Seconds() / p.span.To.Sub(p.span.From).Seconds() / float64(cores)
}
