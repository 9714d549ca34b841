package bench

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gomodule/redigo/redis"
	"github.com/tidwall/redcon"

	"hotslot/internal/live/bench/loadgen"
)

// A conn is a connection to one node. It never repeats a command, and must be closed after an error.
//
// The load bypasses redigo, which decodes every reply. Decoding a large one and collecting its garbage would take
// the generator longer than it takes the server to produce it.
//
// A conn waits for its replies even after an interrupt, so that no write can arrive after the keys are removed.
type conn struct {
	node    *node
	socket  net.Conn
	timeout time.Duration // for writing a pipeline, and again for reading its replies
	drainer *drainer
	replies *bufio.Reader
}

// open connects to n. The caller must close the connection.
func (c *cluster) open(ctx context.Context, n *node) (*conn, error) {
	socket, err := c.endpoint.Dial(ctx, n.addr)
	if err != nil {
		return nil, err
	}
	const bufferBytes = 32 << 10
	opened := &conn{node: n, socket: socket, timeout: c.timeout, drainer: &c.drainer,
		replies: bufio.NewReaderSize(socket, bufferBytes)}
	if n.isReplica && !c.isStandalone() {
		if _, err := opened.do("READONLY"); err != nil {
			opened.close()
			return nil, err
		}
	}
	return opened, nil
}

// openAll returns a connection to each of the nodes. The caller must call [closeAll].
func (c *cluster) openAll(ctx context.Context, nodes []*node) (conns []*conn, err error) {
	for _, n := range nodes {
		opened, err := c.open(ctx, n)
		if err != nil {
			closeAll(conns)
			return nil, err
		}
		conns = append(conns, opened)
	}
	return conns, nil
}

// admin returns the connection to n that creates, checks and removes keys. There is only one, because every
// connection counts toward maxclients. After an error on it, call [cluster.closeAdmins] before using it again.
func (c *cluster) admin(ctx context.Context, n *node) (_ *conn, err error) {
	if n.admin != nil {
		if _, err := n.admin.do("PING"); err == nil {
			return n.admin, nil
		}
		n.admin.close() // The server may have closed it for being idle during a long run.
	}
	n.admin, err = c.open(ctx, n)
	return n.admin, err
}

// primaryAdmins returns the [cluster.admin] connection to each of [cluster.primaries].
func (c *cluster) primaryAdmins(ctx context.Context) (conns []*conn, err error) {
	for _, n := range c.primaries() {
		admin, err := c.admin(ctx, n)
		if err != nil {
			return nil, err
		}
		conns = append(conns, admin)
	}
	return conns, nil
}

// closeAdmins closes the connections that [cluster.admin] has opened.
func (c *cluster) closeAdmins() {
	for _, n := range c.nodes {
		if n.admin != nil {
			n.admin.close()
			n.admin = nil
		}
	}
}

// close hands the socket to the drainer. It does not block.
func (c *conn) close() { c.drainer.add(c.socket) }

func closeAll(conns []*conn) {
	for _, c := range conns {
		c.close()
	}
}

// do sends a command that writes no key, and returns its reply in the form of package redigo.
func (c *conn) do(command string, args ...any) (any, error) {
	reply, err := redis.NewConn(c.socket, c.timeout, c.timeout).Do(command, args...)
	if err != nil {
		return nil, c.node.failed(command, err)
	}
	return reply, nil
}

// scan sends SCAN, and returns the keys and the next cursor.
func (c *conn) scan(cursor uint64, options ...any) (keys []string, next uint64, err error) {
	reply, err := redis.Values(c.do("SCAN", append([]any{cursor}, options...)...))
	if err == nil {
		_, err = redis.Scan(reply, &next, &keys)
	}
	return keys, next, err
}

// send sends commands in one pipeline, discards their replies, and returns the first error.
func (c *conn) send(commands []loadgen.Command) error {
	return c.exchange(commands, func(int) error { return skipReply(c.replies) })
}

// exchange sends commands in one pipeline, and calls read with the index of each to consume its reply. It returns
// the first error, but continues after an error reply.
func (c *conn) exchange(commands []loadgen.Command, read func(i int) error) (rejected error) {
	if len(commands) == 0 {
		return nil
	}
	if err := c.write(commands); err != nil {
		return c.node.failed(commands[0].Args[0], err)
	}
	for i, command := range commands {
		err := read(i)
		if err == nil {
			continue
		}
		if _, isReply := errors.AsType[redis.Error](err); !isReply {
			return c.node.failed(command.Args[0], err)
		}
		rejected = cmp.Or(rejected, c.node.failed(command.Args[0], err))
	}
	return rejected
}

// requestBuffers is shared, so that a thousand connections do not each keep a buffer for the largest request.
var requestBuffers = sync.Pool{New: func() any { return new([]byte) }}

// write sends commands, and starts the timeout for their replies.
func (c *conn) write(commands []loadgen.Command) error {
	buffer := requestBuffers.Get().(*[]byte)
	defer requestBuffers.Put(buffer)
	request := (*buffer)[:0]
	for _, command := range commands {
		request = redcon.AppendArray(request, len(command.Args))
		for _, arg := range command.Args {
			request = redcon.AppendBulkString(request, arg)
		}
	}
	*buffer = request
	if err := c.socket.SetWriteDeadline(time.Now().Add(c.timeout)); err != nil {
		return err
	}
	if _, err := c.socket.Write(request); err != nil {
		return err
	}
	return c.socket.SetReadDeadline(time.Now().Add(c.timeout))
}

// readLine returns the next line of a reply without its ending. The line is valid until the next read.
func readLine(r *bufio.Reader) ([]byte, error) {
	line, err := r.ReadSlice('\n')
	if err != nil {
		return nil, err
	}
	line, ok := bytes.CutSuffix(line, []byte("\r\n"))
	if !ok || len(line) == 0 {
		return nil, errProtocol
	}
	return line, nil
}

var errProtocol = errors.New("the reply is not valid RESP2")

// maxLength is the largest length of a string or an array that [skipReply] accepts. It is far above any reply to a
// benchmark, and keeps the sum of the lengths from overflowing.
const maxLength = math.MaxInt32

// skipReply consumes a reply without allocating memory. If the reply is an error, it returns a [redis.Error].
// An error within an array, such as the reply to EXEC, does not count.
func skipReply(r *bufio.Reader) error {
	for read, total := 0, 1; read < total; read++ {
		line, err := readLine(r)
		if err != nil {
			return err
		}
		kind := line[0]
		if kind == '-' && read == 0 {
			return redis.Error(line[1:])
		}
		if kind == '+' || kind == '-' || kind == ':' {
			continue
		}
		length, err := strconv.Atoi(string(line[1:]))
		switch {
		case err != nil || kind != '*' && kind != '$', length < -1 || length > maxLength:
			return errProtocol
		case length == -1: // nil
		case kind == '*':
			total += length
		default:
			if _, err := r.Discard(length + len("\r\n")); err != nil {
				return err
			}
		}
	}
	return nil
}

// readTime consumes the reply to TIME, which is an array of two strings: seconds and microseconds.
func readTime(r *bufio.Reader) (time.Time, error) {
	var lines [5]string
	for i := range lines {
		line, err := readLine(r)
		if err != nil {
			return time.Time{}, err
		}
		if line[0] == '-' {
			return time.Time{}, redis.Error(line[1:])
		}
		lines[i] = string(line)
	}
	seconds, err1 := strconv.ParseInt(lines[2], 10, 64)
	micros, err2 := strconv.ParseInt(lines[4], 10, 64)
	return time.Unix(seconds, micros*1000), cmp.Or(err1, err2)
}

// failed explains an error reply or a network error.
func (n *node) failed(command string, err error) error {
	if reply, ok := errors.AsType[redis.Error](err); ok {
		// The reply to an unknown command repeats its arguments.
		reason, _, _ := strings.Cut(string(reply), ", with args beginning with")
		return fmt.Errorf("%s rejected %s: %s", n.addr, command, reason)
	}
	return fmt.Errorf("lost the connection to %s during %s: %w", n.addr, command, err)
}
