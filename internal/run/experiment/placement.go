package experiment

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// PlaceSlots turns cluster.balance = "load" or "memory" into explicit slot ranges, and changes nothing else.
// It measures the load in a pilot run, which depends on neither the seed nor the duration of s, and returns an
// error if that run fails.
func PlaceSlots(s *scenario.Settings, cache *workloads.Cache) error {
	measure := SlotLoads
	if s.Cluster.BalancesMemory() {
		measure = SlotSizes
	} else if !s.Cluster.BalancesLoad() {
		return nil
	}
	load, err := measure(s, cache)
	if err != nil {
		return fmt.Errorf("cluster.balance: %w", err)
	}
	s.Cluster.PlaceByLoad(load)
	return nil
}

// SlotSizes returns the bytes of memory that each hash slot needs once all of its keys exist. It returns an error
// if a workload is invalid.
func SlotSizes(s *scenario.Settings, cache *workloads.Cache) ([]int64, error) {
	_, sizes, err := SlotContents(s, cache)
	return sizes, err
}

// SlotContents is like [SlotSizes], but also returns the number of keys in each slot. That includes the keys which a
// sample leaves out, but none for cluster.extra_data.
func SlotContents(s *scenario.Settings, cache *workloads.Cache) (counts []float64, sizes []int64, err error) {
	unplaced := *s
	unplaced.Cluster.Balance = ""
	p, err := newRunSpec(scenario.Strategy{Settings: unplaced}, nil, cache)
	if err != nil {
		return nil, nil, err
	}
	keys := keyspace.Keys{Dataset: p.keys, Overhead: cluster.MemoryOverhead(s.Cluster.Behavior().Memory, true)}
	for _, need := range keys.RequiredMemory() {
		counts = append(counts, need.Simulated.Keys+need.Unsampled.Keys)
		sizes = append(sizes, need.Bytes()+s.Cluster.ExtraData/slots.Count)
	}
	return counts, sizes, nil
}

// SlotLoads returns the CPU time that each hash slot takes on the busiest node of its shard, in an arbitrary
// unit. It returns an error if the pilot run that measures it fails.
func SlotLoads(s *scenario.Settings, cache *workloads.Cache) ([]int64, error) {
	p, err := newRunSpec(scenario.Strategy{Settings: pilotSettings(s)}, nil, cache)
	if err != nil {
		return nil, err
	}
	const seed = 0
	cl, _ := p.assemble(seed, nil, nil)
	load, onReplicas := make([]int64, slots.Count), make([]int64, slots.Count)
	cl.Meter.OnExecute = func(node sim.ActorID, _ sim.Time, m *wire.Message) {
		if !m.Command.HasKeys() {
			return
		}
		work := int64(m.ExecTime + p.costs.Read + p.costs.SocketWrite(m.RequestBytes()+m.ReplyBytes()))
		if int(node) < s.Cluster.Primaries {
			load[m.Slot] += work
		} else {
			onReplicas[m.Slot] += work / int64(s.Cluster.Replicas.Max())
		}
	}
	if err := cl.Run(context.Background()); err != nil {
		return nil, fmt.Errorf("measuring the load of the slots: %w", err)
	}
	for slot := range load {
		load[slot] = max(load[slot], onReplicas[slot])
	}
	return load, nil
}

// pilotSettings returns a short run of the workloads of s, with bursts at their mean rate and other workloads at
// their peak. Its nodes are fast and have no limits, because a saturated node would hide part of its load.
func pilotSettings(s *scenario.Settings) scenario.Settings {
	const (
		speedup              = 20
		minOperations        = 100_000
		operationsPerPrimary = 5000 // for a sampling error of 1.4%
		maxDuration          = time.Minute
	)
	pilot := schema.Default[scenario.Settings]()
	pilot.Cluster = s.Cluster
	pilot.Cluster.Balance = ""
	pilot.Cluster.Slots = nil
	pilot.Cluster.Gossip = false
	pilot.Cluster.Cores = 0
	pilot.Client, pilot.Proxy = s.Client, s.Proxy
	pilot.Network.Latency, pilot.Network.ZoneLatency = s.Network.Latency, s.Network.ZoneLatency
	pilot.Node.Costs = s.Node.Costs
	pilot.Node.Costs.Speed = new(speedup * *cmp.Or(s.Node.Costs.Speed, new(1.0)))
	pilot.Warmup, pilot.Duration = 0, maxDuration
	pilot.Workloads = s.AtPeak().Workloads

	rate := 0.0
	for i := range pilot.Workloads {
		w := &pilot.Workloads[i]
		if w.Kind.Info().Periodic {
			w.From = new(time.Duration)
			w.Over, w.RateLimit = w.Every, 0
			w.BurstTag = "" // Every tag gets its turn.
		}
		rate += float64((w.Admitted(pilot.PeakRate(w)) + w.ReadRate) * w.KeysPerOp())
	}
	operations := float64(max(minOperations, operationsPerPrimary*s.Cluster.Primaries))
	seconds := min(operations/rate, maxDuration.Seconds())
	pilot.Duration = max(10*time.Millisecond, time.Duration(seconds*float64(time.Second)))
	return pilot
}
