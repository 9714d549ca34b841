package client

import (
	"cmp"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
)

// consumerErrorDelay is how long a consumer sleeps after a request has failed for good.
// Sidekiq sleeps for one second after a failed fetch.
const consumerErrorDelay = time.Second

// A consumerPool is the actor that drives the consumers of one [queue.Group]. Each of its
// messages tells one consumer to take its next step.
//
// A consumer has a connection of its own, because a blocked connection cannot be shared.
type consumerPool struct {
	sched  *sim.Scheduler[wire.Message]
	id     sim.ActorID
	client starter
	gen    *generator

	consumers         []consumer
	processingTime    *sim.Quantiles
	processingSeconds float64 // seconds of the measurement window spent on jobs, summed over consumers
	blockTimers       timers  // timeouts of the blocking command, which are longer than all others

	due []uint32  // scratch space
	op  operation // scratch space
}

// A consumer is one thread that processes one job at a time.
type consumer struct {
	opsStarted uint64   // operations started so far
	started    sim.Time // start of the latest one
	next       queue.Step
	isWaiting  bool // its first blocking command stands for one that was sent before the run began
}

// newConsumerPool starts g's consumers.
func newConsumerPool(sched *sim.Scheduler[wire.Message], g *generator, client starter, owner timerOwner) *consumerPool {
	p := &consumerPool{sched: sched, client: client, gen: g, consumers: make([]consumer, g.Queue.Consumers),
		processingTime: g.ThinkTime.Quantiles()}
	p.id = sched.Register(p)
	p.blockTimers = timers{sched: sched, actor: p.id, owner: owner}
	for i, at := range g.startTimes(len(p.consumers), g.BusyShare) {
		p.consumers[i].isWaiting = !g.isCold
		if at > sim.Time(time.Millisecond) {
			p.processingSeconds += g.recorder.Overlap(0, at).Seconds()
		}
		p.resumeAt(at, i, g.Queue.Protocol.First())
	}
	return p
}

// resumeAt schedules the next step of consumer i, unless the measurement has ended by then.
func (p *consumerPool) resumeAt(at sim.Time, i int, step queue.Step) {
	if at >= p.gen.recorder.To {
		return
	}
	p.consumers[i].next = step
	ref, m := p.sched.New()
	*m = wire.Message{Kind: wire.MsgNextStep, Handle: uint32(i)}
	p.sched.Post(at, p.id, ref)
}

// Wake handles expired timeouts and starts the next step of each consumer that is due.
func (p *consumerPool) Wake(now sim.Time) {
	p.blockTimers.fire(now)
	p.due = p.due[:0]
	for ref, m, _ := p.sched.Take(p.id); m != nil; ref, m, _ = p.sched.Take(p.id) {
		p.due = append(p.due, m.Handle)
		p.sched.Free(ref)
	}
	slices.Sort(p.due) // see closedLoop.Wake
	g := p.gen
	for _, i := range p.due {
		c := &p.consumers[i]
		g.Source.Op(g.Queue.OpNumber(int(i), c.opsStarted, c.next), &p.op.Op)
		if c.isWaiting && c.next == queue.Wait && g.Queue.BlockTimeout > 0 {
			// Otherwise the timeouts of all idle consumers would expire together for the whole run.
			c.isWaiting = false
			p.op.TTL = 1 + time.Duration(sim.Below(g.draws.start.Sub(1).At(uint64(i)), int(g.Queue.BlockTimeout)))
		}
		c.opsStarted++
		c.started = now
		p.op.gen, p.op.process = g, g.processes[int(i)%len(g.processes)]
		p.client.start(now, &p.op)
	}
}

// finish records the outcome of an operation and schedules its consumer's next step.
// reply is nil if the consumer gave up.
//
// Waiting for a job is not latency. The node leaves the time that a command was blocked
// out of the reply's timestamps, and the operation is recorded as having started that
// much later. A consumer that is still blocked has therefore not started any operation.
func (p *consumerPool) finish(id wire.OpID, end *clientstats.Outcome, reply *wire.Message) {
	group, recorder := p.gen.Queue, p.gen.recorder
	i, step := group.Decode(id)
	if step == queue.Wait { // Earlier attempts may have been blocked too.
		end.Breakdown.Client, end.Breakdown.Redirect = 0, 0
		end.Start = end.At
		if end.Verdict == wire.OK {
			end.Start = end.At.Add(-end.Breakdown.Total())
		}
	}
	recorder.Begin(end.Start)
	recorder.End(end)
	if end.Verdict != wire.OK {
		p.resumeAt(end.At.Add(consumerErrorDelay), i, group.Protocol.First())
		return
	}
	done := end.At
	gotJob := group.Protocol.TakesJob(step) && reply.Flags&wire.FlagNil == 0
	if gotJob {
		for job := range uint64(max(1, reply.Arg)) { // The node leaves the number of jobs in Arg.
			// Each job of a batch needs a draw of its own, so its number goes above the bits of the operation's ID.
			index := uint64(id) ^ (job << wire.IDBits)
			done = done.Add(p.processingTime.Draw(p.gen.draws.think, index))
		}
		p.processingSeconds += max(0, min(done, recorder.To).Sub(max(end.At, recorder.From))).Seconds()
	}
	p.resumeAt(max(done, p.consumers[i].started.Add(minCycle(end))), i, group.Protocol.Next(step, gotJob))
}

// blocks reports whether the given operation of g is a consumer's blocking command.
func (g *generator) blocks(id wire.OpID) bool {
	if g.Queue == nil {
		return false
	}
	_, step := g.Queue.Decode(id)
	return step == queue.Wait
}

// startTimeout restarts the timeout of blocking call k, if it has one. It begins when the command's own timeout ends.
func (p *consumerPool) startTimeout(now sim.Time, k call, cfg *Config) {
	if block := p.gen.Queue.BlockTimeout; block > 0 && cfg.BlockingCommands != BlockingUnlimited {
		k.timeoutAt = now.Add(block + cmp.Or(cfg.BlockingMargin, cfg.Timeout))
		p.blockTimers.addTimeout(timer{at: k.timeoutAt, call: k.id})
	}
}

// OldestConsumerAwayFrom returns the start of the oldest unfinished operation of a consumer that is routed to a node
// other than primary, or [sim.Never]. It ignores reads from replicas.
func (c *Client) OldestConsumerAwayFrom(primary sim.ActorID) sim.Time {
	oldest := sim.Never
	isAway := func(p part) bool { return p.node != primary && !p.toReplica }
	for k := range c.calls.live() {
		if k.gen().consumers != nil && slices.ContainsFunc(k.parts(), isAway) {
			oldest = min(oldest, k.start)
		}
	}
	return oldest
}

// ConsumerUtilization returns the share of the measurement window that the consumers of
// the workload with the given number spent processing jobs.
func (c *Client) ConsumerUtilization(workload int) float64 {
	p := c.generators[workload].consumers
	return p.processingSeconds / p.gen.recorder.To.Sub(p.gen.recorder.From).Seconds() / float64(len(p.consumers))
}
