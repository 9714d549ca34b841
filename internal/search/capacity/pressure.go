package capacity

import (
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A Pressure holds the demand on each resource of the busiest node, as a multiple of what its limit allows.
// It only chooses what to simulate next, and never decides whether a cluster passes.
type Pressure struct {
	CPU, Memory, Network float64
}

// Max returns the highest pressure on any resource.
func (p Pressure) Max() float64 { return max(p.CPU, p.Memory, p.Network) }

// PressureOf returns the pressure in a run. Memory counts only if the run has a limit on it.
func PressureOf(c *result.Check) Pressure {
	p := Pressure{CPU: c.CPU, Network: c.Network}
	for _, l := range c.SLO.Thresholds {
		q := l.Quantity
		if !(l.Limit > 0 && l.Value > 0) {
			continue
		}
		switch ratio := float64(l.Value / l.Limit); {
		case q.Metric == metric.MemoryNeeded:
			p.Memory = max(p.Memory, ratio)
		case q.IsUtilization && q.Topic == metric.AboutBandwidth:
			p.Network = max(p.Network, ratio)
		case l.Caps(result.CPUResource.Metrics()...):
			p.CPU = max(p.CPU, ratio)
		}
	}
	if c.Strategy.Overloaded && c.Failure == nil {
		p.CPU *= OverloadRatio(c.Strategy)
		p.Network *= OverloadRatio(c.Strategy)
	}
	return p
}

// OverloadRatio returns the offered load of the saturated nodes as a multiple of their throughput, or 1 if
// there are none. The other nodes keep up, so the whole shortfall belongs to these.
func OverloadRatio(s *result.Strategy) float64 {
	var all, limited float64
	for _, n := range s.Nodes {
		all += n.Commands
		if max(n.Utilization, n.NIC, n.Cores, n.Quota, n.BaselineLoad) >= lab.Saturated {
			limited += n.Commands
		}
	}
	if limited == 0 {
		return 1
	}
	// An operation that waits for a saturated node may have kept the others busy too.
	if s.Cost.CommandsPerOp > 1.5 || s.Client.PoolWaits > 0 {
		limited = all
	}
	return 1 + max(0, s.Offered-s.Throughput.Mean)/max(1, s.Throughput.Mean*limited/all)
}

// A Spread returns the share of the total CPU load, from 0 to 1, that the busiest of n shards gets. More shards
// are not always better, because hot slots that are apart in one cluster may share a primary in a larger one.
type Spread func(n int) float64

// Even is the Spread of a load that divides evenly.
func Even(n int) float64 { return 1 / float64(n) }

// Resized returns the pressure that is expected with n shards, if it is p with the number in from.
func (s Spread) Resized(p Pressure, from, n int) Pressure {
	ratio := float64(from) / float64(n)
	return Pressure{CPU: p.CPU * s(n) / s(from), Memory: p.Memory * ratio, Network: p.Network * ratio}
}

// Spread measures the load of each hash slot, and returns how the placement of q divides it.
func (s *Searcher) Spread(q Query) (Spread, error) {
	t, err := s.trial(q)
	if err != nil {
		return nil, err
	}
	if DividesEvenly(t.Settings()) {
		return Even, nil
	}
	var use SlotUse
	if use.Loads, err = s.Lab.SlotLoads(t); err != nil {
		return nil, err
	}
	c := t.Settings().Cluster
	if c.BalancesMemory() {
		if use.Sizes, err = s.Lab.SlotSizes(t); err != nil {
			return nil, err
		}
	}
	known := map[int]float64{}
	return func(n int) float64 {
		if known[n] == 0 {
			c.Primaries = n
			known[n], _ = use.Shares(c)
		}
		return known[n]
	}, nil
}

// DividesEvenly reports whether a search should assume that any number of shards share the load of s equally, because
// it has no hash slots or chooses its keys by their shard.
func DividesEvenly(s *scenario.Settings) bool {
	followsShards := func(w scenario.Workload) bool { return w.Tags.PerPrimary > 0 || w.Spread }
	return !s.Cluster.HasSlots() || slices.ContainsFunc(s.Workloads, followsShards)
}

// A SlotUse holds the CPU time and the memory of each hash slot, in any unit.
type SlotUse struct{ Loads, Sizes []int64 }

// Shares returns the largest shares of the load and of the data that any primary of c has. An amount that u lacks
// counts as evenly divided. The one by which c balances its slots must be there.
func (u SlotUse) Shares(c scenario.Cluster) (load, size float64) {
	if c.BalancesLoad() {
		c.PlaceByLoad(u.Loads)
	} else if c.BalancesMemory() {
		c.PlaceByLoad(u.Sizes)
	}
	owners := new(c.Topology()).Table()
	largest := func(amounts []int64) float64 {
		var total int64
		shards := make([]int64, c.Primaries)
		for slot, amount := range amounts {
			shards[owners[slot]] += amount
			total += amount
		}
		return max(Even(c.Primaries), float64(slices.Max(shards))/float64(max(1, total)))
	}
	return largest(u.Loads), largest(u.Sizes)
}
