package queue

import (
	"time"

	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// NoProducer is the Group.Producer of consumers whose jobs come from other workloads.
const NoProducer = -1

// A Group is a pool of consumers and the queues that they serve.
type Group struct {
	Protocol     *Protocol
	Consumers    int           // number of consumers
	BlockTimeout time.Duration // timeout of the blocking command; 0 means no timeout

	// Name is the name of a stream's consumer group. Pools with the same keys and name
	// compete for jobs, and pools with different names each receive every entry.
	Name string

	FirstKey wire.Key // the queues are consecutive keys
	Keys     int

	Workload int // workload number in the IDs of the consumers' operations
	Producer int // workload number of the Add requests, or NoProducer
}

// competesWith reports whether g and other take their jobs from the same backlog.
func (g *Group) competesWith(other *Group) bool {
	return g.FirstKey == other.FirstKey && g.Name == other.Name && !g.Protocol.FansOut && !other.Protocol.FansOut
}

// OpNumber returns the workload-wide sequence number of a consumer's kth operation. The
// number encodes the consumer and the step.
func (g *Group) OpNumber(consumer int, k uint64, step Step) uint64 {
	return (k*uint64(g.Consumers)+uint64(consumer))*uint64(numSteps) + uint64(step)
}

// Decode is the inverse of [Group.OpNumber]. It also accepts a whole operation ID.
func (g *Group) Decode(id wire.OpID) (consumer int, step Step) {
	n := uint64(id) & (1<<wire.WorkloadShift - 1)
	return int(n / uint64(numSteps) % uint64(g.Consumers)), Step(n % uint64(numSteps))
}

// A Registry holds the queues of a run. All nodes share it. The zero value has no queues.
type Registry struct {
	Backlogs []*Backlog // groups that compete for jobs share one

	groups [wire.MaxWorkloads]*Group // by workload number
}

// Add registers a group.
func (r *Registry) Add(g *Group, span clientstats.Span) {
	r.groups[g.Workload] = g
	if g.Producer != NoProducer {
		r.groups[g.Producer] = g
	}
	if r.BacklogOf(g) == nil {
		r.Backlogs = append(r.Backlogs, newBacklog(g, span))
	}
}

// BacklogOf returns the backlog that g takes its jobs from, or nil if there is none.
func (r *Registry) BacklogOf(g *Group) *Backlog {
	for _, b := range r.Backlogs {
		if b.group == g || b.group.competesWith(g) {
			return b
		}
	}
	return nil
}

// StepOf returns the group that sent an operation and the operation's purpose. The group
// is nil if the operation comes from any other workload.
func (r *Registry) StepOf(id wire.OpID) (*Group, Step) {
	g := r.groups[id.Workload()]
	if g == nil || id.Workload() == g.Producer {
		return g, Add
	}
	_, step := g.Decode(id)
	return g, step
}
