package replication

import (
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
)

// newEnv returns an Env with the defaults of Redis 7.0.
func newEnv() *Env {
	return &Env{
		Config:        schema.Default[Config](),
		Behavior:      Behavior{Backlog: 1 << 20, LoadsHistory: true},
		Timers:        true,
		PingPeriod:    10 * time.Second,
		MaxWriteBytes: 1 << 20,
		Address:       func(sim.ActorID) (string, int) { return "10.0.0.1", 6379 },
	}
}
