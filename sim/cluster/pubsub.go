package cluster

import (
	"hotslot/sim/deployment"
	"hotslot/sim/outbuf"
	"hotslot/sim/pubsub"
	"hotslot/sim/slots"
)

// addSubscribers subscribes to the configured topics, if there are any.
func (cl *Cluster) addSubscribers() {
	c := &cl.Config
	if len(c.Topics) == 0 {
		return
	}
	shared := cl.Nodes[0].Shared()
	cl.PubSub = pubsub.New(pubsub.Env{
		Sched:        cl.Sched,
		Net:          cl.Net,
		Costs:        &c.Costs,
		Meter:        cl.Meter,
		Cluster:      subscriberView{cl.System},
		Seed:         c.Seed,
		Limit:        c.Node.PubSubLimit,
		Processes:    new(c.callerConfig()).SharedProcesses().Count,
		Nodes:        len(cl.Nodes),
		InitialNodes: c.Topology.InitialNodes(),
		Owners:       c.Topology.Table(),
		Broadcast:    shared.Gossip != nil,
		Faults:       c.hasEvents(),
	}, c.Topics)
	shared.PubSub = cl.PubSub
}

// Messages returns the number of pub/sub messages that subscribers will never receive, and
// the number that are still on their way: on the cluster bus, in an output buffer or in a
// socket. A message counts once for each subscriber of its channel.
func (cl *Cluster) Messages() (lost, pending int64) {
	if cl.PubSub == nil {
		return 0, 0
	}
	stats, onBus := &cl.PubSub.Stats, int64(0)
	if bus := cl.Nodes[0].Shared().Gossip; bus != nil {
		onBus = bus.Undelivered()
	}
	// A subscriber that changes nodes can receive a message twice. Each duplicate hides one loss
	// and can make the difference negative, so it is clamped to 0.
	return max(0, stats.Expected-stats.Written-stats.Buffered-onBus), onBus + stats.Buffered + stats.Unread
}

// subscriberView implements [pubsub.Cluster].
type subscriberView struct{ sys *deployment.System }

// Awake reports whether the node's process is running and not paused.
func (v subscriberView) Awake(node slots.Owner) bool { return v.sys.Nodes[node].Awake() }

// Output returns the output buffers of the node's clients.
func (v subscriberView) Output(node slots.Owner) *outbuf.Buffers {
	return v.sys.Nodes[node].OutputBuffers()
}

// Owner returns the owner of slot in node's slot map, or the primary that the Sentinels
// report if there are any.
func (v subscriberView) Owner(node slots.Owner, slot slots.Slot) slots.Owner {
	if len(v.sys.Sentinels) > 0 {
		return v.sys.SentinelPrimary()
	}
	return v.sys.Nodes[node].SlotMap()[slot]
}
