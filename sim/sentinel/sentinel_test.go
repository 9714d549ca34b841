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
	s.begin(sim.Time(time.Minute), out)
	s.ran = s.now
	for node := range s.peers {
		p := &s.peers[node]
		p.heard, p.ponged, p.infoAt = s.now, s.now, s.now
	}
	return s, out
}

func TestOneVoteInAnEpoch(t *testing.T) {
	s, _ := newSentinel()
	for _, tt := range []struct {
		candidate slots.Owner
		epoch     uint64
		leader    slots.Owner
		in        uint64
	}{
		{4, 1, 4, 1}, {5, 1, 4, 1}, {5, 2, 5, 2}, {4, 1, 5, 2}, {4, 7, 4, 7}, {5, 6, 4, 7},
	} {
		answer := s.answerAsk(&Message{Kind: Ask, Candidate: tt.candidate, Epoch: tt.epoch})
		if answer.Candidate != tt.leader || answer.Epoch != tt.in {
			t.Errorf("%d asks in epoch %d: for %d in epoch %d", tt.candidate, tt.epoch, answer.Candidate, answer.Epoch)
		}
	}
	if s.since(s.failover.began) > 0 || s.since(s.failover.began) < -maxDesync {
		t.Error("who has voted for another may try a failover at once")
	}
	if answer := s.answerAsk(&Message{Kind: Ask, Primary: 2, Candidate: 4, Epoch: 9}); answer.Candidate != slots.None {
		t.Error("it votes about a server that is not its primary")
	}
}

// TestElectedLeader checks that a leader needs both a majority of all Sentinels and the
// quorum.
func TestElected(t *testing.T) {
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
			s.readVote(slots.Owner(4+i), &Message{Kind: Vote, Down: true, Candidate: leader, Epoch: 1})
		}
		if got := s.electedLeader(1); got != tt.leader {
			t.Errorf("quorum %d, votes %v: %d is elected", tt.quorum, tt.votes, got)
		}
	}
}

func TestChoiceOfTheReplica(t *testing.T) {
	for _, tt := range []struct {
		what   string
		change func(a, b *instance)
		want   slots.Owner
	}{
		{"with more data", func(a, b *instance) { a.info.Offset, b.info.Offset = 10, 11 }, 2},
		{"with the smaller run id", func(a, b *instance) { a.info.RunID, b.info.RunID = 7, 8 }, 1},
		{"that is not down", func(a, b *instance) { a.down, b.info.Offset = true, 0 }, 2},
		{"that is connected", func(a, _ *instance) { a.open = false }, 2},
		{"that has answered of late", func(a, _ *instance) { a.heard -= sim.Time(6 * time.Second) }, 2},
		{"whose data is young enough", func(a, _ *instance) { a.info.LinkDownFor = 11 * time.Second }, 2},
		{"none", func(a, b *instance) { a.down, b.down = true, true }, slots.None},
	} {
		s, _ := newSentinel()
		tt.change(&s.peers[1], &s.peers[2])
		if got := s.chooseReplica(); got != tt.want {
			t.Errorf("%s: node %d", tt.what, got)
		}
	}
}

// TestHello checks that a Sentinel adopts a newer configuration and ignores an older one.
func TestHello(t *testing.T) {
	s, out := newSentinel()
	s.Receive(s.now, 4, 1, &Message{Kind: Hello, Epoch: 3, Config: 3, Primary: 2}, out)
	if s.Primary() != 2 || s.epoch != 3 || !out.Switched || s.peers[2].down || s.peers[0].open {
		t.Errorf("the primary is node %d in epoch %d", s.Primary(), s.epoch)
	}
	out.Reset()
	s.Receive(s.now, 5, 1, &Message{Kind: Hello, Epoch: 1, Config: 1, Primary: 1}, out)
	if s.Primary() != 2 || out.Switched {
		t.Errorf("an old configuration has been taken over: node %d", s.Primary())
	}
}

// TestOldPrimaryDemotionIsDelayed checks that a returning primary is not demoted until it has
// reported the primary role for four hello periods. In practice that happens at the second
// INFO, 10 s after the first.
func TestOldPrimaryIsLeftAloneAtFirst(t *testing.T) {
	s, out := newSentinel()
	s.switchPrimary(2)
	out.Reset()
	back := s.now.Add(time.Minute)
	for _, tt := range []struct {
		after time.Duration
		told  int // expected number of REPLICAOF commands
	}{{0, 0}, {50 * time.Millisecond, 0}, {7 * time.Second, 0}, {10 * time.Second, 1}} {
		s.begin(back.Add(tt.after), out)
		s.refreshInfo(2, &Info{IsPrimary: true})
		s.refreshInfo(0, &Info{IsPrimary: true})
		if len(out.Send) != tt.told {
			t.Errorf("%v after its first INFO it has been demoted %d times", tt.after, len(out.Send))
		}
	}
}

// TestSubjectivelyDown checks that a Sentinel flags an unresponsive primary after
// down-after-milliseconds and then queries the other Sentinels.
func TestSilence(t *testing.T) {
	s, out := newSentinel()
	began := s.now
	for at := began; at < began.Add(5*time.Second); {
		period := s.Tick(at, out)
		if period < 52*time.Millisecond || period > 100*time.Millisecond {
			t.Fatalf("the timer runs again after %v", period)
		}
		at = at.Add(period)
	}
	for _, e := range out.Events {
		if e.Kind == wire.EventSDown && e.About == 0 {
			if after := e.At.Sub(began); after < 2*time.Second || after > 2300*time.Millisecond {
				t.Errorf("down after %v", after) // the first unanswered ping is sent after 1 s
			}
			for _, o := range out.Send {
				if o.Message.Kind == Ask && o.To == 4 {
					return
				}
			}
		}
	}
	t.Error("nobody is asked whether the primary is down")
}
