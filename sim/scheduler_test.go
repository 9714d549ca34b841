package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// wakeFunc adapts a function to the Actor interface.
type wakeFunc func(now Time)

func (f wakeFunc) Wake(now Time) { f(now) }

// A delivery records that actor "to" took message n.
type delivery struct {
	due Time
	to  ActorID
	n   int
}

// A plannedMessage gives the receiver of a message and its delay after the delivery that
// triggers it.
type plannedMessage struct{ delay, to int }

func drawPlan(t *rapid.T) []plannedMessage {
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) plannedMessage {
		return plannedMessage{rapid.IntRange(0, 5).Draw(t, "delay"), rapid.IntRange(0, 2).Draw(t, "to")}
	}), 20, 200).Draw(t, "messages")
}

// The scheduler must deliver in the same order as a linear search of a list. Each
// delivery posts two more messages, including some to the receiver itself and some with
// no delay.
func TestSchedulerAgainstList(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		messages := drawPlan(t)
		var want []delivery
		pending := []delivery{{0, 0, 0}}
		for posted := 1; len(pending) > 0; {
			first := slices.IndexFunc(pending, func(d delivery) bool {
				return d.due == slices.MinFunc(pending, func(a, b delivery) int { return int(a.due - b.due) }).due
			})
			d := pending[first]
			pending = slices.Delete(pending, first, first+1)
			want = append(want, d)
			for range 2 {
				if posted < len(messages) {
					l := messages[posted]
					pending = append(pending, delivery{d.due + Time(l.delay), ActorID(l.to), posted})
					posted++
				}
			}
		}
		if got := runPlan(messages); !slices.Equal(got, want) {
			t.Fatalf("delivered\n%v, want\n%v", got, want)
		}
	})
}

// runPlan posts the planned messages among three actors, each of which takes one message
// per wake-up, and returns the deliveries.
func runPlan(messages []plannedMessage) []delivery {
	s := NewScheduler[int]()
	var deliveries []delivery
	posted := 0
	post := func(now Time, to ActorID) {
		ref, m := s.New()
		*m = posted
		posted++
		s.Post(now, to, ref)
	}
	for id := range ActorID(3) {
		s.Register(wakeFunc(func(now Time) {
			ref, m, due := s.Take(id)
			if m == nil {
				return
			}
			deliveries = append(deliveries, delivery{due, id, *m})
			s.Free(ref)
			for range 2 {
				if posted < len(messages) {
					post(now+Time(messages[posted].delay), ActorID(messages[posted].to))
				}
			}
		}))
	}
	post(0, 0)
	s.Run(1000)
	return deliveries
}

// A scriptedActor logs its wake-ups and the messages that it takes.
type scriptedActor struct {
	s         *Scheduler[int]
	id        ActorID
	batchSize int                    // messages to take per wake-up
	actions   map[int]func(now Time) // extra action to run on the nth wake-up, counting from 1
	log       []string
}

func newScriptedActor(batchSize int) *scriptedActor {
	a := &scriptedActor{s: NewScheduler[int](), batchSize: batchSize, actions: map[int]func(Time){}}
	a.id = a.s.Register(a)
	return a
}

func (a *scriptedActor) Wake(now Time) {
	line := fmt.Sprint(int64(now), ":")
	for range a.batchSize {
		if ref, m, due := a.s.Take(a.id); m != nil {
			line += fmt.Sprintf(" %d due %d", *m, int64(due))
			a.s.Free(ref)
		}
	}
	a.log = append(a.log, line)
	if act := a.actions[len(a.log)]; act != nil {
		act(now)
	}
}

// post sends the actor one message for each time. The content of each message is its due
// time.
func (a *scriptedActor) post(at ...Time) {
	for _, at := range at {
		ref, m := a.s.New()
		*m = int(at)
		a.s.Post(at, a.id, ref)
	}
}

func (a *scriptedActor) check(t *testing.T, want ...string) {
	t.Helper()
	a.s.Run(100)
	if !slices.Equal(a.log, want) {
		t.Errorf("woken at %q, want %q", a.log, want)
	}
	if a.s.InUse() != 0 {
		t.Errorf("%d messages are left", a.s.InUse())
	}
}

func TestUntakenMessagesWakeAgain(t *testing.T) {
	a := newScriptedActor(1)
	a.post(10, 10, 20)
	a.check(t, "10: 10 due 10", "10: 10 due 10", "20: 20 due 20")
}

func TestHoldDelaysMessages(t *testing.T) {
	a := newScriptedActor(9)
	a.post(10, 20, 30, 60)
	a.actions[1] = func(Time) { a.s.Hold(a.id, 50) }
	a.check(t, "10: 10 due 10", "50: 20 due 20 30 due 30", "60: 60 due 60")
}

func TestHoldOutsideWake(t *testing.T) {
	a := newScriptedActor(9)
	a.post(10)
	a.s.Hold(a.id, 40)
	a.check(t, "40: 10 due 10")
}

func TestAlarmFiresDuringHold(t *testing.T) {
	a := newScriptedActor(0)
	a.post(10, 20)
	a.actions[1] = func(Time) { a.s.Hold(a.id, 50); a.s.SetAlarm(a.id, 30) }
	a.actions[2] = func(Time) { a.batchSize = 9 }
	a.check(t, "10:", "30:", "50: 10 due 10 20 due 20")
}

func TestAlarm(t *testing.T) {
	a := newScriptedActor(9)
	a.s.SetAlarm(a.id, 10)
	a.s.SetAlarm(a.id, 20) // replaces the first alarm
	a.actions[1] = func(Time) { a.s.SetAlarm(a.id, 20) }
	a.actions[2] = func(Time) { a.s.SetAlarm(a.id, 30); a.s.SetAlarm(a.id, Never); a.post(40) }
	a.check(t, "20:", "20:", "40: 40 due 40")
}

// An alarm and a message that are due at the same time cause only one wake-up.
func TestAlarmWithMessage(t *testing.T) {
	a := newScriptedActor(9)
	a.post(10)
	a.s.SetAlarm(a.id, 10)
	a.check(t, "10: 10 due 10")
}

func TestMessagesToSelf(t *testing.T) {
	a := newScriptedActor(1)
	a.post(10)
	a.actions[1] = func(now Time) { a.post(now+5, now, now+2) }
	a.check(t, "10: 10 due 10", "10: 10 due 10", "12: 12 due 12", "15: 15 due 15")
}

func TestRunStopsAtEnd(t *testing.T) {
	a := newScriptedActor(9)
	a.post(100, 101)
	a.s.Run(50)
	if a.s.Now() != 50 || len(a.log) != 0 {
		t.Errorf("at %v, woken at %q", a.s.Now(), a.log)
	}
	a.s.Run(100)
	var left []Time
	a.s.Pending(func(to ActorID, due Time, m *int) {
		if to != a.id || *m != int(due) {
			t.Errorf("message %d to actor %d due %v", *m, to, due)
		}
		left = append(left, due)
	})
	if want := []string{"100: 100 due 100"}; !slices.Equal(a.log, want) || !slices.Equal(left, []Time{101}) {
		t.Errorf("woken at %q, with messages still due at %v", a.log, left)
	}
	if a.s.InUse() != 1 || a.s.Events() != 2 {
		t.Errorf("%d messages in use, %d events", a.s.InUse(), a.s.Events())
	}
	NewScheduler[int]().Run(10) // must not panic without actors
}

func TestMessagesAreReused(t *testing.T) {
	s := NewScheduler[int]()
	ref, m := s.New()
	if s.At(ref) != m {
		t.Error("At and New return different addresses")
	}
	s.Free(ref)
	if again, _ := s.New(); again != ref {
		t.Errorf("freed handle %d, but New returned %d", ref, again)
	}
}

func TestMessagesDoNotMove(t *testing.T) {
	s := NewScheduler[int]()
	var messages []*int
	for i := range 3*chunkSize + 1 {
		ref, m := s.New()
		*m = i
		if ref != Ref(i) {
			t.Fatalf("message %d is numbered %d", i, ref)
		}
		messages = append(messages, m)
	}
	for i, m := range messages {
		if *m != i || s.At(Ref(i)) != m {
			t.Fatalf("message %d holds %d", i, *m)
		}
	}
}

func TestTrace(t *testing.T) {
	a := newScriptedActor(9)
	var traced []delivery
	a.s.Trace = func(at Time, to ActorID, m *int) { traced = append(traced, delivery{at, to, *m}) }
	a.post(10, 20)
	a.s.Hold(a.id, 30)
	a.check(t, "30: 10 due 10 20 due 20")
	if want := []delivery{{10, a.id, 10}, {20, a.id, 20}}; !slices.Equal(traced, want) {
		t.Errorf("traced %v, want %v", traced, want)
	}
}

func TestSchedulingInThePastPanics(t *testing.T) {
	a := newScriptedActor(9)
	a.s.Run(50)
	ref, _ := a.s.New()
	mustPanic(t, "a message due in the past", func() { a.s.Post(49, a.id, ref) })
	mustPanic(t, "an alarm in the past", func() { a.s.SetAlarm(a.id, 49) })
	a.s.Post(50, a.id, ref)
	a.s.SetAlarm(a.id, 50)
	a.check(t, "50: 0 due 50")
}

func TestTooManyMessages(t *testing.T) {
	s := NewScheduler[int]()
	s.messages.chunks = make([][]int, (refMask+1)/chunkSize)
	defer func() {
		if r := recover(); r != ErrTooManyMessages {
			t.Errorf("panic with %v", r)
		}
	}()
	s.New()
}

func TestFingerprint(t *testing.T) {
	run := func(messages ...Time) uint64 {
		a := newScriptedActor(9)
		a.post(messages...)
		a.s.Run(100)
		return a.s.Fingerprint()
	}
	if first, again := run(10, 20), run(10, 20); first != again {
		t.Error("identical runs have different fingerprints")
	}
	for _, other := range [][]Time{{}, {10}, {10, 21}, {10, 20, 20}, {10, 10}} {
		if run(10, 20) == run(other...) {
			t.Errorf("messages due at %v have the same fingerprint as messages due at 10 and 20", other)
		}
	}
}

func TestWarmSchedulerDoesNotAllocate(t *testing.T) {
	s := NewScheduler[[12]uint64]()
	for id := range ActorID(5) {
		s.Register(wakeFunc(func(now Time) {
			for ref, m, _ := s.Take(id); m != nil; ref, m, _ = s.Take(id) {
				m[0]++
				s.Free(ref)
				ref, again := s.New()
				again[0] = m[0]
				s.Post(now.Add(time.Duration(10+Mix(m[0])%100)), (id+1)%5, ref)
			}
			s.Hold(id, now+20)
			s.SetAlarm(id, now+15)
		}))
	}
	for i := range uint64(100) {
		ref, m := s.New()
		m[0] = i << 32
		s.Post(0, ActorID(i%5), ref)
	}
	s.Run(1_000_000)
	before := s.Events()
	if n := testing.AllocsPerRun(10, func() { s.Run(s.Now() + 10_000) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
	if s.Events() < before+10_000 {
		t.Errorf("only %d events", s.Events()-before)
	}
}

func TestTakeAllMergesRingAndOverflow(t *testing.T) {
	a := newScriptedActor(0)
	for i := range uint64(200) {
		a.post(Time(Mix(i) % 100))
	}
	if a.s.actors[a.id].mailbox.overflow.isEmpty() {
		t.Fatal("no message went to the overflow heap")
	}
	early := a.s.TakeAll(a.id, 49, nil)
	all := a.s.TakeAll(a.id, 99, early)
	if len(all) != 200 || !slices.IsSortedFunc(all, Delivery.Compare) {
		t.Fatalf("took %d of 200 messages: %v", len(all), all)
	}
	if n := len(early); all[n-1].Due > 49 || all[n].Due <= 49 {
		t.Errorf("TakeAll(49) stopped between times %d and %d", all[n-1].Due, all[n].Due)
	}
}

func TestKeepWakesAgain(t *testing.T) {
	a := newScriptedActor(0)
	a.post(10)
	a.actions[1] = func(now Time) {
		d := a.s.TakeAll(a.id, now, nil)[0]
		a.s.Free(d.Ref())
		a.s.Keep(a.id, d)
		a.s.Hold(a.id, 30)
	}
	a.check(t, "10:", "30:")
}

// A restless actor wakes itself again at once.
type restless struct{ s *Scheduler[int] }

func (r restless) Wake(now Time) { r.s.SetAlarm(0, now) }

func TestStalledClockPanics(t *testing.T) {
	s := NewScheduler[int]()
	s.woken = wakeupsPerCheck - 1000 // Skip most of the wait for the first check.
	s.SetAlarm(s.Register(restless{s}), 0)
	defer func() {
		if r := recover(); r != ErrStalled {
			t.Errorf("recovered %v, want ErrStalled", r)
		}
	}()
	s.Run(1)
}
