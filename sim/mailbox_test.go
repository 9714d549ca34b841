package sim

import (
	"cmp"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// insertSorted is the reference implementation of the priority queues: a slice that is
// stably sorted by due time.
func insertSorted(sorted []event, k event) []event {
	sorted = append(sorted, k)
	slices.SortStableFunc(sorted, func(a, b event) int { return cmp.Compare(a.Due, b.Due) })
	return sorted
}

// nthEvent returns an event with the given due time and sequence number n.
func nthEvent(at, n int) event { return event{Time(at), uint64(n) << refBits} }

func TestBefore(t *testing.T) {
	ascending := []event{{0, 0}, {0, 1}, {0, 1<<64 - 1}, {1, 0}, {1, 1}, {Never - 1, 5}, {Never, 0}, never}
	for i, a := range ascending {
		for j, b := range ascending {
			if got := before(a, b) == 1; got != (i < j) {
				t.Errorf("before(%v, %v) is %v", a, b, got)
			}
		}
	}
}

func TestHeapAgainstSort(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var h eventHeap
		var sorted []event
		pushes := rapid.SliceOfN(rapid.IntRange(-10, 20), 50, 200).Draw(t, "due times; negative means pop")
		for n, at := range append(pushes, slices.Repeat([]int{-1}, len(pushes))...) {
			if at >= 0 {
				h.push(nthEvent(at, n))
				sorted = insertSorted(sorted, nthEvent(at, n))
			} else if len(sorted) > 0 {
				if got := h.pop(); got != sorted[0] {
					t.Fatalf("removed %v, want %v", got, sorted[0])
				}
				sorted = sorted[1:]
			}
		}
		if len(h) != len(sorted) {
			t.Fatalf("%d left, want %d", len(h), len(sorted))
		}
	})
}

// The due times move back and forth, which exercises both the ring and the overflow heap.
func TestMailboxAgainstSort(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var b mailbox
		var sorted []event
		clock := 0
		for n, step := range rapid.SliceOfN(rapid.IntRange(-30, 10), 50, 300).Draw(t, "steps") {
			if step >= -20 {
				clock = max(0, clock+step)
				b.push(nthEvent(clock, n))
				sorted = insertSorted(sorted, nthEvent(clock, n))
			}
			if now := Time(clock + step); now >= 0 && step%3 == 0 {
				got, ok := b.take(now)
				if want := len(sorted) > 0 && sorted[0].Due <= now; ok != want {
					t.Fatalf("take at %d of %v: %v", now, sorted, ok)
				} else if ok {
					if got != sorted[0] {
						t.Fatalf("removed %v, want %v", got, sorted[0])
					}
					sorted = sorted[1:]
				}
			}
			checkMailbox(t, &b, sorted)
		}
	})
}

func checkMailbox(t *rapid.T, b *mailbox, sorted []event) {
	first := never
	if len(sorted) > 0 {
		first = sorted[0]
	}
	var all []event
	b.each(func(k event) { all = insertSorted(all, k) })
	slices.SortFunc(all, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.Due, b.Due), cmp.Compare(a.order, b.order))
	})
	if b.first() != first || !slices.Equal(all, sorted) {
		t.Fatalf("first %v of %v; want %v", b.first(), all, sorted)
	}
}

func TestTournamentAgainstLinearSearch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var w tournament
		var events []event
		for n, at := range rapid.SliceOfN(rapid.IntRange(-5, 30), 30, 200).
			Draw(t, "due times; negative means add an actor") {
			if at < 0 || len(events) == 0 {
				w.add()
				events = append(events, never)
				continue
			}
			id := rapid.IntRange(0, len(events)-1).Draw(t, "actor")
			events[id] = nthEvent(at, n)
			if at == 30 {
				events[id] = never
			}
			w.set(ActorID(id), events[id])
			if got, want := w.first(), earliest(events); got != want {
				t.Fatalf("first of %v is %v", events, got)
			}
		}
	})
}

// earliest finds the first event by linear search.
func earliest(events []event) event {
	least := never
	for _, k := range events {
		if k.Due < least.Due || k.Due == least.Due && k.order < least.order {
			least = k
		}
	}
	return least
}
