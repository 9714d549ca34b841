// Package capture records the commands that a real test server receives, without their values.
// It also measures their round trips, and the keys that they leave behind.
package capture

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/live/evidence"
	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// drainTimeout is how long a node may take to send the rest of its MONITOR output after the test.
const drainTimeout = time.Minute

// Record calls test, and returns the commands that clients sent meanwhile to the server at url or to any node
// of its cluster, sorted by time and followed by the [recording.State] of the keys that they wrote. It returns an
// error if test does, or if any command may have been missed.
func Record(ctx context.Context, url string, opts evidence.LiveOptions, test func() error) ([]recording.Call, error) {
	endpoint, err := evidence.Connect(ctx, url, opts)
	if err != nil {
		return nil, err
	}
	defer endpoint.Close()
	monitors := monitorsFor(endpoint)
	marker := rand.Text()
	for _, m := range monitors {
		m.endpoint = endpoint
		conn, err := endpoint.Monitor(ctx, m.addr)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		m.done = make(chan error, 1)
		go func() { m.done <- m.read(conn, marker) }()
		if err := m.start(ctx, marker); err != nil {
			return nil, err
		}
	}
	if err := test(); err != nil {
		return nil, err
	}
	var calls, states []recording.Call
	for node, m := range monitors {
		if err := m.stop(ctx, marker); err != nil {
			return nil, err
		}
		own := m.calls()
		for i := range own { // Each node has numbered its own connections.
			own[i].Connection = own[i].Connection*len(monitors) + node
		}
		m.markExisting(own)
		left, err := m.states(ctx, own)
		if err != nil {
			return nil, err
		}
		calls, states = append(calls, own...), append(states, left...)
	}
	slices.SortStableFunc(calls, func(a, b recording.Call) int { return cmp.Compare(a.At, b.At) })
	numbers := map[int]int{}
	for i, c := range calls {
		numbers[c.Connection] = cmp.Or(numbers[c.Connection], len(numbers)+1)
		calls[i].Connection = numbers[c.Connection]
	}
	slices.SortStableFunc(states, func(a, b recording.Call) int { return slices.Compare(a.Keys, b.Keys) })
	for i := range states {
		states[i].At = calls[len(calls)-1].At
	}
	return append(calls, states...), nil
}

// A monitor records one node.
type monitor struct {
	addr       string
	isReplica  bool
	transcript recording.Transcript
	done       chan error // receives the result of read

	endpoint    *evidence.Endpoint
	selected    string // database of the endpoint's connection; empty if unknown
	initialKeys map[dbKey]bool
	initial     counters
}

// monitorsFor returns a monitor for each node that is up.
func monitorsFor(endpoint *evidence.Endpoint) (monitors []*monitor) {
	for _, n := range endpoint.Nodes {
		if !n.Failed {
			monitors = append(monitors, &monitor{addr: n.Address(), isReplica: n.Replica})
		}
	}
	if monitors == nil {
		return []*monitor{{addr: endpoint.Seed}}
	}
	return monitors
}

// start measures the node before the test, and marks the start of the transcript.
func (m *monitor) start(ctx context.Context, marker string) (err error) {
	if m.initialKeys, err = m.listKeys(ctx); err != nil {
		return err
	}
	if m.initial, err = m.counters(ctx); err != nil {
		return err
	}
	_, err = m.endpoint.Do(ctx, m.addr, "PING", marker)
	return err
}

// stop completes the transcript.
func (m *monitor) stop(ctx context.Context, marker string) error {
	if _, err := m.endpoint.Do(ctx, m.addr, "PING", marker); err != nil {
		return err
	}
	final, err := m.counters(ctx)
	if err != nil {
		return err
	}
	if err := m.wait(ctx); err != nil {
		return fmt.Errorf("%s: MONITOR ended early, so the recording is incomplete: %w", m.addr, err)
	}
	const ownReads = 3   // two markers and INFO
	const maxRefused = 4 // commands in a handshake
	refused := min(final.errors-m.initial.errors, maxRefused*(final.connections-m.initial.connections))
	m.transcript.AssignRoundTrips(final.reads-m.initial.reads-ownReads, refused)
	m.selected = "" // The test may have closed the connection.
	return nil
}

// read adds the MONITOR output between two lines that contain marker to the transcript.
func (m *monitor) read(conn redis.Conn, marker string) error {
	for seen := 0; seen < 2; {
		line, err := redis.Bytes(redis.ReceiveWithTimeout(conn, 0))
		if bytes.Contains(line, []byte(marker)) {
			seen++
		} else if err == nil && seen > 0 {
			err = m.transcript.Add(line)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// wait blocks until [monitor.read] has seen the closing marker, and returns its error if it has failed instead.
// It gives up after drainTimeout.
func (m *monitor) wait(ctx context.Context) error {
	select {
	case err := <-m.done:
		return err
	case <-time.After(drainTimeout):
		return evidence.ErrTimeout
	case <-ctx.Done():
		return ctx.Err()
	}
}

// calls returns the commands that clients sent to the node, followed by the connections that sent none. The calls of a
// script get its timestamp, so that they still follow it once the nodes are merged.
func (m *monitor) calls() []recording.Call {
	calls, connects := m.transcript.Calls, m.transcript.Connects()
	for i := 1; i < len(calls); i++ {
		if calls[i].InScript {
			calls[i].At = calls[i-1].At
		}
	}
	calls = slices.DeleteFunc(calls, func(c recording.Call) bool { return m.isReplica && mayWrite(c) })
	return append(calls, connects...)
}

// mayWrite reports whether c may change its keys, and so be replicated. A script does so only through its calls.
func mayWrite(c recording.Call) bool {
	command, isKnown := wire.ParseCommand(c.Name)
	return !isKnown || command.Writes() && !command.IsLua()
}
