package replication

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// TestStories runs the stories of replication. What nodes send arrives at once, and each line shows one message. Their
// commands:
//
//	nodes n=2          primary 0 and its replicas, in sync; backlog, disk=yes, delay (of a diskless snapshot),
//	                   dataset, hard, soft and soft_time (of output buffers), min_replicas, max_lag, forgets=yes
//	                   (PSYNC before 4.0),
//	                   loads=no (a primary that starts again does not know its replication id, until 6.2)
//	write node=0 bytes=100 wait=yes
//	                   a command changes data, and its client waits for acknowledgements
//	run for=1s         cron jobs run once a second, and children finish their snapshots
//	cut node=1 for=1s  breaks a replica's connection, which cannot be opened again meanwhile
//	follow node=1 other=2, promote node=1
//	restart node=1     ends a process and starts it again; keep=yes, with its data; crashed=yes, it could not save
//	                   them, but has an append-only file
//	socket node=1 room=1000
//	                   how many bytes the socket to a replica takes; -1: any number
//	state              what each node has
func TestStories(t *testing.T) {
	golden.Run(t, func(*testing.T) func(*golden.Case) string {
		w := new(world)
		return w.tell
	})
}

// A world is some nodes without a network. It carries out what their States want done.
type world struct {
	*Env
	now     sim.Time
	nodes   []*State
	room    []int64        // of the socket to each node
	sent    []wire.Message // on its way
	dataset int64
	log     strings.Builder
}

func (w *world) tell(c *golden.Case) string {
	w.log.Reset()
	var s *State
	if i := c.Int("node", 0); i < len(w.nodes) {
		s = w.nodes[i]
	}
	switch c.Cmd {
	case "nodes":
		w.begin(c)
	case "write":
		s.Feed(int64(c.Int("bytes", 100)), time.Microsecond)
		if c.String("wait") == "yes" {
			s.AskForAcks()
		}
	case "run":
		for end := w.now.Add(c.Duration("for", time.Second)); w.now < end; {
			w.now = w.now.Add(time.Second)
			w.cron()
		}
	case "cut":
		s.Break(w.now, w.now.Add(c.Duration("for", time.Second)))
	case "follow":
		s.Follow(w.now, sim.ActorID(c.Int("other", 0)))
		s.Connect(w.now)
	case "promote":
		s.Promote(w.now)
	case "restart":
		w.restart(s, c.String("keep") == "yes", c.String("crashed") == "yes")
	case "socket":
		w.room[s.id] = int64(c.Int("room", -1))
		if i := s.Link.Primary; w.nodes[i].Find(s.id, s.Link.conn) >= 0 {
			w.write(w.nodes[i], w.nodes[i].Find(s.id, s.Link.conn))
		}
	case "state":
		w.state()
	default:
		c.Errorf("unknown command %s", c.Cmd)
	}
	if s != nil {
		w.carryOut(s)
		w.settle()
	}
	return w.log.String()
}

func (w *world) begin(c *golden.Case) {
	*w = world{Env: newEnv(), dataset: int64(c.Int("dataset", 3<<20))}
	w.ReplBacklogSize, w.Disk = int64(c.Int("backlog", 0)), c.String("disk") == "yes"
	w.ReplDisklessSyncDelay = c.Duration("delay", w.ReplDisklessSyncDelay)
	w.ReplicaBufferHard, w.ReplicaBufferSoft = int64(c.Int("hard", 0)), int64(c.Int("soft", 0))
	w.ReplicaBufferSoftTime = c.Duration("soft_time", w.ReplicaBufferSoftTime)
	w.MinReplicasToWrite, w.MinReplicasMaxLag = c.Int("min_replicas", 0), c.Duration("max_lag", w.MinReplicasMaxLag)
	w.ForgetsHistory, w.LoadsHistory = c.String("forgets") == "yes", c.String("loads") != "no"
	for i := range c.Int("n", 2) {
		w.nodes, w.room = append(w.nodes, New(w.Env, sim.ActorID(i), 0)), append(w.room, -1)
		if i > 0 {
			w.nodes[i].Join(w.nodes[0])
		}
	}
}

// restart ends a process, whose kernel closes its connections, and starts it again.
func (w *world) restart(s *State, keep, crashed bool) {
	for _, other := range w.nodes {
		if other.Hears(s.id, other.Link.conn) {
			w.post(s, wire.Message{Kind: wire.Closed, Owner: slots.Owner(other.id), Conn: other.Link.conn})
		}
	}
	s.Stop()
	s.Restart(w.now, keep, crashed)
	if !s.Primary {
		s.Follow(w.now, 0)
		s.Connect(w.now)
	}
}

// cron lets a second pass.
func (w *world) cron() {
	for _, s := range w.nodes {
		if s.snapshot.running {
			w.finish(s)
		}
		s.Cron(w.now, false)
		w.carryOut(s)
	}
	w.settle()
}

// finish ends a node's child: it has written its last piece, or its file.
func (w *world) finish(s *State) {
	for more := s.Diskless(); more; more = s.PieceSent() {
		for i := range s.Replicas {
			if m, ok := s.NextPiece(i); ok {
				s.Wrote(w.now, i, &m)
				w.post(s, m)
			}
		}
	}
	s.SnapshotDone(w.now)
	for i := range s.Replicas {
		w.write(s, i)
	}
}

// settle feeds replicas and delivers messages until there are none.
func (w *world) settle() {
	for busy := true; busy; {
		busy = false
		for _, s := range w.nodes {
			if s.Written() || s.CatchUp {
				s.CatchUp = false
				part := s.TakeWritten()
				for i := range s.Replicas {
					s.FeedReplica(w.now, i, part)
					w.write(s, i)
				}
				s.Fed(w.now)
				w.carryOut(s)
			}
		}
		if len(w.sent) > 0 {
			m := w.sent[0]
			w.sent, busy = w.sent[1:], true
			w.deliver(w.nodes[m.Owner], &m)
		}
	}
}

func (w *world) write(s *State, i int) {
	for {
		m, ok := s.Next(i)
		room := &w.room[s.Replicas[i].ID]
		if !ok || *room >= 0 && *room < m.Value {
			return
		}
		if *room >= 0 {
			*room -= m.Value
		}
		s.Wrote(w.now, i, &m)
		w.post(s, m)
	}
}

func (w *world) post(from *State, m wire.Message) {
	m.From = from.id
	w.sent = append(w.sent, m)
}

func (w *world) deliver(s *State, m *wire.Message) {
	if m.Kind == wire.Syn {
		m.Kind, m.From, m.Owner = wire.Opened, sim.ActorID(m.Owner), slots.Owner(m.From)
		s = w.nodes[m.Owner]
		w.room[s.id] = -1 // of a new socket
	} else {
		fmt.Fprintf(&w.log, "%-5v %d -> %d  %s\n", w.now, m.From, m.Owner, describe(m))
	}
	if m.Kind != wire.Replicate {
		s.Step(w.now, m)
	} else if s.Hears(m.From, m.Conn) {
		s.Apply(w.now, m)
	}
	w.carryOut(s)
}

// carryOut does what a State wants done, in the order of an Out.
func (w *world) carryOut(s *State) {
	o := Out{Fork: w.Out.Fork, Load: w.Out.Load}
	for _, c := range w.Out.Closed {
		if c.HangUp {
			other := c.Replica
			if other == s.id {
				other = c.Primary
			}
			w.post(s, wire.Message{Kind: wire.Closed, Owner: slots.Owner(other), Conn: c.Conn, Part: uint16(c.Reason)})
		}
	}
	for _, m := range w.Out.Send {
		w.post(s, m)
	}
	for _, e := range w.Out.Events {
		fmt.Fprintf(&w.log, "%-5v node %d: %v %v\n", w.now, e.Node, e.Kind, e.Reason)
	}
	w.Out.Reset()
	switch {
	case o.Fork && !s.snapshot.running:
		s.Forked(w.now, w.dataset)
		w.carryOut(s)
	case o.Load:
		s.Adopt()
		s.Loaded(w.now)
		w.carryOut(s)
	}
}

func (w *world) state() {
	for i, s := range w.nodes {
		role := "primary"
		if !s.Primary {
			role = fmt.Sprintf("replica of %d, in sync: %v", s.Link.Primary, s.InSync())
		}
		fmt.Fprintf(&w.log, "node %d  stream %d up to %d, %s", i, s.history.id, s.Offset, role)
		if s.TooFew {
			w.log.WriteString(", refuses writes")
		}
		w.log.WriteString("\n")
	}
}

// describe returns a message as Redis would write it, without what does not matter.
func describe(m *wire.Message) string {
	switch m.Kind {
	case wire.Handshake:
		return [...]string{"PING", "REPLCONF"}[m.Part]
	case wire.Psync:
		if m.Call == 0 {
			return "PSYNC ? -1"
		}
		return fmt.Sprintf("PSYNC stream %d from %d", m.Call, m.Offset)
	case wire.Continue:
		return fmt.Sprintf("CONTINUE stream %d", m.Call)
	case wire.FullResync:
		return fmt.Sprintf("FULLRESYNC stream %d from %d", m.Call, m.Offset)
	case wire.Acked:
		return fmt.Sprintf("REPLCONF ACK %d", m.Offset)
	case wire.Snapshot:
		return fmt.Sprintf("%d bytes of a snapshot", m.Value)
	case wire.Replicate:
		return fmt.Sprintf("%d bytes, up to %d", m.Value, m.Offset)
	case wire.Closed:
		return fmt.Sprintf("closed: %v", wire.Reason(m.Part))
	}
	names := map[wire.Kind]string{wire.Welcome: "OK", wire.NotNow: "NOMASTERLINK", wire.Newline: "newline"}
	return names[m.Kind]
}

// TestAcknowledged counts the replicas that WAIT waits for.
func TestAcknowledged(t *testing.T) {
	w := new(world)
	*w = world{Env: newEnv()}
	for i := range 3 {
		w.nodes, w.room = append(w.nodes, New(w.Env, sim.ActorID(i), 0)), append(w.room, -1)
	}
	primary := w.nodes[0]
	w.nodes[1].Join(primary)
	w.nodes[2].Join(primary)
	offset := primary.Feed(100, 0)
	w.room[2] = 0
	primary.AskForAcks()
	w.settle()
	if got := primary.Acked(offset); got != 1 {
		t.Errorf("%d replicas have acknowledged the write, want 1: the other has not got it", got)
	}
}

// TestSplit checks that a part of the stream has its share of the work, whatever the numbers.
func TestSplit(t *testing.T) {
	whole := Part{Bytes: 1 << 40, Work: time.Hour}
	if got, want := whole.Split(1<<39), (Part{1 << 39, time.Hour / 2}); got != want {
		t.Errorf("half of it is %v, want %v", got, want)
	}
}

// TestOutputLimit goes through the rules of client-output-buffer-limit.
func TestOutputLimit(t *testing.T) {
	since := sim.Never
	var at []int
	for second, bytes := range []int64{40, 60, 60, 40, 60, 60, 60, 60} {
		if Exceeds(sim.Time(second), bytes, &since, 100, 50, 2) {
			at = append(at, second)
		}
	}
	if !slices.Equal(at, []int{7}) {
		t.Errorf("above the soft limit for too long at %v, want only at 7", at)
	}
	if !Exceeds(0, 100, &since, 100, 0, 0) {
		t.Error("the hard limit does not count at once")
	}
}
