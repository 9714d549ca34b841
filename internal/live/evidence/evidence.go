// Package evidence reads the diagnostic output of a real Redis or Valkey cluster, such as
// CLUSTER NODES, INFO, MONITOR, and Prometheus metrics. It can also query a
// running cluster. It knows nothing about scenarios and runs no simulation.
//
// [ReadSources] recognizes each input by its content and merges all of them into [Evidence]:
//
//   - the [Node] list, which [Evidence.Cluster] reduces to the primaries and their slots;
//   - the [Load] of each node, computed from its INFO samples;
//   - a [Recording] of each MONITOR session;
//   - settings, hot keys, big keys and other reports.
//
// Notes and errors name the file and line. A malformed line is skipped with a note and never
// ends the import. Every call that a node counted is in [Evidence.Ledger], as either simulated
// or left out. The package never stores values or passwords. It does store the real names
// of keys.
package evidence

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"hotslot/sim/slots"
)

// Evidence is everything that the sources reveal about a cluster. Create it with
// [New], read the sources into it, and then call [Evidence.Resolve].
type Evidence struct {
	Nodes        []*Node // after Resolve: primaries ordered by first slot, then replicas
	OpenSlots    []OpenSlot
	Recordings   []*Recording
	SlotStats    map[int]map[string]float64 // CLUSTER SLOT-STATS, by slot and field
	HotKeys      []HotKey
	BigKeys      map[string]BigKey    // by key name
	SlowKeys     map[string]string    // command that SLOWLOG shows for each key
	Config       map[string][]string  // distinct values of each setting across nodes
	Clients      map[string]bool      // set of client processes, each as its host and name
	Libraries    map[string]float64   // connections of each client library, plus their commands if known
	Pings        Calls                // round trips of redis-cli --latency
	LargeBuffers map[string][]float64 // sizes in CLIENT LIST of at least LargeBuffer, by field
	Notes        []string             // warnings about the sources, for the user

	Calls            map[string]Calls           // after Resolve: calls per second to simulate on all nodes, by command
	EarlierSlotStats map[int]map[string]float64 // SlotStats at the first INFO sample of a live import; may be nil
	Layout           Layout
	Cgroup           Cgroup
	LinkSpeed        float64              // of a node's network interface in Mbit/s; 0 if unknown
	FailedNodes      []*Node              // nodes that the cluster has marked as failed or suspects
	SlowLog          map[string]SlowCalls // SLOWLOG entries, by command
	HasTLSPort       bool                 // whether a node accepts TLS connections
	LacksPlainPort   bool                 // whether a node accepts no unencrypted TCP connections
	CanMonitor       bool                 // whether a live cluster was sampled without MONITOR
	TopologyErr      error                // first malformed line of a topology

	benchmark benchmark
	// keys that redis-cli --bigkeys or a similar scan visited, by directory and prompt
	scannedKeys      map[string]float64
	recognized       bool // whether any source had usable content
	infos            []*infoReply
	scrapes          map[scrapeKey]*infoReply
	monitoredServers map[string]*Server // servers in Prometheus query results, by instance label
	// ID of the node flagged "myself", by file name or prompt address; "" if there are several
	myself       map[string]string
	skippedFiles []skippedFile
	rejections   []string // reasons why sources could not be used
}

// New returns empty evidence.
func New() *Evidence {
	return &Evidence{
		SlotStats:        map[int]map[string]float64{},
		BigKeys:          map[string]BigKey{},
		SlowKeys:         map[string]string{},
		Config:           map[string][]string{},
		SlowLog:          map[string]SlowCalls{},
		scannedKeys:      map[string]float64{},
		LargeBuffers:     map[string][]float64{},
		Clients:          map[string]bool{},
		Cgroup:           Cgroup{Stats: map[string][]CPUStat{}},
		Libraries:        map[string]float64{},
		scrapes:          map[scrapeKey]*infoReply{},
		monitoredServers: map[string]*Server{},
		myself:           map[string]string{},
	}
}

// reject records why a source is unusable. That becomes an error if no other source
// describes a cluster, and a note otherwise.
func (e *Evidence) reject(at position, why string) {
	e.rejections = append(e.rejections, at.String()+": "+why)
}

// skip records that input of format k, which may be nil, was malformed and has been
// skipped. Nodes with malformed identifiers are dropped with it.
func (e *Evidence) skip(k *lineFormat, err error) {
	e.rejections = append(e.rejections, err.Error())
	if k == nodesFormat {
		e.TopologyErr = cmp.Or(e.TopologyErr, err)
		e.Nodes = slices.DeleteFunc(e.Nodes, func(n *Node) bool { return n.check() != nil })
	}
}

// HasTopology reports whether a source lists the nodes. It is valid after Resolve.
func (e *Evidence) HasTopology() bool { return isID(e.Nodes[0].ID) }

// AddNote formats a warning for the user and adds it to e.Notes, unless it is already there.
func (e *Evidence) AddNote(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(e.Notes, text) {
		e.Notes = append(e.Notes, text)
	}
}

// Primaries returns the nodes that are not replicas.
func (e *Evidence) Primaries() []*Node {
	return slices.DeleteFunc(slices.Clone(e.Nodes), func(n *Node) bool { return n.Replica })
}

// NodeByID returns the node with the given ID, or nil.
func (e *Evidence) NodeByID(id string) *Node {
	if i := slices.IndexFunc(e.Nodes, func(n *Node) bool { return n.ID == id }); i >= 0 {
		return e.Nodes[i]
	}
	return nil
}

// Owners returns the index in [Evidence.Primaries] of each slot's owner, or
// slots.None if the owner is unknown.
func (e *Evidence) Owners() *slots.Table {
	table := slots.SingleOwner(slots.None)
	for i, n := range e.Primaries() {
		for _, r := range n.Slots {
			for slot := int(r.First); slot <= int(r.Last); slot++ {
				table[slot] = slots.Owner(i)
			}
		}
	}
	return table
}

// Resolve matches INFO samples and recordings to nodes, and computes each node's
// load. Call it once, after reading all sources. It returns an error if the sources
// have no usable content, describe more than one cluster, or come from a server that
// is not simulated.
func (e *Evidence) Resolve() error {
	unrecognized := e.reportSkippedFiles()
	if !e.recognized {
		return e.noClusterError(unrecognized)
	}
	if len(unrecognized) > 0 {
		e.AddNote("skipped %s: no recognized content; %s", AbbreviateList(unrecognized), listFormats)
	}
	if err := e.checkSingleCluster(); err != nil {
		return err
	}
	e.sortNodes()
	e.FailedNodes = slices.DeleteFunc(slices.Clone(e.Nodes), func(n *Node) bool { return !n.Failed && !n.Suspected })
	e.Nodes = slices.DeleteFunc(e.Nodes, func(n *Node) bool { return n.Failed && len(n.Slots) == 0 })
	servers := e.groupByServer()
	for _, s := range servers {
		if err := s.checkProduct(); err != nil {
			return err
		}
	}
	servers = e.dropRestarts(slices.DeleteFunc(servers, e.isSentinel))
	e.addUnlistedPrimaries()
	if len(e.Nodes) == 0 {
		if err := checkClusterLabels(servers); err != nil {
			return err
		}
		e.inferNodes(servers)
	}
	e.matchServers(servers)
	e.noteGaps()
	return e.weighRecordings()
}

// isSentinel reports whether s is a Sentinel, whose counters say nothing about the load.
func (e *Evidence) isSentinel(s *Server) bool {
	if cmp.Or(s.Fields["redis_mode"], s.Fields["server_mode"]) != "sentinel" {
		return false
	}
	e.AddNote("%s: this INFO is from a Sentinel, so its counters are not used. Run redis-cli info all on the primary",
		s.file)
	return true
}

// addUnlistedPrimaries adds the primaries that replicas refer to and that a truncated
// topology does not list. If no node has slots, it spreads them evenly.
func (e *Evidence) addUnlistedPrimaries() {
	for _, n := range slices.Clone(e.Nodes) {
		missing := e.NodeByID(n.PrimaryID) == nil &&
			!slices.ContainsFunc(e.FailedNodes, func(p *Node) bool { return p.ID == n.PrimaryID })
		if n.Replica && (missing && n.PrimaryID != "" || len(e.Primaries()) == 0) {
			n.PrimaryID = cmp.Or(n.PrimaryID, strings.Repeat("0", len(n.ID)))
			e.Nodes = append(e.Nodes, &Node{ID: n.PrimaryID, Host: UnknownHost})
			e.TopologyErr = cmp.Or(e.TopologyErr,
				fmt.Errorf("%s: no primary found for %s. Save the complete output of redis-cli cluster nodes",
					n.pos.file, n.Address()))
		}
	}
	e.sortNodes()
}

// noteGaps adds notes about input that was skipped and slots without an owner.
func (e *Evidence) noteGaps() {
	const maxNotes = 5
	for _, why := range e.rejections[:min(len(e.rejections), maxNotes)] {
		e.AddNote("%s (skipped)", why)
	}
	if more := len(e.rejections) - maxNotes; more > 0 {
		e.AddNote("skipped %d more malformed lines", more)
	}
	if unknown := e.UnownedSlots(); unknown > 0 {
		e.AddNote("%d slots have no known owner, so the scenario assigns them to primaries without slots or to the "+
			"owner of the preceding slot. Either they are not served, "+
			"or the output of redis-cli cluster nodes is incomplete", unknown)
	}
}

// UnownedSlots returns the number of slots whose owner no source shows.
func (e *Evidence) UnownedSlots() (count int) {
	for _, owner := range e.Owners() {
		if owner == slots.None {
			count++
		}
	}
	return count
}

// noClusterError explains why no cluster was found, preferring the reason that a
// source was rejected.
func (e *Evidence) noClusterError(unrecognized []string) error {
	why := "no cluster found: the sources describe no nodes"
	switch {
	case len(e.rejections) > 0:
		return errors.New(e.rejections[0])
	case len(unrecognized) > 0:
		why = "no cluster found in " + AbbreviateList(unrecognized)
	}
	return errors.New(why + ". Save the output of redis-cli cluster nodes, and two samples of redis-cli info all " +
		"from each node. Without a running cluster, start with simulate init")
}

// sortNodes puts the primaries first, ordered by their lowest slot, and then the
// replicas in the order of their primaries.
func (e *Evidence) sortNodes() {
	first := func(n *Node) int {
		if n.Replica {
			return math.MaxInt
		}
		if len(n.Slots) == 0 {
			return slots.Count
		}
		return int(slices.MinFunc(n.Slots, func(a, b slots.Range) int { return cmp.Compare(a.First, b.First) }).First)
	}
	slices.SortStableFunc(e.Nodes, func(a, b *Node) int {
		return cmp.Or(cmp.Compare(first(a), first(b)), strings.Compare(a.Address(), b.Address()))
	})
	primaries := e.Primaries()
	place := func(n *Node) int {
		return slices.IndexFunc(primaries, func(p *Node) bool { return p.ID == n.PrimaryID })
	}
	slices.SortStableFunc(e.Nodes[len(primaries):], func(a, b *Node) int { return cmp.Compare(place(a), place(b)) })
}

// groupByServer groups the INFO samples by the server process that produced them.
func (e *Evidence) groupByServer() (all []*Server) {
	for _, i := range e.infos {
		s := i.server
		if s.runID == "" && !slices.Contains(all, s) {
			s.node = e.uniqueNode(s)
		}
		same := len(all) - 1 // a fragment belongs to the most recent server that fits
		for same >= 0 && all[same] != s && !s.sameProcess(all[same]) {
			same--
		}
		if same < 0 {
			all = append(all, s)
			same = len(all) - 1
		} else if o := all[same]; o != s {
			o.hints = append(o.hints, s.hints...)
			o.runID, o.port, o.started = cmp.Or(o.runID, s.runID), cmp.Or(o.port, s.port), cmp.Or(o.started, s.started)
			o.replicas = append(o.replicas, s.replicas...)
			o.changedRole = o.changedRole || Differ(o.Fields["role"], s.Fields["role"])
			maps.Copy(o.Fields, s.Fields)
		}
		if i.sample.At == 0 {
			i.sample.At = i.sample.Numbers["uptime_in_seconds"]
		}
		all[same].Samples = append(all[same].Samples, i.sample)
	}
	return all
}

// uniqueNode returns the only node whose address or name matches s. It returns nil
// if none or several match.
func (e *Evidence) uniqueNode(s *Server) (found *Node) {
	for _, n := range e.Nodes {
		if s.hasAddressOf(n) || e.wasQueried(s, n) {
			if found != nil {
				return nil
			}
			found = n
		}
	}
	return found
}

// sameProcess reports whether s and o are the same server process. It compares run
// IDs if both have one, and otherwise falls back on the node, port, replication ID, start
// time, address hints, role and file location.
func (s *Server) sameProcess(o *Server) bool {
	const clockSlack = 5 // seconds
	switch {
	case s.runID != "" && o.runID != "":
		return s.runID == o.runID
	case s.Fields["redis_mode"] == "sentinel" && o.Fields["role"] != "" ||
		o.Fields["redis_mode"] == "sentinel" && s.Fields["role"] != "":
		return false
	case s.node != nil && o.node != nil:
		return s.node == o.node
	case Differ(s.port, o.port) || Differ(s.Fields["master_replid"], o.Fields["master_replid"]) ||
		s.started > 0 && o.started > 0 && math.Abs(s.started-o.started) > clockSlack:

		return false
	}
	isAddress := func(hint string) bool { return hint != s.file && hint != o.file && hint != "" }
	if slices.ContainsFunc(s.hints, isAddress) && slices.ContainsFunc(o.hints, isAddress) {
		return slices.ContainsFunc(s.hints, func(hint string) bool {
			return isAddress(hint) && slices.Contains(o.hints, hint)
		})
	}
	return !Differ(s.Fields["role"], o.Fields["role"]) && !Differ(s.Fields["process_id"], o.Fields["process_id"]) &&
		(s.file == o.file || filepath.Dir(s.file) == filepath.Dir(o.file) && !namesAddress(s.file))
}

// Differ reports whether a and b are both known and are different.
func Differ(a, b string) bool { return a != "" && b != "" && a != b }

// dropRestarts keeps one process of each server that restarted between samples, so that
// its load and data are not counted twice. It keeps the process that ran longer.
func (e *Evidence) dropRestarts(servers []*Server) (kept []*Server) {
	uptime := func(s *Server) float64 { return s.Latest().Numbers["uptime_in_seconds"] }
	for _, s := range servers {
		i := slices.IndexFunc(kept, func(o *Server) bool { return s.isRestartOf(o) || o.isRestartOf(s) })
		if i < 0 {
			kept = append(kept, s)
			continue
		}
		before, after := kept[i], s
		if before.isRestartOf(after) {
			before, after = after, before
		}
		if uptime(s) > uptime(kept[i]) {
			kept[i], s = s, kept[i]
		}
		now := after.Latest()
		kept[i].LostData = after.Fields["role"] == "master" && now.Has("used_memory") &&
			2*now.Numbers["keys"] < before.Latest().Numbers["keys"]
		e.AddNote("%s and %s seem to be from one server that restarted in between, so only the former is used",
			kept[i].Latest().source, s.Latest().source)
	}
	return kept
}

// isRestartOf reports whether s has the address and role of o, and started after o's last
// sample.
func (s *Server) isRestartOf(o *Server) bool {
	const uptimeResolution = 1 // seconds
	sameAddress := s.port != "" && s.port == o.port && s.hints[0] == o.hints[0] &&
		(s.file == o.file || !namesAddress(s.file))
	return s.started > 0 && o.started > 0 && s.labels == nil && sameAddress &&
		!Differ(s.Fields["role"], o.Fields["role"]) &&
		(s.started > o.started+uptimeResolution || Differ(s.runID, o.runID) && s.Samples[0].At > o.Samples[0].At) &&
		!slices.ContainsFunc(o.Samples, func(x *Sample) bool { return x.At > s.started+uptimeResolution })
}

// namesAddress reports whether a file is named after a node's address.
func namesAddress(file string) bool { return addressInName.MatchString(filepath.Base(file)) }

var addressInName = regexp.MustCompile(`\d+\.\d+\.\d+\.\d+|:\d+`)

// matchServers attaches each server to its node, and adds a note about servers that
// match none. It tries the most reliable evidence first.
func (e *Evidence) matchServers(servers []*Server) {
	nodeOf := func(s *Server) int { return slices.IndexFunc(e.Nodes, func(n *Node) bool { return n.Server == s }) }
	for _, matches := range []func(*Server, *Node) bool{
		(*Server).hasAddressOf,
		e.replicatesLike,
		func(s *Server, n *Node) bool { // "myself" does not say which of several servers was queried
			return e.wasQueried(s, n) && !slices.ContainsFunc(servers, func(o *Server) bool {
				return Differ(s.runID, o.runID) && nodeOf(o) < 0 && e.wasQueried(o, n)
			})
		},
		func(s *Server, n *Node) bool { return s.port != "" && s.couldBe(n) || len(e.Nodes) == 1 },
	} {
		for _, s := range servers {
			found := slices.DeleteFunc(slices.Clone(e.Nodes), func(n *Node) bool {
				return n.Server != nil || !matches(s, n)
			})
			if len(found) == 1 && nodeOf(s) < 0 {
				found[0].Server = s
			}
		}
	}
	var files []string
	for _, s := range servers {
		if nodeOf(s) < 0 && loadFromTotals(s.Latest()) != nil {
			files = append(files, s.file)
		}
	}
	if len(files) > 0 {
		e.AddNote("%s: cannot tell which node this is from. Name the file after the node's address, "+
			"such as 10.0.0.7:6379.txt",
			AbbreviateList(slices.Compact(files)))
	}
}

// RoleName returns "replica" or "primary".
func RoleName(replica bool) string {
	if replica {
		return "replica"
	}
	return "primary"
}

// couldBe reports whether the port and the role of s, where known, are those of n.
func (s *Server) couldBe(n *Node) bool {
	replica, known := s.IsReplica()
	return !Differ(s.port, fmt.Sprint(n.Port)) && (!known || replica == n.Replica)
}

// hasAddressOf reports whether a prompt, heading, label or file name of s names n.
func (s *Server) hasAddressOf(n *Node) bool {
	if Differ(s.port, fmt.Sprint(n.Port)) {
		return false
	}
	return slices.ContainsFunc(s.hints, func(hint string) bool {
		return containsAddress(hint, n.Address()) || containsAddress(hint, n.Hostname) ||
			n.Host != "127.0.0.1" && containsAddress(hint, n.Host)
	})
}

// replicatesLike reports whether s names the primary of n, or one of its replicas, as its own.
func (e *Evidence) replicatesLike(s *Server, n *Node) bool {
	return s.couldBe(n) && slices.ContainsFunc(e.Nodes, func(o *Node) bool {
		return o.PrimaryID == n.ID && slices.Contains(s.replicas, o.Address()) ||
			n.PrimaryID == o.ID && o.Address() == s.PrimaryAddress()
	})
}

// PrimaryAddress returns the address of the primary that s replicates, or ":" if it has none.
func (s *Server) PrimaryAddress() string {
	return s.Fields["master_host"] + ":" + s.Fields["master_port"]
}

// wasQueried reports whether s could be n, and n is flagged "myself" in CLUSTER NODES output
// from the same file or prompt.
func (e *Evidence) wasQueried(s *Server, n *Node) bool {
	return s.couldBe(n) && slices.ContainsFunc(s.hints, func(hint string) bool { return e.myself[hint] == n.ID })
}

// containsAddress reports whether text contains address, with no digit directly
// before it and no letter or digit directly after it. It accepts "_" or "-" in place
// of ":", as in file names.
func containsAddress(text, address string) bool {
	host, _, _ := strings.Cut(address, ":")
	if address == "" || !strings.Contains(text, host) {
		return false
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(address), ":", "[:_-]")
	return regexp.MustCompile(`(^|\D)` + pattern + `($|[^0-9A-Za-z])`).MatchString(text)
}

// checkClusterLabels returns an error if a common Prometheus label splits the
// servers into groups of two or more, which suggests several clusters.
func checkClusterLabels(servers []*Server) error {
	for _, label := range []string{"cluster", "namespace", "job", "service"} {
		groups, fewest := map[string]int{}, len(servers)
		for _, s := range servers {
			groups[s.labels[label]]++
		}
		for _, n := range groups {
			fewest = min(fewest, n)
		}
		if names := slices.Sorted(maps.Keys(groups)); len(names) > 1 && fewest > 1 {
			return fmt.Errorf("%s: the metrics cover several clusters, according to the label %s: %s. "+
				"Query just one, as in {%[2]s=%[4]q}",
				servers[0].file, label, strings.Join(names, ", "), names[len(names)-1])
		}
	}
	return nil
}

// ReplicaCounts returns the number of replicas of each primary.
func (e *Evidence) ReplicaCounts() []int {
	primaries := e.Primaries()
	all := make([]int, len(primaries))
	for _, n := range e.Nodes {
		if i := slices.IndexFunc(primaries, func(p *Node) bool { return p.ID == n.PrimaryID }); i >= 0 {
			all[i] = min(all[i]+1, MaxReplicas)
		}
	}
	return all
}

// AbbreviateList joins the first few names with commas.
func AbbreviateList(names []string) string {
	const maxNames = 5
	if len(names) > maxNames {
		return strings.Join(names[:maxNames], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}

// Excerpt shortens text from a source so that a message can quote it.
func Excerpt(text string) string { return fmt.Sprintf("%.30s", text) }
