package evidence

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gomodule/redigo/redis"
)

// LiveOptions configure how [Evidence.ReadLive] samples a running cluster.
type LiveOptions struct {
	Interval time.Duration // time between the two INFO samples
	Monitor  time.Duration // how long to run MONITOR on each primary; 0 skips MONITOR
	Timeout  time.Duration // limit for connecting and for each reply; 0 means DefaultTimeout
	TLS      TLSOptions    // requires a rediss:// URL

	// OnCommand, if not nil, is called before each command is sent, with a line
	// such as "10.0.0.7:6379> INFO ALL". The line never contains credentials.
	OnCommand func(line string)

	// OnWait, if not nil, is called at the start of a long wait, with a description
	// and the expected duration. The function it returns is called when the wait ends.
	OnWait func(what string, d time.Duration) (done func())
}

// DefaultTimeout is the default value of [LiveOptions.Timeout].
const DefaultTimeout = 5 * time.Second

// schemeUsesTLS has the schemes of servers' URLs.
var schemeUsesTLS = map[string]bool{"redis": false, "rediss": true, "valkey": false, "valkeys": true}

// IsLive reports whether source is a redis://, rediss://, valkey:// or valkeys:// URL rather than a file name.
func IsLive(source string) bool {
	scheme, _, isURL := strings.Cut(source, "://")
	_, known := schemeUsesTLS[strings.ToLower(scheme)]
	return isURL && known
}

// ReadLive samples a running cluster or standalone server. It gets the topology
// from the node at rawURL, then queries every node. It changes no data and no
// configuration.
//
// The URL has the form redis[s]://[user[:password]@]host[:port]. If it has no
// password, ReadLive uses $REDISCLI_AUTH or $VALKEYCLI_AUTH.
//
// If the first node cannot be reached or denies CLUSTER NODES, ReadLive returns
// a [*NodeError]. Later failures are recorded in e.Notes, and the import
// continues without the missing data.
func (e *Evidence) ReadLive(ctx context.Context, rawURL string, opts LiveOptions) error {
	p, err := newPool(rawURL, opts)
	if err != nil {
		return err
	}
	defer p.close()
	s := &session{ctx: ctx, evidence: e, pool: p, opts: opts}
	nodes, err := s.discover()
	if err != nil {
		return err
	}
	// CONFIG GET takes a single pattern before Redis 7.0. None of these patterns
	// matches a password setting.
	seed := []string{p.seed}
	for _, pattern := range []string{"cluster-*", "max*", "io-threads*", "repl-*", "min-replicas-*", "*append*", "save",
		"auto-aof-*", "*lazy*", bufferLimit, "*-serve-stale-data", "tcp-backlog", "busy-*"} {
		if len(s.queryAll(seed, "CONFIG", "GET", pattern)) == 0 {
			break // managed services disable CONFIG
		}
	}
	s.queryAll(seed, "CLIENT", "LIST")
	s.sample(nodes)
	return ctx.Err()
}

// A session is one live import.
type session struct {
	ctx      context.Context
	evidence *Evidence
	pool     *pool
	opts     LiveOptions
}

// discover returns the addresses of all nodes that the seed lists and does not
// mark as failed. The import sends its credentials to these addresses, so they
// must not come from the other sources in s.evidence.
func (s *session) discover() (addrs []string, err error) {
	e, seed := New(), s.pool.seed
	reply, err := s.pool.do(s.ctx, seed, "CLUSTER", "NODES")
	if errorCode(err) == "ERR" { // cluster mode is disabled
		return []string{seed}, nil
	}
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(e.readReply(seed, reply), s.evidence.readReply(seed, reply)); err != nil {
		return nil, err
	}
	if e.TopologyErr != nil {
		return nil, e.TopologyErr
	}
	for _, n := range e.Nodes {
		if n.ID == e.myself[seed] {
			// The seed may announce an address that only other nodes can reach.
			s.pool.seedAlias = n.Address()
		}
		if !n.Failed {
			addrs = append(addrs, n.Address())
			s.pool.hostnames[n.Address()] = n.Hostname
		}
	}
	if len(addrs) == 0 {
		return []string{seed}, nil
	}
	return addrs, nil
}

// sample takes two INFO samples of each node, and looks for hot keys and slots
// with the commands that each primary's version supports.
func (s *session) sample(nodes []string) {
	e := s.evidence
	primaries := slices.DeleteFunc(slices.Clone(nodes), func(addr string) bool {
		return slices.ContainsFunc(e.Nodes, func(n *Node) bool { return n.Replica && n.Address() == addr })
	})
	e.CanMonitor = s.opts.Monitor == 0
	if s.opts.Monitor > 0 { // MONITOR costs CPU time, so it comes before the measured interval.
		for _, addr := range primaries {
			s.noteFailure(s.monitor(addr))
		}
	}
	nodes = s.queryAll(nodes, "INFO", "ALL")
	if len(nodes) == 0 {
		return
	}
	supporting := func(redisVersion, valkeyVersion string) []string {
		return slices.DeleteFunc(slices.Clone(primaries), func(addr string) bool {
			return !slices.ContainsFunc(e.infos, func(i *infoReply) bool {
				return i.server.file == addr && i.server.RunsAtLeast(redisVersion, valkeyVersion)
			})
		})
	}
	// HOTKEYS START fails if someone else is already tracking. Such a node drops
	// out of the list, so that we do not stop or reset their session.
	seconds := strconv.Itoa(int(s.opts.Interval.Seconds()) + 1)
	tracking := s.queryAll(supporting("8.6", ""), "HOTKEYS", "START", "METRICS", "1", "CPU", "DURATION", seconds)
	slotStats := strings.Fields("CLUSTER SLOT-STATS ORDERBY CPU-USEC LIMIT 100")
	counting := s.queryAll(supporting("8.2", "8.0"), slotStats...)
	if counting != nil {
		e.EarlierSlotStats, e.SlotStats = e.SlotStats, map[int]map[string]float64{}
	}
	done := s.startWait("sampling", s.opts.Interval)
	s.sleep(s.opts.Interval)
	done()
	s.queryAll(nodes, "INFO", "ALL")
	s.queryAll(counting, slotStats...)
	s.queryAll(append(supporting("", "9.2"), tracking...), "HOTKEYS", "GET")
	s.queryAll(tracking, "HOTKEYS", "STOP")
	s.queryAll(tracking, "HOTKEYS", "RESET")
}

// startWait calls OnWait, if it is set.
func (s *session) startWait(what string, d time.Duration) (done func()) {
	if s.opts.OnWait == nil {
		return func() {}
	}
	return s.opts.OnWait(what, d)
}

// sleep waits for d, or until the session is canceled.
func (s *session) sleep(d time.Duration) {
	select {
	case <-time.After(d):
	case <-s.ctx.Done():
	}
}

// noteFailure records err, if any, as a note.
func (s *session) noteFailure(err error) {
	switch e, _ := errors.AsType[*NodeError](err); {
	case err == nil || s.ctx.Err() != nil:
	case e != nil && e.Command == "CLUSTER SLOT-STATS" && errorCode(err) == "ERR":
		s.evidence.AddNote("the servers do not measure CPU time per slot; to see it, %s", EnableSlotStats)
	default:
		s.evidence.AddNote("%v; continuing without this data", err)
	}
}

// queryAll sends a command to each node, reads the replies, and returns the nodes on which it
// succeeded. It records failures as notes.
func (s *session) queryAll(addrs []string, command ...string) (succeeded []string) {
	for _, addr := range addrs {
		reply, err := s.pool.do(s.ctx, addr, command...)
		if err == nil {
			err = s.evidence.readReply(addr, reply)
		}
		s.noteFailure(err)
		if err == nil {
			succeeded = append(succeeded, addr)
		}
	}
	return succeeded
}

// readReply parses a reply from the node at addr.
func (e *Evidence) readReply(addr string, reply any) error {
	if text, ok := reply.([]byte); ok {
		return e.readText(addr, strings.NewReader(string(text)))
	}
	r := &reader{evidence: e, sectionStart: position{file: addr, line: 1}}
	r.parseArrayReply(flatten(nil, reply))
	return nil
}

// readText parses text as if it had been saved below a redis-cli prompt for addr.
func (e *Evidence) readText(addr string, text io.Reader) error {
	return e.ReadFrom(addr, io.MultiReader(strings.NewReader(addr+"> \n"), text))
}

// flatten appends the leaves of a possibly nested reply to words, in order.
func flatten(words []string, reply any) []string {
	switch reply := reply.(type) {
	case nil:
		return append(words, "")
	case []byte:
		return append(words, string(reply))
	case []any:
		for _, element := range reply {
			words = flatten(words, element)
		}
		return words
	}
	return append(words, fmt.Sprint(reply))
}

// monitor records the commands that one node receives. A connection in MONITOR
// mode cannot be reused, so monitor closes it afterward.
func (s *session) monitor(addr string) error {
	if _, err := s.pool.do(s.ctx, addr, "MONITOR"); err != nil {
		return err
	}
	conn := s.pool.conn(addr)
	defer s.pool.drop(addr)
	defer context.AfterFunc(s.ctx, func() { conn.Close() })()
	defer s.startWait("monitoring "+addr, s.opts.Monitor)()
	stream := &monitorStream{conn: conn, end: time.Now().Add(s.opts.Monitor)}
	err := s.evidence.readText(addr, stream)
	if stream.err != nil {
		s.evidence.AddNote("%s: MONITOR ended early: %v", addr, stream.err)
	}
	return err
}

// A monitorStream presents MONITOR replies as lines of text.
type monitorStream struct {
	conn    redis.Conn
	end     time.Time // when to stop reading
	pending []byte    // unread part of the current line
	err     error     // why the stream ended early, if it did
}

func (m *monitorStream) Read(p []byte) (int, error) {
	if len(m.pending) == 0 {
		remaining := time.Until(m.end)
		if remaining <= 0 {
			return 0, io.EOF
		}
		line, err := redis.Bytes(redis.ReceiveWithTimeout(m.conn, remaining))
		if err != nil {
			if !isTimeout(err) {
				m.err = err
			}
			return 0, io.EOF
		}
		m.pending = append(line, '\n')
	}
	n := copy(p, m.pending)
	m.pending = m.pending[n:]
	return n, nil
}

// errorCode returns the first word of a server's error reply, such as "NOPERM".
// It returns "" if err is not an error reply.
func errorCode(err error) string {
	reply, _ := errors.AsType[redis.Error](err)
	code, _, _ := strings.Cut(string(reply), " ")
	return code
}
