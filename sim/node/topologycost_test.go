package node

import (
	"encoding/csv"
	"os"
	"strconv"
	"testing"

	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// What nodes tell of the cluster is as long as it was measured, and takes as long, within a factor,
// under the rules of three versions.
func TestSurveyCosts(t *testing.T) {
	file, err := os.Open("testdata/surveys.csv")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	r := csv.NewReader(file)
	r.Comment = '#'
	rows, err := r.ReadAll()
	if err != nil || len(rows) < 50 {
		t.Fatalf("%d rows, %v", len(rows), err)
	}
	c := redis7015()
	for _, row := range rows[1:] {
		number := func(i int) float64 {
			x, err := strconv.ParseFloat(row[i], 64)
			if err != nil {
				t.Fatal(err)
			}
			return x
		}
		rules, _, _ := gossip.Version(row[0])
		question, _ := wire.ParseCommand(row[4])
		size := measuredMap(int(number(1)), int(number(2)), int(number(3)), rules.ClusterSlotsOmitsEmpty)
		bytes, cost := c.topologyReply(question, &rules, size)
		if rules.CachesClusterSlots && question == wire.ClusterSlots {
			cost = keptCost(size.Nodes, bytes)
		}
		if got := float64(bytes) / number(5); got < 0.85 || got > 1.15 {
			t.Errorf("%v: %d bytes", row, bytes)
		}
		factor := 1.8 // of a map as redis-cli makes it
		if number(3) > 0 {
			factor = 2.4
		}
		if got := cost.Seconds() * 1e6 / number(6); got < 1/factor || got > factor {
			t.Errorf("%v: it takes %v", row, cost)
		}
	}
}

// measuredMap returns what there is to tell of a map that was measured.
func measuredMap(primaries, replicas, run int, hidden bool) gossip.TopologySize {
	c := gossip.TopologySize{Nodes: primaries * (1 + replicas), Primaries: primaries, Ranges: primaries}
	if run > 0 {
		c.Ranges = slots.Count / run
	}
	c.Listed = c.Ranges
	if !hidden {
		c.Listed += c.Ranges * replicas
	}
	return c
}
