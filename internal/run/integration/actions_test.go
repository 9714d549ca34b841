package integration

import (
	"os"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

// Omitting a fault does not solve the problem that it causes, whereas omitting an operation is a strategy.
func TestOmittedFaultIsAnotherQuestion(t *testing.T) {
	tier.Slow(t)
	file, err := os.ReadFile("testdata/fault-removed.toml")
	if err != nil {
		t.Fatal(err)
	}
	const slowDisk = `do = "slow-disk", node = "primary 0", block_time = "300ms", for = "1s"`
	for action, isFault := range map[string]bool{
		slowDisk: true,
		`do = "stall", node = "primary 0", block_time = "300ms"`: true,
		`do = "flushall", node = "primary 0"`:                    true,
		`do = "crash-client", node = "clients"`:                  true,
		`do = "monitor", node = "primary 0"`:                     false,
		`do = "move-slots", node = "primary 1", slots = "0-9"`:   false,
	} {
		r := run(t, parse(t, strings.Replace(string(file), slowDisk, action, 1)), Options{})
		if got := r.Strategies[0].Accounting.Events[0].Trigger.IsFault; got != isFault {
			t.Errorf("%s: IsFault = %v, want %v", action, got, isFault)
		}
		mustHappen := isFault || strings.Contains(action, "move-slots")
		if got := r.Strategies[1].OtherQuestion; (got != nil) != mustHappen {
			t.Errorf("%s: without the event, OtherQuestion = %v", action, got)
		}
	}
}
