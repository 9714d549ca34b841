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

// A server is one process of the cluster.
type server struct {
	port    int
	id      string   // CLUSTER MYID
	args    []string // command that starts it
	dir     string   // with its log and its nodes.conf
	process *exec.Cmd
	conn    net.Conn // nil until something is asked
	answers *bufio.Reader
	read    int64 // bytes of the log that are read
}

// newServer returns a server that is not started yet, with a folder of its own. Its
// ports must be free: what listens there may be somebody's cluster.
func newServer(command []string, dir string, port int, timeout time.Duration) (*server, error) {
	for _, p := range []int{port, port + 10000} {
		l, err := net.Listen("tcp", address(p))
		if err != nil {
			return nil, fmt.Errorf("%w; choose others with -port", err)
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

// address returns that of a port.
func address(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// start starts the process.
func (s *server) start() error {
	s.process = exec.Command(s.args[0], s.args[1:]...)
	return s.process.Start()
}

// kill ends the process as kill -9 does.
func (s *server) kill() {
	s.hangUp()
	if s.process == nil || s.process.Process == nil {
		return
	}
	_ = s.process.Process.Kill() // it may have ended by itself
	_ = s.process.Wait()         // which tells that it was killed
}

// signal sends the process a signal.
func (s *server) signal(which syscall.Signal) error { return s.process.Process.Signal(which) }

// hangUp closes the connection to the server, if there is one.
func (s *server) hangUp() {
	if s.conn != nil {
		s.conn.Close()
		s.conn = nil
	}
}

// patience is how long a server may take for an answer.
const patience = time.Second

// ask sends a command and returns the answer to it.
func (s *server) ask(command string) (string, error) {
	if s.conn == nil {
		conn, err := net.DialTimeout("tcp", address(s.port), patience)
		if err != nil {
			return "", err
		}
		s.conn, s.answers = conn, bufio.NewReader(conn)
	}
	answer, err := s.exchange(command)
	var refused refusal
	if err != nil && !errors.As(err, &refused) {
		s.hangUp()
	}
	return answer, err
}

// A refusal is an answer that is an error.
type refusal string

// Error returns what the server says.
func (r refusal) Error() string { return string(r) }

// exchange sends a command on the connection and reads the answer.
func (s *server) exchange(command string) (string, error) {
	if err := s.conn.SetDeadline(time.Now().Add(patience)); err != nil {
		return "", err
	}
	if _, err := io.WriteString(s.conn, command+"\r\n"); err != nil {
		return "", err
	}
	answer, err := read(s.answers)
	if err != nil {
		return "", fmt.Errorf("%s on port %d: %w", command, s.port, err)
	}
	return answer, nil
}

// read reads an answer. Elements of an array are separated by blanks.
func read(from *bufio.Reader) (string, error) {
	line, err := from.ReadString('\n')
	if err != nil {
		return "", err
	}
	kind, rest := line[0], strings.TrimSpace(line[1:])
	switch kind {
	case '-':
		return "", refusal(rest)
	case '$', '*':
		length, err := strconv.Atoi(rest)
		if err != nil || length < 0 {
			return "", err
		}
		if kind == '*' {
			all := make([]string, length)
			for i := range all {
				if all[i], err = read(from); err != nil {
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

// news returns what was added to the log since it was last read.
func (s *server) news() (string, error) {
	f, err := os.Open(filepath.Join(s.dir, "log"))
	if err != nil {
		return "", err
	}
	defer f.Close()
	if _, err := f.Seek(s.read, io.SeekStart); err != nil {
		return "", err
	}
	text, err := io.ReadAll(f)
	s.read += int64(len(text))
	return string(text), err
}
