package serve

import (
	"bytes"
	"errors"
	"strconv"
	"testing"
	"time"

	"hotslot/internal/testutil/realserver"
	"hotslot/sim/checker"
	"hotslot/sim/gateway"
	"hotslot/sim/slots"
)

// startPaused starts a server whose methods the test can call directly, until it calls Run.
func startPaused(t *testing.T, log *bytes.Buffer, scenario string) *Server {
	session := &Session{File: "test.toml", Text: scenario}
	s, err := session.Load()
	if err != nil {
		t.Fatal(err)
	}
	for {
		port, _ := strconv.Atoi(realserver.FreePort())
		session.Gateway = gateway.Config{Host: "127.0.0.1", Port: port}
		server, err := Start(session, s, Options{Log: log})
		if err == nil {
			return server
		} else if !errors.As(err, new(*PortError)) {
			t.Fatal(err)
		}
	}
}

func TestFullLogEndsSessionAndCanBeReplayed(t *testing.T) {
	var log bytes.Buffer
	s := startPaused(t, &log, "workload.w = { kind = 'counter', key = 'a', rate = '100/s' }")
	s.advance(s.now().Add(time.Second))
	s.apply(gateway.Input{Kind: gateway.Open, Conn: 1})
	s.log.bytes = MaxLogBytes - 1
	s.apply(gateway.NewCommand(1, []string{"echo", "last"}))
	s.apply(gateway.NewCommand(1, []string{"echo", "too late"}))
	if err := s.Run(t.Context()); !errors.Is(err, ErrLogFull) {
		t.Errorf("the session ended with %v", err)
	}
	if !bytes.Contains(log.Bytes(), []byte("last")) || bytes.Contains(log.Bytes(), []byte("too late")) {
		t.Errorf("the log does not end at its limit:\n%s", &log)
	}
	if _, err := Replay(t.Context(), bytes.NewReader(log.Bytes())); err != nil {
		t.Error(err)
	}
}

// The scenario's events give a replica a slot, which the gateway refuses to do.
func TestViolationKeepsResult(t *testing.T) {
	var log bytes.Buffer
	slot := strconv.Itoa(int(slots.Of("a")))
	s := startPaused(t, &log, `warmup = "0s"
duration = "10s"
cluster = { primaries = 3, replicas = 1 }
workload.w = { kind = "keys", keys = ["a"], rate = "10/s" }
event.del = { at = "1s", do = "delslots", node = "replica 2.0", slots = "`+slot+`" }
event.add = { at = "1s", do = "addslots", node = "replica 2.0", slots = "`+slot+`" }`)
	s.advance(s.cl.Span.To)
	if err := s.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	r, err := Replay(t.Context(), bytes.NewReader(log.Bytes()))
	if r == nil || !errors.As(err, new(*checker.Violation)) {
		t.Errorf("got a result: %v, and the error %v; want a result and a violation", r != nil, err)
	}
}
