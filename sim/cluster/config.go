package cluster

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/metrics"
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/proxy"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
)

// Config describes a run. All of it is plain data, but for the demand.
type Config struct {
	Seed     uint64
	Shape    client.Shape
	Node     node.Config
	Costs    cost.Model
	Network  network.Config
	Client   client.Config // of the applications
	Proxy    proxy.Config  // what stands between them and the nodes
	Origin   cache.Origin  // of the values that the cluster does not have
	Demands  []client.Demand
	Keys     keyspace.Dataset // of all demands
	Warmup   time.Duration    // simulated first, and not measured
	Duration time.Duration    // measured after that
	Cuts     []sim.Time       // at which what is recorded before is kept apart from what is recorded after
	// StopAt, if set, is where the run ends before its time. Until then it takes the same course.
	StopAt sim.Time

	// Gossip enables the timers of the nodes and the cluster bus. Without it there is no failover, and slots do not
	// migrate.
	Gossip    bool
	Version   string // whose rules the control plane follows
	Control   gossip.Config
	Sentinel  sentinel.Config // where Shape has Sentinels
	Placement fault.Placement
	Events    []fault.Event
	Dumps     []Dump
}

// ownLists copies the lengths of lists, which change during a run. Lists that do not exist have no elements.
func (c *Config) ownLists() {
	if !slices.Contains(c.Keys.Types, keyspace.List) {
		return
	}
	c.Keys.Elements, c.Keys.Values = slices.Clone(c.Keys.Elements), slices.Clone(c.Keys.Values)
	for _, key := range c.Keys.Missing {
		if c.Keys.Types[key] == keyspace.List {
			c.Keys.Elements[key], c.Keys.Values[key] = 0, 0
		}
	}
}

// expireAt returns when each key expires that exists when the run begins; nil if none does.
func (c *Config) expireAt() []sim.Time {
	at := slices.Clone(c.Keys.ExpireAt)
	if c.Origin.On() {
		at = c.Origin.ExpireAt(c.Seed, c.Keys.Count)
		for _, key := range c.Keys.Permanent {
			at[key] = sim.Never
		}
	}
	if at != nil {
		for _, key := range c.Keys.Missing {
			at[key] = 0
		}
	}
	return at
}

// inFront reports whether there is a cache, a database behind it, or a write buffer in front of the cluster.
func (c *Config) inFront() bool {
	return c.Client.Cache.On() || c.Origin.On() || c.Proxy.Pods > 0 && c.Proxy.Cache.On() ||
		slices.ContainsFunc(c.Demands, func(d client.Demand) bool { return d.Buffer.On() })
}

// moves reports whether slots may move in a run.
func (c *Config) moves() bool {
	return c.Shape.By == slots.HashSlots && slices.ContainsFunc(c.Events, fault.Event.Moves)
}

// assignsSlots reports whether a node may get slots without their keys.
func (c *Config) assignsSlots() bool {
	return slices.ContainsFunc(c.Events, func(e fault.Event) bool {
		return e.Do == fault.DoClaim || e.Do == fault.DoAddSlots
	})
}

// rules returns how the version of the run differs from others.
func (c *Config) rules() gossip.Rules {
	rules, _, _ := gossip.Version(c.Version)
	return rules
}

// span returns what is measured of a run, and how finely.
func (c *Config) span() metrics.Span {
	from := sim.Time(c.Warmup)
	span := metrics.NewSpan(from, from.Add(c.Duration))
	if len(c.Events) > 0 {
		span = metrics.NewFineSpan(from, from.Add(c.Duration))
	}
	if c.StopAt > 0 {
		span = span.StopAt(c.StopAt)
	}
	return span.CutAt(c.Cuts)
}

// checks returns what the checker needs to know.
func (c *Config) checks() checker.Settings {
	return checker.Settings{Seed: c.Seed, Rules: c.rules(), Gossip: c.Gossip && c.Shape.By == slots.HashSlots,
		NodeTimeout: c.Control.NodeTimeout, ReplTimeout: c.Node.ReplTimeout, Sentinel: c.Sentinel, Moves: c.moves(),
		Still: len(c.Events) == 0, Unread: c.unread(), Backlog: max(c.Node.ReplBacklogSize, c.rules().Backlog)}
}

// unread reports whether clients read from primaries only and keep nothing, and primaries stay what they are.
func (c *Config) unread() bool {
	return len(c.Events) == 0 && !c.Gossip && !c.inFront() && c.caller().ReadFrom == client.FromPrimary
}

// proxied reports whether there is a proxy.
func (c *Config) proxied() bool { return c.Proxy.Pods > 0 }

// caller returns the settings of the client that talks to the nodes.
func (c *Config) caller() client.Config {
	if c.proxied() {
		return c.Proxy.Client(&c.Client)
	}
	return c.Client
}

// ScheduledAt returns when an event is going to happen, if that is known before the run.
func (c *Config) ScheduledAt(name string) (at sim.Time, known bool) {
	return fault.ScheduledAt(c.Events, c.Seed, name)
}
