package ranking

import (
	"fmt"
	"testing"

	"hotslot/result"
)

func TestTradeOffs(t *testing.T) {
	reference := result.Strategy{Nodes: []result.Node{{Role: "primary", Memory: 200}},
		Hardware: result.Hardware{"node.maxmemory": 1000},
		Cost:     result.Cost{Machines: 6, StoredKeys: 100},
		Workloads: []result.Workload{{Name: "a", CommandsPerRead: 1, CommandsPerWrite: 1}, {Name: "b",
			CommandsPerRead: 1}}}
	for _, tt := range []struct {
		name   string
		change func(*result.Strategy)
		want   string
	}{
		{"nothing", func(*result.Strategy) {}, "[]"},
		{"noise", func(s *result.Strategy) { s.Workloads[0].CommandsPerRead = 1.01 }, "[]"},
		{"machines saved", func(s *result.Strategy) { s.Cost.Machines = 2 }, "[{machines -4  0}]"},
		{"commands of one workload", func(s *result.Strategy) {
			s.Workloads[0].CommandsPerRead, s.Workloads[0].CommandsPerWrite = 16, 4
		}, "[{commands-per-read 16  0} {commands-per-write 4  0}]"},
		{"commands of several workloads", func(s *result.Strategy) {
			s.Workloads[0].CommandsPerRead, s.Workloads[1].CommandsPerRead = 16, 2.5
		}, "[{commands-per-read 16  0}]"},
		{"as many commands for reads and writes", func(s *result.Strategy) {
			s.Workloads[0].CommandsPerRead, s.Workloads[0].CommandsPerWrite = 16, 16
		}, "[{commands-per-operation 16  0}]"},
		{"copies", func(s *result.Strategy) {
			s.Changes, s.Cost.StoredKeys = map[string]any{"workload.a.copies": 4}, 400
		}, "[{stored-keys 4  0}]"},
		{"keys that the reference loses", func(s *result.Strategy) { s.Cost.StoredKeys = 400 }, "[]"},
		{"a higher maxmemory, however little is used", func(s *result.Strategy) {
			s.Hardware = result.Hardware{"node.maxmemory": 8000}
		}, "[{memory 8  0}]"},
		{"more memory with the same maxmemory", func(s *result.Strategy) {
			s.Nodes = []result.Node{{Role: "primary", Memory: 300}}
		}, "[]"},
		{"stale reads", func(s *result.Strategy) { s.Workloads[0].StaleRate, s.Workloads[0].StaleAge = 0.5, 210 },
			"[{stale-reads 0.5 a 210}]"},
	} {
		s := reference
		s.Workloads = append([]result.Workload{}, reference.Workloads...)
		tt.change(&s)
		var all []string
		for _, c := range tradeOffs(&s, &reference) {
			all = append(all, fmt.Sprintf("{%v %v %v %v}", c.Kind, c.Value, c.Subject, c.AgeUs))
		}
		if got := fmt.Sprint(all); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestAvoidedEvictionsAreNotACost(t *testing.T) {
	full, roomy := result.Cost{StoredKeys: 100, Evicted: 5}, result.Cost{StoredKeys: 140}
	if all := tradeOffs(&result.Strategy{Cost: roomy}, &result.Strategy{Cost: full}); len(all) > 0 {
		t.Errorf("got costs %v, want none", all)
	}
}

func TestOnlyAdditionalDatabaseReadsAreACost(t *testing.T) {
	base := &result.Strategy{Cost: result.Cost{OriginRate: 300}}
	for rate, want := range map[float64]int{260: 0, 300: 0, 400: 1} {
		if got := tradeOffs(&result.Strategy{Cost: result.Cost{OriginRate: rate}}, base); len(got) != want {
			t.Errorf("%v reads per second instead of 300: got costs %v, want %d", rate, got, want)
		}
	}
}

func TestLessDurabilityIsACost(t *testing.T) {
	synced := &result.Strategy{Cost: result.Cost{Durability: 3}}
	unsynced := &result.Strategy{Cost: result.Cost{Durability: 2}}
	if got := tradeOffs(unsynced, synced); len(got) != 1 || got[0].Kind != result.LostDurability {
		t.Errorf("weaker durability: got costs %v, want LostDurability", got)
	}
	if got := tradeOffs(synced, unsynced); got != nil {
		t.Errorf("stronger durability: got costs %v, want none", got)
	}
}

func tradeOffs(s, base *result.Strategy) []result.TradeOff { return comparison{s, base}.tradeOffs() }

func TestNegligibleStaleReadsAreNoPrice(t *testing.T) {
	s := &result.Strategy{Workloads: []result.Workload{{Name: "a", StaleRate: 4e-7}, {Name: "b", StaleRate: 1e-3}}}
	if got := staleReads(s); len(got) != 1 || got[0].Subject != "b" {
		t.Errorf("got %v, want only the stale reads of b", got)
	}
}
