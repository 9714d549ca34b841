package serve

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/tidwall/redcon"

	"hotslot/sim/gateway"
	"hotslot/sim/resp"
)

// Limits on clients.
const (
	MaxConnections  = 256      // to all nodes together
	MaxRequestBytes = 1 << 20  // of one command
	MaxOutputBytes  = 16 << 20 // of unread replies, above which a client is disconnected
	maxInlineBytes  = 4 << 10  // of a command that is typed as one line
	maxInFlight     = 512      // commands of one connection that are waiting for their replies
)

// lingerTime is how long a client that has finished sending may wait for its replies.
const lingerTime = 5 * time.Second

// A conn is a real client's connection.
type conn struct {
	id       int
	socket   net.Conn
	inFlight chan struct{} // has an element for each command without a reply
	wake     chan struct{} // signals new output
	closed   chan struct{}

	mu     sync.Mutex
	output []byte // replies that the writer has not taken
}

func (s *Server) accept(node int, l net.Listener) {
	for {
		socket, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		} else if err != nil { // probably out of file descriptors
			time.Sleep(100 * time.Millisecond)
			continue
		}
		opened := false
		s.Do(func() { opened = s.open(node, socket) })
		if !opened {
			refuse(socket, resp.Error("ERR max number of clients reached"))
		}
	}
}

// refuse sends a last reply and closes the socket.
func refuse(socket net.Conn, reply any) {
	_ = socket.SetWriteDeadline(time.Now().Add(time.Second))
	_, _ = socket.Write(encode(nil, reply, 2)) // The client may be gone.
	socket.Close()
}

func (s *Server) open(node int, socket net.Conn) bool {
	if len(s.conns) >= MaxConnections {
		return false
	}
	s.lastConn++
	c := &conn{id: s.lastConn, socket: socket, inFlight: make(chan struct{}, maxInFlight), wake: make(chan struct{}, 1),
		closed: make(chan struct{})}
	s.conns[c.id] = c
	s.apply(gateway.Input{Kind: gateway.Open, Conn: c.id, Node: node})
	go c.write()
	go func() {
		last := s.read(c)
		// Wait for the remaining replies, but not for a node that is frozen or gone.
		timeout := time.AfterFunc(lingerTime, func() { s.post(func() { s.drop(c) }) })
		defer timeout.Stop()
		for range maxInFlight {
			c.reserve()
		}
		s.post(func() {
			if last != nil && s.conns[c.id] != nil {
				c.send(encode(nil, last, 2))
			}
			s.drop(c)
			s.apply(gateway.Input{Kind: gateway.Close, Conn: c.id})
		})
	}()
	return true
}

// drop closes a connection, after giving its writer a moment to finish.
func (s *Server) drop(c *conn) {
	if s.conns[c.id] != nil {
		delete(s.conns, c.id)
		_ = c.socket.SetWriteDeadline(time.Now().Add(time.Second)) // It fails only if the socket is closed.
		close(c.closed)
	}
}

// reserve waits until another command may be in flight. It reports false if c is closed.
func (c *conn) reserve() bool {
	select {
	case c.inFlight <- struct{}{}:
		return true
	case <-c.closed:
		return false
	}
}

// read submits the client's commands until it has no more. It returns the reply to send before closing the
// connection, or nil.
func (s *Server) read(c *conn) (last any) {
	return readCommands(c.socket, func(args []string) bool {
		return c.reserve() && s.post(func() { s.apply(gateway.NewCommand(c.id, args)) })
	})
}

// readCommands parses commands and passes them to submit, until that returns false or the input
// ends. It returns the reply to QUIT or to invalid input, or else nil.
func readCommands(input io.Reader, submit func(args []string) bool) (last any) {
	defer func() {
		if recover() != nil { // The parser indexes out of range for some invalid lengths.
			last = resp.Error("ERR Protocol error: invalid length")
		}
	}()
	var args []string
	scanner := bufio.NewScanner(input)
	scanner.Buffer(nil, MaxRequestBytes)
	// redcon.Reader is not used, because it trusts the argument count that a client announces.
	scanner.Split(func(data []byte, _ bool) (n int, command []byte, err error) {
		if len(data) > maxInlineBytes && data[0] != '*' && !bytes.Contains(data[:maxInlineBytes], []byte("\n")) {
			return 0, nil, errors.New("Protocol error: too big inline request") //nolint:staticcheck // as in Redis
		}
		complete, parts, _, rest, err := redcon.ReadNextCommand(data, nil)
		if !complete {
			return 0, nil, err
		}
		args = make([]string, len(parts))
		for i, part := range parts {
			args[i] = string(part)
		}
		return len(data) - len(rest), data[:len(data)-len(rest)], nil
	})
	for scanner.Scan() {
		switch {
		case len(args) == 0:
		case strings.EqualFold(args[0], "quit"):
			return resp.OK
		case strings.EqualFold(args[0], "post") || strings.EqualFold(args[0], "host:"):
			return nil // A web page is trying to send commands (securityWarningCommand).
		case !submit(args):
			return nil
		}
	}
	switch err := scanner.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return resp.Error("ERR Protocol error: the simulator accepts commands of up to 1 MiB")
	case err != nil && strings.HasPrefix(err.Error(), "Protocol error"):
		return resp.Error("ERR " + err.Error())
	}
	return nil
}

// send queues output without waiting. It reports false if the client has too much unread output.
func (c *conn) send(data []byte) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.output)+len(data) > MaxOutputBytes {
		c.output = nil
		return false
	}
	c.output = append(c.output, data...)
	select {
	case c.wake <- struct{}{}:
	default:
	}
	return true
}

func (c *conn) write() {
	defer c.socket.Close()
	for open := true; open; {
		select {
		case <-c.wake:
		case <-c.closed:
			open = false
		}
		c.mu.Lock()
		data := c.output
		c.output = nil
		c.mu.Unlock()
		if _, err := c.socket.Write(data); err != nil {
			return
		}
	}
}

// output implements [gateway.Output] for real connections.
type output struct{ *Server }

func (o output) Reply(id int, reply any, protocol int) {
	if c := o.send(id, reply, protocol); c != nil {
		<-c.inFlight
	}
}

func (o output) Push(id int, line resp.Status) { o.send(id, line, 2) }

// send returns the connection if it is still open. The gateway learns of a dropped one from its reader.
func (o output) send(id int, reply any, protocol int) *conn {
	data, c := o.digest.add(reply, protocol), o.conns[id]
	if c != nil && !c.send(data) {
		o.drop(c)
	}
	return o.conns[id]
}

func (o output) Closed(id int) {
	if c := o.conns[id]; c != nil {
		o.drop(c)
	}
}

// encode appends a reply of package resp to b in RESP2 or RESP3.
func encode(b []byte, reply any, protocol int) []byte {
	switch reply := reply.(type) {
	case nil:
		if protocol == 3 {
			return append(b, "_\r\n"...)
		}
		return redcon.AppendNull(b)
	case resp.Status:
		return redcon.AppendString(b, string(reply))
	case resp.Error:
		return redcon.AppendError(b, string(reply))
	case int64:
		return redcon.AppendInt(b, reply)
	case resp.Map:
		if protocol == 3 {
			return encodeAll(fmt.Appendf(b, "%%%d\r\n", len(reply)/2), reply, protocol)
		}
		return encode(b, []any(reply), protocol)
	case []any:
		return encodeAll(redcon.AppendArray(b, len(reply)), reply, protocol)
	}
	return redcon.AppendBulkString(b, reply.(string))
}

func encodeAll(b []byte, elements []any, protocol int) []byte {
	for _, element := range elements {
		b = encode(b, element, protocol)
	}
	return b
}
