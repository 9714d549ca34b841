package evidence

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/gomodule/redigo/redis"
)

// TLSOptions correspond to the redis-cli flags of the same names. A rediss://
// URL may also set the first four as query parameters, such as ?cacert=ca.pem.
type TLSOptions struct {
	CACert   string // PEM file with the trusted CAs; "" means the system's CAs
	Cert     string // PEM file with the client certificate
	Key      string // PEM file with the client's private key; "" means the Cert file
	SNI      string // server name to send and to expect in certificates
	Insecure bool   // skip verification of the servers' certificates
}

// Errors that a [NodeError] may wrap.
var (
	ErrAuth       = errors.New("authentication failed")
	ErrPermission = errors.New("permission denied")
	ErrTimeout    = errors.New("timed out")
)

// A NodeError reports a failure to connect to a node or to run a command on it.
type NodeError struct {
	Addr    string // host:port of the node
	Command string // command name, such as "CLUSTER NODES"; "" if connecting failed
	Err     error  // ErrAuth, ErrPermission, ErrTimeout, or the network, TLS or server error
	Hint    string // suggested fix; may be empty
}

// Error returns a message that never contains credentials.
func (e *NodeError) Error() string {
	text := fmt.Sprintf("%s: %s: %v", e.Addr, cmp.Or(e.Command, "cannot connect"), e.Err)
	if e.Hint != "" {
		text += ". " + e.Hint
	}
	return text
}

// Unwrap returns e.Err.
func (e *NodeError) Unwrap() error { return e.Err }

// A pool keeps at most one connection to each node of a cluster.
type pool struct {
	seed           string            // address in the URL
	seedAlias      string            // address that the seed node announces for itself
	hostnames      map[string]string // announced host names, by address
	user, password string
	tls            *tls.Config // nil for plain TCP
	timeout        time.Duration
	onCommand      func(line string)
	conns          map[string]redis.Conn // by dialed address
}

// newPool returns a pool for the cluster at rawURL. It does not connect yet.
func newPool(rawURL string, opts LiveOptions) (*pool, error) {
	u, err := url.Parse(rawURL)
	// An "@" after the host means that an unescaped character cut the password
	// short, so what was parsed as the host is really part of the credentials.
	if err != nil || !isValidHost(u.Hostname()) || strings.Contains(u.Opaque+u.Path+u.RawQuery+u.Fragment, "@") {
		return nil, errors.New("not a valid server URL. Use redis://[USER:PASSWORD@]HOST[:PORT], " +
			"and percent-encode special characters in the password")
	}
	password, _ := u.User.Password()
	p := &pool{
		seed:      u.Hostname() + ":" + cmp.Or(u.Port(), "6379"),
		hostnames: map[string]string{},
		user:      u.User.Username(),
		password:  cmp.Or(password, os.Getenv("REDISCLI_AUTH"), os.Getenv("VALKEYCLI_AUTH")),
		timeout:   cmp.Or(opts.Timeout, DefaultTimeout),
		onCommand: opts.OnCommand,
		conns:     map[string]redis.Conn{},
	}
	o, query := opts.TLS, u.Query()
	o.CACert, o.Cert = cmp.Or(o.CACert, query.Get("cacert")), cmp.Or(o.Cert, query.Get("cert"))
	o.Key, o.SNI = cmp.Or(o.Key, query.Get("key")), cmp.Or(o.SNI, query.Get("sni"))
	switch {
	case schemeUsesTLS[u.Scheme]:
		p.tls, err = o.config()
	case o != TLSOptions{}:
		err = fmt.Errorf("TLS options need a TLS URL. Use rediss://%s", p.seed)
	}
	return p, err
}

// config loads the certificates that o names.
func (o TLSOptions) config() (*tls.Config, error) {
	c := &tls.Config{ServerName: o.SNI, InsecureSkipVerify: o.Insecure}
	if o.CACert != "" {
		pem, err := os.ReadFile(o.CACert)
		if err != nil {
			return nil, fmt.Errorf("--cacert: %w", err)
		}
		c.RootCAs = x509.NewCertPool()
		if !c.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("--cacert: %s contains no PEM certificate", o.CACert)
		}
	}
	if o.Cert == "" && o.Key != "" {
		return nil, errors.New("--key requires --cert")
	}
	if o.Cert != "" {
		pair, err := tls.LoadX509KeyPair(o.Cert, cmp.Or(o.Key, o.Cert))
		if err != nil {
			return nil, fmt.Errorf("--cert and --key: %w", err)
		}
		c.Certificates = []tls.Certificate{pair}
	}
	return c, nil
}

// tlsConfig returns the TLS configuration for the node at addr.
//
// Nodes announce IP addresses, but their certificates usually hold host names.
// So a certificate may name the node's address, its announced host name, or the
// host in the URL; with --sni it must have that name. A certificate that lists
// no names at all is accepted from a CA given with --cacert, because redis-cli
// never checks names and such certificates are common in private clusters.
func (p *pool) tlsConfig(addr string) *tls.Config {
	c := p.tls.Clone()
	names := []string{c.ServerName}
	if c.ServerName == "" {
		host, _ := splitAddress(addr)
		seedHost, _ := splitAddress(p.seed)
		names = []string{cmp.Or(p.hostnames[addr], host), host, seedHost}
		c.ServerName = names[0]
	}
	if c.InsecureSkipVerify {
		return c
	}
	c.InsecureSkipVerify = true // replaced by VerifyConnection, which allows several names
	c.VerifyConnection = func(state tls.ConnectionState) error {
		leaf := state.PeerCertificates[0]
		opts := x509.VerifyOptions{Roots: c.RootCAs, Intermediates: x509.NewCertPool(), DNSName: names[0]}
		for _, intermediate := range state.PeerCertificates[1:] {
			opts.Intermediates.AddCert(intermediate)
		}
		for _, name := range names {
			if leaf.VerifyHostname(name) == nil {
				opts.DNSName = name
			}
		}
		if c.RootCAs != nil && len(leaf.DNSNames)+len(leaf.IPAddresses) == 0 {
			opts.DNSName = ""
		}
		if _, err := leaf.Verify(opts); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		return nil
	}
	return c
}

// splitAddress splits host:port. An IPv6 host may come with or without brackets.
func splitAddress(addr string) (host, port string) {
	colon := strings.LastIndexByte(addr, ':')
	return strings.Trim(addr[:colon], "[]"), addr[colon+1:]
}

// route returns the address to dial in order to reach the node at addr.
func (p *pool) route(addr string) string {
	if addr == p.seedAlias {
		return p.seed
	}
	return addr
}

// conn returns the open connection to the node at addr, or nil.
func (p *pool) conn(addr string) redis.Conn { return p.conns[p.route(addr)] }

// drop closes the connection to the node at addr, if there is one.
func (p *pool) drop(addr string) {
	if conn := p.conn(addr); conn != nil {
		conn.Close()
		delete(p.conns, p.route(addr))
	}
}

// close closes all connections.
func (p *pool) close() {
	for _, conn := range p.conns {
		conn.Close()
	}
}

// logCommand reports a command that is about to be sent.
func (p *pool) logCommand(addr, command string) {
	if p.onCommand != nil {
		p.onCommand(addr + "> " + command)
	}
}

// do announces and sends a command, connecting first if necessary. Any error is
// a *NodeError.
func (p *pool) do(ctx context.Context, addr string, command ...string) (any, error) {
	if ctx.Err() != nil {
		return nil, &NodeError{Addr: addr, Err: ctx.Err()}
	}
	reused := p.conn(addr) != nil
	if !reused {
		if err := p.connect(ctx, addr); err != nil {
			return nil, p.nodeError(addr, "", err)
		}
	}
	p.logCommand(addr, strings.Join(command, " "))
	reply, err := redis.DoContext(p.conn(addr), ctx, command[0], redis.Args{}.AddFlat(command[1:])...)
	if p.conn(addr).Err() != nil {
		p.drop(addr)
		if reused && isClosed(err) { // the server's idle timeout may be shorter than our interval
			return p.do(ctx, addr, command...)
		}
	}
	if err != nil {
		return nil, p.nodeError(addr, strings.Join(command[:min(2, len(command))], " "), err)
	}
	return reply, nil
}

// connect dials the node at addr and authenticates.
func (p *pool) connect(ctx context.Context, addr string) error {
	target := p.route(addr)
	options := []redis.DialOption{
		redis.DialConnectTimeout(p.timeout), redis.DialTLSHandshakeTimeout(p.timeout),
		redis.DialReadTimeout(p.timeout), redis.DialWriteTimeout(p.timeout),
	}
	if p.tls != nil {
		options = append(options, redis.DialUseTLS(true), redis.DialTLSConfig(p.tlsConfig(target)))
	}
	conn, err := redis.DialContext(ctx, "tcp", net.JoinHostPort(splitAddress(target)), options...)
	if err != nil {
		return err
	}
	if p.hasCredentials() {
		p.logCommand(addr, "AUTH (credentials hidden)")
		if err := p.authenticate(ctx, conn); err != nil {
			return err
		}
	}
	p.conns[target] = conn
	return nil
}

func (p *pool) hasCredentials() bool { return p.user != "" || p.password != "" }

// authenticate sends the credentials. On error, it closes conn.
func (p *pool) authenticate(ctx context.Context, conn redis.Conn) error {
	credentials := []any{p.user, p.password}
	if p.user == "" {
		credentials = credentials[1:]
	}
	// An ERR reply may echo the password, so it is never shown. It usually
	// means that the server needs none; otherwise the next command fails.
	if _, err := redis.DoContext(conn, ctx, "AUTH", credentials...); err != nil && errorCode(err) != "ERR" {
		conn.Close()
		return err
	}
	return nil
}

// nodeError classifies err and adds a hint on how to fix it.
func (p *pool) nodeError(addr, command string, err error) *NodeError {
	e := &NodeError{Addr: addr, Command: command, Err: err}
	if isTimeout(err) {
		e.Err = fmt.Errorf("%w after %v", ErrTimeout, p.timeout)
	}
	var opErr *net.OpError
	errors.As(err, &opErr)
	code := errorCode(err)
	switch {
	case code == "NOAUTH" || code == "WRONGPASS":
		e.Err, e.Hint = ErrAuth, "Put the password in REDISCLI_AUTH, and an ACL user in the URL as redis://USER@HOST"
	case code == "NOPERM":
		rule := strings.ToLower(strings.ReplaceAll(strings.TrimSuffix(command, " ALL"), " ", "|"))
		e.Err, e.Hint = ErrPermission, "The ACL user needs +"+rule
	case errors.As(err, new(x509.HostnameError)):
		e.Hint = "Pass the name in the certificate with --sni"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		e.Hint = "Pass the CA certificate with --cacert, or skip verification with --insecure"
	case opErr != nil && opErr.Op == "remote error": // a TLS alert
		e.Hint = "If the server requires a client certificate, pass --cert and --key"
	case opErr != nil && opErr.Op == "dial":
		if p.route(addr) != p.seed {
			e.Hint = "Run the command from a machine that can reach the addresses in CLUSTER NODES"
		}
	case p.tls != nil && command == "" && (isTimeout(err) || errors.As(err, new(tls.RecordHeaderError))):
		e.Hint = "If the server does not use TLS, use redis:// instead of rediss://"
	case p.tls == nil && isClosed(err):
		e.Hint = "If the server requires TLS, use rediss:// instead of redis://"
	case isClosed(err) && len(p.tls.Certificates) == 0:
		e.Hint = "If the server requires a client certificate, pass --cert and --key"
	}
	return e
}

func isTimeout(err error) bool {
	var netErr net.Error
	return errors.As(err, &netErr) && netErr.Timeout()
}

// isClosed reports whether err means that the server closed the connection.
func isClosed(err error) bool {
	// Windows has its own codes for these errors. No other system uses the numbers.
	const wsaeConnAborted, wsaeConnReset = syscall.Errno(10053), syscall.Errno(10054)
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) ||
		errors.Is(err, wsaeConnAborted) || errors.Is(err, wsaeConnReset)
}
