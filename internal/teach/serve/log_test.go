package serve

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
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

func TestPasswordsReachNeitherLogNorReplies(t *testing.T) {
	var log bytes.Buffer
	s := startPaused(t, &log, "warmup = '0s'\nworkload.w = { kind = 'counter', key = 'a', rate = '100/s' }")
	port := strconv.Itoa(s.gateway.Port + 1)
	commands := []string{
		"AUTH hunter2",
		"aUtH user hunter2",
		"auth_hunter2",
		"atuh hunter2",
		"HELLO 3 AUTH user hunter2 SETNAME kept-name",
		"hello 2 setname n auth user hunter2",
		"hello auth user hunter2",
		"hello 3 auth hunter2",
		"hello 3 setname auth user hunter2",
		"hello hunter2",
		"CONFIG SET requirepass hunter2",
		"config set MasterAuth hunter2",
		"config set tls-key-file-pass hunter2",
		"config set maxmemory-policy noeviction primaryauth hunter2",
		"config set requirepass_hunter2",
		"config set_requirepass_hunter2",
		"config|set requirepass hunter2",
		"config sett requirepass hunter2",
		"MIGRATE h PORT a 0 100 AUTH hunter2",
		"migrate h PORT a 0 100 copy auth2 user hunter2 keys kept-key",
		"migrate h PORT a 0 100 keys a auth hunter2",
		"migrate h PORT a auth hunter2",
		"migrate h PORT a auth2 user hunter2",
		"ACL SETUSER user on >hunter2",
		"SENTINEL SET main auth-pass hunter2",
		"sentinel config set sentinel-pass hunter2",
	}
	var shown bytes.Buffer
	s.conns[1] = &conn{id: 1, inFlight: make(chan struct{}, maxInFlight)}
	s.conns[2] = &conn{id: 2, inFlight: make(chan struct{}, maxInFlight)}
	send := func(conn int, commands ...string) {
		for _, command := range commands {
			args := strings.Fields(strings.ReplaceAll(command, "PORT", port))
			for i := range args {
				args[i] = strings.ReplaceAll(args[i], "_", " ")
			}
			s.conns[conn].inFlight <- struct{}{}
			s.apply(gateway.NewCommand(conn, args))
			s.advance(s.now().Add(5 * time.Millisecond))
		}
	}
	s.apply(gateway.Input{Kind: gateway.Open, Conn: 1})
	s.apply(gateway.Input{Kind: gateway.Open, Conn: 2})
	send(2, "monitor")
	send(1, "config set slowlog-log-slower-than 0")
	send(1, slices.Concat(commands, []string{"multi"}, commands, []string{"exec", "slowlog get -1", "client list"})...)
	for _, c := range s.conns {
		shown.Write(c.output)
	}
	clear(s.conns)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := s.Run(ctx); err != nil {
		t.Fatal(err)
	}
	r, err := Replay(t.Context(), bytes.NewReader(log.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"log": log.String(), "replies": shown.String(), "result": fmt.Sprint(r)} {
		if strings.Contains(strings.ToLower(text), "hunter2") {
			t.Errorf("the password is in the %s:\n%s", name, text)
		}
	}
	for _, kept := range []string{"kept-name", "kept-key", "noeviction"} {
		if !strings.Contains(log.String(), kept) {
			t.Errorf("the log lacks %s", kept)
		}
	}
}

// A client can ask for any key of the scenario, so a sample of them will not do.
func TestSessionHasAllKeys(t *testing.T) {
	session := &Session{File: "f.toml",
		Text: `workload.a = { kind = "keys", keys = "k:%d", count = 3_000_000, rate = "1/s" }`}
	s, err := session.Load()
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Strategies[0].Settings.Workloads[0].StoredKeys(); got != 3_000_000 {
		t.Errorf("got %d keys, want 3000000", got)
	}
}
