package importer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hotslot/sim/slots"
)

// A Node is a member of the cluster.
type Node struct {
	ID      string
	Host    string // address, or name where that is all that is known
	Name    string // host name; "" if there is none
	Port    int
	Replica bool
	Of      string // id of its primary
	Slots   []slots.Range
	Failed  bool

	*Server       // what it said of itself; nil: nothing
	Load    *Load // what it did; nil: nobody knows

	place       place // where its slots stand
	order       int   // in which nodes were found
	cluster     int   // is the same for nodes that know each other
	answered    int   // 1 if it told of the others
	unreachable bool  // redis-cli ignores it (clusterManagerLoadInfoFromNode)
}

// Address returns the address as users write it.
func (n *Node) Address() string { return fmt.Sprintf("%s:%d", n.Host, n.Port) }

// check returns an error if any identifier of n is malformed. Every parser of
// topology must call it, because these values end up in shell scripts.
func (n *Node) check() error {
	err := cmp.Or(checkID(n.ID), checkHost(n.Host), checkHost(n.Name))
	if n.Of != "" {
		err = cmp.Or(err, checkID(n.Of))
	}
	if n.Port < 0 || n.Port > 65535 {
		err = cmp.Or(err, fmt.Errorf("%d is not a valid port", n.Port))
	}
	return err
}

// An Open slot is one whose migration has begun and not ended.
type Open struct {
	Slot     int
	From, To string // ids
}

var nodesPattern = regexp.MustCompile(`^([0-9a-f]{40}) (\S*:\d+\S*) (\S*(?:master|slave|handshake|noaddr|noflags)\S*) (\S+) \d+ \d+ \d+ (\w+)(.*)$`)

func isNodesLine(line []byte) bool {
	return len(line) > 41 && line[40] == ' ' && isID(string(line[:40])) && bytes.ContainsRune(line, ':')
}

func goesNodes(line []byte) bool {
	return len(line) == 0 || isNodesLine(line) || bytes.HasPrefix(line, []byte("vars currentEpoch"))
}

// node returns the node with an id, which it adds if it is new. Nodes in one output are of one cluster.
func (r *reader) node(id string) *Node {
	i := slices.IndexFunc(r.Nodes, func(n *Node) bool { return n.ID == id })
	if i < 0 {
		i = len(r.Nodes)
		r.Nodes = append(r.Nodes, &Node{ID: id, order: i, cluster: i, place: r.place})
	}
	if r.member == "" {
		r.member = id
	}
	first := slices.IndexFunc(r.Nodes, func(n *Node) bool { return n.ID == r.member })
	if was, is := r.Nodes[i].cluster, r.Nodes[first].cluster; was != is {
		for _, n := range r.Nodes {
			if n.cluster == was {
				n.cluster = is
			}
		}
	}
	return r.Nodes[i]
}

// oneCluster returns an error if there are nodes of several clusters, which nobody wants to simulate as one: nodes
// that do not know each other have the same slot.
func (e *Evidence) oneCluster() error {
	var owners [slots.Count]*Node
	for _, n := range e.Nodes {
		for _, r := range n.Slots {
			for slot := int(r.First); slot <= int(r.Last); slot++ {
				switch other := owners[slot]; {
				case other == nil || other == n:
				case other.cluster != n.cluster:
					return fmt.Errorf("%v: %s is of another cluster than %s in %v. Import one cluster at a time", n.place,
						n.Address(), other.Address(), other.place)
				case n.unreachable || other.unreachable: // which has not learned of its failover
				case n.place.file == other.place.file:
					return fmt.Errorf("%v: slot %d already belongs to %s. Save redis-cli cluster nodes again", n.place, slot, other.Address())
				default:
					e.note("%v: %s has slots that %s has in %v. Save all files at the same time", n.place, n.Address(), other.Address(), other.place)
				}
				owners[slot] = n
			}
		}
	}
	return nil
}

// nodesLine reads a line of CLUSTER NODES, or of nodes.conf.
func (r *reader) nodesLine(line []byte) error {
	m := nodesPattern.FindStringSubmatch(string(line))
	if m == nil && isNodesLine(line) {
		return fmt.Errorf("%v: this line of CLUSTER NODES is cut off or spoiled. Save redis-cli cluster nodes again", r.place)
	} else if m == nil {
		return nil
	}
	host, port, err := parseAddress(m[2])
	if err != nil {
		return fmt.Errorf("%v: %w", r.place, err)
	}
	flags := strings.Split(m[3], ",")
	is := func(flag string) bool { return slices.Contains(flags, flag) }
	if is("noaddr") || is("handshake") {
		r.note("%v: %s… has no address yet or any more, and is left out", r.place, m[1][:8])
		return nil
	}
	n := r.node(m[1])
	myself := is("myself")
	if n.Host == "" {
		n.Host, n.Port = host, port
		if _, names, ok := strings.Cut(m[2], ","); ok {
			n.Name, _, _ = strings.Cut(names, ",")
		}
	}
	if myself {
		r.myself[r.file] = n.ID
		if r.address != "" {
			r.myself[r.address] = n.ID
		}
	}
	n.place, n.Failed = r.place, is("fail")
	n.unreachable = is("fail") || m[5] != "connected" && !myself
	if myself {
		n.answered = 1
	}
	n.Replica, n.Of = is("slave"), strings.Trim(m[4], "-")
	if err := n.check(); err != nil {
		return fmt.Errorf("%v: %w", r.place, err)
	}
	var owned []slots.Range
	for _, text := range strings.Fields(m[6]) {
		if open, is := strings.CutPrefix(text, "["); is {
			err = r.openSlot(n.ID, strings.TrimSuffix(open, "]"))
		} else {
			owned, err = appendRange(owned, text)
		}
		if err != nil {
			return fmt.Errorf("%v: %w", r.place, err)
		}
	}
	if owned != nil || myself || n.Replica {
		n.Slots = owned
	}
	return nil
}

// openSlot reads a slot that migrates, such as "1974->-ID", or that is imported, such as "1974-<-ID".
func (r *reader) openSlot(node, text string) (err error) {
	slot, other, out := strings.Cut(text, "->-")
	o := Open{From: node, To: other}
	if !out {
		slot, other, _ = strings.Cut(text, "-<-")
		o = Open{From: other, To: node}
	}
	o.Slot, err = parseSlot(slot)
	if err = cmp.Or(err, checkID(other)); err == nil {
		r.open(o)
	}
	return err
}

// open notes an open slot, of which both nodes tell.
func (e *Evidence) open(o Open) {
	if !slices.ContainsFunc(e.Open, func(known Open) bool { return known.Slot == o.Slot }) {
		e.Open = append(e.Open, o)
	}
}

// appendRange reads slots such as "5" or "0-5460".
func appendRange(all []slots.Range, text string) ([]slots.Range, error) {
	from, until, several := strings.Cut(text, "-")
	if !several {
		until = from
	}
	first, err := parseSlot(from)
	last, err2 := parseSlot(until)
	if err = cmp.Or(err, err2); err != nil {
		return nil, err
	}
	if last < first {
		return nil, fmt.Errorf("%q ends before it begins", text)
	}
	return append(all, slots.Range{First: slots.Slot(first), Last: slots.Slot(last)}), nil
}

// shards reads CLUSTER SHARDS: for each shard its slots, then its nodes as names and values.
func (r *reader) shards(words []string) error {
	for len(words) > 0 {
		if words[0] != "slots" {
			return fmt.Errorf("%q stands where slots should", shorten(words[0]))
		}
		var owned []slots.Range
		for words = words[1:]; len(words) > 1 && isNumber(words[0]); words = words[2:] {
			var err error
			if owned, err = appendRange(owned, words[0]+"-"+words[1]); err != nil {
				return err
			}
		}
		if len(words) > 0 && words[0] == "" { // a shard without slots
			words = words[1:]
		}
		if len(words) == 0 || words[0] != "nodes" {
			return errors.New("it ends before the nodes of a shard")
		}
		primary, replicas := "", []*Node(nil)
		for words = words[1:]; len(words) > 1 && words[0] == "id"; {
			id, fields := words[1], map[string]string{}
			for words = words[2:]; len(words) > 1 && words[0] != "id" && words[0] != "slots"; words = words[2:] {
				fields[words[0]] = words[1]
			}
			if len(fields) == 0 {
				continue // Valkey gives the shard an id, too
			}
			n := r.node(id)
			if n.Host == "" {
				n.Host, n.Name = fields["ip"], fields["hostname"]
				n.Port = int(cmp.Or(number(fields["port"]), number(fields["tls-port"])))
			}
			if err := n.check(); err != nil {
				return err
			}
			n.Replica = fields["role"] == "replica" || fields["role"] == "slave"
			n.Failed = fields["health"] == "failed" || fields["health"] == "fail"
			if n.Replica {
				replicas = append(replicas, n)
			} else if !n.Failed || primary == "" {
				primary = n.ID
				n.Slots = owned
			}
		}
		for _, n := range replicas {
			n.Of = primary
		}
		if len(words) == 1 {
			break
		}
	}
	return nil
}

// isSlots reports whether a reply begins as CLUSTER SLOTS does: two slots, an address, a port and an id.
func isSlots(w []string) bool {
	return len(w) > 4 && isNumber(w[0]) && isNumber(w[1]) && !isNumber(w[2]) && isNumber(w[3]) && isID(w[4])
}

func isID(s string) bool { return len(s) == 40 && strings.Trim(s, "0123456789abcdef") == "" }

// slotsReply reads CLUSTER SLOTS: for each range its slots, then its primary and its replicas.
func (r *reader) slotsReply(words []string) error {
	words = slices.DeleteFunc(words, func(w string) bool { return w == "" }) // nodes without host names
	for isSlots(words) {
		owned, err := appendRange(nil, words[0]+"-"+words[1])
		if err != nil {
			return err
		}
		primary := ""
		for words = words[2:]; len(words) > 2 && isNumber(words[1]) && isID(words[2]); {
			n := r.node(words[2])
			if n.Host == "" {
				n.Host, n.Port = words[0], int(number(words[1]))
			}
			if primary == "" {
				primary = n.ID
				if !slices.Contains(n.Slots, owned[0]) {
					n.Slots = append(n.Slots, owned[0])
				}
			} else {
				n.Replica, n.Of = true, primary
			}
			for words = words[3:]; len(words) > 1 && (words[0] == "hostname" || words[0] == "ip"); words = words[2:] {
				if words[0] == "hostname" {
					n.Name = words[1]
				} else if n.Host != words[1] {
					n.Name, n.Host = n.Host, words[1]
				}
			}
			if err := n.check(); err != nil {
				return err
			}
		}
	}
	if len(words) > 0 {
		return fmt.Errorf("%q stands where slots should", shorten(words[0]))
	}
	return nil
}

var (
	checkNode  = regexp.MustCompile(`^([MS]): ([0-9a-f]{40}) (\S+:\d+)`)
	checkSlots = regexp.MustCompile(`\[?(\d+(?:-\d+)?)\]?,?`)
	checkOpen  = regexp.MustCompile(`Node (\S+) has slots in (migrating|importing) state ([\d,]+)`)
)

// checkLine reads a line of redis-cli --cluster check.
func (r *reader) checkLine(line []byte) error {
	text := string(line)
	if m := checkNode.FindStringSubmatch(text); m != nil {
		host, port, err := parseAddress(m[3])
		if err != nil {
			return fmt.Errorf("%v: %w", r.place, err)
		}
		n := r.node(m[2])
		r.state = n
		if n.Host == "" {
			n.Host, n.Port = host, port
		}
		n.Replica = m[1] == "S"
		return nil
	}
	if m := checkOpen.FindStringSubmatch(text); m != nil {
		i := slices.IndexFunc(r.Nodes, func(n *Node) bool { return n.Address() == m[1] })
		for slot := range strings.SplitSeq(m[3], ",") {
			if at, err := parseSlot(slot); err == nil && i >= 0 {
				r.halfOpen = append(r.halfOpen, Open{Slot: at, From: r.Nodes[i].ID, To: m[2]})
			}
		}
		return nil
	}
	n, _ := r.state.(*Node)
	if n == nil {
		return nil
	}
	if list, is := strings.CutPrefix(text, "slots:"); is && n.Slots == nil {
		list, _, _ = strings.Cut(list, " (")
		for _, m := range checkSlots.FindAllStringSubmatch(list, -1) {
			var err error
			if n.Slots, err = appendRange(n.Slots, m[1]); err != nil {
				return fmt.Errorf("%v: %w", r.place, err)
			}
		}
	}
	if of, is := strings.CutPrefix(text, "replicates "); is {
		n.Of = of
	}
	if err := n.check(); err != nil {
		return fmt.Errorf("%v: %w", r.place, err)
	}
	return nil
}

// owned returns how many slots a node has.
func (n *Node) owned() (sum int) {
	for _, r := range n.Slots {
		sum += r.Len()
	}
	return sum
}

// owns reports whether a node has a slot.
func (n *Node) owns(slot int) bool {
	return slices.ContainsFunc(n.Slots, func(r slots.Range) bool { return int(r.First) <= slot && slot <= int(r.Last) })
}
