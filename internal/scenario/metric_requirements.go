package scenario

import (
	"slices"

	"hotslot/internal/metric"
)

// MissingSetting returns the setting that s needs for the metrics about a topic to be measurable,
// or "" if nothing is missing. Metrics that are legitimately zero without a feature, such
// as most counts, have no requirement.
func MissingSetting(topic metric.Topic, s *Settings) string {
	for _, req := range []struct {
		topic     metric.Topic
		available bool
		setting   string
	}{
		{metric.AboutMemory, s.Node.Maxmemory > 0, `node.maxmemory = "1GB"`},
		{metric.AboutContainer, s.TotalMemory() > 0, `node.memory_limit = "8GiB"`},
		{metric.AboutCost, s.Billing.Node.Known(), `prices.machine = "$0.20/h"`},
		{metric.AboutBandwidth, s.Network.NodeBandwidth > 0, `network.node_bandwidth = "10Gbit/s"`},
		{metric.AboutCores, s.Cluster.Cores > 0, "cluster.cores = 1 or more"},
		{metric.AboutCPULimit, hasCPULimit(s), `node.cpu_limit = "500m"`},
		{metric.AboutPubSub, slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.Subscribers > 0 }),
			"subscribers = 1 or more in a workload"},
		{metric.AboutProxy, s.Proxy.Pods > 0, "proxy.pods = 1 or more"},
		{metric.AboutOrigin, s.Origin.Enabled(), "origin.concurrency = 1 or more"},
		{metric.AboutSampler, s.Client.Sampler.Counters > 0, "client.sampler.counters = 100"},
		{metric.AboutJobs, s.longestBurstInterval() > 0, `a workload with kind = "burst"`},
		{metric.AboutQueues, s.hasConsumers(), `a workload with kind = "queue"`},
		{metric.AboutReplicas, s.Cluster.Replicas.Max() > 0, "cluster.replicas = 1 or more"},
		{metric.AboutBus, s.Cluster.HasSlots(), `cluster.kind = "cluster"`},
		{metric.AboutBus, s.Cluster.Gossip, "cluster.gossip = true"},
		{metric.AboutFailover, s.Cluster.HasSlots() || s.Cluster.Kind == KindSentinel, `cluster.kind = "cluster"`},
		{metric.AboutFailover, s.Cluster.Gossip, "cluster.gossip = true"},
	} {
		if topic == req.topic && !req.available {
			return req.setting
		}
	}
	return ""
}

func hasCPULimit(s *Settings) bool { return s.Node.CPULimit > 0 }
