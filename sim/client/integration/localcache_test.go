package client_test

import (
	"cmp"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

// configureCache reads these arguments of a test case:
//
//	entries=N ttl=TIME invalidate=MODE  local cache
//	coalesce=MODE stale_for=TIME        request coalescing
//	origin=N load=TIME                  database with N servers behind an empty cluster
//	lock=TIME poll=TIME                 stampede lock
//	crash=TIME                          crash of process 0
func configureCache(c *golden.Case, config *cluster.Config) {
	config.Client.Cache = cache.Config{
		Entries:    c.Int("entries", 0),
		TTL:        sim.Constant(c.Duration("ttl", 0)),
		Cost:       time.Microsecond,
		Coalesce:   cache.Coalesce(cmp.Or(c.String("coalesce"), "off")),
		StaleFor:   c.Duration("stale_for", 0),
		Invalidate: cache.Invalidate(cmp.Or(c.String("invalidate"), "none")),
	}
	load := c.Duration("load", 5*time.Millisecond)
	config.Origin = cache.Origin{
		Warm:         new(false),
		Concurrency:  c.Int("origin", 0),
		QueryTime:    sim.Constant(load),
		Latency:      sim.Constant(100 * time.Microsecond),
		LockTTL:      c.Duration("lock", 0),
		PollInterval: c.Duration("poll", 2*time.Millisecond),
	}
	if at := c.Duration("crash", 0); at > 0 {
		config.Events = []fault.Event{{Name: "crash", Do: fault.DoCrashClient, When: fault.When{At: sim.Time(at)},
			Nodes: []fault.Selector{{Kind: fault.AtClient}}}}
	}
}

// bufferConfig reads the arguments buffer_every=TIME and queue_rate=N.
func bufferConfig(c *golden.Case) cache.Buffer {
	return cache.Buffer{FlushInterval: c.Duration("buffer_every", 0), Rate: float64(c.Int("queue_rate", 0))}
}
