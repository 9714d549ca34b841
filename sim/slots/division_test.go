package slots

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"testing"

	"hotslot/internal/testutil/tier"
)

// loopback returns the server names used in spymemcached's tests.
func loopback(n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf("127.0.0.1:%d", 10000+i)
	}
	return names
}

// TestKetamaMatchesSpymemcached uses the test vectors of spymemcached's KetamaNodeLocatorTest.
// The numeric keys originally come from libketama.
func TestKetamaMatchesSpymemcached(t *testing.T) {
	four, five := newRing(loopback(4), ketamaPoints), newRing(loopback(5), ketamaPoints)
	for _, tt := range []struct {
		ring   ring
		key    string
		server uint16
	}{
		{four, "dustin", 0}, {four, "noelani", 2}, {four, "some other key", 0},
		{four, "V5XS8C8N", 3}, {four, "8KR2DKR2", 3}, {four, "L9KH6X4X", 3}, // these wrap around past the last point
		{five, "dustin", 0}, {five, "noelani", 2}, {five, "some other key", 4},
		{five, "36", 2}, {five, "10037", 3}, {five, "22051", 1}, {five, "49044", 4},
	} {
		if got := tt.ring.server(digest(tt.key)); got != tt.server {
			t.Errorf("%q maps to server %d on a ring of %d points, want %d", tt.key, got, len(tt.ring), tt.server)
		}
	}
	if last := four[len(four)-1].hash; last != 4294887009 {
		t.Errorf("last point = %d, want 4294887009", last)
	}
}

// shares returns each server's share of the hash space, relative to an even share.
func (c ring) shares(servers int) []float64 {
	shares := make([]float64, servers)
	before := c[len(c)-1].hash
	for _, p := range c {
		shares[p.server] += float64(p.hash-before) / (1 << 32) * float64(servers)
		before = p.hash
	}
	return shares
}

// TestKetamaSpread compares the standard deviation and 99% range of the servers' shares with
// those published by Lamping and Veach ("A Fast, Minimal Memory, Consistent Hash Algorithm",
// 2014). The value for 160 points is extrapolated, since the deviation falls with the square
// root of the number of points.
func TestKetamaSpread(t *testing.T) {
	const servers, rings = 1000, 6
	for _, tt := range []struct {
		points               int
		deviation, low, high float64
	}{
		{10, 0.3151810, 0.37, 1.98},
		{100, 0.0996996, 0.76, 1.28},
		{ketamaPoints, 0.0996996 * math.Sqrt(100./ketamaPoints), 0, 0},
	} {
		t.Run(strconv.Itoa(tt.points), func(t *testing.T) {
			if tt.points > 10 {
				tier.Slow(t)
			}
			var all []float64
			for i := range rings {
				names := make([]string, servers)
				for j := range names {
					names[j] = fmt.Sprintf("cache-%d-%d:11211", i, j)
				}
				all = append(all, newRing(names, tt.points).shares(servers)...)
			}
			squares := 0.0
			for _, share := range all {
				squares += (share - 1) * (share - 1)
			}
			slices.Sort(all)
			deviation, low, high := math.Sqrt(squares/float64(len(all))), all[len(all)/200], all[len(all)-len(all)/200]
			if math.Abs(deviation/tt.deviation-1) > 0.02 {
				t.Errorf("%d points: standard deviation = %.4f, want %.4f", tt.points, deviation, tt.deviation)
			}
			if tt.high > 0 && (math.Abs(low/tt.low-1) > 0.03 || math.Abs(high/tt.high-1) > 0.03) {
				t.Errorf("%d points: 99%% range of shares = %.2f to %.2f, want %.2f to %.2f",
					tt.points, low, high, tt.low, tt.high)
			}
		})
	}
}

func TestDivision(t *testing.T) {
	for _, by := range []Distribution{HashSlots, Modula, Ketama} {
		for _, n := range []int{1, 3, 16} {
			d := Division{Primaries: n, By: by}
			table, find := d.Table(), d.Finder()
			keys := make([]int, n)
			for i := range 10_000 {
				slot := find.Of(fmt.Sprintf("user:%d", i))
				keys[table[slot]]++
				if by != HashSlots && (int(slot) >= n || table[slot] != Owner(slot)) {
					t.Fatalf("%+v: key in slot %d with owner %d, want the slot to equal the server index", d, slot,
						table[slot])
				}
				if tagged := find.Of(fmt.Sprintf("cart:{user:%d}", i)); tagged != slot {
					t.Fatalf("%+v: tagged key is in slot %d, want %d", d, tagged, slot)
				}
			}
			for server, count := range keys {
				if mean := 10_000 / n; count < mean/2 || count > 2*mean {
					t.Errorf("%+v: server %d has %d of 10000 keys, want a roughly even share", d, server, count)
				}
			}
		}
	}
}

// TestKetamaAddServer checks that adding a server moves keys only to that server.
func TestKetamaAddServer(t *testing.T) {
	before, after := Division{Primaries: 4, By: Ketama}.Finder(), Division{Primaries: 5, By: Ketama}.Finder()
	moved := 0
	for i := range 10_000 {
		key := fmt.Sprintf("user:%d", i)
		if a, b := before.Of(key), after.Of(key); a != b {
			moved++
			if b != 4 {
				t.Fatalf("%s moved from server %d to %d, want moves only to server 4", key, a, b)
			}
		}
	}
	if moved < 1500 || moved > 2500 {
		t.Errorf("%d of 10000 keys moved, want about 20%%", moved)
	}
}

// TestPlacementMatchesTwemproxy compares the placement of user:0 to user:2999 with that of
// Twemproxy 0.5.0 with "hash: md5" (dev/realbench/alternatives).
func TestPlacementMatchesTwemproxy(t *testing.T) {
	for _, tt := range []struct {
		by    Distribution
		first Slot  // server of user:0
		keys  []int // by server
	}{
		{Ketama, 2, []int{1027, 959, 1014}},
		{Ketama, 2, []int{229, 229, 293, 243, 229, 255, 282, 248, 275, 218, 272, 227}},
		{Modula, 2, []int{1065, 981, 954}},
		{Modula, 5, []int{248, 262, 283, 271, 227, 225, 250, 254, 238, 296, 238, 208}},
	} {
		finder := Division{Primaries: len(tt.keys), By: tt.by}.Finder()
		keys := make([]int, len(tt.keys))
		for i := range 3000 {
			keys[finder.Of("user:"+strconv.Itoa(i))]++
		}
		if first := finder.Of("user:0"); first != tt.first || !slices.Equal(keys, tt.keys) {
			t.Errorf(
				"distribution %d: got server %d and keys %v, want %d and %v",
				tt.by,
				first,
				keys,
				tt.first,
				tt.keys,
			)
		}
	}
}
