package evidence

import (
	"context"
	"crypto/tls"
	"net"

	"github.com/gomodule/redigo/redis"
)

// An Endpoint gives other commands access to a live cluster, with the URLs, credentials and TLS rules
// of an import. Only Dial may be called concurrently.
type Endpoint struct {
	Seed  string  // address in the URL
	Nodes []*Node // as the seed lists them; empty if cluster mode is disabled

	pool *pool
}

// Connect reads the topology from the node at rawURL. See [Evidence.ReadLive] for the URL and the errors.
func Connect(ctx context.Context, rawURL string, opts LiveOptions) (*Endpoint, error) {
	p, err := newPool(rawURL, opts)
	if err != nil {
		return nil, err
	}
	s := &session{ctx: ctx, evidence: New(), pool: p, opts: opts}
	if _, err := s.discover(); err != nil {
		p.close()
		return nil, err
	}
	return &Endpoint{Seed: p.seed, Nodes: s.evidence.Nodes, pool: p}, nil
}

// Info returns a section of INFO from the node at addr.
func (e *Endpoint) Info(ctx context.Context, addr, section string) (string, error) {
	return redis.String(e.pool.do(ctx, addr, "INFO", section))
}

// Do sends a command to the node at addr, and returns its reply in the form of package redigo.
func (e *Endpoint) Do(ctx context.Context, addr string, command ...string) (any, error) {
	return e.pool.do(ctx, addr, command...)
}

// Monitor returns a connection to the node at addr on which MONITOR has started. The caller must close it.
func (e *Endpoint) Monitor(ctx context.Context, addr string) (redis.Conn, error) {
	if _, err := e.pool.do(ctx, addr, "MONITOR"); err != nil {
		return nil, err
	}
	conn := e.pool.conn(addr)
	delete(e.pool.conns, e.pool.route(addr))
	return conn, nil
}

// Dial opens a new connection to the node at addr, and authenticates. The caller must close it. Any error is
// a *NodeError.
func (e *Endpoint) Dial(ctx context.Context, addr string) (net.Conn, error) {
	p := e.pool
	target, dialer := p.route(addr), &net.Dialer{Timeout: p.timeout}
	dial := dialer.DialContext
	if e.UsesTLS() {
		dial = (&tls.Dialer{NetDialer: dialer, Config: p.tlsConfig(target)}).DialContext
	}
	conn, err := dial(ctx, "tcp", net.JoinHostPort(splitAddress(target)))
	if err == nil && p.hasCredentials() {
		err = p.authenticate(ctx, redis.NewConn(conn, p.timeout, p.timeout))
	}
	if err != nil {
		return nil, p.nodeError(addr, "", err)
	}
	return conn, nil
}

// UsesTLS reports whether connections are encrypted.
func (e *Endpoint) UsesTLS() bool { return e.pool.tls != nil }

// Close closes the connections that Info and Do have opened.
func (e *Endpoint) Close() { e.pool.close() }
