package keyspace

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An expiryFixture is a node whose keys all expire at the same time. Half of the keys are
// in slot 1, which another node owns.
type expiryFixture struct {
	DB
	view *slots.Table
}

func newExpiryFixture(keys int, expire sim.Time) *expiryFixture {
	at := slices.Repeat([]sim.Time{expire}, keys)
	view := new(slots.Table)
	view[1] = 1
	d := Dataset{Count: keys, ExpireAt: at, Slots: make([]slots.Slot, keys)}
	for key := range d.Slots {
		d.Slots[key] = slots.Slot(key % 2)
	}
	return &expiryFixture{New(&Keys{Dataset: d, Costs: &Costs{EvictSample: 150, Expire: 1900}}, 0, 0),
		view}
}

// cycle runs one expire cycle and returns its duration.
func (x *expiryFixture) cycle(at sim.Time, limit time.Duration) time.Duration {
	_, end := x.ActiveExpireCycle(at, limit, x.view, 0)
	return end.Sub(at)
}

// remaining returns the number of undeleted keys owned by this node and by the other one.
func (x *expiryFixture) remaining() (own, others int) {
	for key, at := range x.Expires.At {
		switch {
		case at == 0:
		case key%2 == 0:
			own++
		default:
			others++
		}
	}
	return own, others
}

// With many expired keys, a slow cycle stops after 25 ms. A fast cycle stops after 1 ms and
// runs at most once every 2 ms.
func TestExpireCycleTimeLimit(t *testing.T) {
	const keys = 100_000
	x := newExpiryFixture(2*keys, 1000)
	for _, tt := range []struct{ at, limit, from, to time.Duration }{
		{0, SlowCycle, 25 * time.Millisecond, 26 * time.Millisecond},
		{time.Second, FastCycle, time.Millisecond, 2 * time.Millisecond},
		{time.Second + 1900*time.Microsecond, FastCycle, 0, 0},
		{time.Second + 2*time.Millisecond, FastCycle, time.Millisecond, 2 * time.Millisecond},
	} {
		took := x.cycle(sim.Time(time.Minute).Add(tt.at), tt.limit)
		if took < tt.from || took > tt.to || !x.expiring.timedOut {
			t.Errorf("cycle at %v took %v, want %v to %v and a timeout", tt.at, took, tt.from, tt.to)
		}
	}
	cycles := 2
	for at := sim.Time(time.Hour); x.expiring.timedOut; at = at.Add(100 * time.Millisecond) {
		x.cycle(at, SlowCycle)
		cycles++
	}
	if own, others := x.remaining(); own > 0 || others != keys || cycles < 8 || cycles > 12 {
		t.Errorf("after %d cycles, %d own and %d foreign keys remain; want 8 to 12 cycles that delete only own keys",
			cycles, own, others)
	}
}

// With no expired keys, a slow cycle samples 20 keys and the fast cycle is skipped.
func TestExpireCycleWithoutExpiredKeys(t *testing.T) {
	x := newExpiryFixture(1000, sim.Time(time.Hour))
	if slow, fast := x.cycle(0, SlowCycle), x.cycle(1000, FastCycle); slow != 20*x.Costs.EvictSample || fast != 0 {
		t.Errorf("slow cycle took %v and fast cycle %v, want 20 samples and 0", slow, fast)
	}
}

// Keys without a TTL do not slow down the expiry of the few that have one.
func TestExpireCycleWithFewTTLs(t *testing.T) {
	x := newExpiryFixture(200_000, sim.Never)
	for key := range wire.Key(200) {
		x.Expires.Set(2*key, 1000)
	}
	x.cycle(2000, SlowCycle)
	if own, _ := x.remaining(); own != 100_000-200 {
		t.Errorf("one cycle deleted %d of 200 expired keys", 100_000-own)
	}
}

// A node that owned no keys starts expiring them as soon as it acquires a slot.
func TestExpireCycleAfterMigration(t *testing.T) {
	x := newExpiryFixture(100, 1000)
	x.view[0] = 1
	for range 3 {
		x.cycle(2000, SlowCycle)
	}
	x.view[1] = 0
	x.cycle(2000, SlowCycle)
	if own, others := x.remaining(); own != 50 || others > 0 {
		t.Errorf("%d keys remain in the foreign slot and %d in the acquired slot, want 50 and 0", own, others)
	}
}

// An expired key is not found and is deleted only once.
func TestLookupKey(t *testing.T) {
	x := newExpiryFixture(2, 1000)
	if found, _ := x.LookupKey(999, 0, 0); !found {
		t.Error("key not found before its expiry time")
	}
	if found, expired := x.LookupKey(1000, 0, 0); found || !expired {
		t.Error("key not reported as expired at its expiry time")
	}
	_, first := x.DeleteExpired(1000, 0)
	_, second := x.DeleteExpired(1000, 0)
	if !first || second {
		t.Errorf("DeleteExpired returned %v then %v, want true then false", first, second)
	}
}

// Expired keys are discovered gradually when mixed with live ones. With 1,000 expired keys
// among 10,000 that had a one-day TTL, redis-server 7.0.15 had 834, 588, 233 and 0 left
// after 6, 16, 30 and 50 seconds.
func TestActiveExpiryRateMatchesRedis(t *testing.T) {
	const expired, period = 1000, 100 * time.Millisecond
	x := newExpiryFixture(11*expired, sim.Never-1)
	x.view[1] = 0
	for key := range expired {
		x.Expires.At[key] = 1000
	}
	want := map[time.Duration]int{6 * time.Second: 834, 16 * time.Second: 588, 30 * time.Second: 233,
		50 * time.Second: 0}
	for after := period; after <= 50*time.Second; after += period {
		x.cycle(sim.Time(after), SlowCycle)
		left := 0
		for _, at := range x.Expires.At[:expired] {
			if at > 0 {
				left++
			}
		}
		if measured, ok := want[after]; ok && max(left-measured, measured-left) > expired/20 {
			t.Errorf("%d keys remain after %v, want about %d as in Redis", left, after, measured)
		}
	}
}

// permute must produce every number exactly once.
func TestPermuteIsBijective(t *testing.T) {
	for width := range 12 {
		seen := make([]bool, 1<<width)
		for place := range seen {
			n := permute(uint64(place), width)
			seen[n] = true
			if got := unpermute(n, width); got != uint64(place) {
				t.Errorf("width %d: unpermute(permute(%d)) = %d", width, place, got)
			}
		}
		if slices.Contains(seen, false) {
			t.Errorf("width %d: some numbers are never produced", width)
		}
	}
}
