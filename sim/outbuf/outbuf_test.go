package outbuf

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/serverstats"
)

// A write is one call of Conn.Send.
type write struct {
	at    sim.Time
	bytes int64
}

// A socket is a Conn whose writes take 1 ns per byte. Once it has accepted room bytes, it is full until time 1000.
type socket struct {
	buffer Buffer
	room   int64
	writes []write
	closed []sim.Time
}

func newSocket(class Class, room int64) *socket {
	s := &socket{room: room}
	s.buffer = NewBuffer(s, &class, 0)
	return s
}

func (s *socket) Prepare(_ sim.Time, bytes int64) (int64, time.Duration) {
	bytes = min(bytes, s.room)
	s.room -= bytes
	if bytes == 0 {
		s.buffer.WritableAt = 1000
	}
	return bytes, time.Duration(bytes)
}

func (s *socket) Send(at sim.Time, bytes int64, _ time.Duration) {
	s.writes = append(s.writes, write{at, bytes})
}

func (s *socket) Close(at sim.Time) { s.closed = append(s.closed, at) }

func (s *socket) wantWrites(t *testing.T, want ...write) {
	t.Helper()
	if !slices.Equal(s.writes, want) {
		t.Errorf("got writes %v, want %v", s.writes, want)
	}
}

// A mainThread does all writes itself, until its process is killed.
type mainThread struct{ killedAt sim.Time }

func (m mainThread) Write(at sim.Time, _ *Class, _ uint64, work time.Duration) (_, _ sim.Time, _ time.Duration) {
	if at.Add(work) > m.killedAt {
		return m.killedAt, sim.Never, work
	}
	return at.Add(work), at.Add(work), work
}

// newBuffers returns buffers that write up to 100 bytes at a time, and checks their accounting after the test.
func newBuffers(t *testing.T) *Buffers {
	all := &Buffers{Threads: mainThread{sim.Never}, Usage: new(serverstats.Usage), MaxWrite: 100}
	t.Cleanup(func() {
		if diff := all.AccountingError(); diff != 0 {
			t.Errorf("the total is off by %d bytes", diff)
		}
	})
	return all
}

func TestOneWritePerConnectionAndCycle(t *testing.T) {
	all, a, b := newBuffers(t), newSocket(Class{}, 1e6), newSocket(Class{}, 1e6)
	all.Add(0, &a.buffer, 10)
	all.Add(0, &b.buffer, 5)
	all.Add(0, &a.buffer, 20)
	if end := all.FlushPending(100); end != 135 || all.Bytes() != 0 || all.Usage.OutputBufferMax != 35 {
		t.Errorf("done at %d with %d of %d bytes left, want 135, 0 and 35", end, all.Bytes(), all.Usage.OutputBufferMax)
	}
	a.wantWrites(t, write{130, 30})
	b.wantWrites(t, write{135, 5})
}

func TestLargeOutputTakesSeveralCycles(t *testing.T) {
	all, capped, uncapped := newBuffers(t), newSocket(Class{}, 1e6), newSocket(Class{Uncapped: true}, 1e6)
	all.Add(0, &capped.buffer, 250)
	all.Add(0, &uncapped.buffer, 250)
	now := all.FlushPending(0)
	all.Add(now, &capped.buffer, 10) // It already waits for its socket, so this cycle does not write it again.
	now = all.FlushPending(now)
	if now != 350 || all.NextWritable() != 100 {
		t.Errorf("done at %d and writable at %d, want 350 and 100", now, all.NextWritable())
	}
	for range 3 {
		now = all.FlushWritable(now)
	}
	capped.wantWrites(t, write{100, 100}, write{450, 100}, write{510, 60})
	uncapped.wantWrites(t, write{350, 250})
	if next := all.NextWritable(); next != sim.Never {
		t.Errorf("empty buffers are writable at %d", next)
	}
}

func TestFullSocket(t *testing.T) {
	all, s := newBuffers(t), newSocket(Class{}, 30)
	now := all.AddAndWrite(0, &s.buffer, 50)
	all.FlushWritable(now) // finds the socket full
	s.room = 1e6
	all.AddAndWrite(500, &s.buffer, 5)
	all.FlushWritable(999)
	all.FlushWritable(all.NextWritable())
	s.wantWrites(t, write{30, 30}, write{1025, 25})
}

func TestKilledDuringWrite(t *testing.T) {
	all, s := newBuffers(t), newSocket(Class{}, 1e6)
	all.Threads = mainThread{killedAt: 20}
	all.AddAndWrite(0, &s.buffer, 50)
	s.wantWrites(t)
	if all.Bytes() != 50 || all.NextWritable() != sim.Never {
		t.Errorf("%d bytes are writable at %d, want 50 that never are", all.Bytes(), all.NextWritable())
	}
}

// As in checkClientOutputBufferLimits, a limit applies once it is reached, and the soft limit for more than its time.
func TestLimits(t *testing.T) {
	halfSpeed := func(at sim.Time) sim.Time { return at / 2 }
	for _, tt := range []struct {
		name  string
		class Class
		want  []sim.Time
	}{
		{"none", Class{}, nil},
		{"below the hard limit", Class{Hard: 101}, nil},
		{"at the hard limit", Class{Hard: 100}, []sim.Time{10}},
		{"below the soft limit", Class{Soft: 101, SoftTime: 20}, nil},
		{"at the soft limit", Class{Soft: 100, SoftTime: 20}, []sim.Time{40}},
		{"on another clock", Class{Soft: 100, SoftTime: 20, Clock: halfSpeed}, []sim.Time{60}},
	} {
		all, s := newBuffers(t), newSocket(tt.class, 0)
		all.AddAndWrite(0, &s.buffer, 60)
		all.Add(10, &s.buffer, 40)
		for at := sim.Time(20); at < 100; at += 10 {
			all.EnforceLimits(at)
		}
		if !slices.Equal(s.closed, tt.want) || (all.Bytes() == 0) != (tt.want != nil) {
			t.Errorf("%s: closed at %v with %d bytes left, want %v", tt.name, s.closed, all.Bytes(), tt.want)
		}
	}
}
