//go:build unix

package main

import (
	"bufio"
	"cmp"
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
	"sync/atomic"
	"time"

	"hotslot/internal/scenario"
	"hotslot/sim/client"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A command holds a Redis command and the time for which it should block the server's
// main thread.
type command struct {
	args []string      // the name, the first key, and the other arguments
	hold time.Duration // used only in slow motion
}

// key returns the first key of m.
func (m command) key() string { return m.args[1] }

// A reply is a server's answer to one command.
type reply struct {
	text string
	err  error // an errorReply, or nil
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
	increments  map[string]int       // buffered increments of each key
	flushPhase  float64              // offset of the flush timer, as a fraction of its interval
	pools       []chan *connection   // one pool per server; a nil entry has not been opened yet
	lastRefresh time.Time            // time of the last slot map refresh
}

// clients holds all the client processes of a scenario.
type clients struct {
	*cluster
	client.Config
	slowMotion bool          // commands are held with DEBUG SLEEP
	overshoot  time.Duration // time by which DEBUG SLEEP overshoots
	processes  []*process

	writeTime atomic.Int64 // nanoseconds spent on writing requests
	written   atomic.Int64 // commands in those requests
}

// defaultPoolSize is the size of a pool that the scenario does not limit.
const defaultPoolSize = 8

// newClients returns the client processes, each with an up-to-date slot map.
func newClients(c *cluster, s *scenario.Settings) *clients {
	all := &clients{cluster: c, Config: s.Client, slowMotion: isSlowMotion(s)}
	for range s.Client.Processes {
		p := &process{clients: all, table: new(*c.owners), cacheExpiry: map[string]time.Time{},
			increments: map[string]int{}, flushPhase: rand.Float64()}
		for range c.servers {
			pool := make(chan *connection, cmp.Or(s.Client.Connections, defaultPoolSize))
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
	return &connection{Conn: conn, replies: bufio.NewReaderSize(conn, 1<<16)}, nil
}

// runOperation runs the commands of one operation of w. A read that hits the local cache sends
// nothing.
func (p *process) runOperation(ctx context.Context, w *scenario.Workload, op *wire.Op, cmds []command) error {
	key, isRead := cmds[0].key(), !op.Command.Writes()
	local := cmp.Or(w.Cache, &p.Cache)
	anyNode := isRead && cmp.Or(w.ReadFrom, p.ReadFrom) == client.FromAny
	switch {
	case w.FlushInterval > 0 && op.Command == wire.INCR:
		return p.bufferIncrement(ctx, key, w.FlushInterval)
	case local.TTL.IsZero() || len(cmds) > 1 || op.Keys > 1 || op.Pages > 1 || isRead && !op.Command.IsCacheable():
		return p.dispatch(ctx, cmds, anyNode, cmp.Or(w.Split, p.Split))
	}
	p.Lock()
	if !isRead && local.DropsOwnWrites() {
		delete(p.cacheExpiry, key)
	}
	fresh := isRead && time.Now().Before(p.cacheExpiry[key])
	p.Unlock()
	if fresh {
		return nil
	}
	err := p.dispatch(ctx, cmds, anyNode, p.Split)
	if isRead && err == nil {
		ttl := float64(local.TTL.At(rand.Uint64())) * (1 + local.Jitter*(2*rand.Float64()-1))
		p.Lock()
		p.cacheExpiry[key] = time.Now().Add(time.Duration(ttl))
		p.Unlock()
	}
	return err
}

// bufferIncrement adds 1 to the buffered total of key. The first increment of an interval waits
// for the flush timer and then sends the total.
func (p *process) bufferIncrement(ctx context.Context, key string, interval time.Duration) error {
	p.Lock()
	p.increments[key]++
	first := p.increments[key] == 1
	p.Unlock()
	if !first {
		return nil
	}
	now := time.Now().Add(time.Duration(p.flushPhase * float64(interval)))
	time.Sleep(interval - now.Sub(now.Truncate(interval)))
	p.Lock()
	total := p.increments[key]
	delete(p.increments, key)
	p.Unlock()
	return p.dispatch(ctx, []command{{args: []string{"INCRBY", key, strconv.Itoa(total)}}}, false, p.Split)
}

// dispatch sends commands as one pipeline per node or as separate requests,
// depending on the split mode. It returns all errors joined.
func (p *process) dispatch(ctx context.Context, cmds []command, anyNode bool, split client.Split) error {
	var pipelines [][]command
	servers := map[int]int{} // index of each server's pipeline
	var to []int
	for _, m := range cmds {
		server := p.target(m.key(), anyNode)
		i, known := servers[server]
		if !known || split != client.SplitNode {
			i = len(pipelines)
			pipelines = append(pipelines, nil)
			servers[server] = i
			to = append(to, server)
		}
		pipelines[i] = append(pipelines[i], m)
	}
	errs := make([]error, len(pipelines))
	var wg sync.WaitGroup
	for i := range pipelines {
		send := func() { errs[i] = p.send(ctx, to[i], pipelines[i], anyNode, false, p.MaxRedirects) }
		if split == client.SplitSlotSequential || i == len(pipelines)-1 {
			send()
		} else {
			wg.Go(send)
		}
	}
	wg.Wait()
	return errors.Join(errs...)
}

// target returns the index of the server that should receive a command for key. That is the primary,
// unless anyNode is set.
func (p *process) target(key string, anyNode bool) int {
	p.Lock()
	defer p.Unlock()
	owner := int(p.table[slots.Of(key)])
	if anyNode && owner < p.Primaries { // replicas are assigned to primaries round-robin
		return owner + p.Primaries*rand.IntN(1+p.Replicas)
	}
	return owner
}

// send sends commands to a server on a pooled connection and follows redirects and cursors.
// It sends nothing if the run ends while it is waiting for a connection.
func (p *process) send(ctx context.Context, server int, cmds []command, anyNode, asking bool, redirects int) error {
	conn := <-p.pools[server]
	if ctx.Err() != nil {
		p.pools[server] <- conn
		return ctx.Err()
	}
	replies, err := p.exchange(server, &conn, cmds, anyNode, asking)
	p.pools[server] <- conn
	if err != nil {
		p.refreshSlots()
		return err
	}
	for i, r := range replies {
		var replyErr errorReply
		if !errors.As(r.err, &replyErr) {
			if next, more := cmds[i].nextPage(r.text); more {
				if err := p.send(ctx, server, []command{next}, anyNode, asking, redirects); err != nil {
					return err
				}
			}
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
			p.table[slots.Of(cmds[i].key())] = slots.Owner(owner)
			p.Unlock()
		}
		if err := p.send(ctx, owner, cmds[i:i+1], false, words[0] == "ASK", redirects-1); err != nil {
			return err
		}
	}
	return nil
}

// nextPage returns the command that continues an iteration after the given reply to m. It returns
// false if m has no cursor, or once the server says that it has returned every element.
func (m command) nextPage(reply string) (next command, more bool) {
	if c, _ := wire.ParseCommand(m.args[0]); !c.HasCursor() || !c.HasKeys() {
		return m, false
	}
	m.args = slices.Clone(m.args)
	m.args[2], _, _ = strings.Cut(reply, " ")
	return m, m.args[2] != "0"
}

// appendRequest appends m to request, along with the commands that must surround it. It also
// returns how many replies precede and follow that of m.
func (c *clients) appendRequest(request []byte, m command, asking bool) (_ []byte, before, after int) {
	var prefix, suffix []string
	if asking {
		prefix = []string{"ASKING"}
	}
	if c.slowMotion {
		sleep := fmt.Sprintf("DEBUG SLEEP %.6f", max(0, m.hold-c.overshoot).Seconds())
		// MULTI skips the sleep if the command is redirected
		prefix, suffix = []string{"MULTI", sleep}, []string{"EXEC"}
		if asking {
			prefix, suffix = []string{sleep, "ASKING"}, []string{"PING"}
		}
	}
	for _, line := range prefix {
		request = append(request, line+"\r\n"...)
	}
	request = appendCommand(request, m.args...)
	for _, line := range suffix {
		request = append(request, line+"\r\n"...)
	}
	return request, len(prefix), len(suffix)
}

// exchange sends commands on *conn, reconnecting first if necessary. It returns the reply to
// each command.
func (p *process) exchange(server int, conn **connection, cmds []command, anyNode, asking bool) (replies []reply,
	err error) {

	if *conn == nil {
		if *conn, err = p.dial(server); err != nil {
			*conn = nil
			return nil, err
		}
	}
	c := *conn
	if anyNode && !c.readOnly {
		c.readOnly = true
		if _, err := io.WriteString(c, "READONLY\r\n"); err == nil {
			_, _ = readReply(c.replies) // a connection error will surface below
		}
	}
	var request []byte
	var before, after int
	for _, m := range cmds {
		request, before, after = p.appendRequest(request, m, asking)
	}
	start := time.Now()
	_, err = c.Write(request)
	p.writeTime.Add(int64(time.Since(start)))
	p.written.Add(int64(len(cmds)))
	for i, each := 0, before+1+after; i < each*len(cmds) && err == nil; i++ {
		text, failed := readReply(c.replies)
		if failed != nil && !errors.As(failed, new(errorReply)) {
			err = failed
		}
		if i%each == before {
			replies = append(replies, reply{text, failed})
		}
	}
	if err != nil {
		c.Close()
		*conn = nil
	}
	return replies, err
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
