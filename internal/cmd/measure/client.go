//go:build unix

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"hotslot/internal/scenario"
	"hotslot/sim/client"
	"hotslot/sim/slots"
)

// A command holds a Redis command and the time for which it should block the server's
// main thread.
type command struct {
	text string
	key  string // the first key
	hold time.Duration
}

// A connection is a client connection that runs one pipeline at a time.
type connection struct {
	net.Conn
	replies  *bufio.Reader
	readOnly bool // READONLY has been sent
}

// A process is an application process with its own slot map, connection pools and local
// cache.
type process struct {
	*clients
	sync.Mutex
	table       *slots.Table
	cacheExpiry map[string]time.Time // expiry time of each locally cached key
	pools       []chan *connection   // one pool per server; a nil entry has not been opened yet
	lastRefresh time.Time            // time of the last slot map refresh
}

// clients holds all the client processes of a scenario.
type clients struct {
	*cluster
	client.Config
	overshoot time.Duration // time by which DEBUG SLEEP overshoots
	processes []*process
}

// newClients returns the client processes, each with an up-to-date slot map.
func newClients(c *cluster, s *scenario.Settings) *clients {
	all := &clients{cluster: c, Config: s.Client}
	for range s.Client.Processes {
		p := &process{clients: all, table: slots.Even(c.Primaries), cacheExpiry: map[string]time.Time{}}
		for range c.servers {
			pool := make(chan *connection, max(1, s.Client.Connections))
			for range cap(pool) {
				pool <- nil
			}
			p.pools = append(p.pools, pool)
		}
		all.processes = append(all.processes, p)
	}
	return all
}

// dial opens a connection to a server.
func (c *clients) dial(server int) (*connection, error) {
	conn, err := net.DialTimeout("tcp", address(c.servers[server].port), replyTimeout)
	if err != nil {
		return nil, err
	}
	return &connection{Conn: conn, replies: bufio.NewReader(conn)}, nil
}

// runOperation runs the commands of one operation. A read that hits the local cache sends
// nothing.
func (p *process) runOperation(ctx context.Context, cmds []command, isRead bool) error {
	key := cmds[0].key
	if p.Cache.TTL.IsZero() || len(cmds) > 1 {
		return p.dispatch(ctx, cmds, isRead)
	}
	p.Lock()
	fresh := isRead && time.Now().Before(p.cacheExpiry[key])
	p.Unlock()
	if fresh {
		return nil
	}
	err := p.dispatch(ctx, cmds, isRead)
	if isRead && err == nil {
		p.Lock()
		p.cacheExpiry[key] = time.Now().Add(p.Cache.TTL.At(rand.Uint64()))
		p.Unlock()
	}
	return err
}

// dispatch sends commands concurrently, as one pipeline per node or as separate requests,
// depending on the client's split mode. It returns all errors joined.
func (p *process) dispatch(ctx context.Context, cmds []command, isRead bool) error {
	var pipelines [][]command
	servers := map[int]int{} // index of each server's pipeline
	var to []int
	for _, m := range cmds {
		server := p.target(m.key, isRead)
		i, known := servers[server]
		if !known || p.Split != client.SplitNode {
			i = len(pipelines)
			pipelines, servers[server], to = append(pipelines, nil), i, append(to, server)
		}
		pipelines[i] = append(pipelines[i], m)
	}
	errs := make([]error, len(pipelines))
	var wg sync.WaitGroup
	for i := range pipelines {
		wg.Go(func() { errs[i] = p.send(ctx, to[i], pipelines[i], isRead, false, p.MaxRedirects) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// target returns the index of the server that should receive a command for key.
func (p *process) target(key string, isRead bool) int {
	p.Lock()
	defer p.Unlock()
	owner := int(p.table[slots.Of(key)])
	if isRead && p.ReadFrom == client.FromAny && owner < p.Primaries { // replicas are assigned to primaries round-robin
		return owner + p.Primaries*rand.IntN(1+p.Replicas)
	}
	return owner
}

// send sends commands to a server on a pooled connection and follows redirects. It sends
// nothing if the run ends while it is waiting for a connection.
func (p *process) send(ctx context.Context, server int, cmds []command, isRead, asking bool, redirects int) error {
	conn := <-p.pools[server]
	if ctx.Err() != nil {
		p.pools[server] <- conn
		return ctx.Err()
	}
	replies, err := p.exchange(server, &conn, cmds, isRead, asking)
	p.pools[server] <- conn
	if err != nil {
		p.refreshSlots()
		return err
	}
	for i, err := range replies {
		var replyErr errorReply
		if !errors.As(err, &replyErr) {
			continue
		}
		words := strings.Fields(string(replyErr)) // MOVED 3999 127.0.0.1:7101
		if words[0] != "MOVED" && words[0] != "ASK" || redirects == 0 {
			p.refreshSlots()
			return replyErr
		}
		port, _ := strconv.Atoi(words[2][strings.LastIndex(words[2], ":")+1:])
		owner := port - p.servers[0].port
		if words[0] == "MOVED" {
			p.Lock()
			p.table[slots.Of(cmds[i].key)] = slots.Owner(owner)
			p.Unlock()
		}
		if err := p.send(ctx, owner, cmds[i:i+1], false, words[0] == "ASK", redirects-1); err != nil {
			return err
		}
	}
	return nil
}

// exchange sends commands on *conn, reconnecting first if necessary. It returns the error
// reply, or nil, for each command.
func (p *process) exchange(server int, conn **connection, cmds []command, isRead, asking bool) (errs []error,
	err error) {

	if *conn == nil {
		if *conn, err = p.dial(server); err != nil {
			*conn = nil
			return nil, err
		}
	}
	c := *conn
	var b strings.Builder
	if isRead && !c.readOnly {
		c.readOnly = true
		if _, err := io.WriteString(c, "READONLY\r\n"); err == nil {
			_, _ = readReply(c.replies) // a connection error will surface below
		}
	}
	frame := "MULTI\r\nDEBUG SLEEP %.6f\r\n%s\r\nEXEC\r\n" // MULTI skips the sleep if the command is redirected
	if asking {
		frame = "DEBUG SLEEP %.6f\r\nASKING\r\n%s\r\nPING\r\n"
	}
	for _, m := range cmds {
		fmt.Fprintf(&b, frame, max(0, m.hold-p.overshoot).Seconds(), m.text)
	}
	_, err = io.WriteString(c, b.String())
	for i := 0; i < 4*len(cmds) && err == nil; i++ { // each command gets four replies, and the third is its own
		_, reply := readReply(c.replies)
		if reply != nil && !errors.As(reply, new(errorReply)) {
			err = reply
		}
		if i%4 == 2 {
			errs = append(errs, reply)
		}
	}
	if err != nil {
		c.Close()
		*conn = nil
	}
	return errs, err
}

// refreshSlots reloads the slot map from any reachable server, at most once per minimum
// refresh interval.
func (p *process) refreshSlots() {
	p.Lock()
	defer p.Unlock()
	if time.Since(p.lastRefresh) < p.RefreshMinInterval {
		return
	}
	p.lastRefresh = time.Now()
	for _, i := range rand.Perm(len(p.servers)) {
		conn, err := p.dial(i)
		if err != nil {
			continue
		}
		fmt.Fprint(conn, "CLUSTER NODES\r\n")
		nodes, err := readReply(conn.replies)
		conn.Close()
		if err == nil {
			p.parseNodes(nodes)
			return
		}
	}
}

// parseNodes updates the slot map from CLUSTER NODES output, in which the ninth and later
// fields are slots or ranges such as 5462 or 0-5460.
func (p *process) parseNodes(nodes string) {
	for line := range strings.Lines(nodes) {
		words := strings.Fields(line)
		server := slices.IndexFunc(p.servers, func(s *server) bool { return s.id == words[0] })
		for _, word := range words[8:] {
			first, last, isRange := strings.Cut(word, "-")
			if !isRange {
				last = first
			}
			from, _ := strconv.Atoi(first)
			to, err := strconv.Atoi(last)
			for slot := from; slot <= to && err == nil; slot++ {
				p.table[slot] = slots.Owner(server)
			}
		}
	}
}
