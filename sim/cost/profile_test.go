package cost

import (
	"encoding/csv"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// readMeasurements returns the rows of a CSV file in testdata, without the header.
func readMeasurements(t *testing.T, name string) [][]string {
	t.Helper()
	f, err := os.Open("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r := csv.NewReader(f)
	r.Comment, r.FieldsPerRecord = '#', -1
	rows, err := r.ReadAll()
	if err != nil || len(rows) < 2 {
		t.Fatalf("%s: read %d rows, err = %v", name, len(rows), err)
	}
	return rows[1:]
}

func parseFloat(t *testing.T, s string) float64 {
	t.Helper()
	x, err := strconv.ParseFloat(s, 64)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func micros(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

// The measurements are usec_per_call from INFO commandstats for hashes of 10 to
// a million fields. They exclude parsing and writing the reply.
func TestHashCosts(t *testing.T) {
	c := redis7015()
	for _, row := range readMeasurements(t, "redis-7.0.15/collections.csv") {
		fields, read := parseFloat(t, row[0]), parseFloat(t, row[1])
		del, unlink := parseFloat(t, row[4]), parseFloat(t, row[5])
		hash := &c.Elements[keyspace.Hash]
		if got := micros(hash.Read.Of(uint32(fields))); fields >= 100 && (got < read/1.35 || got > read*1.35) {
			t.Errorf("HGETALL of %v fields takes %.0f µs, measured %v", fields, got, read)
		}
		if got := micros(hash.Free.Of(uint32(fields))); fields >= 1000 && (got < del/1.5 || got > del*1.5) {
			t.Errorf("DEL of %v fields takes %.0f µs, measured %v", fields, got, del)
		}
		if got := micros(c.LazyFree); fields > 64 && unlink > 10 && (got < unlink/1.35 || got > unlink*1.35) {
			t.Errorf("UNLINK of %v fields takes %.0f µs, measured %v", fields, got, unlink)
		}
	}
}

// These measurements come from a machine with heavy memory contention, so the
// test only compares each type with a hash of the same size.
func TestCollectionCostsRelativeToHash(t *testing.T) {
	c := redis7015()
	var hashRatio [2]float64 // measured / modeled, for reading and freeing
	for _, row := range readMeasurements(t, "redis-7.0.15/collection_types.csv") {
		typ := keyspace.Type(slices.Index(keyspace.Types(), row[0]))
		for i, element := range []keyspace.ElementCost{c.Elements[typ].Read, c.Elements[typ].Free} {
			ratio := parseFloat(t, row[2+i]) / micros(element.Of(uint32(parseFloat(t, row[1]))))
			if typ == keyspace.Hash {
				hashRatio[i] = ratio
				continue
			}
			low := 1 / 1.7
			if typ == keyspace.List && i == 1 {
				low = 0.1 // Freeing a list element takes less than the model's minimum of 1 ns.
			}
			if r := ratio / hashRatio[i]; r < low || r > 1.7 {
				t.Errorf("%v: column %d is %.2f times the modeled cost, relative to a hash", row, 2+i, r)
			}
		}
	}
}

// The measurements are the CPU time per SET in pipelines of 50, with zero to two
// replicas. Each is the best of eight rounds on a busy machine.
func TestReplicationCosts(t *testing.T) {
	c := redis7015()
	withoutReplicas := map[float64]float64{} // by value size
	for _, row := range readMeasurements(t, "redis-7.0.15/replicas.csv") {
		size, replicas, measured := parseFloat(t, row[0]), parseFloat(t, row[1]), parseFloat(t, row[2])
		if replicas == 0 {
			withoutReplicas[size] = measured
			continue
		}
		set := wire.Message{Command: wire.SET, Keys: 1, Size: int64(size)}
		got := withoutReplicas[size] + float64(c.ReplicationFeed) +
			replicas*float64(set.RequestBytes()*c.ReplicationByte)/1000
		if got < 0.85*measured || got > 1.15*measured {
			t.Errorf("SET of %v bytes with %v replicas takes %.0f ns, measured %v", size, replicas, got, measured)
		}
	}
}

// PUBLISH costs the node that it is sent to one copy for every other node. Package
// experiment checks what those nodes spend.
func TestPublishCosts(t *testing.T) {
	const connections = 50
	c := redis7015()
	for _, row := range readMeasurements(t, "publish.csv") {
		links, measured := int(parseFloat(t, row[0]))-1, parseFloat(t, row[1])
		got := (c.Cycle+c.LinkWrites(links))/connections + c.Read + c.Write + c.Commands[wire.PUBLISH].Base +
			c.SendCopies(links, int64(100*links))
		if micros(got) < 0.85*measured || micros(got) > 1.15*measured {
			t.Errorf("with %d other nodes, PUBLISH takes %v, measured %.2f µs", links, got, measured)
		}
	}
}
