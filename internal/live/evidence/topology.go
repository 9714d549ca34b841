package evidence

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hotslot/sim/slots"
)

// A Node is a member of the cluster.
type Node struct {
	ID        string
	Host      string // IP address, or a host name if that is all that is known
	Hostname  string // announced host name; "" if there is none
	Port      int
	Replica   bool
	PrimaryID string // set for replicas
	Slots     []slots.Range
	Failed    bool

	*Server       // the node's INFO samples; nil if there are none
	Load    *Load // nil if unknown

	pos         position // where the node was listed
	cluster     int      // equal for nodes that were listed together
	Suspected   bool     // whether it is flagged "fail?"
	unreachable bool     // whether redis-cli would skip it; see clusterManagerLoadInfoFromNode
}

// Address returns the node's host:port.
func (n *Node) Address() string { return fmt.Sprintf("%s:%d", n.Host, n.Port) }

// check returns an error if any identifier of n is malformed. Every parser of
// topology must call it, because these values end up in shell scripts.
func (n *Node) check() error {
	err := cmp.Or(checkID(n.ID), checkHost(n.Host), checkHost(n.Hostname))
	if n.PrimaryID != "" {
		err = cmp.Or(err, checkID(n.PrimaryID))
	}
	return err
}

// An OpenSlot is a slot whose migration has started but not finished.
type OpenSlot struct {
	Slot     int
	From, To string // node IDs
}

var (
	nodesPattern = regexp.MustCompile(
		`^(\S+) +(\S+) +(\S*(?:master|slave|handshake|noaddr|noflags)\S*) +(\S+) +\d+ +\d+ +\d+ +(\w+)(.*)$`)
	cutNodesLine = regexp.MustCompile(`^([0-9a-f]{8,39}$|[0-9a-f]{40} )`)
	shortID      = regexp.MustCompile(`^[0-9a-f]{4,39}[.…*x]*$`)
)

// isNodesLine reports whether line starts with a node ID and has an address, or has all fields of CLUSTER NODES.
var isNodesLine = lineMatcher(`^[0-9a-f]{40} .*:|` + nodesPattern.String())

// repairNodesLine replaces the node IDs and the address in the fields of a CLUSTER NODES
// line if they have been shortened or redacted. It returns an error that says what was
// wrong, or nil if nothing was.
func repairNodesLine(id, address, primary *string) error {
	_, _, err := parseAddress(*address)
	_, hostname, _ := strings.Cut(*address, ",")
	hostname, _, _ = strings.Cut(hostname, ",")
	if err = cmp.Or(err, checkHost(hostname)); err != nil {
		*address = UnknownHost + ":0"
	}
	err = cmp.Or(err, checkID(*id))
	for _, field := range []*string{id, primary} {
		if shortID.MatchString(*field) {
			*field = (strings.TrimRight(*field, ".…*x") + strings.Repeat("0", 40))[:40]
		}
	}
	return err
}

// isCutNodesLine reports whether line is the start of a line of CLUSTER NODES. A number or a
// whole ID on its own is more likely the reply to another command, such as DBSIZE or CLUSTER MYID.
func isCutNodesLine(line []byte) bool { return cutNodesLine.Match(line) && !isDigits(string(line)) }

func continuesNodes(line []byte) bool {
	return len(line) == 0 || isNodesLine(line) || isCutNodesLine(line) ||
		bytes.HasPrefix(line, []byte("vars currentEpoch"))
}

// node returns the node with the given ID, adding it if it is new. It also records
// that all nodes in the current section belong to one cluster.
func (r *reader) node(id string) *Node {
	i := slices.IndexFunc(r.evidence.Nodes, func(n *Node) bool { return n.ID == id })
	if i < 0 {
		i = len(r.evidence.Nodes)
		r.evidence.Nodes = append(r.evidence.Nodes, &Node{ID: id, cluster: i, pos: r.position})
	}
	first := slices.IndexFunc(r.evidence.Nodes, func(n *Node) bool { return n.ID == r.firstNodeID })
	if first < 0 { // this is the first node, or the first was malformed
		first, r.firstNodeID = i, id
	}
	oldCluster, newCluster := r.evidence.Nodes[i].cluster, r.evidence.Nodes[first].cluster
	if oldCluster != newCluster {
		for _, n := range r.evidence.Nodes {
			if n.cluster == oldCluster {
				n.cluster = newCluster
			}
		}
	}
	return r.evidence.Nodes[i]
}

// checkSingleCluster checks for slots with two owners. It returns an error if the
// owners are from different clusters, and otherwise adds a note.
func (e *Evidence) checkSingleCluster() error {
	var owners [slots.Count]*Node
	for _, n := range e.Nodes {
		for _, r := range n.Slots {
			for slot := int(r.First); slot <= int(r.Last); slot++ {
				switch other := owners[slot]; {
				case other == nil || other == n:
				case other.cluster != n.cluster:
					return fmt.Errorf("%v: %s is in a different cluster from %s in %v. Import one cluster at a time",
						n.pos,
						n.Address(), other.Address(), other.pos)
				case n.unreachable || other.unreachable: // a stale claim from before a failover
				default:
					if n.pos.file == other.pos.file && e.TopologyErr == nil {
						e.TopologyErr = fmt.Errorf("%v: slot %d already belongs to %s. "+
							"Save redis-cli cluster nodes again", n.pos, slot, other.Address())
					}
					e.AddNote("%v: %s claims slots that belong to %s in %v. Collect all dumps at the same time",
						n.pos, n.Address(), other.Address(), other.pos)
				}
				owners[slot] = n
			}
		}
	}
	return nil
}

// parseNodesLine parses a line of CLUSTER NODES output or nodes.conf.
func (r *reader) parseNodesLine(line []byte) error {
	m := nodesPattern.FindStringSubmatch(string(line))
	if m == nil && !isCutNodesLine(line) {
		return nil
	} else if m == nil {
		return fmt.Errorf("%v: this CLUSTER NODES line is truncated or malformed. Save redis-cli cluster nodes again",
			r.position)
	}
	if err := repairNodesLine(&m[1], &m[2], &m[4]); err != nil {
		r.evidence.TopologyErr = cmp.Or(r.evidence.TopologyErr, fmt.Errorf("%v: %w", r.position, err))
	}
	host, port, _ := parseAddress(m[2]) // it has been repaired
	flagList := strings.Split(m[3], ",")
	hasFlag := func(flag string) bool { return slices.Contains(flagList, flag) }
	if hasFlag("noaddr") && strings.TrimSpace(m[6]) == "" || hasFlag("handshake") {
		r.evidence.AddNote("%v: skipped node %.8s… because it has no address or is still joining", r.position, m[1])
		return nil
	}
	n := r.node(m[1])
	myself := hasFlag("myself")
	if n.Host == "" {
		n.Host, n.Port = host, port
		if _, names, ok := strings.Cut(m[2], ","); ok {
			n.Hostname, _, _ = strings.Cut(names, ",")
		}
	}
	if myself {
		r.evidence.setMyself(r.file, n.ID)
		r.evidence.setMyself(r.address, n.ID)
	}
	n.pos, n.Failed, n.Suspected = r.position, hasFlag("fail") || hasFlag("noaddr"), hasFlag("fail?")
	n.unreachable = n.Failed || m[5] != "connected" && !myself
	n.Replica, n.PrimaryID = hasFlag("slave"), strings.Trim(m[4], "-")
	if err := n.check(); err != nil {
		return fmt.Errorf("%v: %w", r.position, err)
	}
	owned, err := r.parseOwnedSlots(n.ID, strings.Fields(m[6]))
	if owned != nil || myself || n.Replica || n.Failed {
		n.Slots = owned
	}
	if err != nil {
		r.recognized = r.recognized || owned != nil
		return fmt.Errorf("%v: %w", r.position, err)
	}
	return nil
}

// setMyself records the node that answered CLUSTER NODES in a file or at a prompt. If
// several did, the hint identifies none of them.
func (e *Evidence) setMyself(hint, id string) {
	if earlier, known := e.myself[hint]; known && earlier != id {
		id = ""
	}
	if hint != "" {
		e.myself[hint] = id
	}
}

// parseOwnedSlots parses the slot ranges and open slots at the end of a CLUSTER NODES
// line. If one is malformed, it returns the ranges before it and an error.
func (r *reader) parseOwnedSlots(node string, fields []string) (owned []slots.Range, err error) {
	for _, text := range fields {
		more := owned
		if open, isOpen := strings.CutPrefix(text, "["); isOpen {
			err = r.parseOpenSlot(node, strings.TrimSuffix(open, "]"))
		} else {
			more, err = appendRange(owned, text)
		}
		if err != nil {
			break
		}
		owned = more
	}
	return owned, err
}

// parseOpenSlot parses a migrating slot such as "1974->-ID", or an importing slot
// such as "1974-<-ID".
func (r *reader) parseOpenSlot(node, text string) (err error) {
	slot, other, out := strings.Cut(text, "->-")
	o := OpenSlot{From: node, To: other}
	if !out {
		slot, other, _ = strings.Cut(text, "-<-")
		o = OpenSlot{From: other, To: node}
	}
	o.Slot, err = parseSlot(slot)
	err = cmp.Or(err, checkID(other))
	// Both ends of a migration report it.
	if err == nil && !slices.ContainsFunc(r.evidence.OpenSlots, func(s OpenSlot) bool { return s.Slot == o.Slot }) {
		r.evidence.OpenSlots = append(r.evidence.OpenSlots, o)
	}
	return err
}

// appendRange parses a slot or range such as "5" or "0-5460", and appends it to all.
func appendRange(all []slots.Range, text string) ([]slots.Range, error) {
	from, until, isRange := strings.Cut(text, "-")
	if !isRange {
		until = from
	}
	first, err := parseSlot(from)
	last, err2 := parseSlot(until)
	if err = cmp.Or(err, err2); err != nil {
		return nil, err
	}
	if last < first {
		return nil, fmt.Errorf("slot range %q is backward", text)
	}
	return append(all, slots.Range{First: slots.Slot(first), Last: slots.Slot(last)}), nil
}

func isID(s string) bool { return len(s) == 40 && strings.Trim(s, "0123456789abcdef") == "" }

// SlotCount returns the number of slots that n owns.
func (n *Node) SlotCount() (sum int) {
	for _, r := range n.Slots {
		sum += r.Len()
	}
	return sum
}

// Owns reports whether n owns slot.
func (n *Node) Owns(slot int) bool {
	return slices.ContainsFunc(n.Slots, func(r slots.Range) bool { return int(r.First) <= slot && slot <= int(r.Last) })
}

// ChangedRole reports whether n was promoted or demoted between its samples, so that its counters mix
// the load of both roles.
func (n *Node) ChangedRole() bool { return n.Server != nil && n.changedRole }
