package diagnosis

import (
	"time"

	"hotslot/internal/rule"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/wire"
)

// Rules about the run itself, which say how far its result can be trusted.
var (
	_ = define(Rule{Name: rule.MissedEvent, Title: "a missed event",
		Doc: "a scenario event never occurred, or had not finished when the run ended"}, func(p *pass) {
		for i, at := range p.cl.Timeline.StartTimes {
			if e, why := &p.cl.Config.Events[i], p.WhyIncomplete(i); why != "" && !e.IsRepeat {
				p.report(result.Suspicious, refs(eventRef(e.Name)), "event %s %s: %s",
					e.Name, either(at == sim.Never, "never happened", "did not finish"), why)
			}
		}
	})

	// Replies count only when they are sent, at the end of a cycle.
	_ = define(Rule{
		Name:  rule.LongCycle,
		Title: "a long event loop cycle",
		Doc: "one event loop cycle on an overloaded node spans at least a sixth of the run, " +
			"so measured throughput is unreliable",
	}, func(p *pass) {
		cycle := p.cl.LongCycle
		for _, e := range p.cl.Timeline.Events {
			if e.Kind == wire.EventBlock && e.B == wire.BlockedByCycle {
				cycle = max(cycle, time.Duration(e.A))
			}
		}
		if cycle >= p.measured()/6 && p.s.OverloadedSeeds > 0 {
			p.report(result.Info, nil,
				"one event loop cycle spans over a sixth of the run; "+
					"to compare throughput, try --duration %s", (10 * p.measured()).String())
		}
	})

	_ = define(Rule{Name: rule.Unanswered, Title: "unanswered operations", Area: result.Clients,
		Doc: "operations neither get a reply nor time out"}, func(p *pass) {
		if c, n := &p.cl.Config.Client, p.FailedWith(wire.Unanswered); n > 0 {
			p.report(result.Suspicious, nil, "%s never get a reply", count("operations", n, "operation")).
				add(c.Deadline == 0 && c.Timeout == 0, "; client.timeout is 0, so they never time out")
		}
	})
)
