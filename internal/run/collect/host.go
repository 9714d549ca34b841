package collect

import (
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/host"
	"hotslot/sim/serverstats"
)

// HostUsage returns the CPU counters of node i. They are zero if nothing limits its CPU.
func HostUsage(cl *cluster.Cluster, i int) host.Usage { return hostUsageIn(cl.Span.Window(), cl, i) }

func (ns *nodeStats) hostUsage(i int) host.Usage { return hostUsageIn(ns.window, ns.cl, i) }

func hostUsageIn(w sim.Window, cl *cluster.Cluster, i int) host.Usage {
	if cpu := cl.Nodes[i].CPU(); cpu != nil {
		return *cpu.Windows.In(w)
	}
	return host.Usage{}
}

// coreUtilization returns the utilization of the cores of node i's machine, or 0 if they
// are unlimited.
func (ns *nodeStats) coreUtilization(i int) float64 {
	cpu := ns.cl.Nodes[i].CPU()
	if cpu == nil {
		return 0
	}
	m := cpu.Machine()
	return min(1, ratio(m.CPUTime(ns.window).Seconds(), ns.seconds()*float64(m.Cores())))
}

// coreWait returns the share of time that node i's main thread lost to other threads on
// its machine.
func (ns *nodeStats) coreWait(i int) float64 {
	return min(1, (ns.hostUsage(i).RunQueueWait+ns.usage(i).Work(serverstats.CoreWait)).Seconds()/
		ns.seconds())
}

// quotaUtilization returns the share of its CPU limit that node i used, or 0 if there is no
// limit. A window that cuts through a period can contain slightly more than its share of
// the quota, so the result is capped at 1.
func (ns *nodeStats) quotaUtilization(i int) float64 {
	return min(1, ratio(ns.hostUsage(i).CPU.Seconds(), ns.seconds()*ns.cl.Config.Node.CPULimit))
}

// otherThreads returns the share of node i's CPU time that was used by threads other than the
// main thread, or 0 if nothing limits its CPU.
func (ns *nodeStats) otherThreads(i int) float64 {
	u := ns.hostUsage(i)
	return min(1, ratio((u.Background+ns.usage(i).IOThreadBusy-u.WhileSpinning).Seconds(), u.CPU.Seconds()))
}

// throttledTime returns the share of time for which the CPU limit stopped node i.
func (ns *nodeStats) throttledTime(i int) float64 {
	return min(1, ns.hostUsage(i).Throttled.Seconds()/ns.seconds())
}

// throttledPeriods returns the share of CFS periods in which node i ran out of quota.
func (ns *nodeStats) throttledPeriods(i int) float64 {
	return min(1, float64(ns.hostUsage(i).ThrottledPeriods)*ns.cl.Config.Node.CPUPeriod.Seconds()/
		ns.seconds())
}

// baselineLoad returns node i's sustained traffic in the busier direction as a multiple of its
// baseline bandwidth.
func (ns *nodeStats) baselineLoad(i int) float64 {
	out, in := ns.cl.Net.Hosts.SustainedLoad(ns.window, ns.cl.Nodes[i].ID(), ns.weights)
	return max(out, in)
}

// creditRunsOutAt returns when node i's burst credit ran out or will run out, in seconds
// since the start of the run. It returns 0 if that never happens.
func (ns *nodeStats) creditRunsOutAt(i int) float64 {
	seconds, ok := ns.cl.Net.Hosts.CreditRunsOutAt(ns.cl.Nodes[i].ID(), ns.weights)
	if !ok {
		return 0
	}
	return max(seconds, 1e-9)
}
