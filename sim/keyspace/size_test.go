package keyspace

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hotslot/sim/slots"
	"hotslot/sim/versions"
)

// Strings must match measurements from redis-server 7.0.15 exactly.
func TestStringSizesMatchRedis(t *testing.T) {
	_, numbers := readMeasurements(t, "memory")
	for _, x := range numbers {
		length, used := x[1], x[2]
		if got := clusterOverhead.EntryBytes(16, Hash, 0, length); got != used {
			t.Errorf("%d-byte string uses %d bytes, want %d", length, got, used)
		}
	}
}

// The files are written by dev/realbench. The model is fitted to the grid, and the random sizes check it.
func TestSizesMatchServers(t *testing.T) {
	files, _ := filepath.Glob("testdata/memory/*.csv")
	if len(files) == 0 {
		t.Fatal("no measurements")
	}
	for _, file := range files {
		release := strings.TrimSuffix(filepath.Base(file), ".csv")
		t.Run(release, func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			rows, near := map[string]int{}, map[string]int{}
			for _, row := range strings.Fields(string(text))[1:] {
				group, off := checkSize(t, overheadOf(release), row)
				rows[group]++
				if off <= 0.1 {
					near[group]++
				}
			}
			t.Logf("within 10%%: %v of %v", near, rows)
			for group, n := range rows {
				if 100*near[group] < 97*n {
					t.Errorf("%s: only %d of %d sizes are within 10%%", group, near[group], n)
				}
			}
		})
	}
}

// checkSize compares the model with one measurement, and returns its group and the relative error.
func checkSize(t *testing.T, h Overhead, row string) (group string, off float64) {
	var valueType, encoding string
	var elements, size, ttl, keys, used uint32
	_, err := fmt.Sscan(strings.ReplaceAll(row, ",", " "),
		&group, &valueType, &elements, &size, &ttl, &keys, &encoding, &used)
	if err != nil {
		t.Fatal(err)
	}
	data := Dataset{Count: 1, Slots: []slots.Slot{0}, Values: []uint32{elements * size},
		NameLengths: []NameLength{{Bytes: 16}}}
	if kind := slices.Index(Types(), valueType); kind >= 0 {
		data.Types, data.Elements = []Type{Type(kind)}, []uint32{elements}
	}
	db := DB{Keys: &Keys{Dataset: data, Overhead: h}}
	// Valkey counts a TTL toward the limit of an embedded string, which the model does not.
	if got := db.Encoding(0); got != encoding && (ttl == 0 || valueType != "string") {
		t.Errorf("%s: the encoding is %s", row, got)
	}
	got := float64(db.SizeOf(0))
	if ttl > 0 {
		got += float64(h.TTL)
	}
	if group == "slots" {
		var occupied slots.Set
		for i := range keys {
			occupied.Add(slots.Of(fmt.Sprintf("key:%012d", i)))
		}
		got += float64(h.Slot) * float64(occupied.Len()) / float64(keys)
	} else {
		got += float64(h.Slot) / float64(keys)
	}
	off = math.Abs(got/float64(used) - 1)
	if off > 0.15 {
		t.Errorf("%s: the key uses %.0f bytes", row, got)
	}
	return group, off
}

func overheadOf(release string) Overhead {
	behavior, _, _ := versions.Lookup(versions.Profile(release))
	return Overhead(behavior.Memory)
}

// clusterOverhead is the memory overhead of Redis 7.0.15 in cluster mode.
var clusterOverhead = overheadOf("redis-7.0.15")
