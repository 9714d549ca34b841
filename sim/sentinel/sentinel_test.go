package sentinel

import (
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// newSentinel returns the first of three Sentinels that monitor a primary with two replicas.
func newSentinel() (*State, *Out) {
	c := schema.Default[Config]()
	c.DownAfter = time.Second
	s, out := New(&Env{Config: c, Servers: 3}, 3), new(Out)
	s.enter(sim.Time(time.Minute), out)
	s.lastTick = s.now
	for node := range s.peers {
		p := &s.peers[node]
		p.lastValidReply, p.lastPong, p.infoAt = s.now, s.now, s.now
	}
	return s, out
}

func TestOneVotePerEpoch(t *testing.T) {
	s, _ := newSentinel()
	for _, tt := range []struct {
		candidate slots.Owner
		epoch     uint64
		leader    slots.Owner
		voteEpoch uint64
	}{
		{4, 1, 4, 1}, {5, 1, 4, 1}, {5, 2, 5, 2}, {4, 1, 5, 2}, {4, 7, 4, 7}, {5, 6, 4, 7},
	} {
		answer := s.answerAsk(&Message{Kind: IsDownRequest, Candidate: tt.candidate, Epoch: tt.epoch})
		if answer.Candidate != tt.leader || answer.Epoch != tt.voteEpoch {
			t.Errorf("request from %d in epoch %d: got vote for %d in epoch %d, want %d in epoch %d",
				tt.candidate, tt.epoch, answer.Candidate, answer.Epoch, tt.leader, tt.voteEpoch)
		}
	}
	if s.since(s.failover.startTime) > 0 || s.since(s.failover.startTime) < -maxDesync {
		t.Error("voting for another Sentinel did not postpone this one's failover")
	}
	answer := s.answerAsk(&Message{Kind: IsDownRequest, Primary: 2, Candidate: 4, Epoch: 9})
	if answer.Candidate != slots.None {
		t.Error("voted on a primary that this Sentinel does not monitor")
	}
}

// TestElectedLeader checks that a leader needs both a majority of all Sentinels and the
// quorum.
func TestElectedLeader(t *testing.T) {
	for _, tt := range []struct {
		quorum int
		votes  [2]slots.Owner // votes of the other two Sentinels
		leader slots.Owner
	}{
		{0, [2]slots.Owner{slots.None, slots.None}, slots.None},
		{0, [2]slots.Owner{3, slots.None}, 3},
		{3, [2]slots.Owner{3, slots.None}, slots.None},
		{3, [2]slots.Owner{3, 3}, 3},
		{0, [2]slots.Owner{4, slots.None}, 4}, // this Sentinel has not voted yet and backs the front-runner
		{0, [2]slots.Owner{4, 5}, 4},
	} {
		s, _ := newSentinel()
		s.env.Quorum, s.epoch = tt.quorum, 1
		for i, leader := range tt.votes {
			s.readVote(slots.Owner(4+i), &Message{Kind: IsDownReply, Down: true, Candidate: leader, Epoch: 1})
		}
		if got := s.electedLeader(1); got != tt.leader {
			t.Errorf("quorum %d, votes %v: leader = %d, want %d", tt.quorum, tt.votes, got, tt.leader)
		}
	}
}

func TestChooseReplica(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(a, b *instance)
		want   slots.Owner
	}{
		{"higher offset wins", func(a, b *instance) { a.info.Offset, b.info.Offset = 10, 11 }, 2},
		{"smaller run ID wins", func(a, b *instance) { a.info.RunID, b.info.RunID = 7, 8 }, 1},
		{"skips down replica", func(a, b *instance) { a.down, b.info.Offset = true, 0 }, 2},
		{"skips disconnected replica", func(a, _ *instance) { a.open = false }, 2},
		{"skips unresponsive replica", func(a, _ *instance) { a.lastValidReply -= sim.Time(6 * time.Second) }, 2},
		{"skips stale replica", func(a, _ *instance) { a.info.LinkDownFor = 11 * time.Second }, 2},
		{"no candidate", func(a, b *instance) { a.down, b.down = true, true }, slots.None},
	} {
		s, _ := newSentinel()
		tt.change(&s.peers[1], &s.peers[2])
		if got := s.chooseReplica(); got != tt.want {
			t.Errorf("%s: got node %d, want %d", tt.name, got, tt.want)
		}
	}
}

// TestHello checks that a Sentinel adopts a newer configuration and ignores an older one.
func TestHello(t *testing.T) {
	s, out := newSentinel()
	s.Receive(s.now, 4, 1, &Message{Kind: Hello, Epoch: 3, ConfigEpoch: 3, Primary: 2}, out)
	if s.Primary() != 2 || s.epoch != 3 || !out.Switched || s.peers[2].down || s.peers[0].open {
		t.Errorf("got primary %d in epoch %d, want a clean switch to primary 2 in epoch 3", s.Primary(), s.epoch)
	}
	out.Reset()
	s.Receive(s.now, 5, 1, &Message{Kind: Hello, Epoch: 1, ConfigEpoch: 1, Primary: 1}, out)
	if s.Primary() != 2 || out.Switched {
		t.Errorf("after a stale hello: got primary %d, want 2 and no switch", s.Primary())
	}
}

// TestOldPrimaryDemotionIsDelayed checks that a returning primary is not demoted until it has
// reported the primary role for four hello periods. In practice that happens at the second
// INFO, 10 s after the first.
func TestOldPrimaryDemotionIsDelayed(t *testing.T) {
	s, out := newSentinel()
	s.switchPrimary(2)
	out.Reset()
	back := s.now.Add(time.Minute)
	for _, tt := range []struct {
		after time.Duration
		want  int // expected number of REPLICAOF commands
	}{{0, 0}, {50 * time.Millisecond, 0}, {7 * time.Second, 0}, {10 * time.Second, 1}} {
		s.enter(back.Add(tt.after), out)
		s.refreshInfo(2, &Info{IsPrimary: true})
		s.refreshInfo(0, &Info{IsPrimary: true})
		if len(out.Send) != tt.want {
			t.Errorf("%v after the first INFO: sent %d commands, want %d", tt.after, len(out.Send), tt.want)
		}
	}
}

// TestSubjectivelyDown checks that a Sentinel flags an unresponsive primary after
// down-after-milliseconds and then queries the other Sentinels.
func TestSubjectivelyDown(t *testing.T) {
	s, out := newSentinel()
	start := s.now
	for at := start; at < start.Add(5*time.Second); {
		period := s.Tick(at, out)
		if period < 52*time.Millisecond || period > 100*time.Millisecond {
			t.Fatalf("Tick() = %v, want 52ms to 100ms", period)
		}
		at = at.Add(period)
	}
	for _, e := range out.Events {
		if e.Kind == wire.EventSDown && e.About == 0 {
			if after := e.At.Sub(start); after < 2*time.Second || after > 2300*time.Millisecond {
				t.Errorf("S_DOWN after %v, want 2s to 2.3s", after) // the first unanswered ping is sent after 1 s
			}
			for _, o := range out.Send {
				if o.Message.Kind == IsDownRequest && o.To == 4 {
					return
				}
			}
		}
	}
	t.Error("did not ask the other Sentinels whether the primary is down")
}
