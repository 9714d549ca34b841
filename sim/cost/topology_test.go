package cost

import (
	"encoding/csv"
	"os"
	"strconv"
	"testing"

	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// Reply sizes are within 15% of measurements on three server versions, and costs
// are within a factor of about two.
func TestTopologyReply(t *testing.T) {
	file, err := os.Open("testdata/topology.csv")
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
		behavior, _, _ := versions.Lookup(row[0])
		query, _ := wire.ParseCommand(row[4])
		size := topologySize(int(number(1)), int(number(2)), int(number(3)), behavior.ClusterSlotsOmitsEmpty)
		bytes, cost := c.TopologyReply(query, &behavior, size)
		if behavior.CachesClusterSlots && query == wire.ClusterSlots {
			cost = CachedTopologyReply(size.Nodes, bytes)
		}
		if got := float64(bytes) / number(5); got < 0.85 || got > 1.15 {
			t.Errorf("%v: %d bytes", row, bytes)
		}
		factor := 1.8 // for one slot range per primary
		if number(3) > 0 {
			factor = 2.4
		}
		if got := cost.Seconds() * 1e6 / number(6); got < 1/factor || got > factor {
			t.Errorf("%v: it takes %v", row, cost)
		}
	}
}

// topologySize describes a measured cluster. If rangeLen is 0, each primary owns
// one contiguous slot range.
func topologySize(primaries, replicas, rangeLen int, omitReplicas bool) gossip.TopologySize {
	c := gossip.TopologySize{Nodes: primaries * (1 + replicas), Primaries: primaries, Ranges: primaries}
	if rangeLen > 0 {
		c.Ranges = slots.Count / rangeLen
	}
	c.Listed = c.Ranges
	if !omitReplicas {
		c.Listed += c.Ranges * replicas
	}
	return c
}
