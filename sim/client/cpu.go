package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// Processors models the CPU cores of all application processes.
type Processors struct {
	// Elements holds the number of elements in each key's collection, each of
	// which HGETALL must decode. It is nil if there are no collections.
	Elements []uint32

	idleAt     [][]sim.Time // when each core becomes idle, by process and core
	perCommand *sim.Quantiles
	perValue   time.Duration
	draws      sim.Stream
	enabled    bool // at least one CPU cost is configured

	span clientstats.Span
	busy []time.Duration // by process, the total for its cores within span
}

func newProcessors(cfg *Config, seed uint64) Processors {
	p := Processors{idleAt: make([][]sim.Time, cfg.Processes), perCommand: cfg.CPUPerCommand.Quantiles(),
		perValue: cfg.CPUPerValue, draws: sim.NewStream(seed, "client/cpu"), busy: make([]time.Duration, cfg.Processes),
		enabled: cfg.CPUPerCommand != (sim.Distribution{}) || cfg.CPUPerValue+cfg.CPUPerSlotMap > 0}
	for i := range p.idleAt {
		p.idleAt[i] = make([]sim.Time, max(1, cfg.Cores))
	}
	return p
}

// run queues d of work on the process's first available core and returns the time at which it ends.
func (p *Processors) run(now sim.Time, process uint16, d time.Duration) sim.Time {
	cores, first := p.idleAt[process], 0
	for i, idleAt := range cores {
		if idleAt < cores[first] {
			first = i
		}
	}
	start := max(now, cores[first])
	cores[first] = start.Add(d)
	p.busy[process] += p.span.Overlap(start, cores[first])
	return cores[first]
}

// commandCost returns the CPU time to send m and read its reply, including
// the time to encode or decode its values.
func (p *Processors) commandCost(m *wire.Message) time.Duration {
	cost := p.perCommand.At(p.draws.At(m.DrawIndex()))
	if m.Command.ReadsAll() && p.Elements != nil {
		cost += time.Duration(max(1, p.Elements[m.Key])) * p.perValue
	} else if m.Command.TakesCount() && m.Command.CarriesValues() {
		n := m.Command.Count(m.Arg)
		if p.Elements != nil && m.Command.ReturnsValues() {
			n = min(n, max(1, p.Elements[m.Key]))
		} else if n == wire.All {
			n = 1
		}
		cost += time.Duration(n) * p.perValue
	} else if m.Command.CarriesValues() {
		cost += time.Duration(m.Keys) * p.perValue
	}
	return cost
}

// Utilization returns the mean utilization of the cores of some processes during the measured span, from 0 to 1.
func (p *Processors) Utilization(processes wire.ProcessRange) float64 {
	var busy time.Duration
	for _, d := range p.busy[processes.First:][:processes.Count] {
		busy += d
	}
	cores := processes.Count * len(p.idleAt[0])
	return busy.Seconds() / p.span.To.Sub(p.span.From).Seconds() / float64(cores)
}
