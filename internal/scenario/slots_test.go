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
		t.Error("slot owners differ from cluster.slots")
	}
	if *four.Table() != *slots.Even(4) {
		t.Error("a slot list for three primaries was applied to four")
	}
}

func TestInvalidSlotAssignment(t *testing.T) {
	for list, want := range map[string]string{
		`["0-99", "99-16383"]`:    "x:3: cluster.slots: slot 99 is assigned to both primary 0 and primary 1",
		`["0-99", "101-16383"]`:   "x:3: cluster.slots: slot 100 is not assigned to any primary",
		`["0-99", "100-16384"]`:   `x:3: cluster.slots[1]: "100-16384" is not a slot range`,
		`["0-99", 3]`:             "x:3: cluster.slots[1]: 3 is not a quoted string",
		`{ a = "0-99", b = "1" }`: "x:3: cluster.slots: a table is not a quoted string",
	} {
		_, err := Parse("x", []byte("[cluster]\nprimaries = 2\nslots = "+list+
			"\n[workload.w]\nkind='counter'\nkey='a'\nrate='1/s'"), Options{})
		if err == nil || !strings.HasPrefix(err.Error(), want) ||
			strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want %s", list, err, want)
		}
	}
}
