package scenario

import (
	"strings"
	"testing"

	"hotslot/sim/slots"
)

func TestSlotAssignment(t *testing.T) {
	s, err := Parse("x", []byte(`
[cluster]
primaries = 3
slots     = ["0-99, 200-16383", "100-199", "none"]
[workload.w]
kind = "counter"
key  = "a"
rate = "1/s"
[strategy.now]
[strategy.four]
cluster.primaries = 4
`), Options{})
	if err != nil {
		t.Fatal(err)
	}
	now, four := s.Strategies[0].Settings.Cluster.Topology(), s.Strategies[1].Settings.Cluster.Topology()
	if table := now.Table(); table[99] != 0 || table[100] != 1 || table[199] != 1 || table[200] != 0 {
		t.Error("slots are not where the scenario says")
	}
	if *four.Table() != *slots.Even(4) {
		t.Error("slots for three primaries count for four")
	}
}

func TestInvalidSlotAssignment(t *testing.T) {
	for list, want := range map[string]string{
		`["0-99", "99-16383"]`:    "x:3: cluster.slots: slot 99 belongs to primary 0 and to primary 1",
		`["0-99", "101-16383"]`:   "x:3: cluster.slots: slot 100 belongs to no primary",
		`["0-99", "100-16384"]`:   `x:3: cluster.slots[1]: "100-16384" is not a range of slots`,
		`["0-99", 3]`:             "x:3: cluster.slots[1]: 3 is not text",
		`{ a = "0-99", b = "1" }`: "x:3: cluster.slots: a table is not text",
	} {
		_, err := Parse("x", []byte("[cluster]\nprimaries = 2\nslots = "+list+"\n[workload.w]\nkind='counter'\nkey='a'\nrate='1/s'"), Options{})
		if err == nil || !strings.HasPrefix(err.Error(), want) ||
			strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want %s", list, err, want)
		}
	}
}
