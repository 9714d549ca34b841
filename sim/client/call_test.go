package client

import (
	"testing"

	"hotslot/sim/wire"
)

// A batch fails with the error that reaches its process first.
func TestFirstErrorCounts(t *testing.T) {
	var k call
	k.judge(30, wire.Connection)
	k.judge(10, wire.OK)
	k.judge(20, wire.ClusterDown)
	k.judge(25, wire.TryAgain)
	if k.verdict != wire.ClusterDown {
		t.Errorf("it fails with %v", k.verdict)
	}
}
