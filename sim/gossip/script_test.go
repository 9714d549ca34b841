package gossip

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// TestScripts runs the data-driven scripts in testdata. The commands are:
//
//	cluster [OPTION=VALUE ...]
//		Create a healthy cluster and run it until age (default 10s). The other options are
//		primaries, replicas, spare, version, timeout, seed, delay (default 100µs), barrier,
//		validity, coverage=no, migration=no and no_failover=yes.
//	run for=D hide=KIND,...
//		Advance the time, and print each event with its time range and nodes.
//	kill|lose|restart|freeze|thaw node=I,...
//		Kill the process, crash the host, or restart, freeze or resume the process.
//	cut nodes=I,...
//		Partition the nodes from the rest until the next heal command.
//	hold type=T to=I
//		Keep back the packets of a type, named as in CLUSTER INFO, that reach the node from now on.
//	release count=N
//		Deliver the oldest N of those packets, and print them.
//	offset node=I is=N link=down
//		Set the node's replication offset and link status.
//	failover node=I mode=FORCE|TAKEOVER
//	meet|forget|replicate node=I other=J
//	setslot node=I slot=S action=A other=J
//		Execute the CLUSTER subcommand.
//	claim node=I first=S last=S epoch=E
//		Force the node to claim a range of slots.
//	ask from=I to=J epoch=E config=C force=yes
//		Inject a vote request.
//	view node=I
//		Print the node's view of the cluster.
func TestScripts(t *testing.T) {
	golden.Run(t, func(t *testing.T) func(*golden.Case) string {
		r := &scriptRunner{t: t}
		return r.exec
	})
}

type scriptRunner struct {
	t *testing.T
	w *world
}

func (r *scriptRunner) exec(c *golden.Case) string {
	w := r.w
	if c.Cmd == "cluster" {
		r.createCluster(c)
		return ""
	}
	from := len(w.events)
	switch c.Cmd {
	case "run":
		w.run(time.Duration(w.now) + c.Duration("for", time.Second))
		return formatEvents(w.events[from:], strings.Split(c.String("hide"), ","))
	case "heal":
		w.heal()
	case "cut":
		w.cut(intList(c, "nodes")...)
	case "hold":
		name, to := c.String("type"), slots.Owner(c.Int("to", 0))
		w.holding = func(e event) bool { return e.to == to && typeName(e.packet.Type) == name }
	case "release":
		var b strings.Builder
		count := c.Int("count", 1)
		for _, e := range w.kept[:count] {
			fmt.Fprintf(&b, "%s from=%d epoch=%d\n", typeName(e.packet.Type), e.from, e.packet.CurrentEpoch)
		}
		w.release(count)
		return b.String() + formatEvents(w.events[from:], nil)
	case "view":
		return view(w.nodes[c.Int("node", 0)])
	case "ask":
		injectVoteRequest(w, c)
		return formatEvents(w.events[from:], nil)
	default:
		if c.Cmd != "kill" && c.Cmd != "lose" && c.Cmd != "restart" && c.Cmd != "freeze" && c.Cmd != "thaw" {
			return execCommand(w, c)
		}
		for _, i := range intList(c, "node") {
			map[string]func(int){"kill": w.kill, "lose": w.lose, "restart": w.restart, "thaw": w.thaw,
				"freeze": func(i int) { w.frozen[i] = true }}[c.Cmd](i)
		}
	}
	return ""
}

func (r *scriptRunner) createCluster(c *golden.Case) {
	conf := config(c.Duration("timeout", 2*time.Second))
	conf.RequireFullCoverage = c.String("coverage") != "no"
	conf.AllowReplicaMigration = c.String("migration") != "no"
	conf.ReplicaNoFailover = c.String("no_failover") == "yes"
	conf.MigrationBarrier = c.Int("barrier", 1)
	conf.ReplicaValidityFactor = c.Int("validity", 10)
	r.w = newWorld(r.t, cmp.Or(c.String("version"), "redis-7.0"), uint64(c.Int("seed", 1)), c.Int("primaries", 3),
		c.Int("replicas", 1), c.Int("spare", 0), conf)
	r.w.delay = c.Duration("delay", r.w.delay)
	r.w.run(c.Duration("age", 10*time.Second))
}

func typeName(t Type) string {
	for _, m := range messageTypes {
		if m.typ == t {
			return m.name
		}
	}
	return ""
}

func intList(c *golden.Case, name string) (list []int) {
	for _, word := range strings.Split(c.String(name), ",") {
		i, err := strconv.Atoi(word)
		if err != nil {
			c.Errorf("%s: %v", name, err)
		}
		list = append(list, i)
	}
	return list
}

// execCommand executes a command on a node and returns the events it logs immediately.
func execCommand(w *world, c *golden.Case) string {
	node, other := slots.Owner(c.Int("node", 0)), slots.Owner(0)
	if c.Cmd == "meet" || c.Cmd == "forget" || c.Cmd == "replicate" || c.Cmd == "setslot" {
		other = slots.Owner(c.Int("other", 0))
	}
	s, from := w.nodes[node], len(w.events)
	w.call(node, func(f *ReplStatus, out *Out) {
		switch c.Cmd {
		case "offset":
			f.Offset, f.LinkUp = uint64(c.Int("is", 0)), c.String("link") != "down" && !s.IsPrimary()
		case "failover":
			mode := map[string]FailoverMode{"": FailoverDefault, "FORCE": FailoverForce, "TAKEOVER": FailoverTakeover}
			s.Failover(w.now, mode[c.String("mode")], f, out)
		case "meet":
			s.Meet(w.now, other, 0, out)
		case "forget":
			s.Forget(w.now, other, out)
		case "replicate":
			s.Replicate(w.now, other, c.String("keys") == "yes", f, out)
		case "claim":
			r := slots.Range{First: slots.Slot(c.Int("first", 0)), Last: slots.Slot(c.Int("last", 0))}
			s.Claim(w.now, []slots.Range{r}, uint64(c.Int("epoch", 0)), f, out)
		case "setslot":
			action := map[string]wire.SlotAction{"migrating": wire.Migrating, "importing": wire.Importing,
				"node": wire.AssignToNode}[c.String("action")]
			s.SetSlot(w.now, SetSlot{Slot: slots.Slot(c.Int("slot", 0)), Action: action, Node: other}, f, out)
		default:
			c.Errorf("unknown command")
		}
	})
	return formatEvents(w.events[from:], nil)
}

// injectVoteRequest delivers a forged vote request to a node.
func injectVoteRequest(w *world, c *golden.Case) {
	from, to := slots.Owner(c.Int("from", 0)), slots.Owner(c.Int("to", 0))
	s := w.nodes[from]
	s.enter(w.now, &w.facts[from], &w.out)
	p := s.newPacket(AuthRequest)
	p.CurrentEpoch = uint64(c.Int("epoch", int(p.CurrentEpoch)))
	p.ConfigEpoch = uint64(c.Int("config", int(p.ConfigEpoch)))
	p.ForceAck = c.String("force") == "yes"
	gen, _ := s.Link(to)
	w.call(to, func(f *ReplStatus, out *Out) { w.nodes[to].Receive(w.now, p, gen, false, f, out) })
}

// formatEvents prints one line per distinct event, listing the nodes that logged it.
func formatEvents(events []wire.Event, hidden []string) string {
	type line struct {
		first, last sim.Time
		what        string
		nodes       []slots.Owner
	}
	var lines []*line
	for _, e := range events {
		if slices.Contains(hidden, e.Kind.String()) {
			continue
		}
		what := describe(e)
		i := slices.IndexFunc(lines, func(l *line) bool { return l.what == what })
		if i < 0 {
			i = len(lines)
			lines = append(lines, &line{first: e.At, what: what})
		}
		lines[i].last = e.At
		lines[i].nodes = append(lines[i].nodes, e.Node)
	}
	var b strings.Builder
	for _, l := range lines {
		when := fmt.Sprintf("%.3fs", time.Duration(l.first).Seconds())
		if l.last > l.first.Add(10*time.Millisecond) {
			when += fmt.Sprintf("..%.3fs", time.Duration(l.last).Seconds())
		}
		slices.Sort(l.nodes)
		fmt.Fprintf(&b, "%-17s  %s at %s\n", when, l.what, strings.Trim(fmt.Sprint(slices.Compact(l.nodes)), "[]"))
	}
	return b.String()
}

func describe(e wire.Event) string {
	what := e.Kind.String()
	if e.About != slots.None {
		what += fmt.Sprintf(" node=%d", e.About)
	}
	switch e.Kind {
	case wire.EventFAIL:
		if e.A == 0 {
			what += " received"
		} else {
			what += fmt.Sprintf(" reports=%d", e.A)
		}
	case wire.EventElectionScheduled:
		what += fmt.Sprintf(" delay=%dms rank=%d offset=%d", e.A, e.B, e.C)
	case wire.EventElectionDelayed:
		what += fmt.Sprintf(" added=%dms rank=%d", e.A, e.B)
	case wire.EventElectionStarted, wire.EventElectionExpired, wire.EventVoteGranted, wire.EventVoteRefused,
		wire.EventElectionWon, wire.EventEpochCollision, wire.EventBecamePrimary:
		what += fmt.Sprintf(" epoch=%d", e.A)
	case wire.EventSlotOwner:
		what += fmt.Sprintf(" slots=%d-%d epoch=%d", e.A, e.B, e.C)
	case wire.EventManualFailover:
		what += []string{"", " FORCE", " TAKEOVER"}[e.A]
	case wire.EventWritesPaused:
		what += fmt.Sprintf(" until=%.3fs", time.Duration(e.A).Seconds())
	}
	if e.Reason != wire.NoReason {
		what += " (" + e.Reason.String() + ")"
	}
	return what
}

// view formats a node's view of the cluster.
func view(s *State) string {
	var b strings.Builder
	fmt.Fprintf(&b, "ok=%v size=%d epoch=%d\n", s.ok, s.size, s.currentEpoch)
	for _, node := range s.roster {
		fmt.Fprintf(&b, "node %d  %s", node, s.flagsOf(node))
		if primaryID := s.peer[node].primary; primaryID != node && primaryID != slots.None {
			fmt.Fprintf(&b, " of %d", primaryID)
		}
		for _, r := range slots.Ranges(s.table, node) {
			fmt.Fprintf(&b, " %v", r)
		}
		if s.isPrimary(node) {
			fmt.Fprintf(&b, " epoch=%d", s.peer[node].epoch)
		}
		b.WriteByte('\n')
	}
	return b.String()
}
