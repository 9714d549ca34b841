package importer

import (
	"fmt"

	"hotslot/internal/live/evidence"
	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/result"
)

// A bufferKind says what it means if a buffer is large.
type bufferKind struct {
	evidence.Buffer

	name    string
	rule    result.Rule // "" if its size is a setting and no problem
	meaning string
	isQueue bool // whether it holds work that is waiting
	isLoad  bool // whether it fills only if the cluster cannot keep up with the load
}

var bufferKinds = []bufferKind{
	{evidence.BusBuffers, "the buffers of the cluster bus", rule.ClusterBus,
		"other nodes take its messages, such as those of PUBLISH, more slowly than it sends them", true, true},
	{evidence.ReplicaBuffers, "the output buffers of its replicas", rule.ReplicationLag,
		"a replica is behind or is in a full sync", true, true},
	{evidence.FullSyncBuffer, "the buffer for a full sync", rule.ReplicationLag,
		"it has not yet applied the writes that arrived during the sync", true, false},
	{evidence.MigrationBuffers, "the buffers of a slot migration", rule.Migration,
		"the target has not yet applied the writes to the moving slots", true, false},
	{evidence.AOFBuffer, "the AOF buffer", rule.Fsync,
		"the disk or a rewrite is behind the writes", true, false},
	{evidence.ClientBuffers, "client buffers", rule.SlowReader,
		"clients read replies too slowly, or send very long pipelines", true, false},
	{evidence.SharedReplies, "unsent replies", rule.SlowReader,
		"clients read large values too slowly", true, false},
	{evidence.ScriptCache, "cached scripts and functions", "script-cache", // The simulator has no such rule.
		"the application may put values in the text of its scripts instead of passing arguments", false, false},
	{Buffer: evidence.ReplicationBacklog, name: "the replication backlog"},
}

// excess returns how many more bytes of this kind s has than a healthy server.
func (k *bufferKind) excess(s *evidence.Sample) float64 {
	const connectionBytes = 64 << 10 // an active client has query and reply buffers of 16 to 40 kB
	if k.Buffer == evidence.ClientBuffers {
		return s.Buffered(k.Buffer) - float64(connectionBytes*s.Numbers["connected_clients"])
	}
	return s.Buffered(k.Buffer)
}

// growth returns the bytes per second by which the buffers of n grew between its samples, or 0 if that is unknown.
func (k *bufferKind) growth(n *evidence.Node) float64 {
	l := n.Load
	if l == nil || l.Period != evidence.Interval || !l.First.Has("used_memory") || !l.Last.Has("used_memory") {
		return 0
	}
	return (l.Last.Buffered(k.Buffer) - l.First.Buffered(k.Buffer)) / l.Seconds
}

// fullest returns the node with the most bytes of this kind, or nil if no node has enough to be a problem.
func (d *Draft) fullest(k *bufferKind) *evidence.Node {
	if n, bytes := d.worstSample(k.excess); k.rule != "" && bytes >= evidence.LargeBuffer {
		return n
	}
	return nil
}

// describeBuffer says how much n holds in buffers of kind k.
func (d *Draft) describeBuffer(k *bufferKind, n *evidence.Node) string {
	return fmt.Sprintf("%s has %s in %s", d.Label(n), text.Bytes.Short(n.Latest().Buffered(k.Buffer)), k.name)
}

// buffers describes the large buffers, and memory that neither keys nor known buffers explain.
func (d *Draft) buffers(o *observations) {
	for i := range bufferKinds {
		k := &bufferKinds[i]
		n := d.fullest(k)
		if n == nil {
			continue
		}
		trend := ""
		if growth := k.growth(n); growth > 0 {
			trend = ", and that grows by " + text.Bytes.Short(growth) + "/s"
		}
		o.add(k.rule, notReproduced, "%s%s: %s", d.describeBuffer(k, n), trend, k.meaning)
	}
	unexplained := func(s *evidence.Sample) float64 {
		bytes := s.Numbers["used_memory"] - s.DataMemory()
		for _, k := range bufferKinds {
			bytes -= s.Buffered(k.Buffer)
		}
		return bytes
	}
	if n, bytes := d.worstSample(unexplained); bytes >= significantBytes {
		o.add("memory-overhead", notReproduced,
			"%s uses %s for something other than keys, and no source shows for what. Check redis-cli memory stats, "+
				"client list and cluster links", d.Label(n), text.Bytes.Short(bytes))
	}
}

// DescribeBacklog describes work that waits in the buffers of a node, or returns "" if there is little.
// isOverloaded reports whether it shows that the cluster cannot keep up with its load.
func (d *Draft) DescribeBacklog() (backlog string, isOverloaded bool) {
	for i := range bufferKinds {
		k := &bufferKinds[i]
		n := d.fullest(k)
		if n == nil || !k.isQueue {
			continue
		}
		s := n.Latest()
		awaitsSync := k.Buffer == evidence.ReplicaBuffers && s.Numbers[evidence.SyncingReplicas] > 0
		if k.isLoad && !awaitsSync && k.excess(s) >= significantBytes && k.growth(n) >= 0 {
			return d.describeBuffer(k, n) + ", so the cluster is not keeping up with this load", true
		}
		if backlog == "" {
			backlog = d.describeBuffer(k, n) + ", so something other than CPU may limit the load"
		}
	}
	return backlog, false
}

// describeBuffers returns a clause about the part of the used memory in s that is not data, or "" if it is small.
func describeBuffers(s *evidence.Sample) string {
	other := s.Numbers["used_memory"] - s.DataMemory()
	if other < evidence.LargeBuffer {
		return ""
	}
	sizes := map[string]float64{}
	for _, k := range bufferKinds {
		if bytes := s.Buffered(k.Buffer); bytes >= evidence.MaterialShare*other && k.Buffer != evidence.SharedReplies {
			sizes[k.name] = bytes
		}
	}
	clause := ", of which " + text.Bytes.Short(other) + " is not data"
	if len(sizes) > 0 {
		clause += " but " + text.List(evidence.SortedByValue(sizes))
	}
	return clause
}
