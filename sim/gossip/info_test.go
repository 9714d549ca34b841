package gossip

import (
	"encoding/hex"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"hotslot/internal/scenario/schema"
	"hotslot/sim/resp"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
)

// sample returns a reply recorded from a real server, with its timestamps shifted to just
// after Epoch.
func sample(t *testing.T, name string) string {
	text, err := os.ReadFile("testdata/redis-7.0.15/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile(`\b179607(\d{7})\b`).ReplaceAllString(string(text), "170000$1")
}

// fromSample builds the State of the node marked "myself" in a CLUSTER NODES reply.
func fromSample(t *testing.T, text string) *State {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	behavior, _, _ := versions.Lookup("redis-7.0")
	env := &Env{Config: schema.Default[Config](), Behavior: behavior}
	layout := &Layout{Slots: new(slots.Table), Epochs: make([]uint64, len(lines))}
	numbers, self := map[string]slots.Owner{"-": slots.None}, slots.None
	for i, line := range lines {
		f := strings.Fields(line)
		var name Name
		id, err := hex.DecodeString(f[0])
		if err != nil {
			t.Fatal(err)
		}
		copy(name.ID[:], id)
		host, port, _ := strings.Cut(f[1], ":")
		port, _, _ = strings.Cut(port, "@")
		name.Host = host
		name.Port, _ = strconv.Atoi(port)
		env.Names = append(env.Names, name)
		numbers[f[0]] = slots.Owner(i)
		if strings.Contains(f[2], "myself") {
			self = slots.Owner(i)
		}
	}
	for i, line := range lines {
		f := strings.Fields(line)
		primaryID := slots.Owner(i)
		if f[3] != "-" {
			primaryID = numbers[f[3]]
		}
		layout.PrimaryOf = append(layout.PrimaryOf, primaryID)
		if primaryID == slots.Owner(i) {
			layout.Epochs[i], _ = strconv.ParseUint(f[6], 10, 64)
		}
		for _, r := range f[8:] {
			first, last, _ := strings.Cut(r, "-")
			a, _ := strconv.Atoi(first)
			b, _ := strconv.Atoi(last)
			for slot := a; slot <= b; slot++ {
				layout.Slots[slot] = slots.Owner(i)
			}
		}
	}
	s := New(env, self, layout)
	for i, line := range lines {
		node, f := slots.Owner(i), strings.Fields(line)
		ping, _ := strconv.ParseInt(f[4], 10, 64)
		pong, _ := strconv.ParseInt(f[5], 10, 64)
		s.pong[i] = millis(pong - Epoch)
		if ping > 0 {
			s.setPing(node, millis(ping-Epoch))
		}
		s.setFlag(node, FAIL, strings.Contains(f[2]+",", "fail,"))
		if f[7] == "disconnected" {
			s.dropLink(node)
		}
	}
	s.currentEpoch = 6
	return s
}

// loadCounters sets the packet counters from a CLUSTER INFO reply.
func (s *State) loadCounters(info string) {
	for line := range strings.Lines(info) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		count, _ := strconv.ParseUint(value, 10, 64)
		for _, m := range messageTypes {
			switch name {
			case "cluster_stats_messages_" + m.name + "_sent":
				s.Sent[m.typ] = count
			case "cluster_stats_messages_" + m.name + "_received":
				s.Received[m.typ] = count
			}
		}
	}
}

// TestRepliesMatchRedis compares CLUSTER replies byte for byte with those recorded from Redis
// 7.0.15.
func TestRepliesMatchRedis(t *testing.T) {
	nodes, info := sample(t, "cluster_nodes.txt"), sample(t, "cluster_info.txt")
	s := fromSample(t, nodes)
	s.loadCounters(info)
	shards := sample(t, "cluster_shards_resp2_raw.txt")
	offsets := regexp.MustCompile(`(?s)id\n([0-9a-f]{40})\n.*?replication-offset\n(\d+)`)
	facts := ReplStatus{}
	for _, m := range offsets.FindAllStringSubmatch(shards, -1) {
		offset, _ := strconv.ParseUint(m[2], 10, 64)
		for _, node := range s.roster {
			if s.id(node) != m[1] {
				continue
			}
			s.peer[node].offset = offset
			if node == s.self {
				facts.Offset = offset
			}
		}
	}
	for _, tt := range []struct{ name, got, want string }{
		{"CLUSTER NODES", s.ClusterNodes(), nodes},
		{"CLUSTER INFO", s.ClusterInfo(), info},
		{"CLUSTER SLOTS", resp.FormatRaw(s.ClusterSlots(&facts)), sample(t, "cluster_slots_raw.txt")},
		{"CLUSTER SHARDS", resp.FormatRaw(s.ClusterShards(&facts)), shards},
	} {
		if tt.got != tt.want {
			t.Errorf("%s:\n%s\nwant\n%s", tt.name, tt.got, tt.want)
		}
	}
}

// TestTopologySize checks that TopologySize agrees with the actual replies after random
// changes to the slot table.
func TestTopologySize(t *testing.T) {
	for _, version := range []string{"redis-6.2", "redis-7.0"} {
		rapid.Check(t, func(rt *rapid.T) {
			s := fromSample(t, sample(t, "cluster_nodes.txt"))
			s.env.Behavior, _, _ = versions.Lookup(version)
			facts := ReplStatus{Offset: rapid.Uint64Range(0, 1).Draw(rt, "offset")}
			var primaries []slots.Owner
			for _, node := range s.roster {
				s.peer[node].offset = rapid.Uint64Range(0, 1).Draw(rt, "peer offset")
				if s.isPrimary(node) {
					primaries = append(primaries, node)
				} else if node != s.self && rapid.Bool().Draw(rt, "failed") {
					s.set(node, FAIL)
				}
			}
			for range 3 {
				for _, slot := range rapid.SliceOf(rapid.Uint16Range(0, slots.Count-1)).Draw(rt, "slots") {
					s.setOwner(singleSlot(slots.Slot(slot)),
						rapid.SampledFrom(append(primaries, slots.None)).Draw(rt, "owner"))
				}
				c := s.TopologySize(&facts)
				if got := strings.Count(resp.FormatRaw(s.ClusterSlots(&facts)), "\n"); got != 2*c.Ranges+4*c.Listed {
					rt.Fatalf("%s: CLUSTER SLOTS has %d lines, which does not match %+v", version, got, c)
				}
				if got := strings.Count(s.ClusterNodes(), "\n"); got != c.Nodes {
					rt.Fatalf("%s: CLUSTER NODES has %d lines, which does not match %+v", version, got, c)
				}
			}
		})
	}
}

// TestRepliesMatchRedisWhenDown is like TestRepliesMatchRedis for a cluster that is down
// because a primary and its replica have failed.
func TestRepliesMatchRedisWhenDown(t *testing.T) {
	nodes, info := sample(t, "cluster_nodes_down.txt"), sample(t, "cluster_info_down.txt")
	s := fromSample(t, nodes)
	s.loadCounters(info)
	s.out = new(Out)
	s.updateClusterState()
	if got := s.ClusterNodes(); got != nodes {
		t.Errorf("CLUSTER NODES:\n%s\nwant\n%s", got, nodes)
	}
	if got := s.ClusterInfo(); got != info {
		t.Errorf("CLUSTER INFO:\n%s\nwant\n%s", got, info)
	}
}
