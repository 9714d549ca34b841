package diagnosis

import (
	"cmp"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/resource"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/slots"
)

// site returns where q was measured: what its selectors name or, for a maximum, the nodes, key or slot that have it.
// It returns nil for a quantity of the whole cluster.
func (p *pass) site(q result.Quantity) (at []result.Ref) {
	nodes := p.s.Nodes
	busiest := func(isPrimary bool, load func(*result.Node) float64) []result.Ref {
		return p.highestNodes(func(i int) float64 {
			if wasPrimary := nodes[i].Role == "primary" || p.isPrimaryAt(i, 0); wasPrimary != isPrimary {
				return 0
			}
			return load(&nodes[i])
		})
	}
	utilization := func(n *result.Node) float64 { return n.Utilization }
	switch q.Metric {
	case metric.CPU:
		values := p.CPUByNode(q)
		return p.highestNodes(func(i int) float64 { return values[i] })
	case metric.NodeUtilizationMax, metric.NodeUtilizationMean:
		return busiest(true, utilization)
	case metric.ReplicaUtilizationMax, metric.ReplicaUtilizationMean:
		return busiest(false, utilization)
	case metric.NodeMaxOverMean:
		return busiest(true, func(n *result.Node) float64 { return n.Commands })
	case metric.NodeShareMax:
		return p.highestNodes(func(i int) float64 { return nodes[i].Commands })
	case metric.KeyShareMax:
		i, _, _ := p.highest(func(i int) float64 { return nodes[i].KeyShare })
		return refs(result.Ref{Kind: result.KeyRef, Name: nodes[i].HottestKey}, p.nodeRef(i))
	case metric.SlotShareMax, metric.SlotCPUShareMax:
		if len(p.s.Slots.Hottest) == 0 {
			return nil
		}
		hottest := slices.MaxFunc(p.s.Slots.Hottest, func(a, b result.Slot) int {
			if q.Metric == metric.SlotShareMax {
				return cmp.Compare(a.Share, b.Share)
			}
			return cmp.Compare(a.CPUShare, b.CPUShare)
		})
		return refs(slotRef(slots.Slot(hottest.Slot)))
	}
	if i := slices.IndexFunc(nodes, func(n result.Node) bool { return n.ID == q.Selector["node"] }); i >= 0 {
		at = append(at, p.nodeRef(i))
	}
	if name := q.Selector["workload"]; name != "" {
		at = append(at, result.Ref{Kind: result.WorkloadRef, Name: name})
	}
	return at
}

// highestNodes returns the node with the highest value, followed by those with at least 90% of it.
func (p *pass) highestNodes(value func(int) float64) []result.Ref {
	first, most, _ := p.highest(value)
	if most == 0 {
		return nil
	}
	all := refs(p.nodeRef(first))
	for i := range p.s.Nodes {
		if i != first && value(i) >= saturated*most {
			all = append(all, p.nodeRef(i))
		}
	}
	return all
}

// isAtSite reports whether f has a weight or an effect, and can be about the place where the miss of c was measured.
func (p *pass) isAtSite(f *finding, c result.Condition) bool {
	site := p.site(c.Quantity)
	differs := func(kind result.RefKind) bool { return areDisjoint(f.Subjects, site, kind) }
	kinds := []result.RefKind{result.NodeRef, result.KeyRef, result.SlotRef, result.WorkloadRef}
	return (f.Weight > 0 || f.Severity >= result.Minor) && !slices.ContainsFunc(kinds, differs)
}

// reportMeasured adds a finding for each missed limit on the given metrics, unless the running rule already has one
// where the miss was measured. The metrics must measure only the rule's problem, which clause describes.
func (p *pass) reportMeasured(clause string, metrics ...metric.ID) (all []*finding) {
	for _, c := range p.missedOn(metrics...) {
		if slices.ContainsFunc(p.found, func(f *finding) bool { return f.rule == p.rule && p.isAtSite(f, c) }) {
			continue
		}
		site := p.site(c.Quantity)
		f := p.report(result.Info, site, "%s: %s%s", clause, measurement(c.Quantity, p.Value(c.Quantity)),
			p.describePlaces(c.Quantity, site, ""))
		f.Strains = union(strainsOf(c.Quantity.Metric), f.Strains)
		f.credit(c, 1)
		all = append(all, f)
	}
	return all
}

// measurement says that q has the given value.
func measurement(q result.Quantity, value float64) phrase {
	if !text.Finite(value) {
		return say("%s has no value within the run", q)
	}
	return say("%s is %s", q, result.Span{Name: "value", Unit: cmp.Or(string(q.Metric.Info().Unit), "n"), Value: value})
}

// describePlaces names the keys, slots, nodes and events among the subjects, except for what the selectors of q name.
// The preposition relates the events to the rest, as in " on primary 0 during event crash". It starts with
// a space or a comma.
func (p *pass) describePlaces(q result.Quantity, subjects []result.Ref, preposition string) (where phrase) {
	of := func(kind result.RefKind) []result.Ref {
		return slices.DeleteFunc(slices.Clone(subjects), func(r result.Ref) bool {
			return r.Kind != kind || r.Name == q.Selector[string(kind)]
		})
	}
	if keys := of(result.KeyRef); len(keys) > 0 {
		where = say(" for the key %s", keys[0].Name)
	}
	if slots := of(result.SlotRef); len(slots) > 0 {
		where = say("%s in %s", where, slots[0].Name)
	}
	if nodes := of(result.NodeRef); len(nodes) > 0 {
		where = say("%s on %s", where, p.s.Describe(nodes))
	}
	if events := of(result.EventRef); len(events) > 0 {
		noun := either(len(events) == 1, "event", "events")
		where = say("%s%s %s %s", where, preposition, noun, list(events, "event"))
	}
	return where
}

// strainsOf returns the resources at which a metric is measured. For latency, errors and throughput, that depends on
// the run, so these are only the usual ones. Facts such as the cost have none.
func strainsOf(id metric.ID) []resource.Kind {
	if kinds, ok := metricStrains[id]; ok {
		return kinds
	}
	return topicStrains[id.Info().Topic]
}

var topicStrains = map[metric.Topic][]resource.Kind{
	metric.AboutThroughput: {resource.NodeCPU},
	metric.AboutLatency:    {resource.NodeCPU, resource.NodeStalls},
	metric.AboutErrors:     {resource.RecoveryTime, resource.NodeStalls},
	metric.AboutOverload:   {resource.NodeCPU},
	metric.AboutRedirects:  {resource.Routing, resource.Resharding},
	metric.AboutNodeCPU:    {resource.NodeCPU},
	metric.AboutIOThreads:  {resource.NodeCPU},
	metric.AboutReplicas:   {resource.NodeCPU},
	metric.AboutBalance:    {resource.NodeCPU},
	metric.AboutSlots:      {resource.NodeCPU},
	metric.AboutBandwidth:  {resource.Link},
	metric.AboutTraffic:    {resource.Link},
	metric.AboutCores:      {resource.Cores},
	metric.AboutCPULimit:   {resource.Cores},
	metric.AboutThrottling: {resource.Cores},
	metric.AboutKeys:       {resource.Memory},
	metric.AboutStaleness:  {resource.Freshness},
	metric.AboutDataLoss:   {resource.Durability},
	metric.AboutOverhead:   {resource.SlotFanOut},
	metric.AboutRefresh:    {resource.Routing},
	metric.AboutClients:    {resource.Connections},
	metric.AboutProxy:      {resource.ProxyCPU},
	metric.AboutFailover:   {resource.RecoveryTime},
	metric.AboutOutage:     {resource.RecoveryTime},
	metric.AboutControl:    {resource.RecoveryTime, resource.Redundancy},
	metric.AboutBus:        {resource.ClusterBus},
	metric.AboutMigration:  {resource.Resharding},
	metric.AboutCaching:    {resource.Freshness, resource.Memory},
	metric.AboutPubSub:     {resource.OutputBuffers, resource.NodeCPU},
	metric.AboutOrigin:     {resource.Origin},
	metric.AboutMemory:     {resource.Memory},
	metric.AboutContainer:  {resource.Memory},
	metric.AboutBuffers:    {resource.OutputBuffers},
	metric.AboutRateLimits: nil,
	metric.AboutJobs:       {resource.JobTime},
	metric.AboutQueues:     {resource.Consumers},
}

// metricStrains holds the metrics that differ from the rest of their topic.
var metricStrains = map[metric.ID][]resource.Kind{
	metric.OfferedLoad:       nil,
	metric.Unanswered:        {resource.RecoveryTime},
	metric.CrossSlotCount:    {resource.SlotFanOut},
	metric.ReplicationLagMax: {resource.Replication},
	metric.SlotsOpen:         {resource.Resharding},
	metric.SlotsUncovered:    {resource.Redundancy, resource.RecoveryTime},
	metric.KeyShareMax:       {resource.NodeCPU},
	metric.KeysDuplicated:    {resource.Resharding},
	metric.KeysStranded:      {resource.Resharding},
	metric.KeysWiped:         {resource.Durability},
	metric.KeysMissing:       {resource.Durability},
	metric.ListLengthMax:     {resource.Consumers, resource.Memory},
	metric.CommandsCount:     {resource.NodeCPU},
	metric.BytesPerOp:        {resource.Link},
	metric.StoredKeys:        {resource.Memory},
	metric.Machines:          nil,
	metric.ClientUtilization: {resource.ClientCPU},
	metric.ClientPoolWaits:   {resource.Pool},
	metric.LatencyClient:     {resource.Pool, resource.ClientCPU},
	metric.LatencyNetwork:    {resource.NetworkLatency, resource.Link},
	metric.LatencyQueue:      {resource.NodeCPU, resource.NodeStalls},
	metric.LatencyExecution:  {resource.NodeCPU},
	metric.LatencyRedirect:   {resource.Routing, resource.RecoveryTime},
	metric.LatencyProxy:      {resource.ProxyCPU},
	metric.Retries:           {resource.RecoveryTime, resource.NodeStalls},
	metric.CounterRepeated:   {resource.RecoveryTime, resource.NodeStalls},
	metric.WaitTimeouts:      {resource.Replication},
	metric.ProxyConnections:  {resource.Connections},
	metric.FullResyncs:       {resource.Replication},
	metric.PartialResyncs:    {resource.Replication},
	metric.BufferAgeMax:      {resource.Durability},
	metric.BufferLost:        {resource.Durability},
	metric.BufferPending:     {resource.Durability},
	metric.MemoryCOWMax:      {resource.Memory},
}
