package advice

import (
	"testing"

	"hotslot/internal/patch"
	"hotslot/result"
)

func TestPreventingTheTriggerConfirmsNothing(t *testing.T) {
	const text = `duration = "15s"
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "20/s", mix.set = 1 }
`
	for name, test := range map[string]struct {
		text   string
		change patch.Patch
	}{
		"manual failover": {`slo = "lost_writes == 0"
cluster = { kind = "sentinel", replicas = 1 }
client = { processes = 1, subscribe_to_sentinels = false }
event.e = { at = "2s", do = "failover", node = "sentinel 0" }`, patch.Set("cluster.replicas", 0)},
		"partition": {`slo = "lost_writes == 0"
cluster = { replicas = 1, node_timeout = "2s" }
event.e = { at = "2s", do = "partition", node = "primary 0", for = "6s" }`, patch.Set("cluster.node_timeout", "60s")},
		"migration": {`slo = "round_trips_per_op <= 1"
cluster.slots = ["0-4999", "5000-10999", "11000-16383"]
event.e = { at = "2s", do = "move-slots", node = "primary 0", slots = "5000-5400" }`,
			patch.Set("cluster.slots", patch.Default)},
	} {
		t.Run(name, func(t *testing.T) {
			a, c := tryOption(t, text+test.text, test.change)
			if e := a.plain.newRemoval(result.Suspect{Option: c.Name}, c.Result); e != nil {
				t.Errorf("the run explains a share of %v, want it to prove nothing", e.Share)
			}
		})
	}
}
