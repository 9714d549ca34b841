// Package servetest runs served clusters for tests.
package servetest

import (
	"bytes"
	"context"
	"errors"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/teach/serve"
	"hotslot/internal/testutil/realserver"
)

// A Cluster is a running server. It stops when its test ends.
type Cluster struct {
	*serve.Server
	Log  bytes.Buffer // complete after Stop
	Stop func()

	t        *testing.T
	port     int
	statuses []serve.Status
}

// Start serves s on free ports. At a speed of 0, simulated time passes only while a command is in flight and in
// Observe, so a test does not depend on how busy the machine is.
func Start(t *testing.T, session *serve.Session, s *scenario.Scenario, speed float64) *Cluster {
	t.Helper()
	c := &Cluster{t: t}
	opts := serve.Options{Speed: speed, Log: &c.Log, OnSecond: func(s serve.Status) {
		c.statuses = append(c.statuses, s)
	}}
	for c.Server == nil {
		var err error
		c.port, _ = strconv.Atoi(realserver.FreePort())
		session.Gateway.Host, session.Gateway.Port = "127.0.0.1", c.port
		if c.Server, err = serve.Start(session, s, opts); err != nil && !errors.As(err, new(*serve.PortError)) {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- c.Run(ctx) }()
	c.Stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(c.Stop)
	return c
}

// Port returns the port of a node.
func (c *Cluster) Port(node int) string { return strconv.Itoa(c.port + node) }

// Observe simulates some seconds and returns the status of each.
func (c *Cluster) Observe(seconds int) (last []serve.Status) {
	c.Skip(time.Duration(seconds) * time.Second)
	c.Do(func() { last = c.statuses[len(c.statuses)-seconds:] })
	return last
}

// CLI runs a program such as redis-cli against a node, and returns its output and whether it succeeded. The
// arguments are separated by spaces, with "" for an empty one.
func (c *Cluster) CLI(program string, node int, args string) (output string, ok bool) {
	words := append([]string{"-p", c.Port(node)}, strings.Fields(args)...)
	for i := range words {
		words[i] = strings.Trim(words[i], `"`)
	}
	ctx, cancel := context.WithTimeout(c.t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, words...)
	cmd.Stdin = strings.NewReader("yes\n") // --cluster fix asks before it covers a slot.
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err == nil
}

// Expect is like CLI, but fails the test unless the program succeeds and its output contains want.
func (c *Cluster) Expect(program string, node int, args, want string) string {
	c.t.Helper()
	out, ok := c.CLI(program, node, args)
	if !ok || !strings.Contains(out, want) {
		c.t.Fatalf("%s %.200s failed or did not print %q:\n%s", program, args, want, out[max(0, len(out)-1500):])
	}
	return out
}
