package scenario

import (
	"strings"
	"testing"
)

func TestNewAddressesOutOfScope(t *testing.T) {
	const base = `cluster.restart_address = "new"
workload.w = { kind = "keys", keys = "k:%d", rate = "10/s" }
event.e = { at = "1s", do = "kill", node = "primary 0" }
`
	for extra, want := range map[string]string{
		"cluster.kind = \"sentinel\"\ncluster.replicas = 1": `not simulated for cluster.kind = "sentinel"`,
		`cluster.gossip = false`:                            "requires the cluster bus",
		`workload.n = { kind = "keys", keys = "c", rate = "9/s", mix.publish = 1, subscribers = 1 }`: "subscribers",
	} {
		_, err := Parse("s.toml", []byte(base+extra), Options{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", extra, err, want)
		}
	}
}

// "all" means all nodes, so such an event would crash no process.
func TestCrashClientRejectsNodes(t *testing.T) {
	_, err := Parse("s.toml", []byte(`workload.w = { kind = "keys", keys = "k:%d", rate = "10/s" }
event.e = { at = "1s", do = "crash-client", node = "all" }`), Options{})
	if err == nil || !strings.Contains(err.Error(), `Set node = "clients"`) {
		t.Errorf("got %v, want an error that suggests clients", err)
	}
}

func TestClientsMustBeInTheirZone(t *testing.T) {
	const base = `cluster.zones = 3
workload.w = { kind = "keys", keys = "k:%d", rate = "10/s" }
event.e = { at = "1s", do = "crash-client", node = "clients in zone 1" }
`
	for more, isValid := range map[string]bool{"": true, "client.zones = [0]": false, "client.processes = 1": false} {
		if _, err := Parse("s.toml", []byte(base+more), Options{}); (err == nil) != isValid {
			t.Errorf("with %q, got the error %v", more, err)
		}
	}
}
