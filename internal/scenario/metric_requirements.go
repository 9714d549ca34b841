package scenario

import (
	"slices"
	"strings"
)

// missingSetting returns the setting without which there is nothing that a metric could be
// measured of; "" where there is. What is truly 0 then, such as a count, is measured.
func missingSetting(metric string, s *Settings) string {
	if metric == "failover.recovered" { // whoever brings that about
		return ""
	}
	for _, req := range []struct {
		metrics string // the beginning of their names
		there   bool
		setting string
	}{
		{"memory.needed", s.Node.Maxmemory > 0, `node.maxmemory = "1GB"`},
		{"memory.max", s.Node.Maxmemory > 0, `node.maxmemory = "1GB"`},
		{"nic.", s.Network.NodeBandwidth > 0, `network.node_bandwidth = "10Gbit/s"`},
		{"pubsub.", slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.Subscribers > 0 }),
			"subscribers = 1 or more in a workload"},
		{"proxy.", s.Proxy.Pods > 0, "proxy.pods = 1 or more"},
		{"origin.", s.Origin.Enabled(), "origin.concurrency = 1 or more"},
		{"sampler.", s.Client.Sampler.Counters > 0, "client.sampler.counters = 100"},
		{"queue.", s.hasConsumers(), `a workload with kind = "queue"`},
		{"consumers.", s.hasConsumers(), `a workload with kind = "queue"`},
		{"replica.", s.Cluster.Replicas.Max() > 0, "cluster.replicas = 1 or more"},
		{"replication.", s.Cluster.Replicas.Max() > 0, "cluster.replicas = 1 or more"},
		{"bus.", s.Cluster.HasSlots(), `cluster.kind = "cluster"`},
		{"bus.", s.Cluster.Gossip, "cluster.gossip = true"},
		{"failover.", s.Cluster.HasSlots() || s.Cluster.Kind == KindSentinel, `cluster.kind = "cluster"`},
		{"failover.", s.Cluster.Gossip, "cluster.gossip = true"},
	} {
		if strings.HasPrefix(metric, req.metrics) && !req.there {
			return req.setting
		}
	}
	return ""
}
