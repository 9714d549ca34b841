package cluster

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/wire"
)

// This file derives the initial contents of the caches from [Config.KeyRates].

// cacheOf returns the settings of the local cache that the workload with the given number reads through.
func (c *Config) cacheOf(workload int) *cache.Config {
	for _, w := range c.Workloads {
		if w.Number == workload {
			return cmp.Or(w.Cache.Config, &c.Client.Cache)
		}
	}
	return &c.Client.Cache
}

// ratesPastClients returns the part of c.KeyRates that the applications' local caches let through.
func (c *Config) ratesPastClients() cache.KeyRates {
	rates := c.KeyRates
	var seen []*cache.Config
	for _, w := range c.Workloads {
		if local := c.cacheOf(w.Number); !slices.Contains(seen, local) {
			seen = append(seen, local)
			rates = local.Misses(cache.Usage{Processes: c.Client.Processes, Rates: rates,
				Serves: func(workload int) bool { return c.cacheOf(workload) == local }})
		}
	}
	return rates
}

// ratesAtNodes returns the part of c.KeyRates that reaches the nodes.
func (c *Config) ratesAtNodes() cache.KeyRates {
	if !c.hasProxy() {
		return c.ratesPastClients()
	}
	return c.Proxy.Cache.Misses(cache.Usage{Processes: c.callerConfig().Processes, Rates: c.ratesPastClients(),
		Serves: func(int) bool { return true }})
}

// settle changes the initial expiration times to those after a long time with c.KeyRates.
func (c *Config) settle(expiry []sim.Time) {
	if c.KeyRates == nil {
		return
	}
	isPrefilled := func(key wire.Key) bool {
		return slices.ContainsFunc(c.Prefilled, func(keys [2]wire.Key) bool { return keys[0] <= key && key < keys[1] })
	}
	history := cache.History{Rates: c.ratesAtNodes(), TTLs: c.WriteTTLs, Origin: &c.Origin}
	history.Settle(expiry, c.Keys.ExpireAt, isPrefilled, sim.NewStream(c.Seed, "origin/held"))
}

// retainingRates returns, for each key, the rate of the commands that keep it in a full node, or nil if there are
// none. With LRU and LFU, any command does. The other policies ignore how a key is used, so only those that
// bring it back count.
func (c *Config) retainingRates() []float64 {
	policy := c.Node.MaxmemoryPolicy
	if c.KeyRates == nil || policy == "noeviction" {
		return nil
	}
	tracksUse := strings.HasSuffix(policy, "-lru") || strings.HasSuffix(policy, "-lfu")
	return c.ratesAtNodes()(func(_ int, command wire.Command) bool {
		return tracksUse || command.Creates() || command.GetsStrings() && c.Origin.Enabled()
	})
}

// fillCaches gives the local caches of the applications and the proxy the keys that they would hold after
// running for a long time.
func (cl *Cluster) fillCaches() {
	c := &cl.Config
	if c.KeyRates == nil {
		return
	}
	missing := c.Keys.Missing
	if c.Origin.Enabled() { // The database has every value.
		missing = nil
	}
	fill := func(owner *client.Client, rates cache.KeyRates) {
		if owner.LocalCache != nil && !owner.Config().ColdStart {
			cl.ExtraMisses += owner.LocalCache.FillSteady(rates, missing)
		}
	}
	fill(cl.Client, c.KeyRates)
	if c.hasProxy() {
		fill(cl.Caller, c.ratesPastClients())
	}
}
