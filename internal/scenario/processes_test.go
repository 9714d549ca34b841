package scenario

import (
	"slices"
	"strings"
	"testing"

	"hotslot/sim/wire"
)

const ownProcesses = `
cluster.zones = 3
client = { processes = 2, zones = [0, 1] }
workload.api = { kind = "keys", keys = "a:%d", count = 100, rate = "1k/s" }
workload.feed = { kind = "keys", keys = "f:%d", count = 100, rate = "1k/s", processes = 3 }
workload.acme = { part_of = "feed", keys = "acme:%d", share = 0.1 }
workload.zeta = { part_of = "feed", keys = "zeta:%d", share = 0.1, processes = 2, zone = 2 }
`

func TestOwnProcesses(t *testing.T) {
	s := &parse(t, ownProcesses).Strategies[0].Settings
	for name, want := range map[string]wire.ProcessRange{
		"api": {}, "feed": {First: 2, Count: 3}, "acme": {First: 2, Count: 3}, "zeta": {First: 5, Count: 2},
	} {
		if got := s.Workload(name).OwnProcesses(); got != want {
			t.Errorf("%s has the processes %+v, want %+v", name, got, want)
		}
	}
	c := s.AllClients()
	if want := []int{0, 1, 0, 1, 0, 2, 2}; c.Processes != 7 || c.Reserved != 5 || !slices.Equal(c.Zones, want) {
		t.Errorf("%d of %d processes are reserved, with the zones %v; want 5 of 7, and %v",
			c.Reserved, c.Processes, c.Zones, want)
	}
}

func crash(target string) string {
	return `event.crash={ at = "1s", do = "crash-client", node = "` + target + `" }`
}

func TestOwnProcessesErrors(t *testing.T) {
	for set, want := range map[string]string{
		"workload.zeta.zone=3":          "there is no zone 3",
		"workload.acme.zone=1":          "feed runs in the same processes",
		"workload.zeta.processes=10000": "10005 client processes in all",
		crash("client 2"):               `client.processes is 2, numbered from 0. For a workload's own processes`,
		crash("client 2 of zeta"):       "that workload has 2",
		crash("client 0 of api"):        `no workload named "api" has processes of its own`,
	} {
		_, err := Parse("x", []byte(ownProcesses), Options{Set: []string{set}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", set, err, want)
		}
	}
}

func TestWorkloadsOfAnApplicationShareItsProcesses(t *testing.T) {
	s, err := parseApplication("processes = 4", "incr,views; get,a:#")
	if err != nil {
		t.Fatal(err)
	}
	settings := &s.Strategies[0].Settings
	if n := len(settings.Workloads); n != 2 || settings.AllProcesses() != 14 {
		t.Errorf("%d workloads have %d processes in all, want 2 and 14", n, settings.AllProcesses())
	}
}
