//go:build unix

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"hotslot/internal/validation"
	"hotslot/sim/slots"
)

// A cluster is that of a session.
type cluster struct {
	validation.Design
	servers []*server // the first are the primaries of the beginning
	asked   int       // questions of the poller so far
}

// newCluster starts the servers, one after another at moments of no meaning, and
// makes them a cluster. Those that were started are there even if it fails.
func newCluster(ctx context.Context, o options, dir string) (*cluster, error) {
	c := &cluster{Design: o.design}
	for i := range c.Primaries * (1 + c.Replicas) {
		s, err := newServer(o.server, dir, o.port+i, c.Timeout)
		if err != nil {
			return c, err
		}
		if err := s.start(); err != nil {
			return c, err
		}
		c.servers = append(c.servers, s)
		time.Sleep(rand.N(130 * time.Millisecond)) // their ticks are 100 ms apart
	}
	for i, s := range c.servers {
		var err error
		if s.id, err = s.insist(ctx, "CLUSTER MYID"); err != nil {
			return c, fmt.Errorf("port %d: %w", s.port, err)
		}
		if _, err := s.ask(fmt.Sprint("CLUSTER SET-CONFIG-EPOCH ", i+1)); err != nil {
			return c, err
		}
	}
	return c, c.form(ctx)
}

// end kills all servers.
func (c *cluster) end() {
	for _, s := range c.servers {
		s.kill()
	}
}

// form makes the servers one cluster: an equal share of the slots for each primary, and as many replicas.
func (c *cluster) form(ctx context.Context) error {
	for i, s := range c.servers {
		if i < c.Primaries {
			own := slots.Ranges(slots.Even(c.Primaries), slots.Owner(i))[0]
			if _, err := s.ask(fmt.Sprintf("CLUSTER ADDSLOTSRANGE %d %d", own.First, own.Last)); err != nil {
				return err
			}
		}
		if _, err := c.servers[0].ask(fmt.Sprint("CLUSTER MEET 127.0.0.1 ", s.port)); err != nil {
			return err
		}
	}
	for _, s := range c.servers {
		if err := s.await(ctx, "CLUSTER INFO", fmt.Sprintf("cluster_known_nodes:%d\r", len(c.servers))); err != nil {
			return err
		}
	}
	for i, s := range c.servers[c.Primaries:] {
		if _, err := s.insist(ctx, "CLUSTER REPLICATE "+c.servers[i%c.Primaries].id); err != nil {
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

// forming is how long a server may take until it does as it is told.
const forming = 30 * time.Second

// insist asks until there is an answer that is no error.
func (s *server) insist(ctx context.Context, command string) (answer string, err error) {
	for end := time.Now().Add(forming); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(patience / 10) {
		if answer, err = s.ask(command); err == nil {
			return answer, nil
		}
	}
	return "", err
}

// await asks until the answer has a text in it.
func (s *server) await(ctx context.Context, command, text string) error {
	for end := time.Now().Add(forming); time.Now().Before(end); time.Sleep(patience / 10) {
		if answer, err := s.ask(command); err == nil && strings.Contains(answer, text) {
			return nil
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return fmt.Errorf("port %d: no %q in %s after %v", s.port, strings.TrimSpace(text), command, forming)
}

// primaries returns which servers take themselves for primaries with slots.
func (c *cluster) primaries() ([]*server, error) {
	var all []*server
	for _, s := range c.servers {
		nodes, err := s.ask("CLUSTER NODES")
		if err != nil {
			return nil, err
		}
		if strings.Contains(nodes, "myself,master") {
			all = append(all, s)
		}
	}
	return all, nil
}

// The poller's times: between an answer and the next question, and after a round.
const (
	pollerStep = 50 * time.Microsecond
	pollerRest = 2 * time.Millisecond
)

// poll asks one server after another how it is, all but one, for some time. That the servers are asked matters to their
// timers, and the measurements that the simulator repeats were taken so.
func (c *cluster) poll(ctx context.Context, but *server, d time.Duration) error {
	for end := time.Now().Add(d); time.Now().Before(end); {
		s := c.servers[c.asked%len(c.servers)]
		c.asked++
		if s != but {
			if _, err := s.ask("CLUSTER INFO"); err != nil && but == nil {
				time.Sleep(pollerRest) // it has just been started
			}
			time.Sleep(pollerStep)
		}
		if c.asked%len(c.servers) == 0 {
			time.Sleep(pollerRest + rand.N(time.Millisecond))
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return nil
}
