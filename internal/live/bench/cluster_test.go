package bench

import (
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/testutil/realserver"
)

// A server with a timeout closes the connection that is idle during a run.
func TestRemoveKeysReconnects(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		server := p.Start(t)
		c, err := connect(t.Context(), "redis://127.0.0.1:"+server.Port, newPrefix(), evidence.LiveOptions{})
		if err != nil {
			t.Fatal(err)
		}
		defer c.close()
		for range 2 {
			server.Text("set " + c.prefix + "a 1")
			if err := c.removeKeys(); err != nil || server.Text("keys *") != "[]" {
				t.Fatalf("error %v, and %s remains", err, server.Text("keys *"))
			}
			server.Text("client kill addr " + c.nodes[0].admin.socket.LocalAddr().String())
		}
	})
}
