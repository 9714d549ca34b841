//go:build unix

package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A server is one redis-server process.
type server struct {
	port      int
	id        string   // CLUSTER MYID
	args      []string // command line
	dir       string   // holds the log and nodes.conf
	process   *exec.Cmd
	conn      net.Conn // opened on first use
	replies   *bufio.Reader
	logOffset int64 // bytes of the log already read
}

// newServer prepares a server and its directory without starting it. It fails if the
// server's ports are in use, to avoid interfering with another cluster.
func newServer(command []string, dir string, port int, timeout time.Duration) (*server, error) {
	for _, p := range []int{port, port + 10000} {
		l, err := net.Listen("tcp", address(p))
		if err != nil {
			return nil, fmt.Errorf("%w; choose different ports with -port", err)
		}
		l.Close()
	}
	s := &server{port: port, dir: filepath.Join(dir, strconv.Itoa(port))}
	s.args = append(append(s.args, command...),
		"--port", strconv.Itoa(port), "--bind", "127.0.0.1", "--protected-mode", "no",
		"--dir", s.dir, "--logfile", "log", "--loglevel", "debug", "--save", "", "--appendonly", "no",
		"--cluster-enabled", "yes", "--cluster-node-timeout", strconv.FormatInt(timeout.Milliseconds(), 10),
		"--repl-diskless-sync-delay", "0")
	return s, os.Mkdir(s.dir, 0o755)
}

// address returns the loopback address for port.
func address(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// start starts the process.
func (s *server) start() error {
	s.process = exec.Command(s.args[0], s.args[1:]...)
	return s.process.Start()
}

// kill sends SIGKILL to the process and waits for it to exit.
func (s *server) kill() {
	s.disconnect()
	if s.process == nil || s.process.Process == nil {
		return
	}
	_ = s.process.Process.Kill() // it may have already exited
	_ = s.process.Wait()         // returns an error because the process was killed
}

// signal sends a signal to the process.
func (s *server) signal(sig syscall.Signal) error { return s.process.Process.Signal(sig) }

// disconnect closes the connection to the server, if there is one.
func (s *server) disconnect() {
	if s.conn != nil {
		s.conn.Close()
		s.conn = nil
	}
}

// replyTimeout limits how long to wait for a connection or a reply.
const replyTimeout = time.Second

// do sends a command and returns its reply.
func (s *server) do(command string) (string, error) {
	if s.conn == nil {
		conn, err := net.DialTimeout("tcp", address(s.port), replyTimeout)
		if err != nil {
			return "", err
		}
		s.conn, s.replies = conn, bufio.NewReader(conn)
	}
	reply, err := s.exchange(command)
	var replyErr errorReply
	if err != nil && !errors.As(err, &replyErr) {
		s.disconnect()
	}
	return reply, err
}

// An errorReply is a RESP error returned by a server.
type errorReply string

// Error returns the server's error message.
func (r errorReply) Error() string { return string(r) }

// exchange sends a command on the open connection and reads the reply.
func (s *server) exchange(command string) (string, error) {
	if err := s.conn.SetDeadline(time.Now().Add(replyTimeout)); err != nil {
		return "", err
	}
	if _, err := io.WriteString(s.conn, command+"\r\n"); err != nil {
		return "", err
	}
	reply, err := readReply(s.replies)
	if err != nil {
		return "", fmt.Errorf("%s on port %d: %w", command, s.port, err)
	}
	return reply, nil
}

// appendCommand appends a command to request, encoded as a client library does.
func appendCommand(request []byte, args ...string) []byte {
	request = fmt.Appendf(request, "*%d\r\n", len(args))
	for _, arg := range args {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(arg), arg)
	}
	return request
}

// mainThreadCPU returns the CPU time of a server's main thread in seconds, given its reply to
// INFO cpu.
func mainThreadCPU(info string) (seconds float64) {
	for line := range strings.Lines(info) {
		if _, value, ok := strings.Cut(line, "_main_thread:"); ok {
			part, _ := strconv.ParseFloat(strings.TrimSpace(value), 64)
			seconds += part
		}
	}
	return seconds
}

// readReply reads one RESP reply. The elements of an array are joined with spaces.
func readReply(from *bufio.Reader) (string, error) {
	line, err := from.ReadString('\n')
	if err != nil {
		return "", err
	}
	kind, rest := line[0], strings.TrimSpace(line[1:])
	switch kind {
	case '-':
		return "", errorReply(rest)
	case '$', '*':
		length, err := strconv.Atoi(rest)
		if err != nil || length < 0 {
			return "", err
		}
		if kind == '*' {
			all := make([]string, length)
			for i := range all {
				if all[i], err = readReply(from); err != nil {
					return "", err
				}
			}
			return strings.Join(all, " "), nil
		}
		text := make([]byte, length+len("\r\n"))
		_, err = io.ReadFull(from, text)
		return string(text[:length]), err
	}
	return rest, nil
}

// readNewLog returns the text added to the log since the last call.
func (s *server) readNewLog() (string, error) {
	f, err := os.Open(filepath.Join(s.dir, "log"))
	if err != nil {
		return "", err
	}
	defer f.Close()
	if _, err := f.Seek(s.logOffset, io.SeekStart); err != nil {
		return "", err
	}
	text, err := io.ReadAll(f)
	s.logOffset += int64(len(text))
	return string(text), err
}
