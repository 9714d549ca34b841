package cluster

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/resp"
	"hotslot/sim/slots"
)

// These patterns match a real server's CLUSTER INFO reply and one line of CLUSTER NODES.
// See the samples in sim/gossip/testdata.
var (
	infoPattern = regexp.MustCompile(
		`^cluster_state:(ok|fail)\r\ncluster_slots_assigned:\d+\r\ncluster_slots_ok:\d+\r\n` +
			`cluster_slots_pfail:\d+\r\ncluster_slots_fail:\d+\r\ncluster_known_nodes:\d+\r\ncluster_size:\d+\r\n` +
			`cluster_current_epoch:\d+\r\ncluster_my_epoch:\d+\r\n` +
			`(cluster_stats_messages_[a-z-]+_sent:[1-9]\d*\r\n)*cluster_stats_messages_sent:\d+\r\n` +
			`(cluster_stats_messages_[a-z-]+_received:[1-9]\d*\r\n)*cluster_stats_messages_received:\d+\r\n` +
			`total_cluster_links_buffer_limit_exceeded:0\r\n$`)
	nodeLinePattern = regexp.MustCompile(`^[0-9a-f]{40} [0-9.]+:\d+@\d+ ` +
		`(myself,)?(master|slave)(,fail\?|,fail)?(,nofailover)? ` +
		`(-|[0-9a-f]{40}) \d+ \d+ \d+ (connected|disconnected)( \d+(-\d+)?)*$`)
)

// CLUSTER INFO, CLUSTER NODES and CLUSTER SLOTS must be well formed and agree with each
// other at all times, even while nodes are killed, restarted and partitioned and slots
// are reassigned.
func TestClusterInfoIsConsistent(t *testing.T) {
	replies, down, suspects, open := 0, 0, 0, 0
	seeds := tier.Pick(t, 1, 4)
	for seed := range uint64(seeds) {
		c := idleConfig(seed, time.Second, 40*time.Second)
		c.Events = []fault.Event{
			{Name: "kill", When: at(3), Do: fault.DoKill, Nodes: selectNodes(fault.AtPrimary, 0), For: 8 * time.Second},
			{
				Name:  "cut",
				When:  at(14),
				Do:    fault.DoPartition,
				Nodes: selectNodes(fault.AtPrimary, 1),
				For:   6 * time.Second,
			},
			{Name: "take", When: at(25), Do: fault.DoDelSlots, Nodes: selectNodes(fault.AtAll, 0),
				Ranges: []slots.Range{{First: 100, Last: 101}, {First: 9000, Last: 9000}}},
			{Name: "give", When: at(28), Do: fault.DoAddSlots, Nodes: selectNodes(fault.AtPrimary, 2),
				Ranges: []slots.Range{{First: 100, Last: 101}}},
			{Name: "stop", When: at(32), Do: fault.DoKill, Nodes: []fault.Selector{
				{Kind: fault.AtPrimary, I: 2}, {Kind: fault.AtReplica, I: 2}}},
		}
		cl := New(c)
		jitter := sim.NewStream(seed, "instants")
		for i := range uint64(200) {
			cl.Sched.Run(sim.Time(i)*sim.Time(200*time.Millisecond) + sim.Time(sim.Below(jitter.At(i), 2e8)))
			for id, n := range cl.Nodes {
				if !n.Up() {
					continue
				}
				facts := gossip.ReplStatus{Offset: n.Offset()}
				info, nodes := n.GossipState().ClusterInfo(), n.GossipState().ClusterNodes()
				if err := checkReplies(info, nodes, resp.FormatRaw(n.GossipState().ClusterSlots(&facts))); err != nil {
					t.Fatalf("seed %d, node %d at %v: %v\n%s%s", seed, id, cl.Sched.Now(), err, info, nodes)
				}
				replies++
				down += strings.Count(info, "cluster_state:fail")
				suspects += strings.Count(nodes, "fail?")
				open += 1 - strings.Count(info, "cluster_slots_assigned:16384")
			}
		}
	}
	if replies < 750*seeds || down < 25*seeds || 2*suspects < 25*seeds || open < 25*seeds {
		t.Errorf("too little coverage: %d replies, %d with the cluster down, %d PFAIL flags, %d with unassigned slots",
			replies, down, suspects, open)
	}
}

// checkReplies returns an error if a node's replies to CLUSTER INFO, NODES and SLOTS are
// malformed or contradict each other.
func checkReplies(info, nodes, ranges string) error {
	if !infoPattern.MatchString(info) {
		return fmt.Errorf("malformed CLUSTER INFO")
	}
	numbers := map[string]int{}
	for line := range strings.Lines(info) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		numbers[strings.TrimPrefix(name, "cluster_")], _ = strconv.Atoi(value)
	}
	for _, direction := range []string{"_sent", "_received"} {
		sum := 0
		for name, n := range numbers {
			if name != "stats_messages"+direction && strings.HasSuffix(name, direction) {
				sum += n
			}
		}
		if sum != numbers["stats_messages"+direction] {
			return fmt.Errorf("got %d messages%s, but the per-type counts sum to %d",
				numbers["stats_messages"+direction], direction, sum)
		}
	}
	owned := map[string]int{} // slot counts by owner health
	owners := map[string]string{}
	myself, lines := 0, strings.Split(strings.TrimSuffix(nodes, "\n"), "\n")
	for _, line := range lines {
		if !nodeLinePattern.MatchString(line) {
			return fmt.Errorf("malformed CLUSTER NODES line %q", line)
		}
		f := strings.Fields(line)
		myself += strings.Count(f[2], "myself")
		health := "ok"
		switch {
		case strings.Contains(f[2], "fail?"):
			health = "pfail"
		case strings.Contains(f[2], "fail"):
			health = "fail"
		}
		for _, r := range f[8:] {
			first, last, two := strings.Cut(r, "-")
			if !two {
				last = first
			}
			a, _ := strconv.Atoi(first)
			z, _ := strconv.Atoi(last)
			owned[health] += z - a + 1
			if owners[first+"\n"+last] != "" {
				return fmt.Errorf("slots %s are listed twice", r)
			}
			owners[first+"\n"+last] = f[0]
		}
	}
	assigned := owned["ok"] + owned["pfail"] + owned["fail"]
	switch {
	case myself != 1 || len(lines) != numbers["known_nodes"]:
		return fmt.Errorf("CLUSTER NODES has %d lines, %d flagged myself; want 1 myself and %d lines",
			len(lines), myself, numbers["known_nodes"])
	case assigned != numbers["slots_assigned"] || owned["ok"] != numbers["slots_ok"] ||
		owned["pfail"] != numbers["slots_pfail"] || owned["fail"] != numbers["slots_fail"]:
		return fmt.Errorf("CLUSTER NODES lists %d slots (%v), which disagrees with CLUSTER INFO", assigned, owned)
	}
	for r, owner := range owners {
		at := strings.Index("\n"+ranges, "\n"+r+"\n")
		if at < 0 {
			return fmt.Errorf("slots %q are not in CLUSTER SLOTS", r)
		}
		if f := strings.Split(ranges[at:], "\n"); f[4] != owner {
			return fmt.Errorf("slots %q: owner is %s in CLUSTER SLOTS but %s in CLUSTER NODES", r, f[4], owner)
		}
	}
	return nil
}
