package importer

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/quote"
	"hotslot/sim/slots"
)

// A Cluster is the primaries of a cluster and their slots.
type Cluster struct {
	Primaries []Primary
	Owners    *slots.Table // index in Primaries of the owner of each slot; slots.None: it has none
}

// A Primary is a node that may own slots. Only the name is known of primaries that are no real ones.
type Primary struct {
	Name string // such as "primary 0" or "127.0.0.1:7000"
	Host string
	Port int
	ID   string // 40 hexadecimal digits
}

// New returns a cluster of primaries without slots, which are called "primary 0" and so on.
func New(primaries int) *Cluster {
	c := &Cluster{Owners: new(slots.Table)}
	for slot := range c.Owners {
		c.Owners[slot] = slots.None
	}
	c.Grow(primaries)
	return c
}

// Grow adds primaries without slots.
func (c *Cluster) Grow(primaries int) {
	for range primaries {
		c.Primaries = append(c.Primaries, Primary{Name: fmt.Sprintf("primary %d", len(c.Primaries))})
	}
}

// Real reports whether the primaries have addresses and ids.
func (c *Cluster) Real() bool { return c.Primaries[0].ID != "" }

// Cluster returns the primaries in the order of redis-cli: first the node that answered. It refuses what redis-cli
// refuses to rebalance: open slots, and slots of unreachable nodes (clusterManagerCheckCluster).
func (e *Evidence) Cluster() (*Cluster, error) {
	nodes := slices.Clone(e.Nodes)
	slices.SortStableFunc(nodes, func(a, b *Node) int {
		return cmp.Or(cmp.Compare(b.answered, a.answered), cmp.Compare(a.order, b.order))
	})
	c := New(0)
	for _, n := range nodes {
		switch {
		case !isID(n.ID):
			return nil, errors.New("no source says which slots the primaries have. Add the output of redis-cli cluster nodes")
		case n.unreachable && len(n.Slots) > 0:
			return nil, fmt.Errorf("%v: %s owns slots and is unreachable, so redis-cli moves nothing", n.place, n.Address())
		case n.unreachable || n.Replica:
			continue
		}
		c.Primaries = append(c.Primaries, Primary{Name: n.Address(), Host: n.Host, Port: n.Port, ID: n.ID})
		if err := c.assign(n.Slots, len(c.Primaries)-1); err != nil {
			return nil, fmt.Errorf("%v: %w", n.place, err)
		}
	}
	if len(c.Primaries) == 0 {
		return nil, fmt.Errorf("%s: no primary found. Save the output of: redis-cli cluster nodes", nodes[0].place.file)
	}
	if len(e.Open) > 0 {
		return nil, fmt.Errorf("%v: slot %d has an unfinished migration, so redis-cli would refuse to move slots. Run: %s",
			nodes[0].place, e.Open[0].Slot, quote.Command("redis-cli", "--cluster", "fix", nodes[0].Address()))
	}
	return c, nil
}

// ParseSlots reads the slots of each primary, such as "0-5460,7000" or "none".
func ParseSlots(lists []string) (*Cluster, error) {
	c := New(len(lists))
	for i, list := range lists {
		for _, text := range strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' }) {
			if text == "none" {
				continue
			}
			owned, err := appendRange(nil, text)
			if err = cmp.Or(err, c.assign(owned, i)); err != nil {
				return nil, err
			}
		}
	}
	return c, nil
}

// assign gives slots to a primary.
func (c *Cluster) assign(owned []slots.Range, to int) error {
	for _, r := range owned {
		for slot := int(r.First); slot <= int(r.Last); slot++ {
			if owner := c.Owners[slot]; owner != slots.None {
				return fmt.Errorf("slot %d already belongs to %s", slot, c.Primaries[owner].Name)
			}
			c.Owners[slot] = slots.Owner(to)
		}
	}
	return nil
}

// Find returns the primary that a user means: by name or number or, in a real cluster, by address or by the first
// digits of its id.
func (c *Cluster) Find(text string) (slots.Owner, error) {
	var found []int
	var names []string
	for i, p := range c.Primaries {
		switch names = append(names, p.Name); {
		case text == p.Name:
			return slots.Owner(i), nil
		case text != "" && strings.HasPrefix(p.ID, text), !c.Real() && text == strconv.Itoa(i):
			found = append(found, i)
		}
	}
	switch len(found) {
	case 1:
		return slots.Owner(found[0]), nil
	case 0:
		return 0, fmt.Errorf("unknown primary %q. Available: %s", text, some(names))
	}
	return 0, fmt.Errorf("%q may be %s or %s. Give more digits of the id", text, c.Primaries[found[0]].Name,
		c.Primaries[found[1]].Name)
}

// parseAddress reads an address such as "127.0.0.1:7000@17000,host.name". A node that does not know its own address
// leaves the host out.
func parseAddress(text string) (host string, port int, err error) {
	address, _, _ := strings.Cut(text, "@")
	address, _, _ = strings.Cut(address, ",")
	colon := strings.LastIndexByte(address, ':')
	if port, err = strconv.Atoi(address[colon+1:]); colon < 0 || err != nil || port < 0 || port > 65535 {
		return "", 0, fmt.Errorf("%q is not HOST:PORT", address)
	}
	if host = address[:colon]; host == "" {
		host = "127.0.0.1"
	}
	return host, port, checkHost(host)
}

// hostPattern matches host names and IPv4 and IPv6 addresses. It matches nothing
// that starts with a dash, which redis-cli would take for an option.
var hostPattern = regexp.MustCompile(`^(\[[\w:.%]+\]|[\w:][\w:.%-]*)$`)

func isValidHost(host string) bool { return len(host) <= 255 && hostPattern.MatchString(host) }

// checkHost returns an error if host is neither a valid host nor one of the
// placeholders "" and "?" that servers report for an unknown endpoint.
func checkHost(host string) error {
	if host != "" && host != "?" && !isValidHost(host) {
		return fmt.Errorf("%q is not a valid host name or IP address", shorten(host))
	}
	return nil
}

// checkID returns an error if id is not a cluster node ID.
func checkID(id string) error {
	if !isID(id) {
		return fmt.Errorf("%q is not a node ID (40 hexadecimal digits)", shorten(id))
	}
	return nil
}

func parseSlot(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 || n >= slots.Count {
		return 0, fmt.Errorf("%q is not a slot (0 to %d)", text, slots.Count-1)
	}
	return n, nil
}

// shorten returns the beginning of a line.
func shorten(line string) string {
	const most = 30
	if letters := []rune(line); len(letters) > most {
		return string(letters[:most]) + "…"
	}
	return line
}
