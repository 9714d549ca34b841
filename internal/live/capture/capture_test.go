package capture

import (
	"fmt"
	"testing"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/live/evidence"
	"hotslot/internal/testutil/realserver"
	"hotslot/workloads/recording"
)

// The connection of a health check is recorded, but neither that of a topology refresh nor those of Record.
func TestConnectionsWithoutCommands(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		addr := "127.0.0.1:" + p.Start(t).Port
		calls, err := Record(t.Context(), "redis://"+addr, evidence.LiveOptions{}, func() error {
			for _, command := range [][]any{{"PING"}, {"CLUSTER", "SLOTS"}, {"GET", "a"}} {
				conn, err := redis.Dial("tcp", addr, redis.DialClientName("test"))
				if err != nil {
					return err
				}
				_, _ = conn.Do(command[0].(string), command[1:]...) // A standalone server refuses CLUSTER.
				conn.Close()
			}
			return nil
		})
		if err != nil || len(calls) != 2 || calls[0].Name != recording.Connect || calls[1].Name != "get" {
			t.Errorf("got %v, error %v", calls, err)
		}
	})
}

// Neither the handshake of a connection nor its end is a round trip, so each of these pipelines counts as one.
func TestConnectionForEachRequest(t *testing.T) {
	const requests = 40
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		server := p.Start(t)
		server.Text("SET old 1")
		addr := "127.0.0.1:" + server.Port
		request := func() error {
			conn, err := redis.Dial("tcp", addr, redis.DialClientName("test"))
			if err != nil {
				return err
			}
			defer conn.Close()
			for _, key := range []string{"old", "a", "b"} {
				if err := conn.Send("GET", key); err != nil {
					return err
				}
			}
			_, err = conn.Do("")
			return err
		}
		calls, err := Record(t.Context(), "redis://"+addr, evidence.LiveOptions{}, func() error {
			for range requests {
				if err := request(); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil || len(calls) != 3*requests {
			t.Fatalf("%d calls, error %v", len(calls), err)
		}
		trips, existed := 0, ""
		for i, c := range calls {
			trips += c.RoundTrips
			if c.Facts.Has(recording.Existed) {
				existed += fmt.Sprint(i, c.Keys)
			}
			if c.Connection != 1+i/3 {
				t.Errorf("call %d has the connection %d", i, c.Connection)
			}
		}
		if trips < requests || trips > requests+2 || existed != "0 [old]" {
			t.Errorf("%d round trips, and the keys %s existed", trips, existed)
		}
	})
}
