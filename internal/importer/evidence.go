package importer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Evidence is everything that the sources reveal about a cluster. Create it with
// [NewEvidence], read the sources into it, and then call [Evidence.Resolve].
type Evidence struct {
	Nodes       []*Node // after Resolve: primaries ordered by first slot, then replicas
	OpenSlots   []OpenSlot
	Recordings  []*Recording
	SlotStats   map[int]map[string]float64 // CLUSTER SLOT-STATS, by slot and field
	HotKeys     []HotKey
	BigKeys     map[string]BigKey   // by key name
	SlowKeys    map[string]string   // command that SLOWLOG shows for each key
	Config      map[string][]string // distinct values of each setting across nodes
	Clients     map[string]int      // connection count of each client process
	ClientLists int                 // number of CLIENT LIST replies that Clients is summed over
	Libraries   map[string]int      // connection count of each client library
	Pings       []Ping
	Benchmarks  map[wire.Command]float64 // benchmarked ops/s of a single node
	Histogram   map[string]Calls         // LATENCY HISTOGRAM totals of all nodes since startup, by command
	Notes       []string                 // warnings about the sources, for the user

	calls             map[string]Calls // calls per second across all nodes, by command
	infos             []*infoReply
	scrapes           map[scrapeKey]*infoReply
	monitoredServers  map[string]*Server          // servers in Prometheus query results, by instance label
	storedData        dataset                     // from MEMORY STATS
	cloudWatch        map[string]map[string]gauge // by node and metric
	myself            map[string]string           // ID of the node flagged "myself", by file name or prompt address
	slotTable         *migration.SlotUsage        // per-slot load from a table that the user wrote
	slotTableErr      error                       // parse error in that table, reported only if the table is used
	openSlotEnds      []OpenSlot                  // one entry for each side of a migration; From holds the node ID and To holds "migrating" or "importing"
	unrecognizedFiles []string                    // files with no recognized content
	rejections        []string                    // reasons why sources could not be used
}

// NewEvidence returns empty evidence.
func NewEvidence() *Evidence {
	return &Evidence{SlotStats: map[int]map[string]float64{}, BigKeys: map[string]BigKey{}, SlowKeys: map[string]string{},
		Config: map[string][]string{}, Benchmarks: map[wire.Command]float64{}, Histogram: map[string]Calls{},
		Clients: map[string]int{}, Libraries: map[string]int{}, scrapes: map[scrapeKey]*infoReply{}, monitoredServers: map[string]*Server{},
		myself: map[string]string{}, cloudWatch: map[string]map[string]gauge{}}
}

// reject records why a source is unusable. That becomes an error if no other source
// describes a cluster, and a note otherwise.
func (e *Evidence) reject(at position, why string) {
	e.rejections = append(e.rejections, at.String()+": "+why)
}

func (e *Evidence) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(e.Notes, text) {
		e.Notes = append(e.Notes, text)
	}
}

// Primaries returns the nodes that are not replicas.
func (e *Evidence) Primaries() (all []*Node) {
	for _, n := range e.Nodes {
		if !n.Replica {
			all = append(all, n)
		}
	}
	return all
}

// byID returns the node with the given ID, or nil.
func (e *Evidence) byID(id string) *Node {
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
// describe no cluster or more than one, or if their counters are implausible.
func (e *Evidence) Resolve() error {
	if len(e.unrecognizedFiles) > 0 {
		e.note("skipped %s: no recognized content", abbreviateList(e.unrecognizedFiles))
	}
	if err := e.checkSingleCluster(); err != nil {
		return err
	}
	e.pairOpenSlots()
	e.Nodes = slices.DeleteFunc(e.Nodes, func(n *Node) bool { return n.Failed && len(n.Slots) == 0 })
	e.sortNodes()
	e.convertCloudWatch()
	servers := e.groupByServer()
	if len(e.Nodes) == 0 {
		if err := checkClusterLabels(servers); err != nil {
			return err
		}
		e.inferNodes(servers)
	}
	e.matchServers(servers)
	if len(e.Primaries()) == 0 {
		return e.noClusterError()
	}
	e.Notes = append(e.Notes, e.rejections...)
	unknown := 0
	for _, owner := range e.Owners() {
		if owner == slots.None {
			unknown++
		}
	}
	if unknown > 0 {
		e.note("%d slots have no known owner, so each was assigned to the owner of the preceding slot. "+
			"Save the complete output of redis-cli cluster nodes", unknown)
	}
	return e.weighRecordings()
}

// noClusterError explains why no cluster was found, preferring the reason that a
// source was rejected.
func (e *Evidence) noClusterError() error {
	why := "no cluster found: the sources describe no nodes"
	switch {
	case len(e.rejections) > 0:
		return errors.New(e.rejections[0])
	case len(e.Nodes) > 0:
		why = e.Nodes[0].pos.file + ": no primary found"
	case len(e.unrecognizedFiles) > 0:
		why = "no cluster found in " + abbreviateList(e.unrecognizedFiles)
	}
	return errors.New(why + ". Save the output of redis-cli cluster nodes, and two samples of redis-cli info all from each node")
}

// pairOpenSlots pairs the migrating and importing ends of open slots, which
// redis-cli --cluster check reports separately.
func (e *Evidence) pairOpenSlots() {
	for _, o := range e.openSlotEnds {
		for _, other := range e.openSlotEnds {
			if o.Slot == other.Slot && o.To == "migrating" && other.To == "importing" {
				e.addOpenSlot(OpenSlot{o.Slot, o.From, other.From})
			}
		}
	}
}

// sortNodes puts the primaries first, ordered by their lowest slot, and then the
// replicas in the order of their primaries.
func (e *Evidence) sortNodes() {
	first := func(n *Node) int {
		if len(n.Slots) == 0 {
			return slots.Count
		}
		return int(slices.MinFunc(n.Slots, func(a, b slots.Range) int { return cmp.Compare(a.First, b.First) }).First)
	}
	slices.SortStableFunc(e.Nodes, func(a, b *Node) int {
		return cmp.Or(cmp.Compare(roleOrder(a), roleOrder(b)), cmp.Compare(first(a), first(b)),
			strings.Compare(a.Address(), b.Address()))
	})
	primaries := e.Primaries()
	place := func(n *Node) int {
		return slices.IndexFunc(primaries, func(p *Node) bool { return p.ID == n.PrimaryID })
	}
	slices.SortStableFunc(e.Nodes[len(primaries):], func(a, b *Node) int { return cmp.Compare(place(a), place(b)) })
}

func roleOrder(n *Node) int {
	if n.Replica {
		return 1
	}
	return 0
}

// groupByServer groups the INFO samples by the server process that produced them.
func (e *Evidence) groupByServer() (all []*Server) {
	for _, i := range e.infos {
		s := i.server
		if s.runID == "" && !slices.Contains(all, s) {
			s.node = e.uniqueNode(s)
		}
		same := slices.IndexFunc(all, func(o *Server) bool { return o == s || s.sameProcess(o) })
		if same < 0 {
			all = append(all, s)
			same = len(all) - 1
		} else if o := all[same]; o != s {
			for _, hint := range s.hints {
				if !slices.Contains(o.hints, hint) {
					o.hints = append(o.hints, hint)
				}
			}
			o.runID, o.port = cmp.Or(o.runID, s.runID), cmp.Or(o.port, s.port)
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
		if e.matchesNode(s, n, true) {
			if found != nil {
				return nil
			}
			found = n
		}
	}
	return found
}

// sameProcess reports whether s and o are the same server process. It compares run
// IDs if both have one, and otherwise falls back on the node, port, address hints,
// and file location.
func (s *Server) sameProcess(o *Server) bool {
	if s.runID != "" && o.runID != "" {
		return s.runID == o.runID
	}
	if s.node != nil && o.node != nil {
		return s.node == o.node
	}
	if s.port != "" && o.port != "" && s.port != o.port {
		return false
	}
	named := false
	for _, hint := range s.hints {
		if hint != s.file && hint != "" {
			if named = true; slices.Contains(o.hints, hint) {
				return true
			}
		}
	}
	return !named && (s.file == o.file || dirOf(s.file) != "" && dirOf(s.file) == dirOf(o.file))
}

func dirOf(file string) string { return file[:max(0, strings.LastIndexByte(file, '/'))] }

// matchServers attaches each server to its node, and adds a note about servers that
// match none.
func (e *Evidence) matchServers(servers []*Server) {
	for _, strict := range []bool{true, false} {
		for _, s := range servers {
			var found []*Node
			for _, n := range e.Nodes {
				if n.Server == nil && e.matchesNode(s, n, strict) {
					found = append(found, n)
				}
			}
			taken := slices.ContainsFunc(e.Nodes, func(n *Node) bool { return n.Server == s })
			if len(found) == 1 && !taken {
				found[0].Server = s
			}
		}
	}
	var files []string
	for _, s := range servers {
		if !slices.ContainsFunc(e.Nodes, func(n *Node) bool { return n.Server == s }) {
			files = append(files, cmp.Or(s.name, s.file))
		}
	}
	if len(files) > 0 {
		e.note("%s: cannot tell which node this is from. Name the file after the node's address, such as 10.0.0.7:6379.txt",
			abbreviateList(slices.Compact(files)))
	}
}

// matchesNode reports whether s could be n, judging by an address in a prompt,
// heading, label or file name, or by CLUSTER NODES output in the same file. Unless
// strict is set, an equal port is enough.
func (e *Evidence) matchesNode(s *Server, n *Node, strict bool) bool {
	if s.port != "" && s.port != fmt.Sprint(n.Port) {
		return false
	}
	if s.name != "" { // ElastiCache host names start with the CloudWatch node name
		return strings.HasPrefix(n.Hostname, s.name+".")
	}
	for _, hint := range s.hints {
		if hint == "" {
			continue
		}
		if e.myself[hint] == n.ID || containsAddress(hint, n.Address()) ||
			n.Hostname != "" && containsAddress(hint, n.Hostname) || n.Host != "127.0.0.1" && containsAddress(hint, n.Host) {
			return true
		}
	}
	return !strict && s.port != ""
}

// containsAddress reports whether text contains address, with no digit directly
// before it and no letter or digit directly after it. It accepts "_" or "-" in place
// of ":", as in file names.
func containsAddress(text, address string) bool {
	for _, form := range []string{address, strings.ReplaceAll(address, ":", "_"), strings.ReplaceAll(address, ":", "-")} {
		for from := 0; form != ""; {
			i := strings.Index(text[from:], form)
			if i < 0 {
				break
			}
			begins := from+i == 0 || !isDigits(text[from+i-1:from+i])
			if from += i + len(form); begins && (from == len(text) || !isAlphanumeric(text[from])) {
				return true
			}
		}
	}
	return false
}

func isAlphanumeric(c byte) bool { return '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z' }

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
			return fmt.Errorf("%s: the metrics cover several clusters, according to the label %s: %s. Query just one, as in {%[2]s=%[4]q}",
				servers[0].file, label, strings.Join(names, ", "), names[len(names)-1])
		}
	}
	return nil
}

// inferNodes creates one node per server and spreads the slots evenly. It is the
// fallback when no source describes the topology.
func (e *Evidence) inferNodes(servers []*Server) {
	for i, s := range servers {
		n := &Node{ID: fmt.Sprint(i), Host: "unknown", Port: int(parseCount(s.port)), Replica: s.Fields["role"] == "slave", Server: s,
			pos: position{file: s.file}}
		for _, hint := range s.hints {
			if host, port, err := parseAddress(filepath.Base(hint)); err == nil {
				n.Host, n.Port = host, port
			}
		}
		if s.name != "" {
			n.Host, n.Hostname, n.Port = s.name, s.name, int(parseCount(elastiCachePort))
		}
		if n.Replica {
			n.PrimaryID = s.Fields["master_host"] + ":" + s.Fields["master_port"]
		}
		e.Nodes = append(e.Nodes, n)
	}
	for _, n := range e.Nodes {
		for _, p := range e.Nodes {
			if n.Replica && p.Address() == n.PrimaryID {
				n.PrimaryID = p.ID
			}
		}
	}
	facts := len(e.Recordings) + len(e.HotKeys) + len(e.SlotStats) + len(e.Histogram) + len(e.Benchmarks)
	if len(servers) == 0 && (facts > 0 || e.slotTable != nil) {
		e.Nodes = []*Node{{Host: "unknown"}}
	}
	e.sortNodes()
	primaries := e.Primaries()
	table := slots.Even(max(1, len(primaries)))
	for i, n := range primaries {
		n.Slots = slots.Ranges(table, slots.Owner(i))
	}
	e.note("no source describes the topology, so the scenario spreads the slots evenly over %s. Add the output of "+
		"redis-cli cluster nodes", english.Plural(len(primaries), "primary", "primaries"))
}
