// Package serve runs a simulation in step with the wall clock, and lets real Redis clients connect
// to its nodes. It adds sockets, pacing and a log to package gateway.
//
// One goroutine, the one that calls [Server.Run], owns the simulation. It never waits for a client:
// each connection has its own goroutines and bounded buffers. [Replay] repeats a session from its log.
package serve

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"syscall"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/gateway"
	"hotslot/sim/slots"
)

// Options holds the settings that do not affect the simulation.
type Options struct {
	// Speed is the simulated time per unit of wall-clock time. If it is 0, time passes only
	// while a command is in flight, and in [Server.Skip].
	Speed float64

	Log      io.Writer           // receives the session's log; see Replay
	OnSecond func(Status)        // if not nil, is called after each simulated second
	OnLag    func(time.Duration) // if not nil, is called with the total time lost whenever another second is lost
}

// A Server serves the nodes of one simulation.
type Server struct {
	opts      Options
	cl        *cluster.Cluster
	gateway   *gateway.Gateway
	log       logWriter
	digest    digest
	meter     statusMeter
	listeners []net.Listener // by node; nil while its process is down
	conns     map[int]*conn
	lastConn  int
	work      chan func() // run by the goroutine that owns the simulation
	done      chan struct{}
	err       error // the first error, which ends the session

	lostInWarmup int // keys that had lost writes before clients could connect
}

// A PortError reports that a node cannot listen on its port.
type PortError struct {
	Address string
	Err     error
}

func (e *PortError) Error() string {
	if IsPortInUse(e.Err) {
		return e.Address + " is already in use"
	}
	return fmt.Sprintf("cannot listen on %s: %v", e.Address, e.Err)
}

// Unwrap returns e.Err.
func (e *PortError) Unwrap() error { return e.Err }

// IsPortInUse reports whether err means that another socket is bound to the port.
func IsPortInUse(err error) bool {
	const wsaeAddrInUse = syscall.Errno(10048) // Windows never returns EADDRINUSE.
	return errors.Is(err, syscall.EADDRINUSE) || errors.Is(err, wsaeAddrInUse)
}

// Start simulates the warm-up of s, which must come from session.Load, and opens the nodes' ports. If
// one is not available, it returns a [*PortError]. After a successful Start, the caller must call Run.
func Start(session *Session, s *scenario.Scenario, opts Options) (*Server, error) {
	srv := &Server{opts: opts, conns: map[int]*conn{}, work: make(chan func(), 256), done: make(chan struct{})}
	srv.gateway = gateway.New(session.Gateway, output{srv})
	var err error
	if srv.cl, err = experiment.Assemble(s, &replayer{gateway: srv.gateway}); err != nil {
		return nil, err
	}
	srv.gateway.Attach(srv.cl)
	srv.listeners = make([]net.Listener, len(srv.cl.Nodes))
	srv.syncListeners()
	if srv.err == nil {
		srv.err = srv.cl.RunUntil(srv.cl.Span.From)
	}
	if srv.err != nil {
		srv.shutDown()
		return nil, srv.err
	}
	srv.meter = statusMeter{next: srv.cl.Span.From.Add(time.Second), latency: clientstats.NewHistogram()}
	srv.lostInWarmup = srv.cl.History.LostKeys
	srv.log.buffer = bufio.NewWriter(opts.Log)
	srv.log.write(session)
	if err := srv.log.buffer.Flush(); err != nil { // Report a full disk before the session instead of after it.
		srv.shutDown()
		return nil, fmt.Errorf("%w: %w", ErrLogIncomplete, err)
	}
	return srv, nil
}

// Addresses returns the address of each node that has been started, beginning with the primaries.
func (s *Server) Addresses() (all []string) {
	for node, n := range s.cl.Nodes {
		if n.EverStarted() {
			all = append(all, s.gateway.Address(node))
		}
	}
	return all
}

// Actions returns what has been done to the cluster. Call it after Run has returned.
func (s *Server) Actions() []Action { return summarize(s.gateway, s.cl) }

// Run serves clients until ctx is canceled or the scenario ends, and then closes all connections. It
// returns an error if the simulation fails, and [ErrLogIncomplete] if the log cannot be written. After a
// [*PortError] or [ErrLogFull], the log is complete.
func (s *Server) Run(ctx context.Context) error {
	const (
		maxStep = 2 * time.Millisecond // of simulated time between two looks at the clients
		// timers are too coarse for a round trip, so a command may run ahead of the clock
		maxAhead = 2 * time.Millisecond
		maxLag   = time.Second
	)
	defer s.shutDown()
	origin := s.now()
	start := time.Now()
	lost := time.Duration(0)
	tick := time.NewTicker(maxStep)
	defer tick.Stop()
	for s.err == nil && ctx.Err() == nil && s.now() < s.cl.Span.To {
		behind := time.Duration(0)
		if s.opts.Speed > 0 {
			behind = origin.Add(time.Duration(float64(time.Since(start)) * s.opts.Speed)).Sub(s.now())
		}
		if behind > maxLag { // Give up on catching up, which would make the cluster race.
			origin, lost = origin.Add(-behind), lost+behind
			if s.opts.OnLag != nil {
				s.opts.OnLag(lost)
			}
		}
		step := min(behind, maxStep)
		if s.gateway.Pending() > 0 && behind > -maxAhead {
			step = max(step, 50*time.Microsecond)
		}
		s.advance(s.now().Add(max(0, step)))
		for range len(s.work) {
			(<-s.work)()
		}
		if behind <= maxStep && (s.gateway.Pending() == 0 || behind <= -maxAhead) {
			select {
			case f := <-s.work:
				f()
			case <-tick.C:
			}
		}
	}
	s.log.write(s.digest.end(s.cl))
	if err := s.log.buffer.Flush(); err != nil {
		return fmt.Errorf("%w: %w", ErrLogIncomplete, err)
	}
	return s.err
}

func (s *Server) now() sim.Time { return s.cl.Sched.Now() }

// advance runs the simulation up to the given time.
func (s *Server) advance(to sim.Time) {
	for to = min(to, s.cl.Span.To); s.err == nil && s.now() < to; {
		s.err = s.cl.RunUntil(min(to, s.meter.next))
		if s.now() == s.meter.next {
			if status := s.meter.sample(s.cl); s.opts.OnSecond != nil {
				s.opts.OnSecond(status)
			}
		}
		s.syncListeners()
	}
}

// post asks the goroutine that owns the simulation to call f. It reports false if the session is over.
func (s *Server) post(f func()) bool {
	select {
	case s.work <- f:
		return true
	case <-s.done:
		return false
	}
}

// Do calls f on the goroutine that calls the functions in Options, and waits until it has returned or
// the session is over. Those functions must not call Do, Skip or Change.
func (s *Server) Do(f func()) {
	finished := make(chan struct{})
	s.post(func() { f(); close(finished) })
	select {
	case <-finished:
	case <-s.done:
	}
}

// ApplicationKeys returns the names of the workloads' keys in a slot. It must not be called on the server's
// goroutine.
func (s *Server) ApplicationKeys(slot slots.Slot) (names []string) {
	s.Do(func() { names = s.gateway.ApplicationKeys(slot) })
	return names
}

// Skip simulates the given time as fast as possible. It is meant for a Speed of 0.
func (s *Server) Skip(d time.Duration) { s.Do(func() { s.advance(s.now().Add(d)) }) }

// Change stops and starts workloads, as a deployment of the application would. It also starts the events
// that start names.
func (s *Server) Change(description string, stop, start []string) {
	s.Do(func() {
		s.apply(gateway.Input{Kind: gateway.Change, Args: []string{description}, Stop: stop, Start: start})
	})
}

// apply logs an input and passes it to the simulation at the current time.
func (s *Server) apply(in gateway.Input) {
	in.At = s.now()
	if s.err == nil && s.log.bytes >= MaxLogBytes {
		s.err = ErrLogFull
	}
	if s.err == nil {
		s.log.write(record{Input: in, Words: convert[byteString](in.Args)})
		s.err = s.gateway.Apply(in)
	}
}

// syncListeners closes the port of a dead process and opens the port of a running one. The
// port of a crashed host stays open, because a program cannot ignore connection attempts.
func (s *Server) syncListeners() {
	for node, l := range s.listeners {
		switch refuses := s.gateway.Refuses(node); {
		case refuses && l != nil:
			l.Close()
			s.listeners[node] = nil
		case !refuses && l == nil && s.err == nil:
			address := net.JoinHostPort(s.gateway.Host, strconv.Itoa(s.gateway.Port+node))
			l, err := net.Listen("tcp", address)
			if err != nil {
				s.err = &PortError{address, err}
				return
			}
			s.listeners[node] = l
			go s.accept(node, l)
		}
	}
}

func (s *Server) shutDown() {
	close(s.done)
	for _, l := range s.listeners {
		if l != nil {
			l.Close()
		}
	}
	for _, c := range s.conns {
		s.drop(c)
	}
}
