package reports

import (
	"testing"

	"hotslot/result"
)

func TestDescribeWait(t *testing.T) {
	for _, test := range []struct {
		waits  float64
		before *result.OtherWork
		want   string
	}{
		{20, nil, ""},
		{900, nil, "The thread was busy with background work, such as heartbeats, rather than other commands."},
		{900, &result.OtherWork{Commands: 1, Key: "a", KeyShare: 1}, "Meanwhile, the thread executed 1 other command."},
		{900, &result.OtherWork{Commands: 40, Key: "a", KeyShare: 0.9},
			"Meanwhile, the thread executed 40 other commands, 90% of them for a."},
		{900, &result.OtherWork{Cause: "forking for a snapshot", CauseMicros: 800},
			"Forking for a snapshot took 800 µs of the wait."},
		{900, &result.OtherWork{Cause: "HGETALL of big", CauseMicros: 800},
			"Other HGETALL calls on big took 800 µs of the wait."},
	} {
		o := result.Operation{Command: "HGETALL", Key: "big", Hops: []result.Hop{{Node: "primary 0", Execution: 1,
			Replied: test.waits + 1, Received: test.waits + 100, Reply: "OK", OtherWork: test.before}}}
		if got := OperationStory(&o).Steps[1].Text; got != test.want {
			t.Errorf("%+v: %q, want %q", test.before, got, test.want)
		}
	}
}
