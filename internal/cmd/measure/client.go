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

// A command is what a process sends. It holds the main thread of its node for some time.
type command struct {
	text string
	key  string // or one of them
	hold time.Duration
}

// A connection carries one pipeline at a time.
type connection struct {
	net.Conn
	answers *bufio.Reader
	readsAt bool // READONLY was sent
}

// A process is an application process with a client library: its own slot map, pools and cache.
type process struct {
	*clients
	sync.Mutex
	table  *slots.Table
	copies map[string]time.Time // of keys, until when
	pools  []chan *connection   // by server; nil: it is to be opened
	loaded time.Time            // when the slot map was
}

// Clients are all processes of a scenario.
type clients struct {
	*cluster
	client.Config
	lag time.Duration // by which a server sleeps longer than it is told
	all []*process
}

// newClients returns processes that know the cluster.
func newClients(c *cluster, s *scenario.Settings) *clients {
	all := &clients{cluster: c, Config: s.Client}
	for range s.Client.Processes {
		p := &process{clients: all, table: slots.Even(c.Primaries), copies: map[string]time.Time{}}
		for range c.servers {
			pool := make(chan *connection, max(1, s.Client.Connections))
			for range cap(pool) {
				pool <- nil
			}
			p.pools = append(p.pools, pool)
		}
		all.all = append(all.all, p)
	}
	return all
}

// dial opens a connection to a server.
func (c *clients) dial(server int) (*connection, error) {
	conn, err := net.DialTimeout("tcp", address(c.servers[server].port), patience)
	if err != nil {
		return nil, err
	}
	return &connection{Conn: conn, answers: bufio.NewReader(conn)}, nil
}

// operate does an operation. A read of a key that the process has a copy of sends nothing.
func (p *process) operate(ctx context.Context, all []command, reads bool) error {
	key := all[0].key
	if p.Cache.TTL.IsZero() || len(all) > 1 {
		return p.do(ctx, all, reads)
	}
	p.Lock()
	fresh := reads && time.Now().Before(p.copies[key])
	p.Unlock()
	if fresh {
		return nil
	}
	err := p.do(ctx, all, reads)
	if reads && err == nil {
		p.Lock()
		p.copies[key] = time.Now().Add(p.Cache.TTL.At(rand.Uint64()))
		p.Unlock()
	}
	return err
}

// do sends commands: a pipeline to each node, or each on a connection of its own. It returns the first error.
func (p *process) do(ctx context.Context, all []command, reads bool) error {
	var pipelines [][]command
	servers := map[int]int{} // pipeline by server
	var to []int
	for _, m := range all {
		server := p.target(m.key, reads)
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
		wg.Go(func() { errs[i] = p.send(ctx, to[i], pipelines[i], reads, false, p.MaxRedirects) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// target returns the server that a command for a key goes to.
func (p *process) target(key string, reads bool) int {
	p.Lock()
	defer p.Unlock()
	owner := int(p.table[slots.Of(key)])
	if reads && p.ReadFrom == client.FromAny && owner < p.Primaries { // replicas follow by turns
		return owner + p.Primaries*rand.IntN(1+p.Replicas)
	}
	return owner
}

// send sends commands to a server on a free connection, and follows redirections. Who still waits for a connection when
// the run is over sends nothing.
func (p *process) send(ctx context.Context, server int, all []command, reads, asking bool, redirects int) error {
	conn := <-p.pools[server]
	if ctx.Err() != nil {
		p.pools[server] <- conn
		return ctx.Err()
	}
	answers, err := p.exchange(server, &conn, all, reads, asking)
	p.pools[server] <- conn
	if err != nil {
		p.load()
		return err
	}
	for i, err := range answers {
		var refused refusal
		if !errors.As(err, &refused) {
			continue
		}
		words := strings.Fields(string(refused)) // MOVED 3999 127.0.0.1:7101
		if words[0] != "MOVED" && words[0] != "ASK" || redirects == 0 {
			p.load()
			return refused
		}
		port, _ := strconv.Atoi(words[2][strings.LastIndex(words[2], ":")+1:])
		owner := port - p.servers[0].port
		if words[0] == "MOVED" {
			p.Lock()
			p.table[slots.Of(all[i].key)] = slots.Owner(owner)
			p.Unlock()
		}
		if err := p.send(ctx, owner, all[i:i+1], false, words[0] == "ASK", redirects-1); err != nil {
			return err
		}
	}
	return nil
}

// exchange sends commands on a connection, which it opens again if it is lost, and returns the answers that are errors.
func (p *process) exchange(server int, conn **connection, all []command, reads, asking bool) (errs []error,
	err error) {

	if *conn == nil {
		if *conn, err = p.dial(server); err != nil {
			*conn = nil
			return nil, err
		}
	}
	c := *conn
	var b strings.Builder
	if reads && !c.readsAt {
		c.readsAt = true
		if _, err := io.WriteString(c, "READONLY\r\n"); err == nil {
			_, _ = read(c.answers) // if it fails, so does what follows
		}
	}
	frame := "MULTI\r\nDEBUG SLEEP %.6f\r\n%s\r\nEXEC\r\n" // a command that is redirected holds nobody up
	if asking {
		frame = "DEBUG SLEEP %.6f\r\nASKING\r\n%s\r\nPING\r\n"
	}
	for _, m := range all {
		fmt.Fprintf(&b, frame, max(0, m.hold-p.lag).Seconds(), m.text)
	}
	_, err = io.WriteString(c, b.String())
	for i := 0; i < 4*len(all) && err == nil; i++ { // the third of four answers is the command's
		_, answer := read(c.answers)
		if answer != nil && !errors.As(answer, new(refusal)) {
			err = answer
		}
		if i%4 == 2 {
			errs = append(errs, answer)
		}
	}
	if err != nil {
		c.Close()
		*conn = nil
	}
	return errs, err
}

// load reads the slot map of any server that answers, but not too often.
func (p *process) load() {
	p.Lock()
	defer p.Unlock()
	if time.Since(p.loaded) < p.RefreshMinInterval {
		return
	}
	p.loaded = time.Now()
	for _, i := range rand.Perm(len(p.servers)) {
		conn, err := p.dial(i)
		if err != nil {
			continue
		}
		fmt.Fprint(conn, "CLUSTER NODES\r\n")
		nodes, err := read(conn.answers)
		conn.Close()
		if err == nil {
			p.learn(nodes)
			return
		}
	}
}

// learn reads the slot map: lines of CLUSTER NODES, whose ninth word on are slots, such as 0-5460 or 5462.
func (p *process) learn(nodes string) {
	for line := range strings.Lines(nodes) {
		words := strings.Fields(line)
		server := slices.IndexFunc(p.servers, func(s *server) bool { return s.id == words[0] })
		for _, word := range words[8:] {
			first, last, is := strings.Cut(word, "-")
			if !is {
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
