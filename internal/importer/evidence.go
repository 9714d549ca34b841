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

// Evidence is all that sources say about a cluster.
type Evidence struct {
	Nodes      []*Node // primaries by their first slot, each before its replicas
	Open       []Open
	Recordings []*Traffic
	SlotStats  map[int]map[string]float64 // by slot and field
	HotKeys    []HotKey
	BigKeys    map[string]BigKey   // by name
	SlowKeys   map[string]string   // by name: the command for which SLOWLOG has it
	Config     map[string][]string // settings, and the different values that nodes have
	Clients    map[string]int      // connections of each process that was seen, …
	ClientsOf  int                 // … at so many nodes
	Libraries  map[string]int      // connections by client library
	Pings      []Ping
	Benchmarks map[wire.Command]float64 // how many a second a node served
	Histogram  map[string]Calls         // by LATENCY HISTOGRAM of all nodes, since they started
	Notes      []string                 // what is odd about the sources

	calls    map[string]Calls // a second at all nodes, by command
	infos    []*info
	scrapes  map[scrapeKey]*info
	watched  map[string]*Server // by instance, of monitoring systems
	stored   dataset            // by MEMORY STATS
	gauges   map[string]map[string]gauge
	myself   map[string]string    // by file or prompt: id of the node that answered
	table    *migration.SlotUsage // that somebody has written for a plan, …
	tableErr error                // … and what is wrong with it, which matters to no import
	halfOpen []Open
	ignored  []string // files in which nothing is known
	refused  []string // what servers said instead of an answer
}

// NewEvidence returns evidence of nothing.
func NewEvidence() *Evidence {
	return &Evidence{SlotStats: map[int]map[string]float64{}, BigKeys: map[string]BigKey{}, SlowKeys: map[string]string{},
		Config: map[string][]string{}, Benchmarks: map[wire.Command]float64{}, Histogram: map[string]Calls{},
		Clients: map[string]int{}, Libraries: map[string]int{}, scrapes: map[scrapeKey]*info{}, watched: map[string]*Server{},
		myself: map[string]string{}, gauges: map[string]map[string]gauge{}}
}

// refuse notes why a source tells nothing. That is an error if no other one does.
func (e *Evidence) refuse(at place, why string) { e.refused = append(e.refused, at.String()+": "+why) }

func (e *Evidence) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(e.Notes, text) {
		e.Notes = append(e.Notes, text)
	}
}

// Primaries returns the primaries.
func (e *Evidence) Primaries() (all []*Node) {
	for _, n := range e.Nodes {
		if !n.Replica {
			all = append(all, n)
		}
	}
	return all
}

// byID returns the node with an id; nil if there is none.
func (e *Evidence) byID(id string) *Node {
	if i := slices.IndexFunc(e.Nodes, func(n *Node) bool { return n.ID == id }); i >= 0 {
		return e.Nodes[i]
	}
	return nil
}

// Owners returns the number of the primary of each slot; slots.None: nobody knows.
func (e *Evidence) Owners() *slots.Table {
	table := slots.Whole(slots.None)
	for i, n := range e.Primaries() {
		for _, r := range n.Slots {
			for slot := int(r.First); slot <= int(r.Last); slot++ {
				table[slot] = slots.Owner(i)
			}
		}
	}
	return table
}

// Settle puts together what belongs together, when all is read.
func (e *Evidence) Settle() error {
	if len(e.ignored) > 0 {
		e.note("nothing known in %s", some(e.ignored))
	}
	if err := e.oneCluster(); err != nil {
		return err
	}
	e.settleOpen()
	e.Nodes = slices.DeleteFunc(e.Nodes, func(n *Node) bool { return n.Failed && len(n.Slots) == 0 })
	e.order()
	e.fillGauges()
	servers := e.servers()
	if len(e.Nodes) == 0 {
		if err := oneGroup(servers); err != nil {
			return err
		}
		e.invent(servers)
	}
	e.assign(servers)
	if len(e.Primaries()) == 0 {
		return e.nothing()
	}
	e.Notes = append(e.Notes, e.refused...)
	unknown := 0
	for _, owner := range e.Owners() {
		if owner == slots.None {
			unknown++
		}
	}
	if unknown > 0 {
		e.note("no source says which primary has %d of the slots. Here the primaries before them have them. Save "+
			"redis-cli cluster nodes whole", unknown)
	}
	return e.weigh()
}

// nothing returns why there is no cluster: what a server said instead, if one did.
func (e *Evidence) nothing() error {
	why := "no cluster found: no source names a node"
	switch {
	case len(e.refused) > 0:
		return errors.New(e.refused[0])
	case len(e.Nodes) > 0:
		why = e.Nodes[0].place.file + ": no primary found"
	case len(e.ignored) > 0:
		why = "no cluster found in " + some(e.ignored)
	}
	return errors.New(why + ". Save the output of redis-cli cluster nodes and, of each node, twice that of redis-cli info all")
}

// settleOpen completes open slots of which redis-cli --cluster check tells one side at a time.
func (e *Evidence) settleOpen() {
	for _, o := range e.halfOpen {
		for _, other := range e.halfOpen {
			if o.Slot == other.Slot && o.To == "migrating" && other.To == "importing" {
				e.open(Open{o.Slot, o.From, other.From})
			}
		}
	}
}

// order puts primaries in the order of their slots, and replicas behind their primaries.
func (e *Evidence) order() {
	first := func(n *Node) int {
		if len(n.Slots) == 0 {
			return slots.Count
		}
		return int(slices.MinFunc(n.Slots, func(a, b slots.Range) int { return cmp.Compare(a.First, b.First) }).First)
	}
	slices.SortStableFunc(e.Nodes, func(a, b *Node) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(first(a), first(b)),
			strings.Compare(a.Address(), b.Address()))
	})
	primaries := e.Primaries()
	place := func(n *Node) int { return slices.IndexFunc(primaries, func(p *Node) bool { return p.ID == n.Of }) }
	slices.SortStableFunc(e.Nodes[len(primaries):], func(a, b *Node) int { return cmp.Compare(place(a), place(b)) })
}

func rank(n *Node) int {
	if n.Replica {
		return 1
	}
	return 0
}

// servers puts the answers to INFO together that are of one process.
func (e *Evidence) servers() (all []*Server) {
	for _, i := range e.infos {
		s := i.server
		if s.run == "" && !slices.Contains(all, s) {
			s.node = e.certain(s)
		}
		same := slices.IndexFunc(all, func(o *Server) bool { return o == s || s.same(o) })
		if same < 0 {
			all = append(all, s)
			same = len(all) - 1
		} else if o := all[same]; o != s {
			for _, hint := range s.hints {
				if !slices.Contains(o.hints, hint) {
					o.hints = append(o.hints, hint)
				}
			}
			o.run, o.port = cmp.Or(o.run, s.run), cmp.Or(o.port, s.port)
			maps.Copy(o.Words, s.Words)
		}
		if i.sample.At == 0 {
			i.sample.At = i.sample.Numbers["uptime_in_seconds"]
		}
		all[same].Samples = append(all[same].Samples, i.sample)
	}
	return all
}

// certain returns the node that a server is by its address or name; nil if none or several fit.
func (e *Evidence) certain(s *Server) (found *Node) {
	for _, n := range e.Nodes {
		if e.fits(s, n, true) {
			if found != nil {
				return nil
			}
			found = n
		}
	}
	return found
}

// same reports whether two answers are of one process: they have the same run_id, or one has none and the same node,
// port, prompt or folder tells it.
func (s *Server) same(o *Server) bool {
	if s.run != "" && o.run != "" {
		return s.run == o.run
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
	return !named && (s.file == o.file || folder(s.file) != "" && folder(s.file) == folder(o.file))
}

func folder(file string) string { return file[:max(0, strings.LastIndexByte(file, '/'))] }

// assign finds out which node each server is.
func (e *Evidence) assign(servers []*Server) {
	for _, certain := range []bool{true, false} {
		for _, s := range servers {
			var found []*Node
			for _, n := range e.Nodes {
				if n.Server == nil && e.fits(s, n, certain) {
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
		e.note("%s: which node is this? Name the file after its address, such as 10.0.0.7:6379.txt",
			some(slices.Compact(files)))
	}
}

// fits reports whether a server may be a node: by its address in a prompt, a heading, a label or the file's name, by
// CLUSTER NODES in the same file, or else by its port.
func (e *Evidence) fits(s *Server, n *Node, certain bool) bool {
	if s.port != "" && s.port != fmt.Sprint(n.Port) {
		return false
	}
	if s.name != "" { // ElastiCache's host names begin with those of CloudWatch
		return strings.HasPrefix(n.Name, s.name+".")
	}
	for _, hint := range s.hints {
		if hint == "" {
			continue
		}
		if e.myself[hint] == n.ID || mentions(hint, n.Address()) ||
			n.Name != "" && mentions(hint, n.Name) || n.Host != "127.0.0.1" && mentions(hint, n.Host) {
			return true
		}
	}
	return !certain && s.port != ""
}

// mentions reports whether a text has an address in it that no letter or digit continues. Names of files may have "_"
// or "-" for ":".
func mentions(text, address string) bool {
	for _, form := range []string{address, strings.ReplaceAll(address, ":", "_"), strings.ReplaceAll(address, ":", "-")} {
		for from := 0; form != ""; {
			i := strings.Index(text[from:], form)
			if i < 0 {
				break
			}
			begins := from+i == 0 || !isNumber(text[from+i-1:from+i])
			if from += i + len(form); begins && (from == len(text) || !isWordByte(text[from])) {
				return true
			}
		}
	}
	return false
}

func isWordByte(c byte) bool { return '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z' }

// oneGroup returns an error if metrics are of several clusters, by a label that some servers share and others do not.
func oneGroup(servers []*Server) error {
	for _, label := range []string{"cluster", "namespace", "job", "service"} {
		groups, fewest := map[string]int{}, len(servers)
		for _, s := range servers {
			groups[s.labels[label]]++
		}
		for _, n := range groups {
			fewest = min(fewest, n)
		}
		if names := slices.Sorted(maps.Keys(groups)); len(names) > 1 && fewest > 1 {
			return fmt.Errorf("%s: metrics of several clusters, by the label %s: %s. Ask for one of them, as in {%[2]s=%[4]q}",
				servers[0].file, label, strings.Join(names, ", "), names[len(names)-1])
		}
	}
	return nil
}

// invent makes nodes of the servers if nobody says how the cluster is made up. Their slots are unknown.
func (e *Evidence) invent(servers []*Server) {
	for i, s := range servers {
		n := &Node{ID: fmt.Sprint(i), Host: "unknown", Port: int(number(s.port)), Replica: s.Words["role"] == "slave", Server: s,
			place: place{file: s.file}}
		for _, hint := range s.hints {
			if host, port, err := parseAddress(filepath.Base(hint)); err == nil {
				n.Host, n.Port = host, port
			}
		}
		if s.name != "" {
			n.Host, n.Name, n.Port = s.name, s.name, int(number(elastiCachePort))
		}
		if n.Replica {
			n.Of = s.Words["master_host"] + ":" + s.Words["master_port"]
		}
		e.Nodes = append(e.Nodes, n)
	}
	for _, n := range e.Nodes {
		for _, p := range e.Nodes {
			if n.Replica && p.Address() == n.Of {
				n.Of = p.ID
			}
		}
	}
	facts := len(e.Recordings) + len(e.HotKeys) + len(e.SlotStats) + len(e.Histogram) + len(e.Benchmarks)
	if len(servers) == 0 && (facts > 0 || e.table != nil) {
		e.Nodes = []*Node{{Host: "unknown"}}
	}
	e.order()
	primaries := e.Primaries()
	table := slots.Even(max(1, len(primaries)))
	for i, n := range primaries {
		n.Slots = slots.Ranges(table, slots.Owner(i))
	}
	e.note("no source says how the cluster is made up, so its slots are spread evenly over %s here. Add the output of "+
		"redis-cli cluster nodes", english.Plural(len(primaries), "primary", "primaries"))
}
