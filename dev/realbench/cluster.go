//go:build unix

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"hotslot/dev/internal/validation"
	"hotslot/sim/slots"
)

// A cluster is a set of real servers on this machine.
type cluster struct {
	validation.Design
	owners  *slots.Table // initial owner of each slot
	servers []*server    // the initial primaries come first
	polls   int          // number of polls so far
}

// newCluster starts the servers at random intervals and joins them into a cluster. Even on
// error it returns the cluster, so that the caller can stop the servers that were started.
func newCluster(ctx context.Context, o options, owners *slots.Table, dir string) (*cluster, error) {
	c := &cluster{Design: o.design, owners: owners}
	for i := range c.Primaries * (1 + c.Replicas) {
		s, err := newServer(o.server, dir, o.port+i, c.Timeout)
		if err != nil {
			return c, err
		}
		if err := s.start(); err != nil {
			return c, err
		}
		c.servers = append(c.servers, s)
		time.Sleep(rand.N(130 * time.Millisecond)) // stagger the 100 ms cron ticks
	}
	for i, s := range c.servers {
		var err error
		if s.id, err = s.doWithRetry(ctx, "CLUSTER MYID"); err != nil {
			return c, fmt.Errorf("port %d: %w", s.port, err)
		}
		if _, err := s.do(fmt.Sprint("CLUSTER SET-CONFIG-EPOCH ", i+1)); err != nil {
			return c, err
		}
	}
	return c, c.form(ctx)
}

// stop kills all servers.
func (c *cluster) stop() {
	for _, s := range c.servers {
		s.kill()
	}
}

// form joins the servers into a cluster, dividing the replicas evenly among the primaries.
func (c *cluster) form(ctx context.Context) error {
	for i, s := range c.servers {
		for _, own := range slots.Ranges(c.owners, slots.Owner(i)) {
			if _, err := s.do(fmt.Sprintf("CLUSTER ADDSLOTSRANGE %d %d", own.First, own.Last)); err != nil {
				return err
			}
		}
		if _, err := c.servers[0].do(fmt.Sprint("CLUSTER MEET 127.0.0.1 ", s.port)); err != nil {
			return err
		}
	}
	for _, s := range c.servers {
		if err := s.await(ctx, "CLUSTER INFO", fmt.Sprintf("cluster_known_nodes:%d\r", len(c.servers))); err != nil {
			return err
		}
	}
	for i, s := range c.servers[c.Primaries:] {
		if _, err := s.doWithRetry(ctx, "CLUSTER REPLICATE "+c.servers[i%c.Primaries].id); err != nil {
			return err
		}
	}
	for i, s := range c.servers {
		if err := s.await(ctx, "CLUSTER INFO", "cluster_state:ok"); err != nil {
			return err
		}
		if i >= c.Primaries {
			if err := s.await(ctx, "INFO replication", "master_link_status:up"); err != nil {
				return err
			}
		}
	}
	return nil
}

// setupTimeout limits each step of forming the cluster.
const setupTimeout = 30 * time.Second

// doWithRetry retries command until it succeeds or setupTimeout passes.
func (s *server) doWithRetry(ctx context.Context, command string) (reply string, err error) {
	for end := time.Now().Add(setupTimeout); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(replyTimeout / 10) {
		if reply, err = s.do(command); err == nil {
			return reply, nil
		}
	}
	return "", err
}

// await repeats command until its reply contains text.
func (s *server) await(ctx context.Context, command, text string) error {
	for end := time.Now().Add(setupTimeout); time.Now().Before(end); time.Sleep(replyTimeout / 10) {
		if reply, err := s.do(command); err == nil && strings.Contains(reply, text) {
			return nil
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return fmt.Errorf("port %d: %q did not appear in %s after %v",
		s.port, strings.TrimSpace(text), command, setupTimeout)
}

// primaries returns the servers that consider themselves primaries.
func (c *cluster) primaries() ([]*server, error) {
	var all []*server
	for _, s := range c.servers {
		nodes, err := s.do("CLUSTER NODES")
		if err != nil {
			return nil, err
		}
		if strings.Contains(nodes, "myself,master") {
			all = append(all, s)
		}
	}
	return all, nil
}

// The poller's delay between a reply and the next request, and its sleep between rounds.
const (
	pollGap   = 50 * time.Microsecond
	pollSleep = 2 * time.Millisecond
)

// poll sends CLUSTER INFO to each server except skip in turn, for duration d. Polling
// affects the servers' timers, so it must match the poller in package validation.
func (c *cluster) poll(ctx context.Context, skip *server, d time.Duration) error {
	for end := time.Now().Add(d); time.Now().Before(end); {
		s := c.servers[c.polls%len(c.servers)]
		c.polls++
		if s != skip {
			if _, err := s.do("CLUSTER INFO"); err != nil && skip == nil {
				time.Sleep(pollSleep) // the server may still be starting
			}
			time.Sleep(pollGap)
		}
		if c.polls%len(c.servers) == 0 {
			time.Sleep(pollSleep + rand.N(time.Millisecond))
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return nil
}
