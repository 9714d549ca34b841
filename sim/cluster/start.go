package cluster

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// This file derives the initial keys of the nodes and the caches from [Config.KeyRates].

// A localCache identifies a local cache of the applications.
type localCache struct {
	*cache.Config
	processes wire.ProcessRange
}

// cacheOf returns the local cache that the workload with the given number reads through.
func (c *Config) cacheOf(workload int) localCache {
	for i := range c.Workloads {
		if w := &c.Workloads[i]; w.Number == workload {
			return localCache{cmp.Or(w.Cache.Config, &c.Client.Cache), c.Client.ProcessesOf(w)}
		}
	}
	return localCache{&c.Client.Cache, c.Client.SharedProcesses()}
}

// ratesPastClients returns the part of c.KeyRates that the applications' local caches let through.
func (c *Config) ratesPastClients() cache.KeyRates {
	rates := c.KeyRates
	var seen []localCache
	for _, w := range c.Workloads {
		local := c.cacheOf(w.Number)
		if slices.Contains(seen, local) {
			continue
		}
		seen = append(seen, local)
		usage := cache.Usage{Processes: local.processes, Rates: rates, Reads: c.Reads,
			Serves: func(workload int) bool { return c.cacheOf(workload) == local }}
		if c.Client.Reserved > 0 {
			usage.ProcessesOf = func(workload int) wire.ProcessRange { return c.cacheOf(workload).processes }
		}
		rates = local.Misses(usage)
	}
	return rates
}

// ratesAtNodes returns the part of c.KeyRates that reaches the nodes.
func (c *Config) ratesAtNodes() cache.KeyRates {
	if !c.hasProxy() {
		return c.ratesPastClients()
	}
	workers := wire.ProcessRange{Count: c.callerConfig().Processes}
	return c.Proxy.Cache.Misses(cache.Usage{Processes: workers, Rates: c.ratesPastClients(), Reads: c.Reads,
		Serves: func(int) bool { return true }})
}

// turnover classifies the keys in the given ranges by the part of the given rates that reaches the nodes.
func (c Config) turnover(rates cache.KeyRates, ranges []*cache.KeyRange) *cache.Turnover {
	c.KeyRates = rates
	history := cache.History{Rates: c.ratesAtNodes(), TTLs: c.WriteTTLs, Origin: &c.Origin}
	return history.Turnover(ranges)
}

// setInitialExpiry completes c.Keys.ExpireAt, which then has 0 for each missing key, unless no key expires.
func (c *Config) setInitialExpiry() {
	k := &c.Keys
	if c.Origin.Enabled() {
		k.ExpireAt = c.Origin.InitialExpiry(c.Seed, k.Count)
		for _, key := range k.Permanent {
			k.ExpireAt[key] = sim.Never
		}
	} else {
		k.ExpireAt = slices.Clone(k.ExpireAt)
	}
	if k.ExpireAt == nil {
		return
	}
	c.settle()
	c.expireMissingKeys()
}

func (c *Config) expireMissingKeys() {
	if c.Keys.ExpireAt == nil {
		return
	}
	for _, key := range c.Keys.Missing {
		c.Keys.ExpireAt[key] = 0
	}
}

// settle leaves only the keys that c.KeyRates keep alive in the sets that ask for it. The keys of a set that
// nothing is known to write all count as stated.
func (c *Config) settle() {
	k := &c.Keys
	c.KeySets, k.Samples, k.Missing = slices.Clone(c.KeySets), slices.Clone(k.Samples), slices.Clip(k.Missing)
	var ranges []*cache.KeyRange
	for i := range c.KeySets {
		if c.KeySets[i].Settles {
			ranges = append(ranges, &c.KeySets[i].KeyRange)
		}
	}
	if ranges == nil {
		return
	}
	turnover := c.turnover(c.KeyRates, ranges)
	for i := range c.KeySets {
		set := &c.KeySets[i]
		if !set.Settles {
			continue
		}
		simulated, all, _ := turnover.Alive(&set.KeyRange)
		if all == 0 {
			set.Stated = 1
			continue
		}
		missing := turnover.Settle(&set.KeyRange, k.ExpireAt, sim.NewStream(c.Seed, "origin/held"))
		k.Missing = append(k.Missing, missing...)
		// The keys of a sample are written more often than real ones, so more of them exist.
		if j := slices.IndexFunc(k.Samples, func(s keyspace.Sample) bool { return s.First == set.First }); j >= 0 {
			k.Samples[j].Weight = all / simulated
		}
	}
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

// uncacheable returns the keys for which a read finds no value at the start.
func (c *Config) uncacheable() []wire.Key {
	if c.Origin.Enabled() { // The database has every value.
		return nil
	}
	return c.Keys.Missing
}

// fillCaches gives the local caches of the applications and the proxy the keys that they would hold after
// running for a long time.
func (cl *Cluster) fillCaches() {
	c := &cl.Config
	if c.KeyRates == nil {
		return
	}
	fill := func(owner *client.Client, rates cache.KeyRates) {
		if owner.LocalCache != nil && !owner.Config().ColdStart {
			cl.ExtraMisses += owner.LocalCache.FillSteady(rates, c.Reads, c.uncacheable())
		}
	}
	fill(cl.Client, c.KeyRates)
	if c.hasProxy() {
		fill(cl.Caller, c.ratesPastClients())
	}
}
