package node

import (
	"testing"

	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// A cycle can write more than one message can count: all of it gets to the replicas.
func TestLargeTurnIsReplicated(t *testing.T) {
	r := newRig(cost.Model{}, 0, 1)
	for n := range uint32(10) {
		r.request(0, wire.Message{Call: n, Command: wire.SET, Value: 512 << 20})
	}
	r.run()
	in, replicated := r.primary.Usage().BytesIn, r.replicas[0].Usage().BytesIn
	if in < 10*512<<20 || replicated != in {
		t.Errorf("the primary gets %d bytes, its replica %d", in, replicated)
	}
}
