package advice

import (
	"testing"

	"hotslot/result"
)

func TestAdviceForJobQueue(t *testing.T) {
	for want, settings := range map[string]string{
		"more-consumers": `rate = "1k/s", consumers = 15, processing_time = "20ms"`,
		"more-queues":    `rate = "7k/s", consumers = 120, processing_time = "5ms"`,
	} {
		a, err := find(`
duration = "1s"
warmup = "200ms"
node.costs = "redis-7.0.15"
workload.jobs = { preset = "bullmq", ` + settings + " }")
		if err != nil {
			t.Fatal(err)
		}
		if len(a.Mitigations) == 0 || a.Mitigations[0].Name != want || a.Mitigations[0].Outcome != result.Works {
			t.Errorf("got %+v, want %s to work", a.Mitigations, want)
		}
	}
}
