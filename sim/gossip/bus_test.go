package gossip

import (
	"encoding/csv"
	"os"
	"strconv"
	"testing"
	"time"
	"unsafe"

	"hotslot/internal/testutil/tier"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// TestPingRates compares an idle cluster's ping rate with measurements of Redis 7.0.15 on a
// single host.
func TestPingRates(t *testing.T) {
	file, err := os.Open("testdata/gossip_rate.csv")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		primaries, _ := strconv.Atoi(row[0][:1])
		replicas, _ := strconv.Atoi(row[0][2:])
		timeout, _ := strconv.Atoi(row[1])
		want, _ := strconv.ParseFloat(row[3], 64)
		w := newWorld(t, "redis-7.0", 1, primaries, replicas, 0, config(time.Duration(timeout)*time.Millisecond))
		const length = 300
		w.run(length * time.Second)
		pings, pongs := float64(w.sent(Ping)), float64(w.sent(Pong))
		if got := pings / length / float64(len(w.nodes)); got < 0.95*want || got > 1.05*want {
			t.Errorf("%s at %d ms: got %.3f pings/s per node, want %.2f", row[0], timeout, got, want)
		}
		if pongs != pings {
			t.Errorf("%s at %d ms: got %.0f pongs, want %.0f (one per ping)", row[0], timeout, pongs, pings)
		}
		if e, ok := w.first(wire.EventPFAIL, -1); ok {
			t.Errorf("%s at %d ms: unexpected PFAIL in an idle cluster: %+v", row[0], timeout, e)
		}
	}
}

// TestPingRateMatchesSpec checks the example in the cluster specification ("Heartbeat and
// gossip messages"). With 100 nodes, a 60 s timeout and no gossiped pong times, each node
// pings every other one every 30 s, or 3.3 times per second. The once-per-second random ping
// picks the oldest of five nodes, on average 5/6 of the way through its interval, which adds
// 1/6 of a ping per second.
func TestPingRateMatchesSpec(t *testing.T) {
	tier.Slow(t)
	w := newWorld(t, "redis-3.0", 1, 50, 1, 0, config(time.Minute))
	w.run(2 * time.Minute)
	before := w.sent(Ping)
	w.run(7 * time.Minute)
	got := float64(w.sent(Ping)-before) / 300 / 100
	if got < 3.3 || got > 3.3+0.2 {
		t.Errorf("got %.3f pings/s per node, want 3.3 to 3.5", got)
	}
}

// TestReconnects checks the rate of connection attempts to dead nodes. Redis retries each one
// on every tick. With 100 nodes and a 15 s timeout, Valkey 9 retries ten per tick and the rest
// every 750 ms, or eight ticks.
func TestReconnects(t *testing.T) {
	for _, tt := range []struct {
		version string
		dead    int
		want    float64 // attempts per surviving node per tick
	}{{"redis-7.2", 40, 40}, {"valkey-9", 40, 10 + 30/8.}, {"redis-7.2", 1, 1}, {"valkey-9", 1, 1}} {
		w := newWorld(t, tt.version, 1, 50, 1, 0, config(15*time.Second))
		w.run(time.Second)
		for i := range tt.dead {
			w.kill(99 - i)
		}
		w.run(3 * time.Second)
		before := w.dials
		const length = 4 // a multiple of eight ticks
		w.run((3 + length) * time.Second)
		got := float64(w.dials-before) / float64(100-tt.dead) / (10 * length)
		if got < 0.97*tt.want || got > 1.01*tt.want {
			t.Errorf("%s, %d dead: got %.2f attempts per tick, want %.2f", tt.version, tt.dead, got, tt.want)
		}
	}
}

// TestBytes checks packet sizes against cluster.h.
func TestBytes(t *testing.T) {
	for _, tt := range []struct {
		version string
		packet  Packet
		want    int64
	}{
		{"redis-7.0", Packet{Type: Ping, Entries: make([]Entry, 3)}, 2568},
		{"redis-7.0", Packet{Type: Pong}, 2256},
		{"redis-7.2", Packet{Type: Pong, Entries: make([]Entry, 10)}, 3344},
		{"redis-7.2", Packet{Type: Meet, Forgotten: make([]Forgotten, 2)}, 2256 + 48 + 2*56},
		{"redis-8", Packet{Type: Ping}, 2256 + 96},
		{"redis-7.2", Packet{Type: Fail}, 2296},
		{"redis-7.2", Packet{Type: Update}, 4352},
		{"redis-7.2", Packet{Type: AuthRequest}, 2256},
		{"redis-7.2", Packet{Type: AuthAck}, 2256},
		{"redis-7.2", Packet{Type: MFStart}, 2256},
		{"redis-7.2", Packet{Type: Publish, Payload: 100}, 2364},
		{"valkey-8.0", Packet{Type: Publish, Payload: 100}, 124},
		{"valkey-8.0", Packet{Type: PublishShard, Payload: 100}, 124},
	} {
		behavior, _, _ := versions.Lookup(tt.version)
		env := &Env{Behavior: behavior}
		if got := env.Bytes(&tt.packet); got != tt.want {
			t.Errorf("%s: type %d has %d bytes, want %d", tt.version, tt.packet.Type, got, tt.want)
		}
	}
}

// TestGossipSections checks the number of entries in a gossip section, that no node appears
// twice, and that all nodes appear equally often when averaged over hash seeds.
func TestGossipSections(t *testing.T) {
	for _, tt := range []struct {
		version       string
		nodes, atMost int
		atLeast       float64 // minimum mean number of entries
	}{{"redis-7.0", 6, 3, 2.5}, {"redis-7.0", 100, 10, 9.99}, {"redis-3.0rc1", 100, 3, 3}, {"redis-3.0", 100, 10, 9.9},
		{"valkey-9", 100, 10, 9.99}, {"redis-7.0", 2, 0, 0}, {"redis-7.0", 3, 1, 0.7}} {
		w := newWorld(t, tt.version, 1, tt.nodes, 0, 0, config(15*time.Second))
		s := w.nodes[0]
		s.enter(0, &w.facts[0], &w.out)
		const sections = 3000
		counts, total := make([]int, tt.nodes), 0
		for i := range sections {
			s.chains, s.draws.hash = chains{}, s.draws.hash.Sub(i)
			p := s.newHeartbeat(Ping, 1)
			if len(p.Entries) > tt.atMost {
				t.Fatalf("%s: too many gossip entries (%d) for %d nodes", tt.version, len(p.Entries), tt.nodes)
			}
			seen := map[int]bool{}
			for _, e := range p.Entries {
				if seen[int(e.Node)] || e.Node == 0 || e.Node == 1 && w.env.SkipsReceiver {
					t.Fatalf("%s: unexpected or duplicate entry for node %d", tt.version, e.Node)
				}
				seen[int(e.Node)] = true
				counts[e.Node]++
				total++
			}
			w.env.Release(p)
		}
		if mean := float64(total) / sections; mean < tt.atLeast {
			t.Errorf("%s: too few gossip entries (mean %.2f) for %d nodes", tt.version, mean, tt.nodes)
		}
		for node := 2; node < tt.nodes; node++ {
			mean, times := float64(total)/float64(tt.nodes-1), float64(counts[node])
			if times < 0.7*mean || times > 1.3*mean {
				t.Errorf("%s: node %d appears %.0f times, want about %.0f", tt.version, node, times, mean)
			}
		}
	}
}

// BenchmarkIdle measures simulated seconds per wall-clock second for an idle cluster.
func BenchmarkIdle(b *testing.B) {
	for _, n := range []int{100, 1000, 2000} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			w := newWorld(b, "redis-7.2", 1, n/2, 1, 0, config(15*time.Second))
			w.run(20 * time.Second)
			before := w.sent(Ping)
			b.ReportAllocs()
			b.ResetTimer()
			for i := range b.N {
				w.run(time.Duration(21+i) * time.Second)
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "s/s")
			b.ReportMetric(float64(w.sent(Ping)-before)/float64(b.N)/float64(n), "pings/s/node")
		})
	}
}

// TestPeerSize guards the size of a peer, since a 2,000-node cluster has four million of them.
func TestPeerSize(t *testing.T) {
	if size := unsafe.Sizeof(peer{}); size != 48 {
		t.Errorf("sizeof(peer) = %d, want 48", size)
	}
}
