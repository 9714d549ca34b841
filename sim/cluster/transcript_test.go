package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// TestTranscripts replays sessions recorded from redis-server 7.0.15 (see testdata) and
// expects the same replies. The cluster has primaries A, B and C, replicas rA, rB and rC,
// and a node timeout of 2s. The scripts use these commands:
//
//	listen port=P                        set A's port; the other nodes use the next ports
//	send to=NODE command=NAME keys=K,…   send a command; print "OK", "(nil)" or the error
//	readonly, readwrite to=NODE          READONLY and READWRITE
//	addslots, delslots to=NODE slots=S   CLUSTER ADDSLOTS and DELSLOTS
//	config NAME=yes|no                   CONFIG SET cluster-NAME on all nodes
//	setslot to=NODE slot=S action=A node=N
//	                                     CLUSTER SETSLOT
//	migrate to=NODE target=N keys=K,… [replace=yes] [copy=yes] [timeout=D]
//	                                     MIGRATE
//	count, getkeys to=NODE slot=S        CLUSTER COUNTKEYSINSLOT and GETKEYSINSLOT
//	multi, exec to=NODE                  MULTI and EXEC
//	asking to=NODE                       ASKING
//	epochs to=NODE                       print the current epoch and the config epoch
//	owners slot=S                        print each node's view of the slot's owner
//	pass time=D                          advance the clock
//	kill, restart nodes=N,…              kill -9, or restart without data
//	wait to=NODE state=S least=D most=D  wait for cluster_state:S; print the elapsed
//	                                     time if it is out of range
//	info to=NODE                         CLUSTER INFO without epochs and message counts
//	nodes to=NODE                        CLUSTER NODES with names in place of IDs, and
//	                                     without addresses and timestamps
func TestTranscripts(t *testing.T) {
	golden.Run(t, func(t *testing.T) func(*golden.Case) string { return newShell(t).execute })
}

// A shell executes transcript commands. It has one connection to each node.
type shell struct {
	*Cluster
	port     int // port of node A
	readonly map[string]bool
	asking   string // node that received ASKING as the previous command, if any
	multi    transaction
	order    migration.AdminCommand
	keys     []wire.KeyRef // keys of the current command
	reply    wire.Message
}

var shellNodes = []string{"A", "B", "C", "rA", "rB", "rC"}

// shellKeys lists every key that the transcripts may use. None exists initially.
var shellKeys = []string{
	"{t0}1", "{t0}k", "{t0}q", "{t1003}1", "{t1}0", "{t1}1", "{t1}2", "{t1}3", "{t1}4", "{t1}k", "{t2}1",
	"{t2}2", "{t2}3", "{t2}4", "{t2}5", "{t2}6", "{t2}c", "{t2}ctr", "{t2}k", "{t2}k2", "{t2}new", "{t2}new2",
	"{t2}nokey", "{t2}nope", "{t2}nope2", "{t2}zz", "{u0}c", "{u0}x", "{u2}x", "{u3}x",
}

func newShell(t *testing.T) *shell {
	c := idleConfig(1, 2*time.Second, time.Hour)
	c.Client.Processes, c.Client.InitialSlotMap = 1, client.SlotMapCurrent
	c.Events = []fault.Event{{Name: "never", When: fault.When{At: sim.Never - 1}, Do: fault.DoMoveSlots}}
	c.Keys = keyspace.Dataset{Count: len(shellKeys), SlotBytes: make([]int64, slots.Count)}
	for i, key := range shellKeys {
		c.Keys.Slots, c.Keys.Values = append(c.Keys.Slots, slots.Of(key)), append(c.Keys.Values, 3)
		c.Keys.Missing = append(c.Keys.Missing, wire.Key(i))
	}
	s := &shell{Cluster: New(c), port: 7300, readonly: map[string]bool{}}
	s.Net.SetClient(sim.ActorID(len(s.Nodes)), s)
	env := s.Nodes[0].Shared()
	env.Lists, env.Orders = s, s
	s.Sched.Run(sim.Time(10 * time.Second))
	return s
}

// Keys returns the keys of the current command.
func (s *shell) Keys(*wire.Message) []wire.KeyRef { return s.keys }

// Command returns the current administrative command.
func (s *shell) Command(*wire.Message) *migration.AdminCommand { return &s.order }

// NewConn allocates a connection ID.
func (s *shell) NewConn() uint32 { return s.Client.NewConn() }

// TryComplete records the reply.
func (s *shell) TryComplete(_ sim.Time, m *wire.Message) bool {
	s.reply = *m
	return true
}

func (s *shell) execute(c *golden.Case) string {
	switch c.Cmd {
	case "listen":
		s.port = c.Int("port", s.port)
		return "OK"
	case "config":
		return s.config(c)
	case "pass":
		s.Sched.Run(s.Sched.Now().Add(c.Duration("time", 0)))
		return "OK"
	case "kill", "restart":
		for _, name := range strings.Split(c.String("nodes"), ",") {
			n := s.Nodes[s.nodeIndex(c, name)]
			if c.Cmd == "kill" {
				n.Kill(s.Sched.Now())
			} else {
				n.Restart(s.Sched.Now(), false)
			}
		}
		return "OK"
	}
	if c.Cmd == "owners" {
		return s.owners(slots.Slot(c.Int("slot", 0)))
	}
	to := c.String("to")
	number := s.nodeIndex(c, to)
	state := s.Nodes[number].GossipState()
	switch c.Cmd {
	case "setslot", "migrate", "count", "getkeys":
		s.asking = ""
		return s.sendAdmin(c, sim.ActorID(number))
	case "asking":
		if s.multi.to == to {
			return "QUEUED"
		}
		s.asking = to
		return "OK"
	case "multi", "exec":
		return s.transact(c, to)
	case "epochs":
		return fmt.Sprintf("%d/%d", state.CurrentEpoch(), state.ConfigEpoch())
	case "readonly", "readwrite":
		s.readonly[to] = c.Cmd == "readonly"
		return "OK"
	case "addslots", "delslots":
		return s.reassign(c, number)
	case "wait":
		return s.wait(c, state)
	case "info":
		return normalizeInfo(state.ClusterInfo())
	case "nodes":
		return s.normalizeNodes(state.ClusterNodes())
	case "send":
		command, ok := wire.ParseCommand(c.String("command"))
		if !ok {
			c.Errorf("unknown command %q", c.String("command"))
		}
		var keys []string
		if list := c.String("keys"); list != "" {
			keys = strings.Split(list, ",")
		}
		if s.multi.to == to {
			return s.queue(to, command, keys)
		}
		return s.send(sim.ActorID(number), command, keys, s.readonly[to])
	}
	c.Errorf("unknown command")
	return ""
}

// nodeIndex returns the index of the named node.
func (s *shell) nodeIndex(c *golden.Case, name string) int {
	i := slices.Index(shellNodes, name)
	if i < 0 {
		c.Errorf("unknown node %q", name)
	}
	return max(i, 0)
}

// config applies the settings in c to all nodes.
func (s *shell) config(c *golden.Case) string {
	for name, setting := range map[string]*bool{
		"require-full-coverage":       &s.Nodes[0].Shared().Gossip.RequireFullCoverage,
		"allow-reads-when-down":       &s.Nodes[0].Shared().Gossip.AllowReadsWhenDown,
		"allow-pubsubshard-when-down": &s.Nodes[0].Shared().Gossip.AllowPubsubshardWhenDown,
	} {
		if word := c.String(name); word != "" {
			*setting = word == "yes"
		}
	}
	return "OK"
}

// reassign handles addslots and delslots. Those commands produce no reply in the model,
// so it checks for errors itself.
func (s *shell) reassign(c *golden.Case, number int) string {
	slot := slots.Slot(c.Int("slots", 0))
	list := []slots.Range{{First: slot, Last: slot}}
	n := s.Nodes[number]
	free := n.GossipState().Table()[slot] == slots.None
	switch {
	case c.Cmd == "addslots" && !free:
		return fmt.Sprintf("-ERR Slot %d is already busy", slot)
	case c.Cmd == "delslots" && free:
		return fmt.Sprintf("-ERR Slot %d is already unassigned", slot)
	case c.Cmd == "addslots":
		n.Admin().AddSlots(s.Sched.Now(), list)
	default:
		n.Admin().DelSlots(s.Sched.Now(), list)
	}
	s.Sched.Run(s.Sched.Now().Add(5 * time.Millisecond))
	return "OK"
}

// wait advances the clock until the node reports the requested cluster state.
func (s *shell) wait(c *golden.Case, state *gossip.State) string {
	up, start := c.String("state") == "ok", s.Sched.Now()
	least, most := c.Duration("least", 0), c.Duration("most", 10*time.Second)
	for state.OK() != up && s.Sched.Now() < start.Add(time.Minute) {
		s.Sched.Run(s.Sched.Now().Add(time.Millisecond))
	}
	took := s.Sched.Now().Sub(start)
	switch {
	case state.OK() != up:
		return "never"
	case took < least || took > most:
		return fmt.Sprintf("%s after %v", c.String("state"), took)
	}
	return c.String("state")
}

// normalizeInfo removes the CLUSTER INFO fields that depend on how the cluster was
// created or how long it has run.
func normalizeInfo(text string) string {
	var lines []string
	for _, line := range strings.Split(strings.TrimSpace(text), "\r\n") {
		if !strings.Contains(line, "_epoch:") && !strings.Contains(line, "_stats_") {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// normalizeNodes replaces the node IDs in CLUSTER NODES output with names, and removes
// addresses and timestamps.
func (s *shell) normalizeNodes(text string) string {
	var lines []string
	for _, line := range strings.Split(strings.TrimSpace(text), "\n") {
		f := strings.Fields(line)
		f[0] = s.name(f[0])
		if last := f[len(f)-1]; strings.HasPrefix(last, "[") {
			id := strings.TrimSuffix(last[strings.LastIndex(last, "-")+1:], "]")
			f[len(f)-1] = strings.ReplaceAll(last, id, s.name(id))
		}
		if f[3] != "-" {
			f[3] = s.name(f[3])
		}
		lines = append(lines, strings.Join(slices.Delete(slices.Delete(f, 4, 6), 1, 2), " "))
	}
	return strings.Join(lines, "\n")
}

// name returns the name of the node with the given ID, or id itself if there is none.
func (s *shell) name(id string) string {
	for i, name := range s.Nodes[0].Shared().Gossip.Names {
		if fmt.Sprintf("%x", name.ID) == id {
			return shellNodes[i]
		}
	}
	return id
}

// send sends a command and returns the reply as Redis would format it.
func (s *shell) send(to sim.ActorID, command wire.Command, keys []string, readonly bool) string {
	ref, m := s.Sched.New()
	*m = wire.Message{Command: command, Next: ref, Keys: uint16(len(keys))}
	s.keys = s.keys[:0]
	for i, key := range keys {
		number := slices.Index(shellKeys, key)
		if number < 0 {
			return "unknown key " + key
		}
		k := wire.KeyRef{Slot: slots.Of(key), Key: wire.Key(number)}
		s.keys = append(s.keys, k)
		if i == 0 {
			m.Slot, m.Key = k.Slot, k.Key
		} else if k.Slot != m.Slot {
			m.Flags |= wire.FlagCrossSlot
		}
	}
	if readonly {
		m.Flags |= wire.FlagReadonly
	}
	if s.asking != "" && s.asking == shellNodes[to] {
		m.Flags |= wire.FlagAsking
	}
	s.asking = ""
	s.reply = wire.Message{}
	s.Net.ToNode(s.Sched.Now(), to, ref, m)
	s.Sched.Run(s.Sched.Now().Add(5 * time.Millisecond))
	r := &s.reply
	switch {
	case r.Kind != wire.MsgReply:
		return "no reply"
	case r.Status == wire.OK && !command.Writes() && command.HasKeys() && !command.Publishes():
		return s.readReply(to)
	case r.Status == wire.OK:
		return "OK"
	}
	address := fmt.Sprintf("127.0.0.1:%d", s.port+int(r.To))
	return "-" + r.Status.Text(r.Slot, address)
}

// readReply returns "OK" if the node has every key of the current command. Otherwise it
// returns "OK" or "(nil)" for each key.
func (s *shell) readReply(to sim.ActorID) string {
	var words []string
	for _, k := range s.keys {
		word := "OK"
		if !s.Nodes[to].DB().Has(k.Slot, k.Key) {
			word = "(nil)"
		}
		words = append(words, word)
	}
	if !slices.Contains(words, "(nil)") {
		return "OK"
	}
	return strings.Join(words, " ")
}

// sendAdmin sends an administrative command and returns the reply as Redis would format
// it.
func (s *shell) sendAdmin(c *golden.Case, to sim.ActorID) string {
	o := &s.order
	*o = migration.AdminCommand{Slot: slots.Slot(c.Int("slot", 0)), Count: 100, Copy: c.String("copy") == "yes",
		Replace: c.String("replace") == "yes", Timeout: c.Duration("timeout", time.Second)}
	node := c.String("node")
	switch c.Cmd {
	case "count":
		o.Command = wire.COUNTKEYSINSLOT
	case "getkeys":
		o.Command = wire.GETKEYSINSLOT
	case "migrate":
		o.Command, node = wire.MIGRATE, c.String("target")
		for _, key := range strings.Split(c.String("keys"), ",") {
			o.Slot = slots.Of(key)
			o.Keys = append(o.Keys, wire.Key(slices.Index(shellKeys, key)))
		}
	case "setslot":
		o.Command = wire.SETSLOT
		o.Action = map[string]wire.SlotAction{"MIGRATING": wire.Migrating, "IMPORTING": wire.Importing,
			"STABLE": wire.Stable, "NODE": wire.AssignToNode}[c.String("action")]
	}
	o.Node = slots.None
	if i := slices.Index(shellNodes, node); i >= 0 {
		o.Node = slots.Owner(i)
	}
	ref, m := s.Sched.New()
	*m = wire.Message{Command: o.Command, Next: ref, Slot: o.Slot, Keys: uint16(len(o.Keys)), Handle: 1}
	s.reply = wire.Message{}
	s.Net.ToNode(s.Sched.Now(), to, ref, m)
	s.Sched.Run(s.Sched.Now().Add(o.Timeout + 5*time.Millisecond))
	if s.reply.Kind != wire.MsgReply {
		return "no reply"
	}
	return s.formatAdminReply(&o.Reply, node)
}

// formatAdminReply formats the reply to an administrative command as Redis would.
func (s *shell) formatAdminReply(a *migration.AdminReply, node string) string {
	address := ""
	if o := s.order.Node; o != slots.None {
		address = fmt.Sprintf("127.0.0.1:%d", s.port+int(s.Nodes[o].SlotMap()[s.order.Slot]))
	}
	switch {
	case a.Refusal != wire.Accepted:
		return "-" + a.Refusal.Text(s.order.Slot, node)
	case a.Status == wire.NoKey:
		return "NOKEY"
	case a.Remote:
		return "-ERR Target instance replied with error: " + a.Status.Text(s.order.Slot, address)
	case a.Status != wire.OK:
		return "-" + a.Status.Text(s.order.Slot, address)
	case s.order.Command == wire.COUNTKEYSINSLOT:
		return fmt.Sprint(a.Count)
	case s.order.Command == wire.GETKEYSINSLOT:
		var names []string
		for _, key := range a.Keys {
			names = append(names, shellKeys[key])
		}
		return strings.Join(names, " ")
	}
	return "OK"
}

// owners returns each node's view of the owner of slot.
func (s *shell) owners(slot slots.Slot) string {
	var words []string
	for i, n := range s.Nodes {
		words = append(words, shellNodes[i]+":"+shellNodes[n.SlotMap()[slot]])
	}
	return strings.Join(words, " ")
}
