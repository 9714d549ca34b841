package diagnosis

import (
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/result"
)

var _ = define(Rule{
	Name:  rule.SharedPool,
	Title: "a shared connection pool",
	Area:  result.Clients,
	Doc:   "requests wait for a pooled connection behind those of another workload in the same process",
	Principle: "A pool serves its waiting commands in order. A workload that sends many at once delays every " +
		"other request of its process.",
}, detectSharedPool)

// A sharedPool describes how one workload holds up another in the connection pools.
type sharedPool struct {
	waiter, ahead int     // indexes of the workloads
	share         float64 // of the latency of the waiter's slow operations
	delay         float64 // share of the whole delay; 0 if no workload holds up another
}

// measureSharedPool finds the workload behind which the slow operations of d wait the longest. The parts of d must be
// shares. In an overload, every workload waits behind the others, and none of them is to blame for that.
func (p *pass) measureSharedPool(d *delay) sharedPool {
	if len(p.Workloads()) < 2 || !d.matters() || d.severity == result.Failing {
		return sharedPool{}
	}
	slow, allSlow := make([]float64, len(p.Workloads())), 0.0
	for i, w := range p.Workloads() {
		if d.workload == "" || d.workload == w.Spec.Name {
			slow[i] = p.SlowerThan(w.Spec.Name, d.long())
			allSlow += slow[i]
		}
	}
	waiter := slices.Index(slow, slices.Max(slow))
	name := p.Workloads()[waiter].Spec.Name
	behind := p.QueuedBehind(waiter)
	behind[waiter] = 0
	longest := slices.Max(behind)
	// Operations also wait in the client for its CPU. The commands of one operation can wait for a pool side by side.
	mean, operations := p.Slowest(name, 0)
	inClient := max(micros(p.Counters(name).PoolWaitTime), float64(mean.Client*operations))
	share := float64(d.parts.Client * fraction(micros(longest), inClient))
	explained := float64(share * fraction(slow[waiter], allSlow))
	if explained < notable {
		return sharedPool{}
	}
	return sharedPool{waiter: waiter, ahead: slices.Index(behind, longest), share: share, delay: explained}
}

func detectSharedPool(p *pass) {
	s := p.delay.sharedPool
	if s.delay == 0 {
		return
	}
	waiter, ahead := p.workloadRef(s.waiter), p.workloadRef(s.ahead)
	path := patch.Workload(ahead.Name).Join("processes")
	f := p.report(result.Info, refs(ahead),
		"the slowest requests of workload %s spend %s of their time behind workload %s in a shared connection pool",
		waiter.Name, percent(result.Share, s.share), ahead.Name).
		setting(true, path, "workload %s runs in the same client processes as %s (%s)",
			ahead.Name, waiter.Name, path)
	f.Weight, f.delay, f.reach = s.delay, s.delay, p.ofWorkload(waiter.Name)
}
