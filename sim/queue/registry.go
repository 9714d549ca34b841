package queue

import (
	"slices"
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

	// Name is the name of a stream's consumer group. Pools with a common key and the same name
	// compete for jobs, and pools with different names each receive every entry.
	Name string

	Keys wire.KeyMap // the queues

	Workload int // workload number in the IDs of the consumers' operations
	Producer int // workload number of the Add requests, or NoProducer
}

// competesFor reports whether g takes jobs that are in b.
func (g *Group) competesFor(b *Backlog) bool {
	return g.Name == b.group.Name && !g.Protocol.FansOut && !b.group.Protocol.FansOut && b.keys.Overlaps(&g.Keys)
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

	groups   [wire.MaxWorkloads]*Group   // by workload number
	backlogs [wire.MaxWorkloads]*Backlog // by [Group.Workload]
}

// Add registers a group. It must be called before any backlog is used.
func (r *Registry) Add(g *Group, span clientstats.Span) {
	r.groups[g.Workload] = g
	if g.Producer != NoProducer {
		r.groups[g.Producer] = g
	}
	own := newBacklog(g, g.Keys, span)
	r.Backlogs, r.backlogs[g.Workload] = append(r.Backlogs, own), own
	for _, earlier := range slices.Backward(slices.Clone(r.Backlogs[:len(r.Backlogs)-1])) {
		if g.competesFor(earlier) {
			r.merge(earlier, r.BacklogOf(g))
		}
	}
}

// merge moves the queues and the groups of one unused backlog into another.
func (r *Registry) merge(into, from *Backlog) {
	*into = *newBacklog(into.group, into.keys.Union(&from.keys), into.span)
	r.Backlogs = slices.DeleteFunc(r.Backlogs, func(b *Backlog) bool { return b == from })
	for i, b := range r.backlogs {
		if b == from {
			r.backlogs[i] = into
		}
	}
}

// BacklogOf returns the backlog that g takes its jobs from, or nil if there is none.
func (r *Registry) BacklogOf(g *Group) *Backlog { return r.backlogs[g.Workload] }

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
