package client_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// faults injects errors, redirects and a failover into a test case.
type faults struct {
	overrides []replyOverride
	acked     int // replicas that acknowledge a write
	shape     client.Topology
	now       func() sim.Time
	before    *slots.Table
	after     *slots.Table
	at        sim.Time // time of the failover
	old, new  slots.Owner
	blind     map[int]bool // nodes that have not heard of the failover
	unsynced  map[int]bool
}

// A replyOverride replaces the status of a node's replies that arrive in [from, to).
type replyOverride struct {
	node       sim.ActorID
	from, to   sim.Time
	verdict    wire.Status
	owner      slots.Owner // target of a redirect
	okIfAsking bool        // reply OK instead if the command follows ASKING
	topology   bool        // also applies to topology queries
}

// parseFaults reads these arguments of a test case:
//
//	answers=NODE:FROM:TO:STATUS,…  override the replies of NODE that arrive between FROM and TO
//	failover=TIME:OLD:NEW          replica NEW takes over the slots of OLD
//	blind=NODE,…                   nodes that never hear of the failover
//	unsynced=NODE,…                replicas whose link to the primary is down
//	acked=N                        number of replicas that acknowledge each write
//
// STATUS is OK, an error name, MOVED>NODE, ASK>NODE, or ASKED>NODE, which means OK
// after ASKING and MOVED otherwise. A trailing ! extends it to topology queries.
func parseFaults(c *golden.Case, shape client.Topology) *faults {
	t := &faults{shape: shape, at: sim.Never, blind: map[int]bool{}, unsynced: map[int]bool{},
		acked:  c.Int("acked", 255),
		before: slots.Even(shape.Primaries), after: slots.Even(shape.Primaries)}
	for _, word := range splitList(c.String("answers")) {
		var a replyOverride
		w := strings.Split(word, ":")
		if len(w) != 4 {
			c.Errorf("%s is not NODE:FROM:TO:VERDICT", word)
			continue
		}
		a.node = sim.ActorID(parseInt(c, w[0]))
		a.from, a.to = parseTime(c, w[1]), parseTime(c, w[2])
		w[3], a.topology = strings.CutSuffix(w[3], "!")
		verdict, owner, named := strings.Cut(w[3], ">")
		if a.okIfAsking = verdict == "ASKED"; a.okIfAsking {
			verdict = wire.Moved.String()
		}
		if named {
			a.owner = slots.Owner(parseInt(c, owner))
		}
		for v := range wire.NumStatuses {
			if v.String() == verdict {
				a.verdict = v
			}
		}
		t.overrides = append(t.overrides, a)
	}
	if f := c.String("failover"); f != "" {
		w := strings.Split(f, ":")
		t.at, t.old, t.new = parseTime(c, w[0]), slots.Owner(parseInt(c, w[1])), slots.Owner(parseInt(c, w[2]))
		for s, owner := range t.after {
			if owner == t.old {
				t.after[s] = t.new
			}
		}
	}
	for _, word := range splitList(c.String("blind")) {
		t.blind[parseInt(c, word)] = true
	}
	for _, word := range splitList(c.String("unsynced")) {
		t.unsynced[parseInt(c, word)] = true
	}
	return t
}

func splitList(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, ",")
}

func parseInt(c *golden.Case, text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		c.Errorf("%v", err)
	}
	return n
}

func parseTime(c *golden.Case, text string) sim.Time {
	d, err := time.ParseDuration(text)
	if err != nil {
		c.Errorf("%v", err)
	}
	return sim.Time(d)
}

// View implements client.ClusterViews.
func (t *faults) View(node sim.ActorID) *slots.Table {
	if t.now() >= t.at && !t.blind[int(node)] {
		return t.after
	}
	return t.before
}

func (t *faults) PrimaryOf(node, other sim.ActorID, _ wire.Command) slots.Owner {
	primary := slots.Owner(other)
	if i := int(other) - t.shape.Primaries; i >= 0 {
		primary = slots.Owner(i / t.shape.Replicas)
	}
	if t.View(node) == t.after && primary == t.old {
		primary = t.new
	}
	return primary
}

func (t *faults) InSync(node sim.ActorID) bool { return !t.unsynced[int(node)] }

// override applies the configured overrides to reply m.
func (t *faults) override(at sim.Time, m *wire.Message) {
	for _, a := range t.overrides {
		if m.From != a.node || at < a.from || at >= a.to || m.Command.IsTopologyQuery() && !a.topology {
			continue
		}
		m.Status, m.To = a.verdict, a.owner
		if a.okIfAsking && m.Flags&wire.FlagAsking != 0 {
			m.Status = wire.OK
		}
	}
	if t.acked < int(m.Acks) {
		m.Flags |= wire.FlagUnreplicated
	}
}

// runWithSilentNodes runs the cluster up to silent_until. From silent_from on, it
// drops all packets from the nodes in the silent argument to the clients.
func runWithSilentNodes(c *golden.Case, cl *cluster.Cluster) {
	from := network.Side{Nodes: make([]bool, len(cl.Nodes))}
	for _, node := range splitList(c.String("silent")) {
		from.Nodes[parseInt(c, node)] = true
	}
	to := network.Side{Processes: slices.Repeat([]bool{true}, cl.Config.Client.Processes)}
	cl.Sched.Run(sim.Time(c.Duration("silent_from", 0)))
	cut := cl.Net.AddFault(network.Fault{A: from, B: to, OneWay: true, Cut: true})
	if until := c.Duration("silent_until", 0); until > 0 {
		cl.Sched.Run(sim.Time(until))
		cl.Net.RemoveFault(cut)
	}
}

// extraCounts formats the retry, replication and cache counters that are not zero.
func extraCounts(cl *cluster.Cluster) string {
	m, text := &cl.Recorders[0].Measured, ""
	if m.Retries > 0 {
		text += fmt.Sprintf(", %d retries", m.Retries)
	}
	if m.RetriedWrites > 0 {
		executed := uint32(0)
		for _, n := range cl.History.Writes {
			executed += n
		}
		text += fmt.Sprintf(", %d retried writes, %d executions", m.RetriedWrites, executed)
	}
	if m.WaitTimeouts > 0 {
		text += fmt.Sprintf(", %d not replicated", m.WaitTimeouts)
	}
	if m.Hits+m.Coalesced > 0 {
		text += fmt.Sprintf(", %d hits, %d coalesced", m.Hits, m.Coalesced)
	}
	if m.Stale > 0 {
		text += fmt.Sprintf(", %d stale, max age %v", m.Stale, m.StaleMax)
	}
	if r := cl.Client.LocalCache.OriginRecorder(); r != nil {
		text += fmt.Sprintf(", %d loads", r.Started)
	}
	if lost := cl.Buffered.Lost(); lost > 0 {
		text += fmt.Sprintf(", %d lost", lost)
	}
	return text
}

// Addresses implements client.ClusterViews.
func (t *faults) Addresses(sim.ActorID) wire.Addresses { return wire.Addresses{} }
