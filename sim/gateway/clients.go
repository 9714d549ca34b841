package gateway

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/node"
	"hotslot/sim/resp"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// A client is one line of CLIENT LIST: a connection from the application or from outside.
type client struct {
	id, node      int
	address       netip.AddrPort
	name, command string
	first, last   sim.Time // when the node executed its first and its latest command
	commands      int
}

// A clientKey identifies a connection by its number or, if it has none, by its two ends.
type clientKey struct {
	number  uint32
	node    int
	address netip.AddrPort
}

// recordCommand counts command m, which a node is executing, and returns its connection.
func (g *Gateway) recordCommand(at sim.Time, nodeID int, m *wire.Message) *client {
	key, address := clientKey{number: m.Conn}, node.ClientAddress(m)
	if m.Conn == 0 {
		key.node, key.address = nodeID, address
	}
	c := g.clients[key]
	if c == nil || c.node != nodeID || c.address != address { // The number of a closed connection is reused.
		g.lastClient++
		c = &client{id: g.lastClient, node: nodeID, address: address, first: at}
		g.clients[key] = c
	}
	c.last = at
	c.commands++
	return c
}

// clientList implements CLIENT LIST [TYPE NORMAL], with the fields that are simulated. It leaves out
// replication links.
func clientList(r *request) {
	if filter := lowercase(r.args[2:]); len(filter) > 0 && !slices.Equal(filter, []string{"type", "normal"}) {
		r.fail("ERR the simulator supports only the filter TYPE NORMAL")
		return
	}
	r.execute = func(at sim.Time) any {
		var lines strings.Builder
		for _, c := range slices.SortedFunc(maps.Values(r.g.clients), func(a, b *client) int { return a.id - b.id }) {
			if c.node == r.conn.node {
				fmt.Fprintf(&lines,
					"id=%d addr=%v laddr=%s name=%s age=%d idle=%d db=0 cmd=%s user=default tot-cmds=%d\n",
					c.id, c.address, r.g.Address(c.node), c.name, at.Sub(c.first)/time.Second,
					at.Sub(c.last)/time.Second,
					node.StatName(c.command), c.commands)
			}
		}
		return lines.String()
	}
}

func clientName(r *request) {
	r.reply = nil
	if r.conn.name != "" {
		r.reply = r.conn.name
	}
}

// hello implements HELLO [2|3 [AUTH user password] [SETNAME name]]. Like a default server, it accepts any password.
func hello(r *request) {
	protocol, ok := r.conn.protocol, true
	if len(r.args) > 1 {
		protocol, ok = r.integer(r.args[1], 2, 3)
	}
	if !ok {
		r.fail("NOPROTO unsupported protocol version")
		return
	}
	if i := slices.Index(lowercase(r.args), "setname"); i > 0 && i+1 < len(r.args) {
		r.conn.name = r.args[i+1]
	}
	r.finish = func() any {
		r.conn.protocol = protocol // Earlier replies still use the old protocol.
		product, number := versions.Release(r.g.cl.Config.Version)
		role := "replica"
		if r.node.GossipState().IsPrimary() {
			role = "master"
		}
		return resp.Map{"server", product, "version", number, "proto", int64(protocol), "id", int64(r.clientID),
			"mode", "cluster", "role", role, "modules", []any{}}
	}
}
