package diagnosis

import (
	"time"

	"hotslot/internal/rule"
	"hotslot/result"
	"hotslot/sim/serverstats"
)

// The rule about delays that come from the machine, and not from any work of the server.
var _ = define(Rule{
	Name:     rule.MachinePauses,
	Title:    "pauses of the machine",
	Area:     result.MainThread,
	Explains: slowNodeSymptoms,
	Doc:      "slow operations wait for a node that the kernel or the hypervisor has paused",
	Principle: "The kernel or the hypervisor sometimes runs something else on a server's core, " +
		"and all commands wait until the server gets it back.",
}, detectMachinePauses)

// pauses describes the part that pauses of the machines have in the delay. They can be too rare for the
// samples of a [thread], so they are measured from the busy periods that they start, unless the node is saturated.
type pauses struct {
	part  float64 // fraction of the slow operations' wait for a main thread
	share float64 // share of the whole delay
	node  int     // the node whose pauses add the most
}

// isPause reports whether a busy period of node i is a pause of its machine and the backlog after it: the pause
// accounts for most of the time by which the node is busier than usual.
func (p *pass) isPause(i int, b serverstats.BusyPeriod) bool {
	excess := b.Utilization - p.s.Nodes[i].Utilization
	return b.LongestPause.Seconds() >= max(slight, dominant*excess)*b.Length().Seconds()
}

// measurePauses compares the long waits that pauses cause with the total wait of the slow operations.
func (p *pass) measurePauses() pauses {
	d := &p.delay
	wait := float64(d.latency.Seconds() * (d.parts.Queue + d.blind))
	if !d.matters() || wait == 0 {
		return pauses{}
	}
	waits, sum := make([]float64, len(p.s.Nodes)), 0.0
	for i := range waits {
		waits[i] = p.waitInPauses(i, (1-notable)*wait)
		sum += waits[i]
	}
	node, _, _ := p.highest(func(i int) float64 { return waits[i] })
	part := fraction(sum, d.operations*wait)
	return pauses{part: part, share: d.share(float64(part*d.parts.Queue), part*d.operations), node: node}
}

// waitInPauses estimates the total time for which the pauses of node i delay operations. It counts only
// waits of at least the given length. Both times are in seconds.
func (p *pass) waitInPauses(i int, least float64) (sum float64) {
	n := &p.s.Nodes[i]
	waitAfter := func(pause time.Duration, commands float64) float64 {
		// The first command waits for the pause, and for the cycle that serves all that arrived in it.
		// The wait of later ones falls evenly to 0.
		first := float64(pause.Seconds() * (1 + n.Utilization))
		if first < least {
			return 0
		}
		delayed := max(min(1, commands), commands*(1-least/first))
		return float64(delayed * (first + least) / 2)
	}
	if n.Utilization < saturated {
		for _, b := range p.cl.Nodes[i].Usage().BusyPeriods() {
			if p.isPause(i, b) && p.Window.Overlaps(b.From, b.To) {
				sum += waitAfter(b.LongestPause, max(float64(b.Commands), n.Commands*b.Length().Seconds()))
			}
		}
	} else { // The load is why a backlog lasts, so only the commands that arrive during a pause count.
		for _, w := range matching(p.Work(i), isMachinePause) {
			sum += float64(w.Count * waitAfter(w.Took, n.Commands*w.Took.Seconds()))
		}
	}
	rate := p.started() / p.measured().Seconds()
	for _, w := range p.s.Workloads {
		if w.Name == p.delay.workload {
			rate = w.Throughput
		}
	}
	return float64(sum * fraction(rate, n.Commands)) // An operation counts once, however many commands it has.
}

func isMachinePause(w *work) bool { return w.Category == serverstats.MachinePauses }

func detectMachinePauses(p *pass) {
	node, share := p.pauses.node, p.pauses.share
	// On a node that is always busy, pauses take away capacity instead of starting busy periods.
	for _, t := range p.threads {
		weight := t.part(isMachinePause)
		if t.share > 0 && t.isLoaded() && weight >= significant {
			if share < slight {
				node = t.node
			}
			t.claimed += weight
			share += float64(t.share * weight)
		}
	}
	account := p.cl.Nodes[node].Usage().Accounts()[serverstats.MachinePauses]
	if share < slight || account == nil {
		return
	}
	f := p.report(result.Info, refs(p.nodeRef(node)), "pauses of the machine block %s", p.name(node)).
		add(account.Longest > 0, " for up to %s", longest(account.Longest)).
		setting(true, "node.costs.pause_rate",
			"the pauses follow node.costs.pause_rate and pause_time, which simulate bench --calibrate measures")
	f.delay = share
}
