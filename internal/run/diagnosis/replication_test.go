package diagnosis

import "testing"

func TestIsSplitBrain(t *testing.T) {
	for _, test := range []struct {
		name      string
		promotion promotion
		want      bool
	}{
		{"a partition cuts the primary off", promotion{partitioned: true}, true},
		{"the primary crashes during a partition", promotion{partitioned: true, wasDown: true}, false},
		{"CLUSTER FAILOVER", promotion{manual: true}, false},
		{"CLUSTER FAILOVER during a partition", promotion{manual: true, partitioned: true}, false},
		{"SENTINEL FAILOVER", promotion{manual: true, unannounced: true}, true},
	} {
		if got := isSplitBrain(test.promotion); got != test.want {
			t.Errorf("%s: got %t, want %t", test.name, got, test.want)
		}
	}
}
