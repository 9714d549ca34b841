package proxy

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// A requestState tracks a request from its arrival at a pod until its reply is sent.
type requestState struct {
	arrived        sim.Time
	forwardedIndex int  // position in pod.forwarded
	cacheHit       bool // the worker's local cache answered the request

	commands     uint32 // commands sent to nodes
	roundTrips   uint32
	clusterTime  time.Duration // time spent at the nodes and in transit to and from them, excluding redirects
	redirectTime time.Duration
	proxyTime    time.Duration // the rest of the time between arrival and reply

	replyReady bool    // the reply is waiting in a replyQueue
	next       sim.Ref // next request in the replyQueue
}

// request returns the state of the request with the given message handle.
func (p *Proxy) request(ref sim.Ref) *requestState {
	for int(ref) >= len(p.requests) {
		p.requests = append(p.requests, requestState{})
	}
	return &p.requests[ref]
}

// Keys implements [client.Relay]. It appends the keys of a multi-key request to buf.
func (p *Proxy) Keys(request sim.Ref, buf []wire.KeyRef) []wire.KeyRef {
	return append(buf, p.Applications.Keys(p.sched.At(request))...)
}

// Complete implements [client.Relay]. It turns a request into its reply and
// delivers that to the request's pod at time end.At.
func (p *Proxy) Complete(request sim.Ref, end *clientstats.Outcome, v cache.Value) {
	m, state := p.sched.At(request), p.request(request)
	pd := p.pods[p.conns[m.Conn].pod]
	pd.removeForwarded(state.forwardedIndex)
	if m.Kind == wire.MsgClosed { // the pod has crashed in the meantime
		p.sched.Free(request)
		return
	}
	m.Kind, m.Status = wire.MsgReply, end.Verdict
	m.QueueTime, m.ExecTime = end.Breakdown.ServerWait, end.Breakdown.Execution
	state.commands, state.roundTrips = end.Commands, end.RoundTrips
	state.redirectTime = end.Breakdown.Redirect
	state.clusterTime = end.Breakdown.Network + end.Breakdown.ServerWait + end.Breakdown.Execution
	if m.Flags&wire.FlagCached != 0 {
		m.Flags &^= wire.FlagNil
		if v.Missing {
			m.Flags |= wire.FlagNil
		}
		m.CopyID = 0
		if end.Verdict == wire.OK {
			m.CopyID = p.copies.CloneCopy(v.Copy, 0)
		}
	}
	p.sched.Post(end.At, pd.id, request)
}

// sendReply sends reply m to its application.
func (pd *pod) sendReply(now sim.Time, ref sim.Ref, m *wire.Message) {
	state := pd.proxy.request(ref)
	state.proxyTime = now.Sub(state.arrived) - state.clusterTime - state.redirectTime
	m.Next = ref // lets AddProxyTime find the requestState
	pd.proxy.net.ToClient(now, sim.ActorID(pd.index), ref, m, m.Bytes())
}

// AddProxyTime implements [client.Balancer]. It moves the time spent in the pod
// and on redirects out of the outcome's network time, and replaces the
// application's single command with the number of commands that the pod sent.
func (p *Proxy) AddProxyTime(m *wire.Message, end *clientstats.Outcome) {
	state := p.request(m.Next)
	end.Breakdown.Network -= state.proxyTime + state.redirectTime
	end.Breakdown.Redirect += state.redirectTime
	end.Breakdown.Proxy = state.proxyTime
	end.Commands += state.commands - 1
	end.RoundTrips += state.roundTrips - 1
}
