package collect

import (
	"slices"

	"hotslot/sim/cluster"
)

// LaggingReplicas returns the replicas that apply their primary's writes more slowly than they come. Their lowest lag
// rises from each quarter of the measured interval to the next, leaving out the first. A replica that applies nothing
// in one of them is cut off or delayed, and not overloaded.
func (r *Run) LaggingReplicas() (nodes []int) {
	const rounding = 1 // sample, by which a constant lag varies; an overload must be about 3% to exceed that
	for node, samples := range r.cl.OffsetSamples {
		lags := afterWarmup(r.cl, lagsOf(samples))
		quarter := len(lags) / 4
		if quarter == 0 {
			continue
		}
		lowest := func(fromEnd int) int { return slices.Min(lags[len(lags)-fromEnd*quarter:][:quarter]) }
		advances := func(fromEnd int) bool {
			part := samples[len(samples)-fromEnd*quarter:][:quarter]
			return part[quarter-1].Applied > part[0].Applied
		}
		grows := lowest(3) > 0 && min(lowest(2)-lowest(3), lowest(1)-lowest(2)) > rounding
		if grows && advances(3) && advances(2) && advances(1) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// lagsOf returns, for each sample, how many samples earlier the primary already had more than the replica has now.
// Unlike a lag in bytes, that does not grow with the load.
func lagsOf(samples []cluster.OffsetSample) []int {
	lags := make([]int, len(samples))
	for i, s := range samples {
		for j := i; j >= 0 && samples[j].Written > s.Applied; j-- {
			lags[i] = i - j
		}
	}
	return lags
}
