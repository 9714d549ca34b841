package diagnosis

import (
	"slices"

	"hotslot/result"
)

// dearer is the factor from which on a figure counts as higher than that of the reference: less is noise.
const dearer = 1.05

// costs returns what a strategy needs more of than its reference, and what it gives up whatever the reference does.
func costs(s, ref *result.Strategy) []result.Extra {
	var all []result.Extra
	add := func(kind result.CostKind, value float64) {
		if value > 0 || value < 0 && kind == result.Machines {
			all = append(all, result.Extra{Kind: kind, Value: value})
		}
	}
	add(result.Machines, float64(s.Cost.Machines-ref.Cost.Machines))
	add(result.Proxies, float64(s.Cost.Proxies-ref.Cost.Proxies))
	add(result.IOThreads, float64(s.Cost.IOThreads-ref.Cost.IOThreads))
	add(result.ClientProcesses, float64(s.Client.Processes-ref.Client.Processes))
	all = append(all, commands(s, ref)...)
	lost := slices.ContainsFunc(ref.MisplacedKeys,
		func(k result.MisplacedKeys) bool { return k.Where == result.Missing })
	if ref.Cost.StoredKeys > 0 && !lost && ref.Cost.Evicted == 0 { // to keep keys is no cost
		add(result.StoredKeys, ifHigher(s.Cost.StoredKeys/ref.Cost.StoredKeys, 1))
	}
	if was := memory(ref); was > 0 && !alike(s, ref, "node.maxmemory", "") {
		add(result.Memory, ifHigher(memory(s)/was, 1))
	}
	add(result.LocalCache, s.Cost.CachedBytes)
	add(result.Invalidations, s.Cost.Invalidations)
	add(result.DatabaseReads, s.Cost.OriginRate)
	add(result.EvictedKeys, s.Cost.Evicted)
	if s.Cost.StaleRate > 0 {
		all = append(all, result.Extra{Kind: result.StaleReads, Value: s.Cost.StaleRate, AgeUs: s.Cost.StaleAge})
	}
	add(result.BufferedWrites, s.Cost.Buffered)
	add(result.LostDurability, float64(ref.Cost.Durability-s.Cost.Durability))
	add(result.CrossSlotErrors, s.Cost.CrossSlot)
	add(result.WritesLost, s.Cost.LostWrites)
	return all
}

// memory returns the bytes that the keys of all primaries take.
func memory(s *result.Strategy) (bytes float64) {
	for _, n := range s.Nodes {
		if n.Role == "primary" {
			bytes += n.Memory
		}
	}
	return bytes
}

// commands returns which operations take more commands than those of the reference: the most of any workload.
func commands(s, ref *result.Strategy) (all []result.Extra) {
	read, write := 0.0, 0.0
	for _, w := range s.Workloads {
		for _, was := range ref.Workloads {
			if was.Name == w.Name {
				read = max(read, ifHigher(w.CommandsPerRead, was.CommandsPerRead))
				write = max(write, ifHigher(w.CommandsPerWrite, was.CommandsPerWrite))
			}
		}
	}
	if min(read, write) > dearer && max(read, write) < dearer*min(read, write) {
		return []result.Extra{{Kind: result.CommandsPerOperation, Value: max(read, write)}}
	}
	if read > dearer { // a single command is no cost
		all = append(all, result.Extra{Kind: result.CommandsPerRead, Value: read})
	}
	if write > dearer {
		all = append(all, result.Extra{Kind: result.CommandsPerWrite, Value: write})
	}
	return all
}

// ifHigher returns a figure if it is higher than that of the reference, else 0.
func ifHigher(is, was float64) float64 {
	if was > 0 && is > dearer*was {
		return is
	}
	return 0
}
