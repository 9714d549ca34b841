package client

import (
	"testing"

	"hotslot/sim/wire"
)

// A batch fails with the error that reaches its process first.
func TestFirstErrorCounts(t *testing.T) {
	var k call
	k.keepFirstError(30, wire.Connection)
	k.keepFirstError(10, wire.OK)
	k.keepFirstError(20, wire.ClusterDown)
	k.keepFirstError(25, wire.TryAgain)
	if k.verdict != wire.ClusterDown {
		t.Errorf("it fails with %v", k.verdict)
	}
}
