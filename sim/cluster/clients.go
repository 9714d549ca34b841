package cluster

import (
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/deployment"
	"hotslot/sim/proxy"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// addClients adds the application clients, their workloads, and the proxy if there is
// one.
func (cl *Cluster) addClients() {
	cl.Client = cl.Caller
	if cl.Config.hasProxy() {
		cl.Proxy = proxy.New(cl.Sched, cl.Config.Proxy, cl.Config.Client, cl.Config.Network, cl.Caller, cl.History,
			cl.Seed, cl.Span)
		cl.Client = cl.Proxy.Applications
	}
	cl.Client.OnFailure = cl.RecordFailure
	cl.Client.OnWrite = cl.RecordWrite
	cl.Client.SetSpan(cl.Span)
	cl.Caller.SetSpan(cl.Span)
	cl.Client.Processors.Elements = cl.Config.Keys.Elements
	cl.Client.EnableSampling(cl.Config.Keys.Count)
	if cl.Config.usesLocalCache() {
		cl.History.TrackCopies()
		cl.Client.EnableCache(cl.History, cl.Buffered, cl.Config.Keys.Count, cl.Span, cl.Config.Origin)
		if cl.Config.hasProxy() {
			cl.Caller.EnableCache(cl.History, cl.Buffered, cl.Config.Keys.Count, cl.Span, cache.Origin{})
		}
	}
	splits := map[int]client.Batching{}
	for _, d := range cl.Config.Workloads {
		if cl.Config.hasProxy() {
			b := d.Batch
			d.Batch = client.Batching{Split: client.SplitNone, KeepsAtomic: b.KeepsAtomic, ThenExpire: b.ThenExpire}
			b.ThenExpire = false
			splits[d.Number] = b
		}
		if cl.Config.Keys.Count >= minKeysToPreload {
			d.Preload = cl.keyPreloader()
		}
		cl.Recorders = append(cl.Recorders, cl.Client.Add(d, cl.Span))
	}
	cl.fillCaches()
	cl.trackCachedKeys()
	cl.Caller.RecallPoolSizes(cl.Config.PoolSizes)
	if at := cl.Config.LoadRisesAt; at != nil {
		cl.Caller.Disturb(*at)
	}
	if cl.Config.Outside {
		cl.Caller.Disturb(cl.Span.From)
	}
	if cl.Config.hasProxy() {
		cl.Proxy.AttachWorkloads(func(load int) client.Batching { return splits[load] })
	}
}

// minKeysToPreload is the smallest number of keys whose state does not fit in the CPU cache.
const minKeysToPreload = 200_000

// keyPreloader returns a function that brings the state of some operations' keys into the CPU cache.
// A key has entries in about ten tables, each of which would otherwise stall its operation.
func (cl *Cluster) keyPreloader() func([]wire.Op) {
	var used, written []wire.Key
	return func(ops []wire.Op) {
		used, written = used[:0], written[:0]
		for _, op := range ops {
			used = append(used, op.Key)
			if op.Kind == wire.WriteOp {
				written = append(written, op.Key)
			}
		}
		cl.Nodes[0].DB().Preload(used, written)
		cl.History.Preload(used, written)
	}
}

// trackCachedKeys registers the initial contents of the local caches in the nodes' CLIENT
// TRACKING tables.
func (cl *Cluster) trackCachedKeys() {
	owners := cl.Shape.Table()
	cl.Caller.LocalCache.EachTracked(func(process int, key wire.Key) {
		cl.Nodes[owners[cl.Keys.Slots[key]]].Tracker().Track(process, key)
	})
}

// addProxyTimes merges the times measured behind the proxy into the applications'
// recorders.
func (cl *Cluster) addProxyTimes() {
	for i := range cl.Config.Workloads {
		if cl.Config.hasProxy() {
			cl.Recorders[i].MergeProxy(cl.Proxy.Recorders[cl.Config.Workloads[i].Number])
		}
	}
}

// topology answers clients' topology queries on behalf of nodes and Sentinels.
type topology struct{ *deployment.System }

// View returns the slot map as node sees it. If node is a Sentinel, every slot
// maps to the primary that the Sentinel reports.
func (t topology) View(node sim.ActorID) *slots.Table {
	if i := int(node) - len(t.Nodes); i >= 0 {
		return t.Sentinels[i].SlotMap()
	}
	return t.Nodes[node].SlotMap()
}

// PrimaryOf returns the other node's primary, as reported in node's reply to the
// given topology command, or slots.None if the reply omits the other node. Without
// gossip, it always returns the initial primary.
func (t topology) PrimaryOf(node, other sim.ActorID, query wire.Command) slots.Owner {
	if i := int(node) - len(t.Nodes); i >= 0 {
		if s := t.Sentinels[i].State(); !s.Down(slots.Owner(other)) {
			return s.Primary()
		}
		return slots.None
	}
	if n := t.Nodes[node]; n.GossipState() != nil {
		if !n.ListsNode(query, other) {
			return slots.None
		}
		return n.GossipState().PrimaryOf(slots.Owner(other))
	}
	if primary, _ := t.Shape.ShardOf(int(other)); primary >= 0 {
		return slots.Owner(primary)
	}
	return slots.None
}

// Addresses returns the addresses in node's replies.
func (t topology) Addresses(node sim.ActorID) wire.Addresses {
	if !t.Net.Addresses.Changed() {
		return wire.Addresses{}
	}
	return t.Nodes[node].GossipState().Addresses()
}

// InSync reports whether the replica's link to its primary is up.
func (t topology) InSync(node sim.ActorID) bool { return t.Nodes[node].InSync() }
