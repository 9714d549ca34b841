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

// TestScripts runs the scripts in testdata. Messages are delivered instantly, and the output
// shows one message or event per line. The commands are:
//
//	nodes n=2          create primary 0 and its synced replicas. Options: backlog, dataset,
//	                   disk=yes, delay (diskless sync), hard, soft and soft_time (output buffer
//	                   limits), min_replicas, max_lag, forgets=yes (PSYNC before 4.0), and
//	                   loads=no (a restarted primary loses its replication ID, up to 6.2)
//	write node=0 bytes=100 wait=yes
//	                   execute a write, optionally followed by WAIT
//	run for=1s         run cron once per second and let snapshot children finish
//	cut node=1 for=1s  break a replica's link and block reconnection for the duration
//	follow node=1 other=2, promote node=1
//	restart node=1     restart the process; keep=yes keeps its data, and crashed=yes recovers
//	                   it from the AOF instead of a shutdown snapshot
//	socket node=1 space=1000
//	                   limit the bytes that a replica's socket accepts; -1 is unlimited
//	state              print each node's role, replication ID and offset
func TestScripts(t *testing.T) {
	golden.Run(t, func(*testing.T) func(*golden.Case) string {
		h := new(harness)
		return h.exec
	})
}

// A harness connects States directly, without a network, and performs their actions.
type harness struct {
	*Env
	now         sim.Time
	nodes       []*State
	socketSpace []int64        // free space in the socket to each node; -1 is unlimited
	sent        []wire.Message // messages awaiting delivery
	dataset     int64
	log         strings.Builder
}

func (h *harness) exec(c *golden.Case) string {
	h.log.Reset()
	var s *State
	if i := c.Int("node", 0); i < len(h.nodes) {
		s = h.nodes[i]
	}
	switch c.Cmd {
	case "nodes":
		h.setUp(c)
	case "write":
		s.Feed(int64(c.Int("bytes", 100)), time.Microsecond)
		if c.String("wait") == "yes" {
			s.RequestAcks()
		}
	case "run":
		for end := h.now.Add(c.Duration("for", time.Second)); h.now < end; {
			h.now = h.now.Add(time.Second)
			h.cron()
		}
	case "cut":
		s.Break(h.now, h.now.Add(c.Duration("for", time.Second)))
	case "follow":
		s.Follow(h.now, sim.ActorID(c.Int("other", 0)))
		s.Connect(h.now)
	case "promote":
		s.Promote(h.now)
	case "restart":
		h.restart(s, c.String("keep") == "yes", c.String("crashed") == "yes")
	case "socket":
		h.socketSpace[s.id] = int64(c.Int("space", -1))
		if i := s.Link.Primary; h.nodes[i].Find(s.id, s.Link.conn) >= 0 {
			h.write(h.nodes[i], h.nodes[i].Find(s.id, s.Link.conn))
		}
	case "state":
		h.state()
	default:
		c.Errorf("unknown command %s", c.Cmd)
	}
	if s != nil {
		h.runActions(s)
		h.settle()
	}
	return h.log.String()
}

func (h *harness) setUp(c *golden.Case) {
	*h = harness{Env: newEnv(), dataset: int64(c.Int("dataset", 3<<20))}
	h.ReplBacklogSize, h.DiskSync = int64(c.Int("backlog", 0)), c.String("disk") == "yes"
	h.ReplDisklessSyncDelay = c.Duration("delay", h.ReplDisklessSyncDelay)
	h.ReplicaBufferHard, h.ReplicaBufferSoft = int64(c.Int("hard", 0)), int64(c.Int("soft", 0))
	h.ReplicaBufferSoftTime = c.Duration("soft_time", h.ReplicaBufferSoftTime)
	h.MinReplicasToWrite, h.MinReplicasMaxLag = c.Int("min_replicas", 0), c.Duration("max_lag", h.MinReplicasMaxLag)
	h.ForgetsHistory, h.LoadsHistory = c.String("forgets") == "yes", c.String("loads") != "no"
	for i := range c.Int("n", 2) {
		h.nodes, h.socketSpace = append(h.nodes, New(h.Env, sim.ActorID(i), 0)), append(h.socketSpace, -1)
		if i > 0 {
			h.nodes[i].Join(h.nodes[0])
		}
	}
}

// restart stops the process, closing its connections as the kernel would, and starts it
// again.
func (h *harness) restart(s *State, keep, crashed bool) {
	for _, other := range h.nodes {
		if other.IsCurrentLink(s.id, other.Link.conn) {
			h.post(s, wire.Message{Kind: wire.MsgClosed, To: slots.Owner(other.id), Conn: other.Link.conn})
		}
	}
	s.Stop()
	s.Restart(h.now, keep, crashed)
	if !s.Primary {
		s.Follow(h.now, 0)
		s.Connect(h.now)
	}
}

// cron runs one cron tick on every node.
func (h *harness) cron() {
	for _, s := range h.nodes {
		if s.snapshot.running {
			h.finishSnapshot(s)
		}
		s.Cron(h.now, false)
		h.runActions(s)
	}
	h.settle()
}

// finishSnapshot runs the node's snapshot child to completion.
func (h *harness) finishSnapshot(s *State) {
	for more := s.Diskless(); more; more = s.AdvanceChunk() {
		for i := range s.Replicas {
			if m, ok := s.NextChunk(i); ok {
				s.MarkSent(h.now, i, &m)
				h.post(s, m)
			}
		}
	}
	s.SnapshotDone(h.now)
	for i := range s.Replicas {
		h.write(s, i)
	}
}

// settle feeds replicas and delivers messages until none remain.
func (h *harness) settle() {
	for busy := true; busy; {
		busy = false
		for _, s := range h.nodes {
			if s.HasPending() || s.CatchUp {
				s.CatchUp = false
				part := s.TakePending()
				for i := range s.Replicas {
					s.FeedReplica(h.now, i, part)
					h.write(s, i)
				}
				s.FinishFeed(h.now)
				h.runActions(s)
			}
		}
		if len(h.sent) > 0 {
			m := h.sent[0]
			h.sent, busy = h.sent[1:], true
			h.deliver(h.nodes[m.To], &m)
		}
	}
}

func (h *harness) write(s *State, i int) {
	for {
		m, ok := s.Next(i)
		space := &h.socketSpace[s.Replicas[i].ID]
		if !ok || *space >= 0 && *space < m.Size {
			return
		}
		if *space >= 0 {
			*space -= m.Size
		}
		s.MarkSent(h.now, i, &m)
		h.post(s, m)
	}
}

func (h *harness) post(from *State, m wire.Message) {
	m.From = from.id
	h.sent = append(h.sent, m)
}

func (h *harness) deliver(s *State, m *wire.Message) {
	if m.Kind == wire.MsgSyn {
		m.Kind, m.From, m.To = wire.MsgOpened, sim.ActorID(m.To), slots.Owner(m.From)
		s = h.nodes[m.To]
		h.socketSpace[s.id] = -1 // a new socket has no limit
	} else {
		fmt.Fprintf(&h.log, "%-5v %d -> %d  %s\n", h.now, m.From, m.To, describe(m))
	}
	if m.Kind != wire.MsgReplicate {
		s.HandleMessage(h.now, m)
	} else if s.IsCurrentLink(m.From, m.Conn) {
		s.Apply(h.now, m)
	}
	h.runActions(s)
}

// runActions performs the actions in Out, in field order.
func (h *harness) runActions(s *State) {
	o := Out{Fork: h.Out.Fork, Load: h.Out.Load}
	for _, c := range h.Out.Closed {
		if c.HangUp {
			other := c.Replica
			if other == s.id {
				other = c.Primary
			}
			h.post(s, wire.Message{Kind: wire.MsgClosed, To: slots.Owner(other), Conn: c.Conn, Part: uint16(c.Reason)})
		}
	}
	for _, m := range h.Out.Send {
		h.post(s, m)
	}
	for _, e := range h.Out.Events {
		fmt.Fprintf(&h.log, "%-5v node %d: %v %v\n", h.now, e.Node, e.Kind, e.Reason)
	}
	h.Out.Reset()
	switch {
	case o.Fork && !s.snapshot.running:
		s.Forked(h.now, h.dataset)
		h.runActions(s)
	case o.Load:
		s.Adopt()
		s.Loaded(h.now)
		h.runActions(s)
	}
}

func (h *harness) state() {
	for i, s := range h.nodes {
		role := "primary"
		if !s.Primary {
			role = fmt.Sprintf("replica of %d, in sync: %v", s.Link.Primary, s.InSync())
		}
		fmt.Fprintf(&h.log, "node %d  stream %d up to %d, %s", i, s.history.id, s.Offset, role)
		if s.TooFewReplicas {
			h.log.WriteString(", refuses writes")
		}
		h.log.WriteString("\n")
	}
}

// describe formats m as an abbreviated version of the Redis protocol message.
func describe(m *wire.Message) string {
	switch m.Kind {
	case wire.MsgHandshake:
		return [...]string{"PING", "REPLCONF"}[m.Part]
	case wire.MsgPsync:
		if m.Handle == 0 {
			return "PSYNC ? -1"
		}
		return fmt.Sprintf("PSYNC stream %d from %d", m.Handle, m.Offset)
	case wire.MsgContinue:
		return fmt.Sprintf("CONTINUE stream %d", m.Handle)
	case wire.MsgFullResync:
		return fmt.Sprintf("FULLRESYNC stream %d from %d", m.Handle, m.Offset)
	case wire.MsgReplconfAck:
		return fmt.Sprintf("REPLCONF ACK %d", m.Offset)
	case wire.MsgSnapshot:
		return fmt.Sprintf("%d bytes of a snapshot", m.Size)
	case wire.MsgReplicate:
		return fmt.Sprintf("%d bytes, up to %d", m.Size, m.Offset)
	case wire.MsgClosed:
		return fmt.Sprintf("closed: %v", wire.Reason(m.Part))
	}
	names := map[wire.Kind]string{
		wire.MsgHandshakeOK:      "OK",
		wire.MsgNotReady:         "NOMASTERLINK",
		wire.MsgPrimaryKeepalive: "newline",
	}
	return names[m.Kind]
}

// WAIT counts only the replicas that have received the write.
func TestWaitCountsAcks(t *testing.T) {
	h := new(harness)
	*h = harness{Env: newEnv()}
	for i := range 3 {
		h.nodes, h.socketSpace = append(h.nodes, New(h.Env, sim.ActorID(i), 0)), append(h.socketSpace, -1)
	}
	primary := h.nodes[0]
	h.nodes[1].Join(primary)
	h.nodes[2].Join(primary)
	offset := primary.Feed(100, 0)
	h.socketSpace[2] = 0
	primary.RequestAcks()
	h.settle()
	if got := primary.CountAcks(offset); got != 1 {
		t.Errorf("%d replicas acknowledged the write, want 1", got)
	}
}

// Split divides the work proportionally, even when the intermediate product overflows
// int64.
func TestSplit(t *testing.T) {
	whole := Part{Bytes: 1 << 40, Work: time.Hour}
	if got, want := whole.Split(1<<39), (Part{1 << 39, time.Hour / 2}); got != want {
		t.Errorf("Split(half) = %v, want %v", got, want)
	}
}

// The soft limit applies only after being exceeded continuously; the hard limit applies at
// once.
func TestOutputLimit(t *testing.T) {
	since := sim.Never
	var at []int
	for second, bytes := range []int64{40, 60, 60, 40, 60, 60, 60, 60} {
		if ExceedsOutputLimit(sim.Time(second), bytes, &since, 100, 50, 2) {
			at = append(at, second)
		}
	}
	if !slices.Equal(at, []int{7}) {
		t.Errorf("soft limit triggered at %v, want [7]", at)
	}
	if !ExceedsOutputLimit(0, 100, &since, 100, 0, 0) {
		t.Error("hard limit did not trigger immediately")
	}
}
