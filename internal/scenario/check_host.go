package scenario

import (
	"math"

	"hotslot/sim/host"
	"hotslot/sim/network"
)

// checkCPULimit validates the CFS quota settings in the node table t by the rules of the
// Linux kernel (tg_set_cfs_bandwidth).
func (b *binder) checkCPULimit(t *value, s *Settings) {
	l := &s.Node.Limit
	if l.CPULimit == 0 || b.hasErrors(t.at("cpu_limit")) || b.hasErrors(t.at("cpu_period")) {
		return
	}
	b.failIf(l.Quota() < host.MinQuota, t.at("cpu_limit"),
		`allows %v of CPU time every %v, but Linux requires at least %v. Set cpu_limit = "%.0fm" or more`,
		l.Quota(), l.CPUPeriod, host.MinQuota, math.Ceil(1000*float64(host.MinQuota)/float64(l.CPUPeriod)))
	b.failIf(l.CPUBurst > l.Quota(), t.at("cpu_burst"),
		"%v exceeds the quota of %v per period, which Linux does not allow. Set cpu_burst = %q or less",
		l.CPUBurst, l.Quota(), l.Quota())
	b.failIf(s.Cluster.GridMembers() > 0, t.at("cpu_limit"),
		"CPU limits are not simulated for data grids. Remove this setting, and set cluster.cores instead")
}

// checkBurst validates the burst bandwidth settings in the network table t.
func (b *binder) checkBurst(t *value, c *network.Config) {
	if c.NodeBurst.Bandwidth == 0 || b.hasErrors(t.at("node_bandwidth")) {
		return
	}
	burst := t.at("node_burst")
	b.failIf(c.NodeBandwidth == 0, burst.at("bandwidth"),
		`requires a baseline to fall back to. Set network.node_bandwidth = "1Gbit/s", for example`)
	b.failIf(c.NodeBurst.Bandwidth < c.NodeBandwidth, burst.at("bandwidth"),
		"is lower than the baseline, network.node_bandwidth. Raise it, or set it to 0 to turn bursting off")
	b.failIf(c.NodeBurst.Credit == 0 && !burst.has("credit"), burst.at("bandwidth"),
		`requires a credit, which determines how long a burst can last. Set credit = "100GB", for example`)
}
