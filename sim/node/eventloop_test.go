package node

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
	"hotslot/sim/cost"
	"hotslot/sim/meter"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// TestStories runs the stories of cycles, and of processes that something happens to. The commands:
//
//	play                see there
//	serve ops=OP,…  has a primary without a network around it serve requests, and
//	                says when each reply leaves it and how long the request has
//	                waited beside its execution
//
// An op is TIME:COMMAND[:CONNECTION[:BYTES]]: when the request reaches the node, the connection that it shares with
// others (0 where it has its own), and the size of the value. Further arguments are costs, nothing unless given: cycle,
// read, write, get, set and eval; replicas; and max_write, in bytes.
func TestStories(t *testing.T) {
	golden.Run(t, func(*testing.T) func(*golden.Case) string { return tell })
}

func tell(c *golden.Case) string {
	if c.Cmd == "play" {
		return play(c)
	}
	if c.Cmd != "serve" {
		c.Errorf("unknown command")
		return ""
	}
	costs := cost.Model{Cycle: c.Duration("turn", 0), Read: c.Duration("read", 0), Write: c.Duration("write", 0)}
	for _, command := range []wire.Command{wire.GET, wire.SET, wire.EVAL} {
		costs.Commands[command].Base = c.Duration(strings.ToLower(command.String()), 0)
	}
	r := newRig(costs, int64(c.Int("max_write", 0)), c.Int("replicas", 0))
	for n, op := range strings.Split(c.String("ops"), ",") {
		if err := r.schedule(n, op); err != nil {
			c.Errorf("%s: %v", op, err)
		}
	}
	return r.run()
}

// A rig is a primary, its replicas and what they send, without any latency.
type rig struct {
	unseen
	*Shared
	primary  *Node
	replicas []*Node
	log      []line
}

// A line of a story.
type line struct {
	at   sim.Time
	text string
}

func newRig(costs cost.Model, writeBytesMax int64, replicas int) *rig {
	sched := sim.NewScheduler[wire.Message]()
	r := &rig{Shared: &Shared{
		Sched: sched, Net: network.New(sched, network.Config{}, 1, 1+replicas, 1),
		Costs: &costs, Config: &Config{WriteBytesMax: writeBytesMax},
		Meter: meter.New(0, sim.Time(time.Second), time.Second, 1),
	}}
	r.Observer = r
	r.primary = New(r.Shared, 0, slots.Even(1))
	for range replicas {
		r.replicas = append(r.replicas, NewReplica(r.Shared, r.primary))
	}
	r.Net.SetClient(sim.ActorID(1+replicas), r)
	return r
}

// schedule sends the n-th request.
func (r *rig) schedule(n int, op string) error {
	words := append(strings.Split(op, ":"), "0", "0")
	at, err := time.ParseDuration(words[0])
	if err != nil {
		return err
	}
	command, ok := wire.ParseCommand(words[1])
	conn, err1 := strconv.Atoi(words[2])
	value, err2 := strconv.Atoi(words[3])
	if !ok || err1 != nil || err2 != nil {
		return fmt.Errorf("not TIME:COMMAND[:CONNECTION[:BYTES]]")
	}
	r.request(sim.Time(at), wire.Message{Call: uint32(n), Command: command, Conn: uint32(conn), Value: int64(value)})
	return nil
}

func (r *rig) request(at sim.Time, request wire.Message) {
	ref, m := r.Sched.New()
	*m = request
	m.ID, m.Keys = wire.NewOpID(0, uint64(m.Call)), 1
	r.Net.ToNode(at, r.primary.ID(), ref, m)
}

// Early notes a reply that leaves the node.
func (r *rig) Early(at sim.Time, m *wire.Message) bool {
	r.log = append(r.log, line{at, fmt.Sprintf("reply %d  %v  waited %v", m.Call, m.Command, m.Wait)})
	return true
}

// Applied notes what a replica applies, since that has no reply.
func (r *rig) Applied(replica sim.ActorID, offset uint64) {
	r.log = append(r.log, line{r.Sched.Now(), fmt.Sprintf("replica %d applies to offset %d", replica, offset)})
}

// An unseen is an Observer that notes nothing.
type unseen struct{}

func (unseen) Wrote(sim.Time, sim.ActorID, wire.Key, uint64)                 {}
func (unseen) Applied(sim.ActorID, uint64)                                   {}
func (unseen) Read(sim.Time, sim.Time, sim.ActorID, wire.Key)                {}
func (unseen) Unacknowledged(sim.ActorID, wire.Key, uint64)                  {}
func (unseen) Copied(sim.Time, sim.ActorID, wire.Key) uint32                 { return 0 }
func (unseen) Promoted(sim.Time, sim.ActorID)                                {}
func (unseen) Snapshot(sim.ActorID, sim.ActorID)                             {}
func (unseen) Parted(sim.ActorID, sim.ActorID, uint64)                       {}
func (unseen) Resynced(sim.Time, sim.ActorID, sim.ActorID)                   {}
func (unseen) Erased(sim.Time, sim.ActorID)                                  {}
func (unseen) Occupied(sim.Time, sim.ActorID)                                {}
func (unseen) Happened(wire.Event)                                           {}
func (unseen) Removed(sim.Time, sim.ActorID, wire.Key, uint64)               {}
func (unseen) Restored(sim.Time, sim.ActorID, wire.Key, uint64, sim.ActorID) {}

func (r *rig) run() string {
	r.Sched.Run(sim.Time(time.Second))
	slices.SortStableFunc(r.log, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	var out strings.Builder
	for _, l := range r.log {
		fmt.Fprintf(&out, "%-9v %s\n", l.at, l.text)
	}
	return out.String()
}
