package cluster

import (
	"encoding/csv"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A migrationSpec describes a migration from primary 0 to primary 1 of an idle cluster.
type migrationSpec struct {
	slots []slots.Range
	keys  int    // keys per slot
	value uint32 // bytes per value
	tool  migration.Tool

	elements uint32 // elements per value, for collections
}

// fieldBytes is the size of one field ("f:%d" and "v:%d") of the hash in the
// measurements.
const fieldBytes = 16

// config returns a configuration with loopback latency in which the migration starts at
// 1s.
func (m *migrationSpec) config() Config {
	c := redisConfig(client.Topology{Primaries: 3}, 0, 20*time.Second)
	c.Version, c.Network.Latency = "redis-7.0", sim.Constant(5*time.Microsecond)
	c.Client = client.Config{Processes: 1, InitialSlotMap: client.SlotMapCurrent, ReadFrom: client.FromPrimary}
	c.Events = []fault.Event{{Name: "move", When: at(1), Do: fault.DoMoveSlots,
		Nodes: selectNodes(fault.AtPrimary, 1), Ranges: m.slots, Tool: m.tool}}
	for _, r := range m.slots {
		for slot := int(r.First); slot <= int(r.Last); slot++ {
			for range m.keys {
				c.Keys.Slots = append(c.Keys.Slots, slots.Slot(slot))
				c.Keys.Values = append(c.Keys.Values, m.value)
			}
			c.Keys.SlotBytes[slot] = int64(m.keys) * int64(m.value+wire.KeyBytes)
		}
	}
	c.Keys.Count = len(c.Keys.Slots)
	if m.elements > 0 {
		c.Keys.Elements = slices.Repeat([]uint32{m.elements}, c.Keys.Count)
	}
	return c
}

// addKey adds a key with a 10-byte value to the given slot.
func addKey(c *Config, slot slots.Slot) wire.Key {
	k := &c.Keys
	k.Count, k.Slots, k.Values = k.Count+1, append(k.Slots, slot), append(k.Values, 10)
	if k.Elements != nil {
		k.Elements = append(k.Elements, 0)
	}
	return wire.Key(k.Count - 1)
}

// runMigration runs cl and returns its first migration, failing the test unless it
// succeeded.
func runMigration(t *testing.T, cl *Cluster) *operator.Migration {
	t.Helper()
	run(t, cl)
	m := cl.Operator.Migrations()[0]
	if m.Ended == sim.Never || m.Stopped || m.Moved != m.Slots {
		t.Fatalf("migration incomplete: moved %d of %d slots, failure %+v", m.Moved, m.Slots, m.FirstFailure)
	}
	return m
}

// near reports whether d is within a relative tolerance of micros microseconds.
func near(d time.Duration, micros, tolerance float64) bool {
	x := float64(d) / float64(time.Microsecond)
	return x >= micros*(1-tolerance) && x <= micros*(1+tolerance)
}

// readMeasurements returns the rows of a CSV file in testdata, without the header.
func readMeasurements(t *testing.T, file string) [][]string {
	t.Helper()
	f, err := os.Open("testdata/redis-7.0.15/" + file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows[1:]
}

func floatColumn(t *testing.T, row []string, column int) float64 {
	t.Helper()
	x, err := strconv.ParseFloat(row[column], 64)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

// This test compares the simulator with redis-cli migrating one slot over loopback. It
// checks the total time and the time per MIGRATE, as reported by INFO commandstats on the
// source.
func TestMigrationSpeed(t *testing.T) {
	tier.Slow(t)
	for _, row := range readMeasurements(t, "migration_speed.csv") {
		tool := migration.RedisCLI()
		tool.Batch = int(floatColumn(t, row, 3))
		x := migrationSpec{
			slots: []slots.Range{{First: 4748, Last: 4748}},
			keys:  int(floatColumn(t, row, 1)),
			tool:  tool,
		}
		if row[2] != "" {
			x.value = uint32(floatColumn(t, row, 2))
		} else {
			x.value, x.elements = 100_000*fieldBytes, 100_000
		}
		c := x.config()
		addPeriodic(&c, 4*time.Millisecond, wire.GET, addKey(&c, 4747), 0)
		cl := New(c)
		m := runMigration(t, cl)
		wall, call := m.Ended.Sub(m.Started), m.ExecTime[wire.MIGRATE]/time.Duration(m.Commands[wire.MIGRATE])
		if !near(wall, floatColumn(t, row, 5)*1e6, 0.25) || !near(call, floatColumn(t, row, 22), 0.25) {
			t.Errorf("%s, batch size %d: took %v in total and %v per MIGRATE; want %ss and %sµs ± 25%%", row[0],
				tool.Batch, wall, call, row[5], row[22])
		}
		longest := cl.Nodes[1].Usage().LongestImport
		if x.elements > 0 && !near(longest, floatColumn(t, row, 23), 0.25) {
			t.Errorf("%s: longest RESTORE took %v, want %sµs ± 25%%", row[0], longest, row[23])
		}
		// A read of another key on the source waits for at most one MIGRATE plus any
		// earlier work. The measured maximum is comparable only when MIGRATE is slow,
		// since machine noise dominates it otherwise.
		worst := cl.Recorders[0].Latency.Max()
		if worst < call/2 || worst > 2*call+time.Millisecond ||
			x.elements > 0 && !near(worst, floatColumn(t, row, 13)*1e3, 0.25) {
			t.Errorf("%s, batch size %d: max read latency = %v with %v per MIGRATE; measured %sms",
				row[0], tool.Batch, worst, call, row[13])
		}
	}
}

// This test compares the duration of one MIGRATE with loopback measurements, for values
// from 10 bytes to a hash with a million fields. Each measurement is the fastest of
// several trials, or the CPU time of both servers if other processes disturbed every
// trial.
func TestMigrateDurationBySize(t *testing.T) {
	for _, row := range readMeasurements(t, "migrate.csv") {
		keys, took := int(floatColumn(t, row, 2)), floatColumn(t, row, 3)
		tool := migration.RedisCLI()
		tool.Batch = keys
		x := migrationSpec{
			slots:    []slots.Range{{First: 4748, Last: 4748}},
			keys:     2 * keys,
			value:    uint32(floatColumn(t, row, 0)),
			elements: uint32(floatColumn(t, row, 1)),
			tool:     tool,
		}
		m := runMigration(t, New(x.config()))
		call := m.ExecTime[wire.MIGRATE] / time.Duration(m.Commands[wire.MIGRATE])
		if !near(call, took, 0.45) {
			t.Errorf("%d keys of %s bytes and %s fields: MIGRATE took %v, want %vµs ± 45%%",
				keys, row[0], row[1], call, took)
		}
	}
}

// The valkey.io article "atomic-slot-migration" counts three round trips per batch of
// keys, one of them between the nodes, and four more per slot. redis-cli adds three per
// slot: one more GETKEYSINSLOT, and a SETSLOT to each of the other two primaries.
func TestMigrationRoundTrips(t *testing.T) {
	const slotsMoved, keys = 100, 100 * 160
	for minimal, perSlot := range map[bool]int{true: 4, false: 7} {
		tool := migration.RedisCLI()
		tool.Minimal = minimal
		x := migrationSpec{slots: []slots.Range{{First: 0, Last: slotsMoved - 1}}, keys: 160, value: 10, tool: tool}
		c := x.config()
		c.Topology.Primaries = 4
		m := runMigration(t, New(c))
		trips := m.Commands[wire.SETSLOT] + m.Commands[wire.GETKEYSINSLOT] + 2*m.Commands[wire.MIGRATE]
		if want := perSlot*slotsMoved + 3*keys/10; int(trips) != want || m.Keys != keys {
			t.Errorf("%d round trips for %d keys, want %d for %d", trips, m.Keys, want, keys)
		}
	}
}

// The keys that a sample leaves out take memory only on the node that has their slot.
func TestUnsampledKeysFollowTheirSlot(t *testing.T) {
	const weight, value = 1000, 1000
	m := migrationSpec{slots: []slots.Range{{First: 7, Last: 7}}, keys: 10, value: value,
		tool: migration.Tool{Batch: 10, Timeout: time.Minute}}
	c := m.config()
	c.Node.Maxmemory = 100e6
	c.Keys.Samples = []keyspace.Sample{{End: wire.Key(m.keys), Weight: weight}}
	for _, slot := range []slots.Slot{8, 8000, 16000} { // one for each primary
		addKey(&c, slot)
	}
	cl := New(c)
	checkOwner := func(owner int) {
		t.Helper()
		for i := range cl.Nodes {
			if bytes := cl.DataBytes(i); (bytes > float64(m.keys*weight*value)) != (i == owner) {
				t.Errorf("primary %d uses %.0f bytes while primary %d has the slot", i, bytes, owner)
			}
		}
	}
	checkOwner(0)
	runMigration(t, cl)
	checkOwner(1)
}
