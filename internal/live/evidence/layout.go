package evidence

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"hotslot/sim/slots"
)

// A Layout describes a deployment without identifying its nodes. It comes from
// CLUSTER INFO, Sentinel or the number of bus connections.
type Layout struct {
	Source    string // the command that shows the layout; "" if there is none
	Replicas  []int  // number of replicas of each primary
	Counted   bool   // whether the source counts the replicas of each primary
	Sentinels int    // number of Sentinels; 0 without Sentinel
	Monitored string // name of the primary that the Sentinels monitor
	Down      bool   // whether the Sentinels consider that primary down

	// The size that cluster_connections implies, or 0 if another source shows it. Shards is an estimate.
	Nodes, Shards int
}

// Limits of a scenario.
const (
	MaxPrimaries = 1000
	MaxReplicas  = 10
	maxSentinels = 100
)

// setSize records that source shows the given numbers of primaries and of replicas in
// total, unless a layout is already known.
func (l *Layout) setSize(source string, primaries, replicas float64) {
	if l.Source != "" || primaries < 1 || primaries > MaxPrimaries {
		return
	}
	l.Source, l.Replicas = source, make([]int, int(primaries))
	for i := range int(min(replicas, MaxReplicas*primaries)) {
		l.Replicas[i%len(l.Replicas)]++
	}
}

// addMonitored records a primary that Sentinel monitors. Only the first is imported.
// replicas is their number as Sentinel prints it, or "" if it is missing.
func (e *Evidence) addMonitored(name string, down bool, replicas string, sentinels float64) {
	l := &e.Layout
	if l.Sentinels > 0 && name != l.Monitored {
		e.AddNote("Sentinel monitors several primaries, but the scenario has only the first")
		return
	}
	l.Source = ""
	l.Monitored = name
	l.Down = down
	l.Sentinels = int(min(max(1, sentinels), maxSentinels))
	l.setSize("Sentinel", 1, parseCount(replicas))
	l.Counted = isDigits(replicas)
}

// inferNodes creates the nodes when no source lists them: one for each server, and as
// many more as the servers and the layout imply.
func (e *Evidence) inferNodes(servers []*Server) {
	for _, s := range servers {
		numbers := s.Latest().Numbers
		e.Layout.setSize("CLUSTER INFO", numbers["cluster_size"],
			numbers["cluster_known_nodes"]-numbers["cluster_size"])
		replica, _ := s.IsReplica()
		n := e.addNode(replica)
		n.Server, n.Port, n.pos.file = s, int(parseCount(s.port)), s.file
		for _, hint := range s.hints {
			if host, port, err := parseAddress(strings.TrimSuffix(filepath.Base(hint), ".txt")); err == nil {
				n.Host, n.Port = host, port
			}
		}
	}
	for _, n := range slices.Clone(e.Nodes) {
		if n.Replica {
			n.PrimaryID = e.primaryOf(n).ID
		}
	}
	e.estimateLayout()
	for len(e.Primaries()) < max(1, len(e.Layout.Replicas)) {
		e.addNode(false)
	}
	primaries, known := e.Primaries(), e.ReplicaCounts()
	even := slots.Even(len(primaries))
	for i, p := range primaries {
		p.Slots = slots.Ranges(even, slots.Owner(i))
		replicas, reported := p.Latest().Numbers["connected_slaves"]
		if !reported && i < len(e.Layout.Replicas) {
			replicas = float64(e.Layout.Replicas[i])
		} else if !reported && p.Server != nil {
			replicas = float64(len(slices.Compact(slices.Sorted(slices.Values(p.replicas)))))
		}
		if replicas > MaxReplicas {
			e.AddNote("a primary has %.0f replicas, but a scenario can have only %d", replicas, MaxReplicas)
		}
		for range int(min(replicas, MaxReplicas)) - known[i] {
			e.addNode(true).PrimaryID = p.ID
		}
	}
	e.sortNodes()
}

// estimateLayout sets the layout from cluster_connections in INFO, unless it is already known. A node counts two bus
// connections for each other node (getClusterConnectionsCount). The shards that no source shows are assumed to
// have as many replicas as the others.
func (e *Evidence) estimateLayout() {
	connections := slices.Max(append(e.Readings("cluster_connections"), 0))
	if connections == 0 || e.Layout.Source != "" {
		return
	}
	primaries, replicas, seen := e.Primaries(), e.ReplicaCounts(), 0.0
	for i, p := range primaries {
		seen += 1 + max(float64(replicas[i]), p.Latest().Numbers["connected_slaves"])
	}
	nodes := math.Floor(connections/2) + 1
	if nodes < seen || nodes > slots.Count { // The count is not that of these servers' cluster.
		return
	}
	shards := math.Round(nodes * float64(len(primaries)) / seen)
	e.Layout.Nodes, e.Layout.Shards = int(nodes), int(shards)
	// A further shard would get slots that are a guess, and with them the keys that were seen on a known one.
	namesKeys := len(e.Recordings)+len(e.HotKeys)+len(e.BigKeys)+len(e.SlowKeys)+len(e.SlotStats) > 0
	if !namesKeys || int(shards) == len(primaries) {
		e.Layout.setSize("cluster_connections in INFO", shards, nodes-shards)
	}
}

// UnknownHost is the host of a node whose address no source shows.
const UnknownHost = "unknown"

func (e *Evidence) addNode(replica bool) *Node {
	n := &Node{ID: fmt.Sprint(len(e.Nodes)), Host: UnknownHost, Replica: replica}
	e.Nodes = append(e.Nodes, n)
	return n
}

// scrapedPrimary returns the primary with the fewest replicas among those that have
// redis_exporter metrics, or nil if there is none.
func (e *Evidence) scrapedPrimary() (found *Node) {
	fewest := len(e.Nodes)
	counts := e.ReplicaCounts()
	for i, p := range e.Primaries() {
		if p.Server != nil && p.labels != nil && counts[i] < fewest {
			found, fewest = p, counts[i]
		}
	}
	return found
}

// primaryOf returns the primary of a replica that is known only from its INFO output.
// It adds the primary if there is no output from it.
func (e *Evidence) primaryOf(replica *Node) *Node {
	host := replica.Fields["master_host"]
	port := replica.Fields["master_port"]
	history := replica.Fields["master_replid"]
	primaries := e.Primaries()
	for _, matches := range []func(*Node) bool{
		func(p *Node) bool { return p.Address() == host+":"+port },
		// p.Port may be that of an exporter
		func(p *Node) bool { return p.Server != nil && p.Host == host && p.port == port },
		func(p *Node) bool { return p.Server != nil && history != "" && p.Fields["master_replid"] == history },
		func(p *Node) bool { return p.Server != nil && len(primaries) == 1 && replica.Mode() != "cluster" },
		func(p *Node) bool { return p.Host == UnknownHost && fmt.Sprint(p.Port) == cmp.Or(port, "0") },
	} {
		if i := slices.IndexFunc(primaries, matches); i >= 0 {
			return primaries[i]
		}
	}
	if p := e.scrapedPrimary(); p != nil && replica.labels != nil {
		e.AddNote(
			"the metrics do not show which primary each replica belongs to, so the scenario spreads the replicas " +
				"evenly. Add the output of redis-cli cluster nodes")
		return p
	}
	p := e.addNode(false)
	if parsedHost, parsedPort, err := parseAddress(host + ":" + port); err == nil {
		p.Host, p.Port = parsedHost, parsedPort
	}
	return p
}

// ClusterSigns returns the strongest sign that the deployment is a Redis Cluster, and the
// strongest that it is not. Each is "" if there is none.
func (e *Evidence) ClusterSigns() (forCluster, against string) {
	add := func(sign *string, present bool, description string) {
		if present && *sign == "" {
			*sign = description
		}
	}
	anyNode := func(property func(*Node) bool) bool { return slices.ContainsFunc(e.Nodes, property) }
	l, enabled := &e.Layout, e.Config["cluster-enabled"]
	add(&forCluster, e.HasTopology(), "a source lists the nodes of a cluster")
	add(&forCluster, anyNode(func(n *Node) bool { return n.Mode() == "cluster" }), "INFO shows cluster mode")
	add(&forCluster, l.Source != "" && l.Sentinels == 0, l.Source+" shows a cluster")
	add(&forCluster, slices.Contains(enabled, "yes"), "cluster-enabled is on")

	add(&against, l.Sentinels > 0, "Sentinel monitors the primary")
	add(&against, anyNode(func(n *Node) bool { return n.Mode() == "standalone" }), "INFO shows standalone mode")
	add(&against, slices.Contains(enabled, "no"), "cluster-enabled is off")
	crossesSlots := slices.ContainsFunc(e.Recordings, func(t *Recording) bool { return t.crossesSlots })
	add(&against, forCluster == "" && crossesSlots, "a recorded command has keys in several slots")
	return forCluster, against
}
